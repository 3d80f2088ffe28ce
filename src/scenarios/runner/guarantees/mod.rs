//! Checks the `guarantee` expectations of a run on every change that concerns them.
//!
//! The checkers are external to the cluster: they read committed objects and running containers, and share no
//! code with the components. Runs without guarantees have no overhead.
//!
//! | File | Property |
//! |---|---|
//! | `running_pods` | `node-not-overcommitted`, `one-pod-per-ordinal` |
//! | `budgets` | `budgets-honored` |
//! | `finalizers` | `finalizers-honored` |
//! | `surplus_pods` | `no-surplus-pods` |
//! | `convergence` | `replicas-converged`, `endpoints-converged` |

mod budgets;
mod convergence;
mod finalizers;
mod running_pods;
mod surplus_pods;

use crate::api::{Kind, Object, ObjectKey, Pod};
use crate::cluster::{ActorRole, Cluster};
use crate::kernel::{Sim, SimTime};
use crate::observe::invalidation_journal::JournalEntry;
use crate::observe::step_log::StepLog;
use crate::observe::{CommittedState, ObjectChange, Observation};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::guarantee::Property;
use crate::scenario::plan::Plan;

use super::judge::{ExpectationFailure, ExpectationOutcome};
use super::observed_value::ObservedValue;

/// The state that the checkers read.
#[derive(Clone, Copy)]
struct ClusterView<'r> {
    model: &'r CommittedState,
    steps: &'r StepLog,
    world: &'r Cluster,
    now: SimTime,
}

/// A violation of a guarantee: the object and its observed values.
struct GuaranteeViolation {
    object: (Kind, ObjectKey),
    observed: String,
}

impl GuaranteeViolation {
    fn new(kind: Kind, key: &ObjectKey, values: impl std::fmt::Display) -> GuaranteeViolation {
        let observed = format!("{}/{}: {values}", kind.to_string().to_lowercase(), key.name);
        GuaranteeViolation { object: (kind, key.clone()), observed }
    }
}

/// The time window and state of one `guarantee` expectation.
#[derive(Clone, Debug)]
struct GuaranteeWindow {
    /// The index in the plan's expectations.
    number: usize,
    property: Property,
    from: SimTime,
    until: SimTime,
    is_open: bool,
    broken: Option<ExpectationFailure>,
}

/// The guarantees of one run, with the history that their checkers keep.
#[derive(Clone, Debug, Default)]
pub(super) struct GuaranteeMonitor {
    windows: Vec<GuaranteeWindow>,
    /// The start time of the next window in which a guarantee is checked.
    next_opening: SimTime,
    /// The read position in the change journal.
    position: usize,
    running: running_pods::RunningPods,
    budgets: budgets::BudgetChecker,
    surplus: surplus_pods::SurplusPodChecker,
}

impl GuaranteeMonitor {
    /// Returns `None` if the plan has no guarantees.
    pub(super) fn from_plan(plan: &Plan) -> Option<Box<GuaranteeMonitor>> {
        let window = |(number, expectation): (usize, &Expectation)| {
            let Expectation::Guarantee(guarantee) = expectation else { return None };
            Some(GuaranteeWindow {
                number,
                property: guarantee.property()?,
                from: SimTime::ZERO + guarantee.from.value.0,
                until: guarantee
                    .until
                    .as_ref()
                    .map_or(SimTime::MAX, |end| SimTime::ZERO + end.value.0),
                is_open: false,
                broken: None,
            })
        };
        let all = plan.expect.iter().map(|spanned| &spanned.value).enumerate();
        let windows: Vec<GuaranteeWindow> = all.filter_map(window).collect();
        (!windows.is_empty())
            .then(|| Box::new(GuaranteeMonitor { windows, ..GuaranteeMonitor::default() }))
    }

    /// Starts checking each guarantee whose time window begins before `next`, using the current cluster
    /// state.
    #[inline]
    pub(super) fn open_due_windows(
        &mut self,
        next: SimTime,
        sim: &Sim<Cluster>,
        observation: &Observation,
    ) {
        if self.next_opening < next {
            self.open_windows(next, cluster_view(sim, observation));
        }
    }

    fn open_windows(&mut self, next: SimTime, view: ClusterView<'_>) {
        for window in self.windows.iter_mut().filter(|window| !window.is_open && window.from < next)
        {
            window.is_open = true;
            let found = evaluate_property(window.property, &self.running, view);
            window.broken = found.map(|breach| to_failure(window.from, breach));
        }
        let closed = self.windows.iter().filter(|window| !window.is_open);
        self.next_opening = closed.map(|window| window.from).min().unwrap_or(SimTime::MAX);
    }

    /// Checks the changes made by the latest event.
    pub(super) fn on_event(&mut self, sim: &Sim<Cluster>, observation: &Observation) {
        if self.position != observation.journal().position() {
            self.process_journal_entries(observation, cluster_view(sim, observation));
        }
        let receiver = observation.last_receiver();
        if let Some(ActorRole::Runtime(_)) = observation.directory.role(receiver)
            && let Some(machine) = observation.directory.machine_of(receiver)
        {
            let view = cluster_view(sim, observation);
            if self.running.poll_container_changes(&machine.name, view) {
                self.check_state(view, |_| true);
            }
            self.check_state(view, |property| property == Property::EndpointsConverged);
        }
    }

    fn process_journal_entries(&mut self, observation: &Observation, view: ClusterView<'_>) {
        let entries = observation.journal().since(self.position);
        self.position = observation.journal().position();
        // After an etcd restore the change history is lost, so only the state can be checked.
        let Some(entries) = entries else { return self.check_state(view, |_| true) };
        let (mut objects, mut nodes) = (false, false);
        // One event may apply several revisions, but the model shows only the last. Check eviction grants
        // after processing the pod changes.
        let mut budget_changes = Vec::new();
        for entry in entries {
            match entry {
                JournalEntry::Object(change) if change.kind == Kind::PodDisruptionBudget => {
                    budget_changes.push(change);
                }
                JournalEntry::Object(change)
                    if !matches!(change.kind, Kind::Lease | Kind::Event) =>
                {
                    self.on_change(change, view);
                    (objects, nodes) = (true, nodes || change.kind == Kind::Node);
                }
                JournalEntry::Object(_)
                | JournalEntry::Command
                | JournalEntry::Leaders
                | JournalEntry::Audit(_)
                | JournalEntry::File
                | JournalEntry::Request(_)
                | JournalEntry::Etcd => {}
            }
        }
        budget_changes.into_iter().for_each(|change| self.on_change(change, view));
        self.check_state(view, |property| match property {
            Property::NodeNotOvercommitted => nodes,
            Property::ReplicasConverged | Property::EndpointsConverged => objects,
            Property::OnePodPerOrdinal
            | Property::BudgetsHonored
            | Property::FinalizersHonored
            | Property::NoSurplusPods => false,
        });
    }

    fn on_change(&mut self, change: &ObjectChange, view: ClusterView<'_>) {
        self.running.on_change(change, view.model);
        let found = [
            (Property::BudgetsHonored, self.budgets.on_change(change, view.model)),
            (Property::FinalizersHonored, finalizers::find_lost_finalizer(change, view.steps)),
            (Property::NoSurplusPods, self.surplus.on_change(change, view.model)),
        ];
        for (property, breach) in found {
            let Some(breach) = breach else { continue };
            let found = to_failure(view.now, breach);
            let all = self.windows.iter_mut().filter(|window| window.property == property);
            for window in all.filter(|window| window.is_monitoring_at(view.now)) {
                window.broken = Some(found.clone());
            }
        }
    }

    fn check_state(&mut self, view: ClusterView<'_>, is_stale: impl Fn(Property) -> bool) {
        for window in &mut self.windows {
            if window.is_open && window.is_monitoring_at(view.now) && is_stale(window.property) {
                let found = evaluate_property(window.property, &self.running, view);
                window.broken = found.map(|breach| to_failure(view.now, breach));
            }
        }
    }

    pub(super) fn has_violation(&self) -> bool {
        self.windows.iter().any(|window| window.broken.is_some())
    }

    /// Writes the outcome of each guarantee into `outcomes`, as if the run ended now.
    pub(super) fn write_outcomes(
        &self,
        sim: &Sim<Cluster>,
        observation: &Observation,
        outcomes: &mut [ExpectationOutcome],
    ) {
        let view = cluster_view(sim, observation);
        for window in &self.windows {
            let opens_now = !window.is_open && window.from <= view.now;
            let late = opens_now
                .then(|| evaluate_property(window.property, &self.running, view))
                .flatten();
            let found = window.broken.clone().or(late.map(|breach| to_failure(view.now, breach)));
            if let Some(outcome) = outcomes.get_mut(window.number) {
                *outcome = found.map_or(ExpectationOutcome::Held(None), ExpectationOutcome::Broken);
            }
        }
    }
}

impl GuaranteeWindow {
    fn is_monitoring_at(&self, now: SimTime) -> bool {
        self.broken.is_none() && self.from <= now && now < self.until
    }
}

/// Checks a state property. Returns `None` for properties that apply to changes.
fn evaluate_property(
    property: Property,
    running: &running_pods::RunningPods,
    view: ClusterView<'_>,
) -> Option<GuaranteeViolation> {
    match property {
        Property::NodeNotOvercommitted => running_pods::find_overcommitted_node(view),
        Property::OnePodPerOrdinal => running.find_duplicate_ordinal(view),
        Property::ReplicasConverged => convergence::check_replicas(view),
        Property::EndpointsConverged => convergence::check_endpoints(view),
        Property::BudgetsHonored | Property::FinalizersHonored | Property::NoSurplusPods => None,
    }
}

fn cluster_view<'r>(sim: &'r Sim<Cluster>, observation: &'r Observation) -> ClusterView<'r> {
    ClusterView {
        model: &observation.model,
        steps: &observation.steps,
        world: sim.world(),
        now: sim.now(),
    }
}

fn to_failure(
    at: SimTime,
    GuaranteeViolation { object, observed }: GuaranteeViolation,
) -> ExpectationFailure {
    ExpectationFailure {
        at,
        observed: ObservedValue::ViolatedGuarantee(observed),
        about: Some(object),
    }
}

fn downcast_to_pod(object: Option<&Object>) -> Option<&Pod> {
    object?.as_kind::<Pod>().map(AsRef::as_ref)
}

/// Whether a pod counts as a replica: it is neither terminal nor terminating.
fn is_active(pod: &Pod) -> bool {
    !pod.is_terminal() && !pod.metadata.is_terminating()
}

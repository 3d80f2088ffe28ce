//! Checks the `guarantee` expectations of a run on every change that concerns them.
//!
//! The checkers stand outside the cluster: they read the committed objects and the containers that
//! really run, and share no code with the components. A run without such expectations pays nothing.
//!
//! | file | property |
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

use crate::api::{Kind, Object, ObjectKey, Pod, Str};
use crate::cluster::{ActorRole, Cluster};
use crate::kernel::{Sim, SimTime};
use crate::observe::invalidation_journal::JournalEntry;
use crate::observe::{CommittedState, FactId, FactKind, ObjectChange, Observation};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::guarantee::Property;
use crate::scenario::plan::Plan;
use crate::wire::Note;

use super::judge::{Finding, Outcome};

/// The state that the checkers read.
#[derive(Clone, Copy)]
struct View<'r> {
    model: &'r CommittedState,
    world: &'r Cluster,
    now: SimTime,
}

/// What a checker found: the object, and its values in Kubernetes' words.
struct Breach {
    about: (Kind, ObjectKey),
    seen: String,
}

impl Breach {
    fn new(kind: Kind, key: &ObjectKey, values: impl std::fmt::Display) -> Breach {
        let seen = format!("{}/{}: {values}", kind.to_string().to_lowercase(), key.name);
        Breach { about: (kind, key.clone()), seen }
    }
}

/// One `guarantee` of the plan.
#[derive(Clone, Debug)]
struct Window {
    /// Its number among all expectations.
    number: usize,
    property: Property,
    from: SimTime,
    until: SimTime,
    is_open: bool,
    broken: Option<Finding>,
}

/// The guarantees of one run, with the history that their checkers keep.
#[derive(Clone, Debug, Default)]
pub(super) struct Guarantees {
    windows: Vec<Window>,
    /// When the next window opens.
    next_opening: SimTime,
    /// How far the journal and the facts were read.
    position: usize,
    facts: u32,
    running: running_pods::RunningPods,
    budgets: budgets::Budgets,
    finalizers: finalizers::Finalizers,
    surplus: surplus_pods::SurplusPods,
}

impl Guarantees {
    /// None if the plan expects no guarantee.
    pub(super) fn of(plan: &Plan) -> Option<Box<Guarantees>> {
        let window = |(number, expectation): (usize, &Expectation)| {
            let Expectation::Guarantee(it) = expectation else { return None };
            Some(Window {
                number,
                property: it.property()?,
                from: SimTime::ZERO + it.from.value.0,
                until: it.until.as_ref().map_or(SimTime::MAX, |end| SimTime::ZERO + end.value.0),
                is_open: false,
                broken: None,
            })
        };
        let all = plan.expect.iter().map(|own| &own.value).enumerate();
        let windows: Vec<Window> = all.filter_map(window).collect();
        (!windows.is_empty()).then(|| Box::new(Guarantees { windows, ..Guarantees::default() }))
    }

    /// Opens the windows that begin before `next`, on the state as it is.
    #[inline]
    pub(super) fn advance(&mut self, next: SimTime, sim: &Sim<Cluster>, seen: &Observation) {
        if self.next_opening < next {
            self.open(next, view(sim, seen));
        }
    }

    fn open(&mut self, next: SimTime, view: View<'_>) {
        for window in self.windows.iter_mut().filter(|own| !own.is_open && own.from < next) {
            window.is_open = true;
            let found = state(window.property, &self.running, view);
            window.broken = found.map(|breach| finding(window.from, breach));
        }
        let closed = self.windows.iter().filter(|own| !own.is_open);
        self.next_opening = closed.map(|own| own.from).min().unwrap_or(SimTime::MAX);
    }

    /// Checks what the latest event has changed.
    pub(super) fn look(&mut self, sim: &Sim<Cluster>, seen: &Observation) {
        if self.position != seen.journal().position() {
            self.read_journal(seen, view(sim, seen));
        }
        let receiver = seen.last_receiver();
        if let Some(ActorRole::Runtime(_)) = seen.directory.role(receiver)
            && let Some(machine) = seen.directory.machine_of(receiver)
        {
            let view = view(sim, seen);
            if self.running.has_changed(&machine.name, view) {
                self.check_state(view, |_| true);
            }
            self.check_state(view, |property| property == Property::EndpointsConverged);
        }
    }

    fn read_journal(&mut self, seen: &Observation, view: View<'_>) {
        let entries = seen.journal().since(self.position);
        self.position = seen.journal().position();
        // A restored etcd is another history, of which only the state can be judged.
        let Some(entries) = entries else { return self.check_state(view, |_| true) };
        let (mut objects, mut nodes) = (false, false);
        // One event may apply several revisions, and the model shows the last. So a grant is judged once
        // the pods that are missing from the model are accounted for.
        let mut of_budgets = Vec::new();
        for entry in entries {
            match entry {
                JournalEntry::Object(change) if change.kind == Kind::PodDisruptionBudget => {
                    of_budgets.push(change);
                }
                JournalEntry::Object(change)
                    if !matches!(change.kind, Kind::Lease | Kind::Event) =>
                {
                    self.change(change, view);
                    (objects, nodes) = (true, nodes || change.kind == Kind::Node);
                }
                JournalEntry::Command => self.read_commands(seen),
                JournalEntry::Object(_)
                | JournalEntry::Leaders
                | JournalEntry::Audit(_)
                | JournalEntry::File
                | JournalEntry::Etcd => {}
            }
        }
        of_budgets.into_iter().for_each(|change| self.change(change, view));
        self.check_state(view, |property| match property {
            Property::NodeNotOvercommitted => nodes,
            Property::ReplicasConverged | Property::EndpointsConverged => objects,
            Property::OnePodPerOrdinal
            | Property::BudgetsHonored
            | Property::FinalizersHonored
            | Property::NoSurplusPods => false,
        });
    }

    /// What a user has asked for is no breach, so the checkers hear of every command.
    fn read_commands(&mut self, seen: &Observation) {
        let end = u32::try_from(seen.facts.len()).unwrap_or(u32::MAX);
        for fact in (self.facts..end).filter_map(|id| seen.facts.get(FactId(id))) {
            if let FactKind::Noted(Note::Kubectl { command, outcome }) = &fact.what {
                self.running.command(command, outcome.as_ref().map(Result::is_ok));
                if outcome.is_none() {
                    self.finalizers.command(command);
                }
            }
        }
        self.facts = end;
    }

    fn change(&mut self, change: &ObjectChange, view: View<'_>) {
        self.running.change(change, view.model);
        let found = [
            (Property::BudgetsHonored, self.budgets.change(change, view.model)),
            (Property::FinalizersHonored, self.finalizers.change(change)),
            (Property::NoSurplusPods, self.surplus.change(change, view.model)),
        ];
        for (property, breach) in found {
            let Some(breach) = breach else { continue };
            let found = finding(view.now, breach);
            let all = self.windows.iter_mut().filter(|own| own.property == property);
            for window in all.filter(|own| own.is_watching(view.now)) {
                window.broken = Some(found.clone());
            }
        }
    }

    fn check_state(&mut self, view: View<'_>, is_stale: impl Fn(Property) -> bool) {
        for window in &mut self.windows {
            if window.is_open && window.is_watching(view.now) && is_stale(window.property) {
                let found = state(window.property, &self.running, view);
                window.broken = found.map(|breach| finding(view.now, breach));
            }
        }
    }

    /// Whether one is broken already.
    pub(super) fn any_broken(&self) -> bool {
        self.windows.iter().any(|own| own.broken.is_some())
    }

    /// Puts the outcome of each guarantee, if the run ended now, among those of all expectations.
    pub(super) fn judge(&self, sim: &Sim<Cluster>, seen: &Observation, all: &mut [Outcome]) {
        let view = view(sim, seen);
        for window in &self.windows {
            let opens_now = !window.is_open && window.from <= view.now;
            let late = opens_now.then(|| state(window.property, &self.running, view)).flatten();
            let found = window.broken.clone().or(late.map(|breach| finding(view.now, breach)));
            if let Some(outcome) = all.get_mut(window.number) {
                *outcome = found.map_or(Outcome::Held(None), Outcome::Broken);
            }
        }
    }
}

impl Window {
    fn is_watching(&self, now: SimTime) -> bool {
        self.broken.is_none() && self.from <= now && now < self.until
    }
}

/// Checks a property of the state. Those of changes have nothing to say about it.
fn state(
    property: Property,
    running: &running_pods::RunningPods,
    view: View<'_>,
) -> Option<Breach> {
    match property {
        Property::NodeNotOvercommitted => running_pods::overcommitted_node(view),
        Property::OnePodPerOrdinal => running.duplicate_ordinal(view),
        Property::ReplicasConverged => convergence::replicas(view),
        Property::EndpointsConverged => convergence::endpoints(view),
        Property::BudgetsHonored | Property::FinalizersHonored | Property::NoSurplusPods => None,
    }
}

fn view<'r>(sim: &'r Sim<Cluster>, seen: &'r Observation) -> View<'r> {
    View { model: &seen.model, world: sim.world(), now: sim.now() }
}

fn finding(at: SimTime, Breach { about, seen }: Breach) -> Finding {
    Finding { at, seen, about: Some(about) }
}

fn pod_of(object: Option<&Object>) -> Option<&Pod> {
    object?.as_kind::<Pod>().map(AsRef::as_ref)
}

/// Whether a pod counts as a replica: it has not ended and is not being deleted.
fn is_active(pod: &Pod) -> bool {
    !pod.is_terminal() && !pod.metadata.is_terminating()
}

/// Whether a command has the name of an object as a word, or as a part of a path.
fn names(command: &str, name: &Str) -> bool {
    command.split([' ', '/', '?']).any(|word| word == name.as_str())
}

//! Decides when etcd's safety properties are checked, and how violations affect the verdict.

use crate::kernel::{SimTime, Span};
use crate::observe::{
    EtcdChecks, Evidence, InvariantViolation, Observation, PropertyViolation, Situation,
};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::{EtcdState, Holds, Predicate};
use crate::scenario::plan::Plan;
use crate::scenario::steps::Action;
use crate::simulation_texts::etcd_properties::ViolationDetail;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::etcd_properties::Property;

use super::observed_value::ObservedValue;
use super::predicate_evaluation::{Evaluation, event_result};
use super::run::Run;
use super::verdict::{VerdictCause, VerdictStatus};

/// etcd leadership statistics for part of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LeaderStability {
    /// The number of terms with a candidate, excluding pre-votes.
    pub campaigns: usize,
    /// The number of successful elections.
    pub elections: usize,
    /// The time without a leader, after the first election of the run.
    pub leaderless: Span,
}

impl Run {
    fn etcd_checks(&self) -> Option<&EtcdChecks> {
        self.seen()?.etcd_checks()
    }

    /// The etcd property violations so far, in order.
    pub fn broken_properties(&self) -> &[PropertyViolation] {
        self.etcd_checks().map_or(&[], EtcdChecks::violations)
    }

    /// Returns the rare etcd states (coverage targets) that the run has reached so far.
    pub fn reached_situations(&self) -> Vec<Situation> {
        self.etcd_checks().into_iter().flat_map(EtcdChecks::reached_situations).collect()
    }

    /// Leadership statistics since `from`, or `None` if the etcd checks are disabled.
    pub fn leader_stability(&self, from: SimTime) -> Option<LeaderStability> {
        let (campaigns, elections) = self.etcd_checks()?.election_counts_since(from);
        let periods = self.seen()?.metrics.leaderless_until(self.now());
        let leaderless = periods.map(|(since, span)| (since + span).since(since.max(from))).sum();
        Some(LeaderStability { campaigns, elections, leaderless })
    }
}

/// Whether the etcd checks must be enabled from the start of the run. They are also enabled if the user
/// starts a load generator later.
pub(super) fn plan_needs_checks(plan: &Plan) -> bool {
    let is_about_etcd =
        |(leaf, _): (&Predicate, bool)| matches!(leaf, Predicate::Holds(_) | Predicate::Etcd(_));
    plan.is_etcd_alone()
        || has_injected_etcd_bug(plan)
        || plan.steps.iter().any(|step| needs_checks(&step.action.value))
        || leaf_predicates(plan).into_iter().any(is_about_etcd)
}

/// The setting that lets leaders serve reads without a quorum, if the plan enables it and injects no bug.
pub(super) fn lease_read_setting(plan: &Plan) -> Option<&'static str> {
    let is_set =
        plan.cluster.settings.get("etcd.raft.read_only").is_some_and(|value| value == "lease");
    (is_set && !has_injected_etcd_bug(plan)).then_some("raft.read_only=lease")
}

fn has_injected_etcd_bug(plan: &Plan) -> bool {
    plan.cluster.settings.get("etcd.bug").is_some_and(|name| !["", "none"].contains(&name.as_str()))
}

pub(super) fn needs_checks(action: &Action) -> bool {
    matches!(action, Action::EtcdLoad(_)) || exceeds_fault_model(action)
}

fn exceeds_fault_model(action: &Action) -> bool {
    EtcdChecks::is_outside_fault_model(action.word())
}

/// Whether the scenario can explain a property violation. If not, a violation is a bug in Prova.
fn is_scenario_induced(run: &Run) -> bool {
    let planned = run.plan().steps.iter().map(|step| &step.action.value);
    let typed = run.actions().iter().map(|(_, entry)| &entry.action);
    has_injected_etcd_bug(run.plan()) || planned.chain(typed).any(exceeds_fault_model)
}

/// Returns the plan's leaf predicates (those other than `all`, `any` and `not`), each paired with whether it
/// is expected to be true.
fn leaf_predicates(plan: &Plan) -> Vec<(&Predicate, bool)> {
    let marks = plan.bookmarks.iter().filter_map(|mark| mark.first.as_ref());
    let mut leaves = Vec::new();
    // A bookmark has no expected result.
    let mut stack: Vec<_> = marks.map(|first| (&first.value, None)).collect();
    for expectation in &plan.expect {
        match &expectation.value {
            Expectation::Always(expected) => stack.push((&expected.that, Some(true))),
            Expectation::Never(expected) => stack.push((&expected.that, Some(false))),
            Expectation::Eventually(expected) | Expectation::Settles(expected) => {
                stack.push((&expected.that, Some(true)));
            }
            Expectation::Before(expected) => {
                stack.extend([(&expected.first, Some(true)), (&expected.then, Some(true))])
            }
            Expectation::Count(_)
            | Expectation::Elections(_)
            | Expectation::Requests(_)
            | Expectation::Upkeep(_)
            | Expectation::Guarantee(_) => {}
        }
    }
    while let Some((predicate, holds)) = stack.pop() {
        if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
            stack.extend(parts.iter().map(|part| (part, holds)));
        } else if let Predicate::Not(part) = predicate {
            stack.push((part, holds.map(|holds| !holds)));
        } else {
            leaves.push((predicate, holds != Some(false)));
        }
    }
    leaves
}

/// Property violations that the scenario does not explain, which indicate bugs in Prova.
pub(super) fn unexplained_violations(run: &Run) -> impl Iterator<Item = InvariantViolation> {
    let is_prova_bug = !run.broken_properties().is_empty() && !is_scenario_induced(run);
    let all = run
        .broken_properties()
        .iter()
        .filter(move |broken| is_prova_bug && broken.excuse.is_none());
    all.map(|broken| InvariantViolation {
        law: broken.property.name(),
        at: broken.at,
        event: broken.event,
        seen: describe_etcd_violation(broken, Lang::En),
    })
}

/// Returns the property violations that are not attributed to a bug in Prova. They do not fail the run if a
/// fault or setting permits them, or if the scenario expects a violation.
pub(super) fn verdict_causes(run: &Run) -> Vec<(VerdictStatus, VerdictCause)> {
    if run.broken_properties().is_empty() {
        return Vec::new();
    }
    let expects = |(leaf, holds): (&Predicate, bool)| matches!(leaf, Predicate::Holds(_)) && !holds;
    let (is_scenario_induced, is_expected) =
        (is_scenario_induced(run), leaf_predicates(run.plan()).into_iter().any(expects));
    let all = run
        .broken_properties()
        .iter()
        .filter(|broken| is_scenario_induced || broken.excuse.is_some());
    let status = |broken: &PropertyViolation| {
        if is_expected || broken.excuse.is_some() {
            VerdictStatus::Passed
        } else {
            VerdictStatus::Failed
        }
    };
    all.map(|broken| (status(broken), VerdictCause::Property(broken.clone()))).collect()
}

pub(super) fn evaluate_property(predicate: &Holds, observation: &Observation) -> Evaluation {
    let property = predicate.property.as_ref().and_then(|name| Property::named(&name.value));
    match observation.etcd_checks().and_then(|checks| checks.first_violation(property)) {
        Some(broken) => {
            Evaluation::new(false, ObservedValue::ViolatedProperty(broken.property.name()))
        }
        None => Evaluation::new(true, ObservedValue::NotSeen),
    }
}

pub(super) fn evaluate_state(state: EtcdState, observation: &Observation) -> Evaluation {
    event_result(observation.etcd_checks().is_some_and(|checks| match state {
        EtcdState::Converged => checks.is_converged(),
        EtcdState::Serving => checks.is_serving(),
    }))
}

/// Describes the evidence for a violated property.
pub fn describe_etcd_violation(broken: &PropertyViolation, lang: Lang) -> String {
    macro_rules! by_name {
        ($($name:ident)+) => { match broken.evidence { $(Evidence::$name => ViolationDetail::$name,)+ } };
    }
    let key = by_name! {
        TwoLeaders TwoVotes LeaderTruncated EntriesDiffer LeaderLacksEntry CommitsDiffer NotOnQuorum
        CommittedEntryDropped CommitBeyondLog MarkWentBack DiskWentBack DisjointQuorums
        TwoPendingChanges StoreDiffers WrongRevision AcknowledgedWriteLost AcknowledgedWriteUnknown
        LeaseEndedEarly LeaseKeysDiffer Panicked StaleAnswer WrongAnswer WrittenTwice
        WrongSnapshotRead EventOutOfOrder EventRepeated EventSkipped EventInvented RevisionSplit
        ResumedElsewhere WrongPrevValue
    };
    key.fill(lang, &broken.values)
}

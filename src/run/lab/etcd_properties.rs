//! etcd's safety properties in a run: when they are checked, and what a broken one means for the verdict.

use crate::kernel::{SimTime, Span};
use crate::observe::{
    BrokenProperty, EtcdChecks, Evidence, InvariantViolation, Observation, Situation,
};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::{EtcdState, Holds, Predicate};
use crate::scenario::plan::Plan;
use crate::scenario::steps::Action;
use crate::texts::etcd_properties::ViolationDetail;
use crate::texts::{Key as _, Lang};
use crate::wire::etcd_properties::Property;

use super::predicate_evaluation::{Evaluation, event_seen};
use super::run::Run;
use super::verdict::{Cause, Status};

/// How steady etcd's leadership was during a part of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LeaderStability {
    /// Terms in which a member campaigned. Pre-votes do not count.
    pub campaigns: usize,
    /// Elections that were won.
    pub elections: usize,
    /// The time without a leader, after the first election of the run.
    pub leaderless: Span,
}

impl Run {
    fn etcd_checks(&self) -> Option<&EtcdChecks> {
        self.seen()?.etcd_checks()
    }

    /// The properties of etcd that broke so far, in order.
    #[must_use]
    pub fn broken_properties(&self) -> &[BrokenProperty] {
        self.etcd_checks().map_or(&[], EtcdChecks::violations)
    }

    /// The rare situations of etcd that the run has reached so far.
    #[must_use]
    pub fn reached_situations(&self) -> Vec<Situation> {
        self.etcd_checks().into_iter().flat_map(EtcdChecks::reached_situations).collect()
    }

    /// How steady etcd's leadership was since a moment; none if etcd's properties are not checked.
    #[must_use]
    pub fn leader_stability(&self, from: SimTime) -> Option<LeaderStability> {
        let (campaigns, elections) = self.etcd_checks()?.elections_since(from);
        let stretches = self.seen()?.metrics.leaderless_until(self.now());
        let leaderless = stretches.map(|(since, span)| (since + span).since(since.max(from))).sum();
        Some(LeaderStability { campaigns, elections, leaderless })
    }
}

/// Whether a plan needs the checks from its beginning. A load that a user starts later starts them, too.
pub(super) fn are_wanted(plan: &Plan) -> bool {
    let asks =
        |(leaf, _): (&Predicate, bool)| matches!(leaf, Predicate::Holds(_) | Predicate::Etcd(_));
    plan.is_etcd_alone()
        || has_bug(plan)
        || plan.steps.iter().any(|step| needs_checks(&step.action.value))
        || leaves(plan).into_iter().any(asks)
}

/// The setting that lets leaders answer reads without a quorum, if the plan has it without a bug.
pub(super) fn lease_reads(plan: &Plan) -> Option<&'static str> {
    let is_set =
        plan.cluster.settings.get("etcd.raft.read_only").is_some_and(|value| value == "lease");
    (is_set && !has_bug(plan)).then_some("raft.read_only=lease")
}

fn has_bug(plan: &Plan) -> bool {
    plan.cluster.settings.get("etcd.bug").is_some_and(|name| !["", "none"].contains(&name.as_str()))
}

pub(super) fn needs_checks(action: &Action) -> bool {
    matches!(action, Action::EtcdLoad(_)) || is_harsh(action)
}

fn is_harsh(action: &Action) -> bool {
    EtcdChecks::is_outside_fault_model(action.word())
}

/// Whether the scenario itself has given etcd a reason to break a property. If not, Prova has a bug.
fn is_provoked(run: &Run) -> bool {
    let planned = run.plan().steps.iter().map(|step| &step.action.value);
    let typed = run.actions().iter().map(|(_, done)| &done.action);
    has_bug(run.plan()) || planned.chain(typed).any(is_harsh)
}

/// The predicates of a plan other than `all`, `any` and `not`, each with whether it is expected to hold.
fn leaves(plan: &Plan) -> Vec<(&Predicate, bool)> {
    let marks = plan.bookmarks.iter().filter_map(|mark| mark.first.as_ref());
    let mut leaves = Vec::new();
    // A bookmark expects nothing.
    let mut open: Vec<_> = marks.map(|first| (&first.value, None)).collect();
    for expectation in &plan.expect {
        match &expectation.value {
            Expectation::Always(it) => open.push((&it.that, Some(true))),
            Expectation::Never(it) => open.push((&it.that, Some(false))),
            Expectation::Eventually(it) | Expectation::Settles(it) => {
                open.push((&it.that, Some(true)));
            }
            Expectation::Before(it) => {
                open.extend([(&it.first, Some(true)), (&it.then, Some(true))])
            }
            Expectation::Count(_)
            | Expectation::Requests(_)
            | Expectation::Upkeep(_)
            | Expectation::Guarantee(_) => {}
        }
    }
    while let Some((predicate, holds)) = open.pop() {
        if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
            open.extend(parts.iter().map(|part| (part, holds)));
        } else if let Predicate::Not(part) = predicate {
            open.push((part, holds.map(|holds| !holds)));
        } else {
            leaves.push((predicate, holds != Some(false)));
        }
    }
    leaves
}

/// The broken properties that nothing in the scenario accounts for: bugs in Prova.
pub(super) fn violations(run: &Run) -> impl Iterator<Item = InvariantViolation> {
    let is_ours = !run.broken_properties().is_empty() && !is_provoked(run);
    let all = run.broken_properties().iter().filter(move |own| is_ours && own.excuse.is_none());
    all.map(|own| InvariantViolation {
        law: own.property.name(),
        at: own.at,
        event: own.event,
        seen: evidence(own, Lang::En),
    })
}

/// The other broken properties. One with an excuse decides nothing, nor any in a scenario that
/// expects a property to break.
pub(super) fn causes(run: &Run) -> Vec<(Status, Cause)> {
    if run.broken_properties().is_empty() {
        return Vec::new();
    }
    let expects = |(leaf, holds): (&Predicate, bool)| matches!(leaf, Predicate::Holds(_)) && !holds;
    let (is_provoked, is_expected) =
        (is_provoked(run), leaves(run.plan()).into_iter().any(expects));
    let all = run.broken_properties().iter().filter(|own| is_provoked || own.excuse.is_some());
    let status = |own: &BrokenProperty| {
        if is_expected || own.excuse.is_some() { Status::Passed } else { Status::Failed }
    };
    all.map(|own| (status(own), Cause::Property(own.clone()))).collect()
}

pub(super) fn holds(what: &Holds, seen: &Observation) -> Evaluation {
    let property = what.property.as_ref().and_then(|name| Property::named(&name.value));
    match seen.etcd_checks().and_then(|checks| checks.first_violation(property)) {
        Some(broken) => (false, format!("broken {}", broken.property.name())),
        None => (true, "not seen".to_owned()),
    }
}

pub(super) fn is_in(state: EtcdState, seen: &Observation) -> Evaluation {
    event_seen(seen.etcd_checks().is_some_and(|checks| match state {
        EtcdState::Converged => checks.is_converged(),
        EtcdState::Serving => checks.is_serving(),
    }))
}

/// What was seen when a property broke, as a sentence.
#[must_use]
pub fn evidence(broken: &BrokenProperty, lang: Lang) -> String {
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

//! Recognizes the expectations that fail because a harm did not happen, or was smaller than expected.
//!
//! A scenario that demonstrates an outage expects it. A run that avoids the outage fails, but has nothing to
//! diagnose.

use crate::api::{ConditionStatus, EventType, Kind, ObjectKey, PodPhase};
use crate::explanation::machine_fault;
use crate::runner::{ExpectationOutcome, OperatingCost, Run, RunReport, narrow_to_deciding_part};
use crate::runner::{VerdictCause, VerdictReason, VerdictStatus};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::Predicate;

/// Parts of the Event reasons, condition types and status values that report a harm.
const HARM_WORDS: &str = "BackOff Err Evict Exceeded Fail Insufficient Kill Lost NotReady OutOf Pending \
    Preempted Pressure Unavailable Unhealthy Unschedulable";

/// The reasons for which a run fails, without the expectations of a harm that did not happen.
pub fn harmful_failures<'r>(
    run: &'r Run,
    report: &'r RunReport,
) -> impl Iterator<Item = &'r VerdictReason> {
    report.verdict.reasons.iter().filter(move |reason| {
        reason.status == VerdictStatus::Failed
            && !matches!(reason.cause, VerdictCause::Expectation(number) if is_harm_absent(number, run, report))
    })
}

/// Whether the expectation at index `number` is broken because the run is better than it requires.
pub fn is_harm_absent(number: usize, run: &Run, report: &RunReport) -> bool {
    is_clear_harm_absent(number, run, report)
        || expects_no_progress(number, run, report)
            && (0..report.outcomes.len()).any(|other| is_clear_harm_absent(other, run, report))
}

/// Whether a broken expectation requires that pods stay missing, or that a read is stale. That could also be a
/// safeguard, so it counts as a harm only in a run that has avoided another one.
fn expects_no_progress(number: usize, run: &Run, report: &RunReport) -> bool {
    let (Some(expected), Some(ExpectationOutcome::Broken(failure))) =
        (run.plan().expect.get(number), report.outcomes.get(number))
    else {
        return false;
    };
    if let Expectation::Always(spec) = &expected.value
        && let Predicate::Pods(pods) = &spec.that
    {
        let desired = pods.of.as_ref().and_then(|of| {
            let key = ObjectKey::new(of.value.namespace.as_str(), of.value.name.as_str());
            u64::try_from(run.seen()?.model.get(of.value.kind, &key)?.replicas()?).ok()
        });
        let max = pods
            .exactly
            .or(pods.at_most)
            .filter(|_| pods.ready != Some(false) && pods.phase.is_none());
        max.is_some() && max < desired && !is_below(&failure.seen, max)
    } else if let Expectation::Never(spec) = &expected.value
        && let Predicate::Event(filter) = &spec.that
    {
        filter.reason.as_ref().is_some_and(|reason| {
            ["Scheduled", "Started", "SuccessfulCreate"].contains(&reason.value.as_str())
        })
    } else {
        matches!(&expected.value, Expectation::Eventually(spec)
            if matches!(&spec.that, Predicate::Answer(read) if read.to.contains("--consistency=s")))
    }
}

fn is_clear_harm_absent(number: usize, run: &Run, report: &RunReport) -> bool {
    let (Some(expected), Some(ExpectationOutcome::Broken(failure))) =
        (run.plan().expect.get(number), report.outcomes.get(number))
    else {
        return false;
    };
    let seen = failure.seen.split("`: ").nth(1).unwrap_or(&failure.seen);
    let is_outage = |remark: &VerdictCause| matches!(remark, VerdictCause::ControlPlane(_));
    let narrowed = narrow_to_deciding_part(&expected.value, &failure.seen);
    match &expected.value {
        Expectation::Requests(spec) => {
            seen.split_once("lost ").is_some_and(|(_, lost)| is_below(lost, spec.lost_at_least))
        }
        Expectation::Upkeep(spec) => run.seen().is_some_and(|observation| {
            let cost = OperatingCost::of(observation, run.now());
            Some(cost.actions) < spec.actions_at_least
                || spec.downtime_at_least.is_some_and(|min| cost.downtime < min.0)
        }),
        // Without a control plane, a harm may have happened and not have been reported.
        _ if report.verdict.remarks.iter().any(is_outage) => false,
        Expectation::Always(spec) => is_harm(run, deciding_part(&spec.that, &narrowed), true, seen),
        Expectation::Never(spec) => is_harm(run, deciding_part(&spec.that, &narrowed), false, seen),
        Expectation::Eventually(spec) | Expectation::Settles(spec) => {
            is_harm(run, deciding_part(&spec.that, &narrowed), true, seen)
        }
        Expectation::Before(spec) if seen.starts_with("first: -") => {
            is_harm(run, &spec.first, true, "")
        }
        Expectation::Before(spec) => {
            seen.ends_with("then: -") && is_harm(run, &spec.then, true, "")
        }
        Expectation::Count(spec) => {
            let Events::Event(filter) = &spec.of;
            is_harmful_event(run, filter) && is_below(seen, spec.at_least.or(spec.exactly))
        }
        Expectation::Guarantee(_) => false,
    }
}

/// The predicate of a narrowed expectation. A negation stays whole, because narrowing may drop the `not`.
fn deciding_part<'p>(whole: &'p Predicate, narrowed: &'p Expectation) -> &'p Predicate {
    match (whole, narrowed) {
        (Predicate::Not(_), _) => whole,
        (_, Expectation::Always(spec) | Expectation::Never(spec)) => &spec.that,
        (_, Expectation::Eventually(spec) | Expectation::Settles(spec)) => &spec.that,
        _ => whole,
    }
}

/// Whether the number at the start of an observed value, such as `3 pods`, is below `min`.
fn is_below(seen: &str, min: Option<u64>) -> bool {
    let count = seen.split([' ', ',']).next().and_then(|count| count.parse().ok());
    Some(count.unwrap_or(0)) < min
}

fn names_harm(name: &str) -> bool {
    !name.starts_with("NodeHasNo") && HARM_WORDS.split(' ').any(|word| name.contains(word))
}

/// Whether a node is still faulty. A missing report of that fault does not mean that there was no harm.
fn is_faulty(run: &Run, node: &str) -> bool {
    machine_fault(run, node).is_some()
}

fn is_harmful_event(run: &Run, filter: &EventFilter) -> bool {
    let reason = filter.reason.as_ref().map_or("", |reason| reason.value.as_str());
    if ["NodeNotReady", "TaintManagerEviction"].contains(&reason) {
        let mut nodes = run.seen().into_iter().flat_map(|seen| seen.model.keys(Kind::Node));
        return !nodes.any(|node| is_faulty(run, &node.name));
    }
    filter.kind == Some(EventType::Warning) || names_harm(reason)
}

/// Whether it is a harm that `predicate` has the value `wanted`. False if that depends on the author's intent.
fn is_harm(run: &Run, predicate: &Predicate, wanted: bool, seen: &str) -> bool {
    let requires_none = |min: Option<u64>, max: Option<u64>| {
        if wanted { max == Some(0) } else { min == Some(1) && max.is_none() }
    };
    match predicate {
        Predicate::Ready(_)
        | Predicate::Available(_)
        | Predicate::RolledOut(_)
        | Predicate::Leader(_)
        | Predicate::Data(_)
        | Predicate::Linearizable(_)
        | Predicate::Holds(_)
        | Predicate::Etcd(_) => !wanted,
        Predicate::Endpoints(spec) => requires_none(spec.at_least, spec.at_most.or(spec.exactly)),
        Predicate::Pods(spec) if spec.ready == Some(true) => {
            spec.on.is_none() && requires_none(spec.at_least, spec.at_most.or(spec.exactly))
        }
        Predicate::Pods(spec) => {
            let is_down = matches!(spec.phase, Some(PodPhase::Pending | PodPhase::Failed));
            wanted
                && (is_down || spec.ready.is_some())
                && is_below(seen, spec.at_least.or(spec.exactly))
        }
        Predicate::Condition(spec) if is_faulty(run, spec.of.value.name.as_str()) => false,
        Predicate::Tainted(spec) if is_faulty(run, &spec.node.value) => false,
        Predicate::Condition(spec) if wanted == (spec.is == ConditionStatus::True) => {
            names_harm(&spec.kind)
        }
        Predicate::Condition(spec) => {
            ["Ready", "Available", "Progressing", "PodScheduled"].contains(&spec.kind.as_str())
        }
        Predicate::Tainted(spec) => wanted && spec.key.starts_with("node.kubernetes.io/"),
        Predicate::Event(filter) => wanted && is_harmful_event(run, filter),
        Predicate::Field(spec) => wanted && names_harm(&spec.is.0) && !names_harm(seen),
        // A refusal by the API server may be a safeguard, but one by etcd is an outage.
        Predicate::Answer(spec) => spec.failed == Some(wanted) && spec.to.starts_with("etcdctl"),
        Predicate::All(parts) | Predicate::Any(parts) => {
            parts.iter().all(|part| is_harm(run, part, wanted, ""))
        }
        Predicate::Not(part) => is_harm(run, part, !wanted, seen),
        Predicate::Exists(_)
        | Predicate::Encrypted(_)
        | Predicate::Cordoned(_)
        | Predicate::Can(_)
        | Predicate::WhoCan(_)
        | Predicate::Audited(_) => false,
    }
}

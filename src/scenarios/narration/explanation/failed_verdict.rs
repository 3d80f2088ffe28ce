//! The diagnosis that is printed at the start of a failed verdict.

use crate::api::{Kind, ObjectKey};
use crate::expectations;
use crate::kernel::{SimTime, Span};
use crate::observe::FactKind;
use crate::runner::{ExpectationOutcome, HostFailure, PastFailure, Run, RunReport, VerdictCause};
use crate::scenario::expect::Expectation;
use crate::simulation_texts::Lang;
use crate::verdict::failures_to_diagnose;
use crate::wire::Note;

use super::{Explanation, Subject, explain};

/// The maximum number of subjects to explain. A verdict may have thousands of reasons, which usually share a
/// cause.
pub(super) const MAX_SUBJECTS: usize = 3;

/// Explains the first failures of a verdict, at the time of the first one. Returns `None` if the run did not
/// fail, or if the cluster was healthy at that time, for example because an expectation requires more than
/// the manifests specify.
pub fn explain_failure(run: &Run, report: &RunReport, lang: Lang) -> Option<Explanation> {
    let failures: Vec<(SimTime, Subject)> = failures_to_diagnose(run, report)
        .filter_map(|reason| failed_subject(run, report, &reason.cause))
        .take(MAX_SUBJECTS)
        .collect();
    let at = failures.first()?.0;
    // What is wrong with the cluster at the end says nothing about an object that is gone.
    let is_past = failures_to_diagnose(run, report)
        .all(|reason| matches!(reason.cause, VerdictCause::Past(..)));
    // Replaying a large cluster would take too long, so a large run is explained at its end instead.
    let replay = (at < run.now() && !run.is_large()).then(|| run.replay_until(at)).flatten();
    let run = replay.as_ref().unwrap_or(run);
    let explanations = failures.iter().map(|(_, subject)| explain(run, subject, lang));
    let mut explanations = explanations.filter(|explanation| !explanation.diagnosis.is_empty());
    let mut first = explanations
        .next()
        .or_else(|| (!is_past).then(|| explain(run, &Subject::Cluster, lang)))?;
    first.diagnosis.extend(explanations.flat_map(|explanation| explanation.diagnosis));
    first.diagnosis.truncate(MAX_SUBJECTS);
    first.remarks.clear();
    (!first.diagnosis.is_empty()).then_some(first)
}

pub(super) fn failed_subject(
    run: &Run,
    report: &RunReport,
    cause: &VerdictCause,
) -> Option<(SimTime, Subject)> {
    let subject = match cause {
        VerdictCause::Expectation(number) => {
            let ExpectationOutcome::Broken(failure) = report.outcomes.get(*number)? else {
                return None;
            };
            let expectation = &run.plan().expect.get(*number)?.value;
            let expectation = crate::runner::narrow_to_deciding_part(expectation, &failure.seen);
            let named = expectations::object_of(&expectation).map(|target| {
                let key = ObjectKey::new(target.namespace.as_str(), target.name.as_str());
                // For an Endpoints object, diagnose the Service of the same name, which determines its
                // contents.
                let is_of_service = target.kind == Kind::Endpoints
                    && run.seen().is_some_and(|seen| seen.model.get(Kind::Service, &key).is_some());
                (if is_of_service { Kind::Service } else { target.kind }, key)
            });
            let object = failure.about.clone().or(named).filter(|(_, key)| !key.name.contains('*'));
            let subject = object.map_or(Subject::Cluster, |(kind, key)| Subject::Object(kind, key));
            return first_loss(run, &expectation).or(Some((failure.at, subject)));
        }
        // The Job and its pods can be diagnosed only before their removal.
        VerdictCause::Past(kind, key, PastFailure::Failed { removed, .. }) => {
            return Some((
                removed.saturating_sub(Span::nanos(1)),
                Subject::Object(*kind, key.clone()),
            ));
        }
        VerdictCause::Object(kind, key, _) | VerdictCause::Past(kind, key, _) => {
            Subject::Object(*kind, key.clone())
        }
        VerdictCause::Drain(drain) => {
            Subject::Object(Kind::Node, ObjectKey::new("", drain.node.clone()))
        }
        VerdictCause::Host(HostFailure::Client { name, .. }) if run.plan().by_hand.is_none() => {
            Subject::Client(name.clone())
        }
        VerdictCause::ControlPlane(_) => Subject::Cluster,
        VerdictCause::Invariant(_)
        | VerdictCause::Property(_)
        | VerdictCause::Command(_)
        | VerdictCause::DownInDump(_)
        | VerdictCause::DownWithNode(_)
        | VerdictCause::Host(_)
        | VerdictCause::RequestsWaiting(..)
        | VerdictCause::NeverExisted(..)
        | VerdictCause::Caveat(_)
        | VerdictCause::NotObserved
        | VerdictCause::Untested(_) => return None,
        _ => return None,
    };
    Some((run.now(), subject))
}

/// The first lost request that is included in a `requests` expectation.
fn first_loss(run: &Run, expectation: &Expectation) -> Option<(SimTime, Subject)> {
    let Expectation::Requests(spec) = expectation else { return None };
    let from = SimTime::ZERO + spec.from.value.0;
    let until = spec.until.as_ref().map_or(SimTime::MAX, |until| SimTime::ZERO + until.value.0);
    run.seen()?.facts.iter().find_map(|(_, fact)| {
        let FactKind::Noted(Note::Request(request)) = &fact.what else { return None };
        let is_counted = (from..=until).contains(&fact.at)
            && spec.traffic.as_ref().is_none_or(|name| request.client == name.value);
        is_counted.then(|| (fact.at, Subject::Client(request.client.clone())))
    })
}

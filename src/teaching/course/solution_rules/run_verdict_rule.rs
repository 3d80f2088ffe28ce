//! The rule that rejects a solution if `prova run` would report its run as failed or inconclusive.
//!
//! The base run also fails the rule if the learner has added a probe that can never succeed, an object that is
//! unhealthy at the end, or something that is not simulated. Unless the exercise is graded leniently
//! (`Exercise::is_lenient`), it also fails if a Service that clients call has no TCP port.

use crate::api::{Kind, Object, Service};
use crate::narration::verdict::{describe_cause, describe_caveat};
use crate::runner::{Run, RunReport, VerdictCause, route_backends, unhealthy_objects};
use crate::scenario::caveats::failing_probes::find_failing_probes;
use crate::scenario::caveats::{Caveat, CaveatKind, find_object_caveats};
use crate::simulation_texts::{Key as _, Lang};

use super::object_fields::ObjectFields;
use super::object_rules::{RuleInputs, find_same_object};
use crate::exercises::exercise_schema::Exercise;
use crate::grader::grading_texts::GradingMessage;

/// The name of this rule in grading results and in an exercise's `fails` field.
pub(crate) const NAME: &str = "run";

/// Returns the reason why a run does not pass. Returns `None` if it passes, or if one of its checks already
/// reports the failure.
///
/// `is_authored` is true if the steps and image models come from the exercise. In that case, steps without
/// effect and unused models are ignored, because a correct solution may make them redundant. For example, it
/// may already have the replica count to which a step scales. An address that is not simulated is ignored too,
/// because a learner may try one and undo it. `nothing_weakened` judges the address that remains.
pub(crate) fn find_in_verdict(
    run: &Run,
    report: &RunReport,
    is_authored: bool,
    lang: Lang,
) -> Option<String> {
    let is_redundant = |cause: &VerdictCause| matches!(cause, VerdictCause::Untested(found) if ["no-effect", "unused-model", "address-not-simulated"].contains(&found.code));
    // Failed expectations are listed first, so checking the first remaining reason is enough.
    let mut causes = report.verdict.reasons.iter().map(|reason| &reason.cause);
    let cause = causes.find(|cause| !(is_authored && is_redundant(cause)))?;
    (!matches!(cause, VerdictCause::Expectation(_)))
        .then(|| describe_cause(cause, run, report, lang))
}

/// Returns the problem that a run of the learner's objects as standalone manifests would report. A scenario
/// with expectations skips these checks because its author is trusted, but a grader must apply them.
pub(crate) fn find_in_objects(
    exercise: &Exercise,
    evidence: &RuleInputs,
    lang: Lang,
) -> Option<String> {
    let RuleInputs { before, after, run, .. } = evidence;
    let catalog = &run.plan().cluster.catalog;
    let is_new = |object: &ObjectFields| find_same_object(object, before).is_none();
    // In an incident, a new standalone pod or Job is assumed to be a test and is not checked.
    let is_tool = |object: &ObjectFields| {
        evidence.is_incident && matches!(object.kind, Kind::Pod | Kind::Job) && is_new(object)
    };
    let submitted = || after.iter().filter(|object| !is_tool(object));
    let probes = |object: &ObjectFields| {
        object.source.pod_spec().map(|spec| find_failing_probes(catalog, spec)).unwrap_or_default()
    };
    let failing_probe = submitted().find_map(|object| {
        let given = find_same_object(object, before).map(probes).unwrap_or_default();
        let path = probes(object).into_iter().find(|path| !given.contains(path))?;
        Some(GradingMessage::FailingProbe.fill(lang, &[("object", object.name()), ("path", path)]))
    });
    let new_caveat = || {
        let given: Vec<&Object> = before.iter().map(|object| &object.source).collect();
        let given = find_object_caveats(catalog, &given);
        let is_given = |new: &Caveat| {
            given.iter().any(|old| (&old.object, &old.field) == (&new.object, &new.field))
        };
        // The storage behind the exercise's own volumes is assumed to work, even if they are first used by
        // the learner's objects.
        let is_given_storage = |new: &Caveat| {
            let subject = new.subject();
            let is_subject = |old: &ObjectFields| {
                old.kind == subject.kind && old.key.name == subject.name.as_str()
            };
            new.turn == CaveatKind::Asks && before.iter().any(is_subject)
        };
        let objects: Vec<&Object> = submitted().map(|object| &object.source).collect();
        let mut caveats = find_object_caveats(catalog, &objects).into_iter();
        let caveat = caveats.find(|caveat| {
            caveat.turn != CaveatKind::Brings && !is_given_storage(caveat) && !is_given(caveat)
        })?;
        Some(describe_caveat(&caveat, lang))
    };
    let unhealthy_addition = || {
        let unhealthy = unhealthy_objects(run);
        submitted().filter(|object| is_new(object)).find_map(|object| {
            let reason = unhealthy
                .get(&(object.kind, object.key.clone()))
                .filter(|reason| reason.is_fault())?;
            let cause = VerdictCause::Object(object.kind, object.key.clone(), reason.clone());
            Some(describe_cause(&cause, run, &run.report(), lang))
        })
    };
    let lacks_tcp = || find_service_without_tcp(run, lang).filter(|_| !exercise.is_lenient());
    failing_probe.or_else(new_caveat).or_else(unhealthy_addition).or_else(lacks_tcp)
}

/// Reports a Service that clients or routes call although it has no TCP port. A run lets them in if it never had one.
fn find_service_without_tcp(run: &Run, lang: Lang) -> Option<String> {
    let clients = run.sim().world().clients().iter().map(|traffic| traffic.client());
    let called = clients.flat_map(|client| client.through.iter().chain([&client.service]));
    let model = &run.seen()?.model;
    called.chain(&route_backends(model)).find_map(|key| {
        let spec = &model.get(Kind::Service, key)?.as_kind::<Service>()?.spec;
        let has_tcp = spec.ports.iter().any(|port| matches!(port.protocol.as_str(), "" | "TCP"));
        (!has_tcp && !spec.ports.is_empty() && !spec.is_headless())
            .then(|| GradingMessage::NoTcpPort.fill(lang, &[("name", key.name.as_str())]))
    })
}

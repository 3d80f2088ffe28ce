//! Finds the running Jobs that fail permanently, or cannot be rescheduled, when they lose a pod.

use crate::api::{Kind, Object, ObjectKey, Pod, PodPhase, Str};
use crate::ask::outcome::{ExperimentOutcome, WorkloadImpact, workload_row};
use crate::ask::script::format_object_ref;
use crate::ask::study::ClusterDumpStudy;
use crate::ask::survey::{SurveyedWorkload, WorkloadClass};
use crate::ask::trial::{AskTrial, ExpectationSubject, TrialExpectation};
use crate::ask::{format_names, localize, shortage};
use crate::kernel::OrderedSet;
use crate::runner::holds;
use crate::scenario::load::parse_predicate;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::findings::FindingText;
use crate::ui_texts::ask::{AnswerNoteText, ProblemText};

use super::FailOn;

/// Source: kubernetes/api:batch/v1/types.go, the constants `JobReason…`.
const FAILURE_REASONS: [&str; 2] = ["BackoffLimitExceeded", "PodFailurePolicy"];

struct DamagedJob {
    /// The Job, or the CronJob that owns it.
    workload: SurveyedWorkload,
    state: WorkloadImpact,
    cause: String,
    /// A predicate that would be true if the Job had not been disrupted.
    condition: String,
}

fn affected_workloads<'t>(
    trial: &'t AskTrial,
    nodes: &'t [Str],
) -> impl Iterator<Item = &'t SurveyedWorkload> {
    // A pod is affected only if its node was lost or it was actually evicted, because a PodDisruptionBudget
    // may have blocked the eviction.
    let is_hit = move |pod: &Pod| {
        let (node, current) =
            (&pod.spec.node_name, trial.committed_state().get(Kind::Pod, &pod.metadata.key()));
        nodes.contains(node)
            && (trial.watch.dead_nodes.contains(node)
                || current.is_none_or(|pod| pod.meta().is_terminating()))
    };
    trial.survey.workloads.values().filter(move |workload| {
        workload.class == WorkloadClass::Batch && workload.pods.iter().any(|pod| is_hit(pod))
    })
}

/// Finds the Jobs in the dump that failed or cannot be rescheduled after losing a pod on `nodes`.
fn find_damaged_jobs(study: &ClusterDumpStudy, trial: &AskTrial, nodes: &[Str]) -> Vec<DamagedJob> {
    let find_job = |key: ObjectKey| {
        study.snapshot().objects.iter().find(|job| job.kind() == Kind::Job && job.key() == key)
    };
    let judged =
        affected_workloads(trial, nodes).filter(|workload| !study.is_ignored(&workload.owner.1));
    let damaged = judged.filter_map(|workload| {
        let pods = workload.pods.iter().filter(|pod| nodes.contains(&pod.spec.node_name));
        let keys: OrderedSet<ObjectKey> = pods
            .filter_map(|pod| pod.metadata.controller())
            .map(|owner| ObjectKey::new(workload.owner.1.namespace.clone(), owner.name.clone()))
            .collect();
        keys.into_iter().filter_map(find_job).find_map(|job| {
            assess_job(trial, workload, &job.key(), study.lang)
                .or_else(|| assess_last_attempt(trial, workload, job, study.lang))
        })
    });
    damaged.collect()
}

/// Determines the impact on a Job whose pod was terminated. The pod's work is treated as unfinished, even if
/// the simulated program exits with 0 on SIGTERM.
fn assess_last_attempt(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    job: &Object,
    lang: Lang,
) -> Option<DamagedJob> {
    let json = job.to_json();
    let has_retry =
        json["status"]["failed"].as_u64().unwrap_or(0) < json["spec"]["backoffLimit"].as_u64()?;
    if has_retry || !json["spec"]["podFailurePolicy"].is_null() {
        return None;
    }
    let condition = workload.pods.iter().find_map(|pod| {
        pod.metadata.controller().filter(|owner| owner.name == job.meta().name)?;
        let name = format_object_ref(Kind::Pod, &pod.metadata.key());
        let killed =
            parse_predicate(&format!("event(reason: \"Killing\", about: {name})"), lang).ok()?;
        let is_stopped = trial.watch.dead_nodes.contains(&pod.spec.node_name)
            || holds(&killed, trial.observation());
        is_stopped.then(|| format!("ready({name})"))
    })?;
    let cause = localize!(lang, FindingText::NoRetryLeft, reason = FAILURE_REASONS[0]);
    Some(DamagedJob { workload: workload.clone(), state: WorkloadImpact::Failed, cause, condition })
}

fn assess_job(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    key: &ObjectKey,
    lang: Lang,
) -> Option<DamagedJob> {
    let (job, workload) = (format_object_ref(Kind::Job, key), workload.clone());
    for reason in FAILURE_REASONS {
        // Check both the Event and the Job condition. The Event remains after a Job with a TTL is deleted,
        // and the condition is already set while a pod is still terminating.
        let condition = format!(
            "not(any([event(reason: \"{reason}\", about: {job}), \
             condition(of: {job}, kind: \"FailureTarget\", is: True, reason: \"{reason}\")]))"
        );
        if parse_predicate(&condition, lang)
            .is_ok_and(|parsed| !holds(&parsed, trial.observation()))
        {
            let cause = localize!(lang, FindingText::NoRetryLeft, reason = reason);
            return Some(DamagedJob { workload, state: WorkloadImpact::Failed, cause, condition });
        }
    }
    let before = workload.pods.iter().filter(|pod| pod.status.phase == PodPhase::Pending).count();
    let pods = trial.committed_state().pods_of(Kind::Job, key);
    let messages: Vec<&Str> =
        pods.into_iter().filter_map(shortage::unschedulable_message).collect();
    let reason = messages.get(before)?.split(". ").next()?;
    let cause = localize!(lang, ProblemText::Pending, count = messages.len(), why = reason);
    let condition = format!("pods(of: {job}, phase: Pending, at_most: {before})");
    Some(DamagedJob { workload, state: WorkloadImpact::Degraded, cause, condition })
}

/// Builds a failing expectation for each disrupted Job. By default, a failed Job of a CronJob is skipped,
/// because the next scheduled run repeats its work.
pub(crate) fn build_expectations(
    study: &ClusterDumpStudy,
    trial: &AskTrial,
    nodes: &[Str],
) -> Vec<TrialExpectation> {
    let decides = |job: &DamagedJob| {
        job.workload.owner.0 != Kind::CronJob
            || job.state != WorkloadImpact::Failed
            || study.options.fail_on == Some(FailOn::Outage)
    };
    let expectation = |job: DamagedJob| {
        let note = localize!(study.lang, FindingText::JobContinues, object = job.workload.name());
        let subject = ExpectationSubject::Workload(job.workload.owner);
        (subject, trial.format_expectation("settles", &job.condition, &note))
    };
    find_damaged_jobs(study, trial, nodes).into_iter().filter(decides).map(expectation).collect()
}

/// Adds a result row for each disrupted Job, and a note about the other run-to-completion pods on `nodes`.
pub(crate) fn record_jobs(
    study: &ClusterDumpStudy,
    trial: &AskTrial,
    nodes: &[Str],
    outcome: &mut ExperimentOutcome,
) {
    let (lang, damaged) = (study.lang, find_damaged_jobs(study, trial, nodes));
    for DamagedJob { workload, state, cause, .. } in &damaged {
        let has_failed = *state == WorkloadImpact::Failed;
        let text =
            localize!(lang, if has_failed { FindingText::JobFails } else { FindingText::JobWaits });
        outcome.add_row(workload_row(trial, workload, *state, format!("{text}: {cause}")));
        if outcome.has_failed_workload(workload) {
            let lost = trial.watch.history(&workload.owner).and_then(|record| record.first_loss);
            let at = lost.unwrap_or(trial.start);
            outcome.record_failure(trial, at, workload.name(), text, cause.clone());
        }
    }
    let (operated, jobs): (Vec<_>, Vec<_>) = affected_workloads(trial, nodes)
        .filter(|workload| damaged.iter().all(|job| job.workload.owner != workload.owner))
        .partition(|workload| matches!(workload.owner.0, Kind::Custom(_)));
    let note = |text: AnswerNoteText, all: &[&SurveyedWorkload]| {
        let names = format_names(all.iter().map(|workload| workload.name()), lang);
        (!all.is_empty()).then(|| localize!(lang, text, names = names))
    };
    outcome.not_judged = note(AnswerNoteText::OperatedPodsHit, &operated);
    outcome.notes.extend(note(AnswerNoteText::JobsHit, &jobs));
    outcome.notes.extend(outcome.not_judged.clone());
}

//! Running Jobs that fail for good, or find no other node, when they lose a pod.

use crate::api::{Kind, ObjectKey, PodPhase, Str};
use crate::ask::outcome::{ExperimentOutcome, WorkloadImpact, workload_row};
use crate::ask::script::format_object_ref;
use crate::ask::study::ClusterDumpStudy;
use crate::ask::survey::{SurveyedWorkload, WorkloadClass};
use crate::ask::trial::{AskTrial, ExpectationSubject, TrialExpectation};
use crate::ask::{format_names, localize, shortage};
use crate::kernel::OrderedSet;
use crate::lab::holds;
use crate::scenario::load::parse_predicate;
use crate::texts::Lang;
use crate::texts::ask::findings::FindingText;
use crate::texts::ask::{AnswerNoteText, ProblemText};

use super::FailOn;

/// Source: kubernetes/api:batch/v1/types.go, the constants `JobReason…`.
const FAILURE_REASONS: [&str; 2] = ["BackoffLimitExceeded", "PodFailurePolicy"];

pub(crate) struct DamagedJob {
    /// The Job, or its CronJob.
    pub(crate) workload: SurveyedWorkload,
    pub(crate) state: WorkloadImpact,
    cause: String,
    /// A predicate that would hold without the damage.
    condition: String,
}

fn affected_workloads<'t>(
    trial: &'t AskTrial,
    nodes: &'t [Str],
) -> impl Iterator<Item = &'t SurveyedWorkload> {
    trial.survey.workloads.values().filter(move |workload| {
        workload.class == WorkloadClass::Batch
            && workload.pods.iter().any(|pod| nodes.contains(&pod.spec.node_name))
    })
}

/// Finds the damage to the dump's Jobs that had a pod on `nodes`.
pub(crate) fn find_damaged_jobs(
    study: &ClusterDumpStudy,
    trial: &AskTrial,
    nodes: &[Str],
) -> Vec<DamagedJob> {
    let is_dumped = |key: &ObjectKey| {
        study.snapshot().objects.iter().any(|job| job.kind() == Kind::Job && job.key() == *key)
    };
    let judged =
        affected_workloads(trial, nodes).filter(|workload| !study.is_ignored(&workload.owner.1));
    let damaged = judged.filter_map(|workload| {
        let pods = workload.pods.iter().filter(|pod| nodes.contains(&pod.spec.node_name));
        let keys: OrderedSet<ObjectKey> = pods
            .filter_map(|pod| pod.metadata.controller())
            .map(|owner| ObjectKey::new(workload.owner.1.namespace.clone(), owner.name.clone()))
            .collect();
        keys.into_iter()
            .filter(is_dumped)
            .find_map(|key| assess_job(trial, workload, &key, study.lang))
    });
    damaged.collect()
}

fn assess_job(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    key: &ObjectKey,
    lang: Lang,
) -> Option<DamagedJob> {
    let (job, workload) = (format_object_ref(Kind::Job, key), workload.clone());
    for reason in FAILURE_REASONS {
        // The Event outlives a Job with a TTL; the condition is set while a pod is still terminating.
        let condition = format!(
            "not(any([event(reason: \"{reason}\", about: {job}), \
             condition(of: {job}, kind: \"FailureTarget\", is: True, reason: \"{reason}\")]))"
        );
        if parse_predicate(&condition, lang)
            .is_ok_and(|parsed| !holds(&parsed, trial.observation()).0)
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

impl DamagedJob {
    /// Whether the damage fails a drain. A CronJob's next run makes up for a failed one.
    pub(crate) fn fails_drain(&self, study: &ClusterDumpStudy) -> bool {
        self.workload.owner.0 != Kind::CronJob
            || self.state != WorkloadImpact::Failed
            || study.options.fail_on == Some(FailOn::Outage)
    }

    pub(crate) fn build_expectation(&self, trial: &AskTrial, lang: Lang) -> TrialExpectation {
        let note = localize!(lang, FindingText::JobContinues, object = self.workload.name());
        let subject = ExpectationSubject::Workload(self.workload.owner.clone());
        (subject, trial.format_expectation("settles", &self.condition, &note))
    }
}

/// Adds a row for each damaged Job, and a note about the other pods on `nodes` that run to completion.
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
            outcome.record_failure(trial, (at, workload.name()), text, cause.clone());
        }
    }
    let (operated, jobs): (Vec<_>, Vec<_>) = affected_workloads(trial, nodes)
        .filter(|workload| damaged.iter().all(|job| job.workload.owner != workload.owner))
        .partition(|workload| matches!(workload.owner.0, Kind::Custom(_)));
    for (text, all) in
        [(AnswerNoteText::JobsHit, jobs), (AnswerNoteText::OperatedPodsHit, operated)]
    {
        let names = format_names(all.iter().map(|workload| workload.name()), lang);
        outcome.notes.extend((!all.is_empty()).then(|| localize!(lang, text, names = names)));
    }
}

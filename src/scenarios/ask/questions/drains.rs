//! Drains one node, and explains a drain that does not finish.

mod blockers;

use crate::api::{Kind, ObjectKey, Pod, PodDisruptionBudget, Resource as _, Str};
use crate::ask::answer::AnswerAssumption;
use crate::ask::capacity::is_daemon_or_static_pod;
use crate::ask::criteria::pod_groups::{PodGroup, find_pod_groups};
use crate::ask::criteria::{FailOn, jobs};
use crate::ask::outcome::{DrainBlocker, ExperimentOutcome, WorkloadImpact, recovery_expectations};
use crate::ask::remedy::safety::{advise, propose_redundancy};
use crate::ask::remedy::{ProposedRemedy, RemedyPlanner, merge_changes};
use crate::ask::script::format_object_ref;
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::{SurveyedWorkload, WorkloadClass, resolve_pod_workload};
use crate::ask::trial::{
    AskTrial, ExpectationSubject, MAX_WAIT, QUIET_PERIOD, TICK, TrialExpectation,
};
use crate::ask::{format_names, localize, shortage};
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::observe::CommittedState;
use crate::runner::VerdictStatus;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::findings::{AdviceText, FindingText};
use crate::ui_texts::ask::{AnswerNoteText, AnswerSummaryText, AssumptionText, ProblemText};
use crate::ui_texts::escaping::quote_ron_string;

use blockers::{BlockerDiagnosis, diagnose_drain};

/// A drain that failed or has not finished.
#[derive(Clone, Debug)]
pub(super) struct StuckDrain {
    pub(super) node: Str,
    pub(super) started_at: SimTime,
    /// Whether kubectl was still retrying, rather than having exited with an error.
    pub(super) is_retrying: bool,
    diagnoses: Vec<BlockerDiagnosis>,
}

/// The drains of one experiment.
#[derive(Default)]
pub(super) struct DrainResults {
    pub(super) drained: Vec<Str>,
    pub(super) stuck: Vec<StuckDrain>,
    /// The question's additional expectations.
    pub(super) expectations: Vec<TrialExpectation>,
}

impl DrainResults {
    pub(super) fn add(&mut self, node: &Str, stuck: Option<StuckDrain>) {
        self.drained.extend(stuck.is_none().then(|| node.clone()));
        self.stuck.extend(stuck);
    }

    fn diagnoses(&self) -> impl Iterator<Item = (&StuckDrain, &BlockerDiagnosis)> {
        self.stuck.iter().flat_map(|stuck| stuck.diagnoses.iter().map(move |entry| (stuck, entry)))
    }

    /// The first blocker whose status equals that of the verdict.
    pub(super) fn deciding_blocker(
        &self,
        outcome: &ExperimentOutcome,
    ) -> Option<(&StuckDrain, &BlockerDiagnosis)> {
        self.diagnoses()
            .find(|(_, entry)| outcome.status_of(&entry.blocker.object) == outcome.status)
    }

    /// Lists each blocker once, with all the nodes that it blocks.
    fn merge_blockers(&self) -> Vec<DrainBlocker> {
        let mut merged: Vec<DrainBlocker> = Vec::new();
        for (stuck, BlockerDiagnosis { blocker, .. }) in self.diagnoses() {
            let node = stuck.node.to_string();
            let is_same = |other: &&mut DrainBlocker| {
                (&other.object, other.kind) == (&blocker.object, blocker.kind)
            };
            match merged.iter_mut().find(is_same) {
                Some(known) if known.nodes.contains(&node) => {}
                Some(known) => known.nodes.push(node),
                None => merged.push(DrainBlocker { nodes: vec![node], ..blocker.clone() }),
            }
        }
        merged
    }

    fn build_expectations(&self, trial: &AskTrial, lang: Lang) -> Vec<TrialExpectation> {
        let finishes = |node: &Str, awaits: Option<&String>| {
            let answer =
                format!("answer(to: {}, failed: false)", quote_ron_string(&drain_command(node)));
            let condition =
                awaits.map_or(answer.clone(), |pods| format!("all([{answer}, {pods}])"));
            let note = localize!(lang, AnswerNoteText::Drained, node = node);
            trial.format_expectation("eventually", &condition, &note)
        };
        let drained =
            self.drained.iter().map(|node| (ExpectationSubject::Command, finishes(node, None)));
        let stuck = self.diagnoses().map(|(stuck, entry)| {
            let subject = ExpectationSubject::Blocker(entry.blocker.object.clone());
            (subject, finishes(&stuck.node, entry.awaits.as_ref()))
        });
        let mut all: Vec<TrialExpectation> =
            drained.chain(stuck).chain(self.expectations.clone()).collect();
        all.dedup();
        all
    }
}

fn drain_command(node: &str) -> String {
    format!("kubectl drain {node} ")
}

/// Runs `kubectl drain` until it exits or stops making progress. Returns its result if it exited.
pub(super) fn run_drain(
    study: &ClusterDumpStudy,
    trial: &mut AskTrial,
    node: &Str,
    timeout: Option<Span>,
) -> Result<Option<Result<Str, Str>>, AskError> {
    let mut flags = if study.options.force { ", force: true" } else { "" }.to_owned();
    flags.extend(timeout.map(|span| format!(", timeout: \"{}s\"", span.as_secs())));
    let step =
        format!("drain(node: {}, delete_emptydir_data: true{flags})", quote_ron_string(node));
    let skip = trial.result_count();
    trial.schedule_step(study, step, String::new())?;
    let quiet = QUIET_PERIOD + timeout.unwrap_or(Span::ZERO);
    trial.run_until_done_or_idle((quiet, MAX_WAIT + quiet), &mut |trial| {
        trial.drain_result(skip, node).is_some()
    });
    Ok(trial.drain_result(skip, node).cloned())
}

/// Drains a node, and finds the blockers if that does not succeed.
pub(super) fn drain_node(
    study: &ClusterDumpStudy,
    trial: &mut AskTrial,
    node: &Str,
) -> Result<Option<StuckDrain>, AskError> {
    let started_at = trial.now() + TICK;
    let error = match run_drain(study, trial, node, None)? {
        Some(Ok(_)) => return Ok(None),
        Some(Err(error)) => {
            // Let the cluster settle before diagnosing. A PodDisruptionBudget that is only waiting for the
            // previous node's replacement pods must not be reported as a blocker.
            trial.run_until_settled();
            Some(error)
        }
        None => None,
    };
    let diagnoses = diagnose_drain(study, trial, node, error.as_ref());
    Ok(Some(StuckDrain { node: node.clone(), started_at, is_retrying: error.is_none(), diagnoses }))
}

/// The pods that draining the node must evict.
pub(super) fn evictable_pods<'m>(node: &Str, model: &'m CommittedState) -> Vec<&'m Pod> {
    model.pods_on(node).filter(|pod| !is_daemon_or_static_pod(pod) && !pod.is_terminal()).collect()
}

/// Returns the PodDisruptionBudgets that select only pods of custom resources that are listed in `--ignore`.
fn waived_budgets(study: &ClusterDumpStudy) -> Vec<ObjectKey> {
    let Ok(model) = study.settled_trial(1).map(AskTrial::committed_state) else {
        return Vec::new();
    };
    let is_waived = |budget: &&PodDisruptionBudget| {
        let pods = model.in_namespace(Kind::Pod, &budget.metadata.namespace).filter_map(Pod::of);
        let mut owners = pods
            .filter(|pod| budget.selects(pod))
            .map(|pod| resolve_pod_workload(pod, model).0)
            .peekable();
        owners.peek().is_some()
            && owners.all(|(kind, key)| matches!(kind, Kind::Custom(_)) && study.is_ignored(&key))
    };
    model
        .of::<PodDisruptionBudget>()
        .filter(is_waived)
        .map(|budget| budget.metadata.key())
        .collect()
}

/// Deletes the PodDisruptionBudgets from `waived_budgets`, so that they do not block drains. On a real
/// cluster, the ignored operators would keep them satisfied.
pub(super) fn delete_waived_budgets(
    study: &ClusterDumpStudy,
    trial: &mut AskTrial,
) -> Result<(), AskError> {
    for key in waived_budgets(study) {
        let note = localize!(study.lang, FindingText::OperatorWorks, names = key);
        let Some(step) = (ProposedRemedy::DeleteBudget { key }).to_step() else {
            continue;
        };
        trial.schedule_step(study, step.words, note)?;
        trial.run_for(TICK);
    }
    Ok(())
}

fn keeps_serving_expectation(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    lang: Lang,
) -> TrialExpectation {
    let mut condition = workload.any_ready_predicate();
    if workload.has_workload_object() {
        // Exclude terminating pods. They may still be Ready, but they receive no traffic and their ReplicaSet
        // does not count them.
        let owner = format_object_ref(workload.owner.0, &workload.owner.1);
        condition = format!("all([{condition}, ready(of: {owner}, replicas: 1)])");
    }
    let note = localize!(lang, AnswerNoteText::KeepsServing, object = workload.name());
    (
        ExpectationSubject::Workload(workload.owner.clone()),
        trial.format_expectation("always", &condition, &note),
    )
}

/// Evaluates whether the drains finished and the workloads ended as healthy as they started. `initial` is
/// the trial before the first drain.
pub(super) fn evaluate_drains(
    study: &ClusterDumpStudy,
    (initial, trial): (&AskTrial, &mut AskTrial),
    results: &DrainResults,
) -> Result<ExperimentOutcome, AskError> {
    let (lang, fails_on_outage) = (study.lang, study.options.fail_on == Some(FailOn::Outage));
    let mut expectations = results.build_expectations(trial, lang);
    let is_force_deleted =
        |workload: &SurveyedWorkload| study.options.force && workload.class == WorkloadClass::Bare;
    expectations.extend(recovery_expectations(trial, &is_force_deleted, lang));
    let stuck = results.stuck.iter().map(|stuck| &stuck.node);
    let nodes: Vec<Str> = results.drained.iter().chain(stuck).cloned().collect();
    expectations.extend(jobs::build_expectations(study, trial, &nodes));
    let mut services: Vec<PodGroup> = Vec::new();
    if fails_on_outage {
        let workloads =
            trial.survey.evaluated_workloads().filter(|workload| !is_force_deleted(workload));
        expectations
            .extend(workloads.map(|workload| keeps_serving_expectation(trial, workload, lang)));
        services.extend(find_pod_groups(study, initial).into_iter().filter(PodGroup::is_service));
        let lost = OrderedSet::new();
        expectations
            .extend(services.iter().map(|group| group.build_expectation(study, trial, &lost)));
    }
    trial.set_expectations(study, expectations)?;
    if fails_on_outage {
        trial.replay_from(study, initial)?;
    }
    let mut outcome = ExperimentOutcome::from_trial(trial, lang);
    outcome.add_affected_workloads(trial, None, lang);
    outcome.blockers = results.merge_blockers();
    jobs::record_jobs(study, trial, &nodes, &mut outcome);
    for service in &services {
        service.record_impact(trial, &mut outcome, lang);
    }
    Ok(outcome)
}

/// Finds the first failure and possible remedies. The pods on the `upcoming` nodes also need capacity.
pub(super) fn explain_failure(
    trial: &AskTrial,
    outcome: &mut ExperimentOutcome,
    results: &DrainResults,
    upcoming: &[Str],
    lang: Lang,
) {
    let (model, mut planner) = (trial.committed_state(), RemedyPlanner::default());
    let decides = |workload: &&SurveyedWorkload| {
        outcome.has_failed_workload(workload)
            && outcome.status_of(&workload.name()) == outcome.status
    };
    for workload in trial.survey.workloads.values().filter(decides).collect::<Vec<_>>() {
        let went_down = trial.watch.history(&workload.owner).and_then(|record| record.first_down);
        let is_back =
            trial.watch.serving_count(&workload.owner) >= workload.required_pod_count(model);
        if workload.class == WorkloadClass::Batch {
            planner.add_changes([advise(AdviceText::WaitForJob, workload.name())]);
        } else if let Some(at) = went_down.filter(|_| is_back) {
            let (text, cause) = (
                localize!(lang, ProblemText::NoReadyPod),
                localize!(lang, FindingText::LastPodEvicted),
            );
            outcome.record_failure(trial, at, workload.name(), text, cause);
            planner.add_changes(propose_redundancy(workload, None, trial.committed_state()));
        } else {
            let shortage = outcome.record_shortage(trial, workload, lang);
            let pods = shortage::active_pods(workload, model);
            let later = pods.iter().filter(|pod| upcoming.contains(&pod.spec.node_name)).count();
            planner.add_shortage(
                trial,
                (&workload.owner, &shortage),
                shortage.unschedulable.len() + later,
            );
        }
    }
    if let Some((stuck, entry)) = results.deciding_blocker(outcome) {
        // Report the stuck drain as the first failure, and earlier problems as its cause.
        outcome.first_failure = None;
        let text = match entry.blocker.kind {
            "budget" => localize!(lang, ProblemText::BudgetRefuses, budget = entry.id.1),
            _ if stuck.is_retrying => localize!(lang, ProblemText::DrainHangs),
            _ => localize!(lang, ProblemText::DrainFails),
        };
        let (at, node) = (stuck.started_at + TICK, format!("node/{}", stuck.node));
        outcome.record_failure(trial, at, node, text, entry.blocker.cause.clone());
    }
    let remedies = results.diagnoses().flat_map(|(_, entry)| entry.remedies.clone());
    let (mut nodes, others): (Vec<_>, Vec<_>) = remedies.partition(ProposedRemedy::is_adding_nodes);
    outcome.lacks_nodes |= !nodes.is_empty();
    planner.add_changes(others);
    outcome.remedies = planner.into_changes(trial);
    // Prefer the final estimate of missing nodes, which covers all drains. It does not exist if the drained
    // nodes were uncordoned, so keep one earlier estimate in that case.
    nodes.truncate(usize::from(!outcome.remedies.iter().any(ProposedRemedy::is_adding_nodes)));
    merge_changes(&mut outcome.remedies, nodes);
}

/// Lists the Jobs that failed or cannot be rescheduled, and the workloads that were temporarily down.
pub(super) fn describe_side_effects(outcome: &ExperimentOutcome, lang: Lang) -> Vec<String> {
    let mut stranded = outcome.objects_in_states(&[WorkloadImpact::Degraded]);
    stranded.retain(|name| {
        (name.starts_with("job/") || name.starts_with("cronjob/"))
            && outcome.status_of(name) != VerdictStatus::Passed
    });
    let sentences = [
        outcome.describe_state(WorkloadImpact::Failed, AnswerSummaryText::JobsFail, lang),
        crate::ask::outcome::describe_objects(&stranded, AnswerSummaryText::NotPlaced, lang),
        outcome.describe_state(
            WorkloadImpact::Interrupted,
            AnswerSummaryText::TemporarilyDown,
            lang,
        ),
    ];
    sentences.into_iter().flatten().collect()
}

/// The assumptions that all drains share.
pub(super) fn drain_assumptions(study: &ClusterDumpStudy) -> Vec<AnswerAssumption> {
    let text =
        if study.options.force { AssumptionText::DrainForced } else { AssumptionText::DrainFlags };
    let mut assumptions = vec![AnswerAssumption::new(localize!(study.lang, text), "--force")];
    if study.count_objects(Kind::PodDisruptionBudget) == 0 {
        assumptions
            .push(AnswerAssumption::new(localize!(study.lang, AssumptionText::NoBudgets), "--how"));
    }
    let waived = waived_budgets(study);
    if !waived.is_empty() {
        let names = format_names(waived, study.lang);
        let text = localize!(study.lang, FindingText::OperatorWorks, names = names);
        assumptions.push(AnswerAssumption::new(text, "--ignore"));
    }
    assumptions
}

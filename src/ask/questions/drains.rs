//! Drains one node, and explains a drain that does not finish.

use std::sync::Arc;

use crate::api::{IntOrString, Kind, Pod, PodDisruptionBudget, Resource as _, Str};
use crate::ask::answer::AnswerAssumption;
use crate::ask::capacity::is_daemon_or_static_pod;
use crate::ask::outcome::{
    ExperimentOutcome, WorkloadImpact, recovery_expectations, with_pending_pods_check,
};
use crate::ask::remedy::{ProposedRemedy, RemedyPlanner, propose_scaling};
use crate::ask::script::quote_ron_string;
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::{SurveyedWorkload, WorkloadClass, resolve_pod_workload};
use crate::ask::trial::{AskTrial, ExpectationSubject, MAX_WAIT, QUIET_PERIOD, TICK};
use crate::ask::{format_names, localize, shortage};
use crate::kernel::SimTime;
use crate::narration::shorten_messages::truncate_lines;
use crate::observe::CommittedState;
use crate::texts::Lang;
use crate::texts::ask::{AnswerNoteText, AnswerSummaryText, AssumptionText, ProblemText};

/// A drain that failed or has not finished.
#[derive(Clone, Debug)]
pub(super) struct StuckDrain {
    pub(super) node: Str,
    pub(super) started_at: SimTime,
    /// kubectl's error, if the drain failed.
    error: Option<Str>,
}

impl StuckDrain {
    /// Whether kubectl is still retrying evictions.
    pub(super) fn is_retrying(&self) -> bool {
        self.error.is_none()
    }
}

fn drain_command(node: &str) -> String {
    format!("kubectl drain {node} ")
}

/// Drains a node and waits until the drain finishes or stops making progress.
pub(super) fn drain_node(
    study: &ClusterDumpStudy,
    trial: &mut AskTrial,
    node: &Str,
) -> Result<Option<StuckDrain>, AskError> {
    let force = if study.options.force { ", force: true" } else { "" };
    let step =
        format!("drain(node: {}, delete_emptydir_data: true{force})", quote_ron_string(node));
    let (skip, started_at, command) =
        (trial.result_count(), trial.now() + TICK, drain_command(node));
    trial.schedule_step(study, step, String::new())?;
    trial.run_until_done_or_idle((QUIET_PERIOD, MAX_WAIT), &mut |trial| {
        trial.command_results(skip, &command).next().is_some()
    });
    Ok(match trial.command_results(skip, &command).next() {
        Some(Ok(_)) => None,
        answer => Some(StuckDrain {
            node: node.clone(),
            started_at,
            error: answer.and_then(|result| result.clone().err()),
        }),
    })
}

/// The pods that draining the node must evict.
pub(super) fn evictable_pods<'m>(node: &Str, model: &'m CommittedState) -> Vec<&'m Pod> {
    model.pods_on(node).filter(|pod| !is_daemon_or_static_pod(pod) && !pod.is_terminal()).collect()
}

/// The PodDisruptionBudgets that block evictions from a node, each with the blocked pod's workload.
pub(super) fn blocking_budgets<'t>(
    trial: &'t AskTrial,
    node: &Str,
) -> Vec<(&'t Arc<PodDisruptionBudget>, &'t SurveyedWorkload)> {
    let model = trial.committed_state();
    let blocker = |pod: &Pod| {
        let budgets = model.in_namespace(Kind::PodDisruptionBudget, &pod.metadata.namespace);
        let mut budgets = budgets.filter_map(PodDisruptionBudget::of);
        let budget =
            budgets.find(|budget| budget.status.disruptions_allowed == 0 && budget.selects(pod))?;
        Some((budget, trial.survey.workloads.get(&resolve_pod_workload(pod, model).0)?))
    };
    evictable_pods(node, model)
        .into_iter()
        .filter(|pod| !pod.metadata.is_terminating())
        .filter_map(blocker)
        .collect()
}

/// Evaluates whether the drains finished and the workloads ended as healthy as they started.
pub(super) fn evaluate_drains(
    study: &ClusterDumpStudy,
    trial: &mut AskTrial,
    drained: &[Str],
    stuck: Option<&StuckDrain>,
) -> Result<ExperimentOutcome, AskError> {
    let lang = study.lang;
    let finishes = |node: &Str| {
        format!("answer(to: {}, failed: false)", quote_ron_string(&drain_command(node)))
    };
    let expectation = |node: &Str, condition: &str| {
        (
            ExpectationSubject::Command,
            trial.format_expectation(
                "eventually",
                condition,
                &localize!(lang, AnswerNoteText::Drained, node = node),
            ),
        )
    };
    let mut expectations: Vec<_> =
        drained.iter().map(|node| expectation(node, &finishes(node))).collect();
    if let Some(StuckDrain { node, error, .. }) = stuck {
        // If a PodDisruptionBudget is waiting for replacement pods, add an expectation for those pods too,
        // so that the verdict takes their dependencies into account.
        let is_waiting = |workload: &SurveyedWorkload| {
            workload.class == WorkloadClass::Operated
                || trial.watch.serving_count(&workload.owner)
                    < workload.required_pod_count(trial.committed_state())
        };
        let blockers = blocking_budgets(trial, node);
        let awaits_replacements =
            error.is_none() && blockers.iter().all(|(_, workload)| is_waiting(workload));
        let recovery = blockers.first().filter(|_| awaits_replacements).map(|(_, workload)| {
            with_pending_pods_check(trial, workload, workload.recovered_predicate())
        });
        let condition = recovery.map_or_else(
            || finishes(node),
            |recovery| format!("all([{}, {recovery}])", finishes(node)),
        );
        expectations.push(expectation(node, &condition));
    }
    let is_force_deleted =
        |workload: &SurveyedWorkload| study.options.force && workload.class == WorkloadClass::Bare;
    expectations.extend(recovery_expectations(trial, &is_force_deleted, lang));
    trial.set_expectations(study, expectations)?;
    let mut outcome = ExperimentOutcome::from_trial(trial, lang);
    outcome.add_affected_workloads(trial, None, lang);
    outcome.note_affected_jobs(trial, &|node| drained.iter().any(|name| name == node), lang);
    Ok(outcome)
}

/// Finds the first failure and possible remedies. The pods on the `upcoming` nodes also need capacity.
pub(super) fn explain_failure(
    trial: &AskTrial,
    outcome: &mut ExperimentOutcome,
    stuck: Option<&StuckDrain>,
    upcoming: &[Str],
    lang: Lang,
) {
    let (model, mut planner) = (trial.committed_state(), RemedyPlanner::default());
    let failed: Vec<&SurveyedWorkload> = trial
        .survey
        .evaluated_workloads()
        .filter(|workload| outcome.has_failed_workload(workload))
        .collect();
    for workload in failed {
        let shortage = outcome.record_shortage(trial, workload, lang);
        let pods = shortage::active_pods(workload, model);
        let later = pods.iter().filter(|pod| upcoming.contains(&pod.spec.node_name)).count();
        planner.add_shortage(
            trial,
            (&workload.owner, &shortage),
            shortage.unschedulable.len() + later,
        );
    }
    if let Some(stuck) = stuck {
        // Report the stuck drain as the first failure, and earlier problems as its cause.
        outcome.first_failure = None;
        let (text, cause) = explain_stuck_drain(trial, stuck, &mut planner, lang);
        outcome.record_failure(
            trial,
            (stuck.started_at + TICK, format!("node/{}", stuck.node)),
            text,
            cause,
        );
    }
    outcome.remedies = planner.into_changes(trial);
}

fn explain_stuck_drain(
    trial: &AskTrial,
    stuck: &StuckDrain,
    planner: &mut RemedyPlanner,
    lang: Lang,
) -> (String, String) {
    let model = trial.committed_state();
    if let Some(error) = &stuck.error {
        let reason =
            error.split_once("due to error: ").map_or(error.as_str(), |(_, reason)| reason);
        let reason = reason.replacen("cannot delete cannot delete", "cannot delete", 1);
        return (localize!(lang, ProblemText::DrainFails), truncate_lines(&reason));
    }
    let mut explanation = None;
    for (budget, workload) in blocking_budgets(trial, &stuck.node) {
        let (key, status) = (budget.metadata.key(), &budget.status);
        let is_degraded =
            trial.watch.serving_count(&workload.owner) < workload.required_pod_count(model);
        let shortage = shortage::diagnose_shortage(trial, workload, lang)
            .filter(|_| status.current_healthy < status.expected_pods);
        // Suggest scaling up, because relaxing the PodDisruptionBudget would allow the workload's only pod
        // to be evicted.
        let scale_up = (workload.desired == 1
            && matches!(budget.spec.min_available, Some(IntOrString::Int(1))))
        .then(|| propose_scaling(workload, 2, model))
        .flatten();
        let is_on_node = |pod: &&Arc<Pod>| pod.spec.node_name == stuck.node;
        let pods = shortage::active_pods(workload, model);
        if pods.into_iter().filter(is_on_node).any(|pod| !pod.is_ready()) {
            planner.add_changes([ProposedRemedy::EvictUnhealthy { key: key.clone() }]);
        } else if !is_degraded {
            let max_unavailable = (status.expected_pods - status.current_healthy).max(0) + 1;
            planner.add_changes(
                scale_up.or(Some(ProposedRemedy::Budget { key: key.clone(), max_unavailable })),
            );
        }
        let (healthy, needed) = (status.current_healthy, status.desired_healthy);
        let numbers = localize!(
            lang,
            ProblemText::BudgetNumbers,
            healthy = healthy,
            all = status.expected_pods,
            needed = needed
        );
        let cause = match shortage {
            Some(shortage) => format!("{numbers}; {}: {}", workload.name(), shortage.text),
            None => format!("{numbers}; {}", localize!(lang, ProblemText::BudgetNeverAllows)),
        };
        explanation
            .get_or_insert((localize!(lang, ProblemText::BudgetRefuses, budget = key), cause));
    }
    explanation.unwrap_or_else(|| {
        let pods = evictable_pods(&stuck.node, model).into_iter().map(|pod| pod.metadata.key());
        (
            localize!(lang, ProblemText::DrainHangs),
            localize!(lang, ProblemText::PodsStay, pods = format_names(pods, lang)),
        )
    })
}

/// Lists the workloads that were temporarily down.
pub(super) fn describe_interruptions(outcome: &ExperimentOutcome, lang: Lang) -> Option<String> {
    let names = outcome.objects_in_states(&[WorkloadImpact::Interrupted]);
    let (count, names) = (names.len(), format_names(&names, lang));
    (count > 0)
        .then(|| localize!(lang, AnswerSummaryText::TemporarilyDown, count = count, names = names))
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
    assumptions
}

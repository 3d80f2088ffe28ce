//! Finds all objects that block the drain of a node.

use std::sync::Arc;

use crate::api::{Kind, Pod, PodDisruptionBudget, PodPhase, Resource as _, Str};
use crate::ask::capacity::is_daemon_or_static_pod;
use crate::ask::outcome::{DrainBlocker, with_pending_pods_check};
use crate::ask::remedy::safety::{advise, propose_redundancy};
use crate::ask::remedy::{ProposedRemedy, RemedyPlanner};
use crate::ask::study::ClusterDumpStudy;
use crate::ask::survey::{
    SurveyedWorkload, WorkloadClass, WorkloadId, resolve_pod_workload, workload_name,
};
use crate::ask::trial::AskTrial;
use crate::ask::{format_names, localize, shortage};
use crate::narration::shorten_messages::truncate_lines;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::ProblemText;
use crate::ui_texts::ask::findings::{AdviceText, FindingText};

/// A drain blocker, diagnosed at the time when the drain got stuck.
#[derive(Clone, Debug)]
pub(crate) struct BlockerDiagnosis {
    pub(crate) id: WorkloadId,
    pub(crate) blocker: DrainBlocker,
    /// A predicate on the replacement pods that a PodDisruptionBudget is waiting for. It lets the verdict
    /// take the dependencies of those pods into account.
    pub(super) awaits: Option<String>,
    pub(super) remedies: Vec<ProposedRemedy>,
}

impl BlockerDiagnosis {
    fn new(kind: &'static str, id: WorkloadId, cause: String) -> BlockerDiagnosis {
        let object = workload_name(&id);
        let blocker = DrainBlocker { kind, object, workload: None, nodes: Vec::new(), cause };
        BlockerDiagnosis { id, blocker, awaits: None, remedies: Vec::new() }
    }

    fn with_advice(mut self, text: AdviceText) -> BlockerDiagnosis {
        self.remedies.push(advise(text, self.blocker.object.clone()));
        self
    }
}

/// Diagnoses an unfinished drain, and returns at least one blocker. `error` is kubectl's error message, if
/// kubectl exited with an error.
pub(super) fn diagnose_drain(
    study: &ClusterDumpStudy,
    trial: &AskTrial,
    node: &Str,
    error: Option<&Str>,
) -> Vec<BlockerDiagnosis> {
    let pods = || trial.committed_state().pods_on(node).filter(|pod| !is_daemon_or_static_pod(pod));
    let mut found: Vec<BlockerDiagnosis> =
        pods().filter_map(|pod| diagnose_pod(study, trial, pod, error)).collect();
    let id = (Kind::Node, crate::api::ObjectKey::new("", node.clone()));
    let explains_error =
        found.iter().any(|entry| matches!(entry.blocker.kind, "no-controller" | "several-budgets"));
    let cause = match error {
        Some(error) if !explains_error => truncate_lines(
            error.split_once("due to error: ").map_or(error.as_str(), |(_, reason)| reason),
        ),
        None if found.is_empty() => {
            let names = format_names(pods().map(|pod| pod.metadata.key()), study.lang);
            localize!(study.lang, ProblemText::PodsStay, pods = names)
        }
        Some(_) | None => return found,
    };
    let mut other = BlockerDiagnosis::new("other", id, cause);
    other.blocker.object = format!("node/{node}");
    found.push(other);
    found
}

/// Source: kubernetes/kubernetes:pkg/registry/core/pod/storage/eviction.go.
fn diagnose_pod(
    study: &ClusterDumpStudy,
    trial: &AskTrial,
    pod: &Pod,
    error: Option<&Str>,
) -> Option<BlockerDiagnosis> {
    let (model, lang, meta) = (trial.committed_state(), study.lang, &pod.metadata);
    let about_pod = |kind, cause| BlockerDiagnosis::new(kind, (Kind::Pod, meta.key()), cause);
    if meta.is_terminating() && !meta.finalizers.is_empty() {
        let names = format_names(meta.finalizers.iter(), lang);
        let cause = localize!(lang, FindingText::Finalizers, pod = meta.key(), names = names);
        return Some(about_pod("finalizer", cause).with_advice(AdviceText::Finalizer));
    }
    let (owner, class) = resolve_pod_workload(pod, model);
    if class == WorkloadClass::Bare && error.is_some() && !study.options.force && !pod.is_terminal()
    {
        let cause = localize!(lang, FindingText::BarePod, pod = meta.key());
        return Some(about_pod("no-controller", cause).with_advice(AdviceText::Force));
    }
    if meta.is_terminating() || pod.is_terminal() || pod.status.phase == PodPhase::Pending {
        return None;
    }
    let budgets = model.in_namespace(Kind::PodDisruptionBudget, &meta.namespace);
    let budgets: Vec<&Arc<PodDisruptionBudget>> =
        budgets.filter_map(PodDisruptionBudget::of).filter(|budget| budget.selects(pod)).collect();
    let mut diagnosis = match budgets.as_slice() {
        [budget] if refuses_eviction(budget, pod) => {
            diagnose_budget(trial, budget, (pod, trial.survey.workloads.get(&owner)?), lang)
        }
        [] | [_] => return None,
        several => diagnose_overlap(trial, several, pod, lang)?,
    };
    diagnosis.blocker.workload = Some(workload_name(&owner));
    Some(diagnosis)
}

fn refuses_eviction(budget: &PodDisruptionBudget, pod: &Pod) -> bool {
    let (status, policy) = (&budget.status, budget.spec.unhealthy_pod_eviction_policy.as_deref());
    let evicts_unready = policy == Some("AlwaysAllow")
        || (1..=status.current_healthy).contains(&status.desired_healthy);
    status.disruptions_allowed == 0 && (pod.is_ready() || !evicts_unready)
}

/// Diagnoses a pod that the API server refuses to evict because several PodDisruptionBudgets select it. A
/// budget can be deleted if another budget selects at least the same pods and is at least as strict.
fn diagnose_overlap(
    trial: &AskTrial,
    budgets: &[&Arc<PodDisruptionBudget>],
    pod: &Pod,
    lang: Lang,
) -> Option<BlockerDiagnosis> {
    let names = format_names(budgets.iter().map(|budget| budget.metadata.key()), lang);
    let cause =
        localize!(lang, FindingText::SeveralBudgets, pod = pod.metadata.key(), names = names);
    let kept = budgets
        .iter()
        .min_by_key(|budget| (budget.status.disruptions_allowed, -budget.status.expected_pods))?;
    let id = (Kind::PodDisruptionBudget, kept.metadata.key());
    let mut diagnosis = BlockerDiagnosis::new("several-budgets", id, cause);
    for other in budgets.iter().filter(|other| other.metadata.uid != kept.metadata.uid) {
        let mut pods = trial.committed_state().of::<Pod>();
        diagnosis.remedies.push(if pods.all(|pod| !other.selects(pod) || kept.selects(pod)) {
            ProposedRemedy::DeleteBudget { key: other.metadata.key() }
        } else {
            advise(AdviceText::SeparateBudgets, names.clone())
        });
    }
    Some(diagnosis)
}

fn diagnose_budget(
    trial: &AskTrial,
    budget: &PodDisruptionBudget,
    (pod, workload): (&Pod, &SurveyedWorkload),
    lang: Lang,
) -> BlockerDiagnosis {
    let (key, status) = (budget.metadata.key(), &budget.status);
    let with_cause =
        |cause| BlockerDiagnosis::new("budget", (Kind::PodDisruptionBudget, key.clone()), cause);
    let recovery = with_pending_pods_check(trial, workload, workload.recovered_predicate());
    if workload.class == WorkloadClass::Operated || matches!(workload.owner.0, Kind::Custom(_)) {
        let (object, name) = (workload.name(), &workload.owner.1);
        let cause = localize!(lang, FindingText::AwaitsOperator, object = object, name = name);
        return BlockerDiagnosis { awaits: Some(recovery), ..with_cause(cause) };
    }
    let (healthy, all, needed) =
        (status.current_healthy, status.expected_pods, status.desired_healthy);
    let numbers =
        localize!(lang, ProblemText::BudgetNumbers, healthy = healthy, all = all, needed = needed);
    let shortage = shortage::diagnose_shortage(trial, workload, lang).filter(|_| healthy < all);
    let mut diagnosis = with_cause(match &shortage {
        Some(shortage) => format!("{numbers}; {}: {}", workload.name(), shortage.text),
        None if healthy < all => numbers,
        None => format!("{numbers}; {}", localize!(lang, ProblemText::BudgetNeverAllows)),
    });
    let serving = trial.watch.serving_count(&workload.owner);
    let is_waiting = serving < workload.required_pod_count(trial.committed_state());
    diagnosis.awaits = is_waiting.then_some(recovery);
    let mut planner = RemedyPlanner::default();
    if !pod.is_ready() {
        planner.add_changes([ProposedRemedy::EvictUnhealthy { key }]);
    } else if workload.class == WorkloadClass::Batch {
        planner.add_changes([advise(AdviceText::WaitForJob, workload.name())]);
    } else if healthy < all || is_waiting {
        // Do not suggest a looser budget, because it would allow the remaining healthy pods to be evicted.
        shortage
            .iter()
            .for_each(|shortage| planner.add_shortage(trial, (&workload.owner, shortage), 1));
        planner.add_changes(
            workload.impaired.map(|_| advise(AdviceText::RepairFirst, workload.name())),
        );
    } else if serving < 2 {
        planner.add_changes(propose_redundancy(workload, None, trial.committed_state()));
    } else {
        planner.add_changes([ProposedRemedy::Budget { key }]);
    }
    BlockerDiagnosis { remedies: planner.into_changes(trial), ..diagnosis }
}

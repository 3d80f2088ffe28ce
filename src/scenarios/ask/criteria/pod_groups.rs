//! Checks Services and PodDisruptionBudgets whose minimum number of ready pods is not already guaranteed by
//! one ready pod per workload.

use std::sync::Arc;

use crate::api::{Kind, Pod, PodDisruptionBudget, Resource as _, Service, Str};
use crate::ask::outcome::{ExperimentOutcome, WorkloadImpact, WorkloadResult};
use crate::ask::script::format_object_ref;
use crate::ask::study::ClusterDumpStudy;
use crate::ask::survey::{SurveyedWorkload, WorkloadId, is_serving, workload_name};
use crate::ask::trial::{AskTrial, ExpectationSubject, TrialExpectation};
use crate::ask::{format_names, localize};
use crate::kernel::{OrderedMap, OrderedSet, StableSort as _};
use crate::ui_texts::Lang;
use crate::ui_texts::ask::findings::FindingText;

use super::{FailOn, roles};

pub(crate) const KINDS: [Kind; 2] = [Kind::Service, Kind::PodDisruptionBudget];

/// The pods that a Service or PodDisruptionBudget selects, and how many of them must be ready.
pub(crate) struct PodGroup {
    pub(crate) id: WorkloadId,
    /// The serving pods before the experiment.
    pub(crate) pods: Vec<Arc<Pod>>,
    pub(crate) minimum: usize,
    /// The owning workload, if the group consists of exactly that workload's pods.
    pub(crate) workload: Option<WorkloadId>,
    /// Whether every pod in the group has a simulated controller that would replace it.
    is_replaced: bool,
    /// Whether the minimum is only derived from `maxUnavailable`, which limits the rate of evictions.
    is_derived: bool,
}

fn selected_pods<'t>((kind, key): &WorkloadId, trial: &'t AskTrial) -> Vec<&'t Pod> {
    let model = trial.committed_state();
    let Some(budget) = model.get(*kind, key).and_then(PodDisruptionBudget::of) else {
        return model.pods_of(*kind, key);
    };
    let pods = model.in_namespace(Kind::Pod, &key.namespace).filter_map(Pod::of);
    pods.map(|pod| &**pod).filter(|pod| budget.selects(pod)).collect()
}

/// Computes the number of healthy pods that a PodDisruptionBudget requires. Its status alone is unreliable,
/// because it is stale if the disruption controller cannot read the scale of an operator's custom resource.
///
/// Source: kubernetes/kubernetes:pkg/controller/disruption/disruption.go `getExpectedPodCount`.
fn desired_healthy(budget: &PodDisruptionBudget, serving: usize) -> Option<usize> {
    let total = budget.status.expected_pods.max(i32::try_from(serving).ok()?);
    let count = match &budget.spec.max_unavailable {
        Some(max) => total - max.scaled(total, true).ok()?,
        None => budget.spec.min_available.as_ref()?.scaled(total, true).ok()?,
    };
    usize::try_from(count).ok()
}

/// Finds the pod groups before an experiment. A group is omitted if it is satisfied whenever its workload has
/// a serving pod.
pub(crate) fn find_pod_groups(study: &ClusterDumpStudy, trial: &AskTrial) -> Vec<PodGroup> {
    let mut serving = OrderedMap::new();
    for workload in trial.survey.workloads.values() {
        serving.extend(workload.serving.iter().map(|pod| (pod.metadata.uid, (pod, workload))));
    }
    let objects = KINDS.into_iter().flat_map(|kind| trial.committed_state().all(kind));
    let groups = objects.filter(|object| !study.is_ignored(&object.key())).filter_map(|object| {
        let (id, budget) = ((object.kind(), object.key()), PodDisruptionBudget::of(object));
        let mut owners: OrderedMap<&WorkloadId, (&SurveyedWorkload, usize)> = OrderedMap::new();
        let mut pods = Vec::new();
        for pod in selected_pods(&id, trial) {
            let Some(&(pod, workload)) = serving.get(&pod.metadata.uid) else { continue };
            owners.entry(&workload.owner).or_insert((workload, 0)).1 += 1;
            pods.push(Arc::clone(pod));
        }
        let minimum = budget.map_or(Some(1), |budget| desired_healthy(budget, pods.len()))?;
        let minimum = minimum.min(pods.len());
        let mut judged = owners.values().filter(|(workload, _)| {
            workload.is_evaluated && (budget.is_none() || !workload.is_bound_to_nodes())
        });
        judged.clone().next()?;
        let whole = judged.find(|(workload, count)| *count == workload.serving.len());
        // The workload's own check normally guarantees one ready pod. A background add-on is allowed to be
        // down, so its PodDisruptionBudget or a shared Service needs a separate check.
        let is_implied = whole.is_some_and(|entry| {
            Service::of(object).is_some_and(|service| roles::is_for_metrics(service))
                || !roles::is_background_add_on(entry.0, trial.committed_state())
        });
        (minimum > usize::from(is_implied)).then(|| PodGroup {
            id,
            pods,
            minimum,
            workload: whole.filter(|_| owners.len() == 1).map(|entry| entry.0.owner.clone()),
            is_replaced: owners.values().all(|(workload, _)| workload.has_workload_object()),
            is_derived: budget.is_some_and(|budget| budget.spec.max_unavailable.is_some()),
        })
    });
    groups.collect()
}

impl PodGroup {
    pub(crate) fn is_service(&self) -> bool {
        self.id.0 == Kind::Service
    }

    /// The number of pods that are not on the lost nodes.
    pub(crate) fn count_survivors(&self, is_lost: impl Fn(&Str) -> bool) -> usize {
        self.pods.iter().filter(|pod| !is_lost(&pod.spec.node_name)).count()
    }

    pub(crate) fn build_expectation(
        &self,
        study: &ClusterDumpStudy,
        trial: &AskTrial,
        lost: &OrderedSet<Str>,
    ) -> TrialExpectation {
        let (object, minimum) = (format_object_ref(self.id.0, &self.id.1), self.minimum);
        let may_dip =
            study.options.fail_on.map_or(self.is_derived, |level| level == FailOn::Lasting);
        let count = |source: &str| format!("pods(of: {source}, ready: true, at_least: {minimum})");
        let condition = if self.is_service() && (self.is_replaced || !may_dip) {
            count(&object)
        } else if !self.is_replaced {
            // Name the individual pods, so that the verdict can take their operator into account.
            let mut pods: Vec<&Arc<Pod>> = self.pods.iter().collect();
            pods.stable_sort_by_key(|pod| lost.contains(&pod.spec.node_name));
            let ready = pods
                .iter()
                .take(minimum)
                .map(|pod| format!("ready({})", format_object_ref(Kind::Pod, &pod.metadata.key())));
            format!("all([{}])", ready.collect::<Vec<_>>().join(", "))
        } else if let Some((kind, key)) = &self.workload {
            count(&format_object_ref(*kind, key))
        } else {
            // List every acceptable value, because the `field` predicate only tests for equality.
            let values = (minimum..=2 * self.pods.len()).map(|value| {
                format!("field(of: {object}, path: \"status.currentHealthy\", is: \"{value}\")")
            });
            format!("any([{}])", values.collect::<Vec<_>>().join(", "))
        };
        let name = workload_name(&self.id);
        let note = localize!(study.lang, FindingText::KeepsMinimum, object = name, count = minimum);
        let operator = if may_dip { "settles" } else { "always" };
        let subject = ExpectationSubject::Workload(self.id.clone());
        (subject, trial.format_expectation(operator, &condition, &note))
    }

    /// Adds a result row if the group fell below its minimum. Returns whether this violates the group's
    /// expectation.
    pub(crate) fn record_impact(
        &self,
        trial: &AskTrial,
        outcome: &mut ExperimentOutcome,
        lang: Lang,
    ) -> bool {
        let dead = &trial.watch.dead_nodes;
        let is_violated = outcome.is_violated(&ExpectationSubject::Workload(self.id.clone()));
        if !is_violated && self.count_survivors(|node| dead.contains(node)) >= self.minimum {
            return false;
        }
        let ready =
            selected_pods(&self.id, trial).iter().filter(|pod| is_serving(pod, dead)).count();
        let (state, text) = match (self.is_service(), ready < self.minimum) {
            (true, true) => (WorkloadImpact::Down, FindingText::NoEndpoint),
            (true, false) => (WorkloadImpact::Interrupted, FindingText::NoEndpointMeanwhile),
            (false, true) => (WorkloadImpact::BelowMinimum, FindingText::BelowMinimum),
            (false, false) => (WorkloadImpact::BelowMinimum, FindingText::BelowMinimumMeanwhile),
        };
        let (object, desired) = (workload_name(&self.id), self.minimum);
        let text = localize!(lang, text, ready = ready, needed = desired);
        if is_violated {
            let lost = self
                .pods
                .iter()
                .filter(|pod| self.is_service() || dead.contains(&pod.spec.node_name));
            let pods = lost.map(|pod| format!("{} ({})", pod.metadata.name, pod.spec.node_name));
            let cause = localize!(lang, FindingText::DependsOn, pods = format_names(pods, lang));
            outcome.record_failure(trial, trial.start, object.clone(), text.clone(), cause);
        }
        outcome.add_row(WorkloadResult { object, state, text, ready, desired, down_for: None });
        is_violated
    }
}

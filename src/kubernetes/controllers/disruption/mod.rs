//! Disruption controller: computes the disruptions that each PodDisruptionBudget currently allows.
//!
//! The API server enforces the number of allowed disruptions when it handles an eviction.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: stale DisruptionTarget conditions are not cleaned up, since an eviction here sets the
//! condition and deletes the pod atomically.
//! Source: kubernetes/kubernetes:pkg/controller/disruption/disruption.go.

pub mod status;

use std::sync::Arc;

use crate::api::{
    Kind, LabelRequirement, LabelSelector, Object, ObjectKey, Pod, PodDisruptionBudget, Resource,
    Str,
};
use crate::kernel::OrderedSet;
use crate::wire::api::{ApiCall, ObjectPart};

use super::config::Config;
use super::controller_trait::{
    Controller, ControllerView, EventBuilder, NextStep, QueueHandle, ReconcilePlan,
};
use super::informers::InformerEvent;

/// The prefix of work queue keys that refer to pods. It is unambiguous because PodDisruptionBudget names
/// cannot contain a slash.
const POD_KEY_PREFIX: &str = "pod/";

#[derive(Clone, Debug)]
pub struct DisruptionController;

impl Controller for DisruptionController {
    /// The key of a PodDisruptionBudget, or of a pod that several budgets select (prefixed with `pod/`).
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "disruption-controller";
    const EVENT_SOURCE: &'static str = "controllermanager";
    const KINDS: &'static [Kind] = &[Kind::PodDisruptionBudget, Kind::Pod];

    fn new(_config: &Config) -> Self {
        DisruptionController
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if change.kind() == Kind::PodDisruptionBudget {
            return queue.add(change.key());
        }
        if view.caches.all::<PodDisruptionBudget>().is_empty() {
            return;
        }
        let namespace = change.key().namespace;
        let sides = [change.old.as_ref(), change.new.as_ref()];
        let selecting = |pod: &Object| {
            view.caches.objects_with_matching_selector::<PodDisruptionBudget>(pod.meta())
        };
        let budgets: OrderedSet<ObjectKey> =
            sides.into_iter().flatten().flat_map(selecting).map(|budget| budget.key()).collect();
        budgets.iter().for_each(|budget| queue.add(budget.clone()));
        if budgets.len() > 1 {
            queue.add(ObjectKey::new(namespace, format!("{POD_KEY_PREFIX}{}", change.key().name)));
        }
    }

    fn looks_through(&self, view: &ControllerView<'_>, key: &ObjectKey) -> usize {
        let budget = view.caches.get::<PodDisruptionBudget>(key);
        let selector = budget.and_then(|budget| budget.spec.selector.as_ref());
        selector.map_or(0, |selector| view.caches.count_pods_with(&key.namespace, selector))
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        if let Some(name) = key.name.strip_prefix(POD_KEY_PREFIX) {
            return warn_of_multiple_budgets(view, &ObjectKey::new(key.namespace.clone(), name));
        }
        let Some(budget) = view.caches.get::<PodDisruptionBudget>(key) else {
            return ReconcilePlan::done();
        };
        let mut events = EventBuilder::about(Kind::PodDisruptionBudget, &budget.metadata);
        if view.caches.budget_counts(key).is_none_or(|counts| counts.pods == 0) {
            events.say("NoPods", "No matching pods found");
        }
        let full_scan = || {
            let selector = budget.spec.selector.as_ref();
            let pods: Vec<&Arc<Pod>> = selector
                .into_iter()
                .flat_map(|selector| view.caches.pods_with(&key.namespace, selector))
                .collect();
            let scale_of = |pod: &Pod, owner: &_| status::controller_scale(view.caches, pod, owner);
            status::expected_pod_counts(budget, &pods, scale_of).map(|expected| {
                let status = status::compute_status(budget, &pods, &expected, view.now);
                (expected, status)
            })
        };
        let result =
            status::status_from_counts(view.caches, budget, view.now).map_or_else(full_scan, Ok);
        let (status, after) = match result {
            Ok((expected, status)) => {
                if !expected.unmanaged.is_empty() {
                    events.warn("UnmanagedPods", unmanaged_pods_message(budget));
                }
                status
            }
            Err(error) => {
                let message = format!("Failed to calculate the number of expected pods: {error}");
                events.warn("CalculateExpectedPodCountFailed", message);
                (status::fail_safe_status(budget, &error, view.now), None)
            }
        };
        let mut calls = Vec::new();
        if status != budget.status {
            let mut next = PodDisruptionBudget::clone(budget);
            next.status = status;
            calls.push(ApiCall::Update { object: Object::from(next), part: ObjectPart::Status });
        }
        ReconcilePlan { reason: None, calls, events: events.take(), next: NextStep::Done { after } }
    }
}

/// Records a warning for a pod that matches several budgets, because it cannot be evicted.
///
/// Simplified: upstream picks one of the matching budgets and counts only that one. Here all matching budgets
/// are counted.
/// Source: as above, `getPdbForPod`.
fn warn_of_multiple_budgets(view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
    let Some(pod) = view.caches.get::<Pod>(key) else { return ReconcilePlan::done() };
    let mut budgets =
        view.caches.objects_with_matching_selector::<PodDisruptionBudget>(&pod.metadata);
    let (Some(chosen), Some(_)) = (budgets.next(), budgets.next()) else {
        return ReconcilePlan::done();
    };
    let message = format!(
        "Pod \"{}\"/\"{}\" matches multiple PodDisruptionBudgets.  Chose \"{}\" arbitrarily.",
        key.namespace, key.name, chosen.metadata.name
    );
    let mut events = EventBuilder::about(Kind::Pod, &pod.metadata);
    events.warn("MultiplePodDisruptionBudgets", message);
    ReconcilePlan::done().with_events(events.take())
}

/// Formats a selector as Go does.
///
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/generated.pb.go `LabelSelector.String`.
fn format_selector_like_go(selector: &LabelSelector) -> String {
    let label = |(key, value): (&Str, &Str)| format!("{key}: {value},");
    let requirement = |LabelRequirement { key, operator, values }: &LabelRequirement| {
        let values = values.join(" ");
        format!("LabelSelectorRequirement{{Key:{key},Operator:{operator:?},Values:[{values}],}},")
    };
    let labels: String = selector.match_labels.iter().map(label).collect();
    let requirements: String = selector.match_expressions.iter().map(requirement).collect();
    format!(
        "&LabelSelector{{MatchLabels:map[string]string{{{labels}}},\
         MatchExpressions:[]LabelSelectorRequirement{{{requirements}}},}}"
    )
}

fn unmanaged_pods_message(budget: &PodDisruptionBudget) -> String {
    let selector = budget.spec.selector.as_ref().map(format_selector_like_go).unwrap_or_default();
    format!(
        "Pods selected by this PodDisruptionBudget (selector: {selector}) were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set \".spec.minAvailable\" field of the PDB to an integer value."
    )
}

#[cfg(test)]
mod tests;

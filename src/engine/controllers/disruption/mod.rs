//! Disruption controller: computes the disruptions that each PodDisruptionBudget currently allows.
//!
//! It forbids nothing itself: the API server reads the number when somebody wants to evict a pod.
//!
//! Soft state: none.
//!
//! Simplified: a pod's condition DisruptionTarget is not taken back when it was not deleted after
//! all, since an eviction here writes both at once.
//! Source: kubernetes/kubernetes:pkg/controller/disruption/disruption.go.

pub mod status;

#[doc(hidden)]
pub use crate::aliases::controllers_disruption::*;

use std::sync::Arc;

use crate::api::{
    Kind, LabelRequirement, LabelSelector, Object, ObjectKey, Pod, PodDisruptionBudget, Resource,
    Str,
};
use crate::kernel::OrderedSet;
use crate::wire::api::{ApiCall, Part};

use super::config::Config;
use super::controller_trait::{Controller, Next, Plan, Queue, View, Voice};
use super::informers::Change;

/// Begins the name in a key that stands for a pod; the name of a budget has no slash.
const POD: &str = "pod/";

/// The disruption controller.
#[derive(Clone, Debug)]
pub struct DisruptionController;

impl Controller for DisruptionController {
    /// A budget; or a pod of several budgets, with `pod/` before its name.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "disruption-controller";
    const EVENT_SOURCE: &'static str = "controllermanager";
    const KINDS: &'static [Kind] = &[Kind::PodDisruptionBudget, Kind::Pod];

    fn new(_config: &Config) -> Self {
        DisruptionController
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if change.kind() == Kind::PodDisruptionBudget {
            return queue.add(change.key());
        }
        if view.caches.all::<PodDisruptionBudget>().is_empty() {
            return;
        }
        let namespace = change.key().namespace;
        let sides = [change.old.as_ref(), change.new.as_ref()];
        let selecting = |pod: &Object| view.caches.selecting::<PodDisruptionBudget>(pod.meta());
        let budgets: OrderedSet<ObjectKey> =
            sides.into_iter().flatten().flat_map(selecting).map(|budget| budget.key()).collect();
        budgets.iter().for_each(|budget| queue.add(budget.clone()));
        if budgets.len() > 1 {
            queue.add(ObjectKey::new(namespace, format!("{POD}{}", change.key().name)));
        }
    }

    fn looks_through(&self, view: &View<'_>, key: &ObjectKey) -> usize {
        let budget = view.caches.get::<PodDisruptionBudget>(key);
        let selector = budget.and_then(|budget| budget.spec.selector.as_ref());
        selector.map_or(0, |selector| view.caches.count_pods_with(&key.namespace, selector))
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        if let Some(name) = key.name.strip_prefix(POD) {
            return warn_of_several(view, &ObjectKey::new(key.namespace.clone(), name));
        }
        let Some(budget) = view.caches.get::<PodDisruptionBudget>(key) else { return Plan::done() };
        let mut voice = Voice::about(Kind::PodDisruptionBudget, &budget.metadata);
        if view.caches.budget_counts(key).is_none_or(|counts| counts.pods == 0) {
            voice.say("NoPods", "No matching pods found");
        }
        let walk = || {
            let selector = budget.spec.selector.as_ref();
            let pods: Vec<&Arc<Pod>> = selector
                .into_iter()
                .flat_map(|selector| view.caches.pods_with(&key.namespace, selector))
                .collect();
            let scale_of = |pod: &Pod, owner: &_| status::scale_of(view.caches, pod, owner);
            status::expected(budget, &pods, scale_of).map(|expected| {
                let status = status::status(budget, &pods, &expected, view.now);
                (expected, status)
            })
        };
        let counted = status::from_counts(view.caches, budget, view.now).map_or_else(walk, Ok);
        let (status, after) = match counted {
            Ok((expected, status)) => {
                if !expected.unmanaged.is_empty() {
                    voice.warn("UnmanagedPods", unmanaged(budget));
                }
                status
            }
            Err(why) => {
                let said = format!("Failed to calculate the number of expected pods: {why}");
                voice.warn("CalculateExpectedPodCountFailed", said);
                (status::failed(budget, &why, view.now), None)
            }
        };
        let mut calls = Vec::new();
        if status != budget.status {
            let mut next = PodDisruptionBudget::clone(budget);
            next.status = status;
            calls.push(ApiCall::Update { object: Object::from(next), part: Part::Status });
        }
        Plan { calls, events: voice.take(), next: Next::Done { after } }
    }
}

/// Warns of a pod that several budgets select: it cannot be evicted.
///
/// Simplified: upstream then counts only the budget that it chose; here all are counted.
/// Source: as above, `getPdbForPod`.
fn warn_of_several(view: &View<'_>, key: &ObjectKey) -> Plan<()> {
    let Some(pod) = view.caches.get::<Pod>(key) else { return Plan::done() };
    let mut budgets = view.caches.selecting::<PodDisruptionBudget>(&pod.metadata);
    let (Some(chosen), Some(_)) = (budgets.next(), budgets.next()) else { return Plan::done() };
    let message = format!(
        "Pod \"{}\"/\"{}\" matches multiple PodDisruptionBudgets.  Chose \"{}\" arbitrarily.",
        key.namespace, key.name, chosen.metadata.name
    );
    let mut voice = Voice::about(Kind::Pod, &pod.metadata);
    voice.warn("MultiplePodDisruptionBudgets", message);
    Plan::done().saying(voice.take())
}

/// A selector as Go prints it.
///
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/generated.pb.go `LabelSelector.String`.
fn as_go_prints(selector: &LabelSelector) -> String {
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

fn unmanaged(budget: &PodDisruptionBudget) -> String {
    let selector = budget.spec.selector.as_ref().map(as_go_prints).unwrap_or_default();
    format!(
        "Pods selected by this PodDisruptionBudget (selector: {selector}) were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set \".spec.minAvailable\" field of the PDB to an integer value."
    )
}

#[cfg(test)]
mod tests;

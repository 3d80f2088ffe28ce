//! Incrementally counts the pods of each PodDisruptionBudget, so that a sync need not scan them.

use std::sync::Arc;

use crate::api::{Kind, ObjectKey, Pod, PodDisruptionBudget, Str, Uid};
use crate::kernel::OrderedMap;

use super::{Caches, InformerEvent};

type ControllerRef = Option<(Uid, Kind, Str)>;

/// Counts of the pods that a budget selects.
#[derive(Clone, Debug, Default)]
pub(crate) struct BudgetCounts {
    pub(crate) pods: i32,
    /// The number of ready, non-terminating pods.
    pub(crate) healthy: i32,
    /// The pod count and a sample pod for each owner.
    owners: OrderedMap<ControllerRef, (i32, Arc<Pod>)>,
}

fn is_healthy(pod: &Pod) -> bool {
    !pod.metadata.is_terminating() && pod.is_ready()
}

impl BudgetCounts {
    /// Returns one sample pod for each owner, and one for pods without an owner. Fields other than the owner
    /// references may be out of date.
    pub(crate) fn sample_pod_per_owner(&self) -> Vec<&Arc<Pod>> {
        self.owners.values().map(|(_, pod)| pod).collect()
    }

    fn adjust_pod_counts(&mut self, pod: &Arc<Pod>, delta: i32) {
        self.pods += delta;
        self.healthy += if is_healthy(pod) { delta } else { 0 };
        let owner =
            pod.metadata.controller().map(|owner| (owner.uid, owner.kind, owner.name.clone()));
        let (count, _) = self.owners.entry(owner.clone()).or_insert_with(|| (0, pod.clone()));
        *count += delta;
        if *count == 0 {
            self.owners.remove(&owner);
        }
    }
}

impl Caches {
    /// The budget's pod counts, or `None` if it has no selector.
    pub(crate) fn budget_counts(&self, budget: &ObjectKey) -> Option<&BudgetCounts> {
        self.budget_counts.get(budget)
    }

    /// Invariant: the label indexes are updated first.
    pub(super) fn index_budgets(&mut self, change: &InformerEvent) {
        if let Some((old, new)) = change.of::<PodDisruptionBudget>() {
            let [before, after] =
                [old, new].map(|budget| budget.and_then(|budget| budget.spec.selector.as_ref()));
            if before == after {
                return;
            }
            let key = change.key();
            self.budget_counts.remove(&key);
            if let Some(selector) = after {
                let mut counts = BudgetCounts::default();
                self.pods_with(&key.namespace, selector)
                    .for_each(|pod| counts.adjust_pod_counts(pod, 1));
                self.budget_counts.insert(key, counts);
            }
        } else if !self.budget_counts.is_empty()
            && let Some((old, new)) = change.of::<Pod>()
        {
            for (pod, delta) in [(new, 1), (old, -1)] {
                let Some(pod) = pod else { continue };
                for name in self
                    .labels
                    .names_with_matching_selector(Kind::PodDisruptionBudget, &pod.metadata)
                {
                    let key = ObjectKey::new(pod.metadata.namespace.clone(), name.clone());
                    if let Some(counts) = self.budget_counts.get_mut(&key) {
                        counts.adjust_pod_counts(pod, delta);
                    }
                }
            }
        }
    }
}

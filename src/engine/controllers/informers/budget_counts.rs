//! Counts the pods of each PodDisruptionBudget as they change, so that a sync need not walk them.

use std::sync::Arc;

use crate::api::{Kind, ObjectKey, Pod, PodDisruptionBudget, Str, Uid};
use crate::kernel::OrderedMap;

use super::{Caches, Change};

/// A managing controller, or none.
type Owner = Option<(Uid, Kind, Str)>;

/// The pods that one budget selects.
#[derive(Clone, Debug, Default)]
pub(crate) struct BudgetCounts {
    /// How many they are.
    pub(crate) pods: i32,
    /// How many of them are ready and not being deleted.
    pub(crate) healthy: i32,
    /// For each owner: how many they are, and a pod that it has or had.
    owners: OrderedMap<Owner, (i32, Arc<Pod>)>,
}

fn is_healthy(pod: &Pod) -> bool {
    !pod.metadata.is_terminating() && pod.is_ready()
}

impl BudgetCounts {
    /// One pod for each owner, and one for those without any. Only its owner is up to date.
    pub(crate) fn samples(&self) -> Vec<&Arc<Pod>> {
        self.owners.values().map(|(_, pod)| pod).collect()
    }

    fn count(&mut self, pod: &Arc<Pod>, by: i32) {
        self.pods += by;
        self.healthy += if is_healthy(pod) { by } else { 0 };
        let owner = pod.metadata.controller().map(|it| (it.uid, it.kind, it.name.clone()));
        let (count, _) = self.owners.entry(owner.clone()).or_insert_with(|| (0, pod.clone()));
        *count += by;
        if *count == 0 {
            self.owners.remove(&owner);
        }
    }
}

impl Caches {
    /// The counts of a budget that has a selector.
    pub(crate) fn budget_counts(&self, budget: &ObjectKey) -> Option<&BudgetCounts> {
        self.budget_counts.get(budget)
    }

    /// Invariant: the label indexes have seen the change.
    pub(super) fn index_budgets(&mut self, change: &Change) {
        if let Some((old, new)) = change.of::<PodDisruptionBudget>() {
            let [before, after] = [old, new].map(|it| it.and_then(|it| it.spec.selector.as_ref()));
            if before == after {
                return;
            }
            let key = change.key();
            self.budget_counts.remove(&key);
            if let Some(selector) = after {
                let mut counts = BudgetCounts::default();
                self.pods_with(&key.namespace, selector).for_each(|pod| counts.count(pod, 1));
                self.budget_counts.insert(key, counts);
            }
        } else if !self.budget_counts.is_empty()
            && let Some((old, new)) = change.of::<Pod>()
        {
            for (pod, by) in [(new, 1), (old, -1)] {
                let Some(pod) = pod else { continue };
                for name in self.labels.selecting(Kind::PodDisruptionBudget, &pod.metadata) {
                    let key = ObjectKey::new(pod.metadata.namespace.clone(), name.clone());
                    if let Some(counts) = self.budget_counts.get_mut(&key) {
                        counts.count(pod, by);
                    }
                }
            }
        }
    }
}

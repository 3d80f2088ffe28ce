//! Caches results for equivalent pods, so that a thousand pods of one Deployment cost one check.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/simulator/scheduling/similar_pods.go,
//! core/scaleup/equivalence/groups.go.

use std::sync::Arc;

use crate::api::{Pod, Uid};
use crate::kernel::OrderedMap;

/// The maximum number of distinct pods cached per controller. Searching a larger cache would take more time
/// than it saves.
/// Source: `maxPodsPerOwnerRef`.
const MAX_PODS_PER_OWNER: usize = 10;

/// Cached results for pods, by controller UID.
#[derive(Debug)]
pub(super) struct SimilarPodsCache<T> {
    by_owner: OrderedMap<Uid, Vec<(Arc<Pod>, T)>>,
}

impl<T> SimilarPodsCache<T> {
    pub(super) const fn new() -> Self {
        SimilarPodsCache { by_owner: OrderedMap::new() }
    }

    /// The cached result for a pod with the same controller, labels and spec.
    pub(super) fn get(&self, pod: &Pod) -> Option<&T> {
        let entries = self.by_owner.get(&pod.metadata.controller()?.uid)?;
        let is_similar =
            |other: &Pod| other.metadata.labels == pod.metadata.labels && other.spec == pod.spec;
        entries.iter().find(|(other, _)| is_similar(other)).map(|(_, result)| result)
    }

    pub(super) fn set(&mut self, pod: &Arc<Pod>, result: T) {
        let Some(owner) = pod.metadata.controller() else { return };
        let entries = self.by_owner.entry(owner.uid).or_default();
        if entries.len() < MAX_PODS_PER_OWNER {
            entries.push((Arc::clone(pod), result));
        }
    }
}

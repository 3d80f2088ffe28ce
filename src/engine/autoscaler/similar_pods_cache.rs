//! Caches results for equivalent pods, so that a thousand pods of one Deployment cost one check.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/simulator/scheduling/similar_pods.go,
//! core/scaleup/equivalence/groups.go.

use std::sync::Arc;

use crate::api::{Pod, Uid};
use crate::kernel::OrderedMap;

/// So many different pods of one controller are remembered; more would cost more than they spare.
/// Source: `maxPodsPerOwnerRef`.
const OF_ONE_MAX: usize = 10;

/// What was found out about pods, by their controllers.
#[derive(Debug)]
pub(super) struct SimilarPods<T> {
    known: OrderedMap<Uid, Vec<(Arc<Pod>, T)>>,
}

impl<T> SimilarPods<T> {
    pub(super) const fn new() -> Self {
        SimilarPods { known: OrderedMap::new() }
    }

    /// What is known of a pod of the same controller with the same labels and the same spec.
    pub(super) fn get(&self, pod: &Pod) -> Option<&T> {
        let of_same = self.known.get(&pod.metadata.controller()?.uid)?;
        let is_alike =
            |other: &Pod| other.metadata.labels == pod.metadata.labels && other.spec == pod.spec;
        of_same.iter().find(|(other, _)| is_alike(other)).map(|(_, found)| found)
    }

    /// Remembers what was found out about a pod.
    pub(super) fn set(&mut self, pod: &Arc<Pod>, found: T) {
        let Some(owner) = pod.metadata.controller() else { return };
        let of_same = self.known.entry(owner.uid).or_default();
        if of_same.len() < OF_ONE_MAX {
            of_same.push((Arc::clone(pod), found));
        }
    }
}

//! Caches per-node plugin results for pods with the same requests and tolerations (the same "shape").
//!
//! Pods from the same template have the same requests, and nodes rarely change, so most plugin results can be
//! reused. The results are compact, whereas the full node data does not fit in the CPU cache. This keeps
//! scheduling cycles fast in a large cluster.
//!
//! A result is valid until the node's [generation](super::cluster_snapshot::Snapshot::changes_of) changes.
//! Each cache serves one profile.

use std::sync::Arc;

use crate::api::Toleration;

use super::node_info::{NodeId, PodInfo};
use super::plugin_list::{PLUGINS, PluginId};
use super::resource_amounts::PodRequests;

/// The maximum number of `PodShape` entries in the cache. The least recently used one is evicted first.
const MAX_SHAPES: usize = 4;

/// The node generation for which a score was computed, and that score. A generation of 0 means that no score
/// is cached.
type CachedScore = (u32, i32);

#[derive(Clone, Debug, Default)]
pub(super) struct PluginResultCache {
    shapes: Vec<PodShape>,
    /// The index of the cache entry for the pod that is being scheduled.
    current: usize,
    clock: u64,
}

/// The cached results for pods with equal requests and tolerations.
#[derive(Clone, Debug)]
struct PodShape {
    requests: PodRequests,
    tolerations: Arc<[Toleration]>,
    last_used: u64,
    /// The generation at which each node was last feasible.
    feasible_at: Vec<u32>,
    /// The cached node scores, indexed by plugin.
    scores: Vec<Vec<CachedScore>>,
}

impl PluginResultCache {
    /// Selects the cache entry for the pod's requests and tolerations, creating it if needed.
    pub(super) fn select_shape(&mut self, pod: &PodInfo, nodes: usize) {
        self.clock += 1;
        let tolerations = &pod.pod.spec.tolerations;
        let matches =
            |shape: &PodShape| shape.requests == pod.requests && shape.tolerations == *tolerations;
        let cached = self.shapes.iter().position(matches);
        self.current = cached.unwrap_or_else(|| {
            let shape = PodShape {
                requests: pod.requests.clone(),
                tolerations: tolerations.clone(),
                last_used: 0,
                feasible_at: Vec::new(),
                scores: vec![Vec::new(); PLUGINS.len()],
            };
            if self.shapes.len() < MAX_SHAPES {
                self.shapes.push(shape);
                return self.shapes.len() - 1;
            }
            let oldest = (0..self.shapes.len()).min_by_key(|index| self.shapes[*index].last_used);
            let index = oldest.unwrap_or(0);
            self.shapes[index] = shape;
            index
        });
        let shape = &mut self.shapes[self.current];
        shape.last_used = self.clock;
        if shape.feasible_at.len() < nodes {
            shape.feasible_at.resize(nodes, 0);
        }
    }

    #[inline]
    pub(super) fn is_known_feasible(&self, node: NodeId, generation: u32) -> bool {
        self.shapes[self.current].feasible_at.get(node.index()) == Some(&generation)
    }

    #[inline]
    pub(super) fn mark_feasible(&mut self, node: NodeId, generation: u32) {
        if let Some(cached) = self.shapes[self.current].feasible_at.get_mut(node.index()) {
            *cached = generation;
        }
    }

    pub(super) fn plugin_scores(&mut self, plugin: PluginId) -> Scores<'_> {
        let shape = &mut self.shapes[self.current];
        let cached = &mut shape.scores[plugin as usize];
        cached.resize(shape.feasible_at.len(), (0, 0));
        Scores(cached)
    }
}

/// One plugin's cached node scores for pods with equal requests and tolerations.
pub(super) struct Scores<'a>(&'a mut [CachedScore]);

impl Scores<'_> {
    /// The cached score, recomputed if the node has changed.
    #[inline]
    pub(super) fn get(
        &mut self,
        node: NodeId,
        generation: u32,
        compute: impl FnOnce() -> i64,
    ) -> i64 {
        let Some(cached) = self.0.get_mut(node.index()) else { return compute() };
        if cached.0 == generation {
            return i64::from(cached.1);
        }
        let score = compute();
        if let Ok(small) = i32::try_from(score) {
            *cached = (generation, small);
        }
        score
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Pod;

    fn pod_with_cpu_request(milli_cpu: i64) -> PodInfo {
        let mut info = PodInfo::of(Arc::new(Pod::default()));
        info.requests.requested.milli_cpu = milli_cpu;
        info
    }

    #[test]
    fn equivalent_pods_reuse_cached_results_until_the_node_changes() {
        let mut cache = PluginResultCache::default();
        let node = NodeId(3);
        cache.select_shape(&pod_with_cpu_request(100), 5);
        assert!(!cache.is_known_feasible(node, 1));
        cache.mark_feasible(node, 1);
        let fit = PluginId::NodeResourcesFit;
        assert_eq!(cache.plugin_scores(fit).get(node, 1, || 70), 70);
        cache.select_shape(&pod_with_cpu_request(200), 5);
        assert!(!cache.is_known_feasible(node, 1));
        assert_eq!(cache.plugin_scores(fit).get(node, 1, || 60), 60);
        cache.select_shape(&pod_with_cpu_request(100), 5);
        assert!(cache.is_known_feasible(node, 1) && !cache.is_known_feasible(node, 2));
        assert_eq!(cache.plugin_scores(fit).get(node, 1, || 0), 70);
        assert_eq!(cache.plugin_scores(fit).get(node, 2, || 50), 50);
    }

    #[test]
    fn least_recently_used_cache_entry_is_evicted() {
        let mut cache = PluginResultCache::default();
        for milli_cpu in [1, 2, 3, 4, 1, 5] {
            cache.select_shape(&pod_with_cpu_request(milli_cpu), 1);
            cache.mark_feasible(NodeId(0), 1);
        }
        cache.select_shape(&pod_with_cpu_request(1), 1);
        assert!(cache.is_known_feasible(NodeId(0), 1));
        cache.select_shape(&pod_with_cpu_request(2), 1);
        assert!(!cache.is_known_feasible(NodeId(0), 1));
    }
}

//! Caches a DaemonSet's status counts between syncs, so that only changed nodes are re-evaluated.
//!
//! Upstream scans all nodes in every sync, and a sync here costs the same simulated time. But with 5,000
//! nodes a DaemonSet is synced thousands of times during startup, and the cache gives the same result.

use std::sync::Arc;

use crate::api::daemon_set::DaemonSetStatus;
use crate::api::{DaemonSet, Node, ObjectKey, Pod, Str};
use crate::kernel::{OrderedMap, OrderedSet};

use super::super::controller_trait::ControllerView;
use super::node_eligibility::target_node;
use super::per_node_status::NodeCounts;
use super::plan_pod_changes::DaemonSetSnapshot;

/// The daemon pods and status counts recorded for one node name. The Node object may not exist.
#[derive(Clone, Debug, Default)]
struct DaemonNodeEntry {
    pods: Vec<Arc<Pod>>,
    counts: NodeCounts,
}

/// One DaemonSet's pods by node, and the resulting status counts.
#[derive(Clone, Debug)]
pub(super) struct StatusCache {
    /// The DaemonSet and revision hash that the cache was built for.
    set: Arc<DaemonSet>,
    hash: Str,
    nodes: OrderedMap<Str, DaemonNodeEntry>,
    sum: NodeCounts,
    /// Nodes that changed, or that have a pod waiting for `minReadySeconds`.
    stale: OrderedSet<Str>,
    /// Nodes where a pod may need to be created or deleted.
    needs_sync: OrderedSet<Str>,
    /// Nodes with a pod of an older revision.
    outdated: OrderedSet<Str>,
    /// Whether an owned pod did not match the selector, which forces a rebuild.
    has_unmatched_pods: bool,
}

impl StatusCache {
    /// Creates a status cache in which every node still needs to be evaluated.
    pub(super) fn new(view: &ControllerView<'_>, set: &Arc<DaemonSet>, hash: Str) -> Self {
        let mut cache = StatusCache {
            set: set.clone(),
            hash,
            nodes: OrderedMap::new(),
            sum: NodeCounts::default(),
            stale: view
                .caches
                .all::<Node>()
                .iter()
                .map(|node| node.metadata.name.clone())
                .collect(),
            needs_sync: OrderedSet::new(),
            outdated: OrderedSet::new(),
            has_unmatched_pods: false,
        };
        view.caches.controlled_by::<Pod>(set.metadata.uid).for_each(|pod| cache.add_pod(pod));
        cache
    }

    pub(super) fn is_valid_for(&self, set: &DaemonSet, hash: &Str) -> bool {
        !self.has_unmatched_pods && self.hash == *hash && self.set.spec == set.spec
    }

    /// Whether all owned pods match the selector, so that none needs releasing.
    pub(super) fn all_pods_match(&self, set: &DaemonSet) -> bool {
        !self.has_unmatched_pods && self.set.spec.selector == set.spec.selector
    }

    /// Adds a new pod, or the new version of a pod after [`StatusCache::remove`].
    pub(super) fn add_pod(&mut self, pod: &Arc<Pod>) {
        if !self.set.spec.selector.matches(&pod.metadata.labels) {
            self.has_unmatched_pods = true;
        } else if let Some(node) = target_node(pod) {
            self.nodes.entry(node.clone()).or_default().pods.push(pod.clone());
            self.mark_stale(node);
        }
    }

    pub(super) fn remove(&mut self, pod: &Pod) {
        let Some(node) = target_node(pod) else { return };
        if let Some(entry) = self.nodes.get_mut(node) {
            entry.pods.retain(|cached| cached.metadata.uid != pod.metadata.uid);
        }
        self.mark_stale(node);
    }

    pub(super) fn mark_stale(&mut self, node: &Str) {
        self.stale.insert(node.clone());
    }

    /// Recomputes the status counts of the nodes whose cached counts are stale.
    pub(super) fn recount_stale_nodes(&mut self, view: &ControllerView<'_>) {
        let stale = std::mem::take(&mut self.stale);
        let snapshot = self.snapshot_of_nodes(view, &stale);
        let states: Vec<_> = stale.iter().map(|node| snapshot.node_state(node)).collect();
        for (node, state) in stale.iter().zip(states) {
            let entry = self.nodes.entry(node.clone()).or_default();
            self.sum.replace_node_counts(
                std::mem::replace(&mut entry.counts, state.counts),
                state.counts,
            );
            if entry.pods.is_empty() && state.counts == NodeCounts::default() {
                self.nodes.remove(node);
            }
            let lists = [
                (&mut self.needs_sync, state.needs_sync),
                (&mut self.outdated, state.is_outdated),
                (&mut self.stale, state.awaits_min_ready),
            ];
            for (list, belongs) in lists {
                if belongs {
                    list.insert(node.clone());
                } else {
                    list.remove(node);
                }
            }
        }
    }

    fn snapshot_of_nodes<'a>(
        &'a self,
        view: &ControllerView<'a>,
        names: &OrderedSet<Str>,
    ) -> DaemonSetSnapshot<'a> {
        let nodes =
            names.iter().filter_map(|name| view.caches.get(&ObjectKey::new("", name.clone())));
        let pods =
            names.iter().filter_map(|name| self.nodes.get(name)).flat_map(|entry| &entry.pods);
        DaemonSetSnapshot::new(&self.set, self.hash.clone(), nodes, pods, view.now)
    }

    /// A snapshot of only the nodes where pods may need to be created or deleted.
    pub(super) fn snapshot_of_pending_nodes<'a>(
        &'a self,
        view: &ControllerView<'a>,
    ) -> DaemonSetSnapshot<'a> {
        self.snapshot_of_nodes(view, &self.needs_sync)
    }

    pub(super) fn has_old_pods(&self) -> bool {
        !self.outdated.is_empty()
    }

    /// See [`NodeCounts::to_status`].
    pub(super) fn compute_status(
        &self,
        set: &DaemonSet,
        collisions: i32,
        generation_observed: bool,
    ) -> DaemonSetStatus {
        self.sum.to_status(set, collisions, generation_observed)
    }
}

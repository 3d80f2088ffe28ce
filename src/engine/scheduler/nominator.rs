//! Nominated pods, which wait for preemption victims to terminate; other pods respect their
//! reservation on the node.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/backend/queue/nominator.go.

use std::sync::Arc;

use crate::api::Uid;
use crate::kernel::OrderedMap;

use super::cluster_snapshot::Snapshot;
use super::node_info::{NodeId, PodInfo};
use super::plugins::inter_pod_affinity::{has_likings, keeps_others_away};

/// The pods with a nominated node.
#[derive(Clone, Debug, Default)]
pub struct Nominated(OrderedMap<Uid, (Arc<PodInfo>, NodeId)>);

impl Nominated {
    /// The pod waits for a place on `node`.
    pub fn insert(&mut self, pod: Arc<PodInfo>, node: NodeId) {
        self.0.insert(pod.pod.metadata.uid, (pod, node));
    }

    /// The pod does not wait for a place any more: it has one, is gone, or none was found.
    pub fn remove(&mut self, uid: Uid) {
        self.0.remove(&uid);
    }

    /// Where the pod waits for a place.
    #[must_use]
    pub fn node_of(&self, pod: &PodInfo) -> Option<NodeId> {
        self.0.get(&pod.pod.metadata.uid).map(|(_, node)| *node)
    }

    /// Those on `node` that are less important: their place may be gone.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/preemption/executor.go
    /// `getLowerPriorityNominatedPods`.
    #[must_use]
    pub fn below(&self, priority: i32, node: NodeId) -> Vec<Arc<PodInfo>> {
        let on_node = self.0.values().filter(|(_, at)| *at == node).map(|(pod, _)| pod);
        on_node.filter(|pod| pod.pod.spec.priority < priority).cloned().collect()
    }

    /// Does something while the places of all others count as taken that are at least as important.
    ///
    /// Where no pod looks at its neighbours, only what they take on their nodes is counted in.
    ///
    /// Simplified: upstream also asks whether the pod would suit without them.
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/runtime/framework.go
    /// `RunFilterPluginsWithNominatedPods`.
    pub fn respected<T>(
        &self,
        pod: &PodInfo,
        snapshot: &mut Snapshot,
        act: impl FnOnce(&mut Snapshot) -> T,
    ) -> T {
        let uid = pod.pod.metadata.uid;
        let comes_first = |(other, node): &&(Arc<PodInfo>, NodeId)| {
            let meta = &other.pod.metadata;
            meta.uid != uid
                && other.pod.spec.priority >= pod.pod.spec.priority
                && snapshot.pod(meta.uid).is_none()
                && snapshot.node(*node).node.is_some()
        };
        let others: Vec<_> = self.0.values().filter(comes_first).collect();
        let fully = !others.is_empty()
            && (looks_around(pod)
                || snapshot.is_anybody_kept_away()
                || others.iter().any(|(other, _)| looks_around(other)));
        for (other, node) in &others {
            if fully {
                snapshot.assume(Arc::clone(other), *node);
            } else {
                snapshot.reserve(other, *node);
            }
        }
        let result = act(snapshot);
        for (other, node) in &others {
            if fully {
                snapshot.remove_pod(other.pod.metadata.uid);
            } else {
                snapshot.release(other, *node);
            }
        }
        result
    }
}

/// Whether it matters to the pod, or to others because of it, who its neighbours are.
fn looks_around(info: &PodInfo) -> bool {
    let pod = &info.pod;
    !pod.spec.topology_spread_constraints.is_empty() || keeps_others_away(pod) || has_likings(pod)
}

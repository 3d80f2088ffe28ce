//! Tracks nominated pods, which are waiting for preempted pods to terminate. Their resources stay reserved on
//! the nominated node while other pods are scheduled.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/backend/queue/nominator.go.

use std::sync::Arc;

use crate::api::Uid;
use crate::kernel::OrderedMap;

use super::cluster_snapshot::Snapshot;
use super::node_info::{NodeId, PodInfo};
use super::plugins::inter_pod_affinity::{has_required_anti_affinity, has_scored_affinity};

/// The pods with a nominated node.
#[derive(Clone, Debug, Default)]
pub struct Nominator(OrderedMap<Uid, (Arc<PodInfo>, NodeId)>);

impl Nominator {
    /// Nominates `node` for the pod.
    pub fn insert(&mut self, pod: Arc<PodInfo>, node: NodeId) {
        self.0.insert(pod.pod.metadata.uid, (pod, node));
    }

    /// Clears a pod's nomination.
    pub fn remove(&mut self, uid: Uid) {
        self.0.remove(&uid);
    }

    /// The pod's nominated node.
    pub fn node_of(&self, pod: &PodInfo) -> Option<NodeId> {
        self.0.get(&pod.pod.metadata.uid).map(|(_, node)| *node)
    }

    /// The lower-priority pods nominated for `node`, which may no longer fit.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/preemption/executor.go
    /// `getLowerPriorityNominatedPods`.
    pub fn below(&self, priority: i32, node: NodeId) -> Vec<Arc<PodInfo>> {
        let on_node = self.0.values().filter(|(_, id)| *id == node).map(|(pod, _)| pod);
        on_node.filter(|pod| pod.pod.spec.priority < priority).cloned().collect()
    }

    /// Runs a closure with all other nominated pods of equal or higher priority added to the snapshot.
    ///
    /// If no inter-pod constraints are involved, only the resource requests of the nominated pods are added.
    ///
    /// Simplified: the real scheduler also checks that the pod fits without the nominated pods.
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/runtime/framework.go
    /// `RunFilterPluginsWithNominatedPods`.
    pub fn respected<T>(
        &self,
        pod: &PodInfo,
        snapshot: &mut Snapshot,
        action: impl FnOnce(&mut Snapshot) -> T,
    ) -> T {
        let uid = pod.pod.metadata.uid;
        let has_precedence = |(other, node): &&(Arc<PodInfo>, NodeId)| {
            let meta = &other.pod.metadata;
            meta.uid != uid
                && other.pod.spec.priority >= pod.pod.spec.priority
                && snapshot.pod(meta.uid).is_none()
                && snapshot.node(*node).node.is_some()
        };
        let others: Vec<_> = self.0.values().filter(has_precedence).collect();
        let fully = !others.is_empty()
            && (has_inter_pod_constraints(pod)
                || snapshot.has_required_anti_affinity()
                || others.iter().any(|(other, _)| has_inter_pod_constraints(other)));
        for (other, node) in &others {
            if fully {
                snapshot.assume(Arc::clone(other), *node);
            } else {
                snapshot.reserve_pod_requests(other, *node);
            }
        }
        let result = action(snapshot);
        for (other, node) in &others {
            if fully {
                snapshot.remove_pod(other.pod.metadata.uid);
            } else {
                snapshot.release_pod_requests(other, *node);
            }
        }
        result
    }
}

/// Whether the pod has spread constraints or inter-pod affinity.
fn has_inter_pod_constraints(info: &PodInfo) -> bool {
    let pod = &info.pod;
    !pod.spec.topology_spread_constraints.is_empty()
        || has_required_anti_affinity(pod)
        || has_scored_affinity(pod)
}

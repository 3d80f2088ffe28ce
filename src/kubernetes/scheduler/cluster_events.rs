//! Cluster events that can make an unschedulable pod schedulable.
//!
//! Each plugin has a *queueing hint* that reports whether an event may help a pod it rejected, so that pods
//! are only retried after relevant events.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/events.go.

use std::sync::Arc;

use crate::api::{Labels, Node, ObjectKey, Pod};

use super::node_info::PodInfo;

/// A change in the cluster that may trigger a requeue.
#[derive(Clone, Debug)]
pub enum ClusterEvent {
    /// A node was added (`old` is `None`) or had a relevant update.
    Node {
        old: Option<Arc<Node>>,
        new: Arc<Node>,
    },
    NodeDeleted(Arc<Node>),
    /// A pod was bound to a node.
    PodAdded(Arc<Pod>),
    /// A bound pod's labels changed, or it began terminating.
    PodChanged {
        old: Arc<Pod>,
        new: Arc<Pod>,
    },
    /// A bound pod was deleted or has finished.
    PodDeleted(Arc<PodInfo>),
    /// A bound pod's requests decreased.
    PodScaledDown,
    /// A storage object was added or updated. The value is the key of a PersistentVolumeClaim, or `None` for
    /// a PersistentVolume or StorageClass.
    Storage(Option<ObjectKey>),
    /// A ResourceClaim, DeviceClass or ResourceSlice was added, updated or deleted.
    Devices,
}

impl ClusterEvent {
    /// The event for a node update, or `None` if no field that plugins use changed.
    ///
    /// Heartbeats are ignored, since node conditions reach the scheduler as taints.
    pub fn of_node_update(old: &Arc<Node>, new: &Arc<Node>) -> Option<ClusterEvent> {
        let same = old.metadata.labels == new.metadata.labels
            && old.spec.unschedulable == new.spec.unschedulable
            && old.spec.taints == new.spec.taints
            && old.status.allocatable == new.status.allocatable
            && old.status.declared_features == new.status.declared_features;
        let event = || ClusterEvent::Node { old: Some(Arc::clone(old)), new: Arc::clone(new) };
        (!same).then(event)
    }
}

pub fn node_labels(node: &Node) -> &Labels {
    &node.metadata.labels
}

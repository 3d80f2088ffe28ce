//! The `Recreate` strategy: all old pods terminate before the first new one starts.
//!
//! Source: kubernetes/kubernetes:pkg/controller/deployment/recreate.go.

use std::sync::Arc;

use crate::api::{Pod, ReplicaSet};

use super::proportional_scaling::ScaleOperation;
use super::replica_counts::{actual_replica_count, filter_active};

/// Scales every old ReplicaSet to zero.
pub fn scale_down_old(old: &[Arc<ReplicaSet>]) -> Vec<ScaleOperation> {
    filter_active(old).iter().filter_map(|rs| ScaleOperation::of(rs, 0)).collect()
}

/// Whether any old pod is still running, including terminating pods, which a ReplicaSet's status omits.
pub fn old_pods_running<'a>(
    old: &[Arc<ReplicaSet>],
    mut pods: impl Iterator<Item = &'a Arc<Pod>>,
) -> bool {
    actual_replica_count(old) > 0 || pods.any(|pod| !pod.is_terminal())
}

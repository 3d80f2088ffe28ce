//! The `pods/binding` subresource: assigns a pod to a node.
//!
//! Source: kubernetes/kubernetes:pkg/registry/core/pod/storage/storage.go, `BindingREST`.

use std::sync::Arc;

use crate::api::well_known_constants::POD_SCHEDULED;
use crate::api::{Condition, Object, Str, Uid};
use crate::wire::api::Status;

use super::super::status_errors::{conflict, error_status};
use super::{RegistryEnv, WriteOutcome};

/// The subresource's name in error messages.
const RESOURCE: &str = "pods/binding";

/// Sets the node and the condition PodScheduled.
///
/// Errors: `Conflict` if the UID differs, or the pod is terminating or already bound.
pub(super) fn bind(
    env: &RegistryEnv<'_>,
    current: &Object,
    uid: Uid,
    node: &Str,
) -> Result<WriteOutcome, Status> {
    let Object::Pod(pod) = current else {
        return Err(error_status(
            crate::wire::api::StatusReason::BadRequest,
            "only pods are bound",
        ));
    };
    let name = &pod.metadata.name;
    let reject = |message: String| Err(conflict(RESOURCE, name, &message));
    if !uid.is_unset() && uid != pod.metadata.uid {
        let stored = pod.metadata.uid;
        return reject(format!(
            "Precondition failed: UID in precondition: {uid}, UID in object meta: {stored}"
        ));
    }
    if pod.metadata.is_terminating() {
        return reject(format!("pod {name} is being deleted, cannot be assigned to a host"));
    }
    if !pod.spec.node_name.is_empty() {
        let node = &pod.spec.node_name;
        return reject(format!("pod {name} is already assigned to node \"{node}\""));
    }
    let mut next = pod.clone();
    let bound = Arc::make_mut(&mut next);
    bound.spec.node_name = node.clone();
    // Binding clears the nomination (ClearingNominatedNodeNameAfterBinding, on since 1.35).
    bound.status.nominated_node_name = Str::new();
    let scheduled = Condition::new(POD_SCHEDULED, true, Str::new(), Str::new());
    if bound.status.conditions.0.is_empty() {
        // etcd keeps this version of the pod until compaction, so avoid allocating unused vector capacity.
        bound.status.conditions.0.reserve_exact(1);
    }
    bound.status.conditions.set(scheduled, env.timestamp());
    Ok(WriteOutcome::Put(Object::Pod(next)))
}

//! `PodResizeValidator`: rejects a resize that exceeds the node's allocatable resources.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/podresize/admission.go.

use crate::api::{Kind, Node, Object, ObjectKey, Pod, Quantity, Resource as _};

use super::super::status_errors::forbidden;
use super::{AdmissionStop, Attributes, Plugin};

pub(super) struct PodResizeValidator;

impl Plugin for PodResizeValidator {
    fn handles_kind(&self, kind: Kind) -> bool {
        kind == Kind::Pod
    }

    /// Errors: `Forbidden` if the pod requests more than its node's allocatable resources.
    fn validate(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<(), AdmissionStop> {
        let pod = object.and_then(Pod::of).filter(|_| call.subresource == "resize");
        let Some(pod) = pod.filter(|pod| !pod.spec.node_name.is_empty()) else { return Ok(()) };
        if !call.context.validates_resize_fit {
            return Ok(());
        }
        let name = &pod.metadata.name;
        let Some(node) =
            call.get_from_cache_or_etcd::<Node>(ObjectKey::new("", pod.spec.node_name.clone()))?
        else {
            let reason = format!("node {:?} not found", pod.spec.node_name);
            return Err(forbidden(Kind::Pod, name, &reason).into());
        };
        let requests = pod.spec.requests();
        let check = |resource: &str, count: fn(&Quantity) -> i64| {
            let requested = requests.get(resource).map_or(0, count);
            let allocatable = node.status.allocatable.get(resource).map_or(0, count);
            (requested > allocatable)
                .then(|| format!("{resource}, requested: {requested}, allocatable: {allocatable}"))
        };
        let shortfalls = [check("cpu", Quantity::milli_value), check("memory", Quantity::value)];
        let shortfalls: Vec<String> = shortfalls.into_iter().flatten().collect();
        if shortfalls.is_empty() {
            return Ok(());
        }
        let reason =
            format!("node didn't have enough allocatable resources: {}", shortfalls.join("; "));
        Err(forbidden(Kind::Pod, name, &reason).into())
    }
}

//! `PodResizeValidator`: rejects a resize beyond the size of the pod's node, which could never
//! succeed.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/podresize/admission.go.

use crate::api::{Kind, Node, Object, ObjectKey, Pod, Quantity, Resource as _};

use super::super::status_errors::forbidden;
use super::{Attributes, Plugin, Stop};

/// The plugin.
pub(super) struct PodResizeValidator;

impl Plugin for PodResizeValidator {
    fn minds(&self, kind: Kind) -> bool {
        kind == Kind::Pod
    }

    /// Errors: `Forbidden` for a pod that asks for more than its node has for pods.
    fn validate(&self, call: &Attributes<'_>, object: Option<&Object>) -> Result<(), Stop> {
        let pod = object.and_then(Pod::of).filter(|_| call.subresource == "resize");
        let Some(pod) = pod.filter(|own| !own.spec.node_name.is_empty()) else { return Ok(()) };
        if !call.known.bounds_resizes {
            return Ok(());
        }
        let name = &pod.metadata.name;
        let Some(node) = call.find::<Node>(ObjectKey::new("", pod.spec.node_name.clone()))? else {
            let why = format!("node {:?} not found", pod.spec.node_name);
            return Err(forbidden(Kind::Pod, name, &why).into());
        };
        let requests = pod.spec.requests();
        let short = |resource: &str, count: fn(&Quantity) -> i64| {
            let asked = requests.get(resource).map_or(0, count);
            let has = node.status.allocatable.get(resource).map_or(0, count);
            (asked > has).then(|| format!("{resource}, requested: {asked}, allocatable: {has}"))
        };
        let short = [short("cpu", Quantity::milli_value), short("memory", Quantity::value)];
        let short: Vec<String> = short.into_iter().flatten().collect();
        if short.is_empty() {
            return Ok(());
        }
        let why = format!("node didn't have enough allocatable resources: {}", short.join("; "));
        Err(forbidden(Kind::Pod, name, &why).into())
    }
}

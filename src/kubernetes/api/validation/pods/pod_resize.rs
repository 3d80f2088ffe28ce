//! Validates a pod's `resize` subresource: only the CPU and memory of long-running containers may
//! change, and the QoS class must stay the same.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodResize`.

use crate::api::pod::RestartPolicy;
use crate::api::{Container, Object, Pod, PodSpec, Resource as _, ResourceList};

use super::pod::{MIRROR, check_spec};
use crate::validation::{FieldError, object_meta};

const ONLY_CPU_AND_MEMORY: &str = "only cpu and memory resources are mutable";
const INIT_RESOURCES_IMMUTABLE: &str = "resources for non-sidecar init containers are immutable";

/// Validates a pod resize and returns all errors.
pub fn validate_resize(object: &Object, stored: &Object) -> Vec<FieldError> {
    let mut errors = Vec::new();
    object_meta::check_update(object.meta(), stored.meta(), &mut errors);
    if let (Some(pod), Some(stored)) = (Pod::of(object), Pod::of(stored)) {
        check_pod_resize(pod, stored, &mut errors);
    }
    errors
}

fn check_pod_resize(pod: &Pod, stored: &Pod, errors: &mut Vec<FieldError>) {
    if stored.metadata.annotations.get(MIRROR).is_some() {
        errors.push(FieldError::forbidden("", "static pods cannot be resized"));
        return;
    }
    check_spec(&pod.spec, "spec", errors);
    let class = pod.spec.qos_class();
    if stored.spec.qos_class() != class {
        let detail = "Pod QOS Class may not change as a result of resizing";
        errors.push(FieldError::invalid_text("spec", &format!("{class:?}"), detail));
    }
    let pod_level = [immutable_pod_resources(&stored.spec), immutable_pod_resources(&pod.spec)];
    if pod_level[0].is_some() && pod_level[0] != pod_level[1] {
        errors.push(FieldError::forbidden("spec", ONLY_CPU_AND_MEMORY));
    }
    let old: Vec<&Container> = all_containers(&stored.spec).collect();
    let changed = all_containers(&pod.spec).enumerate().filter(|(index, container)| {
        old.get(*index).is_none_or(|old| old.resources != container.resources)
    });
    for (index, container) in changed {
        let is_init = index < pod.spec.init_containers.len();
        if is_init && container.restart_policy != Some(RestartPolicy::Always) {
            errors.push(FieldError::forbidden("spec", INIT_RESOURCES_IMMUTABLE));
        } else if old.get(index).is_none_or(|old| !differs_only_in_cpu_and_memory(old, container)) {
            errors.push(FieldError::forbidden("spec", ONLY_CPU_AND_MEMORY));
        }
    }
}

/// The pod-level resources other than CPU and memory.
fn immutable_pod_resources(spec: &PodSpec) -> Option<serde_json::Value> {
    let mut resources = spec.rest.get("resources").cloned()?;
    for list in ["requests", "limits"] {
        if let Some(amounts) = resources.get_mut(list).and_then(|value| value.as_object_mut()) {
            amounts.retain(|name, _| !["cpu", "memory"].contains(&name.as_str()));
        }
    }
    Some(resources)
}

fn all_containers(spec: &PodSpec) -> impl Iterator<Item = &Container> {
    spec.init_containers.iter().chain(&*spec.containers)
}

fn differs_only_in_cpu_and_memory(old: &Container, new: &Container) -> bool {
    let rest = |list: &ResourceList| -> ResourceList {
        let others = list.iter().filter(|(name, _)| !["cpu", "memory"].contains(&name.as_str()));
        others.map(|(name, amount)| (name.clone(), *amount)).collect()
    };
    let (old, new) = (&old.resources, &new.resources);
    rest(&old.requests) == rest(&new.requests) && rest(&old.limits) == rest(&new.limits)
}

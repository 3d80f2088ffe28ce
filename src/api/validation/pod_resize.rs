//! Validates a pod's `resize` subresource: only the CPU and memory of long-running containers may
//! change, and the QoS class must stay the same.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidatePodResize`.

use crate::api::pod::RestartPolicy;
use crate::api::{Container, Object, Pod, PodSpec, Resource as _, ResourceList};

use super::pod::{MIRROR, check_spec};
use super::{FieldError, object_meta};

const OTHERS: &str = "only cpu and memory resources are mutable";
const INIT: &str = "resources for non-sidecar init containers are immutable";

/// Everything that is wrong with other resources for a pod.
#[must_use]
pub fn resize(object: &Object, stored: &Object) -> Vec<FieldError> {
    let mut errors = Vec::new();
    object_meta::check_update(object.meta(), stored.meta(), &mut errors);
    if let (Some(pod), Some(stored)) = (Pod::of(object), Pod::of(stored)) {
        check(pod, stored, &mut errors);
    }
    errors
}

fn check(pod: &Pod, stored: &Pod, errors: &mut Vec<FieldError>) {
    if stored.metadata.annotations.get(MIRROR).is_some() {
        errors.push(FieldError::forbidden("", "static pods cannot be resized"));
        return;
    }
    check_spec(&pod.spec, "spec", errors);
    let class = pod.spec.qos_class();
    if stored.spec.qos_class() != class {
        let why = "Pod QOS Class may not change as a result of resizing";
        errors.push(FieldError::invalid_text("spec", &format!("{class:?}"), why));
    }
    let whole = [others_of_whole(&stored.spec), others_of_whole(&pod.spec)];
    if whole[0].is_some() && whole[0] != whole[1] {
        errors.push(FieldError::forbidden("spec", OTHERS));
    }
    let old: Vec<&Container> = all(&stored.spec).collect();
    let changed = all(&pod.spec)
        .enumerate()
        .filter(|(place, own)| old.get(*place).is_none_or(|old| old.resources != own.resources));
    for (place, own) in changed {
        let is_init = place < pod.spec.init_containers.len();
        if is_init && own.restart_policy != Some(RestartPolicy::Always) {
            errors.push(FieldError::forbidden("spec", INIT));
        } else if old.get(place).is_none_or(|old| !differs_in_time_and_memory(old, own)) {
            errors.push(FieldError::forbidden("spec", OTHERS));
        }
    }
}

/// What the pod states as a whole, but for processor time and memory.
fn others_of_whole(spec: &PodSpec) -> Option<serde_json::Value> {
    let mut stated = spec.rest.get("resources").cloned()?;
    for list in ["requests", "limits"] {
        if let Some(amounts) = stated.get_mut(list).and_then(|own| own.as_object_mut()) {
            amounts.retain(|name, _| !["cpu", "memory"].contains(&name.as_str()));
        }
    }
    Some(stated)
}

fn all(spec: &PodSpec) -> impl Iterator<Item = &Container> {
    spec.init_containers.iter().chain(&*spec.containers)
}

/// Whether nothing but processor time and memory is different.
fn differs_in_time_and_memory(one: &Container, other: &Container) -> bool {
    let rest = |list: &ResourceList| -> ResourceList {
        let others = list.iter().filter(|(name, _)| !["cpu", "memory"].contains(&name.as_str()));
        others.map(|(name, amount)| (name.clone(), *amount)).collect()
    };
    let (one, other) = (&one.resources, &other.resources);
    rest(&one.requests) == rest(&other.requests) && rest(&one.limits) == rest(&other.limits)
}

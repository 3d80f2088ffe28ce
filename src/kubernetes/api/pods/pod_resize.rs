//! In-place resize of a running pod's resources.
//!
//! The spec holds the desired resources, and the status holds the allocated and actual ones. Until all three
//! agree, resource accounting uses the maximum.
//!
//! Simplified: the status reports resources only after the first resize, whereas Kubernetes always reports
//! them. Before a resize, they are the same as in the spec.
//!
//! Source: kubernetes/component-helpers:resource/helpers.go `determineContainerReqs`;
//! kubernetes/enhancements:keps/sig-node/1287-in-place-update-pod-resources.

use std::borrow::Cow;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::meta::Str;
use crate::api::pod::{Container, Pod, PodSpec, ResourceRequirements};
use crate::api::pod_status::ContainerStatus;
use crate::api::quantity::ResourceList;
use crate::api::well_known_constants;

/// An optional value for a field that is rarely set. It is boxed to save memory, and is excluded from hashes
/// when unset.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct OptionalBox<T>(Option<Box<T>>);

impl<T> Default for OptionalBox<T> {
    fn default() -> Self {
        OptionalBox(None)
    }
}

impl<T: Hash> Hash for OptionalBox<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.iter().for_each(|value| value.hash(state));
    }
}

impl<T> From<T> for OptionalBox<T> {
    fn from(value: T) -> Self {
        OptionalBox(Some(Box::new(value)))
    }
}

impl<T> OptionalBox<T> {
    /// Whether the value is unset.
    pub const fn is_none(&self) -> bool {
        self.0.is_none()
    }

    /// The value, if there is one.
    pub fn get(&self) -> Option<&T> {
        self.0.as_deref()
    }
}

/// The `PodResizePending` reason when the request can never fit on the node.
pub const INFEASIBLE: Str = arcstr::literal!("Infeasible");
/// The `PodResizePending` reason when the request does not fit at the moment.
pub const DEFERRED: Str = arcstr::literal!("Deferred");

/// Whether this is a resize condition, which only the kubelet sets and removes.
pub fn is_resize_condition(condition: &str) -> bool {
    [well_known_constants::POD_RESIZE_PENDING, well_known_constants::POD_RESIZE_IN_PROGRESS]
        .iter()
        .any(|kind| kind == condition)
}

/// Returns the maximum of each resource.
fn max_resources(base: &ResourceList, other: &ResourceList) -> ResourceList {
    let mut list = base.clone();
    for (name, amount) in other {
        let max = list.entry(name.clone()).or_insert(*amount);
        *max = (*max).max(*amount);
    }
    list
}

impl Container {
    /// Whether the container's `resizePolicy` requires a restart when `resource` changes.
    pub fn restarts_for(spec: &PodSpec, index: usize, resource: &str) -> bool {
        let policies = spec.rest.at(&match index.checked_sub(spec.init_containers.len()) {
            None => format!("/initContainers/{index}/resizePolicy"),
            Some(index) => format!("/containers/{index}/resizePolicy"),
        });
        let policies = policies.and_then(|json| json.as_array());
        policies.into_iter().flatten().any(|policy| {
            let field_equals = |field: &str, expected: &str| {
                policy.get(field).is_some_and(|value| value == expected)
            };
            field_equals("resourceName", resource)
                && field_equals("restartPolicy", "RestartContainer")
        })
    }
}

impl PodSpec {
    /// Returns a copy with updated container resources. `resources_for` is called with each container's
    /// index, counting init containers first. If it returns `None`, that container is unchanged.
    #[must_use]
    pub fn with_resources(
        &self,
        resources_for: impl Fn(usize, &Container) -> Option<ResourceRequirements>,
    ) -> PodSpec {
        let change = |list: &Arc<[Container]>, first: usize| -> Arc<[Container]> {
            let changed = list.iter().enumerate().map(|(index, container)| {
                match resources_for(first + index, container) {
                    Some(resources) => Container { resources, ..container.clone() },
                    None => container.clone(),
                }
            });
            changed.collect()
        };
        PodSpec {
            init_containers: change(&self.init_containers, 0),
            containers: change(&self.containers, self.init_containers.len()),
            ..self.clone()
        }
    }
}

impl Pod {
    fn container_status(&self, name: &str) -> Option<&ContainerStatus> {
        let status = &self.status;
        let mut statuses = status.container_statuses.iter().chain(&status.init_container_statuses);
        statuses.find(|status| status.name == name)
    }

    /// Whether the status reports container resources, which it does after a resize.
    pub fn tells_resources(&self) -> bool {
        let status = &self.status;
        let mut statuses = status.container_statuses.iter().chain(&status.init_container_statuses);
        statuses.any(|status| !status.resources.is_none() || !status.allocated_resources.is_none())
    }

    /// Returns the spec used for scheduling and quota: the maximum of desired, allocated and actual
    /// resources. An infeasible resize is ignored.
    pub fn counted_spec(&self) -> Cow<'_, PodSpec> {
        if !self.tells_resources() {
            return Cow::Borrowed(&self.spec);
        }
        let pending = self.status.conditions.get(&well_known_constants::POD_RESIZE_PENDING);
        let infeasible = pending.is_some_and(|condition| condition.reason == INFEASIBLE);
        let empty = ResourceRequirements::default();
        let resources_for = |_: usize, container: &Container| {
            let status = self.container_status(&container.name)?;
            let actual = status.resources.get()?;
            let desired = if infeasible { &empty } else { &container.resources };
            let mut requests = max_resources(&desired.requests, &actual.requests);
            if let Some(allocated) = status.allocated_resources.get() {
                requests = max_resources(&requests, allocated);
            }
            Some(ResourceRequirements {
                requests,
                limits: max_resources(&desired.limits, &actual.limits),
            })
        };
        Cow::Owned(self.spec.with_resources(resources_for))
    }

    /// Records the current resources in the status before the spec changes.
    pub fn tell_resources(&mut self) {
        if self.tells_resources() {
            return;
        }
        let spec = self.spec.clone();
        let status = &mut self.status;
        let statuses =
            status.container_statuses.iter_mut().chain(&mut status.init_container_statuses);
        for entry in statuses {
            let mut containers = spec.containers.iter().chain(&*spec.init_containers);
            let Some(container) = containers.find(|container| container.name == entry.name) else {
                continue;
            };
            entry.allocated_resources = container.resources.requests.clone().into();
            entry.resources = container.resources.clone().into();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Condition, Kind, Object};
    use serde_json::json;

    fn make_pod(desired: &str) -> Pod {
        let resources = |cpu: &str| json!({"requests": {"cpu": cpu}});
        let status = json!({"name": "a", "resources": resources("500m"),
            "allocatedResources": {"cpu": "600m"}});
        let json = json!({"spec": {"containers": [{"name": "a", "resources": resources(desired)}]},
            "status": {"containerStatuses": [status]}});
        serde_json::from_value(json).expect("a pod")
    }

    #[test]
    fn pending_resize_counts_the_maximum_resources() {
        let cpu = |pod: &Pod| pod.counted_spec().requests()["cpu"].to_string();
        assert_eq!([cpu(&make_pod("200m")), cpu(&make_pod("2"))], ["600m", "2"]);
        let mut infeasible = make_pod("2");
        let pending = well_known_constants::POD_RESIZE_PENDING;
        infeasible.status.conditions.0.push(Condition::new(pending, true, INFEASIBLE, Str::new()));
        assert_eq!(cpu(&infeasible), "600m");
    }

    #[test]
    fn unset_optional_field_is_omitted_from_digest_and_json() {
        let digest = |fold: &dyn Fn(&mut crate::kernel::Digest)| {
            let mut digest = crate::kernel::Digest::default();
            fold(&mut digest);
            digest
        };
        let none = digest(&|state| state.fold_content(&(1u8, OptionalBox::<u8>::default(), 2u8)));
        assert_eq!(none, digest(&|state| state.fold_content(&(1u8, 2u8))));
        assert_ne!(none, digest(&|state| state.fold_content(&(1u8, OptionalBox::from(7u8), 2u8))));
        let json = json!({"kind": "Pod", "status": {"containerStatuses": [{"name": "a"}]}});
        let json = Object::from_json(Kind::Pod, json).expect("a pod").to_json();
        assert_eq!(json.pointer("/status/containerStatuses/0/resources"), None);
    }

    #[test]
    fn resize_policy_is_looked_up_by_container_index() {
        let policy = json!([{"resourceName": "memory", "restartPolicy": "RestartContainer"}]);
        let json = json!({"spec": {"initContainers": [{"name": "i", "image": "x"}],
            "containers": [{"name": "a", "image": "x", "resizePolicy": policy}]}});
        let pod = Object::from_json(Kind::Pod, json).expect("a pod");
        let spec = pod.pod_spec().expect("a spec");
        let restarts = |index, name| Container::restarts_for(spec, index, name);
        assert!(restarts(1, "memory") && !restarts(1, "cpu") && !restarts(0, "memory"));
    }
}

//! In-place resize of a running pod's resources.
//!
//! What is wanted stands in the spec. What the node has set aside, and what the containers run with,
//! stands in the status; until all three agree, whoever counts takes the greatest.
//!
//! Simplified: a status speaks of resources from the first change on, where upstream each status does
//! from the start. Before that they are those of the spec.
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

/// A field that few objects have: where it is missing it takes no room, and no digest knows of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Rare<T>(Option<Box<T>>);

impl<T> Default for Rare<T> {
    fn default() -> Self {
        Rare(None)
    }
}

impl<T: Hash> Hash for Rare<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.iter().for_each(|own| own.hash(state));
    }
}

impl<T> From<T> for Rare<T> {
    fn from(value: T) -> Self {
        Rare(Some(Box::new(value)))
    }
}

impl<T> Rare<T> {
    /// Whether it is missing.
    #[must_use]
    pub const fn is_none(&self) -> bool {
        self.0.is_none()
    }

    /// The value, if there is one.
    #[must_use]
    pub fn get(&self) -> Option<&T> {
        self.0.as_deref()
    }
}

/// The reason of PodResizePending when no room on the node would ever be enough.
pub const INFEASIBLE: Str = arcstr::literal!("Infeasible");
/// The reason of PodResizePending when there is no room now.
pub const DEFERRED: Str = arcstr::literal!("Deferred");

/// Whether only the kubelet writes this condition, and takes it away again when it is over.
#[must_use]
pub fn is_of_resize(condition: &str) -> bool {
    [well_known_constants::POD_RESIZE_PENDING, well_known_constants::POD_RESIZE_IN_PROGRESS]
        .iter()
        .any(|own| own == condition)
}

/// The greater of both amounts, for each name.
fn greatest(one: &ResourceList, other: &ResourceList) -> ResourceList {
    let mut list = one.clone();
    for (name, amount) in other {
        let known = list.entry(name.clone()).or_insert(*amount);
        *known = (*known).max(*amount);
    }
    list
}

impl Container {
    /// Whether a change of this resource (`cpu`, `memory`) takes a new start, by the container's
    /// `resizePolicy`.
    #[must_use]
    pub fn restarts_for(spec: &PodSpec, place: usize, resource: &str) -> bool {
        let policies = spec.rest.at(&match place.checked_sub(spec.init_containers.len()) {
            None => format!("/initContainers/{place}/resizePolicy"),
            Some(place) => format!("/containers/{place}/resizePolicy"),
        });
        let policies = policies.and_then(|own| own.as_array());
        policies.into_iter().flatten().any(|own| {
            let says = |field: &str, word: &str| own.get(field).is_some_and(|it| it == word);
            says("resourceName", resource) && says("restartPolicy", "RestartContainer")
        })
    }
}

impl PodSpec {
    /// The same pod with other resources for its containers; `of` is told the place of each, init
    /// containers first, and gives none to leave them.
    #[must_use]
    pub fn with_resources(
        &self,
        of: impl Fn(usize, &Container) -> Option<ResourceRequirements>,
    ) -> PodSpec {
        let change = |list: &Arc<[Container]>, first: usize| -> Arc<[Container]> {
            let changed =
                list.iter().enumerate().map(|(place, own)| match of(first + place, own) {
                    Some(resources) => Container { resources, ..own.clone() },
                    None => own.clone(),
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
        let mut all = status.container_statuses.iter().chain(&status.init_container_statuses);
        all.find(|own| own.name == name)
    }

    /// Whether its status speaks of resources, as it does once they were changed.
    #[must_use]
    pub fn tells_resources(&self) -> bool {
        let status = &self.status;
        let mut all = status.container_statuses.iter().chain(&status.init_container_statuses);
        all.any(|own| !own.resources.is_none() || !own.allocated_resources.is_none())
    }

    /// The spec that schedulers and quotas count: a container has the greatest of what it wants, what
    /// was set aside for it, and what it runs with. What can never be does not count.
    #[must_use]
    pub fn counted_spec(&self) -> Cow<'_, PodSpec> {
        if !self.tells_resources() {
            return Cow::Borrowed(&self.spec);
        }
        let pending = self.status.conditions.get(&well_known_constants::POD_RESIZE_PENDING);
        let infeasible = pending.is_some_and(|own| own.reason == INFEASIBLE);
        let nothing = ResourceRequirements::default();
        let of = |_: usize, own: &Container| {
            let status = self.container_status(&own.name)?;
            let runs = status.resources.get()?;
            let wants = if infeasible { &nothing } else { &own.resources };
            let mut requests = greatest(&wants.requests, &runs.requests);
            if let Some(set_aside) = status.allocated_resources.get() {
                requests = greatest(&requests, set_aside);
            }
            Some(ResourceRequirements { requests, limits: greatest(&wants.limits, &runs.limits) })
        };
        Cow::Owned(self.spec.with_resources(of))
    }

    /// Writes down what its containers had until now, before the spec says something else.
    pub fn tell_resources(&mut self) {
        if self.tells_resources() {
            return;
        }
        let spec = self.spec.clone();
        let status = &mut self.status;
        let all = status.container_statuses.iter_mut().chain(&mut status.init_container_statuses);
        for own in all {
            let mut known = spec.containers.iter().chain(&*spec.init_containers);
            let Some(container) = known.find(|it| it.name == own.name) else { continue };
            own.allocated_resources = container.resources.requests.clone().into();
            own.resources = container.resources.clone().into();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Condition, Kind, Object};
    use serde_json::json;

    fn pod(wants: &str) -> Pod {
        let resources = |cpu: &str| json!({"requests": {"cpu": cpu}});
        let status = json!({"name": "a", "resources": resources("500m"),
            "allocatedResources": {"cpu": "600m"}});
        let json = json!({"spec": {"containers": [{"name": "a", "resources": resources(wants)}]},
            "status": {"containerStatuses": [status]}});
        serde_json::from_value(json).expect("a pod")
    }

    #[test]
    fn until_all_agree_the_greatest_counts() {
        let cpu = |pod: &Pod| pod.counted_spec().requests()["cpu"].to_string();
        assert_eq!([cpu(&pod("200m")), cpu(&pod("2"))], ["600m", "2"]);
        let mut never = pod("2");
        let pending = well_known_constants::POD_RESIZE_PENDING;
        never.status.conditions.0.push(Condition::new(pending, true, INFEASIBLE, Str::new()));
        assert_eq!(cpu(&never), "600m");
    }

    #[test]
    fn a_field_that_is_missing_leaves_no_trace() {
        let digest = |own: &dyn Fn(&mut crate::kernel::Digest)| {
            let mut digest = crate::kernel::Digest::default();
            own(&mut digest);
            digest
        };
        let none = digest(&|it| it.fold_content(&(1u8, Rare::<u8>::default(), 2u8)));
        assert_eq!(none, digest(&|it| it.fold_content(&(1u8, 2u8))));
        assert_ne!(none, digest(&|it| it.fold_content(&(1u8, Rare::from(7u8), 2u8))));
        let json = json!({"kind": "Pod", "status": {"containerStatuses": [{"name": "a"}]}});
        let json = Object::from_json(Kind::Pod, json).expect("a pod").to_json();
        assert_eq!(json.pointer("/status/containerStatuses/0/resources"), None);
    }

    #[test]
    fn a_policy_is_read_where_it_stands() {
        let policy = json!([{"resourceName": "memory", "restartPolicy": "RestartContainer"}]);
        let json = json!({"spec": {"initContainers": [{"name": "i", "image": "x"}],
            "containers": [{"name": "a", "image": "x", "resizePolicy": policy}]}});
        let pod = Object::from_json(Kind::Pod, json).expect("a pod");
        let spec = pod.pod_spec().expect("a spec");
        let restarts = |place, name| Container::restarts_for(spec, place, name);
        assert!(restarts(1, "memory") && !restarts(1, "cpu") && !restarts(0, "memory"));
    }
}

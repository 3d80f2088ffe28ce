//! Computes the total resource requests and limits of a pod.
//!
//! Application containers and sidecars run concurrently, so their resources are added up. Init containers run
//! one at a time, so only the largest one is counted, together with the sidecars that start before it.
//!
//! If a resource is specified at the pod level (`spec.resources`), that value overrides the containers'
//! total.
//!
//! Source: kubernetes/component-helpers:resource/helpers.go, `PodRequests`, `PodLimits`.

use std::borrow::Cow;

use crate::api::json_deserializer;
use crate::api::pod::{Container, PodSpec, RestartPolicy};
use crate::api::pod_status::QosClass;
use crate::api::quantity::{Quantity, ResourceList};

/// Adds the amounts of `other` to `list`.
pub fn add_resources(list: &mut ResourceList, other: &ResourceList) {
    for (name, amount) in other {
        let entry = list.entry(name.clone()).or_default();
        *entry = entry.plus(*amount);
    }
}

/// Sets each resource to the maximum of both lists.
fn merge_max_resources(list: &mut ResourceList, other: &ResourceList) {
    for (name, amount) in other {
        let entry = list.entry(name.clone()).or_insert(*amount);
        *entry = (*entry).max(*amount);
    }
}

/// Source: helpers.go, `IsSupportedPodLevelResource`.
fn is_pod_level_resource(name: &str) -> bool {
    ["cpu", "memory"].contains(&name) || name.starts_with("hugepages-")
}

impl PodSpec {
    /// Whether the pod sets pod-level requests or limits.
    pub fn states_resources(&self) -> bool {
        !self.pod_level_resources("requests").is_empty()
            || !self.pod_level_resources("limits").is_empty()
    }

    /// Returns the pod-level `requests` or `limits`.
    fn pod_level_resources(&self, list: &str) -> ResourceList {
        let pod_level = self.rest.get("resources").and_then(|json| json.get(list));
        let pod_level =
            pod_level.and_then(|json| json_deserializer::read::<ResourceList>(json).ok());
        let mut pod_level = pod_level.unwrap_or_default();
        pod_level.retain(|name, _| is_pod_level_resource(name));
        pod_level
    }

    /// Returns the QoS class from pod-level resources, which override those of the containers.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/helper/qos/qos.go `ComputePodQOS`,
    /// pkg/apis/core/v1/defaults.go `defaultPodRequests`.
    pub(crate) fn pod_level_qos_class(&self) -> Option<QosClass> {
        self.rest.get("resources")?;
        let limits = self.pod_level_resources("limits");
        let mut requests = limits.clone();
        if !limits.is_empty() {
            // A pod-level request defaults to the limit only if no container requests that resource.
            requests.extend(
                self.aggregate_container_resources(|container| &container.resources.requests),
            );
        }
        requests.extend(self.pod_level_resources("requests"));
        let is_set =
            |list: &ResourceList, name: &str| list.get(name).is_some_and(|amount| amount.nano > 0);
        let names = ["cpu", "memory"];
        if !names.iter().any(|name| is_set(&requests, name)) {
            return None;
        }
        let equal = |name: &&str| is_set(&limits, name) && limits.get(*name) == requests.get(*name);
        let guaranteed = names.iter().all(equal);
        Some(if guaranteed { QosClass::Guaranteed } else { QosClass::Burstable })
    }

    /// Returns the pod's total requests.
    pub fn requests(&self) -> ResourceList {
        let mut sum = self.aggregate_container_resources(|container| &container.resources.requests);
        // A missing request defaults to the limit.
        for (name, limit) in self.pod_level_resources("limits") {
            sum.entry(name).or_insert(limit);
        }
        sum.extend(self.pod_level_resources("requests"));
        add_resources(&mut sum, &self.overhead);
        sum
    }

    /// Returns the pod's total limits. Overhead is added only to resources that have a limit.
    pub fn limits(&self) -> ResourceList {
        let mut sum = self.aggregate_container_resources(|container| &container.resources.limits);
        sum.extend(self.pod_level_resources("limits"));
        for (name, amount) in &mut sum {
            if let Some(overhead) = self.overhead.get(name) {
                *amount = amount.plus(*overhead);
            }
        }
        sum
    }

    /// Returns the pod's total memory limit, or `None` if any container is unlimited.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/cm/helpers_linux.go `ResourceConfigForPod`.
    pub fn memory_bound(&self) -> Option<Quantity> {
        let has_limit =
            |list: &ResourceList| list.get("memory").is_some_and(|amount| amount.nano > 0);
        let mut containers = self.containers.iter().chain(&*self.init_containers);
        let is_limited = containers.all(|container| has_limit(&container.resources.limits))
            || has_limit(&self.pod_level_resources("limits"));
        self.limits().get("memory").copied().filter(|_| is_limited)
    }

    /// Returns the bytes by which the pod-level memory request exceeds the containers' total.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/qos/helpers.go `remainingPodMemReqPerContainer`.
    pub fn unshared_memory(&self) -> i64 {
        let Some(pod_level) = self.pod_level_resources("requests").get("memory").copied() else {
            return 0;
        };
        let requests =
            self.aggregate_container_resources(|container| &container.resources.requests);
        (pod_level.value() - requests.get("memory").map_or(0, |amount| amount.value())).max(0)
    }

    fn aggregate_container_resources(
        &self,
        list: impl Fn(&Container) -> &ResourceList,
    ) -> ResourceList {
        let mut sum = ResourceList::new();
        for container in &*self.containers {
            add_resources(&mut sum, list(container));
        }
        let (mut sidecars, mut peak) = (ResourceList::new(), ResourceList::new());
        for container in &*self.init_containers {
            if container.restart_policy == Some(RestartPolicy::Always) {
                add_resources(&mut sum, list(container));
                add_resources(&mut sidecars, list(container));
                merge_max_resources(&mut peak, &sidecars);
            } else {
                let mut together = sidecars.clone();
                add_resources(&mut together, list(container));
                merge_max_resources(&mut peak, &together);
            }
        }
        merge_max_resources(&mut sum, &peak);
        sum
    }
}

impl Container {
    /// Returns the container with its missing limits set to the pod-level limits.
    ///
    /// Simplified: each container can use the entire pod-level limit. In Kubernetes, the containers share
    /// that limit.
    pub fn bounded_by(&self, spec: &PodSpec) -> Cow<'_, Container> {
        let pod_level = spec.pod_level_resources("limits");
        if pod_level.is_empty() {
            return Cow::Borrowed(self);
        }
        let mut container = self.clone();
        for (name, limit) in pod_level {
            container.resources.limits.entry(name).or_insert(limit);
        }
        Cow::Owned(container)
    }
}

#[cfg(test)]
mod tests {
    use crate::api::pod_status::QosClass;
    use crate::api::{Kind, Object};
    use serde_json::json;

    #[test]
    fn pod_level_resources_override_container_totals() {
        let spec = json!({"spec": {
            "resources": {"requests": {"cpu": "1"}, "limits": {"memory": "1Gi"}},
            "containers": [{"name": "a", "image": "x:1", "resources": {"requests": {"cpu": "200m"}}}],
        }});
        let pod = Object::from_json(Kind::Pod, spec).expect("a pod");
        let requests = pod.pod_spec().expect("a spec").requests();
        assert_eq!([&requests["cpu"], &requests["memory"]].map(ToString::to_string), ["1", "1Gi"]);
        let spec = pod.pod_spec().expect("a spec");
        let bounded = spec.containers[0].bounded_by(spec);
        assert_eq!(bounded.resources.limits["memory"].to_string(), "1Gi");
    }

    #[test]
    fn qos_class_uses_pod_level_resources() {
        let class = |resources: serde_json::Value| {
            let container_resources = json!({"limits": {"cpu": "1", "memory": "1Gi"}});
            let container = json!({"name": "a", "image": "x:1", "resources": container_resources});
            let spec = json!({"spec": {"resources": resources, "containers": [container]}});
            let pod = Object::from_json(Kind::Pod, spec).expect("a pod");
            pod.pod_spec().expect("a spec").qos_class()
        };
        assert_eq!(class(json!({})), QosClass::Guaranteed);
        assert_eq!(class(json!({"limits": {"cpu": "1", "memory": "1Gi"}})), QosClass::Guaranteed);
        assert_eq!(class(json!({"limits": {"cpu": "1"}})), QosClass::Burstable);
        let less = json!({"limits": {"cpu": "1", "memory": "1Gi"}, "requests": {"cpu": "500m"}});
        assert_eq!(class(less), QosClass::Burstable);
    }

    #[test]
    fn pod_level_requests_default_to_container_requests() {
        let class = |container_resources: serde_json::Value| {
            let container = json!({"name": "a", "image": "x:1", "resources": container_resources});
            let limits = json!({"limits": {"cpu": "1", "memory": "1Gi"}});
            let spec = json!({"spec": {"resources": limits, "containers": [container]}});
            let pod = Object::from_json(Kind::Pod, spec).expect("a pod");
            pod.pod_spec().expect("a spec").qos_class()
        };
        assert_eq!(class(json!({})), QosClass::Guaranteed);
        assert_eq!(class(json!({"requests": {"cpu": "1"}})), QosClass::Guaranteed);
        assert_eq!(class(json!({"requests": {"cpu": "500m"}})), QosClass::Burstable);
    }

    #[test]
    fn pod_requests_include_sidecars_and_peak_init_container_request() {
        let container = |name: &str, cpu: &str| {
            let resources = json!({"requests": {"cpu": cpu}});
            json!({"name": name, "image": "x:1", "resources": resources})
        };
        let mut sidecar = container("proxy", "100m");
        sidecar["restartPolicy"] = "Always".into();
        let spec = json!({"spec": {
            "containers": [container("a", "200m"), container("b", "300m")],
            "initContainers": [container("first", "400m"), sidecar, container("last", "550m")],
        }});
        let pod = Object::from_json(Kind::Pod, spec).expect("a pod");
        let requests = pod.pod_spec().expect("a spec").requests();
        // The containers that request 200m, 300m and 100m run concurrently. The last init container runs
        // alongside the sidecar.
        assert_eq!(requests["cpu"].to_string(), "650m");
    }
}

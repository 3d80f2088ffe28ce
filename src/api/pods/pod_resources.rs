//! Computes the total resource requests and limits of a pod.
//!
//! Containers run together, so they add up; init containers run one after the other, so only the
//! greatest counts, each together with the sidecars started before it; sidecars stay and add up.
//!
//! What the pod states as a whole (`spec.resources`) counts instead, for what it names.
//!
//! Source: kubernetes/component-helpers:resource/helpers.go, `PodRequests`, `PodLimits`.

use std::borrow::Cow;

use crate::api::json_deserializer;
use crate::api::pod::{Container, PodSpec, RestartPolicy};
use crate::api::pod_status::QosClass;
use crate::api::quantity::{Quantity, ResourceList};

/// Adds the amounts of `more`.
pub fn add(list: &mut ResourceList, more: &ResourceList) {
    for (name, amount) in more {
        let known = list.entry(name.clone()).or_default();
        *known = known.plus(*amount);
    }
}

/// Raises every amount to at least that of `other`.
fn raise(list: &mut ResourceList, other: &ResourceList) {
    for (name, amount) in other {
        let known = list.entry(name.clone()).or_insert(*amount);
        *known = (*known).max(*amount);
    }
}

/// What can be stated for a pod as a whole.
/// Source: helpers.go, `IsSupportedPodLevelResource`.
fn is_of_pods(name: &str) -> bool {
    ["cpu", "memory"].contains(&name) || name.starts_with("hugepages-")
}

impl PodSpec {
    /// Whether the pod states requests or limits for all its containers together.
    #[must_use]
    pub fn states_resources(&self) -> bool {
        !self.stated("requests").is_empty() || !self.stated("limits").is_empty()
    }

    /// `requests` or `limits` of the pod as a whole.
    fn stated(&self, list: &str) -> ResourceList {
        let stated = self.rest.get("resources").and_then(|own| own.get(list));
        let stated = stated.and_then(|own| json_deserializer::read::<ResourceList>(own).ok());
        let mut stated = stated.unwrap_or_default();
        stated.retain(|name, _| is_of_pods(name));
        stated
    }

    /// The quality-of-service class of a pod that states resources as a whole: only those count.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/helper/qos/qos.go `ComputePodQOS`,
    /// pkg/apis/core/v1/defaults.go `defaultPodRequests`.
    pub(crate) fn stated_qos_class(&self) -> Option<QosClass> {
        self.rest.get("resources")?;
        let limits = self.stated("limits");
        let mut requests = limits.clone();
        if !limits.is_empty() {
            // A limit counts as a request only where no container asks for anything.
            requests.extend(self.total(|container| &container.resources.requests));
        }
        requests.extend(self.stated("requests"));
        let asks = |list: &ResourceList, name: &str| list.get(name).is_some_and(|it| it.nano > 0);
        let names = ["cpu", "memory"];
        if !names.iter().any(|name| asks(&requests, name)) {
            return None;
        }
        let equal = |name: &&str| asks(&limits, name) && limits.get(*name) == requests.get(*name);
        let guaranteed = names.iter().all(equal);
        Some(if guaranteed { QosClass::Guaranteed } else { QosClass::Burstable })
    }

    /// The requests of the whole pod.
    #[must_use]
    pub fn requests(&self) -> ResourceList {
        let mut sum = self.total(|container| &container.resources.requests);
        // Without a request the limit counts as one.
        for (name, limit) in self.stated("limits") {
            sum.entry(name).or_insert(limit);
        }
        sum.extend(self.stated("requests"));
        add(&mut sum, &self.overhead);
        sum
    }

    /// The limits of the whole pod; the overhead counts only where there is a limit.
    #[must_use]
    pub fn limits(&self) -> ResourceList {
        let mut sum = self.total(|container| &container.resources.limits);
        sum.extend(self.stated("limits"));
        for (name, amount) in &mut sum {
            if let Some(overhead) = self.overhead.get(name) {
                *amount = amount.plus(*overhead);
            }
        }
        sum
    }

    /// The most memory that the containers may hold together; none while one of them has no bound.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/cm/helpers_linux.go `ResourceConfigForPod`.
    #[must_use]
    pub fn memory_bound(&self) -> Option<Quantity> {
        let bounds = |list: &ResourceList| list.get("memory").is_some_and(|own| own.nano > 0);
        let mut all = self.containers.iter().chain(&*self.init_containers);
        let is_bound =
            all.all(|own| bounds(&own.resources.limits)) || bounds(&self.stated("limits"));
        self.limits().get("memory").copied().filter(|_| is_bound)
    }

    /// The memory that the pod as a whole asks for beyond what its containers do \[bytes\].
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/qos/helpers.go `remainingPodMemReqPerContainer`.
    #[must_use]
    pub fn unshared_memory(&self) -> i64 {
        let Some(stated) = self.stated("requests").get("memory").copied() else { return 0 };
        let asked = self.total(|container| &container.resources.requests);
        (stated.value() - asked.get("memory").map_or(0, |own| own.value())).max(0)
    }

    fn total(&self, list: impl Fn(&Container) -> &ResourceList) -> ResourceList {
        let mut sum = ResourceList::new();
        for container in &*self.containers {
            add(&mut sum, list(container));
        }
        let (mut sidecars, mut greatest) = (ResourceList::new(), ResourceList::new());
        for container in &*self.init_containers {
            if container.restart_policy == Some(RestartPolicy::Always) {
                add(&mut sum, list(container));
                add(&mut sidecars, list(container));
                raise(&mut greatest, &sidecars);
            } else {
                let mut together = sidecars.clone();
                add(&mut together, list(container));
                raise(&mut greatest, &together);
            }
        }
        raise(&mut sum, &greatest);
        sum
    }
}

impl Container {
    /// The container with the limits of its pod as a whole where it has none of its own.
    ///
    /// Simplified: each container may use all of it, where upstream they share it.
    #[must_use]
    pub fn bounded_by(&self, spec: &PodSpec) -> Cow<'_, Container> {
        let stated = spec.stated("limits");
        if stated.is_empty() {
            return Cow::Borrowed(self);
        }
        let mut own = self.clone();
        for (name, limit) in stated {
            own.resources.limits.entry(name).or_insert(limit);
        }
        Cow::Owned(own)
    }
}

#[cfg(test)]
mod tests {
    use crate::api::pod_status::QosClass;
    use crate::api::{Kind, Object};
    use serde_json::json;

    #[test]
    fn what_the_pod_states_counts_instead() {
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
    fn a_class_follows_from_what_the_pod_states() {
        let class = |resources: serde_json::Value| {
            let own = json!({"limits": {"cpu": "1", "memory": "1Gi"}});
            let container = json!({"name": "a", "image": "x:1", "resources": own});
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
    fn what_containers_ask_for_is_the_request_of_a_pod_with_limits() {
        let class = |own: serde_json::Value| {
            let container = json!({"name": "a", "image": "x:1", "resources": own});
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
    fn sidecars_add_up_and_of_the_others_the_greatest_counts() {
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
        // 200 + 300 + 100 run together; the last init container runs beside the sidecar.
        assert_eq!(requests["cpu"].to_string(), "650m");
    }
}

//! Ephemeral containers and their statuses, which are stored among a pod's unmodeled fields.
//!
//! The kubelet works with an "expanded" pod, in which the ephemeral containers are appended to the regular
//! containers. This gives them a container index, so they start like any other container. An expanded pod is
//! never stored.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::json_deserializer;
use crate::api::pod::{Container, ContainerStatus, Pod, PodSpec, RestartPolicy};
use crate::api::unsimulated_fields::read_with_unknown_fields;

const STATUSES: &str = "/status/ephemeralContainerStatuses";

impl PodSpec {
    /// The items of `ephemeralContainers`.
    #[doc(hidden)]
    pub fn ephemeral_containers(&self) -> &[Value] {
        self.rest.get("ephemeralContainers").and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }

    /// Replaces `ephemeralContainers`, and applies the default `imagePullPolicy`.
    #[doc(hidden)]
    pub fn set_ephemeral_containers(&mut self, mut containers: Vec<Value>) {
        for container in containers.iter_mut().filter(|container| container.is_object()) {
            if container["imagePullPolicy"].as_str().is_none_or(str::is_empty) {
                let image = container["image"].as_str().unwrap_or_default();
                let policy = crate::api::defaulting::default_pull_policy(image);
                container["imagePullPolicy"] = policy.as_str().into();
            }
        }
        self.rest.set("ephemeralContainers", (!containers.is_empty()).then(|| containers.into()));
    }

    /// Returns `containers` without the ephemeral containers that are appended in an expanded pod.
    #[doc(hidden)]
    #[inline]
    pub fn regular_containers(&self) -> &[Container] {
        if self.containers.last().is_none_or(|last| last.restart_policy.is_none()) {
            return &self.containers;
        }
        let first = self.ephemeral_containers().first().and_then(|first| first["name"].as_str());
        let count = self.containers.iter().position(|other| Some(other.name.as_str()) == first);
        &self.containers[..count.unwrap_or(self.containers.len())]
    }

    /// Returns the spec with its ephemeral containers appended to `containers`.
    pub(crate) fn expand_ephemeral_containers(&self) -> PodSpec {
        let mut containers = self.containers.to_vec();
        let mut unmodeled =
            self.rest.get("containers").and_then(Value::as_array).cloned().unwrap_or_default();
        unmodeled.resize(containers.len(), Value::Null);
        for json in self.ephemeral_containers() {
            let (container, fields) =
                read_with_unknown_fields::<Container>(json, &mut |_| {}).unwrap_or_default();
            containers.push(Container { restart_policy: Some(RestartPolicy::Never), ..container });
            unmodeled.push(Value::Object(fields));
        }
        let mut spec = PodSpec { containers: containers.into(), ..self.clone() };
        spec.rest.set("containers", Some(unmodeled.into()));
        spec
    }
}

impl Pod {
    /// Appends the ephemeral containers and their statuses to the regular containers and statuses. Does
    /// nothing if the pod is already expanded.
    #[doc(hidden)]
    pub fn expand_ephemeral_containers(mut self: Arc<Self>) -> Arc<Pod> {
        let is_expanded = self.spec.regular_containers().len() < self.spec.containers.len();
        if is_expanded || self.spec.ephemeral_containers().is_empty() {
            return self;
        }
        let pod = Arc::make_mut(&mut self);
        pod.spec = pod.spec.expand_ephemeral_containers().into();
        let statuses = pod.ephemeral_container_statuses();
        pod.status.container_statuses.extend(statuses);
        self
    }

    /// The items of `status.ephemeralContainerStatuses`.
    #[doc(hidden)]
    pub fn ephemeral_container_statuses(&self) -> Vec<ContainerStatus> {
        let statuses = self.metadata.rest.at(STATUSES);
        statuses.and_then(|json| json_deserializer::read(json).ok()).unwrap_or_default()
    }

    /// Replaces `status.ephemeralContainerStatuses`.
    #[doc(hidden)]
    pub fn set_ephemeral_container_statuses(&mut self, statuses: &[ContainerStatus]) {
        let rest = &mut self.metadata.rest;
        let mut fields = rest.get("status").and_then(Value::as_object).cloned().unwrap_or_default();
        fields.insert("ephemeralContainerStatuses".to_owned(), json!(statuses));
        rest.set("status", Some(Value::Object(fields)));
    }
}

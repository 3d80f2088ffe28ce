//! Defaulting: sets unspecified fields to Kubernetes' defaults, so that all components read the
//! same values.
//!
//! Many defaults are applied when the `api` types are deserialized. This module sets those that depend on
//! other fields, and those missing from objects built in memory. Lists are copied only if they change, so
//! pods of one template keep sharing them.
//!
//! Defaults that the simulation does not read are added when an object is served; see `normal_form` in
//! `prova-apimachinery`.
//!
//! Source: kubernetes/kubernetes:pkg/apis/{core/v1,apps/v1,autoscaling/v2,discovery/v1}/defaults.go.

use std::sync::{Arc, LazyLock};

use serde_json::{Map, Value};

use super::deployment::{RollingUpdate, StrategyType};
use super::horizontal_pod_autoscaler::{
    HorizontalPodAutoscalerSpec, MetricSpec, MetricTarget, ResourceMetric, ScalingBehavior,
    ScalingPolicy, ScalingRules,
};
use super::pod::Probe;
use super::service::{ServicePort, ServiceType};
use super::unsimulated_fields::RawFields;
use super::well_known_constants::CPU;
use super::{
    Container, Deployment, EndpointSlice, HorizontalPodAutoscaler, IntOrString, Labels, Namespace,
    Pod, PodSpec, PodTemplateSpec, ReplicaSet, Secret, Service, Str, base64,
};

const TCP: Str = arcstr::literal!("TCP");
const NONE: Str = arcstr::literal!("None");
/// This field is dropped when session affinity is `None`.
const AFFINITY_CONFIG: &str = "sessionAffinityConfig";
/// The label that holds a namespace's name.
const METADATA_NAME: Str = arcstr::literal!("kubernetes.io/metadata.name");
/// The default CPU utilization target, in percent, of an autoscaler without metrics.
/// Source: kubernetes/kubernetes:pkg/apis/autoscaling/v2/defaults.go.
const DEFAULT_UTILIZATION: i32 = 80;

pub(super) fn apply_pod_defaults(pod: &mut Arc<Pod>) {
    if needs_defaults(&pod.spec) {
        apply_pod_spec_defaults(&mut Arc::make_mut(pod).spec);
    }
    if pod.spec.lacks_pod_only_defaults() {
        Arc::make_mut(pod).spec.apply_pod_only_defaults();
    }
}

impl PodSpec {
    fn lacks_pod_only_defaults(&self) -> bool {
        let lacks_defaults = |container: &Container| {
            let resources = &container.resources;
            resources.limits.keys().any(|name| !resources.requests.contains_key(name))
                || self.host_network && container.ports.iter().any(|port| port.host_port == 0)
        };
        self.termination_grace_period_seconds < 0
            || self.containers.iter().chain(self.init_containers.iter()).any(lacks_defaults)
    }

    /// Applies the defaults that apply to pods but not to pod templates, such as copying limits to unset
    /// requests.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_Pod`; conversion.go
    /// `Convert_v1_Pod_To_core_Pod`.
    pub(super) fn apply_pod_only_defaults(&mut self) {
        if self.termination_grace_period_seconds < 0 {
            self.termination_grace_period_seconds = 1;
        }
        let lists = [&mut self.containers, &mut self.init_containers];
        for container in lists.into_iter().filter(|list| !list.is_empty()).flat_map(Arc::make_mut) {
            for (name, limit) in &container.resources.limits {
                container.resources.requests.entry(name.clone()).or_insert(*limit);
            }
            for port in &mut container.ports {
                if self.host_network && port.host_port == 0 {
                    port.host_port = port.container_port;
                }
            }
        }
    }
}

impl PodTemplateSpec {
    /// Returns the template with the requests and host ports that its pods get by default.
    #[doc(hidden)]
    #[must_use]
    pub fn with_pod_defaults(&self) -> PodTemplateSpec {
        let mut template = self.clone();
        if template.spec.lacks_pod_only_defaults() {
            template.spec.apply_pod_only_defaults();
        }
        template
    }
}

/// The default values of pod fields that [`PodSpec`] does not model. Pods that have no other unmodeled fields
/// share this value.
static POD_DEFAULTS: LazyLock<RawFields> = LazyLock::new(|| {
    let fields = [("dnsPolicy", Value::from("ClusterFirst")), ("enableServiceLinks", true.into())];
    let fields: Map<String, Value> =
        fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
    fields.into()
});

/// Sets any fields from [`POD_DEFAULTS`] that are missing in a new pod.
pub(super) fn apply_new_pod_defaults(pod: &mut Pod) {
    if pod.spec.rest.is_empty() {
        pod.spec.rest = POD_DEFAULTS.clone();
        return;
    }
    for (name, value) in POD_DEFAULTS.fields() {
        if pod.spec.rest.get(name).is_none() {
            pod.spec.rest.set(name, Some(value.clone()));
        }
    }
}

/// Keeps the stored value of each defaulted field that an update omits.
///
/// Source: kubernetes/kubernetes:plugin/pkg/admission/priority/admission.go `admitPod`, for
/// `preemptionPolicy`.
pub(super) fn preserve_stored_pod_defaults(pod: &mut Pod, stored: &Pod) {
    let before = &stored.spec.rest;
    let defaults = POD_DEFAULTS.fields().filter(|(name, value)| before.get(name) == Some(value));
    for name in defaults.map(|(name, _)| name.as_str()).chain(["preemptionPolicy"]) {
        if let (None, Some(value)) = (pod.spec.rest.get(name), before.get(name)) {
            pod.spec.rest.set(name, Some(value.clone()));
        }
    }
}

/// Whether [`apply_pod_spec_defaults`] would change the spec.
pub(super) fn needs_defaults(spec: &PodSpec) -> bool {
    spec.scheduler_name.is_empty()
        || spec.containers.iter().chain(spec.init_containers.iter()).any(container_needs_defaults)
}

/// Applies defaults to the spec of a pod or template.
pub(super) fn apply_pod_spec_defaults(spec: &mut PodSpec) {
    if spec.scheduler_name.is_empty() {
        spec.scheduler_name = super::pod::DEFAULT_SCHEDULER;
    }
    for list in [&mut spec.containers, &mut spec.init_containers] {
        if list.iter().any(container_needs_defaults) {
            for container in Arc::make_mut(list) {
                apply_container_defaults(container);
            }
        }
    }
}

fn container_needs_defaults(container: &Container) -> bool {
    container.image_pull_policy.is_empty()
        || container.ports.iter().any(|port| port.protocol.is_empty())
        || container_probes(container).into_iter().flatten().any(probe_needs_defaults)
}

const fn container_probes(container: &Container) -> [Option<&Probe>; 3] {
    let Container { readiness_probe, liveness_probe, startup_probe, .. } = container;
    [readiness_probe.as_ref(), liveness_probe.as_ref(), startup_probe.as_ref()]
}

const fn probe_needs_defaults(probe: &Probe) -> bool {
    probe.period_seconds == 0
        || probe.timeout_seconds == 0
        || probe.success_threshold == 0
        || probe.failure_threshold == 0
}

fn apply_container_defaults(container: &mut Container) {
    if container.image_pull_policy.is_empty() {
        container.image_pull_policy = default_pull_policy(&container.image);
    }
    for port in &mut container.ports {
        if port.protocol.is_empty() {
            port.protocol = TCP;
        }
    }
    let Container { readiness_probe, liveness_probe, startup_probe, .. } = container;
    for probe in [readiness_probe, liveness_probe, startup_probe].into_iter().flatten() {
        apply_probe_defaults(probe);
    }
}

fn apply_probe_defaults(probe: &mut Probe) {
    let default = Probe::default();
    let fill = |field: &mut i32, default: i32| {
        if *field == 0 {
            *field = default;
        }
    };
    fill(&mut probe.period_seconds, default.period_seconds);
    fill(&mut probe.timeout_seconds, default.timeout_seconds);
    fill(&mut probe.success_threshold, default.success_threshold);
    fill(&mut probe.failure_threshold, default.failure_threshold);
}

/// Returns the default `imagePullPolicy`. An image tagged `:latest`, or with neither tag nor digest, may
/// change, so it is always pulled.
///
/// Source: kubernetes/kubernetes:pkg/util/parsers/parsers.go `ParseImageName`.
pub(super) fn default_pull_policy(image: &str) -> Str {
    let (name, has_digest) = image.split_once('@').map_or((image, false), |(name, _)| (name, true));
    let name = name.rsplit('/').next().unwrap_or(name);
    let tag = name.split_once(':').map(|(_, tag)| tag);
    if tag == Some("latest") || tag.is_none() && !has_digest {
        arcstr::literal!("Always")
    } else {
        arcstr::literal!("IfNotPresent")
    }
}

pub(super) fn apply_deployment_defaults(object: &mut Arc<Deployment>) {
    let strategy = &object.spec.strategy;
    if strategy.kind == StrategyType::RollingUpdate && strategy.rolling_update.is_none() {
        let strategy = &mut Arc::make_mut(object).spec.strategy;
        strategy.rolling_update = Some(RollingUpdate::default());
    }
    if needs_defaults(&object.spec.template.spec) {
        apply_pod_spec_defaults(&mut Arc::make_mut(object).spec.template.spec);
    }
}

pub(super) fn apply_replica_set_defaults(set: &mut Arc<ReplicaSet>) {
    if needs_defaults(&set.spec.template.spec) {
        apply_pod_spec_defaults(&mut Arc::make_mut(set).spec.template.spec);
    }
}

pub(super) fn apply_service_defaults(service: &mut Arc<Service>) {
    let incomplete = |port: &ServicePort| port.protocol.is_empty() || port.target_port.is_none();
    let spec = &service.spec;
    let no_affinity = spec.session_affinity.is_empty() || spec.session_affinity == NONE;
    let rest = service.metadata.rest.get("spec").and_then(Value::as_object);
    let rest = rest.filter(|rest| no_affinity && rest.contains_key(AFFINITY_CONFIG)).cloned();
    if !spec.session_affinity.is_empty() && rest.is_none() && !spec.ports.iter().any(incomplete) {
        return;
    }
    let service = Arc::make_mut(service);
    if let Some(mut rest) = rest {
        rest.remove(AFFINITY_CONFIG);
        let rest = (!rest.is_empty()).then_some(Value::Object(rest));
        service.metadata.rest.set("spec", rest);
    }
    let spec = &mut service.spec;
    if spec.session_affinity.is_empty() {
        spec.session_affinity = NONE;
    }
    let headless = spec.is_headless() || spec.kind == ServiceType::ExternalName;
    for port in &mut spec.ports {
        if port.protocol.is_empty() {
            port.protocol = TCP;
        }
        if port.target_port.is_none() && !(headless && port.port == 0) {
            port.target_port = Some(IntOrString::Int(port.port));
        }
    }
}

pub(super) fn apply_autoscaler_defaults(scaler: &mut Arc<HorizontalPodAutoscaler>) {
    let spec = &scaler.spec;
    if !spec.metrics.is_empty() && spec.behavior.is_none() {
        return;
    }
    let spec: &mut HorizontalPodAutoscalerSpec = &mut Arc::make_mut(scaler).spec;
    if spec.metrics.is_empty() {
        let target = MetricTarget {
            kind: arcstr::literal!("Utilization"),
            average_utilization: Some(DEFAULT_UTILIZATION),
            average_value: None,
        };
        let resource = Some(ResourceMetric { name: CPU, target });
        let kind = arcstr::literal!("Resource");
        spec.metrics.push(MetricSpec { kind, resource, ..MetricSpec::default() });
    }
    if let Some(behavior) = &mut spec.behavior {
        apply_scaling_defaults(behavior);
    }
}

fn apply_scaling_defaults(behavior: &mut ScalingBehavior) {
    let policy = |kind: Str, value| ScalingPolicy { kind, value, period_seconds: 15 };
    let (pods, percent) = (arcstr::literal!("Pods"), arcstr::literal!("Percent"));
    let up = vec![policy(pods, 4), policy(percent.clone(), 100)];
    let down = vec![policy(percent, 100)];
    let fill = |rules: &mut Option<ScalingRules>, policies, window: Option<i32>| {
        let rules = rules.get_or_insert_with(ScalingRules::default);
        rules.stabilization_window_seconds = rules.stabilization_window_seconds.or(window);
        if rules.select_policy.is_empty() {
            rules.select_policy = arcstr::literal!("Max");
        }
        rules.policies.get_or_insert(policies);
    };
    fill(&mut behavior.scale_up, up, Some(0));
    fill(&mut behavior.scale_down, down, None);
}

pub(super) fn apply_namespace_defaults(namespace: &mut Arc<Namespace>) {
    let meta = &namespace.metadata;
    if meta.labels.get(&METADATA_NAME) != Some(&meta.name) {
        let meta = &mut Arc::make_mut(namespace).metadata;
        meta.labels = meta.labels.with(METADATA_NAME, meta.name.clone());
    }
}

pub(super) fn apply_secret_defaults(secret: &mut Arc<Secret>) {
    // The `base64` command wraps lines, and decoders ignore the line breaks.
    let has_whitespace = |text: &Str| text.contains(char::is_whitespace);
    let wrapped = secret.data.iter().any(|(_, value)| has_whitespace(value));
    if !secret.kind.is_empty() && secret.string_data.is_empty() && !wrapped {
        return;
    }
    let secret = Arc::make_mut(secret);
    if wrapped {
        let clean = |text: &Str| text.split_whitespace().collect::<String>();
        secret.data = secret.data.iter().map(|(key, value)| (key.clone(), clean(value))).collect();
    }
    if secret.kind.is_empty() {
        secret.kind = arcstr::literal!("Opaque");
    }
    let plain = std::mem::take(&mut secret.string_data);
    for (key, value) in plain.iter() {
        secret.data = secret.data.with(key.clone(), base64::encode(value.as_bytes()));
    }
    secret.string_data = Labels::default();
}

pub(super) fn apply_endpoint_slice_defaults(slice: &mut Arc<EndpointSlice>) {
    if slice.ports.iter().any(|port| port.protocol.is_empty()) {
        for port in &mut Arc::make_mut(slice).ports {
            if port.protocol.is_empty() {
                port.protocol = TCP;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn json_with_defaults(kind: Kind, json: serde_json::Value) -> serde_json::Value {
        let mut object = Object::from_json(kind, json).expect("an object");
        object.complete();
        object.to_json()
    }

    #[test]
    fn container_gets_defaults() {
        let json = json_with_defaults(
            Kind::Pod,
            json!({"spec": {"containers": [{
                "name": "c", "image": "nginx:1.27",
                "ports": [{"containerPort": 80}],
                "resources": {"limits": {"cpu": "1"}},
                "readinessProbe": {"periodSeconds": 0},
            }]}}),
        );
        let container = &json["spec"]["containers"][0];
        assert_eq!(container["imagePullPolicy"], "IfNotPresent");
        assert_eq!(container["ports"][0]["protocol"], "TCP");
        assert_eq!(container["resources"]["requests"]["cpu"], "1");
        assert_eq!(container["readinessProbe"]["periodSeconds"], 10);
    }

    #[test]
    fn already_defaulted_object_is_not_copied() {
        let mut object: Object = Pod::default().into();
        object.complete();
        let before = object.clone();
        object.complete();
        assert!(object.same(&before));
    }

    #[test]
    fn latest_and_untagged_images_default_to_pull_always() {
        let check = |image, policy: &str| assert_eq!(default_pull_policy(image), policy, "{image}");
        check("nginx", "Always");
        check("nginx:latest", "Always");
        check("registry:5000/nginx", "Always");
        check("registry:5000/nginx:1.27", "IfNotPresent");
        check("nginx@sha256:abc", "IfNotPresent");
        check("registry:5000/nginx@sha256:abc", "IfNotPresent");
        check("nginx:latest@sha256:abc", "Always");
        check("nginx:1.27@sha256:abc", "IfNotPresent");
    }

    #[test]
    fn deployment_service_and_autoscaler_get_defaults() {
        let json = json_with_defaults(Kind::Deployment, json!({"spec": {}}));
        assert_eq!(json["spec"]["replicas"], 1);
        assert_eq!(json["spec"]["strategy"]["rollingUpdate"]["maxSurge"], "25%");
        let json = json_with_defaults(Kind::Service, json!({"spec": {"ports": [{"port": 80}]}}));
        assert_eq!(json["spec"]["ports"][0]["targetPort"], 80);
        assert_eq!(json["spec"]["sessionAffinity"], "None");
        let json = json_with_defaults(
            Kind::HorizontalPodAutoscaler,
            json!({"spec": {"maxReplicas": 3, "behavior": {"scaleUp": {}}}}),
        );
        assert_eq!(json["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"], 80);
        assert_eq!(json["spec"]["behavior"]["scaleUp"]["policies"][0]["value"], 4);
        assert_eq!(json["spec"]["behavior"]["scaleDown"]["policies"][0]["type"], "Percent");
    }
}

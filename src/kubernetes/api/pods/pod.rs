//! The Pod, container and pod template types.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::kernel::Shared;

use crate::api::conditions::Condition;
use crate::api::defaulting;
use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::{Describe, status_with_conditions};
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::Labels;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::pod_env::{EnvFromSource, EnvVar};
use crate::api::pod_probes::Lifecycle;
pub use crate::api::pod_probes::Probe;
pub use crate::api::pod_scheduling::{
    Affinity, NodeAffinity, NodeSelector, NodeSelectorTerm, PodSchedulingGate,
    PreferredSchedulingTerm, Toleration, TopologySpreadConstraint,
};
pub use crate::api::pod_status::{
    ContainerState, ContainerStateRunning, ContainerStateTerminated, ContainerStateWaiting,
    ContainerStatus, PodPhase, PodStatus, QosClass,
};
use crate::api::pod_volumes::{Volume, VolumeMount};
use crate::api::printer_columns::Column;
use crate::api::quantity::ResourceList;
use crate::api::unsimulated_fields::RawFields;
use crate::api::validation::{self, FieldError};

/// A group of containers that are scheduled together and share an IP address.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Pod {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state, shared between versions of the pod while it is unchanged.
    pub spec: Shared<PodSpec>,
    /// The observed state.
    pub status: PodStatus,
}

/// The template from which a controller creates pods.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodTemplateSpec {
    /// Labels and annotations of the pods.
    pub metadata: TemplateMeta,
    /// The pods' spec.
    pub spec: Shared<PodSpec>,
}

/// The metadata of a template.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TemplateMeta {
    /// Labels of the pods.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// Annotations of the pods.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub annotations: Labels,
}

/// When the kubelet restarts a container.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum RestartPolicy {
    /// Restart after every exit.
    #[default]
    Always,
    /// Restart after a nonzero exit code.
    OnFailure,
    /// Never restart.
    Never,
}

/// The desired state of a pod. Pods created from the same template share most of this data in memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodSpec {
    /// Containers that run in order before `containers`. Sidecars (`restartPolicy: Always`) keep running.
    #[serde(skip_serializing_if = "is_empty_list")]
    pub init_containers: Arc<[Container]>,
    /// The application containers.
    pub containers: Arc<[Container]>,
    /// When containers are restarted.
    pub restart_policy: RestartPolicy,
    /// Seconds between SIGTERM and SIGKILL. Default: 30.
    pub termination_grace_period_seconds: i64,
    /// The maximum lifetime of the pod in seconds. Unset means no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub active_deadline_seconds: Option<i64>,
    /// Labels the node must have.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub node_selector: Labels,
    /// The assigned node. Empty until the scheduler binds the pod.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub node_name: Str,
    /// Node affinity, pod affinity and pod anti-affinity.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub affinity: Option<Arc<Affinity>>,
    /// The taints that the pod tolerates.
    #[serde(skip_serializing_if = "is_empty_list")]
    pub tolerations: Arc<[Toleration]>,
    /// Constraints on how pods are spread across zones or hosts.
    #[serde(skip_serializing_if = "is_empty_list")]
    pub topology_spread_constraints: Arc<[TopologySpreadConstraint]>,
    /// The scheduler responsible for the pod.
    pub scheduler_name: Str,
    /// The scheduling priority. Higher is more important.
    pub priority: i32,
    /// The PriorityClass that determines `priority`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub priority_class_name: Str,
    /// Whether the pod uses the host's network namespace.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub host_network: bool,
    /// The resource overhead of the pod sandbox.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub overhead: ResourceList,
    /// The volumes that containers can mount.
    #[serde(skip_serializing_if = "is_empty_list")]
    pub volumes: Arc<[Volume]>,
    /// The ServiceAccount that the pod runs as. If unspecified, it stays empty until admission sets the
    /// default.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub service_account_name: Str,
    /// Gates that must be removed before the pod is scheduled.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub scheduling_gates: Vec<PodSchedulingGate>,
    /// The fields that this type does not model; see [`crate::api::Object::to_json`].
    #[serde(skip)]
    pub rest: RawFields,
}

/// The default value of `terminationGracePeriodSeconds`, in seconds.
/// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go.
pub const TERMINATION_GRACE_PERIOD_SECONDS: i64 = 30;

/// Default `schedulerName`.
pub const DEFAULT_SCHEDULER: Str = arcstr::literal!("default-scheduler");

impl Default for PodSpec {
    fn default() -> Self {
        PodSpec {
            init_containers: Arc::default(),
            containers: Arc::default(),
            restart_policy: RestartPolicy::default(),
            termination_grace_period_seconds: TERMINATION_GRACE_PERIOD_SECONDS,
            active_deadline_seconds: None,
            node_selector: Labels::default(),
            node_name: Str::new(),
            affinity: None,
            tolerations: Arc::default(),
            topology_spread_constraints: Arc::default(),
            scheduler_name: DEFAULT_SCHEDULER,
            priority: 0,
            priority_class_name: Str::new(),
            host_network: false,
            overhead: ResourceList::new(),
            volumes: Arc::default(),
            service_account_name: Str::new(),
            scheduling_gates: Vec::new(),
            rest: RawFields::default(),
        }
    }
}

impl PodSpec {
    /// Computes the QoS class from requests and limits.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/helper/qos/qos.go.
    pub fn qos_class(&self) -> QosClass {
        if let Some(class) = self.pod_level_qos_class() {
            return class;
        }
        let mut guaranteed = true;
        let mut has_resources = false;
        for container in self.regular_containers().iter().chain(self.init_containers.iter()) {
            let resources = &container.resources;
            for name in ["cpu", "memory"] {
                let request = resources.requests.get(name).filter(|amount| amount.nano > 0);
                let limit = resources.limits.get(name).filter(|amount| amount.nano > 0);
                has_resources |= request.is_some() || limit.is_some();
                guaranteed &=
                    limit.is_some() && request.is_none_or(|request| Some(request) == limit);
            }
        }
        match (has_resources, guaranteed) {
            (false, _) => QosClass::BestEffort,
            (true, true) => QosClass::Guaranteed,
            (true, false) => QosClass::Burstable,
        }
    }
}

/// One container of a pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Container {
    /// The container name, unique within the pod.
    pub name: Str,
    /// The container image.
    pub image: Str,
    /// `Always`, `IfNotPresent` or `Never`. The default depends on the tag; `:latest` is always pulled.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub image_pull_policy: Str,
    /// Overrides the image's entrypoint.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<Str>,
    /// The arguments of the entrypoint.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub args: Vec<Str>,
    /// The ports that the container exposes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<ContainerPort>,
    /// Sources of environment variables. `env` takes precedence.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub env_from: Vec<EnvFromSource>,
    /// Individual environment variables.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub env: Vec<EnvVar>,
    /// The resource requests and limits.
    pub resources: ResourceRequirements,
    /// The volumes to mount in the container.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub volume_mounts: Vec<VolumeMount>,
    /// Checks whether the container can serve requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub readiness_probe: Option<Probe>,
    /// Checks whether the container must be restarted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub liveness_probe: Option<Probe>,
    /// Checks whether the container has started. Other probes wait until it succeeds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub startup_probe: Option<Probe>,
    /// The `postStart` and `preStop` hooks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lifecycle: Option<Arc<Lifecycle>>,
    /// `Always` on an init container makes it a sidecar.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restart_policy: Option<RestartPolicy>,
}

/// A port of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerPort {
    /// The port name, which Services can refer to.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// The port number.
    pub container_port: i32,
    /// The port to expose on the node, or 0 for none.
    #[serde(skip_serializing_if = "is_zero_port")]
    pub host_port: i32,
    /// The node address to bind the host port to. Empty means all addresses.
    #[serde(rename = "hostIP", skip_serializing_if = "Str::is_empty")]
    pub host_ip: Str,
    /// `TCP`, `UDP` or `SCTP`; empty means TCP.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub protocol: Str,
}

/// The resource requests and limits of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceRequirements {
    /// The resources that the scheduler reserves.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub requests: ResourceList,
    /// The maximum resources that the container may use.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub limits: ResourceList,
}

fn is_empty_list<T>(list: &Arc<[T]>) -> bool {
    list.is_empty()
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero_port(port: &i32) -> bool {
    *port == 0
}

impl PodSpec {
    /// Resolves a Service's target port on this pod. Returns `None` if no application or sidecar container
    /// has a port with that name and protocol.
    ///
    /// Source: kubernetes/endpointslice:utils.go `findPort`.
    pub fn resolve_port(&self, target: &IntOrString, protocol: &str) -> Option<i32> {
        let name = match target {
            IntOrString::Int(number) => return Some(*number),
            IntOrString::String(name) => name,
        };
        let is_sidecar =
            |container: &&Container| container.restart_policy == Some(RestartPolicy::Always);
        let running = self.containers.iter().chain(self.init_containers.iter().filter(is_sidecar));
        let expected = if protocol.is_empty() { "TCP" } else { protocol };
        let has_protocol = |port: &&ContainerPort| match port.protocol.as_str() {
            "" => expected == "TCP",
            protocol => expected == protocol,
        };
        let mut ports = running.flat_map(|container| &container.ports).filter(has_protocol);
        ports.find(|port| port.name == *name).map(|port| port.container_port)
    }
}

impl Describe for Pod {
    const FACTS: KindMetadata =
        facts!(Pod, "pods", ["po"], "v1", NAMESPACED, "pods", COUNTED, Simulated);
    const TYPICAL_SIZE: usize = 2_400;
    const COLUMNS: &'static [Column<Self>] = crate::api::pods::pod_columns::COLUMNS;
    status_with_conditions!();

    fn pod_spec(&self) -> Option<(&'static [&'static str], &PodSpec)> {
        Some((&["spec"], &self.spec))
    }

    fn pod_spec_mut(&mut self) -> Option<&mut PodSpec> {
        Some(&mut self.spec)
    }

    fn prepare_for_create(&mut self) {
        defaulting::apply_new_pod_defaults(self);
        let qos_class = Some(self.spec.qos_class());
        self.status = PodStatus { qos_class, ..PodStatus::default() };
        if !self.spec.scheduling_gates.is_empty() {
            // Source: kubernetes/kubernetes:pkg/registry/core/pod/strategy.go,
            // `applySchedulingGatedCondition`.
            let message =
                arcstr::literal!("Scheduling is blocked due to non-empty scheduling gates");
            let reason = arcstr::literal!("SchedulingGated");
            let gated = Condition::new(
                crate::api::well_known_constants::POD_SCHEDULED,
                false,
                reason,
                message,
            );
            self.status.conditions.0.push(gated);
        }
    }

    fn prepare_for_update(&mut self, stored: &Self) {
        defaulting::preserve_stored_pod_defaults(self, stored);
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }

    fn complete(this: &mut Arc<Self>) {
        defaulting::apply_pod_defaults(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::pods::pod::check_pod(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        validation::pods::pod_update::check_update(self, stored, errors);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn qos_class_follows_from_requests_and_limits() {
        let check = |requests: &[(&str, &str)], limits: &[(&str, &str)], want: QosClass| {
            let list = |pairs: &[(&str, &str)]| {
                pairs
                    .iter()
                    .map(|(name, amount)| (Str::from(*name), amount.parse().expect("an amount")))
                    .collect()
            };
            let mut container = Container::default();
            container.resources.requests = list(requests);
            container.resources.limits = list(limits);
            let spec = PodSpec { containers: vec![container].into(), ..PodSpec::default() };
            assert_eq!(spec.qos_class(), want);
        };
        let both = [("cpu", "1"), ("memory", "1Gi")];
        check(&[], &[], QosClass::BestEffort);
        check(&both, &both, QosClass::Guaranteed);
        check(&[], &both, QosClass::Guaranteed);
        check(&[("cpu", "1")], &[], QosClass::Burstable);
        check(&[("cpu", "1")], &both[..1], QosClass::Burstable);
        check(&[("cpu", "500m"), ("memory", "1Gi")], &both, QosClass::Burstable);
    }

    #[test]
    fn named_port_resolves_by_name_and_protocol() {
        let spec: PodSpec = serde_json::from_value(serde_json::json!({
            "containers": [{"name": "a", "ports": [
                {"name": "dns", "containerPort": 53, "protocol": "UDP"},
                {"name": "web", "containerPort": 80},
            ]}],
            "initContainers": [
                {"name": "b", "ports": [{"name": "once", "containerPort": 1}]},
                {"name": "c", "restartPolicy": "Always", "ports": [
                    {"name": "proxy", "containerPort": 15001},
                ]},
            ],
        }))
        .expect("a pod's spec");
        for (name, protocol, port) in [
            ("dns", "TCP", None),
            ("dns", "UDP", Some(53)),
            ("web", "TCP", Some(80)),
            ("web", "", Some(80)),
            ("proxy", "TCP", Some(15001)),
            ("once", "TCP", None),
        ] {
            let target = IntOrString::String(name.into());
            assert_eq!(spec.resolve_port(&target, protocol), port, "{name} {protocol}");
        }
    }
}

//! Pods, their containers, and the template that pods are made from.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::kernel::Shared;

use crate::api::conditions::Condition;
use crate::api::defaulting;
use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::{Describe, status_with_conditions};
use crate::api::kind_metadata::{Facts, facts};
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
use crate::api::unsimulated_fields::Rest;
use crate::api::validation::{self, FieldError};

/// Containers that are placed together, share an address, and end together.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Pod {
    /// Name, identity, owners.
    pub metadata: ObjectMeta,
    /// What is wanted; shared by all versions of the pod that have it in common.
    pub spec: Shared<PodSpec>,
    /// What was last reported.
    pub status: PodStatus,
}

/// What a controller stamps pods from.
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

/// When the kubelet starts a container again.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum RestartPolicy {
    /// Whenever it ends.
    #[default]
    Always,
    /// When it ends with a code other than 0.
    OnFailure,
    /// Never.
    Never,
}

/// The wanted state of a pod. The parts that all pods of a template share are shared in memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodSpec {
    /// Run one after the other before `containers`; those with `restartPolicy: Always` stay
    /// (sidecars).
    #[serde(skip_serializing_if = "is_empty_list")]
    pub init_containers: Arc<[Container]>,
    /// Run together.
    pub containers: Arc<[Container]>,
    /// When containers are started again.
    pub restart_policy: RestartPolicy,
    /// Time between SIGTERM and SIGKILL \[s\]. Default: 30.
    pub termination_grace_period_seconds: i64,
    /// Longest life of the pod \[s\]; none when unset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub active_deadline_seconds: Option<i64>,
    /// Labels the node must have.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub node_selector: Labels,
    /// The node; empty until the scheduler binds the pod.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub node_name: Str,
    /// Further rules about nodes and neighbours.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub affinity: Option<Arc<Affinity>>,
    /// Taints the pod puts up with.
    #[serde(skip_serializing_if = "is_empty_list")]
    pub tolerations: Arc<[Toleration]>,
    /// How evenly pods lie over zones or hosts.
    #[serde(skip_serializing_if = "is_empty_list")]
    pub topology_spread_constraints: Arc<[TopologySpreadConstraint]>,
    /// Which scheduler places it.
    pub scheduler_name: Str,
    /// Higher is more important.
    pub priority: i32,
    /// Where `priority` comes from.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub priority_class_name: Str,
    /// Whether the pod uses the node's own address and ports.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub host_network: bool,
    /// What the sandbox itself needs.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub overhead: ResourceList,
    /// What containers may mount.
    #[serde(skip_serializing_if = "is_empty_list")]
    pub volumes: Arc<[Volume]>,
    /// As whom its programs call the API server; empty until admission names one.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub service_account_name: Str,
    /// What must be taken away by somebody before the scheduler looks at the pod.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub scheduling_gates: Vec<PodSchedulingGate>,
    /// What has no place here; see [`crate::api::Object::to_json`].
    #[serde(skip)]
    pub rest: Rest,
}

/// Default `terminationGracePeriodSeconds` \[s\].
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
            rest: Rest::default(),
        }
    }
}

impl PodSpec {
    /// The quality-of-service class that follows from requests and limits.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/helper/qos/qos.go.
    #[must_use]
    pub fn qos_class(&self) -> QosClass {
        if let Some(stated) = self.stated_qos_class() {
            return stated;
        }
        let mut guaranteed = true;
        let mut asks = false;
        for container in self.containers.iter().chain(self.init_containers.iter()) {
            let resources = &container.resources;
            for name in ["cpu", "memory"] {
                let request = resources.requests.get(name).filter(|amount| amount.nano > 0);
                let limit = resources.limits.get(name).filter(|amount| amount.nano > 0);
                asks |= request.is_some() || limit.is_some();
                guaranteed &=
                    limit.is_some() && request.is_none_or(|request| Some(request) == limit);
            }
        }
        match (asks, guaranteed) {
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
    /// Unique in the pod.
    pub name: Str,
    /// What runs.
    pub image: Str,
    /// `Always`, `IfNotPresent` or `Never`; empty: by the tag (`:latest` is always pulled).
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub image_pull_policy: Str,
    /// What is run in place of the image's own program.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<Str>,
    /// Its arguments.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub args: Vec<Str>,
    /// Ports that it listens on.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<ContainerPort>,
    /// Environment variables, many at once; `env` has the last word.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub env_from: Vec<EnvFromSource>,
    /// Environment variables, one by one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub env: Vec<EnvVar>,
    /// What it asks for and may use at most.
    pub resources: ResourceRequirements,
    /// Which volumes it sees, and where.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub volume_mounts: Vec<VolumeMount>,
    /// Whether it can take requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub readiness_probe: Option<Probe>,
    /// Whether it must be started again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub liveness_probe: Option<Probe>,
    /// Whether it has finished starting; holds the other two back until then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub startup_probe: Option<Probe>,
    /// What is done after its start and before its end.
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
    /// A name that Services may use.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub name: Str,
    /// The number.
    pub container_port: i32,
    /// The same port on the node; 0 for none.
    #[serde(skip_serializing_if = "is_zero_port")]
    pub host_port: i32,
    /// On which of the node's addresses; empty means all of them.
    #[serde(rename = "hostIP", skip_serializing_if = "Str::is_empty")]
    pub host_ip: Str,
    /// `TCP`, `UDP` or `SCTP`; empty means TCP.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub protocol: Str,
}

/// What a container asks for and may use.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceRequirements {
    /// Set aside by the scheduler.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub requests: ResourceList,
    /// The most it may use.
    #[serde(skip_serializing_if = "ResourceList::is_empty")]
    pub limits: ResourceList,
}

fn is_empty_list<T>(list: &Arc<[T]>) -> bool {
    list.is_empty()
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands a reference")]
fn is_zero_port(port: &i32) -> bool {
    *port == 0
}

impl PodSpec {
    /// The port number that `target` of a Service means on this pod; none when no container that goes on
    /// running has a port of that name for `protocol`.
    ///
    /// Source: kubernetes/endpointslice:utils.go `findPort`.
    #[must_use]
    pub fn resolve_port(&self, target: &IntOrString, protocol: &str) -> Option<i32> {
        let name = match target {
            IntOrString::Int(number) => return Some(*number),
            IntOrString::String(name) => name,
        };
        let is_sidecar = |own: &&Container| own.restart_policy == Some(RestartPolicy::Always);
        let lasting = self.containers.iter().chain(self.init_containers.iter().filter(is_sidecar));
        let wanted = if protocol.is_empty() { "TCP" } else { protocol };
        let speaks = |own: &&ContainerPort| match own.protocol.as_str() {
            "" => wanted == "TCP",
            protocol => wanted == protocol,
        };
        let mut meant = lasting.flat_map(|own| &own.ports).filter(speaks);
        meant.find(|port| port.name == *name).map(|port| port.container_port)
    }
}

impl Describe for Pod {
    const FACTS: Facts = facts!(Pod, "pods", ["po"], "v1", NAMESPACED, "pods", COUNTED, Simulated);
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
        defaulting::new_pod(self);
        let qos_class = Some(self.spec.qos_class());
        self.status = PodStatus { qos_class, ..PodStatus::default() };
        if !self.spec.scheduling_gates.is_empty() {
            // Source: kubernetes/kubernetes:pkg/registry/core/pod/strategy.go,
            // `applySchedulingGatedCondition`.
            let why = arcstr::literal!("Scheduling is blocked due to non-empty scheduling gates");
            let reason = arcstr::literal!("SchedulingGated");
            let gated =
                Condition::new(crate::api::well_known_constants::POD_SCHEDULED, false, reason, why);
            self.status.conditions.0.push(gated);
        }
    }

    fn prepare_for_update(&mut self, stored: &Self) {
        defaulting::updated_pod(self, stored);
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }

    fn complete(this: &mut Arc<Self>) {
        defaulting::pod(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::pod::check(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        validation::pod_update::check_update(self, stored, errors);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_quality_of_service_follows_from_requests_and_limits() {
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
    fn a_service_finds_a_port_by_its_name_and_protocol() {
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

//! Nodes: the machines that pods run on.

use std::sync::Arc;

use crate::kernel::OrderedSet;

use serde::{Deserialize, Serialize};

use crate::api::conditions::{ConditionStatus, Conditions};
use crate::api::kind_behavior::{Describe, status_with_conditions};
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::meta::{ObjectMeta, Str, Time};
use crate::api::printer_columns::{self, Column};
use crate::api::quantity::ResourceList;
use crate::api::validation::{self, FieldError};
use crate::api::well_known_constants;

/// A machine that a kubelet has registered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Node {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: NodeSpec,
    /// The status reported by the kubelet and the node lifecycle controller.
    pub status: NodeStatus,
}

/// The desired state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeSpec {
    /// The IP range for the node's pods.
    #[serde(rename = "podCIDR", skip_serializing_if = "Str::is_empty")]
    pub pod_cidr: Str,
    /// Whether the node is cordoned.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unschedulable: bool,
    /// The node's taints.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub taints: Vec<Taint>,
}

/// The effect of a taint on pods that do not tolerate it.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum TaintEffect {
    /// Pods are not scheduled on the node.
    #[default]
    NoSchedule,
    /// The scheduler avoids the node if possible.
    PreferNoSchedule,
    /// Pods are not scheduled on the node, and running pods are evicted.
    NoExecute,
}

impl TaintEffect {
    /// Returns the effect's name in the API.
    pub const fn name(self) -> &'static str {
        match self {
            TaintEffect::NoSchedule => "NoSchedule",
            TaintEffect::PreferNoSchedule => "PreferNoSchedule",
            TaintEffect::NoExecute => "NoExecute",
        }
    }
}

/// A node taint, which repels pods that do not tolerate it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Taint {
    /// The taint key.
    pub key: Str,
    /// The taint value, which may be empty.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub value: Str,
    /// The effect on pods that do not tolerate the taint.
    pub effect: TaintEffect,
    /// The time when a `NoExecute` taint was added.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_added: Option<Time>,
}

/// The observed state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeStatus {
    /// The node's total resources.
    pub capacity: ResourceList,
    /// The resources available to pods.
    pub allocatable: ResourceList,
    /// The `Ready`, `MemoryPressure`, `DiskPressure` and `PIDPressure` conditions.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
    /// The node's addresses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<NodeAddress>,
    /// The images present on the node.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub images: Vec<ContainerImage>,
    /// The node's software versions.
    pub node_info: NodeSystemInfo,
    /// The features that the kubelet declares, sorted.
    #[serde(skip_serializing_if = "<[Str]>::is_empty")]
    pub declared_features: std::sync::Arc<[Str]>,
}

/// One address of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeAddress {
    /// The type of the address, such as `InternalIP` or `Hostname`.
    #[serde(rename = "type")]
    pub kind: Str,
    /// The IP address or hostname.
    pub address: Str,
}

/// An image on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerImage {
    /// The names of the image.
    pub names: Vec<Str>,
    /// The size of the image in bytes.
    pub size_bytes: i64,
}

/// The software versions of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeSystemInfo {
    /// The kubelet version, such as `v1.37.0`.
    pub kubelet_version: Str,
    /// The runtime version, such as `containerd://2.0.0`.
    pub container_runtime_version: Str,
}

impl Describe for Node {
    const FACTS: KindMetadata =
        facts!(Node, "nodes", ["no"], "v1", CLUSTER, "minions", UNCOUNTED, Simulated);
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Status", format_status),
        Column::new("Roles", format_roles),
        Column::AGE,
        Column::new("Version", |node, _| node.status.node_info.kubelet_version.to_string()),
        Column::wide("Internal-IP", |node, _| first_address(node, "InternalIP")),
        Column::wide("External-IP", |node, _| first_address(node, "ExternalIP")),
        Column::wide("OS-Image", |node, _| text_or_unknown(node.node_info_field("osImage"))),
        Column::wide("Kernel-Version", |node, _| {
            let (kernel, machine) = (
                text_or_unknown(node.node_info_field("kernelVersion")),
                node.node_info_field("architecture"),
            );
            if machine.is_empty() { kernel } else { format!("{kernel} ({machine})") }
        }),
        Column::wide("Container-Runtime", |node, _| {
            text_or_unknown(&node.status.node_info.container_runtime_version)
        }),
    ];
    const TYPICAL_SIZE: usize = 3_000;
    // The status is kept on create, because a kubelet registers its node with a status.
    status_with_conditions!();

    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_NodeStatus`.
    fn complete(this: &mut Arc<Self>) {
        if this.status.allocatable.is_empty() && !this.status.capacity.is_empty() {
            let status = &mut Arc::make_mut(this).status;
            status.allocatable = status.capacity.clone();
        }
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::pods::pod::check_taints(&self.spec.taints, errors);
        for (field, list) in
            [("capacity", &self.status.capacity), ("allocatable", &self.status.allocatable)]
        {
            for (name, amount) in list.iter().filter(|(_, amount)| amount.nano < 0) {
                let detail = "must be greater than or equal to 0";
                let path = format!("status.{field}.{name}");
                errors.push(FieldError::invalid_text(path, &amount.to_string(), detail));
            }
        }
        let range = &self.spec.pod_cidr;
        if !range.is_empty() {
            validation::networking::network_policy::check_cidr(range, "spec.podCIDRs[0]", errors);
        }
        let cidrs = self.metadata.rest.at("/spec/podCIDRs").filter(|cidrs| cidrs.get(1).is_some());
        if let Some(cidrs) = cidrs {
            let [first, second] = [0, 1].map(|index| cidrs[index].as_str().unwrap_or_default());
            validation::networking::network_policy::check_cidr(second, "spec.podCIDRs[1]", errors);
            if first.contains(':') == second.contains(':') || cidrs.get(2).is_some() {
                let detail = "may specify no more than one CIDR for each IP family";
                errors.push(FieldError::invalid_json("spec.podCIDRs", cidrs, detail));
            }
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateNodeUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        let addresses = &self.status.addresses;
        for (index, address) in addresses.iter().enumerate() {
            if addresses[..index].contains(address) {
                let json = serde_json::to_string(address).unwrap_or_default();
                let path = format!("status.addresses[{index}]");
                errors.push(FieldError { value: json, ..FieldError::duplicate(path, "") });
            }
        }
        let (new, old) = (&self.spec.pod_cidr, &stored.spec.pod_cidr);
        if !old.is_empty() && new != old {
            let detail = "node updates may not change podCIDR except from \"\" to valid";
            errors.push(FieldError::forbidden("spec.podCIDRs", detail));
        }
        let [new, old] = [self, stored].map(|node| node.metadata.rest.at("/spec/providerID"));
        if old.is_some() && new != old {
            let detail = "node updates may not change providerID except from \"\" to valid";
            errors.push(FieldError::forbidden("spec.providerID", detail));
        }
    }
}

/// Formats the STATUS column, for example `Ready` or `NotReady,SchedulingDisabled`.
fn format_status(node: &Node, _: Time) -> String {
    let ready = node.status.conditions.get(well_known_constants::READY.as_str());
    let state = match ready.map(|ready| ready.status) {
        Some(ConditionStatus::True) => "Ready",
        Some(ConditionStatus::False | ConditionStatus::Unknown) => "NotReady",
        None => "Unknown",
    };
    let cordoned = if node.spec.unschedulable { ",SchedulingDisabled" } else { "" };
    format!("{state}{cordoned}")
}

/// Lists the roles from the labels `node-role.kubernetes.io/<role>` and `kubernetes.io/role`.
///
/// Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go `findNodeRoles`.
fn format_roles(node: &Node, _: Time) -> String {
    let roles = node.metadata.labels.iter().filter_map(|(key, value)| {
        let legacy = (key == "kubernetes.io/role").then_some(value.as_str());
        key.strip_prefix("node-role.kubernetes.io/").or(legacy)
    });
    let roles: OrderedSet<&str> = roles.filter(|role| !role.is_empty()).collect();
    printer_columns::or_none(&roles.into_iter().collect::<Vec<_>>().join(","))
}

impl Node {
    /// Returns an unsimulated field of `status.nodeInfo`.
    fn node_info_field(&self, field: &str) -> &str {
        let value = self.metadata.rest.at("/status/nodeInfo").and_then(|info| info.get(field));
        value.and_then(serde_json::Value::as_str).unwrap_or_default()
    }
}

fn first_address(node: &Node, kind: &str) -> String {
    let entry = node.status.addresses.iter().find(|entry| entry.kind == kind);
    printer_columns::or_none(entry.map_or("", |entry| entry.address.as_str()))
}

fn text_or_unknown(text: &str) -> String {
    (if text.is_empty() { "<unknown>" } else { text }).to_owned()
}

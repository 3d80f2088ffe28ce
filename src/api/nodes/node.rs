//! Nodes: the machines that pods run on.

use crate::kernel::OrderedSet;

use serde::{Deserialize, Serialize};

use crate::api::conditions::{ConditionStatus, Conditions};
use crate::api::kind_behavior::{Describe, status_with_conditions};
use crate::api::kind_metadata::{Facts, facts};
use crate::api::meta::{ObjectMeta, Str, Time};
use crate::api::printer_columns::{self, Column};
use crate::api::quantity::ResourceList;
use crate::api::validation::{self, FieldError};
use crate::api::well_known_constants;

/// A machine that a kubelet has registered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Node {
    /// Name, labels.
    pub metadata: ObjectMeta,
    /// What is wanted.
    pub spec: NodeSpec,
    /// What the kubelet (and the node lifecycle controller) reported.
    pub status: NodeStatus,
}

/// The wanted state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeSpec {
    /// Addresses for its pods.
    #[serde(rename = "podCIDR", skip_serializing_if = "Str::is_empty")]
    pub pod_cidr: Str,
    /// Whether new pods are kept away (cordon).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unschedulable: bool,
    /// What keeps pods away that do not tolerate it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub taints: Vec<Taint>,
}

/// What a taint does to pods that do not tolerate it.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub enum TaintEffect {
    /// They are not placed here.
    #[default]
    NoSchedule,
    /// They are placed here only when nothing else is good.
    PreferNoSchedule,
    /// They are not placed here, and those that run here are evicted.
    NoExecute,
}

impl TaintEffect {
    /// As it is written.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            TaintEffect::NoSchedule => "NoSchedule",
            TaintEffect::PreferNoSchedule => "PreferNoSchedule",
            TaintEffect::NoExecute => "NoExecute",
        }
    }
}

/// A mark on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Taint {
    /// Name.
    pub key: Str,
    /// Value, often empty.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub value: Str,
    /// What it does.
    pub effect: TaintEffect,
    /// Since when (NoExecute taints).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_added: Option<Time>,
}

/// What is known of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeStatus {
    /// What the machine has.
    pub capacity: ResourceList,
    /// What pods may use of it.
    pub allocatable: ResourceList,
    /// Ready, MemoryPressure, DiskPressure, PIDPressure.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
    /// Addresses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<NodeAddress>,
    /// Images that need not be pulled.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub images: Vec<ContainerImage>,
    /// Versions of what runs there.
    pub node_info: NodeSystemInfo,
    /// Young features that its kubelet has, sorted.
    #[serde(skip_serializing_if = "<[Str]>::is_empty")]
    pub declared_features: std::sync::Arc<[Str]>,
}

/// One address of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeAddress {
    /// `InternalIP`, `Hostname`, …
    #[serde(rename = "type")]
    pub kind: Str,
    /// The address.
    pub address: Str,
}

/// An image on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerImage {
    /// Its names.
    pub names: Vec<Str>,
    /// Bytes.
    pub size_bytes: i64,
}

/// Versions of what runs on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeSystemInfo {
    /// `v1.37.0`
    pub kubelet_version: Str,
    /// `containerd://2.0.0`
    pub container_runtime_version: Str,
}

impl Describe for Node {
    const FACTS: Facts =
        facts!(Node, "nodes", ["no"], "v1", CLUSTER, "minions", UNCOUNTED, Simulated);
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Status", status),
        Column::new("Roles", roles),
        Column::AGE,
        Column::new("Version", |it, _| it.status.node_info.kubelet_version.to_string()),
        Column::wide("Internal-IP", |it, _| address(it, "InternalIP")),
        Column::wide("External-IP", |it, _| address(it, "ExternalIP")),
        Column::wide("OS-Image", |it, _| or_unknown(it.info("osImage"))),
        Column::wide("Kernel-Version", |it, _| {
            let (kernel, machine) = (or_unknown(it.info("kernelVersion")), it.info("architecture"));
            if machine.is_empty() { kernel } else { format!("{kernel} ({machine})") }
        }),
        Column::wide("Container-Runtime", |it, _| {
            or_unknown(&it.status.node_info.container_runtime_version)
        }),
    ];
    const TYPICAL_SIZE: usize = 3_000;
    // A kubelet registers its node with the status it has, so a new one keeps it.
    status_with_conditions!();

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::pod::check_taints(&self.spec.taints, errors);
        for (field, list) in
            [("capacity", &self.status.capacity), ("allocatable", &self.status.allocatable)]
        {
            for (name, amount) in list.iter().filter(|(_, amount)| amount.nano < 0) {
                let why = "must be greater than or equal to 0";
                let path = format!("status.{field}.{name}");
                errors.push(FieldError::invalid_text(path, &amount.to_string(), why));
            }
        }
        let range = &self.spec.pod_cidr;
        if !range.is_empty() {
            validation::network_policy::check_range(range, "spec.podCIDRs[0]", errors);
        }
        let both = self.metadata.rest.at("/spec/podCIDRs").filter(|all| all.get(1).is_some());
        if let Some(both) = both {
            let [one, other] = [0, 1].map(|place| both[place].as_str().unwrap_or_default());
            validation::network_policy::check_range(other, "spec.podCIDRs[1]", errors);
            if one.contains(':') == other.contains(':') || both.get(2).is_some() {
                let why = "may specify no more than one CIDR for each IP family";
                errors.push(FieldError::invalid_json("spec.podCIDRs", both, why));
            }
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateNodeUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        let addresses = &self.status.addresses;
        for (place, address) in addresses.iter().enumerate() {
            if addresses[..place].contains(address) {
                let shown = serde_json::to_string(address).unwrap_or_default();
                let path = format!("status.addresses[{place}]");
                errors.push(FieldError { value: shown, ..FieldError::duplicate(path, "") });
            }
        }
        let (new, old) = (&self.spec.pod_cidr, &stored.spec.pod_cidr);
        if !old.is_empty() && new != old {
            let why = "node updates may not change podCIDR except from \"\" to valid";
            errors.push(FieldError::forbidden("spec.podCIDRs", why));
        }
        let [new, old] = [self, stored].map(|own| own.metadata.rest.at("/spec/providerID"));
        if old.is_some() && new != old {
            let why = "node updates may not change providerID except from \"\" to valid";
            errors.push(FieldError::forbidden("spec.providerID", why));
        }
    }
}

/// `Ready`, `NotReady,SchedulingDisabled`
fn status(node: &Node, _: Time) -> String {
    let ready = node.status.conditions.get(well_known_constants::READY.as_str());
    let word = match ready.map(|ready| ready.status) {
        Some(ConditionStatus::True) => "Ready",
        Some(ConditionStatus::False | ConditionStatus::Unknown) => "NotReady",
        None => "Unknown",
    };
    let closed = if node.spec.unschedulable { ",SchedulingDisabled" } else { "" };
    format!("{word}{closed}")
}

/// What its labels say it is for: `node-role.kubernetes.io/<role>`, or `kubernetes.io/role`.
///
/// Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go `findNodeRoles`.
fn roles(node: &Node, _: Time) -> String {
    let roles = node.metadata.labels.iter().filter_map(|(key, value)| {
        let stated = (key == "kubernetes.io/role").then_some(value.as_str());
        key.strip_prefix("node-role.kubernetes.io/").or(stated)
    });
    let roles: OrderedSet<&str> = roles.filter(|role| !role.is_empty()).collect();
    printer_columns::or_none(&roles.into_iter().collect::<Vec<_>>().join(","))
}

impl Node {
    /// What its kubelet said of the machine and Prova does not simulate.
    fn info(&self, field: &str) -> &str {
        let said = self.metadata.rest.at("/status/nodeInfo").and_then(|info| info.get(field));
        said.and_then(serde_json::Value::as_str).unwrap_or_default()
    }
}

/// The first address of a kind.
fn address(node: &Node, kind: &str) -> String {
    let own = node.status.addresses.iter().find(|own| own.kind == kind);
    printer_columns::or_none(own.map_or("", |own| own.address.as_str()))
}

fn or_unknown(text: &str) -> String {
    (if text.is_empty() { "<unknown>" } else { text }).to_owned()
}

//! Requested and allocatable amounts per resource, shared by the two resource scoring plugins.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/noderesources/resource_allocation.go.

use crate::api::{Str, well_known_constants};
use crate::node_info::{NodeInfo, PodInfo};
use crate::resource_amounts::is_scalar;

/// A scored resource and its weight.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WeightedResource {
    pub name: Str,
    /// The weight of the resource, from 1 to 100.
    pub weight: i64,
}

/// CPU and memory, each with weight 1.
///
/// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go `defaultResourceSpec`.
pub fn default_resources() -> Vec<WeightedResource> {
    let build = |name| WeightedResource { name, weight: 1 };
    vec![build(well_known_constants::CPU), build(well_known_constants::MEMORY)]
}

/// A configuration validation error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigError {
    pub field: String,
    /// The error type: `Invalid`, `Required` or `Duplicate`.
    pub kind: &'static str,
}

impl ConfigError {
    pub(super) fn invalid(field: String) -> Self {
        ConfigError { field, kind: "Invalid" }
    }
}

#[derive(Clone, Debug)]
enum ScoredResource {
    Cpu,
    Memory,
    EphemeralStorage,
    Scalar(Str),
    Unknown,
}

/// A pod's request for one scored resource.
#[derive(Clone, Debug)]
pub struct ScoredRequest {
    kind: ScoredResource,
    amount: i64,
    pub weight: i64,
}

/// The pod's request for each resource. `non_zero` substitutes defaults for missing requests.
pub fn scored_requests(
    resources: &[WeightedResource],
    pod: &PodInfo,
    non_zero: bool,
) -> Vec<ScoredRequest> {
    let requests = &pod.requests;
    let build = |resource: &WeightedResource| {
        let kind = match resource.name.as_str() {
            "cpu" => ScoredResource::Cpu,
            "memory" => ScoredResource::Memory,
            "ephemeral-storage" => ScoredResource::EphemeralStorage,
            other if is_scalar(other) => ScoredResource::Scalar(resource.name.clone()),
            _ => ScoredResource::Unknown,
        };
        let amount = match &kind {
            ScoredResource::Cpu if non_zero => requests.non_zero_milli_cpu,
            ScoredResource::Memory if non_zero => requests.non_zero_memory,
            ScoredResource::Cpu
            | ScoredResource::Memory
            | ScoredResource::EphemeralStorage
            | ScoredResource::Scalar(_)
            | ScoredResource::Unknown => requests.requested.amount(&resource.name),
        };
        ScoredRequest { kind, amount, weight: resource.weight }
    };
    resources.iter().map(build).collect()
}

impl ScoredRequest {
    /// Whether the request is non-zero.
    pub const fn is_some(&self) -> bool {
        self.amount != 0
    }

    /// The node's allocatable amount and its usage including this pod, or `None` if the resource does not
    /// apply.
    #[inline]
    pub fn on(&self, node: &NodeInfo, non_zero: bool) -> Option<(i64, i64)> {
        let (allocatable, used) = match &self.kind {
            ScoredResource::Cpu if non_zero => {
                (node.allocatable.milli_cpu, node.non_zero_milli_cpu)
            }
            ScoredResource::Cpu => (node.allocatable.milli_cpu, node.requested.milli_cpu),
            ScoredResource::Memory if non_zero => (node.allocatable.memory, node.non_zero_memory),
            ScoredResource::Memory => (node.allocatable.memory, node.requested.memory),
            ScoredResource::EphemeralStorage => {
                (node.allocatable.ephemeral_storage, node.requested.ephemeral_storage)
            }
            ScoredResource::Scalar(_) if self.amount == 0 => return None,
            ScoredResource::Scalar(name) => {
                (node.allocatable.scalar(name)?, node.requested.scalar(name).unwrap_or(0))
            }
            ScoredResource::Unknown => return None,
        };
        (allocatable != 0).then_some((allocatable, used + self.amount))
    }
}

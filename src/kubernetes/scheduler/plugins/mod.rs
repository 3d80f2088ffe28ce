//! The scheduler plugins, one file each.

pub mod default_binder;
pub mod dynamic_resources;
pub mod image_locality;
pub mod inter_pod_affinity;
pub mod node_affinity;
pub mod node_declared_features;
pub mod node_name;
pub mod node_ports;
pub mod node_resources_balanced_allocation;
pub mod node_resources_fit;
pub mod node_unschedulable;
pub mod node_volume_limits;
pub mod pod_topology_spread;
pub mod priority_sort;
pub mod resource_scoring_inputs;
pub mod taint_toleration;
pub mod volume_binding;
pub mod volume_restrictions;
pub mod volume_zone;

#[doc(hidden)]
pub use crate::aliases::scheduler_plugins::*;

/// Truncates like Go's `int64(x)`.
#[expect(clippy::cast_possible_truncation, reason = "truncation is intended")]
pub(crate) fn truncate_to_i64(value: f64) -> i64 {
    value as i64
}

/// Converts an amount to `f64`. As upstream, precision is lost above 2^53.
#[expect(clippy::cast_precision_loss, reason = "a ratio needs no more digits")]
pub(crate) fn to_f64(amount: i64) -> f64 {
    amount as f64
}

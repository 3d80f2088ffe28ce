//! The scheduler plugins, one file each, and their list.
//!
//! # To add a plugin
//!
//! 1. Write `src/kubernetes/scheduler/plugins/NAME.rs` with a unit struct that implements `FilterPlugin`,
//!    `ScorePlugin` or both, from `src/kubernetes/scheduler/framework.rs`. Copy
//!    `src/kubernetes/scheduler/plugins/node_ports.rs` for a filter, or
//!    `src/kubernetes/scheduler/plugins/image_locality.rs` for a score. In the copy of a filter, rewrite
//!    `pre_filter`, `filter` and `hint`, replace `PluginId::NodePorts`, and delete `is_registered_for` and
//!    `.by(…)`.
//! 2. Add a line to the list in this file, where the plugin should run. Leave out `filter`, or `score` and
//!    `weight`, if it lacks that trait. For example:
//!    `node_maintenance::NodeMaintenance filter(PreFilter, Filter) score(Score) weight(1);`
//! 3. Run `cargo test --all-features --test scheduler --test scenarios`. A plugin that places a pod differently
//!    changes digests, and a new score can change the snapshots of the scheduler view. If so, update the golden
//!    files.
//!
//! The line declares the module and `PluginId::NodeMaintenance`. The dashboard's scheduler view then shows the
//! plugin.
//!
//! - A plugin with arguments also gets a field in `Profile` and an arm in `configured!`. A setting for its weight
//!   is one line in `config.rs`.
//! - `cargo fmt` does not find modules that a macro declares. Run `rustfmt --edition 2024 FILE` on a plugin.
//!
//! A new plugin runs in every scenario. Only an additional profile can turn it off:
//! `--set 'profiles=mine: disabled=NodeMaintenance'` does so for pods with `schedulerName: mine`.
//!
//! A pod that a filter rejected is tried again when its `hint` accepts a cluster event. By default, `hint` is asked
//! about every event. Override `is_registered_for` to name fewer kinds, which saves time when many pods are
//! pending. An update of a node is an event only if it changes a field that `of_node_update` compares.

pub mod resource_scoring_inputs;

// The default profile, in upstream's order. Filters run in this order, and stop at the first rejection.
// SchedulingGates and DefaultPreemption are implemented in `event_handlers` and `preemption` instead.
//
// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/default_plugins.go.
crate::plugin_registration::register_plugins! {
    /// Orders the active queue.
    priority_sort::PrioritySort other(QueueSort);
    /// Keeps pods off cordoned nodes.
    node_unschedulable::NodeUnschedulable filter(Filter);
    /// Restricts a pod to the node in `spec.nodeName`.
    node_name::NodeName filter(Filter);
    /// Filters out nodes with untolerated taints.
    taint_toleration::TaintToleration filter(Filter) score(PreScore, Score, NormalizeScore) weight(3);
    /// Node selectors and node affinity.
    node_affinity::NodeAffinity filter(PreFilter, Filter) score(PreScore, Score, NormalizeScore) weight(2);
    /// Checks for host port conflicts.
    node_ports::NodePorts filter(PreFilter, Filter);
    /// Checks resource requests against the node's allocatable resources.
    node_resources_fit::NodeResourcesFit filter(PreFilter, Filter) score(PreScore, Score) weight(1);
    /// Ensures that a `ReadWriteOncePod` claim is used by only one pod at a time.
    volume_restrictions::VolumeRestrictions filter(PreFilter, Filter);
    /// Enforces the limit on attached volumes per node.
    node_volume_limits::NodeVolumeLimits filter(PreFilter, Filter);
    /// Binds PersistentVolumeClaims.
    volume_binding::VolumeBinding filter(PreFilter, Filter) score(PreScore, Score) weight(1);
    /// Checks the zone labels of volumes.
    volume_zone::VolumeZone filter(PreFilter, Filter);
    /// Topology spread constraints.
    pod_topology_spread::PodTopologySpread filter(PreFilter, Filter) score(PreScore, Score, NormalizeScore) weight(2);
    /// Pod affinity and anti-affinity.
    inter_pod_affinity::InterPodAffinity filter(PreFilter, Filter) score(PreScore, Score, NormalizeScore) weight(2);
    /// Allocates devices for ResourceClaims.
    dynamic_resources::DynamicResources filter(PreFilter, Filter) score(Score, NormalizeScore) weight(2);
    /// Prefers nodes with balanced CPU and memory usage.
    node_resources_balanced_allocation::NodeResourcesBalancedAllocation score(PreScore, Score) weight(1);
    /// Prefers nodes that already have the pod's images.
    image_locality::ImageLocality score(Score) weight(1);
    /// Posts the binding.
    default_binder::DefaultBinder other(Bind);
    /// Requires the node to declare the features that the pod needs.
    node_declared_features::NodeDeclaredFeatures filter(PreFilter, Filter);
}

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

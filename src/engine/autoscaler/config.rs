//! The cluster autoscaler's configuration.

use crate::kernel::Span;
use crate::setting;
use crate::wire::setting_definition::Setting;

/// Where the flags and their defaults stand.
const FLAGS: &str = "kubernetes/autoscaler:cluster-autoscaler/config/flags/flags.go";

/// The configuration of the cluster autoscaler.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// Between two looks at the cluster. Default: 10 s.
    pub scan_interval: Span,
    /// How long a machine may take until its node is registered; then it is given back, and its group is
    /// left alone for a while. Default: 15 min.
    pub max_node_provision_time: Span,
    /// How long a group is left alone after its machines did not come; doubled each time. Default: 5 min.
    pub initial_node_group_backoff_duration: Span,
    /// The longest such time. Default: 30 min.
    pub max_node_group_backoff_duration: Span,
    /// Whether nodes are removed at all. Default: yes.
    pub scale_down_enabled: bool,
    /// No node is removed so soon after machines were ordered. Default: 10 min.
    pub scale_down_delay_after_add: Span,
    /// No node is removed so soon after a removal that failed. Default: 3 min.
    pub scale_down_delay_after_failure: Span,
    /// How long a node must have been unneeded. Default: 10 min.
    pub scale_down_unneeded_time: Span,
    /// The same for a node that is not ready. Default: 20 min.
    pub scale_down_unready_time: Span,
    /// A node whose pods ask for a greater part of its CPU or memory is needed. Default: 0.5.
    pub scale_down_utilization_threshold: f64,
    /// After how long a node is looked at again whose pods had no place elsewhere. Default: 5 min.
    pub unremovable_node_recheck_timeout: Span,
    /// Between the taint on a node and the first eviction. Default: 5 s.
    pub node_delete_delay_after_taint: Span,
    /// How long it is tried to evict a pod. Default: 2 min.
    pub max_pod_eviction_time: Span,
    /// How long pods in `kube-system` that no disruption budget covers keep their node. Default: 1 h.
    pub blocking_system_pod_disruption_timeout: Span,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            scan_interval: Span::secs(10),
            max_node_provision_time: Span::mins(15),
            initial_node_group_backoff_duration: Span::mins(5),
            max_node_group_backoff_duration: Span::mins(30),
            scale_down_enabled: true,
            scale_down_delay_after_add: Span::mins(10),
            scale_down_delay_after_failure: Span::mins(3),
            scale_down_unneeded_time: Span::mins(10),
            scale_down_unready_time: Span::mins(20),
            scale_down_utilization_threshold: 0.5,
            unremovable_node_recheck_timeout: Span::mins(5),
            node_delete_delay_after_taint: Span::secs(5),
            max_pod_eviction_time: Span::mins(2),
            blocking_system_pod_disruption_timeout: Span::hours(1),
        }
    }
}

macro_rules! settings {
    ($($field:ident = $name:literal $(from $least:literal)?;)*) => {
        /// The flags by name.
        pub const SETTINGS: &[Setting<Config>] =
            &[$(setting!(Config, $field, $name, FLAGS $(, $least)?),)*];
    };
}

settings! {
    scan_interval = "scan-interval" from "1s";
    max_node_provision_time = "max-node-provision-time" from "1s";
    initial_node_group_backoff_duration = "initial-node-group-backoff-duration" from "1s";
    max_node_group_backoff_duration = "max-node-group-backoff-duration" from "1s";
    scale_down_enabled = "scale-down-enabled";
    scale_down_delay_after_add = "scale-down-delay-after-add" from "0s";
    scale_down_delay_after_failure = "scale-down-delay-after-failure" from "0s";
    scale_down_unneeded_time = "scale-down-unneeded-time" from "0s";
    scale_down_unready_time = "scale-down-unready-time" from "0s";
    scale_down_utilization_threshold = "scale-down-utilization-threshold" from "0";
    unremovable_node_recheck_timeout = "unremovable-node-recheck-timeout" from "0s";
    node_delete_delay_after_taint = "node-delete-delay-after-taint" from "0s";
    max_pod_eviction_time = "max-pod-eviction-time" from "0s";
    // Upstream spells it so.
    blocking_system_pod_disruption_timeout = "blocking-system-pod-distruption-timeout" from "0s";
}

//! The cluster autoscaler's configuration.

use crate::kernel::Span;
use crate::setting;
use crate::wire::setting_definition::Setting;

/// The upstream file that defines the flags and their defaults.
const FLAGS_SOURCE: &str = "kubernetes/autoscaler:cluster-autoscaler/config/flags/flags.go";

/// The configuration of the cluster autoscaler.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// The interval between cluster scans. Default: 10 s.
    pub scan_interval: Span,
    /// The time allowed for a machine to register. After that it is deleted and its group backs off. Default:
    /// 15 min.
    pub max_node_provision_time: Span,
    /// The backoff of a group after a failed scale-up, doubled on each failure. Default: 5 min.
    pub initial_node_group_backoff_duration: Span,
    /// The maximum backoff. Default: 30 min.
    pub max_node_group_backoff_duration: Span,
    /// Whether scale-down is enabled. Default: yes.
    pub scale_down_enabled: bool,
    /// How long scale-down is paused after a scale-up. Default: 10 min.
    pub scale_down_delay_after_add: Span,
    /// How long scale-down is paused after a failed scale-down. Default: 3 min.
    pub scale_down_delay_after_failure: Span,
    /// How long a node must be unneeded before it is removed. Default: 10 min.
    pub scale_down_unneeded_time: Span,
    /// How long an unready node must be unneeded before it is removed. Default: 20 min.
    pub scale_down_unready_time: Span,
    /// A node is kept if its pods request more than this fraction of its CPU or memory. Default: 0.5.
    pub scale_down_utilization_threshold: f64,
    /// The delay before an unremovable node is checked again. Default: 5 min.
    pub unremovable_node_recheck_timeout: Span,
    /// The delay between tainting a node and the first eviction. Default: 5 s.
    pub node_delete_delay_after_taint: Span,
    /// How long to keep trying to evict a pod. Default: 2 min.
    pub max_pod_eviction_time: Span,
    /// How long `kube-system` pods without a disruption budget block scale-down. Default: 1 h.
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
    ($($field:ident = $name:literal $(from $min:literal)?;)*) => {
        /// The settings that a scenario can change, named after the real flags.
        pub const SETTINGS: &[Setting<Config>] =
            &[$(setting!(Config, $field, $name, FLAGS_SOURCE $(, $min)?),)*];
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
    // The flag name is intentionally misspelled to match upstream.
    blocking_system_pod_disruption_timeout = "blocking-system-pod-distruption-timeout" from "0s";
}

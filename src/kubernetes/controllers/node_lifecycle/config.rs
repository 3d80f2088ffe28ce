//! The node lifecycle controller's configuration.

use crate::kernel::Span;

/// The flags of the node lifecycle controller.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// `node-monitor-period`: the interval between node health checks. Default: 5 s.
    pub monitor_period: Span,
    /// `node-monitor-grace-period`: how long a running node may go without a heartbeat. Default: 50 s.
    pub monitor_grace_period: Span,
    /// `node-startup-grace-period`: how long a new node may take to send its first heartbeat. Default: 60 s.
    pub startup_grace_period: Span,
    /// `node-eviction-rate`: the number of nodes tainted NoExecute per second in each zone. Default: 0.1.
    pub eviction_rate: f64,
    /// `secondary-node-eviction-rate`: the eviction rate in a large, partially disrupted zone. Default: 0.01.
    pub secondary_eviction_rate: f64,
    /// `unhealthy-zone-threshold`: the fraction of unready nodes (at least three) at which a zone is
    /// partially disrupted. Default: 0.55.
    pub unhealthy_zone_threshold: f64,
    /// `large-cluster-size-threshold`: a partially disrupted zone with at most this many nodes gets no
    /// NoExecute taints. Default: 50.
    pub large_cluster_size_threshold: u32,
}

impl Default for Config {
    /// Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/config/v1alpha1/defaults.go,
    /// cmd/kube-controller-manager/app/options/nodelifecyclecontroller.go.
    fn default() -> Self {
        Config {
            monitor_period: Span::secs(5),
            monitor_grace_period: Span::secs(50),
            startup_grace_period: Span::secs(60),
            eviction_rate: 0.1,
            secondary_eviction_rate: 0.01,
            unhealthy_zone_threshold: 0.55,
            large_cluster_size_threshold: 50,
        }
    }
}

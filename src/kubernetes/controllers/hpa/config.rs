//! The HorizontalPodAutoscaler controller's configuration.

use crate::kernel::Span;

/// The flags of the HorizontalPodAutoscaler controller.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// `horizontal-pod-autoscaler-sync-period`: the interval between syncs of an HPA. Default: 15 s.
    pub sync_period: Span,
    /// `horizontal-pod-autoscaler-tolerance`: how far the usage ratio may deviate from 1 without scaling.
    /// Default: 0.1.
    pub tolerance: f64,
    /// `horizontal-pod-autoscaler-downscale-stabilization`: scale-down uses the highest recommendation in
    /// this window. Default: 5 min.
    pub downscale_stabilization: Span,
    /// `horizontal-pod-autoscaler-cpu-initialization-period`: the period after pod start in which CPU samples
    /// may be skipped. Default: 5 min.
    pub cpu_initialization_period: Span,
    /// `horizontal-pod-autoscaler-initial-readiness-delay`: a pod that became unready this soon after
    /// starting is treated as never ready. Default: 30 s.
    pub initial_readiness_delay: Span,
    /// `concurrent-horizontal-pod-autoscaler-syncs`: the number of HPA workers. Default: 5.
    pub concurrent_syncs: u32,
}

impl Default for Config {
    /// Source: kubernetes/kubernetes:pkg/controller/podautoscaler/config/v1alpha1/defaults.go.
    fn default() -> Self {
        Config {
            sync_period: Span::secs(15),
            tolerance: 0.1,
            downscale_stabilization: Span::mins(5),
            cpu_initialization_period: Span::mins(5),
            initial_readiness_delay: Span::secs(30),
            concurrent_syncs: 5,
        }
    }
}

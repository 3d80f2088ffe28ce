//! The configuration of Service clients.

use crate::kernel::Span;
use crate::setting;
use crate::wire::setting_definition::Setting;

/// The configuration of all clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The request timeout. Default: 2 s.
    pub request_timeout: Span,
    /// The interval of an external load balancer's node health checks. Default: 5 s.
    pub health_check_interval: Span,
    /// The number of missed checks after which a node is unhealthy. Default: 2.
    pub health_check_threshold: u32,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            request_timeout: Span::secs(2),
            health_check_interval: Span::secs(5),
            health_check_threshold: 2,
        }
    }
}

/// The settings that a scenario can override.
pub const SETTINGS: &[Setting<Config>] = &[
    setting!(Config, request_timeout, "requestTimeout", "Prova: how patient people are", "10ms"),
    setting!(
        Config,
        health_check_interval,
        "balancerHealthCheckInterval",
        "kubernetes-sigs/cloud-provider-azure:pkg/consts/consts.go",
        "100ms"
    ),
    setting!(
        Config,
        health_check_threshold,
        "balancerHealthCheckThreshold",
        "kubernetes-sigs/cloud-provider-azure:pkg/consts/consts.go",
        "1"
    ),
];

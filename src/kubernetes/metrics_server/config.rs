//! The metrics server's configuration.

use crate::kernel::Span;
use crate::setting;
use crate::wire::setting_definition::Setting;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The scrape interval. Default: 15 s, as in the project's manifest (the binary's default is 60 s).
    /// Source: kubernetes-sigs/metrics-server:manifests/base/deployment.yaml.
    pub metric_resolution: Span,
    /// The timeout for a kubelet scrape. Default: 10 s.
    /// Source: kubernetes-sigs/metrics-server:cmd/metrics-server/app/options/kubelet_client.go.
    pub kubelet_request_timeout: Span,
}

impl Default for Config {
    fn default() -> Self {
        Config { metric_resolution: Span::secs(15), kubelet_request_timeout: Span::secs(10) }
    }
}

/// The settings that a scenario can override.
pub const SETTINGS: &[Setting<Config>] = &[
    setting!(
        Config,
        metric_resolution,
        "metric-resolution",
        "kubernetes-sigs/metrics-server:manifests/base/deployment.yaml",
        "10s"
    ),
    setting!(
        Config,
        kubelet_request_timeout,
        "kubelet-request-timeout",
        "kubernetes-sigs/metrics-server:cmd/metrics-server/app/options/kubelet_client.go",
        "100ms"
    ),
];

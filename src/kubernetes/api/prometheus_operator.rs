//! The Prometheus operator's workload kinds.
//!
//! Source: prometheus-operator/prometheus-operator:pkg/apis/monitoring/v1/{prometheus,alertmanager}_types.go.

use super::Kind;
use super::kind::CustomKind;
use super::kind_metadata::facts;

/// The Prometheus kind, which runs servers that collect metrics.
pub const PROMETHEUS: Kind = Kind::Custom(CustomKind::known(&facts!(
    Prometheus,
    "prometheuses",
    ["prom"],
    "monitoring.coreos.com/v1",
    NAMESPACED,
    "monitoring.coreos.com/prometheuses",
    COUNTED,
    Stored
)));
/// The Alertmanager kind, which runs servers that deliver alerts.
pub const ALERTMANAGER: Kind = Kind::Custom(CustomKind::known(&facts!(
    Alertmanager,
    "alertmanagers",
    ["am"],
    "monitoring.coreos.com/v1",
    NAMESPACED,
    "monitoring.coreos.com/alertmanagers",
    COUNTED,
    Stored
)));
/// All simulated kinds of the Prometheus operator.
pub const KINDS: [Kind; 2] = [PROMETHEUS, ALERTMANAGER];

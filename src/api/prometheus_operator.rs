//! The Prometheus operator's custom resources that result in pods.
//!
//! Source: prometheus-operator/prometheus-operator:pkg/apis/monitoring/v1/{prometheus,alertmanager}_types.go.

use super::Kind;
use super::kind::CustomKind;
use super::kind_metadata::facts;

/// Servers that collect metrics.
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
/// Servers that send the alerts of those to people.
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
/// Both.
pub const KINDS: [Kind; 2] = [PROMETHEUS, ALERTMANAGER];

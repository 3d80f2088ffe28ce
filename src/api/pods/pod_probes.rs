//! The types of container probes and lifecycle hooks.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::intstr::IntOrString;
use crate::api::meta::Str;
use crate::api::pod::Container;

/// A regular check of a container: one of `exec`, `httpGet`, `tcpSocket` and `grpc`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Probe {
    /// A command.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exec: Option<Arc<ExecAction>>,
    /// A request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub http_get: Option<Arc<HttpGetAction>>,
    /// A connection.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tcp_socket: Option<Arc<TcpSocketAction>>,
    /// A call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub grpc: Option<Arc<GrpcAction>>,
    /// Wait before the first check \[s\]. Default: 0.
    #[serde(skip_serializing_if = "is_zero")]
    pub initial_delay_seconds: i32,
    /// Between checks \[s\]. Default: 10.
    pub period_seconds: i32,
    /// Longest answer \[s\]. Default: 1.
    pub timeout_seconds: i32,
    /// Successes in a row that turn it to good. Default: 1.
    pub success_threshold: i32,
    /// Failures in a row that turn it to bad. Default: 3.
    pub failure_threshold: i32,
    /// How long the container gets to end after too many failures \[s\]; unset means what the pod
    /// gives. Not for readiness.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub termination_grace_period_seconds: Option<i64>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands a reference")]
fn is_zero(value: &i32) -> bool {
    *value == 0
}

impl Default for Probe {
    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go.
    fn default() -> Self {
        Probe {
            exec: None,
            http_get: None,
            tcp_socket: None,
            grpc: None,
            initial_delay_seconds: 0,
            period_seconds: 10,
            timeout_seconds: 1,
            success_threshold: 1,
            failure_threshold: 3,
            termination_grace_period_seconds: None,
        }
    }
}

/// A command in the container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ExecAction {
    /// Program and arguments; there is no shell around it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<Str>,
}

/// An HTTP request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpGetAction {
    /// The path.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub path: Str,
    /// The port, by number or by the name that the container gives it.
    pub port: IntOrString,
    /// Whom to ask; empty means the pod.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub host: Str,
    /// `HTTP` or `HTTPS`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub scheme: Str,
    /// Further headers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub http_headers: Vec<HttpHeader>,
}

/// A header of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpHeader {
    /// Its name.
    pub name: Str,
    /// Its value.
    pub value: Str,
}

/// A connection that is opened and closed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TcpSocketAction {
    /// The port, by number or by the name that the container gives it.
    pub port: IntOrString,
    /// Whom to ask; empty means the pod.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub host: Str,
}

/// A call of the gRPC health service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GrpcAction {
    /// The port.
    pub port: i32,
    /// Which service is asked about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service: Option<Str>,
}

/// Nothing for a while.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SleepAction {
    /// How long \[s\].
    pub seconds: i64,
}

/// What is done at the beginning and before the end of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Lifecycle {
    /// Right after the start; if it fails, the container is killed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub post_start: Option<LifecycleHandler>,
    /// Before SIGTERM, within the grace period.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pre_stop: Option<LifecycleHandler>,
    /// The signal in place of SIGTERM.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop_signal: Option<Str>,
}

/// What a hook does; exactly one is set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LifecycleHandler {
    /// A command.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exec: Option<ExecAction>,
    /// A request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub http_get: Option<HttpGetAction>,
    /// Nothing for a while.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sleep: Option<SleepAction>,
}

impl Default for HttpGetAction {
    fn default() -> Self {
        let (path, host, scheme) = (Str::new(), Str::new(), Str::new());
        HttpGetAction { path, port: IntOrString::Int(0), host, scheme, http_headers: Vec::new() }
    }
}

impl Default for TcpSocketAction {
    fn default() -> Self {
        TcpSocketAction { port: IntOrString::Int(0), host: Str::new() }
    }
}

impl Container {
    /// The number of a port that a probe or hook names; none when the container has no such port.
    ///
    /// Source: kubernetes/kubernetes:pkg/probe/util.go `ResolveContainerPort`.
    #[must_use]
    pub fn resolve_port(&self, port: &IntOrString) -> Option<i32> {
        match port {
            IntOrString::Int(number) => Some(*number),
            IntOrString::String(name) => {
                let named = self.ports.iter().find(|known| known.name == *name);
                named.map(|known| known.container_port).or_else(|| name.parse().ok())
            }
        }
    }

    /// Its hook right after the start.
    #[must_use]
    pub fn post_start(&self) -> Option<&LifecycleHandler> {
        self.lifecycle.as_deref()?.post_start.as_ref()
    }

    /// Its hook before the end.
    #[must_use]
    pub fn pre_stop(&self) -> Option<&LifecycleHandler> {
        self.lifecycle.as_deref()?.pre_stop.as_ref()
    }
}

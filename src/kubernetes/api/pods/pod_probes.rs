//! The types of container probes and lifecycle hooks.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::intstr::IntOrString;
use crate::api::meta::Str;
use crate::api::pod::Container;

/// A periodic health check of a container: one of `exec`, `httpGet`, `tcpSocket` and `grpc`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Probe {
    /// Runs a command in the container.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exec: Option<Arc<ExecAction>>,
    /// Sends an HTTP GET request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub http_get: Option<Arc<HttpGetAction>>,
    /// Opens a TCP connection.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tcp_socket: Option<Arc<TcpSocketAction>>,
    /// Calls the gRPC health service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub grpc: Option<Arc<GrpcAction>>,
    /// Seconds before the first probe. Default: 0.
    #[serde(skip_serializing_if = "is_zero")]
    pub initial_delay_seconds: i32,
    /// Seconds between probes. Default: 10.
    pub period_seconds: i32,
    /// Seconds after which a probe times out. Default: 1.
    pub timeout_seconds: i32,
    /// The number of consecutive successes required for the probe to be considered successful. Default: 1.
    pub success_threshold: i32,
    /// The number of consecutive failures after which the probe is considered failed. Default: 3.
    pub failure_threshold: i32,
    /// The termination grace period, in seconds, when the probe fails. Defaults to the pod's grace period.
    /// Readiness probes do not use this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub termination_grace_period_seconds: Option<i64>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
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

/// Runs a command in the container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ExecAction {
    /// The program and its arguments. They are not run in a shell.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<Str>,
}

/// An HTTP request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpGetAction {
    /// The request path.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub path: Str,
    /// The number or name of the container port.
    pub port: IntOrString,
    /// The host to connect to. Defaults to the pod IP.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub host: Str,
    /// `HTTP` or `HTTPS`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub scheme: Str,
    /// Additional request headers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub http_headers: Vec<HttpHeader>,
}

/// A header of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HttpHeader {
    /// The header name.
    pub name: Str,
    /// The header value.
    pub value: Str,
}

/// Checks that a TCP connection can be opened.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TcpSocketAction {
    /// The number or name of the container port.
    pub port: IntOrString,
    /// The host to connect to. Defaults to the pod IP.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub host: Str,
}

/// A gRPC health check.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GrpcAction {
    /// The port number.
    pub port: i32,
    /// The name of the service to check.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service: Option<Str>,
}

/// A hook action that sleeps.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SleepAction {
    /// The duration in seconds.
    pub seconds: i64,
}

/// The lifecycle hooks of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Lifecycle {
    /// Runs right after the container starts. If it fails, the container is killed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub post_start: Option<LifecycleHandler>,
    /// Runs before SIGTERM, within the grace period.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pre_stop: Option<LifecycleHandler>,
    /// The signal to send instead of SIGTERM.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop_signal: Option<Str>,
}

/// The action of a hook. Exactly one field is set, unless the action is `tcpSocket`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct LifecycleHandler {
    /// Runs a command in the container.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exec: Option<ExecAction>,
    /// Sends an HTTP GET request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub http_get: Option<HttpGetAction>,
    /// Sleeps for a fixed time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sleep: Option<SleepAction>,
}

impl LifecycleHandler {
    /// Whether the action is `tcpSocket`, which the API accepts but the kubelet cannot run. Validation requires one
    /// action, and this is the only one without a field here.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/lifecycle/handlers.go `Run`.
    pub fn is_tcp_socket(&self) -> bool {
        self.exec.is_none() && self.http_get.is_none() && self.sleep.is_none()
    }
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
    /// Resolves the port of a probe or hook. Returns `None` if the container has no such port.
    ///
    /// Source: kubernetes/kubernetes:pkg/probe/util.go `ResolveContainerPort`.
    pub fn resolve_port(&self, port: &IntOrString) -> Option<i32> {
        match port {
            IntOrString::Int(number) => Some(*number),
            IntOrString::String(name) => {
                let named = self.ports.iter().find(|declared| declared.name == *name);
                named.map(|declared| declared.container_port).or_else(|| name.parse().ok())
            }
        }
    }

    /// Returns the `postStart` hook.
    pub fn post_start(&self) -> Option<&LifecycleHandler> {
        self.lifecycle.as_deref()?.post_start.as_ref()
    }

    /// Returns the `preStop` hook.
    pub fn pre_stop(&self) -> Option<&LifecycleHandler> {
        self.lifecycle.as_deref()?.pre_stop.as_ref()
    }
}

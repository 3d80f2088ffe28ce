//! Client configuration and its Kubernetes defaults.

use std::sync::Arc;

use crate::api::Str;
use crate::api::service_account::user_name;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::kernel::Span;
use crate::wire::credentials::Login;

use super::backoff::ExponentialBackoffConfig;

/// The configuration of a component's API client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientConfig {
    /// The user name, such as `system:kube-scheduler` or `system:node:n1`.
    pub user: Str,
    /// The credentials. `None` means the component's cluster-issued certificate.
    pub login: Option<Arc<Login>>,
    /// Calls per second; 0 means no limit. Default: 5 (client-go's; components set their own
    /// `kube-api-qps`). Source: kubernetes/client-go:rest/config.go `DefaultQPS`.
    pub qps: u32,
    /// The rate limiter's burst size. Default: 10. Source: kubernetes/client-go:rest/config.go
    /// `DefaultBurst`.
    pub burst: u32,
    /// The request timeout. Default: 60 s.
    ///
    /// Simplified: client-go has no default timeout. It relies on the API server's `request-timeout` (60 s),
    /// and on TCP if the response is lost.
    pub timeout: Span,
    /// The idle time after which the client sends a ping. Default: 30 s.
    /// Source: kubernetes/apimachinery:pkg/util/net/http.go `HTTP2_READ_IDLE_TIMEOUT_SECONDS`.
    pub read_idle: Span,
    /// The time to wait for a ping response before closing the connection. Default: 15 s.
    /// Source: kubernetes/apimachinery:pkg/util/net/http.go `HTTP2_PING_TIMEOUT_SECONDS`.
    pub ping_timeout: Span,
    /// The connection timeout. Default: 5 s (the load balancer's `timeout connect` in the kubeadm guide).
    /// Source: kubernetes/kubeadm:docs/ha-considerations.md.
    pub dial_timeout: Span,
    /// The backoff between connection attempts. Default: 200 ms doubling to 7 s, with jitter.
    ///
    /// Simplified: client-go connects on each call and leaves retries to the caller. Here each process has
    /// one reconnect loop. It uses the backoff of the node heartbeat, which is the caller that retries
    /// fastest.
    /// Source: kubernetes/component-helpers:apimachinery/lease/controller.go.
    pub redial: ExponentialBackoffConfig,
    /// The backoff after a failed list or watch. Default: 800 ms doubling to 30 s, jitter 1.0, reset after 2
    /// min. Source: kubernetes/client-go:tools/cache/reflector.go.
    pub relist: ExponentialBackoffConfig,
}

impl ClientConfig {
    /// Creates the default client configuration for `user`.
    pub fn new(user: impl Into<Str>) -> Self {
        ClientConfig { user: user.into(), ..ClientConfig::default() }
    }

    /// The defaults for a component that uses a `kube-system` service account.
    pub fn of_account(name: &str) -> Self {
        let Signer { user, login } = Signer::of_system(name);
        ClientConfig { user, login, ..ClientConfig::default() }
    }

    /// Sets the rate limit. A `qps` of 0 means no limit.
    #[must_use]
    pub const fn limited_to(mut self, qps: u32, burst: u32) -> Self {
        self.qps = qps;
        self.burst = burst;
        self
    }
}

impl Default for ClientConfig {
    fn default() -> Self {
        ClientConfig {
            user: Str::new(),
            login: None,
            qps: 5,
            burst: 10,
            timeout: Span::secs(60),
            read_idle: Span::secs(30),
            ping_timeout: Span::secs(15),
            dial_timeout: Span::secs(5),
            redial: ExponentialBackoffConfig {
                initial: Span::millis(200),
                factor: 2,
                cap: Span::secs(7),
                jitter_permille: 500,
                reset: None,
            },
            relist: ExponentialBackoffConfig {
                initial: Span::millis(800),
                factor: 2,
                cap: Span::secs(30),
                jitter_permille: 1000,
                reset: Some(Span::mins(2)),
            },
        }
    }
}

/// The user identity attached to an individual API request. It lets several components share one client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Signer {
    /// The user name.
    pub user: Str,
    /// The user's credentials. If `None`, the API server trusts the user name.
    pub login: Option<Arc<Login>>,
}

impl Signer {
    /// Creates the identity of a service account with a cluster-issued token. `user` is the account's full
    /// user name.
    pub fn issued(user: Str) -> Self {
        Signer { user, login: Some(Arc::new(Login::issued())) }
    }

    /// The `kube-system` service account called `name`.
    pub fn of_system(name: &str) -> Self {
        Signer::issued(user_name(&NS_KUBE_SYSTEM, name))
    }
}

/// Per-call overrides of the client configuration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CallOptions {
    /// The timeout. `None` uses the client's default.
    pub timeout: Option<Span>,
    /// Whether the call bypasses the rate limit, as upstream's heartbeat client does.
    pub unlimited: bool,
}

impl CallOptions {
    /// Returns the call options for kubelet heartbeats, which are not rate-limited. `timeout` is the lease
    /// renewal interval.
    ///
    /// Source: kubernetes/kubernetes:cmd/kubelet/app/server.go (`heartbeatClientConfig`).
    pub const fn heartbeat(timeout: Span) -> Self {
        CallOptions { timeout: Some(timeout), unlimited: true }
    }
}

//! Messages to kube-proxy, and its proxy modes.

use crate::kernel::{Digest, TimerToken};

use crate::api::{ApiReply, ClientTimer};
use crate::pod_api_calls::PodApiCallSequence;
use crate::setting_definition::SettingValue;

/// A message to a node's kube-proxy.
#[derive(Clone, Debug)]
pub enum ProxyIn {
    /// A reply from the API server or its load balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// Sync the pending rule changes.
    Sync(TimerToken),
    /// Tells kube-proxy to start watching NetworkPolicies. The simulation injects this message.
    Guard,
    /// Injected by the simulation: start watching Ingresses.
    Lead,
    /// Injected by the simulation: start watching Gateway API objects.
    Route,
    /// Forward a local pod's API requests. The reply is `RuntimeIn::Listed`.
    Carry(Box<PodApiCallSequence>),
    /// The kube-proxy container started or exited.
    Process { runs: bool },
}

impl ProxyIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            ProxyIn::Api(reply) => reply.label(),
            ProxyIn::Client(_) => "ClientTimer",
            ProxyIn::Sync(_) => "SyncRules",
            ProxyIn::Carry(_) => "PodCalls",
            ProxyIn::Guard => "Guard",
            ProxyIn::Lead => "Lead",
            ProxyIn::Route => "Route",
            ProxyIn::Process { runs: true } => "ProcessStarted",
            ProxyIn::Process { runs: false } => "ProcessEnded",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            ProxyIn::Api(reply) => reply.digest(digest),
            ProxyIn::Client(timer) => timer.digest(digest),
            ProxyIn::Sync(_) => digest.fold(0xd1),
            ProxyIn::Carry(calls) => digest.fold(u64::from(calls.container.0) << 8 | 0xd7),
            ProxyIn::Guard => digest.fold(0xd2),
            ProxyIn::Lead => digest.fold(0xd3),
            ProxyIn::Route => digest.fold(0xd4),
            ProxyIn::Process { runs } => digest.fold(0xd5 + u64::from(*runs)),
        }
    }
}

/// The load-balancing configuration for Service endpoints.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LoadBalancingConfig {
    pub mode: ProxyMode,
    /// Only used in IPVS mode.
    pub ipvs_scheduler: IpvsScheduler,
}

/// The kube-proxy mode (`--proxy-mode`).
///
/// Simplified: a rule sync takes the same time in every mode.
/// Source: kubernetes.io/docs/reference/networking/virtual-ips, "Proxy modes".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ProxyMode {
    /// The iptables mode, which selects an endpoint at random.
    #[default]
    Iptables,
    /// The successor of iptables. Also picks a random endpoint.
    Nftables,
    /// The in-kernel load balancer, with a configurable scheduler.
    Ipvs,
}

/// The IPVS scheduling algorithm.
///
/// Simplified: least-connection schedulers are omitted, because each connection carries one request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum IpvsScheduler {
    /// Round-robin scheduling (`rr`).
    #[default]
    RoundRobin,
    /// Source hashing (`sh`), which selects an endpoint by the client's address.
    SourceHashing,
}

impl LoadBalancingConfig {
    /// The IPVS scheduler, or `None` if endpoints are picked at random.
    pub fn scheduler(self) -> Option<IpvsScheduler> {
        (self.mode == ProxyMode::Ipvs).then_some(self.ipvs_scheduler)
    }
}

impl SettingValue for ProxyMode {
    const EXPECTED: &'static str = "iptables, nftables or ipvs";
    fn read(text: &str) -> Option<Self> {
        let all = [ProxyMode::Iptables, ProxyMode::Nftables, ProxyMode::Ipvs];
        all.into_iter().find(|mode| mode.write() == text)
    }
    fn write(&self) -> String {
        let name = match self {
            ProxyMode::Iptables => "iptables",
            ProxyMode::Nftables => "nftables",
            ProxyMode::Ipvs => "ipvs",
        };
        name.to_owned()
    }
}

impl SettingValue for IpvsScheduler {
    const EXPECTED: &'static str = "rr (round robin) or sh (source hashing)";
    fn read(text: &str) -> Option<Self> {
        let all = [IpvsScheduler::RoundRobin, IpvsScheduler::SourceHashing];
        all.into_iter().find(|scheduler| scheduler.write() == text)
    }
    fn write(&self) -> String {
        let name = match self {
            IpvsScheduler::RoundRobin => "rr",
            IpvsScheduler::SourceHashing => "sh",
        };
        name.to_owned()
    }
}

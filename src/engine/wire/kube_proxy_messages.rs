//! Messages to kube-proxy, and its proxy modes.

use crate::kernel::{Digest, Ticket};

use super::api::{ApiReply, ClientTimer};
use super::pod_api_calls::PodCalls;
use super::setting_definition::SettingValue;

/// The inbox of a node's kube-proxy.
#[derive(Clone, Debug)]
pub enum ProxyIn {
    /// From the API server or the balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// Write the rules that wait.
    Sync(Ticket),
    /// From outside: network policies play a role from now on.
    Guard,
    /// From outside: there are Ingresses from now on.
    Lead,
    /// From outside: somebody uses the Gateway API from now on.
    Route,
    /// A program in a pod of its node calls the API server; the answer is `RuntimeIn::Listed`.
    Carry(Box<PodCalls>),
    /// Its container has started, or ended.
    Process {
        /// Whether it runs now.
        runs: bool,
    },
}

impl ProxyIn {
    /// The message's name, as traces and diagrams show it.
    #[must_use]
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

    /// Folds what tells this message from another.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            ProxyIn::Api(reply) => reply.digest(digest),
            ProxyIn::Client(timer) => timer.digest(digest),
            ProxyIn::Sync(_) => digest.fold(0xd1),
            ProxyIn::Carry(own) => digest.fold(u64::from(own.container.0) << 8 | 0xd7),
            ProxyIn::Guard => digest.fold(0xd2),
            ProxyIn::Lead => digest.fold(0xd3),
            ProxyIn::Route => digest.fold(0xd4),
            ProxyIn::Process { runs } => digest.fold(0xd5 + u64::from(*runs)),
        }
    }
}

/// How a node's rules choose among the pods of a Service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Balancing {
    /// Which part of the kernel has the rules.
    pub mode: ProxyMode,
    /// How IPVS chooses, where that is IPVS.
    pub ipvs_scheduler: IpvsScheduler,
}

/// Which part of the kernel has the rules.
///
/// Simplified: writing them takes the same time in each.
/// Source: kubernetes.io/docs/reference/networking/virtual-ips, "Proxy modes".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ProxyMode {
    /// Chooses at random.
    #[default]
    Iptables,
    /// Its successor; chooses at random, too.
    Nftables,
    /// The kernel's own balancer, with a scheduler.
    Ipvs,
}

/// How IPVS chooses.
///
/// Simplified: those that count open connections are missing, since a connection is one request here.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum IpvsScheduler {
    /// `rr`: one after the other.
    #[default]
    RoundRobin,
    /// `sh`: by the client's address.
    SourceHashing,
}

impl Balancing {
    /// Who chooses; none: chance.
    #[must_use]
    pub fn scheduler(self) -> Option<IpvsScheduler> {
        (self.mode == ProxyMode::Ipvs).then_some(self.ipvs_scheduler)
    }
}

impl SettingValue for ProxyMode {
    const EXPECTED: &'static str = "iptables, nftables or ipvs";
    fn read(text: &str) -> Option<Self> {
        let all = [ProxyMode::Iptables, ProxyMode::Nftables, ProxyMode::Ipvs];
        all.into_iter().find(|own| own.write() == text)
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
        all.into_iter().find(|own| own.write() == text)
    }
    fn write(&self) -> String {
        let name = match self {
            IpvsScheduler::RoundRobin => "rr",
            IpvsScheduler::SourceHashing => "sh",
        };
        name.to_owned()
    }
}

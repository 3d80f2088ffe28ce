//! Messages to a kubelet.

use crate::kernel::{Digest, TimerToken};
use prova_api::Uid;

use crate::api::{ApiReply, ClientTimer};
use crate::cri::{ContainerId, ProbeKind, RuntimeReply};

/// A message to a kubelet.
#[derive(Clone, Debug)]
pub enum KubeletIn {
    /// A reply from the API server or its load balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// A message from the container runtime on the same node.
    Runtime(RuntimeReply),
    /// The metrics server requests pod resource usage. The reply is `MetricsIn::Samples`.
    Scrape,
    /// The static pod manifest directory changed.
    Manifests,
    /// The operating system is about to shut down (systemd-logind's `PrepareForShutdown`).
    ShutDown,
    Timer(KubeletTimer),
    /// The node with this index is being paused, so its suspended probe timers must resume.
    WakeProbes(u32),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KubeletTimer {
    /// Renew the node's Lease.
    Lease(TimerToken),
    /// Post the node's status.
    NodeStatus(TimerToken),
    /// Register the node (again).
    Register(TimerToken),
    /// Process container state changes (PLEG relist).
    Relist,
    /// A pod's back-off or deadline is over.
    Pod(Uid, TimerToken),
    /// Probe a container.
    Probe(Uid, ContainerId, ProbeKind),
    /// Retry failed pod status updates.
    SyncStatuses(TimerToken),
    /// Check the memory and disk eviction thresholds.
    Eviction(TimerToken),
    /// Continue the graceful node shutdown.
    ShutDown(TimerToken),
    /// Request a new client certificate, or check whether it has been issued.
    Certificate(TimerToken),
}

impl KubeletIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            KubeletIn::Api(reply) => reply.label(),
            KubeletIn::Client(_) => "ClientTimer",
            KubeletIn::Runtime(reply) => reply.label(),
            KubeletIn::Scrape => "Scrape",
            KubeletIn::Manifests => "Manifests",
            KubeletIn::ShutDown => "PrepareForShutdown",
            KubeletIn::Timer(_) => "Timer",
            KubeletIn::WakeProbes(_) => "WakeProbes",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            KubeletIn::Api(reply) => reply.digest(digest),
            KubeletIn::Client(timer) => timer.digest(digest),
            KubeletIn::Runtime(reply) => reply.digest(digest),
            KubeletIn::Scrape => digest.fold(0xd1),
            KubeletIn::Manifests => digest.fold(0xd3),
            KubeletIn::ShutDown => digest.fold(0xd2),
            KubeletIn::WakeProbes(node) => digest.fold(u64::from(*node) << 8 | 0xd4),
            KubeletIn::Timer(timer) => timer.digest(digest),
        }
    }
}

impl KubeletTimer {
    fn digest(self, digest: &mut Digest) {
        digest.fold(match self {
            KubeletTimer::Lease(_) => 0xe1,
            KubeletTimer::NodeStatus(_) => 0xe2,
            KubeletTimer::Register(_) => 0xe3,
            KubeletTimer::Relist => 0xe4,
            KubeletTimer::Pod(pod, _) => pod.bits() << 8 | 0xe5,
            KubeletTimer::Probe(_, container, probe) => {
                u64::from(container.0) << 16 | (probe as u64) << 8 | 0xe6
            }
            KubeletTimer::SyncStatuses(_) => 0xe7,
            KubeletTimer::Eviction(_) => 0xe8,
            KubeletTimer::ShutDown(_) => 0xe9,
            KubeletTimer::Certificate(_) => 0xea,
        });
    }
}

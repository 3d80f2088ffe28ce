//! One pod's sandbox: its IP address and the faults that affect it.

use std::sync::Arc;

use crate::api::{Pod, Str};
use crate::kernel::{OrderedMap, Shared, Span};
use crate::wire::cri::{ContainerId, ContainerIndex, SandboxId};

use super::Runtime;

/// The network namespace that a pod's containers share.
#[derive(Clone, Debug, Default)]
pub(super) struct Sandbox {
    pub(super) pod: Arc<Pod>,
    pub(super) ip: Str,
    /// The last number of `ip`; 0 on the host's network.
    pub(super) host: u8,
    pub(super) ready: bool,
    pub(super) containers: Vec<ContainerId>,
    /// What its emptyDir volumes hold on the disk \[bytes\].
    pub(super) volumes: OrderedMap<Str, u64>,
    /// What its emptyDir volumes in memory hold, by who wrote it.
    pub(super) in_memory: OrderedMap<(Str, ContainerIndex), u64>,
    /// Every answer takes longer by so much.
    pub(super) slow: Span,
    /// The readiness probe gets a bad answer.
    pub(super) not_ready: bool,
}

impl Sandbox {
    /// What a container finds of its own in memory when it starts again \[bytes\]: who was ended for
    /// it is ended again.
    ///
    /// Simplified: it counts as that container's memory, and not as the pod's.
    /// Source: kubernetes/kubernetes issue 128339.
    pub(super) fn left_in_memory(&self, by: ContainerIndex) -> u64 {
        self.in_memory.iter().filter(|((_, own), _)| *own == by).map(|(_, bytes)| bytes).sum()
    }

    /// How much the program of a container can write into a volume in memory \[bytes\], which then
    /// lies there.
    pub(super) fn keep_in_memory(
        &mut self,
        (volume, size): (&Str, u64),
        by: ContainerIndex,
        bytes: u64,
    ) -> u64 {
        let there = self.in_memory.iter().filter(|((own, _), _)| own == volume);
        let bytes = bytes.min(size.saturating_sub(there.map(|(_, bytes)| bytes).sum()));
        *self.in_memory.entry((volume.clone(), by)).or_default() += bytes;
        bytes
    }
}

/// The last usable number in a /24 for pods; .1 is the bridge.
const LAST_HOST: u8 = 254;

impl Runtime {
    /// A sandbox for `pod` with a fresh address; none when all addresses are taken.
    pub(super) fn new_sandbox(&mut self, pod: Arc<Pod>) -> Option<(SandboxId, Str)> {
        let (ip, host) = if pod.spec.host_network {
            (self.machine.address.clone(), 0)
        } else {
            let host = self.next_host()?;
            (Str::from(format!("{}{host}", self.machine.pod_prefix)), host)
        };
        Some((self.insert_sandbox(pod, ip.clone(), host), ip))
    }

    fn insert_sandbox(&mut self, pod: Arc<Pod>, ip: Str, host: u8) -> SandboxId {
        let id = SandboxId(self.next_id());
        let sandbox = Sandbox {
            pod,
            ip,
            host,
            ready: true,
            containers: Vec::new(),
            volumes: OrderedMap::new(),
            in_memory: OrderedMap::new(),
            slow: Span::ZERO,
            not_ready: false,
        };
        self.sandboxes.insert(id, Shared::new(sandbox));
        id
    }

    /// The sandbox of a pod that has its address already.
    pub(super) fn standing_sandbox(&mut self, pod: Arc<Pod>, ip: Str) -> SandboxId {
        let own = ip.strip_prefix(self.machine.pod_prefix.as_str()).filter(|own| !own.is_empty());
        let on_host = pod.spec.host_network;
        let host = own.filter(|_| !on_host).and_then(|own| own.parse().ok()).unwrap_or(0);
        self.last_host = self.last_host.max(host.min(LAST_HOST));
        self.insert_sandbox(pod, ip, host)
    }

    /// The next free number after the last one given, around the circle: an address rests as
    /// long as possible before it comes back, so that stale rules rarely hit another pod.
    /// Source: containernetworking/plugins:plugins/ipam/host-local.
    fn next_host(&mut self) -> Option<u8> {
        let taken =
            |host| self.sandboxes.values().any(|sandbox| sandbox.ready && sandbox.host == host);
        let circle = (self.last_host + 1..=LAST_HOST).chain(2..=self.last_host);
        let host = circle.into_iter().find(|host| !taken(*host))?;
        self.last_host = host;
        Some(host)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_volume_in_memory_is_full_at_its_size_and_outlives_its_writer() {
        let mut sandbox = Sandbox::default();
        let (first, second) = (ContainerIndex(0), ContainerIndex(1));
        let volume = Str::from("cache");
        assert_eq!(sandbox.keep_in_memory((&volume, 100), first, 70), 70);
        assert_eq!(sandbox.keep_in_memory((&volume, 100), second, 70), 30);
        assert_eq!(sandbox.keep_in_memory((&volume, 100), first, 1), 0);
        assert_eq!((sandbox.left_in_memory(first), sandbox.left_in_memory(second)), (70, 30));
    }
}

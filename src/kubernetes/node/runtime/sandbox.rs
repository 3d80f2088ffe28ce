//! One pod's sandbox: its IP address and the faults that affect it.

use std::sync::Arc;

use crate::api::{Container, Pod, PodSpec, Str};
use crate::kernel::{OrderedMap, Shared, Span};
use crate::wire::cri::{ContainerId, ContainerIndex, SandboxId};

use super::Runtime;

/// The network namespace that a pod's containers share.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sandbox {
    pub(super) pod: Arc<Pod>,
    pub(super) ip: Str,
    /// The last octet of `ip`; 0 on the host network.
    pub(super) host: u8,
    pub(super) ready: bool,
    pub(super) containers: Vec<ContainerId>,
    /// The size of each disk-backed emptyDir \[bytes\].
    pub(super) volumes: OrderedMap<Str, u64>,
    /// The number of bytes that each container has written to each memory-backed emptyDir volume.
    pub(super) in_memory: OrderedMap<(Str, ContainerIndex), u64>,
    pub(super) extra_latency: Span,
    /// Forces the readiness probe to fail.
    pub(super) not_ready: bool,
}

impl Sandbox {
    /// Updates the sandbox's copy of the pod spec with a container's new image, or with newly added ephemeral
    /// containers.
    pub(super) fn update_container(&mut self, index: ContainerIndex, current: &PodSpec) {
        let old = &self.pod.spec;
        let spec = match (index.of(old), index.of(current)) {
            (Some(container), Some(Container { image, .. })) if container.image != *image => {
                let container = Container { image: image.clone(), ..container.clone() };
                old.with_container(usize::from(index.0), container)
            }
            (None, Some(_)) => {
                let added = current.containers.iter().skip(old.containers.len());
                let containers = old.containers.iter().chain(added).cloned().collect();
                let mut spec = PodSpec { containers, ..PodSpec::clone(old) };
                for field in ["containers", "ephemeralContainers"] {
                    spec.rest.set(field, current.rest.get(field).cloned());
                }
                spec
            }
            (Some(_), _) | (None, None) => return,
        };
        Arc::make_mut(&mut self.pod).spec = spec.into();
    }

    /// The tmpfs bytes still charged to a restarted container, which can cause a repeated OOM kill.
    ///
    /// Simplified: tmpfs usage is charged to the container that wrote the data, rather than to the pod.
    /// Source: kubernetes/kubernetes issue 128339.
    pub(super) fn tmpfs_bytes_of(&self, writer: ContainerIndex) -> u64 {
        self.in_memory
            .iter()
            .filter(|((_, index), _)| *index == writer)
            .map(|(_, bytes)| bytes)
            .sum()
    }

    /// Writes to a memory-backed volume. Returns the number of bytes that fit.
    pub(super) fn write_to_tmpfs(
        &mut self,
        (volume, size): (&Str, u64),
        writer: ContainerIndex,
        bytes: u64,
    ) -> u64 {
        let entries = self.in_memory.iter().filter(|((name, _), _)| name == volume);
        let bytes = bytes.min(size.saturating_sub(entries.map(|(_, bytes)| bytes).sum()));
        *self.in_memory.entry((volume.clone(), writer)).or_default() += bytes;
        bytes
    }
}

/// The last usable host octet in a /24 pod CIDR; .1 is the bridge.
const LAST_HOST: u8 = 254;

impl Runtime {
    /// Allocates a sandbox and an IP for `pod`. Returns `None` if no IP is free.
    pub(super) fn allocate_sandbox(&mut self, pod: Arc<Pod>) -> Option<(SandboxId, Str)> {
        let (ip, host) = if pod.spec.host_network {
            (self.machine.address.clone(), 0)
        } else {
            let host = self.allocate_host_octet()?;
            (Str::from(format!("{}{host}", self.machine.pod_prefix)), host)
        };
        Some((self.insert_sandbox(pod, ip.clone(), host), ip))
    }

    fn insert_sandbox(&mut self, pod: Arc<Pod>, ip: Str, host: u8) -> SandboxId {
        let id = SandboxId(self.allocate_id());
        let sandbox = Sandbox {
            pod,
            ip,
            host,
            ready: true,
            containers: Vec::new(),
            volumes: OrderedMap::new(),
            in_memory: OrderedMap::new(),
            extra_latency: Span::ZERO,
            not_ready: false,
        };
        self.sandboxes.insert(id, Shared::new(sandbox));
        id
    }

    /// Creates the sandbox of a pod that already has an address.
    pub(super) fn restore_sandbox(&mut self, pod: Arc<Pod>, ip: Str) -> SandboxId {
        let octet =
            ip.strip_prefix(self.machine.pod_prefix.as_str()).filter(|octet| !octet.is_empty());
        let on_host = pod.spec.host_network;
        let host = octet.filter(|_| !on_host).and_then(|octet| octet.parse().ok()).unwrap_or(0);
        self.last_host = self.last_host.max(host.min(LAST_HOST));
        self.insert_sandbox(pod, ip, host)
    }

    /// Allocates round-robin, so that addresses are reused as late as possible and stale rules rarely hit
    /// another pod.
    /// Source: containernetworking/plugins:plugins/ipam/host-local.
    fn allocate_host_octet(&mut self) -> Option<u8> {
        let taken =
            |host| self.sandboxes.values().any(|sandbox| sandbox.ready && sandbox.host == host);
        let candidates = (self.last_host + 1..=LAST_HOST).chain(2..=self.last_host);
        let host = candidates.into_iter().find(|host| !taken(*host))?;
        self.last_host = host;
        Some(host)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tmpfs_writes_are_capped_and_tracked_per_container() {
        let mut sandbox = Sandbox::default();
        let (first, second) = (ContainerIndex(0), ContainerIndex(1));
        let volume = Str::from("cache");
        assert_eq!(sandbox.write_to_tmpfs((&volume, 100), first, 70), 70);
        assert_eq!(sandbox.write_to_tmpfs((&volume, 100), second, 70), 30);
        assert_eq!(sandbox.write_to_tmpfs((&volume, 100), first, 1), 0);
        assert_eq!((sandbox.tmpfs_bytes_of(first), sandbox.tmpfs_bytes_of(second)), (70, 30));
    }
}

//! The scheduler's view of one node: its allocatable and requested resources, and its topology.
//!
//! Everything that plugins read in their inner loops is precomputed here as numbers, once per event, so
//! comparing nodes needs no label lookups.

use std::sync::Arc;

use crate::api::pod::{PodSpec, RestartPolicy};
use crate::api::{Container, Labels, Node, Pod, Str, Taint, Uid};

use super::resource_amounts::{PodRequests, Resources};
use super::topology_interning::{TopologyKeyId, TopologyValueId};
use super::volume_binder::claim_names;

/// A node's index in the snapshot, reused once the node and all its pods are removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(pub u32);

impl NodeId {
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// A host port used by a pod.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HostPort {
    /// The host IP, or `ALL_ADDRESSES`.
    pub address: Str,
    /// The port's protocol: `TCP`, `UDP` or `SCTP`.
    pub protocol: Str,
    pub port: i32,
}

const ALL_ADDRESSES: Str = arcstr::literal!("0.0.0.0");

impl HostPort {
    /// Whether the two ports cannot be used on the same node.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/types.go `HostPortInfo.CheckConflict`.
    pub fn conflicts(&self, other: &HostPort) -> bool {
        let everywhere = self.address == ALL_ADDRESSES || other.address == ALL_ADDRESSES;
        (&self.protocol, self.port) == (&other.protocol, other.port)
            && (everywhere || self.address == other.address)
    }
}

/// A pod with its precomputed scheduling data.
#[derive(Clone, Debug)]
pub struct PodInfo {
    pub pod: Arc<Pod>,
    pub requests: PodRequests,
    /// The pod's host ports.
    pub ports: Vec<HostPort>,
}

impl PodInfo {
    /// Computes the pod's requests and host ports.
    pub fn of(pod: Arc<Pod>) -> Self {
        let requests = PodRequests::of(&pod.counted_spec());
        PodInfo { requests, ports: host_ports(&pod.spec), pod }
    }

    /// Returns whether a newer version of the pod has the same placement and resource usage as this version.
    pub fn differs_only_in_status(&self, newer: &Pod) -> bool {
        let (old, new) = (&self.pod.metadata, &newer.metadata);
        std::ptr::eq::<PodSpec>(&*self.pod.spec, &*newer.spec)
            && old.labels == new.labels
            && old.is_terminating() == new.is_terminating()
            && !self.was_resized(newer)
    }

    /// Returns whether the current or the newer version of the pod reports resources in its status.
    fn was_resized(&self, newer: &Pod) -> bool {
        newer.tells_resources() || self.pod.tells_resources()
    }

    /// Updates to a newer version, reusing the requests if only the status changed.
    #[must_use]
    pub fn renewed(&self, pod: Arc<Pod>) -> Self {
        let (old, new) = (&self.pod.spec, &pod.spec);
        let same = Arc::ptr_eq(&old.containers, &new.containers)
            && Arc::ptr_eq(&old.init_containers, &new.init_containers)
            && old.overhead == new.overhead
            && !self.was_resized(&pod);
        if !same {
            return PodInfo::of(pod);
        }
        PodInfo { pod, requests: self.requests.clone(), ports: self.ports.clone() }
    }
}

/// The host ports of regular containers and sidecars.
fn host_ports(spec: &PodSpec) -> Vec<HostPort> {
    let is_sidecar =
        |container: &&Container| container.restart_policy == Some(RestartPolicy::Always);
    let sidecars = spec.init_containers.iter().filter(is_sidecar);
    let ports = spec.containers.iter().chain(sidecars).flat_map(|container| &container.ports);
    ports
        .filter(|port| port.host_port > 0)
        .map(|port| {
            let tcp = arcstr::literal!("TCP");
            let protocol = if port.protocol.is_empty() { tcp } else { port.protocol.clone() };
            let address =
                if port.host_ip.is_empty() { ALL_ADDRESSES } else { port.host_ip.clone() };
            HostPort { address, protocol, port: port.host_port }
        })
        .collect()
}

/// A node and the resources used on it.
#[derive(Clone, Debug)]
pub struct NodeInfo {
    pub id: NodeId,
    /// The Node object, or `None` while pods refer to a node that is not in the cache.
    pub node: Option<Arc<Node>>,
    pub name: Str,
    /// Whether the node is cordoned.
    pub unschedulable: bool,
    /// Whether the node has `NoSchedule` or `NoExecute` taints.
    pub has_barring_taints: bool,
    /// Whether the node has `PreferNoSchedule` taints.
    pub has_mild_taints: bool,
    /// The resources available to pods.
    pub allocatable: Resources,
    /// The maximum number of pods.
    pub allowed_pods: i64,
    /// The total requests of the node's pods.
    pub requested: Resources,
    /// Requested CPU, with the non-zero defaults used for scoring \[millicores\].
    pub non_zero_milli_cpu: i64,
    /// Requested memory, with the non-zero defaults used for scoring \[bytes\].
    pub non_zero_memory: i64,
    /// The pods on the node, unordered.
    pub pods: Vec<Uid>,
    /// The host ports in use.
    pub ports: Vec<HostPort>,
    /// The number of PVC references, counting a shared claim once per pod.
    pub claims: usize,
    /// The node's value for each registered topology key.
    topology: TopologyValues,
}

/// The number of topology values stored inline. Clusters rarely use more keys.
const INLINE_KEYS: usize = 4;

/// A node's topology values. The first few are inline, since a heap access would dominate the per-node cost.
#[derive(Clone, Debug, PartialEq, Eq)]
struct TopologyValues {
    inline: [TopologyValueId; INLINE_KEYS],
    all: Vec<TopologyValueId>,
}

impl TopologyValues {
    fn new(all: Vec<TopologyValueId>) -> Self {
        let mut inline = [TopologyValueId::MISSING; INLINE_KEYS];
        inline.iter_mut().zip(&all).for_each(|(slot, value)| *slot = *value);
        TopologyValues { inline, all }
    }
}

impl NodeInfo {
    /// A placeholder for a node known only by name.
    pub fn named(id: NodeId, name: Str) -> Self {
        NodeInfo {
            id,
            node: None,
            name,
            unschedulable: false,
            has_barring_taints: false,
            has_mild_taints: false,
            allocatable: Resources::default(),
            allowed_pods: 0,
            requested: Resources::default(),
            non_zero_milli_cpu: 0,
            non_zero_memory: 0,
            pods: Vec::new(),
            ports: Vec::new(),
            claims: 0,
            topology: TopologyValues::new(Vec::new()),
        }
    }

    /// Updates the derived fields from the Node object.
    pub fn set_node(&mut self, node: Arc<Node>) {
        let allocatable = &node.status.allocatable;
        let taints = &node.spec.taints;
        self.unschedulable = node.spec.unschedulable;
        self.has_barring_taints = taints.iter().any(|taint| taint.effect.forbids_placing());
        self.has_mild_taints = taints.iter().any(|taint| !taint.effect.forbids_placing());
        self.allocatable = Resources::of(allocatable);
        self.allowed_pods = allocatable.get("pods").map_or(0, |pods| pods.value());
        self.node = Some(node);
    }

    pub fn labels(&self) -> Option<&Labels> {
        self.node.as_ref().map(|node| &node.metadata.labels)
    }

    pub fn taints(&self) -> &[Taint] {
        self.node.as_ref().map_or(&[], |node| &node.spec.taints)
    }

    pub fn pod_count(&self) -> i64 {
        i64::try_from(self.pods.len()).unwrap_or(i64::MAX)
    }

    /// The node's value for a topology key, or [`TopologyValueId::MISSING`] if it lacks the label.
    #[inline]
    pub fn value(&self, key: TopologyKeyId) -> TopologyValueId {
        let index = key.index();
        match self.topology.inline.get(index) {
            Some(value) => *value,
            None => self.topology.all.get(index).copied().unwrap_or(TopologyValueId::MISSING),
        }
    }

    /// The node's value for each registered topology key.
    pub fn values(&self) -> &[TopologyValueId] {
        &self.topology.all
    }

    pub(super) fn set_values(&mut self, values: Vec<TopologyValueId>) {
        self.topology = TopologyValues::new(values);
    }

    /// Whether all of `ports` are free.
    pub fn has_free(&self, ports: &[HostPort]) -> bool {
        !ports.iter().any(|port| self.ports.iter().any(|taken| taken.conflicts(port)))
    }

    /// Adds a pod's requests, ports and claims.
    pub fn add_pod(&mut self, info: &PodInfo) {
        self.requested.add(&info.requests.requested);
        self.non_zero_milli_cpu += info.requests.non_zero_milli_cpu;
        self.non_zero_memory += info.requests.non_zero_memory;
        self.ports.extend(info.ports.iter().cloned());
        self.claims += claim_names(&info.pod).count();
        self.pods.push(info.pod.metadata.uid);
    }

    /// Reverses `add_pod`.
    pub fn remove_pod(&mut self, info: &PodInfo) {
        self.requested.subtract(&info.requests.requested);
        self.non_zero_milli_cpu -= info.requests.non_zero_milli_cpu;
        self.non_zero_memory -= info.requests.non_zero_memory;
        for port in &info.ports {
            if let Some(index) = self.ports.iter().position(|taken| taken == port) {
                self.ports.swap_remove(index);
            }
        }
        self.claims = self.claims.saturating_sub(claim_names(&info.pod).count());
        let uid = info.pod.metadata.uid;
        if let Some(index) = self.pods.iter().position(|other| *other == uid) {
            self.pods.swap_remove(index);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodeports/node_ports_test.go
    /// `TestNodePorts`.
    #[test]
    fn host_ports_conflict_on_the_same_or_wildcard_address() {
        let port = |address: &str, protocol: &str, port: i32| HostPort {
            address: address.into(),
            protocol: protocol.into(),
            port,
        };
        let taken = port("127.0.0.1", "TCP", 8080);
        assert!(taken.conflicts(&port("127.0.0.1", "TCP", 8080)));
        assert!(taken.conflicts(&port("0.0.0.0", "TCP", 8080)));
        assert!(port("0.0.0.0", "TCP", 8080).conflicts(&taken));
        assert!(!taken.conflicts(&port("127.0.0.2", "TCP", 8080)));
        assert!(!taken.conflicts(&port("127.0.0.1", "UDP", 8080)));
        assert!(!taken.conflicts(&port("127.0.0.1", "TCP", 8081)));
    }
}

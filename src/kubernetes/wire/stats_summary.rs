//! The stats summary of a node's capacity and its pods' usage, from which a kubelet detects
//! pressure.
//!
//! Source: kubernetes/kubelet:pkg/apis/stats/v1alpha1/types.go `Summary`.

use prova_api::{Str, Uid};

use super::cri::ContainerIndex;

/// A node's capacity and resource usage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeStats {
    /// Memory \[bytes\].
    pub memory: ResourceStats,
    /// Disk for images, layers, logs and emptyDir \[bytes\].
    pub disk: ResourceStats,
    /// The inodes of that disk.
    pub inodes: ResourceStats,
    /// Process IDs.
    pub processes: ResourceStats,
    /// One entry per pod that has not ended.
    pub pods: Vec<PodStats>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ResourceStats {
    pub capacity: u64,
    pub used: u64,
}

impl ResourceStats {
    pub const fn available(self) -> u64 {
        self.capacity.saturating_sub(self.used)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PodStats {
    pub pod: Uid,
    pub containers: Vec<ContainerStats>,
    /// The disk usage of each emptyDir volume, in bytes.
    pub volumes: Vec<(Str, u64)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ContainerStats {
    pub index: ContainerIndex,
    /// Memory \[bytes\].
    pub memory: u64,
    /// The size of the writable layer, in bytes.
    pub disk: u64,
    pub inodes: u64,
    pub processes: u64,
}

impl PodStats {
    /// Memory of all containers \[bytes\].
    pub fn memory(&self) -> u64 {
        self.containers.iter().map(|container| container.memory).sum()
    }

    /// The disk usage of containers and volumes, in bytes.
    pub fn disk(&self) -> u64 {
        let volumes: u64 = self.volumes.iter().map(|(_, bytes)| bytes).sum();
        self.containers.iter().map(|container| container.disk).sum::<u64>() + volumes
    }
}

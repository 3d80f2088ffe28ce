//! The stats summary of a node's capacity and its pods' usage, from which a kubelet detects
//! pressure.
//!
//! Source: kubernetes/kubelet:pkg/apis/stats/v1alpha1/types.go `Summary`.

use crate::api::{Str, Uid};

use super::cri::ContainerIndex;

/// What a machine has, and what its pods use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeUse {
    /// Memory \[bytes\].
    pub memory: Share,
    /// Disk for images, layers, logs and emptyDir \[bytes\].
    pub disk: Share,
    /// The inodes of that disk.
    pub inodes: Share,
    /// Process numbers.
    pub processes: Share,
    /// One entry per pod that has not ended.
    pub pods: Vec<PodUse>,
}

/// How much there is of something, and how much of that is taken.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Share {
    /// All there is.
    pub capacity: u64,
    /// What is taken.
    pub used: u64,
}

impl Share {
    /// What is left.
    #[must_use]
    pub const fn available(self) -> u64 {
        self.capacity.saturating_sub(self.used)
    }
}

/// What one pod uses.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PodUse {
    /// The pod.
    pub pod: Uid,
    /// Its containers.
    pub containers: Vec<ContainerUse>,
    /// What its emptyDir volumes hold on the disk \[bytes\], by name.
    pub volumes: Vec<(Str, u64)>,
}

/// What one container uses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ContainerUse {
    /// Which container of the pod.
    pub index: ContainerIndex,
    /// Memory \[bytes\].
    pub memory: u64,
    /// What it has written beside its volumes \[bytes\].
    pub disk: u64,
    /// How many files that is.
    pub inodes: u64,
    /// How many processes run in it.
    pub processes: u64,
}

impl PodUse {
    /// Memory of all containers \[bytes\].
    #[must_use]
    pub fn memory(&self) -> u64 {
        self.containers.iter().map(|own| own.memory).sum()
    }

    /// What containers and volumes hold on the disk \[bytes\].
    #[must_use]
    pub fn disk(&self) -> u64 {
        let volumes: u64 = self.volumes.iter().map(|(_, bytes)| bytes).sum();
        self.containers.iter().map(|own| own.disk).sum::<u64>() + volumes
    }
}

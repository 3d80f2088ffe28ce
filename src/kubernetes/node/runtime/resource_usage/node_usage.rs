//! A machine's resource usage: memory pressure, disk usage, and the OOM killer.
//!
//! Simplified: the operating system uses no resources, and images use no inodes. When inodes or PIDs run out,
//! only the program that requests more is affected.

use std::sync::Arc;

use crate::api::ObjectKey;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, RuntimeReply};
use crate::wire::stats_summary::{ContainerStats, NodeStats, PodStats, ResourceStats};

use super::oom_score::{oom_score_adj, permille};
use super::tmpfs_size;
use crate::runtime::Runtime;
use crate::runtime::container_process::{ContainerProcess, PlannedExit};
use crate::runtime::cri_calls::SIGKILLED;
use crate::runtime::sandbox::Sandbox;

/// The default bytes per inode. Source: e2fsprogs, mke2fs.conf `inode_ratio`.
const BYTES_PER_INODE: u64 = 16 << 10;
/// The kernel allows one task per this many bytes, so that stacks use at most an eighth of memory.
/// Source: Linux, Documentation/admin-guide/sysctl/kernel.rst `threads-max`.
const MEMORY_PER_PROCESS: u64 = 128 << 10;

/// A machine's memory and disk capacity and notification thresholds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeResourceLimits {
    /// The memory available to all pods \[bytes\]. Exceeding it triggers the OOM killer.
    pub memory: u64,
    /// The memory usage above which the kubelet is notified \[bytes\].
    pub memory_watched: u64,
    /// The disk capacity in bytes.
    pub disk: u64,
    /// The disk usage above which the kubelet is notified \[bytes\].
    pub disk_watched: u64,
}

impl Default for NodeResourceLimits {
    /// A machine with unlimited resources.
    fn default() -> Self {
        let all = u64::MAX;
        NodeResourceLimits { memory: all, memory_watched: all, disk: all, disk_watched: all }
    }
}

impl Runtime {
    /// Kills processes while usage exceeds capacity, and notifies the kubelet above the threshold.
    pub(crate) fn check_memory_pressure(&mut self, cx: &mut Cx<'_>) {
        let capacity = self.machine.stock;
        let mut used = self.used_memory();
        while used > capacity.memory {
            let Some(id) = self.oom_victim() else { break };
            let end = PlannedExit { at: cx.now(), code: SIGKILLED, oom: true };
            self.end_process(cx, id, end);
            used = self.used_memory();
        }
        if used > capacity.memory_watched {
            self.report_low_resources(cx);
        }
    }

    /// Notifies the kubelet that resources are low. No further notification is sent until the kubelet has
    /// checked the node's usage.
    fn report_low_resources(&mut self, cx: &mut Cx<'_>) {
        if !std::mem::replace(&mut self.pressure_reported, true) {
            self.notify_kubelet(cx, RuntimeReply::Scarce);
        }
    }

    pub(crate) fn used_memory(&self) -> u64 {
        let running = self.containers.values().filter(|process| process.is_running());
        running.map(|process| process.memory).sum()
    }

    /// The process with the highest OOM score.
    fn oom_victim(&self) -> Option<ContainerId> {
        let memory = self.machine.stock.memory;
        let running = self.containers.iter().filter(|(_, process)| process.is_running());
        let score = |process: &ContainerProcess| {
            let pod = &self.sandboxes.get(&process.sandbox)?.pod;
            Some(permille(process.memory, memory) + oom_score_adj(pod, process.index, memory))
        };
        let worst = running.max_by_key(|(id, process)| (score(process), process.memory, **id));
        worst.map(|(id, _)| *id)
    }

    fn inode_usage(&self) -> ResourceStats {
        let used = self.containers.values().map(|process| u64::from(process.files)).sum();
        ResourceStats { capacity: self.machine.stock.disk / BYTES_PER_INODE, used }
    }

    fn pid_usage(&self) -> ResourceStats {
        let used = self.containers.values().map(|process| process.process_count()).sum();
        ResourceStats { capacity: self.machine.stock.memory / MEMORY_PER_PROCESS, used }
    }

    /// Creates empty files in a pod's containers, up to the available inodes.
    pub(crate) fn create_files(&mut self, cx: &mut Cx<'_>, pod: &ObjectKey, count: u64) {
        for id in self.find_running_containers(pod, None) {
            let more = u32::try_from(count.min(self.inode_usage().available())).unwrap_or(u32::MAX);
            if let Some(process) = self.containers.get_mut(&id) {
                process.files = process.files.saturating_add(more);
            }
        }
        self.notify_kubelet(cx, RuntimeReply::Scarce);
    }

    /// Starts processes in a pod's containers, up to the available PIDs.
    pub(crate) fn start_processes(&mut self, cx: &mut Cx<'_>, pod: &ObjectKey, count: u64) {
        for id in self.find_running_containers(pod, None) {
            let more = u32::try_from(count.min(self.pid_usage().available())).unwrap_or(u32::MAX);
            if let Some(process) = self.containers.get_mut(&id) {
                process.children = process.children.saturating_add(more);
            }
        }
        self.notify_kubelet(cx, RuntimeReply::Scarce);
    }

    /// Notifies the kubelet if disk usage exceeds the threshold.
    pub(crate) fn check_disk_pressure(&mut self, cx: &mut Cx<'_>) {
        let threshold = self.machine.stock.disk_watched;
        if threshold < u64::MAX && self.used_disk() > threshold {
            self.report_low_resources(cx);
        }
    }

    fn used_disk(&self) -> u64 {
        let layers: u64 = self.containers.values().map(|process| process.disk).sum();
        let volumes = self.sandboxes.values().flat_map(|sandbox| sandbox.volumes.values());
        self.images.total_bytes(&self.config.images) + layers + volumes.sum::<u64>()
    }

    /// Writes to a volume or the writable layer, up to the free space.
    pub(crate) fn write_data(&mut self, cx: &mut Cx<'_>, pod: &ObjectKey, write: DataWrite) {
        let free = self.machine.stock.disk.saturating_sub(self.used_disk());
        let first = self.find_running_containers(pod, None).first().copied();
        let Some(process) = first.and_then(|id| self.containers.get_mut(&id)) else { return };
        let Some(sandbox) = self.sandboxes.get_mut(&process.sandbox) else { return };
        let current = Arc::clone(&sandbox.pod);
        let volume =
            current.spec.volumes.iter().find(|volume| Some(&volume.name) == write.volume.as_ref());
        let in_memory = volume
            .and_then(|volume| volume.empty_dir.as_ref())
            .filter(|dir| dir.medium == "Memory");
        if let (Some(volume), Some(source)) = (volume, in_memory) {
            let size =
                tmpfs_size::tmpfs_size_bytes(source, &current.spec, self.machine.stock.memory);
            let tmpfs = (&volume.name, size);
            let bytes = sandbox.write_to_tmpfs(tmpfs, process.index, write.bytes);
            // tmpfs pages are charged to the writing container.
            process.memory = process.memory.saturating_add(bytes);
        } else if let Some(volume) = volume {
            *sandbox.volumes.entry(volume.name.clone()).or_default() += write.bytes.min(free);
        } else {
            process.disk += write.bytes.min(free);
        }
        if in_memory.is_some() {
            self.kill_if_out_of_memory(cx, first);
            self.check_memory_pressure(cx);
        }
        // Always notify, since the kubelet also enforces per-pod limits.
        self.report_low_resources(cx);
    }

    fn kill_if_out_of_memory(&mut self, cx: &mut Cx<'_>, id: Option<ContainerId>) {
        let victim = id
            .filter(|id| self.containers.get(id).is_some_and(|process| process.is_out_of_memory()));
        if let Some(id) = victim {
            self.end_process(cx, id, PlannedExit { at: cx.now(), code: SIGKILLED, oom: true });
        }
    }

    pub(crate) fn report_node_usage(&mut self, cx: &mut Cx<'_>, clean: bool) {
        if clean {
            self.prune_images_and_layers();
        }
        let capacity = self.machine.stock;
        let (memory, disk) = (self.used_memory(), self.used_disk());
        self.pressure_reported = memory > capacity.memory_watched || disk > capacity.disk_watched;
        let pods = self.sandboxes.values().filter(|sandbox| sandbox.ready);
        let usage = NodeStats {
            memory: ResourceStats { capacity: capacity.memory, used: memory },
            disk: ResourceStats { capacity: capacity.disk, used: disk },
            inodes: self.inode_usage(),
            processes: self.pid_usage(),
            pods: pods.map(|sandbox| self.pod_usage(sandbox)).collect(),
        };
        self.reply(cx, self.config.call, RuntimeReply::NodeUse(Arc::new(usage)));
    }

    fn pod_usage(&self, sandbox: &Sandbox) -> PodStats {
        let processes = sandbox.containers.iter().filter_map(|id| self.containers.get(id));
        let containers = processes.map(|process| ContainerStats {
            index: process.index,
            memory: if process.is_running() { process.memory } else { 0 },
            disk: process.disk,
            // The layer's directory uses one inode.
            inodes: u64::from(process.files) + 1,
            processes: process.process_count(),
        });
        let volumes = sandbox.volumes.iter().map(|(name, bytes)| (name.clone(), *bytes));
        let pod = sandbox.pod.metadata.uid;
        PodStats { pod, containers: containers.collect(), volumes: volumes.collect() }
    }

    /// Removes unused images and the writable layers of exited containers.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/eviction/helpers.go `buildSignalToNodeReclaimFuncs`.
    fn prune_images_and_layers(&mut self) {
        for process in self.containers.values_mut().filter(|process| !process.is_running()) {
            (process.disk, process.files) = (0, 0);
        }
        let ready = self.sandboxes.values().filter(|sandbox| sandbox.ready);
        let used = ready.flat_map(|sandbox| {
            let spec = &sandbox.pod.spec;
            spec.init_containers
                .iter()
                .chain(&*spec.containers)
                .map(|container| container.image.clone())
        });
        self.images.retain_used(&used.collect());
    }
}

impl ContainerProcess {
    fn process_count(&self) -> u64 {
        if self.is_running() { u64::from(self.children) + 1 } else { 0 }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct DataWrite {
    /// The target emptyDir, or `None` for the writable layer.
    pub(crate) volume: Option<crate::api::Str>,
    pub(crate) bytes: u64,
}

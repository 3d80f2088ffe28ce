//! A machine's resource usage: memory pressure, disk usage, and the OOM killer.
//!
//! Simplified: the operating system itself takes nothing, and images take no inodes. Where inodes or
//! process numbers have run out, only the program that asks for more gets none.

use std::sync::Arc;

use crate::api::ObjectKey;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, RuntimeReply};
use crate::wire::stats_summary::{ContainerUse, NodeUse, PodUse, Share};

use super::Runtime;
use super::container_process::{End, Process};
use super::cri_calls::SIGKILLED;
use super::oom_score::{oom_score_adj, permille};
use super::sandbox::Sandbox;
use super::tmpfs_size;

/// A file system is made with one inode for so many bytes. Source: e2fsprogs, mke2fs.conf `inode_ratio`.
const BYTES_PER_INODE: u64 = 16 << 10;
/// The kernel allows one task for so much memory: their stacks may take an eighth of it.
/// Source: Linux, Documentation/admin-guide/sysctl/kernel.rst `threads-max`.
const MEMORY_PER_PROCESS: u64 = 128 << 10;

/// Memory and disk of a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeUsage {
    /// Memory that the pods may hold together \[bytes\]; beyond it the kernel ends processes.
    pub memory: u64,
    /// From so much held memory on the kubelet is told \[bytes\].
    pub memory_watched: u64,
    /// The disk \[bytes\].
    pub disk: u64,
    /// From so much on the disk on the kubelet is told \[bytes\].
    pub disk_watched: u64,
}

impl Default for NodeUsage {
    /// A machine where nothing ever runs short.
    fn default() -> Self {
        let all = u64::MAX;
        NodeUsage { memory: all, memory_watched: all, disk: all, disk_watched: all }
    }
}

impl Runtime {
    /// Somebody holds more memory than before. Beyond what there is the kernel ends processes, and
    /// below that the kubelet is told in time.
    pub(super) fn weigh(&mut self, cx: &mut Cx<'_>) {
        let stock = self.machine.stock;
        let mut held = self.held_memory();
        while held > stock.memory {
            let Some(id) = self.worst_process() else { break };
            let end = End { at: cx.now(), code: SIGKILLED, oom: true };
            self.end_process(cx, id, end);
            held = self.held_memory();
        }
        if held > stock.memory_watched {
            self.tell_scarcity(cx);
        }
    }

    /// Tells the kubelet once that it is time to look.
    fn tell_scarcity(&mut self, cx: &mut Cx<'_>) {
        if !std::mem::replace(&mut self.told_scarce, true) {
            self.announce(cx, RuntimeReply::Scarce);
        }
    }

    pub(super) fn held_memory(&self) -> u64 {
        let running = self.containers.values().filter(|process| process.is_running());
        running.map(|process| process.memory).sum()
    }

    /// Whom the kernel ends first: who holds much, and is protected little.
    fn worst_process(&self) -> Option<ContainerId> {
        let memory = self.machine.stock.memory;
        let running = self.containers.iter().filter(|(_, process)| process.is_running());
        let score = |process: &Process| {
            let pod = &self.sandboxes.get(&process.sandbox)?.pod;
            Some(permille(process.memory, memory) + oom_score_adj(pod, process.index, memory))
        };
        let worst = running.max_by_key(|(id, process)| (score(process), process.memory, **id));
        worst.map(|(id, _)| *id)
    }

    fn inodes(&self) -> Share {
        let used = self.containers.values().map(|process| u64::from(process.files)).sum();
        Share { capacity: self.machine.stock.disk / BYTES_PER_INODE, used }
    }

    fn processes(&self) -> Share {
        let used = self.containers.values().map(|process| process.count()).sum();
        Share { capacity: self.machine.stock.memory / MEMORY_PER_PROCESS, used }
    }

    /// The programs of a pod make empty files, as long as there are inodes.
    pub(super) fn make_files(&mut self, cx: &mut Cx<'_>, pod: &ObjectKey, count: u64) {
        for id in self.containers_of(pod, None) {
            let more = u32::try_from(count.min(self.inodes().available())).unwrap_or(u32::MAX);
            if let Some(process) = self.containers.get_mut(&id) {
                process.files = process.files.saturating_add(more);
            }
        }
        self.announce(cx, RuntimeReply::Scarce);
    }

    /// The programs of a pod start processes, as long as there are numbers for them.
    pub(super) fn start_processes(&mut self, cx: &mut Cx<'_>, pod: &ObjectKey, count: u64) {
        for id in self.containers_of(pod, None) {
            let more = u32::try_from(count.min(self.processes().available())).unwrap_or(u32::MAX);
            if let Some(process) = self.containers.get_mut(&id) {
                process.children = process.children.saturating_add(more);
            }
        }
        self.announce(cx, RuntimeReply::Scarce);
    }

    /// An image came: does the disk have room for many more?
    pub(super) fn weigh_disk(&mut self, cx: &mut Cx<'_>) {
        let watched = self.machine.stock.disk_watched;
        if watched < u64::MAX && self.held_disk() > watched {
            self.tell_scarcity(cx);
        }
    }

    fn held_disk(&self) -> u64 {
        let layers: u64 = self.containers.values().map(|process| process.disk).sum();
        let volumes = self.sandboxes.values().flat_map(|sandbox| sandbox.volumes.values());
        self.images.bytes(&self.config.images) + layers + volumes.sum::<u64>()
    }

    /// A program writes; a full disk takes no more.
    pub(super) fn fill(&mut self, cx: &mut Cx<'_>, pod: &ObjectKey, what: Written) {
        let room = self.machine.stock.disk.saturating_sub(self.held_disk());
        let first = self.containers_of(pod, None).first().copied();
        let Some(process) = first.and_then(|id| self.containers.get_mut(&id)) else { return };
        let Some(sandbox) = self.sandboxes.get_mut(&process.sandbox) else { return };
        let own = Arc::clone(&sandbox.pod);
        let volume = own.spec.volumes.iter().find(|it| Some(&it.name) == what.volume.as_ref());
        let in_memory =
            volume.and_then(|it| it.empty_dir.as_ref()).filter(|it| it.medium == "Memory");
        if let (Some(volume), Some(source)) = (volume, in_memory) {
            let size = tmpfs_size::size(source, &own.spec, self.machine.stock.memory);
            let place = (&volume.name, size);
            let bytes = sandbox.keep_in_memory(place, process.index, what.bytes);
            // Its pages count as memory of whoever wrote them.
            process.memory = process.memory.saturating_add(bytes);
        } else if let Some(volume) = volume {
            *sandbox.volumes.entry(volume.name.clone()).or_default() += what.bytes.min(room);
        } else {
            process.disk += what.bytes.min(room);
        }
        if in_memory.is_some() {
            self.end_if_out_of_memory(cx, first);
            self.weigh(cx);
        }
        // Limits of single pods are looked at too, however much room there is.
        self.tell_scarcity(cx);
    }

    fn end_if_out_of_memory(&mut self, cx: &mut Cx<'_>, id: Option<ContainerId>) {
        let found = id.filter(|id| self.containers.get(id).is_some_and(|it| it.is_out_of_memory()));
        if let Some(id) = found {
            self.end_process(cx, id, End { at: cx.now(), code: SIGKILLED, oom: true });
        }
    }

    /// Tells what there is and what the pods use.
    pub(super) fn node_use(&mut self, cx: &mut Cx<'_>, clean: bool) {
        if clean {
            self.remove_unused();
        }
        let stock = self.machine.stock;
        let (memory, disk) = (self.held_memory(), self.held_disk());
        self.told_scarce = memory > stock.memory_watched || disk > stock.disk_watched;
        let pods = self.sandboxes.values().filter(|sandbox| sandbox.ready);
        let found = NodeUse {
            memory: Share { capacity: stock.memory, used: memory },
            disk: Share { capacity: stock.disk, used: disk },
            inodes: self.inodes(),
            processes: self.processes(),
            pods: pods.map(|sandbox| self.pod_use(sandbox)).collect(),
        };
        self.reply(cx, self.config.call, RuntimeReply::NodeUse(Arc::new(found)));
    }

    fn pod_use(&self, sandbox: &Sandbox) -> PodUse {
        let own = sandbox.containers.iter().filter_map(|id| self.containers.get(id));
        let containers = own.map(|process| ContainerUse {
            index: process.index,
            memory: if process.is_running() { process.memory } else { 0 },
            disk: process.disk,
            // Its layer is a folder itself.
            inodes: u64::from(process.files) + 1,
            processes: process.count(),
        });
        let volumes = sandbox.volumes.iter().map(|(name, bytes)| (name.clone(), *bytes));
        let pod = sandbox.pod.metadata.uid;
        PodUse { pod, containers: containers.collect(), volumes: volumes.collect() }
    }

    /// Removes images that no container uses, and what dead containers wrote.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/eviction/helpers.go `buildSignalToNodeReclaimFuncs`.
    fn remove_unused(&mut self) {
        for process in self.containers.values_mut().filter(|process| !process.is_running()) {
            (process.disk, process.files) = (0, 0);
        }
        let ready = self.sandboxes.values().filter(|sandbox| sandbox.ready);
        let used = ready.flat_map(|sandbox| {
            let spec = &sandbox.pod.spec;
            spec.init_containers.iter().chain(&*spec.containers).map(|own| own.image.clone())
        });
        self.images.keep_only(&used.collect());
    }
}

impl Process {
    /// How many processes run in its container.
    fn count(&self) -> u64 {
        if self.is_running() { u64::from(self.children) + 1 } else { 0 }
    }
}

/// What a program writes.
#[derive(Clone, Debug)]
pub(super) struct Written {
    /// Into which emptyDir; none means its own layer.
    pub(super) volume: Option<crate::api::Str>,
    /// How much more \[bytes\].
    pub(super) bytes: u64,
}

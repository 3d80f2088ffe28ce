//! The sandboxes, containers and logs that the container runtime keeps on disk from before a reboot.
//! After a reboot, these containers are reported as exited, with the reason `Unknown`. The restart policy decides
//! what starts again, after the init containers. `kubectl logs --previous` shows the log from before the reboot.
//!
//! Source: containerd/containerd:internal/cri/server/restart.go `loadContainer`.

use std::sync::Arc;

use crate::api::Uid;
use crate::kernel::{OrderedMap, SimTime};
use crate::wire::cri::{
    ContainerId, ContainerIndex, RunState, RuntimeReply, SandboxId, SandboxInfo, SandboxList,
};

use super::{LogCursor, LogLine, Runtime};

/// The exit code of a container that was running when the machine went down.
const UNKNOWN_EXIT_CODE: i32 = 255;

#[derive(Clone, Debug, Default)]
pub(super) struct OldSandboxes {
    /// The sandboxes, oldest first.
    sandboxes: Vec<SandboxInfo>,
    /// The containers that were running when the machine went down.
    unknown_exits: Vec<ContainerId>,
    logs: OrderedMap<ContainerId, Arc<[LogLine]>>,
}

impl OldSandboxes {
    pub(super) fn extend(&mut self, sandboxes: Vec<SandboxInfo>) {
        self.sandboxes.extend(sandboxes);
    }

    /// Marks the containers that were running as exited. containerd does not know when they ended, so it gives
    /// them the time of its own start.
    pub(super) fn recover(&mut self, now: SimTime) {
        for sandbox in &mut self.sandboxes {
            sandbox.ready = false;
            for container in &mut sandbox.containers {
                let RunState::Running { since } = container.state else { continue };
                let at = now.max(since);
                container.state =
                    RunState::Exited { since, at, code: UNKNOWN_EXIT_CODE, oom: false };
                self.unknown_exits.push(container.id);
            }
        }
    }

    pub(super) fn remove_container(&mut self, id: ContainerId) {
        for sandbox in &mut self.sandboxes {
            sandbox.containers.retain(|container| container.id != id);
        }
        self.sandboxes.retain(|sandbox| !sandbox.containers.is_empty());
        self.unknown_exits.retain(|other| *other != id);
        self.logs.remove(&id);
    }

    /// Removes the sandbox `id`, and all sandboxes of `pod`.
    pub(super) fn remove_sandbox(&mut self, id: SandboxId, pod: Option<Uid>) {
        let is_removed = |sandbox: &mut SandboxInfo| sandbox.id == id || Some(sandbox.pod) == pod;
        let removed: Vec<SandboxInfo> = self.sandboxes.extract_if(.., is_removed).collect();
        for container in removed.iter().flat_map(|sandbox| &sandbox.containers) {
            self.remove_container(container.id);
        }
    }

    /// The reply that lists the old sandboxes, followed by the `current` ones.
    pub(super) fn list_with(&self, current: Vec<SandboxInfo>) -> RuntimeReply {
        let sandboxes = self.sandboxes.iter().cloned().chain(current).collect();
        if self.unknown_exits.is_empty() {
            return RuntimeReply::List(sandboxes);
        }
        let unknown_exits = self.unknown_exits.as_slice().into();
        RuntimeReply::ListAfterReboot(Box::new(SandboxList { sandboxes, unknown_exits }))
    }
}

impl Runtime {
    /// Keeps the containers' logs up to `now`, because the machine is about to go down. The log of a script is
    /// otherwise computed only when it is read.
    pub fn save_logs(&mut self, now: SimTime) {
        let containers: Vec<ContainerId> = self.containers.keys().copied().collect();
        for id in containers {
            if let Some(lines) = self.read_log(now, id, &mut LogCursor::default()) {
                self.old_sandboxes.logs.insert(id, lines.into());
            }
        }
    }

    /// The log of a container's latest run before a reboot, among those with at most `max_restarts` restarts.
    pub fn log_before_reboot(
        &self,
        pod: Uid,
        index: ContainerIndex,
        max_restarts: i64,
    ) -> Option<&[LogLine]> {
        let OldSandboxes { sandboxes, logs, .. } = &self.old_sandboxes;
        let of_pod = sandboxes.iter().filter(|sandbox| sandbox.pod == pod);
        let run = (of_pod.flat_map(|sandbox| &sandbox.containers))
            .rfind(|run| run.index == index && i64::from(run.attempt) <= max_restarts)?;
        logs.get(&run.id).map(|lines| &lines[..])
    }
}

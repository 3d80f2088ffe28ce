//! Starts, signals and ends a container's command, and hands it over to the prediction.

use prova_shell::{NotSimulated, ProcessTable, signals};

use crate::api::{ObjectKey, Str};
use crate::kernel::{SimTime, Span};
use crate::programs::shell::{self, ContainerImage, MainProgram, SigtermResponse};
use crate::runtime::Runtime;
use crate::runtime::config::lookup_by_image;
use crate::runtime::container_process::{CommandMode, ContainerProcess, PlannedExit};
use crate::runtime::cri_calls::SIGKILLED;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, RuntimeReply, SandboxId};
use crate::wire::process_messages::ProcessMessage;

use super::container_setup::termination_message_path;
use super::mentions;
use super::pod_processes::{ContainerShell, MAIN, PodProcesses};
use super::storage::FileContent;

/// Source: kubernetes/kubernetes:pkg/kubelet/container/runtime.go `MaxContainerTerminationMessageLength`.
const MAX_MESSAGE_BYTES: usize = 4096;
/// Source: the same file, `MaxContainerTerminationMessageLogLength` and `…LogLines`.
const MAX_MESSAGE_FROM_LOG: (usize, usize) = (2048, 80);

impl ContainerProcess {
    pub(super) fn can_start(&self) -> bool {
        !self.is_memory_limit_too_low()
            && self.behavior.as_ref().is_none_or(|behavior| behavior.starts)
    }

    /// A script that is not run, as in a container from a dump, counts as an unknown program.
    pub(super) fn main_program(&self, image: ContainerImage<'_>) -> MainProgram {
        let program = image.main_program();
        if program == MainProgram::Script && self.mode == CommandMode::Opaque {
            MainProgram::Unknown
        } else {
            program
        }
    }
}

impl Runtime {
    pub(super) fn image_of(&self, id: ContainerId) -> Option<ContainerImage<'_>> {
        let (process, sandbox) = self.process_and_sandbox(id)?;
        ContainerImage::new(&self.config.catalog, &sandbox.pod, process.index)
    }

    pub(super) fn pod_of(&self, id: ContainerId) -> Option<&PodProcesses> {
        Some(self.processes.pods.get(&self.containers.get(&id)?.sandbox)?)
    }

    pub(super) fn pod_mut(&mut self, id: ContainerId) -> Option<&mut PodProcesses> {
        let pod: &mut PodProcesses =
            self.processes.pods.get_mut(&self.containers.get(&id)?.sandbox)?;
        pod.revision += 1;
        Some(pod)
    }

    pub(super) fn shell(&self, id: ContainerId) -> Option<&ContainerShell> {
        self.pod_of(id)?.containers.get(&id)
    }

    pub(super) fn shell_mut(&mut self, id: ContainerId) -> Option<&mut ContainerShell> {
        self.pod_mut(id)?.containers.get_mut(&id)
    }

    pub(super) fn shell_decides(&self, id: ContainerId) -> bool {
        self.containers.get(&id).is_some_and(|process| process.mode == CommandMode::Evaluated)
    }

    /// Schedules a container's script for `since`. Any other program only affects its volumes.
    pub(in crate::runtime) fn start_command(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        since: SimTime,
    ) {
        let Some((process, sandbox)) = self.process_and_sandbox(id) else { return };
        let pod = &sandbox.pod;
        if process.behavior.is_none() && pod.spec.volumes.is_empty() || !process.can_start() {
            return;
        }
        let Some(image) = self.image_of(id) else { return };
        // A dump lacks the files and variables with which its pods are known to work.
        let mut indexes =
            (0..u16::MAX).map(ContainerIndex).take_while(|index| index.of(&pod.spec).is_some());
        let is_ephemeral = usize::from(process.index.0)
            >= pod.spec.init_containers.len() + pod.spec.regular_containers().len();
        let is_from_dump = !is_ephemeral
            && indexes.any(|index| {
                self.known_healthy.contains(pod, index)
                    && !self.known_healthy.is_injected(pod, index)
            });
        if process.behavior.is_none() || is_from_dump || image.main_program() != MainProgram::Script
        {
            return self.expose_volumes_to_program(cx, id);
        }
        let container = image.container();
        let by_image = lookup_by_image(&self.config.apps.by_image, &container.image);
        let is_overridden =
            by_image.into_iter().chain(self.owner_overrides(pod, &container.name)).any(|model| {
                model.runs_for.or(model.stops_after).is_some()
                    || model.exit_code.is_some()
                    || model.ignores_sigterm.is_some()
            });
        if let Some(process) = self.containers.get_mut(&id) {
            process.mode =
                if is_overridden { CommandMode::Predicted } else { CommandMode::Evaluated };
        }
        cx.after(since.since(cx.now()), ProcessMessage::RunCommand(id));
    }

    /// Lets the prediction decide how a container ends.
    pub(super) fn fall_back_to_prediction(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        what: &NotSimulated,
    ) {
        let Some(shell) = self.shell_mut(id) else { return };
        shell.is_incomplete = true;
        let (stop, setup) = (shell.predicted_stop, shell.setup.clone());
        self.expose_files_to_script(cx.now(), id, &setup.spawn.argv.join(" "), what);
        let Some(process) = self.containers.get_mut(&id) else { return };
        let Some(since) =
            process.running_since().filter(|_| process.mode == CommandMode::Evaluated)
        else {
            return;
        };
        process.mode = CommandMode::Predicted;
        let code = process.model.exit_code;
        let natural =
            process.model.runs_for.map(|span| PlannedExit { at: since + span, code, oom: false });
        for end in natural.into_iter().chain(stop) {
            self.exit_no_later_than(cx, id, PlannedExit { at: end.at.max(cx.now()), ..end });
        }
    }

    pub(in crate::runtime) fn exit_no_later_than(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        end: PlannedExit,
    ) {
        let process = self.containers.get(&id).filter(|process| process.is_running());
        if process.is_some_and(|process| process.end.is_none_or(|planned| end.at < planned.at)) {
            self.schedule_exit(cx, id, end);
        }
    }

    /// Sends SIGTERM, and SIGKILL after `timeout`. `predicted` applies unless a script handles the signal.
    pub(in crate::runtime) fn terminate(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        predicted: PlannedExit,
        timeout: Span,
    ) {
        let hangs = self.containers.get(&id).is_some_and(|process| process.hangs);
        let Some(shell) = self.shell(id).filter(|_| self.shell_decides(id) && !hangs) else {
            return self.exit_no_later_than(cx, id, predicted);
        };
        let (setup, is_first) = (&shell.setup, shell.predicted_stop.is_none());
        // Without a trap the prediction is exact, and an endless loop need not catch up.
        let is_exact =
            shell.schedule.is_self_contained || shell::has_shared_pid_namespace(&setup.pod.spec);
        if is_exact && !mentions(&setup.spawn.argv, "trap") {
            return self.exit_no_later_than(cx, id, predicted);
        }
        self.exit_no_later_than(
            cx,
            id,
            PlannedExit { at: cx.now() + timeout, code: SIGKILLED, oom: false },
        );
        if is_first {
            self.with_shell(cx, id, |shell| {
                (shell.predicted_stop, shell.schedule.is_self_contained) = (Some(predicted), false);
                shell.table.signal(MAIN, signals::TERM);
            });
        }
    }

    /// Handles `kill 1` for a program that is not simulated. PID 1 receives only the signals that it handles.
    ///
    /// Source: man7.org/linux/man-pages/man7/pid_namespaces.7.html.
    pub(super) fn signal_program(&mut self, cx: &mut Cx<'_>, id: ContainerId, signal: u8) {
        self.wake_pod_probes(cx, id);
        let Some(process) = self.containers.get_mut(&id) else { return };
        let is_ignored = process.hangs
            || process.model.ignores_sigterm
            || process
                .behavior
                .as_ref()
                .is_some_and(|behavior| behavior.term == SigtermResponse::Nothing);
        if !is_ignored && [signals::TERM, signals::INT, signals::QUIT].contains(&signal) {
            process.terminating = true;
            let (at, code) = (cx.now() + process.model.stops_after, process.model.stop_code);
            self.exit_no_later_than(cx, id, PlannedExit { at, code, oom: false });
        }
    }

    /// Ends the container of a control plane component, whose process is simulated by another actor.
    pub(super) fn exit_after_lost_lease(&mut self, cx: &mut Cx<'_>, pod: &ObjectKey, log: &str) {
        let Some(&id) = self.find_running_containers(pod, None).first() else { return };
        self.enter(cx, id);
        if let Some(shell) = self.shell_mut(id) {
            shell.log.write(cx.now(), log.as_bytes());
        }
        if let Some(pod) = self.containers.get(&id).map(|process| process.pod) {
            self.notify_kubelet(cx, RuntimeReply::LeaseLost { pod });
        }
        self.end_process(cx, id, PlannedExit { at: cx.now(), code: 1, oom: false });
    }

    /// Ends all processes of a container that has exited. Returns its termination message.
    pub(in crate::runtime) fn end_shell(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        code: i32,
    ) -> Option<Str> {
        self.shell(id)?;
        let reads_log = code != 0
            && self.shell_decides(id)
            && self.image_of(id)?.field("terminationMessagePolicy") == "FallbackToLogsOnError";
        self.shell_mut(id)?.schedule.ended_at = Some(cx.now());
        self.end_sessions(id, code);
        self.abort_handlers(cx, id);
        if reads_log {
            self.catch_up(cx, id);
        }
        let shell = self.shell_mut(id)?;
        if shell.schedule.wake_at.is_none_or(|at| at > cx.now()) {
            shell.table = ProcessTable::new();
        }
        let (bytes, max) =
            match self.pod_of(id)?.read(id, termination_message_path(self.image_of(id)?)) {
                FileContent::Bytes(bytes) if !bytes.is_empty() => (bytes, MAX_MESSAGE_BYTES),
                FileContent::Bytes(_)
                | FileContent::Directory
                | FileContent::Missing
                | FileContent::Unknown => (
                    self.shell(id).filter(|_| reads_log)?.log.tail(MAX_MESSAGE_FROM_LOG.1),
                    MAX_MESSAGE_FROM_LOG.0,
                ),
            };
        let message = String::from_utf8_lossy(&bytes[bytes.len().saturating_sub(max)..]);
        (!message.is_empty()).then(|| Str::from(&*message))
    }

    pub(in crate::runtime) fn remove_shell(&mut self, id: ContainerId) {
        if let Some(pod) = self.pod_mut(id) {
            pod.containers.remove(&id);
        }
    }

    pub(in crate::runtime) fn remove_pod_processes(&mut self, sandbox: SandboxId) {
        if let Some(pod) = self.processes.pods.remove(&sandbox) {
            pod.containers.keys().for_each(|id| self.end_sessions(*id, SIGKILLED));
        }
    }
}

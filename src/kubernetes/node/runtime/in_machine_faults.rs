//! Faults that occur inside a machine while the machine itself keeps running.

use crate::api::{ObjectKey, Str};
use crate::kernel::Shared;
use crate::wire::cri::{ContainerId, RuntimeReply, SandboxId};
use crate::wire::node_machine_messages::{BehaviorChange, RuntimeFault};
use crate::wire::{Cx, Note};

use super::Runtime;
use super::container_process::PlannedExit;
use super::cri_calls::SIGKILLED;
use super::resource_usage::node_usage::DataWrite;

impl Runtime {
    pub(super) fn inject_fault(&mut self, cx: &mut Cx<'_>, fault: RuntimeFault) {
        match fault {
            RuntimeFault::CrashContainer { pod, container, code, oom } => {
                let code = if oom { SIGKILLED } else { code };
                let end = PlannedExit { at: cx.now(), code, oom };
                for id in self.find_running_containers(&pod, container.as_ref()) {
                    if let Some(process) = self.containers.get_mut(&id) {
                        process.crash = None;
                    }
                    self.end_process(cx, id, end);
                }
            }
            RuntimeFault::PullFails { image, fails } => self.images.set_failing(image, fails),
            RuntimeFault::Behave { pod, change } => self.change_pod_behavior(cx, &pod, change),
            RuntimeFault::Fill { pod, volume, bytes } => {
                self.write_data(cx, &pod, DataWrite { volume, bytes });
            }
            RuntimeFault::SetModel { image, model } => {
                self.models.insert(image, model);
            }
            RuntimeFault::Daemon { up } => self.set_containerd_running(cx, up),
            RuntimeFault::Write { pod, container, path, text } => {
                let id = self.find_running_containers(&pod, container.as_ref()).first().copied();
                let is_read_only = id.is_some_and(|id| self.write_file(cx, id, &path, &text));
                if let Some(container) =
                    self.running_container_name(&pod, container.as_ref()).filter(|_| !is_read_only)
                {
                    cx.note(|| Note::Wrote { pod, container, path, text });
                }
            }
        }
    }

    fn running_container_name(&self, pod: &ObjectKey, container: Option<&Str>) -> Option<Str> {
        let first = self.find_running_containers(pod, container).into_iter().next()?;
        let sandbox =
            self.sandboxes.values().find(|sandbox| sandbox.containers.contains(&first))?;
        let index = self.containers.get(&first)?.index;
        index.of(&sandbox.pod.spec).map(|container| container.name.clone())
    }

    /// The running container with this name, or all running regular containers of the pod.
    pub(super) fn find_running_containers(
        &self,
        pod: &ObjectKey,
        name: Option<&Str>,
    ) -> Vec<ContainerId> {
        let sandboxes = self.sandboxes.values().filter(|sandbox| {
            let meta = &sandbox.pod.metadata;
            sandbox.ready && meta.name == pod.name && meta.namespace == pod.namespace
        });
        let ids = sandboxes.flat_map(|sandbox| {
            let spec = &sandbox.pod.spec;
            sandbox.containers.iter().copied().filter(move |id| {
                let process = self.containers.get(id).filter(|process| process.is_running());
                process.is_some_and(|process| match name {
                    Some(name) => {
                        process.index.of(spec).is_some_and(|container| container.name == *name)
                    }
                    None => !process.index.is_init(spec),
                })
            })
        });
        ids.collect()
    }

    fn change_pod_behavior(&mut self, cx: &mut Cx<'_>, pod: &ObjectKey, change: BehaviorChange) {
        let named =
            self.sandboxes.iter().filter(|(_, sandbox)| sandbox.pod.metadata.name == pod.name);
        let named: Vec<SandboxId> = named.map(|(id, _)| *id).collect();
        named.into_iter().for_each(|sandbox| self.wake_probes(cx, sandbox));
        let meta_of = |sandbox: &super::Sandbox| sandbox.pod.metadata.key();
        let is_target =
            |sandbox: &&mut Shared<super::Sandbox>| sandbox.ready && meta_of(sandbox) == *pod;
        match change {
            BehaviorChange::Slow(slow) => {
                self.sandboxes
                    .values_mut()
                    .filter(is_target)
                    .for_each(|sandbox| sandbox.extra_latency = slow);
            }
            BehaviorChange::NotReady(not_ready) => {
                self.sandboxes
                    .values_mut()
                    .filter(is_target)
                    .for_each(|sandbox| sandbox.not_ready = not_ready);
            }
            BehaviorChange::Hang(_)
            | BehaviorChange::CpuLoad(_)
            | BehaviorChange::Memory(_)
            | BehaviorChange::MoreMemory(_) => {
                for id in self.find_running_containers(pod, None) {
                    self.change_process_behavior(cx, id, change);
                }
                self.check_memory_pressure(cx);
                self.on_cpu_load_change(cx);
            }
            BehaviorChange::MoreFiles(count) => self.create_files(cx, pod, count),
            BehaviorChange::MoreProcesses(count) => self.start_processes(cx, pod, count),
        }
    }

    fn change_process_behavior(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        change: BehaviorChange,
    ) {
        let now = cx.now();
        let Some(process) = self.containers.get_mut(&id) else { return };
        match change {
            BehaviorChange::Hang(hangs) => process.hangs = hangs,
            BehaviorChange::CpuLoad(milli) => process.set_background_cpu(now, milli),
            BehaviorChange::Memory(bytes) => process.memory = bytes,
            BehaviorChange::MoreMemory(bytes) => {
                process.memory = process.memory.saturating_add(bytes)
            }
            BehaviorChange::Slow(_)
            | BehaviorChange::NotReady(_)
            | BehaviorChange::MoreFiles(_)
            | BehaviorChange::MoreProcesses(_) => {}
        }
        if process.is_out_of_memory() {
            self.end_process(cx, id, PlannedExit { at: now, code: SIGKILLED, oom: true });
        }
    }

    /// Stops or restarts containerd. Events from the outage are delivered on restart.
    fn set_containerd_running(&mut self, cx: &mut Cx<'_>, up: bool) {
        if self.daemon_up == up {
            return;
        }
        self.daemon_up = up;
        self.wake_all_probes(cx);
        let status = if up { RuntimeReply::Available } else { RuntimeReply::Unavailable };
        self.reply(cx, self.config.call, status);
        if up {
            for reply in std::mem::take(&mut self.undelivered) {
                self.reply(cx, self.config.call, reply);
            }
        }
    }
}

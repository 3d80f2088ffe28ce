//! Faults inside a machine that itself stays up.

use crate::api::{ObjectKey, Str};
use crate::kernel::Shared;
use crate::wire::Cx;
use crate::wire::Note;
use crate::wire::cri::{ContainerId, RuntimeReply, SandboxId};
use crate::wire::node_machine_messages::{Behaviour, RuntimeFault};

use super::Runtime;
use super::container_process::End;
use super::cri_calls::SIGKILLED;
use super::node_usage::Written;

impl Runtime {
    pub(super) fn fault(&mut self, cx: &mut Cx<'_>, fault: RuntimeFault) {
        match fault {
            RuntimeFault::CrashContainer { pod, container, code, oom } => {
                let code = if oom { SIGKILLED } else { code };
                let end = End { at: cx.now(), code, oom };
                for id in self.containers_of(&pod, container.as_ref()) {
                    self.end_process(cx, id, end);
                }
            }
            RuntimeFault::PullFails { image, fails } => self.images.set_failing(image, fails),
            RuntimeFault::Behave { pod, change } => self.behave(cx, &pod, change),
            RuntimeFault::Fill { pod, volume, bytes } => {
                self.fill(cx, &pod, Written { volume, bytes });
            }
            RuntimeFault::SetModel { image, model } => {
                self.models.insert(image, model);
            }
            RuntimeFault::Daemon { up } => self.set_daemon(cx, up),
            RuntimeFault::Write { pod, container, path, text } => {
                if let Some(container) = self.writer(&pod, container.as_ref()) {
                    cx.note(|| Note::Wrote { pod, container, path, text });
                }
            }
        }
    }

    /// The name of the container that writes, if it runs.
    fn writer(&self, pod: &ObjectKey, container: Option<&Str>) -> Option<Str> {
        let first = self.containers_of(pod, container).into_iter().next()?;
        let sandbox = self.sandboxes.values().find(|own| own.containers.contains(&first))?;
        let index = self.containers.get(&first)?.index;
        index.of(&sandbox.pod.spec).map(|own| own.name.clone())
    }

    /// The running containers of a pod: the one with this name, or all that are no init
    /// containers.
    pub(super) fn containers_of(&self, pod: &ObjectKey, name: Option<&Str>) -> Vec<ContainerId> {
        let sandboxes = self.sandboxes.values().filter(|sandbox| {
            let meta = &sandbox.pod.metadata;
            sandbox.ready && meta.name == pod.name && meta.namespace == pod.namespace
        });
        let of_sandboxes = sandboxes.flat_map(|sandbox| {
            let spec = &sandbox.pod.spec;
            sandbox.containers.iter().copied().filter(move |id| {
                let process = self.containers.get(id).filter(|process| process.is_running());
                process.is_some_and(|process| match name {
                    Some(name) => process.index.of(spec).is_some_and(|own| own.name == *name),
                    None => !process.index.is_init(spec),
                })
            })
        });
        of_sandboxes.collect()
    }

    fn behave(&mut self, cx: &mut Cx<'_>, pod: &ObjectKey, change: Behaviour) {
        let named = self.sandboxes.iter().filter(|(_, own)| own.pod.metadata.name == pod.name);
        let named: Vec<SandboxId> = named.map(|(id, _)| *id).collect();
        named.into_iter().for_each(|sandbox| self.wake_probes(cx, sandbox));
        let meta_of = |sandbox: &super::Sandbox| sandbox.pod.metadata.key();
        let of_pod =
            |sandbox: &&mut Shared<super::Sandbox>| sandbox.ready && meta_of(sandbox) == *pod;
        match change {
            Behaviour::Slow(slow) => {
                self.sandboxes.values_mut().filter(of_pod).for_each(|known| known.slow = slow);
            }
            Behaviour::NotReady(not) => {
                self.sandboxes.values_mut().filter(of_pod).for_each(|known| known.not_ready = not);
            }
            Behaviour::Hang(_)
            | Behaviour::CpuLoad(_)
            | Behaviour::Memory(_)
            | Behaviour::MoreMemory(_) => {
                for id in self.containers_of(pod, None) {
                    self.behave_process(cx, id, change);
                }
                self.weigh(cx);
            }
            Behaviour::MoreFiles(count) => self.make_files(cx, pod, count),
            Behaviour::MoreProcesses(count) => self.start_processes(cx, pod, count),
        }
    }

    fn behave_process(&mut self, cx: &mut Cx<'_>, id: ContainerId, change: Behaviour) {
        let now = cx.now();
        let Some(process) = self.containers.get_mut(&id) else { return };
        match change {
            Behaviour::Hang(hangs) => process.hangs = hangs,
            Behaviour::CpuLoad(milli) => process.burn(now, milli),
            Behaviour::Memory(bytes) => process.memory = bytes,
            Behaviour::MoreMemory(bytes) => process.memory = process.memory.saturating_add(bytes),
            Behaviour::Slow(_)
            | Behaviour::NotReady(_)
            | Behaviour::MoreFiles(_)
            | Behaviour::MoreProcesses(_) => {}
        }
        if process.is_out_of_memory() {
            self.end_process(cx, id, End { at: now, code: SIGKILLED, oom: true });
        }
    }

    /// containerd dies or comes back; what happened meanwhile is told then.
    fn set_daemon(&mut self, cx: &mut Cx<'_>, up: bool) {
        if self.daemon_up == up {
            return;
        }
        self.daemon_up = up;
        self.wake_all_probes(cx);
        let news = if up { RuntimeReply::Available } else { RuntimeReply::Unavailable };
        self.reply(cx, self.config.call, news);
        if up {
            for told in std::mem::take(&mut self.untold) {
                self.reply(cx, self.config.call, told);
            }
        }
    }
}

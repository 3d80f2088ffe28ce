//! Changes the resource limits of running containers.
//!
//! Simplified: one call changes the pod and its containers, where upstream each has its own, and the
//! runtime itself refuses a limit that lies below what a program holds; upstream the kubelet looks
//! first.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_manager.go
//! `validateMemoryResizeAction`.

use std::sync::Arc;

use crate::api::{Pod, PodSpec, Str};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, RuntimeReply, SandboxId};
use crate::wire::node_machine_messages::{RuntimeIn, RuntimeTimer};

use super::Runtime;
use super::container_process::Process;

impl Runtime {
    /// Gives the containers `now` the resources of `spec`; the others get them when they start anew.
    pub(super) fn resize(
        &mut self,
        cx: &mut Cx<'_>,
        id: SandboxId,
        (spec, now): (&PodSpec, &[ContainerIndex]),
    ) {
        let Some(sandbox) = self.sandboxes.get_mut(&id) else { return };
        let pod = sandbox.pod.clone();
        let ids: Vec<ContainerId> = sandbox.containers.clone();
        let concerned = |process: &Process| process.is_running() && now.contains(&process.index);
        let running: Vec<ContainerId> = ids
            .into_iter()
            .filter(|id| self.containers.get(id).is_some_and(|own| concerned(own)))
            .collect();
        let error = self.refusal(&pod.spec, spec, &running);
        if error.is_empty() {
            let of =
                |place: usize| ContainerIndex(u16::try_from(place).unwrap_or(u16::MAX)).of(spec);
            let new =
                pod.spec.with_resources(|place, _| of(place).map(|own| own.resources.clone()));
            if let Some(sandbox) = self.sandboxes.get_mut(&id) {
                sandbox.pod = Arc::new(Pod { spec: new.into(), ..Pod::clone(&pod) });
            }
            running.iter().for_each(|container| self.bound_anew(cx, *container, spec));
        }
        self.reply(cx, self.config.call, RuntimeReply::Resized { pod: pod.metadata.uid, error });
    }

    /// Why the new limits cannot be; empty when they can.
    fn refusal(&self, old: &PodSpec, new: &PodSpec, running: &[ContainerId]) -> Str {
        let processes = || running.iter().filter_map(|id| self.containers.get(id));
        let mut errors = Vec::new();
        let limit = |spec: &PodSpec| {
            spec.memory_bound().map_or(u64::MAX, |own| u64::try_from(own.value()).unwrap_or(0))
        };
        let held: u64 = processes().map(|process| process.memory).sum();
        if limit(new) < limit(old) && held >= limit(new) {
            let limit = limit(new);
            errors.push(format!(
                "attempting to set pod memory limit ({limit}) below current usage ({held})"
            ));
        }
        for process in processes() {
            let Some(container) = process.index.of(new) else { continue };
            let limit = Process::memory_limit_of(&container.bounded_by(new));
            if limit < process.memory_limit() && process.memory >= limit {
                errors.push(format!(
                    "attempting to set container {:?} memory limit ({limit}) below current usage ({})",
                    container.name, process.memory
                ));
            }
        }
        match errors.as_slice() {
            [] => Str::new(),
            [only] => format!("cannot decrease memory limits: {only}").into(),
            several => format!("cannot decrease memory limits: [{}]", several.join(", ")).into(),
        }
    }

    /// A process has other limits from now on; what waits in its queue is done sooner or later.
    fn bound_anew(&mut self, cx: &mut Cx<'_>, id: ContainerId, spec: &PodSpec) {
        let machine_milli = self.machine.cpu_milli;
        let Some(process) = self.containers.get_mut(&id) else { return };
        let Some(container) = process.index.of(spec) else { return };
        let now = cx.now();
        process.bound(now, &container.bounded_by(spec), machine_milli);
        if let Some(next) = process.queue.front() {
            let wait = next.done_at.since(now);
            process
                .done
                .arm(cx, wait, |ticket| RuntimeIn::Timer(RuntimeTimer::Done(id, ticket)).into());
        }
    }
}

//! Restores the pods that were already running here when the simulation began from a snapshot.

use std::sync::Arc;

use crate::api::pod::{ContainerState, ContainerStateTerminated, ContainerStatus};
use crate::api::{Pod, Str, Uid};
use crate::kernel::{Shared, Span};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, RunState, SandboxId};
use crate::wire::node_machine_messages::AppModel;

use super::Runtime;
use super::container_process::Process;
use super::cri_calls::SIGKILLED;

/// The reason of an end for want of memory.
const OUT_OF_MEMORY: &str = "OOMKilled";

impl Runtime {
    /// Takes a pod over as its status describes it: its sandbox with the address that it has, and
    /// the newest run of each of its containers. Gives the runs the names that they have here.
    pub fn take_over(&mut self, pod: &Arc<Pod>) -> Vec<(ContainerIndex, ContainerId)> {
        let count = pod.spec.init_containers.len() + pod.spec.containers.len();
        let indexes = (0..u16::try_from(count).unwrap_or(u16::MAX)).map(ContainerIndex);
        let runs = indexes.filter_map(|index| Some((index, status_of(pod, index)?)));
        let runs: Vec<_> =
            runs.filter_map(|(at, status)| Some((at, status, run(status)?))).collect();
        if runs.is_empty() && pod.status.pod_ip.is_empty() {
            return Vec::new();
        }
        let fresh = pod.status.pod_ip.is_empty().then(|| self.new_sandbox(pod.clone())).flatten();
        let sandbox = match fresh {
            Some((sandbox, _)) => sandbox,
            None => self.standing_sandbox(pod.clone(), pod.status.pod_ip.clone()),
        };
        let uid = pod.metadata.uid;
        let found = runs.into_iter().filter_map(|(index, status, state)| {
            let id = self.stand((uid, sandbox, index), pod, (status, state))?;
            Some((index, id))
        });
        found.collect()
    }

    /// The node reported no memory pressure, so the containers that were taken over fit on it. Their memory is
    /// a guess: where the guesses add up to too much, they are scaled down to three quarters of the eviction
    /// threshold.
    pub(crate) fn fit_memory(&mut self) {
        let (held, most) = (self.held_memory(), self.machine.stock.memory_watched);
        if held <= most {
            return;
        }
        for process in self.containers.values_mut().filter(|process| process.is_running()) {
            let share = u128::from(process.memory) * u128::from(most / 4 * 3) / u128::from(held);
            process.memory = u64::try_from(share).unwrap_or(process.memory);
        }
    }

    /// Containers like these are known to work.
    pub(crate) fn trust(&mut self, proven: super::Proven) {
        self.proven = proven;
    }

    /// An image that is on the disk from the beginning.
    pub fn keep_image(&mut self, image: Str) {
        self.images.keep(image);
    }

    /// An image that cannot be fetched from the beginning.
    pub fn miss_image(&mut self, image: Str) {
        // Without a tag the name would stand for every tag.
        let is_bare = super::image_store::tagless(&image) == image.as_str();
        let image = if is_bare { arcstr::format!("{image}:latest") } else { image };
        self.images.set_failing(Some(image), true);
    }

    /// One container with its newest run.
    fn stand(
        &mut self,
        place: (Uid, SandboxId, ContainerIndex),
        pod: &Pod,
        (status, state): (&ContainerStatus, RunState),
    ) -> Option<ContainerId> {
        let spec = place.2.of(&pod.spec)?;
        self.images.keep(spec.image.clone());
        let usual = self.settled_model(pod, place.2);
        let mut model = AppModel { listens_after: Span::ZERO, ..usual };
        if status.ready {
            // It serves, whatever its command seems to say.
            let plain = self.plain_model(pod, place.2);
            (model.ports, model.runs_for) = (plain.ports.clone(), plain.runs_for);
            model.ready_after = Span::ZERO;
        }
        let model = Arc::new(model);
        let attempt = u32::try_from(status.restart_count).unwrap_or(0);
        let mut process = Process::new(
            place,
            attempt,
            model,
            (spec, self.machine.cpu_milli),
            &self.config.catalog,
        );
        if status.ready {
            process.prove();
        }
        match state {
            RunState::Running { since } => process.run(since),
            RunState::Created | RunState::Exited { .. } => process.state = state,
        }
        let id = ContainerId(self.next_id());
        self.containers.insert(id, Shared::new(process));
        if let Some(sandbox) = self.sandboxes.get_mut(&place.1) {
            sandbox.containers.push(id);
        }
        Some(id)
    }

    /// What runs already goes on, and ends when it would.
    pub(super) fn go_on(&mut self, cx: &mut Cx<'_>) {
        let running = self.containers.iter().filter_map(|(id, own)| Some((*id, own.since()?)));
        let running: Vec<_> = running.collect();
        for (id, since) in running {
            self.plan_end(cx, id, since);
            self.begin_informers(cx, id, true);
        }
    }
}

fn status_of(pod: &Pod, index: ContainerIndex) -> Option<&ContainerStatus> {
    let name = &index.of(&pod.spec)?.name;
    let status = &pod.status;
    let all = if index.is_init(&pod.spec) {
        &status.init_container_statuses
    } else {
        &status.container_statuses
    };
    all.iter().find(|own| own.name == *name)
}

/// The newest run that a status tells of; none when the container was never started.
fn run(status: &ContainerStatus) -> Option<RunState> {
    let ContainerState { running, terminated, .. } = &status.state;
    if let Some(running) = running {
        return Some(RunState::Running { since: running.started_at.0 });
    }
    let end = terminated.as_ref().or(status.last_state.terminated.as_ref())?;
    let ContainerStateTerminated { exit_code, reason, started_at, finished_at, .. } = &**end;
    let oom = *exit_code == SIGKILLED && *reason == OUT_OF_MEMORY;
    Some(RunState::Exited { since: started_at.0, at: finished_at.0, code: *exit_code, oom })
}

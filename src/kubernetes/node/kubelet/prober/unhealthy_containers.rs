//! Kills a container that has failed its liveness or startup probe.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_manager.go `computePodActions`.

use crate::api::Kind;
use crate::api::pod::RestartPolicy;
use crate::kernel::Span;
use crate::wire::Cx;
use crate::wire::cri::{ContainerIndex, ProbeKind};
use crate::wire::decision_reasons::DecisionReason;

use super::probes::{probe_name, running_since};
use crate::kubelet::pod_termination::effective_grace_period;
use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::pod_worker_state::{PodStage, PodWorker};
use crate::kubelet::sync_pod::{container_name_at, needs_start};

impl WorkerContext {
    /// Kills the container, and unless its restart policy is `Never`, starts it again in the same sync. The exit
    /// code is not known when that is decided, so neither it nor a restart rule matters.
    pub(super) fn kill_unhealthy_container(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        index: ContainerIndex,
        kind: ProbeKind,
    ) {
        if worker.stage != PodStage::Active {
            return;
        }
        let policy = index.of(&worker.pod.spec).and_then(|container| container.restart_policy);
        let restarts = policy.unwrap_or(worker.pod.spec.restart_policy) != RestartPolicy::Never;
        // With no container left to keep or to start, upstream stops the whole pod instead.
        let stops_pod = !restarts && !keeps_other_container(worker, index);

        // The probe's grace period applies only if the container is stopped by itself.
        let probe = self.probe_spec(worker, index, kind);
        let probe_grace = probe.and_then(|probe| probe.termination_grace_period_seconds);
        let grace = match probe_grace.and_then(|seconds| u64::try_from(seconds).ok()) {
            Some(seconds) if !worker.is_deleting() && !stops_pod => Span::secs(seconds),
            Some(_) | None => effective_grace_period(worker),
        };

        let name = container_name_at(worker, index);
        let failure = format!("Container {name} failed {} probe", probe_name(kind).to_lowercase());
        let message = if restarts {
            format!("{failure}, will be restarted")
        } else if stops_pod {
            format!("Stopping container {name}")
        } else {
            failure
        };

        if restarts {
            worker.container_record_mut(index).begin_replacement();
        }
        if let Some(started) = running_since(worker.container_record(index)) {
            let reason =
                DecisionReason::ProbeKill { container: name, probe: kind, started, restarts };
            cx.note(|| reason.about(Kind::Pod, worker.pod.metadata.key()).into());
        }
        self.kill_container(cx, worker, index, grace, message);
    }
}

/// Whether a regular container other than `killed` keeps running or will be started.
fn keeps_other_container(worker: &PodWorker, killed: ContainerIndex) -> bool {
    let mut regular = worker.regular_and_init_indexes().skip(worker.pod.spec.init_containers.len());
    regular.any(|index| {
        let record = worker.container_record(index);
        let keeps_running = record.is_running_or_starting() && !record.stopping;
        index != killed && (keeps_running || needs_start(worker, index))
    })
}

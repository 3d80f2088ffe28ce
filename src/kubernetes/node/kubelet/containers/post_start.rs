//! The postStart hook: a container does not count as running until the hook has finished, and is killed if it
//! fails. The preStop hook is in `pod_termination`.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_container.go
//! `startContainer`, pkg/kubelet/lifecycle/handlers.go.

use crate::api::pod_probes::LifecycleHandler;
use crate::api::{Pod, Str};
use crate::client::EventDetails;
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, CriCall, HookKind, ProbeOutcome, RunState};

use crate::kubelet::pod_termination::effective_grace_period;
use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::pod_worker_state::{PodWorker, SyncStep};
use crate::kubelet::status::go_list_format::format_go_list;
use crate::kubelet::sync_pod::{container_name_at, needs_start};

/// A postStart hook has no timeout.
const NO_TIMEOUT: Span = Span::hours(24 * 365);
/// The waiting reason of a container whose hook has failed.
const HOOK_ERROR: &str = "PostStartHookError";

impl WorkerContext {
    pub(crate) fn run_post_start(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        (index, container): (ContainerIndex, ContainerId),
    ) {
        worker.step = SyncStep::PostStart(index);
        worker.extra_mut().started_at = cx.now();
        let hook = HookKind::PostStart;
        self.call_runtime(cx, CriCall::RunHook { container, hook, timeout: NO_TIMEOUT });
    }

    pub(crate) fn on_hook_finished(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        container: ContainerId,
        hook: HookKind,
        outcome: ProbeOutcome,
    ) {
        match (hook, worker.find_container_index(container)) {
            (HookKind::PreStop, _) => self.on_pre_stop_finished(cx, worker, (container, outcome)),
            (HookKind::PostStart, Some(index)) if worker.step == SyncStep::PostStart(index) => {
                let since = worker.extra_mut().started_at;
                if outcome == ProbeOutcome::Success {
                    self.on_container_running(cx, worker, (container, since));
                } else {
                    self.on_post_start_failed(cx, worker, (index, outcome));
                }
            }
            (HookKind::PostStart, _) => {}
        }
    }

    pub(crate) fn fail_post_start_if_exited(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        (container, state): (ContainerId, RunState),
    ) {
        let Some(index) = worker.find_container_index(container) else { return };
        let ended = matches!(state, RunState::Exited { .. });
        if ended && worker.step == SyncStep::PostStart(index) {
            self.on_post_start_failed(cx, worker, (index, ProbeOutcome::Unhealthy));
        }
    }

    fn on_post_start_failed(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut PodWorker,
        (index, outcome): (ContainerIndex, ProbeOutcome),
    ) {
        let event = EventDetails::warning("FailedPostStartHook", "PostStartHook failed");
        self.record_event(cx, &worker.pod, event);
        let message =
            hook_error_message(&worker.pod, &container_name_at(worker, index), (index, outcome));
        self.kill_container(
            cx,
            worker,
            index,
            effective_grace_period(worker),
            "FailedPostStartHook".to_owned(),
        );
        self.delay_container_start(cx, worker, index, SimTime::ZERO, HOOK_ERROR, message);
    }
}

/// Lets the status show the exit of a container that a failed hook killed, unless the container is restarted.
pub(crate) fn clear_hook_error_after_last_exit(worker: &mut PodWorker, index: ContainerIndex) {
    let held_back = worker.container_record(index).observed.held_back.as_ref();
    let has_failed_hook = held_back.is_some_and(|waiting| waiting.reason == HOOK_ERROR);
    if has_failed_hook && (worker.is_deleting() || !needs_start(worker, index)) {
        worker.container_record_mut(index).observed.held_back = None;
    }
}

/// The kubelet's message for a failed hook.
/// Simplified: command output and the fields of an invalid handler are not included.
fn hook_error_message(
    pod: &Pod,
    name: &Str,
    (index, outcome): (ContainerIndex, ProbeOutcome),
) -> String {
    let hook = index.of(&pod.spec).and_then(|container| container.post_start());
    let meta = &pod.metadata;
    let subject = format!(
        "for Container \"{name}\" in Pod \"{}_{}({})\"",
        meta.name, meta.namespace, meta.uid
    );
    match hook {
        Some(LifecycleHandler { exec: Some(exec), .. }) => {
            let command: Vec<&str> = exec.command.iter().map(Str::as_str).collect();
            let command = format_go_list(&command);
            format!(
                "Exec lifecycle hook ({command}) {subject} failed - error: command terminated with exit code 1, message: \"\""
            )
        }
        Some(LifecycleHandler { http_get: Some(get), .. }) => {
            let reason =
                if outcome == ProbeOutcome::Refused { "connection refused" } else { "i/o timeout" };
            format!("HTTP lifecycle hook ({}) {subject} failed - error: {reason}", get.path)
        }
        Some(hook) if hook.is_tcp_socket() => "Cannot run handler: invalid handler".to_owned(),
        Some(_) | None => String::new(),
    }
}

//! The postStart hook: a container does not count as running until the hook has finished, and is
//! killed if it fails. (The preStop hook is in `stop`.)
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/kuberuntime_container.go
//! `startContainer`, pkg/kubelet/lifecycle/handlers.go.

use crate::api::pod_probes::LifecycleHandler;
use crate::api::{Pod, Str};
use crate::client::Told;
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, CriCall, HookKind, ProbeOutcome, RunState};

use super::go_list_format::go_list;
use super::pod_termination::grace;
use super::pod_worker_context::Hub;
use super::pod_worker_state::{Step, Worker};
use super::sync_pod::name_of;

/// The kubelet waits for a postStart hook as long as it takes.
const FOR_EVER: Span = Span::hours(24 * 365);

impl Hub {
    /// A container was started that has a postStart hook.
    pub(super) fn run_post_start(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        (index, container): (ContainerIndex, ContainerId),
    ) {
        worker.step = Step::PostStart(index);
        worker.extra_mut().started_at = cx.now();
        let hook = HookKind::PostStart;
        self.cri(cx, CriCall::RunHook { container, hook, timeout: FOR_EVER });
    }

    /// A hook has ended.
    pub(super) fn hook_ended(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        (container, hook, outcome): (ContainerId, HookKind, ProbeOutcome),
    ) {
        match (hook, worker.index_of(container)) {
            (HookKind::PreStop, _) => self.pre_stop_over(cx, worker, (container, outcome)),
            (HookKind::PostStart, Some(index)) if worker.step == Step::PostStart(index) => {
                let since = worker.extra_mut().started_at;
                if outcome == ProbeOutcome::Success {
                    self.runs(cx, worker, (container, since));
                } else {
                    self.post_start_failed(cx, worker, (index, outcome));
                }
            }
            (HookKind::PostStart, _) => {}
        }
    }

    /// A container ends while its postStart hook runs: the hook ends with it.
    pub(super) fn ends_in_post_start(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        (container, state): (ContainerId, RunState),
    ) {
        let Some(index) = worker.index_of(container) else { return };
        let ended = matches!(state, RunState::Exited { .. });
        if ended && worker.step == Step::PostStart(index) {
            self.post_start_failed(cx, worker, (index, ProbeOutcome::Unhealthy));
        }
    }

    fn post_start_failed(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        (index, outcome): (ContainerIndex, ProbeOutcome),
    ) {
        let told = Told::warning("FailedPostStartHook", "PostStartHook failed");
        self.tell(cx, &worker.pod, told);
        let message = failure(&worker.pod, &name_of(worker, index), (index, outcome));
        self.kill(cx, worker, index, (grace(worker), "FailedPostStartHook".to_owned()));
        let why = ("PostStartHookError", message);
        self.hold_container(cx, worker, (index, SimTime::ZERO), why);
    }
}

/// What the kubelet says of a hook that failed.
/// Simplified: what a command prints is not known here.
fn failure(pod: &Pod, name: &Str, (index, outcome): (ContainerIndex, ProbeOutcome)) -> String {
    let hook = index.of(&pod.spec).and_then(|own| own.post_start());
    let meta = &pod.metadata;
    let whose = format!(
        "for Container \"{name}\" in Pod \"{}_{}({})\"",
        meta.name, meta.namespace, meta.uid
    );
    match hook {
        Some(LifecycleHandler { exec: Some(exec), .. }) => {
            let command: Vec<&str> = exec.command.iter().map(Str::as_str).collect();
            let command = go_list(&command);
            format!(
                "Exec lifecycle hook ({command}) {whose} failed - error: command terminated with exit code 1, message: \"\""
            )
        }
        Some(LifecycleHandler { http_get: Some(get), .. }) => {
            let why =
                if outcome == ProbeOutcome::Refused { "connection refused" } else { "i/o timeout" };
            format!("HTTP lifecycle hook ({}) {whose} failed - error: {why}", get.path)
        }
        Some(_) | None => String::new(),
    }
}

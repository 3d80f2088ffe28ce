//! Reads a container's probes and lifecycle hooks from its spec.

use crate::api::pod::Probe;
use crate::api::pod_probes::{ExecAction, HttpGetAction, LifecycleHandler};
use crate::api::{Container, PodSpec};
use crate::images::Catalog;
use crate::images::commands::{self, FileChanges};
use crate::images::rules::probe_port;
use crate::kernel::Span;
use crate::wire::cri::{ContainerIndex, HookKind, ProbeKind};

pub(super) fn probe_spec(container: &Container, kind: ProbeKind) -> Option<&Probe> {
    match kind {
        ProbeKind::Startup => container.startup_probe.as_ref(),
        ProbeKind::Readiness => container.readiness_probe.as_ref(),
        ProbeKind::Liveness => container.liveness_probe.as_ref(),
    }
}

pub(super) fn hook_spec(container: &Container, kind: HookKind) -> Option<&LifecycleHandler> {
    match kind {
        HookKind::PostStart => container.post_start(),
        HookKind::PreStop => container.pre_stop(),
    }
}

/// The port that a probe targets: `None` if it has no port, 0 if the named port does not exist.
pub(super) fn probed_port(container: &Container, kind: ProbeKind) -> Option<i32> {
    probe_port(container, probe_spec(container, kind)?)
}

/// Whether no container declares a port, so that the open ports are unknown.
pub(super) fn has_no_declared_ports(spec: &PodSpec) -> bool {
    spec.containers.iter().chain(&*spec.init_containers).all(|container| container.ports.is_empty())
}

/// The simulated effect of a lifecycle hook.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum HookAction {
    /// A command, with its duration and whether it succeeds.
    Exec(Span, bool),
    /// A command that the image lacks.
    MissingProgram,
    /// An HTTP request to this port of the pod, or of the hook's `host`.
    HttpGet(i32),
    /// The hook sleeps for the given duration, without interacting with the container's program.
    Sleep(Span),
    /// A `tcpSocket` action, which the kubelet refuses as an invalid handler.
    Invalid,
}

pub(super) fn hook_action(
    catalog: &Catalog,
    (spec, index): (&PodSpec, ContainerIndex),
    kind: HookKind,
    files: FileChanges,
) -> Option<HookAction> {
    let container = index.of(spec)?;
    Some(match hook_spec(container, kind)? {
        LifecycleHandler { exec: Some(ExecAction { command }), .. } => {
            let (duration, code) =
                commands::predict_exec(catalog, (spec, index), command, files, &|_| None);
            if code == Some(commands::NOT_STARTED) && duration == Some(Span::ZERO) {
                return Some(HookAction::MissingProgram);
            }
            HookAction::Exec(duration.unwrap_or(Span::MAX), code.is_none_or(|code| code == 0))
        }
        LifecycleHandler { http_get: Some(HttpGetAction { port, .. }), .. } => {
            HookAction::HttpGet(container.resolve_port(port).unwrap_or_default())
        }
        LifecycleHandler { sleep: Some(sleep), .. } => {
            HookAction::Sleep(Span::secs(u64::try_from(sleep.seconds).unwrap_or(0)))
        }
        LifecycleHandler { .. } => HookAction::Invalid,
    })
}

//! A container's probes and lifecycle hooks, as its manifest states them.

use crate::api::pod::Probe;
use crate::api::pod_probes::{ExecAction, HttpGetAction, LifecycleHandler};
use crate::api::{Container, PodSpec};
use crate::kernel::Span;
use crate::programs::Catalog;
use crate::programs::rules::probe_port;
use crate::programs::shell::{self, Files};
use crate::wire::cri::{ContainerIndex, HookKind, ProbeKind};

/// The probe of one kind, if the container has it.
pub(super) fn probe(container: &Container, kind: ProbeKind) -> Option<&Probe> {
    match kind {
        ProbeKind::Startup => container.startup_probe.as_ref(),
        ProbeKind::Readiness => container.readiness_probe.as_ref(),
        ProbeKind::Liveness => container.liveness_probe.as_ref(),
    }
}

/// The port that a probe of a container asks; none when it asks no port, 0 when the container has
/// none of that name.
pub(super) fn probed_port(container: &Container, kind: ProbeKind) -> Option<i32> {
    probe_port(container, probe(container, kind)?)
}

/// Whether no container of a pod names a port, so that nobody can say what is open.
pub(super) fn names_no_ports(spec: &PodSpec) -> bool {
    spec.containers.iter().chain(&*spec.init_containers).all(|own| own.ports.is_empty())
}

/// What a hook does, as far as it is played.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hook {
    /// A command takes so long, and succeeds or not.
    Exec(Span, bool),
    /// A request to a port of the program.
    HttpGet(i32),
    /// Nothing of the program is needed.
    Sleep(Span),
}

/// The hook of a container; none when it has no such hook.
pub(super) fn hook(
    catalog: &Catalog,
    (spec, index): (&PodSpec, ContainerIndex),
    kind: HookKind,
    files: Files,
) -> Option<Hook> {
    let container = index.of(spec)?;
    let handler = match kind {
        HookKind::PostStart => container.post_start(),
        HookKind::PreStop => container.pre_stop(),
    };
    Some(match handler? {
        LifecycleHandler { exec: Some(ExecAction { command }), .. } => {
            let (takes, code) = shell::beside(catalog, (spec, index), command, files, &|_| None);
            Hook::Exec(takes.unwrap_or(Span::MAX), code.is_none_or(|code| code == 0))
        }
        // Simplified: somebody else always answers.
        LifecycleHandler { http_get: Some(HttpGetAction { port, host, .. }), .. }
            if host.is_empty() =>
        {
            Hook::HttpGet(container.resolve_port(port).unwrap_or_default())
        }
        LifecycleHandler { sleep, .. } => {
            let seconds = sleep.as_ref().map_or(0, |own| own.seconds);
            Hook::Sleep(Span::secs(u64::try_from(seconds).unwrap_or(0)))
        }
    })
}

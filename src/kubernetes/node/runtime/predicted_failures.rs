//! Predicts a container's failures from its pod's spec alone. A cluster dump disproves those that are also predicted
//! for a pod that was ready in it, even if the template has changed in a way that could cause other failures.

use crate::api::pod::Probe;
use crate::api::{Pod, Str};
use crate::images::Catalog;
use crate::images::commands::{self, ContainerImage, FileChanges, MainProgram, ProcessEnd};
use crate::images::rules::{is_listening_on, probe_host, probe_port};
use crate::kernel::Span;
use crate::wire::cri::{ContainerIndex, ProbeKind, ProbeOutcome};

use super::handler_specs::probe_spec;

/// A ready pod disproves only an exit within this time, because it may not have reached a later one yet.
pub(super) const EARLY_EXIT: Span = Span::secs(10);

const COMMAND_NOT_FOUND: i32 = 127;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ProbeFailure {
    /// The exit code of an exec probe.
    Exit(i32),
    Network(ProbeOutcome),
}

/// The predicted failures of a container that should keep running.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct PredictedFailures {
    pub(super) exit_code: Option<i32>,
    /// Indexed by `ProbeKind`.
    probes: [Option<ProbeFailure>; 3],
}

impl PredictedFailures {
    /// `unchanged` names the pod's containers that start as they did in the dump.
    pub(super) fn of(
        catalog: &Catalog,
        pod: &Pod,
        index: ContainerIndex,
        unchanged: &[&Str],
    ) -> Self {
        let behavior =
            commands::predict_behavior(catalog, (&pod.spec, index), &pod.metadata, &|_| Some(true));
        let exit_code = behavior.and_then(|behavior| {
            let ProcessEnd::Exits(after, code) = behavior.end else { return None };
            (after < EARLY_EXIT).then_some(code)
        });
        let probes = [ProbeKind::Startup, ProbeKind::Readiness, ProbeKind::Liveness].map(|kind| {
            predict_probe(catalog, pod, index, probe_spec(index.of(&pod.spec)?, kind)?, unchanged)
        });
        Self { exit_code, probes }
    }

    /// Keeps the failures that `other` has too.
    pub(super) fn intersection(self, other: Self) -> Self {
        Self {
            exit_code: self.exit_code.filter(|_| self.exit_code == other.exit_code),
            probes: std::array::from_fn(|kind| {
                self.probes[kind].filter(|_| self.probes[kind] == other.probes[kind])
            }),
        }
    }

    pub(super) fn remove_exec_probes(&mut self) {
        for probe in &mut self.probes {
            probe.take_if(|failure| matches!(failure, ProbeFailure::Exit(_)));
        }
    }

    pub(super) const fn has_probe(&self, kind: ProbeKind) -> bool {
        self.probes[kind as usize].is_some()
    }
}

/// Returns `None` unless the probe needs a program, port or path that the pod's images and commands do not provide.
fn predict_probe(
    catalog: &Catalog,
    pod: &Pod,
    index: ContainerIndex,
    probe: &Probe,
    unchanged: &[&Str],
) -> Option<ProbeFailure> {
    let container = (&*pod.spec, index);
    if let Some(exec) = &probe.exec {
        let files = FileChanges::default().and_others(true);
        let (_, code) = commands::predict_exec(catalog, container, &exec.command, files, &|_| None);
        // Only a missing program is certain, because the dry run lacks the container's files and processes.
        return code
            .filter(|code| [COMMAND_NOT_FOUND, commands::NOT_STARTED].contains(code))
            .map(ProbeFailure::Exit);
    }
    let port = probe_port(index.of(&pod.spec)?, probe)?;
    if probe_host(probe).is_empty() && !may_listen(catalog, pod, port, unchanged) {
        return Some(ProbeFailure::Network(ProbeOutcome::Refused));
    }
    commands::known_probe_failure(catalog, container, probe).map(ProbeFailure::Network)
}

/// Whether any container that keeps running in the pod may open `port`.
fn may_listen(catalog: &Catalog, pod: &Pod, port: i32, unchanged: &[&Str]) -> bool {
    let containers = pod.spec.init_containers.iter().chain(&*pod.spec.containers);
    containers.zip((0..).map(ContainerIndex)).any(|(container, index)| {
        if index.is_init(&pod.spec) && container.restart_policy.is_none() {
            return false;
        }
        let program = ContainerImage::new(catalog, pod, index).map(|image| image.main_program());
        if program == Some(MainProgram::Sleep) {
            return false;
        }
        if let Some(ports) = commands::known_ports(catalog, container) {
            return ports.contains(&port);
        }
        // A changed sidecar may have served a port that it does not declare, and may no longer serve it.
        !unchanged.contains(&&container.name)
            || program == Some(MainProgram::Script)
            || is_listening_on(catalog, container, port) != Some(false)
    })
}

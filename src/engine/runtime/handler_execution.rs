//! Executes the kubelet's probes and lifecycle hooks against the simulated programs.

use std::cell::Cell;

use crate::api::{PodSpec, Str};
use crate::kernel::{SimTime, Span};
use crate::programs::Catalog;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, HookKind, ProbeKind, ProbeOutcome, RuntimeReply};

use super::Runtime;
use super::container_process::ContainerProcess;
use super::handler_specs::{self, HookAction};
use super::sandbox::Sandbox;
use super::steady_probes::MAX_STEADY_LATENCY;
use crate::programs::shell::{self, FileChanges, ServiceDependency, ServiceLookup};

impl Runtime {
    pub(super) fn process_and_sandbox(
        &self,
        id: ContainerId,
    ) -> Option<(&ContainerProcess, &Sandbox)> {
        let process = self.containers.get(&id)?;
        Some((process, self.sandboxes.get(&process.sandbox)?))
    }

    pub(super) fn run_probe(
        &mut self,
        cx: &mut Cx<'_>,
        container: ContainerId,
        request: (ProbeKind, Span),
    ) {
        let Some((process, sandbox)) = self.process_and_sandbox(container) else { return };
        let asks_service = Cell::new(false);
        let lookup = |need: &ServiceDependency| {
            asks_service.set(asks_service.get() || need.service != shell::LOCALHOST);
            self.can_reach_from(sandbox, need)
        };
        let (delay, outcome) =
            self.evaluate_probe(cx.now(), (container, process, sandbox), request, &lookup);
        let reply = RuntimeReply::Probed { pod: process.pod, container, probe: request.0, outcome };
        self.reply(cx, self.config.call + delay, reply);
        if outcome != ProbeOutcome::Success {
            let due = cx.now() + self.config.call + delay;
            if let Some(process) = self.containers.get_mut(&container) {
                process.record_probe_failure(request.0, due);
            }
        } else if delay <= MAX_STEADY_LATENCY
            && !asks_service.get()
            && self.is_probe_success_stable(cx.now(), (process, sandbox), request)
        {
            self.report_steady_probe(cx, container, request.0);
        }
    }

    /// The latency and outcome of a probe.
    fn evaluate_probe(
        &self,
        now: SimTime,
        (id, process, sandbox): (ContainerId, &ContainerProcess, &Sandbox),
        request: (ProbeKind, Span),
        lookup: ServiceLookup<'_>,
    ) -> (Span, ProbeOutcome) {
        let container = process.index.of(&sandbox.pod.spec);
        let port = container.and_then(|container| handler_specs::probed_port(container, request.0));
        let closed = !process.known_healthy
            && port.is_some_and(|port| !self.is_port_open((process, sandbox), port));
        let spec: &PodSpec = &sandbox.pod.spec;
        let refused = || {
            let probe = handler_specs::probe_spec(container?, request.0)
                .filter(|_| !process.known_healthy)?;
            if let Some(outcome) = self.probe_served_files(now, id, probe) {
                return Some(outcome);
            }
            let age = now.since(process.running_since()?);
            shell::known_probe_failure(&self.config.catalog, (spec, process.index), probe).or_else(
                || {
                    shell::runtime_probe_failure(
                        &self.config.catalog,
                        (container?, age),
                        probe,
                        lookup,
                    )
                },
            )
        };
        if closed {
            (Span::ZERO, ProbeOutcome::Refused)
        } else {
            let result = process.probe(now, request, (sandbox.extra_latency, sandbox.not_ready));
            let command = container.and_then(|container| {
                handler_specs::probe_spec(container, request.0)?.exec.as_ref()
            });
            let forced_unready = sandbox.not_ready && request.0 == ProbeKind::Readiness;
            match command.filter(|_| !forced_unready && !process.known_healthy) {
                Some(exec) => {
                    let target = (process, spec, now);
                    exec_probe_outcome(
                        &self.config.catalog,
                        target,
                        (&exec.command, request.1, lookup),
                        result,
                    )
                }
                None if result.1 == ProbeOutcome::Success => {
                    (result.0, refused().unwrap_or(result.1))
                }
                None => result,
            }
        }
    }

    /// Whether any container of the pod listens on `port`, since they share one address.
    fn is_port_open(&self, (process, sandbox): (&ContainerProcess, &Sandbox), port: i32) -> bool {
        let spec = &sandbox.pod.spec;
        let opens = |other: &ContainerProcess| {
            other.index.of(spec).is_some_and(|container| {
                other.is_listening_on_port(&self.config.catalog, container, port)
            })
        };
        let all = sandbox.containers.iter().filter_map(|id| self.containers.get(id));
        let mut running = all.filter(|other| other.is_running());
        opens(process) || running.any(|other| opens(other))
    }

    /// Whether a command in a running container can reach a Service or a port of its own pod.
    fn can_reach_from(&self, sandbox: &Sandbox, need: &ServiceDependency) -> Option<bool> {
        if need.service != shell::LOCALHOST {
            return self.can_reach(need, &sandbox.pod);
        }
        let port = need.port?;
        let all = sandbox.containers.iter().filter_map(|id| self.containers.get(id));
        let mut running = all.filter(|process| process.is_running());
        // If the port may be open, the result is unknown, because it depends on the program that is
        // listening.
        let may_listen = |process: &ContainerProcess| {
            process.model.ports.as_ref().is_none_or(|ports| ports.contains(&port))
        };
        (!running.any(|process| may_listen(process))).then_some(false)
    }

    /// Predicts a hook that began `elapsed` ago.
    pub(super) fn run_hook(
        &self,
        cx: &mut Cx<'_>,
        container: ContainerId,
        (hook, timeout): (HookKind, Span),
        elapsed: Span,
    ) {
        let Some((process, sandbox)) = self.process_and_sandbox(container) else { return };
        let spec: &PodSpec = &sandbox.pod.spec;
        let files = match hook {
            HookKind::PostStart => program_files(&self.config.catalog, process, spec, cx.now()),
            HookKind::PreStop => container_files(&self.config.catalog, process, spec, cx.now()),
        };
        let (duration, outcome) = match handler_specs::hook_action(
            &self.config.catalog,
            (spec, process.index),
            hook,
            files,
        ) {
            None => (Span::ZERO, ProbeOutcome::Success),
            Some(HookAction::Sleep(span)) => (span, ProbeOutcome::Success),
            Some(HookAction::Exec(span, true)) if process.is_running() => {
                (span, ProbeOutcome::Success)
            }
            Some(HookAction::Exec(span, false)) if process.is_running() => {
                (span, ProbeOutcome::Unhealthy)
            }
            Some(HookAction::Exec(..)) => (Span::ZERO, ProbeOutcome::Unhealthy),
            Some(HookAction::HttpGet(port)) => {
                let opens = process.index.of(spec).is_some_and(|container| {
                    process.is_listening_on_port(&self.config.catalog, container, port)
                });
                let request = (ProbeKind::Liveness, timeout);
                let result = process.probe(cx.now(), request, (sandbox.extra_latency, false));
                if opens { result } else { (Span::ZERO, ProbeOutcome::Refused) }
            }
        };
        let late = duration > timeout;
        let (duration, outcome) =
            if late { (timeout, ProbeOutcome::TimedOut) } else { (duration, outcome) };
        let reply = RuntimeReply::HookEnded { pod: process.pod, container, hook, outcome };
        self.reply(cx, self.config.call + duration.saturating_sub(elapsed), reply);
    }
}

/// The files that a container's program has created and removed so far.
fn program_files(
    catalog: &Catalog,
    process: &ContainerProcess,
    spec: &PodSpec,
    now: SimTime,
) -> FileChanges {
    let (behavior, since) = (process.behavior.as_ref(), process.running_since());
    let files = behavior.zip(since).map(|(behavior, since)| behavior.files.after(now.since(since)));
    files.unwrap_or_else(|| FileChanges::at_start(catalog, spec, process.index))
}

/// Like `program_files`, but allows for unknown files written by a postStart hook.
fn container_files(
    catalog: &Catalog,
    process: &ContainerProcess,
    spec: &PodSpec,
    now: SimTime,
) -> FileChanges {
    let hook = process.index.of(spec).and_then(|container| container.post_start());
    let others = hook.is_some_and(|hook| hook.exec.is_some());
    program_files(catalog, process, spec, now).and_others(others)
}

/// Uses the command's exit code if it is known, otherwise the program's `result`.
fn exec_probe_outcome(
    catalog: &Catalog,
    (process, spec, now): (&ContainerProcess, &PodSpec, SimTime),
    (command, timeout, lookup): (&[Str], Span, ServiceLookup<'_>),
    result: (Span, ProbeOutcome),
) -> (Span, ProbeOutcome) {
    if !process.is_running() || process.hangs {
        return result;
    }
    let files = container_files(catalog, process, spec, now);
    match shell::predict_exec(catalog, (spec, process.index), command, files, lookup) {
        (None, _) => (timeout, ProbeOutcome::TimedOut),
        (Some(duration), _) if duration > timeout => (timeout, ProbeOutcome::TimedOut),
        (Some(_), Some(shell::NOT_STARTED)) => (Span::ZERO, ProbeOutcome::Errored),
        (Some(duration), Some(0)) => (duration, ProbeOutcome::Success),
        (Some(duration), Some(_)) => (duration, ProbeOutcome::Unhealthy),
        (Some(_), None) => result,
    }
}

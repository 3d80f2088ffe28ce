//! Executes the kubelet's probes and lifecycle hooks against the simulated programs.

use std::cell::Cell;

use crate::api::{PodSpec, Str};
use crate::kernel::{SimTime, Span};
use crate::programs::Catalog;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, HookKind, ProbeKind, ProbeOutcome, RuntimeReply};

use super::Runtime;
use super::container_process::Process;
use super::handler_specs::{self, Hook};
use super::sandbox::Sandbox;
use super::steady_probes::STEADY_WAIT_MAX;
use crate::programs::shell::{self, Files, Need, ServiceLookup};

impl Runtime {
    /// A container and the sandbox it lives in.
    fn asked(&self, id: ContainerId) -> Option<(&Process, &Sandbox)> {
        let process = self.containers.get(&id)?;
        Some((process, self.sandboxes.get(&process.sandbox)?))
    }

    pub(super) fn probe(
        &mut self,
        cx: &mut Cx<'_>,
        container: ContainerId,
        ask: (ProbeKind, Span),
    ) {
        let Some((process, sandbox)) = self.asked(container) else { return };
        let asks_service = Cell::new(false);
        let sight = |need: &Need| {
            asks_service.set(asks_service.get() || need.service != shell::HERE);
            self.sees_from(sandbox, need)
        };
        let (waits, outcome) = self.answer(cx.now(), (process, sandbox), ask, &sight);
        let reply = RuntimeReply::Probed { pod: process.pod, container, probe: ask.0, outcome };
        self.reply(cx, self.config.call + waits, reply);
        if outcome != ProbeOutcome::Success {
            let due = cx.now() + self.config.call + waits;
            if let Some(process) = self.containers.get_mut(&container) {
                process.fails_at(ask.0, due);
            }
        } else if waits <= STEADY_WAIT_MAX
            && !asks_service.get()
            && self.stays_successful(cx.now(), (process, sandbox), ask)
        {
            self.tell_steady(cx, container, ask.0);
        }
    }

    /// What a probe finds, and after what time.
    fn answer(
        &self,
        now: SimTime,
        (process, sandbox): (&Process, &Sandbox),
        ask: (ProbeKind, Span),
        sight: ServiceLookup<'_>,
    ) -> (Span, ProbeOutcome) {
        let own = process.index.of(&sandbox.pod.spec);
        let port = own.and_then(|own| handler_specs::probed_port(own, ask.0));
        let closed =
            !process.proven && port.is_some_and(|port| !self.is_open((process, sandbox), port));
        let spec: &PodSpec = &sandbox.pod.spec;
        let refused = || {
            let probe = handler_specs::probe(own?, ask.0).filter(|_| !process.proven)?;
            let age = now.since(process.since()?);
            shell::refuses(&self.config.catalog, (spec, process.index), probe)
                .or_else(|| shell::falters(&self.config.catalog, (own?, age), probe, sight))
        };
        if closed {
            (Span::ZERO, ProbeOutcome::Refused)
        } else {
            let answer = process.probe(now, ask, (sandbox.slow, sandbox.not_ready));
            let command = own.and_then(|own| handler_specs::probe(own, ask.0)?.exec.as_ref());
            let told_off = sandbox.not_ready && ask.0 == ProbeKind::Readiness;
            match command.filter(|_| !told_off && !process.proven) {
                Some(own) => {
                    let place = (process, spec, now);
                    executed(&self.config.catalog, place, (&own.command, ask.1, sight), answer)
                }
                None if answer.1 == ProbeOutcome::Success => {
                    (answer.0, refused().unwrap_or(answer.1))
                }
                None => answer,
            }
        }
    }

    /// Whether the program of a container listens on a port, or another one of its pod: they share one
    /// address.
    fn is_open(&self, (process, sandbox): (&Process, &Sandbox), port: i32) -> bool {
        let spec = &sandbox.pod.spec;
        let opens = |own: &Process| {
            own.index
                .of(spec)
                .is_some_and(|container| own.opens(&self.config.catalog, container, port))
        };
        let all = sandbox.containers.iter().filter_map(|id| self.containers.get(id));
        let mut running = all.filter(|own| own.is_running());
        opens(process) || running.any(|own| opens(own))
    }

    /// What a command in a container that runs finds of a Service, or of a port of its own pod.
    fn sees_from(&self, sandbox: &Sandbox, need: &Need) -> Option<bool> {
        if need.service != shell::HERE {
            return self.sees(need, &sandbox.pod);
        }
        let port = need.port?;
        let all = sandbox.containers.iter().filter_map(|id| self.containers.get(id));
        let mut running = all.filter(|process| process.is_running());
        // Whether somebody answers at an open port is the program's to say.
        let may = |process: &Process| {
            process.model.ports.as_ref().is_none_or(|ports| ports.contains(&port))
        };
        (!running.any(|process| may(process))).then_some(false)
    }

    pub(super) fn run_hook(
        &self,
        cx: &mut Cx<'_>,
        container: ContainerId,
        (hook, timeout): (HookKind, Span),
    ) {
        let Some((process, sandbox)) = self.asked(container) else { return };
        let spec: &PodSpec = &sandbox.pod.spec;
        let files = match hook {
            HookKind::PostStart => own_files(&self.config.catalog, process, spec, cx.now()),
            HookKind::PreStop => files_of(&self.config.catalog, process, spec, cx.now()),
        };
        let (takes, outcome) =
            match handler_specs::hook(&self.config.catalog, (spec, process.index), hook, files) {
                None => (Span::ZERO, ProbeOutcome::Success),
                Some(Hook::Sleep(span)) => (span, ProbeOutcome::Success),
                Some(Hook::Exec(span, true)) if process.is_running() => {
                    (span, ProbeOutcome::Success)
                }
                Some(Hook::Exec(span, false)) if process.is_running() => {
                    (span, ProbeOutcome::Unhealthy)
                }
                Some(Hook::Exec(..)) => (Span::ZERO, ProbeOutcome::Unhealthy),
                Some(Hook::HttpGet(port)) => {
                    let opens = process
                        .index
                        .of(spec)
                        .is_some_and(|own| process.opens(&self.config.catalog, own, port));
                    let ask = (ProbeKind::Liveness, timeout);
                    let answer = process.probe(cx.now(), ask, (sandbox.slow, false));
                    if opens { answer } else { (Span::ZERO, ProbeOutcome::Refused) }
                }
            };
        let late = takes > timeout;
        let (takes, outcome) =
            if late { (timeout, ProbeOutcome::TimedOut) } else { (takes, outcome) };
        let reply = RuntimeReply::HookEnded { pod: process.pod, container, hook, outcome };
        self.reply(cx, self.config.call + takes, reply);
    }
}

/// The files that a container's program has made and removed so far.
fn own_files(catalog: &Catalog, process: &Process, spec: &PodSpec, now: SimTime) -> Files {
    let (played, since) = (process.played.as_ref(), process.since());
    let files = played.zip(since).map(|(course, since)| course.files.after(now.since(since)));
    files.unwrap_or_else(|| Files::at_start(catalog, spec, process.index))
}

/// The same with those of the hook after the start, which nobody follows.
fn files_of(catalog: &Catalog, process: &Process, spec: &PodSpec, now: SimTime) -> Files {
    let hook = process.index.of(spec).and_then(|own| own.post_start());
    let others = hook.is_some_and(|hook| hook.exec.is_some());
    own_files(catalog, process, spec, now).and_others(others)
}

/// What a probe finds that runs a command: if the command's result is known, it counts; else the
/// program decides, with `answer`.
fn executed(
    catalog: &Catalog,
    (process, spec, now): (&Process, &PodSpec, SimTime),
    (command, timeout, sight): (&[Str], Span, ServiceLookup<'_>),
    answer: (Span, ProbeOutcome),
) -> (Span, ProbeOutcome) {
    if !process.is_running() || process.hangs {
        return answer;
    }
    let files = files_of(catalog, process, spec, now);
    match shell::beside(catalog, (spec, process.index), command, files, sight) {
        (None, _) => (timeout, ProbeOutcome::TimedOut),
        (Some(takes), _) if takes > timeout => (timeout, ProbeOutcome::TimedOut),
        (Some(_), Some(shell::NOT_STARTED)) => (Span::ZERO, ProbeOutcome::Errored),
        (Some(takes), Some(0)) => (takes, ProbeOutcome::Success),
        (Some(takes), Some(_)) => (takes, ProbeOutcome::Unhealthy),
        (Some(_), None) => answer,
    }
}

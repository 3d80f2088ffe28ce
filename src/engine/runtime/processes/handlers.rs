//! Runs exec probes and exec hooks in the shell. The prediction decides those that it cannot simulate.

use prova_shell::{Event, Pid, Spawn, Stdin};

use crate::api::{Container, Str};
use crate::kernel::{SimTime, Span};
use crate::programs::shell::{MainProgram, is_plain_sleep};
use crate::runtime::{Runtime, handler_specs};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, HookKind, ProbeKind, ProbeOutcome, RuntimeReply, SandboxId};

use super::mentions;

/// Source: kubernetes/kubernetes:pkg/probe/exec/exec.go `maxReadLength`.
const MAX_OUTPUT_BYTES: usize = 10 << 10;
/// Commands that ask about the container's own program, which the catalogue knows better.
const PROGRAM_CHECKS: &str = "curl kill nc ps wget";
/// Words that make a result depend on more than files.
const VOLATILE_WORDS: &str = "date kill ps RANDOM";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::runtime) enum HandlerKind {
    Probe(ProbeKind),
    Hook(HookKind),
}

/// A running probe or hook.
#[derive(Clone, Debug)]
pub(super) struct Handler {
    kind: HandlerKind,
    pub(super) pid: Pid,
    started: SimTime,
    pub(super) deadline: SimTime,
    output: Vec<u8>,
    /// Whether the result can differ while the files stay the same.
    is_volatile: bool,
}

fn command_of(container: &Container, kind: HandlerKind) -> Option<&[Str]> {
    let exec = match kind {
        HandlerKind::Probe(probe) => handler_specs::probe_spec(container, probe)?.exec.as_deref(),
        HandlerKind::Hook(HookKind::PostStart) => container.post_start()?.exec.as_ref(),
        HandlerKind::Hook(HookKind::PreStop) => container.pre_stop()?.exec.as_ref(),
    };
    Some(&exec?.command)
}

impl Runtime {
    /// Whether a session or a `write` step has changed a file in a container's pod.
    pub(in crate::runtime) fn is_pod_modified(&self, id: ContainerId) -> bool {
        self.pod_of(id).is_some_and(|pod| pod.containers.values().any(|shell| shell.is_modified))
    }

    /// Starts a probe or hook in the shell. Returns `None` if it is left to the prediction.
    pub(in crate::runtime) fn start_handler(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        kind: HandlerKind,
        timeout: Span,
    ) -> Option<()> {
        let (process, sandbox) = self.process_and_sandbox(id)?;
        let command = command_of(process.index.of(&sandbox.pod.spec)?, kind)?;
        let is_forced = sandbox.not_ready && kind == HandlerKind::Probe(ProbeKind::Readiness);
        if is_forced
            || process.known_healthy
            || process.hangs
            || !process.is_running()
            || is_plain_sleep(command)
        {
            return None;
        }
        let image = self.image_of(id)?;
        let is_opaque =
            !self.shell_decides(id) && process.main_program(image) != MainProgram::Sleep;
        let is_post_start = kind == HandlerKind::Hook(HookKind::PostStart);
        let can_run = image.can_run(command);
        let argv: Vec<String> = command.iter().map(Str::to_string).collect();
        // The prediction knows what the rest of an incomplete script does to files.
        let is_stale = matches!(kind, HandlerKind::Probe(_))
            && self.shell(id).is_some_and(|shell| shell.is_incomplete && !shell.is_modified);
        if is_stale || !can_run && !is_post_start {
            return None;
        }
        self.enter(cx, id);
        let text = self.with_script_files(id, &argv);
        if !can_run || is_opaque && mentions(&text, PROGRAM_CHECKS) {
            if is_post_start {
                self.expose_files_to_script(
                    cx.now(),
                    id,
                    &text.join(" "),
                    &prova_shell::NotSimulated::Program(argv),
                );
                self.with_shell(cx, id, |_| {});
            }
            return None;
        }
        self.shell(id)?;
        let (started, is_volatile) = (cx.now(), mentions(&text, VOLATILE_WORDS));
        self.with_shell(cx, id, |shell| {
            let pid = shell.table.spawn(Spawn {
                argv,
                stdin: Stdin::Closed,
                ..shell.setup.spawn.clone()
            });
            shell.table.set_unknown_variables(
                pid,
                &shell.setup.unknown_variables,
                shell.setup.has_image_variables,
            );
            let (deadline, output) = (started + timeout, Vec::new());
            shell.handlers.push(Handler { kind, pid, started, deadline, output, is_volatile });
            shell.schedule.is_self_contained = false;
        });
        Some(())
    }

    pub(super) fn forward_to_handler(
        &mut self,
        cx: &mut Cx<'_>,
        id: ContainerId,
        event: &Event,
        has_written: bool,
    ) -> Option<()> {
        let pid = super::sessions::session_of(event)?;
        let position = self.shell(id)?.handlers.iter().position(|handler| handler.pid == pid)?;
        let handlers = &mut self.shell_mut(id)?.handlers;
        if let Event::Output { bytes, .. } = event {
            let output = &mut handlers[position].output;
            output.extend(bytes.iter().take(MAX_OUTPUT_BYTES - output.len()));
        } else if let Event::Exited { code, .. } = event {
            let mut handler = handlers.remove(position);
            handler.is_volatile |= has_written;
            let outcome = if *code == 0 { ProbeOutcome::Success } else { ProbeOutcome::Unhealthy };
            self.finish_handler(cx, id, &handler, outcome);
        } else if let Event::NotSimulated { what, .. } = event {
            let Handler { kind, started, deadline, .. } = handlers.remove(position);
            let (timeout, elapsed) = (deadline.since(started), cx.now().since(started));
            match kind {
                HandlerKind::Probe(probe) => self.run_probe(cx, id, (probe, timeout)),
                HandlerKind::Hook(hook) => {
                    self.run_hook(cx, id, (hook, timeout), elapsed);
                    let script = command_of(self.image_of(id)?.container(), kind)?.join(" ");
                    self.expose_files_to_script(cx.now(), id, &script, what);
                }
            }
        } else {
            handlers[position].is_volatile = true;
        }
        Some(())
    }

    fn finish_handler(
        &mut self,
        cx: &mut Cx<'_>,
        container: ContainerId,
        handler: &Handler,
        outcome: ProbeOutcome,
    ) {
        let Some(process) = self.containers.get_mut(&container) else { return };
        let (pod, now, delay) = (process.pod, cx.now(), self.config.call);
        let probe = match handler.kind {
            HandlerKind::Probe(probe) => probe,
            HandlerKind::Hook(hook) => {
                return self.reply(
                    cx,
                    delay,
                    RuntimeReply::HookEnded { pod, container, hook, outcome },
                );
            }
        };
        if outcome != ProbeOutcome::Success {
            process.record_probe_failure(probe, now + delay);
        }
        let is_steady = self.lets_probes_sleep
            && probe != ProbeKind::Startup
            && !(process.terminating || handler.is_volatile)
            && handler.started == now
            && process.last_failure_delivery_time(probe) < now;
        let reply = if outcome == ProbeOutcome::Unhealthy {
            let output = Str::from(&*String::from_utf8_lossy(&handler.output));
            RuntimeReply::ProbeFailed { pod, container, probe, output }
        } else {
            RuntimeReply::Probed { pod, container, probe, outcome }
        };
        self.reply(cx, delay, reply);
        if is_steady {
            self.report_steady_probe(cx, container, probe);
        }
    }

    /// Kills the probes and hooks that have timed out.
    pub(super) fn expire_handlers(&mut self, cx: &mut Cx<'_>, sandbox: SandboxId) {
        let Some(pod) = self.processes.pods.get_mut(&sandbox) else { return };
        let (now, mut expired) = (cx.now(), Vec::new());
        for (id, shell) in pod.containers.iter_mut() {
            for handler in shell.handlers.extract_if(.., |handler| handler.deadline <= now) {
                shell.table.kill_session(handler.pid);
                shell.schedule.wake_by(now);
                expired.push((*id, handler));
            }
        }
        for (id, handler) in expired {
            self.finish_handler(cx, id, &handler, ProbeOutcome::TimedOut);
        }
    }

    /// Fails the probes and hooks of a container that has exited.
    pub(super) fn abort_handlers(&mut self, cx: &mut Cx<'_>, id: ContainerId) {
        for handler in
            self.shell_mut(id).map(|shell| std::mem::take(&mut shell.handlers)).unwrap_or_default()
        {
            self.finish_handler(cx, id, &handler, ProbeOutcome::Unhealthy);
        }
    }
}

//! Tells the kubelet which probes can only succeed, so that they may sleep, and when that ends.
//!
//! Both messages take no time: they are no part of the CRI, and the real kubelet probes on.
//!
//! Invariant: whatever changes something that `probe` reads of a pod calls `wake_probes`.

use crate::kernel::{SimTime, Span};
use crate::programs::shell;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ProbeKind, ProbeOutcome, RuntimeReply, SandboxId};

use super::Runtime;
use super::container_process::Process;
use super::handler_specs;
use super::sandbox::Sandbox;

/// The longest that a steady probe waits for its answer. It is less than the shortest period and
/// timeout, one second, so that no skipped answer could have come after the next one.
pub(super) const STEADY_WAIT_MAX: Span = Span::millis(500);

impl Runtime {
    /// Whether a probe that has just succeeded, without asking for a Service, does so at any later time
    /// unless its pod is changed.
    pub(super) fn stays_successful(
        &self,
        now: SimTime,
        (process, sandbox): (&Process, &Sandbox),
        ask: (ProbeKind, Span),
    ) -> bool {
        let (kind, _) = ask;
        // With time alone a program only comes to listen, gets ready and works off its backlog.
        let (waits, outcome) = process.probe(now, ask, (sandbox.slow, sandbox.not_ready));
        let is_well = outcome == ProbeOutcome::Success && waits <= STEADY_WAIT_MAX;
        let is_last = kind == ProbeKind::Startup || process.terminating;
        if !self.lets_probes_sleep || !is_well || is_last || process.failed_until(kind) >= now {
            return false;
        }
        if process.proven {
            return true;
        }
        let Some(own) = process.index.of(&sandbox.pod.spec) else { return false };
        let Some(probe) = handler_specs::probe(own, kind) else { return false };
        if probe.exec.is_some() {
            let age = now.since(process.since().unwrap_or(now));
            return process.played.as_ref().is_none_or(|own| own.files.after(age) == own.files);
        }
        // A program that falters with age does not recover.
        shell::falters(&self.config.catalog, (own, Span::MAX), probe, &|_| Some(false)).is_none()
    }

    /// Lets a probe sleep.
    pub(super) fn tell_steady(&mut self, cx: &mut Cx<'_>, id: ContainerId, probe: ProbeKind) {
        let Some(process) = self.containers.get(&id) else { return };
        let (pod, at) = (process.pod, cx.now());
        self.steady.insert(process.sandbox, pod);
        self.reply(cx, Span::ZERO, RuntimeReply::ProbeSteady { pod, container: id, probe, at });
    }

    /// The probes of a sandbox may get other answers from now on.
    pub(super) fn wake_probes(&mut self, cx: &mut Cx<'_>, sandbox: SandboxId) {
        self.revoke(cx, sandbox, false);
    }

    /// The same for the sandbox of a container: containers share ports, so each can change the others' answers.
    pub(super) fn wake_probes_beside(&mut self, cx: &mut Cx<'_>, id: ContainerId) {
        if let Some(process) = self.containers.get(&id) {
            self.wake_probes(cx, process.sandbox);
        }
    }

    /// The same for all sandboxes.
    pub(super) fn wake_all_probes(&mut self, cx: &mut Cx<'_>) {
        let all: Vec<SandboxId> = self.steady.keys().copied().collect();
        all.into_iter().for_each(|sandbox| self.wake_probes(cx, sandbox));
    }

    /// With `before_calls`, the change was queued before the probes that arrive at this instant.
    pub(super) fn revoke(&mut self, cx: &mut Cx<'_>, sandbox: SandboxId, before_calls: bool) {
        if let Some(pod) = self.steady.remove(&sandbox) {
            self.reply(cx, Span::ZERO, RuntimeReply::ProbesMayFail { pod, before_calls });
        }
    }

    /// No probe is called steady.
    pub(crate) const fn keep_probes_awake(&mut self) {
        self.lets_probes_sleep = false;
    }
}

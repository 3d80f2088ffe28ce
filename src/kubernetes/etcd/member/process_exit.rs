//! Handles the ways in which a member's process can exit: graceful shutdown, fatal errors and panics.
//!
//! The process is not restarted automatically. The scenario must restart it explicitly.

use super::{Member, timer_msg};
use crate::kernel::KernelNote;
use crate::raft::NodeId;
use crate::wire::etcd::EtcdTimer;
use crate::wire::step_reports::FaultOutcome;
use crate::wire::{Cx, FaultEffect, FaultKind, FaultSubject, Note};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MemberExitReason {
    /// A requested shutdown.
    Stopped,
    /// The power failed in the middle of a write.
    TornWrite,
    /// The member crashed as planned during a leader election experiment.
    Trial,
    /// A fatal disk or configuration error.
    Fatal(&'static str),
    /// The member panicked after reaching a state that is impossible unless a member has a bug or a disk is
    /// damaged.
    Panic(&'static str),
}

impl Member {
    /// Handles SIGTERM. A leader first transfers leadership to the longest-connected voter.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `TryTransferLeadershipOnShutdown`.
    pub(super) fn stop(&mut self, cx: &mut Cx<'_>) {
        let signal = cx.event();
        FaultOutcome::Struck.report(cx, signal);

        let now = self.now(cx);
        let since = |id| Some((self.connections.active_since(id, now)?, NodeId(id)));
        let transferee = self.voter_ids().filter_map(since).min().map(|(_, id)| id);
        match transferee.filter(|_| self.is_leader() && self.transferee.is_none()) {
            Some(transferee) => {
                self.transferee = Some(transferee);
                self.node.transfer_leader(transferee);
                // The same timer aborts a transfer that takes too long.
                cx.after(self.config.request_timeout(), timer_msg(EtcdTimer::Stop));
            }
            None => self.exit = Some(MemberExitReason::Stopped),
        }
    }

    /// Exits the process if an exit is pending. Returns whether it exited.
    #[inline]
    pub(super) fn exit_if_due(&mut self, cx: &mut Cx<'_>) -> bool {
        let transferred = self.transferee.is_some() && self.node.leader() == self.transferee;
        let exit = self.exit.or(self.node.failure().map(MemberExitReason::Panic));
        let Some(exit) = exit.or(transferred.then_some(MemberExitReason::Stopped)) else {
            return false;
        };
        self.exit_process(cx, exit);
        true
    }

    #[cold]
    fn exit_process(&mut self, cx: &mut Cx<'_>, exit: MemberExitReason) {
        self.exit = Some(exit);
        let (kind, reason) = match exit {
            MemberExitReason::Stopped => (FaultKind::MemberStopped, None),
            MemberExitReason::Trial => (FaultKind::TrialCrash, None),
            MemberExitReason::TornWrite => (FaultKind::WriteTorn, None),
            // If restoring an old copy of the disk lost data from this term, the panic is a result of that
            // injected fault and is not a bug.
            MemberExitReason::Panic(reason)
                if Some(self.node.term()) > self.faults.forgotten_term =>
            {
                (FaultKind::MemberPanicked, Some(reason))
            }
            MemberExitReason::Fatal(reason) | MemberExitReason::Panic(reason) => {
                (FaultKind::MemberExited, Some(reason))
            }
        };
        self.report_fault(cx, (kind, FaultEffect::Silences), reason);
        let slot = cx.me();
        cx.note(|| KernelNote::Crashed(slot).into());
        cx.switch(slot, false);
    }

    /// Exits after the member learns of its removal from the log or from a peer.
    pub(super) fn exit_after_removal(&mut self, cx: &mut Cx<'_>) {
        self.crash();
        self.report_fault(cx, (FaultKind::MemberRemoved, FaultEffect::Silences), None);
        let slot = cx.me();
        cx.note(|| KernelNote::Crashed(slot).into());
    }

    /// Reports a fault to the observers, with etcd's log message as `reason`.
    pub(super) fn report_fault(
        &self,
        cx: &mut Cx<'_>,
        (kind, effect): (FaultKind, FaultEffect),
        reason: Option<&str>,
    ) {
        let (slot, number) = (cx.me(), self.host_number());
        let member = FaultSubject::Name(arcstr::format!("etcd-{number}"));
        let target = match reason {
            Some(reason) => member.with_detail(reason),
            None => member,
        };
        cx.note(|| Note::Fault {
            kind,
            effect,
            target: target.into(),
            actors: [slot].into(),
            machines: [].into(),
            pods: [].into(),
        });
    }

    /// Whether the process has exited on its own, or is about to.
    #[inline]
    pub fn has_exited(&self) -> bool {
        self.removed || self.exit.is_some()
    }

    /// Whether the member is transferring leadership before shutdown.
    pub fn is_stopping(&self) -> bool {
        self.transferee.is_some()
    }
}

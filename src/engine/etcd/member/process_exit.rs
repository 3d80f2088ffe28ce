//! How a member's process ends by itself: in order, at a fatal error, or where upstream panics.
//!
//! Nobody starts it again: that takes a step of the scenario.

use super::{Member, timer};
use crate::kernel::KernelNote;
use crate::raft::NodeId;
use crate::wire::etcd::EtcdTimer;
use crate::wire::{Cx, FaultEffect, Note};

/// Why the process ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Exit {
    /// It was asked to.
    Stopped,
    /// The power failed in the middle of a write.
    Torn,
    /// It is the leader of an election trial.
    Trial,
    /// Its disk or its flags do not let it go on.
    Fatal(&'static str),
    /// It met a state that correct members on sound disks cannot reach.
    Panic(&'static str),
}

impl Member {
    /// SIGTERM: a leader first hands over to the voter that has been connected longest.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `TryTransferLeadershipOnShutdown`.
    pub(super) fn stop(&mut self, cx: &mut Cx<'_>) {
        let now = self.now(cx);
        let since = |id| Some((self.connections.active_since(id, now)?, NodeId(id)));
        let heir = self.voter_ids().filter_map(since).min().map(|(_, id)| id);
        match heir.filter(|_| self.is_leader() && self.heir.is_none()) {
            Some(heir) => {
                self.heir = Some(heir);
                self.node.transfer_leader(heir);
                // The same timer ends a hand-over that takes too long.
                cx.after(self.config.request_timeout(), timer(EtcdTimer::Stop));
            }
            None => self.exit = Some(Exit::Stopped),
        }
    }

    /// Ends the process if it has a reason; says whether it has ended.
    pub(super) fn exit_if_due(&mut self, cx: &mut Cx<'_>) -> bool {
        let has_handed_over = self.heir.is_some() && self.node.leader() == self.heir;
        let exit = self.exit.or(self.node.failure().map(Exit::Panic));
        let Some(exit) = exit.or(has_handed_over.then_some(Exit::Stopped)) else { return false };
        let (name, reason) = match exit {
            Exit::Stopped => ("member_stopped", None),
            Exit::Trial => ("trial_crash", None),
            Exit::Torn => ("write_torn", None),
            // In a term of which an old disk has lost promises, that is the fault's doing, and no bug.
            Exit::Panic(reason) if Some(self.node.term()) > self.faults.forgotten_term => {
                ("member_panicked", Some(reason))
            }
            Exit::Fatal(reason) | Exit::Panic(reason) => ("member_exited", Some(reason)),
        };
        self.tell(cx, (name, FaultEffect::Silences), reason);
        let slot = cx.me();
        cx.note(|| KernelNote::Crashed(slot).into());
        cx.switch(slot, false);
        true
    }

    /// The member has learned of its removal, from the log or from a peer: its process exits.
    pub(super) fn stop_as_removed(&mut self, cx: &mut Cx<'_>) {
        self.crash();
        self.tell(cx, ("member_removed", FaultEffect::Silences), None);
        let slot = cx.me();
        cx.note(|| KernelNote::Crashed(slot).into());
    }

    /// Tells observers what has happened to this member, with the line that etcd logs.
    pub(super) fn tell(
        &self,
        cx: &mut Cx<'_>,
        (name, effect): (&'static str, FaultEffect),
        reason: Option<&str>,
    ) {
        let (slot, number) = (cx.me(), self.number());
        cx.note(|| Note::Fault {
            name,
            effect,
            target: match reason {
                Some(reason) => arcstr::format!("etcd-{number} ({reason})"),
                None => arcstr::format!("etcd-{number}"),
            },
            actors: [slot].into(),
            machines: [].into(),
            pods: [].into(),
        });
    }

    /// Whether it was asked to stop and is still handing over.
    #[doc(hidden)]
    #[must_use]
    pub fn is_stopping(&self) -> bool {
        self.heir.is_some()
    }
}

//! Processes Raft's output: sends messages to peers, writes to disk and reports state changes to observers.
//!
//! As in etcd, a leader sends messages in parallel with its fsync, while other members send only after theirs
//! completes. A vote therefore costs one fsync.
//! Source: etcd-io/etcd:server/etcdserver/raft.go `start`; dissertation 10.2.1.

use std::ops::ControlFlow;
use std::sync::Arc;

use super::{FSYNC, Member, MemberExitReason, send_watch_responses, timer_msg};
use crate::kernel::Slot;
use crate::raft::{
    Index, MessageBody, NodeId, NodeStateChange, ProgressState, Ready, Role, Snapshot, Write,
};
use crate::wire::Cx;
use crate::wire::etcd::{Command, EtcdTimer, PeerMessage, RaftSnapshotPayload};
use crate::wire::observer_notes::{Note, RaftNote, RaftRole};

impl Member {
    /// Handles Raft's `Ready` batches until there are none or the disk is busy.
    pub(super) fn process_ready(&mut self, cx: &mut Cx<'_>) {
        while self.exit.is_none() && !self.disk.is_busy() && self.node.has_ready() {
            let mut ready = self.node.ready();
            self.handle_ready(cx, &mut ready);
            self.node.reuse_buffers(&mut ready);
        }
        if self.removed {
            self.exit_after_removal(cx);
        }
    }

    fn handle_ready(
        &mut self,
        cx: &mut Cx<'_>,
        ready: &mut Ready<Arc<Command>, RaftSnapshotPayload>,
    ) {
        self.report_raft_facts(cx, &ready.facts);

        // A leader replicates entries while it writes them, because it counts itself toward the
        // majority only after its own fsync.
        if self.is_leader() {
            self.send_peer_messages(cx, &mut ready.messages);
        }

        ready.messages.append(&mut ready.messages_after_write);
        if let Some(write) = ready.write.take() {
            if self.write_then_send(cx, write, &mut ready.messages).is_break() {
                return;
            }
        } else {
            self.send_peer_messages(cx, &mut ready.messages);
        }

        for read in ready.reads.drain(..) {
            self.on_read_index(read);
        }
        if !ready.committed.is_empty() {
            self.apply_entries(cx, std::mem::take(&mut ready.committed));
        }
        self.handle_leader_change(cx);
        self.serve_ready_reads(cx);
    }

    /// Writes to the disk, and sends `messages` once that is safe. Returns `Break` if the member has exited.
    fn write_then_send(
        &mut self,
        cx: &mut Cx<'_>,
        write: Write<Arc<Command>, RaftSnapshotPayload>,
        messages: &mut Vec<PeerMessage>,
    ) -> ControlFlow<()> {
        // The new entries would leave a gap in the log on disk.
        if !self.disk.can_append(&write) {
            self.exit = Some(MemberExitReason::Panic("missing log entry"));
            return ControlFlow::Break(());
        }

        // A new commit index alone needs no fsync, because the leader repeats it after a crash.
        if !write.must_sync {
            self.disk.save(&write);
            self.node.persisted(write.number);
            self.send_peer_messages(cx, messages);
            return ControlFlow::Continue(());
        }

        if !self.check_disk_space_or_exit(cx) {
            return ControlFlow::Break(());
        }
        self.inject_early_ack_bug(cx, messages);

        // An empty buffer stays with the caller, which reuses its allocation.
        let deferred = if messages.is_empty() { Vec::new() } else { std::mem::take(messages) };
        let rng = if cx.is_latency_suspended() { None } else { Some(cx.chance(FSYNC)) };
        // A member that forgot its vote in a crash could vote twice in one term. So votes, like
        // acknowledgements of entries, are sent only by `on_fsync_done`.
        let latency = self.disk.begin_fsync(write, deferred, rng);
        cx.after(latency, timer_msg(EtcdTimer::Synced));
        self.report_slow_fsync(cx);
        ControlFlow::Continue(())
    }

    /// Installs any received snapshot and sends the messages that waited for the fsync.
    pub(super) fn on_fsync_done(&mut self, cx: &mut Cx<'_>) {
        if self.inject_torn_write(cx) {
            return;
        }
        let Some(mut flushed) = self.disk.finish_fsync() else { return };
        if let Some((index, image)) = flushed.snapshot {
            let image = image.expect("a sent snapshot contains the store");
            self.store.restore(&image);
            self.node.reconfigure(self.store.voters());
            self.disk.set_consistent_index(index);
            let out = self.watch_hub.resync(&self.store);
            send_watch_responses(cx, &mut self.watch_hub, out);
        }
        self.node.persisted(flushed.number);
        self.node.applied(self.disk.consistent_index());
        self.report_persisted_state(cx);
        self.send_peer_messages(cx, &mut flushed.messages);
    }

    pub(super) fn report_persisted_state(&self, cx: &mut Cx<'_>) {
        let (member, last) = (self.id.0, self.disk.log().last_index());
        let term = self.node.term_at(last).unwrap_or(0);
        cx.note(|| Note::Raft(RaftNote::Persisted { member, index: last, term }));
    }

    pub(super) fn send_peer_messages(&mut self, cx: &mut Cx<'_>, messages: &mut Vec<PeerMessage>) {
        self.filter_trial_messages(cx, messages);
        for mut message in messages.drain(..) {
            let Some(to) = self.slot_of(message.to) else { continue };
            if let MessageBody::Snapshot(snapshot) = &mut message.body {
                self.fill_snapshot(snapshot);
                cx.after(
                    self.config.snapshot_timeout,
                    timer_msg(EtcdTimer::Snapshot(message.to.0)),
                );
            }
            self.send_peer_message(cx, to, message);
        }
    }

    /// Fills the snapshot with the store's current state instead of its state at the last compaction, so that
    /// the follower needs fewer entries to catch up.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `createMergedSnapshotMessage`.
    fn fill_snapshot(&self, snapshot: &mut Snapshot<RaftSnapshotPayload>) {
        let index = self.disk.consistent_index();
        if let Some(term) = self.node.term_at(index) {
            snapshot.position.index = index;
            snapshot.position.term = term;
        }
        snapshot.voters = self.node.voters().clone();
        snapshot.data = Some(Arc::new(self.store.image()));
    }

    /// Treats a snapshot as lost if the follower has not responded in time, so that another snapshot can be
    /// sent.
    pub(super) fn on_snapshot_timeout(&mut self, to: NodeId) {
        self.node.report_snapshot(to, false);
    }

    /// Reports the peer as unreachable, so that Raft throttles messages to it.
    pub(super) fn on_peer_refused(&mut self, slot: Slot) {
        if let Some(id) = self.peer_id_at_slot(slot) {
            self.connections.mark_disconnected(id);
            self.node.report_unreachable(id);
            let in_snapshot = self.node.progress().iter().any(|(other, progress)| {
                *other == id && matches!(progress.state, ProgressState::Snapshot { .. })
            });
            if in_snapshot {
                self.node.report_snapshot(id, false);
            }
        }
    }

    /// Updates leases, queued proposals, reads and transfers if the leader changed.
    fn handle_leader_change(&mut self, cx: &mut Cx<'_>) {
        let leader = self.node.leader();
        if leader == self.leader {
            return;
        }
        self.leader = leader;
        if self.is_leader() {
            self.leader_since = self.now(cx);
        } else {
            self.store.lessor_mut().demote();
        }
        if leader.is_some() {
            self.fail_unconfirmed_reads(cx);
            self.propose_queued_commands();
            self.finish_leadership_transfers(cx);
        }
        self.send_forwarded_requests(cx);
    }

    /// Reports Raft state changes to the observers, if there are any.
    fn report_raft_facts(&self, cx: &mut Cx<'_>, facts: &[NodeStateChange]) {
        let mut truncation = None;
        let mut reported = None;
        for fact in facts {
            if let NodeStateChange::Truncated { from } = fact {
                truncation = Some(*from);
                continue;
            }
            if matches!(
                fact,
                NodeStateChange::BecameRole { .. } | NodeStateChange::LeaderChanged { .. }
            ) {
                let state = self.term_role_and_leader_after(*fact);
                if reported.replace(state) == Some(state) {
                    continue;
                }
            }
            if let NodeStateChange::BecameRole { role: Role::Leader, term } = *fact
                && let Some(victory) = self.node.last_victory()
                && victory.term == term
            {
                cx.note(|| Note::Raft(RaftNote::Elected(Box::new(victory.clone()))));
            }
            let truncated_from = if matches!(fact, NodeStateChange::Appended { .. }) {
                truncation.take()
            } else {
                None
            };
            cx.note(|| Note::Raft(self.raft_note(*fact, truncated_from)));
        }
    }

    fn raft_note(&self, fact: NodeStateChange, truncated_from: Option<Index>) -> RaftNote {
        let member = self.id.0;
        match fact {
            NodeStateChange::BecameRole { .. } | NodeStateChange::LeaderChanged { .. } => {
                let (term, role, leader) = self.term_role_and_leader_after(fact);
                RaftNote::Role { member, term, role, leader }
            }
            NodeStateChange::Voted { candidate, term } => {
                RaftNote::Voted { member, term, candidate: candidate.0 }
            }
            NodeStateChange::Appended { first, last, term } => RaftNote::Appended {
                member,
                entries: (first..=last).map(|index| (index, term)).collect(),
                truncated_from,
            },
            NodeStateChange::Truncated { from } => {
                RaftNote::Appended { member, entries: Arc::from([]), truncated_from: Some(from) }
            }
            NodeStateChange::Restored { index, term } => RaftNote::Restored { member, index, term },
            NodeStateChange::Committed { to } => {
                let term = self.node.term_at(to).unwrap_or(0);
                RaftNote::Committed { member, index: to, term }
            }
        }
    }

    /// The term, role and leader after the given state change.
    fn term_role_and_leader_after(&self, fact: NodeStateChange) -> (u64, RaftRole, u64) {
        let (role, term) = if let NodeStateChange::BecameRole { role, term } = fact {
            (role, term)
        } else {
            (self.node.role(), self.node.term())
        };
        let role = match role {
            Role::Follower => RaftRole::Follower,
            Role::PreCandidate => RaftRole::PreCandidate,
            Role::Candidate => RaftRole::Candidate,
            Role::Leader => RaftRole::Leader,
        };
        (term, role, self.node.leader().map_or(0, |leader| leader.0))
    }
}

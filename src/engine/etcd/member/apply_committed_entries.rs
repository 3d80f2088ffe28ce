//! Applies committed entries: store, watches, responses, leases, snapshots.
//!
//! Source: etcd-io/etcd:server/etcdserver/server.go `applyAll`, `applyEntryNormal`, `snapshot`.

use std::sync::Arc;

use super::membership_changes::is_change;
use super::{Member, send_watch, timer};
use crate::etcd::lease::{LEASE_CHECK_INTERVAL, LEASE_REVOKE_RATE};
use crate::raft::{Entry, Index, Payload, ProgressState, Snapshot};
use crate::wire::Cx;
use crate::wire::etcd::{
    AlarmAction, AlarmRequest, AlarmType, Command, EtcdTimer, Event, Image, Key, Mutation, Value,
};
use crate::wire::observer_notes::{AppliedRevision, Note, RaftNote};

/// After so many entries the log in memory is cut.
///
/// Source: etcd-io/etcd:server/etcdserver/server.go, `memorySnapshotCount`.
const MEMORY_SNAPSHOT_COUNT: Index = 100;

impl Member {
    /// Applies entries in order, and answers those who wait for them here.
    pub(super) fn apply(&mut self, cx: &mut Cx<'_>, entries: Vec<Entry<Arc<Command>>>) {
        let Some(last) = entries.last().map(|entry| entry.index) else { return };
        if let Some(under_way) = &mut self.defragmentation {
            return under_way.committed.extend(entries);
        }
        let mut entries = entries.into_iter().peekable();
        while let Some(Entry { index, term, payload }) = entries.next() {
            let member = self.id.0;
            let note = || Note::Raft(RaftNote::AppliedEntry { member, index, term });
            // The last entry of a term speaks for those before it: equal there, equal before.
            if entries.peek().is_none_or(|next| next.term != term) {
                cx.note(note);
            } else {
                cx.note_in_detail(note);
            }
            match payload {
                Payload::Empty => self.begin_term(cx),
                Payload::Normal(command) => self.apply_command(cx, &command),
            }
        }
        self.disk.set_consistent_index(last);
        self.node.applied(last);
        self.snapshot_if_due();
    }

    fn apply_command(&mut self, cx: &mut Cx<'_>, command: &Command) {
        let applied = self.store.apply(&command.mutation, self.now(cx));
        if applied.has_no_space() && !self.store.has_alarm(AlarmType::NoSpace) {
            self.raise_no_space();
        }
        let events = applied.events();
        if !events.is_empty() {
            let revision = self.store.revision();
            let member = self.number();
            // The observers want to know what is stored, not who stores it.
            if applied.is_first() {
                cx.note(|| {
                    let changes = events.iter().map(change).collect();
                    Note::Applied(Arc::new(AppliedRevision { member, revision, changes }))
                });
            }
            let out = self.hub.notify(revision, events);
            send_watch(cx, &mut self.hub, out);
        }
        if let Some(client) = self.requests.answered(command.id) {
            self.reply(cx, client, applied.result());
        }
        if is_change(command) {
            self.members_changed();
        }
    }

    /// The leader has applied everything from before its term: now its clock ends leases, all of
    /// which get their full life and an election time-out on top.
    fn begin_term(&mut self, cx: &mut Cx<'_>) {
        if !self.is_leader() {
            return;
        }
        let now = self.now(cx);
        self.store.lessor_mut().promote(self.config.election_timeout, now);
        if !self.lease_timer {
            self.lease_timer = true;
            cx.after(LEASE_CHECK_INTERVAL, timer(EtcdTimer::Leases));
        }
        self.send_forwards(cx);
    }

    /// Proposes the end of leases that nobody renewed.
    ///
    /// The lessor hears of a new leader only once the disk is free. Until then it misses the renewals,
    /// so Raft is asked whether this member still leads.
    /// Simplified: Raft goes on ticking during an fsync here, so it knows without a linearizable read.
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `ensureLeadership`.
    pub(super) fn end_leases(&mut self, cx: &mut Cx<'_>) {
        if !(self.store.lessor().is_primary() && self.is_leader()) {
            self.lease_timer = false;
            return;
        }
        cx.after(LEASE_CHECK_INTERVAL, timer(EtcdTimer::Leases));
        // Two looks a second share the rate.
        let now = self.now(cx);
        let expired = self.store.lessor_mut().take_expired(now, LEASE_REVOKE_RATE / 2);
        for id in expired {
            self.propose_own(Mutation::LeaseRevoke(id));
        }
    }

    /// Tells all members that this one is full.
    pub(super) fn raise_no_space(&mut self) {
        self.propose_own(Mutation::Alarm(AlarmRequest {
            action: AlarmAction::Activate,
            member_id: self.number(),
            alarm: Some(AlarmType::NoSpace),
        }));
    }

    /// Marks a place in the log from time to time, and forgets the entries far before it: often in
    /// memory, which decides who needs a snapshot, and seldom on the disk.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `snapshotIfNeededAndCompactRaftLog`.
    fn snapshot_if_due(&mut self) {
        let applied = self.disk.consistent_index();
        let since = |last: Option<&Snapshot<Image>>| {
            applied.saturating_sub(last.map_or(0, |last| last.position.index))
        };
        let to_disk = since(self.disk.log().snapshot()) > self.config.snapshot_count;
        if !to_disk && since(self.node.snapshot()) <= MEMORY_SNAPSHOT_COUNT {
            return;
        }
        let Some(snapshot) = self.node.create_snapshot(applied, None) else { return };
        let keep_from = applied.saturating_sub(self.config.snapshot_catch_up_entries);
        if to_disk {
            self.disk.log_mut().save_snapshot(snapshot.clone());
            self.disk.log_mut().compact(keep_from);
        }
        // Who receives a snapshot needs the entries behind it next.
        let mut followers = self.node.progress().iter();
        if !followers.any(|(_, it)| matches!(it.state, ProgressState::Snapshot { .. })) {
            self.node.compact(keep_from);
        }
    }
}

/// A change as observers are told of it.
fn change(event: &Event) -> (Key, Option<Value>) {
    let value = (!event.kv.is_tombstone()).then(|| event.kv.value.clone());
    (event.kv.key.clone(), value)
}

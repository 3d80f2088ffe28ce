//! Applies committed entries to the store, notifies watchers and clients, and manages lease expiry and
//! snapshots.
//!
//! Source: etcd-io/etcd:server/etcdserver/server.go `applyAll`, `applyEntryNormal`, `snapshot`.

use std::sync::Arc;

use super::membership_changes::is_member_change;
use super::{Member, send_watch_responses, timer_msg};
use crate::lease::{LEASE_CHECK_INTERVAL, LEASE_REVOKE_RATE};
use crate::raft::{Entry, Index, Payload, ProgressState, Snapshot};
use crate::wire::Cx;
use crate::wire::etcd::{
    AlarmAction, AlarmRequest, AlarmType, Command, EtcdTimer, Event, Key, Mutation,
    RaftSnapshotPayload, Value,
};
use crate::wire::observer_notes::{AppliedRevision, Note, RaftNote};

/// The number of applied entries between compactions of the in-memory log.
///
/// Source: etcd-io/etcd:server/etcdserver/server.go, `memorySnapshotCount`.
const MEMORY_SNAPSHOT_COUNT: Index = 100;

impl Member {
    /// Applies entries in order and responds to the clients waiting for them.
    pub(super) fn apply_entries(&mut self, cx: &mut Cx<'_>, entries: Vec<Entry<Arc<Command>>>) {
        let Some(last) = entries.last().map(|entry| entry.index) else { return };
        if let Some(defrag) = &mut self.defragmentation {
            return defrag.committed.extend(entries);
        }
        let mut entries = entries.into_iter().peekable();
        while let Some(Entry { index, term, payload }) = entries.next() {
            let member = self.id.0;
            let note = || Note::Raft(RaftNote::AppliedEntry { member, index, term });
            // By Raft's Log Matching property, the last entry of a term determines all earlier entries.
            if entries.peek().is_none_or(|next| next.term != term) {
                cx.note(note);
            } else {
                cx.note_in_detail(note);
            }
            match payload {
                Payload::Empty => self.on_term_started(cx),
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
            self.raise_no_space_alarm();
        }
        let events = applied.events();
        if !events.is_empty() {
            let revision = self.store.revision();
            let member = self.host_number();
            // Report each revision once, not once per member.
            if applied.is_first() {
                cx.note(|| {
                    let changes = events.iter().map(key_change).collect();
                    Note::Applied(Arc::new(AppliedRevision { member, revision, changes }))
                });
            }
            let out = self.watch_hub.notify(revision, events);
            send_watch_responses(cx, &mut self.watch_hub, out);
        }
        if let Some(client) = self.requests.take_reply_address(command.id) {
            self.send_response(cx, client, applied.result());
        }
        if is_member_change(command) {
            self.on_members_changed();
        }
    }

    /// Once the leader has applied all entries from earlier terms, it starts managing lease expiry and
    /// extends every lease by one election timeout.
    fn on_term_started(&mut self, cx: &mut Cx<'_>) {
        if !self.is_leader() {
            return;
        }
        let now = self.now(cx);
        self.store.lessor_mut().promote(self.config.election_timeout, now);
        if !self.lease_timer {
            self.lease_timer = true;
            cx.after(LEASE_CHECK_INTERVAL, timer_msg(EtcdTimer::Leases));
        }
        self.send_forwarded_requests(cx);
    }

    /// Proposes the revocation of expired leases.
    ///
    /// The lessor learns of a new leader only when the disk is idle, and misses renewals until then. So also
    /// check with Raft that this member is still the leader.
    /// Simplified: Raft keeps ticking during an fsync, so no linearizable read is needed.
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `ensureLeadership`.
    pub(super) fn revoke_expired_leases(&mut self, cx: &mut Cx<'_>) {
        if !(self.store.lessor().is_primary() && self.is_leader()) {
            self.lease_timer = false;
            return;
        }
        cx.after(LEASE_CHECK_INTERVAL, timer_msg(EtcdTimer::Leases));
        // This check runs twice per second, so each run may use half of the rate limit.
        let now = self.now(cx);
        let expired = self.store.lessor_mut().take_expired(now, LEASE_REVOKE_RATE / 2);
        for id in expired {
            self.propose_internal(Mutation::LeaseRevoke(id));
        }
    }

    pub(super) fn raise_no_space_alarm(&mut self) {
        self.propose_internal(Mutation::Alarm(AlarmRequest {
            action: AlarmAction::Activate,
            member_id: self.host_number(),
            alarm: Some(AlarmType::NoSpace),
        }));
    }

    /// Takes a snapshot and compacts the log when due. The in-memory log is compacted often and determines
    /// which followers need a snapshot. The on-disk log is compacted rarely.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/server.go, `snapshotIfNeededAndCompactRaftLog`.
    fn snapshot_if_due(&mut self) {
        let applied = self.disk.consistent_index();
        let since = |last: Option<&Snapshot<RaftSnapshotPayload>>| {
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
        // A follower receiving a snapshot needs the entries that follow it.
        let mut followers = self.node.progress().iter();
        if !followers.any(|(_, progress)| matches!(progress.state, ProgressState::Snapshot { .. }))
        {
            self.node.compact(keep_from);
        }
    }
}

fn key_change(event: &Event) -> (Key, Option<Value>) {
    let value = (!event.kv.is_tombstone()).then(|| event.kv.value.clone());
    (event.kv.key.clone(), value)
}

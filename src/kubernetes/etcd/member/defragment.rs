//! Defragmentation. While its database is rewritten, a member serves no reads or writes. Raft keeps running,
//! so a leader stays leader and the other members keep serving.
//!
//! Simplified: a write blocks before it is proposed; in etcd it blocks before it is applied.
//! Source: etcd.io/docs/v3.6/op-guide/maintenance, "Defragmentation";
//! etcd-io/etcd:server/storage/backend/backend.go `defrag`.

use std::sync::Arc;

use super::pending_requests::ReplyAddress;
use super::{FSYNC, Member, timer_msg};
use crate::kernel::{Slot, Span};
use crate::raft::Entry;
use crate::wire::Cx;
use crate::wire::etcd::{Command, EtcdIn, EtcdResponse, EtcdTimer, ResponseHeader};

/// The time needed to copy one byte, equivalent to ten seconds per gigabyte.
///
/// Simplified: all disks have the same speed.
const COPY_TIME_PER_BYTE: Span = Span::nanos(10);

/// A defragmentation in progress and the work that it blocks.
#[derive(Debug, Clone)]
pub(super) struct Defragmentation {
    client: ReplyAddress,
    /// The client messages that were received during defragmentation.
    pub(super) queued_messages: Vec<(Slot, EtcdIn)>,
    /// The log entries that were committed during defragmentation.
    pub(super) committed: Vec<Entry<Arc<Command>>>,
}

impl Member {
    /// Starts copying the live data. Both the old and the new file are synced.
    pub(super) fn defragment(&mut self, cx: &mut Cx<'_>, client: ReplyAddress) {
        let fsync = self.disk.fsync();
        let syncs = fsync.draw(cx.chance(FSYNC)) + fsync.draw(cx.chance(FSYNC));
        cx.after(
            syncs + COPY_TIME_PER_BYTE * self.store.db_size_in_use(),
            timer_msg(EtcdTimer::Defragmented),
        );
        self.defragmentation =
            Some(Defragmentation { client, queued_messages: Vec::new(), committed: Vec::new() });
    }

    /// Switches to the new file and resumes the blocked work.
    pub(super) fn finish_defragmentation(&mut self, cx: &mut Cx<'_>) {
        let Some(Defragmentation { client, queued_messages, mut committed }) =
            self.defragmentation.take()
        else {
            return;
        };
        self.store.defragment();
        let header = ResponseHeader::at(self.store.revision());
        self.send_response(cx, client, Ok(EtcdResponse::Defragment(header)));
        // A snapshot from the leader may already cover some entries.
        committed.retain(|entry| entry.index > self.disk.consistent_index());
        self.apply_entries(cx, committed);
        self.serve_ready_reads(cx);
        for (from, message) in queued_messages {
            self.dispatch_message(cx, from, message);
        }
    }
}

//! Defragmentation: while its file is rewritten, a member neither reads nor writes data. Raft goes on, so
//! that a leader stays one, and the other members serve their clients.
//!
//! Simplified: a client's write waits before it is proposed, where the real one waits to be applied.
//! Source: etcd.io/docs/v3.6/op-guide/maintenance, "Defragmentation";
//! etcd-io/etcd:server/storage/backend/backend.go `defrag`.

use std::sync::Arc;

use super::pending_requests::Client;
use super::{FSYNC, Member, timer};
use crate::kernel::{Slot, Span};
use crate::raft::Entry;
use crate::wire::Cx;
use crate::wire::etcd::{Command, EtcdIn, EtcdResponse, EtcdTimer, ResponseHeader};

/// How long copying one byte takes: ten seconds for a gigabyte.
///
/// Simplified: one figure for all disks.
const PER_BYTE: Span = Span::nanos(10);

/// A defragmentation under way, and what waits for its end.
#[derive(Debug, Clone)]
pub(super) struct Defragmentation {
    client: Client,
    /// What clients have said meanwhile.
    pub(super) said: Vec<(Slot, EtcdIn)>,
    /// What was committed meanwhile.
    pub(super) committed: Vec<Entry<Arc<Command>>>,
}

impl Member {
    /// Begins to copy what is in use; the old file and the new one are synced.
    pub(super) fn defragment(&mut self, cx: &mut Cx<'_>, client: Client) {
        let fsync = self.disk.fsync();
        let syncs = fsync.draw(cx.chance(FSYNC)) + fsync.draw(cx.chance(FSYNC));
        cx.after(syncs + PER_BYTE * self.store.db_size_in_use(), timer(EtcdTimer::Defragmented));
        self.defragmentation =
            Some(Defragmentation { client, said: Vec::new(), committed: Vec::new() });
    }

    /// The new file takes the place of the old one, and everything goes on.
    pub(super) fn defragmented(&mut self, cx: &mut Cx<'_>) {
        let Some(Defragmentation { client, said, mut committed }) = self.defragmentation.take()
        else {
            return;
        };
        self.store.defragment();
        let header = ResponseHeader::at(self.store.revision());
        self.reply(cx, client, Ok(EtcdResponse::Defragment(header)));
        // A leader's snapshot may have brought some of it.
        committed.retain(|entry| entry.index > self.disk.consistent_index());
        self.apply(cx, committed);
        self.release_reads(cx);
        for (from, message) in said {
            self.take(cx, from, message);
        }
    }
}

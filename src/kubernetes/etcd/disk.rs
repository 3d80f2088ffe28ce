//! The disk of one member: the state that survives a crash.
//!
//! One fsync runs at a time and covers all writes pending at its start (group commit). Raft produces no new
//! `Ready` meanwhile, just as etcd's Raft loop blocks on the WAL. A crash loses the writes of an unfinished
//! fsync.
//!
//! Simplified: the backend always holds exactly the applied state. etcd commits it every 100 ms or 10,000
//! operations and replays the rest on restart, with the same result.
//!
//! Source: etcd-io/etcd:server/etcdserver/raft.go `start`, server/storage/wal.

use std::sync::Arc;

use crate::kernel::{DurationDistribution, Span, Stream};
use crate::raft::{Index, Snapshot, Storage, VoterSet, Write, WriteNumber};
use crate::wire::etcd::{Command, PeerMessage, RaftSnapshotPayload};

pub(super) type RaftStorage = Storage<Arc<Command>, RaftSnapshotPayload>;

#[derive(Debug, Clone)]
pub struct MemberDisk {
    log: RaftStorage,
    /// The index of the last entry applied to the backend.
    consistent_index: Index,
    fsync: DurationDistribution,
    flush: Option<PendingFsync>,
    lost: bool,
    damage: WalDamage,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum WalDamage {
    None,
    /// The last record is incomplete.
    Torn,
    /// A record has a wrong checksum.
    Corrupt,
}

/// An fsync that is in progress, along with the messages to send when it completes.
#[derive(Debug, Clone)]
pub(super) struct PendingFsync {
    write: Write<Arc<Command>, RaftSnapshotPayload>,
    messages: Vec<PeerMessage>,
}

#[derive(Debug)]
pub(super) struct CompletedFsync {
    pub(super) number: WriteNumber,
    pub(super) messages: Vec<PeerMessage>,
    /// The index and contents of a snapshot received from the leader.
    pub(super) snapshot: Option<(Index, RaftSnapshotPayload)>,
}

impl MemberDisk {
    /// Creates an empty disk for a cluster with these `voters`.
    pub(super) fn new(voters: VoterSet, fsync: DurationDistribution) -> Self {
        let log = Storage::new(voters);
        MemberDisk {
            log,
            consistent_index: 0,
            fsync,
            flush: None,
            lost: false,
            damage: WalDamage::None,
        }
    }

    /// The persisted write-ahead log.
    pub fn log(&self) -> &Storage<Arc<Command>, RaftSnapshotPayload> {
        &self.log
    }

    /// The index of the last entry applied to the backend.
    pub fn consistent_index(&self) -> Index {
        self.consistent_index
    }

    /// Sets the latency of future fsyncs, to simulate a slow disk.
    pub fn set_fsync(&mut self, fsync: DurationDistribution) {
        self.fsync = fsync;
    }

    /// The current fsync latency distribution.
    pub fn fsync(&self) -> DurationDistribution {
        self.fsync
    }

    /// Simulates the permanent loss of the member's data directory.
    ///
    /// Simplified: the member stays down until the cluster is restored. Real etcd starts and exits with "has
    /// already been bootstrapped", or bootstraps an empty cluster if no other member is running.
    /// Source: etcd-io/etcd:server/etcdserver/bootstrap.go.
    pub fn lose(&mut self) {
        self.lost = true;
    }

    /// Whether the data directory was lost.
    pub fn is_lost(&self) -> bool {
        self.lost
    }

    /// Whether an fsync is in progress.
    pub fn is_busy(&self) -> bool {
        self.flush.is_some()
    }

    /// Starts an fsync and returns its duration. The duration is zero if `stream` is `None`.
    pub(super) fn begin_fsync(
        &mut self,
        write: Write<Arc<Command>, RaftSnapshotPayload>,
        messages: Vec<PeerMessage>,
        stream: Option<&mut Stream>,
    ) -> Span {
        assert!(self.flush.is_none(), "one fsync at a time");
        self.flush = Some(PendingFsync { write, messages });
        stream.map_or(Span::ZERO, |stream| self.fsync.draw(stream))
    }

    pub(super) fn finish_fsync(&mut self) -> Option<CompletedFsync> {
        let PendingFsync { mut write, messages } = self.flush.take()?;
        let number = write.number;
        let snapshot = write.snapshot.as_mut().map(|snapshot| {
            // The snapshot data moves to the backend. The log keeps only the snapshot's position.
            (snapshot.position.index, snapshot.data.take())
        });
        self.log.save(&write);
        Some(CompletedFsync { number, messages, snapshot })
    }

    /// Simulates a power failure during the fsync: only a prefix of the entries survives. The hard state
    /// comes after them and is lost. A snapshot is a separate file and is discarded if incomplete.
    ///
    /// Source: etcd-io/etcd:server/storage/wal/wal.go, `Save`.
    pub(super) fn simulate_torn_write(&mut self, stream: &mut Stream) {
        let Some(PendingFsync { mut write, .. }) = self.flush.take() else { return };
        let records = write.entries.len() + usize::from(write.hard_state.take().is_some());
        if write.snapshot.is_none() && records > 0 {
            write.entries.truncate(stream.index(records));
            self.log.save(&write);
        }
        if self.damage == WalDamage::None {
            self.damage = WalDamage::Torn;
        }
    }

    /// Truncates a torn last record and returns whether there was one.
    ///
    /// Source: etcd-io/etcd:server/storage/wal/repair.go.
    pub(super) fn repair_wal(&mut self) -> bool {
        let is_torn = self.damage == WalDamage::Torn;
        if is_torn {
            self.damage = WalDamage::None;
        }
        is_torn
    }

    pub(super) fn corrupt_wal(&mut self) {
        self.damage = WalDamage::Corrupt;
    }

    pub(super) fn is_corrupt(&self) -> bool {
        self.damage == WalDamage::Corrupt
    }

    /// Whether a write would leave no gap in the log.
    pub(super) fn can_append(&self, write: &Write<Arc<Command>, RaftSnapshotPayload>) -> bool {
        let index_of = |snapshot: &Snapshot<RaftSnapshotPayload>| snapshot.position.index;
        let (snapshot_index, last) = match write.snapshot.as_ref().map(index_of) {
            Some(index) => (index, index),
            None => (self.log.snapshot().map_or(0, index_of), self.log.last_index()),
        };
        write
            .entries
            .first()
            .is_none_or(|first| snapshot_index < first.index && first.index <= last + 1)
    }

    /// Saves a write that needs no fsync.
    pub(super) fn save(&mut self, write: &Write<Arc<Command>, RaftSnapshotPayload>) {
        self.log.save(write);
    }

    pub(super) fn log_mut(&mut self) -> &mut RaftStorage {
        &mut self.log
    }

    pub(super) fn set_consistent_index(&mut self, index: Index) {
        self.consistent_index = index;
    }

    /// Discards unsynced writes.
    pub(super) fn crash(&mut self) {
        self.flush = None;
    }
}

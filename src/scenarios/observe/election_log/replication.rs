//! Follows the writes that do not reach every disk at once: those of an isolated leader, and those that meet a
//! slow disk. Also records the entries that a member erases.

use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::cluster::Cluster;
use crate::etcd::Member;
use crate::kernel::{Sim, SimTime, Slot, Span};
use crate::raft::{Entry, Index, Position, Role};
use crate::wire::etcd::{Key, Mutation, RequestOp};

use super::{ElectionEventKind, ElectionLog};

/// The age at which a traced write gives way to the next one, even if a member has not saved it.
const MAX_TRACE_AGE: Span = Span::secs(5);
/// Leases are renewed every few seconds, so their writes would hide those of users.
const ROUTINE_PREFIXES: [&str; 2] = ["/registry/leases/", "/registry/masterleases/"];

/// A write on its way from the leader's log to the members' disks.
#[derive(Clone, Debug)]
pub struct TracedWrite {
    /// When the leader appended the entry.
    pub at: SimTime,
    /// The zero-based index of the leader.
    pub leader: usize,
    /// The entry's place in the log.
    pub entry: Position,
    /// The key that is written.
    pub key: Key,
    /// When each member had the entry on its disk.
    pub saved: Vec<Option<SimTime>>,
    /// When the leader committed the entry.
    pub committed: Option<SimTime>,
}

impl ElectionLog {
    /// The latest write that was followed while a member's disk was slow.
    pub const fn traced_write(&self) -> Option<&TracedWrite> {
        self.write.as_ref()
    }

    /// Records what the last event changed in the log and on the disk of `member`.
    pub(super) fn record_replication(&mut self, sim: &Sim<Cluster>, member: usize, slot: Slot) {
        let Some(process) = sim.world().etcd_member(member) else { return };
        let (at, node, disk) = (sim.now(), process.node(), process.disk().log());
        let known = &mut self.raft.members[member];
        let appended =
            std::mem::replace(&mut known.last_index, node.last().index) + 1..=node.last().index;
        if let Some(from) = known.truncated_from.take() {
            // The disk keeps the erased entries until its next sync has finished.
            let erased = disk.entries().iter().filter(|entry| entry.index >= from);
            let entries: Arc<[Position]> = erased.map(Entry::position).collect();
            if !entries.is_empty() {
                self.raft.push(at, member, ElectionEventKind::Erased { entries });
            }
        }
        if let Some(write) = &mut self.write
            && node.term_at(write.entry.index) == Some(write.entry.term)
        {
            if node.stable_index() >= write.entry.index {
                write.saved[member].get_or_insert(at);
            }
            if node.commit() >= write.entry.index {
                write.committed.get_or_insert(at);
            }
        }
        if node.role() != Role::Leader {
            self.raft.members[member].has_unreplicated = false;
        } else if !appended.is_empty() {
            self.etcdctl_writes.record_append(at, process, appended.clone());
            self.record_append(sim, member, slot, || first_write(process, appended));
        }
    }

    fn record_append(
        &mut self,
        sim: &Sim<Cluster>,
        leader: usize,
        slot: Slot,
        write: impl FnOnce() -> Option<(Position, Key)>,
    ) {
        let at = sim.now();
        let is_slow = |member: &Member| member.disk().fsync() != member.config().fsync;
        let is_finished = |write: &TracedWrite| {
            !write.saved.contains(&None) || at.since(write.at) > MAX_TRACE_AGE
        };
        if self.raft.health.get(leader).is_some_and(|(_, is_isolated)| *is_isolated) {
            // Only the first write is recorded, so that a busy client cannot fill the election log.
            if !self.raft.members[leader].has_unreplicated
                && let Some((entry, key)) = write()
            {
                let peers = self.raft.slots().enumerate();
                let peers = peers.filter(|(_, other)| sim.links().severs(slot, *other));
                let unreachable = peers.map(|(peer, _)| peer).collect();
                self.raft.members[leader].has_unreplicated = true;
                let kind = ElectionEventKind::Unreplicated { entry, key, unreachable };
                self.raft.push(at, leader, kind);
            }
        } else if sim.world().etcd().any(is_slow)
            && self.write.as_ref().is_none_or(is_finished)
            && let Some((entry, key)) = write()
        {
            let saved = vec![None; self.raft.members.len()];
            self.write = Some(TracedWrite { at, leader, entry, key, saved, committed: None });
        }
    }
}

/// The first of these entries that writes a key other than a Lease's.
fn first_write(member: &Member, mut indexes: RangeInclusive<Index>) -> Option<(Position, Key)> {
    indexes.find_map(|index| {
        let entry = member.node().entry(index)?;
        let mutation = &entry.data()?.mutation;
        let key = if let Mutation::Put(put) = mutation {
            &put.key
        } else if let Mutation::Txn(txn) = mutation
            && let Some(RequestOp::Put(put)) = txn.success.first()
        {
            &put.key
        } else {
            return None;
        };
        let is_routine = ROUTINE_PREFIXES.iter().any(|prefix| key.starts_with(prefix));
        (!is_routine).then(|| (entry.position(), key.clone()))
    })
}

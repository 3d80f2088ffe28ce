//! The faults of a member's machine: its clock, its disk, and the messages that it sends.

use super::process_exit::Exit;
use super::{Member, Trial, peer, timer};
use crate::etcd::clock::TRUE_RATE;
use crate::kernel::{Dist, OrderedMap, Purpose, SimTime, Slot, Span};
use crate::raft::Body;
use crate::wire::etcd::{EtcdTimer, PeerMessage};
use crate::wire::{Cx, FaultEffect};

/// Which messages are copied or held back, and how much of a torn write stays.
const FAULTS: Purpose = Purpose::named("etcd.faults");

/// Source: etcd-io/etcd:server/etcdserver/raft.go, `start`.
const NO_SPACE: &str = "failed to save Raft hard state and entries: no space left on device";

/// Source: etcd-io/etcd:server/etcdserver/bootstrap.go, `openWALFromSnapshot`.
const BAD_CHECKSUM: &str = "failed to read WAL, cannot be repaired: walpb: crc mismatch";

/// A change of what is wrong with a member's machine.
#[doc(hidden)]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberFault {
    /// Its clocks run faster and slower by these shares. Unit: millionths; both 0 for good clocks.
    ClockDrift { faster: u32, slower: u32 },
    /// Its wall clock is set, or its monotonic clock jumps, too.
    ClockJump { by: Span, back: bool, monotonic: bool },
    /// Whether the power fails in the middle of its next write.
    TornWrite(bool),
    /// A synced record of its log no longer has its checksum.
    CorruptDisk,
    /// Whether its file system is full.
    FullDisk(bool),
    /// So many of a million messages leave a second time, at most so much later.
    Duplicate(u32, Span),
    /// So many of a million messages are held back, at most so long.
    Reorder(u32, Span),
    /// It leads an election trial, which the timer `Trial` then begins.
    ElectionTrial { uneven_logs: bool, crash_after: Option<Span> },
}

/// The faults that outlast the process, and a new data directory.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Faults {
    is_full: bool,
    tears_next_write: bool,
    duplicate: (u32, Span),
    reorder: (u32, Span),
    /// It was started from an old disk, and may have forgotten what it had promised up to this term.
    pub(super) forgotten_term: Option<u64>,
    pub(super) trial_crash_term: Option<u64>,
}

/// Messages that leave later, by the number of their timer.
#[derive(Debug, Clone, Default)]
pub(super) struct Delayed {
    last: u64,
    messages: OrderedMap<u64, (Slot, PeerMessage)>,
}

impl Member {
    /// Begins or ends a fault, whether or not the process runs.
    #[doc(hidden)]
    pub fn strike(&mut self, fault: MemberFault, now: SimTime) {
        match fault {
            MemberFault::ClockDrift { faster, slower } => {
                self.clock.set_rate(TRUE_RATE.saturating_add(faster).saturating_sub(slower), now);
            }
            MemberFault::ClockJump { by, back, monotonic: true } => self.clock.jump(by, back, now),
            MemberFault::ClockJump { by, back, monotonic: false } => self.clock.set_wall(by, back),
            MemberFault::TornWrite(tears) => self.faults.tears_next_write = tears,
            MemberFault::CorruptDisk => self.disk.corrupt(),
            MemberFault::FullDisk(is_full) => self.faults.is_full = is_full,
            MemberFault::Duplicate(share, delay) => self.faults.duplicate = (share, delay),
            MemberFault::Reorder(share, delay) => self.faults.reorder = (share, delay),
            MemberFault::ElectionTrial { uneven_logs, crash_after } => {
                self.trial = Some(Trial::new(uneven_logs, crash_after));
            }
        }
    }

    /// Reads the log at a start: a torn last record is cut off, a wrong checksum is fatal.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/bootstrap.go, `openWALFromSnapshot`.
    pub(super) fn open_log(&mut self, cx: &mut Cx<'_>) {
        if self.disk.is_corrupt() {
            self.exit = Some(Exit::Fatal(BAD_CHECKSUM));
        } else if self.disk.repair() {
            self.tell(cx, ("log_repaired", FaultEffect::Changes), None);
        }
    }

    /// Whether the disk takes a write; if not, the process exits.
    ///
    /// Simplified: the real log has room in its preallocated file for a while longer.
    pub(super) fn has_space(&mut self) -> bool {
        if self.faults.is_full {
            self.exit = Some(Exit::Fatal(NO_SPACE));
        }
        !self.faults.is_full
    }

    /// Whether the power fails before the fsync under way is over.
    pub(super) fn tears_write(&mut self, cx: &mut Cx<'_>) -> bool {
        let tears = std::mem::take(&mut self.faults.tears_next_write);
        if tears {
            self.disk.tear(cx.chance(FAULTS));
            self.note_persisted(cx);
            self.exit = Some(Exit::Torn);
        }
        tears
    }

    /// Sends a Raft message, as often and as late as the faults say.
    ///
    /// A forwarded proposal is never copied: Raft tolerates copies of its own messages, but it would
    /// append a client's write twice, and etcd relies on TCP to prevent that.
    pub(super) fn transmit(&mut self, cx: &mut Cx<'_>, to: Slot, message: PeerMessage) {
        let Faults { duplicate, reorder, .. } = self.faults;
        let is_proposal = matches!(message.body, Body::Propose { .. });
        if duplicate.0 > 0 && !is_proposal && cx.chance(FAULTS).happens(duplicate.0) {
            self.delay(cx, (to, message.clone()), duplicate.1);
        }
        if reorder.0 > 0 && cx.chance(FAULTS).happens(reorder.0) {
            self.delay(cx, (to, message), reorder.1);
        } else {
            cx.stream(to, peer(message));
        }
    }

    /// Whether a follower rejects an append behind an entry that it has acknowledged: the answer is
    /// old, or the follower has lost that entry.
    ///
    /// Simplified: upstream sends the same append again at once, without end, and copies of these
    /// messages would multiply. Here the next heartbeat sends it.
    pub(super) fn rejects_acknowledged(&self, message: &PeerMessage) -> bool {
        let Body::AppendRejected { rejected, .. } = message.body else { return false };
        let mut followers = self.node.progress().iter();
        message.term == self.node.term()
            && followers.any(|(id, it)| *id == message.from && rejected <= it.matched)
    }

    fn delay(&mut self, cx: &mut Cx<'_>, addressed: (Slot, PeerMessage), most: Span) {
        let span = Dist::Uniform { low: Span::ZERO, high: most }.draw(cx.chance(FAULTS));
        self.delayed.last += 1;
        self.delayed.messages.insert(self.delayed.last, addressed);
        cx.after(span, timer(EtcdTimer::Delayed(self.delayed.last)));
    }

    pub(super) fn send_delayed(&mut self, cx: &mut Cx<'_>, number: u64) {
        if let Some((to, message)) = self.delayed.messages.remove(&number) {
            cx.stream(to, peer(message));
        }
    }

    /// Keeps a copy of the data directory, as a snapshot of a virtual machine does.
    pub(in crate::etcd) fn copy_disk(&mut self) {
        self.old_disk = None;
        let mut copy = self.clone();
        copy.crash();
        // The members have forgotten what old entries say, so the copy must not send them.
        copy.cut_log();
        self.old_disk = Some(Box::new(copy));
    }

    /// Whether it has a copy of its data directory. A new data directory has none.
    #[doc(hidden)]
    #[must_use]
    pub fn has_old_disk(&self) -> bool {
        self.old_disk.is_some()
    }

    /// Puts the copy in the place of the data directory. The process must be down.
    #[doc(hidden)]
    pub fn restore_old_disk(&mut self) {
        let Some(mut old) = self.old_disk.take() else { return };
        old.disk.set_fsync(self.disk.fsync());
        let forgotten_term = self.faults.forgotten_term.max(Some(self.node.term()));
        (old.clock, old.faults) = (self.clock, Faults { forgotten_term, ..self.faults });
        *self = *old;
    }

    /// Takes over what belongs to the machine and not to the data directory.
    pub(super) fn inherit_machine(&mut self, before: &Member) {
        self.disk.set_fsync(before.disk.fsync());
        (self.clock, self.faults) =
            (before.clock, Faults { forgotten_term: None, ..before.faults });
    }
}

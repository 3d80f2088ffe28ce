//! Faults that can be injected into a member's host. They affect its clock, its disk or its outgoing
//! messages.

use super::process_exit::MemberExitReason;
use super::{LeaderCrashTrial, Member, peer_msg, timer_msg};
use crate::clock::NOMINAL_RATE;
use crate::kernel::{DurationDistribution, EventId, OrderedMap, Purpose, SimTime, Slot, Span};
use crate::raft::MessageBody;
use crate::wire::etcd::{EtcdTimer, PeerMessage};
use crate::wire::step_reports::FaultOutcome;
use crate::wire::{Cx, FaultEffect, FaultKind};

/// The random stream used for message duplication, message delays and torn writes.
const FAULTS: Purpose = Purpose::named("etcd.faults");

/// Source: etcd-io/etcd:server/etcdserver/raft.go, `start`.
const NO_SPACE: &str = "failed to save Raft hard state and entries: no space left on device";

/// Source: etcd-io/etcd:server/etcdserver/bootstrap.go, `openWALFromSnapshot`.
const BAD_CHECKSUM: &str = "failed to read WAL, cannot be repaired: walpb: crc mismatch";

/// A fault to set or clear on a member's host.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberFault {
    /// Makes the clock run faster or slower, in parts per million. If both values are zero, the clock does
    /// not drift.
    ClockDrift { faster: u32, slower: u32 },
    /// Shifts the wall clock, and optionally the monotonic clock.
    ClockJump { by: Span, back: bool, monotonic: bool },
    /// Whether the power fails during the next write.
    TornWrite(bool),
    /// Corrupts the checksum of a synced WAL record.
    CorruptDisk,
    /// Whether the file system is full.
    FullDisk(bool),
    /// The probability of duplicating a message, in parts per million, and the maximum delay of the copy.
    Duplicate(u32, Span),
    /// The probability of delaying a message, in parts per million, and the maximum delay.
    Reorder(u32, Span),
    /// Prepares an election trial, which starts when the trial timer fires.
    ElectionTrial { uneven_logs: bool, crash_after: Option<Span> },
}

/// Faults that persist across restarts and data directory replacement.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct HostFaults {
    is_full: bool,
    tears_next_write: bool,
    duplicate: (u32, Span),
    reorder: (u32, Span),
    /// The last term for which the member may have lost votes and acknowledgements, because its disk was
    /// restored from an old copy.
    pub(super) forgotten_term: Option<u64>,
    pub(super) trial_crash_term: Option<u64>,
    origins: FaultOrigins,
}

/// The events that injected the faults whose outcome the member reports. [`EventId::NONE`] stands for no fault.
#[derive(Debug, Clone, Copy, Default)]
struct FaultOrigins {
    clock_drift: EventId,
    clock_jump: EventId,
    torn_write: EventId,
    corrupt_disk: EventId,
    full_disk: EventId,
    slow_disk: EventId,
    duplicate: EventId,
    reorder: EventId,
}

/// Delayed messages by timer ID.
#[derive(Debug, Clone, Default)]
pub(super) struct DelayedMessages {
    last: u64,
    messages: OrderedMap<u64, (Slot, PeerMessage)>,
}

impl Member {
    /// Sets or clears a fault, even if the process is down.
    pub fn strike(&mut self, fault: MemberFault, now: SimTime) {
        match fault {
            MemberFault::ClockDrift { faster, slower } => {
                self.clock
                    .set_rate(NOMINAL_RATE.saturating_add(faster).saturating_sub(slower), now);
            }
            MemberFault::ClockJump { by, back, monotonic: true } => {
                self.clock.shift_monotonic_clock(by, back, now)
            }
            MemberFault::ClockJump { by, back, monotonic: false } => {
                self.clock.shift_wall_clock(by, back)
            }
            MemberFault::TornWrite(tears) => self.faults.tears_next_write = tears,
            MemberFault::CorruptDisk => self.disk.corrupt_wal(),
            MemberFault::FullDisk(is_full) => self.faults.is_full = is_full,
            MemberFault::Duplicate(ppm, delay) => self.faults.duplicate = (ppm, delay),
            MemberFault::Reorder(ppm, delay) => self.faults.reorder = (ppm, delay),
            MemberFault::ElectionTrial { uneven_logs, crash_after } => {
                self.trial = Some(LeaderCrashTrial::new(uneven_logs, crash_after));
            }
        }
    }

    /// Makes the member report the outcome of a fault as that of the event `origin`. With [`EventId::NONE`], it
    /// stops reporting.
    pub const fn track_fault(&mut self, fault: MemberFault, origin: EventId) {
        let origins = &mut self.faults.origins;
        match fault {
            MemberFault::ClockDrift { .. } => origins.clock_drift = origin,
            MemberFault::ClockJump { .. } => origins.clock_jump = origin,
            MemberFault::TornWrite(_) => origins.torn_write = origin,
            MemberFault::CorruptDisk => origins.corrupt_disk = origin,
            MemberFault::FullDisk(_) => origins.full_disk = origin,
            MemberFault::Duplicate(..) => origins.duplicate = origin,
            MemberFault::Reorder(..) => origins.reorder = origin,
            MemberFault::ElectionTrial { .. } => {}
        }
    }

    /// Like [`Member::track_fault`], for a changed fsync latency.
    pub const fn track_slow_disk(&mut self, origin: EventId) {
        self.faults.origins.slow_disk = origin;
    }

    /// Reports the first fsync on a slow disk.
    #[inline]
    pub(super) fn report_slow_fsync(&mut self, cx: &mut Cx<'_>) {
        FaultOutcome::Struck.report(cx, std::mem::take(&mut self.faults.origins.slow_disk));
    }

    /// Reports the faults that were injected while the process was down, and that it finds when it starts.
    pub(super) fn report_faults_at_start(&self, cx: &mut Cx<'_>) {
        let origins = self.faults.origins;
        FaultOutcome::Struck.report(cx, origins.clock_drift);
        FaultOutcome::Struck.report(cx, origins.clock_jump);
        FaultOutcome::Idle.report(cx, origins.slow_disk);
    }

    /// Reads the WAL at startup. A torn last record is truncated; a bad checksum is fatal.
    ///
    /// Source: etcd-io/etcd:server/etcdserver/bootstrap.go, `openWALFromSnapshot`.
    pub(super) fn open_wal(&mut self, cx: &mut Cx<'_>) {
        if self.disk.is_corrupt() {
            self.exit = Some(MemberExitReason::Fatal(BAD_CHECKSUM));
            FaultOutcome::Struck.report(cx, self.faults.origins.corrupt_disk);
        } else if self.disk.repair_wal() {
            self.report_fault(cx, (FaultKind::LogRepaired, FaultEffect::Changes), None);
        }
    }

    /// Whether the disk accepts a write. If not, the process exits.
    ///
    /// Simplified: real etcd can keep writing for a while after the disk fills up, because its WAL file is
    /// preallocated.
    pub(super) fn check_disk_space_or_exit(&mut self, cx: &mut Cx<'_>) -> bool {
        if self.faults.is_full {
            self.exit = Some(MemberExitReason::Fatal(NO_SPACE));
            FaultOutcome::Struck.report(cx, self.faults.origins.full_disk);
        }
        !self.faults.is_full
    }

    /// Simulates a power failure during the current fsync if the torn-write fault is set. Returns whether it
    /// did.
    pub(super) fn inject_torn_write(&mut self, cx: &mut Cx<'_>) -> bool {
        let tears = std::mem::take(&mut self.faults.tears_next_write);
        if tears {
            self.disk.simulate_torn_write(cx.chance(FAULTS));
            self.report_persisted_state(cx);
            self.exit = Some(MemberExitReason::TornWrite);
            FaultOutcome::Struck.report(cx, self.faults.origins.torn_write);
        }
        tears
    }

    /// Sends a Raft message, applying the duplication and reordering faults.
    ///
    /// Forwarded proposals are never duplicated: Raft would append the write twice, and etcd relies on TCP to
    /// prevent that.
    pub(super) fn send_peer_message(&mut self, cx: &mut Cx<'_>, to: Slot, message: PeerMessage) {
        let HostFaults { duplicate, reorder, .. } = self.faults;
        let is_proposal = matches!(message.body, MessageBody::Propose { .. });
        let origins = &mut self.faults.origins;
        let is_duplicated =
            !is_proposal && draw_message_fault(cx, duplicate.0, &mut origins.duplicate);
        if is_duplicated {
            self.delay_message(cx, (to, message.clone()), duplicate.1);
        }
        if draw_message_fault(cx, reorder.0, &mut self.faults.origins.reorder) {
            self.delay_message(cx, (to, message), reorder.1);
        } else {
            cx.stream(to, peer_msg(message));
        }
    }

    /// Whether a follower rejects an append at an index that it already acknowledged: either the response is
    /// stale or the follower lost the entry.
    ///
    /// Simplified: upstream resends the append immediately and indefinitely, so duplicates would multiply.
    /// Here it is resent with the next heartbeat.
    pub(super) fn is_rejection_of_acknowledged_entry(&self, message: &PeerMessage) -> bool {
        let MessageBody::AppendRejected { rejected, .. } = message.body else { return false };
        let mut followers = self.node.progress().iter();
        message.term == self.node.term()
            && followers.any(|(id, progress)| *id == message.from && rejected <= progress.matched)
    }

    fn delay_message(&mut self, cx: &mut Cx<'_>, envelope: (Slot, PeerMessage), max: Span) {
        let span =
            DurationDistribution::Uniform { low: Span::ZERO, high: max }.draw(cx.chance(FAULTS));
        self.delayed.last += 1;
        self.delayed.messages.insert(self.delayed.last, envelope);
        cx.after(span, timer_msg(EtcdTimer::Delayed(self.delayed.last)));
    }

    pub(super) fn send_delayed_message(&mut self, cx: &mut Cx<'_>, number: u64) {
        if let Some((to, message)) = self.delayed.messages.remove(&number) {
            cx.stream(to, peer_msg(message));
        }
    }

    /// Saves a copy of the data directory, like a VM snapshot.
    pub(crate) fn save_disk_copy(&mut self) {
        self.old_disk = None;
        let mut copy = self.clone();
        copy.crash();
        // The payloads of old entries were dropped, so the copy must not send them.
        copy.cut_log();
        self.old_disk = Some(Box::new(copy));
    }

    /// Whether a copy of the current data directory was saved.
    pub fn has_saved_disk_copy(&self) -> bool {
        self.old_disk.is_some()
    }

    /// Replaces the data directory with the saved copy. The process must be down.
    pub fn restore_disk_copy(&mut self) {
        let Some(mut old) = self.old_disk.take() else { return };
        old.disk.set_fsync(self.disk.fsync());
        let forgotten_term = self.faults.forgotten_term.max(Some(self.node.term()));
        (old.clock, old.faults) = (self.clock, HostFaults { forgotten_term, ..self.faults });
        *self = *old;
    }

    /// Copies the disk latency, clock and injected faults from the previous member, because they are
    /// properties of the host.
    pub(super) fn inherit_host_state(&mut self, before: &Member) {
        self.disk.set_fsync(before.disk.fsync());
        (self.clock, self.faults) =
            (before.clock, HostFaults { forgotten_term: None, ..before.faults });
    }
}

/// Draws whether a fault with a probability of `ppm` affects a message. Reports the outcome until it first does.
#[inline]
fn draw_message_fault(cx: &mut Cx<'_>, ppm: u32, origin: &mut EventId) -> bool {
    if ppm == 0 {
        return false;
    }
    let strikes = cx.chance(FAULTS).happens(ppm);
    if strikes {
        FaultOutcome::Struck.report(cx, std::mem::take(origin));
    } else {
        FaultOutcome::Idle.report(cx, *origin);
    }
    strikes
}

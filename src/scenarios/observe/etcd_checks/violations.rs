//! Records the property violations in a run, the evidence for each, and the rare edge cases that occurred.
//!
//! In three cases the real etcd gives no guarantee either, so the violation gets an excuse:
//! - `old_disk` made a member forget the votes or entries of some terms;
//! - after a clock fault, a lease ended early by no more than the leader's clock had gained;
//! - with `raft.read_only=lease`, a read was stale after a pause or a clock fault.

use std::fmt::Display;

use crate::kernel::{EventId, SimTime};
use crate::wire::etcd_properties::Property;

macro_rules! evidence {
    ($($property:ident: $($variant:ident)+,)+) => {
        /// The observation that shows a violation. Each variant has a localized message.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Evidence {
            $($(#[doc = concat!("Breaks [`Property::", stringify!($property), "`].")] $variant,)+)+
        }

        impl Evidence {
            /// The violated property.
            pub const fn property(self) -> Property {
                match self { $($(Evidence::$variant)|+ => Property::$property,)+ }
            }
        }
    };
}

evidence! {
    ElectionSafety: TwoLeaders,
    OneVotePerTerm: TwoVotes,
    LeaderAppendOnly: LeaderTruncated,
    LogMatching: EntriesDiffer,
    LeaderCompleteness: LeaderLacksEntry,
    StateMachineSafety: CommitsDiffer,
    CommitDurability: NotOnQuorum CommittedEntryDropped CommitBeyondLog,
    MonotonicState: MarkWentBack DiskWentBack,
    ConfigurationOverlap: DisjointQuorums TwoPendingChanges,
    ReplicaEquality: StoreDiffers,
    Revisions: WrongRevision,
    NoLostWrites: AcknowledgedWriteLost AcknowledgedWriteUnknown,
    LeaseExpiry: LeaseEndedEarly,
    LeaseAtomicity: LeaseKeysDiffer,
    NoPanic: Panicked,
    Linearizability: StaleAnswer WrongAnswer WrittenTwice,
    SerializableReads: WrongSnapshotRead,
    WatchOrdered: EventOutOfOrder,
    WatchUnique: EventRepeated,
    WatchReliable: EventSkipped EventInvented,
    WatchAtomic: RevisionSplit,
    WatchResumable: ResumedElsewhere,
    WatchPrevValue: WrongPrevValue,
}

/// The fault or setting outside Raft's model that explains a violation, if any.
pub(super) type Exemption = Option<&'static str>;

/// The first violation of a property.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PropertyViolation {
    /// The violated property.
    pub property: Property,
    /// The time of the violation.
    pub at: SimTime,
    /// The event being handled at the time.
    pub event: EventId,
    /// The observation that shows the violation.
    pub evidence: Evidence,
    /// The arguments of the evidence's message.
    pub values: Vec<(&'static str, String)>,
    /// The fault or setting that explains the violation, because etcd gives no guarantee under it.
    pub excuse: Option<&'static str>,
}

macro_rules! situations {
    ($($(#[$doc:meta])+ $variant:ident $name:literal,)+) => {
        /// A rare Raft or etcd condition, tracked to measure how well a set of runs covers edge cases.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum Situation {
            $($(#[$doc])+ $variant,)+
        }

        impl Situation {
            /// All variants of `Situation`.
            pub const ALL: &[Situation] = &[$(Situation::$variant),+];

            /// The situation's stable name.
            pub const fn name(self) -> &'static str {
                match self { $(Situation::$variant => $name,)+ }
            }
        }
    };
}

situations! {
    /// A term had several candidates and no leader.
    SplitVote "split-vote",
    /// A member was elected while an earlier leader still believed it was the leader.
    DeposedLeader "deposed-leader",
    /// A client sent a request to a deposed leader.
    DeposedLeaderAsked "deposed-leader-asked",
    /// A member became leader through a leadership transfer.
    LeaderTransfer "leader-transfer",
    /// A member replaced its log by a leader's snapshot.
    SnapshotInstalled "snapshot-installed",
    /// A member removed entries that conflicted with the leader's.
    LogTruncated "log-truncated",
    /// A crash lost entries that were not on the disk yet.
    UnsyncedEntriesLost "unsynced-entries-lost",
    /// A leader committed an entry of an earlier term.
    OldTermCommitted "old-term-committed",
    /// The configuration changed.
    MembershipChange "membership-change",
    /// The configuration changed while a partition dropped messages between members.
    MembershipChangeUnderPartition "membership-change-under-partition",
    /// A load client's lease expired without being revoked.
    LeaseExpired "lease-expired",
    /// A resumed watch delivered events from before its start.
    WatchResumed "watch-resumed",
    /// A watch was cancelled because its revision was compacted.
    WatchCompacted "watch-compacted",
    /// A write was committed although its client got a time-out or an error.
    TimedOutWriteApplied "timed-out-write-applied",
    /// A serializable read returned a revision older than one that a client had seen.
    StaleSerializableRead "stale-serializable-read",
    /// The comparison of a transaction failed.
    TxnConflict "txn-conflict",
}

#[derive(Clone, Debug, Default)]
pub(super) struct CheckResults {
    pub(super) now: SimTime,
    pub(super) event: EventId,
    pub(super) violations: Vec<PropertyViolation>,
    /// The fault that caused the members' histories to diverge. The checks track only one history, so all
    /// later violations are attributed to this fault.
    pub(super) fork: Exemption,
    /// A bit set that records which `Situation` variants have occurred.
    pub(super) reached: u32,
}

impl CheckResults {
    /// Records a violation if it is the first one for its property, or the first one that no fault or setting
    /// explains.
    pub(super) fn report_violation(
        &mut self,
        evidence: Evidence,
        exemption: Exemption,
        values: &[(&'static str, &dyn Display)],
    ) {
        let (property, exemption) = (evidence.property(), exemption.or(self.fork));
        let covers = |existing: &PropertyViolation| {
            existing.property == property && (existing.excuse.is_none() || exemption.is_some())
        };
        if !self.violations.iter().any(covers) {
            let values = values.iter().map(|(name, value)| (*name, value.to_string())).collect();
            let (at, event) = (self.now, self.event);
            self.violations.push(PropertyViolation {
                property,
                at,
                event,
                evidence,
                values,
                excuse: exemption,
            });
        }
    }

    /// Reports a violation after which the members no longer share one history.
    pub(super) fn report_fork(
        &mut self,
        evidence: Evidence,
        exemption: Exemption,
        values: &[(&'static str, &dyn Display)],
    ) {
        self.report_violation(evidence, exemption, values);
        self.fork = self.fork.or(exemption);
    }

    pub(super) fn mark_situation_reached(&mut self, situation: Situation) {
        self.reached |= 1 << situation as u32;
    }
}

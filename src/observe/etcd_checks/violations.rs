//! The properties that a run has broken, with the evidence, and the rare situations that it reached.

use std::fmt::Display;

use crate::kernel::{EventId, SimTime};
use crate::wire::etcd_properties::Property;

macro_rules! evidence {
    ($($property:ident: $($variant:ident)+,)+) => {
        /// What was seen when a property broke. Each has a sentence in the table of texts.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Evidence {
            $($(#[doc = concat!("Breaks [`Property::", stringify!($property), "`].")] $variant,)+)+
        }

        impl Evidence {
            /// The property that it breaks.
            #[must_use]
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

/// The name of the fault or setting outside Raft's model that explains a broken property, if any does.
pub(super) type Excuse = Option<&'static str>;

/// The first time that a property broke.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BrokenProperty {
    /// Which one.
    pub property: Property,
    /// When.
    pub at: SimTime,
    /// While which event was handled.
    pub event: EventId,
    /// What was seen.
    pub evidence: Evidence,
    /// The values for the placeholders of the evidence's sentence.
    pub values: Vec<(&'static str, String)>,
    /// The fault or setting that explains it: a correct etcd promises nothing there.
    pub excuse: Option<&'static str>,
}

macro_rules! situations {
    ($($(#[$doc:meta])+ $variant:ident $name:literal,)+) => {
        /// A rare situation, which a thorough set of runs should reach.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum Situation {
            $($(#[$doc])+ $variant,)+
        }

        impl Situation {
            /// Every situation.
            pub const ALL: &[Situation] = &[$(Situation::$variant),+];

            /// Its stable name.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self { $(Situation::$variant => $name,)+ }
            }
        }
    };
}

situations! {
    /// A term had several candidates and no leader.
    SplitVote "split-vote",
    /// A member was elected while the leader of an earlier term still held itself for the leader.
    DeposedLeader "deposed-leader",
    /// A client sent a request to such a leader.
    DeposedLeaderAsked "deposed-leader-asked",
    /// A member became leader because its predecessor told it to.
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
    /// It changed while a partition dropped messages between members.
    MembershipChangeUnderPartition "membership-change-under-partition",
    /// A lease of a load ended without its client asking for that.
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

/// What the checks have found so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Findings {
    pub(super) now: SimTime,
    pub(super) event: EventId,
    pub(super) broken: Vec<BrokenProperty>,
    /// The fault that has split the history in two. The checks know one history, so from then on it
    /// explains whatever they find.
    pub(super) fork: Excuse,
    /// One bit for each situation.
    pub(super) reached: u32,
}

impl Findings {
    /// Keeps the first violation of each property, and the first without an excuse.
    pub(super) fn report(
        &mut self,
        evidence: Evidence,
        excuse: Excuse,
        values: &[(&'static str, &dyn Display)],
    ) {
        let (property, excuse) = (evidence.property(), excuse.or(self.fork));
        let covers = |own: &BrokenProperty| {
            own.property == property && (own.excuse.is_none() || excuse.is_some())
        };
        if !self.broken.iter().any(covers) {
            let values = values.iter().map(|(name, value)| (*name, value.to_string())).collect();
            let (at, event) = (self.now, self.event);
            self.broken.push(BrokenProperty { property, at, event, evidence, values, excuse });
        }
    }

    /// Reports a violation after which the members no longer share one history.
    pub(super) fn report_fork(
        &mut self,
        evidence: Evidence,
        excuse: Excuse,
        values: &[(&'static str, &dyn Display)],
    ) {
        self.report(evidence, excuse, values);
        self.fork = self.fork.or(excuse);
    }

    pub(super) fn reach(&mut self, situation: Situation) {
        self.reached |= 1 << situation as u32;
    }
}

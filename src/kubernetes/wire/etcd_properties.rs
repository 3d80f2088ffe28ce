//! The names of the safety properties of Raft and etcd that a run checks.

macro_rules! properties {
    ($($(#[$doc:meta])+ $variant:ident $name:literal,)+) => {
        /// A safety property of Raft or etcd.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum Property {
            $($(#[$doc])+ $variant,)+
        }

        impl Property {
            /// Every property.
            pub const ALL: &[Property] = &[$(Property::$variant),+];

            /// The property's stable name.
            pub const fn name(self) -> &'static str {
                match self { $(Property::$variant => $name,)+ }
            }
        }
    };
}

properties! {
    /// A term has at most one leader.
    ElectionSafety "election-safety",
    /// A member votes once per term, also across restarts.
    OneVotePerTerm "one-vote-per-term",
    /// A leader never removes entries from its log.
    LeaderAppendOnly "leader-append-only",
    /// Entries with the same index and term have the same content and predecessor.
    LogMatching "log-matching",
    /// A new leader has every entry that was committed in an earlier term.
    LeaderCompleteness "leader-completeness",
    /// All members commit the same entry at an index.
    StateMachineSafety "state-machine-safety",
    /// An entry is on the disks of a quorum when it is committed, and stays in their logs.
    CommitDurability "commit-durability",
    /// Term, commit index and applied index do not decrease.
    MonotonicState "monotonic-state",
    /// The quorums of consecutive configurations overlap, and one change is made at a time.
    ConfigurationOverlap "configuration-overlap",
    /// Members with the same applied index store the same data.
    ReplicaEquality "replica-equality",
    /// Every command that changes a key increments the revision by exactly one.
    Revisions "revisions",
    /// An acknowledged write is never lost.
    NoLostWrites "no-lost-writes",
    /// A lease does not expire until its TTL has elapsed since it was granted or last renewed.
    LeaseExpiry "lease-expiry",
    /// The keys of a lease are deleted in one revision.
    LeaseAtomicity "lease-atomicity",
    /// No member exits on a failed internal assertion.
    NoPanic "no-panic",
    /// Every operation takes effect exactly once, between its request and its response.
    Linearizability "linearizability",
    /// A serializable or historical read returns the state at its revision.
    SerializableReads "serializable-reads",
    /// A watch delivers events in the order of their revisions.
    WatchOrdered "watch-ordered",
    /// A watch delivers no event twice.
    WatchUnique "watch-unique",
    /// A watch delivers exactly the committed changes, without a gap.
    WatchReliable "watch-reliable",
    /// A revision is never split over two responses.
    WatchAtomic "watch-atomic",
    /// A watch begins at the revision that it asks for, unless that is compacted.
    WatchResumable "watch-resumable",
    /// An event carries the key's previous value.
    WatchPrevValue "watch-prev-value",
}

impl Property {
    /// The property called `name`.
    pub fn named(name: &str) -> Option<Property> {
        Property::ALL.iter().copied().find(|property| property.name() == name)
    }
}

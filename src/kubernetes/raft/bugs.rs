//! Injectable Raft bugs: classic implementation mistakes, off by default, that the checkers must detect.
//!
//! They are implemented in `node/bugs.rs`.

/// A deliberate bug that can be enabled in a node; see [`Options::bug`](super::Options::bug).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Bug {
    /// A leader commits an entry of an earlier term by counting its replicas (paper, figure 8).
    CommitOldTerm,
    /// The vote is left out of the hard state on disk, so a restarted member votes again.
    VoteNotPersisted,
    /// A voter does not compare the candidate's log with its own.
    NoLogCheck,
    /// A leader serves reads without confirming its leadership.
    ReadWithoutQuorum,
    /// A new leader serves reads before it has committed an entry of its own term.
    ReadBeforeCommit,
    /// A follower truncates its log on every append, not only on a conflict.
    TruncateOnAppend,
    /// A follower uses the leader's commit index to commit entries that it has not verified against the
    /// leader's log.
    CommitBeyondMatch,
    /// A voter resets its election timer even when it rejects a vote request.
    ResetTimerOnRejectedVote,
    /// A leader accepts a membership change while another one is not applied yet.
    OverlappingConfigChanges,
    /// A follower installs every snapshot, even one that is older than its log.
    SnapshotOverwritesLog,
    /// Heartbeats reuse the caller's read context, so a delayed response confirms a retried request.
    ReusedReadContext,
}

impl Bug {
    /// All injectable bugs.
    pub const ALL: [Bug; 11] = [
        Self::CommitOldTerm,
        Self::VoteNotPersisted,
        Self::NoLogCheck,
        Self::ReadWithoutQuorum,
        Self::ReadBeforeCommit,
        Self::TruncateOnAppend,
        Self::CommitBeyondMatch,
        Self::ResetTimerOnRejectedVote,
        Self::OverlappingConfigChanges,
        Self::SnapshotOverwritesLog,
        Self::ReusedReadContext,
    ];

    /// The name that enables the bug in a scenario.
    pub const fn name(self) -> &'static str {
        match self {
            Self::CommitOldTerm => "commit-old-term",
            Self::VoteNotPersisted => "vote-not-persisted",
            Self::NoLogCheck => "no-log-check",
            Self::ReadWithoutQuorum => "read-without-quorum",
            Self::ReadBeforeCommit => "read-before-commit",
            Self::TruncateOnAppend => "truncate-on-append",
            Self::CommitBeyondMatch => "commit-beyond-match",
            Self::ResetTimerOnRejectedVote => "reset-timer-on-rejected-vote",
            Self::OverlappingConfigChanges => "overlapping-config-changes",
            Self::SnapshotOverwritesLog => "snapshot-overwrites-log",
            Self::ReusedReadContext => "reused-read-context",
        }
    }

    /// Looks up a bug by name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|bug| bug.name() == name)
    }
}

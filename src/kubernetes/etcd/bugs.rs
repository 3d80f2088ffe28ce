//! The injectable bugs of the Raft node and the etcd member.
//!
//! The member's bugs are implemented in `member/bugs.rs`.

use crate::raft;
use crate::wire::setting_values::OptionalSettingValue;

/// A bug injected into every member, to prove that a checker detects it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum EtcdBug {
    /// A bug in the Raft node.
    Raft(raft::Bug),
    /// A follower acknowledges entries before they are synced to disk.
    AckBeforeFsync,
    /// The applied index is saved later than the data, so a restart applies entries again.
    AppliedIndexNotAtomic,
    /// A member proposes a request again when it gets no response, and the duplicate is not detected.
    RetryWithoutId,
    /// A watch skips its start revision.
    WatchSkipsRevision,
    /// Followers expire leases by their own clocks, although only the leader receives renewals.
    FollowerExpiresLeases,
    /// The leader relies on its lease to serve reads, instead of confirming its leadership with a quorum.
    /// This is safe only if clocks are accurate.
    LeaseReads,
    /// A member with an empty disk joins if any peer reports that it has never started, even if that peer is
    /// down.
    JoinTrustsDeadMember,
}

impl EtcdBug {
    const MEMBER_BUGS: [EtcdBug; 7] = [
        Self::AckBeforeFsync,
        Self::AppliedIndexNotAtomic,
        Self::RetryWithoutId,
        Self::WatchSkipsRevision,
        Self::FollowerExpiresLeases,
        Self::LeaseReads,
        Self::JoinTrustsDeadMember,
    ];

    /// All bugs, Raft bugs first.
    pub fn all() -> impl Iterator<Item = EtcdBug> {
        raft::Bug::ALL.into_iter().map(EtcdBug::Raft).chain(Self::MEMBER_BUGS)
    }

    /// Returns the bug's name, as used in the `etcd.bug` setting and the `--bug` flag.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Raft(bug) => bug.name(),
            Self::AckBeforeFsync => "ack-before-fsync",
            Self::AppliedIndexNotAtomic => "applied-index-not-atomic",
            Self::RetryWithoutId => "retry-without-id",
            Self::WatchSkipsRevision => "watch-skips-revision",
            Self::FollowerExpiresLeases => "follower-expires-leases",
            Self::LeaseReads => "lease-reads",
            Self::JoinTrustsDeadMember => "join-trusts-dead-member",
        }
    }

    /// Looks up a bug by name.
    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|bug| bug.name() == name)
    }
}

impl OptionalSettingValue for EtcdBug {
    const EXPECTED: &'static str =
        "none, or a bug of etcd that `prova run --help` lists, such as commit-old-term";

    fn read(text: &str) -> Option<Self> {
        EtcdBug::named(text)
    }

    fn write(&self) -> String {
        self.name().to_owned()
    }
}

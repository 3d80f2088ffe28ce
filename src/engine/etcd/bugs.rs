//! The bug switches: one list of those of the Raft node and those of the member around it.
//!
//! The member's wrong code is in `member/bugs.rs`.

use crate::raft;
use crate::wire::setting_definition::SettingValue;

/// A mistake that every member makes on purpose, to prove that a checker finds it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Bug {
    /// One of the Raft node.
    Raft(raft::Bug),
    /// A follower acknowledges entries while they are still on their way to its disk.
    AckBeforeFsync,
    /// The applied index is saved later than the data, so a restart applies entries again.
    AppliedIndexNotAtomic,
    /// A member proposes an unanswered request again, and nothing recognizes the copy.
    RetryWithoutId,
    /// A watch takes its start revision for one that its client has seen already.
    WatchSkipsRevision,
    /// Followers end leases by their own clocks, although only the leader hears the renewals.
    FollowerExpiresLeases,
    /// The leader trusts its clock instead of asking a quorum. Safe while all clocks are good.
    LeaseReads,
    /// A member with an empty disk believes any peer, even a dead one, that it has never started.
    JoinTrustsDeadMember,
}

impl Bug {
    const OF_THE_MEMBER: [Bug; 7] = [
        Self::AckBeforeFsync,
        Self::AppliedIndexNotAtomic,
        Self::RetryWithoutId,
        Self::WatchSkipsRevision,
        Self::FollowerExpiresLeases,
        Self::LeaseReads,
        Self::JoinTrustsDeadMember,
    ];

    /// Every switch, those of the Raft node first.
    pub fn all() -> impl Iterator<Item = Bug> {
        raft::Bug::ALL.into_iter().map(Bug::Raft).chain(Self::OF_THE_MEMBER)
    }

    /// The name that `etcd.bug` and `--bug` take.
    #[must_use]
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

    /// Finds a switch by its name.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|bug| bug.name() == name)
    }
}

impl SettingValue for Option<Bug> {
    const EXPECTED: &'static str =
        "none, or a bug of etcd that `prova run --help` lists, such as commit-old-term";

    fn read(text: &str) -> Option<Self> {
        if text == "none" { Some(None) } else { Bug::named(text).map(Some) }
    }

    fn write(&self) -> String {
        self.map_or("none", Bug::name).to_owned()
    }
}

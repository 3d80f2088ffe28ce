//! The picture's model of the control plane: etcd members, outages and degradations.

use crate::api::Str;
use crate::dashboard::page_model::Target;

/// The state of an etcd member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EtcdMemberState {
    /// The Raft leader.
    Leader,
    /// A Raft follower.
    Follower,
    /// A non-voting member that replicates the log.
    Learner,
    /// Removed from the cluster's membership.
    Removed,
    /// Campaigning to become leader.
    Candidate,
    /// The process is not running.
    Dead,
    /// The process is frozen.
    Frozen,
    /// The member was added as a voter and has never started.
    Unstarted,
}

impl EtcdMemberState {
    /// Whether the member is dead, frozen, removed or not started.
    pub const fn is_down(self) -> bool {
        matches!(
            self,
            EtcdMemberState::Dead
                | EtcdMemberState::Frozen
                | EtcdMemberState::Removed
                | EtcdMemberState::Unstarted
        )
    }
}

/// An etcd member as shown in the picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EtcdMemberView {
    /// The member's process, or etcd as a whole if the member has none.
    pub target: Target,
    /// The name of the member.
    pub name: Str,
    /// The state of the member.
    pub standing: EtcdMemberState,
    /// The word for the member's role, which every view uses.
    pub role: &'static str,
    /// Whether the member is running but cannot reach a quorum.
    pub is_cut: bool,
    /// Whether the member still acts as the leader, although another one leads in a later term.
    pub is_deposed: bool,
    /// Whether the member's disk has been slowed down.
    pub is_slow: bool,
    /// Whether the member counts toward the quorum, unlike a learner or a removed member.
    pub votes: bool,
}

impl EtcdMemberView {
    /// Returns the number of voting members that are up, and their total.
    pub fn voters(members: &[EtcdMemberView]) -> (usize, usize) {
        let voters = || members.iter().filter(|member| member.votes);
        (voters().filter(|member| !member.standing.is_down()).count(), voters().count())
    }
}

/// The reason that all writes fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteOutage {
    /// A quorum is up, but no leader is elected yet.
    NoLeader,
    /// etcd has lost its quorum.
    NoMajority,
    /// No API server is responding.
    NoApi,
    /// etcd has reached its quota.
    NoSpace,
}

/// A component that uses leader election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ElectedComponent {
    /// The scheduler.
    Scheduler,
    /// The controller manager.
    Controllers,
}

/// A problem that degrades the control plane without stopping it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ControlPlaneDegradation {
    /// The item to open for details.
    pub target: Target,
    /// A short label for the status band.
    pub word: String,
    /// Two sentences: the first describes the problem, and the second describes its effect.
    pub said: (String, String),
}

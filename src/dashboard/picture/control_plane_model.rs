//! The model of the control plane in the picture: etcd's members, and what impairs it.

use crate::api::Str;
use crate::dashboard::page_model::Target;

/// How a member of etcd stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// It decides the order.
    Leader,
    /// It listens.
    Follower,
    /// It gets the log, and has no vote.
    Learner,
    /// The others have struck it from their list.
    Removed,
    /// It wants to lead.
    Candidate,
    /// It is dead.
    Dead,
    /// It is frozen.
    Frozen,
}

impl Standing {
    /// It neither votes nor writes.
    #[must_use]
    pub const fn is_down(self) -> bool {
        matches!(self, Standing::Dead | Standing::Frozen | Standing::Removed)
    }
}

/// A member of etcd.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Its process.
    pub target: Target,
    /// Its name.
    pub name: Str,
    /// How it stands.
    pub standing: Standing,
    /// It runs, and reaches no majority.
    pub is_cut: bool,
    /// Its disk is slower than it was.
    pub is_slow: bool,
    /// It counts for the majority: it is neither a learner nor removed.
    pub votes: bool,
}

impl Member {
    /// How many of those that count for the majority are up, and how many count.
    #[must_use]
    pub fn voters(all: &[Member]) -> (usize, usize) {
        let voters = || all.iter().filter(|member| member.votes);
        (voters().filter(|member| !member.standing.is_down()).count(), voters().count())
    }
}

/// Why no write passes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shut {
    /// A majority lives, and no leader is elected yet.
    NoLeader,
    /// A majority is dead.
    NoMajority,
    /// No API server answers.
    NoApi,
    /// etcd has reached its quota.
    NoSpace,
}

/// Work that one process of several does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Office {
    /// The scheduler's.
    Scheduler,
    /// The controller manager's.
    Controllers,
}

/// Something that weakens the control plane, and does not stop it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Strain {
    /// What tells more of it.
    pub target: Target,
    /// It in two or three words, for the band.
    pub word: String,
    /// It in a sentence, and what follows from it.
    pub said: (String, String),
}

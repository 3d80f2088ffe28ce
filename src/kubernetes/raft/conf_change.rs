//! Membership changes and the resulting configurations.
//!
//! Source: dissertation 4.1 and 4.3; etcd-io/raft:raftpb/confchange.go `ConfChangeV2`,
//! confchange/confchange.go `Changer`.

use super::log_value_types::NodeId;
use super::quorum::VoterSet;

/// A membership change for one node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum MembershipChange {
    /// Adds a voter, or promotes a learner.
    AddVoter(NodeId),
    /// Adds a learner, or demotes a voter.
    AddLearner(NodeId),
    /// Removes a voter or a learner.
    Remove(NodeId),
}

/// Whether a change uses joint consensus, and how the joint configuration ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub enum ConfChangeTransition {
    /// A single change is applied without joint consensus. Multiple changes are handled in the same way as
    /// with `Implicit`.
    #[default]
    Auto,
    /// Uses joint consensus. The leader proposes leaving the joint configuration as soon as it has applied
    /// the change.
    Implicit,
    /// Uses joint consensus until the application proposes [`ConfChange::leave_joint`].
    Explicit,
}

/// A configuration change, stored in one log entry.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct ConfChange {
    /// How the new configuration is reached.
    pub transition: ConfChangeTransition,
    /// The membership changes, in order.
    pub changes: Vec<MembershipChange>,
}

impl ConfChange {
    /// Creates a configuration change that applies all `changes` atomically.
    pub fn new(
        transition: ConfChangeTransition,
        changes: impl IntoIterator<Item = MembershipChange>,
    ) -> Self {
        Self { transition, changes: changes.into_iter().collect() }
    }

    /// The change that ends a joint configuration.
    pub fn leave_joint() -> Self {
        Self::new(ConfChangeTransition::Auto, [])
    }

    /// Whether this is [`ConfChange::leave_joint`].
    pub fn leaves_joint(&self) -> bool {
        self.transition == ConfChangeTransition::Auto && self.changes.is_empty()
    }
}

impl VoterSet {
    /// Computes the configuration after `change`.
    ///
    /// Errors: a message if the change is invalid for this configuration.
    pub fn changed(&self, change: &ConfChange) -> Result<Self, &'static str> {
        let mut voters = self.ids().to_vec();
        let mut learners = [self.learners(), self.learners_next()].concat();
        match (self.is_joint(), change.leaves_joint()) {
            (true, true) => return Ok(Self::new(voters).with_learners(learners)),
            (true, false) => return Err("the joint configuration must be left first"),
            (false, true) => return Err("there is no joint configuration to leave"),
            (false, false) => {}
        }
        for step in &change.changes {
            let (MembershipChange::AddVoter(id)
            | MembershipChange::AddLearner(id)
            | MembershipChange::Remove(id)) = *step;
            voters.retain(|other| *other != id);
            learners.retain(|other| *other != id);
            match step {
                MembershipChange::AddVoter(_) => voters.push(id),
                MembershipChange::AddLearner(_) => learners.push(id),
                MembershipChange::Remove(_) => {}
            }
        }
        if voters.is_empty() {
            return Err("a configuration needs at least one voter");
        }
        let target = Self::new(voters).with_learners(learners);
        if change.transition == ConfChangeTransition::Auto && change.changes.len() == 1 {
            Ok(target)
        } else if self.ids().is_empty() {
            Err("a configuration without voters cannot become joint")
        } else {
            Ok(target.joint_with(self.ids(), change.transition != ConfChangeTransition::Explicit))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::MembershipChange::{AddLearner, AddVoter, Remove};
    use super::*;
    use crate::quorum::Tally;

    fn three_voters() -> VoterSet {
        VoterSet::new([1, 2, 3].map(NodeId))
    }

    #[test]
    fn joint_consensus_is_skipped_only_for_a_single_auto_transition_change() {
        let add = [AddVoter(NodeId(4)), AddVoter(NodeId(5))];
        let rows = [
            (ConfChangeTransition::Auto, 1, (false, false)),
            (ConfChangeTransition::Auto, 2, (true, true)),
            (ConfChangeTransition::Implicit, 1, (true, true)),
            (ConfChangeTransition::Explicit, 1, (true, false)),
        ];
        for (transition, count, expect) in rows {
            let next = three_voters().changed(&ConfChange::new(transition, add[..count].to_vec()));
            assert_eq!(next.map(|next| (next.is_joint(), next.auto_leave())), Ok(expect));
        }
    }

    #[test]
    fn demoted_voter_becomes_learner_only_after_leaving_joint_config() {
        let change = ConfChange::new(ConfChangeTransition::Explicit, [AddLearner(NodeId(3))]);
        let joint = three_voters().changed(&change).unwrap();
        assert!(joint.contains(NodeId(3)) && joint.learners().is_empty());
        assert_eq!(joint.learners_next(), [NodeId(3)]);
        let after = VoterSet::new([1, 2].map(NodeId)).with_learners([NodeId(3)]);
        assert_eq!(joint.changed(&ConfChange::leave_joint()), Ok(after));
    }

    #[test]
    fn joint_quorum_requires_majorities_of_old_and_new_voters() {
        let joint = VoterSet::new([3, 4, 5].map(NodeId)).joint_with(three_voters().ids(), false);
        assert_eq!(joint.committed(|id| id.0), 2);
        assert_eq!(joint.committed(|id| 6 - id.0), 2);
        assert_eq!(joint.tally(|id| (id.0 >= 3).then_some(true)), Tally::Pending);
        assert_eq!(joint.tally(|id| (id.0 <= 3).then_some(true)), Tally::Pending);
        assert_eq!(joint.tally(|id| (id.0 <= 2).then_some(false)), Tally::Lost);
        assert_eq!(joint.tally(|id| Some((2..=4).contains(&id.0))), Tally::Won);
    }

    #[test]
    fn invalid_config_change_is_rejected() {
        let all =
            ConfChange::new(ConfChangeTransition::Auto, [1, 2, 3].map(|id| Remove(NodeId(id))));
        let single = ConfChange::new(ConfChangeTransition::Explicit, [Remove(NodeId(1))]);
        assert!(three_voters().changed(&all).is_err());
        assert!(three_voters().changed(&ConfChange::leave_joint()).is_err());
        assert!(three_voters().changed(&single).unwrap().changed(&single).is_err());
    }
}

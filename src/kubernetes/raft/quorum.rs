//! The voter set and majority decisions.
//!
//! This module does not depend on node roles or logs. In a joint configuration, every decision needs a
//! majority of both the old and the new voters.

use super::log_value_types::{Index, NodeId};

/// The voting members, in ascending order.
///
/// Also holds the learners, which replicate the log but do not vote.
///
/// Source: etcd-io/raft:quorum/joint.go, tracker/tracker.go.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct VoterSet {
    ids: Vec<NodeId>,
    learners: Vec<NodeId>,
    /// Boxed because it is rare and would increase the size of every message.
    joint: Option<Box<JointConfig>>,
}

/// The additional state of a joint configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
struct JointConfig {
    outgoing: Vec<NodeId>,
    learners_next: Vec<NodeId>,
    auto_leave: bool,
}

/// The result of a vote so far.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tally {
    /// A majority granted the vote.
    Won,
    /// A majority can no longer be reached.
    Lost,
    /// More votes are needed.
    Pending,
}

impl VoterSet {
    /// Creates a sorted, deduplicated voter set.
    pub fn new(ids: impl IntoIterator<Item = NodeId>) -> Self {
        let mut ids: Vec<NodeId> = ids.into_iter().collect();
        ids.sort_unstable();
        ids.dedup();
        Self { ids, learners: Vec::new(), joint: None }
    }

    /// Sets the learners.
    #[must_use]
    pub fn with_learners(self, ids: impl IntoIterator<Item = NodeId>) -> Self {
        Self { learners: Self::new(ids).ids, ..self }
    }

    /// Creates the joint configuration for the transition from `outgoing` to these voters.
    pub(super) fn joint_with(self, outgoing: &[NodeId], auto_leave: bool) -> Self {
        let (learners_next, learners) = self.learners.iter().partition(|id| outgoing.contains(id));
        let joint = JointConfig { outgoing: outgoing.to_vec(), learners_next, auto_leave };
        Self { ids: self.ids, learners, joint: Some(Box::new(joint)) }
    }

    /// Whether decisions also need a majority of the outgoing voters.
    pub fn is_joint(&self) -> bool {
        self.joint.is_some()
    }

    /// The old voters in ascending order. Empty unless the configuration is joint.
    pub fn outgoing(&self) -> &[NodeId] {
        self.joint.as_ref().map_or(&[], |joint| &joint.outgoing)
    }

    /// Lists the outgoing voters that become learners when the joint configuration ends.
    pub fn learners_next(&self) -> &[NodeId] {
        self.joint.as_ref().map_or(&[], |joint| &joint.learners_next)
    }

    /// Whether the leader leaves this joint configuration automatically.
    pub fn auto_leave(&self) -> bool {
        self.joint.as_ref().is_some_and(|joint| joint.auto_leave)
    }

    /// Lists the incoming and outgoing voters in ascending order.
    pub fn all_voters(&self) -> Vec<NodeId> {
        Self::new(self.ids.iter().chain(self.outgoing()).copied()).ids
    }

    /// Lists the learners in ascending order.
    pub fn learners(&self) -> &[NodeId] {
        &self.learners
    }

    /// All voters and learners, in ascending order.
    pub fn everybody(&self) -> Vec<NodeId> {
        Self::new(self.ids.iter().chain(self.outgoing()).chain(&self.learners).copied()).ids
    }

    /// Whether `id` is a voter or a learner.
    pub fn is_member(&self, id: NodeId) -> bool {
        self.contains(id) || self.learners.binary_search(&id).is_ok()
    }

    /// The voters in ascending order. In a joint configuration, only the incoming voters.
    pub fn ids(&self) -> &[NodeId] {
        &self.ids
    }

    /// Returns whether `id` is an incoming or outgoing voter.
    pub fn contains(&self, id: NodeId) -> bool {
        self.ids.binary_search(&id).is_ok() || self.outgoing().contains(&id)
    }

    /// Whether `id` is the only voter.
    pub fn is_only(&self, id: NodeId) -> bool {
        self.ids == [id] && self.outgoing().iter().all(|other| *other == id)
    }

    /// The number of voters that make a majority of [`VoterSet::ids`].
    pub fn majority(&self) -> usize {
        self.ids.len() / 2 + 1
    }

    /// Finds the highest index that a quorum has acknowledged.
    ///
    /// `acked` gives the acknowledged index of each voter. An empty set acknowledges nothing.
    pub fn committed(&self, acked: impl Fn(NodeId) -> Index) -> Index {
        let incoming = majority_index(&self.ids, &acked);
        match &self.joint {
            Some(joint) => incoming.min(majority_index(&joint.outgoing, &acked)),
            None => incoming,
        }
    }

    /// Counts the votes. `vote` returns each voter's response, or `None` if it is pending.
    pub fn tally(&self, vote: impl Fn(NodeId) -> Option<bool>) -> Tally {
        if self.is_quorum(|id| vote(id) == Some(true)) {
            Tally::Won
        } else if self.is_quorum(|id| vote(id) != Some(false)) {
            Tally::Pending
        } else {
            Tally::Lost
        }
    }

    /// Returns whether the members that satisfy `agrees` are a majority of the voters, and also of the
    /// outgoing voters in a joint configuration.
    pub fn is_quorum(&self, agrees: impl Fn(NodeId) -> bool) -> bool {
        let has_majority =
            |half: &[NodeId]| half.iter().filter(|id| agrees(**id)).count() > half.len() / 2;
        has_majority(&self.ids)
            && self.joint.as_ref().is_none_or(|joint| has_majority(&joint.outgoing))
    }
}

/// The loop is quadratic on purpose: for five voters it beats sorting, and allocates nothing.
fn majority_index(half: &[NodeId], acked: &impl Fn(NodeId) -> Index) -> Index {
    if let [a, b, c] = *half {
        // Fast path for the usual three voters: the majority index is the median.
        let (a, b, c) = (acked(a), acked(b), acked(c));
        return c.clamp(a.min(b), a.max(b));
    }
    let reaches = |index| half.iter().filter(|id| acked(**id) >= index).count() > half.len() / 2;
    half.iter().map(|id| acked(*id)).filter(|index| reaches(*index)).max().unwrap_or(0)
}

/// The vote responses that a candidate has received, one per voter.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Votes {
    answers: Vec<(NodeId, bool)>,
}

impl Votes {
    /// Records a vote. Later votes from the same voter are ignored.
    pub fn record(&mut self, voter: NodeId, granted: bool) {
        if self.get(voter).is_none() {
            self.answers.push((voter, granted));
        }
    }

    /// The vote of `voter`, if received.
    pub fn get(&self, voter: NodeId) -> Option<bool> {
        self.answers.iter().find(|(id, _)| *id == voter).map(|(_, granted)| *granted)
    }

    /// The votes in arrival order.
    pub fn answers(&self) -> &[(NodeId, bool)] {
        &self.answers
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn make_voter_set(count: u64) -> VoterSet {
        VoterSet::new((1..=count).map(NodeId))
    }

    #[test]
    fn committed_index_is_the_highest_acknowledged_by_a_majority() {
        let rows: [(&[Index], Index); 7] = [
            (&[7], 7),
            (&[3, 9], 3),
            (&[1, 2, 3], 2),
            (&[5, 0, 5], 5),
            (&[4, 4, 1, 9], 4),
            (&[0, 0, 8, 9, 10], 8),
            (&[1, 2, 3, 4, 5, 6, 7], 4),
        ];
        for (acked, expect) in rows {
            let set = make_voter_set(u64::try_from(acked.len()).unwrap());
            let lookup = |id: NodeId| acked[usize::try_from(id.0).unwrap() - 1];
            assert_eq!(set.committed(lookup), expect, "{acked:?}");
        }
        assert_eq!(VoterSet::default().committed(|_| 9), 0);
    }

    #[test]
    fn election_is_lost_once_a_majority_is_impossible() {
        let rows: [(&[Option<bool>], Tally); 6] = [
            (&[Some(true), None, None], Tally::Pending),
            (&[Some(true), None, Some(true)], Tally::Won),
            (&[Some(false), None, Some(false)], Tally::Lost),
            (&[Some(true), Some(false), None], Tally::Pending),
            (&[Some(true), Some(false), None, Some(false)], Tally::Lost),
            (&[Some(true), Some(true), None, Some(true), None], Tally::Won),
        ];
        for (answers, expect) in rows {
            let set = make_voter_set(u64::try_from(answers.len()).unwrap());
            let lookup = |id: NodeId| answers[usize::try_from(id.0).unwrap() - 1];
            assert_eq!(set.tally(lookup), expect, "{answers:?}");
        }
    }

    #[test]
    fn duplicate_vote_is_ignored() {
        let mut votes = Votes::default();
        votes.record(NodeId(2), false);
        votes.record(NodeId(2), true);
        assert_eq!(votes.answers(), [(NodeId(2), false)]);
    }
}

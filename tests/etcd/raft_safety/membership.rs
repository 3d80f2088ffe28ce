//! Membership change commands for the test cluster, and their tests.

use prova_raft::{ConfChange, ConfChangeTransition, MembershipChange, ProposalDropped};

use super::*;

/// The payload of a log entry in the test cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TestCommand {
    Put(u64),
    Members(ConfChangeTransition, [Option<MembershipChange>; 3]),
}

const LEAVE: TestCommand = TestCommand::Members(ConfChangeTransition::Auto, [None; 3]);

impl TestCommand {
    pub(super) fn membership_change(
        transition: ConfChangeTransition,
        changes: &[MembershipChange],
    ) -> Self {
        Self::Members(transition, [0, 1, 2].map(|index| changes.get(index).copied()))
    }

    pub(super) fn add_voter(id: u64) -> Self {
        Self::membership_change(
            ConfChangeTransition::Auto,
            &[MembershipChange::AddVoter(NodeId(id))],
        )
    }

    pub(super) fn number(&self) -> u64 {
        if let Self::Put(number) = self { *number } else { u64::MAX }
    }

    pub(super) fn change(&self) -> Option<ConfChange> {
        let Self::Members(transition, changes) = self else { return None };
        Some(ConfChange::new(*transition, changes.iter().flatten().copied()))
    }
}

impl Data for TestCommand {
    fn size(&self) -> u64 {
        8
    }

    fn changes_members(&self) -> bool {
        matches!(self, Self::Members(..))
    }

    fn leaves_joint(&self) -> bool {
        *self == LEAVE
    }

    fn leave_joint() -> Option<Self> {
        Some(LEAVE)
    }
}

impl RaftCluster {
    /// Runs one script step, with half of the proposals as membership changes.
    pub(super) fn run_step_with_conf_changes(&mut self, step: [u8; 3]) {
        let [verb, target, arg] = step;
        if !(11..=15).contains(&(verb % 32)) || verb < 128 {
            return self.run_step(step);
        }
        let change = |bits: u8| {
            let id = NodeId(u64::from(bits % 5) + 1);
            [
                MembershipChange::AddVoter,
                MembershipChange::AddVoter,
                MembershipChange::AddLearner,
                MembershipChange::Remove,
            ][usize::from(bits / 5 % 4)](id)
        };
        let changes = [arg, target, (arg / 3) ^ target].map(change);
        let command = match verb % 32 {
            11 | 12 => TestCommand::membership_change(ConfChangeTransition::Auto, &changes[..1]),
            13 => TestCommand::membership_change(ConfChangeTransition::Auto, &changes),
            14 if verb < 192 => {
                TestCommand::membership_change(ConfChangeTransition::Implicit, &changes[..1])
            }
            14 => TestCommand::membership_change(ConfChangeTransition::Explicit, &changes[..2]),
            _ => LEAVE,
        };
        for index in 0..self.members.len() {
            if self.members[index].role == Role::Leader {
                self.submit(index, command);
            }
        }
    }

    /// Whether some voter's log is up to date enough to win a quorum in its own configuration.
    ///
    /// A leader that removes itself may step down before the others learn that the change is committed. If
    /// they need its vote and its log is longer, no member can be elected. Upstream has the same limitation.
    pub(super) fn has_electable_member(&self) -> bool {
        let end = |index: usize| (self.node(index).last().term, self.node(index).last().index);
        (0..self.members.len()).any(|index| {
            let voters = self.node(index).voters();
            voters.contains(self.node(index).id())
                && voters.is_quorum(|id| end(member_index(id)) <= end(index))
        })
    }

    /// Creates a cluster without pre-vote or check-quorum in which member 1 is the leader and has applied its
    /// first entry.
    pub(super) fn with_leader(size: (u64, u64), options: Options) -> Self {
        let mut cluster =
            Self::with_options(size, random_scripts::small_limits_config((false, false)), options);
        cluster.with_node(0, Node::campaign);
        cluster.run_rounds(8);
        cluster
    }

    /// Delivers messages only between the members in `ids` and drops all others.
    pub(super) fn run_among(&mut self, ids: &[u8], rounds: usize) {
        self.run_rounds_masked(ids.iter().map(|id| 1 << (id - 1)).sum(), 0, rounds);
    }
}

fn add_two_remove_one(transition: ConfChangeTransition) -> TestCommand {
    let changes = [
        MembershipChange::AddVoter(NodeId(4)),
        MembershipChange::AddVoter(NodeId(5)),
        MembershipChange::Remove(NodeId(3)),
    ];
    TestCommand::membership_change(transition, &changes)
}

#[test]
fn leader_exits_joint_consensus_automatically_with_auto_transition() {
    let mut cluster = RaftCluster::with_leader((3, 5), Options::default());
    cluster.submit(0, add_two_remove_one(ConfChangeTransition::Auto));
    cluster.run_rounds(16);
    for index in [0, 1, 3, 4] {
        assert_eq!(*cluster.node(index).voters(), VoterSet::new([1, 2, 4, 5].map(NodeId)));
    }
}

#[test]
fn joint_configuration_needs_both_majorities_to_commit_read_and_elect() {
    for half in [&[1, 4, 5][..], &[1, 3]] {
        let mut cluster = RaftCluster::with_leader((3, 5), Options::default());
        cluster.submit(0, add_two_remove_one(ConfChangeTransition::Explicit));
        cluster.run_rounds(16);
        assert_eq!(cluster.node(4).voters().outgoing(), [1, 2, 3].map(NodeId));
        let commit = cluster.node(0).commit();
        cluster.propose(0);
        cluster.start_tracked_read(0);
        cluster.run_among(half, 6);
        assert_eq!((cluster.node(0).commit(), cluster.checker.answered), (commit, 0));
        cluster.crash(0, 0);
        cluster.restart(0);
        cluster.with_node(0, Node::campaign);
        cluster.run_among(half, 6);
        assert_eq!(cluster.node(0).role(), Role::Candidate);
        cluster.with_node(0, Node::campaign);
        cluster.run_among(&[1, 3, 4, 5], 10);
        cluster.start_tracked_read(0);
        cluster.run_among(&[1, 3, 4, 5], 2);
        assert_eq!((cluster.node(0).commit(), cluster.checker.answered), (commit + 2, 1));
    }
}

#[test]
fn leader_steps_down_without_both_joint_majorities() {
    let mut cluster = RaftCluster::with_options((3, 5), Config::new(NodeId(1)), Options::default());
    cluster.with_node(0, Node::campaign);
    cluster.run_rounds(10);
    cluster.submit(0, add_two_remove_one(ConfChangeTransition::Explicit));
    cluster.run_rounds(16);
    for _ in 0..20 {
        cluster.tick(0, 1, 0);
        cluster.run_among(&[1, 4, 5], 2);
    }
    assert_eq!(cluster.node(0).role(), Role::Follower);
}

#[test]
fn a_member_with_an_unapplied_change_does_not_campaign() {
    let mut cluster = RaftCluster::with_leader((3, 4), Options::default());
    cluster.submit(0, TestCommand::add_voter(4));
    cluster.run_rounds(10);
    let mut node = Node::start(Config::new(NodeId(2)), &cluster.members[1].disk).expect("a disk");
    node.campaign();
    assert_eq!(node.role(), Role::Follower);
    node.ready();
    node.applied(2);
    node.campaign();
    assert_eq!(node.role(), Role::PreCandidate);
}

#[test]
fn new_leader_rejects_conf_changes_until_its_log_is_applied() {
    let mut cluster = RaftCluster::with_leader((3, 4), Options::default());
    cluster.propose(0);
    cluster.run_rounds(1);
    cluster.with_node(1, Node::campaign);
    cluster.run_among(&[2, 3], 3);
    assert_eq!(cluster.node(1).pending_conf_index(), Some(2));
    cluster.submit(1, TestCommand::add_voter(4));
    assert_eq!(cluster.node(1).entry(4).map(|entry| &entry.payload), Some(&Payload::Empty));
}

#[test]
fn removed_leader_drops_proposals_and_steps_down_if_configured() {
    for (steps_down, role) in [(true, Role::Follower), (false, Role::Leader)] {
        let mut options = Options::default();
        options.step_down_on_removal = steps_down;
        let mut cluster = RaftCluster::with_leader((3, 3), options);
        cluster.submit(
            0,
            TestCommand::membership_change(
                ConfChangeTransition::Auto,
                &[MembershipChange::Remove(NodeId(1))],
            ),
        );
        cluster.run_rounds(6);
        let mut node = cluster.node(0).clone();
        assert_eq!(node.role(), role);
        assert_eq!(node.propose(TestCommand::Put(1)), Err(ProposalDropped::NoLeader));
    }
}

#[test]
fn leadership_is_not_transferred_to_a_learner() {
    let mut cluster = RaftCluster::with_leader((3, 4), Options::default());
    cluster.submit(
        0,
        TestCommand::membership_change(
            ConfChangeTransition::Auto,
            &[MembershipChange::AddLearner(NodeId(4))],
        ),
    );
    cluster.run_rounds(12);
    cluster.with_node(0, |node| node.transfer_leader(NodeId(4)));
    assert_eq!((cluster.node(0).progress().len(), cluster.node(0).transferee()), (4, None));
}

#[test]
fn forwarded_read_is_answered_to_the_original_requester() {
    let mut cluster = RaftCluster::with_leader((3, 3), Options::default());
    cluster.start_tracked_read(2);
    cluster.network[0].to = NodeId(2);
    cluster.run_rounds(4);
    let answer = cluster.network.last().expect("an answer");
    assert_eq!((answer.to, answer.body.name()), (NodeId(3), "MsgReadIndexResp"));
}

#[test]
fn election_timeouts_span_the_configured_range() {
    for (max, expect) in [(None, 19), (Some(10), 10), (Some(45), 45)] {
        let mut options = Options::default();
        options.max_election_tick = max;
        let mut cluster = RaftCluster::with_options((3, 3), Config::new(NodeId(1)), options);
        cluster.with_node(0, |node| node.tick(|_| 0));
        cluster.with_node(1, |node| node.tick(|choices| choices - 1));
        assert_eq!(
            [0, 1].map(|index| cluster.node(index).election_timeout()),
            [Some(10), Some(expect)]
        );
        options.max_election_tick = Some(9);
        assert!(options.validate(&cluster.config).is_err());
    }
}

#[test]
fn late_response_from_a_removed_member_does_not_depose_the_leader() {
    let mut cluster = RaftCluster::with_leader((3, 3), Options::default());
    cluster.submit(
        0,
        TestCommand::membership_change(
            ConfChangeTransition::Auto,
            &[MembershipChange::Remove(NodeId(3))],
        ),
    );
    cluster.run_rounds(6);
    let body = MessageBody::AppendAccepted { index: 0 };
    cluster.deliver(Message { from: NodeId(3), to: NodeId(1), term: 9, body });
    assert_eq!(cluster.node(0).role(), Role::Leader);
}

#[test]
fn only_electable_member_overtakes_the_term_of_a_member_that_does_not_know_it() {
    let mut options = Options::default();
    options.step_down_on_removal = true;
    let mut cluster = RaftCluster::with_leader((2, 3), options);
    // Member 2 stores the entry that adds member 3, but never learns that it is committed.
    cluster.submit(0, TestCommand::add_voter(3));
    while cluster.node(0).commit() < 2 {
        cluster.run_rounds(1);
    }
    cluster.run_among(&[1, 3], 16);
    let remove_leader = [MembershipChange::Remove(NodeId(1))];
    cluster.submit(0, TestCommand::membership_change(ConfChangeTransition::Auto, &remove_leader));
    cluster.run_among(&[1, 3], 16);
    for _ in 0..10 {
        cluster.with_node(1, Node::campaign);
        cluster.run_rounds(4);
    }
    assert_eq!([1, 2].map(|index| cluster.node(index).term()), [11, 1]);
    cluster.heal();
    assert_eq!(cluster.node(2).role(), Role::Leader);
}

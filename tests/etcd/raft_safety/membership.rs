//! Membership changes in the test cluster: the commands, their place in scripts, and their rules.

use prova::raft::{Change, ConfChange, ProposalDropped, Transition};

use super::*;

/// What an entry of the test cluster says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Command {
    Put(u64),
    Members(Transition, [Option<Change>; 3]),
}

const LEAVE: Command = Command::Members(Transition::Auto, [None; 3]);

impl Command {
    pub(super) fn members(transition: Transition, changes: &[Change]) -> Self {
        Self::Members(transition, [0, 1, 2].map(|place| changes.get(place).copied()))
    }

    pub(super) fn add(id: u64) -> Self {
        Self::members(Transition::Auto, &[Change::AddVoter(NodeId(id))])
    }

    pub(super) fn number(&self) -> u64 {
        if let Self::Put(number) = self { *number } else { u64::MAX }
    }

    pub(super) fn change(&self) -> Option<ConfChange> {
        let Self::Members(transition, changes) = self else { return None };
        Some(ConfChange::new(*transition, changes.iter().flatten().copied()))
    }
}

impl Data for Command {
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

impl World {
    /// One step of a script in which half of the proposals change the members.
    pub(super) fn act_or_change(&mut self, step: [u8; 3]) {
        let [verb, who, what] = step;
        if !(11..=15).contains(&(verb % 32)) || verb < 128 {
            return self.act(step);
        }
        let change = |bits: u8| {
            let id = NodeId(u64::from(bits % 5) + 1);
            [Change::AddVoter, Change::AddVoter, Change::AddLearner, Change::Remove]
                [usize::from(bits / 5 % 4)](id)
        };
        let changes = [what, who, (what / 3) ^ who].map(change);
        let command = match verb % 32 {
            11 | 12 => Command::members(Transition::Auto, &changes[..1]),
            13 => Command::members(Transition::Auto, &changes),
            14 if verb < 192 => Command::members(Transition::Implicit, &changes[..1]),
            14 => Command::members(Transition::Explicit, &changes[..2]),
            _ => LEAVE,
        };
        for at in 0..self.members.len() {
            if self.members[at].role == Role::Leader {
                self.submit(at, command);
            }
        }
    }

    /// Tells whether some voter's log is good enough for a quorum of the voters that it knows.
    ///
    /// A leader that removes itself may step down before the others learn that the change is
    /// committed. If they need its vote and its log is longer, nobody can be elected; upstream too.
    pub(super) fn has_electable_member(&self) -> bool {
        let end = |at: usize| (self.node(at).last().term, self.node(at).last().index);
        (0..self.members.len()).any(|at| {
            let voters = self.node(at).voters();
            voters.contains(self.node(at).id()) && voters.is_quorum(|id| end(place(id)) <= end(at))
        })
    }

    /// Without pre-vote and check-quorum; member 1 leads, and its first entry is applied.
    pub(super) fn led(size: (u64, u64), options: Options) -> Self {
        let mut world = Self::with_options(size, random_scripts::tight((false, false)), options);
        world.with(0, Node::campaign);
        world.flow(8);
        world
    }

    /// Lets only the members with these numbers talk; all other messages are lost.
    pub(super) fn among(&mut self, ids: &[u8], rounds: usize) {
        self.flow_among(ids.iter().map(|id| 1 << (id - 1)).sum(), 0, rounds);
    }
}

fn replace_two(transition: Transition) -> Command {
    let changes =
        [Change::AddVoter(NodeId(4)), Change::AddVoter(NodeId(5)), Change::Remove(NodeId(3))];
    Command::members(transition, &changes)
}

#[test]
fn a_leader_leaves_an_automatic_joint_configuration_by_itself() {
    let mut world = World::led((3, 5), Options::default());
    world.submit(0, replace_two(Transition::Auto));
    world.flow(16);
    for at in [0, 1, 3, 4] {
        assert_eq!(*world.node(at).voters(), VoterSet::new([1, 2, 4, 5].map(NodeId)));
    }
}

#[test]
fn a_joint_configuration_commits_reads_and_elects_only_with_both_halves() {
    for half in [&[1, 4, 5][..], &[1, 3]] {
        let mut world = World::led((3, 5), Options::default());
        world.submit(0, replace_two(Transition::Explicit));
        world.flow(16);
        assert_eq!(world.node(4).voters().outgoing(), [1, 2, 3].map(NodeId));
        let commit = world.node(0).commit();
        world.propose(0);
        world.read(0);
        world.among(half, 6);
        assert_eq!((world.node(0).commit(), world.ghost.answered), (commit, 0));
        world.crash(0, 0);
        world.restart(0);
        world.with(0, Node::campaign);
        world.among(half, 6);
        assert_eq!(world.node(0).role(), Role::Candidate);
        world.with(0, Node::campaign);
        world.among(&[1, 3, 4, 5], 10);
        world.read(0);
        world.among(&[1, 3, 4, 5], 2);
        assert_eq!((world.node(0).commit(), world.ghost.answered), (commit + 2, 1));
    }
}

#[test]
fn a_leader_that_hears_only_one_half_steps_down() {
    let mut world = World::with_options((3, 5), Config::new(NodeId(1)), Options::default());
    world.with(0, Node::campaign);
    world.flow(10);
    world.submit(0, replace_two(Transition::Explicit));
    world.flow(16);
    for _ in 0..20 {
        world.tick(0, 1, 0);
        world.among(&[1, 4, 5], 2);
    }
    assert_eq!(world.node(0).role(), Role::Follower);
}

#[test]
fn a_member_with_an_unapplied_change_does_not_campaign() {
    let mut world = World::led((3, 4), Options::default());
    world.submit(0, Command::add(4));
    world.flow(10);
    let mut node = Node::start(Config::new(NodeId(2)), &world.members[1].disk).expect("a disk");
    node.campaign();
    assert_eq!(node.role(), Role::Follower);
    node.ready();
    node.applied(2);
    node.campaign();
    assert_eq!(node.role(), Role::PreCandidate);
}

#[test]
fn a_new_leader_takes_no_change_before_it_has_applied_the_log_that_it_inherited() {
    let mut world = World::led((3, 4), Options::default());
    world.propose(0);
    world.flow(1);
    world.with(1, Node::campaign);
    world.among(&[2, 3], 3);
    assert_eq!(world.node(1).pending_conf_index(), Some(2));
    world.submit(1, Command::add(4));
    assert_eq!(world.node(1).entry(4).map(|entry| &entry.payload), Some(&Payload::Empty));
}

#[test]
fn a_removed_leader_steps_down_or_drops_proposals_as_its_options_say() {
    for (steps_down, role) in [(true, Role::Follower), (false, Role::Leader)] {
        let mut options = Options::default();
        options.step_down_on_removal = steps_down;
        let mut world = World::led((3, 3), options);
        world.submit(0, Command::members(Transition::Auto, &[Change::Remove(NodeId(1))]));
        world.flow(6);
        let mut node = world.node(0).clone();
        assert_eq!(node.role(), role);
        assert_eq!(node.propose(Command::Put(1)), Err(ProposalDropped::NoLeader));
    }
}

#[test]
fn leadership_is_not_transferred_to_a_learner() {
    let mut world = World::led((3, 4), Options::default());
    world.submit(0, Command::members(Transition::Auto, &[Change::AddLearner(NodeId(4))]));
    world.flow(12);
    world.with(0, |node| node.transfer_leader(NodeId(4)));
    assert_eq!((world.node(0).progress().len(), world.node(0).transferee()), (4, None));
}

#[test]
fn a_follower_passes_a_read_on_and_the_answer_goes_to_the_member_that_asked() {
    let mut world = World::led((3, 3), Options::default());
    world.read(2);
    world.network[0].to = NodeId(2);
    world.flow(4);
    let answer = world.network.last().expect("an answer");
    assert_eq!((answer.to, answer.body.name()), (NodeId(3), "MsgReadIndexResp"));
}

#[test]
fn election_timeouts_cover_exactly_the_range_of_the_options() {
    for (max, expect) in [(None, 19), (Some(10), 10), (Some(45), 45)] {
        let mut options = Options::default();
        options.max_election_tick = max;
        let mut world = World::with_options((3, 3), Config::new(NodeId(1)), options);
        world.with(0, |node| node.tick(|_| 0));
        world.with(1, |node| node.tick(|choices| choices - 1));
        assert_eq!([0, 1].map(|at| world.node(at).election_timeout()), [Some(10), Some(expect)]);
        options.max_election_tick = Some(9);
        assert!(options.validate(&world.config).is_err());
    }
}

#[test]
fn the_late_answer_of_a_removed_member_deposes_no_leader() {
    let mut world = World::led((3, 3), Options::default());
    world.submit(0, Command::members(Transition::Auto, &[Change::Remove(NodeId(3))]));
    world.flow(6);
    let body = Body::AppendAccepted { index: 0 };
    world.deliver(Message { from: NodeId(3), to: NodeId(1), term: 9, body });
    assert_eq!(world.node(0).role(), Role::Leader);
}

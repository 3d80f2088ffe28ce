//! Tests Raft's safety under random faults. A checker outside the nodes verifies every step.
//!
//! Each case is a short string of bytes, read as a script of faults and requests, so that a
//! failure shrinks to a short script. After the script the faults stop, and the cluster must
//! elect a leader, commit a new entry and converge.

use std::collections::VecDeque;

use proptest::prelude::*;
use prova_raft::{
    Bug, Config, Data, Entry, Index, Message, MessageBody, Node, NodeId, Options, Payload,
    ReadContext, Role, Storage, VoteKind, VoterSet, Write,
};

mod bugs;
mod ghost;
mod lease_reads;
mod membership;
mod random_scripts;
mod reads;

use ghost::SafetyChecker;
use membership::TestCommand;

/// A state machine that hashes all applied entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct HashState {
    index: Index,
    hash: u64,
}

impl HashState {
    fn apply(&mut self, entry: &Entry<TestCommand>) {
        assert_eq!(entry.index, self.index + 1, "entries are applied in order, once");
        self.index = entry.index;
        let data = entry.data().map_or(0, TestCommand::number);
        self.hash = self.hash.rotate_left(7).wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ data;
    }
}

type Packet = Message<TestCommand, HashState>;

/// An in-flight write and the messages that wait for it.
struct PendingWrite {
    number: u64,
    write: Option<Write<TestCommand, HashState>>,
    after_write: Vec<Packet>,
}

struct ClusterMember {
    node: Option<Node<TestCommand, HashState>>,
    disk: Storage<TestCommand, HashState>,
    pending: VecDeque<PendingWrite>,
    state: HashState,
    role: Role,
    commit: Index,
    isolated: bool,
}

struct RaftCluster {
    config: Config,
    options: Options,
    members: Vec<ClusterMember>,
    network: Vec<Packet>,
    checker: SafetyChecker,
    next: u64,
}

impl ClusterMember {
    fn describe(&self) -> String {
        let Some(node) = &self.node else { return "down".to_owned() };
        let marks = (node.commit(), node.applied_index(), node.stable_index(), node.last());
        let peers: Vec<String> = node
            .progress()
            .iter()
            .map(|(id, p)| format!("{id}: {} {}", p.state.name(), p.matched))
            .collect();
        format!("{:?} term {} {marks:?} {:?} {peers:?}", node.role(), node.term(), self.state)
    }
}

fn member_index(id: NodeId) -> usize {
    usize::try_from(id.0 - 1).expect("few members")
}

impl RaftCluster {
    fn new(count: u64, config: Config) -> Self {
        Self::with_options((count, count), config, Options::default())
    }

    /// Creates `count` nodes. The first `voters` form the initial cluster, and the rest can be added later.
    fn with_options((voters, count): (u64, u64), config: Config, options: Options) -> Self {
        let voters = VoterSet::new((1..=voters).map(NodeId));
        let members = (1..=count)
            .map(|id| {
                let disk = Storage::new(voters.clone());
                let config = Config { id: NodeId(id), ..config.clone() };
                let node = Node::start(config, &disk).and_then(|node| node.with_options(options));
                ClusterMember {
                    node: Some(node.expect("an empty disk")),
                    disk,
                    pending: VecDeque::new(),
                    state: HashState::default(),
                    role: Role::Follower,
                    commit: 0,
                    isolated: false,
                }
            })
            .collect();
        Self {
            config,
            options,
            members,
            network: Vec::new(),
            checker: SafetyChecker::default(),
            next: 0,
        }
    }

    fn node(&self, index: usize) -> &Node<TestCommand, HashState> {
        self.members[index].node.as_ref().expect("a running member")
    }

    fn with_node(&mut self, index: usize, call: impl FnOnce(&mut Node<TestCommand, HashState>)) {
        if let Some(node) = &mut self.members[index].node {
            call(node);
            self.process_ready(index);
        }
    }

    /// Handles every `Ready` of the node, leaving writes pending as with a slow disk.
    fn process_ready(&mut self, index: usize) {
        while let Some(node) = self.members[index].node.as_mut().filter(|node| node.has_ready()) {
            let ready = node.ready();
            self.check_ready(index, &ready);
            self.send(index, ready.messages);
            let member = &mut self.members[index];
            if ready.write.is_some() || !ready.messages_after_write.is_empty() {
                member.pending.push_back(PendingWrite {
                    number: ready.number,
                    write: ready.write,
                    after_write: ready.messages_after_write,
                });
            }
            self.apply(index, &ready.committed);
        }
        self.check_indices(index);
    }

    fn apply(&mut self, index: usize, entries: &[Entry<TestCommand>]) {
        for entry in entries {
            self.check_applied(index, entry);
            let member = &mut self.members[index];
            member.state.apply(entry);
            let Some(node) = &mut member.node else { return };
            if let Some(change) = entry.data().and_then(TestCommand::change) {
                let _same_result_on_every_member = node.apply_conf_change(&change);
            }
            node.applied(entry.index);
        }
    }

    /// Completes the member's oldest pending write.
    fn persist(&mut self, index: usize) {
        let member = &mut self.members[index];
        let Some(pending) = member.pending.pop_front() else { return };
        if let Some(write) = &pending.write {
            member.disk.save(write);
            if let Some(snapshot) = &write.snapshot {
                member.state = snapshot.data;
            }
        }
        let restored = pending.write.and_then(|write| write.snapshot);
        if let Some(node) = &mut member.node {
            node.persisted(pending.number);
            if let Some(snapshot) = restored {
                node.applied(snapshot.position.index);
            }
        }
        self.send(index, pending.after_write);
        self.process_ready(index);
    }

    fn send(&mut self, index: usize, messages: Vec<Packet>) {
        for message in messages {
            if let MessageBody::VoteResponse { kind: VoteKind::Vote, granted: true } = message.body
            {
                self.checker.record_vote(message.from, message.term, message.to);
            }
            if self.members[index].isolated || self.members[member_index(message.to)].isolated {
                self.report_snapshot_status(&message, false);
            } else {
                self.network.push(message);
            }
        }
    }

    fn deliver(&mut self, message: Packet) {
        let index = member_index(message.to);
        self.report_snapshot_status(&message, self.members[index].node.is_some());
        self.with_node(index, |node| node.step(message));
    }

    /// Reports to the sender whether a snapshot was delivered, as etcd's transport does.
    fn report_snapshot_status(&mut self, message: &Packet, delivered: bool) {
        if let (MessageBody::Snapshot(_), Some(node)) =
            (&message.body, &mut self.members[member_index(message.from)].node)
        {
            node.report_snapshot(message.to, delivered);
        }
    }

    fn crash(&mut self, index: usize, persisted: usize) {
        let member = &mut self.members[index];
        member.node = None;
        member.role = Role::Follower;
        // Some in-flight writes reached the disk but were not acknowledged.
        for pending in member.pending.drain(..).take(persisted) {
            if let Some(write) = &pending.write {
                member.disk.save(write);
            }
        }
    }

    fn restart(&mut self, index: usize) {
        let id = NodeId(index as u64 + 1);
        let config = Config { id, ..self.config.clone() };
        let member = &mut self.members[index];
        if member.node.is_none() {
            let node = Node::start(config, &member.disk).expect("a disk that was saved in order");
            let node = node.with_options(self.options).expect("options that were valid before");
            assert!(node.term() >= member.disk.hard_state().term, "7 terms survive");
            member.state = member.disk.snapshot().map_or(HashState::default(), |s| s.data);
            member.commit = node.commit();
            member.node = Some(node);
            self.process_ready(index);
        }
    }

    fn compact(&mut self, index: usize, keep: Index) {
        let member = &mut self.members[index];
        let state = member.state;
        let Some(node) = &mut member.node else { return };
        if let Some(snapshot) = node.create_snapshot(state.index, state) {
            member.disk.save_snapshot(snapshot.clone());
            node.compact(state.index.saturating_sub(keep));
            member.disk.compact(state.index.saturating_sub(keep));
        }
    }

    fn start_tracked_read(&mut self, index: usize) {
        self.next += 1;
        let context = self.next;
        let min_index = self.checker.committed.keys().next_back().copied().unwrap_or(0);
        self.checker.reads.insert(context, min_index);
        self.request_read_index(index, context);
    }

    /// Retries a read with an earlier context, as a caller may after getting no response.
    fn repeat_read(&mut self, index: usize, back: u8) {
        let mut newest_first = self.checker.reads.keys().rev().cycle();
        if let Some(context) = newest_first.nth(usize::from(back % 4)).copied() {
            self.request_read_index(index, context);
        }
    }

    fn request_read_index(&mut self, index: usize, context: u64) {
        self.with_node(index, |node| {
            let _refused_without_leader = node.read_index(ReadContext(context));
        });
    }

    fn propose(&mut self, index: usize) {
        self.next += 1;
        self.submit(index, TestCommand::Put(self.next));
    }

    fn submit(&mut self, index: usize, data: TestCommand) {
        self.with_node(index, |node| {
            let _dropped_without_leader = node.propose(data);
        });
    }

    /// Each round delivers all messages and completes all writes.
    fn run_rounds(&mut self, rounds: usize) {
        for _ in 0..rounds {
            for message in std::mem::take(&mut self.network) {
                self.deliver(message);
            }
            for index in 0..self.members.len() {
                while !self.members[index].pending.is_empty() {
                    self.persist(index);
                }
            }
        }
    }

    fn run_step(&mut self, [verb, target, arg]: [u8; 3]) {
        let index = usize::from(target) % self.members.len();
        let other = usize::from(arg) % self.members.len();
        let packet = (!self.network.is_empty())
            .then(|| (usize::from(target) * 256 + usize::from(arg)) % self.network.len().max(1));
        match verb % 32 {
            0 | 1 => self.tick(index, arg % 8, u32::from(arg)),
            2..=5 => self.elect(index, arg, target >> 3),
            6..=8 => {
                if let Some(position) = packet {
                    let message = self.network.swap_remove(position);
                    self.deliver(message);
                }
            }
            9 => {
                if let Some(position) = packet {
                    let message = self.network[position].clone();
                    self.deliver(message);
                }
            }
            10 => {
                if let Some(position) = packet {
                    self.drop_message(position);
                }
            }
            11..=15 => self.propose(index),
            16 | 17 => self.persist(index),
            18 => self.crash(index, usize::from(arg % 4)),
            19 | 20 => {
                let down = |index: &usize| self.members[*index].node.is_none();
                if let Some(index) = (0..self.members.len()).find(down) {
                    self.restart(index);
                }
            }
            21 => self.members[index].isolated = true,
            22 | 23 => self.members.iter_mut().for_each(|member| member.isolated = false),
            24 => self.compact(index, Index::from(arg % 3)),
            25 if arg % 2 == 0 => self.start_tracked_read(index),
            25 => self.repeat_read(index, arg / 2),
            26 => self.with_node(index, |node| node.transfer_leader(NodeId(other as u64 + 1))),
            27..=30 => self.run_rounds_masked(target, arg >> 3, usize::from(arg % 4)),
            _ => self.run_rounds(usize::from(arg % 6)),
        }
    }

    /// Lets the leader lease expire on the members in `mask`, then makes one member campaign.
    fn elect(&mut self, index: usize, mask: u8, slow: u8) {
        for voter in (0..self.members.len()).filter(|voter| mask >> voter & 1 == 1) {
            self.tick(voter, 10, 9);
        }
        self.tick(index, 10, 0);
        self.run_rounds_masked(mask | 1 << index, slow, 4);
    }

    /// Like `run_rounds`, but drops messages from or to members outside `mask`.
    ///
    /// Writes of the members in `slow` stay pending.
    fn run_rounds_masked(&mut self, mask: u8, slow: u8, rounds: usize) {
        let in_mask = |index: usize| mask >> index & 1 == 1;
        let fast = |index: &usize| (mask & !slow) >> index & 1 == 1;
        for _ in 0..rounds {
            for message in std::mem::take(&mut self.network) {
                if in_mask(member_index(message.from)) && in_mask(member_index(message.to)) {
                    self.deliver(message);
                } else {
                    self.report_snapshot_status(&message, false);
                }
            }
            for index in (0..self.members.len()).filter(fast) {
                while !self.members[index].pending.is_empty() {
                    self.persist(index);
                }
            }
        }
    }

    fn drop_message(&mut self, position: usize) {
        let message = self.network.swap_remove(position);
        self.report_snapshot_status(&message, false);
        self.with_node(member_index(message.from), |node| node.report_unreachable(message.to));
    }

    fn tick(&mut self, index: usize, count: u8, seed: u32) {
        for _ in 0..count {
            self.with_node(index, |node| node.tick(|bound| seed % bound));
        }
    }

    /// Ends all faults and asserts that the cluster recovers.
    fn heal(&mut self) {
        const RANDOM_ROUNDS: usize = 600;
        for index in 0..self.members.len() {
            self.members[index].isolated = false;
            self.restart(index);
        }
        let mut seed = 12_345_u32;
        for round in 0..RANDOM_ROUNDS << self.members.len() {
            // Without pre-vote, a vote request with an old term gets no response, so the only electable
            // member may have to overtake another candidate's term. Random timeouts need unbounded time for
            // that. After the random rounds, each member in turn therefore gets the shortest timeout, for
            // as long as all earlier rounds together.
            let fastest = (round / RANDOM_ROUNDS).checked_ilog2().map(|turn| turn as usize);
            for index in 0..self.members.len() {
                seed = seed.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
                let timeout = |choices: u32| match fastest {
                    None => (seed >> 8) % choices,
                    Some(fastest) if fastest == index => 0,
                    Some(_) => choices - 1,
                };
                self.with_node(index, |node| node.tick(timeout));
            }
            self.run_rounds(3);
            // Without check-quorum, a leader never learns that it was deposed and removed.
            let leaders =
                (0..self.members.len()).filter(|index| self.node(*index).role() == Role::Leader);
            let newest = leaders.max_by_key(|index| self.node(*index).term());
            if let Some(leader) = newest.filter(|_| round % 20 == 19) {
                self.propose(leader);
                let goal = self.members[leader].node.as_ref().map_or(0, |n| n.last().index);
                self.run_rounds(6);
                if self.has_converged(leader, goal) {
                    return;
                }
                // Take a new snapshot, because a member cannot use one that was taken before it was added.
                self.compact(leader, 0);
            }
        }
        if !self.has_electable_member() {
            return;
        }
        let states: Vec<String> = self.members.iter().map(ClusterMember::describe).collect();
        panic!("16 no leader and no convergence after the faults stopped: {states:#?}");
    }

    fn has_converged(&self, leader: usize, goal: Index) -> bool {
        let state = self.members[leader].state;
        let members = self.node(leader).voters().everybody();
        state.index >= goal
            && members.iter().all(|id| self.members[member_index(*id)].state == state)
    }
}

//! Helpers for driving a single Raft node.

use prova_raft::{
    Config, Entries, Entry, HardState, Index, Message, MessageBody, Node, NodeId, Payload,
    Position, Role, Storage, Term, VoteKind, VoterSet, Write,
};

pub(crate) type Raft = Node<u64, ()>;
pub(crate) type Packet = Message<u64, ()>;

/// Raft as in the paper: no pre-vote and no vote lease.
pub(crate) fn config(id: u64) -> Config {
    Config { pre_vote: false, check_quorum: false, ..Config::new(NodeId(id)) }
}

/// Creates a node in `term` whose log entries have the given `terms`.
pub(crate) fn node_with_log(
    (id, count): (u64, u64),
    term: Term,
    terms: &[Term],
) -> (Raft, Storage<u64, ()>) {
    let mut disk = Storage::new(VoterSet::new((1..=count).map(NodeId)));
    let entries = (1..).zip(terms).map(|(index, term)| entry(index, *term)).collect();
    let hard_state = Some(HardState { term, vote: None, commit: 0 });
    disk.save(&Write { number: 0, hard_state, snapshot: None, entries, must_sync: true });
    (Node::start(config(id), &disk).expect("a good disk"), disk)
}

pub(crate) fn new_node(id: u64, count: u64) -> Raft {
    node_with_log((id, count), 0, &[]).0
}

pub(crate) fn entry(index: Index, term: Term) -> Entry<u64> {
    Entry { term, index, payload: Payload::Normal(index) }
}

pub(crate) fn position(index: Index, term: Term) -> Position {
    Position { index, term }
}

pub(crate) fn message_from(sender: u64, term: Term, body: MessageBody<u64, ()>) -> Packet {
    Message { from: NodeId(sender), to: NodeId(1), term, body }
}

pub(crate) fn append_request(
    prev: Position,
    terms: &[Term],
    commit: Index,
) -> MessageBody<u64, ()> {
    let entries: Entries<u64> =
        (prev.index + 1..).zip(terms).map(|(index, term)| entry(index, *term)).collect();
    MessageBody::Append { prev, entries, commit }
}

pub(crate) fn vote_request(last: Position) -> MessageBody<u64, ()> {
    MessageBody::Vote { kind: VoteKind::Vote, last, transfer: false }
}

pub(crate) fn vote_response(granted: bool) -> MessageBody<u64, ()> {
    MessageBody::VoteResponse { kind: VoteKind::Vote, granted }
}

/// Returns all outgoing messages, persisting writes immediately.
pub(crate) fn drain_messages(node: &mut Raft) -> Vec<Packet> {
    let mut messages = Vec::new();
    while node.has_ready() {
        let ready = node.ready();
        messages.extend(ready.messages);
        if ready.write.is_some() {
            node.persisted(ready.number);
        }
        if let Some(last) = ready.committed.last() {
            node.applied(last.index);
        }
        messages.extend(ready.messages_after_write);
    }
    messages
}

pub(crate) fn step_and_collect_responses(
    node: &mut Raft,
    message: Packet,
) -> Vec<MessageBody<u64, ()>> {
    node.step(message);
    drain_messages(node).into_iter().map(|message| message.body).collect()
}

/// Makes node 1 the leader.
pub(crate) fn elect(node: &mut Raft) {
    node.campaign();
    drain_messages(node);
    for voter in node.voters().ids().to_vec() {
        if voter != node.id() {
            node.step(message_from(voter.0, node.term(), vote_response(true)));
        }
    }
    drain_messages(node);
    assert_eq!(node.role(), Role::Leader);
}

pub(crate) fn terms(node: &Raft) -> Vec<Term> {
    node.entries().map(|entry| entry.term).collect()
}

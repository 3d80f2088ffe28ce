//! One test for each rule in the Raft paper.
//!
//! Section numbers refer to Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm
//! (Extended Version)"; "diss" is Ongaro's dissertation. The rules are paraphrased.

use std::collections::BTreeSet;

use prova_raft::{
    Config, Index, MessageBody, Node, NodeId, Payload, Position, ProposalDropped, ReadContext,
    Role, Snapshot, Storage, Term, VoteKind, VoterSet,
};

mod node;

use node::{
    Raft, append_request, config, drain_messages, elect, message_from, new_node, node_with_log,
    position, step_and_collect_responses, terms, vote_request, vote_response,
};

/// 5.1: a server that sees a larger term adopts it; a candidate or leader becomes a follower.
#[test]
fn any_role_becomes_follower_on_a_higher_term() {
    let mut leader = new_node(1, 3);
    elect(&mut leader);
    let mut candidate = new_node(1, 3);
    candidate.campaign();
    for mut node in [leader, candidate, new_node(1, 3)] {
        node.step(message_from(2, 9, append_request(position(0, 0), &[], 0)));
        assert_eq!((node.role(), node.term(), node.leader()), (Role::Follower, 9, Some(NodeId(2))));
    }
}

/// 5.1: a request with a stale term is rejected.
#[test]
fn append_entries_with_stale_term_is_ignored() {
    let (mut node, _) = node_with_log((1, 3), 5, &[5]);
    let responses = step_and_collect_responses(
        &mut node,
        message_from(2, 4, append_request(position(1, 5), &[4], 1)),
    );
    assert!(responses.is_empty());
    assert_eq!((terms(&node), node.leader(), node.commit()), (vec![5], None, 0));
}

/// 5.2: when servers start up, they begin as followers.
#[test]
fn server_starts_and_restarts_as_a_follower() {
    assert_eq!(new_node(1, 3).role(), Role::Follower);
    assert_eq!(node_with_log((1, 1), 4, &[4]).0.role(), Role::Follower);
}

/// 5.2: leaders send heartbeats to all followers to keep their authority.
#[test]
fn leader_sends_heartbeats_to_all_followers() {
    let mut node = new_node(1, 3);
    elect(&mut node);
    node.tick(|_| 0);
    let messages = drain_messages(&mut node);
    let recipients: Vec<u64> = messages.iter().map(|message| message.to.0).collect();
    assert_eq!(recipients, [2, 3]);
    assert!(messages.iter().all(|message| matches!(message.body, MessageBody::Heartbeat { .. })));
}

/// 5.2: a follower that receives nothing for an election timeout starts an election: it increments its term,
/// votes for itself and requests votes from all peers in parallel.
#[test]
fn follower_starts_an_election_after_the_timeout() {
    let mut node = new_node(1, 5);
    (0..9).for_each(|_| node.tick(|_| 0));
    assert_eq!(node.role(), Role::Follower);
    node.tick(|_| 0);
    assert_eq!((node.role(), node.term(), node.vote()), (Role::Candidate, 1, Some(NodeId(1))));
    let recipients: Vec<u64> =
        drain_messages(&mut node).iter().map(|message| message.to.0).collect();
    assert_eq!(recipients, [2, 3, 4, 5]);
}

/// 5.2: a heartbeat resets the time-out.
#[test]
fn heartbeat_resets_the_election_timeout() {
    let mut node = new_node(1, 3);
    for _ in 0..10 {
        (0..9).for_each(|_| node.tick(|_| 0));
        node.step(message_from(2, 1, MessageBody::Heartbeat { commit: 0, context: None }));
    }
    assert_eq!((node.role(), node.term()), (Role::Follower, 1));
}

/// 5.2: a candidate wins with the votes of a majority of the full cluster in one term.
#[test]
fn candidate_wins_only_with_a_majority() {
    // Each row has the member count, votes granted, votes rejected and the expected role.
    let rows: [(u64, u64, u64, Role); 9] = [
        (1, 0, 0, Role::Leader),
        (3, 1, 0, Role::Leader),
        (3, 0, 1, Role::Candidate),
        (3, 0, 2, Role::Follower),
        (5, 1, 0, Role::Candidate),
        (5, 2, 0, Role::Leader),
        (5, 2, 2, Role::Leader),
        (5, 1, 3, Role::Follower),
        (5, 0, 2, Role::Candidate),
    ];
    for (count, yes, no, expect) in rows {
        let mut node = new_node(1, count);
        node.campaign();
        drain_messages(&mut node);
        (2..2 + yes).for_each(|voter| node.step(message_from(voter, 1, vote_response(true))));
        (2 + yes..2 + yes + no)
            .for_each(|voter| node.step(message_from(voter, 1, vote_response(false))));
        assert_eq!(node.role(), expect, "{count} {yes} {no}");
    }
}

/// 5.2: each server votes for at most one candidate in a term, first come, first served.
#[test]
fn one_vote_per_term() {
    let mut node = new_node(1, 3);
    let request = |candidate, term| message_from(candidate, term, vote_request(position(0, 0)));
    assert_eq!(step_and_collect_responses(&mut node, request(2, 1)), [vote_response(true)]);
    assert_eq!(step_and_collect_responses(&mut node, request(3, 1)), [vote_response(false)]);
    assert_eq!(
        step_and_collect_responses(&mut node, request(2, 1)),
        [vote_response(true)],
        "the same answer to the same question"
    );
    assert_eq!(
        step_and_collect_responses(&mut node, request(3, 2)),
        [vote_response(true)],
        "a new term, a new vote"
    );
}

/// Figure 2: term, vote and log are on stable storage before any response is sent.
#[test]
fn responses_are_sent_only_after_state_is_persisted() {
    let mut node = new_node(1, 3);
    node.step(message_from(2, 1, vote_request(position(0, 0))));
    let ready = node.ready();
    let write = ready.write.expect("the vote is written");
    assert!(write.must_sync && ready.messages.is_empty());
    assert_eq!(write.hard_state.and_then(|state| state.vote), Some(NodeId(2)));
    assert_eq!(ready.messages_after_write.len(), 1);
    node.step(message_from(2, 1, append_request(position(0, 0), &[1], 0)));
    let ready = node.ready();
    assert!(ready.write.is_some_and(|write| write.entries.len() == 1));
    assert_eq!((ready.messages.len(), ready.messages_after_write.len()), (0, 1));
}

/// 5.2: a candidate becomes a follower on a message from a leader with an equal or higher term.
#[test]
fn candidate_becomes_follower_on_append_from_the_current_leader() {
    for term in [1, 2] {
        let mut node = new_node(1, 3);
        node.campaign();
        node.step(message_from(2, term, append_request(position(0, 0), &[], 0)));
        assert_eq!((node.role(), node.leader()), (Role::Follower, Some(NodeId(2))));
    }
}

/// 5.2: if the leader's term is lower, the candidate continues its election.
#[test]
fn a_candidate_ignores_a_leader_of_an_older_term() {
    let (mut node, _) = node_with_log((1, 3), 4, &[]);
    node.campaign();
    node.step(message_from(2, 4, append_request(position(0, 0), &[], 0)));
    assert_eq!((node.role(), node.term()), (Role::Candidate, 5));
}

/// 5.2: a split vote ends with a time-out, a new term and a new election.
#[test]
fn candidate_retries_in_a_new_term_after_a_split_vote() {
    let mut node = new_node(1, 4);
    node.campaign();
    drain_messages(&mut node);
    node.step(message_from(2, 1, vote_response(false)));
    (0..10).for_each(|_| node.tick(|_| 0));
    assert_eq!((node.role(), node.term()), (Role::Candidate, 2));
}

/// 5.2: each election picks a new random timeout from a fixed interval.
#[test]
fn election_timeout_is_randomized_up_to_twice_the_base() {
    let mut timeouts = BTreeSet::new();
    for extra in 0..10 {
        let mut node = new_node(1, 3);
        let ticks = (1..).find(|_| {
            node.tick(|bound| {
                assert_eq!(bound, 10);
                extra
            });
            node.role() != Role::Follower
        });
        timeouts.extend(ticks);
    }
    assert_eq!(timeouts, (10..20).collect());
    let mut node = new_node(1, 3);
    node.tick(|_| 3);
    assert_eq!(node.election_timeout(), Some(13));
    node.tick(|_| unreachable!("drawn once per election"));
    node.step(message_from(2, 1, append_request(position(0, 0), &[], 0)));
    node.tick(|_| 7);
    assert_eq!(node.election_timeout(), Some(17));
}

/// 5.3: the leader appends a command to its log and sends it to all others.
#[test]
fn leader_appends_proposal_and_replicates_it_to_followers() {
    let mut node = new_node(1, 3);
    elect(&mut node);
    for other in [2, 3] {
        node.step(message_from(other, 1, MessageBody::AppendAccepted { index: 1 }));
    }
    drain_messages(&mut node);
    assert!(node.propose(42).is_ok());
    for message in drain_messages(&mut node) {
        let MessageBody::Append { prev, entries, commit } = message.body else {
            panic!("only appends are due")
        };
        assert_eq!((prev, commit), (position(1, 1), 1));
        assert_eq!(entries[0].data(), Some(&42));
    }
    assert_eq!(node.commit(), 1, "not committed yet");
}

/// 5.3: an entry is committed once its leader has replicated it on a majority.
#[test]
fn current_term_entry_is_committed_by_a_majority() {
    // Each row has the member count, the follower acknowledgements and whether the entry is committed.
    let rows = [(1, 0, true), (3, 0, false), (3, 1, true), (5, 1, false), (5, 2, true)];
    for (count, acks, committed) in rows {
        let mut node = new_node(1, count);
        elect(&mut node);
        (2..2 + acks).for_each(|id| {
            node.step(message_from(id, 1, MessageBody::AppendAccepted { index: 1 }))
        });
        assert_eq!(node.commit() == 1, committed, "{count} {acks}");
    }
}

/// Section 5.3 and figure 2: the leader counts itself toward the majority only for entries that it has
/// persisted. Section 10.2.1 of the dissertation allows it to write them in parallel with replication.
#[test]
fn leader_counts_itself_only_for_persisted_entries() {
    let mut node = new_node(1, 3);
    node.campaign();
    drain_messages(&mut node);
    node.step(message_from(2, 1, vote_response(true)));
    let ready = node.ready();
    assert_eq!(ready.messages.len(), 2, "the appends do not wait for the own disk");
    node.step(message_from(2, 1, MessageBody::AppendAccepted { index: 1 }));
    assert_eq!(node.commit(), 0, "one of three disks");
    node.persisted(ready.number);
    assert_eq!(node.commit(), 1);
}

/// 5.3: committing an entry commits all preceding entries, including those from earlier leaders.
#[test]
fn commit_includes_all_preceding_entries() {
    let (mut node, _) = node_with_log((1, 3), 2, &[1, 2]);
    elect(&mut node);
    node.step(message_from(2, 3, MessageBody::AppendAccepted { index: 3 }));
    assert_eq!(node.commit(), 3);
}

/// Section 5.3: a follower learns the commit index from the leader and applies the committed entries in
/// order.
#[test]
fn follower_applies_entries_up_to_the_leader_commit_index() {
    let mut node = new_node(1, 3);
    node.step(message_from(2, 1, append_request(position(0, 0), &[1, 1, 1], 2)));
    let ready = node.ready();
    assert!(ready.committed.is_empty(), "nothing before it is on the own disk");
    node.persisted(ready.number);
    let applied: Vec<Index> = node.ready().committed.iter().map(|entry| entry.index).collect();
    assert_eq!(applied, [1, 2]);
}

/// 5.3: an append is rejected if the log lacks the preceding entry.
#[test]
fn append_is_rejected_without_a_matching_previous_entry() {
    for (prev, hint) in [
        (position(3, 3), position(2, 2)),
        (position(2, 3), position(2, 2)),
        (position(2, 1), position(1, 1)),
    ] {
        let (mut node, _) = node_with_log((1, 3), 3, &[1, 2]);
        let responses = step_and_collect_responses(
            &mut node,
            message_from(2, 3, append_request(prev, &[3], 0)),
        );
        assert_eq!(responses, [MessageBody::AppendRejected { rejected: prev.index, hint }]);
        assert_eq!(terms(&node), [1, 2]);
    }
}

/// Section 5.3 and figure 7: the leader makes each follower's log match its own, regardless of what the
/// follower's log contained.
#[test]
fn figure_7_follower_logs_converge_to_the_leader_log() {
    let leader_log = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
    let followers: [&[Term]; 6] = [
        &[1, 1, 1, 4, 4, 5, 5, 6, 6],
        &[1, 1, 1, 4],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        &[1, 1, 1, 4, 4, 4, 4],
        &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    for log in followers {
        let (mut leader, _) = node_with_log((1, 3), 7, &leader_log);
        let (mut follower, _) = node_with_log((2, 3), 7, log);
        leader.campaign();
        drain_messages(&mut leader);
        leader.step(message_from(3, 8, vote_response(true)));
        let mut rounds = 0;
        while leader.commit() < 11 {
            rounds += 1;
            assert!(rounds < 10, "at most one round per term");
            for message in drain_messages(&mut leader).into_iter().filter(|m| m.to == NodeId(2)) {
                follower.step(message);
            }
            drain_messages(&mut follower).into_iter().for_each(|message| leader.step(message));
        }
        let mut expect = leader_log.to_vec();
        expect.push(8);
        assert_eq!(terms(&follower), expect, "{log:?}");
    }
}

/// Figure 2, AppendEntries rules 3 and 4: entries are removed only if they conflict. A delayed message that
/// contains a prefix of the log does not truncate it.
#[test]
fn a_reordered_append_does_not_shorten_the_log() {
    let mut node = new_node(1, 3);
    step_and_collect_responses(
        &mut node,
        message_from(2, 1, append_request(position(0, 0), &[1, 1, 1], 0)),
    );
    let responses = step_and_collect_responses(
        &mut node,
        message_from(2, 1, append_request(position(0, 0), &[1], 0)),
    );
    assert_eq!(responses, [MessageBody::AppendAccepted { index: 1 }]);
    assert_eq!(terms(&node), [1, 1, 1]);
}

/// Figure 2, AppendEntries rule 5: a follower does not advance its commit index past the last entry that the
/// message confirms as matching the leader's log.
#[test]
fn commit_index_is_capped_at_the_last_matched_entry() {
    let (mut node, _) = node_with_log((1, 3), 2, &[1, 1, 1]);
    step_and_collect_responses(
        &mut node,
        message_from(2, 2, append_request(position(1, 1), &[], 3)),
    );
    assert_eq!(node.commit(), 1, "2 and 3 may be a deposed leader's");
}

/// Section 5.4.1: a voter rejects a candidate whose log is less up to date than its own.
#[test]
fn a_vote_needs_a_log_at_least_as_up_to_date() {
    // Each row has the voter's log, the candidate's last entry and whether the vote is granted.
    let rows: [(&[Term], Position, bool); 7] = [
        (&[1], position(1, 1), true),
        (&[1], position(2, 1), true),
        (&[1, 1], position(1, 1), false),
        (&[1], position(1, 2), true),
        (&[1, 1, 1], position(1, 2), true),
        (&[2], position(9, 1), false),
        (&[], position(0, 0), true),
    ];
    for (log, last, granted) in rows {
        let (mut node, _) = node_with_log((1, 3), 3, log);
        let responses =
            step_and_collect_responses(&mut node, message_from(2, 4, vote_request(last)));
        assert_eq!(responses, [vote_response(granted)], "{log:?} {last:?}");
    }
}

/// Section 5.4.2 and figure 8: a leader never commits an entry from an earlier term by counting its replicas.
#[test]
fn figure_8_old_term_entry_commits_only_with_a_current_term_entry() {
    let (mut node, _) = node_with_log((1, 3), 4, &[1, 2]);
    elect(&mut node);
    node.step(message_from(2, 5, MessageBody::AppendAccepted { index: 2 }));
    assert_eq!(node.commit(), 0, "a majority has 2t2, and yet");
    node.step(message_from(2, 5, MessageBody::AppendAccepted { index: 3 }));
    assert_eq!(node.commit(), 3);
}

/// Section 5.5: append and vote messages are idempotent, so duplicates are harmless.
#[test]
fn messages_are_idempotent() {
    let mut node = new_node(1, 3);
    let message = message_from(2, 1, append_request(position(0, 0), &[1, 1], 0));
    let first = step_and_collect_responses(&mut node, message.clone());
    let before = (terms(&node), node.commit());
    let second = step_and_collect_responses(&mut node, message);
    assert_eq!((first, before), (second, (terms(&node), node.commit())));
}

/// 5.4.3 and figure 2: a restarted server keeps its term, vote and log, so it does not vote twice.
#[test]
fn vote_and_log_survive_a_restart() {
    let (mut node, mut disk) = node_with_log((1, 3), 1, &[1]);
    node.step(message_from(2, 2, vote_request(position(1, 1))));
    let write = node.ready().write.expect("the vote is written");
    disk.save(&write);
    let mut restarted: Raft = Node::start(config(1), &disk).expect("a good disk");
    assert_eq!(
        (restarted.term(), restarted.vote(), terms(&restarted)),
        (2, Some(NodeId(2)), vec![1])
    );
    assert_eq!(
        step_and_collect_responses(
            &mut restarted,
            message_from(3, 2, vote_request(position(1, 1)))
        ),
        [vote_response(false)]
    );
}

/// 6, last paragraph: servers ignore RequestVote while they believe that a current leader exists.
#[test]
fn follower_with_an_active_leader_ignores_vote_requests() {
    let disk = Storage::new(VoterSet::new((1..=3).map(NodeId)));
    let mut node: Raft = Node::start(Config::new(NodeId(1)), &disk).expect("a good disk");
    node.step(message_from(2, 1, append_request(position(0, 0), &[], 0)));
    drain_messages(&mut node);
    (0..9).for_each(|_| node.tick(|_| 5));
    assert!(
        step_and_collect_responses(&mut node, message_from(3, 9, vote_request(position(9, 9))))
            .is_empty()
    );
    assert_eq!(node.term(), 1, "not even the term is adopted");
    node.tick(|_| 5);
    assert_eq!(
        step_and_collect_responses(&mut node, message_from(3, 9, vote_request(position(9, 9)))),
        [vote_response(true)]
    );
}

/// 7: a snapshot replaces the log. The entries that it covers are committed and never rolled back.
#[test]
fn snapshot_replaces_a_conflicting_log_and_stale_snapshot_is_ignored() {
    let snapshot = |index, term| {
        MessageBody::Snapshot(Snapshot {
            position: position(index, term),
            voters: VoterSet::new((1..=3).map(NodeId)),
            data: (),
        })
    };
    let (mut node, _) = node_with_log((1, 3), 2, &[1, 1, 1]);
    let responses = step_and_collect_responses(&mut node, message_from(2, 3, snapshot(5, 2)));
    assert_eq!(responses, [MessageBody::AppendAccepted { index: 5 }]);
    assert_eq!((terms(&node), node.commit(), node.last()), (vec![], 5, position(5, 2)));
    let responses = step_and_collect_responses(&mut node, message_from(2, 3, snapshot(4, 2)));
    assert_eq!(responses, [MessageBody::AppendAccepted { index: 5 }], "an old snapshot is ignored");
}

/// Section 7: if a follower's log already contains the snapshot's last entry, the follower keeps the entries
/// after it.
#[test]
fn snapshot_matching_log_prefix_preserves_later_entries() {
    let (mut node, _) = node_with_log((1, 3), 2, &[1, 1, 2]);
    let voters = VoterSet::new((1..=3).map(NodeId));
    let snapshot = Snapshot { position: position(2, 1), voters, data: () };
    step_and_collect_responses(&mut node, message_from(2, 2, MessageBody::Snapshot(snapshot)));
    assert_eq!((terms(&node), node.commit()), (vec![1, 1, 2], 2));
}

/// 8: a leader commits an empty entry at the start of its term.
#[test]
fn a_new_leader_begins_with_an_empty_entry() {
    let (mut node, _) = node_with_log((1, 3), 2, &[1, 2]);
    elect(&mut node);
    let last = node.entries().last().expect("there is an entry");
    assert_eq!((last.position(), &last.payload), (position(3, 3), &Payload::Empty));
}

/// Section 8: before serving a read, the leader must know the latest commit index and confirm that it is
/// still the leader.
#[test]
fn read_index_waits_for_a_current_term_commit_and_a_quorum() {
    let mut node = new_node(1, 3);
    elect(&mut node);
    assert_eq!(node.read_index(ReadContext(7)), Ok(()));
    assert!(
        !drain_messages(&mut node).iter().any(|m| matches!(m.body, MessageBody::Heartbeat { .. }))
    );
    node.step(message_from(2, 1, MessageBody::AppendAccepted { index: 1 }));
    let ready = node.ready();
    assert!(ready.reads.is_empty(), "leadership is not proved yet");
    node.step(message_from(3, 1, MessageBody::HeartbeatResponse { context: Some(ReadContext(1)) }));
    let reads = node.ready().reads;
    assert_eq!(reads.iter().map(|read| (read.context.0, read.index)).collect::<Vec<_>>(), [(7, 1)]);
}

/// Dissertation section 3.10: the leader rejects proposals during a leadership transfer, and aborts the
/// transfer after a timeout.
#[test]
fn leader_transfer_blocks_proposals_until_it_times_out() {
    let mut node = new_node(1, 3);
    elect(&mut node);
    node.transfer_leader(NodeId(2));
    assert_eq!(node.propose(1), Err(ProposalDropped::TransferInProgress));
    (0..10).for_each(|_| node.tick(|_| 0));
    assert!(node.propose(1).is_ok());
}

/// Dissertation section 6.2: a leader steps down if a majority does not respond within an election timeout.
#[test]
fn a_leader_without_a_majority_steps_down() {
    let disk = Storage::new(VoterSet::new((1..=3).map(NodeId)));
    let config = Config { pre_vote: false, ..Config::new(NodeId(1)) };
    let mut node: Raft = Node::start(config, &disk).expect("a good disk");
    elect(&mut node);
    (0..10).for_each(|_| node.tick(|_| 0));
    assert_eq!((node.role(), node.leader()), (Role::Follower, None));
}

/// Dissertation section 9.6: a pre-candidate increments its term only after a majority has granted its
/// pre-vote.
#[test]
fn pre_vote_does_not_increment_the_term() {
    let disk = Storage::new(VoterSet::new((1..=3).map(NodeId)));
    let mut node: Raft = Node::start(Config::new(NodeId(1)), &disk).expect("a good disk");
    node.campaign();
    assert_eq!((node.role(), node.term(), node.vote()), (Role::PreCandidate, 0, None));
    let requests = drain_messages(&mut node);
    assert!(requests.iter().all(|m| m.term == 1 && m.body.name() == "MsgPreVote"));
    let yes = MessageBody::VoteResponse { kind: VoteKind::PreVote, granted: true };
    node.step(message_from(2, 1, yes));
    assert_eq!((node.role(), node.term()), (Role::Candidate, 1));
}

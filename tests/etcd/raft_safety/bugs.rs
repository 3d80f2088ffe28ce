//! Tests that each injected bug causes a safety violation in a short sequence of events that correct nodes
//! handle safely.

use std::panic::catch_unwind;

use super::*;

fn options(bug: Option<Bug>) -> Options {
    let mut options = Options::default();
    options.bug = bug;
    options
}

/// Runs `schedule` twice, and asserts that it passes without the bug and fails with it.
fn assert_bug_causes(bug: Bug, violation: &str, schedule: fn(Options)) {
    schedule(options(None));
    let panic = catch_unwind(|| schedule(options(Some(bug)))).expect_err("the bug does damage");
    let message = panic.downcast_ref::<String>().map(String::as_str);
    let message = message.or(panic.downcast_ref::<&str>().copied()).unwrap_or_default();
    assert!(message.contains(violation), "{message}");
}

impl RaftCluster {
    /// Repeats elections until the first member in `ids` becomes the leader, and stops before that member
    /// sends any entry.
    fn elect_among(&mut self, ids: &[u8]) {
        let index = usize::from(ids[0] - 1);
        for _ in 0..3 {
            if self.node(index).role() != Role::Leader {
                self.with_node(index, Node::campaign);
                self.run_among(ids, 3);
            }
        }
    }

    fn reboot(&mut self, index: usize) {
        self.crash(index, usize::MAX);
        self.restart(index);
    }

    /// Clones the in-flight message of type `name` to member `to`.
    fn find_in_flight(&self, name: &str, to: u64) -> Packet {
        let found = self.network.iter().find(|m| m.body.name() == name && m.to == NodeId(to));
        found.expect("such a message is under way").clone()
    }
}

#[test]
fn committing_an_old_term_entry_by_replica_count_violates_leader_completeness() {
    // Figure 8 of the paper with three members.
    assert_bug_causes(Bug::CommitOldTerm, "4 leader completeness", |options| {
        let mut cluster = RaftCluster::with_leader((3, 3), options);
        (0..3).for_each(|_| cluster.propose(0));
        cluster.run_among(&[1], 1);
        cluster.elect_among(&[3, 2]);
        cluster.run_among(&[3], 1);
        cluster.reboot(0);
        cluster.elect_among(&[1, 2]);
        // Member 2 receives two entries of term 1, but none from the new term yet.
        cluster.run_among(&[1, 2], 4);
        assert_eq!(cluster.node(1).last().term, 1);
        cluster.reboot(2);
        cluster.elect_among(&[3, 2]);
        assert_eq!(cluster.node(2).role(), Role::Leader);
    });
}

#[test]
fn unpersisted_vote_bug_causes_two_leaders_in_one_term() {
    assert_bug_causes(Bug::VoteNotPersisted, "two leaders", |options| {
        let mut cluster = RaftCluster::with_options(
            (3, 3),
            random_scripts::small_limits_config((false, false)),
            options,
        );
        // Disable the safety checker, which would otherwise fail the test at the second vote.
        cluster.checker.is_disabled = true;
        cluster.elect_among(&[1, 2]);
        cluster.reboot(1);
        cluster.with_node(2, Node::campaign);
        cluster.run_among(&[2, 3], 3);
        let leads =
            |index| (cluster.node(index).role(), cluster.node(index).term()) == (Role::Leader, 1);
        assert!(leads(0) && !leads(2), "two leaders in term 1");
    });
}

#[test]
fn voting_without_the_log_check_violates_leader_completeness() {
    assert_bug_causes(Bug::NoLogCheck, "4 leader completeness", |options| {
        let mut cluster = RaftCluster::with_leader((3, 3), options);
        cluster.propose(0);
        cluster.run_among(&[1, 2], 4);
        cluster.elect_among(&[3, 2]);
    });
}

#[test]
fn skipping_the_read_quorum_check_causes_a_stale_read() {
    assert_bug_causes(Bug::ReadWithoutQuorum, "a read would miss", |options| {
        let mut cluster = RaftCluster::with_leader((3, 3), options);
        cluster.elect_among(&[2, 3]);
        cluster.run_among(&[2, 3], 4);
        cluster.start_tracked_read(0);
    });
}

#[test]
fn reading_before_the_first_commit_of_a_term_causes_a_stale_read() {
    assert_bug_causes(Bug::ReadBeforeCommit, "a read would miss", |options| {
        let mut cluster = RaftCluster::with_leader((3, 3), options);
        cluster.propose(0);
        cluster.run_among(&[1, 2], 2);
        cluster.elect_among(&[2, 3]);
        cluster.start_tracked_read(1);
        cluster.run_among(&[2, 3], 8);
        assert_eq!(cluster.checker.answered, 1);
    });
}

#[test]
fn truncate_on_append_bug_violates_leader_completeness() {
    assert_bug_causes(Bug::TruncateOnAppend, "4 leader completeness", |options| {
        let mut cluster = RaftCluster::with_leader((3, 3), options);
        cluster.propose(0);
        let old = cluster.find_in_flight("MsgApp", 2);
        cluster.propose(0);
        cluster.run_among(&[1, 2], 2);
        cluster.deliver(old);
        cluster.elect_among(&[2, 3]);
    });
}

#[test]
fn committing_past_the_match_index_violates_state_machine_safety() {
    assert_bug_causes(Bug::CommitBeyondMatch, "5 state machine safety", |options| {
        let mut cluster = RaftCluster::with_leader((3, 3), options);
        cluster.propose(0);
        cluster.run_among(&[1], 1);
        cluster.elect_among(&[2, 3]);
        cluster.run_among(&[2, 3], 4);
        cluster.tick(1, 1, 0);
        cluster.run_rounds(6);
    });
}

#[test]
fn resetting_the_timer_on_a_rejected_vote_blocks_elections() {
    assert_bug_causes(Bug::ResetTimerOnRejectedVote, "no leader", |options| {
        let mut cluster = RaftCluster::with_options((3, 3), Config::new(NodeId(1)), options);
        cluster.with_node(0, Node::campaign);
        cluster.run_among(&[1, 2], 10);
        cluster.crash(0, 0);
        // Member 3 has both the shorter log and the shorter election timeout. A pre-vote does not pick a new
        // random timeout.
        for _ in 0..200 {
            cluster.tick(1, 1, 5);
            cluster.tick(2, 1, 0);
            cluster.run_rounds(3);
        }
        assert!(cluster.node(1).role() == Role::Leader, "no leader in 20 election time-outs");
    });
}

#[test]
fn overlapping_config_changes_create_disjoint_majorities() {
    assert_bug_causes(Bug::OverlappingConfigChanges, "4 leader completeness", |options| {
        let mut cluster = RaftCluster::with_leader((3, 5), options);
        cluster.submit(0, TestCommand::add_voter(4));
        cluster.submit(0, TestCommand::add_voter(5));
        cluster.run_among(&[1, 2], 2);
        cluster.propose(0);
        cluster.run_among(&[1, 4, 5], 16);
        cluster.elect_among(&[2, 3]);
    });
}

#[test]
fn a_repeated_snapshot_overwrites_committed_entries() {
    assert_bug_causes(Bug::SnapshotOverwritesLog, "7 the commit index never falls", |options| {
        let mut cluster = RaftCluster::with_leader((3, 3), options);
        cluster.propose(0);
        cluster.run_among(&[1, 2], 4);
        cluster.compact(0, 0);
        cluster.tick(0, 1, 0);
        cluster.run_rounds(4);
        let snapshot = cluster.find_in_flight("MsgSnap", 3);
        cluster.run_rounds(4);
        cluster.propose(0);
        cluster.run_among(&[1, 3], 4);
        cluster.deliver(snapshot);
    });
}

#[test]
fn reusing_a_read_context_causes_a_stale_read() {
    assert_bug_causes(Bug::ReusedReadContext, "a read would miss", |options| {
        let mut cluster = RaftCluster::with_leader((3, 3), options);
        cluster.start_tracked_read(0);
        cluster.run_rounds(1);
        let late = cluster.find_in_flight("MsgHeartbeatResp", 1);
        cluster.run_rounds(2);
        cluster.elect_among(&[2, 3]);
        cluster.run_among(&[2, 3], 4);
        cluster.start_tracked_read(0);
        cluster.repeat_read(0, 1);
        cluster.deliver(late);
    });
}

#[test]
fn member_fails_with_an_error_after_losing_acknowledged_entries() {
    let mut cluster = RaftCluster::with_leader((3, 3), Options::default());
    cluster.checker.is_disabled = true;
    cluster.members[1].disk = Storage::new(cluster.node(0).voters().clone());
    cluster.reboot(1);
    cluster.tick(0, 1, 0);
    cluster.run_rounds(1);
    assert!(cluster.node(1).failure().is_some_and(|reason| reason.contains("no longer has")));
    assert!(cluster.network.iter().all(|message| message.from != NodeId(2)));
}

#[test]
fn bug_names_round_trip() {
    assert_eq!(Bug::ALL.map(|bug| Bug::named(bug.name())), Bug::ALL.map(Some));
}

proptest! {
    #![proptest_config(crate::size::proptest_config(64, 256))]

    #[test]
    fn no_injected_bug_makes_a_node_panic(
        bug in proptest::sample::select(&Bug::ALL[..]),
        switches in any::<(bool, bool)>(),
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..700),
    ) {
        let config = random_scripts::small_limits_config(switches);
        let mut cluster = RaftCluster::with_options((3, 5), config, options(Some(bug)));
        cluster.checker.is_disabled = true;
        for step in script {
            cluster.run_step_with_conf_changes(step);
        }
    }
}

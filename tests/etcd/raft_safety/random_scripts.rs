//! The property tests: random scripts of faults, with and without membership changes.

use super::*;

/// Returns a config with small message and in-flight limits, so that short scripts reach them.
pub(super) fn small_limits_config((pre_vote, check_quorum): (bool, bool)) -> Config {
    Config {
        pre_vote,
        check_quorum,
        max_inflight_msgs: 3,
        max_size_per_msg: 2 * TestCommand::Put(0).size(),
        ..Config::new(NodeId(1))
    }
}

fn run(count: u64, switches: (bool, bool), script: &[[u8; 3]]) {
    let mut cluster = RaftCluster::new(count, small_limits_config(switches));
    for step in script {
        cluster.run_step(*step);
    }
    cluster.heal();
}

proptest! {
    #![proptest_config(crate::size::proptest_config(100, 3_000))]

    #[test]
    fn three_members_stay_safe_and_recover(
        switches in any::<(bool, bool)>(),
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..700),
    ) {
        run(3, switches, &script);
    }

    #[test]
    fn single_node_cluster_preserves_safety_and_recovers_from_random_faults(
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..200),
    ) {
        run(1, (true, true), &script);
    }

    #[test]
    fn five_members_stay_safe_and_recover(
        switches in any::<(bool, bool)>(),
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..900),
    ) {
        run(5, switches, &script);
    }

    #[test]
    fn cluster_with_membership_changes_stays_safe_and_recovers(
        voters in 1..=5_u64,
        switches in any::<(bool, bool)>(),
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..700),
    ) {
        let mut cluster = RaftCluster::with_options((voters, 5), small_limits_config(switches), Options::default());
        for step in script {
            cluster.run_step_with_conf_changes(step);
        }
        cluster.heal();
    }
}

#[test]
fn candidate_ignores_pre_crash_votes_after_losing_log_entries() {
    // A candidate with an unpersisted entry requests votes, crashes, and campaigns again in the same term
    // without that entry. Then the old responses arrive.
    let script = [[2, 20, 55], [162, 31, 13], [114, 4, 37], [83, 0, 0], [98, 4, 0]];
    run(3, (false, false), &script);
}

#[test]
fn single_member_delays_reads_until_its_commit_index_is_known() {
    // The member commits entries, crashes before persisting the commit index, and is elected again.
    let mut cluster = RaftCluster::new(1, Config::new(NodeId(1)));
    cluster.tick(0, 10, 0);
    cluster.run_rounds(1);
    cluster.propose(0);
    cluster.persist(0);
    cluster.crash(0, 0);
    cluster.restart(0);
    cluster.tick(0, 10, 0);
    cluster.persist(0);
    assert_eq!(cluster.members[0].role, Role::Leader);
    assert!(cluster.checker.committed.contains_key(&(cluster.members[0].commit + 1)));
    cluster.start_tracked_read(0);
    cluster.heal();
}

#[test]
fn harness_exercises_elections_commits_and_snapshots() {
    // The scripts are only useful if they cause elections, commits and snapshots.
    let mut cluster = RaftCluster::new(3, Config::new(NodeId(1)));
    cluster.tick(0, 20, 0);
    cluster.run_rounds(6);
    cluster.propose(0);
    cluster.run_rounds(6);
    assert_eq!(cluster.checker.leaders.len(), 1);
    assert_eq!(cluster.checker.committed.len(), 2);
    cluster.crash(2, 0);
    cluster.propose(0);
    cluster.run_rounds(6);
    cluster.compact(0, 0);
    cluster.restart(2);
    cluster.tick(0, 1, 0);
    cluster.run_rounds(8);
    assert_eq!(cluster.members[2].state, cluster.members[0].state);
    assert!(matches!(cluster.members[0].node.as_ref().map(|node| node.entries().count()), Some(0)));
    let empty: Payload<u64> = Payload::Empty;
    assert_ne!(empty, Payload::Normal(0));
}

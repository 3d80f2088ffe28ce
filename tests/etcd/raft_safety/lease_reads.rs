//! Tests that lease reads need no heartbeat round, are safe while clocks agree, and can be stale if the
//! leader is paused.

use prova_raft::ReadConfirmationMode;

use super::*;

/// Creates a cluster in which member 1 is the leader and holds a read lease.
fn cluster_with_lease() -> RaftCluster {
    let mut options = Options::default();
    options.read_only = ReadConfirmationMode::Lease;
    let mut cluster = RaftCluster::with_options((3, 3), Config::new(NodeId(1)), options);
    cluster.with_node(0, Node::campaign);
    cluster.run_rounds(10);
    cluster.tick(0, 1, 0);
    cluster.run_rounds(2);
    cluster
}

#[test]
fn leader_with_a_lease_serves_reads_locally() {
    let mut cluster = cluster_with_lease();
    cluster.start_tracked_read(0);
    assert_eq!((cluster.checker.answered, cluster.network.len()), (1, 0));
}

#[test]
fn read_lease_expires_before_election_timeout() {
    let mut cluster = cluster_with_lease();
    cluster.members[0].isolated = true;
    cluster.tick(0, 8, 0);
    assert!(cluster.node(0).holds_read_lease());
    cluster.tick(0, 1, 0);
    cluster.start_tracked_read(0);
    assert_eq!((cluster.node(0).role(), cluster.checker.answered), (Role::Leader, 0));
}

#[test]
fn leader_transfer_drops_the_read_lease() {
    let mut cluster = cluster_with_lease();
    cluster.with_node(0, |node| node.transfer_leader(NodeId(2)));
    assert!(!cluster.node(0).holds_read_lease());
}

#[test]
fn restarted_follower_does_not_vote_during_the_lease() {
    let mut cluster = cluster_with_lease();
    for index in [1, 2] {
        cluster.crash(index, 0);
        cluster.restart(index);
    }
    cluster.with_node(1, Node::campaign);
    cluster.run_among(&[2, 3], 8);
    assert_eq!(cluster.checker.leaders.len(), 1);
}

#[test]
#[should_panic(expected = "a read would miss what was committed before it")]
fn paused_leader_serves_a_stale_read() {
    let mut cluster = cluster_with_lease();
    cluster.members[0].isolated = true;
    cluster.tick(2, 10, 9);
    cluster.tick(1, 10, 0);
    cluster.run_rounds(10);
    cluster.start_tracked_read(0);
}

proptest! {
    #![proptest_config(crate::size::proptest_config(64, 256))]

    /// All members tick together, with reads, writes, partitions, crashes and transfers between ticks.
    #[test]
    fn lease_reads_are_fresh_while_clocks_agree(
        script in proptest::collection::vec(any::<[u8; 3]>(), 0..200),
    ) {
        let mut cluster = cluster_with_lease();
        for [verb, target, arg] in script {
            if verb % 32 > 5 {
                cluster.run_step([verb, target, arg]);
            }
            for index in 0..3 {
                cluster.tick(index, 1, u32::from(arg >> index));
                cluster.start_tracked_read(index);
            }
            cluster.run_rounds(usize::from(target % 3));
        }
    }
}

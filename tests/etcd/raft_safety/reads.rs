//! Tests reads on a leader that is deposed while heartbeat responses are still in flight.

use super::*;

/// Creates a cluster in which leader 1 has served one read, and returns it with member 2's undelivered
/// acknowledgement.
fn cluster_with_delayed_ack() -> (RaftCluster, Packet) {
    let config = Config { pre_vote: false, check_quorum: false, ..Config::new(NodeId(1)) };
    let mut cluster = RaftCluster::new(3, config);
    cluster.tick(0, 10, 0);
    cluster.run_rounds(6);
    cluster.start_tracked_read(0);
    cluster.run_rounds(1);
    let late = cluster.network.remove(0);
    assert!(matches!(late.body, MessageBody::HeartbeatResponse { context: Some(_) }), "{late:?}");
    cluster.run_rounds(2);
    (cluster, late)
}

/// Members 2 and 3 elect a leader and commit an entry while member 1 is isolated.
fn depose_first_member(cluster: &mut RaftCluster) {
    cluster.members[0].isolated = true;
    cluster.tick(1, 20, 0);
    cluster.run_rounds(6);
    cluster.propose(1);
    cluster.run_rounds(6);
    assert!(cluster.members[1].commit > cluster.members[0].commit);
    assert_eq!(cluster.members[0].role, Role::Leader, "it still believes that it leads");
}

#[test]
fn delayed_ack_does_not_confirm_a_new_read_when_a_context_is_reused() {
    let (mut cluster, late) = cluster_with_delayed_ack();
    depose_first_member(&mut cluster);
    cluster.start_tracked_read(0);
    cluster.repeat_read(0, 1);
    // The checker fails the test if the new read is answered with the old commit index.
    cluster.deliver(late);
}

proptest! {
    #![proptest_config(crate::size::proptest_config(64, 256))]

    /// Sends new reads, reads that reuse a context, and duplicates of the delayed acknowledgement in random
    /// order.
    #[test]
    fn deposed_leader_serves_no_new_reads(
        script in proptest::collection::vec((0..3_u8, any::<u8>()), 0..12),
    ) {
        let (mut cluster, late) = cluster_with_delayed_ack();
        depose_first_member(&mut cluster);
        for (verb, back) in script {
            match verb {
                0 => cluster.start_tracked_read(0),
                1 => cluster.repeat_read(0, back),
                _ => cluster.deliver(late.clone()),
            }
        }
        cluster.heal();
    }
}

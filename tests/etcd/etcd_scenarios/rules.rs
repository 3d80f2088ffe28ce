//! Tests of etcd server behavior: availability, membership changes and watch cancellation.

use prova_etcd::EtcdConfig;
use prova_kernel::{Slot, Span};
use prova_wire::etcd::{
    EtcdError, EtcdRequest, EtcdResponse, LeaseGrantRequest, NO_LEASE, PutRequest,
};

use super::run_steps;
use crate::etcd_harness::EtcdHarness;

#[test]
fn member_without_quorum_cancels_watches_and_is_unavailable_after_restart() {
    let steps = [
        (4, "$ watch k"),
        (5, "crash(etcd(2))"),
        (5, "crash(etcd(3))"),
        (11, r#"crash(leader(etcd), for: "1s")"#),
        (11, "$ get k --consistency=s"),
        (12, r#"crash(etcd(1), for: "1s")"#),
        (19, "$ get k --consistency=s"),
    ];
    let log = run_steps(3, "", &steps);
    log.assert_safe_and_logged(&[
        (7, "watch was canceled (etcdserver: no leader)"),
        (11, "no_target leader(etcd)"),
        (11, "-> 0 keys"),
        (24, "context deadline exceeded"),
    ]);
    assert_eq!(log.count_lines_containing("recover"), 1);
}

#[test]
fn member_add_requires_a_connected_quorum_of_the_new_cluster() {
    let steps = [
        (6, "$ move-leader etcd-2"),
        (7, "$ member remove etcd-5"),
        (8, "crash(etcd(4))"),
        (9, "$ member add etcd-5 --learner"),
        (10, "recover(etcd(5))"),
        (12, "$ member promote etcd-5 --endpoints=etcd-3"),
        (13, "$ member remove etcd-4"),
        (14, "crash(etcd(3))"),
        (14, "crash(etcd(5))"),
        (15, "$ member add etcd-4 --endpoints=etcd-2"),
    ];
    run_steps(5, "", &steps).assert_safe_and_logged(&[
        (7, "member_removed etcd-5"),
        (9, "etcd-5, unstarted, learner=true"),
        (12, "etcd-5, started, learner=false"),
        (15, "unhealthy cluster"),
    ]);
}

#[test]
fn follower_rejects_removing_a_healthy_member_while_a_peer_is_unreachable() {
    let steps = [
        (4, "partition(a: [etcd(3)], b: [etcd(1), etcd(2)])"),
        (11, "$ member remove etcd-1 --endpoints=etcd-2"),
    ];
    run_steps(3, "", &steps).assert_safe_and_logged(&[(11, "unhealthy cluster")]);
}

#[test]
fn api_server_keeps_writing_when_an_external_member_stops() {
    for member in 1..=3 {
        let stop = format!("stop_member(etcd({member}))");
        let steps = [(5, stop.as_str()), (8, r#"cordon("n1")"#), (8, r#"uncordon("n1")"#)];
        let log = run_steps(3, "", &steps);
        log.assert_safe_and_logged(&[(8, "kubectl cordon"), (8, "kubectl uncordon")]);
        assert_eq!(
            log.lines_from(8).filter(|line| line.contains("rror")).count(),
            0,
            "{:?}",
            log.lines
        );
    }
}

#[test]
fn minimum_lease_ttl_is_one_and_a_half_election_timeouts() {
    let config = EtcdConfig { election_timeout: Span::secs(3), ..EtcdConfig::default() };
    let mut harness = EtcdHarness::new(1, config, 1);
    harness.wait_for_leader();
    let grant = EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: 1, id: NO_LEASE });
    assert!(
        matches!(harness.call(0, grant).1, Ok(EtcdResponse::LeaseGrant(lease)) if lease.ttl == 5)
    );
}

#[test]
fn in_memory_log_is_compacted_every_100_entries() {
    let config = EtcdConfig { snapshot_catch_up_entries: 10, ..EtcdConfig::default() };
    let mut harness = EtcdHarness::new(1, config, 1);
    harness.wait_for_leader();
    for _ in 0..150 {
        assert!(harness.call(0, EtcdRequest::Put(PutRequest::new("k", "v"))).1.is_ok());
    }
    assert_eq!(harness.member(0).node().first_index(), 92);
    assert!(harness.member(0).disk().log().snapshot().is_none());
}

#[test]
fn election_ticks_fast_forward_only_with_two_connected_peers() {
    for (dead, is_advanced) in [(1, true), (2, false)] {
        let mut harness = EtcdHarness::new(4, EtcdConfig::default(), 1);
        (1..=dead).for_each(|slot| harness.sim.crash(Slot(slot)));
        harness.sim.crash(Slot(0));
        harness.run(Span::millis(1), &mut |_| {});
        harness.sim.restart(Slot(0));
        harness.run(Span::millis(60), &mut |_| {});
        assert_eq!(harness.member(0).node().election_elapsed() >= 8, is_advanced);
    }
}

#[test]
fn leader_transfer_to_a_dead_member_times_out() {
    let mut harness = EtcdHarness::new(3, EtcdConfig::default(), 1);
    harness.wait_for_leader();
    let leader = harness.leader().expect("a settled cluster has a leader");
    let dead = u32::try_from((leader + 1) % 3).expect("one of three");
    harness.sim.crash(Slot(dead));
    let (_, result) = harness.call(leader, EtcdRequest::MoveLeader(u64::from(dead) + 1));
    assert_eq!(result, Err(EtcdError::TimeoutLeaderTransfer));
}

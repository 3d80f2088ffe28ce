//! Rules of etcd's server: when it serves, when it changes its members, when it ends watches.

use prova::etcd::EtcdConfig;
use prova::kernel::{Slot, Span};
use prova::wire::etcd::{
    EtcdError, EtcdRequest, EtcdResponse, LeaseGrantRequest, NO_LEASE, PutRequest,
};

use super::play;
use crate::etcd_harness::Stage;

#[test]
fn a_member_without_a_majority_ends_watches_and_serves_nobody_after_a_restart() {
    let steps = [
        (4, "$ watch k"),
        (5, "crash(etcd(2))"),
        (5, "crash(etcd(3))"),
        (11, r#"crash(leader(etcd), for: "1s")"#),
        (11, "$ get k --consistency=s"),
        (12, r#"crash(etcd(1), for: "1s")"#),
        (19, "$ get k --consistency=s"),
    ];
    let story = play(3, "", &steps);
    story.tells(&[
        (7, "watch was canceled (etcdserver: no leader)"),
        (11, "no_target leader(etcd)"),
        (11, "-> 0 keys"),
        (24, "context deadline exceeded"),
    ]);
    assert_eq!(story.count("recover"), 1);
}

#[test]
fn a_member_is_added_while_the_connected_voters_are_a_majority_of_the_larger_cluster() {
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
    play(5, "", &steps).tells(&[
        (7, "member_removed etcd-5"),
        (9, "etcd-5, unstarted, learner=true"),
        (12, "etcd-5, started, learner=false"),
        (15, "unhealthy cluster"),
    ]);
}

#[test]
fn a_follower_that_has_lost_a_peer_does_not_remove_a_working_member() {
    let steps = [
        (4, "partition(a: [etcd(3)], b: [etcd(1), etcd(2)])"),
        (11, "$ member remove etcd-1 --endpoints=etcd-2"),
    ];
    play(3, "", &steps).tells(&[(11, "unhealthy cluster")]);
}

#[test]
fn the_api_server_goes_on_writing_when_an_external_member_dies() {
    for member in 1..=3 {
        let stop = format!("stop_member(etcd({member}))");
        let steps = [(5, stop.as_str()), (8, r#"cordon("n1")"#), (8, r#"uncordon("n1")"#)];
        let story = play(3, "", &steps);
        story.tells(&[(8, "kubectl cordon"), (8, "kubectl uncordon")]);
        assert_eq!(story.from(8).filter(|it| it.contains("rror")).count(), 0, "{:?}", story.lines);
    }
}

#[test]
fn the_shortest_lease_is_one_and_a_half_election_timeouts() {
    let config = EtcdConfig { election_timeout: Span::secs(3), ..EtcdConfig::default() };
    let mut stage = Stage::new(1, config, 1);
    stage.settle();
    let grant = EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: 1, id: NO_LEASE });
    assert!(matches!(stage.call(0, grant).1, Ok(EtcdResponse::LeaseGrant(it)) if it.ttl == 5));
}

#[test]
fn the_log_in_memory_is_cut_every_hundred_entries() {
    let config = EtcdConfig { snapshot_catch_up_entries: 10, ..EtcdConfig::default() };
    let mut stage = Stage::new(1, config, 1);
    stage.settle();
    for _ in 0..150 {
        assert!(stage.call(0, EtcdRequest::Put(PutRequest::new("k", "v"))).1.is_ok());
    }
    assert_eq!(stage.member(0).node().first_index(), 92);
    assert!(stage.member(0).disk().log().snapshot().is_none());
}

#[test]
fn ticks_are_advanced_only_when_two_peers_are_connected() {
    for (dead, is_advanced) in [(1, true), (2, false)] {
        let mut stage = Stage::new(4, EtcdConfig::default(), 1);
        (1..=dead).for_each(|slot| stage.sim.crash(Slot(slot)));
        stage.sim.crash(Slot(0));
        stage.run(Span::millis(1), &mut |_| {});
        stage.sim.restart(Slot(0));
        stage.run(Span::millis(60), &mut |_| {});
        assert_eq!(stage.member(0).node().election_elapsed() >= 8, is_advanced);
    }
}

#[test]
fn a_hand_over_to_a_dead_member_has_its_own_error() {
    let mut stage = Stage::new(3, EtcdConfig::default(), 1);
    stage.settle();
    let leader = stage.leader().expect("a settled cluster has a leader");
    let dead = u32::try_from((leader + 1) % 3).expect("one of three");
    stage.sim.crash(Slot(dead));
    let (_, result) = stage.call(leader, EtcdRequest::MoveLeader(u64::from(dead) + 1));
    assert_eq!(result, Err(EtcdError::TimeoutLeaderTransfer));
}

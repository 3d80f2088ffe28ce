//! Tests of machine faults and injected bugs on etcd members.

use super::run_steps;

#[test]
fn leader_transfers_leadership_before_stopping() {
    let steps = [(5, r#"stop_member(leader(etcd), for: "2s")"#), (8, "$ get k --endpoints=etcd-1")];
    let log = run_steps(3, "", &steps);
    log.assert_safe_and_logged(&[
        (5, "member_stopped etcd-1"),
        (7, "recover etcd-1"),
        (8, "0 keys"),
    ]);
    let stopped = log.lines.iter().find(|(_, line)| line.starts_with("member_stopped"));
    assert!(stopped.is_some_and(|(at, _)| (5001..5100).contains(at)), "{stopped:?}");
}

#[test]
fn leases_follow_the_monotonic_clock_of_the_leader_and_not_its_wall_clock() {
    for (fault, remaining) in [
        (r#"clock_jump(etcd(1), by: "1h")"#, "remaining(15s)"),
        (r#"clock_jump(etcd(2), by: "1h", monotonic: true)"#, "remaining(15s)"),
        (r#"clock_jump(etcd(1), by: "1h", monotonic: true)"#, "already expired"),
        (r#"clock_drift(etcd(1), faster: 1, for: "3s")"#, "remaining(12s)"),
        ("clock_drift(etcd(1), slower: 0.5)", "remaining(17s)"),
    ] {
        let query = "$ lease timetolive $lease";
        let steps = [(4, "$ lease grant 20"), (5, fault), (9, query)];
        run_steps(3, "", &steps).assert_safe_and_logged(&[(9, remaining), (5, "clock_warning")]);
    }
}

#[test]
fn lease_read_is_stale_when_the_leader_clock_stalls() {
    let steps = [
        (4, "$ put k old"),
        (5, r#"clock_jump(etcd(1), by: "20s", back: true, monotonic: true)"#),
        (5, "partition(a: [etcd(1)], b: [etcd(2), etcd(3)])"),
        (9, "$ put k new --endpoints=etcd-2"),
        (10, "$ get k --endpoints=etcd-1"),
    ];
    run_steps(3, "", &steps)
        .assert_safe_and_logged(&[(9, "new --endpoints=etcd-2 -> OK"), (15, "deadline exceeded")]);
    for setting in [r#""raft.read_only": "lease""#, r#""etcd.bug": "lease-reads""#] {
        run_steps(3, setting, &steps).assert_logged(&[(10, "-> k  old")]);
    }
}

#[test]
fn stale_leader_with_a_stalled_disk_does_not_revoke_renewed_leases() {
    let steps = [
        (4, "$ lease grant 5"),
        (5, "$ put k v --lease=$lease"),
        (5, "$ lease keep-alive $lease --endpoints=etcd-2"),
        (6, r#"slow_disk(etcd(1), "10s", for: "2s")"#),
        (20, "$ get k"),
    ];
    run_steps(3, "", &steps).assert_safe_and_logged(&[(20, "-> k  v")]);
}

#[test]
fn network_fault_targeting_the_leader_is_skipped_without_a_leader() {
    let steps = [
        (4, "crash(etcd(1))"),
        (4, r#"partition([leader(etcd)], [etcd(2)], for: "1s")"#),
        (4, r#"slow_link(etcd(2), leader(etcd), latency: "1s", for: "1s")"#),
    ];
    let log = run_steps(3, "", &steps);
    assert_eq!(
        (log.count_lines_containing("no_target"), log.count_lines_containing("heal")),
        (2, 0),
        "{:?}",
        log.lines
    );
}

#[test]
fn member_recovers_from_a_torn_write_and_a_full_disk() {
    let steps = [
        (4, r#"torn_write(etcd(2), for: "2s")"#),
        (4, "$ put k 1"),
        (8, "full_etcd_disk(etcd(3))"),
        (8, "$ put k 2"),
        (10, "recover(etcd(3))"),
        (12, "$ get k --consistency=s --endpoints=etcd-2"),
        (12, "$ get k --consistency=s --endpoints=etcd-3"),
    ];
    run_steps(3, "", &steps).assert_safe_and_logged(&[
        (4, "write_torn etcd-2"),
        (6, "log_repaired etcd-2"),
        (8, "no space left on device"),
        (12, "etcd-2 -> k  2"),
        (12, "etcd-3 -> k  2"),
    ]);
}

#[test]
fn member_with_a_corrupted_disk_must_be_replaced() {
    let steps = [
        (4, "corrupt_disk(etcd(3))"),
        (5, "recover(etcd(3))"),
        (7, "$ member remove etcd-3"),
        (8, "$ member add etcd-3"),
        (9, "recover(etcd(3))"),
        (11, "$ get k --endpoints=etcd-3"),
    ];
    let log = run_steps(3, "", &steps);
    log.assert_safe_and_logged(&[(11, "0 keys")]);
    assert_eq!(log.count_lines_containing("crc mismatch"), 2);
}

#[test]
fn member_with_a_rolled_back_disk_exits_then_recovers_under_a_new_leader() {
    let steps = [
        (4, r#"old_disk(etcd(3), after: "2s")"#),
        (5, "$ put k 1"),
        (7, "$ move-leader etcd-2"),
        (8, "recover(etcd(3))"),
        (10, "$ get k --consistency=s --endpoints=etcd-3"),
    ];
    run_steps(3, "", &steps)
        .assert_logged(&[(6, "member_exited etcd-3 (the leader commits"), (10, "-> k  1")]);
}

#[test]
fn write_is_applied_once_despite_duplicated_and_delayed_messages() {
    let steps = [
        (4, "duplicate_messages(share: 1)"),
        (4, r#"reorder_messages(share: 1, delay: "200ms", name: "late")"#),
        (5, "$ put k 1 --endpoints=etcd-2"),
        (7, r#"heal("late")"#),
        (8, "$ txn <<< version(k) = 1; ; put k 2"),
    ];
    let log = run_steps(3, "", &steps);
    log.assert_safe_and_logged(&[(5, "-> OK"), (8, "SUCCESS")]);
    let time_of =
        |text: &str| log.lines.iter().find(|line| line.1.contains(text)).map(|line| line.0);
    assert!(time_of("put k 1") > Some(5050) && time_of("SUCCESS") < Some(8050), "{:?}", log.lines);
}

#[test]
fn injected_bugs_take_effect_only_when_enabled() {
    let slow = r#"slow_disk(etcd(1), fsync: "700ms", for: "1s")"#;
    type TimedSteps<'a> = &'a [(u32, &'a str)];
    let cases: [(&str, TimedSteps<'_>, &str); 5] = [
        (
            "ack-before-fsync",
            &[
                (4, "crash(etcd(3))"),
                (4, r#"slow_disk(etcd(2), fsync: "9s")"#),
                (4, "crash(control_plane(1))"),
                (4, "$ put k 1"),
            ],
            "put k 1 -> OK",
        ),
        (
            "retry-without-id",
            &[
                (4, slow),
                (4, "$ put k 1 --endpoints=etcd-2"),
                (4, r#"slow_disk(etcd(2), fsync: "700ms", for: "1s")"#),
                (8, "$ txn <<< version(k) > 1"),
            ],
            "SUCCESS",
        ),
        (
            "applied-index-not-atomic",
            &[
                (4, "clock_drift(etcd(2), slower: 1)"),
                (5, "$ put k 1"),
                (6, "heal()"),
                (6, r#"crash(etcd(2), for: "1s")"#),
                (9, "$ txn <<< version(k) > 1; ; get k --consistency=s"),
                (9, "$ txn --endpoints=etcd-2 <<< version(k) > 1"),
            ],
            "SUCCESS",
        ),
        (
            "follower-expires-leases",
            &[(4, "$ lease grant 3"), (5, "$ lease keep-alive $lease")],
            "expired or revoked",
        ),
        (
            "watch-skips-revision",
            &[
                (4, "crash(control_plane(1))"),
                (4, "$ watch k --endpoints=etcd-2,etcd-3"),
                (5, "crash(etcd(2))"),
                (5, "$ put k 1"),
                (5, "$ put k 2"),
            ],
            "-> PUT; k  2",
        ),
    ];
    for (bug, steps, symptom) in cases {
        assert_eq!(
            run_steps(3, "", steps).assert_safe_and_logged(&[]).count_lines_containing(symptom),
            0,
            "{bug}"
        );
        let log = run_steps(3, &format!(r#""etcd.bug": "{bug}""#), steps);
        assert_eq!(log.count_lines_containing(symptom), 1, "{bug}: {:#?}", log.lines);
    }
}

#[test]
fn injected_join_bug_causes_a_panic_after_disk_loss() {
    let steps = [
        (6, "lose_disk(etcd(5))"),
        (7, "$ member remove etcd-5"),
        (8, "$ member add etcd-5"),
        (9, "crash(etcd(4))"),
        (10, "recover(etcd(5))"),
        (13, "lose_disk(etcd(5))"),
        (14, "recover(etcd(5))"),
    ];
    run_steps(5, "", &steps).assert_safe_and_logged(&[(14, "no_data etcd-5")]);
    let log = run_steps(5, r#""etcd.bug": "join-trusts-dead-member""#, &steps);
    log.assert_logged(&[(14, "member_panicked etcd-5 (the leader commits")]);
}

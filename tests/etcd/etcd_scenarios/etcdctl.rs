//! Tests of `etcdctl` requests and output.

use super::run_steps;

#[test]
fn txn_parses_compare_success_and_failure_and_prints_the_executed_branch() {
    let swap = r#"$ txn <<< value("k") = "a; b"; ; put k 2; del gone; ; get k"#;
    let steps = [
        (4, "$ put k 'a; b'"),
        (5, swap),
        (6, swap),
        (7, "$ txn\nmod(\"new\") = \"0\"\n\nput new 1\n\n"),
        (8, "$ txn <<< ; put a 1; put a 2"),
    ];
    run_steps(1, "", &steps).assert_safe_and_logged(&[
        (5, "get k -> SUCCESS; OK; 0"),
        (6, "get k -> FAILURE; k  2"),
        (7, r#"txn <<< mod("new") = "0"; ; put new 1 -> SUCCESS; OK"#),
        (8, "Error: etcdserver: duplicate key given in txn request"),
    ]);
}

#[test]
fn lease_expires_with_its_keys_when_keep_alives_stop() {
    let steps = [
        (4, "$ lease revoke $lease"),
        (4, "$ watch k --prev-kv"),
        (5, "$ lease grant 3"),
        (6, "$ put k v --lease $lease"),
        (6, "$ lease keep-alive $lease --for=5s"),
        (10, "$ lease timetolive $lease --keys"),
        (15, "$ lease timetolive $lease1"),
        (15, "$ lease keep-alive $lease"),
        (15, "$ lease revoke 1f"),
        (16, "$ lease grant 60"),
        (17, "$ lease list"),
        (18, "$ lease revoke $lease2"),
    ];
    run_steps(1, "", &steps).assert_safe_and_logged(&[
        (4, "Error: bad lease ID arg"),
        (5, "granted with TTL(3s)"),
        (6, "watch k --prev-kv -> PUT; k  v"),
        (10, "keepalived with TTL(3)"),
        (10, "attached keys([k])"),
        (13, "DELETE; k  v; k"),
        (15, "already expired"),
        (15, "expired or revoked."),
        (15, "Error: failed to revoke lease (etcdserver: requested lease not found)"),
        (17, " leases; 0001"),
        (18, "$lease2 -> lease 0001"),
    ]);
}

#[test]
fn watch_resumes_at_another_endpoint_without_gaps_or_duplicates() {
    let steps = [
        (4, "$ watch k --prefix --endpoints=etcd-2,etcd-3"),
        (5, "$ put k1 a"),
        (6, "crash(etcd(2))"),
        (6, "$ put k2 b"),
        (11, "$ del k --prefix"),
        (12, "$ watch k --rev=-1"),
    ];
    let log = run_steps(3, "", &steps);
    log.assert_safe_and_logged(&[
        (6, "PUT; k2  b"),
        (11, "DELETE; k1; DELETE; k2"),
        (12, "has been compacted"),
    ]);
    assert_eq!(
        (log.count_lines_containing("PUT; k1"), log.count_lines_containing("PUT; k2")),
        (1, 1)
    );
}

#[test]
fn command_is_sent_once_to_a_responsive_endpoint() {
    let steps = [
        (4, "pause(etcd(2))"),
        (5, "$ put k 1 --endpoints=etcd-2,etcd-3,etcd-1"),
        (6, "$ txn <<< version(k) = 1"),
        (6, "$ move-leader etcd-1 --endpoints=etcd-3"),
        (7, "$ move-leader etcd-3 --cluster"),
        (8, "$ endpoint status --endpoints=etcd-1,etcd-3"),
    ];
    let log = run_steps(3, "", &steps);
    log.assert_safe_and_logged(&[
        (6, "SUCCESS"),
        (6, "Error: no leader endpoint given at [etcd-3]"),
        (7, "Leadership transferred from 1 to 3"),
        (8, "-> etcd-1: revision"),
        (8, "; etcd-3: revision"),
    ]);
    assert_eq!(
        (log.count_lines_containing("put k 1"), log.count_lines_containing("leader etcd-3, raft")),
        (1, 1)
    );
}

#[test]
fn command_for_every_member_fails_if_a_listed_member_is_down() {
    let steps = [
        (4, "crash(etcd(3))"),
        (5, "$ endpoint status --cluster"),
        (6, "$ defrag --cluster"),
        (15, "$ member remove etcd-3"),
        (20, "$ endpoint status --cluster"),
    ];
    run_steps(3, "", &steps).assert_safe_and_logged(&[
        (10, "status --cluster -> Error: context deadline exceeded (etcd-3); etcd-1: revision"),
        (11, "defrag --cluster -> Error: context deadline exceeded (etcd-3); Finished"),
        (20, "status --cluster -> etcd-1: revision"),
    ]);
}

#[test]
fn status_without_a_leader_names_none() {
    let steps = [(4, "crash(etcd(2))"), (4, "crash(etcd(3))"), (15, "$ endpoint status")];
    run_steps(3, "", &steps).assert_safe_and_logged(&[(15, "no leader, raft term")]);
}

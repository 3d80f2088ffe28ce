//! What `etcdctl` sends and prints.

use super::play;

#[test]
fn a_txn_reads_its_three_parts_and_prints_the_branch_that_ran() {
    let swap = r#"$ txn <<< value("k") = "a; b"; ; put k 2; del gone; ; get k"#;
    let steps = [
        (4, "$ put k 'a; b'"),
        (5, swap),
        (6, swap),
        (7, "$ txn\nmod(\"new\") = \"0\"\n\nput new 1\n\n"),
        (8, "$ txn <<< ; put a 1; put a 2"),
    ];
    play(1, "", &steps).tells(&[
        (5, "get k -> SUCCESS; OK; 0"),
        (6, "get k -> FAILURE; k  2"),
        (7, r#"txn <<< mod("new") = "0"; ; put new 1 -> SUCCESS; OK"#),
        (8, "Error: etcdserver: duplicate key given in txn request"),
    ]);
}

#[test]
fn a_lease_lives_while_it_is_kept_alive_and_takes_its_keys_along() {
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
    play(1, "", &steps).tells(&[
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
fn a_watch_resumes_at_another_endpoint_without_a_gap_or_a_repetition() {
    let steps = [
        (4, "$ watch k --prefix --endpoints=etcd-2,etcd-3"),
        (5, "$ put k1 a"),
        (6, "crash(etcd(2))"),
        (6, "$ put k2 b"),
        (11, "$ del k --prefix"),
        (12, "$ watch k --rev=-1"),
    ];
    let story = play(3, "", &steps);
    story.tells(&[(6, "PUT; k2  b"), (11, "DELETE; k1; DELETE; k2"), (12, "has been compacted")]);
    assert_eq!((story.count("PUT; k1"), story.count("PUT; k2")), (1, 1));
}

#[test]
fn a_command_with_several_endpoints_is_sent_once_to_one_that_answers() {
    let steps = [
        (4, "pause(etcd(2))"),
        (5, "$ put k 1 --endpoints=etcd-2,etcd-3,etcd-1"),
        (6, "$ txn <<< version(k) = 1"),
        (6, "$ move-leader etcd-1 --endpoints=etcd-3"),
        (7, "$ move-leader etcd-3 --cluster"),
        (8, "$ endpoint status --endpoints=etcd-1,etcd-3"),
    ];
    let story = play(3, "", &steps);
    story.tells(&[
        (6, "SUCCESS"),
        (6, "Error: no leader endpoint given at [etcd-3]"),
        (7, "Leadership transferred from 1 to 3"),
    ]);
    assert_eq!((story.count("put k 1"), story.count("leader etcd-3, raft")), (1, 2));
}

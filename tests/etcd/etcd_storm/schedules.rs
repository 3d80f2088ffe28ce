//! Targeted fault schedules on a full cluster, covering reads, membership changes and healed links.

use std::sync::Arc;

use prova_kernel::Span;
use prova_observe::FactKind;
use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};
use prova_wire::{FaultKind, Note};

/// Runs `steps` on several seeds, with etcd-1 leading from 10 s on; `expect` must hold in each.
fn run_seeds(members: u32, steps: &[(&str, &str)], expect: &str) -> Vec<Run> {
    let step = |(at, action): &(&str, &str)| {
        let is_command = !action.contains('(');
        let action = if is_command { format!("etcdctl({action:?})") } else { (*action).to_owned() };
        format!("(at: {at:?}, do: {action})")
    };
    let first = [("10s", "move-leader etcd-1 --cluster")];
    let steps: Vec<String> = first.iter().chain(steps).map(step).collect();
    let text = format!(
        r#"(title: "t", until: "90s", steps: [{}], expect: [{expect}],
            cluster: (control_planes: 1, etcd: {members}, external_etcd: true, nodes: [(name: "n1")]))"#,
        steps.join(", ")
    );
    let loaded =
        load(&["t.ron"], &Overrides::default(), &InMemorySources::new().with("t.ron", text));
    let warns_about_recover = loaded
        .diagnostics
        .iter()
        .any(|diagnostic| format!("{diagnostic:?}").contains("\"recover\""));
    assert!(
        !warns_about_recover,
        "a removed member is something to recover: {:?}",
        loaded.diagnostics
    );
    let plan = Arc::new(loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics)));
    let run = |seed| {
        let options = RunOptions { seed: Some(seed), observe: true };
        let mut run = Run::new(plan.clone(), options).expect("a checked plan is built");
        let report = run.finish();
        assert_eq!(report.violations, [], "seed {seed}");
        let outcomes = &report.outcomes;
        assert!(!outcomes.iter().any(|outcome| outcome.is_broken()), "seed {seed}: {outcomes:?}");
        run
    };
    (1..=crate::size::cases(1, 4)).map(run).collect()
}

/// Builds the expectation that a `get` at 80 s succeeds, or fails if `failed` is set.
fn expect_last_get(failed: bool) -> String {
    let answer = format!(r#"answer(to: "etcdctl get last", failed: {failed})"#);
    format!(r#"eventually(that: {answer}, from: "80s", within: "6s")"#)
}

/// The members that stopped because they were removed.
fn stopped_members(run: &Run) -> Vec<String> {
    let facts = run.seen().expect("an observed run").facts.iter();
    let members = facts.filter_map(|(_, fact)| {
        let FactKind::Noted(Note::Fault { kind: FaultKind::MemberRemoved, target, .. }) =
            &fact.what
        else {
            return None;
        };
        Some(target.to_string())
    });
    members.collect()
}

#[test]
fn deposed_leader_does_not_serve_stale_reads_after_delayed_acks() {
    let steps = [
        ("12s", "put price 10"),
        ("13s", "crash(apiserver(1))"),
        ("15s", r#"slow_link(a: etcd(1), b: etcd(3), latency: "3s")"#),
        ("25s", "partition(a: [etcd(1)], b: [etcd(2)])"),
        ("30s", "get weight --endpoints=etcd-3"),
        ("33700ms", "partition(a: [etcd(1)], b: [etcd(3)], one_way: true)"),
        ("39s", "put price 15 --endpoints=etcd-2"),
        ("39300ms", "get price --endpoints=etcd-1"),
    ];
    let expect = r#"always(that: linearizable(key: "price")),
        eventually(that: answer(to: "etcdctl put price 15", failed: false), from: "39s", within: "300ms")"#;
    run_seeds(3, &steps, expect);
}

#[test]
fn member_cannot_rejoin_through_a_lagging_peer_after_a_second_disk_loss() {
    for fault in ["crash(etcd(2))", "partition(a: [etcd(2)], b: [etcd(1), etcd(3), etcd(4)])"] {
        let steps = [
            ("16s", "lose_disk(etcd(3))"),
            ("20s", "member remove etcd-3"),
            ("25s", "member add etcd-3"),
            ("28s", fault),
            ("30s", "recover(etcd(3))"),
            ("50s", "lose_disk(etcd(3))"),
            ("55s", "recover(etcd(3))"),
            ("80s", "get last --endpoints=etcd-3"),
        ];
        run_seeds(5, &steps, &expect_last_get(true));
    }
}

#[test]
fn member_can_be_replaced_repeatedly_on_one_machine() {
    let steps = [
        ("16s", "lose_disk(etcd(3))"),
        ("18s", "member remove etcd-3"),
        ("20s", "member add etcd-3"),
        ("22s", "recover(etcd(3))"),
        // This member is down during its removal and is never notified.
        ("40s", "crash(etcd(3))"),
        ("48s", "member remove etcd-3"),
        ("50s", "member add etcd-3 --learner"),
        ("52s", "recover(etcd(3))"),
        ("60s", "member promote etcd-3"),
        ("70s", "crash(etcd(1))"),
        ("80s", "get last --endpoints=etcd-3"),
    ];
    for run in run_seeds(3, &steps, &expect_last_get(false)) {
        assert!(stopped_members(&run).is_empty());
    }
}

#[test]
fn new_member_keeps_running_when_a_peer_has_stale_membership() {
    let steps = [
        ("20s", "member remove etcd-2"),
        ("26s", "partition(a: [etcd(3)], b: [etcd(1), etcd(2), etcd(4), etcd(5)])"),
        ("27s", "member add etcd-2"),
        ("30s", "recover(etcd(2))"),
        ("40s", "move-leader etcd-2 --endpoints=etcd-1"),
        ("45s", "heal()"),
        ("80s", "get last --endpoints=etcd-2"),
    ];
    for run in run_seeds(5, &steps, &expect_last_get(false)) {
        assert_eq!(stopped_members(&run), ["etcd-2"], "only the old member stops");
        let metrics = &run.seen().expect("an observed run").metrics;
        assert_eq!(metrics.raft_leader_known().as_deref(), Some("etcd-2"));
    }
}

#[test]
fn replacement_member_ignores_delayed_response_to_removed_member() {
    let steps = [
        ("16s", "partition(a: [etcd(5)], b: [etcd(1), etcd(2), etcd(3)], for: \"12s\")"),
        // The old member's vote requests reach etcd-4 after its replacement has started.
        ("16s", r#"slow_link(a: etcd(5), b: etcd(4), latency: "20s")"#),
        ("23s", "member remove etcd-5"),
        ("25s", "member add etcd-5"),
        ("27s", "recover(etcd(5))"),
        ("80s", "get last --endpoints=etcd-5"),
    ];
    run_seeds(5, &steps, &expect_last_get(false));
}

#[test]
fn removed_leader_stops_and_leaderless_time_is_recorded() {
    let steps = [("20s", "member remove etcd-1"), ("80s", "get last")];
    for run in run_seeds(3, &steps, &expect_last_get(false)) {
        assert_eq!(stopped_members(&run), ["etcd-1"]);
        let metrics = &run.seen().expect("an observed run").metrics;
        let (since, span) = *metrics.leaderless.last().expect("a stretch without a leader");
        assert!(since.as_secs() == 20 && span > Span::millis(800), "{since} {span}");
    }
}

#[test]
fn follower_serves_reads_soon_after_its_link_heals() {
    for fault in ["loss: 0.6", "loss: 1.0", r#"latency: "2m""#, r#"jitter: "5m""#] {
        for duration in [r#", for: "55s""#, ""] {
            let slow = format!("slow_link(a: etcd(1), b: etcd(3), {fault}{duration})");
            let steps =
                [("20s", slow.as_str()), ("77s", "heal()"), ("80s", "get last --endpoints=etcd-3")];
            run_seeds(3, &steps, &expect_last_get(false));
        }
    }
}

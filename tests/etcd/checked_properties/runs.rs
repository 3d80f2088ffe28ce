//! End-to-end runs of etcd under load.

use std::sync::Arc;

use prova_kernel::SimTime;
use prova_runner::{ExpectationOutcome, Run, RunOptions, find_measure_by_name};
use prova_scenario::load::LoadOutcome;
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, Plan, load};

const ETCD_ONLY: &str = "control_planes: 0, etcd: 5, nodes: []";

const FAULTS: &str = r#"
    (at: "1s", do: etcd_load("34s", rate: 30)),
    (at: "4s", do: partition([leader(etcd)], [etcd(3), etcd(4), etcd(5)], for: "5s")),
    (at: "11s", do: crash(leader(etcd), for: "3s")),
    (at: "16s", do: pause(leader(etcd), for: "4s")),
    (at: "21s", do: slow_disk(etcd(2), "400ms", for: "3s")),
    (at: "23s", do: crash(etcd(2), for: "2s")),
"#;

fn load_scenario(cluster: &str, steps: &str, expect: &str) -> LoadOutcome<Plan> {
    let text = format!(
        r#"(title: "t", until: "36s", cluster: ({cluster}), steps: [{steps}], expect: [{expect}])"#
    );
    load(&["t.ron"], &Overrides::default(), &InMemorySources::new().with("t.ron", text))
}

fn run_to_end(loaded: LoadOutcome<Plan>, seed: u64) -> Run {
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let options = RunOptions { seed: Some(seed), observe: true };
    let mut run = Run::new(Arc::new(plan), options).expect("a checked plan is built");
    run.finish();
    run
}

#[test]
fn load_with_crashes_and_partitions_converges_without_violations() {
    let expect = r#"always(that: holds()),
        eventually(that: all([etcd(converged), etcd(serving)]), from: "25s", within: "8s"),
        never(that: etcd(converged), from: "11s", until: "14s")"#;
    let mut reached = Vec::new();
    for seed in 1..=3 {
        let run = run_to_end(load_scenario(ETCD_ONLY, FAULTS, expect), seed);
        assert!(run.report().passed(), "seed {seed}: {:?}", run.report());
        let stability = |from| run.leader_stability(SimTime::from_secs(from)).expect("checks");
        assert!(stability(0).elections >= 3 && stability(30).elections == 0, "seed {seed}");
        reached.extend(run.reached_situations().iter().map(|goal| goal.name()));
    }
    for name in ["deposed-leader", "watch-resumed", "txn-conflict", "stale-serializable-read"] {
        assert!(reached.contains(&name), "{name} is not among {reached:?}");
    }
}

#[test]
fn lagging_member_returns_consistent_reads_during_compaction() {
    let steps = r#"(at: "1s", do: slow_disk(etcd(2), "300ms")),
        (at: "2s", do: etcd_load("8s", rate: 100, mix: (put: 1, serializable_get: 8, compact: 1)))"#;
    let run = run_to_end(load_scenario("control_planes: 0, etcd: 3, nodes: []", steps, ""), 1);
    assert_eq!(run.broken_properties(), []);
}

#[test]
fn lease_reads_are_not_stale_after_leader_partition_and_follower_restarts() {
    let steps = r#"(at: "3s", do: etcdctl("move-leader etcd-1")),
        (at: "4s", do: etcd_load("3s", rate: 200, clients: 9, keys: 1, watchers: 0, mix: (put: 1, get: 2))),
        (at: "5s", do: partition([etcd(1)], [etcd(2), etcd(3), etcd(4), etcd(5)], for: "3s")),
        (at: "5s50ms", do: crash(etcd(2), for: "10ms")),
        (at: "5s50ms", do: crash(etcd(3), for: "10ms")),
        (at: "5s50ms", do: crash(etcd(4), for: "10ms"))"#;
    let cluster = format!(r#"{ETCD_ONLY}, settings: {{"raft.read_only": "lease"}}"#);
    for seed in 1..=3 {
        assert_eq!(
            run_to_end(load_scenario(&cluster, steps, ""), seed).broken_properties(),
            [],
            "{seed}"
        );
    }
}

#[test]
fn expectation_fails_at_the_time_of_a_double_vote() {
    let text = include_str!("../../../scenarios/bugs/vote-not-persisted.ron");
    let plan = load(&["t.ron"], &Overrides::default(), &InMemorySources::new().with("t.ron", text));
    let seed = plan.value.as_ref().expect("a plan").seed;
    let run = run_to_end(plan, seed);
    let at = run.broken_properties()[0].at;
    assert!(
        matches!(&run.report().outcomes[0], ExpectationOutcome::Broken(finding) if finding.at == at)
    );
}

#[test]
fn injected_bug_fails_the_run_unless_the_violation_is_expected() {
    let cluster = format!(r#"{ETCD_ONLY}, settings: {{"etcd.bug": "watch-skips-revision"}}"#);
    let run = |expect| {
        run_to_end(load_scenario(&cluster, r#"(at: "2s", do: etcd_load("15s"))"#, expect), 1)
    };
    let failed = run("");
    let report = failed.report();
    assert!(!report.passed() && !report.verdict.found_a_bug(), "{report:?}");
    let first = &failed.broken_properties()[0];
    assert_eq!((first.property.name(), first.excuse), ("watch-resumable", None));
    assert!(run(r#"eventually(that: not(holds("watch-resumable")))"#).report().passed());
    let outcome = run(r#"always(that: holds("watch-resumable"))"#).report().outcomes[0].clone();
    assert!(matches!(outcome, ExpectationOutcome::Broken(finding) if finding.at == first.at));
}

#[test]
fn load_is_deterministic_with_and_without_observers() {
    let plan = || load_scenario(ETCD_ONLY, r#"(at: "2s", do: etcd_load("5s"))"#, "");
    let digest = |seed| run_to_end(plan(), seed).report().digest;
    let options = RunOptions { seed: Some(1), observe: false };
    let mut quiet = Run::new(Arc::new(plan().value.expect("a plan")), options).expect("a run");
    assert_eq!(quiet.finish().digest, digest(1));
    assert_ne!(digest(1), digest(2));
}

#[test]
fn write_gap_measures_time_between_commits_across_keys() {
    let gap = |fault: &str| {
        let steps =
            format!(r#"(at: "3s", do: etcd_load("8s", watchers: 0, mix: (put: 1))), {fault}"#);
        find_measure_by_name("write-gap")
            .expect("a measure")
            .of(&run_to_end(load_scenario(ETCD_ONLY, &steps, ""), 1))[0]
    };
    assert!((1..200).contains(&gap("")), "{}", gap(""));
    assert!(gap(r#"(at: "6s", do: crash(leader(etcd)))"#) > 800);
}

#[test]
fn etcd_only_cluster_rejects_steps_that_need_kubernetes() {
    let codes = |cluster, step: &str, expect| -> Vec<&'static str> {
        let diagnostics =
            load_scenario(cluster, &format!(r#"(at: "6s", do: {step})"#), expect).diagnostics;
        diagnostics.iter().map(|diagnostic| diagnostic.code.code).collect()
    };
    let load = r#"etcd_load("1s")"#;
    assert_eq!(codes("control_planes: 0, etcd: 9, nodes: []", load, ""), [""; 0]);
    assert_eq!(codes("control_planes: 0, etcd: 10, nodes: []", load, ""), ["P0583"]);
    assert_eq!(codes("control_planes: 0", load, ""), ["P0418"]);
    assert_eq!(codes(ETCD_ONLY, r#"kubectl("get pods")"#, ""), ["P0580"]);
    assert_eq!(codes(ETCD_ONLY, "crash(apiserver(1))", ""), ["P0580"]);
    assert_eq!(codes(ETCD_ONLY, load, "always(that: leader(scheduler))"), ["P0581"]);
    assert_eq!(codes(ETCD_ONLY, load, r#"always(that: holds("linear"))"#), ["P0582"]);
    assert_eq!(codes(ETCD_ONLY, r#"etcd_load("1s", clients: 0)"#, ""), ["P0583"]);
    assert_eq!(codes(ETCD_ONLY, "clock_drift(target: etcd(1), faster: 0)", ""), ["P0509"]);
    assert_eq!(codes(ETCD_ONLY, "clock_drift(target: etcd(1), faster: 2)", ""), ["P0173"]);
}

//! Compares the benchmarks in `scenarios/raft` with the Raft paper and Ongaro's dissertation.

use std::collections::BTreeSet;
use std::sync::Arc;

use prova_runner::{
    Run, RunOptions, VerdictStatus, find_measure_by_name, summarize_distribution, sweep,
};
use prova_scenario::load::LoadOutcome;
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, Plan, load};

const LAN: &str = include_str!("../../scenarios/raft/randomized-timeouts.ron");
const WAN: &str = include_str!("../../scenarios/raft/wan-two-failed.ron");

fn load_scenario(text: &str, settings: &[&str]) -> LoadOutcome<Plan> {
    let settings = settings.iter().map(|setting| (*setting).to_owned()).collect();
    let overrides = Overrides { settings, ..Overrides::default() };
    load(&["t.ron"], &overrides, &InMemorySources::new().with("t.ron", text))
}

fn load_plan(text: &str, settings: &[&str]) -> Arc<Plan> {
    Arc::new(load_scenario(text, settings).value.expect("a scenario of ours loads"))
}

/// Returns one value per seed.
fn leaderless_times(text: &str, settings: &[&str], seeds: u64) -> Vec<u64> {
    let leaderless = find_measure_by_name("leaderless-time").expect("a measure");
    let results = sweep(&load_plan(text, settings), 1..=seeds, &[leaderless], &|_| {});
    let results = results.expect("a checked plan is built");
    assert_eq!(results.status(), VerdictStatus::Passed);
    assert!(results.samples.iter().all(|sample| sample.values[0].len() == 1));
    results.values(0)
}

fn assert_near(times: &[u64], published: [f64; 2]) {
    let stats = summarize_distribution(times).expect("some values");
    for (actual, expected) in [stats.median, stats.mean].into_iter().zip(published) {
        assert!((actual / expected - 1.0).abs() <= 0.1, "{stats:?} against {published:?}");
    }
}

#[test]
fn median_and_mean_are_within_10_percent_of_published_values() {
    assert_near(
        &leaderless_times(LAN, &["raft.election_timeout=150ms..300ms"], 100),
        [171.3, 180.6],
    );
    assert_near(
        &leaderless_times(LAN, &["raft.election_timeout=150ms..155ms"], 1_000),
        [287.3, 345.0],
    );
    assert_near(&leaderless_times(WAN, &[], 200), [469.0, 630.0]);
}

#[test]
fn election_takes_seconds_without_randomized_timeouts() {
    assert!(leaderless_times(LAN, &["raft.election_timeout=150ms..150ms"], 1)[0] > 10_000);
}

#[test]
fn candidate_with_a_stale_log_delays_the_election_with_etcd_timers() {
    let stats = summarize_distribution(&leaderless_times(LAN, &["raft.election_timer=etcd"], 40))
        .expect("some values");
    assert!(stats.mean > 250.0, "{stats:?}");
}

#[test]
fn elected_leader_has_log_at_least_as_up_to_date_as_a_majority() {
    for seed in 1..=10 {
        let options = RunOptions { seed: Some(seed), observe: true };
        let mut run = Run::new(load_plan(LAN, &[]), options).expect("a checked plan is built");
        let is_leaderless = |run: &Run| {
            run.seen().is_some_and(|observation| observation.metrics.leaderless_since.is_some())
        };
        while !is_leaderless(&run) {
            assert!(run.step(), "the leader crashes");
        }
        let logs: Vec<u64> =
            run.sim().world().etcd().map(|member| member.node().last().index).collect();
        let lengths = BTreeSet::from_iter(&logs);
        assert_eq!(lengths.len(), 4, "{logs:?}");
        assert!(run.finish().delivered < 2_000, "the members are frozen");
        let leader =
            run.seen().and_then(|observation| observation.metrics.raft_leader).expect("a leader");
        let log = logs[usize::try_from(leader).expect("a small number") - 1];
        assert!(lengths.iter().filter(|other| ***other < log).count() >= 2, "{leader}: {logs:?}");
    }
}

#[test]
fn invalid_election_timeout_and_lease_read_settings_are_rejected() {
    for range in ["300ms..150ms", "150ms", "150..300", "1ms..5ms", "1s..1m", "..", ""] {
        let setting = format!("raft.election_timeout={range}");
        assert!(load_scenario(LAN, &[&setting]).has_errors(), "{range}");
    }
    for setting in ["fsync-time=5ms..1ms", "fsync-time=3ms~50%", "raft.read_only=lease"] {
        assert!(load_scenario(LAN, &[setting]).has_errors(), "{setting}");
    }
}

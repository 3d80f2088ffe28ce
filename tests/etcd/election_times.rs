//! The benchmarks of `scenarios/raft`, held against the Raft paper and Ongaro's dissertation.

use std::collections::BTreeSet;
use std::sync::Arc;

use prova::lab::{Run, RunOptions, VerdictStatus, measure, quantiles, sweep};
use prova::scenario::load::Loaded;
use prova::scenario::source::InMemorySources;
use prova::scenario::{Overrides, Plan, load};

const LAN: &str = include_str!("../../scenarios/raft/randomized-timeouts.ron");
const WAN: &str = include_str!("../../scenarios/raft/wan-two-failed.ron");

fn loaded(text: &str, settings: &[&str]) -> Loaded<Plan> {
    let settings = settings.iter().map(|it| (*it).to_owned()).collect();
    let overrides = Overrides { settings, ..Overrides::default() };
    load(&["t.ron"], &overrides, &InMemorySources::new().with("t.ron", text))
}

fn plan(text: &str, settings: &[&str]) -> Arc<Plan> {
    Arc::new(loaded(text, settings).value.expect("a scenario of ours loads"))
}

/// The times without a leader; one per seed.
fn times(text: &str, settings: &[&str], seeds: u64) -> Vec<u64> {
    let leaderless = measure("leaderless-time").expect("a measure");
    let swept = sweep(&plan(text, settings), 1..=seeds, &[leaderless], &|_| {});
    let swept = swept.expect("a checked plan is built");
    assert_eq!(swept.status(), VerdictStatus::Passed);
    assert!(swept.samples.iter().all(|sample| sample.values[0].len() == 1));
    swept.values(0)
}

fn assert_near(times: &[u64], published: [f64; 2]) {
    let shape = quantiles(times).expect("some values");
    for (ours, theirs) in [shape.median, shape.mean].into_iter().zip(published) {
        assert!((ours / theirs - 1.0).abs() <= 0.1, "{shape:?} against {published:?}");
    }
}

#[test]
fn median_and_mean_are_within_a_tenth_of_the_published_ones() {
    assert_near(&times(LAN, &["raft.election_timeout=150ms..300ms"], 100), [171.3, 180.6]);
    assert_near(&times(LAN, &["raft.election_timeout=150ms..155ms"], 1_000), [287.3, 345.0]);
    assert_near(&times(WAN, &[], 200), [469.0, 630.0]);
}

#[test]
fn without_randomness_an_election_takes_seconds() {
    assert!(times(LAN, &["raft.election_timeout=150ms..150ms"], 1)[0] > 10_000);
}

#[test]
fn with_etcds_timer_a_candidate_with_a_short_log_delays_the_others() {
    let shape = quantiles(&times(LAN, &["raft.election_timer=etcd"], 40)).expect("some values");
    assert!(shape.mean > 250.0, "{shape:?}");
}

#[test]
fn a_trial_leaves_four_different_logs_and_one_of_the_two_longest_wins() {
    for seed in 1..=10 {
        let options = RunOptions { seed: Some(seed), observe: true };
        let mut run = Run::new(plan(LAN, &[]), options).expect("a checked plan is built");
        let is_leaderless =
            |run: &Run| run.seen().is_some_and(|seen| seen.metrics.leaderless_since.is_some());
        while !is_leaderless(&run) {
            assert!(run.step(), "the leader crashes");
        }
        let logs: Vec<u64> = run.sim().world().etcd().map(|it| it.node().last().index).collect();
        let lengths = BTreeSet::from_iter(&logs);
        assert_eq!(lengths.len(), 4, "{logs:?}");
        assert!(run.finish().delivered < 2_000, "the members are frozen");
        let leader = run.seen().and_then(|seen| seen.metrics.raft_leader).expect("a leader");
        let log = logs[usize::try_from(leader).expect("a small number") - 1];
        assert!(lengths.iter().filter(|other| ***other < log).count() >= 2, "{leader}: {logs:?}");
    }
}

#[test]
fn bad_ranges_and_lease_reads_are_refused() {
    for range in ["300ms..150ms", "150ms", "150..300", "1ms..5ms", "1s..1m", "..", ""] {
        let setting = format!("raft.election_timeout={range}");
        assert!(loaded(LAN, &[&setting]).has_errors(), "{range}");
    }
    for setting in ["fsync-time=5ms..1ms", "fsync-time=3ms~50%", "raft.read_only=lease"] {
        assert!(loaded(LAN, &[setting]).has_errors(), "{setting}");
    }
}

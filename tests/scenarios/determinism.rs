//! Same seed, same run: twice in a process, in two threads, from a clone half-way, with observers
//! and without, and against the digests pinned in `tests/digests.txt` (which the release build is
//! held against in `.ci/release`).
//!
//! `PROVA_REWRITE=1 cargo test --test scenarios determinism` writes the pinned digests anew; whoever does so
//! says in the commit why runs have changed.

#![expect(clippy::disallowed_methods, reason = "threads and the environment are the subject")]

use crate::common;
use crate::side_by_side;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use prova::kernel::SimTime;
use prova::lab::{Run, RunOptions};
use prova::scenario::Plan;

fn begin(plan: &Arc<Plan>, options: RunOptions) -> Run {
    Run::new(plan.clone(), options).expect("a checked plan is built")
}

fn digest(plan: &Arc<Plan>, options: RunOptions) -> String {
    begin(plan, options).finish().digest.to_string()
}

/// Another seed has drawn other network delays by then.
const EARLY: SimTime = SimTime::from_secs(10);

/// The digests of a run and of a clone that was taken half-way, and finished after it.
fn with_a_clone(plan: &Arc<Plan>) -> [String; 2] {
    let mut run = begin(plan, RunOptions::default());
    run.play_until(SimTime::from_nanos(plan.until.as_nanos() / 2));
    let clone = run.clone();
    [run, clone].map(|mut run| run.finish().digest.to_string())
}

fn early_digest(plan: &Arc<Plan>, seed: u64) -> String {
    let mut run = begin(plan, RunOptions { seed: Some(seed), observe: false });
    run.play_until(EARLY);
    run.sim().digest().to_string()
}

/// The later chapters of a story: more machines, played by the same actors as the first one. Once is
/// enough for them.
const LATER: [&str; 4] = ["-campaign", "-six", "-twenty", "-two"];

/// The scenarios of Raft alone, which are no part of the course's list.
const RAFT: [&str; 4] = [
    "raft/leader-removes-itself",
    "raft/randomized-timeouts",
    "raft/wan-one-failed",
    "raft/wan-two-failed",
];

/// Plays a scenario in every manner; the digest that all of them have.
fn digest_of_all(name: &str) -> String {
    let plan = common::plan(name);
    if LATER.iter().any(|ending| name.ends_with(ending)) {
        return digest(&plan, RunOptions::default());
    }
    let (shared, unseen) = (plan.clone(), RunOptions { observe: false, ..RunOptions::default() });
    let thread = std::thread::spawn(move || digest(&shared, unseen));
    let [first, cloned] = with_a_clone(&plan);
    assert_eq!(cloned, first, "{name}: from a clone half-way");
    let again = thread.join().expect("a run does not panic");
    assert_eq!(again, first, "{name}: at the same time in another thread, without observers");
    let [own, other] = [plan.seed, plan.seed + 1].map(|seed| early_digest(&plan, seed));
    assert_ne!(own, other, "{name}: another seed is another run");
    first
}

#[test]
fn every_scenario_is_the_same_run_every_time() {
    let mut names = common::scenario_names();
    names.extend(RAFT.map(String::from));
    let digests = side_by_side::each(&names, |name| digest_of_all(name));
    let found = names.into_iter().zip(digests).collect();
    compare_with_the_pinned(&found);
}

fn compare_with_the_pinned(found: &BTreeMap<String, String>) {
    let text: String = found.iter().map(|(name, digest)| format!("{name} {digest}\n")).collect();
    compare_with_file("tests/digests.txt", &text);
    // A package can embed only files inside its folder.
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let fingerprint = prova::course::learner_progress::fingerprint(&words);
    compare_with_file("src/dashboard/engine_fingerprint.txt", &format!("{fingerprint}\n"));
}

fn compare_with_file(path: &str, text: &str) {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    if std::env::var("PROVA_REWRITE").is_ok() {
        std::fs::write(&file, text).expect("the pinned digests can be written");
        return;
    }
    let pinned = std::fs::read_to_string(&file).unwrap_or_default();
    assert_eq!(text, pinned, "the runs have changed; see the header of this file");
}

#[test]
fn an_intervention_is_part_of_the_digest() {
    let plan = common::plan("first-pod");
    let mut run = begin(&plan, RunOptions::default());
    let mut other = run.clone();
    other.disturb();
    assert_ne!(run.finish().digest, other.finish().digest);
}

//! Tests that a seed always gives the same run: twice in a process, in two threads, from a mid-run clone,
//! with and without observers, and against the digests pinned in `tests/digests.txt` (which `.ci/release`
//! also checks for the release build).
//!
//! `.ci/rewrite-golden-files` regenerates the pinned digests. Explain in the
//! commit message why the runs changed.

#![expect(clippy::disallowed_methods, reason = "threads and the environment are the subject")]

use crate::{FINISHED_RUNS, FinishedRun, common, side_by_side};

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use prova_kernel::SimTime;
use prova_runner::{Run, RunOptions};
use prova_scenario::source::{InMemorySources, Sources as _};
use prova_scenario::{Overrides, Plan, load};

fn start_run(plan: &Arc<Plan>, options: RunOptions) -> Run {
    Run::new(plan.clone(), options).expect("a checked plan is built")
}

fn digest(plan: &Arc<Plan>, options: RunOptions) -> String {
    start_run(plan, options).finish().digest.to_string()
}

/// By this time, different seeds have produced different network delays.
const EARLY: SimTime = SimTime::from_secs(10);

/// Clones a run halfway through, finishes the original and then the clone, and returns both digests.
fn digests_with_clone(plan: &Arc<Plan>) -> [String; 2] {
    let mut run = start_run(plan, RunOptions::default());
    run.play_until(SimTime::from_nanos(plan.until.as_nanos() / 2));
    let clone = run.clone();
    [run, clone].map(|mut run| run.finish().digest.to_string())
}

fn early_digest(plan: &Arc<Plan>, seed: u64) -> String {
    let mut run = start_run(plan, RunOptions { seed: Some(seed), observe: false });
    run.play_until(EARLY);
    run.sim().digest().to_string()
}

/// Larger variants of other scenarios. They use the same actors, so one run is enough.
const RUN_ONCE_SUFFIXES: [&str; 4] = ["-campaign", "-six", "-twenty", "-two"];

/// The scenarios that the course does not list.
const UNLISTED: [&str; 5] = [
    "raft/leader-removes-itself",
    "raft/randomized-timeouts",
    "raft/wan-one-failed",
    "raft/wan-two-failed",
    "sessions/shell",
];

/// Repeats a run (again, from a clone, and in another thread without observers) and asserts that the trace
/// digests are equal.
fn assert_repeatable(FinishedRun { name, plan, report, .. }: &FinishedRun) {
    let (shared, unobserved) =
        (plan.clone(), RunOptions { observe: false, ..RunOptions::default() });
    let thread = std::thread::spawn(move || digest(&shared, unobserved));
    let [first, cloned] = digests_with_clone(plan);
    assert_eq!(first, report.digest.to_string(), "{name}: a second time");
    assert_eq!(cloned, first, "{name}: from a clone half-way");
    let in_thread = thread.join().expect("a run does not panic");
    assert_eq!(in_thread, first, "{name}: at the same time in another thread, without observers");
    let [original, other] = [plan.seed, plan.seed + 1].map(|seed| early_digest(plan, seed));
    assert_ne!(original, other, "{name}: another seed is another run");
}

#[test]
fn every_scenario_is_deterministic() {
    let unlisted = UNLISTED.map(FinishedRun::of);
    let sample = common::sampled_scenario_names();
    let is_variant = |name: &str| RUN_ONCE_SUFFIXES.iter().any(|ending| name.ends_with(ending));
    let listed =
        FINISHED_RUNS.iter().filter(|run| sample.contains(&run.name) && !is_variant(&run.name));
    let repeated: Vec<&FinishedRun> = listed.chain(&unlisted).collect();
    side_by_side::parallel_map(&repeated, |run| assert_repeatable(run));
    let all = FINISHED_RUNS.iter().chain(&unlisted);
    assert_matches_pinned(
        &all.map(|run| (run.name.clone(), run.report.digest.to_string())).collect(),
    );
}

/// The scenarios that got a manifest with a `preStop` hook in 0.13.0. Older sessions name the manifest without it.
const WITH_NEW_MANIFEST: [&str; 2] = ["fixed-address", "harmless-alone"];

fn run_with_former_manifest(name: &str) -> FinishedRun {
    let (file, manifest) =
        (format!("scenarios/{name}.ron"), "scenarios/manifests/shop/frontend.yaml");
    let read = |file: &str| common::RepositoryFiles.read(file).expect("a file of the repository");
    let sources = InMemorySources::new()
        .with(&file, read(&file).replace("frontend-prestop.yaml", "frontend.yaml"))
        .with(manifest, read(manifest));
    let plan = load(&[&file], &Overrides::default(), &sources).value.expect("a valid scenario");
    FinishedRun::of_plan(name, Arc::new(plan))
}

/// Each line of the file has a scenario, and a hash of the pods outside `kube-system` that existed at the end
/// of that scenario in release 0.3.0.
/// The line of `admission-webhook` is from 0.10.0, which corrected when a silent node is noticed.
#[test]
fn every_scenario_ends_with_the_pod_names_of_release_0_3_0() {
    let pinned = include_str!("../compatibility/0.3.0/pod-names.txt");
    let former = WITH_NEW_MANIFEST.map(run_with_former_manifest);
    let is_renamed = |line: &&str| {
        let (name, hash) = line.split_once(' ').expect("a name and a hash");
        let mut runs = former.iter().chain(FINISHED_RUNS.iter());
        let run = runs.find(|run| run.name == name).expect("a listed scenario");
        let pods = run.pods.iter().filter(|pod| pod.namespace != "kube-system");
        let mut names: Vec<&str> = pods.map(|pod| pod.name.as_str()).collect();
        names.sort_unstable();
        format!("{:016x}", prova_kernel::fnv::hash_64(&names.join(" "))) != hash
    };
    let renamed: Vec<&str> = pinned.lines().filter(is_renamed).collect();
    assert!(renamed.is_empty(), "see src/kubernetes/wire/additions.rs: {renamed:#?}");
}

fn assert_matches_pinned(actual: &BTreeMap<String, String>) {
    let text: String = actual.iter().map(|(name, digest)| format!("{name} {digest}\n")).collect();
    compare_with_file("tests/digests.txt", &text);
    // A package can embed only files inside its folder.
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let fingerprint = prova_course::learner_progress::fingerprint(&words);
    compare_with_file("src/ui/dashboard/engine_fingerprint.txt", &format!("{fingerprint}\n"));
}

pub(crate) fn compare_with_file(path: &str, text: &str) {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    let pinned = std::fs::read_to_string(&file).unwrap_or_default();
    // The program embeds some of these files, so writing an unchanged one would cause a rebuild.
    if pinned != text && std::env::var("PROVA_REWRITE").is_ok() {
        std::fs::write(&file, text).expect("the golden file can be written");
        return;
    }
    assert_eq!(text, pinned, "the runs have changed; see the header of this file");
}

#[test]
fn user_action_changes_the_digest() {
    let plan = common::load_builtin_plan("first-pod");
    let mut run = start_run(&plan, RunOptions::default());
    let mut other = run.clone();
    other.disturb();
    assert_ne!(run.finish().digest, other.finish().digest);
}

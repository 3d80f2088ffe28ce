//! Tests that every scenario loads without errors, meets its expectations and violates no invariant.

mod additions;
#[path = "../common/allocator.rs"]
mod allocator;
mod causes;
mod changed_responses;
#[path = "../common/mod.rs"]
mod common;
mod determinism;
mod dump_variants;
mod dumps;
mod empty_expectations;
mod explanations;
mod growth;
mod helm;
mod intervals;
mod judge;
mod language_faults;
mod language_predicates;
mod language_targets;
mod misspelt_expectations;
mod nonexistent_images;
mod power_cut;
mod rollout_losses;
mod route_reports;
mod rows;
#[path = "../side_by_side/mod.rs"]
mod side_by_side;
#[path = "../common/size.rs"]
pub mod size;
mod skip_inspection;
mod steps;
mod target_table;
mod test_size;
mod timeline;
mod verdict_tables;

use std::sync::{Arc, LazyLock};

use prova_api::{Kind, Object, ObjectKey};
use prova_runner::{ExpectationOutcome, Run, RunOptions, RunReport};
use prova_scenario::expect::ExpectationSpec as _;
use prova_scenario::{Overrides, Plan, load};

/// A scenario that has run to its end.
struct FinishedRun {
    name: String,
    plan: Arc<Plan>,
    report: RunReport,
    /// The pods at the end.
    pods: Vec<ObjectKey>,
}

impl FinishedRun {
    fn of(name: &str) -> FinishedRun {
        FinishedRun::of_plan(name, common::load_builtin_plan(name))
    }

    fn of_plan(name: &str, plan: Arc<Plan>) -> FinishedRun {
        let mut run =
            Run::new(plan.clone(), RunOptions::default()).expect("a checked plan is built");
        let report = run.finish();
        let pods = run.sim().world().stored(Kind::Pod).iter().map(Object::key).collect();
        FinishedRun { name: name.to_owned(), plan, report, pods }
    }
}

/// One finished run of every scenario, shared by the tests. All scenarios run even at the small test size.
static FINISHED_RUNS: LazyLock<Vec<FinishedRun>> = LazyLock::new(|| {
    side_by_side::parallel_map(&common::scenario_names(), |name| FinishedRun::of(name))
});

#[test]
fn every_scenario_meets_its_expectations() {
    let mut failures = Vec::new();
    let mut results = rows::ExpectationResults::new();
    for FinishedRun { name, plan, report, .. } in FINISHED_RUNS.iter() {
        for (expectation, outcome) in plan.expect.iter().zip(&report.outcomes) {
            let (operator, note) = (expectation.value.word(), expectation.value.note());
            results.insert((name.clone(), note.to_owned()), (operator, !outcome.is_broken()));
            if let ExpectationOutcome::Broken(finding) = outcome {
                failures
                    .push(format!("{name}: {operator} at {}: {}", finding.at, finding.observed));
            }
        }
        for violation in &report.violations {
            failures
                .push(format!("{name}: {} at {}: {}", violation.law, violation.at, violation.seen));
        }
        failures.extend(report.verdict.untested().map(|found| format!("{name}: {found:?}")));
        assert!(!plan.expect.is_empty(), "{name} expects nothing");
        assert!(!plan.notes.trim().is_empty(), "{name} has no notes");
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
    rows::assert_table_is_current(&results);
}

/// An example that holds only with its own seed shows luck, not the behavior that it describes.
#[test]
fn every_scenario_passes_with_other_seeds() {
    let mut names = common::sampled_scenario_names();
    // The requests that these lose depend on the timing of kube-proxy.
    names.extend(["fixed-address", "harmless-alone"].map(String::from));
    names.sort();
    names.dedup();

    let failures = side_by_side::parallel_map(&names, |name| {
        let plan = common::load_builtin_plan(name);
        let mut failures = Vec::new();
        for seed in plan.seed + 1..=plan.seed + size::cases(2, 20) {
            let options = RunOptions { seed: Some(seed), ..RunOptions::default() };
            let mut run = Run::new(plan.clone(), options).expect("a checked plan is built");
            run.skip_causes();
            let report = run.finish();
            if !report.passed() {
                failures
                    .push(format!("prova run {name} --seed {seed}: {:?}", report.verdict.status));
            }
        }
        failures
    });
    let failures = failures.concat();
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn every_scenario_loads_without_errors() {
    let names = common::scenario_names();
    let large = ["100-nodes", "1000-nodes", "5000-nodes", "5000-nodes-services"];
    let large = large.map(|name| format!("scale/{name}"));
    for name in names.iter().chain(&large) {
        let file = format!("scenarios/{name}.ron");
        let loaded = load(&[&file], &Overrides::default(), &common::RepositoryFiles);
        let codes: Vec<String> =
            loaded.diagnostics.iter().map(|diagnostic| format!("{:?}", diagnostic.code)).collect();
        assert!(loaded.value.is_some() && !loaded.has_errors(), "{file}: {codes:?}");
    }
}

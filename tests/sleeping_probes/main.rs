//! Tests that skipping ("sleeping") probes is transparent: a run writes the same objects at the same times as
//! one that executes every probe.

#[path = "../common/allocator.rs"]
mod allocator;
#[path = "../common/mod.rs"]
mod common;
mod random_scenario;
#[path = "../common/size.rs"]
pub mod size;

use std::sync::Arc;

use prova_api::{Event, Kind};
use prova_kernel::SimTime;
use prova_observe::ObjectChange;
use prova_observe::invalidation_journal::JournalEntry;
use prova_runner::{Run, RunOptions, RunReport};
use prova_scenario::source::{InMemorySources, ReadError};
use prova_scenario::{Overrides, Plan, load};

struct RunResult {
    run: Run,
    writes: Vec<(SimTime, ObjectChange)>,
    report: RunReport,
}

fn run_plan(plan: &Arc<Plan>, is_awake: bool) -> RunResult {
    let mut run = Run::new(plan.clone(), RunOptions::default()).expect("a checked plan is built");
    if is_awake {
        run.disable_probe_skipping();
    }
    let mut writes = Vec::new();
    let mut position = run.seen().expect("it is observed").journal().position();
    while run.step() {
        let journal = run.seen().expect("it is observed").journal();
        // Restoring a snapshot does not record the individual entries in the journal.
        for entry in journal.since(position).unwrap_or_default() {
            if let JournalEntry::Object(change) = entry {
                writes.push((run.now(), change.clone()));
            }
        }
        position = journal.position();
    }
    let report = run.finish();
    RunResult { run, writes, report }
}

/// Each fact's time, with the times of its causes.
fn causes(run: &Run) -> Vec<(SimTime, Vec<SimTime>)> {
    let facts = &run.seen().expect("it is observed").facts;
    let times = |id| facts.causes(id).filter_map(|cause| Some(facts.get(cause)?.at)).collect();
    facts.iter().map(|(id, fact)| (fact.at, times(id))).collect()
}

/// Runs a plan with and without sleeping probes, and fails at the first difference.
fn run_and_compare(plan: &Arc<Plan>, name: &str) -> [RunResult; 2] {
    let [asleep, awake] = [false, true].map(|is_awake| run_plan(plan, is_awake));
    let describe = |(at, change): &(SimTime, ObjectChange)| {
        let json = change.new.as_ref().map(|new| new.to_json().to_string());
        format!("{at:?} {:?} {:?} {json:?}", change.kind, change.key)
    };
    for (left, right) in asleep.writes.iter().zip(&awake.writes) {
        let is_same = left.0 == right.0
            && (left.1.revision, &left.1.key, &left.1.new)
                == (right.1.revision, &right.1.key, &right.1.new);
        assert!(is_same, "{name}\nasleep: {}\nawake: {}", describe(left), describe(right));
    }
    assert_eq!(asleep.writes.len(), awake.writes.len(), "{name}");
    assert_eq!(asleep.report.outcomes, awake.report.outcomes, "{name}");
    assert_eq!(asleep.report.verdict, awake.report.verdict, "{name}");
    [asleep, awake]
}

fn load_plan(text: &str) -> Arc<Plan> {
    let source = |_: &str| Ok::<_, ReadError>(text.to_owned());
    let loaded = load(&["random.ron"], &Overrides::default(), &source);
    Arc::new(loaded.value.unwrap_or_else(|| panic!("{text}\n{:?}", loaded.diagnostics)))
}

fn count_failed_probes(result: &RunResult) -> usize {
    let events = result.writes.iter().filter(|(_, change)| change.kind == Kind::Event);
    let events = events.filter_map(|(_, change)| change.new.as_ref()?.as_kind::<Event>());
    events.filter(|event| event.reason == "Unhealthy").count()
}

#[test]
fn skipping_probes_reduces_events_without_changing_writes_in_random_runs() {
    let (first, runs) = (size::seed(), size::cases(4, 8));
    let (mut with_sleep, mut without, mut failures) = (0, 0, 0);
    for seed in first..first + runs {
        let text = random_scenario::generate(seed);
        let [asleep, awake] = run_and_compare(&load_plan(&text), &text);
        with_sleep += asleep.report.delivered;
        without += awake.report.delivered;
        failures += count_failed_probes(&asleep) as u64;
    }
    println!("{with_sleep} events in place of {without}; {failures} failed probes");
    assert!(with_sleep + 500 * runs < without, "{with_sleep} events in place of {without}");
    assert!(failures > 10 * runs, "only {failures} probes failed");
}

#[test]
fn skipping_probes_does_not_change_writes_in_built_in_scenarios() {
    for name in common::sampled_scenario_names() {
        let all = run_and_compare(&common::load_builtin_plan(&name), &name);
        // Causes can differ in random runs, because a fault that occurs during a skipped probe call is
        // recorded as the cause of that call.
        let [left, right] = all.map(|result| causes(&result.run));
        assert_eq!(left.iter().zip(&right).find(|(left, right)| left != right), None, "{name}");
        assert_eq!(left.len(), right.len(), "{name}");
    }
}

/// A scenario that injects faults into pods loaded from a cluster dump. Their probes are skipped from the
/// start of the run.
const FROM_DUMP: &str = r#"(
    title: "dump", until: "5m", cluster: (from: "shop.yaml"),
    steps: [
        (at: "30s", do: container_crash(of: "deployment/magaza/vitrin")),
        (at: "70s", do: hang(of: "deployment/magaza/vitrin", pods: 1, for: "40s")),
        (at: "130s", do: pause(target: kubelet("dugum-1"), for: "12s")),
        (at: "150s", do: pause(target: runtime("dugum-2"), for: "12s")),
        (at: "170s", do: crash(target: node("dugum-3"), for: "20s")),
        (at: "240s", do: hang(of: "deployment/magaza/vitrin", for: "40s")),
    ],
)"#;

#[test]
fn skipping_probes_does_not_change_writes_for_an_imported_dump() {
    let texts = InMemorySources::new()
        .with("dump.ron", FROM_DUMP)
        .with("shop.yaml", include_str!("../../scenarios/dumps/shop.yaml"));
    let loaded = load(&["dump.ron"], &Overrides::default(), &texts);
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let [asleep, awake] = run_and_compare(&Arc::new(plan), FROM_DUMP);
    assert!(asleep.report.delivered < awake.report.delivered);
    assert!(count_failed_probes(&asleep) > 0);
}

#[test]
fn successful_probes_schedule_no_simulation_events() {
    let plan = load_plan(&random_scenario::steady_scenario());
    let [asleep, awake] = [false, true].map(|is_awake| {
        let mut run =
            Run::new(plan.clone(), RunOptions::default()).expect("a checked plan is built");
        if is_awake {
            run.disable_probe_skipping();
        }
        run.play_until(SimTime::from_secs(60));
        let before = run.sim().delivered();
        run.finish().delivered - before
    });
    // Eight probes run per second for one minute, and each produces three events: a timer, a request and a
    // response.
    assert_eq!(awake - asleep, 8 * 60 * 3);
}

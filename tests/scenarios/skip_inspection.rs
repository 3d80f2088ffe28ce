//! Tests that a run without inspection data has the same facts and verdict as a full run.

use prova_observe::{FactKind, format_trace_lines};
use prova_runner::{Run, RunOptions};
use prova_wire::Note;

use crate::{FINISHED_RUNS, common, side_by_side};

/// The digest, the verdict, and every fact with its causes.
fn trace_and_report(run: &mut Run) -> Vec<String> {
    let report = run.finish();
    let observation = run.seen().expect("the run is observed");
    let facts = observation
        .facts
        .iter()
        .flat_map(|(id, _)| format_trace_lines(&observation.facts, id, &observation.directory));
    facts.chain([format!("{report:?}")]).collect()
}

/// The numbers of object changes, proxy rule updates and causal links.
fn recorded_counts(run: &Run) -> [usize; 3] {
    let facts = &run.seen().expect("the run is observed").facts;
    let kinds = || facts.iter().map(|(_, fact)| &fact.what);
    [
        kinds().filter(|kind| matches!(kind, FactKind::Changed(_))).count(),
        kinds().filter(|kind| matches!(kind, FactKind::Noted(Note::Rules { .. }))).count(),
        facts.iter().flat_map(|(id, _)| facts.causes(id)).count(),
    ]
}

#[test]
fn every_scenario_has_the_same_report_without_causes() {
    side_by_side::parallel_map(&FINISHED_RUNS, |full| {
        let mut run = Run::new(full.plan.clone(), RunOptions::default()).expect("a checked plan");
        run.skip_causes();
        assert_eq!(format!("{:?}", run.finish()), format!("{:?}", full.report), "{}", full.name);
    });
}

#[test]
fn scenario_without_steps_has_the_same_report_in_a_quiet_run() {
    let runs: Vec<_> = FINISHED_RUNS.iter().filter(|full| full.plan.steps.is_empty()).collect();
    assert!(!runs.is_empty());
    for full in runs {
        let mut run = Run::new(full.plan.clone(), RunOptions::default()).expect("a checked plan");
        run.record_only_for_diagnosis();
        assert_eq!(format!("{:?}", run.finish()), format!("{:?}", full.report), "{}", full.name);
    }
}

#[test]
fn run_without_causes_keeps_its_verdict_and_records_no_rule_update_per_node() {
    for name in ["node-failure", "graceful-shutdown", "admission-webhook"] {
        let mut full = Run::new(common::load_builtin_plan(name), RunOptions::default())
            .expect("a checked plan");
        let mut short = full.clone();
        short.skip_causes();
        assert_eq!(format!("{:?}", short.finish()), format!("{:?}", full.finish()), "{name}");
        let [changes, rules, causes] = recorded_counts(&full);
        assert!(rules > 0 && causes > 0, "{name}");
        assert_eq!(recorded_counts(&short), [changes, 0, 0], "{name}");
    }
}

#[test]
fn disabling_inspection_data_does_not_change_the_trace_or_verdict() {
    let plain = ["first-pod", "admission-webhook", "refused-pods", "preemption", "who-deleted"];
    let with_traffic = ["graceful-shutdown", "network-policy"];
    for name in plain.into_iter().chain(with_traffic) {
        let mut full = Run::new(common::load_builtin_plan(name), RunOptions::default())
            .expect("a checked plan");
        let mut short = full.clone();
        short.skip_inspection();
        assert_eq!(trace_and_report(&mut short), trace_and_report(&mut full), "{name}");
        let calls =
            |run: &Run| run.seen().map_or(0, |observation| observation.message_log.calls().count());
        assert!(calls(&full) > 0 && calls(&short) == 0, "{name}");
    }
}

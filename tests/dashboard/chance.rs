//! Tests that a step without importance is never named as a cause, although it changes the random latencies.

use prova_kernel::{SimTime, Span};
use prova_narration::explanation::{Problem, find_causes};
use prova_ui_texts::Lang;

use crate::interventions::Intervened;
use crate::size;

const UNUSED: &str = "kubectl create configmap unused";
const ROLLOUT: &str = "kubectl rollout restart deployment frontend";

/// Runs to the end, and returns the lines about the causes of the failed verdict and of the lost requests.
fn cause_lines(intervened: &Intervened) -> String {
    let mut run = intervened.run().clone();
    run.play_until(run.plan().until);
    let mut problems = Problem::of_verdict(&run, &run.report());
    problems.extend(Problem::of_losses(&run, None));
    find_causes(&run, problems.clone()).lines(&problems, true, &run, Lang::En).join("\n")
}

#[test]
fn unused_config_map_is_never_a_cause() {
    for case in 0..size::cases(1, 60) {
        let mut intervened = Intervened::generate(case);
        intervened.go_to(intervened.run().now() + Span::secs(1));
        intervened.enter(UNUSED);
        // A rollout loses a few requests, and their number depends on every earlier step.
        intervened.go_to(intervened.run().now() + Span::secs(5));
        intervened.enter(ROLLOUT);
        let lines = cause_lines(&intervened);
        assert!(!lines.contains("configmap"), "{}\n{lines}", intervened.description);
    }
}

#[test]
fn order_that_a_rollout_loses_is_caused_by_the_rollout_alone() {
    let mut intervened = Intervened::open("leader-election");
    intervened.go_to(SimTime::from_secs(95));
    intervened.enter(ROLLOUT);
    let lines = cause_lines(&intervened);
    assert!(lines.contains("cause: at 95") && !lines.contains("etcd"), "{lines}");
}

#[test]
fn rollout_that_waits_for_a_scheduler_is_still_the_cause_of_its_loss() {
    let mut intervened = Intervened::open("leader-election");
    intervened.go_to(SimTime::from_secs(45));
    intervened.enter(UNUSED);
    intervened.go_to(SimTime::from_secs(97));
    intervened.enter(ROLLOUT);
    let lines = cause_lines(&intervened);
    assert!(lines.contains("cause: at 97"), "{lines}");
}

//! A run that keeps nothing for inspection tells the same story as one that does.

use prova::lab::{Run, RunOptions};
use prova::observe::trace_lines;

use crate::common;

/// The digest, the verdict, and every fact with its causes.
fn story(run: &mut Run) -> Vec<String> {
    let report = run.finish();
    let seen = run.seen().expect("the run is observed");
    let facts = seen.facts.iter().flat_map(|(id, _)| trace_lines(&seen.facts, id, &seen.directory));
    facts.chain([format!("{report:?}")]).collect()
}

#[test]
fn skipping_inspection_changes_no_fact_and_no_verdict() {
    let plain = ["first-pod", "admission-webhook", "refused-pods", "preemption", "who-deleted"];
    let with_traffic = ["graceful-shutdown", "network-policy"];
    for name in plain.into_iter().chain(with_traffic) {
        let mut full = Run::new(common::plan(name), RunOptions::default()).expect("a checked plan");
        let mut short = full.clone();
        short.skip_inspection();
        assert_eq!(story(&mut short), story(&mut full), "{name}");
        let calls = |run: &Run| run.seen().map_or(0, |seen| seen.tape.calls().count());
        assert!(calls(&full) > 0 && calls(&short) == 0, "{name}");
    }
}

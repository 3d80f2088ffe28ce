//! The history of a long run does not grow with the pods that are gone.

use std::sync::Arc;

use prova::api::Kind;
use prova::kernel::{SimTime, Span};
use prova::lab::{Options, Run};
use prova::scenario::source::Texts;
use prova::scenario::{Overrides, load};

/// Ten pods come and go every minute.
const CHURN: &str = r##"(title: "churn", until: "66m",
cluster: (nodes: [(name: "n", count: 1)], images: {"task": (start: "300ms", runs_for: "1s")}),
apply: [inline(r#"
apiVersion: batch/v1
kind: CronJob
metadata: {name: tick}
spec:
  schedule: "* * * * *"
  jobTemplate:
    spec:
      completions: 10
      parallelism: 10
      template: {spec: {restartPolicy: Never, containers: [{name: c, image: "task:v1"}]}}
"#)])"##;

/// Plays as `prova run` does. Returns how many pods were deleted, and how many facts are kept.
fn play_until(run: &mut Run, minute: u64) -> (u64, usize) {
    while run.now() < SimTime::from_secs(minute * 60) {
        run.play_until(run.now() + Span::mins(1));
        run.forget_facts();
    }
    let seen = run.seen().expect("the run is observed");
    (seen.metrics.deleted.get(&Kind::Pod).copied().unwrap_or(0), seen.facts.iter().count())
}

#[test]
fn a_long_run_keeps_no_facts_about_deleted_pods_and_ends_as_one_that_does() {
    let loaded = load(&["s.ron"], &Overrides::default(), &Texts::new().with("s.ron", CHURN));
    let plan = Arc::new(loaded.value.expect("a valid scenario"));
    let mut run = Run::new(plan, Options::default()).expect("a checked plan is built");
    play_until(&mut run, 59);
    let mut keeping = run.clone();
    // By then the pods and Jobs from before the first hour ended are gone.
    let (deleted, kept) = play_until(&mut run, 64);
    assert_eq!(play_until(&mut run, 65), (deleted + 10, kept));
    let (short, full) = (run.finish(), keeping.finish());
    assert!(full.passed() && short.passed() && !run.lacks_facts());
    assert_eq!(short.digest, full.digest);
    let facts = |run: &Run| run.seen().map(|seen| seen.facts.len());
    assert_eq!(facts(&run), facts(&keeping));
}

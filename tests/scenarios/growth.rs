//! The history of a long run does not grow with the pods that are gone.

use std::sync::Arc;

use prova::api::Kind;
use prova::kernel::{SimTime, Span};
use prova::lab::{Run, RunOptions};
use prova::observe::trace_lines;
use prova::scenario::source::InMemorySources;
use prova::scenario::{Overrides, load};

/// Ten pods come and go every minute; `@volumes` and `@expect` are filled in.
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
      template:
        spec: {restartPolicy: Never, containers: [{name: c, image: "task:v1"}], volumes: [@volumes]}
"#)], expect: [@expect])"##;

/// A volume for which each pod gets a claim and a PersistentVolume of its own.
const EPHEMERAL: &str = "{name: v, ephemeral: {volumeClaimTemplate: {spec: \
    {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}";

fn churn(volumes: &str, expect: &str) -> Run {
    let text = CHURN.replace("@volumes", volumes).replace("@expect", expect);
    let loaded =
        load(&["s.ron"], &Overrides::default(), &InMemorySources::new().with("s.ron", &*text));
    let plan = Arc::new(loaded.value.expect("a valid scenario"));
    Run::new(plan, RunOptions::default()).expect("a checked plan is built")
}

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
    let mut run = churn(EPHEMERAL, "");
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

#[test]
fn a_long_run_that_fails_is_played_again_to_the_report_of_one_that_forgot_nothing() {
    let mut run = churn("", r#"never(that: exists("cronjob/tick"), from: "65m")"#);
    let mut again = run.clone();
    play_until(&mut run, 59);
    let mut keeping = run.clone();
    play_until(&mut run, 66);
    assert!(run.lacks_facts());
    again.skip_inspection();
    let (second, full) = (again.finish(), keeping.finish());
    assert!(!full.passed() && !again.lacks_facts());
    assert_eq!(format!("{second:?}"), format!("{full:?}"));
    assert_eq!(run.report().digest, full.digest);
    let last_causes = |run: &Run| {
        let seen = run.seen().expect("the run is observed");
        let last = seen.facts.iter().skip(seen.facts.len() - 50);
        last.flat_map(|(id, _)| trace_lines(&seen.facts, id, &seen.directory)).collect::<Vec<_>>()
    };
    assert_eq!(last_causes(&again), last_causes(&keeping));
}

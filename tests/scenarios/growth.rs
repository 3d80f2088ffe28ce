//! Tests that the history of a long run does not grow with deleted pods.

use std::sync::Arc;

use prova_api::Kind;
use prova_kernel::{SimTime, Span};
use prova_observe::format_trace_lines;
use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};

/// Creates and deletes ten pods a minute. `@volumes` and `@expect` are placeholders.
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

fn start_churn_run(volumes: &str, expect: &str) -> Run {
    start_run(&CHURN.replace("@volumes", volumes).replace("@expect", expect))
}

fn start_run(text: &str) -> Run {
    let loaded =
        load(&["s.ron"], &Overrides::default(), &InMemorySources::new().with("s.ron", text));
    let plan = Arc::new(loaded.value.expect("a valid scenario"));
    Run::new(plan, RunOptions::default()).expect("a checked plan is built")
}

/// Runs as `prova run` does. Returns the numbers of deleted pods and retained facts.
fn run_until(run: &mut Run, minute: u64) -> (u64, usize) {
    while run.now() < SimTime::from_secs(minute * 60) {
        run.play_until(run.now() + Span::mins(1));
        run.prune_facts();
    }
    let observation = run.seen().expect("the run is observed");
    (
        observation.metrics.deleted.get(&Kind::Pod).copied().unwrap_or(0),
        observation.facts.iter().count(),
    )
}

#[test]
fn pruning_deleted_pod_history_preserves_verdict_and_digest() {
    let mut run = start_churn_run(EPHEMERAL, "");
    run_until(&mut run, 59);
    let mut unpruned = run.clone();
    // By then the pods and Jobs from the first hour have been deleted.
    let (deleted, retained) = run_until(&mut run, 64);
    assert_eq!(run_until(&mut run, 65), (deleted + 10, retained));
    let (short, full) = (run.finish(), unpruned.finish());
    assert!(full.passed() && short.passed() && !run.needs_pruned_facts());
    assert_eq!(short.digest, full.digest);
    let facts = |run: &Run| run.seen().map(|observation| observation.facts.len());
    assert_eq!(facts(&run), facts(&unpruned));
}

#[test]
fn replaying_failed_run_restores_pruned_history_in_report() {
    let mut run = start_churn_run("", r#"never(that: exists("cronjob/tick"), from: "65m")"#);
    let mut replay = run.clone();
    run_until(&mut run, 59);
    let mut unpruned = run.clone();
    run_until(&mut run, 66);
    assert!(run.needs_pruned_facts());
    replay.skip_inspection();
    let (second, full) = (replay.finish(), unpruned.finish());
    assert!(!full.passed() && !replay.needs_pruned_facts());
    assert_eq!(format!("{second:?}"), format!("{full:?}"));
    assert_eq!(run.report().digest, full.digest);
    let last_causes = |run: &Run| {
        let observation = run.seen().expect("the run is observed");
        let last = observation.facts.iter().skip(observation.facts.len() - 50);
        last.flat_map(|(id, _)| format_trace_lines(&observation.facts, id, &observation.directory))
            .collect::<Vec<_>>()
    };
    assert_eq!(last_causes(&replay), last_causes(&unpruned));
}

#[test]
fn pruning_preserves_the_findings_about_data_and_configuration() {
    let steps = r##"steps: [(at: "61m", do: apply(inline(r#"
{kind: PersistentVolumeClaim, apiVersion: v1, metadata: {name: db}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
{kind: ConfigMap, apiVersion: v1, metadata: {name: db}, data: {POSTGRES_PASSWORD: a}}
---
{kind: Deployment, apiVersion: apps/v1, metadata: {name: db}, spec: {selector: {matchLabels: {app: db}},
 template: {metadata: {labels: {app: db}}, spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: db}}],
  containers: [{name: c, image: "postgres:16", envFrom: [{configMapRef: {name: db}}],
   volumeMounts: [{name: v, mountPath: /var/lib/postgresql/data}]}]}}}}
"#))),
(at: "62m30s", do: write(of: "deployment/db", path: "/tmp/note", text: "a")),
(at: "63m30s", do: restart("deployment/db")),
(at: "64m30s", do: kubectl(r#"patch cm db -p '{"data":{"A":"b"}}'"#))]"##;
    let mut run = start_run(&CHURN.replace("@volumes", "").replace("expect: [@expect]", steps));
    run_until(&mut run, 59);
    let full = run.clone().finish().verdict;
    run_until(&mut run, 66);
    assert!(run.seen().is_some_and(|observation| observation.facts.is_incomplete()));
    let codes: Vec<_> = full.untested().map(|found| found.code).collect();
    assert_eq!(codes, ["data-lost", "data-shared"]);
    assert!(format!("{:?}", full.assumptions).contains("UnloadedConfigsWork"));
    assert_eq!(run.finish().verdict, full);
}

#[test]
fn pruning_keeps_the_targets_of_steps_and_invents_none() {
    let steps = r#"steps: [
(at: "61m", do: image_pull_failure(image: "task", for: "20s")),
(at: "61m30s", do: kubectl("create job once --image=task:v1")),
(at: "62m30s", do: kubectl("delete job once --wait=false")),
(at: "63m40s", do: image_pull_failure(image: "task", for: "1s")),
(at: "64m30s", do: kubectl("wait --for=delete pod -l job-name=once")),
(at: "64m40s", do: kubectl("wait --for=delete pod -l job-name=never"))]"#;
    let mut run = start_run(&CHURN.replace("@volumes", "").replace("expect: [@expect]", steps));
    run_until(&mut run, 59);
    let full = run.clone().finish().verdict;
    run_until(&mut run, 66);
    assert!(run.seen().is_some_and(|observation| observation.facts.is_incomplete()));
    assert_eq!(full.untested().count(), 2, "{full:?}");
    assert_eq!(run.finish().verdict, full);
}

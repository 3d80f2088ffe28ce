//! Tests that `kubectl` steps have the same effects and verdicts as the equivalent native steps.

use prova_api::{Kind, ObjectKey};
use prova_runner::{Run, RunOptions, Verdict, VerdictCause, VerdictStatus};
use serde_json::Value;

use crate::session::load_plan;

const MANIFESTS: &str = r#"
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: main, image: "nginx:1"}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}
"#;

/// Runs one step every 3 s, starting at 20 s.
fn run_steps(steps: &[String], expect: &str) -> (Run, Verdict) {
    let timed = |(number, step)| format!("(at: \"{}s\", do: {step}),", 20 + 3 * number);
    let steps: String = steps.iter().enumerate().map(timed).collect();
    let text = format!(
        "(title: \"t\", until: \"60s\", cluster: (nodes: [(name: \"n\", count: 2)]),
          apply: [inline(r#\"{MANIFESTS}\"#)], steps: [{steps}], expect: [{expect}])"
    );
    let mut run = Run::new(load_plan(&text), RunOptions::default()).expect("a cluster");
    let verdict = run.finish().verdict;
    (run, Verdict::clone(&verdict))
}

fn format_kubectl_step(line: &str) -> String {
    format!("kubectl({line:?})")
}

fn spec(run: &Run, kind: Kind, (namespace, name): (&str, &str)) -> Value {
    let model = &run.seen().expect("an observed run").model;
    model.get(kind, &ObjectKey::new(namespace, name)).expect("the object").to_json()["spec"].take()
}

#[test]
fn step_and_equivalent_kubectl_command_produce_the_same_objects() {
    let pairs = [
        (r#"scale("deployment/web", 3)"#, "scale deployment web --replicas=3"),
        (r#"set_image("deployment/web", "nginx:2")"#, "set image deployment/web main=nginx:2"),
        (r#"set_image("deployment/web", "nginx:3")"#, "set image deployment/web main=nginx:3"),
        (r#"rollback("deployment/web")"#, "rollout undo deployment/web"),
        (r#"restart("deployment/web")"#, "rollout restart deployment/web"),
        (r#"pause_rollout("deployment/web")"#, "rollout pause deployment/web"),
        (r#"taint("n1", "gpu", effect: NoSchedule)"#, "taint node n1 gpu:NoSchedule"),
        (r#"cordon("n1")"#, "cordon n1"),
    ];
    let (by_step, _) = run_steps(&pairs.map(|(step, _)| step.to_owned()), "");
    let (by_line, _) = run_steps(&pairs.map(|(_, line)| format_kubectl_step(line)), "");
    let web = spec(&by_step, Kind::Deployment, ("default", "web"));
    assert_eq!(web["template"]["spec"]["containers"][0]["image"], "nginx:2");
    assert_eq!((&web["replicas"], &web["paused"]), (&3.into(), &true.into()));
    assert_eq!(web, spec(&by_line, Kind::Deployment, ("default", "web")));
    let node = spec(&by_step, Kind::Node, ("", "n1"));
    assert_eq!(node["taints"].as_array().map(Vec::len), Some(2), "{node}");
    let other = spec(&by_line, Kind::Node, ("", "n1"));
    assert_eq!((&node["taints"][0], &node["unschedulable"]), (&other["taints"][0], &true.into()));
    assert_eq!(other["unschedulable"], true);
}

#[test]
fn drain_blocked_by_a_pdb_fails_as_a_step_and_through_kubectl() {
    let cordon = r#"cordon("n2")"#.to_owned();
    for drain in
        [r#"drain("n1")"#.to_owned(), format_kubectl_step("drain --ignore-daemonsets node/n1")]
    {
        let (_, verdict) = run_steps(&[cordon.clone(), drain.clone()], "");
        let is_drain = |cause: &VerdictCause| matches!(cause, VerdictCause::Drain(blocked) if blocked.node == "n1");
        assert_eq!(verdict.status, VerdictStatus::Failed, "{drain}");
        assert!(
            verdict.reasons.iter().any(|reason| is_drain(&reason.cause)),
            "{drain}: {verdict:?}"
        );
    }
}

#[test]
fn expectation_on_an_object_that_never_existed_is_inconclusive() {
    let steps = [
        format_kubectl_step("create deployment api --image=nginx"),
        format_kubectl_step("delete deployment api"),
    ];
    let (_, verdict) = run_steps(&steps, r#"never(that: ready("deployment/nginx", 1))"#);
    let missing = VerdictCause::NeverExisted(Kind::Deployment, ObjectKey::new("default", "nginx"));
    assert_eq!(verdict.status, VerdictStatus::Inconclusive);
    assert!(verdict.reasons.iter().any(|reason| reason.cause == missing), "{verdict:?}");
    let (_, verdict) = run_steps(&steps, r#"never(that: ready("deployment/api", 2))"#);
    assert_eq!(verdict.status, VerdictStatus::Passed, "it existed for a while: {verdict:?}");
}

#[test]
fn expectation_that_object_never_exists_passes_when_create_is_forbidden() {
    let steps = [format_kubectl_step("create configmap settings --as=nobody")];
    let (_, verdict) = run_steps(&steps, r#"never(that: exists("configmap/settings"))"#);
    assert_eq!(verdict.status, VerdictStatus::Passed, "{verdict:?}");
}

//! Tests that the diagnosis of a failed expectation begins at whoever last wrote the value that it read.

use prova_narration::explanation::explain_failure;
use prova_ui_texts::Lang;

use super::{deployment, run_until};

pub(super) const AUTOSCALER: &str = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: \
    {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 1, maxReplicas: 3, metrics: \
    [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]}}";
pub(super) const BUSY: &str =
    "image: busybox, resources: {requests: {cpu: 200m}}, command: [sh, -c, 'yes > /dev/null']";

/// The lines of the diagnosis of a run that fails.
fn diagnosis(documents: &[&str], fields: &str) -> Vec<String> {
    let manifests: String = documents.iter().map(|one| format!("inline(r#\"{one}\"#),")).collect();
    let scenario = format!(r#"(title: "t", until: "3m", apply: [{manifests}], {fields})"#);
    let run = run_until(&scenario, &[], 180);
    assert!(run.report().outcomes.iter().any(|outcome| outcome.is_broken()), "{fields}");
    let explanation = explain_failure(&run, &run.report(), Lang::En).unwrap_or_default();
    explanation.findings().iter().map(|(_, finding)| finding.text.clone()).collect()
}

#[test]
fn autoscaler_that_added_pods_is_named_first() {
    for predicate in [
        r#"field("hpa/web", "status.desiredReplicas", at_least: 2)"#,
        r#"field("deployment/web", "spec.replicas", at_least: 2)"#,
        r#"ready("deployment/web", 2)"#,
    ] {
        let fields = format!(r#"expect: [never(that: {predicate}, from: "10s")]"#);
        let lines = diagnosis(&[&deployment(BUSY, ""), AUTOSCALER], &fields);
        assert!(lines[0].contains("scaled deployment/web from 1 to"), "{predicate}: {lines:#?}");
        assert!(lines[1].contains("ceil("), "{predicate}: {lines:#?}");
    }
}

#[test]
fn autoscaler_is_named_although_it_is_deleted_later() {
    let fields = r#"steps: [(at: "90s", do: delete("hpa/web"))],
        expect: [never(that: field("deployment/web", "spec.replicas", at_least: 2), from: "10s")]"#;
    let lines = diagnosis(&[&deployment(BUSY, ""), AUTOSCALER], fields);
    assert!(lines[0].contains("scaled deployment/web from 1 to"), "{lines:#?}");
}

#[test]
fn step_that_wrote_the_value_is_named_before_other_problems() {
    let image = "spec.template.spec.containers[0].image";
    let rows = [
        (
            r#"scale("deployment/web", 3)"#,
            r#"ready("deployment/web", 3)"#.to_owned(),
            "spec.replicas",
            "scale",
        ),
        (
            r#"set_image("deployment/web", "nginx:1.28")"#,
            format!(r#"field("deployment/web", "{image}", is: "nginx:1.28")"#),
            image,
            "set image",
        ),
        (r#"cordon("n1")"#, r#"cordoned("n1")"#.to_owned(), "spec.unschedulable", "cordon"),
        (
            r#"delete("deployment/web")"#,
            r#"not(exists("deployment/web"))"#.to_owned(),
            "was deleted",
            "delete",
        ),
    ];
    for (step, predicate, value, command) in rows {
        let fields = format!(
            r#"cluster: (control_planes: 3, etcd: 3), expect: [never(that: {predicate}, from: "30s")],
            steps: [(at: "20s", do: crash(follower(etcd))), (at: "60s", do: {step})]"#
        );
        let lines = diagnosis(&[&deployment("image: nginx:1.27", "")], &fields);
        assert!(lines[0].contains(value) && lines[1].contains(command), "{step}: {lines:#?}");
    }
}

#[test]
fn value_that_is_still_as_installed_has_no_writer() {
    let fields = r#"expect: [eventually(that: ready("deployment/web", 2), within: "1m")]"#;
    assert_eq!(diagnosis(&[&deployment("image: nginx:1.27", "")], fields), [""; 0]);
}

#[test]
fn missing_metrics_server_is_named() {
    let fields = r#"cluster: (addons: []), expect: [eventually(that: ready("deployment/web", 2), within: "2m")]"#;
    let lines = diagnosis(&[&deployment(BUSY, ""), AUTOSCALER], fields);
    assert!(lines.iter().any(|line| line.contains("has no metrics server")), "{lines:#?}");
}

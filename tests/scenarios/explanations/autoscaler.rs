//! Tests that explanations show the calculation that a HorizontalPodAutoscaler reported, and what set it off.

use prova_api::HorizontalPodAutoscaler;
use prova_kernel::SimTime;
use prova_narration::autoscaling::decision_history;
use prova_ui_texts::Lang;

use super::episodes::told_steps;
use super::reasons::check;
use super::{explain_named, run_until};

const REQUEST: &str = "requests: {cpu: 200m}";
/// Loads at which three pods use 30% and 180% of their requests.
const CALM: &str = "constant(9)";
const BURST: &str = r#"curve([(at: "0s", rps: 9), (at: "70s", rps: 9), (at: "71s", rps: 54)])"#;

fn cpu_target(percent: u32) -> String {
    format!(
        "{{type: Resource, resource: {{name: cpu, target: {{type: Utilization, averageUtilization: {percent}}}}}}}"
    )
}

/// Three pods that start in 25 s, their autoscaler with further fields `spec`, and one client.
fn scenario(resources: &str, spec: &str, rate: &str, steps: &str) -> String {
    format!(
        r##"(title: "t", until: "20m", cluster: (images: {{"web": (ready: "25s", request_cpu: "20ms")}}),
        apply: [inline(r#"
{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web}}, spec: {{replicas: 3, selector: {{matchLabels: {{app: web}}}},
  template: {{metadata: {{labels: {{app: web}}}}, spec: {{containers: [{{name: web, image: "web:v1",
  readinessProbe: {{tcpSocket: {{port: 80}}, periodSeconds: 1}}, resources: {{{resources}}}}}]}}}}}}}}
---
{{apiVersion: v1, kind: Service, metadata: {{name: web}}, spec: {{selector: {{app: web}}, ports: [{{port: 80}}]}}}}
---
{{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {{name: web}}, spec: {{minReplicas: 3,
  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}, {spec}}}}}
"#)],
        traffic: [(name: "users", service: "web", rate: {rate}, start: "35s", even: true)], steps: [{steps}])"##
    )
}

fn spec(max: u32, percent: u32) -> String {
    format!("maxReplicas: {max}, metrics: [{}]", cpu_target(percent))
}

/// The formula and outcome of every decision in the first `secs` seconds, one per line.
fn calculations(scenario: &str, secs: u64) -> String {
    let run = run_until(scenario, &[], secs);
    let model = &run.seen().expect("an observed run").model;
    let scaler = model.of::<HorizontalPodAutoscaler>().next().expect("an autoscaler");
    let history = decision_history(&run, scaler);
    let lines = history.iter().map(|decision| decision.build_formula(Lang::En).to_sentence());
    lines.collect::<Vec<_>>().join("\n")
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    assert!(parts.iter().all(|part| text.contains(part)), "not all of {parts:?} in:\n{text}");
}

#[test]
fn formula_includes_the_values_assumed_for_pods_that_are_starting() {
    let text = calculations(&scenario(REQUEST, &spec(30, 60), BURST, ""), 240);
    let parts = ["ceil(6 pods × CPU 90% / target 60%) = 9 pods", "3 unready pods counted as 0%"];
    assert_has(&text, &parts);
}

#[test]
fn loss_of_the_metrics_is_not_the_only_cause_for_an_autoscaler_at_its_maximum() {
    let steps = r#"(at: "60s", do: load_change("users", constant(25))),
        (at: "200s", do: crash(metrics_server))"#;
    for (max, causes, later) in [(4, vec![60, 200], vec![200]), (30, vec![200], Vec::new())] {
        let run = run_until(&scenario(REQUEST, &spec(max, 50), CALM, steps), &[], 260);
        let steps = told_steps(&run, "deployment/web");
        assert_eq!((steps.causes, steps.later), (causes, later), "{max}");

        let explanation = explain_named(&run, "deployment/web", Lang::En);
        let findings = explanation.findings();
        let names_limit = findings.iter().any(|(_, one)| one.text.contains("had held it back"));
        assert_eq!(names_limit, max == 4, "{findings:?}");
    }
}

#[test]
fn window_and_bound_are_both_named() {
    let drop = r#"(at: "200s", do: load_change("users", constant(9)))"#;
    let text = calculations(&scenario(REQUEST, &spec(5, 60), BURST, drop), 260);
    assert_has(&text, &["Decision: 5 pods. The results of the last", "which maxReplicas did not"]);
}

#[test]
fn missing_metric_is_named_as_what_prevents_a_scale_down() {
    let queue =
        "{type: External, external: {metric: {name: queue}, target: {type: Value, value: 5}}}";
    let spec = format!("maxReplicas: 9, metrics: [{}, {queue}]", cpu_target(60));
    let parts = ["ceil(3 pods × CPU", "no scale-down while queue is missing"];
    assert_has(&calculations(&scenario(REQUEST, &spec, CALM, ""), 120), &parts);
}

#[test]
fn edit_under_a_steady_load_is_the_cause_of_a_rescale() {
    let metrics = r#"{\"metrics\":[{\"type\":\"Resource\",\"resource\":{\"name\":\"cpu\",\"target\":{\"type\":\"Utilization\",\"averageUtilization\":20}}}]}"#;
    for (patch, edit) in [
        (metrics, "CPU target of horizontalpodautoscaler/web was changed from 60% to 20%"),
        (r#"{\"minReplicas\":5}"#, "minReplicas of horizontalpodautoscaler/web was changed"),
    ] {
        let step =
            format!(r#"(at: "150s", do: kubectl("patch hpa web -p '{{\"spec\":{patch}}}'"))"#);
        let scenario = scenario(REQUEST, &spec(9, 60), CALM, &step);
        let explanation = check(&scenario, 200, "pod/web", &[edit, "!the load rose"]);
        let root = explanation.root().expect("a cause");
        assert!(root.text.contains("kubectl patch"), "{root:?}");
    }
}

#[test]
fn edit_that_changes_no_result_is_not_a_cause() {
    let step = r#"(at: "100s", do: kubectl("patch hpa web -p '{\"spec\":{\"maxReplicas\":40}}'"))"#;
    let scenario = scenario(REQUEST, &spec(30, 60), BURST, step);
    check(&scenario, 200, "pod/web", &["the load rose", "!was changed", "!kubectl patch"]);
}

#[test]
fn cpu_limit_below_the_target_is_the_reason_why_nothing_scales() {
    let limited = "requests: {cpu: 200m}, limits: {cpu: 200m}";
    // The second target is below the limit, but not by more than the tolerance.
    for (percent, threshold) in [(120, "more than 132%"), (95, "more than 104%")] {
        let scenario = scenario(limited, &spec(9, percent), BURST, "");
        let parts = ["cannot scale up on CPU", "resources.limits.cpu (200m)", threshold];
        // By the later time, the overloaded pods fail their readiness probes and are no longer measured.
        for secs in [72, 180] {
            check(&scenario, secs, "hpa/web", &parts);
            check(&scenario, secs, "deployment/web", &parts);
        }
    }
    check(&scenario(limited, &spec(30, 60), BURST, ""), 72, "hpa/web", &["!cannot scale up"]);

    let calm = run_until(&scenario(limited, &spec(9, 120), CALM, ""), &[], 180);
    assert!(explain_named(&calm, "hpa/web", Lang::En).is_well());
}

#[test]
fn missing_metric_beside_a_working_one_blocks_only_the_scale_down() {
    let queue =
        "{type: External, external: {metric: {name: queue}, target: {type: Value, value: 5}}}";
    let both = format!("maxReplicas: 9, metrics: [{}, {queue}]", cpu_target(60));
    let phrases = ["cannot scale down while queue is missing", "!has no metrics"];
    check(&scenario(REQUEST, &both, CALM, ""), 120, "hpa/web", &phrases);

    let alone = format!("maxReplicas: 9, metrics: [{queue}]");
    let phrases = ["has no metrics", "!cannot scale down"];
    check(&scenario(REQUEST, &alone, CALM, ""), 120, "hpa/web", &phrases);
}

#[test]
fn headline_is_no_footnote_of_a_calculation() {
    let scenario = scenario(REQUEST, &spec(30, 60), BURST, "");
    let mut run = run_until(&scenario, &[], 0);
    let mut footnotes = 0;
    for secs in (75..150).step_by(5) {
        run.play_until(SimTime::from_secs(secs));
        for (_, finding) in explain_named(&run, "hpa/web", Lang::En).findings() {
            if finding.reasons.iter().any(|reason| reason.text.contains("unready pods: web-")) {
                footnotes += 1;
                assert_eq!(finding.main_reason(), None, "at {secs} s");
            }
        }
    }
    assert!(footnotes > 0);
}

#[test]
fn chain_of_a_rescale_ends_at_the_step_that_moved_the_load() {
    // The second client is held at its rate, or raised by a negligible amount.
    for (at, rate) in [(100, "0.5"), (101, "0.5"), (100, "0.6"), (104, "0.6")] {
        let steps = format!(
            r#"(at: "100s", do: load_change("users", constant(54))),
            (at: "{at}s", do: load_change("monitors", constant({rate})))"#
        );
        let monitors = r#"traffic: [(name: "monitors", service: "web", rate: constant(0.5)), "#;
        let scenario =
            scenario(REQUEST, &spec(6, 60), CALM, &steps).replace("traffic: [", monitors);
        let explanation = check(&scenario, 200, "pod/web", &["the load rose from 9.5"]);
        let root = explanation.root().expect("a cause");
        assert!(root.text.contains("users"), "{at} s, {rate}: {root:?}");
    }
}

#[test]
fn headline_of_an_overload_quotes_no_calculation() {
    let limited = "requests: {cpu: 200m}, limits: {cpu: 200m}";
    let mut run = run_until(&scenario(limited, &spec(30, 60), BURST, ""), &[], 0);
    let is_calculation = |text: Option<String>| text.is_some_and(|text| text.contains("computes"));
    let mut calculations = 0;
    for secs in (75..120).step_by(5) {
        run.play_until(SimTime::from_secs(secs));
        for (_, finding) in explain_named(&run, "service/web", Lang::En).findings() {
            calculations += usize::from(is_calculation(finding.main_reason()));
            assert!(!is_calculation(finding.headline_reason()), "at {secs} s: {finding:?}");
        }
    }
    assert!(calculations > 0);
}

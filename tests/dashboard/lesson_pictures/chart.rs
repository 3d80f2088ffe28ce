//! Tests the losses, the latency, the nodes and the gaps in an autoscaler's chart.

use super::Pictures;

/// An autoscaled Deployment whose pods serve 20 requests per second each, and a client of another Service that loses
/// all of its requests.
fn scenario(steps: &str) -> String {
    format!(
        r##"(
        title: "web",
        until: "6m",
        cluster: (images: {{"web": (request_cpu: "20ms")}}),
        apply: [inline(r#"
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec:
      containers:
        - {{name: web, image: "web:v1", resources: {{requests: {{cpu: 200m}}, limits: {{cpu: 400m}}}}}}
---
apiVersion: v1
kind: Service
metadata: {{name: web}}
spec: {{selector: {{app: web}}, ports: [{{port: 80}}]}}
---
apiVersion: v1
kind: Service
metadata: {{name: other}}
spec: {{selector: {{app: other}}, ports: [{{port: 80}}]}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{name: web}}
spec:
  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}
  maxReplicas: 2
  metrics: [{{type: Resource, resource: {{name: cpu, target: {{type: Utilization, averageUtilization: 60}}}}}}]
"#)],
        traffic: [
            (name: "c", service: "web", rate: constant(2), start: "20s", even: true),
            (name: "d", service: "other", rate: constant(1), start: "20s"),
        ],
        steps: [{steps}],
    )"##
    )
}

const OVERLOAD: &str = r#"(at: "60s", do: load_change("c", constant(50))),"#;

#[test]
fn healthy_workload_gets_no_losses_latency_or_nodes() {
    let pictures = Pictures::of(&scenario(""), "chart", 200_000);
    pictures.assert_drawn("target 60%");
    for part in ["in all", "Latency", "Nodes"] {
        pictures.assert_nowhere(part);
    }
}

#[test]
fn chart_shows_losses_latency_and_nodes_beside_the_autoscaler() {
    let steps = format!(r#"{OVERLOAD} (at: "70s", do: crash(node("n3"))),"#);
    let pictures = Pictures::of(&scenario(&steps), "chart", 200_000);
    for part in ["Load", "/s lost", "Latency", "target 60%", "web pods", "Nodes", "ceil("] {
        pictures.assert_drawn(part);
    }
    assert!(
        pictures.screen.contains("××××") && pictures.screen.contains("─2─"),
        "{}",
        pictures.screen
    );
    pictures.assert_described("Lost: ");
    pictures.assert_described("Latency: no request is answered; the peak was 1.5 s");
    pictures.assert_described("The number of ready nodes: 0 s: 3, ");
}

#[test]
fn gap_without_metrics_is_labelled_however_short() {
    let outage = |span: &str| format!(r#"(at: "100s", do: crash(metrics_server, for: "{span}")),"#);
    let long = Pictures::of(&scenario(&outage("2m")), "chart", 340_000);
    long.assert_drawn("no metrics");
    assert!(long.screen.contains("· no metrics ·"), "{}", long.screen);
    long.assert_described("CPU: no metrics from 1");

    let short = Pictures::of(&scenario(&outage("12s")), "chart", 340_000);
    short.assert_drawn("no metrics");
    assert!(short.screen.contains("? no metrics"), "{}", short.screen);
}

//! The chart of the metrics view, and the causal chain from a pod back to the load.

use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::picture::{MetricsChart, Picture};
use prova_dashboard::plain_text_renderer::sentences;

use crate::stage::{English, keys, open, open_text, screen_text};

/// Opens a scenario with one Deployment and an HPA with the given fields. The load rises at 60 s and drops at
/// 150 s.
fn open_autoscaling_scenario(requests: &str, autoscaler: &str, options: DisplayOptions) -> App {
    let text = format!(
        r##"(
        title: "web",
        until: "6m",
        cluster: (images: {{"web": (request_cpu: "50ms")}}),
        apply: [inline(r#"
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec:
      containers: [{{name: web, image: "web:v1", resources: {{requests: {requests}}}}}]
---
apiVersion: v1
kind: Service
metadata: {{name: web}}
spec: {{selector: {{app: web}}, ports: [{{port: 80}}]}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{name: web}}
spec:
  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}
  metrics: [{{type: Resource, resource: {{name: cpu, target: {{type: Utilization, averageUtilization: 50}}}}}}]
  {autoscaler}
"#)],
        traffic: [(name: "c", service: "web", rate: constant(1), start: "15s", even: true)],
        steps: [
            (at: "60s", do: load_change("c", constant(12))),
            (at: "150s", do: load_change("c", constant(1))),
        ],
    )"##
    );
    open_text(&text, options)
}

const CPU: &str = "{cpu: 200m}";
const QUICK: &str = "maxReplicas: 3\n  behavior: {scaleDown: {stabilizationWindowSeconds: 90}}";

fn chart(app: &mut App) -> MetricsChart {
    let screen = app.screen();
    let Some(Picture::Chart(chart)) = screen.panels[0].page.picture() else { panic!("a chart") };
    (**chart).clone()
}

fn formula_at(app: &mut App, moment: &str) -> String {
    keys(app, &format!("g {moment} enter"));
    chart(app).formula.expect("an autoscaler is shown").to_sentence()
}

fn assert_in_order(text: &str, parts: &[&str]) {
    let mut rest = text;
    for part in parts {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("no {part:?} in:\n{text}")).1;
    }
}

#[test]
fn hpa_formula_shows_what_limits_the_replica_count() {
    let mut app = open_autoscaling_scenario(CPU, QUICK, English::options());
    assert_in_order(&formula_at(&mut app, "145s"), &["ceil(3 pods × CPU", "3 pods. maxReplicas"]);
    assert_in_order(&formula_at(&mut app, "205s"), &["= 1 pod.", "3 pods, the highest", "90 s"]);
    assert_in_order(&formula_at(&mut app, "350s"), &["ceil(1 pod ×", "1 pod, no change"]);

    let slow = "maxReplicas: 9\n  behavior: {scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 60}]}}";
    assert_in_order(
        &formula_at(&mut open_autoscaling_scenario(CPU, slow, English::options()), "120s"),
        &["scale-up policy"],
    );
    let without =
        formula_at(&mut open_autoscaling_scenario("{}", QUICK, English::options()), "70s");
    assert_in_order(&without, &["No calculation", "a container has none"]);
}

#[test]
fn chart_is_independent_of_seek_history() {
    let mut app = open_autoscaling_scenario(CPU, QUICK, English::options());
    keys(&mut app, "g 100s enter");
    let first = chart(&mut app);
    keys(&mut app, "g 300s enter g 100s enter");
    assert_eq!(chart(&mut app), first);
    let curves = first.plots.iter().flat_map(|plot| plot.desired.iter().chain([&plot.actual]));
    assert!(curves.flat_map(|curve| &curve.points).all(|(at, _)| *at <= first.now));
}

#[test]
fn causal_chain_links_a_pod_to_the_load_change() {
    let mut app = open_autoscaling_scenario(CPU, QUICK, English::options());
    keys(&mut app, "g 140s enter down down w w");
    let up =
        ["created", "replicaset/web", "deployment/web", "ceil(", "CPU use", "the load rose from 1"];
    let text = sentences(&app.screen()).join("\n");
    assert_in_order(&text, &[&up[..], &["to 12", "the load changed"]].concat());

    let mut app = open_autoscaling_scenario(CPU, QUICK, English::options());
    keys(&mut app, "g 330s enter w w");
    let text = sentences(&app.screen()).join("\n");
    assert_in_order(&text, &["ceil(", "CPU use", "the load fell from 12", "the load changed"]);
}

#[test]
fn chart_shows_an_external_metric_when_there_is_no_client_traffic() {
    let mut app = open("scale-to-zero", English::options());
    keys(&mut app, "9");
    assert_in_order(
        &formula_at(&mut app, "100s"),
        &["ceil(4 pods × kuyruk 10 / target 10) = 4 pods"],
    );
    let titles: Vec<String> = chart(&mut app).plots.into_iter().map(|plot| plot.title).collect();
    assert_eq!(titles, ["kuyruk", "isci pods"]);
}

#[test]
fn autoscaling_scenario_shows_first_hpa_chart_by_default() {
    let mut app = open("scale-up", English::options());
    keys(&mut app, "g 100s enter");
    app.hush();
    let parts =
        ["Load", "CPU", "target 60%", "frontend pods", "autoscaler", "120 s", "ceil(3 pods"];
    assert_in_order(&screen_text(&mut app), &parts);
    keys(&mut app, "down down");
    assert_in_order(&screen_text(&mut app), &["backend pods", "ceil(2 pods"]);
}

#[test]
fn the_chart_is_drawn_at_any_size_and_in_ascii() {
    for size in [(40, 8), (41, 12), (60, 16), (80, 24), (150, 70)] {
        let mut app = open_autoscaling_scenario(
            CPU,
            QUICK,
            DisplayOptions { size, ascii: true, ..English::options() },
        );
        keys(&mut app, "g 100s enter");
        app.hush();
        let text = screen_text(&mut app);
        let picture: Vec<&str> = text.lines().take(usize::from(size.1) - 1).collect();
        assert!(!picture.concat().contains('?'), "a sign has no ASCII form:\n{text}");
        assert!(size.1 < 16 || text.contains("target 50%"), "{text}");
    }
}

//! Tests that one mistake produces one error, which suggests the value that was probably meant.

use prova_scenario::source::InMemorySources;
use prova_scenario::{self as scenario, Overrides, render_diagnostics};
use prova_ui_texts::Lang;

const SCENARIO: &str = r#"(
    title: "t", until: "10m",
    cluster: (nodes: [(name: "n", count: 3)]),
    apply: ["web.yaml"],
    traffic: [(name: "users", service: "web", rate: constant(10), start: "45s")],
    steps: [(at: "1m", do: crash(host_of("deployment/web"))), (at: "2m", do: cordon("n3"))],
    expect: [requests(traffic: "users", availability_at_least: 0.9)],
)"#;

const MANIFEST: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: 'nginx:1.27'}]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}
";

/// Each row has the correct text, the mistaken text that replaces it, and a substring of the expected error.
const MISTAKES: [(&str, &str, &str); 27] = [
    ("matchLabels", "matchlabels", "did you mean: `matchLabels`"),
    ("{labels:", "{label:", "did you mean: `labels`"),
    ("template:", "templte:", "did you mean: `template`"),
    ("{port: 80}", "{prt: 80}", "did you mean: `port`"),
    ("0.9", "99,9", "needs a point"),
    ("\"t\",", "\"t,", "a quote is not closed"),
    ("count: 3", "count: 3, memory: \"8GB\"", "did you mean: `\"8Gi\"`"),
    ("count: 3", "cont: 3", "did you mean: `count`"),
    ("0.9", "90", "did you mean: `0.9`"),
    ("0.9", "\"90%\"", "did you mean: `0.9`"),
    ("0.9", "0,9", "did you mean: `0.9`"),
    ("constant(10)", "10", "did you mean: `constant(10)`"),
    ("constant(10)", "constant(0,5)", "did you mean: `0.5`"),
    ("host_of(\"deployment/web\")", "n2", "did you mean: `node(\"n2\")`"),
    ("    apply", "# comment\n    apply", "did you mean: `//`"),
    ("\"10m\"", "600", "did you mean: `\"600s\"`"),
    ("count: 3", "count: \"3\"", "did you mean: `3`"),
    ("name: \"users\"", "name: users", "did you mean: `\"users\"`"),
    ("[\"web.yaml\"]", "\"web.yaml\"", "did you mean: `[\"web.yaml\"]`"),
    ("traffic: [", "trafic: [", "did you mean: `traffic`"),
    ("web.yaml", "wep.yaml", "was not found"),
    ("kind: Deployment", "kind: Deploymnt", "did you mean: `Deployment`"),
    ("kind: Service", "kind: service", "did you mean: `Service`"),
    ("image:", "imag:", "did you mean: `image`"),
    ("ports:", "port:", "did you mean: `ports`"),
    ("port: 80", "port: \"80\"", "expects an integer"),
    ("  replicas", "\treplicas", "with a tab"),
];

fn messages(correct: &str, mistake: &str) -> Vec<String> {
    let sources = InMemorySources::new()
        .with("drill.ron", SCENARIO.replacen(correct, mistake, 1))
        .with("web.yaml", MANIFEST.replacen(correct, mistake, 1));
    let loaded = scenario::load(&["drill.ron"], &Overrides::default(), &sources);
    let render =
        |diagnostic| render_diagnostics::render_diagnostic(diagnostic, &loaded.files, Lang::En);
    loaded.diagnostics.iter().map(render).collect()
}

#[test]
fn one_mistake_gets_one_message_that_says_what_was_meant() {
    assert_eq!(messages("", ""), [""; 0]);
    for (correct, mistake, expected) in MISTAKES {
        let messages = messages(correct, mistake);
        assert!(messages.len() == 1 && messages[0].contains(expected), "{mistake}: {messages:#?}");
    }
}

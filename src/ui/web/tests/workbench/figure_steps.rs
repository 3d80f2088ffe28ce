//! Tests the result that follows a button in a figure that is a step.

use serde_json::{Value, json};

use super::{Bench, assert_has, items};

fn tour_node(script: &str) -> Value {
    json!({
        "do": "scene", "id": "1/tour", "scenario": "node-failure", "kind": "map", "from": 50_000, "at": 52_000,
        "until": 502_000, "pace": 30_000, "buttons": ["node:n2"], "script": script,
    })
}

fn result(bench: &Bench) -> Vec<String> {
    let text = |part: &Value| part.as_str().unwrap_or_default().to_owned();
    let lines = items(&bench.state["picture"]["result"]).iter();
    lines.map(|line| format!("{} {}", text(&line["time"]), text(&line["text"]))).collect()
}

#[test]
fn result_appears_when_the_clock_stops_and_goes_with_a_reset() {
    let mut bench = Bench::open(tour_node("cut"));
    assert!(result(&bench).is_empty());
    bench.send(json!({"do": "press", "key": "node:n2"}));
    assert!(result(&bench).is_empty());
    bench.rest();
    let lines = result(&bench);
    assert_eq!(lines[0], "52.0 s fault: node n2 crashed");
    for part in ["to service database were lost", "node n2 is not ready", "database: 1 pod"] {
        assert_has(&lines.join("\n"), part);
    }
    bench.send(json!({"do": "reset"}));
    assert!(result(&bench).is_empty());
}

#[test]
fn figure_that_is_no_step_has_no_result() {
    let mut bench = Bench::open(tour_node("kept"));
    bench.send(json!({"do": "press", "key": "node:n2"}));
    bench.send(json!({"do": "play", "on": false}));
    assert!(result(&bench).is_empty());
}

#[test]
fn kubectl_says_that_it_waits_for_etcd() {
    let mut bench = Bench::open(tour_node("cut"));
    bench.run(":do crash(etcd(1))");
    bench.run("kubectl get pods");
    bench.rest();
    assert_eq!(bench.terminal.text().matches("kubectl is waiting for the API server").count(), 1);
}

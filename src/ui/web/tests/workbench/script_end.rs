//! Tests the scenes of commands, which run without their scenario's later steps.

use serde_json::{Value, json};

use super::{Bench, assert_has};
use crate::compatibility::repository_file;
use crate::page::StoredFiles;

const REPLICAS: &str = "kubectl get rs web -o jsonpath=wanted:{.spec.replicas}";
const LIST_LABELED: &str = "kubectl get pods -l inspected=true -o name";

/// The scenario scales its ReplicaSet from 3 to 5 at 120 s.
fn block(id: &str, script: &str) -> Value {
    json!({"do": "scene", "id": id, "scenario": "reconcile", "at": "80s", "script": script})
}

#[test]
fn a_reload_an_undo_and_a_link_keep_the_cut() {
    let mut bench = Bench::open(block("5/a", "cut"));
    bench.run("kubectl scale rs web --replicas=1; sleep 60");
    assert_has(&bench.run(REPLICAS), "wanted:1");
    let link = json!({"do": "link", "fragment": bench.share()});
    for mut other in [bench.reload(block("5/a", "cut")), Bench::open(link)] {
        assert_has(&other.run(REPLICAS), "wanted:1");
        assert!(other.events.iter().all(|event| event["bad"] != true), "{:?}", other.events);
    }
    bench.send(json!({"do": "undo"}));
    assert_has(&bench.run(&format!("sleep 60; {REPLICAS}")), "wanted:3");
}

#[test]
fn the_next_scene_of_the_scenario_has_the_whole_script() {
    let mut bench = Bench::open(block("5/a", "cut"));
    bench.send(block("5/b", "kept"));
    assert_has(&bench.run(&format!("sleep 60; {REPLICAS}")), "wanted:5");
}

#[test]
fn a_scene_of_release_0_8_0_keeps_its_script_and_pod_names_until_it_is_reset() {
    // The stored step labels a pod that the scenario's step at 120 s has created.
    let work =
        repository_file("tests/compatibility/0.8.0/browser/scene-after-a-scripted-step.json");
    let files = StoredFiles::from([(".prova/workbench-run-5-a-reconcile.json".to_owned(), work)]);
    let mut bench = Bench::with_files(files, block("5/a", "cut"));
    assert_has(&bench.run(LIST_LABELED), "pod/web-kfzfq");
    let mut bench = bench.reload(block("5/a", "cut"));
    assert_has(&bench.run(LIST_LABELED), "pod/web-kfzfq");
    bench.send(json!({"do": "reset"}));
    bench.run(&format!("sleep 60; {REPLICAS}"));
    assert_has(&bench.terminal.text(), "wanted:3");
}

//! Tests that the browser storage and a link written by release 0.4.0 still load correctly.

use serde_json::{Value, json};

use super::{Bench, assert_has, first_pod};
use crate::compatibility::{fixture_of, stored_files_of};
use crate::page::TestPage;

/// The stored steps label this pod by its name.
const LABELED: &str = "pod/web-ffbc8f7bc-lwcf9";
const LIST_LABELED: &str = "kubectl get pods -n default -l inspected=true -o name";

fn open(request: Value) -> Bench {
    Bench::with_files(stored_files_of("0.4.0"), request)
}

#[test]
fn a_scene_opens_with_its_steps_namespace_variables_and_aliases() {
    let mut bench = open(first_pod("1/a"));
    assert_has(&bench.run(LIST_LABELED), LABELED);
    assert_has(&bench.run("echo is-$COLOR"), "is-blue");
    assert_has(&bench.run("pods"), "kube-proxy");
}

#[test]
fn a_scene_keeps_the_fault_that_replaced_its_script() {
    let scene = json!({"do": "scene", "id": "14/a", "scenario": "node-failure", "at": "20s", "script": "replaceable"});
    let nodes = open(scene).run("kubectl get nodes");
    let down: Vec<&str> = nodes.lines().filter(|line| line.contains("NotReady")).collect();
    assert!(matches!(down[..], [line] if line.starts_with("n3 ")), "{nodes}");
}

#[test]
fn a_link_replays_its_steps() {
    let fragment = &fixture_of("0.4.0", "links.json")["workbench"];
    let mut bench = Bench::open(json!({"do": "link", "fragment": fragment, "anyway": true}));
    assert_has(&bench.run(LIST_LABELED), LABELED);
}

#[test]
fn an_incident_of_the_second_edition_stays_repaired() {
    let mut bench = open(json!({"do": "exercise", "id": "practice-services-2-2_2"}));
    bench.send(json!({"do": "check"}));
    assert_eq!(bench.verdict()["status"], "passed");
}

#[test]
fn a_lesson_opens_at_its_stored_step() {
    let mut page = TestPage::with_files(stored_files_of("0.4.0"), "lesson=4");
    let screen = page.screen();
    assert_has(&screen, "[watch]");
    // While the stored scene plays, the card shows the passage before it.
    assert_has(&screen, "The policy applies to pods, and a Deployment is not a pod.");
    let keeps_guess = (0..4).any(|_| {
        page.press_key("Backspace");
        let screen = page.screen();
        screen.contains("Three: a request that was accepted") && !screen.contains("[predict]")
    });
    assert!(keeps_guess, "{}", page.screen());
}

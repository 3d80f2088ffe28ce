//! Tests that the browser storage and a link written by the workbench of release 0.3.0 still load correctly.

use serde_json::{Value, json};

use super::{Bench, assert_has, first_pod};
use crate::compatibility::{fixture_of, stored_files_of};

/// The stored steps label this pod by its name.
const LABELED: &str = "pod/web-ffbc8f7bc-lwcf9";
const LIST_LABELED: &str = "kubectl get pods -l inspected=true -o name";

fn open(request: Value) -> Bench {
    Bench::with_files(stored_files_of("0.3.0"), request)
}

#[test]
fn a_scene_opens_with_its_steps_transcript_files_and_progress() {
    let mut bench = open(first_pod("1/a"));
    assert_has(&bench.terminal.text(), "deployment.apps/web created");
    assert_has(&bench.run(LIST_LABELED), LABELED);
    assert_has(&bench.run("cat note.txt; kubectl apply -f mine.yaml"), "kept\npod/edited created");
    let chapter = &bench.state["progress"]["chapters"]["01-orkestra-sefi"];
    assert_eq!((&chapter["read"], &chapter["guesses"]), (&json!(true), &json!({"gece": 0})));
}

#[test]
fn a_link_replays_its_steps() {
    let fragment = &fixture_of("0.3.0", "links.json")["workbench"];
    let mut bench = Bench::open(json!({"do": "link", "fragment": fragment, "anyway": true}));
    assert_has(&bench.run(LIST_LABELED), LABELED);
}

#[test]
fn a_practice_incident_stays_repaired() {
    let mut bench = open(json!({"do": "exercise", "id": "practice-services-1-42"}));
    bench.send(json!({"do": "check"}));
    assert_eq!(bench.verdict()["status"], "passed");
}

#[test]
fn an_exam_keeps_its_deadline_and_its_repaired_part() {
    for (part, status) in [(0, "failed"), (1, "passed")] {
        let mut bench =
            open(json!({"do": "exam", "code": "8WRE-30RT-A31C-S7XM-59AM-0ZG1", "part": part}));
        assert_eq!(bench.state["exam"]["deadline"], 1_800_003_600_000_u64);
        bench.send(json!({"do": "check"}));
        assert_eq!(bench.verdict()["status"], status);
    }
}

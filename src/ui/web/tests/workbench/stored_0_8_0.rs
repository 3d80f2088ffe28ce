//! Tests that a scene in which the scenario's own steps created pods, as release 0.8.0 stored and shared it, still
//! loads.

use serde_json::json;

use super::{Bench, assert_has};
use crate::compatibility::{fixture_of, stored_files_of};

#[test]
fn a_stored_scene_and_its_link_keep_the_pods_of_a_scripted_step() {
    let request =
        json!({"do": "scene", "id": "05/a", "scenario": "reconcile", "at": "90s", "script": "cut"});
    let stored = Bench::with_files(stored_files_of("0.8.0"), request);
    let fragment = &fixture_of("0.8.0", "links.json")["scripted"];
    let linked = Bench::open(json!({"do": "link", "fragment": fragment, "anyway": true}));
    for mut bench in [stored, linked] {
        assert_has(&bench.run("kubectl get pods -l inspected=true"), "web-qsc2n");
        assert_has(&bench.run("kubectl get pods"), "web-4mqkf");
    }
}

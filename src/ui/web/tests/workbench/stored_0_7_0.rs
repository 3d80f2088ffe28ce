//! Tests that a scene with steps that a rewind discarded, as release 0.7.0 stored and shared it, still loads.

use serde_json::json;

use super::{Bench, assert_has};
use crate::compatibility::{fixture_of, stored_files_of};

fn stored_scene() -> Bench {
    let request = json!({"do": "scene", "id": "14/a", "scenario": "node-failure", "at": "40s"});
    Bench::with_files(stored_files_of("0.7.0"), request)
}

#[test]
fn a_stored_scene_and_its_link_replay_their_steps() {
    let fragment = &fixture_of("0.7.0", "links.json")["rewound"];
    let link = json!({"do": "link", "fragment": fragment, "anyway": true});
    for mut bench in [stored_scene(), Bench::open(link)] {
        assert_has(&bench.run("kubectl get pods -l inspected=true"), "database-bb4766599-l7kxt");
    }
}

#[test]
fn undo_restores_the_stored_step_that_a_rewind_discarded() {
    let mut bench = stored_scene();
    assert_has(&bench.run("kubectl get configmap later"), "NotFound");
    bench.send(json!({"do": "undo"}));
    assert_has(&bench.run("kubectl get configmap later -o name"), "configmap/later");
}

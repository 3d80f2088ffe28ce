//! Tests that a scene after a rollout, as release 0.11.0 stored and shared it, still loads.

use serde_json::json;

use super::{Bench, assert_has};
use crate::compatibility::{fixture_of, stored_files_of};

#[test]
fn a_stored_scene_and_its_link_keep_the_pod_that_a_rollout_created() {
    let scene = json!({"do": "scene", "id": "15/a", "scenario": "rolling-update", "at": "120s"});
    let fragment = &fixture_of("0.11.0", "links.json")["rolled-out"];
    let link = json!({"do": "link", "fragment": fragment, "anyway": true});
    for mut bench in [Bench::with_files(stored_files_of("0.11.0"), scene), Bench::open(link)] {
        assert_has(&bench.run("kubectl get pods -l inspected=true"), "frontend-748798645f-t8rxl");
    }
}

//! Tests that a scene after a node's failure, as release 0.9.0 stored and shared it, still loads.

use serde_json::json;

use super::{Bench, assert_has};
use crate::compatibility::{fixture_of, stored_files_of};

#[test]
fn a_stored_scene_and_its_link_keep_the_pod_that_replaced_an_evicted_one() {
    let scene = json!({"do": "scene", "id": "14/a", "scenario": "node-failure", "at": "430s"});
    let fragment = &fixture_of("0.9.0", "links.json")["evicted"];
    let link = json!({"do": "link", "fragment": fragment, "anyway": true});
    for mut bench in [Bench::with_files(stored_files_of("0.9.0"), scene), Bench::open(link)] {
        assert_has(&bench.run("kubectl get pods -l inspected=true"), "database-bb4766599-d54fk");
    }
}

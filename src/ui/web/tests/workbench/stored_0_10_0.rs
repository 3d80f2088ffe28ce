//! Tests that a scene during a scale-up, as release 0.10.0 stored and shared it, still loads.

use serde_json::json;

use super::{Bench, assert_has};
use crate::compatibility::{fixture_of, stored_files_of};

#[test]
fn a_stored_scene_and_its_link_keep_the_pod_that_an_autoscaler_added() {
    let scene = json!({"do": "scene", "id": "17/a", "scenario": "scale-up", "at": "400s"});
    let fragment = &fixture_of("0.10.0", "links.json")["autoscaled"];
    let link = json!({"do": "link", "fragment": fragment, "anyway": true});
    for mut bench in [Bench::with_files(stored_files_of("0.10.0"), scene), Bench::open(link)] {
        assert_has(&bench.run("kubectl get pods -l inspected=true"), "frontend-6fbd7cc8cd-62md5");
    }
}

//! Tests that a scene with typed `etcdctl`, as release 0.6.0 stored and shared it, still loads correctly.

use serde_json::json;

use super::{Bench, assert_has};
use crate::compatibility::{fixture_of, stored_files_of};

#[test]
fn a_stored_scene_and_its_link_replay_their_steps() {
    let scene = json!({"do": "scene", "id": "12/a", "scenario": "leader-election", "at": "30s"});
    let fragment = &fixture_of("0.6.0", "links.json")["etcdctl"];
    let link = json!({"do": "link", "fragment": fragment, "anyway": true});
    for mut bench in [Bench::with_files(stored_files_of("0.6.0"), scene), Bench::open(link)] {
        assert_has(&bench.run("kubectl get pods -l inspected=true"), "web-f9f6ccfdf-b477w");
        assert_has(&bench.run("etcdctl get /course/teacher"), "ada");
        assert_has(&bench.run("etcdctl endpoint status --endpoints=etcd-2:2379"), "true, false");
    }
}

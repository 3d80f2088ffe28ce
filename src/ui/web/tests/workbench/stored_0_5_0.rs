//! Tests that the browser storage and the links written by release 0.5.0 still load correctly.

use serde_json::json;

use super::{Bench, assert_has};
use crate::compatibility::{fixture_of, stored_files_of};
use crate::page::TestPage;

/// The chapter, scenario and time of each scene, and the pod that its stored step labels by name.
const SCENES: [(u32, &str, &str, &str); 3] = [
    (1, "night-shift", "20s", "pod/sef-88cf88d-zss2p"),
    (12, "leader-election", "95s", "pod/frontend-6fbd7cc8cd-vdxxl"),
    (13, "isolated-leader", "100s", "pod/frontend-6fbd7cc8cd-v9ljb"),
];
const LIST_LABELED: &str = "kubectl get pods -l inspected=true -o name";

#[test]
fn a_scene_opens_with_its_steps() {
    for (chapter, scenario, at, pod) in SCENES {
        let id = format!("{chapter}/a");
        let scene = json!({"do": "scene", "id": id, "scenario": scenario, "at": at});
        assert_has(&Bench::with_files(stored_files_of("0.5.0"), scene).run(LIST_LABELED), pod);
    }
}

#[test]
fn a_link_replays_its_steps() {
    for (chapter, _, _, pod) in SCENES {
        let fragment = &fixture_of("0.5.0", "links.json")[&format!("chapter-{chapter}")];
        let mut bench = Bench::open(json!({"do": "link", "fragment": fragment, "anyway": true}));
        assert_has(&bench.run(LIST_LABELED), pod);
    }
}

#[test]
fn a_link_to_an_election_shows_its_split_vote() {
    let mut page = TestPage::open("home");
    let fragment = &fixture_of("0.5.0", "links.json")["election"];
    page.send(json!({"link": {"fragment": fragment, "anyway": true}}));
    assert_has(&page.share_link(), "&scenario=split-vote&seed=24&at=60.3s&");
    assert!(page.screen().matches("candidate").count() >= 2, "{}", page.screen());
}

//! Tests playback, the actions offered in the cluster diagram, saved work and links.

use serde_json::json;

use super::{Bench, assert_has, first_pod, items};
use crate::compatibility::load_fixture;
use crate::page::TestPage;

#[test]
fn a_scene_plays_to_its_bookmark_then_rests_and_stores_nothing() {
    let mut bench = Bench::open(
        json!({"do": "scene", "id": "a", "scenario": "first-pod", "until": "çalışıyor"}),
    );
    assert_eq!(bench.state["player"]["playing"], true);
    assert!(!bench.state["objects"].to_string().contains("1/1"));
    bench.rest();
    assert_eq!(bench.state["player"]["at"], bench.state["player"]["until"]);
    assert_has(&bench.state["objects"][0], "1/1");
    assert_has(&bench.state["picture"]["svg"], "pod:ilk-pod");
    assert!(bench.files.is_empty());
}

#[test]
fn a_scene_plays_on_to_the_first_frame_that_shows_its_mark() {
    let shows = json!({"conditions": "pod ilk-pod running", "since": "yerleşti"});
    let moment = json!({"until": "yerleşti"});
    let stage = json!({"at": 4_000, "from": 4_000, "until": 20_000});
    for mut request in [moment, stage] {
        request["do"] = json!("scene");
        request["id"] = json!("a");
        request["scenario"] = json!("first-pod");
        request["shows"] = shows.clone();
        let mut bench = Bench::open(request);
        bench.call(json!({"do": "play", "on": true}));
        bench.rest();
        let at = bench.state["player"]["at"].as_u64().unwrap();
        assert!((8_000..10_000).contains(&at), "{at}");
    }
}

#[test]
fn a_stage_finds_its_result_only_when_the_clock_reaches_the_bookmark() {
    let mut bench = Bench::open(json!({
        "do": "scene", "id": "a", "scenario": "first-pod", "at": 4_900, "from": 4_900, "until": 10_000,
        "shows": {"conditions": "pod ilk-pod running", "since": "9s"},
    }));
    bench.send(json!({"do": "seek", "at": 8_000}));
    assert!(bench.state["player"]["result"].is_null());
    bench.send(json!({"do": "seek", "at": 10_000}));
    assert_eq!(bench.state["player"]["result"], 9_000);
    assert_eq!(bench.state["player"]["at"], 10_000);
}

#[test]
fn requests_are_drawn_only_to_pods_that_receive_them() {
    let mut bench = Bench::open(json!({"do": "exercise", "id": "09-d"}));
    bench.send(json!({"do": "check", "answers": {"sade": "25", "salon": "50", "dugum": "100"}}));
    bench.send(json!({"do": "view", "key": "map:services"}));
    bench.send(json!({"do": "seek", "at": 60_000}));
    let svg = bench.state["picture"]["svg"].to_string();
    // Expect one flow for each of the 3 clients, plus flows to the 4 pods in the cluster, the 2 pods in the
    // clients' zone and the 1 pod on their node.
    assert_eq!(svg.matches("flow").count(), 3 + 4 + 2 + 1, "{svg}");
}

#[test]
fn a_selected_pod_is_deleted_with_kubectl_and_undo_brings_it_back() {
    let mut bench = Bench::open(first_pod("a"));
    let untouched = bench.share();
    bench.send(json!({"do": "select", "key": "pod:ilk-pod"}));
    let action = bench.state["selection"]["actions"][0].clone();
    assert_eq!(action["command"], "kubectl delete pod ilk-pod");
    bench.send(json!({"do": "act", "key": action["key"]}));
    bench.rest();
    assert_has(&bench.run("kubectl get pod ilk-pod"), "NotFound");
    bench.send(json!({"do": "undo"}));
    assert_eq!(bench.share(), untouched);
}

fn dead_node_scene(is_predicting: bool) -> serde_json::Value {
    json!({"do": "scene", "id": "a", "scenario": "node-failure", "at": "300s", "predicting": is_predicting})
}

#[test]
fn an_ended_fork_is_compared_with_the_original_and_names_what_no_longer_holds() {
    let mut bench = Bench::open(dead_node_scene(false));
    bench.send(json!({"do": "select", "key": "node:n2"}));
    bench.rest();
    bench.send(json!({"do": "act", "key": "remedy/0"}));
    bench.send(json!({"do": "seek", "at": 540_000}));
    let fork = &bench.state["picture"]["fork"];
    assert_has(
        &fork["picture"]["says"],
        "With this change, 808 requests are lost instead of 1,125",
    );
    assert_has(&fork["results"][1], "no longer holds: At least 480 orders are lost");
}

#[test]
fn a_card_gains_its_remedies_in_the_background_and_a_click_opens_their_fork() {
    let mut bench = Bench::open(dead_node_scene(false));
    bench.call(json!({"do": "select", "key": "node:n2"}));
    (0..2).for_each(|_| bench.call(json!({"do": "tick", "millis": 0})));
    let early = bench.state["selection"]["explanation"].clone();
    assert_has(&early["parts"][0]["lines"][0]["text"], "node/n2 is not Ready");
    assert_has(&early, "Replaying the run");
    assert!(!early.to_string().contains("remedy/"), "{early}");
    bench.call(json!({"do": "run", "text": "echo still-$((1 + 1))"}));
    bench.rest();
    assert_has(&bench.terminal.text(), "still-2");

    let original = bench.state["selection"]["explanation"].clone();
    for part in ["cause: at 60", "What would have helped", "not been evicted yet"] {
        assert_has(&original, part);
    }
    assert_has(&original["chain"], "waited");
    let mut lines = items(&original["parts"]).iter().flat_map(|part| items(&part["lines"]));
    let remedy = lines.find(|line| line["fork"].is_string()).expect("a remedy");
    assert_has(&remedy["text"], "317 fewer requests lost");
    assert!(!remedy["text"].to_string().contains("--set"), "{remedy}");

    let (player, link) = (bench.state["player"].clone(), bench.share());
    let open_fork = json!({"do": "act", "key": remedy["fork"]});
    bench.send(open_fork.clone());
    let picture = bench.state["picture"].clone();
    // The count covers the scenario's original duration, not the extended run.
    assert_has(&picture["fork"]["results"][0], "1,125 lost");
    assert_has(&picture["fork"]["results"][1], "317 fewer requests lost");
    assert_has(&picture["fork"]["picture"]["svg"], "Terminating");
    assert!(!picture["svg"].to_string().contains("Terminating"), "{picture}");
    let times = ["from", "at", "until"].map(|name| bench.state["player"][name].as_u64());
    assert_eq!(times, [0, 254_000, 540_000].map(Some), "the whole run, at the earlier eviction");
    bench.send(json!({"do": "seek", "at": 500_000}));
    assert_eq!(bench.state["player"]["at"], 500_000);
    bench.send(json!({"do": "close_fork"}));
    assert_eq!((bench.state["player"].clone(), bench.share()), (player, link));

    bench.send(json!({"do": "select", "key": "node:n2"}));
    bench.send(open_fork);
    bench.send(json!({"do": "seek", "at": 30_000}));
    assert_has(&bench.state["picture"]["fork"]["picture"]["says"], "No problem is visible");
    bench.call(json!({"do": "press", "key": "node:n1"}));
    assert!(bench.state["picture"]["fork"].is_null(), "the fork lacks the new fault");
}

#[test]
fn a_late_fault_says_that_it_replaces_the_scripted_one() {
    for (at, is_noted) in [("50s", false), ("70s", true)] {
        let mut bench = Bench::open(
            json!({"do": "scene", "id": "a", "scenario": "node-failure", "at": at, "script": "replaceable"}),
        );
        bench.send(json!({"do": "press", "key": "node:n1"}));
        assert_eq!(bench.state["picture"]["note"].is_string(), is_noted, "{at}");
    }
}

#[test]
fn without_a_quorum_no_component_leads_and_no_node_counts_down() {
    let bench = Bench::open(
        json!({"do": "scene", "id": "a", "scenario": "quorum-loss", "kind": "map", "at": "90s"}),
    );
    let picture = &bench.state["picture"];
    assert_has(&picture["text"], "scheduler-1: no leader");
    assert_has(&picture["svg"], "no heartbeat");
    assert!(!picture.to_string().contains("Unknown"), "{picture}");
}

#[test]
fn a_scene_that_waits_for_a_prediction_explains_nothing() {
    let mut bench = Bench::open(dead_node_scene(true));
    bench.call(json!({"do": "select", "key": "node:n2"}));
    assert!(bench.state["selection"].is_object() && bench.state["wake"].is_null());
    assert!(bench.state["selection"]["explanation"].is_null());
    bench.call(dead_node_scene(false));
    assert!(bench.state["selection"]["explanation"].is_object() && bench.state["wake"] == 0);
}

#[test]
fn a_reload_and_a_link_give_the_same_run() {
    let mut bench = Bench::open(first_pod("a"));
    bench.run("kubectl apply -f mine.yaml\nsleep 70");
    bench.send(json!({"do": "press", "key": "node:n2"}));
    let link = bench.share();
    let mut reloaded = bench.reload(first_pod("a"));
    assert_eq!((reloaded.share(), reloaded.terminal.text()), (link.clone(), bench.terminal.text()));
    let breaks = items(&reloaded.state["picture"]["breaks"]);
    assert!(breaks.iter().any(|button| button["key"] == "node:n2" && button["repairs"] == true));
    reloaded.send(first_pod("b"));
    assert_has(&reloaded.run("kubectl get pod mine"), "NotFound");

    assert!(link.ends_with(&TestPage::open(&link).digest()));
    let request = json!({"do": "link", "fragment": link});
    let mut guest = Bench::open(request.clone());
    assert_has(&guest.take_event("message"), "same digest");
    assert!(guest.files.is_empty());
    guest.run("kubectl label pod mine by=guest");
    assert_has(&guest.reload(request).run("kubectl get pods -l by=guest"), "mine");
}

#[test]
fn links_of_release_0_2_open_after_a_confirmation() {
    for (name, command) in
        [("built-in", "get configmap note -o yaml"), ("manifest", "get pods --show-labels")]
    {
        let mut bench =
            Bench::open(json!({"do": "link", "fragment": load_fixture("links.json")[name]}));
        let fragment = bench.take_event("message")["anyway"].clone();
        bench.send(json!({"do": "link", "fragment": fragment, "anyway": true}));
        assert_has(&bench.run(command), "blue");
    }
}

#[test]
fn unknown_names_are_reported_and_damaged_work_is_ignored() {
    let mut bench = Bench::open(first_pod("a"));
    bench.run("kubectl apply -f mine.yaml");
    for request in [
        json!({"do": "scene", "id": "x", "scenario": "nowhere"}),
        json!({"do": "exercise", "id": "nowhere"}),
        json!({"do": "quiz", "chapter": "1", "id": "nowhere", "answer": "1"}),
        json!({"do": "scene", "id": "x", "scenario": "first-pod", "at": "nowhere"}),
    ] {
        bench.send(request);
        assert_has(&bench.take_event("message"), "nowhere");
    }
    bench.files.values_mut().for_each(|text| *text = text.replace("request(", "reqest("));
    let mut bench = bench.reload(first_pod("a"));
    assert_has(&bench.take_event("message"), "reqest");
    assert_has(&bench.run("kubectl get pods"), "ilk-pod");
}

#[test]
fn a_map_of_six_nodes_has_the_width_of_a_phone() {
    let mut bench = Bench::open(
        json!({"do": "scene", "id": "a", "scenario": "with-kubernetes-six", "at": "10s"}),
    );
    bench.send(json!({"do": "layout", "narrow": true}));
    for part in ["0 0 330 ", ">n6<", ">Ready<"] {
        assert_has(&bench.state["picture"]["svg"], part);
    }
}

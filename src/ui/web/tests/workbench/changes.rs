//! Tests where and how fast the clock plays, changes that follow a rewind, and the paths of requests.

use serde_json::{Value, json};

use super::{Bench, assert_has};

/// The scenario crashes etcd's leader at 60 s, and the leading scheduler at 100 s.
fn election_at(at: &str) -> Value {
    json!({"do": "scene", "id": "a", "scenario": "leader-election", "kind": "raft", "at": at})
}

fn millis(bench: &Bench) -> u64 {
    bench.state["player"]["at"].as_u64().expect("a time")
}

#[test]
fn the_clock_stops_before_a_scripted_fault_until_the_student_plays_on() {
    for (at, change) in [
        ("30s", "etcdctl move-leader 2 --endpoints=etcd-3:2379"),
        ("58s", "kubectl create configmap mine"),
        ("59700ms", "kubectl create configmap mine"),
    ] {
        let mut bench = Bench::open(election_at(at));
        for command in [change, "etcdctl member list", "kubectl get nodes"] {
            bench.run(command);
            bench.rest();
            if command.contains("move-leader") {
                // The student's own election first stops on its finished diagram.
                assert_has(&bench.state["picture"]["says"], "etcd-2");
                assert!(millis(&bench) < 31_000);
                // Play goes to the end of the change's playback, and then on to the scripted fault.
                for _ in 0..2 {
                    bench.send(json!({"do": "play", "on": true}));
                    bench.rest();
                }
            }
            assert!((59_500..60_000).contains(&millis(&bench)), "{command}: {}", millis(&bench));
            assert_has(&bench.state["picture"]["note"], "before the scenario's own step at 60");
        }
        let mut bench = bench.reload(election_at(at));
        assert_has(&bench.state["picture"]["note"], "own step at 60");
        bench.send(json!({"do": "play", "on": true}));
        bench.rest();
        assert_has(&bench.state["picture"]["says"], "It won 2 of 3 votes");
        assert!(millis(&bench) > 60_000 && bench.state["picture"]["note"].is_null());
    }
}

#[test]
fn undo_restores_the_changes_that_an_action_after_a_rewind_discarded() {
    for action in [
        json!({"do": "run", "text": "etcdctl member list"}),
        json!({"do": "run", "text": "kubectl create configmap earlier"}),
        json!({"do": "press", "key": "etcd-1"}),
    ] {
        let mut bench = Bench::open(election_at("30s"));
        bench.run("kubectl create configmap first; sleep 2");
        bench.run("kubectl create configmap second");
        bench.send(json!({"do": "seek", "at": 25_000}));
        bench.run("kubectl get configmaps");
        assert!(bench.events.is_empty(), "{:?}", bench.events);
        bench.send(action);
        assert_has(&bench.take_event("message"), "your later changes were removed");
        let mut bench = bench.reload(election_at("30s"));
        for expected in [[true, true, false], [true, false, false], [false; 3]] {
            bench.send(json!({"do": "undo"}));
            let listed = bench.run("kubectl get configmaps");
            assert_eq!(["first", "second", "earlier"].map(|name| listed.contains(name)), expected);
        }
    }
}

#[test]
fn a_stage_in_slow_motion_reaches_a_distant_result_within_a_minute() {
    let shows = json!({"conditions": "stage Erased", "view": "raft", "since": "91s"});
    let mut bench = Bench::open(json!({
        "do": "scene", "id": "a", "scenario": "isolated-leader", "kind": "raft", "shows": shows,
        "at": 59_800, "from": 59_800, "until": 62_400, "pace": 186,
    }));
    bench.send(json!({"do": "play", "on": true}));
    (0..150).for_each(|_| bench.call(json!({"do": "tick", "millis": 400})));
    assert_eq!(millis(&bench), 91_000);
}

#[test]
fn only_the_path_to_a_node_that_serves_nothing_is_drawn_as_lost() {
    for (at, expected) in [("80s", [2, 0, 1]), ("408700ms", [0, 2, 0])] {
        let bench =
            Bench::open(json!({"do": "scene", "id": "a", "scenario": "node-failure", "at": at}));
        let svg = bench.state["picture"]["svg"].as_str().expect("a drawing");
        let paths = |tone| svg.matches(&format!(r#"<g class="{tone}"><path class="flow""#)).count();
        assert_eq!(["ok", "wa", "lo"].map(paths), expected, "{at}");
    }
}

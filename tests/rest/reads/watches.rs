//! Watches: events, bookmarks, Tables and the ways in which a watch ends.

use serde_json::Value;

use super::{CORE, GEARS, ReadCluster, TABLE, text};

const RELABEL: &str =
    r#"(at: "55s", do: apply("relabel.yaml")), (at: "60s", do: delete("configmap/two"))"#;

fn summarize_events(events: &[Value]) -> Vec<String> {
    let name =
        |event: &Value| event["object"]["metadata"]["name"].as_str().unwrap_or("-").to_owned();
    events.iter().map(|event| format!("{} {}", text(&event["type"]), name(event))).collect()
}

fn resource_version(object: &Value) -> u64 {
    text(&object["metadata"]["resourceVersion"]).parse().expect("a number")
}

#[test]
fn watch_sends_added_and_deleted_when_objects_start_or_stop_matching() {
    let mut cluster = ReadCluster::with_scenario("", RELABEL);
    let mut watch = cluster.watch(&format!("{CORE}/configmaps?watch=1&labelSelector=tier=a"));
    assert_eq!(summarize_events(&cluster.drain_ready_events(&mut watch).0), ["ADDED one"]);
    assert_eq!(cluster.drain_ready_events(&mut watch), (Vec::new(), false));
    cluster.run_until(65);
    let (events, is_over) = cluster.drain_ready_events(&mut watch);
    assert_eq!(summarize_events(&events), ["DELETED one", "ADDED two", "DELETED two"]);
    assert!(
        !is_over
            && events.is_sorted_by(|previous, next| resource_version(&previous["object"])
                < resource_version(&next["object"]))
    );
}

#[test]
fn watch_from_a_list_version_has_no_gaps_or_duplicates() {
    let mut cluster = ReadCluster::with_scenario("", RELABEL);
    let list = format!("{CORE}/configmaps?labelSelector=set");
    let from = resource_version(&cluster.get(&list));
    cluster.run_until(65);
    let mut watch = cluster.watch(&format!("{list}&watch=true&resourceVersion={from}"));
    assert_eq!(
        summarize_events(&cluster.drain_ready_events(&mut watch).0),
        ["MODIFIED one", "MODIFIED two", "DELETED two"]
    );
}

#[test]
fn watch_sends_bookmarks_after_initial_events_and_on_progress() {
    let mut cluster = ReadCluster::new();
    let options =
        "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
    let mut watch = cluster.watch(&format!("{GEARS}?watch=true&{options}"));
    let (initial, _) = cluster.drain_ready_events(&mut watch);
    assert_eq!(summarize_events(&initial), ["ADDED small", "BOOKMARK -"]);
    assert_eq!(
        initial[1]["object"]["metadata"]["annotations"]["k8s.io/initial-events-end"],
        "true"
    );
    cluster.run_until(115);
    let (later, _) = cluster.drain_ready_events(&mut watch);
    assert_eq!(summarize_events(&later), ["BOOKMARK -"]);
    assert_eq!(resource_version(&later[0]["object"]), resource_version(&cluster.get(GEARS)));
}

#[test]
fn table_watch_sends_column_definitions_only_in_the_first_event() {
    let cluster = ReadCluster::new();
    let mut watch = cluster.watch_as(&format!("{CORE}/pods?watch=true"), TABLE);
    let (events, _) = cluster.drain_ready_events(&mut watch);
    let has_columns = events.iter().map(|event| event["object"]["columnDefinitions"].is_array());
    assert_eq!(has_columns.collect::<Vec<_>>(), [true, false, false]);
    assert!(events.iter().all(|event| event["object"]["rows"][0]["cells"][2] == "Running"));
}

#[test]
fn a_compacted_or_future_revision_ends_a_watch_with_410() {
    let mut cluster = ReadCluster::with_scenario("", r#"(at: "70s", do: etcdctl("compact $rev"))"#);
    let past = cluster.clone();
    let target =
        format!("{CORE}/pods?watch=true&resourceVersion={}", resource_version(&cluster.get(GEARS)));
    cluster.run_until(75);
    let mut ahead = cluster.watch(&format!("{CORE}/pods?watch=true"));
    let expiry: Value = serde_json::from_slice(&ahead.expire()).expect("an event");
    assert_eq!(expiry["object"]["code"], 410);
    for (events, is_over) in [
        cluster.drain_ready_events(&mut cluster.watch(&target)),
        past.drain_ready_events(&mut ahead),
    ] {
        assert!(is_over);
        assert_eq!(summarize_events(&events), ["ERROR -"]);
        assert_eq!(events[0]["object"]["code"], 410);
    }
}

#[test]
fn watch_ends_when_its_crd_is_deleted() {
    let mut cluster =
        ReadCluster::with_scenario("", r#"(at: "55s", do: delete("crd/gears.example.com"))"#);
    let mut watch = cluster.watch(&format!("{GEARS}?watch=true"));
    assert!(!cluster.drain_ready_events(&mut watch).1);
    cluster.run_until(80);
    assert!(cluster.drain_ready_events(&mut watch).1);
    assert_eq!(cluster.response(GEARS).status, 404);
}

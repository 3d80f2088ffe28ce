//! Tests that the comparison of timelines can fail, and that the records and their count in the manual are current.

use serde_json::{Value, json};

use super::*;

/// Condenses the rows of the pod `p`, written as `SECOND READY STATUS RESTARTS | …`.
fn timeline(rows: &str) -> PodTimelines {
    let observations = rows.split(" | ").map(|row| {
        let (at, cells) = row.split_once(' ').unwrap();
        let cells: Vec<Value> =
            ["p"].into_iter().chain(cells.split(' ')).map(Value::from).collect();
        Observation::from_cells(at.parse().unwrap(), &cells).unwrap()
    });
    condense(&observations.collect::<Vec<_>>(), 100.0)
}

fn situation(text: &str) -> NodeRecord {
    NodeRecord::parse(text, "example.json".into()).unwrap()
}

#[test]
fn rows_agree_only_within_the_noise_of_a_real_kubelet() {
    let record = situation(r#"{"duration": 100}"#);
    let real = timeline("0 1/1 Running 0 | 20 0/1 Error 0 | 50 1/1 Running 1");
    let rows = [
        ("0 0/1 Pending 0 | 4 1/1 Running 0 | 20 0/1 Error 0 | 50 1/1 Running 1", true),
        ("0 0/1 Pending 0 | 5 1/1 Running 0 | 25 0/1 Error 0 | 55 1/1 Running 1", false),
        ("0 1/1 Running 0 | 25 0/1 Error 0 | 55 1/1 Running 1", true),
        ("0 1/1 Running 0 | 26 0/1 Error 0 | 56 1/1 Running 1", false),
        ("0 1/1 Running 0 | 20 0/1 CrashLoopBackOff 0 | 33 1/1 Running 1", true),
        ("0 1/1 Running 0 | 20 0/1 CrashLoopBackOff 0 | 32 1/1 Running 1", false),
        ("0 1/1 Running 0 | 20 0/1 Init:Error 0 | 50 1/1 Running 1", false),
        ("0 1/1 Running 0 | 20 0/1 ErrImagePull 0 | 50 1/1 Running 1", false),
        ("0 1/1 Running 0 | 20 0/1 Error 0 | 50 0/1 Running 1", false),
        ("0 1/1 Running 0 | 20 0/1 Error 0 | 50 1/1 Running 2", false),
        ("0 1/1 Running 0 | 20 0/1 Error 0 | 50 1/1 Running 1 | 95 0/1 Error 1", true),
        ("0 1/1 Running 0 | 20 0/1 Error 0 | 50 1/1 Running 1 | 94 0/1 Error 1", false),
        ("0 1/1 Running 0 | 20 0/1 Error 0", false),
    ];
    for (rows, agrees) in rows {
        let other = timeline(rows);
        assert_eq!(differences(&record, &real, &other).is_empty(), agrees, "{rows}");
        assert_eq!(differences(&record, &other, &real).is_empty(), agrees, "reversed: {rows}");
    }
}

#[test]
fn phase_exits_and_names_must_be_equal_unless_the_pod_is_ignored() {
    let real = timeline("0 1/1 Running 0");
    let mut other = real.clone();
    let pod = other.get_mut("p").unwrap();
    pod.phase = "Failed".to_owned();
    pod.exits.insert("app Error 137".to_owned());
    let found = differences(&situation(r#"{"duration": 100}"#), &real, &other);
    assert_eq!(found, ["p: phase , not Failed", r#"p: exits {}, not {"app Error 137"}"#]);

    let ignoring = situation(r#"{"duration": 100, "ignored": ["p"]}"#);
    assert!(differences(&ignoring, &real, &other).is_empty());
    assert_eq!(differences(&ignoring, &real, &PodTimelines::new()), [r#"pods ["p"], not []"#]);
}

#[test]
fn recording_is_condensed_to_rows_a_phase_and_exits() {
    let exit = |code: i32| json!({"terminated": {"reason": "Error", "exitCode": code}});
    let status =
        json!({"phase": "Running", "containerStatuses": [{"name": "app", "lastState": exit(1)}]});
    let killed =
        json!({"phase": "Failed", "containerStatuses": [{"name": "app", "state": exit(137)}]});
    let lines = [
        json!({"t": 0.26, "row": ["w-zzzzz", "1/1", "Running", "1", "(2s", "ago)", "9s"]}),
        json!({"t": 1, "row": ["w-zzzzz", "1/1", "Running", "1", "(3s", "ago)", "10s"]}),
        json!({"t": 1, "type": "MODIFIED", "object": {"metadata": {"name": "w-zzzzz"}, "status": status}}),
        json!({"t": 2, "type": "MODIFIED", "object": {
            "metadata": {"name": "w-zzzzz", "deletionTimestamp": "now"}, "status": killed,
        }}),
        json!({"t": 3, "type": "DELETED", "object": {"metadata": {"name": "w-bbbbb"}}}),
        json!({"t": 11, "row": ["late", "0/1", "Pending", "0"]}),
    ];
    let observations = lines.map(|line| Observation::parse(&line.to_string()).unwrap());
    let text = situation(r#"{"duration": 10}"#).to_text(&condense(&observations, 10.0));
    let expected = json!({
        "w-#0": {"rows": [[0.3, "1/1", "Running", 1]], "phase": "Running", "exits": ["app Error 1"]},
        "w-#1": {"rows": [[3.3, "", "gone", 0]], "phase": "gone", "exits": []},
    });
    assert_eq!(serde_json::from_str::<Value>(&text).unwrap()["pods"], expected);
}

#[test]
fn every_record_is_read_whole() {
    for name in node_record_names().unwrap() {
        let record = NodeRecord::load(&name).unwrap();
        let text = read(&record::directory().join(format!("{name}.json"))).unwrap();
        assert_eq!(record.to_text(&record.pods().unwrap()), text, "{name}");
        assert!(record.steps().unwrap().is_sorted_by_key(|step| step.at), "{name}");
    }
}

#[test]
fn manual_counts_the_records_and_those_that_differ() {
    let (names, differing) = (node_record_names().unwrap(), differing_node_records().unwrap());
    let manual = read(&package_path("../../book/manual/differential-test.md")).unwrap();
    let sentence = format!(
        "Of {} recorded situations on a real node, {} agree and {} ",
        names.len(),
        names.len() - differing.len(),
        differing.len()
    );
    assert!(manual.contains(&sentence), "differential-test.md must say: {sentence}");
    for name in differing.keys() {
        assert!(names.contains(name), "differing.toml names {name}, which is no record");
    }
}

//! Recordings store the Prova version, and a replay reports a version mismatch.

use prova_course::learner_progress::fingerprint;
use serde_json::{Value, json};

use crate::folder::TestDir;

const CAVEAT: &str = "differences may come from the version";

/// Creates a directory with the recording `new.jsonl`, and returns it with the recording's header.
fn dir_with_recording(name: &str) -> (TestDir, Value) {
    let folder = TestDir::with_release_files(name);
    assert_eq!(folder.run("run green.ron --quiet --record new.jsonl").code, 0);
    let header = folder.read_file("new.jsonl").lines().next().unwrap().parse().unwrap();
    (folder, header)
}

#[test]
fn recording_header_contains_the_version_and_engine_fingerprint() {
    let (_, header) = dir_with_recording("header");
    let pinned = include_str!("../digests.txt").split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(header["version"], env!("CARGO_PKG_VERSION"));
    assert_eq!(header["engine"], fingerprint(&pinned));
}

#[test]
fn replay_mismatch_omits_the_version_hint_when_the_engine_is_unchanged() {
    let (folder, _) = dir_with_recording("same-engine");
    folder.replace("new.jsonl", "\"seed\":1", "\"seed\":2");
    let output = folder.run("replay new.jsonl");
    assert!(output.code == 4 && !output.contains("version"), "{output:?}");
    let json = folder.run("replay new.jsonl --json").json();
    assert_eq!((&json["other_engine"], &json["remarks"]), (&json!(false), &json!([])));
}

#[test]
fn replay_reports_a_different_engine_fingerprint() {
    let (folder, header) = dir_with_recording("other-engine");
    folder.replace("new.jsonl", header["engine"].as_str().unwrap(), "0123456789abcdef");
    folder.replace("new.jsonl", "\"seed\":1", "\"seed\":2");
    let output = folder.run("replay new.jsonl");
    assert!(output.contains("0123456789abcdef") && output.contains(CAVEAT), "{output:?}");
    assert_eq!(output.code, 4);
}

#[test]
fn replay_identifies_a_0_1_0_recording() {
    let folder = TestDir::with_release_files("released");
    for name in ["recording.jsonl", "trace.jsonl"] {
        let output = folder.run(&format!("replay {name}"));
        assert!(output.contains("Prova 0.1.0") && output.contains(CAVEAT), "{output:?}");
        assert!(folder.run(&format!("replay {name} --lang tr")).contains("sürümden"));
        let json = folder.run(&format!("replay {name} --json")).json();
        assert_eq!(json["recorded_by"], json!({"version": "0.1.0", "engine": null}));
        assert_eq!(json["replayed_by"]["version"], env!("CARGO_PKG_VERSION"));
        assert_eq!(json["other_engine"], true);
        assert!(json["remarks"][0].as_str().unwrap().contains(CAVEAT));
    }
}

#[test]
fn invalid_recorded_input_mentions_the_version() {
    let folder = TestDir::with_release_files("refused-inputs");
    folder.replace("recording.jsonl", "until:", "untill:");
    let output = folder.run("replay recording.jsonl");
    assert!(output.code == 3 && output.contains(CAVEAT), "{output:?}");
}

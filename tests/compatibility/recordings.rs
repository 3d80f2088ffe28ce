//! A recording names the Prova that wrote it, and a replay by another one says so.

use prova::course::progress::fingerprint;
use serde_json::{Value, json};

use crate::folder::Folder;

const CAVEAT: &str = "differences may come from the version";

/// A folder with `new.jsonl`, and the header of that recording.
fn recorded(name: &str) -> (Folder, Value) {
    let folder = Folder::of_release(name);
    assert_eq!(folder.run("run green.ron --quiet --record new.jsonl").code, 0);
    let header = folder.text("new.jsonl").lines().next().unwrap().parse().unwrap();
    (folder, header)
}

#[test]
fn a_recording_carries_the_version_and_the_fingerprint_of_the_pinned_digests() {
    let (_, header) = recorded("header");
    let pinned = include_str!("../digests.txt").split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(header["version"], env!("CARGO_PKG_VERSION"));
    assert_eq!(header["engine"], fingerprint(&pinned));
}

#[test]
fn a_difference_on_the_same_engine_is_not_put_down_to_the_version() {
    let (folder, _) = recorded("same-engine");
    folder.replace("new.jsonl", "\"seed\":1", "\"seed\":2");
    let output = folder.run("replay new.jsonl");
    assert!(output.code == 4 && !output.says("version"), "{output:?}");
    let json = folder.run("replay new.jsonl --json").json();
    assert_eq!((&json["other_engine"], &json["remarks"]), (&json!(false), &json!([])));
}

#[test]
fn another_engine_of_the_same_version_is_named_and_still_differs() {
    let (folder, header) = recorded("other-engine");
    folder.replace("new.jsonl", header["engine"].as_str().unwrap(), "0123456789abcdef");
    folder.replace("new.jsonl", "\"seed\":1", "\"seed\":2");
    let output = folder.run("replay new.jsonl");
    assert!(output.says("0123456789abcdef") && output.says(CAVEAT), "{output:?}");
    assert_eq!(output.code, 4);
}

#[test]
fn a_recording_of_0_1_0_is_said_to_be_of_that_version() {
    let folder = Folder::of_release("released");
    for name in ["recording.jsonl", "trace.jsonl"] {
        let output = folder.run(&format!("replay {name}"));
        assert!(output.says("Prova 0.1.0") && output.says(CAVEAT), "{output:?}");
        assert!(folder.run(&format!("replay {name} --lang tr")).says("sürümden"));
        let json = folder.run(&format!("replay {name} --json")).json();
        assert_eq!(json["recorded_by"], json!({"version": "0.1.0", "engine": null}));
        assert_eq!(json["replayed_by"]["version"], env!("CARGO_PKG_VERSION"));
        assert_eq!(json["other_engine"], true);
        assert!(json["remarks"][0].as_str().unwrap().contains(CAVEAT));
    }
}

#[test]
fn inputs_that_this_version_refuses_name_the_version_too() {
    let folder = Folder::of_release("refused-inputs");
    folder.replace("recording.jsonl", "until:", "untill:");
    let output = folder.run("replay recording.jsonl");
    assert!(output.code == 3 && output.says(CAVEAT), "{output:?}");
}

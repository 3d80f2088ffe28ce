//! A file of a later format version is refused by its name and version, and never rewritten.

use prova::course::{progress, salvage};

use crate::folder::{Folder, Output};
use crate::stored::{KEYS, PROGRESS, SESSION};

/// What a later version may write: today's shape, another shape, another syntax.
const LATER: [&str; 3] = [
    "(version: 2, title: \"A\", exercises: {\"14-b-alarmi-kisalt\": (state: done)})",
    "// newer\n(keys: 3, steps: [teleport(1)], exercises: [(state: mastered)], version: 2)",
    "(version: 2, exercises: <1 | 2>)",
];

fn assert_refused(output: &Output, file: &str, code: i32) {
    assert!(output.says(file) && output.says("version 2"), "{output:?}");
    assert_eq!(output.code, code, "{output:?}");
}

#[test]
fn a_later_progress_is_neither_read_nor_repaired() {
    for text in LATER {
        let folder = Folder::empty("later-progress");
        folder.write(PROGRESS, text);
        for wish in ["--list", "--repair", "14-b --hint", "14-b --skip", "14-b --once", "--line"] {
            assert_refused(&folder.run(&format!("learn {wish}")), PROGRESS, 6);
        }
        // Scenarios need no progress.
        assert_refused(&folder.run("frame first-pod"), PROGRESS, 0);
        assert_eq!(folder.text(PROGRESS), text);
        let loaded = progress::parse(PROGRESS, text);
        assert!(loaded.diagnostics.iter().any(|found| found.code.code == "P0804"), "{text}");
        assert_eq!(salvage::salvage(PROGRESS, text.as_bytes()), salvage::Salvage::default());
    }
}

#[test]
fn the_dashboard_does_not_write_into_a_later_progress() {
    let folder = Folder::empty("later-dashboard");
    folder.write(PROGRESS, LATER[0]);
    let output = folder.run_with(&["dashboard", "--plain"], "l\n14-b\nh\n");
    assert_refused(&output, PROGRESS, 6);
    assert_eq!(folder.text(PROGRESS), LATER[0]);
}

#[test]
fn repair_takes_nothing_from_a_later_progress_that_was_set_aside() {
    let (folder, aside) = (Folder::empty("later-aside"), format!("{PROGRESS}.bozuk"));
    folder.write(&aside, LATER[0]);
    let output = folder.run("learn --repair");
    assert_refused(&output, &aside, 0);
    assert!(output.says("nothing to restore"), "{output:?}");
}

#[test]
fn a_later_scenario_is_refused_for_its_version_and_not_for_its_words() {
    let folder = Folder::empty("later-scenario");
    for text in LATER {
        folder.write("next.ron", text);
        let output = folder.run("run next.ron");
        assert_refused(&output, "next.ron", 3);
        assert!(!output.says("[P02"), "{output:?}");
    }
}

#[test]
fn later_keys_are_refused_and_the_default_keys_hold() {
    let folder = Folder::empty("later-keys");
    for text in LATER {
        folder.write(KEYS, text);
        assert_refused(&folder.run("dashboard --plain"), KEYS, 0);
        assert_eq!(folder.text(KEYS), text);
    }
}

#[test]
fn a_later_session_stays_and_the_new_one_is_kept_beside_it() {
    let folder = Folder::of_release("later-session");
    folder.write(KEYS, "()");
    folder.write(SESSION, LATER[0]);
    assert_refused(&folder.run("new mine.ron --from-session"), SESSION, 6);
    // Two actions, each the first of the first node's menu.
    let keys = "g\n20s\nj\nm\nenter\ng\n25s\nm\nenter\n";
    let output = folder.run_with(&["dashboard", "green.ron", "--plain"], keys);
    assert_refused(&output, SESSION, 0);
    assert!(output.says(".prova/oturum-2.ron"), "{output:?}");
    assert_eq!(folder.text(SESSION), LATER[0]);
    assert_eq!(folder.text(".prova/oturum-2.ron").matches("do: ").count(), 2);
}

#[test]
fn a_later_recording_or_trace_is_neither_replayed_nor_overwritten() {
    let folder = Folder::of_release("later-recording");
    folder.replace("recording.jsonl", "\"v\":1", "\"v\":2");
    folder.replace("trace.jsonl", "\"v\":1,\"what\"", "\"v\":2,\"what\"");
    let before = folder.text("recording.jsonl");
    assert_refused(&folder.run("replay recording.jsonl"), "recording.jsonl", 6);
    assert_refused(&folder.run("replay trace.jsonl"), "trace.jsonl", 6);
    assert_refused(&folder.run("run green.ron --record recording.jsonl"), "recording.jsonl", 6);
    assert_eq!(folder.text("recording.jsonl"), before);
}

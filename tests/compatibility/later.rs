//! A file with a newer format version is rejected, with its name and version, and never rewritten.

use prova_course::{learner_progress, progress_recovery};

use crate::folder::{CommandOutput, TestDir};
use crate::stored::{KEYS, PROGRESS, SESSION};

/// Examples of files with a newer format version: one with the current structure, one with a different
/// structure and one with a different syntax.
const NEWER_FORMATS: [&str; 3] = [
    "(version: 2, title: \"A\", exercises: {\"14-b-alarmi-kisalt\": (state: done)})",
    "// newer\n(keys: 3, steps: [teleport(1)], exercises: [(state: mastered)], version: 2)",
    "(version: 2, exercises: <1 | 2>)",
];

fn assert_rejected(output: &CommandOutput, file: &str, code: i32) {
    assert!(output.contains(file) && output.contains("version 2"), "{output:?}");
    assert_eq!(output.code, code, "{output:?}");
}

#[test]
fn newer_progress_file_is_not_read_or_repaired() {
    for text in NEWER_FORMATS {
        let folder = TestDir::empty("later-progress");
        folder.write(PROGRESS, text);
        for args in ["--list", "--repair", "14-b --hint", "14-b --skip", "14-b --once", "--line"] {
            assert_rejected(&folder.run(&format!("learn {args}")), PROGRESS, 6);
        }
        // Opening a scenario still succeeds, because it does not need the progress file.
        assert_rejected(&folder.run("frame first-pod"), PROGRESS, 0);
        assert_eq!(folder.read_file(PROGRESS), text);
        let loaded = learner_progress::parse(PROGRESS, text);
        assert!(loaded.diagnostics.iter().any(|found| found.code.code == "P0804"), "{text}");
        assert_eq!(
            progress_recovery::recover_progress(PROGRESS, text.as_bytes()),
            progress_recovery::RecoveredProgress::default()
        );
    }
}

#[test]
fn dashboard_does_not_overwrite_a_newer_progress_file() {
    let folder = TestDir::empty("later-dashboard");
    folder.write(PROGRESS, NEWER_FORMATS[0]);
    let output = folder.run_with_stdin(&["dashboard", "--plain"], "l\n14-b\nh\n");
    assert_rejected(&output, PROGRESS, 6);
    assert_eq!(folder.read_file(PROGRESS), NEWER_FORMATS[0]);
}

#[test]
fn repair_ignores_a_newer_progress_backup() {
    let (folder, aside) = (TestDir::empty("later-aside"), format!("{PROGRESS}.bozuk"));
    folder.write(&aside, NEWER_FORMATS[0]);
    let output = folder.run("learn --repair");
    assert_rejected(&output, &aside, 0);
    assert!(output.contains("nothing to restore"), "{output:?}");
}

#[test]
fn scenario_with_a_newer_format_reports_only_a_version_error() {
    let folder = TestDir::empty("later-scenario");
    for text in NEWER_FORMATS {
        folder.write("next.ron", text);
        let output = folder.run("run next.ron");
        assert_rejected(&output, "next.ron", 3);
        assert!(!output.contains("[P02"), "{output:?}");
    }
}

#[test]
fn newer_key_file_falls_back_to_default_bindings() {
    let folder = TestDir::empty("later-keys");
    for text in NEWER_FORMATS {
        folder.write(KEYS, text);
        assert_rejected(&folder.run("dashboard --plain"), KEYS, 0);
        assert_eq!(folder.read_file(KEYS), text);
    }
}

#[test]
fn newer_session_file_is_not_overwritten() {
    let folder = TestDir::with_release_files("later-session");
    folder.write(KEYS, "()");
    folder.write(SESSION, NEWER_FORMATS[0]);
    assert_rejected(&folder.run("new mine.ron --from-session"), SESSION, 6);
    // These keys run the first action in the first node's menu twice.
    let keys = "g\n20s\nj\nm\nenter\ng\n25s\nm\nenter\n";
    let output = folder.run_with_stdin(&["dashboard", "green.ron", "--plain"], keys);
    assert_rejected(&output, SESSION, 0);
    assert!(output.contains(".prova/oturum-2.ron"), "{output:?}");
    assert_eq!(folder.read_file(SESSION), NEWER_FORMATS[0]);
    assert_eq!(folder.read_file(".prova/oturum-2.ron").matches("do: ").count(), 2);
}

#[test]
fn newer_recording_is_not_replayed_or_overwritten() {
    let folder = TestDir::with_release_files("later-recording");
    folder.replace("recording.jsonl", "\"v\":1", "\"v\":2");
    folder.replace("trace.jsonl", "\"v\":1,\"what\"", "\"v\":2,\"what\"");
    let before = folder.read_file("recording.jsonl");
    assert_rejected(&folder.run("replay recording.jsonl"), "recording.jsonl", 6);
    assert_rejected(&folder.run("replay trace.jsonl"), "trace.jsonl", 6);
    assert_rejected(&folder.run("run green.ron --record recording.jsonl"), "recording.jsonl", 6);
    assert_eq!(folder.read_file("recording.jsonl"), before);
}

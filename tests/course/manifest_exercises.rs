//! Exercises of manifests and incidents, as a learner meets them on the command line.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

const ROLE: &str = "alistirmalar/04-b-yalnizca-baksin";
const OLD_SOLUTION: &str =
    include_str!("../../scenarios/exercises/04-b-yalnizca-baksin/solution.ron");
const JOURNAL: &str = "alistirmalar/09-x-kasaya-ulasilamiyor/journal.txt";
const REPAIR: &str = r#"{"spec":{"selector":{"surum":null}}}"#;

fn place(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("manifests").join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(folder.join(ROLE)).unwrap();
    folder
}

/// The exit code, and both streams.
fn learn(place: &Path, words: &[&str]) -> (i32, String) {
    let mut command = crate::program::command();
    command.args(["--lang", "en", "learn"]).args(words).current_dir(place).stdin(Stdio::null());
    let output = command.env("XDG_DATA_HOME", place).output().unwrap();
    (
        output.status.code().unwrap(),
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap(),
    )
}

fn edit(file: &Path, from: &str, to: &str) {
    let text = std::fs::read_to_string(file).unwrap();
    assert!(text.contains(from), "{text}");
    std::fs::write(file, text.replace(from, to)).unwrap();
}

#[test]
fn an_old_answer_counts_until_a_manifest_is_changed() {
    let here = place("old");
    let old = here.join(ROLE).join("scenario.ron");
    std::fs::write(&old, OLD_SOLUTION.replace("name: view", "name: edit")).unwrap();
    let (code, said) = learn(&here, &["04-b", "--once"]);
    assert!(code == 1 && said.contains("your earlier answer is graded"), "{said}");
    assert!(said.contains("The role edit") && !said.contains("The role admin"), "{said}");
    std::fs::write(&old, OLD_SOLUTION).unwrap();
    assert_eq!(learn(&here, &["04-b", "--once", "--json"]).0, 0);
    edit(&here.join(ROLE).join("rapor.yaml"), "name: admin", "name: view");
    let (code, said) = learn(&here, &["04-b", "--once"]);
    assert!(code == 1 && said.contains("scenario.ron is ignored"), "{said}");
}

#[test]
fn an_untouched_manifest_shows_no_cause_and_an_error_shows_its_place() {
    let here = place("untouched");
    let (code, said) = learn(&here, &["04-b", "--once"]);
    assert!(code == 1 && !said.contains("note ") && !said.contains("may also"), "{said}");
    assert!(here.join(ROLE).join("ad-alanlari.yaml").exists());
    edit(&here.join(ROLE).join("rapor.yaml"), "subjects:", "subject:");
    let (code, said) = learn(&here, &["04-b", "--once"]);
    assert!(code == 3 && said.contains("rapor.yaml:9:1"), "{code}: {said}");
}

#[test]
fn an_incident_is_graded_by_its_journal_which_holds_only_requests() {
    let here = place("incident");
    assert_eq!(learn(&here, &["09-x", "--", "patch", "service", "kasa", "-p", REPAIR]).0, 0);
    let (_, said) = learn(&here, &["09-x", "--", "get", "service", "kasa", "-o", "wide"]);
    assert!(said.contains("app=kasa") && !said.contains("surum"), "{said}");
    assert_eq!(learn(&here, &["09-x", "--once", "--json"]).0, 0);
    let journal = std::fs::read_to_string(here.join(JOURNAL)).unwrap();
    for line in ["recover(node(\"n1\"))", "at 10s"] {
        std::fs::write(here.join(JOURNAL), format!("{journal}{line}\n")).unwrap();
        let (code, said) = learn(&here, &["09-x", "--once", "--json"]);
        assert!(code == 1 && said.contains("\"invalid\""), "{said}");
    }
}

#[test]
fn a_skipped_exercise_shows_its_solution() {
    let here = place("skipped");
    assert_eq!(learn(&here, &["04-b", "--solution"]).0, 1);
    learn(&here, &["04-b", "--skip"]);
    let (code, said) = learn(&here, &["04-b", "--solution"]);
    assert!(code == 0 && said.contains("kind: RoleBinding"), "{said}");
}

#[test]
fn a_file_that_is_no_manifest_is_reported_at_that_file() {
    let here = place("no-manifest");
    for text in ["hello\n", "kind: RoleBinding\n"] {
        std::fs::write(here.join(ROLE).join("rapor.yaml"), text).unwrap();
        let (code, said) = learn(&here, &["04-b", "--once"]);
        assert!(code == 3 && said.contains(&format!("--> {ROLE}/rapor.yaml")), "{said}");
        assert!(!said.contains("stage.ron"), "{said}");
    }
}

#[test]
fn a_write_keeps_what_another_window_wrote_or_reset_meanwhile() {
    for (name, other) in [("write", &["--", "create", "cm", "other"][..]), ("reset", &["--reset"])]
    {
        let here = place(name);
        assert_eq!(learn(&here, &["09-x", "--", "create", "cm", "first"]).0, 0);
        let mut command = crate::program::command();
        command.args(["--lang", "en", "learn", "09-x", "--", "create", "-f", "-"]);
        command.current_dir(&here).env("XDG_DATA_HOME", &here);
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped());
        let mut slow = command.spawn().unwrap();
        let mut input = slow.stdin.take().unwrap();
        // More than a pipe holds: once it is written, the command has read the journal.
        input.write_all(format!("# {}\n", "-".repeat(97)).repeat(3_000).as_bytes()).unwrap();
        assert_eq!(learn(&here, &[&["09-x"], other].concat()).0, 0);
        let theirs = std::fs::read_to_string(here.join(JOURNAL)).unwrap();
        input.write_all(b"apiVersion: v1\nkind: ConfigMap\nmetadata: {name: belated}\n").unwrap();
        drop(input);
        let output = slow.wait_with_output().unwrap();
        let said = String::from_utf8(output.stderr).unwrap();
        assert!(!output.status.success() && said.contains("another window"), "{said}");
        assert_eq!(std::fs::read_to_string(here.join(JOURNAL)).unwrap(), theirs);
        let own = here.join(said.split_whitespace().last().unwrap());
        assert!(std::fs::read_to_string(own).unwrap().contains("belated"));
    }
}

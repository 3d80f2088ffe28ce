//! Tests that the sessions, a journal, an exam file and a recording of release 0.13.0 still load and behave the same.
//!
//! That release stored each request of a loop as a step, and the path of a dashboard's manifest instead of its text.

use crate::folder::TestDir;
use crate::stored_0_2_0::run_ok;
use crate::stored_0_9_0::assert_answers_pass;

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.13.0", name)
}

/// The suffixes of the pods that a session labeled by their names.
fn labeled_pods(folder: &TestDir, file: &str) -> Vec<String> {
    let line = format!("kubectl {file} --at 90s -- get pods -l inspected=true -o name");
    let names = run_ok(folder, &line).stdout;
    names.lines().map(|name| name.replace("pod/web-7f97cf5df4-", "")).collect()
}

#[test]
fn a_session_with_a_loop_a_forced_deletion_and_a_drain_keeps_its_pod_names() {
    let folder = samples("loop");
    assert_eq!(labeled_pods(&folder, "loop.ron"), ["l7kxt", "wz6rq"]);
    run_ok(&folder, "run loop.ron");
}

#[test]
fn a_dashboard_session_finds_the_manifest_that_it_names() {
    let pods = labeled_pods(&samples("dashboard"), ".prova/oturum.ron");
    assert_eq!(pods, ["l2lbx", "l7kxt", "wz6rq"]);
}

#[test]
fn a_journal_with_a_loop_keeps_its_mark() {
    assert_answers_pass(&samples("journal"), &["09-x-kasaya-ulasilamiyor"]);
}

#[test]
fn a_recording_of_faults_and_commands_replays() {
    let output = samples("recording").run("replay recording.jsonl --json");
    // The digests of a run may change between releases, which gives exit code 4.
    assert!([0, 4].contains(&output.code), "{output:?}");
    assert_eq!(output.json()["recorded_by"]["version"], "0.13.0");
}

#[test]
fn an_exam_with_requests_and_a_deleted_pod_gets_the_same_grade() {
    let grades = run_ok(&samples("exam"), "grade handed-in --exam codes.csv --csv");
    assert!(grades.contains("Ada Lovelace,,,,100,100,graded,"), "{grades:?}");
}

//! Tests that the answers, a session, a recording and an exam file of release 0.10.0 still load and behave the same.
//!
//! That release shared a node's CPU by another rule, so all its samples have traffic. The answer to 17-a is near the
//! limit of what it accepted. Links and browser storage are tested in `src/ui/web/tests/workbench/stored_0_10_0.rs`.

use crate::folder::TestDir;
use crate::stored_0_2_0::run_ok;

const SOLVED: [&str; 4] = [
    "07-a-isinmadan-sahneye",
    "09-b-son-musteri",
    "17-a-kuyrugunu-kovalayan",
    "17-c-cogunluksuz-magaza",
];

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.10.0", name)
}

#[test]
fn answers_under_load_keep_their_marks() {
    crate::stored_0_9_0::assert_answers_pass(&samples("answers"), &SOLVED);
}

#[test]
fn a_session_keeps_the_name_of_a_pod_that_an_autoscaler_added() {
    let line = "kubectl session.ron --at 420s -- get pods -l inspected=true -o name";
    assert_eq!(run_ok(&samples("session"), line).stdout, "pod/frontend-6fbd7cc8cd-62md5\n");
}

#[test]
fn a_recording_with_traffic_replays() {
    let output = samples("recording").run("replay recording.jsonl --json");
    // The digests of a run may change between releases, which gives exit code 4.
    assert!([0, 4].contains(&output.code), "{output:?}");
    assert_eq!(output.json()["recorded_by"]["version"], "0.10.0");
}

#[test]
fn a_repaired_autoscaler_gets_the_same_grade() {
    let line = "grade handed-in --exam codes.csv --secret plum-kettle-march --csv";
    let grades = run_ok(&samples("grade"), line);
    assert!(grades.contains("Ada Lovelace,,,,100,100,graded,"), "{grades:?}");
}

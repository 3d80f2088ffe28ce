//! Tests that the answers, a session, a recording and an exam file of release 0.9.0 still load and behave the same.
//!
//! That release noticed a silent node 5 s late. Its answers here are near the limits of what it accepted.
//! Links and browser storage are tested in `src/ui/web/tests/workbench/stored_0_9_0.rs`.

use prova_course::{ExerciseState, learner_progress};

use crate::folder::TestDir;
use crate::stored::PROGRESS;
use crate::stored_0_2_0::run_ok;

const SOLVED: [&str; 6] = [
    "02-b-kim-canli",
    "09-f-olu-numara",
    "14-a-dugum-zaman-cizgisi",
    "14-b-alarmi-kisalt",
    "14-c-iki-kopya",
    "14-f-dalgalanmaya-sabir",
];

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.9.0", name)
}

/// Checks that these exercises are stored as done, and that their answers still pass.
pub(crate) fn assert_answers_pass(folder: &TestDir, ids: &[&str]) {
    let stored = learner_progress::parse(PROGRESS, &folder.read_file(PROGRESS)).value.unwrap();
    for id in ids {
        assert_eq!(stored.state(id), ExerciseState::Done, "{id}");
        let grades = run_ok(folder, &format!("grade . {id} --json")).json();
        assert_eq!(grades["students"][0]["exercises"][0]["result"], "passed", "{grades}");
    }
}

#[test]
fn answers_about_a_silent_node_keep_their_marks() {
    assert_answers_pass(&samples("answers"), &SOLVED);
}

#[test]
fn a_session_keeps_the_name_of_a_pod_that_replaced_an_evicted_one() {
    let line = "kubectl session.ron --at 460s -- get pods -l inspected=true -o name";
    assert_eq!(run_ok(&samples("session"), line).stdout, "pod/database-bb4766599-d54fk\n");
}

#[test]
fn a_recording_is_not_taken_for_one_of_a_later_release() {
    // As text, "0.9.0" sorts after "0.10.0".
    let output = samples("recording").run("replay recording.jsonl --json");
    // The digests of a run may change between releases, which gives exit code 4.
    assert!([0, 4].contains(&output.code), "{output:?}");
    assert_eq!(output.json()["recorded_by"]["version"], "0.9.0");
}

#[test]
fn a_handed_in_file_gets_the_same_grade() {
    let grades = run_ok(&samples("grade"), "grade handed-in --exam codes.csv --csv");
    assert!(grades.contains("Ada Lovelace,,,,100,100,graded,"), "{grades:?}");
}

//! Tests that the sessions, answers, an exam, its table and a recording of release 0.14.0 still load and behave the same.
//!
//! That release stored a loop of requests as one step, and read some YAML that kubectl refuses.

use crate::folder::TestDir;
use crate::stored_0_2_0::run_ok;
use crate::stored_0_9_0::assert_answers_pass;

const GET_LABELED: &str = "get pods -l inspected=true -o name";

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.14.0", name)
}

#[test]
fn a_session_with_a_loop_keeps_the_pod_that_a_rollout_created() {
    let pods = run_ok(&samples("loop"), &format!("kubectl loop.ron -- {GET_LABELED}"));
    assert_eq!(pods.stdout, "pod/web-6f88c6777c-8rxlt\n");
}

#[test]
fn a_dashboard_session_finds_the_manifest_that_it_names() {
    let line = format!("kubectl .prova/oturum.ron --at 50s -- {GET_LABELED}");
    assert_eq!(run_ok(&samples("dashboard"), &line).stdout, "pod/web-7f97cf5df4-8hcvk\n");
}

#[test]
fn a_journal_with_a_loop_and_an_answer_that_kubectl_refuses_keep_their_marks() {
    assert_answers_pass(&samples("answers"), &["01-a-sefe-devredin", "09-x-kasaya-ulasilamiyor"]);
}

#[test]
fn a_recording_with_yaml_that_kubectl_refuses_replays() {
    let output = samples("recording").run("replay recording.jsonl --json");
    // The digests of a run may change between releases, which gives exit code 4.
    assert!([0, 4].contains(&output.code), "{output:?}");
    assert_eq!(output.json()["recorded_by"]["version"], "0.14.0");
}

#[test]
fn grading_an_exam_again_writes_the_same_table_over_the_stored_one() {
    let folder = samples("exam");
    let stored = folder.read_file("grades.csv");
    assert!(stored.contains("Ada Lovelace;;;;50;50;0;graded;"), "{stored}");

    folder.replace("grades.csv", "50;50;0", "0;0;0");
    run_ok(&folder, "grade handed-in --exam codes.csv --out grades.csv");
    assert_eq!(folder.read_file("grades.csv"), stored);
}

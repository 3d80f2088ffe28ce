//! Tests that a session and a recording of a cluster dump, and an exam file of release 0.8.0, still load and behave
//! the same.
//!
//! Links and browser storage are tested in `src/ui/web/tests/workbench/stored_0_8_0.rs`. The release stores the same
//! lesson positions as 0.7.0.

use crate::folder::TestDir;
use crate::stored_0_2_0::run_ok;

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.8.0", name)
}

#[test]
fn a_session_keeps_the_name_of_a_pod_whose_template_has_an_omitted_value() {
    let folder = samples("session");
    run_ok(&folder, "run session.ron --until 60s");
    let pods =
        run_ok(&folder, "kubectl session.ron --at 40s -- get pods -l inspected=true -o name");
    assert_eq!(pods.stdout, "pod/web-5757ffdc6-rnfmv\n");
}

#[test]
fn a_recording_of_a_dump_replays_without_the_dump() {
    let folder = samples("recording");
    folder.remove("cluster.yaml");
    let output = folder.run("replay recording.jsonl --json");
    // The digests of a run may change between releases, which gives exit code 4.
    assert!([0, 4].contains(&output.code), "{output:?}");
    assert_eq!(output.json()["recorded_by"]["version"], "0.8.0");
}

#[test]
fn a_handed_in_file_gets_the_same_grade() {
    let grades = run_ok(&samples("grade"), "grade handed-in --exam codes.csv --csv");
    assert!(grades.contains("Ada Lovelace,,,,100,100,graded,"), "{grades:?}");
}

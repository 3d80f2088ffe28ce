//! Tests that a session of plain manifests, a practice journal and an answer of release 0.7.0 still load and
//! behave the same.
//!
//! Links and browser storage are tested in `src/ui/web/tests/workbench/stored_0_7_0.rs`, and lesson positions in
//! `tests/dashboard/lesson_content.rs`.

use crate::folder::TestDir;
use crate::stored_0_2_0::run_ok;

const INCIDENT: &str = "practice-any-1-32";

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.7.0", name)
}

#[test]
fn a_session_keeps_the_time_of_its_trial_job_and_the_pods_that_it_names() {
    let folder = samples("session");
    run_ok(&folder, "run session.ron");
    let pods =
        run_ok(&folder, "kubectl session.ron --at 70s -- get pods -l inspected=true -o name");
    let names = ["pod/report-manual-qzss2", "pod/web-f9fcd5bfc-l7kxt", "pod/web-f9fcd5bfc-qxzx9"];
    assert_eq!(pods.stdout.lines().collect::<Vec<_>>(), names);
    for (at, count) in [("29s", 0), ("31s", 1)] {
        let jobs = run_ok(&folder, &format!("kubectl session.ron --at {at} -- get jobs -o name"));
        assert_eq!(jobs.stdout.lines().count(), count, "{at}: {jobs:?}");
    }
}

#[test]
fn the_repair_of_a_misspelled_image_keeps_its_mark_and_its_pods() {
    let folder = samples("practice");
    let pods = run_ok(&folder, &format!("practice {INCIDENT} -- get pods -n metrics -o name"));
    assert!(pods.contains("pod/receiver-7fd48cd685-q2blb"), "{pods:?}");
    let command = format!("practice {INCIDENT} --once --json");
    assert_eq!(run_ok(&folder, &command).json()["exercises"][0]["result"], "passed");
    folder.remove(&format!("alistirmalar/{INCIDENT}/journal.txt"));
    run_ok(
        &folder,
        &format!("practice {INCIDENT} -- get pod receiver-858d88dcb9-mbgm9 -n metrics"),
    );
    assert_eq!(folder.run(&command).code, 1);
}

#[test]
fn an_answer_about_an_eviction_belongs_to_the_current_exercise() {
    let grade = samples("answer").run("learn 14-c --once --json").json();
    assert_eq!(grade["exercises"][0]["changed"], false, "{grade}");
}

//! Tests that a sample of everything that release 0.4.0 newly stored still loads and behaves the same.
//!
//! The exam and the incident are drawn from the second edition of causes, and each names a pod. Browser storage is
//! tested in `src/ui/web/tests/workbench/stored_0_4_0.rs`.

use crate::folder::TestDir;
use crate::stored_0_2_0::run_ok;

const CODE: &str = "Z1W4-B4AF-GGG1-MFVC-263G-3BE2";
const INCIDENT: &str = "practice-services-2-2_2";

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.4.0", name)
}

#[test]
fn a_turkish_table_of_codes_for_excel_grades_a_handed_in_file() {
    let folder = samples("grade");
    assert!(folder.read_file("codes.csv").starts_with("\u{feff}Ad Soyad;Öğrenci No;"));
    let grades = run_ok(&folder, "grade handed-in --exam codes.csv --csv");
    assert!(grades.contains("Ada Lovelace,,ada@example.edu,,50,0,50,graded,"), "{grades:?}");
    assert!(grades.contains("Çağla Işık,,cagla@example.edu,,0,0,0,missing,"), "{grades:?}");
}

#[test]
fn a_code_opens_the_objects_that_its_handed_in_file_names() {
    let folder = samples("exam");
    let handed_in = folder.read_file(&format!("handed-in/exam-{CODE}.json"));
    for (kind, name) in [("pod", "writer-685c6fb559-hpt8r"), ("hpa", "intake")] {
        assert!(handed_in.contains(&format!("{kind} {name}")));
        run_ok(&folder, &format!("exam {CODE} --part 2 -- get {kind} {name} -n sensors-tbjz"));
    }
}

#[test]
fn a_practice_journal_replays_its_repair_and_its_deletion() {
    let folder = samples("practice");
    let pods = run_ok(&folder, &format!("practice {INCIDENT} -- get pods -n public -o name"));
    let names = ["5vvgh", "j4r8g", "qxzx9"].map(|suffix| format!("pod/wallet-5c97d7d6f8-{suffix}"));
    assert_eq!(pods.stdout.lines().collect::<Vec<_>>(), names);
    let command = format!("practice {INCIDENT} --once --json");
    assert_eq!(run_ok(&folder, &command).json()["exercises"][0]["result"], "passed");
    folder.remove(&format!("alistirmalar/{INCIDENT}/journal.txt"));
    run_ok(&folder, &format!("practice {INCIDENT} -- get deployment migration-ui -n core"));
    assert_eq!(folder.run(&command).code, 1);
}

#[test]
fn a_lesson_opens_at_the_step_of_its_anchor_whatever_the_stored_number() {
    let folder = samples("lesson");
    let assert_resumes = || {
        let screen = run_ok(&folder, "frame --lesson 4 --form plain");
        assert!(
            screen.contains("The Deployment was accepted; the first pod got a 403"),
            "{screen:?}"
        );
    };
    assert_resumes();
    folder.replace(".prova/dersler.ron", "step: 4, reached: 4", "step: 9, reached: 9");
    assert_resumes();
}

#[test]
fn the_progress_and_the_marker_file_each_record_a_shown_solution() {
    for other in [".prova/ilerleme.ron", "alistirmalar/09-a-bos-rehber/.solution-shown"] {
        let folder = samples("solution");
        folder.remove(other);
        let grade = folder.run("learn 09-a --once --json").json();
        assert_eq!(grade["exercises"][0]["solution_shown"], true, "without {other}: {grade}");
    }
}

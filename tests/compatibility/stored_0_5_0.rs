//! Tests that the lesson positions and a handed-in exam of release 0.5.0 still load and behave the same.
//!
//! Links and browser storage are tested in `src/ui/web/tests/workbench/stored_0_5_0.rs`, and the position of
//! every step of every chapter in `tests/dashboard/lesson_content.rs`.

use crate::folder::TestDir;
use crate::stored_0_2_0::run_ok;

const CODE: &str = "AB44-XNPQ-E1EJ-KD7M-F8K4-H1KM";
const LESSONS: &str = ".prova/dersler.ron";

fn samples(name: &str) -> TestDir {
    TestDir::from_release("0.5.0", name)
}

#[test]
fn a_lesson_opens_at_its_passage_whatever_the_stored_number() {
    let positions = [
        (1, "step: 5, reached: 7", "conductor, on the other hand"),
        (12, "step: 18, reached: 20", "Ongaro and Ousterhout"),
        (13, "step: 10, reached: 12", "it is idempotent"),
    ];
    for (chapter, numbers, passage) in positions {
        let folder = samples("lesson");
        let assert_resumes = || {
            let screen = run_ok(&folder, &format!("frame --lesson {chapter} --form plain"));
            assert!(screen.contains(passage), "{screen:?}");
        };
        assert_resumes();
        folder.replace(LESSONS, numbers, "step: 1, reached: 1");
        assert_resumes();
    }
}

#[test]
fn a_handed_in_file_gets_the_same_grade() {
    let grades = run_ok(&samples("grade"), "grade handed-in --exam codes.csv --csv");
    assert!(grades.contains("Grace Hopper,,grace@example.edu,,50,50,0,graded,"), "{grades:?}");
}

#[test]
fn a_code_opens_the_pod_that_its_handed_in_file_names() {
    let (folder, pod) = (samples("exam"), "pod wallet-84889bcbb5-p4wz6");
    assert!(folder.read_file(&format!("handed-in/exam-{CODE}.json")).contains(pod));
    run_ok(&folder, &format!("exam {CODE} --part 1 -- get {pod} -n edge-srjt"));
}

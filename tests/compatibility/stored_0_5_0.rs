//! Tests that the lesson positions and a handed-in exam of release 0.5.0 still load and behave the same.
//!
//! Links and browser storage are tested in `src/ui/web/tests/workbench/stored_0_5_0.rs`.

use prova::course::lesson_progress::LessonProgress;
use prova::course::lesson_steps::load_lesson;
use prova::texts::Lang;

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

/// Whether a step, in its debug format, has the name or four fifths of the words of an anchor.
fn is_passage_of(step: &str, anchor: &str) -> bool {
    let mut parts = anchor.split(' ');
    let (key, stems) = (parts.next().unwrap(), parts.collect::<Vec<_>>());
    let (named, lowercase) = (step.replace(' ', "_"), step.to_lowercase());
    let found = stems.iter().filter(|stem| lowercase.contains(**stem)).count();
    key != "read" && key.split(':').skip(1).all(|name| named.contains(name))
        || !stems.is_empty() && found * 5 >= stems.len() * 4
}

#[test]
fn every_position_of_every_chapter_leads_to_its_passage() {
    let (table, mut lost) = (include_str!("0.5.0/lesson-anchors.txt"), Vec::new());
    for (id, anchors) in table.split("\n\n").skip(1).filter_map(|part| part.split_once('\n')) {
        let lesson = load_lesson(id, Lang::En).unwrap().unwrap();
        for anchor in anchors.lines() {
            // No lesson has this many steps, so only the anchor can lead to one.
            let record = format!("(step: 999, step_anchor: \"{anchor}\")");
            let text = format!("(version: 1, chapters: {{\"{id}\": {record}}})");
            let index = LessonProgress::parse(&text).unwrap().chapters[id].step;
            let heading = lesson.headings.get(&index);
            let step = lesson.steps.get(index).map(|step| format!("{heading:?} {step:?}"));
            if !step.is_some_and(|step| is_passage_of(&step, anchor)) {
                lost.push(format!("{id}: {anchor} leads to {index}"));
            }
        }
    }
    assert!(lost.is_empty(), "\n{}", lost.join("\n"));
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

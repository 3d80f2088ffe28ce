//! Tests the start and the end of the short course, its scores, and its exercises as steps of a lesson.

use prova_course::chapter::chapter_source;
use prova_course::lesson_progress::{AnswerOutcome, LessonProgress};
use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_course::short_course::SHORT_COURSE;
use prova_course::{ExerciseState, LearnerProgress};
use prova_dashboard::app::{App, DisplayOptions};
use prova_ui_texts::Lang;

use crate::exercises::{open_exercise, save};
use crate::stage::{English, keys, screen_text};

const ELECTION: &str = "12-a-kim-lider-olur";

fn new_app(lang: Lang, progress: LearnerProgress) -> App {
    App::new(DisplayOptions { lang, size: (80, 24), ..DisplayOptions::default() }, progress)
}

/// Opens the first step of a chapter whose content includes `text`.
fn open_step(app: &mut App, chapter: &str, text: &str) {
    let steps = load_lesson(chapter, Lang::En).expect(chapter).expect(chapter).steps;
    let index = steps.iter().position(|step| format!("{step:?}").contains(text)).expect(text);
    app.resume_course(Some(chapter));
    keys(app, &format!("g {} enter", "down ".repeat(index)));
}

/// A learner who has solved and answered all that the route requires, and one optional exercise.
fn after_the_route(lang: Lang) -> App {
    let (mut progress, mut lessons) = (LearnerProgress::default(), LessonProgress::default());
    for chapter in SHORT_COURSE {
        let lesson = load_lesson(chapter, lang).expect(chapter).expect(chapter);
        for (index, step) in lesson.steps.iter().enumerate() {
            if lesson.optional.contains(&index) {
                continue;
            }
            if let LessonStep::Exercise(id) = step {
                progress.of(id).state = ExerciseState::Done;
            } else if let LessonStep::Question(question) = step {
                lessons.of(chapter).answered(&question.id, AnswerOutcome::Right);
            }
        }
    }
    progress.of("17-b-uc-lider").state = ExerciseState::Done;
    let mut app = new_app(lang, progress);
    app.set_lesson_progress(lessons);
    app
}

#[test]
fn first_page_defines_three_terms_and_is_not_repeated() {
    for lang in [Lang::Tr, Lang::En] {
        let (_, source, _) = chapter_source(SHORT_COURSE[0], lang).expect("a chapter");
        let (page, _) = source.split_once("{{#tahmin").expect("a prediction");
        assert!(page.matches("{{#terim").count() <= 3 && !page.contains("etcd"), "{page}");
        for chapter in SHORT_COURSE {
            let mut app = new_app(lang, LearnerProgress::default());
            app.resume_course(Some(chapter));
            let first = app.screen().lesson.expect(chapter).paragraphs();
            keys(&mut app, "x");
            assert!(!app.screen().lesson.expect(chapter).paragraphs().contains(&first[0]));
        }
    }
}

#[test]
fn required_work_completes_every_summary_and_the_ending() {
    for (lang, optional) in [(Lang::Tr, "isteğe bağlı"), (Lang::En, "optional")] {
        let mut app = after_the_route(lang);
        assert!(screen_text(&mut app).contains("2/2") && !screen_text(&mut app).contains('◐'));
        for chapter in SHORT_COURSE {
            app.resume_course(Some(chapter));
            keys(&mut app, "g end enter");
            let text = screen_text(&mut app);
            assert!(text.matches('●').count() == 2 && text.contains("ek-notlar"), "{text}");
            assert_eq!(
                app.screen().lesson.expect(chapter).page.is_empty(),
                chapter < "17",
                "{text}"
            );
        }
        assert!(screen_text(&mut app).contains(&format!("1/1  ({optional}: 1/2)")));
        keys(&mut app, "enter");
        let text = screen_text(&mut app);
        for part in ["31/31", &format!("11/11 (+1 {optional})"), "HPA", "prova practice", "2) "] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }
}

#[test]
fn only_a_skipped_required_exercise_is_mentioned_and_only_outside_a_lesson() {
    for (skipped, is_required) in [("01-b-gece-nobeti", true), ("01-c-bakim-gecesi", false)] {
        let mut progress = LearnerProgress::default();
        progress.of(skipped).state = ExerciseState::Skipped;
        let mut app = new_app(Lang::En, progress);
        app.sit(ELECTION).expect("an exercise");
        assert_eq!(screen_text(&mut app).contains("Skipped before"), is_required);
        open_step(&mut app, SHORT_COURSE[4], ELECTION);
        keys(&mut app, "enter");
        let text = screen_text(&mut app);
        assert!(text.contains("prova learn 12-a") && !text.contains("Skipped before"), "{text}");
    }
}

#[test]
fn solved_exercise_leads_back_to_its_lesson() {
    let mut app = new_app(Lang::En, LearnerProgress::default());
    open_step(&mut app, SHORT_COURSE[4], ELECTION);
    keys(&mut app, "enter");
    save(&mut app, ELECTION, "(leader: \"etcd-2\", term: 2)", 0);
    app.hush();
    let text = screen_text(&mut app);
    assert!(text.contains("Continue the lesson") && !text.contains("next:"), "{text}");
}

#[test]
fn run_of_the_election_exercise_refuses_the_old_log() {
    let options = DisplayOptions { size: (100, 45), ..DisplayOptions::default() };
    let mut app = open_exercise(ELECTION, "solution.ron", options);
    keys(&mut app, "tab 5 g 64s enter");
    let text = screen_text(&mut app);
    assert!(text.contains("hayır, günlük"), "{text}");
}

#[test]
fn error_excerpt_has_no_blank_rows() {
    let mut app = open_exercise(ELECTION, "start.ron", English::options());
    save(&mut app, ELECTION, "(leader: ]", 0);
    app.hush();
    let text = screen_text(&mut app);
    let rows: Vec<&str> = text.lines().skip_while(|row| !row.contains("1 | (leader")).collect();
    assert!(rows.get(1).is_some_and(|row| row.contains('^')), "{text}");
}

#[test]
fn manifest_of_the_autoscaler_fits_one_page() {
    for lang in [Lang::Tr, Lang::En] {
        let mut app = new_app(lang, LearnerProgress::default());
        open_step(&mut app, SHORT_COURSE[6], "scaleTargetRef");
        keys(&mut app, "enter");
        let text = screen_text(&mut app);
        assert!(text.contains("apiVersion: auto") && text.contains("averageUtilization"), "{text}");
    }
}

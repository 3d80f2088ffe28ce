//! Tests the course on an 80x24 screen.

use prova_course::exercise_attempt::MORE_SEEDS;
use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_course::{LearnerProgress, localized_exercise};
use prova_dashboard::app::{App, DisplayOptions, GradingUpdate, HostEffect};
use prova_dashboard::plain_text_renderer::sentences;
use prova_ui_texts::Lang;

use crate::exercises::{open_exercise, save};
use crate::stage::{keys, screen_text};

fn small_screen_options() -> DisplayOptions {
    DisplayOptions { size: (80, 24), ..DisplayOptions::default() }
}

fn exercise_start_text(id: &str) -> String {
    localized_exercise(id, Lang::Tr)
        .and_then(|loaded| loaded.value)
        .expect("an exercise")
        .start_text()
}

fn open_chapter(id: &str) -> App {
    let mut app = App::new(small_screen_options(), LearnerProgress::default());
    app.resume_course(Some(id));
    app
}

/// Opens a chapter at its first matching step.
fn open_at_matching_step(id: &str, fits: impl Fn(&LessonStep) -> bool) -> App {
    let steps = load_lesson(id, Lang::Tr).expect("a chapter").expect("it is read").steps;
    let mut app = open_chapter(id);
    let index = steps.iter().position(fits).expect("the step");
    keys(&mut app, &format!("g {} enter", "down ".repeat(index)));
    app
}

#[test]
fn exercise_panel_shows_zero_passed_seeds_when_all_tried_seeds_fail() {
    let ids = prova_course::embedded_assets::exercise_ids();
    let id = ids.iter().find(|id| id.starts_with("04-b")).expect("the exercise");
    let mut app = App::new(small_screen_options(), LearnerProgress::default());
    app.sit(id).expect("an exercise");
    save(&mut app, id, &exercise_start_text(id), 1);
    let text = sentences(&app.screen()).join("\n");
    assert!(text.contains("1/20 bitti, 0 geçti"), "{text}");
}

#[test]
fn enter_key_is_ignored_while_grading_is_in_progress() {
    let mut app = open_exercise("14-b-alarmi-kisalt", "solution.ron", small_screen_options());
    app.effects();
    for (index, seed) in MORE_SEEDS.enumerate() {
        keys(&mut app, "enter");
        let text = screen_text(&mut app);
        assert!(text.contains(&format!("yeniden deneniyor ({index}/20).")), "{text}");
        assert!(text.contains("Ön sonuç") && !text.contains("Çözüldü"), "{text}");
        assert_eq!(app.effects(), []);
        app.news(GradingUpdate::Seed { seed, lines: Vec::new() });
    }
    assert!(screen_text(&mut app).contains("Çözüldü"));
}

#[test]
fn page_keys_scroll_exercise_text_without_advancing_simulation() {
    let mut app = open_exercise("14-b-alarmi-kisalt", "start.ron", small_screen_options());
    let digest = app.digest();
    keys(&mut app, "pgup pgup pgup pgup");
    let top = screen_text(&mut app);
    let bar = top.lines().last().unwrap_or_default();
    assert!(bar.contains("↑↓ oku") && bar.contains("K kubectl"), "{top}");
    assert!(!top.contains("h: ipucu"), "{top}");
    keys(&mut app, "pgdn pgdn pgdn pgdn");
    assert!(screen_text(&mut app).contains("h: ipucu"));
    assert_eq!(app.digest(), digest, "the run stays where it is");
}

#[test]
fn incident_exercises_are_labeled_in_the_lesson_overview_and_list() {
    let is_incident =
        |step: &LessonStep| matches!(step, LessonStep::Exercise(id) if id.starts_with("03-x"));
    let mut app = open_at_matching_step("03-bir-podun-dogusu", is_incident);
    assert!(screen_text(&mut app).contains("· Vaka: "));
    keys(&mut app, "esc");
    assert!(screen_text(&mut app).contains("  Vaka  "));
    keys(&mut app, "l vaka");
    let text = screen_text(&mut app);
    assert!(text.contains("03-x-") && !text.contains("03-a-"), "{text}");
    app.press(prova_dashboard::key_press::KeyPress::ctrl('u'));
    assert!(screen_text(&mut app).contains("01-a-"));
}

#[test]
fn typing_closes_hint_and_switching_exercise_clears_console() {
    let mut app = open_exercise("03-x-acilmayan-sayfa", "start.ron", small_screen_options());
    keys(&mut app, "ipucu enter");
    assert!(app.screen().overlay.is_some());
    keys(&mut app, "kubectl space version");
    assert_eq!(app.screen().console.expect("the prompt").input.0, "kubectl version");
    let next = "04-x-duran-yayin-hatti";
    app.sit(next).expect("an exercise");
    save(&mut app, next, &exercise_start_text(next), 0);
    app.resize(80, 100);
    let text = screen_text(&mut app);
    assert!(
        text.contains("$ ▏") && !text.contains("$ ipucu") && !text.contains("kubectl version"),
        "{text}"
    );
}

#[test]
fn result_step_shows_the_time_of_the_outcome() {
    let is_result =
        |step: &LessonStep| matches!(step, LessonStep::Watch(watch) if watch.answers.is_some());
    let mut app = open_at_matching_step("04-kapidaki-uc-bekci", is_result);
    keys(&mut app, "enter");
    let text = screen_text(&mut app);
    assert!(text.contains("Hiçbiri.") && text.contains("120,0"), "{text}");
    assert!(!text.contains("Görünen bir sorun yok") && !text.contains("Tahmin edin."), "{text}");
}

#[test]
fn answer_choices_use_the_selected_language() {
    let id = "01-b-gece-nobeti";
    let mut app = open_exercise(id, "start.ron", small_screen_options());
    keys(&mut app, "enter");
    assert!(screen_text(&mut app).contains("2) siz"));
    keys(&mut app, "esc L enter");
    assert!(screen_text(&mut app).contains("2) you"));
    assert!(app.effects().contains(&HostEffect::Sit(id.to_owned())), "the host judges it again");
}

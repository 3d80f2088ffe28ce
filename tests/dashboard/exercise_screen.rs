//! An exercise's screen shows its task and its result, and its run only on request.

use prova_course::{LearnerProgress, embedded_assets};
use prova_dashboard::app::{App, DisplayOptions};
use prova_kernel::Span;

use crate::exercises::{open_exercise, save};
use crate::stage::{keys, screen_text};

const FIRST: &str = "01-a-sefe-devredin";

fn shows_run(app: &mut App) -> bool {
    let screen = app.screen();
    let parts = [screen.strip.is_some(), !screen.tabs.is_empty(), !screen.headline.says.is_empty()];
    assert!(parts == [parts[0]; 3], "{}", screen_text(app));
    parts[0]
}

#[test]
fn a_save_shows_its_result_without_scrolling() {
    let path = embedded_assets::exercise_file_path(FIRST, "solution/bilet.yaml");
    let solution = embedded_assets::text(&path).expect("a solution");
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    app.sit(FIRST).expect("an exercise");
    for (text, seeds, expected) in [
        (solution.replace("replicas: 3", "replicas: 4"), 0, ["Dosyanız: bilet.yaml", "görülen: "]),
        (solution.replace("replicas: 3", "replicas:3"), 0, ["boşluk eksik", "| "]),
        (solution.to_owned(), 20, ["● Çözüldü.\n", "Neden böyle oldu?"]),
    ] {
        save(&mut app, FIRST, &text, seeds);
        let screen = screen_text(&mut app);
        assert!(expected.iter().all(|part| screen.contains(part)), "{screen}");
        assert!(!shows_run(&mut app), "{screen}");
    }
}

#[test]
fn a_key_that_acts_on_the_run_opens_it() {
    for (size, line, is_shown) in [
        ((80, 24), "down h esc", false),
        ((80, 24), "tab", true),
        ((80, 24), "tab esc esc", false),
        ((80, 24), "right", true),
        ((80, 24), "space", true),
        ((80, 24), "g", true),
        ((80, 24), "K", true),
        ((80, 24), "K esc", false),
        ((120, 36), "", false),
        ((120, 36), "space", true),
        ((120, 36), "tab esc", true),
    ] {
        let options = DisplayOptions { size, ..DisplayOptions::default() };
        let mut app = open_exercise(FIRST, "start.ron", options);
        keys(&mut app, line);
        assert_eq!(shows_run(&mut app), is_shown, "{size:?} {line}");
    }
}

#[test]
fn a_question_names_no_file_and_its_run_plays_to_the_fault() {
    let mut app = open_exercise("02-b-kim-canli", "start.ron", DisplayOptions::default());
    let text = prova_dashboard::plain_text_renderer::sentences(&app.screen()).join("\n");
    assert!(text.contains("Hangi düğümün") && !text.contains("answer.ron"), "{text}");
    keys(&mut app, "space");
    while app.is_playing() || app.is_chasing() {
        app.tick(Span::millis(400));
    }
    assert_eq!(app.timeline().expect("a run").1.cursor().at.as_secs(), 60);
}

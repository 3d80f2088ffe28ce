//! Tests that a mistake in an exercise leads back to the work, and that its screen shows what the task is about.

use prova_course::LearnerProgress;
use prova_course::embedded_assets::{exercise_file_path, text};
use prova_course::lesson_progress::LessonProgress;
use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_dashboard::app::{App, DisplayOptions, HostEffect};
use prova_dashboard::plain_text_renderer::sentences;
use prova_ui_texts::Lang;

use crate::exercises::{open_exercise, save};
use crate::stage::{English, keys, screen_text};

#[test]
fn enter_opens_the_editor_again_after_an_invalid_first_save() {
    let (chapter, id) = ("01-orkestra-sefi", "01-a-sefe-devredin");
    let steps = load_lesson(chapter, Lang::En).expect(chapter).expect(chapter).steps;
    let exercise = LessonStep::Exercise(id.to_owned());
    let mut progress = LessonProgress::default();
    progress.of(chapter).step = steps.iter().position(|step| *step == exercise).expect(id);
    let options = DisplayOptions { size: (80, 24), ..English::options() };
    let mut app = App::new(options, LearnerProgress::default());
    app.set_lesson_progress(progress);
    app.resume_course(Some(chapter));
    let opens_editor = |app: &mut App| {
        keys(app, "enter");
        app.effects().iter().any(|effect| matches!(effect, HostEffect::Edit(_)))
    };
    let bar = |app: &mut App| screen_text(app).lines().last().unwrap_or_default().to_owned();

    keys(&mut app, "enter");
    assert!(opens_editor(&mut app));
    assert!(bar(&mut app).starts_with("Enter skip or go on  e edit"), "{}", bar(&mut app));
    save(&mut app, id, "kind: [", 0);
    assert!(bar(&mut app).starts_with("Enter edit"), "{}", bar(&mut app));
    assert!(opens_editor(&mut app) && opens_editor(&mut app));
}

#[test]
fn run_of_an_election_opens_in_the_raft_view() {
    for (id, view) in [("12-a-kim-lider-olur", "raft"), ("03-a-sirala", "map")] {
        let app = open_exercise(id, "solution.ron", English::options());
        assert_eq!(app.current_branch().expect(id).view, view);
    }
}

#[test]
fn lower_target_shows_a_higher_share_although_it_loses_as_many_requests() {
    let id = "17-a-kuyrugunu-kovalayan";
    let solution = text(&exercise_file_path(id, "solution/hpa.yaml")).expect("a solution");
    let mut app = open_exercise(id, "start.ron", English::options());
    let shares = [85, 60].map(|target| {
        let file = solution.replace("Utilization: 45", &format!("Utilization: {target}"));
        save(&mut app, id, &file, 0);
        let screen = sentences(&app.screen()).join("\n");
        assert!(screen.contains("Note: A high target"), "{screen}");
        let (before, _) = screen.split_once("% of the HPA's target").expect(&screen);
        before.rsplit(' ').next().and_then(|share| share.parse::<u32>().ok()).expect(&screen)
    });
    assert!(shares[0] < 90 && shares[1] > 95, "{shares:?}");
}

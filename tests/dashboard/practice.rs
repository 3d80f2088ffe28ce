//! Generated incidents in the dashboard.

use prova_course::lesson_progress::LessonProgress;
use prova_course::practice::{self, Request};
use prova_course::{ExerciseState, LearnerProgress};
use prova_dashboard::app::{App, DisplayOptions, HostEffect};

use crate::exercises::save;
use crate::stage::keys;

#[test]
fn a_solved_incident_leads_to_a_new_one_of_its_topic() {
    let request = Request::new(Some("services"), 1, 7);
    let (id, mut app) =
        (request.id(), App::new(DisplayOptions::default(), LearnerProgress::default()));
    app.sit(&id).expect("an incident");
    assert!(app.effects().contains(&HostEffect::Progress(id.clone())));
    save(&mut app, &id, &practice::repair_script(&request).expect("a repair"), 0);
    assert_eq!(app.progress().state(&id), ExerciseState::Done);
    keys(&mut app, "enter");
    let next = practice::current(app.progress()).expect("an open incident");
    assert!(next.seed > 7 && next.topic == request.topic, "{next:?}");
}

#[test]
fn incidents_without_a_topic_follow_the_lessons() {
    let request = Request::new(None, 1, 7);
    let options = DisplayOptions { lang: prova_ui_texts::Lang::En, ..DisplayOptions::default() };
    let next_after = |chapter: &str| {
        let mut app = App::new(options, LearnerProgress::default());
        app.set_lesson_progress(LessonProgress {
            last: chapter.to_owned(),
            ..LessonProgress::default()
        });
        app.resize(160, 45);
        app.sit(&request.id()).expect("an incident");
        save(&mut app, &request.id(), "", 0);
        let screen = crate::stage::screen_text(&mut app);
        assert!(
            screen.contains(&format!("reached (1–{})", chapter[..2].trim_start_matches('0'))),
            "{screen}"
        );
        save(&mut app, &request.id(), &practice::repair_script(&request).expect("a repair"), 0);
        app.exercise_view().expect("an open incident")["next"].take()
    };
    assert_ne!(next_after("04-kapidaki-uc-bekci"), next_after("22-gercek-kume"));
}

#[test]
fn a_command_in_another_terminal_is_an_attempt_only_if_it_writes() {
    let id = Request::new(Some("services"), 1, 7).id();
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    app.sit(&id).expect("an incident");
    let mut attempts_after = |journal: &str| {
        save(&mut app, &id, journal, 0);
        app.progress().exercises[&id].attempts
    };
    let before = attempts_after("at 300s\n");
    assert_eq!(attempts_after("at 302s\n"), before);
    assert_eq!(attempts_after("at 302s\nkubectl create namespace scratch\n"), before + 1);
}

#[test]
fn an_unsolved_incident_shows_no_diagnosis_even_after_its_hints() {
    use prova_narration::explanation::{Subject, explain};

    let id = Request::new(Some(&Request::topic_of_cause("service-selector")), 1, 1).id();
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    app.sit(&id).expect("an incident");
    save(&mut app, &id, "", 0);
    (0..3).for_each(|_| app.reveal_hint());
    let cx = app.visible_state().expect("the third hint opens the views");
    assert!(!explain(cx.run, &Subject::Cluster, cx.lang).diagnosis.is_empty());
    assert!(cx.explain(&Subject::Cluster).findings().is_empty());
}

#[test]
fn skip_at_the_prompt_shows_the_solution_and_stays_in_the_incident() {
    let id = Request::new(Some("services"), 1, 7).id();
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    app.sit(&id).expect("an incident");
    save(&mut app, &id, "", 0);
    app.effects();
    keys(&mut app, "atla enter");
    assert_eq!(app.progress().state(&id), ExerciseState::Skipped);
    assert_eq!(app.effects(), [HostEffect::Progress(id)]);
    assert!(app.screen().overlay.is_some() && app.take_review_request().is_some());
}

#[test]
fn the_review_of_four_commands_fits_a_small_terminal() {
    let request = Request::new(Some("services"), 1, 7);
    let options = DisplayOptions { lang: prova_ui_texts::Lang::En, ..DisplayOptions::default() };
    let mut app = App::new(options, LearnerProgress::default());
    app.resize(80, 24);
    app.sit(&request.id()).expect("an incident");
    let notes = ["a", "b", "c"].map(|name| format!("kubectl create configmap {name}\n")).concat();
    save(
        &mut app,
        &request.id(),
        &(notes + &practice::repair_script(&request).expect("a repair")),
        0,
    );
    let (exercise, journal) = app.take_review_request().expect("a request");
    app.set_review(&journal, prova_course::review::review(&exercise, &journal).expect("a review"));
    let screen = crate::stage::screen_text(&mut app);
    for expected in ["Review of your commands", "no repair (", "1. kubectl", "└─ needed"] {
        assert!(screen.contains(expected), "{expected}:\n{screen}");
    }
}

#[test]
fn route_through_an_ingress_includes_its_backend() {
    use prova_dashboard::picture::LayerKind;
    use prova_dashboard::views::figure_models::cluster_model;

    let request = Request::new(Some("config"), 2, 7);
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    app.sit(&request.id()).expect("an incident");
    save(&mut app, &request.id(), &practice::repair_script(&request).expect("a repair"), 0);
    let cx = app.visible_state().expect("a run");
    let cluster = cluster_model(&cx, LayerKind::Machines).expect("a map");
    let hops = &cluster.routes[0].hops;
    assert!(hops.len() == 4 && hops[1].0.ends_with("storefront"), "{hops:?}");
}

#[test]
fn a_small_terminal_shows_the_outcome_and_the_whole_cause() {
    let letters = |text: &str| text.replace(|ch: char| !ch.is_alphabetic(), "");
    for (level, is_solved) in [(1, true), (3, true), (3, false)] {
        let request = Request::new(None, level, 5);
        let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
        app.resize(80, 24);
        app.sit(&request.id()).expect("an incident");
        save(&mut app, &request.id(), "", 0);
        assert!(app.exercise_view().expect("a view")["cause"].is_null());
        if is_solved {
            save(&mut app, &request.id(), &practice::repair_script(&request).expect("a repair"), 0);
        } else {
            keys(&mut app, "atla enter");
            assert!(app.exercise_view().expect("a view")["cause"].is_string());
            let cx = app.visible_state().expect("giving up opens the views");
            assert!(
                !cx.explain(&prova_narration::explanation::Subject::Cluster).findings().is_empty()
            );
        }
        let (exercise, journal) = app.take_review_request().expect("a request");
        app.set_review(
            &journal,
            prova_course::review::review(&exercise, &journal).expect("a review"),
        );
        let screen = crate::stage::screen_text(&mut app);
        assert!(letters(&screen).contains(&letters(&exercise.debrief.why.tr)), "{screen}");
        assert_eq!(app.screen().top.letters().contains("Çözüldü"), is_solved, "{screen}");
        if !is_solved {
            keys(&mut app, "esc w");
            let why = prova_dashboard::screen_model::Focus::Why;
            assert!(app.screen().panels.iter().any(|panel| panel.focus == why));
        }
    }
}

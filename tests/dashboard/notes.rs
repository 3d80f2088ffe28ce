//! Tests the explanatory notes shown beside a replay, the detail view of a pod, and the task pane.

use prova_course::LearnerProgress;
use prova_dashboard::app::{App, DisplayOptions};

use crate::stage::{English, keys, open, screen_text};

fn options(size: (u16, u16)) -> DisplayOptions {
    DisplayOptions { size, ..English::options() }
}

/// The text of the current passage: the screen lines that are marked with a bar, joined with spaces.
fn current_passage(app: &mut App) -> String {
    let screen = screen_text(app);
    let marked = screen.lines().filter_map(|line| line.rsplit_once('▌'));
    marked.map(|(_, text)| text.trim_matches([' ', '│', '↓', '↑'])).collect::<Vec<_>>().join(" ")
}

#[test]
fn the_three_scenarios_open_with_a_passage_that_follows_the_clock() {
    for (name, moment) in [("node-failure", "110s"), ("leader-election", "61s"), ("scale-up", "9m")]
    {
        for size in [(80, 24), (120, 36)] {
            let mut app = open(name, options(size));
            let introduction = current_passage(&mut app);
            keys(&mut app, &format!("g {moment} enter"));
            let passage = current_passage(&mut app);
            assert!(
                introduction.len() > 20 && passage.len() > 20 && passage != introduction,
                "{name} {size:?}: {introduction}\n{}",
                screen_text(&mut app)
            );
        }
    }
}

#[test]
fn escape_hides_the_notes_and_tab_shows_them_again() {
    let mut app = open("node-failure", options((120, 36)));
    let shows_notes = |app: &mut App| screen_text(app).contains("Lesson  The Day of Failures");
    assert!(shows_notes(&mut app));
    keys(&mut app, "tab esc");
    assert!(!shows_notes(&mut app));
    keys(&mut app, "tab");
    assert!(shows_notes(&mut app));
}

#[test]
fn the_write_barrier_leaves_the_headline_whole() {
    let mut app = open("leader-election", options((80, 24)));
    keys(&mut app, "g 61328ms enter");
    let screen = screen_text(&mut app);
    let barrier_row = screen.lines().position(|line| line.contains("✖ no leader"));
    assert_eq!(barrier_row, Some(2), "{screen}");
}

#[test]
fn an_opened_pod_shows_each_container_with_its_state_and_probes() {
    let mut app = open("pod-containers", options((80, 24)));
    keys(&mut app, "g 12s enter");
    let screen = screen_text(&mut app);
    for part in ["init container", "● setup", "sidecar", "○ logs", "waits for its turn"] {
        assert!(screen.contains(part), "{part}:\n{screen}");
    }
    let mut app = open("node-failure", options((80, 24)));
    keys(&mut app, "g 50s enter down down enter");
    let screen = screen_text(&mut app);
    for part in ["Pod backend", "0 restarts", "readiness ✔", "liveness"] {
        assert!(screen.contains(part), "{part}:\n{screen}");
    }
}

#[test]
fn an_incident_shows_its_task_once_and_without_markup() {
    for size in [(80, 24), (120, 36)] {
        let mut app = App::new(options(size), LearnerProgress::default());
        let id = "03-x-acilmayan-sayfa";
        app.sit(id).expect("an exercise");
        crate::exercises::save(&mut app, id, "", 0);
        let screen = screen_text(&mut app);
        assert_eq!(screen.matches("“created”").count(), 1, "{screen}");
        assert!(
            !screen.contains('`') && !screen.contains("**") && !screen.contains(id),
            "{screen}"
        );
    }
}

#[test]
fn notes_ask_for_a_prediction_only_while_the_map_hides_its_countdowns() {
    let mut app = open("node-failure", options((120, 36)));
    let asks = |app: &mut App| {
        let panels = format!("{:?}", app.screen().panels);
        panels.contains("bet/")
    };
    keys(&mut app, "g 130s enter");
    assert!(!asks(&mut app) && screen_text(&mut app).contains("→ eviction"));
    keys(&mut app, "tab");
    assert!(asks(&mut app) && !screen_text(&mut app).contains("→ eviction"));
}

#[test]
fn notes_do_not_open_with_the_events_of_another_run() {
    for (name, other_run) in [("scale-up", "etcd's three"), ("reconcile", "You delete all three")] {
        let introduction = current_passage(&mut open(name, options((120, 36))));
        assert!(introduction.len() > 20 && !introduction.contains(other_run), "{introduction}");
    }
}

#[test]
fn listing_in_the_notes_has_no_blank_lines() {
    let mut app = open("reconcile", options((120, 36)));
    keys(&mut app, "g 30 enter");
    let text = screen_text(&mut app);
    let mut lines = text.lines().skip_while(|line| !line.contains("containers:"));
    assert!(lines.nth(1).is_some_and(|line| line.contains("- name: web")), "{text}");
}

#[test]
fn prediction_box_leaves_the_routes_and_the_log_visible() {
    for (size, part) in [((80, 24), "orders"), ((120, 36), "62.130 s")] {
        let mut app = open("node-failure", options(size));
        keys(&mut app, "g 59s enter pgdn");
        let text = screen_text(&mut app);
        let (above, _) = text.split_once("┏━ Predict first").expect(&text);
        assert!(above.contains(part), "{text}");
    }
}

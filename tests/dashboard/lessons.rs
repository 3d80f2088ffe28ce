//! Lessons during playback: predictions come before their events, answers stay hidden, and the election view
//! opens automatically.

use prova_dashboard::app::{App, DisplayOptions, Focus};
use prova_dashboard::default_key_bindings::Command;
use prova_dashboard::page_model::Page;
use prova_dashboard::picture::Picture;
use prova_dashboard::plain_text_renderer::sentences;
use prova_kernel::{SimTime, Span};

use crate::stage::{keys, open, open_text, screen_text, wait_for_seek};

/// Starts playback and waits up to three minutes for it to pause.
fn play_until_paused(app: &mut App) {
    keys(app, "space");
    tick_until_paused(app);
}

fn tick_until_paused(app: &mut App) {
    for _ in 0..1_800 {
        if !app.is_playing() {
            break;
        }
        app.tick(Span::millis(100));
        app.screen();
    }
    wait_for_seek(app);
    assert!(!app.is_playing(), "{}", screen_text(app));
}

fn now(app: &mut App) -> SimTime {
    app.screen().strip.expect("a run").now
}

#[test]
fn playback_pauses_for_prediction_and_then_shows_explanation() {
    for size in [(80, 24), (120, 36), (160, 45)] {
        let mut app = open("node-failure", DisplayOptions { size, ..DisplayOptions::default() });
        play_until_paused(&mut app);
        assert_eq!(now(&mut app), SimTime::from_secs(60), "{size:?}");
        let text = screen_text(&mut app);
        assert!(text.contains("Önce tahmin edin"), "{text}");
        assert!(text.contains("n2 öldü") && !text.contains("43,"), "{text}");
        keys(&mut app, "3 0 enter");
        tick_until_paused(&mut app);
        assert_eq!(now(&mut app).as_secs(), 62, "the passage about the first lost request");
        play_until_paused(&mut app);
        let text = screen_text(&mut app);
        assert!(text.contains("Tahmininiz 30 s; gerçekte 43,"), "{text}");
        // A letter is not valid in a time value, so the key keeps its normal function.
        keys(&mut app, "w");
        let text = sentences(&app.screen()).join("\n");
        assert!(text.contains("Neden?") && text.contains("yaşam sinyali"), "{text}");
    }
}

#[test]
fn stepping_through_events_also_prompts_for_predictions() {
    let mut app = open("node-failure", DisplayOptions::default());
    keys(&mut app, "g 59s enter");
    let mut prompts = Vec::new();
    while now(&mut app) < SimTime::from_secs(100) {
        keys(&mut app, "shift+right");
        if app.screen().overlay.is_some() {
            prompts.push(now(&mut app));
        }
    }
    assert_eq!(prompts.first(), Some(&SimTime::from_secs(60)), "{prompts:?}");
}

#[test]
fn lesson_panel_initially_shows_scenario_notes() {
    let mut app = open("node-unreachable", DisplayOptions::default());
    keys(&mut app, "tab");
    let text = sentences(&app.screen()).join("\n");
    assert!(text.contains("kontrol düzlemiyle bağlantısı 60. saniyede kopar"), "{text}");
    assert!(!text.contains("elektriği") && !text.contains("iki kopya birden"), "{text}");
    keys(&mut app, "end tab tab");
    let text = sentences(&app.screen()).join("\n");
    assert!(text.contains("iki kopya birden"), "{text}");
    assert!(!text.contains("node-failure:"), "no other run is told: {text}");
}

fn main_page(app: &mut App) -> std::sync::Arc<Page> {
    let panels = app.screen().panels;
    panels.iter().find(|panel| panel.focus == Focus::Main).expect("the view").page.clone()
}

#[test]
fn election_view_opens_and_closes_during_playback() {
    for (name, from) in [("leader-election", "59s"), ("split-vote", "59s")] {
        let mut app = open(name, DisplayOptions::default());
        keys(&mut app, &format!("g {from} enter space"));
        let is_election = matches!(main_page(&mut app).picture(), Some(Picture::Ballot(_)));
        let mut transitions = vec![(is_election, now(&mut app))];
        for _ in 0..600 {
            app.tick(Span::millis(80));
            let is_election = matches!(main_page(&mut app).picture(), Some(Picture::Ballot(_)));
            let at = now(&mut app);
            if transitions.last().is_none_or(|(was, _)| *was != is_election) {
                transitions.push((is_election, at));
            }
            if !app.is_playing() {
                keys(&mut app, "esc space");
            }
            if transitions.len() > 2 {
                break;
            }
        }
        let turns: Vec<bool> = transitions.iter().map(|(is_election, _)| *is_election).collect();
        assert_eq!(turns, [false, true, false], "{name}: {transitions:?}");
        let watched = transitions[2].1.since(transitions[1].1);
        assert!(watched < Span::secs(2), "{name}: {watched:?}");
    }
}

#[test]
fn nodes_are_sorted_numerically() {
    for count in [12, 70, 130] {
        let text = format!(
            "(title: \"x\", until: \"30s\", cluster: (nodes: [(name: \"n\", count: {count})]))"
        );
        let mut app = open_text(&text, DisplayOptions::default());
        keys(&mut app, "g 20s enter");
        let page = main_page(&mut app);
        let Some(Picture::Cluster(cluster)) = page.picture() else { panic!("a cluster") };
        let names: Vec<String> = cluster.nodes().map(|node| node.name.to_string()).collect();
        let expected: Vec<String> = (1..=count).map(|number| format!("n{number}")).collect();
        assert_eq!(names, expected);
    }
}

#[test]
fn node_keeps_its_screen_position_when_another_node_joins() {
    for (size, name) in [((80, 24), "add-node"), ((120, 36), "add-node"), ((80, 24), "first-pod")] {
        let mut app = open(name, DisplayOptions { size, ..DisplayOptions::default() });
        let mut found = Vec::new();
        for moment in ["3s", "5s", "100s", "130s", "200s"] {
            keys(&mut app, &format!("g {moment} enter"));
            let text = screen_text(&mut app);
            for node in ["n1", "n2"] {
                let column = text.lines().find_map(|line| line.find(&format!("{node} Ready")));
                found.extend(column.map(|column| (node, column)));
            }
        }
        found.sort_unstable();
        found.dedup();
        assert_eq!(found.len(), 2, "{name} {size:?}: {found:?}");
    }
}

#[test]
fn yaml_view_fills_the_screen() {
    let mut app = open("node-failure", DisplayOptions::default());
    keys(&mut app, "g 52s enter down y");
    let text = screen_text(&mut app);
    let begins = text.lines().position(|line| line.starts_with("apiVersion")).expect("YAML");
    assert!(begins <= 3, "{text}");
    let rows = text.lines().skip(begins).take(16);
    assert!(rows.clone().all(|row| !row.trim().is_empty()) && rows.count() == 16, "{text}");
    keys(&mut app, &"down ".repeat(40));
    let later = screen_text(&mut app);
    assert!(!later.contains("apiVersion"), "it scrolls: {later}");
    keys(&mut app, "esc");
    assert!(main_page(&mut app).picture().is_some(), "one key leads back");
}

#[test]
fn pods_do_not_overlap_status_banner_in_projector_mode() {
    for size in [(80, 24), (120, 36), (160, 45)] {
        let mut app = open("node-failure", DisplayOptions { size, ..DisplayOptions::default() });
        keys(&mut app, "g 70s enter");
        app.command(Command::Projector);
        app.hush();
        let text = screen_text(&mut app);
        let pods = text.lines().filter(|line| line.contains("● ●") || line.contains("◌ ◌"));
        let rows: Vec<&str> = pods.collect();
        assert!(!rows.is_empty(), "{text}");
        let is_banner = |row: &&str| row.contains(['█', '▀', '▄']);
        assert!(!rows.iter().any(is_banner), "{size:?}\n{text}");
        assert!(text.lines().filter(has_banner_glyphs).count() >= 3, "{text}");
    }
}

fn has_banner_glyphs(row: &&str) -> bool {
    row.contains("█ █") || row.contains("▀ ▀")
}

#[test]
fn seeking_to_a_bookmark_does_not_reveal_later_ones() {
    let mut app = open("node-failure", DisplayOptions::default());
    keys(&mut app, "g fark enter 2");
    let names: Vec<String> = app
        .screen()
        .strip
        .into_iter()
        .flat_map(|strip| strip.marks)
        .map(|mark| mark.name)
        .collect();
    assert!(
        names.contains(&"fark edildi".to_owned()) && !names.contains(&"tahliye".to_owned()),
        "{names:?}"
    );
}

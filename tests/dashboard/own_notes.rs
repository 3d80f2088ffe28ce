//! A user's own notes follow the run, and so does a chapter after the user has scrolled it.

use prova::course::plain_notes::{NotesFile, PlainNotes};
use prova::dashboard::app::{App, DisplayOptions, Focus};
use prova::dashboard::page_model::Block;
use prova::kernel::Span;

use crate::stage::{English, keys, open, screen_text, wait_for_seek};

const WIDE: (u16, u16) = (140, 40);
const TITLES: [&str; 8] = [
    "Node controller",
    "Service",
    "ReplicaSet",
    "Scheduler",
    "Leader election",
    "Log replication",
    "Deployment",
    "HPA",
];

/// Opens a scenario beside notes in which each passage is more than a screen away from the others.
fn open_with_notes(scenario: &str, titles: &[&str], size: (u16, u16)) -> App {
    let filler = format!("# Other\n{}", "Filler.\n".repeat(60));
    let passage = |title: &&str| format!("# {title}\nMy words on {title}. More.\n{filler}");
    let text = format!("Preface.\n{filler}{}", titles.iter().map(passage).collect::<String>());
    let mut app = open(scenario, DisplayOptions { size, ..English::options() });
    app.show_own_notes(PlainNotes::from_file(NotesFile::new("mine.md", text)), Vec::new());
    wait_for_seek(&mut app);
    app
}

/// The title of the marked passage, or nothing.
fn marked(app: &mut App) -> String {
    let screen = app.screen();
    let panel = screen.panels.iter().find(|panel| panel.focus == Focus::Lesson).expect("the notes");
    let Block::Passages(passages) = &panel.page.blocks[0] else { panic!("no passages") };
    let passage = passages.iter().find(|passage| passage.now);
    passage.map(|passage| passage.lines[0].letters()).unwrap_or_default()
}

fn shows(app: &mut App, text: &str) -> bool {
    screen_text(app).contains(text)
}

#[test]
fn notes_mark_the_acting_component_also_after_rewinding() {
    let mut app = open_with_notes("leader-election", &TITLES, WIDE);
    let moments = [
        (50, ""),
        (61, "Leader election"),
        (68, "Log replication"),
        (71, "Deployment"),
        (76, "ReplicaSet"),
        (100, "Scheduler"),
    ];
    for (seconds, title) in moments.iter().chain(moments.iter().rev()) {
        keys(&mut app, &format!("g {seconds}s enter"));
        assert_eq!(marked(&mut app), *title, "{seconds} s");
        let expected = if title.is_empty() { "Preface." } else { "▌ My words on" };
        assert!(shows(&mut app, expected), "{}", screen_text(&mut app));
    }
}

#[test]
fn notes_stay_unmarked_where_they_have_no_passage() {
    let mut app = open_with_notes("leader-election", &["Leader election"], WIDE);
    keys(&mut app, "g 115s enter");
    assert_eq!(marked(&mut app), "");
    assert!(shows(&mut app, "My words on Leader election."));
}

#[test]
fn notes_follow_the_fault_and_the_load_of_a_fork() {
    for (action, title) in [
        ("crash(leader(etcd))", "Leader election"),
        ("load_change(\"müşteriler\", constant(90))", "HPA"),
    ] {
        let mut app = open_with_notes("leader-election", &TITLES, WIDE);
        keys(&mut app, "g 50s enter c down enter");
        app.paste(action);
        keys(&mut app, "enter g 50500ms enter");
        assert_eq!(marked(&mut app), title, "{}", screen_text(&mut app));
    }
}

#[test]
fn stepping_stops_at_each_passage_in_both_directions() {
    let mut app = open_with_notes("node-failure", &TITLES, WIDE);
    let mut expected =
        ["Node controller", "Service", "Node controller", "ReplicaSet", "Scheduler"].to_vec();
    for key in ["shift+right", "shift+left"] {
        let mut titles = Vec::new();
        for _ in 0..80 {
            keys(&mut app, key);
            titles.push(marked(&mut app));
        }
        titles.retain(|title| !title.is_empty());
        titles.dedup();
        assert_eq!(titles, expected, "{key}");
        expected.reverse();
    }
}

#[test]
fn playback_pauses_at_each_passage_with_its_caption_on_a_small_screen() {
    let mut app = open_with_notes("node-failure", &TITLES, (80, 24));
    assert_eq!(app.screen().panels[0].focus, Focus::Main);
    for title in ["Node controller", "Node controller", "Service"] {
        keys(&mut app, "space");
        while app.is_playing() {
            app.tick(Span::millis(500));
        }
        wait_for_seek(&mut app);
        let text = screen_text(&mut app);
        assert!(text.contains(&format!("▌ {title}: My words on {title}.")), "{text}");
        assert!(text.contains("n2") && !text.contains("More."), "{text}");
    }
    keys(&mut app, "tab");
    assert!(shows(&mut app, "▌ My words on Service. More."));
}

#[test]
fn long_caption_keeps_its_start_and_ends_with_an_ellipsis() {
    let text = format!("# Kubelet\nIt starts pods; {}and no more.", "and more ".repeat(30));
    let mut app = open("node-failure", English::options());
    app.show_own_notes(PlainNotes::from_file(NotesFile::new("mine.md", text)), Vec::new());
    keys(&mut app, "g 61s enter");
    let text = screen_text(&mut app);
    assert!(text.contains("▌ Kubelet: It starts pods; and more"), "{text}");
    assert!(text.lines().any(|row| row.contains('▌') && row.trim_end().ends_with('…')), "{text}");
}

#[test]
fn scrolling_stops_the_following_until_playing_or_seeking() {
    let chapter = || open("node-failure", DisplayOptions { size: WIDE, ..English::options() });
    let selection = |app: &mut App| {
        let panels = app.screen().panels;
        panels.into_iter().find(|panel| panel.focus == Focus::Lesson).expect("the notes").chosen
    };
    for (mut app, focus) in
        [(open_with_notes("node-failure", &TITLES, WIDE), ""), (chapter(), "tab")]
    {
        keys(&mut app, &format!("g 104s enter {focus}"));
        let followed = selection(&mut app);
        for resume in ["space space", "right", "g 105s enter"] {
            keys(&mut app, "down down");
            assert_ne!(selection(&mut app), followed, "{resume}");
            keys(&mut app, resume);
            assert_eq!(selection(&mut app), followed, "{resume}");
        }
    }
}

#[test]
fn notes_without_a_passage_keep_their_position_during_playback() {
    let mut app = open_with_notes("node-failure", &[], WIDE);
    keys(&mut app, "down down g 104s enter");
    assert!(shows(&mut app, "Filler.") && !shows(&mut app, "Preface."));
}

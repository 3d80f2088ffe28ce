//! A user's own notes follow the run, and so does a chapter after the user has scrolled it.

use prova_course::plain_notes::{NotesFile, PlainNotes};
use prova_dashboard::app::{App, DisplayOptions, Focus};
use prova_dashboard::page_model::Block;
use prova_kernel::Span;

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
        assert!(text.contains(&format!("▌ {title}: My words on {title}. More.")), "{text}");
        assert!(text.contains("n2"), "{text}");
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
    keys(&mut app, "down down down g 104s enter");
    assert!(shows(&mut app, "Filler.") && !shows(&mut app, "Preface."));
}

fn notes_from(text: &str) -> PlainNotes {
    PlainNotes::from_file(NotesFile::new("mine.md", text.to_owned()))
}

/// The title and the opening of each passage.
fn passages_of(text: &str) -> String {
    let notes = notes_from(text);
    let passages = notes.passages().map(|passage| format!("{}|{}", passage.title, passage.opening));
    passages.collect::<Vec<_>>().join("\n")
}

#[test]
fn plain_line_with_only_a_name_is_a_title() {
    for text in [
        "Kubelet\nIt runs the pods.\nContainer Runtime\nIt starts the containers.",
        "Worker node\nKubelet\n\nIt runs the pods.\n\nPod\nOne or more containers.",
        "They all have an address.\n==Kubelet==\n- It runs the pods.\nWhat is a pod?\nOne or more containers.",
    ] {
        assert_eq!(passages_of(text), "Kubelet|It runs the pods.", "{text}");
    }
    for text in [
        "Kubelet\n\nPod\nOne or more containers together.",
        "kubelet\netcd\nThese run on different machines.",
        "API server\nDashboard\netcd\nThese run on different machines.",
        "All of this work is done by the\nkubelet\non each of the nodes.",
        "Kubelet flags\nThere are many of them.",
        "runs pods (kubelet)\nThere are many of them.",
        "[Service]\nThis section has the command.",
        "#kubelet\nThis line has a tag.",
    ] {
        assert_eq!(passages_of(text), "", "{text}");
    }
}

#[test]
fn name_in_lower_case_between_list_items_is_a_title() {
    let passages =
        passages_of("Kubelet\n- runs the pods of one node\netcd\n- stores all of the data");
    assert!(passages.contains("etcd|stores all of the data"), "{passages}");
    assert!(!passages.contains("one node etcd"), "{passages}");
    assert_eq!(passages_of("- the data is stored in\n  etcd\n- and nowhere else at all"), "");
}

#[test]
fn list_item_with_an_extra_word_and_a_bare_eviction_are_no_titles() {
    assert_eq!(passages_of("1. **Enable leader election**: only one copy should act."), "");
    assert_eq!(passages_of("# Eviction\nThe kubelet ends pods under pressure."), "");
    assert_eq!(
        passages_of("# Raft algorithm\nIt elects one leader."),
        "Raft algorithm|It elects one leader."
    );
}

#[test]
fn caption_has_the_following_prose_without_the_markup_of_obsidian() {
    for (body, expected) in [
        (
            "It runs the pods.\n\n- Starts them\n- Stops them",
            "It runs the pods. Starts them; Stops them",
        ),
        ("It runs the pods:\n```\nls\n```\nIt reports.", "It runs the pods: … It reports."),
        ("> [!abstract]- In short\n> It ==runs== the pods. %%ask%%", "It runs the pods."),
        ("It runs the pods.\n> [!tip] Note\n> It reports.", "It runs the pods. Note; It reports."),
        (
            "It runs the pods. %%ask\nabout this\nlater%% It reports.",
            "It runs the pods. It reports.",
        ),
        (
            "It tests a==b and c == d with `==e==` to 100%%",
            "It tests a==b and c == d with ==e== to 100%%",
        ),
    ] {
        assert_eq!(passages_of(&format!("# Kubelet\n{body}")), format!("Kubelet|{expected}"));
    }
}

#[test]
fn caption_fills_its_second_row_and_prefers_the_end_of_a_sentence_there() {
    for (rest, ending) in [
        ("word ".repeat(40), "word…"),
        ("word ".repeat(20) + "end. Cut " + &"word ".repeat(20), "end."),
    ] {
        let mut app = open("node-failure", English::options());
        app.show_own_notes(
            notes_from(&format!("# Kubelet\nIt runs the pods.\n\nThen {rest}")),
            Vec::new(),
        );
        keys(&mut app, "g 61s enter");
        let text = screen_text(&mut app);
        let rows = Vec::from_iter(text.lines().filter(|row| row.contains('▌')).map(str::trim_end));
        assert!(rows.len() == 2 && rows[1].ends_with(ending), "{text}");
    }
}

#[test]
fn notes_without_a_title_say_so() {
    assert!(shows(&mut open_with_notes("node-failure", &[], (80, 24)), "No title was recognized"));
    assert!(!shows(&mut open_with_notes("node-failure", &TITLES, WIDE), "No title was recognized"));
}

/// Focused notes of 20,000 numbered lines, which is more than one page holds, and a paused clock at 50 s.
fn open_long_notes() -> App {
    let text: String = (0..20_000).map(|number| format!("Line <{number}>.\n")).collect();
    let mut app = open("node-failure", English::options());
    app.show_own_notes(
        notes_from(&text.replace("Line <7000>", "DÜĞÜM one").replace("Line <19000>", "düğüm two")),
        Vec::new(),
    );
    keys(&mut app, "g 50s enter");
    app
}

#[test]
fn paging_keys_move_the_focused_notes_and_not_the_clock() {
    let mut app = open_long_notes();
    for (key, shown, hidden) in [
        ("pgdn pgdn pgdn", "<30>", "<20>"),
        ("pgup", "<20>", "<10>"),
        ("end", "<19999>", "<20>"),
        ("pgup pgup pgup", "<19970>", "<19999>"),
        ("home", "No title", "<19970>"),
    ] {
        keys(&mut app, key);
        let text = screen_text(&mut app);
        assert!(
            text.contains(shown) && !text.contains(hidden) && text.contains("50.0 s"),
            "{key}: {text}"
        );
    }
    keys(&mut app, "tab pgdn");
    assert!(shows(&mut app, "60.0 s"));
}

#[test]
fn search_goes_from_match_to_match_in_the_focused_notes() {
    let mut app = open_long_notes();
    for (key, shown, notice) in [
        ("n", "<0>", "Search for a word first"),
        ("/ dugum enter", "DÜĞÜM one", "Found: dugum"),
        ("n", "düğüm two", "Found: dugum"),
        ("n", "DÜĞÜM one", "continued at the start"),
        ("N", "düğüm two", "continued at the end"),
        ("/ walnut esc N", "DÜĞÜM one", "Found: dugum"),
        ("/ walnut enter", "DÜĞÜM one", "Not found in the notes: walnut"),
    ] {
        keys(&mut app, key);
        let text = screen_text(&mut app);
        assert!(
            text.contains(shown) && text.contains(notice) && text.contains("50.0 s"),
            "{key}: {text}"
        );
    }
}

//! Dashboard tests that send keys and check the screen.
//!
//! Covers insta snapshots of every view at three sizes and in two languages, a walkthrough of the node
//! failure, the plain transcript, and that navigation does not change a run.

#[path = "../common/allocator.rs"]
mod allocator;
mod answers;
mod back_to_work;
mod branch_comparison;
mod branch_notes;
mod chance;
mod chart;
#[path = "../common/mod.rs"]
mod common;
mod diagrams;
mod elections;
mod english;
mod exercise_screen;
mod exercises;
mod faulty_exercises;
mod figure_results;
mod figure_steps;
mod frame;
mod guided_path;
mod headline;
mod headline_claims;
mod interventions;
mod key_bindings;
mod kubectl;
mod kubectl_steps;
mod large_clusters;
mod large_screens;
mod lecture;
mod lesson_content;
mod lesson_pages;
mod lesson_pictures;
mod lessons;
mod map_layers;
mod map_log;
mod map_truth;
mod newcomer;
mod notes;
mod notes_appendix;
mod own_notes;
mod picture;
mod practice;
#[path = "../common/program.rs"]
mod program;
mod progress_0_10_0;
mod progress_0_11_0;
mod progress_0_12_0;
mod progress_0_14_0;
mod progress_0_9_0;
mod random_input;
mod remedies;
mod route_progress;
mod seeking;
mod serving;
mod sessions;
mod short_course;
#[path = "../common/size.rs"]
pub mod size;
mod stage;
mod student_actions;
mod view_pages;
mod views;
mod whole_headlines;
mod why;
mod why_card;

use prova_dashboard::app::{App, DisplayOptions, HostEffect};
use prova_dashboard::default_key_bindings::{BINDINGS, Command, KeyBinding};
use prova_dashboard::effective_keymap::Keymap;
use prova_dashboard::key_press::{Key, KeyPress};
use prova_dashboard::plain_text_renderer::sentences;
use prova_dashboard::screen_export::{cells, export_ansi_text, export_svg, text};
use prova_dashboard::theme::{THEMES, Theme};
use prova_dashboard::views::VIEWS;
use prova_kernel::Span;
use prova_runner::{Run, RunOptions};
use prova_ui_texts::dashboard::views::election::ElectionText;
use prova_ui_texts::{Key as _, Lang};
use ratatui::style::Modifier;

use stage::{English, keys, open, screen_text, wait_for_seek};

const SIZES: [(u16, u16); 3] = [(60, 16), (80, 24), (120, 36)];

#[test]
fn views_match_their_snapshots() {
    for lang in [Lang::Tr, Lang::En] {
        for size in SIZES {
            let mut app =
                open("node-failure", DisplayOptions { lang, size, ..DisplayOptions::default() });
            keys(&mut app, "g 110s enter");
            for view in VIEWS {
                keys(&mut app, &view.keys());
                let name = format!("{}-{}x{}-{}", view.id, size.0, size.1, lang.code());
                insta::assert_snapshot!(name, screen_text(&mut app));
            }
        }
    }
}

#[test]
fn overlays_match_their_snapshots() {
    let overlays: [(&str, &str); 12] = [
        ("lesson", "tab"),
        ("why", "1 down down down down down down w"),
        ("help", "?"),
        ("palette", ": git"),
        ("goto", "g"),
        ("bookmarks", "B"),
        ("fork", "c"),
        ("actions", "1 down down down down m"),
        ("compare-ask", "f"),
        ("filter", "3 / n2"),
        ("hint", "h"),
        ("detail", "2 enter enter"),
    ];
    for (name, line) in overlays {
        let mut app = open("node-failure", DisplayOptions::default());
        keys(&mut app, "g 110s enter");
        keys(&mut app, line);
        insta::assert_snapshot!(format!("over-{name}"), screen_text(&mut app));
    }
    let mut home = App::new(DisplayOptions::default(), prova_course::LearnerProgress::default());
    insta::assert_snapshot!("home", screen_text(&mut home));
    let mut huge =
        open("node-failure", DisplayOptions { size: (160, 45), ..DisplayOptions::default() });
    keys(&mut huge, "g 110s enter");
    insta::assert_snapshot!("huge", screen_text(&mut huge));
    let mut tiny =
        open("node-failure", DisplayOptions { size: (30, 6), ..DisplayOptions::default() });
    keys(&mut tiny, "g 110s enter");
    insta::assert_snapshot!("tiny", screen_text(&mut tiny));
    let mut plain =
        open("node-failure", DisplayOptions { ascii: true, ..DisplayOptions::default() });
    keys(&mut plain, "g 110s enter");
    let text = screen_text(&mut plain);
    assert!(text.is_ascii(), "{text}");
    insta::assert_snapshot!("ascii", text);
}

/// The manual's walkthrough for new users, using only keys that the screen shows.
#[test]
fn node_failure_walkthrough_from_the_manual_works_end_to_end() {
    let mut app = open("node-failure", DisplayOptions::default());
    app.press(KeyPress::letter(' '));
    assert!(app.tick(Span::millis(1_000)), "playing moves at once");
    app.press(KeyPress::letter(' '));
    assert!(!app.is_chasing());
    // Step past the crash, then step back over it.
    keys(&mut app, "g 60s enter right right right");
    let after = app.screen().top.letters();
    keys(&mut app, "left left left left");
    assert_ne!(app.screen().top.letters(), after);
    keys(&mut app, "g tahliye enter");
    assert!(app.screen().top.letters().contains("403,"), "{}", app.screen().top.letters());
    // Find out why the replacement pod was created.
    keys(&mut app, "g 440s enter 2");
    let pod = stage::newest_pod(&mut app);
    app.point(prova_dashboard::app::Focus::Main, &pod);
    app.press(KeyPress::letter('w'));
    let causes = screen_text(&mut app);
    assert!(causes.contains("n2") && causes.contains("Neden?"), "{causes}");
    assert!(
        causes.contains("elektriği kes") || causes.contains("çök"),
        "the chain ends at the fault: {causes}"
    );
    // Create a branch with a shorter toleration. The current time stays the same.
    keys(&mut app, "esc c enter unreachable-toleration enter");
    let prompt = screen_text(&mut app);
    assert!(prompt.contains("default-unreachable-toleration-seconds"), "{prompt}");
    keys(&mut app, "backspace backspace backspace 30 enter");
    let top = app.screen().top.letters();
    assert!(top.contains("440,000 s") && top.contains("dal 2"), "{top}");
    // At 200 s the replacement pod exists in the new branch but not in the original.
    keys(&mut app, "g 200s enter f enter");
    let outcome = sentences(&app.screen()).join("\n");
    for expected in
        ["s arasında hazır pod", "1.125 yerine 520 istek kayboluyor", "300 s yerine 30 s"]
    {
        assert!(outcome.contains(expected), "{expected}: {outcome}");
    }
    assert!(!outcome.contains("tolerationSeconds"), "fields come second: {outcome}");
    keys(&mut app, "enter");
    let diff = sentences(&app.screen()).join("\n");
    assert!(diff.contains("Fark") && diff.contains("Eklenenler"), "{diff}");
    assert!(diff.contains("pod/database-"), "{diff}");
}

#[test]
fn key_bar_and_help_match_the_bindings() {
    let mut app =
        open("node-failure", DisplayOptions { size: (200, 60), ..DisplayOptions::default() });
    let (bar, table) = (app.screen().bar, Keymap::default());
    let key_label = |row: &KeyBinding| table.shown(row.command);
    for hint in &bar {
        // The hint for Tab shows the panel that it switches to. The other hints show their action.
        let leads = |row: &KeyBinding| row.command == Command::Panel && key_label(row) == hint.key;
        let names = |row: &KeyBinding| row.bar.is_some_and(|bar| bar.tr == hint.word);
        let row = BINDINGS.iter().find(|row| names(row) || leads(row));
        let both = ["←→", "⇧←→"].contains(&hint.key.as_str());
        assert!(row.is_some_and(|row| both || key_label(row).starts_with(&hint.key)), "{hint:?}");
    }
    app.command(Command::Help);
    let help = sentences(&app.screen()).join("\n");
    for row in BINDINGS {
        assert!(help.contains(row.help.tr) && help.contains(&key_label(row)), "{:?}", row.command);
    }
    for view in VIEWS {
        assert!(help.contains(view.name.tr), "{}", view.id);
        let opens = |key| matches!(table.command_of(KeyPress::letter(key)), Some(Command::View(_)));
        assert!(view.key.is_none_or(opens), "{}", view.id);
    }
}

/// Every word on the screen is also in the plain transcript.
#[test]
fn plain_transcript_covers_the_screen_text() {
    let mut unsaid = Vec::new();
    let failure = ["çökme", "fark", "tahliye"].map(|moment| ("node-failure", moment));
    let elections =
        [("leader-election", "62s"), ("leader-election", "113s"), ("split-vote", "63s")];
    for (scenario, moment) in failure.into_iter().chain(elections) {
        let mut app = open(scenario, DisplayOptions::default());
        keys(&mut app, &format!("g {moment} enter"));
        for view in VIEWS.iter().filter(|view| scenario == "node-failure" || view.id == "raft") {
            keys(&mut app, &view.keys());
            let screen = app.screen();
            // The transcript omits a column header if all its cells are empty.
            let heads = stage::headers(&screen.panels[0].page);
            let mut transcript = format!("{} {heads}", sentences(&screen).join(" "));
            if let Some(prova_dashboard::picture::Picture::Ballot(election)) =
                screen.panels[0].page.picture()
            {
                // The transcript has a full sentence for each step instead of its label.
                for row in &election.rows {
                    assert!(transcript.contains(&row.sentence), "{moment}: {}", row.sentence);
                    let count = row.label.split_once('×').map(|_| format!(" {} ", row.count));
                    assert!(count.is_none_or(|count| row.sentence.contains(&count)), "{row:?}");
                    transcript += &row.label;
                }
                // The transcript includes every step, so it has no hint about omitted steps.
                transcript += ElectionText::MoreSteps.text(Lang::Tr);
                // It states terms and the commit index in words, so it needs no legend of their symbols.
                let has_log = transcript.contains("girdileri:") && transcript.contains("kesin:");
                assert!(has_log || election.lease.is_some(), "{transcript}");
                transcript += ElectionText::Legend.text(Lang::Tr);
            }
            let drawn = text(&cells(&screen, app.look().theme));
            // Exclude the clock, timeline, tabs and key bar.
            let rows: Vec<&str> = drawn.lines().collect();
            let body = &rows[2..rows.len() - 6];
            for word in body
                .iter()
                .flat_map(|row| row.split_whitespace())
                .filter(|word| stage::is_word(word))
            {
                // A narrow screen shortens the unit of a rate.
                let in_full = word.replace("/s", " istek/s");
                // The transcript has a chart's values, but not its axis labels.
                let is_axis_mark = view.id == "metrics" && word.parse::<u64>().is_ok();
                let is_present =
                    transcript.contains(word) || transcript.contains(&in_full) || word.len() > 40;
                let is_present = is_present || is_axis_mark;
                unsaid.extend((!is_present).then(|| format!("{moment} {}: `{word}`", view.id)));
            }
        }
    }
    assert!(unsaid.is_empty(), "not said: {unsaid:#?}");
}

#[test]
fn navigation_does_not_change_the_run() {
    let plan = common::load_builtin_plan("leader-election");
    let expected = Run::new(plan, RunOptions::default()).expect("a run").finish().digest;
    let mut app = open("leader-election", DisplayOptions::default());
    keys(&mut app, "1 2 enter 3 4 5 6 7 8 9 w esc tab tab shift+right shift+right left b x enter");
    keys(&mut app, "g 70s enter pgup f enter end");
    wait_for_seek(&mut app);
    assert_eq!(app.digest(), Some(expected));
}

#[test]
fn saved_session_replays_to_the_same_digest() {
    let mut app = open("node-failure", DisplayOptions::default());
    keys(&mut app, "g 30s enter : eylem space crash(target:etcd(1),for:\"5s\") enter");
    keys(&mut app, "pgdn : eylem space scale(\"deployment/frontend\",5) enter end");
    wait_for_seek(&mut app);
    let expected = app.digest().expect("a digest");
    keys(&mut app, ": kaydet space benim.ron enter");
    let saved = app.effects().into_iter().find_map(|effect| match effect {
        HostEffect::Save { name, text } => Some((name, text)),
        HostEffect::Quit
        | HostEffect::Sit(_)
        | HostEffect::Again
        | HostEffect::Edit(_)
        | HostEffect::Progress(_)
        | HostEffect::Apply(_)
        | HostEffect::ReadManifests(_)
        | HostEffect::ReadFile(_)
        | HostEffect::EditText(_)
        | HostEffect::Serve
        | HostEffect::StopServing
        | HostEffect::ListFolder(_)
        | HostEffect::ListForCompletion(_)
        | HostEffect::WriteFile { .. }
        | HostEffect::EditFile { .. }
        | HostEffect::Write { .. }
        | HostEffect::Journal { .. }
        | HostEffect::Answer { .. } => None,
    });
    let (name, scenario) = saved.expect("a scenario to write");
    assert_eq!(name, "benim.ron");
    assert_eq!(stage::digest_of(&scenario), expected, "{scenario}");
}

#[test]
fn setting_changed_in_a_branch_is_saved_with_the_session() {
    let mut app = open("node-failure", DisplayOptions::default());
    keys(&mut app, ": ayar space default-unreachable-toleration-seconds=30 enter end");
    wait_for_seek(&mut app);
    let expected = app.digest().expect("a digest");
    let text = app.session("benim.ron").expect("a changed branch");
    assert_eq!(stage::digest_of(&text), expected, "{text}");
}

#[test]
fn invalid_input_shows_a_notice_and_keeps_the_text() {
    let mut app = open("node-failure", DisplayOptions::default());
    for line in ["g yarın enter", ": zıpla enter", ": eylem space crash(nod( enter"] {
        keys(&mut app, line);
        let screen = app.screen();
        assert!(screen.notice.is_some(), "{line}");
        if let Some(overlay) = screen.overlay {
            assert!(overlay.input.is_some_and(|(_, typed)| !typed.is_empty()), "{line}");
        }
        keys(&mut app, "esc");
    }
    // Names are validated against the current cluster: at 0 s no node has registered.
    for (action, code) in [
        ("cordon(\"n1\")", "P0401"),
        ("drain(node:\"n9\")", "P0401"),
        ("scale(\"deployment/frontend\",2)", "P0420"),
        ("recover(apiserver(9))", "P0403"),
    ] {
        keys(&mut app, &format!(": eylem space {action} enter"));
        let notice = app.screen().notice.map(|notice| notice.letters()).unwrap_or_default();
        assert!(notice.contains(code), "{action}: {notice}");
        keys(&mut app, "esc");
    }
    app.press(KeyPress::letter('%'));
    assert!(app.screen().notice.is_some_and(|notice| notice.letters().contains('?')));
}

#[test]
fn text_input_preserves_turkish_i_variants() {
    let mut app = open("node-failure", DisplayOptions::default());
    keys(&mut app, "/ ıİiI");
    let typed = app.screen().overlay.and_then(|overlay| overlay.input).map(|(_, typed)| typed);
    assert_eq!(typed.as_deref(), Some("ıİiI"));
}

#[test]
fn selection_is_visible_in_every_theme_and_svg_has_a_description() {
    for theme in THEMES {
        let mut app = open("node-failure", DisplayOptions { theme, ..DisplayOptions::default() });
        keys(&mut app, "g 110s enter 2");
        let screen = app.screen();
        let drawn = cells(&screen, theme);
        let reversed = |cell: &&ratatui::buffer::Cell| cell.modifier.contains(Modifier::REVERSED);
        assert!(drawn.content.iter().filter(reversed).count() > 10, "{}", theme.id);
        assert_eq!(export_ansi_text(&drawn).contains("38;5;"), theme.has_colours(), "{}", theme.id);
        let picture = export_svg(&screen, theme);
        assert!(
            picture.contains("<title>")
                && picture.contains("<desc>")
                && picture.contains("Deployment")
        );
    }
    assert!(!Theme::monochrome().has_colours());
}

#[test]
fn language_can_be_switched() {
    let mut app = open("node-failure", English::options());
    keys(&mut app, "g 110s enter 1 t");
    let english = screen_text(&mut app);
    assert!(english.contains("Control plane") && english.contains("why?"), "{english}");
    app.command(Command::Language);
    assert!(screen_text(&mut app).contains("Kontrol düzlemi"));
}

#[test]
fn ctrl_c_quits_in_every_input_mode() {
    for line in ["", "g", ":", "c", "tab", "?"] {
        let mut app = open("node-failure", DisplayOptions::default());
        keys(&mut app, line);
        app.press(KeyPress { key: Key::Letter('c'), shift: false, ctrl: true });
        assert_eq!(app.effects(), [HostEffect::Quit], "{line}");
    }
}

#[test]
fn every_scenario_opens_and_every_view_is_drawn_at_every_size() {
    let sizes = [(20, 5), (40, 8), (60, 16), (80, 24), (160, 45)];
    for (index, name) in common::sampled_scenario_names().into_iter().enumerate() {
        let mut app = open(&name, DisplayOptions::default());
        keys(&mut app, "g 20s enter");
        // At the small test size, each scenario gets one of the screen sizes, in rotation.
        let count = if size::is_full() { sizes.len() } else { 1 };
        for size in sizes.into_iter().cycle().skip(index * count).take(count) {
            app.resize(size.0, size.1);
            for view in VIEWS {
                keys(&mut app, &view.keys());
                keys(&mut app, "down down enter w tab");
                let drawn = screen_text(&mut app);
                assert_eq!(drawn.lines().count(), usize::from(size.1), "{name} {}", view.id);
                keys(&mut app, "1 1");
            }
        }
    }
}

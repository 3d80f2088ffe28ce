//! Sends random keys, pastes, clicks, resizes and clock ticks to scenarios, forks and lessons.
//!
//! The test is the host. Work is counted in simulation steps and ticks, never in wall time.

use proptest::prelude::*;
use proptest::sample::select;
use prova_course::LearnerProgress;
use prova_dashboard::app::{App, DisplayOptions, HostEffect};
use prova_dashboard::cells::draw;
use prova_dashboard::default_key_bindings::BINDINGS;
use prova_dashboard::hosting::{chapter_ids, handle_click};
use prova_dashboard::key_press::{Key, KeyPress, parse_key_sequence};
use prova_dashboard::plain_text_renderer::sentences;
use prova_kernel::{SimTime, Span};
use prova_runner::Run;
use prova_ui_texts::Lang;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use crate::size;
use crate::stage::open;

/// The simulation steps that one key, paste, click, tick or frame may cost. The first batch of a seek
/// has 40,000, and a key may start a few seeks.
const MAX_STEPS_PER_INPUT: u64 = 200_000;
/// A tick of a seek runs 4,000 steps, so this is enough for the longest run here, several times over.
const MAX_TICKS_PER_SEEK: u32 = 2_000;
/// Playback may hold a picture, but not for 20 real seconds.
const MAX_IDLE_TICKS: u32 = 80;
const TICK: Span = Span::millis(250);

const SCENARIOS: [&str; 5] =
    ["first-pod", "stale-read", "leader-election", "node-failure", "before-kubernetes-two"];
/// Keys that lead to a second branch: by another setting, by another seed, by a fault, and by serving past the
/// end of the run.
const FORKS: [&str; 4] = [
    "g 20s enter c enter unreachable-toleration enter ctrl+u 30 enter",
    ":seed space 7 enter",
    "g 20s enter :do space crash(node(\"n1\")) enter",
    ":serve enter esc end pgdn",
];
/// Keys that compare branches or switch between them.
const BRANCH_KEYS: [&str; 4] = ["f enter", "f down enter", "v enter", "v down enter"];
/// Other sequences that single random keys would seldom spell.
const PHRASES: [&str; 10] = [
    "w",
    "esc esc",
    "g 50s enter",
    "g 999h enter",
    "m down enter",
    "c down enter enter",
    ":serve enter esc",
    ":serve space stop enter",
    ":kubectl enter",
    "enter enter enter enter",
];
const NAMED_KEYS: &str = "enter esc tab backspace delete up down left right pgup pgdn home end space \
    ctrl+c ctrl+d ctrl+u ctrl+w 1 2 3 4 5 6 7 8 9 0";
const PASTES: [&str; 10] = [
    "kubectl get pods -w\n",
    "kubectl create deployment a --image=nginx; sleep 20\n",
    "etcdctl put k v; etcdctl move-leader 2\n",
    "etcdctl watch k &\n",
    "cat <<EOF\n",
    "first NodeNotReady",
    "-1s",
    "99999999999999999999",
    "İıŞğ 日本語 e\u{301} 🙂\t\u{1b}[2J\u{202e}\r\n",
    "",
];

#[derive(Clone, Debug)]
enum Start {
    Scenario(&'static str),
    /// A scenario, one of [`FORKS`] and one of [`BRANCH_KEYS`].
    Fork(&'static str, &'static str, &'static str),
    /// A chapter, and how often Enter is pressed.
    Lesson(String, usize),
}

#[derive(Clone, Debug)]
enum Input {
    Key(KeyPress),
    Keys(&'static str),
    Paste(String),
    Click(u16, u16),
    Resize(u16, u16),
    Tick(u64),
    /// Lets a seek end, and playback advance.
    Wait,
}

fn input() -> impl Strategy<Value = Input> {
    let mut keys = parse_key_sequence(NAMED_KEYS);
    keys.extend(BINDINGS.iter().flat_map(|binding| binding.keys));
    prop_oneof![
        10 => select(keys).prop_map(Input::Key),
        1 => any::<char>().prop_map(|ch| Input::Key(KeyPress::letter(ch))),
        2 => select(&BRANCH_KEYS[..]).prop_map(Input::Keys),
        4 => select(&PHRASES[..]).prop_map(Input::Keys),
        1 => select(&FORKS[..]).prop_map(Input::Keys),
        2 => select(&PASTES[..]).prop_map(|text| Input::Paste(text.to_owned())),
        1 => ".{0,300}".prop_map(Input::Paste),
        2 => (0..120_u16, 0..40_u16).prop_map(|(column, row)| Input::Click(column, row)),
        1 => (0..200_u16, 0..60_u16).prop_map(|(columns, rows)| Input::Resize(columns, rows)),
        1 => select(&[(1, 1), (60, 16), (80, 24), (120, 36)][..]).prop_map(|(columns, rows)| Input::Resize(columns, rows)),
        3 => (0..=1_000_u64).prop_map(Input::Tick),
        4 => Just(Input::Wait),
    ]
}

/// Applies one input and executes its effects, as the terminal's event loop does.
fn apply(app: &mut App, input: impl FnOnce(&mut App)) {
    let before = Run::steps_on_this_thread();
    input(app);
    for effect in app.effects() {
        if effect == HostEffect::Serve {
            app.on_server_started("https://127.0.0.1:1", "config", Vec::new());
        } else if effect == HostEffect::StopServing {
            app.on_server_stopped();
        } else if matches!(
            effect,
            HostEffect::ListFolder(_) | HostEffect::ReadFile(_) | HostEffect::ReadManifests(_)
        ) {
            app.provide(Err("no disk".to_owned()));
        }
    }
    app.serve(|_, _| prova_runner::WriteOutcome::Unchanged);
    let steps = Run::steps_on_this_thread() - before;
    assert!(steps <= MAX_STEPS_PER_INPUT, "one input cost {steps} steps");
}

fn tick(app: &mut App, elapsed: Span) {
    apply(app, |app| _ = app.tick(elapsed));
}

fn finish_seek(app: &mut App) {
    for _ in 0..MAX_TICKS_PER_SEEK {
        if !app.is_chasing() {
            return;
        }
        tick(app, Span::ZERO);
    }
    panic!("a seek does not end");
}

fn wait(app: &mut App) {
    finish_seek(app);
    let position = |app: &App| app.timeline().map(|(_, timeline)| timeline.cursor());
    let before = position(app);
    for _ in 0..MAX_IDLE_TICKS {
        if !app.is_playing() || position(app) != before {
            return;
        }
        tick(app, TICK);
        finish_seek(app);
    }
    panic!("playback does not advance");
}

/// Draws the screen for a terminal and for a screen reader, and then clicks.
fn draw_and_click(app: &mut App, cell: Option<(u16, u16)>) {
    let screen = app.screen();
    let mut buffer = Buffer::empty(Rect::new(0, 0, screen.size.0, screen.size.1));
    let regions = draw(&screen, app.look().theme, &mut buffer);
    sentences(&screen);
    cell.into_iter().for_each(|cell| _ = handle_click(app, &regions, cell, false));
}

fn send(app: &mut App, input: &Input) {
    match input {
        Input::Key(press) => apply(app, |app| app.press(*press)),
        Input::Keys(keys) => {
            // An open list or prompt would take the keys for text.
            if app.screen().overlay.is_some() || app.is_at_prompt() {
                send(app, &Input::Key(KeyPress::of(Key::Esc)));
            }
            parse_key_sequence(keys)
                .into_iter()
                .for_each(|press| apply(app, |app| app.press(press)));
        }
        Input::Paste(text) => apply(app, |app| app.paste(text)),
        Input::Click(column, row) => apply(app, |app| draw_and_click(app, Some((*column, *row)))),
        Input::Resize(columns, rows) => app.resize(*columns, *rows),
        Input::Tick(millis) => tick(app, Span::millis(*millis)),
        Input::Wait => wait(app),
    }
    apply(app, |app| draw_and_click(app, None));
}

fn open_start(start: &Start, options: DisplayOptions) -> App {
    let (mut app, keys) = match start {
        Start::Scenario(name) => (open(name, options), String::new()),
        Start::Fork(name, fork, then) => (open(name, options), format!("{fork} {then}")),
        Start::Lesson(chapter, count) => {
            let mut app = App::new(options, LearnerProgress::default());
            app.resume_course(Some(chapter));
            (app, "enter ".repeat(*count))
        }
    };
    for press in parse_key_sequence(&keys) {
        send(&mut app, &Input::Key(press));
        finish_seek(&mut app);
    }
    app
}

fn check_survives(start: impl Strategy<Value = Start>, full: u32) {
    let config = ProptestConfig {
        max_shrink_iters: 60,
        failure_persistence: None,
        ..size::proptest_config(full / 60, full)
    };
    let cases = (start, select(&[Lang::Tr, Lang::En][..]), prop::collection::vec(input(), 0..60));
    let result =
        proptest::test_runner::TestRunner::new(config).run(&cases, |(start, lang, inputs)| {
            let mut app = open_start(&start, DisplayOptions { lang, ..DisplayOptions::default() });
            inputs.iter().chain([&Input::Wait]).for_each(|input| send(&mut app, input));
            Ok(())
        });
    result.unwrap_or_else(|failure| panic!("{failure}"));
}

#[test]
fn scenarios_survive_random_input() {
    check_survives(select(&SCENARIOS[..]).prop_map(Start::Scenario), 240);
}

#[test]
fn forks_survive_random_input() {
    let starts = (select(&SCENARIOS[..3]), select(&FORKS[..]), select(&BRANCH_KEYS[..]));
    check_survives(starts.prop_map(|(name, fork, then)| Start::Fork(name, fork, then)), 480);
}

#[test]
fn a_long_served_run_is_extended_in_batches_and_compared_past_the_end_of_the_original() {
    let mut app = open_start(&Start::Scenario("node-failure"), DisplayOptions::default());
    let end = |app: &App| app.timeline().map(|(_, timeline)| timeline.end());
    let first_end = end(&app);
    [Input::Keys(":serve enter esc end"), Input::Wait]
        .iter()
        .for_each(|input| send(&mut app, input));
    let digest = app.digest();
    (0..20).for_each(|_| tick(&mut app, Span::ZERO));
    assert!(end(&app) > first_end && app.digest() == digest);
    [Input::Keys("pgdn f enter"), Input::Wait].iter().for_each(|input| send(&mut app, input));
}

#[test]
fn lessons_survive_random_input() {
    let starts = (select(chapter_ids()), 0..25_usize);
    check_survives(starts.prop_map(|(chapter, count)| Start::Lesson(chapter, count)), 240);
}

#[test]
fn command_at_a_lesson_prompt_stops_a_long_jump() {
    let start = Start::Lesson("09-sabit-adres".into(), 15);
    let mut app = open_start(&start, DisplayOptions::default());
    send(&mut app, &Input::Keys("g 999h enter enter"));
    assert!(app.is_chasing() && app.is_at_prompt());
    send(&mut app, &Input::Paste("kubectl get service frontend".to_owned()));
    send(&mut app, &Input::Key(KeyPress::of(Key::Enter)));
    assert!(!app.is_chasing());
    assert!(sentences(&app.screen()).iter().any(|line| line.contains("ClusterIP")));
}

#[test]
fn a_fault_in_a_lesson_with_a_long_run_is_simulated_in_batches() {
    let start = Start::Lesson("17-kampanya-gunu".into(), 9);
    let mut app = open_start(&start, DisplayOptions::default());
    // Another language reopens the step, whose frame is then still unknown when the fault comes.
    send(&mut app, &Input::Keys("L g 20s enter :do space crash(node(\"n1\")) enter"));
    assert!(app.is_chasing());
    send(&mut app, &Input::Wait);
}

#[test]
fn a_lesson_goes_on_in_batches_after_a_comparison_of_forks() {
    let start = Start::Lesson("06-kim-nereye".into(), 0);
    let mut app = open_start(&start, DisplayOptions::default());
    let next = "enter enter enter enter";
    for keys in [next, next, FORKS[0], "f enter", next] {
        send(&mut app, &Input::Keys(keys));
    }
    send(&mut app, &Input::Wait);
}

/// A lesson at the end of a run that has more steps than one input may cost.
fn at_end_of_long_lesson() -> (App, SimTime) {
    let start = Start::Lesson("07-podun-omru".into(), 11);
    let mut app = open_start(&start, DisplayOptions::default());
    [Input::Keys("g 999h enter"), Input::Wait].iter().for_each(|input| send(&mut app, input));
    let cursor = app.timeline().unwrap().1.cursor();
    assert!(cursor.step > MAX_STEPS_PER_INPUT);
    (app, cursor.at)
}

#[test]
fn action_at_the_end_of_a_long_run_extends_it_in_batches_while_later_keys_wait() {
    let (mut app, end) = at_end_of_long_lesson();
    send(&mut app, &Input::Keys(":do space crash(node(\"n1\")) enter"));
    assert!(app.is_chasing());
    // A saved session does not open if it has a step after its end.
    assert!(app.timeline().unwrap().1.actions().is_empty());
    send(&mut app, &Input::Keys(":do space crash(node(\"n2\")) enter g 40m enter"));
    send(&mut app, &Input::Wait);

    let (_, timeline) = app.timeline().unwrap();
    let times: Vec<SimTime> = timeline.actions().iter().map(|(at, _)| at).collect();
    assert_eq!(times, [end + Span::nanos(1), end + Span::nanos(2)]);
    assert_eq!(timeline.cursor().at, SimTime::from_secs(40 * 60));
}

#[test]
fn ctrl_c_cancels_an_action_at_the_end_of_a_long_run() {
    let (mut app, end) = at_end_of_long_lesson();
    send(&mut app, &Input::Keys(":do space crash(node(\"n1\")) enter ctrl+c"));
    send(&mut app, &Input::Wait);

    let (_, timeline) = app.timeline().unwrap();
    assert!(timeline.end() == end && timeline.actions().is_empty());
    let screen = sentences(&app.screen()).join("\n");
    assert!(screen.contains("crash(node(\"n1\"))"), "{screen}");
}

#[test]
fn action_at_the_end_of_a_long_run_survives_a_click_and_quitting() {
    for is_quitting in [false, true] {
        let (mut app, end) = at_end_of_long_lesson();
        send(&mut app, &Input::Keys(":do space crash(node(\"n1\")) enter"));
        app.scrub(0);
        if is_quitting {
            app.finish_deferred_action();
        }
        send(&mut app, &Input::Wait);

        let (_, timeline) = app.timeline().unwrap();
        let times: Vec<SimTime> = timeline.actions().iter().map(|(at, _)| at).collect();
        assert_eq!(times, [end + Span::nanos(1)]);
        assert_eq!(timeline.cursor().at < end, !is_quitting);
    }
}

#[test]
fn write_at_the_end_of_a_long_run_extends_it_in_batches() {
    let (mut app, end) = at_end_of_long_lesson();
    send(&mut app, &Input::Keys(":kubectl enter"));
    send(&mut app, &Input::Paste("kubectl create configmap late".to_owned()));
    send(&mut app, &Input::Key(KeyPress::of(Key::Enter)));
    assert!(app.is_chasing());
    send(&mut app, &Input::Wait);

    assert!(app.timeline().unwrap().1.end() > end);
    let screen = sentences(&app.screen()).join("\n");
    assert!(screen.contains("configmap/late created"), "{screen}");
}

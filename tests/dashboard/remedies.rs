//! The replayed causes and remedies in the causes panel and the verdict view, and the forks of remedies.

use prova_api::{Kind, ObjectKey};
use prova_dashboard::app::{App, DisplayOptions, Focus};
use prova_dashboard::key_press::parse_key_sequence;
use prova_dashboard::page_model::{Block, Target};
use prova_dashboard::picture::Headline;
use prova_dashboard::plain_text_renderer::sentences;
use prova_dashboard::selectable_lines::LineSelection;
use prova_dashboard::views::VIEWS;
use prova_kernel::Span;
use prova_narration::explanation::Subject;

use crate::exercises::open_exercise;
use crate::stage::{English, digest_of, keys, open, open_text, screen_text, wait_for_seek};

const SEARCHING: &str = "Replaying the run";
const HELPED: &str = "What would have helped";

/// A scenario in which a pod requests more CPU than any node has. Its cordon step is harmless.
const TOO_LARGE: &str = r#"(
    title: "A request that no node has room for",
    until: "2m",
    cluster: (nodes: [(name: "n", count: 2, cpu: "4", memory: "8Gi")]),
    steps: [
        (at: "10s", do: kubectl("create deployment web --image=nginx:1.27")),
        (at: "30s", do: cordon("n1")),
        (at: "40s", do: kubectl("set resources deployment web --requests=cpu=12")),
    ],
)"#;

const TOO_LARGE_FROM_THE_START: &str = r#"(
    title: "A pod that is too large from the start",
    until: "1m",
    cluster: (nodes: [(name: "n", count: 2, cpu: "4", memory: "8Gi")]),
    apply: [inline("{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: 'nginx:1.27', resources: {requests: {cpu: 12}}}]}}")],
    steps: [(at: "30s", do: cordon("n1"))],
)"#;

fn plain_text(app: &mut App) -> String {
    sentences(&app.screen()).join("\n")
}

/// Acts as a host without input, and returns the screen once the dashboard is idle.
fn text_when_idle(app: &mut App) -> String {
    app.screen();
    while app.is_busy() {
        app.tick(Span::ZERO);
    }
    plain_text(app)
}

fn ask_why(app: &mut App, kind: Kind, key: ObjectKey) {
    keys(app, "2");
    app.stand(Focus::Main, &LineSelection::On(Target::Named(format!("kind/{kind}"))));
    keys(app, "enter");
    app.stand(Focus::Main, &LineSelection::On(Target::Object(kind, key)));
    keys(app, "w");
}

fn ask_about_dead_node() -> App {
    let mut app = open("node-failure", English::options());
    keys(&mut app, "g 200s enter");
    ask_why(&mut app, Kind::Node, ObjectKey::new("", "n2"));
    app
}

fn show_verdict(app: &mut App) {
    let verdict = VIEWS.iter().find(|view| view.id == "verdict").expect("a view");
    keys(app, &format!("end {}", verdict.keys()));
}

/// Checks that the saved branch is a scenario that gives the same run.
fn assert_saved_fork_is_the_same_run(app: &mut App) {
    keys(app, "end");
    let source = app.session("benim.ron").expect("a changed scenario");
    assert_eq!(Some(digest_of(&source)), app.digest(), "{source}");
}

#[test]
fn one_key_opens_the_best_remedy_beside_the_original() {
    let mut app = ask_about_dead_node();
    let key_bar = |app: &mut App| screen_text(app).lines().last().unwrap_or_default().to_owned();
    assert!(key_bar(&mut app).contains("c fork"), "{}", key_bar(&mut app));
    let text = text_when_idle(&mut app);
    assert!(key_bar(&mut app).contains("c try remedy"), "{}", key_bar(&mut app));
    assert!(text.contains("cause: at 60") && text.contains(HELPED), "{text}");
    assert!(text.contains("317 fewer requests lost (808 instead of 1,125 in all)"), "{text}");
    assert!(!text.contains("expectations"), "{text}");
    let flag = text.lines().find(|line| line.contains("--set")).expect(&text);
    assert!(!flag.contains("lost"), "the words have a line of their own, before the flag: {text}");

    for press in parse_key_sequence("c") {
        app.press(press);
    }
    assert!(app.screen().headline.says.starts_with("Run up to"), "{}", plain_text(&mut app));
    wait_for_seek(&mut app);
    let screen = app.screen();
    let Some(prova_dashboard::picture::Picture::Futures(comparison)) =
        screen.panels[0].page.picture()
    else {
        panic!("no comparison: {}", plain_text(&mut app));
    };
    assert_eq!([comparison.sides[1].lost, comparison.sides[0].lost], [808, 1_125]);
    assert!(
        screen.headline.says.contains("808 requests are lost instead of 1,125"),
        "{:?}",
        screen.headline
    );
    // The pods are evicted 150 s after the taint, at 253.7 s.
    assert!(screen.top.letters().contains("254.0"), "{}", screen.top.letters());
    assert_saved_fork_is_the_same_run(&mut app);
}

#[test]
fn remedy_is_measured_against_the_original() {
    let mut app = ask_about_dead_node();
    text_when_idle(&mut app);
    keys(&mut app, "c end esc 1");
    let run = app.current_branch().expect("a branch").timeline.run();
    assert_eq!(run.report().verdict.status, prova_runner::VerdictStatus::Failed);
    for is_verdict in [false, true] {
        if is_verdict {
            show_verdict(&mut app);
        }
        let (text, headline) = (text_when_idle(&mut app), app.screen().headline);
        assert!(headline.says.starts_with("With this change, 808 requests"), "{text}");
        assert!(headline.more.contains("150 s instead of 300 s"), "{text}");
        assert!(!headline.says.contains("expect") && headline.more.contains("no longer"), "{text}");
        assert!(!text.contains("failed") && !text.contains("does not pass"), "{text}");
    }
    keys(&mut app, "1 g 500s enter : do space crash(node(\"n1\")) enter end");
    let Headline { says, more, .. } = app.screen().headline;
    assert!(
        says.contains("2 expectations no longer hold") && more.contains("crash"),
        "{says} {more}"
    );
}

#[test]
fn fork_made_by_hand_is_measured_against_the_original_and_diagnosed_unless_it_lacks_an_outage() {
    for (seconds, opening) in [(150, "With this change, 808"), (600, "With this change, 1,369")] {
        let mut app = open("node-failure", English::options());
        keys(&mut app, &format!("g 104s enter c enter enter ctrl-u {seconds} enter esc end"));
        wait_for_seek(&mut app);
        assert!(app.screen().headline.says.starts_with(opening), "{}", plain_text(&mut app));
        show_verdict(&mut app);
        let text = text_when_idle(&mut app);
        assert!(text.contains("instead of 1,125") && text.contains("no longer hold"), "{text}");
        assert_eq!(
            [text.contains("cause: at 60"), text.contains(HELPED)],
            [seconds == 600; 2],
            "{text}"
        );
    }
}

#[test]
fn card_begins_with_one_sentence_and_shows_the_whole_chain_on_request() {
    let mut app = open("node-failure", English::options());
    keys(&mut app, "g 440s enter 2 down down enter down down down w");
    let card = app.screen().panels[0].page.clone();
    let Some(Block::Chain(first)) = card.blocks.first() else { panic!("{card:?}") };
    let opening: Vec<String> = first.iter().map(|link| link.text.letters()).collect();
    assert_eq!(opening, ["● This pod has been ready on n1 since 418.7 s."]);
    let short = plain_text(&mut app);
    assert!(!short.contains("the scores were"), "{short}");
    keys(&mut app, "w");
    assert!(plain_text(&mut app).contains("the scores were"));
    keys(&mut app, "esc");
    assert_eq!(plain_text(&mut app), short);
    let text = text_when_idle(&mut app);
    let parts =
        ["has been ready", "cause: at 60", "Phases", "104–404 s (300 s)", "tolerates", HELPED];
    let positions = parts.map(|part| text.find(part));
    assert!(positions[0].is_some() && positions.is_sorted(), "{text}");
    // The phases replace the timeline, so its heading would be empty.
    assert!(text.contains("the whole causal chain") && !text.contains("What led to it"), "{text}");
}

#[test]
fn event_is_explained_by_the_object_that_it_concerns() {
    let mut app = open("node-failure", English::options());
    keys(&mut app, "g 200s enter");
    let run = app.current_branch().expect("a branch").timeline.run();
    let model = &run.seen().expect("observed").model;
    let event = model.keys(Kind::Event).find(|key| key.name.starts_with("n2.")).cloned();
    let event = event.expect("an Event about n2");
    ask_why(&mut app, Kind::Event, event);
    let text = text_when_idle(&mut app);
    assert!(text.contains("node/n2") && text.contains("cause: at 60"), "{text}");
    assert!(!text.contains("wrong with event/"), "{text}");
}

#[test]
fn card_says_nothing_of_steps_if_none_is_the_cause() {
    let mut app = open_text(TOO_LARGE_FROM_THE_START, English::options());
    keys(&mut app, "g 50s enter 1 w");
    let text = text_when_idle(&mut app);
    assert!(text.contains("too little cpu") && !text.contains("of the steps"), "{text}");
    let subject = Subject::Object(Kind::Pod, ObjectKey::new("default", "web"));
    let result = app.replayed(&subject).result.expect("a finished search");
    assert_eq!(result.causes.status_of(&result.problems[0]), "no-step");
}

#[test]
fn node_details_begin_with_a_summary_and_its_pods() {
    let mut app = open("node-failure", English::options());
    keys(&mut app, "g 150s enter down enter");
    let text = crate::stage::screen_text(&mut app);
    let parts = [
        "n2 has been Unknown for 46 s, and has 4 pods.",
        "is down",
        "Pods on this node",
        "database-",
    ];
    let positions = parts.map(|part| text.find(part));
    assert!(positions[0].is_some() && positions.is_sorted(), "{text}");
}

#[test]
fn keys_are_handled_during_the_search_and_moving_in_time_drops_it() {
    let mut app = ask_about_dead_node();
    assert!(!plain_text(&mut app).contains(SEARCHING), "a screen alone replays nothing");
    (0..3).for_each(|_| assert!(app.tick(Span::ZERO) || app.is_busy()));
    assert!(plain_text(&mut app).contains(SEARCHING));
    keys(&mut app, "c");
    assert!(app.screen().overlay.is_some(), "without a remedy, the key opens the fork menu");
    keys(&mut app, "esc");
    assert!(app.is_replaying());
    keys(&mut app, "g 190s enter");
    assert!(!app.is_replaying() && !plain_text(&mut app).contains(SEARCHING));
    keys(&mut app, "space");
    app.screen();
    assert!(app.is_playing() && !app.is_replaying());
}

#[test]
fn chain_does_not_end_at_a_step_that_the_replay_cleared() {
    let mut app = open_text(TOO_LARGE, English::options());
    keys(&mut app, "g 100s enter");
    ask_why(&mut app, Kind::Deployment, ObjectKey::new("default", "web"));
    let text = text_when_idle(&mut app);
    let cause = text.lines().find(|line| line.contains("cause: at 40")).expect(&text);
    assert!(cause.contains("set resources"), "{text}");
    assert!(!format!("{:?}", app.screen().headline).contains("cordon"), "{text}");
    keys(&mut app, "w");
    let text = text_when_idle(&mut app);
    let (answer, _) = text.split_once("Events about this object").expect(&text);
    assert!(!answer.contains("kubectl cordon") && !answer.contains("What led to it"), "{text}");
}

#[test]
fn failed_verdict_names_its_cause_and_a_click_opens_a_run_that_passes() {
    let mut app = open_text(TOO_LARGE, English::options());
    show_verdict(&mut app);
    let text = text_when_idle(&mut app);
    assert!(text.contains("cause: at 40") && text.contains("the run passes"), "{text}");
    app.point(Focus::Main, &LineSelection::On(Target::Named("remedy/0".to_owned())));
    wait_for_seek(&mut app);
    assert_eq!(app.screen().headline.says, "With this change, the run passes.");
    assert!((41..60).contains(&app.timeline().expect("a run").1.cursor().at.as_secs()));
    assert_saved_fork_is_the_same_run(&mut app);
    let run = app.current_branch().expect("a branch").timeline.run();
    assert_eq!(run.report().verdict.status, prova_runner::VerdictStatus::Passed);
}

#[test]
fn unsolved_exercise_replays_nothing() {
    let options = DisplayOptions { size: (160, 45), ..English::options() };
    let mut app = open_exercise("14-b-alarmi-kisalt", "start.ron", options);
    keys(&mut app, "1 g 200s enter");
    ask_why(&mut app, Kind::Node, ObjectKey::new("", "n2"));
    for is_verdict in [false, true] {
        if is_verdict {
            show_verdict(&mut app);
        }
        let text = text_when_idle(&mut app);
        assert!(is_verdict || text.contains("Why?"), "{text}");
        assert!(!text.contains("cause: at") && !text.contains(HELPED), "{text}");
    }
}

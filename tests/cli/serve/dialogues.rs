//! A dialogue gives the same run through the shell, `serve`, the dashboard and the page, also if each is closed and
//! reopened on the way.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;

use proptest::prelude::*;
use prova_kernel::{SimTime, Span};
use prova_prompt_shell::{Status, Workstation};
use prova_runner::{Run, RunOptions, Session};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, Plan, load};
use prova_ui_texts::Lang;
use serde_json::{Value, json};

use super::{ServerProcess, empty_dir};
use crate::{process_exit_code, stderr_text};

/// It ends early, so that most dialogues extend the run in the dashboard.
const SCENARIO: &str =
    r#"(title: "t", until: "30s", cluster: (), steps: [(at: "25s", do: cordon("n3"))])"#;
const START: SimTime = SimTime::from_secs(10);
/// The last sleep passes the scenario's end.
const LAST_SLEEP_SECS: u64 = 30;

#[derive(Clone, Copy, Debug)]
enum Change {
    Write,
    Fault(u8),
}

#[derive(Clone, Copy, Debug)]
enum Move {
    Change(Change),
    Sleep(u64),
    /// Goes back and changes something there. Without the change, only the shell would drop the later steps.
    Rewind(u64, Change),
    Bookmark,
}

/// One thing that the user does, with the times that it has in the expected run.
#[derive(Clone, Debug)]
enum Turn {
    Kubectl(String),
    Step(String),
    Sleep(Span),
    Rewind { by: Span, to: SimTime },
    Bookmark(String),
}

impl Turn {
    fn shell_line(&self) -> String {
        match self {
            Turn::Kubectl(arguments) => format!("kubectl {arguments}"),
            Turn::Step(step) => format!(":do {step}"),
            Turn::Sleep(span) => format!("sleep {}", span.as_secs()),
            Turn::Rewind { by, .. } => format!("rewind {}", by.as_secs()),
            Turn::Bookmark(_) => "true".to_owned(),
        }
    }

    /// The line for the dashboard's command palette.
    fn palette_line(&self) -> String {
        match self {
            Turn::Kubectl(arguments) => format!(":kubectl {arguments}"),
            Turn::Step(step) => format!(":do {step}"),
            Turn::Sleep(span) => format!(":kubectl version --client; sleep {}", span.as_secs()),
            Turn::Rewind { to, .. } => format!(":goto {}ns", to.as_nanos()),
            Turn::Bookmark(name) => format!(":mark {name}"),
        }
    }
}

fn moves() -> impl Strategy<Value = Vec<Move>> {
    let change = || prop_oneof![Just(Change::Write), (1..3_u8).prop_map(Change::Fault)];
    let single = prop_oneof![
        3 => change().prop_map(Move::Change),
        3 => (1..25_u64).prop_map(Move::Sleep),
        3 => (1..30_u64, change()).prop_map(|(seconds, change)| Move::Rewind(seconds, change)),
        1 => Just(Move::Bookmark),
    ];
    prop::collection::vec(single, 5..12)
}

fn load_plan(text: &str) -> Plan {
    let sources = InMemorySources::new().with("a.ron", text.to_owned());
    let loaded = load(&["a.ron"], &Overrides::default(), &sources);
    loaded.value.unwrap_or_else(|| panic!("{text}: {:?}", loaded.diagnostics))
}

/// Plays the moves in one process, without a file. Returns their turns and the final digest.
fn rehearse(moves: &[Move]) -> (Vec<Turn>, String) {
    let mut session =
        Session::open_ended(String::new(), None, &load_plan(SCENARIO), false).unwrap();
    session.resume_at(START);
    let mut shell = Workstation::new(Lang::En, None, false);
    shell.earliest_time = Some(START);

    let mut turns = Vec::new();
    let all = [&[Move::Change(Change::Write)], moves, &[Move::Sleep(LAST_SLEEP_SECS)]].concat();
    for (number, next) in all.into_iter().enumerate() {
        let change = |change| match change {
            Change::Write => Turn::Kubectl(format!("create deployment d{number} --image=nginx")),
            Change::Fault(node) => Turn::Step(format!("crash(node(\"n{node}\"), for: \"8s\")")),
        };
        let now = session.timeline().run().now();
        let added = match next {
            Move::Change(kind) => vec![change(kind)],
            Move::Sleep(seconds) => vec![Turn::Sleep(Span::secs(seconds))],
            Move::Bookmark => vec![Turn::Bookmark(format!("mark-{number}"))],
            Move::Rewind(seconds, kind) => {
                let by = Span::secs(seconds.min(now.since(START).as_secs()));
                vec![Turn::Rewind { by, to: now.saturating_sub(by) }, change(kind)]
            }
        };
        for turn in &added {
            shell.enter_line(&turn.shell_line());
            loop {
                match session.write(|timeline| shell.poll(timeline)).0 {
                    Status::Ready => break,
                    Status::Sleeping(at) | Status::Waiting(at) => session.timeline_mut().seek(at),
                    Status::Busy => {}
                    status @ (Status::Reading | Status::NeedsHost | Status::Exited(_)) => {
                        panic!("the line did not finish: {status:?}")
                    }
                }
            }
        }
        turns.extend(added);
    }
    (turns, session.timeline().run().sim().digest().to_string())
}

/// The digest of a saved session at the time at which it continues, and its bookmarks.
fn saved_result(text: &str) -> (String, Vec<String>) {
    let plan = Arc::new(load_plan(text));
    let mut run = Run::new(Arc::clone(&plan), RunOptions::default()).unwrap();
    run.play_until(plan.resume_time());
    let branch = prova_runner::Branch::open(Some(text.to_owned()), plan).unwrap();
    let marks = branch.timeline().marks().into_iter();
    let bookmarks = marks.filter(|mark| mark.kind == prova_runner::MarkKind::Own);
    let mut names: Vec<String> = bookmarks.map(|mark| mark.name).collect();
    names.sort();
    (run.sim().digest().to_string(), names)
}

fn type_into(arguments: &[&str], lines: impl Iterator<Item = String>, dir: &Path) {
    let mut command = crate::program::command();
    command.args(arguments).args(["--lang", "en"]).current_dir(dir);
    command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    let input: String = lines.map(|line| line + "\n").collect();
    child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert_eq!(process_exit_code(&output), 0, "{input}{}", stderr_text(&output));
}

fn through_shell(sittings: &[&[Turn]], dir: &Path) -> String {
    for (number, turns) in sittings.iter().enumerate() {
        let start: &[&str] =
            if number == 0 { &["a.ron", "--at", "4s"] } else { &["--resume", "shell.ron"] };
        // The shell boots until 6 s, unless it is told to start earlier.
        let prologue = (number == 0).then(|| "sleep 6".to_owned());
        let lines = prologue.into_iter().chain(turns.iter().map(Turn::shell_line));
        type_into(&[&["shell", "--save", "shell.ron"], start].concat(), lines, dir);
    }
    saved_result(&std::fs::read_to_string(dir.join("shell.ron")).unwrap()).0
}

/// The server is killed at the end of each sitting.
fn through_server(sittings: &[&[Turn]], dir: &Path) -> String {
    let mut status = Value::Null;
    for (number, turns) in sittings.iter().enumerate() {
        let start: &[&str] = if number == 0 { &["a.ron"] } else { &["--resume", "serve.ron"] };
        let arguments = [&["--paused", "--save", "serve.ron"], start].concat();
        let server = ServerProcess::start(dir.to_owned(), &arguments);
        if number == 0 {
            server.run_clock_command(&["goto", "10s"]);
        }
        for turn in *turns {
            let [verb, argument] = match turn {
                Turn::Kubectl(arguments) => ["do".to_owned(), format!("kubectl({arguments:?})")],
                Turn::Step(step) => ["do".to_owned(), step.clone()],
                Turn::Sleep(span) => ["forward".to_owned(), span.to_string()],
                Turn::Rewind { by, .. } => ["back".to_owned(), by.to_string()],
                Turn::Bookmark(_) => continue,
            };
            status = server.run_clock_command(&[&verb, &argument]);
        }
    }
    status["digest"].as_str().unwrap().to_owned()
}

fn through_dashboard(sittings: &[&[Turn]], dir: &Path) -> (String, Vec<String>) {
    const SAVED: &str = ".prova/oturum.ron";
    for (number, turns) in sittings.iter().enumerate() {
        let start: &[&str] = if number == 0 { &["a.ron", "--at", "10s"] } else { &[SAVED] };
        let lines = turns.iter().map(Turn::palette_line);
        type_into(&[&["dashboard", "--plain"], start].concat(), lines, dir);
    }
    saved_result(&std::fs::read_to_string(dir.join(SAVED)).unwrap())
}

/// A browser's storage and address, which outlive the engine of a page.
#[derive(Default)]
struct Browser {
    files: BTreeMap<String, Value>,
    fragment: Value,
    digest: Value,
}

impl Browser {
    /// Sends a request, and then ticks until the page has stopped seeking.
    fn send(&mut self, engine: &mut prova_web::Engine, request: &Value) {
        let response: Value = serde_json::from_str(&engine.call(&request.to_string())).unwrap();
        self.files.extend(response["writes"].as_object().unwrap().clone());
        self.files.retain(|_, text| !text.is_null());
        let outputs = response["outputs"].as_array().unwrap();
        if let Some(address) = outputs.iter().find(|output| output["do"] == "address") {
            self.fragment = address["fragment"].clone();
        }
        if !response["frame"].is_null() {
            self.digest = response["frame"]["run"]["digest"].clone();
        }
        if response["seeking"] == true {
            self.send(engine, &json!({"dashboard": {"tick": {"millis": 0, "idle": false}}}));
        }
    }

    fn enter_line(&mut self, engine: &mut prova_web::Engine, line: &str) {
        self.send(engine, &json!({"dashboard": {"input": {"type": line}}}));
        self.send(engine, &json!({"dashboard": {"input": {"key": "Enter"}}}));
    }
}

fn through_page(sittings: &[&[Turn]]) -> (String, Vec<String>) {
    use base64::Engine as _;

    let mut browser = Browser { fragment: json!("home"), ..Browser::default() };
    for (number, turns) in sittings.iter().enumerate() {
        let mut engine = prova_web::Engine::new();
        let start = json!({"lang": "en", "files": browser.files, "fragment": browser.fragment});
        browser.send(&mut engine, &json!({ "start": start }));
        if number == 0 {
            let bytes = base64::engine::general_purpose::STANDARD.encode(SCENARIO);
            let add = json!({"files": [{"name": "a.ron", "bytes": bytes}], "purpose": "open"});
            browser.send(&mut engine, &json!({"dashboard": { "add": add }}));
            browser.enter_line(&mut engine, ":goto 10s");
        }
        turns.iter().for_each(|turn| browser.enter_line(&mut engine, &turn.palette_line()));
        browser.send(&mut engine, &json!({"dashboard": "address"}));
    }
    let stored = browser.files[".prova/oturum.ron"].as_str().unwrap();
    (browser.digest.as_str().unwrap().to_owned(), saved_result(stored).1)
}

proptest! {
    #![proptest_config(crate::size::proptest_config(4, 60))]

    #[test]
    fn every_front_end_gives_the_same_run_whether_or_not_it_is_reopened(
        moves in moves(),
        closes_after in prop::collection::vec(any::<bool>(), 24),
    ) {
        let (turns, digest) = rehearse(&moves);
        let mut bookmarks = Vec::new();
        for turn in &turns {
            if let Turn::Bookmark(name) = turn {
                bookmarks.push(name.clone());
            }
        }
        bookmarks.sort();
        let with_bookmarks = (digest.clone(), bookmarks);

        let mut closes = closes_after.into_iter();
        let broken: Vec<&[Turn]> = turns.chunk_by(|_, _| closes.next() != Some(true)).collect();
        for sittings in [vec![turns.as_slice()], broken] {
            let dir = empty_dir("dialogues");
            std::fs::write(dir.join("a.ron"), SCENARIO).unwrap();
            prop_assert_eq!(&through_shell(&sittings, &dir), &digest, "shell: {:?}", sittings);
            prop_assert_eq!(&through_server(&sittings, &dir), &digest, "serve: {:?}", sittings);
            prop_assert_eq!(&through_dashboard(&sittings, &dir), &with_bookmarks, "dashboard: {:?}", sittings);
            prop_assert_eq!(&through_page(&sittings), &with_bookmarks, "page: {:?}", sittings);
        }
    }
}

//! Compares the built-in kubectl's output with recordings of the real kubectl against `prova serve`.
//!
//! `.ci/record-kubectl` writes the recordings. Each command runs on a copy of the timeline, while the
//! original replays the real kubectl's writes.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use prova_kernel::{SimTime, Span};
use prova_runner::{KubectlProgress, KubectlSession, RunOptions, Timeline, UserAction};
use prova_scenario::Plan;
use regex_lite::Regex;

use crate::session::load_plan;

fn fixture_path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/kubectl").join(name)
}

fn read_fixture(name: &str) -> String {
    std::fs::read_to_string(fixture_path(name)).expect(name)
}

/// Runs a kubectl command and returns its exit code, stdout and stderr.
fn run_kubectl(mut timeline: Timeline, line: &str) -> (i32, String, String) {
    let args = prova_kubectl::split_shell_words(line).expect("a command line");
    let mut command = match KubectlSession::new(&args) {
        Ok(command) => command,
        Err(usage) => return (1, String::new(), usage),
    };
    loop {
        match command.poll(&mut timeline) {
            KubectlProgress::Exited(code) => {
                let (stdout, stderr) = command.take_output();
                return (code, stdout, stderr);
            }
            KubectlProgress::NeedsManifests(name) | KubectlProgress::NeedsFile(name) => {
                let missing = format!("the path {name:?} does not exist");
                let bytes = std::fs::read(fixture_path(&name)).map_err(|_| missing);
                command.provide_files(bytes.map(|bytes| vec![(name, bytes)]));
            }
            KubectlProgress::Waiting if !timeline.run().is_over() => {
                timeline.seek(timeline.run().now() + Span::millis(250));
            }
            other @ (KubectlProgress::Waiting | KubectlProgress::NeedsEdit(_)) => {
                panic!("{line}: {other:?}")
            }
        }
    }
}

/// Masks the output that the real kubectl derives from the wall clock: timestamps and client-computed ages.
struct WallClockMasks {
    timestamp: Regex,
    age: Regex,
    padding: Regex,
}

impl WallClockMasks {
    fn new() -> WallClockMasks {
        let regex = |pattern| Regex::new(pattern).expect("a pattern");
        WallClockMasks {
            timestamp: regex(
                r"\d{4}-\d\d-\d\dT[\d:.]+Z|\w{3}, \d\d \w{3} \d{4} [\d:]+ \+0000|\d{4}-\d\d-\d\d [\d:]+ \+0000 UTC",
            ),
            age: regex(r"\b(\d+[smhd]){1,2}\b|<invalid>"),
            padding: regex(r"  +"),
        }
    }

    fn apply(&self, (mode, line): (&str, &str), record: &str) -> Vec<String> {
        let mut record = self.timestamp.replace_all(record, "TIME").into_owned();
        if line.starts_with("describe") || line.starts_with("events") {
            record = self.padding.replace_all(&self.age.replace_all(&record, "AGE"), "  ").into();
        }
        let mut lines: Vec<String> = record.lines().map(str::to_owned).collect();
        if mode == "wait" {
            let last = lines.iter().rfind(|line| line.starts_with("out ")).cloned();
            lines.retain(|line| !line.starts_with("out "));
            lines.extend(last);
        }
        lines
    }
}

#[test]
fn built_in_kubectl_matches_the_recorded_output() {
    let mut empty = Plan::clone(&load_plan(&read_fixture("session.ron")));
    let mut writes = std::mem::take(&mut empty.steps).into_iter().peekable();
    empty.until += Span::mins(10);
    let mut timeline = Timeline::new(Arc::new(empty), RunOptions { seed: None, observe: false })
        .expect("a cluster");
    let (masks, expected, mut compared, mut differences) =
        (WallClockMasks::new(), read_fixture("expected.txt"), Vec::new(), Vec::new());
    for record in format!("\n{expected}").split("\n=== ").skip(1) {
        let (head, real) = record.split_once('\n').expect("a record");
        let (at, command) = head.split_once(' ').expect("a time");
        let (mode, line) = command.split_once(' ').expect("a mode");
        let at = SimTime::from_nanos(at.parse().expect("nanoseconds"));
        while let Some(write) = writes.next_if(|write| write.at <= at) {
            timeline.seek(write.at.saturating_sub(Span::nanos(1)));
            timeline.act(UserAction::new(write.action.value, ""));
        }
        timeline.seek(at);
        let (code, stdout, stderr) = run_kubectl(timeline.clone(), line);
        let printed = stdout
            .lines()
            .map(|line| format!("out {line}\n"))
            .chain(stderr.lines().map(|line| format!("err {line}\n")));
        let ours =
            masks.apply((mode, line), &format!("exit {code}\n{}", printed.collect::<String>()));
        let real = masks.apply((mode, line), real);
        if let Some(index) =
            (0..ours.len().max(real.len())).find(|at| ours.get(*at) != real.get(*at))
        {
            differences.push(format!(
                "{line}\n  real: {:?}\n  ours: {:?}",
                real.get(index),
                ours.get(index)
            ));
        }
        compared.push(command.to_owned());
    }
    assert!(differences.is_empty(), "{} differ:\n{}", differences.len(), differences.join("\n"));
    let listed = read_fixture("commands.txt");
    let listed: Vec<&str> =
        listed.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
    assert_eq!(compared, listed, "commands.txt has changed: run .ci/record-kubectl");
}

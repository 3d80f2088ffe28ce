//! Short scenarios that test etcd server behavior, faults, injected bugs and `etcdctl`.

mod etcdctl;
mod faults;
mod rules;

use std::sync::Arc;

use prova_observe::FactKind;
use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};
use prova_wire::Note;

/// The log of a run. Each line has a time in milliseconds and a command with its output or a fault with its
/// target.
struct RunLog {
    lines: Vec<(u64, String)>,
    is_safe: bool,
}

/// Runs steps on an external etcd, with etcd-1 as leader from 3 s, until 8 s after the last step. A step is a
/// time in seconds and either a fault or `$ ` followed by `etcdctl` arguments.
fn run_steps(members: u32, settings: &str, steps: &[(u32, &str)]) -> RunLog {
    let step = |(at, action): &(u32, &str)| match action.strip_prefix("$ ") {
        Some(args) => format!("(at: \"{at}s\", do: etcdctl({args:?}))"),
        None => format!("(at: \"{at}s\", do: {action})"),
    };
    let until = steps.iter().map(|(at, _)| at + 8).max().unwrap_or(8);
    let steps: Vec<String> = [(3, "$ move-leader etcd-1")].iter().chain(steps).map(step).collect();
    let text = format!(
        r#"(title: "t", until: "{until}s", steps: [{}], cluster: (control_planes: 1, etcd: {members},
            external_etcd: true, nodes: [(name: "n1")], settings: {{{settings}}}))"#,
        steps.join(", ")
    );
    let loaded =
        load(&["t.ron"], &Overrides::default(), &InMemorySources::new().with("t.ron", text));
    let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let options = RunOptions { seed: Some(1), observe: true };
    let mut run = Run::new(Arc::new(plan), options).expect("a checked plan is built");
    let is_safe = run.finish().violations.is_empty();
    let mut lines = Vec::new();
    for (_, fact) in run.seen().expect("an observed run").facts.iter() {
        let at = fact.at.as_nanos() / 1_000_000;
        if let FactKind::Noted(Note::Kubectl { command, outcome: Some(output) }) = &fact.what {
            let (Ok(output) | Err(output)) = output;
            lines.push((at, format!("{command} -> {output}")));
        } else if let FactKind::Noted(Note::Fault { kind, target, .. }) = &fact.what {
            lines.push((at, format!("{} {target}", kind.name())));
        }
    }
    RunLog { lines, is_safe }
}

impl RunLog {
    /// The lines logged from `second` through `second + 5`.
    fn lines_from(&self, second: u64) -> impl Iterator<Item = &str> {
        let lines =
            self.lines.iter().filter(move |(at, _)| (second..=second + 5).contains(&(at / 1000)));
        lines.map(|(_, line)| line.as_str())
    }

    /// Asserts that no invariant was violated and that each text was logged within 5 s after its time.
    #[track_caller]
    fn assert_safe_and_logged(&self, expected: &[(u64, &str)]) -> &Self {
        assert!(self.is_safe, "{:#?}", self.lines);
        self.assert_logged(expected)
    }

    #[track_caller]
    fn assert_logged(&self, expected: &[(u64, &str)]) -> &Self {
        for (second, text) in expected {
            let is_logged = self.lines_from(*second).any(|line| line.contains(text));
            assert!(is_logged, "{text:?} at {second} s is not in {:#?}", self.lines);
        }
        self
    }

    fn count_lines_containing(&self, text: &str) -> usize {
        self.lines.iter().filter(|(_, line)| line.contains(text)).count()
    }
}

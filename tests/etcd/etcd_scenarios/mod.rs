//! Short scenarios about etcd's members: their rules, their faults and bugs, and `etcdctl`.

mod etcdctl;
mod faults;
mod rules;

use std::sync::Arc;

use prova::lab::{Run, RunOptions};
use prova::observe::FactKind;
use prova::scenario::source::InMemorySources;
use prova::scenario::{Overrides, load};
use prova::wire::Note;

/// What a run has told: milliseconds, and a command with its output or a fault with its target.
struct Story {
    lines: Vec<(u64, String)>,
    is_safe: bool,
}

/// Plays steps on an external etcd that etcd-1 leads from 3 s on, until 8 s after the last one.
/// A step is its second and a fault, or the words of `etcdctl` behind `$ `.
fn play(members: u32, settings: &str, steps: &[(u32, &str)]) -> Story {
    let step = |(at, action): &(u32, &str)| match action.strip_prefix("$ ") {
        Some(words) => format!("(at: \"{at}s\", do: etcdctl({words:?}))"),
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
        if let FactKind::Noted(Note::Kubectl { command, outcome: Some(said) }) = &fact.what {
            let (Ok(said) | Err(said)) = said;
            lines.push((at, format!("{command} -> {said}")));
        } else if let FactKind::Noted(Note::Fault { name, target, .. }) = &fact.what {
            lines.push((at, format!("{name} {target}")));
        }
    }
    Story { lines, is_safe }
}

impl Story {
    /// The lines of `second` and the five after it.
    fn from(&self, second: u64) -> impl Iterator<Item = &str> {
        let lines =
            self.lines.iter().filter(move |(at, _)| (second..=second + 5).contains(&(at / 1000)));
        lines.map(|(_, line)| line.as_str())
    }

    /// Asserts that no invariant broke, and that each text was told within 5 s from its second.
    #[track_caller]
    fn tells(&self, expected: &[(u64, &str)]) -> &Self {
        assert!(self.is_safe, "{:#?}", self.lines);
        self.tells_anyway(expected)
    }

    #[track_caller]
    fn tells_anyway(&self, expected: &[(u64, &str)]) -> &Self {
        for (second, text) in expected {
            let is_told = self.from(*second).any(|line| line.contains(text));
            assert!(is_told, "{text:?} at {second} s is not in {:#?}", self.lines);
        }
        self
    }

    fn count(&self, text: &str) -> usize {
        self.lines.iter().filter(|(_, line)| line.contains(text)).count()
    }
}

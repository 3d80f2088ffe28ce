//! The rule for the chain of a problem: it leads back to a fault, a change of load or a user's command, and agrees
//! with the `cause:` lines.

use prova_api::{Kind, Object};
use prova_dashboard::page_model::{Block, ChainLink, Role, Target};
use prova_dashboard::screen_model::Focus;
use prova_kernel::Span;
use prova_narration::explanation::{Subject, explain};
use prova_observe::{FactId, FactKind};
use prova_runner::Run;
use prova_scenario::plan::APPLY_AT;
use prova_ui_texts::Lang;
use prova_wire::{FaultEffect, Note};
use regex_lite::Regex;

use crate::interventions::Intervened;
use crate::stage::keys;

#[derive(Debug, Default)]
pub(super) struct ChainChecker {
    /// The number of cards that showed a problem with a chain.
    pub(super) checked_cards: usize,
    pub(super) failures: Vec<String>,
}

impl ChainChecker {
    /// Checks the card that `w` opens on the map, and the explanation of each component, node, workload and client.
    pub(super) fn check(&mut self, intervened: &mut Intervened, awaits_replays: bool) {
        let mut failures = Vec::from_iter(self.check_card(intervened, awaits_replays));
        let run = intervened.run();
        for subject in subjects(run) {
            let explanation = explain(run, &subject, Lang::En);
            let Some(root) = explanation.root().filter(|_| !explanation.is_well()) else {
                continue;
            };
            if let Some(flaw) = flaw_of_root(run, root.fact) {
                failures.push(format!("the chain of {subject:?} {flaw}: {}", root.text));
            }
        }
        let place = format!("{}\n  at {}", intervened.description, run.now());
        self.failures.extend(failures.iter().map(|failure| format!("{place}: {failure}")));
    }

    fn check_card(&mut self, intervened: &mut Intervened, awaits_replays: bool) -> Option<String> {
        let blocks = press_why(intervened, awaits_replays);
        let Block::Chain(opening) = blocks.first()? else { return None };
        if !matches!(role_of(opening.first()?), Role::Bad | Role::Warning) {
            return None;
        }
        let mut links = blocks.windows(2).find_map(|pair| {
            let [Block::Heading(heading), Block::Chain(links)] = pair else { return None };
            (heading.letters() == "What led to it").then(|| links.clone())
        })?;
        // A card lists the root first, and the page of a lost request lists it last.
        if links.iter().any(|link| link.depth > 0) {
            links.reverse();
        }
        links.retain(|link| role_of(link) != Role::Faint);
        let facts = links.iter().filter_map(|link| {
            let Some(Target::Fact(id)) = link.target else { return None };
            Some(id)
        });
        let facts: Vec<FactId> = facts.collect();
        self.checked_cards += 1;

        let (run, text) = (intervened.run(), text_of(&blocks));
        let flaw =
            flaw_of_root(run, *facts.first()?).or_else(|| disagreement(run, &facts, &text))?;
        Some(format!("the card's chain {flaw}:\n{text}"))
    }
}

fn role_of(link: &ChainLink) -> Role {
    link.text.0.first().map(|segment| segment.role).unwrap_or_default()
}

fn text_of(blocks: &[Block]) -> String {
    let links = blocks
        .iter()
        .flat_map(|block| if let Block::Chain(links) = block { &links[..] } else { &[] });
    let lines: Vec<String> =
        links.map(|link| format!("{} {}", link.at, link.text.letters())).collect();
    lines.join("\n")
}

/// Presses `w` on the map, reads its page and closes it.
fn press_why(intervened: &mut Intervened, awaits_replays: bool) -> Vec<Block> {
    let app = &mut intervened.app;
    keys(app, "1 w");
    app.screen();
    while awaits_replays && app.is_busy() {
        app.tick(Span::ZERO);
    }
    let panel = app.screen().panels.into_iter().find(|panel| panel.focus == Focus::Why);
    keys(app, "esc");
    panel.map(|panel| panel.page.blocks.clone()).unwrap_or_default()
}

fn subjects(run: &Run) -> Vec<Subject> {
    let seen = run.seen().expect("an observation");
    let components = ["cluster", "etcd", "scheduler", "controller-manager", "apiserver"];
    let mut subjects: Vec<Subject> =
        components.iter().filter_map(|name| Subject::named(run, name)).collect();
    for kind in [Kind::Node, Kind::Deployment, Kind::Service, Kind::HorizontalPodAutoscaler] {
        subjects.extend(seen.model.all(kind).map(|object| Subject::Object(kind, object.key())));
    }
    subjects.extend(seen.metrics.clients.keys().cloned().map(Subject::Client));
    subjects
}

/// Why a fact cannot be the root of a problem's chain. The three scenarios install only what works.
fn flaw_of_root(run: &Run, root: FactId) -> Option<&'static str> {
    let fact = run.seen().expect("an observation").facts.get(root).expect("a fact");
    if let FactKind::Changed(change) = &fact.what {
        // A client's load curve has no fact, so its chain ends with an autoscaler's decision.
        let [old, new] =
            [&change.old, &change.new].map(|one| one.as_ref().and_then(Object::replicas));
        let is_scaling = change.kind == Kind::HorizontalPodAutoscaler
            || change.kind == Kind::Deployment && old.is_some() && old != new;
        return (!is_scaling).then_some("ends at a change without a cause");
    }
    if let FactKind::Noted(Note::Fault { effect, .. }) = &fact.what {
        return matches!(effect, FaultEffect::Mends | FaultEffect::Heals)
            .then_some("leads to a repair");
    }
    let FactKind::Noted(Note::Kubectl { command, outcome: None }) = &fact.what else {
        return Some("ends at neither a fault nor a command");
    };
    if command.shown().contains("uncordon") {
        return Some("leads to a repair");
    }
    (fact.at <= APPLY_AT + Span::secs(1)).then_some("leads to the installation")
}

/// Reports a chain that has none of the steps that the `cause:` lines name.
fn disagreement(run: &Run, chain: &[FactId], text: &str) -> Option<&'static str> {
    let named = Regex::new(r"(?:cause: at|Without the step at) ([0-9.]+) s").expect("a pattern");
    let seconds = named.captures_iter(text).map(|found| found[1].parse::<f64>().expect("a time"));
    let seconds: Vec<f64> = seconds.collect();
    let facts = &run.seen().expect("an observation").facts;
    let is_named = |id: &FactId| {
        let at = facts.get(*id).expect("a fact").at.as_secs() as f64;
        seconds.iter().any(|second| (second - at).abs() <= 1.0)
    };
    (!seconds.is_empty() && !chain.iter().any(is_named)).then_some("contradicts its cause")
}

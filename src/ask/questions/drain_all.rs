//! `drain-all`: where a node-by-node upgrade gets stuck, on which budget, and how long it takes.

use std::sync::Arc;

use crate::api::label_selector_parser::Selector;
use crate::api::well_known_constants::CPU;
use crate::api::{Node, Str};
use crate::ask::answer::{Answer, Assumed, Experiment, answers};
use crate::ask::capacity::is_transient;
use crate::ask::outcome::{Measure, Outcome, must_recover};
use crate::ask::script::quoted;
use crate::ask::study::{Refusal, Study};
use crate::ask::survey::{Workload, is_control_plane, is_ready, natural};
use crate::ask::trial::{TICK, Trial};
use crate::ask::{duration, listed, say};
use crate::kernel::{OrderedMap, Span};
use crate::texts::Lang;
use crate::texts::ask::{Asking, Assuming, Command, Noting, Summing};

use super::Question;
use super::drains::{self, Stuck};

pub(super) const QUESTION: Question = Question {
    name: "drain-all",
    arguments: &[],
    about: Asking::DrainAll,
    options: &["selector", "in-place", "force"],
    is_a_risk: true,
    ask,
};

/// How long a node is away in an upgrade in place.
const NODE_TIME: Span = Span::secs(30);

/// How the keys of the labels end that name a node's pool.
const POOL_LABELS: [&str; 3] = ["pool", "nodegroup", "node-group"];

struct Upgrade {
    /// In the order of their drains.
    nodes: Vec<Arc<Node>>,
    selector: Option<String>,
    /// How long a node is away, if it comes back.
    away: Option<Span>,
}

fn ask(study: &Study, _: &[String]) -> Result<Vec<Answer>, Refusal> {
    let options = &study.options;
    // An upgrade that cordons every node for good cannot pass, so the whole report asks for one in place.
    let is_open = options.is_whole_report && options.selector.is_none();
    let mut all = vec![upgrade(study, options.selector.as_ref(), options.in_place || is_open)?];
    if let Some(pool) = (is_open && !options.in_place).then(|| replaced_pool(study)).flatten() {
        all.insert(0, upgrade(study, Some(&pool), false)?);
    }
    answers(study, &all, study.seeds(3))
}

/// The oldest pool, if a later one with nodes of the same size and taints seems to be its successor.
fn replaced_pool(study: &Study) -> Option<Selector> {
    let workers = || study.nodes().filter(|node| is_ready(node) && !is_control_plane(node));
    let born = |node: &&Arc<Node>| node.metadata.creation_timestamp;
    let oldest = workers().min_by_key(born)?;
    let is_pool = |key: &Str| POOL_LABELS.iter().any(|ending| key.ends_with(ending));
    let (key, pool) = oldest.metadata.labels.iter().find(|(key, _)| is_pool(key))?;
    let (old, others): (Vec<_>, Vec<_>) =
        workers().partition(|node| node.metadata.labels.get(key) == Some(pool));
    let shape = |node: &Node| {
        let taints = node.spec.taints.iter().filter(|own| !is_transient(own));
        (node.status.capacity.get(&CPU).copied(), taints.cloned().collect::<Vec<_>>())
    };
    let mut alike = others.into_iter().filter(|node| shape(node) == shape(oldest)).peekable();
    let last = old.iter().map(born).max()?;
    let is_replaced = alike.peek().is_some() && alike.all(|node| born(&node) > last);
    format!("{key}={pool}").parse().ok().filter(|_| is_replaced)
}

fn upgrade(study: &Study, selector: Option<&Selector>, in_place: bool) -> Result<Upgrade, Refusal> {
    let has_workers = study.nodes().any(|node| !is_control_plane(node));
    let is_meant = |node: &&Arc<Node>| match selector {
        Some(selector) => selector.matches(&node.metadata.labels),
        None => !has_workers || !is_control_plane(node),
    };
    let mut nodes: Vec<Arc<Node>> =
        study.nodes().filter(|node| is_ready(node)).filter(is_meant).cloned().collect();
    let selector = selector.map(ToString::to_string);
    if nodes.is_empty() {
        return Err(match selector {
            Some(selector) => {
                Refusal::Usage(say!(study.lang, Command::NoneSelected, selector = selector))
            }
            None => Refusal::Moot(say!(study.lang, Command::NoReadyNodes)),
        });
    }
    // Nodes whose names differ in a final number make a pool.
    let mut born = OrderedMap::new();
    for meta in nodes.iter().map(|node| &node.metadata) {
        let first = born.entry(natural(&meta.name).0).or_insert(meta.creation_timestamp);
        *first = meta.creation_timestamp.min(*first);
    }
    nodes.sort_by_cached_key(|node| {
        let name = natural(&node.metadata.name);
        (born.get(&name.0).copied(), name)
    });
    let away = in_place.then(|| study.options.node_time.unwrap_or(NODE_TIME));
    Ok(Upgrade { nodes, selector, away })
}

impl Upgrade {
    fn summary(
        &self,
        trial: &Trial,
        outcome: &Outcome,
        end: Result<Span, (usize, &Stuck)>,
        lang: Lang,
    ) -> String {
        let took = match end {
            Ok(took) => duration(took, lang),
            Err((done, stuck)) => {
                let (node, number, all) = (&stuck.node, done + 1, self.nodes.len());
                return match drains::holders(trial, node).first().filter(|_| stuck.waits()) {
                    Some((budget, _)) => {
                        let budget = budget.metadata.key();
                        say!(
                            lang,
                            Summing::StuckOnBudget,
                            node = node,
                            number = number,
                            all = all,
                            budget = budget
                        )
                    }
                    None => say!(lang, Summing::Stuck, node = node, number = number, all = all),
                };
            }
        };
        let mut parts = vec![say!(lang, Summing::Drained, time = took)];
        let is_short = |own: &&Workload| {
            must_recover(trial, own) && trial.watch.serving(&own.owner) < own.needs(trial.model())
        };
        let short: Vec<String> =
            trial.survey.judged().filter(is_short).map(Workload::name).collect();
        let lacking = outcome.rows.iter().filter(|row| short.contains(&row.object));
        let lacking: Vec<String> =
            lacking.map(|row| format!("{} {}/{}", row.object, row.ready, row.wanted)).collect();
        if !lacking.is_empty() {
            parts.push(say!(lang, Summing::ButLacking, names = listed(lacking, lang)));
        }
        parts.extend(drains::interruptions(outcome, lang));
        parts.join(" ")
    }
}

impl Experiment for Upgrade {
    fn title(&self, lang: Lang) -> String {
        let count = self.nodes.len();
        match (self.away, &self.selector) {
            (Some(_), _) => say!(lang, Asking::InPlaceTitle, count = count),
            (None, Some(selector)) => {
                say!(lang, Asking::DrainSelectedTitle, count = count, selector = selector)
            }
            (None, None) => say!(lang, Asking::DrainTitle, count = count),
        }
    }

    fn words(&self) -> Vec<String> {
        let mut words = vec![QUESTION.name.to_owned()];
        words.extend(self.selector.iter().flat_map(|own| ["--selector".to_owned(), own.clone()]));
        words.extend(self.away.map(|_| "--in-place".to_owned()));
        words
    }

    fn play(&self, study: &Study, mut trial: Trial) -> Result<Outcome, Refusal> {
        let lang = study.lang;
        let names: Vec<Str> = self.nodes.iter().map(|node| node.metadata.name.clone()).collect();
        let (mut done, mut stuck) = (0, None);
        for node in &self.nodes {
            stuck = drains::drain(study, &mut trial, &node.metadata.name)?;
            if stuck.is_some() {
                break;
            }
            done += 1;
            if let Some(away) = self.away.filter(|_| !node.spec.unschedulable) {
                trial.wait(Span::secs(away.as_secs()).saturating_sub(TICK));
                trial.act(
                    study,
                    format!("uncordon({})", quoted(&node.metadata.name)),
                    String::new(),
                )?;
                trial.wait(TICK);
            }
        }
        let took = trial.since_begin(trial.now());
        if !stuck.as_ref().is_some_and(Stuck::waits) {
            trial.come_to_rest();
        }
        let (drained, rest) = names.split_at(done);
        let mut outcome = drains::judge(study, &mut trial, drained, stuck.as_ref())?;
        let to_come = if self.away.is_some() { rest.get(..1).unwrap_or_default() } else { rest };
        drains::explain(&trial, &mut outcome, stuck.as_ref(), to_come, lang);
        let end = stuck.as_ref().map_or(Ok(took), |stuck| Err((done, stuck)));
        outcome.summary = self.summary(&trial, &outcome, end, lang);
        outcome.measure = stuck.is_none().then(|| (Measure::DurationSeconds, took.as_secs()));
        if self.away.is_none() && self.selector.is_none() {
            outcome.notes.push(say!(lang, Noting::NoNodeLeft));
        }
        Ok(outcome)
    }

    fn assumptions(&self, study: &Study) -> Vec<Assumed> {
        let lang = study.lang;
        let name = self.nodes.first().map_or("", |node| node.metadata.name.as_str());
        let afterwards = match self.away {
            Some(away) => Assumed::new(
                say!(lang, Assuming::ComesBack, time = duration(away, lang)),
                "--node-time",
            ),
            None => Assumed::new(say!(lang, Assuming::StaysCordoned), "--in-place"),
        };
        let mut all = vec![
            Assumed::new(say!(lang, Assuming::DrainOrder, name = name), "--selector"),
            afterwards,
        ];
        all.extend(drains::assumptions(study));
        all
    }
}

//! `remove-nodes`: which nodes can go together, and where their pods land.
//!
//! Simplified: the search is greedy, from the emptiest node on, so a larger set may exist.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::api::well_known_constants::{CPU, MEMORY};
use crate::api::{Node, Pod, Str};
use crate::ask::answer::{Answer, Assumed, Experiment, answers};
use crate::ask::capacity::{self, Amounts};
use crate::ask::outcome::{Measure, Outcome, State, must_recover, row};
use crate::ask::remedy::Change;
use crate::ask::script::quoted;
use crate::ask::study::{Refusal, Study};
use crate::ask::survey::{self, Class, is_control_plane, is_ready, natural};
use crate::ask::trial::{PATIENCE, QUIET, TICK, Trial};
use crate::ask::{listed, say, shortage};
use crate::kernel::OrderedSet;
use crate::texts::Lang;
use crate::texts::ask::{Asking, Assuming, Command, Finding, Noting, Summing};

use super::Question;
use super::drains::{self, Stuck, movable};
use super::losses::is_doomed;

pub(super) const QUESTION: Question = Question {
    name: "remove-nodes",
    arguments: &[],
    about: Asking::RemoveNodes,
    options: &["selector", "force"],
    is_a_risk: false,
    ask,
};

/// Annotations, each with the value by which a node or a pod asks to stay.
///
/// Source: kubernetes/autoscaler:cluster-autoscaler/FAQ.md; kubernetes-sigs/karpenter:pkg/apis/v1/labels.go.
const STAYS: [(&str, &str); 3] = [
    ("cluster-autoscaler.kubernetes.io/scale-down-disabled", "true"),
    ("cluster-autoscaler.kubernetes.io/safe-to-evict", "false"),
    ("karpenter.sh/do-not-disrupt", "true"),
];

/// From so many nodes on, those that are likely to go are cordoned together.
const TOGETHER_MIN: usize = 6;

struct Removal {
    /// The candidates, the emptiest first.
    nodes: Vec<Str>,
}

fn ask(study: &Study, _: &[String]) -> Result<Vec<Answer>, Refusal> {
    let trial = study.settled(1)?;
    let (model, selector) = (trial.model(), study.options.selector.as_ref());
    let stays = |meta: &crate::api::ObjectMeta| {
        STAYS.iter().any(|(key, value)| meta.annotations.get(key).is_some_and(|own| own == value))
    };
    let is_candidate = |node: &&Arc<Node>| {
        let name = &node.metadata.name;
        let mut bound = trial.survey.judged().filter(|own| own.is_bound_to_nodes());
        is_ready(node)
            && !is_control_plane(node)
            && selector.is_none_or(|own| own.matches(&node.metadata.labels))
            && !stays(&node.metadata)
            && !movable(name, model).iter().any(|pod| stays(&pod.metadata))
            && !bound.any(|own| is_doomed(own, |other| other == name))
    };
    let mut nodes: Vec<&Arc<Node>> = study.nodes().filter(is_candidate).collect();
    if nodes.is_empty() || study.nodes().count() < 2 {
        return Err(Refusal::Moot(say!(study.lang, Command::NoCandidates)));
    }
    nodes.sort_by_cached_key(|node| (fullness(node, trial), natural(&node.metadata.name)));
    let nodes = nodes.into_iter().map(|node| node.metadata.name.clone()).collect();
    answers(study, &[Removal { nodes }], study.seeds(1))
}

/// The greater of the shares of CPU and memory that the node's pods request, in thousandths.
fn fullness(node: &Node, trial: &Trial) -> i128 {
    let pods = movable(&node.metadata.name, trial.model());
    let share = |name: &Str| {
        let asked = pods
            .iter()
            .filter_map(|pod| pod.spec.requests().get(name).map(|own| own.milli_value()));
        let there = node.status.allocatable.get(name).map_or(0, |own| own.milli_value());
        (asked.map(i128::from).sum::<i128>() * 1_000).checked_div(there.into()).unwrap_or(0)
    };
    share(&CPU).max(share(&MEMORY))
}

/// Whether the other nodes together have the room, and some node for each pod; saves hopeless attempts.
fn may_go(node: &Str, trial: &Trial) -> bool {
    let model = trial.model();
    let others = capacity::open_nodes(trial).filter(|own| own.metadata.name != *node);
    let others: Vec<_> = others.map(|own| (own, Amounts::left_on(own, model, |_| true))).collect();
    let (mut free, mut asked) = (Amounts::default(), Amounts::default());
    others.iter().for_each(|(_, left)| free.add(left, 1));
    let each_fits = movable(node, model).into_iter().all(|pod| {
        let own = Amounts::of_pod(&pod.spec);
        asked.add(&own, 1);
        others.iter().any(|(other, left)| left.holds(&own) > 0 && capacity::suits(other, &pod.spec))
    });
    !others.is_empty() && each_fits && free.holds(&asked) > 0
}

/// Whether every workload is as well as before, and no pod waits that did not before.
fn is_whole(trial: &Trial, study: &Study) -> bool {
    let model = trial.model();
    let mut judged =
        trial.survey.judged().filter(|own| !(study.options.force && own.class == Class::Bare));
    let is_old = |pod: &Pod| trial.watch.hopeless.contains(&pod.metadata.uid) || pod.is_terminal();
    judged
        .all(|own| !must_recover(trial, own) || trial.watch.serving(&own.owner) >= own.needs(model))
        && model.pods_on(&Str::new()).all(is_old)
}

/// Drains a node in a fork, and says whether all its pods have found a place.
fn attempt(
    study: &Study,
    trial: &Trial,
    node: &Str,
) -> Result<(Trial, Option<Stuck>, bool), Refusal> {
    let mut fork = trial.clone();
    let stuck = drains::drain(study, &mut fork, node)?;
    let works = stuck.is_none()
        && fork.settle((QUIET, PATIENCE), &mut |fork| is_whole(fork, study))
        && movable(node, fork.model()).is_empty();
    Ok((fork, stuck, works))
}

/// Whether a workload that cannot move would lose its last pod with this node.
fn is_needed(node: &Str, gone: &[Str], trial: &Trial) -> bool {
    let is_gone = |other: &Str| other == node || gone.contains(other);
    trial.survey.judged().any(|own| own.is_bound_to_nodes() && is_doomed(own, is_gone))
}

/// Cordons the nodes before it drains them, so that no pod moves twice. Gives those that went before the
/// first that could not; the rest take pods again.
fn remove_together(
    study: &Study,
    before: Trial,
    nodes: &[Str],
) -> Result<(Trial, Vec<Str>), Refusal> {
    let open: Vec<Str> =
        capacity::open_nodes(&before).map(|own| own.metadata.name.clone()).collect();
    let each_open = |trial: &mut Trial, step: &str, nodes: &[Str]| -> Result<(), Refusal> {
        for node in nodes.iter().filter(|node| open.contains(node)) {
            trial.act(study, format!("{step}({})", quoted(node)), String::new())?;
            trial.wait(TICK);
        }
        Ok(())
    };
    let (mut trial, mut count) = (before.clone(), 0);
    each_open(&mut trial, "cordon", nodes)?;
    for node in nodes {
        let (fork, _, true) = attempt(study, &trial, node)? else { break };
        (trial, count) = (fork, count + 1);
    }
    if count == 0 {
        return Ok((before, Vec::new()));
    }
    let (gone, rest) = nodes.split_at(count);
    each_open(&mut trial, "uncordon", rest)?;
    trial.wait(TICK);
    Ok((trial, gone.to_vec()))
}

impl Removal {
    /// The first candidates whose pods fit, by their requests, on the nodes that are tried last.
    fn likely_to_go(&self, trial: &Trial) -> Vec<Str> {
        let model = trial.model();
        let left = |node| (node, Amounts::left_on(node, model, |_| true));
        let mut others: Vec<(&Node, Amounts)> =
            capacity::open_nodes(trial).map(|own| left(&**own)).collect();
        let place = |node: &Node| self.nodes.iter().position(|own| *own == node.metadata.name);
        others.sort_by_cached_key(|(node, _)| Reverse(place(node).unwrap_or(usize::MAX)));
        let (mut likely, mut takers) = (Vec::new(), OrderedSet::new());
        for node in &self.nodes {
            if takers.contains(node) || is_needed(node, &likely, trial) {
                break;
            }
            others.retain(|(own, _)| own.metadata.name != *node);
            for pod in movable(node, model) {
                let asked = Amounts::of_pod(&pod.spec);
                let takes = |(own, left): &&mut (&Node, Amounts)| {
                    left.holds(&asked) > 0 && capacity::suits(own, &pod.spec)
                };
                let Some((taker, left)) = others.iter_mut().find(takes) else { return likely };
                left.add(&asked, -1);
                takers.insert(taker.metadata.name.clone());
            }
            likely.push(node.clone());
        }
        likely
    }

    /// The answer where no node can go: the attempt with the emptiest one.
    fn refuse(&self, study: &Study, trial: &Trial) -> Result<Outcome, Refusal> {
        let lang = study.lang;
        let node = self.nodes.iter().find(|node| may_go(node, trial)).or(self.nodes.first());
        let node = node.cloned().unwrap_or_default();
        let (mut trial, stuck, _) = attempt(study, trial, &node)?;
        trial.come_to_rest();
        let drained: Vec<Str> = stuck.is_none().then(|| node.clone()).into_iter().collect();
        let mut outcome = drains::judge(study, &mut trial, &drained, stuck.as_ref())?;
        if outcome.status == crate::lab::Status::Passed {
            // What stands in the way is no judged workload: a Job, or a pod that returns to the node.
            return Err(Refusal::Moot(say!(lang, Command::NothingRemovable, node = node)));
        }
        drains::explain(&trial, &mut outcome, stuck.as_ref(), &[], lang);
        outcome.remedies.retain(|own| !matches!(own, Change::Nodes { .. }));
        outcome.summary = say!(lang, Summing::NoneCanGo, node = node);
        outcome.measure = Some((Measure::NodesRemoved, 0));
        Ok(outcome)
    }
}

impl Experiment for Removal {
    fn title(&self, lang: Lang) -> String {
        say!(lang, Asking::RemoveTitle)
    }

    fn words(&self) -> Vec<String> {
        vec![QUESTION.name.to_owned()]
    }

    fn play(&self, study: &Study, mut trial: Trial) -> Result<Outcome, Refusal> {
        let (lang, mut gone) = (study.lang, Vec::<Str>::new());
        let likely = self.likely_to_go(&trial);
        if likely.len() >= TOGETHER_MIN {
            (trial, gone) = remove_together(study, trial, &likely)?;
        }
        for node in &self.nodes {
            if gone.contains(node) || is_needed(node, &gone, &trial) || !may_go(node, &trial) {
                continue;
            }
            if let (fork, _, true) = attempt(study, &trial, node)? {
                trial = fork;
                gone.push(node.clone());
            }
        }
        if gone.is_empty() {
            return self.refuse(study, &trial);
        }
        trial.come_to_rest();
        let mut outcome = drains::judge(study, &mut trial, &gone, None)?;
        drains::explain(&trial, &mut outcome, None, &[], lang);
        outcome.remedies.clear();
        gone.sort_by_key(|node| natural(node));
        add_moves(&trial, &gone, &mut outcome, lang);
        let all = survey::nodes(trial.model()).count();
        let can_go =
            say!(lang, Summing::CanGo, count = gone.len(), all = all, names = gone.join(", "));
        let parts = [can_go].into_iter().chain(drains::interruptions(&outcome, lang));
        outcome.summary = parts.collect::<Vec<_>>().join(" ");
        outcome.measure = Some((Measure::NodesRemoved, gone.len() as u64));
        outcome.notes.push(say!(lang, Noting::NoReserve));
        Ok(outcome)
    }

    fn assumptions(&self, study: &Study) -> Vec<Assumed> {
        let text = say!(study.lang, Assuming::Candidates, count = self.nodes.len());
        [Assumed::new(text, "--selector")].into_iter().chain(drains::assumptions(study)).collect()
    }
}

/// A row for each workload that had pods on the nodes that go.
fn add_moves(trial: &Trial, gone: &[Str], outcome: &mut Outcome, lang: Lang) {
    for own in trial.survey.workloads.values().filter(|own| own.class == Class::Replicated) {
        let left: Vec<&Arc<Pod>> =
            own.pods.iter().filter(|pod| gone.contains(&pod.spec.node_name)).collect();
        let is_new =
            |pod: &&Arc<Pod>| own.pods.iter().all(|old| old.metadata.uid != pod.metadata.uid);
        let came = shortage::pods_of(own, trial.model()).into_iter().filter(is_new);
        let to: OrderedSet<&Str> =
            came.map(|pod| &pod.spec.node_name).filter(|it| !it.is_empty()).collect();
        let from: OrderedSet<&Str> = left.iter().map(|pod| &pod.spec.node_name).collect();
        if !from.is_empty() && !to.is_empty() {
            let to = to.into_iter().map(Str::as_str).collect::<Vec<_>>().join(", ");
            let text =
                say!(lang, Finding::Moves, count = left.len(), from = listed(from, lang), to = to);
            outcome.rows.push(row(trial, own, State::Moved, text));
        }
    }
}

//! `lose-node [NAME]`: which workloads go down when a node is lost, and for how long.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::api::{Node, Pod, Str};
use crate::ask::answer::{Answer, Assumed, answers, find_help, play_all};
use crate::ask::capacity::Amounts;
use crate::ask::study::{Refusal, Study};
use crate::ask::survey::{
    Class, Owner, Survey, Workload, is_control_plane, is_ready, natural, zone_of,
};
use crate::ask::{listed, say};
use crate::kernel::OrderedMap;
use crate::lab::Status;
use crate::texts::ask::{Asking, Assuming, Command, Noting};

use super::Question;
use super::losses::{Loss, is_doomed};

pub(super) const QUESTION: Question = Question {
    name: "lose-node",
    arguments: &["[AD]"],
    about: Asking::LoseNode,
    options: &["classes"],
    is_a_risk: true,
    ask,
};

/// So many classes of nodes are played by default.
const CLASSES: u64 = 20;
/// So many of the worst get a whole answer.
const IN_FULL: usize = 3;

/// What the loss of a node does to one workload. Workloads that only differ in name are alike, unless
/// the loss takes them down or rules tie their pods to certain nodes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Share {
    identity: Option<Owner>,
    class: Class,
    pods_here: usize,
    serving: usize,
    requests: Amounts,
    priority: i32,
}

/// What can be seen of a node's loss without playing it; greater is riskier.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Risk {
    /// Workloads that serve from this node only.
    doomed: usize,
    is_control_plane: bool,
    /// Whether a replacement of one of its pods could preempt another pod.
    may_preempt: bool,
    pods: usize,
}

fn ask(study: &Study, arguments: &[String]) -> Result<Vec<Answer>, Refusal> {
    let Some(name) = arguments.first() else { return ask_of_all(study) };
    let Some(node) = study.nodes().find(|node| node.metadata.name == name.as_str()) else {
        let known = study.nodes().map(|node| node.metadata.name.to_string()).collect();
        return Err(study.unknown(say!(study.lang, Command::NoNode, name = name), name, known));
    };
    let loss = Loss { nodes: vec![node.clone()], zone: None, equals: Vec::new() };
    answers(study, &[loss], study.seeds(3))
}

fn ask_of_all(study: &Study) -> Result<Vec<Answer>, Refusal> {
    let lang = study.lang;
    let mut classes = classes(study, &study.settled(1)?.survey);
    classes.sort_by_key(|(risk, _)| Reverse(*risk));
    let limit = usize::try_from(study.options.classes.unwrap_or(CLASSES)).unwrap_or(usize::MAX);
    // "Yes" needs every class in which anything could go down.
    let is_settled = classes.first().is_some_and(|(risk, _)| risk.doomed > 0);
    let risky = classes
        .iter()
        .filter(|(risk, _)| !is_settled && (risk.is_control_plane || risk.may_preempt));
    let (all, played) = (classes.len(), limit.max(risky.count()).min(classes.len()));
    let left = classes.split_off(played);
    let losses: Vec<Loss> = classes.into_iter().map(|(_, loss)| loss).collect();
    let answers = play_all(study, &losses, study.seeds(1))?;
    let mut both: Vec<(&Loss, Answer)> = losses.iter().zip(answers).collect();
    both.sort_by_key(|(_, answer)| Reverse(answer.outcome.severity()));
    find_help(
        study,
        both.iter_mut().take(IN_FULL).map(|(loss, answer)| (*loss, answer)).collect(),
    )?;
    let mut answers: Vec<Answer> = both.into_iter().map(|(_, answer)| answer).collect();
    let mut assumed = say!(lang, Assuming::Classes, played = played, all = all);
    if left.iter().any(|(risk, _)| risk.doomed == 0) {
        assumed = format!("{assumed} {}", say!(lang, Assuming::OtherClasses));
    }
    for (place, answer) in answers.iter_mut().enumerate() {
        answer.is_brief = place >= IN_FULL || answer.outcome.status == Status::Passed;
        answer.assumptions.insert(0, Assumed::new(assumed.clone(), "--classes"));
    }
    let doomed = left.iter().filter(|(risk, _)| risk.doomed > 0).flat_map(|(_, loss)| &loss.nodes);
    let doomed: Vec<&Str> = doomed.map(|node| &node.metadata.name).collect();
    if let Some(first) = answers.first_mut().filter(|_| !doomed.is_empty()) {
        first.outcome.notes.push(say!(lang, Noting::MoreDoomed, names = listed(doomed, lang)));
    }
    if answers.is_empty() {
        return Err(Refusal::Moot(say!(lang, Command::NoReadyNodes)));
    }
    Ok(answers)
}

/// The classes of equivalent nodes, each as the loss of its first.
fn classes(study: &Study, survey: &Survey) -> Vec<(Risk, Loss)> {
    let lowest = survey.judged().flat_map(|own| &own.serving).map(|pod| pod.spec.priority).min();
    let mut on_node: OrderedMap<&Str, (Risk, Vec<Share>)> = OrderedMap::new();
    for own in survey.workloads.values() {
        let mut by_node: OrderedMap<&Str, Vec<&Arc<Pod>>> = OrderedMap::new();
        own.pods.iter().for_each(|pod| by_node.entry(&pod.spec.node_name).or_default().push(pod));
        for (node, pods) in by_node {
            let Some(pod) = pods.first() else { continue };
            let (risk, shares) = on_node.entry(node).or_default();
            let doomed = own.is_judged && is_doomed(own, |other| other == node);
            risk.doomed += usize::from(doomed);
            risk.may_preempt |=
                !own.is_bound_to_nodes() && lowest.is_some_and(|it| pod.spec.priority > it);
            risk.pods += pods.len();
            shares.push(share(own, (pod, pods.len()), doomed));
        }
    }
    let mut nodes: Vec<&Arc<Node>> = study.nodes().filter(|node| is_ready(node)).collect();
    nodes.sort_by_key(|node| natural(&node.metadata.name));
    let mut places = OrderedMap::new();
    let mut classes: Vec<(Risk, Loss)> = Vec::new();
    for node in nodes {
        let (mut risk, mut shares) = on_node.remove(&node.metadata.name).unwrap_or_default();
        risk.is_control_plane = is_control_plane(node);
        shares.sort();
        let key = (zone_of(node), Amounts::of_node(node), node.spec.unschedulable, risk, shares);
        let place: usize = *places.entry(key).or_insert(classes.len());
        match classes.get_mut(place) {
            Some((_, loss)) => loss.equals.push(node.metadata.name.clone()),
            None => classes
                .push((risk, Loss { nodes: vec![node.clone()], zone: None, equals: Vec::new() })),
        }
    }
    classes
}

fn share(workload: &Workload, (pod, pods_here): (&Pod, usize), is_doomed: bool) -> Share {
    let spec = &pod.spec;
    let is_tied = spec.affinity.is_some()
        || !spec.node_selector.is_empty()
        || !spec.topology_spread_constraints.is_empty()
        || spec.volumes.iter().any(|own| own.persistent_volume_claim.is_some());
    let is_special = is_doomed || is_tied || workload.class != Class::Replicated;
    Share {
        identity: is_special.then(|| workload.owner.clone()),
        class: workload.class,
        pods_here,
        serving: workload.serving.len(),
        requests: Amounts::of_pod(spec),
        priority: spec.priority,
    }
}

//! `lose-node [NAME]`: which workloads go down when a node is lost, and for how long.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::api::{Node, Pod, Str};
use crate::ask::answer::{
    AnswerAssumption, QuestionAnswer, answer_experiments, find_remedies, run_experiments,
};
use crate::ask::capacity::MilliResources;
use crate::ask::criteria::pod_groups::find_pod_groups;
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::{
    SurveyedWorkload, WorkloadClass, WorkloadId, is_control_plane, is_ready, natural_sort_key,
    zone_of,
};
use crate::ask::trial::AskTrial;
use crate::ask::{format_names, localize};
use crate::kernel::{OrderedMap, StableSort as _};
use crate::runner::VerdictStatus;
use crate::ui_texts::ask::{AnswerNoteText, AskCommandText, AskQuestionText, AssumptionText};

use super::QuestionSpec;
use super::losses::{NodeLoss, are_all_serving_pods_lost};

pub(super) const QUESTION: QuestionSpec = QuestionSpec {
    name: "lose-node",
    arguments: &["[AD]"],
    about: AskQuestionText::LoseNode,
    options: &["classes", "fail-on"],
    failure_is_risk: true,
    ask: answer_question,
};

/// The default number of groups of equivalent nodes to simulate.
const DEFAULT_CLASS_LIMIT: u64 = 20;
/// The number of results to report in detail, starting with the worst.
const DETAILED_ANSWERS: usize = 3;

/// Describes how a workload uses one node. Two workloads that differ only in name are considered equal,
/// unless losing the node would make them unavailable or their pods have placement constraints.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct WorkloadFootprint {
    identity: Option<WorkloadId>,
    class: WorkloadClass,
    pods_on_node: usize,
    serving: usize,
    requests: MilliResources,
    priority: i32,
}

/// A static estimate of the risk of losing a node. Greater is riskier.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct NodeLossRisk {
    /// The number of workloads whose serving pods are all on this node.
    sole_host_count: usize,
    /// The number of Services and PodDisruptionBudgets that fall below their minimum if this node is lost.
    broken_groups: usize,
    is_control_plane: bool,
    /// Whether the replacement for one of the node's pods could preempt another pod.
    may_preempt: bool,
    pods: usize,
}

fn answer_question(
    study: &ClusterDumpStudy,
    arguments: &[String],
) -> Result<Vec<QuestionAnswer>, AskError> {
    let Some(name) = arguments.first() else { return ask_for_all_nodes(study) };
    let Some(node) = study.nodes().find(|node| node.metadata.name == name.as_str()) else {
        let names = study.nodes().map(|node| node.metadata.name.to_string()).collect();
        return Err(study.unknown_name_error(
            localize!(study.lang, AskCommandText::NoNode, name = name),
            name,
            names,
        ));
    };
    let loss = NodeLoss { nodes: vec![node.clone()], zone: None, equivalents: Vec::new() };
    answer_experiments(study, &[loss], study.seed_count(3))
}

fn ask_for_all_nodes(study: &ClusterDumpStudy) -> Result<Vec<QuestionAnswer>, AskError> {
    let lang = study.lang;
    let mut classes = group_equivalent_nodes(study, study.settled_trial(1)?);
    classes.stable_sort_by_key(|(risk, _)| Reverse(*risk));
    let limit =
        usize::try_from(study.options.classes.unwrap_or(DEFAULT_CLASS_LIMIT)).unwrap_or(usize::MAX);
    let total = classes.len();
    let mut skipped = classes.split_off(limit.min(total));
    let mut losses: Vec<NodeLoss> = classes.into_iter().map(|(_, loss)| loss).collect();
    let mut answers = run_experiments(study, &losses, study.seed_count(1))?;
    // Before reporting that any node can be lost safely, simulate every class of nodes whose loss could make
    // the experiment fail.
    if answers.iter().all(|answer| answer.outcome.status != VerdictStatus::Failed) {
        let risky: Vec<_>;
        (risky, skipped) = skipped.into_iter().partition(|(risk, _)| {
            risk.sole_host_count + risk.broken_groups > 0
                || risk.is_control_plane
                || risk.may_preempt
        });
        let risky: Vec<NodeLoss> = risky.into_iter().map(|(_, loss)| loss).collect();
        answers.extend(run_experiments(study, &risky, study.seed_count(1))?);
        losses.extend(risky);
    }
    let simulated = losses.len();
    let mut pairs: Vec<(&NodeLoss, QuestionAnswer)> = losses.iter().zip(answers).collect();
    pairs.stable_sort_by_key(|(_, answer)| Reverse(answer.outcome.severity()));
    find_remedies(
        study,
        pairs.iter_mut().take(DETAILED_ANSWERS).map(|(loss, answer)| (*loss, answer)).collect(),
    )?;
    let mut answers: Vec<QuestionAnswer> = pairs.into_iter().map(|(_, answer)| answer).collect();
    let mut assumption = localize!(lang, AssumptionText::Classes, played = simulated, all = total);
    if skipped.iter().any(|(risk, _)| risk.sole_host_count == 0) {
        assumption = format!("{assumption} {}", localize!(lang, AssumptionText::OtherClasses));
    }
    for (index, answer) in answers.iter_mut().enumerate() {
        answer.is_brief =
            index >= DETAILED_ANSWERS || answer.outcome.status == VerdictStatus::Passed;
        let classes = AnswerAssumption::new(assumption.clone(), "--classes");
        answer
            .assumptions
            .insert(0, AnswerAssumption { is_relevant: simulated < total, ..classes });
    }
    let critical = skipped
        .iter()
        .filter(|(risk, _)| risk.sole_host_count > 0)
        .flat_map(|(_, loss)| &loss.nodes);
    let critical: Vec<&Str> = critical.map(|node| &node.metadata.name).collect();
    if let Some(first) = answers.first_mut().filter(|_| !critical.is_empty()) {
        first.outcome.notes.push(localize!(
            lang,
            AnswerNoteText::MoreCriticalNodes,
            names = format_names(critical, lang)
        ));
    }
    if answers.is_empty() {
        return Err(AskError::NotApplicable(localize!(lang, AskCommandText::NoReadyNodes)));
    }
    Ok(answers)
}

/// Groups equivalent nodes. For each group, only the failure of its first node is simulated.
fn group_equivalent_nodes(
    study: &ClusterDumpStudy,
    trial: &AskTrial,
) -> Vec<(NodeLossRisk, NodeLoss)> {
    let (survey, groups) = (&trial.survey, find_pod_groups(study, trial));
    let lowest = survey
        .evaluated_workloads()
        .flat_map(|workload| &workload.serving)
        .map(|pod| pod.spec.priority)
        .min();
    let mut on_node: OrderedMap<&Str, (NodeLossRisk, Vec<WorkloadFootprint>)> = OrderedMap::new();
    for workload in survey.workloads.values() {
        let mut by_node: OrderedMap<&Str, Vec<&Arc<Pod>>> = OrderedMap::new();
        workload
            .pods
            .iter()
            .for_each(|pod| by_node.entry(&pod.spec.node_name).or_default().push(pod));
        for (node, pods) in by_node {
            let Some(pod) = pods.first() else { continue };
            let (risk, footprints) = on_node.entry(node).or_default();
            let is_sole_host =
                workload.is_evaluated && are_all_serving_pods_lost(workload, |other| other == node);
            risk.sole_host_count += usize::from(is_sole_host);
            risk.may_preempt |= !workload.is_bound_to_nodes()
                && lowest.is_some_and(|lowest| pod.spec.priority > lowest);
            risk.pods += pods.len();
            footprints.push(workload_footprint(workload, (pod, pods.len()), is_sole_host));
        }
    }
    let mut nodes: Vec<&Arc<Node>> = study.nodes().filter(|node| is_ready(node)).collect();
    nodes.stable_sort_by_key(|node| natural_sort_key(&node.metadata.name));
    let mut indices = OrderedMap::new();
    let mut classes: Vec<(NodeLossRisk, NodeLoss)> = Vec::new();
    for node in nodes {
        let (mut risk, mut footprints) = on_node.remove(&node.metadata.name).unwrap_or_default();
        risk.is_control_plane = is_control_plane(node);
        footprints.stable_sort();
        let broken = groups.iter().filter(|group| {
            group.count_survivors(|other| *other == node.metadata.name) < group.minimum
        });
        let broken: Vec<&WorkloadId> = broken.map(|group| &group.id).collect();
        risk.broken_groups = broken.len();
        let key = (
            zone_of(node),
            MilliResources::from_node_allocatable(node),
            node.spec.unschedulable,
            risk,
            footprints,
            broken,
        );
        let index: usize = *indices.entry(key).or_insert(classes.len());
        match classes.get_mut(index) {
            Some((_, loss)) => loss.equivalents.push(node.metadata.name.clone()),
            None => classes.push((
                risk,
                NodeLoss { nodes: vec![node.clone()], zone: None, equivalents: Vec::new() },
            )),
        }
    }
    classes
}

fn workload_footprint(
    workload: &SurveyedWorkload,
    (pod, pods_on_node): (&Pod, usize),
    loses_all_pods: bool,
) -> WorkloadFootprint {
    let spec = &pod.spec;
    let is_constrained = spec.affinity.is_some()
        || !spec.node_selector.is_empty()
        || !spec.topology_spread_constraints.is_empty()
        || spec.volumes.iter().any(|volume| volume.persistent_volume_claim.is_some());
    let is_special =
        loses_all_pods || is_constrained || workload.class != WorkloadClass::Replicated;
    WorkloadFootprint {
        identity: is_special.then(|| workload.owner.clone()),
        class: workload.class,
        pods_on_node,
        serving: workload.serving.len(),
        requests: MilliResources::from_pod_requests(spec),
        priority: spec.priority,
    }
}

//! `remove-nodes`: which nodes can be removed together, and where their pods are rescheduled.
//!
//! Simplified: the search is greedy, starting with the emptiest node, so a larger set may exist.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::api::well_known_constants::{CPU, MEMORY};
use crate::api::{Kind, Node, ObjectKey, Pod, PodPhase, Str};
use crate::ask::answer::{AnswerAssumption, Experiment, QuestionAnswer, answer_experiments};
use crate::ask::capacity::{self, MilliResources};
use crate::ask::criteria::pod_groups::find_pod_groups;
use crate::ask::criteria::{FailOn, jobs};
use crate::ask::outcome::{
    ExperimentOutcome, OutcomeMetric, WorkloadImpact, must_recover, workload_row,
};
use crate::ask::savepoint::Savepoint;
use crate::ask::script::format_object_ref;
use crate::ask::study::{AskError, ClusterDumpStudy};
use crate::ask::survey::{self, WorkloadClass, is_control_plane, is_ready, natural_sort_key};
use crate::ask::trial::{AskTrial, ExpectationSubject, MAX_WAIT, QUIET_PERIOD, TICK};
use crate::ask::{format_names, localize, shortage};
use crate::kernel::{OrderedSet, StableSort as _};
use crate::ui_texts::Lang;
use crate::ui_texts::ask::findings::FindingText;
use crate::ui_texts::ask::{
    AnswerNoteText, AnswerSummaryText, AskCommandText, AskQuestionText, AssumptionText, ProblemText,
};
use crate::ui_texts::escaping::quote_ron_string;

use super::QuestionSpec;
use super::drains::{self, DrainResults, StuckDrain, evictable_pods};
use super::losses::are_all_serving_pods_lost;

pub(super) const QUESTION: QuestionSpec = QuestionSpec {
    name: "remove-nodes",
    arguments: &[],
    about: AskQuestionText::RemoveNodes,
    options: &["selector", "force", "fail-on"],
    failure_is_risk: false,
    ask: answer_question,
};

/// The annotations and values with which a node or pod opts out of scale-down.
///
/// Source: kubernetes/autoscaler:cluster-autoscaler/FAQ.md; kubernetes-sigs/karpenter:pkg/apis/v1/labels.go.
const SCALE_DOWN_OPT_OUTS: [(&str, &str); 3] = [
    ("cluster-autoscaler.kubernetes.io/scale-down-disabled", "true"),
    ("cluster-autoscaler.kubernetes.io/safe-to-evict", "false"),
    ("karpenter.sh/do-not-disrupt", "true"),
];

/// If at least this many nodes look removable, they are cordoned together.
const MIN_BATCH_SIZE: usize = 6;

struct NodeRemovalExperiment {
    /// The candidate nodes, least utilized first.
    nodes: Vec<Str>,
}

fn answer_question(
    study: &ClusterDumpStudy,
    _: &[String],
) -> Result<Vec<QuestionAnswer>, AskError> {
    let trial = study.settled_trial(1)?;
    let (model, selector) = (trial.committed_state(), study.options.selector.as_ref());
    let opts_out = |meta: &crate::api::ObjectMeta| {
        SCALE_DOWN_OPT_OUTS
            .iter()
            .any(|(key, value)| meta.annotations.get(key).is_some_and(|actual| actual == value))
    };
    let is_candidate = |node: &&Arc<Node>| {
        let name = &node.metadata.name;
        let mut bound =
            trial.survey.evaluated_workloads().filter(|workload| workload.is_bound_to_nodes());
        is_ready(node)
            && !is_control_plane(node)
            && selector.is_none_or(|selector| selector.matches(&node.metadata.labels))
            && !opts_out(&node.metadata)
            && !evictable_pods(name, model).iter().any(|pod| opts_out(&pod.metadata))
            && !bound.any(|workload| are_all_serving_pods_lost(workload, |other| other == name))
    };
    let mut nodes: Vec<&Arc<Node>> = study.nodes().filter(is_candidate).collect();
    if nodes.is_empty() || study.nodes().count() < 2 {
        return Err(AskError::NotApplicable(localize!(study.lang, AskCommandText::NoCandidates)));
    }
    nodes.stable_sort_by_key(|node| {
        (node_utilization_permille(node, trial), natural_sort_key(&node.metadata.name))
    });
    let nodes = nodes.into_iter().map(|node| node.metadata.name.clone()).collect();
    answer_experiments(study, &[NodeRemovalExperiment { nodes }], study.seed_count(1))
}

/// The requested fraction of the node's CPU or memory, whichever is greater, in thousandths.
fn node_utilization_permille(node: &Node, trial: &AskTrial) -> i128 {
    let pods = evictable_pods(&node.metadata.name, trial.committed_state());
    let share = |name: &Str| {
        let requested = pods
            .iter()
            .filter_map(|pod| pod.spec.requests().get(name).map(|amount| amount.milli_value()));
        let allocatable =
            node.status.allocatable.get(name).map_or(0, |amount| amount.milli_value());
        (requested.map(i128::from).sum::<i128>() * 1_000)
            .checked_div(allocatable.into())
            .unwrap_or(0)
    };
    share(&CPU).max(share(&MEMORY))
}

/// The free capacity of each schedulable node.
fn spare_capacity(trial: &AskTrial) -> Vec<(Arc<Node>, MilliResources)> {
    let model = trial.committed_state();
    capacity::schedulable_nodes(trial)
        .map(|node| (node.clone(), MilliResources::from_node_free_capacity(node, model, |_| true)))
        .collect()
}

/// A cheap check before a drain: the other nodes have enough total capacity, and each pod fits on one of
/// them.
fn can_pods_fit_elsewhere(
    node: &Str,
    spare: &[(Arc<Node>, MilliResources)],
    trial: &AskTrial,
) -> bool {
    let model = trial.committed_state();
    let others: Vec<_> = spare.iter().filter(|(other, _)| other.metadata.name != *node).collect();
    let (mut free, mut requested) = (MilliResources::default(), MilliResources::default());
    others.iter().for_each(|(_, spare)| free.add_scaled(spare, 1));
    let each_fits = evictable_pods(node, model).into_iter().all(|pod| {
        let requests = MilliResources::from_pod_requests(&pod.spec);
        requested.add_scaled(&requests, 1);
        others.iter().any(|(other, spare)| {
            spare.fit_count(&requests) > 0 && capacity::is_eligible_node(other, &pod.spec)
        })
    });
    !others.is_empty() && each_fits && free.fit_count(&requested) > 0
}

/// Whether every workload is as healthy as before and no new pod is pending.
fn has_recovered(trial: &AskTrial, study: &ClusterDumpStudy) -> bool {
    let model = trial.committed_state();
    let mut workloads = trial
        .survey
        .evaluated_workloads()
        .filter(|workload| !(study.options.force && workload.class == WorkloadClass::Bare));
    let is_old =
        |pod: &Pod| trial.watch.initially_unready.contains(&pod.metadata.uid) || pod.is_terminal();
    workloads.all(|workload| {
        !must_recover(trial, workload)
            || trial.watch.serving_count(&workload.owner) >= workload.required_pod_count(model)
    }) && model.pods_on(&Str::new()).all(is_old)
}

/// Drains a node. The returned flag is true if all its pods were rescheduled, no Job was disrupted, and there
/// was no outage that `--fail-on` forbids.
fn try_drain(
    study: &ClusterDumpStudy,
    trial: &mut AskTrial,
    node: &Str,
) -> Result<(Option<StuckDrain>, bool), AskError> {
    let is_job_pod =
        |pod: &Pod| pod.metadata.controller().is_some_and(|owner| owner.kind == Kind::Job);
    let has_job_pods = evictable_pods(node, trial.committed_state()).into_iter().any(is_job_pod);
    let fails_on_outage = study.options.fail_on == Some(FailOn::Outage);
    let empties_service = fails_on_outage
        && find_pod_groups(study, trial)
            .iter()
            .any(|group| group.is_service() && group.count_survivors(|other| other == node) == 0);
    let stuck = drains::drain_node(study, trial, node)?;
    let is_rescheduled = stuck.is_none()
        && trial.run_until_done_or_idle((QUIET_PERIOD, MAX_WAIT), &mut |trial| {
            has_recovered(trial, study)
        })
        && evictable_pods(node, trial.committed_state()).is_empty();
    if !is_rescheduled {
        return Ok((stuck, false));
    }
    if has_job_pods {
        // Keep running for a while, because a Job replaces its pod only after a back-off delay.
        trial.run_for(QUIET_PERIOD);
    }
    let is_harmful = !jobs::build_expectations(study, trial, std::slice::from_ref(node)).is_empty()
        || empties_service
        || fails_on_outage && has_had_outage(trial);
    Ok((None, !is_harmful))
}

/// Drains a node, and rolls the drain back if the node cannot be removed. Returns whether the node can be
/// removed.
fn drain_or_roll_back(
    study: &ClusterDumpStudy,
    trial: &mut AskTrial,
    savepoint: &mut Savepoint,
    node: &Str,
) -> Result<bool, AskError> {
    let (_, is_removable) = try_drain(study, trial, node)?;
    if is_removable {
        savepoint.advance(trial);
    } else {
        savepoint.roll_back(study, trial)?;
    }
    Ok(is_removable)
}

fn has_had_outage(trial: &AskTrial) -> bool {
    let workloads = trial.survey.evaluated_workloads();
    workloads
        .filter(|workload| workload.class != WorkloadClass::Bare)
        .filter_map(|workload| trial.watch.history(&workload.owner))
        .any(|record| record.first_down.is_some())
}

/// Finds a pod that the verdict ignores but that was not rescheduled to another node after the drain. Also
/// returns a predicate that would be true if the pod had been rescheduled.
fn find_unmoved_pod(
    before: &AskTrial,
    after: &AskTrial,
    node: &Str,
) -> Option<(ObjectKey, String)> {
    let model = after.committed_state();
    if let returned @ [pod, ..] = evictable_pods(node, model).as_slice() {
        let count = model.pods_on(node).count() - returned.len();
        let source = quote_ron_string(&format!("node/{node}"));
        return Some((pod.metadata.key(), format!("pods(of: {source}, at_most: {count})")));
    }
    let pending = || model.of::<Pod>().filter(|pod| pod.status.phase == PodPhase::Pending);
    if let Some(pod) =
        pending().find(|pod| !after.watch.initially_unready.contains(&pod.metadata.uid))
    {
        let namespace = &pod.metadata.namespace;
        let count = pending().filter(|other| other.metadata.namespace == *namespace).count() - 1;
        let source = quote_ron_string(&format!("namespace/{namespace}"));
        return Some((
            pod.metadata.key(),
            format!("pods(of: {source}, phase: Pending, at_most: {count})"),
        ));
    }
    let is_unreplaced = |pod: &&Pod| {
        pod.metadata
            .controller()
            .is_some_and(|owner| matches!(owner.kind, Kind::Job | Kind::Custom(_)))
    };
    let key = evictable_pods(node, before.committed_state())
        .into_iter()
        .find(is_unreplaced)?
        .metadata
        .key();
    Some((key.clone(), format!("ready({})", format_object_ref(Kind::Pod, &key))))
}

/// Whether the node hosts the last pod of a workload that cannot be rescheduled.
fn is_hosting_last_pod(node: &Str, removed: &[Str], trial: &AskTrial) -> bool {
    let is_removed = |other: &Str| other == node || removed.contains(other);
    trial.survey.evaluated_workloads().any(|workload| {
        workload.is_bound_to_nodes() && are_all_serving_pods_lost(workload, is_removed)
    })
}

/// Cordons all nodes before draining them, so that no pod moves twice. Returns the nodes drained before the
/// first failure, and uncordons the rest.
fn drain_node_batch(
    study: &ClusterDumpStudy,
    before: AskTrial,
    nodes: &[Str],
) -> Result<(AskTrial, Vec<Str>), AskError> {
    let schedulable: Vec<Str> =
        capacity::schedulable_nodes(&before).map(|node| node.metadata.name.clone()).collect();
    let apply_step = |trial: &mut AskTrial, step: &str, nodes: &[Str]| -> Result<(), AskError> {
        for node in nodes.iter().filter(|node| schedulable.contains(node)) {
            trial.schedule_step(
                study,
                format!("{step}({})", quote_ron_string(node)),
                String::new(),
            )?;
            trial.run_for(TICK);
        }
        Ok(())
    };
    let (mut trial, mut count) = (before.clone(), 0);
    apply_step(&mut trial, "cordon", nodes)?;
    let mut savepoint = Savepoint::new(&trial);
    for node in nodes {
        if !drain_or_roll_back(study, &mut trial, &mut savepoint, node)? {
            break;
        }
        count += 1;
    }
    if count == 0 {
        return Ok((before, Vec::new()));
    }
    let (removed, rest) = nodes.split_at(count);
    apply_step(&mut trial, "uncordon", rest)?;
    trial.run_for(TICK);
    Ok((trial, removed.to_vec()))
}

impl NodeRemovalExperiment {
    /// Estimates which nodes can be removed. Picks the least utilized candidates for as long as their pods
    /// fit on the most utilized nodes.
    fn estimate_removable_nodes(&self, trial: &AskTrial) -> Vec<Str> {
        let model = trial.committed_state();
        let mut others = spare_capacity(trial);
        let position = |node: &Node| self.nodes.iter().position(|name| *name == node.metadata.name);
        others.stable_sort_by_key(|(node, _)| Reverse(position(node).unwrap_or(usize::MAX)));
        let (mut likely, mut targets) = (Vec::new(), OrderedSet::new());
        for node in &self.nodes {
            if targets.contains(node) || is_hosting_last_pod(node, &likely, trial) {
                break;
            }
            others.retain(|(other, _)| other.metadata.name != *node);
            for pod in evictable_pods(node, model) {
                let requested = MilliResources::from_pod_requests(&pod.spec);
                let fits = |(other, spare): &&mut (Arc<Node>, MilliResources)| {
                    spare.fit_count(&requested) > 0 && capacity::is_eligible_node(other, &pod.spec)
                };
                let Some((target, spare)) = others.iter_mut().find(fits) else { return likely };
                spare.add_scaled(&requested, -1);
                targets.insert(target.metadata.name.clone());
            }
            likely.push(node.clone());
        }
        likely
    }

    /// Explains why no node can be removed, based on an attempt to drain the least utilized node.
    fn explain_none_removable(
        &self,
        study: &ClusterDumpStudy,
        (initial, trial): (&AskTrial, &AskTrial),
    ) -> Result<ExperimentOutcome, AskError> {
        let (lang, spare) = (study.lang, spare_capacity(trial));
        let node = self
            .nodes
            .iter()
            .find(|node| can_pods_fit_elsewhere(node, &spare, trial))
            .or(self.nodes.first());
        let node = node.cloned().unwrap_or_default();
        let mut trial = trial.clone();
        let (stuck, _) = try_drain(study, &mut trial, &node)?;
        trial.run_until_settled();
        let mut results = DrainResults::default();
        results.add(&node, stuck);
        let mut outcome = drains::evaluate_drains(study, (initial, &mut trial), &results)?;
        if outcome.status == crate::runner::VerdictStatus::Passed {
            let Some((pod, condition)) = find_unmoved_pod(initial, &trial, &node) else {
                let text = localize!(lang, AskCommandText::NothingRemovable, node = node);
                return Err(AskError::NotApplicable(text));
            };
            let note = localize!(lang, AnswerNoteText::Drained, node = node);
            let expectation = trial.format_expectation("settles", &condition, &note);
            results.expectations.push((ExpectationSubject::Command, expectation));
            outcome = drains::evaluate_drains(study, (initial, &mut trial), &results)?;
            let (text, cause) = (
                localize!(lang, FindingText::IsNeeded),
                localize!(lang, FindingText::NoOtherNode, pod = pod),
            );
            outcome.record_failure(&trial, trial.start, format!("node/{node}"), text, cause);
        }
        drains::explain_failure(&trial, &mut outcome, &results, &[], lang);
        outcome.remedies.retain(|remedy| !remedy.is_adding_nodes());
        outcome.summary = localize!(lang, AnswerSummaryText::NoneRemovable, node = node);
        outcome.measure = Some((OutcomeMetric::NodesRemoved, 0));
        Ok(outcome)
    }
}

impl Experiment for NodeRemovalExperiment {
    fn title(&self, lang: Lang) -> String {
        localize!(lang, AskQuestionText::RemoveTitle)
    }

    fn args(&self) -> Vec<String> {
        vec![QUESTION.name.to_owned()]
    }

    fn run(
        &self,
        study: &ClusterDumpStudy,
        mut trial: AskTrial,
    ) -> Result<ExperimentOutcome, AskError> {
        let (lang, mut removed) = (study.lang, Vec::<Str>::new());
        let initial = trial.clone();
        drains::delete_waived_budgets(study, &mut trial)?;
        let likely = self.estimate_removable_nodes(&trial);
        if likely.len() >= MIN_BATCH_SIZE {
            (trial, removed) = drain_node_batch(study, trial, &likely)?;
        }
        let (mut savepoint, mut spare) = (Savepoint::new(&trial), spare_capacity(&trial));
        for node in &self.nodes {
            if removed.contains(node)
                || is_hosting_last_pod(node, &removed, &trial)
                || !can_pods_fit_elsewhere(node, &spare, &trial)
            {
                continue;
            }
            if drain_or_roll_back(study, &mut trial, &mut savepoint, node)? {
                spare = spare_capacity(&trial);
                removed.push(node.clone());
            }
        }
        if removed.is_empty() {
            return self.explain_none_removable(study, (&initial, &trial));
        }
        trial.run_until_settled();
        let results = DrainResults { drained: removed.clone(), ..DrainResults::default() };
        let mut outcome = drains::evaluate_drains(study, (&initial, &mut trial), &results)?;
        drains::explain_failure(&trial, &mut outcome, &results, &[], lang);
        outcome.remedies.clear();
        removed.stable_sort_by_key(|node| natural_sort_key(node));
        add_moved_workloads(&trial, &removed, &mut outcome, lang);
        let total = survey::nodes(trial.committed_state()).count();
        let removable = localize!(
            lang,
            AnswerSummaryText::Removable,
            count = removed.len(),
            all = total,
            names = removed.join(", ")
        );
        let parts = [removable].into_iter().chain(drains::describe_side_effects(&outcome, lang));
        outcome.summary = parts.collect::<Vec<_>>().join(" ");
        outcome.measure = Some((OutcomeMetric::NodesRemoved, removed.len() as u64));
        outcome.notes.push(localize!(lang, AnswerNoteText::NoReserve));
        Ok(outcome)
    }

    fn assumptions(&self, study: &ClusterDumpStudy) -> Vec<AnswerAssumption> {
        let text = localize!(study.lang, AssumptionText::Candidates, count = self.nodes.len());
        [AnswerAssumption::new(text, "--selector")]
            .into_iter()
            .chain(drains::drain_assumptions(study))
            .collect()
    }
}

/// Adds a row for each workload that had pods on the removed nodes.
fn add_moved_workloads(
    trial: &AskTrial,
    removed: &[Str],
    outcome: &mut ExperimentOutcome,
    lang: Lang,
) {
    for workload in trial
        .survey
        .workloads
        .values()
        .filter(|workload| workload.class == WorkloadClass::Replicated)
    {
        let evicted: Vec<&Arc<Pod>> =
            workload.pods.iter().filter(|pod| removed.contains(&pod.spec.node_name)).collect();
        let is_new =
            |pod: &&Arc<Pod>| workload.pods.iter().all(|old| old.metadata.uid != pod.metadata.uid);
        let replacements =
            shortage::active_pods(workload, trial.committed_state()).into_iter().filter(is_new);
        let to: OrderedSet<&Str> =
            replacements.map(|pod| &pod.spec.node_name).filter(|name| !name.is_empty()).collect();
        let from: OrderedSet<&Str> = evicted.iter().map(|pod| &pod.spec.node_name).collect();
        if !from.is_empty() && !to.is_empty() {
            let to = to.into_iter().map(Str::as_str).collect::<Vec<_>>().join(", ");
            let text = localize!(
                lang,
                ProblemText::Moves,
                count = evicted.len(),
                from = format_names(from, lang),
                to = to
            );
            outcome.rows.push(workload_row(trial, workload, WorkloadImpact::Moved, text));
        }
    }
}

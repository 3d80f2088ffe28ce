//! Diagnoses why a workload has fewer ready pods than desired.

use std::sync::Arc;

use crate::api::well_known_constants::{LABEL_HOSTNAME, POD_SCHEDULED};
use crate::api::{Event, Kind, ObjectKey, PersistentVolume, Pod, PodSpec, Resource as _, Str};
use crate::kernel::{SimTime, StableSort as _};
use crate::narration::object_state::explain_pod_not_ready;
use crate::narration::shorten_messages::truncate_lines;
use crate::observe::CommittedState;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::ProblemText;

use super::localize;
use super::survey::{SurveyedWorkload, WorkloadClass, WorkloadId};
use super::trial::AskTrial;

/// The scheduler's message for a pod that waits for a volume rather than a node.
pub(super) const UNBOUND_CLAIM: &str = "unbound immediate PersistentVolumeClaims";

#[derive(Clone, Debug, Default)]
pub(super) struct PodShortage {
    pub(super) text: String,
    /// The time since which the workload has had too few ready pods, if known.
    pub(super) since: Option<SimTime>,
    /// The unschedulable pods. `message` is the scheduler's reason.
    pub(super) unschedulable: Vec<Arc<Pod>>,
    pub(super) message: Str,
    /// Whether the API server rejects the workload's pods.
    pub(super) is_rejected: bool,
    /// Whether the workload may regain its missing pods without intervention.
    pub(super) is_transient: bool,
}

/// The workload's pods that are not in a terminal phase.
pub(super) fn active_pods<'m>(
    workload: &SurveyedWorkload,
    model: &'m CommittedState,
) -> Vec<&'m Arc<Pod>> {
    let (kind, key) = &workload.owner;
    let keys: Vec<ObjectKey> =
        if workload.has_workload_object() || *kind == Kind::Job || *kind == Kind::Pod {
            model.pods_of(*kind, key).into_iter().map(|pod| pod.metadata.key()).collect()
        } else {
            workload.pods.iter().map(|pod| pod.metadata.key()).collect()
        };
    let pods = keys.iter().filter_map(|key| model.get(Kind::Pod, key)).filter_map(Pod::of);
    pods.filter(|pod| !pod.is_terminal()).collect()
}

/// The scheduler's message, if the pod is unschedulable.
pub(super) fn unschedulable_message(pod: &Pod) -> Option<&Str> {
    let condition = pod.status.conditions.get(&POD_SCHEDULED)?;
    let is_pending = pod.spec.node_name.is_empty() && !pod.metadata.is_terminating();
    (is_pending && condition.reason == "Unschedulable").then_some(&condition.message)
}

/// Whether the pod is unschedulable and is pinned to a specific node by its node selector or a volume. Such a
/// pod cannot be scheduled on a new node.
pub(super) fn is_pinned_to_existing_node(pod: &Pod, model: &CommittedState) -> bool {
    let meta = &pod.metadata;
    let claims = pod.spec.volumes.iter().filter_map(|volume| volume.claim_of(&meta.name));
    let claims: Vec<ObjectKey> =
        claims.map(|name| ObjectKey::new(meta.namespace.clone(), name)).collect();
    let volumes = model.all(Kind::PersistentVolume).filter_map(PersistentVolume::of);
    let mut volumes =
        volumes.filter(|volume| volume.claim().is_some_and(|claim| claims.contains(&claim)));
    let is_local = |volume: &Arc<PersistentVolume>| {
        let nodes = super::survey::nodes(model).map(|node| &node.metadata);
        let mut near = nodes.filter(|node| volume.is_near(&node.name, &node.labels)).peekable();
        // The volume is pinned if it would not match a copy of any of its nodes. A copy has all the node's
        // labels, except those whose value is the node's name.
        near.peek().is_some()
            && near.all(|node| {
                let named = node.labels.iter().filter(|(_, value)| **value == node.name);
                let labels = named
                    .fold(node.labels.without(&LABEL_HOSTNAME), |labels, (key, _)| {
                        labels.without(key)
                    });
                !volume.is_near("new", &labels)
            })
    };
    unschedulable_message(pod).is_some()
        && (pod.spec.node_selector.get(&LABEL_HOSTNAME).is_some() || volumes.any(is_local))
}

/// The node labels on which a pod's node selector and required affinity depend.
pub(super) fn required_label_keys(spec: &PodSpec) -> Vec<Str> {
    let affinity = serde_json::to_value(&spec.affinity).unwrap_or_default();
    let required = &affinity["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"];
    let terms = required["nodeSelectorTerms"].as_array().into_iter().flatten();
    let expressions = terms.filter_map(|term| term["matchExpressions"].as_array()).flatten();
    let keys = expressions.filter_map(|expression| expression["key"].as_str().map(Str::from));
    keys.chain(spec.node_selector.iter().map(|(key, _)| key.clone())).collect()
}

/// Finds the reason why a workload lacks pods, if one is visible.
pub(super) fn diagnose_shortage(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
    lang: Lang,
) -> Option<PodShortage> {
    let (model, dead) = (trial.committed_state(), &trial.watch.dead_nodes);
    let mut pods = active_pods(workload, model);
    // Report pods that the experiment affected before those that were already unready in the dump.
    pods.stable_sort_by_key(|pod| trial.watch.initially_unready.contains(&pod.metadata.uid));
    let rejection = pod_creation_failure(trial, &workload.owner);
    let waiting = pods.iter().copied().filter(|pod| unschedulable_message(pod).is_some());
    let waiting: Vec<Arc<Pod>> = waiting.cloned().collect();
    if let Some(first) = waiting.first() {
        let message = unschedulable_message(first).cloned().unwrap_or_default();
        let reason = explain_scheduling_failure(&message, &first.spec, !dead.is_empty(), lang);
        let text = localize!(lang, ProblemText::Pending, count = waiting.len(), why = reason);
        let created = waiting.iter().filter_map(|pod| pod.metadata.creation_timestamp);
        let since = created.map(|at| at.0).filter(|at| *at >= trial.start).min();
        return Some(PodShortage {
            text,
            since,
            unschedulable: waiting,
            message,
            is_rejected: rejection.is_some(),
            is_transient: false,
        });
    }
    if let Some((at, message)) = rejection {
        // Remove the message prefix, because it mentions only one of the many pods that could not be
        // created.
        let reason = truncate_lines(
            message.split_once("is forbidden: ").map_or(message.as_str(), |(_, reason)| reason),
        );
        let text = localize!(lang, ProblemText::Refused, why = reason);
        return Some(PodShortage { text, since: at, is_rejected: true, ..PodShortage::default() });
    }
    let plain =
        |text, is_transient| Some(PodShortage { text, is_transient, ..PodShortage::default() });
    let is_lost = |pod: &&&Arc<Pod>| dead.contains(&pod.spec.node_name);
    let has_lost_pods = pods.len() < workload.pods.len() || pods.iter().any(|pod| is_lost(&pod));
    match workload.class {
        WorkloadClass::Bare if has_lost_pods => {
            return plain(localize!(lang, ProblemText::NoController), false);
        }
        WorkloadClass::Operated if has_lost_pods => {
            return plain(localize!(lang, ProblemText::UnsimulatedController), true);
        }
        WorkloadClass::Daemon | WorkloadClass::Static if has_lost_pods => {
            return plain(localize!(lang, ProblemText::Bound), false);
        }
        WorkloadClass::Replicated
        | WorkloadClass::Daemon
        | WorkloadClass::Static
        | WorkloadClass::Bare
        | WorkloadClass::Operated
        | WorkloadClass::Batch => {}
    }
    let starting =
        |pod: &&&Arc<Pod>| !pod.is_ready() && !is_lost(pod) && !pod.metadata.is_terminating();
    if let Some(pod) = pods.iter().find(starting) {
        let reason = truncate_lines(&explain_pod_not_ready(pod, model));
        let text = localize!(lang, ProblemText::NotReady, pod = pod.metadata.name, why = reason);
        return plain(text, true);
    }
    let lost = pods.iter().find(is_lost)?;
    let (pod, node) = (&lost.metadata.name, &lost.spec.node_name);
    if lost.metadata.is_terminating() && workload.owner.0 == Kind::StatefulSet {
        let text = localize!(lang, ProblemText::StatefulSetWaits, pod = pod, node = node);
        return plain(text, false);
    }
    plain(localize!(lang, ProblemText::NotEvicted, pod = pod, node = node), true)
}

/// Uses recorded Events to determine why a workload's pods were unschedulable. This works even after the pods
/// have been deleted.
pub(super) fn infer_shortage_from_events(
    trial: &AskTrial,
    workload: &SurveyedWorkload,
) -> PodShortage {
    let key = &workload.owner.1;
    let events =
        trial.committed_state().in_namespace(Kind::Event, &key.namespace).filter_map(Event::of);
    let prefix = format!("{}-", key.name);
    let mut failures = events.filter(|event| event.reason == "FailedScheduling");
    let found = failures.find(|event| event.involved_object.name.starts_with(&prefix));
    let text =
        found.and_then(|event| event.message.split(" preemption:").next()).map(truncate_lines);
    PodShortage { text: text.unwrap_or_default(), ..PodShortage::default() }
}

/// Strips the preemption part from the scheduler's message and appends the relevant pod constraint.
fn explain_scheduling_failure(
    message: &str,
    spec: &PodSpec,
    has_lost_nodes: bool,
    lang: Lang,
) -> String {
    let short = message.split(" preemption:").next().unwrap_or(message);
    let short = short.split(" no new claims to deallocate").next().unwrap_or(short);
    let mut parts = vec![truncate_lines(short.trim_end_matches(['.', ',']))];
    let required = node_requirements(spec);
    if short.contains("node affinity/selector") && !required.is_empty() {
        parts.push(localize!(lang, ProblemText::NeedsLabels, labels = required.join(", ")));
    }
    if let Some((_, key)) =
        hard_spread_constraints(spec).first().filter(|_| short.contains("topology spread"))
    {
        let text = if has_lost_nodes { ProblemText::SpreadCountsLost } else { ProblemText::Spread };
        parts.push(localize!(lang, text, key = key));
    }
    parts.extend(short.contains(UNBOUND_CLAIM).then(|| localize!(lang, ProblemText::NoVolume)));
    parts.join("; ")
}

fn node_requirements(spec: &PodSpec) -> Vec<String> {
    let mut requirements: Vec<String> =
        spec.node_selector.iter().map(|(key, value)| format!("{key}={value}")).collect();
    let affinity = serde_json::to_value(&spec.affinity).unwrap_or_default();
    let required = &affinity["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"];
    for expr in
        required["nodeSelectorTerms"][0]["matchExpressions"].as_array().into_iter().flatten()
    {
        let text = |value: &serde_json::Value| value.as_str().unwrap_or_default().to_owned();
        let values: Vec<String> =
            expr["values"].as_array().into_iter().flatten().map(text).collect();
        let parts = [text(&expr["key"]), text(&expr["operator"]), values.join("|")];
        requirements.push(parts.join(" ").trim_end().to_owned());
    }
    requirements
}

/// The indices and topology keys of the spread constraints that can keep a pod Pending.
pub(super) fn hard_spread_constraints(spec: &PodSpec) -> Vec<(usize, String)> {
    let rules = spec.topology_spread_constraints.iter();
    let rules = rules.map(|rule| serde_json::to_value(rule).unwrap_or_default()).enumerate();
    let hard = rules.filter(|(_, rule)| rule["whenUnsatisfiable"] != "ScheduleAnyway");
    hard.map(|(index, rule)| (index, rule["topologyKey"].as_str().unwrap_or_default().to_owned()))
        .collect()
}

/// The start time and reason of a controller's failure to create pods.
fn pod_creation_failure(
    trial: &AskTrial,
    (kind, key): &WorkloadId,
) -> Option<(Option<SimTime>, Str)> {
    let model = trial.committed_state();
    let object = model.get(*kind, key)?;
    let is_relevant = |event: &&Arc<Event>| {
        let creator = model.get(event.involved_object.kind, &event.involved_object.key());
        let owner_uid =
            creator.and_then(|object| object.meta().controller()).map(|owner| owner.uid);
        let uid = object.meta().uid;
        event.reason == "FailedCreate"
            && (event.involved_object.uid == uid || owner_uid == Some(uid))
    };
    let events = model.in_namespace(Kind::Event, &key.namespace).filter_map(Event::of);
    let events: Vec<&Arc<Event>> = events.filter(is_relevant).collect();
    let times = events.iter().filter_map(|event| event.first_timestamp).map(|at| at.0);
    let since = times.filter(|at| *at >= trial.start).min();
    if [Kind::Deployment, Kind::ReplicaSet, Kind::ReplicationController].contains(kind) {
        // The condition is removed as soon as pods can be created again, whereas the Event remains.
        return Some((since, object.conditions()?.get("ReplicaFailure")?.message.clone()));
    }
    let newest = events.iter().max_by_key(|event| event.last_timestamp)?;
    let pods =
        model.pods_of(*kind, key).into_iter().filter_map(|pod| pod.metadata.creation_timestamp);
    (pods.max() <= newest.last_timestamp).then(|| (since, newest.message.clone()))
}

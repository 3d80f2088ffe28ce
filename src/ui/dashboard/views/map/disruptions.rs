//! Names the events that stop pods or etcd on purpose or by a rule: an eviction, a preemption, a drain and a
//! graceful stop.

use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{Kind, Node, ObjectKey, Pod};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{ClusterPicture, EtcdMemberState};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::kernel::Span;
use crate::narration::fact_sentence::format_fact;
use crate::observe::{Fact, FactId, FactKind, describe_fact, is_system_pod};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::DisruptionText;
use crate::wire::recorded_command::{CommandVerb, RecordedCommand};
use crate::wire::{FaultKind, Note};

use super::last_step_sentence::capitalize_sentence;
use super::missing_pods::workloads_with_replica_counts;
use super::past_state::{end_of_facts, facts_before, object_at, workload_name};

/// The headline names a pod's disruption for at most this long.
const DISRUPTION_AGE_MAX: Span = Span::mins(2);
/// The headline examines at most this many of the latest disruptions.
const DISRUPTIONS_MAX: usize = 8;
/// The reason with which the taint eviction controller marks a pod.
const TAINT_EVICTION: &str = "DeletionByTaintManager";

/// The application pod that a fact begins to stop, with the reason of its `DisruptionTarget` condition.
fn disrupted_pod(fact: &Fact) -> Option<(&Pod, &str)> {
    let FactKind::Changed(change) = &fact.what else { return None };
    let is_stopping = |pod: &Pod| pod.metadata.is_terminating() || pod.is_terminal();
    let (old, pod) = (change.old.as_ref()?.as_kind::<Pod>()?, change.either()?.as_kind::<Pod>()?);
    if is_stopping(old) || is_system_pod(pod) || change.new.is_some() && !is_stopping(pod) {
        return None;
    }
    Some((pod, pod.status.conditions.get(&DISRUPTION_TARGET)?.reason.as_str()))
}

fn describe_pod(cx: &ViewContext<'_>, id: FactId, pod: &Pod, reason: &str) -> Option<String> {
    let node = &pod.spec.node_name;
    let key = match (reason, pod.status.reason.as_str()) {
        ("PreemptionByScheduler", _) => DisruptionText::Preempted,
        ("EvictionByEvictionAPI", _) if is_drained(cx, id, pod) => DisruptionText::Drained,
        ("EvictionByEvictionAPI" | TAINT_EVICTION, _) => DisruptionText::Evicted,
        ("TerminationByKubelet", "Evicted") => DisruptionText::KubeletEvicted,
        ("TerminationByKubelet", "Terminated") => DisruptionText::ShutDown,
        _ => return None,
    };
    Some(key.fill(cx.lang, &[("name", workload_name(&pod.metadata).as_str()), ("node", node)]))
}

/// The commands that were started before a fact, latest first.
fn commands_before<'s>(
    cx: &ViewContext<'s>,
    id: FactId,
) -> impl Iterator<Item = &'s RecordedCommand> + use<'s> {
    facts_before(cx, id).filter_map(|(_, fact)| match &fact.what {
        FactKind::Noted(Note::Kubectl { command, outcome: None }) => Some(command.as_ref()),
        FactKind::Noted(_) | FactKind::Changed(_) => None,
    })
}

/// Whether the pod's node was cordoned and being drained at the time of the fact. The commands of
/// the prompt and of real clients are recorded only as API requests, so an eviction of the pod also
/// counts as a drain.
fn is_drained(cx: &ViewContext<'_>, id: FactId, pod: &Pod) -> bool {
    let node = pod.spec.node_name.as_str();
    let object = object_at(cx, Kind::Node, &ObjectKey::new("", node), id);
    let is_drain = |command: &RecordedCommand| {
        command.verb == CommandVerb::Drain && command.names(Kind::Node, node)
            || command.evicted_pod() == Some(pod.metadata.key())
    };
    object.and_then(|object| object.as_kind::<Node>()).is_some_and(|node| node.spec.unschedulable)
        && commands_before(cx, id).any(is_drain)
}

/// A sentence for the headline about a machine that is shutting down, or an etcd member that was stopped
/// gracefully.
pub(super) fn describe_graceful_stop(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Option<String> {
    let facts = &cx.seen.facts;
    let nodes = cluster.nodes().filter(|node| node.fault.is_none());
    let stopped = cluster.etcd.iter().filter(|member| member.standing == EtcdMemberState::Dead);
    let members = stopped.filter_map(|member| {
        let Target::Process(slot) = member.target else { return None };
        let (id, _) = facts_before(cx, end_of_facts(cx)).find(|(_, fact)| {
            matches!(&fact.what, FactKind::Noted(Note::Fault { actors, .. }) if actors.contains(&slot))
        })?;
        Some((id, FaultKind::MemberStopped))
    });
    let faults = nodes.filter_map(|node| Some((facts.fault_on(&node.name)?, FaultKind::ShutDown)));
    let clause = faults.chain(members).find_map(|(id, wanted)| {
        let fields = describe_fact(facts.get(id)?, &cx.seen.directory).into_iter().next()?;
        matches!(fields.fault, Some((kind, _)) if kind == wanted)
            .then(|| format_fact(&fields, cx.lang).1)
    })?;
    Some(format!("{}.", capitalize_sentence(&clause, cx.lang)))
}

/// A sentence for the headline about the latest disruption of a pod that is still stopping, or whose workload still
/// lacks a ready pod.
pub(super) fn describe_latest_disruption(cx: &ViewContext<'_>) -> Option<String> {
    let model = &cx.seen.model;
    let has_effect = |pod: &Pod| {
        let name = workload_name(&pod.metadata);
        let current = model.get(Kind::Pod, &pod.metadata.key());
        current.is_some_and(|current| current.meta().is_terminating())
            || workloads_with_replica_counts(cx).any(|(workload, [_, desired])| {
                display_key(&workload.key()) == name
                    && model.count_pods_of(workload, |_, is_ready| is_ready) < Some(desired)
            })
    };
    let mut recent = facts_before(cx, end_of_facts(cx))
        .take_while(|(_, fact)| cx.run.now().since(fact.at) <= DISRUPTION_AGE_MAX)
        .filter_map(|(id, fact)| Some((id, disrupted_pod(fact)?)))
        .take(DISRUPTIONS_MAX);
    let (id, (pod, reason)) = recent.find(|(_, (pod, _))| has_effect(pod))?;
    Some(format!("{}.", capitalize_sentence(&describe_pod(cx, id, pod, reason)?, cx.lang)))
}

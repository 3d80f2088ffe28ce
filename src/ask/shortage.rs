//! Why a workload has fewer ready pods than it wants.

use std::sync::Arc;

use crate::api::well_known_constants::POD_SCHEDULED;
use crate::api::{Event, Kind, ObjectKey, Pod, PodSpec, Resource as _, Str};
use crate::kernel::SimTime;
use crate::narration::object_state::why_not_ready;
use crate::narration::shorten_messages::bounded;
use crate::observe::Model;
use crate::texts::Lang;
use crate::texts::ask::Finding;

use super::say;
use super::survey::{Class, Owner, Workload};
use super::trial::Trial;

/// What the scheduler says of a pod that waits for a volume, and for no node.
pub(super) const UNBOUND_CLAIM: &str = "unbound immediate PersistentVolumeClaims";

#[derive(Clone, Debug, Default)]
pub(super) struct Shortage {
    pub(super) text: String,
    /// When it began, where that is known.
    pub(super) since: Option<SimTime>,
    /// The pods that no node takes, and the scheduler's message.
    pub(super) unschedulable: Vec<Arc<Pod>>,
    pub(super) message: Str,
    /// Why the API server refuses its pods.
    pub(super) refusal: Option<Str>,
    /// Whether only time is lacking.
    pub(super) may_pass: bool,
}

/// The pods of a workload that have not ended.
pub(super) fn pods_of<'m>(workload: &Workload, model: &'m Model) -> Vec<&'m Arc<Pod>> {
    let (kind, key) = &workload.owner;
    let keys: Vec<ObjectKey> = if workload.has_object() || *kind == Kind::Job || *kind == Kind::Pod
    {
        model.pods_of(*kind, key).into_iter().map(|pod| pod.metadata.key()).collect()
    } else {
        workload.pods.iter().map(|pod| pod.metadata.key()).collect()
    };
    let pods = keys.iter().filter_map(|key| model.get(Kind::Pod, key)).filter_map(Pod::of);
    pods.filter(|pod| !pod.is_terminal()).collect()
}

/// The scheduler's message about a pod that no node takes.
pub(super) fn unschedulable(pod: &Pod) -> Option<&Str> {
    let condition = pod.status.conditions.get(&POD_SCHEDULED)?;
    let waits = pod.spec.node_name.is_empty() && !pod.metadata.is_terminating();
    (waits && condition.reason == "Unschedulable").then_some(&condition.message)
}

/// What keeps a workload from having all its pods, if anything can be seen.
pub(super) fn of(trial: &Trial, workload: &Workload, lang: Lang) -> Option<Shortage> {
    let (model, dead) = (trial.model(), &trial.watch.dead);
    let mut pods = pods_of(workload, model);
    // What the experiment did comes before what was so in the dump.
    pods.sort_by_key(|pod| trial.watch.hopeless.contains(&pod.metadata.uid));
    let refusal = refusal(trial, &workload.owner);
    let waiting = pods.iter().copied().filter(|pod| unschedulable(pod).is_some());
    let waiting: Vec<Arc<Pod>> = waiting.cloned().collect();
    if let Some(first) = waiting.first() {
        let message = unschedulable(first).cloned().unwrap_or_default();
        let why = explained(&message, &first.spec, !dead.is_empty(), lang);
        let text = say!(lang, Finding::Pending, count = waiting.len(), why = why);
        let created = waiting.iter().filter_map(|pod| pod.metadata.creation_timestamp);
        let since = created.map(|at| at.0).filter(|at| *at >= trial.begins).min();
        let refusal = refusal.map(|(_, message)| message);
        return Some(Shortage {
            text,
            since,
            unschedulable: waiting,
            message,
            refusal,
            may_pass: false,
        });
    }
    if let Some((at, message)) = refusal {
        // The rest names one of many pods that were never created.
        let why =
            bounded(message.split_once("is forbidden: ").map_or(message.as_str(), |(_, why)| why));
        let text = say!(lang, Finding::Refused, why = why);
        return Some(Shortage { text, since: at, refusal: Some(message), ..Shortage::default() });
    }
    let plain = |text, may_pass| Some(Shortage { text, may_pass, ..Shortage::default() });
    let is_lost = |pod: &&&Arc<Pod>| dead.contains(&pod.spec.node_name);
    let is_gone = pods.len() < workload.pods.len() || pods.iter().any(|pod| is_lost(&pod));
    match workload.class {
        Class::Bare if is_gone => return plain(say!(lang, Finding::Bare), false),
        Class::Operated if is_gone => return plain(say!(lang, Finding::Operated), true),
        Class::Daemon | Class::Static if is_gone => {
            return plain(say!(lang, Finding::Bound), false);
        }
        Class::Replicated
        | Class::Daemon
        | Class::Static
        | Class::Bare
        | Class::Operated
        | Class::Batch => {}
    }
    let starting =
        |pod: &&&Arc<Pod>| !pod.is_ready() && !is_lost(pod) && !pod.metadata.is_terminating();
    if let Some(pod) = pods.iter().find(starting) {
        let why = bounded(&why_not_ready(pod, model));
        return plain(say!(lang, Finding::NotReady, pod = pod.metadata.name, why = why), true);
    }
    let lost = pods.iter().find(is_lost)?;
    let (pod, node) = (&lost.metadata.name, &lost.spec.node_name);
    if lost.metadata.is_terminating() && workload.owner.0 == Kind::StatefulSet {
        return plain(say!(lang, Finding::StatefulSetWaits, pod = pod, node = node), false);
    }
    plain(say!(lang, Finding::NotEvicted, pod = pod, node = node), true)
}

/// Why the pods of a workload found no node, where they are gone by now.
pub(super) fn past(trial: &Trial, workload: &Workload) -> Shortage {
    let key = &workload.owner.1;
    let events = trial.model().in_namespace(Kind::Event, &key.namespace).filter_map(Event::of);
    let prefix = format!("{}-", key.name);
    let mut refusals = events.filter(|own| own.reason == "FailedScheduling");
    let found = refusals.find(|own| own.involved_object.name.starts_with(&prefix));
    let text = found.and_then(|own| own.message.split(" preemption:").next()).map(bounded);
    Shortage { text: text.unwrap_or_default(), ..Shortage::default() }
}

/// The scheduler's message without its part on preemption, and the rule of the pod that it means.
fn explained(message: &str, spec: &PodSpec, has_lost_nodes: bool, lang: Lang) -> String {
    let short = message.split(" preemption:").next().unwrap_or(message);
    let short = short.split(" no new claims to deallocate").next().unwrap_or(short);
    let mut parts = vec![bounded(short.trim_end_matches(['.', ',']))];
    let needs = node_requirements(spec);
    if short.contains("node affinity/selector") && !needs.is_empty() {
        parts.push(say!(lang, Finding::NeedsLabels, labels = needs.join(", ")));
    }
    if let Some((_, key)) =
        hard_spread_rules(spec).first().filter(|_| short.contains("topology spread"))
    {
        let text = if has_lost_nodes { Finding::SpreadCountsLost } else { Finding::Spread };
        parts.push(say!(lang, text, key = key));
    }
    parts.extend(short.contains(UNBOUND_CLAIM).then(|| say!(lang, Finding::NoVolume)));
    parts.join("; ")
}

fn node_requirements(spec: &PodSpec) -> Vec<String> {
    let mut all: Vec<String> =
        spec.node_selector.iter().map(|(key, value)| format!("{key}={value}")).collect();
    let affinity = serde_json::to_value(&spec.affinity).unwrap_or_default();
    let required = &affinity["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"];
    for own in required["nodeSelectorTerms"][0]["matchExpressions"].as_array().into_iter().flatten()
    {
        let text = |value: &serde_json::Value| value.as_str().unwrap_or_default().to_owned();
        let values: Vec<String> =
            own["values"].as_array().into_iter().flatten().map(text).collect();
        let words = [text(&own["key"]), text(&own["operator"]), values.join("|")];
        all.push(words.join(" ").trim_end().to_owned());
    }
    all
}

/// The places and topology keys of the spread constraints that keep a pod Pending.
pub(super) fn hard_spread_rules(spec: &PodSpec) -> Vec<(usize, String)> {
    let rules = spec.topology_spread_constraints.iter();
    let rules = rules.map(|own| serde_json::to_value(own).unwrap_or_default()).enumerate();
    let hard = rules.filter(|(_, own)| own["whenUnsatisfiable"] != "ScheduleAnyway");
    hard.map(|(place, own)| (place, own["topologyKey"].as_str().unwrap_or_default().to_owned()))
        .collect()
}

/// Why the controller of a workload could not create a pod, and since when.
fn refusal(trial: &Trial, (kind, key): &Owner) -> Option<(Option<SimTime>, Str)> {
    let model = trial.model();
    let object = model.get(*kind, key)?;
    let is_own = |event: &&Arc<Event>| {
        let maker = model.get(event.involved_object.kind, &event.involved_object.key());
        let above = maker.and_then(|own| own.meta().controller()).map(|own| own.uid);
        let uid = object.meta().uid;
        event.reason == "FailedCreate" && (event.involved_object.uid == uid || above == Some(uid))
    };
    let events = model.in_namespace(Kind::Event, &key.namespace).filter_map(Event::of);
    let events: Vec<&Arc<Event>> = events.filter(is_own).collect();
    let times = events.iter().filter_map(|own| own.first_timestamp).map(|at| at.0);
    let since = times.filter(|at| *at >= trial.begins).min();
    if [Kind::Deployment, Kind::ReplicaSet, Kind::ReplicationController].contains(kind) {
        // The condition is removed once the pods can be created; an Event stays.
        return Some((since, object.conditions()?.get("ReplicaFailure")?.message.clone()));
    }
    let newest = events.iter().max_by_key(|own| own.last_timestamp)?;
    let pods =
        model.pods_of(*kind, key).into_iter().filter_map(|pod| pod.metadata.creation_timestamp);
    (pods.max() <= newest.last_timestamp).then(|| (since, newest.message.clone()))
}

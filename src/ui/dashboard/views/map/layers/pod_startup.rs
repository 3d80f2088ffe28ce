//! Tracks a pod's startup, from its workload's creation until it becomes a Service endpoint.

use crate::api::{Kind, Object, ObjectKey, Pod, PodPhase, Service, Str};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, ElementState, MachineFault, PendingReason, PodStartup, StartupStep as Step,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::{display_key, restart_count};
use crate::kernel::StableSort as _;
use crate::observe::{Fact, FactKind};
use crate::runtime::PodActivity;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::map_layers::{LayerHeadline, LayerLabel};
use crate::wire::Note;

use super::super::missing_pods::workloads_with_replica_counts;
use super::super::recent_events::find_newest_fact;
use super::{OBJECTS_MAX, application_pods, pod_tile, short_name};

/// Selects the pod whose startup is displayed. Prefers the first pod in the newest batch that is still
/// starting, then a pod that has not been created yet, then the newest pod.
pub(super) fn select_pod_startup_to_track(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Option<PodStartup> {
    let mut pods: Vec<&Pod> =
        application_pods(cx).filter(|pod| !pod.metadata.is_terminating()).collect();
    // Pods created in the same second form a batch. Track the same pod of a batch until it is ready.
    pods.stable_sort_by_key(|pod| {
        let created = pod.metadata.creation_timestamp.map(|time| time.0);
        (std::cmp::Reverse(created.map(|at| at.as_secs())), created)
    });
    let is_new = |pod: &&&Pod| {
        pod.status.phase == PodPhase::Pending || !pod.is_ready() && restart_count(pod) == 0
    };
    let first = pods.first().map(|pod| startup_from_pod(cx, cluster, pod));
    if first.as_ref().is_some_and(|startup| startup.current_step().is_some()) {
        return first;
    }
    let other = pods.iter().find(is_new).map(|pod| startup_from_pod(cx, cluster, pod));
    other.or_else(|| startup_from_workload(cx, cluster)).or(first)
}

fn startup_steps(cx: &ViewContext<'_>, owners: &[Kind], has_service: bool) -> Vec<(Step, String)> {
    let text = |key: LayerLabel| key.text(cx.lang);
    let pod_steps = [
        (Step::Stored, text(LayerLabel::Stored)),
        (Step::Bound, text(LayerLabel::Bound)),
        (Step::Kubelet, "kubelet"),
        (Step::Pulled, text(LayerLabel::Pulled)),
        (Step::Started, text(LayerLabel::Started)),
        (Step::Ready, text(LayerLabel::Ready)),
    ];
    let endpoint = has_service.then(|| (Step::Endpoint, text(LayerLabel::Endpoint)));
    let owners = owners.iter().map(|kind| (Step::Owner, kind.name().to_string()));
    owners
        .chain(pod_steps.into_iter().chain(endpoint).map(|(step, name)| (step, name.to_owned())))
        .collect()
}

/// The startup progress of a pod that a workload has yet to create.
fn startup_from_workload(cx: &ViewContext<'_>, cluster: &ClusterPicture) -> Option<PodStartup> {
    let (object, _) =
        workloads_with_replica_counts(cx).find(|(_, [actual, desired])| actual < desired)?;
    let meta = object.meta();
    let is_deployment = object.kind() == Kind::Deployment;
    let owners: Vec<Kind> =
        [object.kind()].into_iter().chain(is_deployment.then_some(Kind::ReplicaSet)).collect();
    let is_owned =
        |set: &Object| set.meta().controller().is_some_and(|owner| owner.uid == meta.uid);
    let needs_replica_set = is_deployment
        && !cx.seen.model.in_namespace(Kind::ReplicaSet, &meta.namespace).any(is_owned);
    let name = display_key(&meta.key());
    Some(PodStartup {
        steps: startup_steps(cx, &owners, false),
        done: owners.len() - usize::from(needs_replica_set),
        is_stuck: cluster.short.is_some(),
        summary: if needs_replica_set {
            LayerHeadline::CreatesReplicaSet
        } else {
            LayerHeadline::CreatesPod
        }
        .fill(cx.lang, &[("name", &name)]),
        name,
        ..PodStartup::default()
    })
}

/// The kinds of a pod's controller and of that controller's owner, top-level owner first.
fn owner_kinds(cx: &ViewContext<'_>, pod: &Pod) -> Vec<Kind> {
    let Some(owner) = pod.metadata.controller().filter(|owner| owner.kind != Kind::Node) else {
        return Vec::new();
    };
    let key = ObjectKey::new(pod.metadata.namespace.clone(), owner.name.clone());
    let parent = cx.seen.model.get(owner.kind, &key).and_then(|object| object.meta().controller());
    parent.map(|owner| owner.kind).into_iter().chain([owner.kind]).collect()
}

fn startup_from_pod(cx: &ViewContext<'_>, cluster: &ClusterPicture, pod: &Pod) -> PodStartup {
    let (model, key) = (&cx.seen.model, pod.metadata.key());
    let selects = |service: &&Service| {
        service.metadata.namespace == key.namespace
            && !service.spec.selector.is_empty()
            && pod.metadata.labels.contains_all(&service.spec.selector)
    };
    let service = model.of::<Service>().take(OBJECTS_MAX).find(selects);
    let is_endpoint = |service: &Service| {
        let slices = model.slices_of(&service.metadata.key());
        let mut endpoints = slices.iter().flat_map(|slice| &slice.endpoints);
        endpoints.any(|endpoint| {
            endpoint.conditions.ready
                && endpoint.target_ref.as_ref().is_some_and(|target| target.key() == key)
        })
    };
    let step = current_step(cx, pod)
        .or_else(|| service.filter(|service| !is_endpoint(service)).map(|_| Step::Endpoint));
    let steps = startup_steps(cx, &owner_kinds(cx, pod), service.is_some());
    let bound = Some(pod.spec.node_name.clone()).filter(|node| !node.is_empty());
    let shows_scores = matches!(step, Some(Step::Bound | Step::Kubelet | Step::Pulled));
    let (chosen, scores) =
        shows_scores.then(|| scheduling_decision(cx, pod)).flatten().unwrap_or_default();
    let tile = pod_tile(cluster, pod);
    let is_unschedulable = cluster.waiting.iter().any(|pending| {
        Some(&pending.target) == tile.target.as_ref() && pending.lack != PendingReason::Look
    });
    let is_halted = |node: &crate::dashboard::picture::NodeView| {
        node.name == pod.spec.node_name
            && node.fault.is_some_and(|fault| fault != MachineFault::ProxyDead)
    };
    let message = match step {
        Some(Step::Owner | Step::Stored | Step::Bound) => LayerHeadline::Schedules,
        Some(Step::Kubelet) => LayerHeadline::Prepares,
        Some(Step::Pulled) if is_pulling(cx, pod) => LayerHeadline::Pulls,
        Some(Step::Pulled) => LayerHeadline::SetsUp,
        Some(Step::Started) => LayerHeadline::Starts,
        Some(Step::Ready) => LayerHeadline::Probes,
        Some(Step::Endpoint) => LayerHeadline::Publishes,
        None => LayerHeadline::Running,
    };
    let name = short_name(pod);
    PodStartup {
        done: steps.iter().position(|(other, _)| Some(*other) == step).unwrap_or(steps.len()),
        steps,
        is_stuck: step.is_some()
            && (is_unschedulable
                || tile.state >= ElementState::Broken
                || cluster.nodes().any(is_halted)),
        node: bound.or(chosen),
        scores,
        summary: message.fill(cx.lang, &[("name", name.as_str()), ("node", &pod.spec.node_name)]),
        name,
    }
}

/// Whether the runtime is pulling an image of the pod. It does not if the node already has the image.
fn is_pulling(cx: &ViewContext<'_>, pod: &Pod) -> bool {
    let runtime = cx.run.sim().world().runtime(&pod.spec.node_name);
    let mut pods = runtime.into_iter().flat_map(|runtime| runtime.aboard(cx.run.now()));
    pods.any(|(other, activity)| {
        other.metadata.uid == pod.metadata.uid && matches!(activity, PodActivity::Fetches(_))
    })
}

/// The current startup step of a pod, or `None` once it is ready.
fn current_step(cx: &ViewContext<'_>, pod: &Pod) -> Option<Step> {
    if pod.spec.node_name.is_empty() {
        return Some(Step::Bound);
    }
    if pod.is_ready() {
        return None;
    }
    if pod.status.phase != PodPhase::Pending {
        return Some(Step::Ready);
    }
    let runtime = cx.run.sim().world().runtime(&pod.spec.node_name);
    let pods = runtime.into_iter().flat_map(|runtime| runtime.aboard(cx.run.now()));
    let state = pods.filter(|(other, _)| other.metadata.key() == pod.metadata.key()).last();
    let reasons =
        pod.status.container_statuses.iter().filter_map(|status| status.state.waiting.as_ref());
    let has_image =
        reasons.into_iter().any(|waiting| waiting.reason.starts_with("CreateContainer"))
            || runtime.is_some_and(|runtime| !runtime.container_runs(pod).is_empty());
    Some(match state.map(|(_, state)| state) {
        None => Step::Kubelet,
        Some(PodActivity::Rests) if has_image => Step::Started,
        Some(PodActivity::Fetches(_) | PodActivity::Rests) => Step::Pulled,
        Some(
            PodActivity::Starts(_)
            | PodActivity::Works(_)
            | PodActivity::Lags
            | PodActivity::Hangs
            | PodActivity::Ends,
        ) => Step::Ready,
    })
}

/// The node that the scheduler chose, and each node's score.
type NodeChoice = (Option<Str>, Vec<(Str, Option<i64>)>);

fn scheduling_decision(cx: &ViewContext<'_>, pod: &Pod) -> Option<NodeChoice> {
    let key = pod.metadata.key();
    let is_decision = |fact: &Fact| {
        matches!(&fact.what, FactKind::Noted(Note::Decision(decision)) if decision.pod == key)
            && pod.metadata.creation_timestamp.is_none_or(|created| created.0 <= fact.at)
    };
    let Target::Fact(id) = find_newest_fact(cx, is_decision)? else { return None };
    let FactKind::Noted(Note::Decision(decision)) = &cx.seen.facts.get(id)?.what else {
        return None;
    };
    let scored = decision.scored.iter().map(|score| (score.node.clone(), Some(score.total)));
    let filtered = decision.filtered.iter().map(|(node, ..)| (node.clone(), None));
    Some((decision.node.clone(), scored.chain(filtered).take(2 * super::MACHINES_MAX).collect()))
}

//! Collects the pods that actually run on a machine, and the pending ones.

use crate::api::{
    Condition, Event, Kind, ObjectKey, Pod, PodPhase, Resource as _, Str, Time,
    well_known_constants,
};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    MachineFault, PendingPodView, PendingReason, PodDisplayState, PodView, UnhealthyPod,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{OrderedMap, OrderedSet, Span, StableSort as _};
use crate::narration::explanation::{
    FindingLevel, OVERLOAD_LATENCY, diagnose_object, is_unknown_to_kubelet,
};
use crate::narration::fact_sentence::workload_of;
use crate::observe::{PodHealth, PodState, RequestTotals, is_system_pod};
use crate::runtime::PodActivity;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

use super::node_states::pod_state_for_fault;

/// The version label of each ReplicaSet in a rollout, and whether it is the newest.
pub(super) type VersionLabels = OrderedMap<ObjectKey, (String, bool)>;

/// A pod that has not started within this time may be stuck.
const STUCK_TIMEOUT: Span = Span::secs(10);
/// The Event reasons that explain why a pod is stuck.
const STUCK_REASONS: [&str; 3] = ["FailedAttachVolume", "FailedCreatePodSandBox", "FailedMount"];

/// The maximum number of pending pods to list. The rest are only counted.
const WAITING_MAX: usize = 200;

/// Completed pods are drawn only in clusters that are small enough to show the names of pods.
const NODES_WITH_COMPLETED_MAX: usize = 6;
/// The maximum number of completed pods on a node, so that a CronJob does not fill it.
const COMPLETED_MAX: usize = 2;
/// Completed pods are drawn on a node only until it shows this many pods in total, so that they never
/// displace a running pod.
const PODS_WITH_COMPLETED_MAX: usize = 6;

/// The actual state of a node's pods, regardless of what has been reported.
pub(super) fn pods_on_node(
    cx: &ViewContext<'_>,
    node: &Str,
    fault: Option<MachineFault>,
    versions: &VersionLabels,
) -> Vec<PodView> {
    let running = cx.run.sim().world().aboard(node, cx.run.now());
    let mut running_uids = OrderedSet::new();
    let mut pods = Vec::new();
    for (pod, activity) in &running {
        running_uids.insert(pod.metadata.uid);
        // Prefer the API server's copy, which is newer than the node's.
        let key = pod.metadata.key();
        let object = cx.seen.model.get(Kind::Pod, &key).and_then(Pod::of);
        let object = object.filter(|object| object.metadata.uid == pod.metadata.uid);
        let object = object.map_or(&**pod, |object| &**object);
        let display = pod_state_for_fault(fault).or_else(|| display_state(object, *activity));
        pods.extend(display.map(|display| (object, display)));
    }
    let not_started =
        cx.seen.model.pods_on(node).filter(|pod| !running_uids.contains(&pod.metadata.uid));
    let is_active = |pod: &&Pod| !pod.is_terminal();
    for object in not_started.filter(is_active) {
        let display =
            pod_state_for_fault(fault).or_else(|| display_state(object, PodActivity::Rests));
        pods.extend(display.map(|display| (object, display)));
    }
    pods.retain(|(pod, _)| pod.metadata.namespace != well_known_constants::NS_KUBE_SYSTEM);
    if fault.is_none() && cx.run.plan().cluster.nodes.len() <= NODES_WITH_COMPLETED_MAX {
        let room = PODS_WITH_COMPLETED_MAX.saturating_sub(pods.len()).min(COMPLETED_MAX);
        let mut completed: Vec<&Pod> =
            cx.seen.model.pods_on(node).filter(|pod| is_completed(pod)).collect();
        completed
            .retain(|pod| pods.iter().all(|(other, _)| other.metadata.uid != pod.metadata.uid));
        completed.stable_sort_by_key(|pod| pod.metadata.creation_timestamp);
        pods.extend(completed.into_iter().rev().take(room).map(|pod| (pod, PodDisplayState::Ends)));
    }
    // Sort the newest pod last, so existing pods keep their positions.
    pods.stable_sort_by_key(|(pod, _)| {
        (pod.metadata.creation_timestamp, pod.metadata.name.clone())
    });
    let to_tile = |(object, display): (&Pod, PodDisplayState)| {
        let mut tile = build_pod_view(cx, object, display, versions);
        tile.lags = running.iter().any(|(pod, activity)| {
            *activity == PodActivity::Lags && pod.metadata.uid == object.metadata.uid
        });
        if let Some(reason) =
            (display == PodDisplayState::Starts(0)).then(|| stuck_reason(cx, object)).flatten()
        {
            (tile.look, tile.word) = (PodDisplayState::Broken, reason);
        }
        if display == PodDisplayState::Works && !object.is_ready() && has_failing_probe(cx, object)
        {
            tile.look = PodDisplayState::Broken;
        }
        tile
    };
    pods.into_iter().map(to_tile).collect()
}

fn is_completed(pod: &Pod) -> bool {
    pod.status.phase == PodPhase::Succeeded
        && !is_system_pod(pod)
        && PodState::of(pod).word == "Completed"
}

/// Whether the pod is not ready because of a failing probe, even though its application works.
fn has_failing_probe(cx: &ViewContext<'_>, pod: &Pod) -> bool {
    let finding = diagnose_object(cx.run, (Kind::Pod, &pod.metadata.key()), cx.lang);
    let reason = finding.as_ref().and_then(|finding| finding.reasons.first());
    reason.is_some_and(|reason| {
        reason.level == FindingLevel::Problem && reason.field.ends_with("Probe")
    })
}

/// The reason why a pod does not start, which its status does not show.
fn stuck_reason(cx: &ViewContext<'_>, object: &Pod) -> Option<String> {
    if is_unknown_to_kubelet(cx.run, object) {
        return Some(PictureLabel::NotRun.text(cx.lang).to_owned());
    }
    let is_new = |created: Time| cx.run.now().since(created.0) < STUCK_TIMEOUT;
    if object.status.phase != PodPhase::Pending
        || object.metadata.creation_timestamp.is_none_or(is_new)
    {
        return None;
    }
    let events =
        cx.seen.model.in_namespace(Kind::Event, &object.metadata.namespace).filter_map(Event::of);
    let related = events.filter(|event| event.involved_object.uid == object.metadata.uid);
    let last = related.max_by_key(|event| event.metadata.resource_version)?;
    STUCK_REASONS.contains(&last.reason.as_str()).then(|| last.reason.to_string())
}

/// Returns the state to display for a pod, or `None` if the pod has finished.
fn display_state(object: &Pod, activity: PodActivity) -> Option<PodDisplayState> {
    let state = PodState::of(object);
    Some(match activity {
        PodActivity::Fetches(progress) => PodDisplayState::Starts(progress / 2),
        PodActivity::Starts(progress) => PodDisplayState::Starts(500 + progress / 2),
        // One container is running and another is failing.
        PodActivity::Works(_)
            if state.health == PodHealth::Bad && object.spec.containers.len() > 1 =>
        {
            PodDisplayState::Broken
        }
        // Show the pod as starting while an init container runs, because the application has not started yet.
        PodActivity::Works(_) if state.word == "PodInitializing" => PodDisplayState::Starts(500),
        PodActivity::Works(wait) if wait > OVERLOAD_LATENCY => PodDisplayState::Full,
        PodActivity::Works(_) => PodDisplayState::Works,
        PodActivity::Lags => PodDisplayState::Full,
        PodActivity::Hangs => PodDisplayState::Broken,
        PodActivity::Ends => PodDisplayState::Ends,
        PodActivity::Rests if state.ended => return None,
        PodActivity::Rests if state.health == PodHealth::Bad => PodDisplayState::Broken,
        PodActivity::Rests if object.metadata.is_terminating() => PodDisplayState::Ends,
        PodActivity::Rests => PodDisplayState::Starts(0),
    })
}

fn build_pod_view(
    cx: &ViewContext<'_>,
    object: &Pod,
    display: PodDisplayState,
    versions: &VersionLabels,
) -> PodView {
    let owner = object.metadata.controller();
    let set = owner.map(|set| ObjectKey::new(object.metadata.namespace.clone(), set.name.clone()));
    let version = set.and_then(|set| versions.get(&set));
    PodView {
        target: Target::Object(Kind::Pod, object.metadata.key()),
        name: display_name(cx, object),
        version: version.map(|(version, _)| version.clone()),
        new: version.is_some_and(|(_, new)| *new),
        look: display,
        word: PodState::of(object).word.into_owned(),
        cpu: if is_completed(object) { 0 } else { RequestTotals::of(object).cpu },
        lags: false,
        // A StatefulSet waits until the old pod is confirmed deleted, and a DaemonSet pod is tied to its
        // node.
        replaced: owner.is_some_and(|owner| {
            matches!(owner.kind, Kind::ReplicaSet | Kind::ReplicationController | Kind::Job)
        }),
    }
}

/// The first failing pod, if it is not drawn because it is a system pod or the cluster is large.
pub(super) fn first_hidden_failing_pod(
    cx: &ViewContext<'_>,
    is_large: bool,
) -> Option<UnhealthyPod> {
    let model = &cx.seen.model;
    let (count, key) = model.backlog().failing()?;
    let object = model.get(Kind::Pod, key).and_then(Pod::of)?;
    (is_large || is_system_pod(object)).then(|| UnhealthyPod {
        target: Target::Object(Kind::Pod, key.clone()),
        name: display_name(cx, object),
        word: PodState::of(object).word.into_owned(),
        among: is_large.then_some(count),
    })
}

/// The name of the pod's workload, or the pod's name for StatefulSet and standalone pods.
pub(super) fn display_name(cx: &ViewContext<'_>, object: &Pod) -> String {
    let key = object.metadata.key();
    let owner = object.metadata.controller().filter(|owner| owner.kind != Kind::StatefulSet);
    match owner {
        Some(owner) => {
            let owner = format!("{}/{}", owner.kind.name(), owner.name);
            workload_of(Kind::Pod, &key, Some(&owner), cx.seen)
        }
        None => crate::dashboard::views::shared_helpers::display_key(&key),
    }
}

/// The number of unscheduled pods, and the first `WAITING_MAX` of them.
pub(super) fn unscheduled_pods(cx: &ViewContext<'_>) -> (usize, Vec<PendingPodView>) {
    let model = &cx.seen.model;
    let groups =
        model.tally().on("").iter().filter(|group| group.state.health == PodHealth::Waiting);
    let count = groups.map(|group| group.pods).sum();
    let pods = model.backlog().waiting().take(WAITING_MAX);
    let pods = pods.filter_map(|key| model.get(Kind::Pod, key).and_then(Pod::of));
    let waiting = |object: &Pod| PendingPodView {
        target: Target::Object(Kind::Pod, object.metadata.key()),
        name: display_name(cx, object),
        lack: pending_reason(object.status.conditions.get(&well_known_constants::POD_SCHEDULED)),
        cpu: RequestTotals::of(object).cpu,
    };
    (count, pods.map(|object| waiting(object)).collect())
}

/// Derives why a pod is pending from its `PodScheduled` condition.
fn pending_reason(condition: Option<&Condition>) -> PendingReason {
    match condition {
        None => PendingReason::Look,
        Some(condition) if condition.message.contains("Insufficient cpu") => PendingReason::Cpu,
        Some(condition) if condition.message.contains("Insufficient memory") => {
            PendingReason::Memory
        }
        Some(_) => PendingReason::Match,
    }
}

//! Collects the running timeouts: tolerations, grace periods, back-offs and detach timeouts.
//!
//! Simplified: each countdown is computed from the API objects in the same way as in the responsible
//! component. If that component restarts, its timer starts over and the countdown stays at zero for longer.

use crate::api::pod::ContainerStatus;
use crate::api::well_known_constants::TAINT_OUT_OF_SERVICE;
use crate::api::{
    Kind, Node as NodeObject, Object, ObjectKey, PersistentVolume, Pod, Resource as _,
    VolumeAttachment, well_known_constants,
};
use crate::controllers::attach_detach::{MAX_WAIT_FOR_UNMOUNT, needs_volumes};
use crate::controllers::taint_eviction::{TolerationTime, no_execute_taints, toleration_time};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, Countdown, NodeView, PodDisplayState, ReportedStatus, TimeoutKind,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{SimTime, Span};
use crate::observe::{ObjectChange, is_system_pod};

use super::layers::{changes_newest_first, target_pod};

/// In a large cluster, only this many unreachable nodes are checked.
const MAX_UNREACHABLE_NODES: usize = 3;

pub(super) fn collect_countdowns(cx: &ViewContext<'_>, cluster: &ClusterPicture) -> Vec<Countdown> {
    let is_crowded = cluster.is_crowded();
    let nodes =
        cluster.nodes().filter(|node| !is_crowded || node.belief == ReportedStatus::Unknown);
    let mut result = Vec::new();
    for node in nodes.take(if is_crowded { MAX_UNREACHABLE_NODES } else { usize::MAX }) {
        let Some(Object::Node(object)) =
            cx.seen.model.get(Kind::Node, &ObjectKey::new("", node.name.clone()))
        else {
            continue;
        };
        let waits = [
            (TimeoutKind::Toleration, next_eviction_window(cx, object)),
            (TimeoutKind::Detach, (!is_crowded).then(|| next_forced_detach(cx, object)).flatten()),
        ];
        for (timeout, wait) in waits {
            result.extend(
                wait.map(|wait| build_countdown(cx, timeout, (&node.target, &node.name), wait)),
            );
        }
        result.extend(pod_countdowns(cx, node));
    }
    result
}

/// A timeout's deadline and total duration.
type TimeoutWindow = (SimTime, Span);

fn build_countdown(
    cx: &ViewContext<'_>,
    timeout: TimeoutKind,
    (at, name): (&Target, &str),
    (due, total): TimeoutWindow,
) -> Countdown {
    let remaining = due.max(cx.run.now()).since(cx.run.now());
    Countdown { timeout, target: at.clone(), name: name.to_owned(), remaining, total }
}

/// Returns the countdown to the next pod eviction from a node that has `NoExecute` taints.
fn next_eviction_window(cx: &ViewContext<'_>, node: &NodeObject) -> Option<TimeoutWindow> {
    let taints = no_execute_taints(&node.spec.taints);
    let first = taints.first()?;
    let has_taint = |object: &Option<Object>| matches!(object, Some(Object::Node(node)) if node.spec.taints.contains(first));
    let added = |(_, change): &(SimTime, &ObjectChange)| {
        change.key.name == node.metadata.name && has_taint(&change.new) && !has_taint(&change.old)
    };
    // `kubectl taint` does not set `timeAdded`.
    let since = taints.iter().filter_map(|taint| taint.time_added).min().map(|time| time.0);
    let since = since.or_else(|| Some(changes_newest_first(cx).find(added)?.0))?;
    let pods = cx.seen.model.pods_on(&node.metadata.name);
    let pods = pods
        .filter(|pod| !is_system_pod(pod) && !pod.metadata.is_terminating() && !pod.is_terminal());
    let wait = |pod: &Pod| {
        let TolerationTime::For(span) = toleration_time(&taints, &pod.spec.tolerations) else {
            return None;
        };
        let created = pod.metadata.creation_timestamp.map_or(since, |time| time.0);
        Some((since.max(created) + span, span))
    };
    pods.filter_map(wait).min()
}

/// The next forced volume detach from an unresponsive node.
fn next_forced_detach(cx: &ViewContext<'_>, node: &NodeObject) -> Option<TimeoutWindow> {
    let (model, name) = (&cx.seen.model, &node.metadata.name);
    if node.status.conditions.is_true(&well_known_constants::READY)
        || node.spec.taints.iter().any(|taint| taint.key == TAINT_OUT_OF_SERVICE)
    {
        return None;
    }
    let wait = |attachment: &VolumeAttachment| {
        let volume = ObjectKey::new("", attachment.spec.source.persistent_volume_name.clone());
        let claim = PersistentVolume::of(model.get(Kind::PersistentVolume, &volume)?)?.claim()?;
        let needs = |pod: &Pod| {
            pod.spec.node_name == *name
                && pod.metadata.namespace == claim.namespace
                && needs_volumes(pod)
                && pod.claim_names().any(|claim_name| claim_name == claim.name)
        };
        if model.pods_on(name).any(needs) {
            return None;
        }
        let needed = |(_, change): &(SimTime, &ObjectChange)| matches!(&change.old, Some(Object::Pod(pod)) if needs(pod));
        let (since, _) = changes_newest_first(cx).find(needed)?;
        Some((since + MAX_WAIT_FOR_UNMOUNT, MAX_WAIT_FOR_UNMOUNT))
    };
    let is_on_node = |attachment: &&VolumeAttachment| {
        attachment.spec.node_name == *name && !attachment.metadata.is_terminating()
    };
    model.of::<VolumeAttachment>().filter(is_on_node).filter_map(wait).min()
}

/// Returns the countdowns for pod grace periods and restart back-offs. The node must be Ready, because its
/// kubelet enforces them.
fn pod_countdowns(cx: &ViewContext<'_>, node: &NodeView) -> Vec<Countdown> {
    let pods = node
        .pods
        .iter()
        .filter(|pod| node.belief == ReportedStatus::Ready && pod.look != PodDisplayState::Gone);
    let waiting = pods.filter_map(|view| {
        let pod = target_pod(cx, &view.target)?;
        let (timeout, wait) = match pod.metadata.deletion_timestamp {
            Some(due) => {
                let secs = u64::try_from(pod.metadata.deletion_grace_period_seconds?).ok()?;
                (TimeoutKind::GracePeriod, (due.0, Span::secs(1).saturating_mul(secs)))
            }
            None => {
                let statuses =
                    pod.status.init_container_statuses.iter().chain(&pod.status.container_statuses);
                (TimeoutKind::BackOff, statuses.filter_map(parse_back_off).min()?)
            }
        };
        (wait.0 > cx.run.now())
            .then(|| build_countdown(cx, timeout, (&view.target, &view.name), wait))
    });
    waiting.collect()
}

/// Parses the delay from the kubelet's message: `back-off 1m20s restarting failed container…`.
fn parse_back_off(status: &ContainerStatus) -> Option<TimeoutWindow> {
    let message = status.state.waiting.as_ref()?.message.strip_prefix("back-off ")?;
    let delay = message.split_once("s ")?.0;
    let (minutes, secs) = delay.split_once('m').unwrap_or(("0", delay));
    let secs = u64::from(minutes.parse::<u16>().ok()?) * 60 + u64::from(secs.parse::<u16>().ok()?);
    let ended = status.last_state.terminated.as_ref()?.finished_at.0;
    Some((ended + Span::secs(secs), Span::secs(secs)))
}

//! Scale-down actuation: taints a node, evicts its pods and waits for them, then deletes its
//! machine.
//!
//! Simplified: DaemonSet pods stop with the machine. Upstream evicts them without waiting.
//!
//! Source: kubernetes/autoscaler:cluster-autoscaler/core/scaledown/actuation/{actuator,drain,
//! delete_in_batch}.go.

use std::sync::Arc;

use crate::api::{Kind, Node, ObjectKey, ObjectReference, Pod, Str, Taint, Uid};
use crate::client::EventDetails;
use crate::kernel::{SimTime, Span, TimerToken};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, DeleteOptions, Patch, Status, StatusReason};
use crate::wire::autoscaler_messages::AutoscalerIn;
use crate::wire::cloud_provider_messages::CloudIn;

use super::drainability::obstacle_name;
use super::{Autoscaler, AutoscalerCallTag, TO_BE_DELETED};

/// The delay between eviction attempts.
/// Source: `DefaultEvictionRetryTime`.
const EVICTION_RETRY_DELAY: Span = Span::secs(10);
/// The interval between checks that the pods are deleted.
/// Source: `waitPodsToDisappear`.
const POLL_INTERVAL: Span = Span::secs(5);
/// The extra time allowed beyond a pod's grace period.
/// Source: `DefaultPodEvictionHeadroom`.
const EVICTION_HEADROOM: Span = Span::secs(30);
/// The maximum grace period, in seconds.
/// Source: config/flags/flags.go `max-graceful-termination-sec`.
const MAX_GRACE_PERIOD: i64 = 600;

#[derive(Clone, Debug)]
pub(super) struct NodeDeletion {
    pub(super) group: usize,
    node: Arc<Node>,
    /// Whether the node must be drained first.
    pub(super) drains: bool,
    /// The pods being evicted. `None` until the delay after tainting has passed.
    evictions: Option<Vec<PendingEviction>>,
    next_check: SimTime,
    deadline: SimTime,
}

#[derive(Clone, Debug)]
struct PendingEviction {
    key: ObjectKey,
    uid: Uid,
    grace: i64,
    /// When to send the eviction. `None` while it is in flight or after it is accepted.
    retry_at: Option<SimTime>,
}

impl NodeDeletion {
    pub(super) fn new(
        (group, node): (usize, &Arc<Node>),
        drains: bool,
        now: SimTime,
    ) -> NodeDeletion {
        NodeDeletion {
            group,
            node: Arc::clone(node),
            drains,
            evictions: None,
            next_check: now,
            deadline: now,
        }
    }

    fn name(&self) -> &Str {
        &self.node.metadata.name
    }
}

impl Autoscaler {
    /// Taints the node so that no new pods are scheduled, and starts the deletion delay.
    pub(super) fn begin_removal(&mut self, cx: &mut Cx<'_>, mut removal: NodeDeletion) {
        let now = cx.now();
        let name = removal.name().clone();
        let taint = deletion_taint(now);
        let patch = Box::new(Patch::Taints { add: vec![taint], remove: Vec::new() });
        let key = ObjectKey::new("", name.clone());
        self.client.call(
            cx,
            AutoscalerCallTag::Other,
            ApiCall::Patch { kind: Kind::Node, key, patch },
        );
        let (reason, text) = if removal.drains {
            ("ScaleDown", format!("Scale-down: removing node {name}"))
        } else {
            ("ScaleDownEmpty", format!("Scale-down: removing empty node {name:?}"))
        };
        self.record_status_event(cx, EventDetails::normal(reason, text));
        let reference = ObjectReference::to(Kind::Node, &removal.node.metadata);
        let text = "marked the node as toBeDeleted/unschedulable";
        self.record_event(cx, &reference, EventDetails::normal("ScaleDown", text));
        removal.next_check = now + self.config.node_delete_delay_after_taint;
        self.removals.push(removal);
        self.arm_removal_timer(cx);
    }

    fn arm_removal_timer(&mut self, cx: &mut Cx<'_>) {
        let due = self.removals.iter().map(|removal| removal.next_check).min();
        self.removal_timer.set_if(cx, due, |ticket| AutoscalerIn::Removal(ticket).into());
    }

    /// Advances the removals that are due.
    pub(super) fn on_removal_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        if !self.removal_timer.rings(ticket) {
            return;
        }
        let now = cx.now();
        for mut removal in std::mem::take(&mut self.removals) {
            if removal.next_check > now || !self.advance_removal(cx, &mut removal) {
                self.removals.push(removal);
            }
        }
        self.arm_removal_timer(cx);
    }

    /// Runs one step of a removal. Returns whether it has finished.
    fn advance_removal(&mut self, cx: &mut Cx<'_>, removal: &mut NodeDeletion) -> bool {
        let now = cx.now();
        removal.next_check = now + POLL_INTERVAL;
        let mut evictions = match removal.evictions.take() {
            Some(evictions) => evictions,
            None => match self.pods_to_move((removal.name(), &self.snapshot.cluster), now) {
                Ok(pods) if removal.drains || pods.is_empty() => {
                    self.plan_evictions(cx, removal, &pods)
                }
                Ok(_) => return self.abort_removal(cx, removal, "new pods scheduled"),
                Err((pod, reason)) => {
                    let text = format!("{}: {}", pod.metadata.key(), obstacle_name(reason));
                    return self.abort_removal(cx, removal, &text);
                }
            },
        };
        evictions.retain(|eviction| {
            let found = self.snapshot.pods.get(&eviction.key);
            found.is_some_and(|pod| pod.metadata.uid == eviction.uid)
        });
        if evictions.is_empty() {
            self.delete_machine(cx, removal);
            return true;
        }
        if now > removal.deadline {
            return self.abort_removal(cx, removal, "pods remaining after timeout");
        }
        for pod in
            evictions.iter_mut().filter(|eviction| eviction.retry_at.is_some_and(|at| at <= now))
        {
            pod.retry_at = None;
            let grace_period_seconds = Some(pod.grace);
            let options = DeleteOptions { grace_period_seconds, ..DeleteOptions::default() };
            let call = ApiCall::Evict { pod: pod.key.clone(), options };
            self.client.call(cx, AutoscalerCallTag::Evict(removal.name().clone(), pod.uid), call);
        }
        removal.evictions = Some(evictions);
        false
    }

    fn plan_evictions(
        &mut self,
        cx: &mut Cx<'_>,
        removal: &mut NodeDeletion,
        pods: &[Arc<Pod>],
    ) -> Vec<PendingEviction> {
        let now = cx.now();
        let mut longest = Span::ZERO;
        let mut evictions = Vec::new();
        for pod in pods {
            let reference = ObjectReference::to(Kind::Pod, &pod.metadata);
            self.record_event(
                cx,
                &reference,
                EventDetails::normal("ScaleDown", "deleting pod for node scale down"),
            );
            let grace = pod.spec.termination_grace_period_seconds.min(MAX_GRACE_PERIOD);
            longest = longest.max(Span::secs(u64::try_from(grace).unwrap_or(0)));
            let (key, uid) = (pod.metadata.key(), pod.metadata.uid);
            evictions.push(PendingEviction { key, uid, grace, retry_at: Some(now) });
        }
        removal.deadline = now + self.config.max_pod_eviction_time + longest + EVICTION_HEADROOM;
        evictions
    }

    /// Schedules a retry if an eviction failed, for example because of a disruption budget.
    pub(super) fn handle_eviction_result(
        &mut self,
        now: SimTime,
        (node, uid): (&Str, Uid),
        result: &Result<ApiOk, Status>,
    ) {
        let is_blocked =
            result.as_ref().is_err_and(|status| status.reason != StatusReason::NotFound);
        let removal = self.removals.iter_mut().find(|removal| removal.name() == node);
        let pods = removal.and_then(|removal| removal.evictions.as_mut());
        if let Some(pod) =
            pods.into_iter().flatten().find(|eviction| eviction.uid == uid && is_blocked)
        {
            pod.retry_at = Some(now + EVICTION_RETRY_DELAY);
        }
    }

    fn delete_machine(&mut self, cx: &mut Cx<'_>, removal: &NodeDeletion) {
        let machine = removal.name().clone();
        let group = u32::try_from(removal.group).unwrap_or(u32::MAX);
        cx.stream(self.cloud, CloudIn::Delete { group, machine });
        let reference = ObjectReference::to(Kind::Node, &removal.node.metadata);
        self.record_event(
            cx,
            &reference,
            EventDetails::normal("ScaleDown", "nodes removed by cluster autoscaler"),
        );
    }

    /// Removes the taint and records the failure. Returns true, because the removal has finished.
    fn abort_removal(&mut self, cx: &mut Cx<'_>, removal: &NodeDeletion, reason: &str) -> bool {
        let now = cx.now();
        self.last_failure = Some(now);
        let action = if removal.drains { "drain and delete node" } else { "delete empty node" };
        let reference = ObjectReference::to(Kind::Node, &removal.node.metadata);
        let text = format!("failed to {action}: {reason}");
        self.record_event(cx, &reference, EventDetails::warning("ScaleDownFailed", text));
        let patch = Box::new(Patch::Taints { add: Vec::new(), remove: vec![deletion_taint(now)] });
        let key = ObjectKey::new("", removal.name().clone());
        self.client.call(
            cx,
            AutoscalerCallTag::Other,
            ApiCall::Patch { kind: Kind::Node, key, patch },
        );
        true
    }
}

/// Source: utils/taints/taints.go `MarkToBeDeleted`. The value is a Unix timestamp.
pub(super) fn deletion_taint(now: SimTime) -> Taint {
    let since = crate::api::meta::EPOCH_UNIX_SECS + now.as_secs();
    Taint { key: TO_BE_DELETED, value: since.to_string().into(), ..Taint::default() }
}

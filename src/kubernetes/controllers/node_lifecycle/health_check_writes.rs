//! Applies the result of a node health check: updates the node's status and taints, and marks its pods as not
//! ready.

use std::sync::Arc;

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::READY;
use crate::api::{Kind, Node, ObjectReference, Pod, Resource, Str, Time, Uid};
use crate::controller_trait::{ControllerView, PendingEvent, ReconcilePlan};
use crate::wire::api::{ApiCall, ObjectPart, Patch};

use super::condition_taints::{self, NoExecuteAction, TaintChange};
use super::zone_eviction_rates::{NodeZone, TokenResult};
use super::{
    MonitoredNode, NODE_NOT_READY, NodeLifecycleController, NodeLifecyclePhase, REGISTERED_NODE,
    REMOVING_NODE, get_node, heartbeat_monitor,
};

/// The status of a node's Ready condition before and after a sync.
#[derive(Clone, Copy)]
pub(super) struct ReadyChange {
    pub(super) before: ConditionStatus,
    pub(super) after: ConditionStatus,
}

impl ReadyChange {
    fn unchanged(status: ConditionStatus) -> ReadyChange {
        ReadyChange { before: status, after: status }
    }

    fn is_lost(self) -> bool {
        self.before == ConditionStatus::True && self.after != ConditionStatus::True
    }
}

impl NodeLifecycleController {
    /// Applies the result of the node's last health check.
    pub(super) fn sync_node(
        &mut self,
        view: &ControllerView<'_>,
        name: &Str,
    ) -> ReconcilePlan<NodeLifecyclePhase> {
        let mut events = Vec::new();
        if let Some(uid) = self.deleted_nodes.remove(name) {
            let message = format!("Node {name} event: Removing Node {name} from Controller");
            events.push(PendingEvent::normal(node_reference(name, uid), REMOVING_NODE, message));
        }
        let (Some(node), Some(state)) = (get_node(view, name), self.nodes.get_mut(name)) else {
            return ReconcilePlan::done().with_events(events);
        };
        if !state.registered {
            events.extend(state.register(node));
        }

        let ready = node.status.conditions.status(&READY).unwrap_or(ConditionStatus::Unknown);
        if state.health.is_silent(&view.config.node_lifecycle, view.now)
            && let Some(conditions) = heartbeat_monitor::unknown_conditions(node, view.now)
        {
            let mut updated = Node::clone(node);
            updated.status.conditions = conditions;
            let write = ApiCall::Update {
                object: Arc::new(updated).into_object(),
                part: ObjectPart::Status,
            };
            // The write fails if the kubelet has posted a status meanwhile. So `resume` updates the
            // taints and the pods only after it has succeeded.
            return ReconcilePlan::then(vec![write], NodeLifecyclePhase::Write(ready))
                .with_events(events);
        }

        self.update_taints_and_pods(view, name, ReadyChange::unchanged(ready), events)
    }

    /// Updates the node's NoExecute taints and the readiness of its pods to match its Ready condition.
    pub(super) fn update_taints_and_pods(
        &mut self,
        view: &ControllerView<'_>,
        name: &Str,
        ready: ReadyChange,
        mut events: Vec<PendingEvent>,
    ) -> ReconcilePlan<NodeLifecyclePhase> {
        let (Some(node), Some(state)) = (get_node(view, name), self.nodes.get_mut(name)) else {
            return ReconcilePlan::done().with_events(events);
        };

        let change = state.take_taint_change(node, ready.after, view.now);
        let calls = condition_taints::taint_patch_calls(node, change);

        if ready.is_lost() {
            let message = format!("Node {name} status is now: {NODE_NOT_READY}");
            let involved = node_reference(name, node.metadata.uid);
            events.push(PendingEvent::normal(involved, NODE_NOT_READY, message));
        } else if !state.retry_pod_updates {
            return ReconcilePlan::last(calls).with_events(events);
        }

        state.retry_pod_updates = false;
        let pods = if ready.after == ConditionStatus::True {
            // The node recovered before the retry, so its kubelet reports on the pods again.
            Vec::new()
        } else {
            // A dead kubelet cannot report its pods as not ready, and Services would keep using them.
            view.caches.pods_on(name).cloned().collect()
        };
        mark_pods_not_ready(view, calls, pods).with_events(events)
    }

    /// Adds the NoExecute taint to the zone's next queued node if the rate limit allows.
    pub(super) fn taint_next_node(
        &mut self,
        view: &ControllerView<'_>,
        zone: &NodeZone,
    ) -> ReconcilePlan<NodeLifecyclePhase> {
        let Some(waiting) = self.zones.queue(zone) else { return ReconcilePlan::done() };
        while let Some(name) = waiting.head().cloned() {
            match waiting.take(view.now.0) {
                TokenResult::Never => return ReconcilePlan::done(),
                TokenResult::In(wait) => return ReconcilePlan::done_until(wait),
                TokenResult::Taken => waiting.done(),
            }
            let node = get_node(view, &name);
            if let Some(node) = node
                && let Some(change) = condition_taints::eviction_taint_change(node, view.now)
            {
                return ReconcilePlan::then(
                    condition_taints::taint_patch_calls(node, change),
                    NodeLifecyclePhase::Taint(name),
                );
            }
        }
        ReconcilePlan::done()
    }
}

impl MonitoredNode {
    /// Marks the node as registered, and returns the Event to record.
    fn register(&mut self, node: &Node) -> Option<PendingEvent> {
        self.registered = true;
        // Nodes that were created before the simulation started are treated as already registered.
        if node.metadata.creation_timestamp.is_some_and(Time::is_past) {
            return None;
        }

        self.clear_taints = !condition_taints::remove_no_execute_taints(node).is_empty();
        let name = &node.metadata.name;
        let message = format!("Node {name} event: Registered Node {name} in Controller");
        let involved = node_reference(name, node.metadata.uid);
        Some(PendingEvent::normal(involved, REGISTERED_NODE, message))
    }

    /// Returns the change of the NoExecute taints that is not rate-limited, and resets `clear_taints`.
    fn take_taint_change(&mut self, node: &Node, ready: ConditionStatus, now: Time) -> TaintChange {
        if self.clear_taints {
            self.clear_taints = false;
            return condition_taints::remove_no_execute_taints(node);
        }
        if node.status.conditions.get(&READY).is_none() {
            return TaintChange::default();
        }

        match condition_taints::no_execute_action(node, ready, now) {
            NoExecuteAction::Now(change) => change,
            // A node's first NoExecute taint starts evictions, so it must wait for `taint_next_node`.
            NoExecuteAction::Wait | NoExecuteAction::Done => TaintChange::default(),
        }
    }
}

pub(super) fn node_reference(name: &Str, uid: Uid) -> ObjectReference {
    ObjectReference { kind: Kind::Node, namespace: Str::new(), name: name.clone(), uid }
}

/// Appends calls that mark `pods` as not ready.
pub(super) fn mark_pods_not_ready(
    view: &ControllerView<'_>,
    mut calls: Vec<ApiCall>,
    pods: Vec<Arc<Pod>>,
) -> ReconcilePlan<NodeLifecyclePhase> {
    let first = calls.len();
    let mut marked = Vec::new();
    for pod in pods {
        if let Some(condition) = heartbeat_monitor::pod_not_ready_condition(&pod, view.now) {
            let patch = Box::new(Patch::Conditions(vec![condition]));
            calls.push(ApiCall::Patch { kind: Kind::Pod, key: pod.key(), patch });
            marked.push(pod);
        }
    }
    ReconcilePlan::then(calls, NodeLifecyclePhase::Mark { pods: marked, first })
}

pub(super) fn pod_not_ready_event(pod: &Arc<Pod>) -> PendingEvent {
    let involved = ObjectReference::to(Kind::Pod, &pod.metadata);
    PendingEvent::warning(involved, NODE_NOT_READY, arcstr::literal!("Node is not ready"))
}

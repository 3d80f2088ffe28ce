//! Applies the result of a node health check: updates the node's status and taints, and marks its pods as not
//! ready.

use std::sync::Arc;

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::READY;
use crate::api::{Kind, Node, ObjectReference, Pod, Resource, Str, Time, Uid};
use crate::controller_trait::{ControllerView, PendingEvent, ReconcilePlan};
use crate::wire::api::{ApiCall, ObjectPart, Patch};

use super::condition_taints::{self, NoExecuteAction};
use super::zone_eviction_rates::{NodeZone, TokenResult};
use super::{
    NODE_NOT_READY, NodeLifecycleController, NodeLifecyclePhase, REGISTERED_NODE, REMOVING_NODE,
    get_node, heartbeat_monitor,
};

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
            return ReconcilePlan::done().saying(events);
        };
        if !state.registered {
            state.registered = true;
            // Nodes that were created before the simulation started are treated as already registered.
            if !node.metadata.creation_timestamp.is_some_and(Time::is_past) {
                state.clear_taints = !condition_taints::remove_no_execute_taints(node).is_empty();
                let message = format!("Node {name} event: Registered Node {name} in Controller");
                let involved = node_reference(name, node.metadata.uid);
                events.push(PendingEvent::normal(involved, REGISTERED_NODE, message));
            }
        }
        let before = node.status.conditions.status(&READY).unwrap_or(ConditionStatus::Unknown);
        if state.health.is_silent(&view.config.node_lifecycle, view.now)
            && let Some(conditions) = heartbeat_monitor::unknown_conditions(node, view.now)
        {
            let mut updated = Node::clone(node);
            updated.status.conditions = conditions;
            let write = ApiCall::Update {
                object: Arc::new(updated).into_object(),
                part: ObjectPart::Status,
            };
            return ReconcilePlan::then(vec![write], NodeLifecyclePhase::Write(before))
                .saying(events);
        }
        self.update_taints_and_pods(view, name, before, before, events)
    }

    /// Updates taints and pod readiness after the Ready condition changed from `before` to `ready`.
    pub(super) fn update_taints_and_pods(
        &mut self,
        view: &ControllerView<'_>,
        name: &Str,
        before: ConditionStatus,
        ready: ConditionStatus,
        mut events: Vec<PendingEvent>,
    ) -> ReconcilePlan<NodeLifecyclePhase> {
        let (Some(node), Some(state)) = (get_node(view, name), self.nodes.get_mut(name)) else {
            return ReconcilePlan::done().saying(events);
        };
        let change = if std::mem::take(&mut state.clear_taints) {
            condition_taints::remove_no_execute_taints(node)
        } else if let NoExecuteAction::Now(change) =
            condition_taints::no_execute_action(node, ready, view.now)
            && node.status.conditions.0.iter().any(|condition| condition.kind == READY)
        {
            change
        } else {
            condition_taints::TaintChange::default()
        };
        let calls = condition_taints::taint_patch_calls(node, change);
        let lost = before == ConditionStatus::True && ready != ConditionStatus::True;
        if lost {
            let message = format!("Node {name} status is now: {NODE_NOT_READY}");
            events.push(PendingEvent::normal(
                node_reference(name, node.metadata.uid),
                NODE_NOT_READY,
                message,
            ));
        }
        if !lost && !state.retry_pod_updates {
            return ReconcilePlan::last(calls).saying(events);
        }
        let pods = if ready == ConditionStatus::True {
            Vec::new()
        } else {
            view.caches.pods_on(name).cloned().collect()
        };
        state.retry_pod_updates = false;
        mark_pods_not_ready(view, calls, pods).saying(events)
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

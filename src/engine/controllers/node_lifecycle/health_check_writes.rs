//! The updates after a node health check: the node's status, its taints, and marking its pods not
//! ready.

use std::sync::Arc;

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::READY;
use crate::api::{Kind, Node, ObjectReference, Pod, Resource, Str, Time, Uid};
use crate::controllers::controller_trait::{PendingEvent, Plan, View};
use crate::wire::api::{ApiCall, Part, Patch};

use super::condition_taints::{self, NoExecute};
use super::zone_eviction_rates::{Token, Zone};
use super::{
    NODE_NOT_READY, NodeLifecycleController, Phase, REGISTERED_NODE, REMOVING_NODE,
    heartbeat_monitor, node,
};

impl NodeLifecycleController {
    /// Does what the last look at a node asked for.
    pub(super) fn check(&mut self, view: &View<'_>, name: &Str) -> Plan<Phase> {
        let mut events = Vec::new();
        if let Some(uid) = self.gone.remove(name) {
            let message = format!("Node {name} event: Removing Node {name} from Controller");
            events.push(PendingEvent::normal(reference(name, uid), REMOVING_NODE, message));
        }
        let (Some(node), Some(known)) = (node(view, name), self.nodes.get_mut(name)) else {
            return Plan::done().saying(events);
        };
        if !known.registered {
            known.registered = true;
            // Of nodes that were there before the run, some controller has known, too.
            if !node.metadata.creation_timestamp.is_some_and(Time::is_past) {
                known.clear = !condition_taints::cleared(node).is_empty();
                let message = format!("Node {name} event: Registered Node {name} in Controller");
                let about = reference(name, node.metadata.uid);
                events.push(PendingEvent::normal(about, REGISTERED_NODE, message));
            }
        }
        let before = node.status.conditions.status(&READY).unwrap_or(ConditionStatus::Unknown);
        if known.health.is_silent(&view.config.node_lifecycle, view.now)
            && let Some(conditions) = heartbeat_monitor::unknown_conditions(node, view.now)
        {
            let mut silent = Node::clone(node);
            silent.status.conditions = conditions;
            let write =
                ApiCall::Update { object: Arc::new(silent).into_object(), part: Part::Status };
            return Plan::then(vec![write], Phase::Write(before)).saying(events);
        }
        self.follow_up(view, name, (before, before), events)
    }

    /// Taints, and the marks on the pods, after a node's Ready condition went from `before` to
    /// `ready`.
    pub(super) fn follow_up(
        &mut self,
        view: &View<'_>,
        name: &Str,
        (before, ready): (ConditionStatus, ConditionStatus),
        mut events: Vec<PendingEvent>,
    ) -> Plan<Phase> {
        let (Some(node), Some(known)) = (node(view, name), self.nodes.get_mut(name)) else {
            return Plan::done().saying(events);
        };
        let change = if std::mem::take(&mut known.clear) {
            condition_taints::cleared(node)
        } else if let NoExecute::Now(change) = condition_taints::no_execute(node, ready, view.now)
            && node.status.conditions.0.iter().any(|condition| condition.kind == READY)
        {
            change
        } else {
            condition_taints::TaintChange::default()
        };
        let calls = condition_taints::call(node, change);
        let lost = before == ConditionStatus::True && ready != ConditionStatus::True;
        if lost {
            let message = format!("Node {name} status is now: {NODE_NOT_READY}");
            events.push(PendingEvent::normal(
                reference(name, node.metadata.uid),
                NODE_NOT_READY,
                message,
            ));
        }
        if !lost && !known.marks_missing {
            return Plan::last(calls).saying(events);
        }
        let pods = if ready == ConditionStatus::True {
            Vec::new()
        } else {
            view.caches.pods_on(name).cloned().collect()
        };
        known.marks_missing = false;
        mark(view, calls, pods).saying(events)
    }

    /// Lets the next node of a zone have its NoExecute taint, if there is a token.
    pub(super) fn take_turn(&mut self, view: &View<'_>, zone: &Zone) -> Plan<Phase> {
        let Some(waiting) = self.zones.queue(zone) else { return Plan::done() };
        while let Some(name) = waiting.head().cloned() {
            match waiting.take(view.now.0) {
                Token::Never => return Plan::done(),
                Token::In(wait) => return Plan::done_until(wait),
                Token::Taken => waiting.done(),
            }
            let node = node(view, &name);
            if let Some(node) = node
                && let Some(change) = condition_taints::turn(node, view.now)
            {
                return Plan::then(condition_taints::call(node, change), Phase::Taint(name));
            }
        }
        Plan::done()
    }
}

pub(super) fn reference(name: &Str, uid: Uid) -> ObjectReference {
    ObjectReference { kind: Kind::Node, namespace: Str::new(), name: name.clone(), uid }
}

/// Marks pods as not ready, besides other calls.
pub(super) fn mark(view: &View<'_>, mut calls: Vec<ApiCall>, pods: Vec<Arc<Pod>>) -> Plan<Phase> {
    let first = calls.len();
    let mut marked = Vec::new();
    for pod in pods {
        if let Some(condition) = heartbeat_monitor::not_ready(&pod, view.now) {
            let patch = Box::new(Patch::Conditions(vec![condition]));
            calls.push(ApiCall::Patch { kind: Kind::Pod, key: pod.key(), patch });
            marked.push(pod);
        }
    }
    Plan::then(calls, Phase::Mark { pods: marked, first })
}

pub(super) fn pod_not_ready(pod: &Arc<Pod>) -> PendingEvent {
    let about = ObjectReference::to(Kind::Pod, &pod.metadata);
    PendingEvent::warning(about, NODE_NOT_READY, arcstr::literal!("Node is not ready"))
}

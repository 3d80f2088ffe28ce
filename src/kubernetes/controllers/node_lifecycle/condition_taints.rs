//! Derives a node's taints from its conditions.
//!
//! NoSchedule taints are updated immediately. NoExecute taints evict pods, so adding one is rate limited;
//! swapping or removing them is immediate.
//!
//! Source: kubernetes/kubernetes:pkg/controller/nodelifecycle/node_lifecycle_controller.go
//! `doNoScheduleTaintingPass` `processTaintBaseEviction` `doNoExecuteTaintingPass`.

use crate::api::conditions::ConditionStatus;
use crate::api::well_known_constants::{
    DISK_PRESSURE, MEMORY_PRESSURE, PID_PRESSURE, READY, TAINT_DISK_PRESSURE,
    TAINT_MEMORY_PRESSURE, TAINT_NOT_READY, TAINT_PID_PRESSURE, TAINT_UNREACHABLE,
    TAINT_UNSCHEDULABLE,
};
use crate::api::{Kind, Node, Resource, Str, Taint, TaintEffect, Time};
use crate::wire::api::{ApiCall, Patch};

const NETWORK_UNAVAILABLE: Str = arcstr::literal!("NetworkUnavailable");
const TAINT_NETWORK_UNAVAILABLE: Str = arcstr::literal!("node.kubernetes.io/network-unavailable");

/// Maps a condition and its status to a taint key.
const TAINTS_BY_CONDITION: [(Str, ConditionStatus, Str); 6] = [
    (READY, ConditionStatus::False, TAINT_NOT_READY),
    (READY, ConditionStatus::Unknown, TAINT_UNREACHABLE),
    (MEMORY_PRESSURE, ConditionStatus::True, TAINT_MEMORY_PRESSURE),
    (DISK_PRESSURE, ConditionStatus::True, TAINT_DISK_PRESSURE),
    (NETWORK_UNAVAILABLE, ConditionStatus::True, TAINT_NETWORK_UNAVAILABLE),
    (PID_PRESSURE, ConditionStatus::True, TAINT_PID_PRESSURE),
];

/// Taints to add and remove.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TaintChange {
    pub add: Vec<Taint>,
    pub remove: Vec<Taint>,
}

impl TaintChange {
    pub fn is_empty(&self) -> bool {
        self.add.is_empty() && self.remove.is_empty()
    }

    pub fn patch(self) -> Patch {
        Patch::Taints { add: self.add, remove: self.remove }
    }
}

fn new_taint(key: Str, effect: TaintEffect, now: Time) -> Taint {
    Taint { key, value: Str::new(), effect, time_added: Some(now) }
}

pub fn has_taint(node: &Node, key: &Str, effect: TaintEffect) -> bool {
    node.spec.taints.iter().any(|taint| taint.key == *key && taint.effect == effect)
}

/// The changes that make the NoSchedule taints match the conditions.
pub fn no_schedule_taint_change(node: &Node, now: Time) -> TaintChange {
    let effect = TaintEffect::NoSchedule;
    let mut change = TaintChange::default();
    let mut reconcile = |key: Str, desired: bool| {
        let is_tainted = has_taint(node, &key, effect);
        if desired && !is_tainted {
            change.add.push(new_taint(key, effect, now));
        } else if is_tainted && !desired {
            change.remove.push(Taint { key, effect, ..Taint::default() });
        }
    };
    for (condition, status, key) in TAINTS_BY_CONDITION {
        reconcile(key, node.status.conditions.status(&condition) == Some(status));
    }
    reconcile(TAINT_UNSCHEDULABLE, node.spec.unschedulable);
    change
}

/// Returns which NoExecute taint key to add and which to remove, given the status of a node's Ready
/// condition.
fn no_execute_taint_keys(ready: ConditionStatus) -> Option<(Str, Str)> {
    match ready {
        ConditionStatus::True => None,
        ConditionStatus::False => Some((TAINT_NOT_READY, TAINT_UNREACHABLE)),
        ConditionStatus::Unknown => Some((TAINT_UNREACHABLE, TAINT_NOT_READY)),
    }
}

/// The action to take on a node's NoExecute taints.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoExecuteAction {
    /// Apply this change, which may be empty, immediately.
    Now(TaintChange),
    /// The taint is missing; queue the node for rate-limited tainting.
    Wait,
    /// The taint is already present.
    Done,
}

/// Decides how to update a node's NoExecute taints, based on the status of its Ready condition.
pub fn no_execute_action(node: &Node, ready: ConditionStatus, now: Time) -> NoExecuteAction {
    let effect = TaintEffect::NoExecute;
    let Some((desired, forbidden)) = no_execute_taint_keys(ready) else {
        return NoExecuteAction::Now(remove_no_execute_taints(node));
    };
    if has_taint(node, &forbidden, effect) {
        let remove = vec![Taint { key: forbidden, effect, ..Taint::default() }];
        return NoExecuteAction::Now(TaintChange {
            add: vec![new_taint(desired, effect, now)],
            remove,
        });
    }
    if has_taint(node, &desired, effect) { NoExecuteAction::Done } else { NoExecuteAction::Wait }
}

/// The taint change for a node taken from the eviction queue, or `None` if it has recovered.
pub fn eviction_taint_change(node: &Node, now: Time) -> Option<TaintChange> {
    let effect = TaintEffect::NoExecute;
    let (desired, forbidden) = no_execute_taint_keys(node.status.conditions.status(&READY)?)?;
    let forbidden = has_taint(node, &forbidden, effect).then(|| Taint {
        key: forbidden,
        effect,
        ..Taint::default()
    });
    let add = vec![new_taint(desired, effect, now)];
    Some(TaintChange { add, remove: forbidden.into_iter().collect() })
}

/// Removes the not-ready and unreachable NoExecute taints, if present.
pub fn remove_no_execute_taints(node: &Node) -> TaintChange {
    let effect = TaintEffect::NoExecute;
    let present =
        [TAINT_UNREACHABLE, TAINT_NOT_READY].into_iter().filter(|key| has_taint(node, key, effect));
    let remove = present.map(|key| Taint { key, effect, ..Taint::default() }).collect();
    TaintChange { add: Vec::new(), remove }
}

/// The patch that applies a taint change. Empty if nothing changes.
pub(super) fn taint_patch_calls(node: &Node, change: TaintChange) -> Vec<ApiCall> {
    if change.is_empty() {
        return Vec::new();
    }
    let patch = Box::new(change.patch());
    vec![ApiCall::Patch { kind: Kind::Node, key: node.key(), patch }]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::conditions::Condition;

    fn make_node(ready: ConditionStatus, taints: &[(Str, TaintEffect)]) -> Node {
        let mut node = Node::default();
        node.status.conditions.0.push(Condition::new(READY, ready, Str::new(), Str::new()));
        let taint = |(key, effect): &(Str, TaintEffect)| Taint {
            key: key.clone(),
            effect: *effect,
            ..Taint::default()
        };
        node.spec.taints = taints.iter().map(taint).collect();
        node
    }

    fn taint_keys(taints: &[Taint]) -> Vec<&str> {
        taints.iter().map(|taint| taint.key.as_str()).collect()
    }

    #[test]
    fn no_schedule_taints_match_conditions_and_other_taints_are_kept() {
        let foreign = (Str::from("dedicated"), TaintEffect::NoSchedule);
        let stale = (TAINT_NOT_READY, TaintEffect::NoSchedule);
        let mut node = make_node(ConditionStatus::Unknown, &[foreign, stale]);
        node.spec.unschedulable = true;
        let change = no_schedule_taint_change(&node, Time::default());
        assert_eq!(taint_keys(&change.add), [TAINT_UNREACHABLE, TAINT_UNSCHEDULABLE]);
        assert_eq!(taint_keys(&change.remove), [TAINT_NOT_READY]);
    }

    #[test]
    fn adding_no_execute_taint_is_rate_limited_but_replacing_it_is_immediate() {
        let now = Time::default();
        let untainted = make_node(ConditionStatus::Unknown, &[]);
        assert_eq!(
            no_execute_action(&untainted, ConditionStatus::Unknown, now),
            NoExecuteAction::Wait
        );
        let other =
            make_node(ConditionStatus::Unknown, &[(TAINT_NOT_READY, TaintEffect::NoExecute)]);
        let NoExecuteAction::Now(change) = no_execute_action(&other, ConditionStatus::Unknown, now)
        else {
            unreachable!("the taints are swapped at once")
        };
        assert_eq!(
            (taint_keys(&change.add), taint_keys(&change.remove)),
            (vec![TAINT_UNREACHABLE.as_str()], vec![TAINT_NOT_READY.as_str()],)
        );
        let mut same = other.clone();
        same.spec.taints[0].key = TAINT_UNREACHABLE;
        assert_eq!(no_execute_action(&same, ConditionStatus::Unknown, now), NoExecuteAction::Done);
    }
}

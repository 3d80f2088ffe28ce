//! Finds the pods that were bound to a node with a `NoExecute` taint that had evicted an earlier pod of their
//! controller.

use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{Kind, Node, Object, ObjectKey, Pod, Resource as _, Str, TaintEffect, Uid};
use crate::kernel::{OrderedSet, Shared};
use crate::{CommittedState, ObjectChange};

const DELETION_BY_TAINT_MANAGER: &str = "DeletionByTaintManager";

/// What `NoExecute` taints have done to the pods of controllers.
#[derive(Clone, Debug, Default)]
pub struct TaintEvictions {
    /// Each controller with the keys of the `NoExecute` taints on the nodes from which its pods were evicted.
    evicting_taints: Shared<OrderedSet<(Uid, Str)>>,
    /// The existing pods that were then bound to a node with one of those taints.
    put_back: Shared<OrderedSet<Uid>>,
}

impl TaintEvictions {
    /// Whether the pod was bound to a node with a taint that had evicted an earlier pod of its controller.
    pub fn was_put_back(&self, pod: &Pod) -> bool {
        self.put_back.contains(&pod.metadata.uid)
    }

    pub(super) fn record(&mut self, change: &ObjectChange, model: &CommittedState) {
        let Some(Object::Pod(pod)) = change.either() else { return };
        if change.new.is_none() {
            if self.was_put_back(pod) {
                self.put_back.remove(&pod.metadata.uid);
            }
        } else if pod.metadata.is_terminating() {
            let disruption = pod.status.conditions.get(&DISRUPTION_TARGET);
            if disruption.is_some_and(|condition| condition.reason == DELETION_BY_TAINT_MANAGER) {
                self.evicting_taints.extend(taints_over(pod, model));
            }
        } else if !self.evicting_taints.is_empty() {
            let old = change.old.as_ref().and_then(Pod::of);
            let is_new_on_node = old.is_none_or(|old| old.spec.node_name != pod.spec.node_name);
            if is_new_on_node
                && taints_over(pod, model).iter().any(|taint| self.evicting_taints.contains(taint))
            {
                self.put_back.insert(pod.metadata.uid);
            }
        }
    }
}

/// The pod's controller with the key of each `NoExecute` taint of the pod's node that can evict the pod.
fn taints_over(pod: &Pod, model: &CommittedState) -> Vec<(Uid, Str)> {
    let node = model.get(Kind::Node, &ObjectKey::new("", pod.spec.node_name.clone()));
    let (Some(node), Some(owner)) = (node.and_then(Node::of), pod.metadata.controller()) else {
        return Vec::new();
    };
    let taints = node.spec.taints.iter().filter(|taint| {
        let mut tolerations = pod.spec.tolerations.iter();
        let toleration = tolerations.find(|toleration| toleration.tolerates(taint, false));
        taint.effect == TaintEffect::NoExecute
            && toleration.is_none_or(|toleration| toleration.toleration_seconds.is_some())
    });
    taints.map(|taint| (owner.uid, taint.key.clone())).collect()
}

//! The scheduler's event handlers for added, updated and deleted pods and nodes.
//!
//! A pod is in one of three situations: it waits for a node (the queue's), it is on a node (the
//! snapshot's), or it is no concern of this scheduler.
//! Source: kubernetes/kubernetes:pkg/scheduler/eventhandlers.go.

use std::sync::Arc;

use crate::api::{
    Node, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass, Str,
};
use crate::kernel::SimTime;

use super::actor::Scheduler;
use super::cluster_events::ClusterEvent;
use super::devices::asks_for_extended;
use super::node_info::PodInfo;

/// Whose concern a pod is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Situation {
    /// It needs a node from this scheduler.
    Waits,
    /// It is on a node.
    Placed,
    /// It has ended, has gates that nobody has opened yet, or another scheduler is in charge.
    NoConcern,
}

/// What a pod is to a scheduler that `serves` it, or does not.
fn situation(pod: &Pod, serves: bool) -> Situation {
    if pod.is_terminal() {
        Situation::NoConcern
    } else if !pod.spec.node_name.is_empty() {
        Situation::Placed
    } else if serves && pod.spec.scheduling_gates.is_empty() {
        Situation::Waits
    } else {
        Situation::NoConcern
    }
}

impl Scheduler {
    /// A pod came, changed or went.
    pub(super) fn on_pod(&mut self, old: Option<Arc<Pod>>, new: Option<Arc<Pod>>, now: SimTime) {
        if let (Some(before), Some(after)) = (&old, &new)
            && before.metadata.uid != after.metadata.uid
        {
            // Another pod of the same name: the first one went unseen.
            self.on_pod(old, None, now);
            self.on_pod(None, new, now);
            return;
        }
        let uid = new.as_ref().or(old.as_ref()).map(|pod| pod.metadata.uid);
        if let Some(uid) = uid {
            self.held.touch(uid);
        }
        let was =
            old.as_deref().map_or(Situation::NoConcern, |pod| situation(pod, self.serves(pod)));
        let is =
            new.as_deref().map_or(Situation::NoConcern, |pod| situation(pod, self.serves(pod)));
        let Some(uid) = uid else { return };
        if was == Situation::Waits && is != Situation::Waits {
            self.queue.remove(uid);
            self.nominated.remove(uid);
        }
        match (is, new) {
            (Situation::Waits, Some(pod)) => {
                self.reserving.devices.is_wanted |= pod.spec.rest.get("resourceClaims").is_some()
                    || self.config.extended_resources_by_class && asks_for_extended(&pod);
                // An assumed pod only looks as if it waited: its binding is on the way.
                if !self.snapshot.is_assumed(uid) {
                    if old.is_none() {
                        self.recall_nomination(&pod);
                    }
                    self.queue.add(Arc::new(PodInfo::of(pod)), now);
                }
            }
            (Situation::Placed, Some(pod)) => self.pod_is_placed(old, pod, was, now),
            (Situation::Waits | Situation::Placed | Situation::NoConcern, _) => {
                if was == Situation::Placed {
                    self.pod_left(uid, now);
                }
            }
        }
    }

    /// A scheduler that begins anew finds in the pod which node it was promised.
    fn recall_nomination(&mut self, pod: &Arc<Pod>) {
        if let Some(node) = self.snapshot.find(&pod.status.nominated_node_name) {
            let node = node.id;
            self.nominated.insert(Arc::new(PodInfo::of(Arc::clone(pod))), node);
        }
    }

    fn pod_is_placed(
        &mut self,
        old: Option<Arc<Pod>>,
        new: Arc<Pod>,
        was: Situation,
        now: SimTime,
    ) {
        let uid = new.metadata.uid;
        let before = new.tells_resources().then(|| self.snapshot.pod(uid).cloned()).flatten();
        self.snapshot.set_pod(Arc::clone(&new));
        if let (Some(before), Some(now_takes)) = (before, self.snapshot.pod(uid))
            && now_takes.requests.takes_less_than(&before.requests)
        {
            self.queue.on_event(&ClusterEvent::PodScaledDown, &self.profile, now);
        }
        let event = match old {
            Some(old) if was == Situation::Placed => {
                let (before, after) = (&old.metadata, &new.metadata);
                let same = before.labels == after.labels
                    && before.is_terminating() == after.is_terminating();
                (!same).then_some(ClusterEvent::PodChanged { old, new })
            }
            Some(_) | None => Some(ClusterEvent::PodAdded(new)),
        };
        if let Some(event) = event {
            self.queue.on_event(&event, &self.profile, now);
        }
    }

    /// A pod is on no node any more; its place may be what others wait for.
    pub(super) fn pod_left(&mut self, uid: crate::api::Uid, now: SimTime) {
        let info = self.snapshot.pod(uid).cloned();
        if self.snapshot.remove_pod(uid)
            && let Some(info) = info
        {
            self.queue.on_event(&ClusterEvent::PodDeleted(info), &self.profile, now);
        }
    }

    /// A claim to storage came, changed or went; pods may wait for it.
    pub(super) fn on_claim(
        &mut self,
        key: ObjectKey,
        claim: Option<Arc<PersistentVolumeClaim>>,
        now: SimTime,
    ) {
        let there = claim.is_some();
        self.snapshot.claims.set_claim(key.clone(), claim);
        self.held.touch_claim(&key);
        if there {
            self.queue.on_event(&ClusterEvent::Storage(Some(key)), &self.profile, now);
        }
    }

    /// A volume came, changed or went.
    pub(super) fn on_volume(
        &mut self,
        name: &Str,
        volume: Option<Arc<PersistentVolume>>,
        now: SimTime,
    ) {
        let there = volume.is_some();
        self.snapshot.claims.set_volume(name, volume);
        if there {
            self.queue.on_event(&ClusterEvent::Storage(None), &self.profile, now);
        }
    }

    /// A class came, changed or went.
    pub(super) fn on_class(&mut self, name: &Str, class: Option<Arc<StorageClass>>, now: SimTime) {
        let there = class.is_some();
        self.reserving.capacities.is_wanted |=
            class.as_ref().is_some_and(|own| own.waits() && own.has_csi_driver());
        self.snapshot.claims.set_class(name, class);
        if there {
            self.queue.on_event(&ClusterEvent::Storage(None), &self.profile, now);
        }
    }

    /// A node came, changed or went.
    pub(super) fn on_node(&mut self, old: Option<Arc<Node>>, new: Option<Arc<Node>>, now: SimTime) {
        let event = match (old, new) {
            (Some(old), Some(new)) => {
                self.snapshot.set_node(Arc::clone(&new));
                ClusterEvent::of_node_update(&old, &new)
            }
            (None, Some(new)) => {
                self.snapshot.set_node(Arc::clone(&new));
                Some(ClusterEvent::Node { old: None, new })
            }
            (Some(old), None) => {
                self.snapshot.remove_node(&old.metadata.name);
                self.held.touch_node(&old.metadata.name);
                Some(ClusterEvent::NodeDeleted(old))
            }
            (None, None) => None,
        };
        if let Some(event) = event {
            self.queue.on_event(&event, &self.profile, now);
        }
    }
}

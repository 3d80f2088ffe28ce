//! The scheduler's event handlers for added, updated and deleted pods and nodes.
//!
//! A pod is pending (in the queue), assigned (in the snapshot), or ignored by this scheduler.
//! Source: kubernetes/kubernetes:pkg/scheduler/eventhandlers.go.

use std::sync::Arc;

use crate::api::{
    Node, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass, Str,
};
use crate::kernel::SimTime;

use super::actor::Scheduler;
use super::cluster_events::ClusterEvent;
use super::devices::has_extended_requests;
use super::node_info::PodInfo;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SchedulingState {
    Pending,
    Assigned,
    /// The pod is terminal, is gated, or belongs to another scheduler.
    Ignored,
}

/// Classifies a pod as pending, assigned or ignored. `serves` is true if this scheduler is responsible for
/// the pod.
fn scheduling_state(pod: &Pod, serves: bool) -> SchedulingState {
    if pod.is_terminal() {
        SchedulingState::Ignored
    } else if !pod.spec.node_name.is_empty() {
        SchedulingState::Assigned
    } else if serves && pod.spec.scheduling_gates.is_empty() {
        SchedulingState::Pending
    } else {
        SchedulingState::Ignored
    }
}

impl Scheduler {
    pub(super) fn on_pod_event(
        &mut self,
        old: Option<Arc<Pod>>,
        new: Option<Arc<Pod>>,
        now: SimTime,
    ) {
        if let (Some(before), Some(after)) = (&old, &new)
            && before.metadata.uid != after.metadata.uid
        {
            // The pod was recreated, and the deletion was missed.
            self.on_pod_event(old, None, now);
            self.on_pod_event(None, new, now);
            return;
        }
        let uid = new.as_ref().or(old.as_ref()).map(|pod| pod.metadata.uid);
        if let Some(uid) = uid {
            self.awaiting_volumes.mark_for_recheck(uid);
        }
        let old_state = old.as_deref().map_or(SchedulingState::Ignored, |pod| {
            scheduling_state(pod, self.is_responsible_for(pod))
        });
        let new_state = new.as_deref().map_or(SchedulingState::Ignored, |pod| {
            scheduling_state(pod, self.is_responsible_for(pod))
        });
        let Some(uid) = uid else { return };
        if old_state == SchedulingState::Pending && new_state != SchedulingState::Pending {
            self.queue.remove(uid);
            self.nominated.remove(uid);
        }
        if let Some(old) = &old
            && old_state == SchedulingState::Pending
            && new_state != SchedulingState::Assigned
        {
            self.requeue_if_nomination_ended(
                old,
                new.as_deref().filter(|new| !new.is_terminal()),
                now,
            );
        }
        let is_pending = new_state == SchedulingState::Pending;
        if let Some(pod) = new.as_ref().or(old.as_ref())
            && is_pending != (old_state == SchedulingState::Pending)
        {
            self.index_claim_users(pod, is_pending);
        }
        match (new_state, new) {
            (SchedulingState::Pending, Some(pod)) => {
                self.reserving.devices.is_requested |=
                    pod.spec.rest.get("resourceClaims").is_some()
                        || self.config.extended_resources_by_class && has_extended_requests(&pod);
                // An assumed pod appears pending while its binding is in flight.
                if !self.snapshot.is_assumed(uid) {
                    if old.is_none() {
                        self.restore_nomination(&pod);
                    }
                    self.queue.add(Arc::new(PodInfo::of(pod)), now);
                }
            }
            (SchedulingState::Assigned, Some(pod)) => {
                self.on_assigned_pod(old, pod, old_state, now)
            }
            (
                SchedulingState::Pending | SchedulingState::Assigned | SchedulingState::Ignored,
                _,
            ) => {
                if old_state == SchedulingState::Assigned {
                    self.remove_assigned_pod(uid, now);
                }
            }
        }
    }

    /// Requeues the pods of equal or lower priority, for which a nominated pod counted as assigned.
    ///
    /// Source: `deletePodFromSchedulingQueue`, `updatePodInSchedulingQueue`.
    fn requeue_if_nomination_ended(&mut self, old: &Arc<Pod>, new: Option<&Pod>, now: SimTime) {
        let node = &old.status.nominated_node_name;
        if !node.is_empty() && new.is_none_or(|new| new.status.nominated_node_name != *node) {
            let was_blocked = |other: &PodInfo| {
                other.pod.spec.priority <= old.spec.priority
                    && other.pod.metadata.uid != old.metadata.uid
            };
            let event = ClusterEvent::PodDeleted(Arc::new(PodInfo::of(Arc::clone(old))));
            self.queue.on_event_among(&was_blocked, &event, &self.profile, now);
        }
    }

    /// Restores the nomination from the pod's status after a scheduler restart.
    fn restore_nomination(&mut self, pod: &Arc<Pod>) {
        if let Some(node) = self.snapshot.find(&pod.status.nominated_node_name) {
            let node = node.id;
            self.nominated.insert(Arc::new(PodInfo::of(Arc::clone(pod))), node);
        }
    }

    fn on_assigned_pod(
        &mut self,
        old: Option<Arc<Pod>>,
        new: Arc<Pod>,
        old_state: SchedulingState,
        now: SimTime,
    ) {
        let uid = new.metadata.uid;
        let before = new.tells_resources().then(|| self.snapshot.pod(uid).cloned()).flatten();
        self.snapshot.set_pod(Arc::clone(&new));
        if let (Some(before), Some(after)) = (before, self.snapshot.pod(uid))
            && after.requests.takes_less_than(&before.requests)
        {
            self.queue.on_event(&ClusterEvent::PodScaledDown, &self.profile, now);
        }
        let event = match old {
            Some(old) if old_state == SchedulingState::Assigned => {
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

    /// Removes a pod from the snapshot and requeues the pods that may now fit.
    pub(super) fn remove_assigned_pod(&mut self, uid: crate::api::Uid, now: SimTime) {
        let info = self.snapshot.pod(uid).cloned();
        if self.snapshot.remove_pod(uid)
            && let Some(info) = info
        {
            self.queue.on_event(&ClusterEvent::PodDeleted(info), &self.profile, now);
        }
    }

    /// Updates a PersistentVolumeClaim and requeues the pods that wait for it.
    pub(super) fn on_claim_event(
        &mut self,
        key: ObjectKey,
        claim: Option<Arc<PersistentVolumeClaim>>,
        now: SimTime,
    ) {
        let exists = claim.is_some();
        self.snapshot.claims.set_claim(key.clone(), claim);
        self.awaiting_volumes.recheck_pods_with_claim(&key);
        if exists {
            self.queue.on_event(&ClusterEvent::Storage(Some(key)), &self.profile, now);
        }
    }

    pub(super) fn on_volume_event(
        &mut self,
        name: &Str,
        volume: Option<Arc<PersistentVolume>>,
        now: SimTime,
    ) {
        let exists = volume.is_some();
        self.snapshot.claims.set_volume(name, volume);
        if exists {
            self.queue.on_event(&ClusterEvent::Storage(None), &self.profile, now);
        }
    }

    pub(super) fn on_storage_class_event(
        &mut self,
        name: &Str,
        class: Option<Arc<StorageClass>>,
        now: SimTime,
    ) {
        let exists = class.is_some();
        self.reserving.capacities.is_requested |=
            class.as_ref().is_some_and(|class| class.waits() && class.has_csi_driver());
        self.snapshot.claims.set_class(name, class);
        if exists {
            self.queue.on_event(&ClusterEvent::Storage(None), &self.profile, now);
        }
    }

    pub(super) fn on_node_event(
        &mut self,
        old: Option<Arc<Node>>,
        new: Option<Arc<Node>>,
        now: SimTime,
    ) {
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
                self.awaiting_volumes.recheck_pods_on_node(&old.metadata.name);
                Some(ClusterEvent::NodeDeleted(old))
            }
            (None, None) => None,
        };
        if let Some(event) = event {
            self.queue.on_event(&event, &self.profile, now);
        }
    }
}

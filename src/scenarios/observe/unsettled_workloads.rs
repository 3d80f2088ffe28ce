//! An incremental index of pending and failing pods and of Deployments in a rollout.
//!
//! Scanning 150,000 pods per query is too slow, and a truncated scan would miss problems.

use crate::api::{Object, ObjectKey, Pod, ReplicaSet, Resource, Str, Time, well_known_constants};
use crate::kernel::{SharedMap, SortedMap};

use super::committed_state::is_system_pod;
use super::pod_counts_by_node::{PodHealth, PodState};

/// The sort key of an unscheduled pod. Pods that the scheduler has already tried come first, and ties are
/// ordered by creation time.
type PendingKey = (bool, Option<Time>, ObjectKey);

/// The pods and workloads that have not reached their desired state.
#[derive(Clone, Debug, Default)]
pub struct UnsettledWorkloads {
    waiting: SortedMap<PendingKey, ()>,
    /// Failing, non-terminal pods. System pods sort last.
    failing: SortedMap<(bool, ObjectKey), ()>,
    /// The ReplicaSets with actual or desired pods, by owner.
    sets: SharedMap<ObjectKey, Vec<Str>>,
    /// The owners with more than one active ReplicaSet.
    rolling: SortedMap<ObjectKey, ()>,
    /// ReplicaSets without a controller.
    unowned: SortedMap<ObjectKey, ()>,
}

fn pending_key(pod: &Pod) -> Option<PendingKey> {
    let is_pending =
        pod.spec.node_name.is_empty() && PodState::of(pod).health == PodHealth::Waiting;
    is_pending.then(|| {
        let untried = pod.status.conditions.get(&well_known_constants::POD_SCHEDULED).is_none();
        (untried, pod.metadata.creation_timestamp, pod.metadata.key())
    })
}

fn failing_key(pod: &Pod) -> Option<(bool, ObjectKey)> {
    let is_failing = !pod.is_terminal() && PodState::of(pod).health == PodHealth::Bad;
    is_failing.then(|| (is_system_pod(pod), pod.metadata.key()))
}

fn unowned_replica_set_key(set: &ReplicaSet) -> Option<ObjectKey> {
    set.metadata.controller().is_none().then(|| set.metadata.key())
}

/// The owner and name of a ReplicaSet with actual or desired pods.
fn active_replica_set_key(set: &ReplicaSet) -> Option<(ObjectKey, Str)> {
    let meta = &set.metadata;
    let owner = meta.controller().filter(|_| set.status.replicas > 0 || set.spec.replicas > 0)?;
    Some((ObjectKey::new(meta.namespace.clone(), owner.name.clone()), meta.name.clone()))
}

fn old_and_new_keys<R: Resource, K>(
    versions: [Option<&Object>; 2],
    key: fn(&R) -> Option<K>,
) -> [Option<K>; 2] {
    versions.map(|object| key(R::of(object?)?))
}

fn update_index<K: Ord + Clone>(index: &mut SortedMap<K, ()>, [before, after]: [Option<K>; 2]) {
    if before == after {
        return;
    }
    if let Some(before) = before {
        index.remove(&before);
    }
    if let Some(after) = after {
        index.insert(after, ());
    }
}

impl UnsettledWorkloads {
    /// Updates the indexes for a created, updated or deleted object.
    pub(super) fn update(&mut self, old: Option<&Object>, new: Option<&Object>) {
        let versions = [old, new];
        update_index(&mut self.waiting, old_and_new_keys(versions, pending_key));
        update_index(&mut self.failing, old_and_new_keys(versions, failing_key));
        update_index(&mut self.unowned, old_and_new_keys(versions, unowned_replica_set_key));
        let [before, after] = old_and_new_keys(versions, active_replica_set_key);
        if before == after {
            return;
        }
        if let Some((owner, name)) = before {
            self.sets.get_or_default(&owner).retain(|other| *other != name);
            self.update_rollout_index(owner);
        }
        if let Some((owner, name)) = after {
            self.sets.get_or_default(&owner).push(name);
            self.update_rollout_index(owner);
        }
    }

    fn update_rollout_index(&mut self, owner: ObjectKey) {
        let sets = self.sets.get(&owner).map_or(0, Vec::len);
        if sets == 0 {
            self.sets.remove(&owner);
        }
        if sets > 1 {
            self.rolling.insert(owner, ());
        } else {
            self.rolling.remove(&owner);
        }
    }

    /// Iterates over the unscheduled pods from oldest to newest, starting with those that the scheduler has
    /// rejected.
    pub fn waiting(&self) -> impl Iterator<Item = &ObjectKey> {
        self.waiting.keys().map(|(_, _, key)| key)
    }

    /// The number of failing pods and the first of them. User pods come before system pods.
    pub fn failing(&self) -> Option<(usize, &ObjectKey)> {
        self.failing.keys().next().map(|(_, key)| (self.failing.len(), key))
    }

    /// Deployments with pods of several versions, each with the names of those ReplicaSets.
    pub fn rolling(&self) -> impl Iterator<Item = (&ObjectKey, &[Str])> {
        self.rolling.keys().filter_map(|owner| Some((owner, self.sets.get(owner)?.as_slice())))
    }

    /// ReplicaSets without a controller.
    pub fn bare_sets(&self) -> impl Iterator<Item = &ObjectKey> {
        self.unowned.keys()
    }
}

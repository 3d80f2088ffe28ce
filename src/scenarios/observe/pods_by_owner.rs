//! An incremental index of each controller's pods, with counts by state.
//!
//! A Job with 20,000 completions keeps 20,000 pods, too many to count on every change.

use crate::api::{Kind, Object, ObjectKey, ObjectMeta, Pod, PodPhase, Resource, Uid};
use crate::kernel::{SharedMap, SortedMap};

type PhaseAndReady = (PodPhase, bool);

/// An index from each controller to its pods, from each Deployment to its ReplicaSets, and from each CronJob
/// to its Jobs.
#[derive(Clone, Debug, Default)]
pub(super) struct PodsByOwner {
    /// Updated only when an object is created, deleted or changes its controller.
    entries: SortedMap<(Uid, Kind, ObjectKey), ()>,
    /// Each controller's pod counts, by phase and readiness.
    counts: SharedMap<Uid, Vec<(PhaseAndReady, u64)>>,
}

fn controller_uid(meta: &ObjectMeta) -> Option<Uid> {
    meta.controller().map(|owner| owner.uid)
}

fn owner_and_state(pod: &Pod) -> Option<(Uid, PhaseAndReady)> {
    Some((controller_uid(&pod.metadata)?, (pod.status.phase, pod.is_ready())))
}

impl PodsByOwner {
    /// Updates the index for a created, updated or deleted object.
    pub(super) fn apply_object_change(&mut self, old: Option<&Object>, new: Option<&Object>) {
        let Some(kind) = new.or(old).map(Object::kind) else { return };
        if !matches!(kind, Kind::Pod | Kind::ReplicaSet | Kind::Job) {
            return;
        }
        let owner =
            |object: Option<&Object>| object.and_then(|object| controller_uid(object.meta()));
        let (before, after) = (owner(old), owner(new));
        if before != after {
            if let (Some(uid), Some(old)) = (before, old) {
                self.entries.remove(&(uid, kind, old.key()));
            }
            if let (Some(uid), Some(new)) = (after, new) {
                self.entries.add((uid, kind, new.key()), ());
            }
        }
        let state_of =
            |object: Option<&Object>| object.and_then(Pod::of).and_then(|pod| owner_and_state(pod));
        let (before, after) = (state_of(old), state_of(new));
        if before == after {
            return;
        }
        if let Some((uid, state)) = before {
            self.adjust_count(uid, state, false);
        }
        if let Some((uid, state)) = after {
            self.adjust_count(uid, state, true);
        }
    }

    fn adjust_count(&mut self, uid: Uid, state: PhaseAndReady, increment: bool) {
        let counts = self.counts.get_or_default(&uid);
        match counts.iter_mut().find(|(other, _)| *other == state) {
            Some((_, count)) if increment => *count += 1,
            Some((_, count)) => *count -= 1,
            None => counts.push((state, u64::from(increment))),
        }
        counts.retain(|(_, count)| *count > 0);
        if counts.is_empty() {
            self.counts.remove(&uid);
        }
    }

    /// The sorted keys of a controller's objects of one kind.
    pub(super) fn owned_keys(&self, owner: Uid, kind: Kind) -> impl Iterator<Item = &ObjectKey> {
        let from = (owner, kind, ObjectKey::default());
        let entries = self.entries.from(&from).map(|(entry, ())| entry);
        entries
            .take_while(move |(uid, other, _)| (*uid, *other) == (owner, kind))
            .map(|(_, _, key)| key)
    }

    /// Counts a controller's pods whose phase and readiness match `filter`.
    pub(super) fn count_pods(&self, owner: Uid, filter: impl Fn(PodPhase, bool) -> bool) -> u64 {
        let counts = self.counts.get(&owner).map_or(&[][..], Vec::as_slice);
        counts
            .iter()
            .filter(|((phase, ready), _)| filter(*phase, *ready))
            .map(|(_, count)| count)
            .sum()
    }
}

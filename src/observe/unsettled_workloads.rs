//! An incremental index of pending and failing pods and of Deployments in a rollout.
//!
//! Among 150,000 pods nobody searches at every look, and a search that ends early shows a calmer
//! cluster than there is.

use crate::api::{Object, ObjectKey, Pod, ReplicaSet, Resource, Str, Time, well_known_constants};
use crate::kernel::{SharedMap, SortedMap};

use super::committed_state::is_of_system;
use super::pod_counts_by_node::{Health, PodState};

/// Where a pod stands among those without a node: whether the scheduler has yet to look at it, and
/// since when it is there.
type Turn = (bool, Option<Time>, ObjectKey);

/// What is not as it should be yet.
#[derive(Clone, Debug, Default)]
pub struct Backlog {
    waiting: SortedMap<Turn, ()>,
    /// Pods that do not work and have not ended; those of the system stand last.
    failing: SortedMap<(bool, ObjectKey), ()>,
    /// The ReplicaSets that have or want pods, by who controls them.
    sets: SharedMap<ObjectKey, Vec<Str>>,
    /// Who has several of them.
    rolling: SortedMap<ObjectKey, ()>,
    /// ReplicaSets that nobody controls.
    bare: SortedMap<ObjectKey, ()>,
}

fn turn(pod: &Pod) -> Option<Turn> {
    let waits = pod.spec.node_name.is_empty() && PodState::of(pod).health == Health::Waiting;
    waits.then(|| {
        let unseen = pod.status.conditions.get(&well_known_constants::POD_SCHEDULED).is_none();
        (unseen, pod.metadata.creation_timestamp, pod.metadata.key())
    })
}

fn failing(pod: &Pod) -> Option<(bool, ObjectKey)> {
    let fails = !pod.is_terminal() && PodState::of(pod).health == Health::Bad;
    fails.then(|| (is_of_system(pod), pod.metadata.key()))
}

fn bare(set: &ReplicaSet) -> Option<ObjectKey> {
    set.metadata.controller().is_none().then(|| set.metadata.key())
}

/// Who controls a ReplicaSet that has or wants pods, and its name.
fn in_use(set: &ReplicaSet) -> Option<(ObjectKey, Str)> {
    let meta = &set.metadata;
    let owner = meta.controller().filter(|_| set.status.replicas > 0 || set.spec.replicas > 0)?;
    Some((ObjectKey::new(meta.namespace.clone(), owner.name.clone()), meta.name.clone()))
}

/// What an object was known by, and is now.
fn keys<R: Resource, K>(both: [Option<&Object>; 2], key: fn(&R) -> Option<K>) -> [Option<K>; 2] {
    both.map(|object| key(R::of(object?)?))
}

fn shift<K: Ord + Clone>(all: &mut SortedMap<K, ()>, [was, is]: [Option<K>; 2]) {
    if was == is {
        return;
    }
    if let Some(was) = was {
        all.remove(&was);
    }
    if let Some(is) = is {
        all.insert(is, ());
    }
}

impl Backlog {
    /// Takes in that an object came, changed or went.
    pub(super) fn change(&mut self, old: Option<&Object>, new: Option<&Object>) {
        let both = [old, new];
        shift(&mut self.waiting, keys(both, turn));
        shift(&mut self.failing, keys(both, failing));
        shift(&mut self.bare, keys(both, bare));
        let [was, is] = keys(both, in_use);
        if was == is {
            return;
        }
        if let Some((owner, name)) = was {
            self.sets.get_or_default(&owner).retain(|known| *known != name);
            self.count(owner);
        }
        if let Some((owner, name)) = is {
            self.sets.get_or_default(&owner).push(name);
            self.count(owner);
        }
    }

    fn count(&mut self, owner: ObjectKey) {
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

    /// Pods without a node: first those that the scheduler has turned away, the oldest first.
    pub fn waiting(&self) -> impl Iterator<Item = &ObjectKey> {
        self.waiting.keys().map(|(_, _, key)| key)
    }

    /// How many pods do not work though they should, and the first of them; people's own come first.
    #[must_use]
    pub fn failing(&self) -> Option<(usize, &ObjectKey)> {
        self.failing.keys().next().map(|(_, key)| (self.failing.len(), key))
    }

    /// Deployments with pods of several versions, each with the names of those ReplicaSets.
    pub fn rolling(&self) -> impl Iterator<Item = (&ObjectKey, &[Str])> {
        self.rolling.keys().filter_map(|owner| Some((owner, self.sets.get(owner)?.as_slice())))
    }

    /// ReplicaSets that nobody controls.
    pub fn bare_sets(&self) -> impl Iterator<Item = &ObjectKey> {
        self.bare.keys()
    }
}

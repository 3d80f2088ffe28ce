//! Updates the committed state after etcd is restored from a snapshot.

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::{OrderedMap, SharedMap, SimTime};
use crate::wire::etcd_restore_losses::Restored;

use super::{Change, Model, passes, pod_of};

impl Model {
    /// Everything is as it was at an earlier moment; what differs from before. Where a name has
    /// another object, or a pod another node, the one is gone and the other new.
    pub(in crate::observe) fn restore(&mut self, at: SimTime, restored: &Restored) -> Vec<Change> {
        let revision = restored.revision;
        let mut standing = OrderedMap::new();
        self.keys = SharedMap::default();
        self.seals = SharedMap::default();
        for pair in &restored.pairs {
            let object = pair.value.object_at(pair.mod_revision);
            if let Some(object) = object.filter(|object| !self.brief || !passes(object.kind())) {
                let place = (object.kind(), object.key());
                self.keys.insert(pair.key.clone(), place.clone());
                standing.insert(place, (&pair.key, object));
            }
        }
        let goes = |place: &&(Kind, ObjectKey)| {
            let now = standing.get(*place).map(|(_, object)| object);
            self.kept(place).is_none_or(|old| now.is_none_or(|now| !is_same(old, now)))
        };
        let gone: Vec<_> = self.order.keys().filter(goes).cloned().collect();
        let mut changes: Vec<Change> =
            gone.into_iter().map(|place| self.remove(revision, place)).collect();
        for (place, (key, object)) in &standing {
            if self.kept(place) != Some(object) {
                changes.push(self.put(at, revision, key, object));
            }
        }
        self.skipped = revision - self.writes();
        restored.pairs.iter().for_each(|pair| self.note_seal(&pair.value));
        self.revision = revision;
        changes
    }
}

/// Whether two states can be those of one object: a pod never moves.
fn is_same(one: &Object, other: &Object) -> bool {
    let node = |object| pod_of(Some(object)).map(|pod| pod.spec.node_name.clone());
    one.meta().uid == other.meta().uid && node(one) == node(other)
}

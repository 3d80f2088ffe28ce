//! Updates the committed state after etcd is restored from a snapshot.

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::{OrderedMap, SharedMap, SimTime};
use crate::wire::etcd_restore_losses::EtcdRestoreReport;

use super::{CommittedState, ObjectChange, as_pod, is_high_volume};

impl CommittedState {
    /// Resets the state to the snapshot and returns the differences. A different UID, or a pod on a different
    /// node, is reported as a deletion and a creation.
    pub(in crate::observe) fn restore(
        &mut self,
        at: SimTime,
        restored: &EtcdRestoreReport,
    ) -> Vec<ObjectChange> {
        let revision = restored.revision;
        let mut snapshot = OrderedMap::new();
        self.keys = SharedMap::default();
        self.encryption_prefixes = SharedMap::default();
        for pair in &restored.pairs {
            let object = pair.value.object_at(pair.mod_revision);
            if let Some(object) =
                object.filter(|object| !self.brief || !is_high_volume(object.kind()))
            {
                let id = (object.kind(), object.key());
                self.keys.insert(pair.key.clone(), id.clone());
                snapshot.insert(id, (&pair.key, object));
            }
        }
        let is_removed = |id: &&(Kind, ObjectKey)| {
            let new = snapshot.get(*id).map(|(_, object)| object);
            self.get_by_id(id).is_none_or(|old| new.is_none_or(|new| !is_same_object(old, new)))
        };
        let removed: Vec<_> = self.order.keys().filter(is_removed).cloned().collect();
        let mut changes: Vec<ObjectChange> =
            removed.into_iter().map(|id| self.remove(revision, id)).collect();
        for (id, (key, object)) in &snapshot {
            if self.get_by_id(id) != Some(object) {
                changes.push(self.put(at, revision, key, object));
            }
        }
        self.skipped = revision - self.writes();
        restored.pairs.iter().for_each(|pair| self.record_encryption(&pair.value));
        self.revision = revision;
        changes
    }
}

/// Whether two values are the same object. Compares their UIDs and, for pods, their nodes, because a pod
/// never changes nodes.
fn is_same_object(a: &Object, b: &Object) -> bool {
    let node = |object| as_pod(Some(object)).map(|pod| pod.spec.node_name.clone());
    a.meta().uid == b.meta().uid && node(a) == node(b)
}

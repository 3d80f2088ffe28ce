//! The pods that still run an earlier template of their ReplicaSet or ReplicationController.
//!
//! These kinds replace no running pod, and their status does not count updated pods. A pod cannot be compared with
//! the template either, because admission changes its spec.

use crate::api::{Kind, Object, Pod, Uid};
use crate::kernel::{OrderedMap, Shared};
use crate::{CommittedState, ObjectChange};

#[derive(Clone, Debug, Default)]
pub struct OutdatedPods {
    /// For each existing pod whose owner's template has changed, the version of the owner before that change.
    owners: Shared<OrderedMap<Uid, Object>>,
}

impl OutdatedPods {
    pub(super) fn record(&mut self, change: &ObjectChange, model: &CommittedState) {
        let Some(old) = &change.old else { return };
        let Some(new) = &change.new else {
            if self.owners.contains_key(&old.meta().uid) {
                self.owners.remove(&old.meta().uid);
            }
            return;
        };
        if matches!(change.kind, Kind::ReplicaSet | Kind::ReplicationController)
            && old.meta().generation != new.meta().generation
            && old.template() != new.template()
        {
            for pod in model.pods_of(change.kind, &change.key) {
                self.owners.entry(pod.metadata.uid).or_insert_with(|| old.clone());
            }
        }
    }

    /// Whether an active pod of `owner` was created from another template than its present one.
    pub fn exist_in(&self, owner: &Object, model: &CommittedState) -> bool {
        let is_outdated = |pod: &&Pod| {
            let Some(earlier) = self.owners.get(&pod.metadata.uid) else { return false };
            earlier.template() != owner.template()
                && !pod.is_terminal()
                && !pod.metadata.is_terminating()
        };
        !self.owners.is_empty() && model.pods_of(owner.kind(), &owner.key()).iter().any(is_outdated)
    }
}

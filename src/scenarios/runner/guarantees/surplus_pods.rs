//! Checks that a ReplicaSet creates no more pods than desired.
//!
//! This holds only while the control plane is healthy. A controller that misses a create response, or takes
//! over with a stale cache, creates an extra pod and deletes it later.
//! Source: kubernetes/kubernetes:pkg/controller/replicaset/replica_set.go, `manageReplicas`.

use crate::api::{Kind, ObjectKey, Uid};
use crate::kernel::OrderedMap;
use crate::observe::{CommittedState, ObjectChange};

use super::{GuaranteeViolation, downcast_to_pod, is_active};

#[derive(Clone, Debug, Default)]
pub(super) struct SurplusPodChecker {
    /// The highest desired replica count of each ReplicaSet, since creations may be in flight when it scales
    /// down.
    peak_replicas: OrderedMap<Uid, i32>,
}

impl SurplusPodChecker {
    pub(super) fn on_change(
        &mut self,
        change: &ObjectChange,
        model: &CommittedState,
    ) -> Option<GuaranteeViolation> {
        if change.kind == Kind::ReplicaSet {
            let uid = change.either()?.meta().uid;
            let desired = change.new.as_ref().and_then(|set| set.replicas());
            let before = self.peak_replicas.remove(&uid).unwrap_or(0);
            self.peak_replicas.extend(desired.map(|desired| (uid, desired.max(before))));
            return None;
        }
        let pod = downcast_to_pod(change.new.as_ref()).filter(|_| change.old.is_none())?;
        let owner = pod.metadata.controller()?;
        let max = usize::try_from(*self.peak_replicas.get(&owner.uid)?).ok()?;
        let key = ObjectKey::new(pod.metadata.namespace.clone(), owner.name.clone());
        let pods = model.pods_of(Kind::ReplicaSet, &key);
        let count = pods.into_iter().filter(|pod| is_active(pod)).count();
        let values = || format!("pods {count} > replicas {max}");
        (count > max).then(|| GuaranteeViolation::new(Kind::ReplicaSet, &key, values()))
    }
}

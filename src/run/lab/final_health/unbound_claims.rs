//! Finds unbound PersistentVolumeClaims that are not already reported through a pod.

use crate::api::storage_class::DEFAULT_STORAGE_CLASS;
use crate::api::{Kind, ObjectKey, PersistentVolumeClaim, Resource as _, StorageClass, Str};
use crate::kernel::{SimTime, Span};

use super::Why;
use super::object_index::Index;

/// After this time a claim should have its volume: whoever makes one has made it.
const BOUND_WITHIN: Span = Span::secs(60);

/// Events of a claim that tell how far its volume is, and not what is missing.
const PROGRESS: [&str; 2] = ["Provisioning", "ProvisioningSucceeded"];

/// Why a claim stays without a volume. None where a pod uses it, since the pod tells it, and none where its
/// class waits for a pod (`WaitForFirstConsumer`).
pub(super) fn unbound(
    claim: &PersistentVolumeClaim,
    index: &Index<'_>,
    now: SimTime,
) -> Option<Why> {
    let (model, meta) = (index.model, &claim.metadata);
    let is_young = meta.creation_timestamp.is_none_or(|at| now.since(at.0) <= BOUND_WITHIN);
    if claim.is_bound() || is_young {
        return None;
    }
    if index.used_claims.contains(&(&meta.namespace, meta.name.clone())) {
        return None;
    }
    let key = ObjectKey::new("", claim.class());
    let class = model.get(Kind::StorageClass, &key).and_then(StorageClass::of);
    if class.is_some_and(|own| own.waits()) {
        return None;
    }
    // Every cluster has this one.
    let mut classes = model.of::<StorageClass>().map(|own| &own.metadata.name);
    let has_others = classes.any(|own| *own != DEFAULT_STORAGE_CLASS);
    let is_made = class.is_some_and(|own| own.provisions());
    // A free volume was most probably meant for the claim, and does not fit.
    let is_near = index.has_free_volume || index.volume_classes.contains(&claim.class());
    let alone = !is_made && !has_others && !is_near;
    Some(Why::Unbound { why: told(claim, index), alone })
}

/// What was last said against a claim.
fn told(claim: &PersistentVolumeClaim, index: &Index<'_>) -> Str {
    let all = index.claim_events.get(&claim.metadata.uid).into_iter().flatten();
    let own = all.filter(|told| !PROGRESS.contains(&told.reason.as_str()));
    let last = own.max_by_key(|told| told.last_timestamp);
    last.map_or_else(|| claim.status.phase.clone(), |told| told.message.clone())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Object;
    use crate::observe::CommittedState;
    use crate::wire::etcd::Value;
    use crate::wire::observer_notes::AppliedRevision;
    use serde_json::json;

    #[test]
    fn no_success_is_told_as_the_reason() {
        let claim = json!({"metadata": {"name": "data", "namespace": "default"}});
        let claim = Object::from_json(Kind::PersistentVolumeClaim, claim).expect("a claim");
        let claim = PersistentVolumeClaim::of(&claim).expect("a claim");
        let mut model = CommittedState::new(false);
        let rows = ["ExternalProvisioning", "Provisioning", "ProvisioningSucceeded"];
        for (revision, reason) in (1..).zip(rows) {
            let event = json!({"metadata": {"name": reason, "namespace": "default"}, "reason": reason,
                "message": reason, "involvedObject": {"kind": "PersistentVolumeClaim"}});
            let event = Object::from_json(Kind::Event, event).expect("an event");
            let changes = vec![(Str::from(reason), Some(Value::Object(event)))];
            let _ = model.apply(SimTime::ZERO, &AppliedRevision { member: 1, revision, changes });
        }
        assert_eq!(told(claim, &Index::of(&model)), "ExternalProvisioning");
    }
}

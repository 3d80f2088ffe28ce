//! The PVC retention policy: sets owner references so that claims are deleted with their pod or
//! set.
//!
//! A claim that shall go with the set is owned by the set; one that shall go when the set shrinks
//! is owned by its pod, as soon as that pod is too many. The garbage collector does the rest.
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_utils.go
//! (`isClaimOwnerUpToDate`, `updateClaimOwnerRefForSetAndPod`).

use crate::api::stateful_set::ClaimRetention;
use crate::api::{
    Kind, ObjectMeta, OwnerReference, PersistentVolumeClaim, Pod, Resource, StatefulSet,
};
use crate::wire::api::{ApiCall, Patch};

use super::super::controller_ref_manager::owner_reference;
use super::pod_identity;

/// Whether the reference is to the object of this kind and name, be it this one or an older one.
fn names(reference: &OwnerReference, kind: Kind, owner: &ObjectMeta) -> bool {
    reference.kind == kind && reference.name == owner.name
}

/// Whether a claim belongs to an older object of the same name.
#[must_use]
pub fn is_stale(claim: &PersistentVolumeClaim, kind: Kind, owner: &ObjectMeta) -> bool {
    let mut owners = claim.metadata.owner_references.iter();
    owners.any(|reference| names(reference, kind, owner) && reference.uid != owner.uid)
}

/// The writes that make a claim belong to whom the policy says; none when it does.
#[must_use]
pub fn patches(claim: &PersistentVolumeClaim, set: &StatefulSet, pod: &Pod) -> Vec<ApiCall> {
    let (of_set, of_pod) = (&set.metadata, &pod.metadata);
    if is_stale(claim, Kind::StatefulSet, of_set) || is_stale(claim, Kind::Pod, of_pod) {
        return Vec::new();
    }
    let policy = set.spec.persistent_volume_claim_retention_policy;
    let is_too_many = !pod_identity::is_in_range(&set.spec, pod_identity::ordinal(pod));
    let goes_with_pod = policy.when_scaled == ClaimRetention::Delete && is_too_many;
    let goes_with_set = policy.when_deleted == ClaimRetention::Delete && !goes_with_pod;
    let owners = &claim.metadata.owner_references;
    let is_ours = |owner: &OwnerReference| owner.uid == of_set.uid || owner.uid == of_pod.uid;
    let taken = owners.iter().any(|owner| owner.controller && !is_ours(owner));
    let mut patches = Vec::new();
    for (kind, owner, wanted) in
        [(Kind::StatefulSet, of_set, goes_with_set), (Kind::Pod, of_pod, goes_with_pod)]
    {
        let known = owners.iter().find(|known| known.uid == owner.uid);
        let adopt = wanted && !taken;
        if adopt == known.is_some_and(|known| known.controller) && (adopt || known.is_none()) {
            continue;
        }
        let owner = owner_reference(kind, owner);
        let patch = Patch::Owner { owner, adopt, uid: claim.metadata.uid, finalizer: None };
        let key = claim.key();
        let kind = Kind::PersistentVolumeClaim;
        patches.push(ApiCall::Patch { kind, key, patch: Box::new(patch) });
    }
    // A claim has one controller at a time: the old one goes first.
    let adopts = |call: &ApiCall| matches!(call, ApiCall::Patch { patch, .. } if matches!(**patch, Patch::Owner { adopt: true, .. }));
    patches.sort_by_key(adopts);
    patches
}

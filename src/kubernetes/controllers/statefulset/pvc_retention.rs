//! The PVC retention policy: sets owner references so that claims are deleted with their pod or
//! set.
//!
//! With `whenDeleted: Delete`, the StatefulSet owns the claim. With `whenScaled: Delete`, a pod becomes the
//! owner when a scale-down removes that pod. The garbage collector then deletes the claim.
//!
//! Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_utils.go
//! (`isClaimOwnerUpToDate`, `updateClaimOwnerRefForSetAndPod`).

use crate::api::stateful_set::ClaimRetention;
use crate::api::{
    Kind, ObjectMeta, OwnerReference, PersistentVolumeClaim, Pod, Resource, StatefulSet,
};
use crate::kernel::StableSort as _;
use crate::wire::api::{ApiCall, Patch};

use super::super::controller_ref_manager::owner_reference;
use super::pod_identity;

/// Returns whether an owner reference matches the owner's kind and name. The UID is not compared.
fn is_reference_to_owner(reference: &OwnerReference, kind: Kind, owner: &ObjectMeta) -> bool {
    reference.kind == kind && reference.name == owner.name
}

/// Whether the claim is owned by a previous object with the same name but a different UID.
pub fn has_stale_owner(claim: &PersistentVolumeClaim, kind: Kind, owner: &ObjectMeta) -> bool {
    let mut owners = claim.metadata.owner_references.iter();
    owners.any(|reference| {
        is_reference_to_owner(reference, kind, owner) && reference.uid != owner.uid
    })
}

/// The patches that make a claim's owner references match the retention policy.
pub fn owner_patches(claim: &PersistentVolumeClaim, set: &StatefulSet, pod: &Pod) -> Vec<ApiCall> {
    let (set_meta, pod_meta) = (&set.metadata, &pod.metadata);
    if has_stale_owner(claim, Kind::StatefulSet, set_meta)
        || has_stale_owner(claim, Kind::Pod, pod_meta)
    {
        return Vec::new();
    }
    let policy = set.spec.persistent_volume_claim_retention_policy;
    let is_condemned = !pod_identity::is_in_range(&set.spec, pod_identity::ordinal(pod));
    let pod_owns = policy.when_scaled == ClaimRetention::Delete && is_condemned;
    let set_owns = policy.when_deleted == ClaimRetention::Delete && !pod_owns;
    let owners = &claim.metadata.owner_references;
    let is_ours = |owner: &OwnerReference| owner.uid == set_meta.uid || owner.uid == pod_meta.uid;
    let has_other_controller = owners.iter().any(|owner| owner.controller && !is_ours(owner));
    let mut patches = Vec::new();
    for (kind, owner, should_own) in
        [(Kind::StatefulSet, set_meta, set_owns), (Kind::Pod, pod_meta, pod_owns)]
    {
        let existing = owners.iter().find(|existing| existing.uid == owner.uid);
        let adopt = should_own && !has_other_controller;
        if adopt == existing.is_some_and(|existing| existing.controller)
            && (adopt || existing.is_none())
        {
            continue;
        }
        let owner = owner_reference(kind, owner);
        let patch = Patch::Owner { owner, adopt, uid: claim.metadata.uid, finalizer: None };
        let key = claim.key();
        let kind = Kind::PersistentVolumeClaim;
        patches.push(ApiCall::Patch { kind, key, patch: Box::new(patch) });
    }
    // A claim can have only one controller, so remove the old reference first.
    let adopts = |call: &ApiCall| matches!(call, ApiCall::Patch { patch, .. } if matches!(**patch, Patch::Owner { adopt: true, .. }));
    patches.stable_sort_by_key(adopts);
    patches
}

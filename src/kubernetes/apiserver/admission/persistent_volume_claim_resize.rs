//! `PersistentVolumeClaimResize`: allows a claim to expand only if its StorageClass allows volume expansion.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/storage/persistentvolume/resize/admission.go.

use crate::api::{Kind, Object, ObjectKey, PersistentVolumeClaim, Resource as _, StorageClass};

use super::super::status_errors::forbidden;
use super::{AdmissionStop, Attributes, Operation, Plugin};

pub(super) struct PersistentVolumeClaimResize;

impl Plugin for PersistentVolumeClaimResize {
    fn handles_kind(&self, kind: Kind) -> bool {
        kind == Kind::PersistentVolumeClaim
    }

    /// Errors: `Forbidden` if the claim's class does not allow volume expansion.
    fn validate(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<(), AdmissionStop> {
        let new = object.and_then(PersistentVolumeClaim::of);
        let old = call.old.and_then(PersistentVolumeClaim::of);
        let Some((new, old)) = new.zip(old) else { return Ok(()) };
        let size = |claim: &PersistentVolumeClaim| claim.spec.resources.requests.clone();
        if call.operation != Operation::Update || size(new) == size(old) {
            return Ok(());
        }
        let class = call.get_from_cache_or_etcd::<StorageClass>(ObjectKey::new("", old.class()))?;
        if class.is_some_and(|class| class.allow_volume_expansion) {
            return Ok(());
        }
        let reason = "only dynamically provisioned pvc can be resized and the storageclass that \
                   provisions the pvc must support resize";
        Err(forbidden(Kind::PersistentVolumeClaim, &old.metadata.name, reason).into())
    }
}

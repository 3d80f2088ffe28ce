//! `StorageObjectInUseProtection`: adds the finalizers that keep a claim while a pod uses it, and a
//! volume while it is bound.
//!
//! The protection controllers remove the finalizers.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/storage/storageobjectinuseprotection/admission.go.

use crate::api::well_known_constants::{FINALIZER_PV_PROTECTION, FINALIZER_PVC_PROTECTION};
use crate::api::{Kind, Object};

use super::{AdmissionStop, Attributes, Plugin};

pub(super) struct StorageObjectInUseProtection;

impl Plugin for StorageObjectInUseProtection {
    fn handles_kind(&self, kind: Kind) -> bool {
        matches!(kind, Kind::PersistentVolumeClaim | Kind::PersistentVolume)
    }

    fn admit(
        &self,
        call: &Attributes<'_>,
        object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        if let Some(object) = object.filter(|_| call.is_object_creation()) {
            if object.kind() == Kind::PersistentVolumeClaim {
                object.meta_mut().set_finalizer(&FINALIZER_PVC_PROTECTION, true);
            } else if object.kind() == Kind::PersistentVolume {
                object.meta_mut().set_finalizer(&FINALIZER_PV_PROTECTION, true);
            }
        }
        Ok(())
    }
}

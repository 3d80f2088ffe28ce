//! `DefaultStorageClass`: gives a PersistentVolumeClaim without a class the default StorageClass.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/storage/storageclass/setdefault/admission.go.

use std::sync::Arc;

use crate::api::storage_class::default_class;
use crate::api::{Kind, Object, StorageClass};

use super::{AdmissionStop, Attributes, Plugin};

pub(super) struct DefaultStorageClass;

impl Plugin for DefaultStorageClass {
    fn handles_kind(&self, kind: Kind) -> bool {
        kind == Kind::PersistentVolumeClaim
    }

    fn admit(
        &self,
        call: &Attributes<'_>,
        object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        if let Some(Object::PersistentVolumeClaim(claim)) = object
            && call.is_object_creation()
            && !claim.names_class()
            && let Some(class) = default_class(call.list_cached::<StorageClass>())
        {
            Arc::make_mut(claim).spec.storage_class_name = Some(class.metadata.name.clone());
        }
        Ok(())
    }
}

//! `LimitRanger`: applies the namespace's default requests and limits to containers, and rejects
//! values outside its LimitRanges.
//!
//! Simplified: only the cache is consulted. Upstream also reads etcd when a namespace appears to have no
//! LimitRange.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/limitranger/admission.go.

use crate::api::{Kind, LimitRange, Object};
use crate::wire::decision_reasons::AdmissionDenial;

use super::super::status_errors::forbidden;
use super::{AdmissionStop, Attributes, Operation, Plugin};

pub(super) struct LimitRanger;

impl Plugin for LimitRanger {
    fn handles_kind(&self, kind: Kind) -> bool {
        matches!(kind, Kind::Pod | Kind::PersistentVolumeClaim)
    }

    fn admit(
        &self,
        call: &Attributes<'_>,
        object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        if let Some(Object::Pod(pod)) = object
            && call.is_object_creation()
        {
            call.list_in_namespace::<LimitRange>().for_each(|range| range.complete_pod(pod));
        }
        Ok(())
    }

    /// Errors: `Forbidden` if a value is outside the limits.
    fn validate(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<(), AdmissionStop> {
        // A pod's resources change only through the `resize` subresource, but any update can increase the
        // resources of a PersistentVolumeClaim.
        let resizes = call.subresource == "resize";
        let grows = call.kind == Kind::PersistentVolumeClaim && call.operation == Operation::Update;
        let Some(object) = object.filter(|_| {
            resizes || call.subresource.is_empty() && (call.operation == Operation::Create || grows)
        }) else {
            return Ok(());
        };
        if !matches!(object, Object::Pod(_) | Object::PersistentVolumeClaim(_)) {
            return Ok(());
        }
        match call.list_in_namespace::<LimitRange>().find_map(|range| range.refusal(object)) {
            Some(reason) => {
                let status = forbidden(call.kind, &call.key.name, &reason);
                Err(status.with_denial(AdmissionDenial::LimitRange(reason.into())).into())
            }
            None => Ok(()),
        }
    }
}

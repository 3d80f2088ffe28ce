//! `LimitRanger`: applies the namespace's default requests and limits to containers, and rejects
//! values outside its LimitRanges.
//!
//! Simplified: the objects' own cache answers at once, where upstream looks into etcd, too, when a
//! namespace seems to have no LimitRange.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/limitranger/admission.go.

use crate::api::{Kind, LimitRange, Object};

use super::super::status_errors::forbidden;
use super::{Attributes, Operation, Plugin, Stop};

/// The plugin.
pub(super) struct LimitRanger;

impl Plugin for LimitRanger {
    fn minds(&self, kind: Kind) -> bool {
        matches!(kind, Kind::Pod | Kind::PersistentVolumeClaim)
    }

    fn admit(&self, call: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Stop> {
        if let Some(Object::Pod(pod)) = object
            && call.makes_object()
        {
            call.in_namespace::<LimitRange>().for_each(|range| range.complete_pod(pod));
        }
        Ok(())
    }

    /// Errors: `Forbidden` for what lies outside the bounds.
    fn validate(&self, call: &Attributes<'_>, object: Option<&Object>) -> Result<(), Stop> {
        // The resources of a pod change only by its subresource; those of a claim can grow.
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
        match call.in_namespace::<LimitRange>().find_map(|range| range.refusal(object)) {
            Some(why) => Err(forbidden(call.kind, &call.key.name, &why).into()),
            None => Ok(()),
        }
    }
}

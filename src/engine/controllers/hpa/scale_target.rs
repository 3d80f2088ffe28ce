//! Reads the scale subresource of an HPA's target: its replica count and pod selector.
//!
//! The kind is resolved in the API group of the target's `apiVersion`. Four built-in kinds are scalable, as
//! are custom resources with a scale subresource.
//!
//! Simplified: no controllers run for custom resources, so an HPA that targets a scalable one does nothing.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go `reconcileAutoscaler`
//! `scaleForResourceMappings`; error messages: kubernetes/apimachinery:pkg/api/meta/errors.go
//! `NoKindMatchError`, kubernetes/kubernetes:pkg/registry/{apps,core}/*/storage/storage.go `ScaleREST`.

use std::borrow::Cow;

use serde_json::Value;

use crate::api::horizontal_pod_autoscaler::CrossVersionObjectReference;
use crate::api::{
    Deployment, Kind, LabelSelector, Object, ObjectKey, ReplicaSet, ReplicationController,
    StatefulSet, Str,
};

use super::super::informers::Caches;

/// The scale subresource of a target.
pub(super) struct TargetScale<'a> {
    pub(super) replicas: i32,
    /// The target's `status.replicas`.
    pub(super) existing: i32,
    pub(super) selector: Cow<'a, LabelSelector>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum GetScaleError {
    /// The API server's error message.
    Refused(String),
    /// The target has a scale subresource that is not simulated.
    Unknown,
}

pub(super) fn get_scale<'a>(
    caches: &'a Caches,
    namespace: &Str,
    target: &CrossVersionObjectReference,
) -> Result<TargetScale<'a>, GetScaleError> {
    let key = ObjectKey { namespace: namespace.clone(), name: target.name.clone() };
    let missing = |resource: &str| {
        GetScaleError::Refused(format!("{resource} \"{}\" not found", target.name))
    };
    let (replicas, existing, selector) = if target.kind == Kind::Deployment {
        let object = caches.get::<Deployment>(&key);
        let object = object.ok_or_else(|| missing("deployments.apps"))?;
        (object.spec.replicas, object.status.replicas, Cow::Borrowed(&object.spec.selector))
    } else if target.kind == Kind::ReplicaSet {
        let object = caches.get::<ReplicaSet>(&key);
        let object = object.ok_or_else(|| missing("replicasets.apps"))?;
        (object.spec.replicas, object.status.replicas, Cow::Borrowed(&object.spec.selector))
    } else if target.kind == Kind::StatefulSet {
        let object = caches.get::<StatefulSet>(&key);
        let object = object.ok_or_else(|| missing("statefulsets.apps"))?;
        (object.spec.replicas, object.status.replicas, Cow::Borrowed(&object.spec.selector))
    } else if target.kind == Kind::ReplicationController {
        let object = caches.get::<ReplicationController>(&key);
        let object = object.ok_or_else(|| missing("replicationcontrollers"))?;
        (
            object.spec.replicas,
            object.status.replicas,
            Cow::Owned(LabelSelector::of(object.spec.selector.clone())),
        )
    } else {
        return Err(unsupported_kind_error(caches, &key, target.kind));
    };
    Ok(TargetScale { replicas, existing, selector })
}

fn unsupported_kind_error(caches: &Caches, key: &ObjectKey, kind: Kind) -> GetScaleError {
    let group = kind.group();
    let message = match caches.served(kind) {
        None => format!("no matches for kind \"{kind}\" in group \"{group}\""),
        Some(served) if !has_scale_subresource(caches, served) => {
            "the server could not find the requested resource".to_owned()
        }
        Some(served) if caches.object(served, key).is_none() => {
            format!("{}.{group} \"{}\" not found", served.plural(), key.name)
        }
        Some(_) => return GetScaleError::Unknown,
    };
    GetScaleError::Refused(message)
}

fn has_scale_subresource(caches: &Caches, kind: Kind) -> bool {
    if !matches!(kind, Kind::Custom(_)) {
        return false;
    }
    let name = format!("{}.{}", kind.plural(), kind.group());
    let definition = caches.object(Kind::CustomResourceDefinition, &ObjectKey::new("", name));
    let Some(Object::Stored(definition)) = definition else { return true };
    let versions = definition.at("/spec/versions").and_then(Value::as_array);
    let has_scale = |version: &Value| version.pointer("/subresources/scale").is_some();
    versions.is_some_and(|versions| versions.iter().any(has_scale))
}

//! Reads the scale subresource of an HPA's target: its replica count and pod selector.
//!
//! The kind is resolved in the API group of the target's `apiVersion`. Four built-in kinds are scalable, as
//! are custom resources with a scale subresource.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go `reconcileAutoscaler`
//! `scaleForResourceMappings`; error messages: kubernetes/apimachinery:pkg/api/meta/errors.go
//! `NoKindMatchError`, kubernetes/kubernetes:pkg/registry/{apps,core}/*/storage/storage.go `ScaleREST`.

use std::borrow::Cow;

use crate::api::custom_resources::ScalePaths;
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

/// Errors: returns the message that the API server would give, for example if the target does not exist.
pub(super) fn get_scale<'a>(
    caches: &'a Caches,
    namespace: &Str,
    target: &CrossVersionObjectReference,
) -> Result<TargetScale<'a>, String> {
    let key = ObjectKey { namespace: namespace.clone(), name: target.name.clone() };
    let missing = |resource: &str| format!("{resource} \"{}\" not found", target.name);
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
        return get_custom_scale(caches, &key, target.kind);
    };
    Ok(TargetScale { replicas, existing, selector })
}

fn get_custom_scale<'a>(
    caches: &Caches,
    key: &ObjectKey,
    kind: Kind,
) -> Result<TargetScale<'a>, String> {
    let group = kind.group();
    let kind = caches
        .served(kind)
        .ok_or_else(|| format!("no matches for kind \"{kind}\" in group \"{group}\""))?;
    let no_subresource = || "the server could not find the requested resource".to_owned();
    let resource = ObjectKey::new("", format!("{}.{group}", kind.plural()));
    let Some(Object::Stored(definition)) = caches.object(Kind::CustomResourceDefinition, &resource)
    else {
        return Err(no_subresource());
    };
    let object =
        caches.object(kind, key).ok_or_else(|| format!("{resource} \"{}\" not found", key.name))?;
    let paths = ScalePaths::find(&definition, &object).ok_or_else(no_subresource)?;
    Ok(TargetScale {
        replicas: paths.desired_replicas(&object)?,
        existing: paths.current_replicas(&object),
        selector: Cow::Owned(paths.selector(&object).unwrap_or_default()),
    })
}

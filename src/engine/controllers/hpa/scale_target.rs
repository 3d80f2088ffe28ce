//! The scale of a target: its desired replicas and its pods.
//!
//! The kind is looked for in the group that the target's version names. Four kinds of Kubernetes can be
//! scaled; custom ones can if their definition says so.
//!
//! Simplified: nobody here works on custom resources, so that an autoscaler of one is left alone as soon
//! as its scale could be read.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go `reconcileAutoscaler`
//! `scaleForResourceMappings`; in whose words it fails: kubernetes/apimachinery:pkg/api/meta/errors.go
//! `NoKindMatchError`, kubernetes/kubernetes:pkg/registry/{apps,core}/*/storage/storage.go `ScaleREST`.

use std::borrow::Cow;

use serde_json::Value;

use crate::api::horizontal_pod_autoscaler::CrossVersionObjectReference;
use crate::api::{
    Deployment, Kind, LabelSelector, Object, ObjectKey, ReplicaSet, ReplicationController,
    StatefulSet, Str,
};

use super::super::informers::Caches;

/// A target, as far as it can be scaled.
pub(super) struct Scale<'a> {
    pub(super) replicas: i32,
    /// How many pods its status counts.
    pub(super) existing: i32,
    pub(super) selector: Cow<'a, LabelSelector>,
}

/// Why there is no scale.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum NoScale {
    /// The API server says so, in these words.
    Refused(String),
    /// There is one, but nobody here knows it.
    Unknown,
}

/// The scale of a target.
pub(super) fn scale_of<'a>(
    caches: &'a Caches,
    namespace: &Str,
    target: &CrossVersionObjectReference,
) -> Result<Scale<'a>, NoScale> {
    let key = ObjectKey { namespace: namespace.clone(), name: target.name.clone() };
    let missing = |what: &str| NoScale::Refused(format!("{what} \"{}\" not found", target.name));
    let (replicas, existing, selector) = if target.kind == Kind::Deployment {
        let found = caches.get::<Deployment>(&key);
        let found = found.ok_or_else(|| missing("deployments.apps"))?;
        (found.spec.replicas, found.status.replicas, Cow::Borrowed(&found.spec.selector))
    } else if target.kind == Kind::ReplicaSet {
        let found = caches.get::<ReplicaSet>(&key);
        let found = found.ok_or_else(|| missing("replicasets.apps"))?;
        (found.spec.replicas, found.status.replicas, Cow::Borrowed(&found.spec.selector))
    } else if target.kind == Kind::StatefulSet {
        let found = caches.get::<StatefulSet>(&key);
        let found = found.ok_or_else(|| missing("statefulsets.apps"))?;
        (found.spec.replicas, found.status.replicas, Cow::Borrowed(&found.spec.selector))
    } else if target.kind == Kind::ReplicationController {
        let found = caches.get::<ReplicationController>(&key);
        let found = found.ok_or_else(|| missing("replicationcontrollers"))?;
        (
            found.spec.replicas,
            found.status.replicas,
            Cow::Owned(LabelSelector::of(found.spec.selector.clone())),
        )
    } else {
        return Err(of_another_kind(caches, &key, target.kind));
    };
    Ok(Scale { replicas, existing, selector })
}

/// Why the scale of an object of any other kind cannot be read.
fn of_another_kind(caches: &Caches, key: &ObjectKey, kind: Kind) -> NoScale {
    let group = kind.group();
    let why = match caches.served(kind) {
        None => format!("no matches for kind \"{kind}\" in group \"{group}\""),
        Some(served) if !can_be_scaled(caches, served) => {
            "the server could not find the requested resource".to_owned()
        }
        Some(served) if caches.object(served, key).is_none() => {
            format!("{}.{group} \"{}\" not found", served.plural(), key.name)
        }
        Some(_) => return NoScale::Unknown,
    };
    NoScale::Refused(why)
}

/// Whether the definition of a custom kind gives its objects a scale.
fn can_be_scaled(caches: &Caches, kind: Kind) -> bool {
    if !matches!(kind, Kind::Custom(_)) {
        return false;
    }
    let name = format!("{}.{}", kind.plural(), kind.group());
    let definition = caches.object(Kind::CustomResourceDefinition, &ObjectKey::new("", name));
    let Some(Object::Stored(definition)) = definition else { return true };
    let versions = definition.at("/spec/versions").and_then(Value::as_array);
    let has_scale = |version: &Value| version.pointer("/subresources/scale").is_some();
    versions.is_some_and(|all| all.iter().any(has_scale))
}

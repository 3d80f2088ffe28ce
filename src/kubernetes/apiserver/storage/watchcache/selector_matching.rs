//! Matches objects against the namespace and selectors of a list or watch.

use crate::api::Object;
use crate::wire::api::{FieldSelector, ListWatchScope};

pub(crate) fn matches_scope(scope: &ListWatchScope, object: &Object) -> bool {
    let meta = object.meta();
    in_namespace(scope, object)
        && scope.labels.as_ref().is_none_or(|selector| selector.matches(&meta.labels))
        && match &scope.field {
            None => true,
            Some(FieldSelector::Name(name)) => meta.name == *name,
            Some(FieldSelector::NodeName(node)) => {
                matches!(object, Object::Pod(pod) if pod.spec.node_name == *node)
            }
        }
}

pub(crate) fn in_namespace(scope: &ListWatchScope, object: &Object) -> bool {
    scope.namespace.as_ref().is_none_or(|namespace| *namespace == object.meta().namespace)
}

pub(crate) const fn has_selectors(scope: &ListWatchScope) -> bool {
    scope.labels.is_some() || scope.field.is_some()
}

/// Whether every object is in `scope`.
pub(crate) const fn is_unfiltered(scope: &ListWatchScope) -> bool {
    scope.namespace.is_none() && scope.labels.is_none() && scope.field.is_none()
}

pub(crate) fn with_resource_version(object: &Object, version: u64) -> Object {
    let mut object = object.clone();
    object.meta_mut().resource_version = version;
    object
}

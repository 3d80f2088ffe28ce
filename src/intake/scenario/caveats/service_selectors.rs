//! Caveats for Services that select no pod of the manifests, when a program in them could create
//! one.

use super::object_index::Objects;
use super::{Caveat, Turn, may, predict_generated_secrets};
use crate::api::rbac::RbacPolicy;
use crate::api::{Kind, Service};
use crate::scenario::manifest::Manifest;

/// Kinds whose objects are pods or make some.
const MAKE_PODS: [Kind; 5] =
    [Kind::Pod, Kind::DaemonSet, Kind::Deployment, Kind::ReplicaSet, Kind::StatefulSet];

/// Services that mean no pod of the manifests, where a program of them may label pods or make some, as
/// operators do.
pub(super) fn services(manifests: &[&Manifest], objects: &Objects<'_>) -> Vec<Caveat> {
    let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
    let allowed = |verb: &str, kind: Kind| items().any(|it| may(&it.node, verb, kind));
    let is_made = || {
        let mut kinds = MAKE_PODS.into_iter().filter(|kind| allowed("create", *kind)).peekable();
        if kinds.peek().is_none() {
            return false;
        }
        let policy = RbacPolicy::of(items().map(|item| &item.object));
        kinds.any(|kind| {
            items().any(|item| predict_generated_secrets::may_create(&item.object, &policy, kind))
        })
    };
    if !allowed("patch", Kind::Pod) && !allowed("update", Kind::Pod) && !is_made() {
        return Vec::new();
    }
    let services = items().filter_map(|it| Some((&it.object, it.object.as_kind::<Service>()?)));
    let alone = services.filter(|(_, service)| {
        !service.spec.selector.is_empty() && objects.behind(service).is_empty()
    });
    alone.map(|(object, _)| Caveat::new(object, "spec.selector", Turn::Brings)).collect()
}

//! Caveats for Services whose selector matches no pod in the manifests, when a program in the manifests could
//! create a matching pod.

use super::object_index::ObjectIndex;
use super::{Caveat, CaveatKind, predict_generated_secrets, role_allows};
use crate::api::rbac::RbacPolicy;
use crate::api::{Kind, Service};
use crate::manifest::Manifest;

const WORKLOAD_KINDS: [Kind; 5] =
    [Kind::Pod, Kind::DaemonSet, Kind::Deployment, Kind::ReplicaSet, Kind::StatefulSet];

/// Caveats for Services that match no pod, if an operator in the manifests may label or create pods.
pub(super) fn unmatched_selector_caveats(
    manifests: &[&Manifest],
    objects: &ObjectIndex<'_>,
) -> Vec<Caveat> {
    let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
    let allowed =
        |verb: &str, kind: Kind| items().any(|entry| role_allows(&entry.node, verb, kind));
    let creates_pods = || {
        let mut kinds =
            WORKLOAD_KINDS.into_iter().filter(|kind| allowed("create", *kind)).peekable();
        if kinds.peek().is_none() {
            return false;
        }
        let policy = RbacPolicy::of(items().map(|item| &item.object));
        kinds.any(|kind| {
            items().any(|item| {
                predict_generated_secrets::is_authorized_to_create(&item.object, &policy, kind)
            })
        })
    };
    if !allowed("patch", Kind::Pod) && !allowed("update", Kind::Pod) && !creates_pods() {
        return Vec::new();
    }
    let services =
        items().filter_map(|entry| Some((&entry.object, entry.object.as_kind::<Service>()?)));
    let unmatched = services.filter(|(_, service)| {
        !service.spec.selector.is_empty() && objects.workloads_selected_by(service).is_empty()
    });
    unmatched.map(|(object, _)| Caveat::new(object, "spec.selector", CaveatKind::Brings)).collect()
}

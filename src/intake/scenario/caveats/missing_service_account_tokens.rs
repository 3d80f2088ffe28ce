//! Caveats for service accounts whose tokens work here but would not in a real cluster.
//!
//! Simplified: the tokens that the cluster issues for its add-ons are believed, so kube-proxy and CoreDNS go on
//! working here when their accounts are gone. Those of controllers are made again in a real cluster, too.

use super::object_index::Objects;
use super::{Caveat, Turn};
use crate::api::{Kind, Object};
use crate::scenario::steps::Action;
use crate::wire::ingress_routing_table::controller_for_image;

/// The accounts in `kube-system` of kubeadm's add-ons.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/{proxy,dns}.
pub(in crate::scenario) const OF_ADD_ONS: [&str; 2] = ["coredns", "kube-proxy"];

/// One doubt for each such deletion.
pub(in crate::scenario) fn deleted(steps: &[&Action]) -> Vec<Caveat> {
    let doubt = |step: &&Action| {
        let Action::Delete(delete) = step else { return None };
        let of = &delete.of.value;
        let is_meant = |own: &&str| of.matches(Kind::ServiceAccount, "kube-system", own);
        OF_ADD_ONS.iter().any(is_meant).then(|| Caveat {
            object: format!("{}/{}", of.kind.name(), of.name),
            field: "delete".to_owned(),
            turn: Turn::Forbidden,
            of: of.clone(),
            client: None,
            left_out: 0,
        })
    };
    steps.iter().filter_map(doubt).collect()
}

/// Ingress controllers whose account gives its pods no token.
///
/// Simplified: here only a pod itself can decline it.
pub(super) fn without_token(all: &Objects<'_>) -> Vec<Caveat> {
    const FIELD: &str = "automountServiceAccountToken";
    let declines = |object: &&&Object| {
        let Some(spec) = object.pod_spec().filter(|own| own.rest.get(FIELD).is_none()) else {
            return false;
        };
        let account = || {
            all.named(Kind::ServiceAccount, (&object.meta().namespace, &spec.service_account_name))
        };
        spec.containers.iter().any(|own| controller_for_image(&own.image).is_some())
            && account().is_some_and(|own| own.to_json()[FIELD] == false)
    };
    let doubts =
        |own: &&Object| [Turn::Forbidden, Turn::Blocks].map(|turn| Caveat::new(own, FIELD, turn));
    all.iter().filter(declines).flat_map(doubts).collect()
}

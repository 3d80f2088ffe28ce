//! Roles of the cluster's own programs that a scenario deletes.
//!
//! Simplified: most controllers call as the controller manager, and kube-proxy and CoreDNS not as the
//! accounts of their pods, so they go on working here when their roles are gone.

use super::{Doubt, Turn};
use crate::api::{Kind, Object};
use crate::scenario::steps::Action;

/// How the names of such roles and bindings begin.
/// Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go,
/// cmd/kubeadm/app/phases/addons/{proxy,dns}.
const OF_COMPONENTS: [&str; 4] =
    ["system:controller:", "kubeadm:node-proxier", "system:node-proxier", "system:coredns"];

/// The controllers that are refused here, too, when they make pods or sets without their role; their
/// deletions pass.
const REFUSED: [&str; 6] = [
    "cronjob-controller",
    "daemon-set-controller",
    "deployment-controller",
    "job-controller",
    "replicaset-controller",
    "statefulset-controller",
];

/// One doubt for each such deletion.
pub(in crate::scenario) fn deleted(steps: &[&Action], objects: &[&Object]) -> Vec<Doubt> {
    let only_makes = || steps.iter().all(|step| asks_for_no_deletion(step, objects));
    let doubt = |step: &&Action| {
        let Action::Delete(delete) = step else { return None };
        let of = &delete.of.value;
        let start = of.name.trim_end_matches('*');
        let is_meant =
            |own: &&str| start.starts_with(own) || of.is_pattern() && own.starts_with(start);
        let is_played = start
            .strip_prefix(OF_COMPONENTS[0])
            .is_some_and(|own| REFUSED.contains(&own) && only_makes());
        (are_rights(of.kind) && OF_COMPONENTS.iter().any(is_meant) && !is_played).then(|| Doubt {
            object: format!("{}/{}", of.kind.name(), of.name),
            field: "delete".to_owned(),
            turn: Turn::Forbidden,
            of: of.clone(),
            client: None,
        })
    };
    steps.iter().filter_map(doubt).collect()
}

/// Whether a step can at most make a controller create something: it deletes by itself, or scales up.
fn asks_for_no_deletion(step: &Action, objects: &[&Object]) -> bool {
    let Action::Scale(scale) = step else { return matches!(step, Action::Delete(_)) };
    let mut named = objects
        .iter()
        .filter(|own| scale.of.value.matches(own.kind(), &own.meta().namespace, &own.meta().name));
    named.any(|own| {
        own.replicas().is_some_and(|before| i64::from(before) < i64::from(scale.replicas))
    })
}

/// Whether objects of a kind give rights in the whole cluster: without them anything may stop.
pub(super) fn are_rights(kind: Kind) -> bool {
    [Kind::ClusterRole, Kind::ClusterRoleBinding].contains(&kind)
}

//! Roles of the cluster's own programs that a scenario deletes.
//!
//! Simplified: most controllers call as the controller manager, and kube-proxy and CoreDNS not as the
//! accounts of their pods, so they go on working here when their roles are gone.

use super::{Doubt, Turn};
use crate::api::Kind;
use crate::scenario::steps::Action;

/// How the names of such roles and bindings begin.
/// Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go,
/// cmd/kubeadm/app/phases/addons/{proxy,dns}.
const OF_COMPONENTS: [&str; 4] =
    ["system:controller:", "kubeadm:node-proxier", "system:node-proxier", "system:coredns"];

/// The controllers that are refused here, too, when they make pods or sets without their role.
const REFUSED: [&str; 6] = [
    "cronjob-controller",
    "daemon-set-controller",
    "deployment-controller",
    "job-controller",
    "replicaset-controller",
    "statefulset-controller",
];

/// One doubt for each such deletion.
pub(in crate::scenario) fn deleted<'s>(steps: impl Iterator<Item = &'s Action>) -> Vec<Doubt> {
    let doubt = |step: &Action| {
        let Action::Delete(delete) = step else { return None };
        let of = &delete.of.value;
        let start = of.name.trim_end_matches('*');
        let is_meant =
            |own: &&str| start.starts_with(own) || of.is_pattern() && own.starts_with(start);
        let is_played =
            start.strip_prefix(OF_COMPONENTS[0]).is_some_and(|own| REFUSED.contains(&own));
        (are_rights(of.kind) && OF_COMPONENTS.iter().any(is_meant) && !is_played).then(|| Doubt {
            object: format!("{}/{}", of.kind.name(), of.name),
            field: "delete".to_owned(),
            turn: Turn::Forbidden,
            of: of.clone(),
            client: None,
        })
    };
    steps.filter_map(doubt).collect()
}

/// Whether objects of a kind give rights in the whole cluster: without them anything may stop.
pub(super) fn are_rights(kind: Kind) -> bool {
    [Kind::ClusterRole, Kind::ClusterRoleBinding].contains(&kind)
}

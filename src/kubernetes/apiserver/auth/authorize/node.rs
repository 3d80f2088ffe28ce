//! The Node authorizer: limits a kubelet to its own node and the objects that its pods use.
//!
//! A stolen node certificate therefore exposes only that node's Secrets. The `NodeRestriction` admission
//! plugin checks the contents of writes. This authorizer never denies, so a role can grant a node more.
//!
//! Simplified: upstream keeps a graph of nodes, pods and their dependencies. Here the cache is searched, and
//! only for callers other than the kubelet, which never requests unrelated objects.
//! Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/node/node_authorizer.go,
//! plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go `NodeRules`.

use crate::api::well_known_constants::NS_KUBE_NODE_LEASE;
use crate::api::{Kind, ObjectKey, Pod, Resource as _};
use crate::wire::api::FieldSelector;

use super::super::authenticate::UserIdentity;
use super::{AuthzAttributes, AuthzContext, Decision};

/// The kinds that every node may read cluster-wide.
const READ_BY_ALL: [Kind; 3] = [Kind::Service, Kind::CSIDriver, Kind::RuntimeClass];

/// The kinds that a node may read if one of its pods uses the object.
const USED_BY_PODS: [Kind; 7] = [
    Kind::Secret,
    Kind::ConfigMap,
    Kind::ServiceAccount,
    Kind::PersistentVolumeClaim,
    Kind::PersistentVolume,
    Kind::VolumeAttachment,
    Kind::ResourceClaim,
];

/// The result of a Node authorizer check. An error holds the reason why the request is not allowed, which may
/// be empty.
type NodeAuthzResult = Result<(), String>;

pub(super) fn authorize_node(
    identity: &UserIdentity,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> Decision {
    match identity.node_name().map(|node| check_request((identity, node), attrs, authz)) {
        Some(Ok(())) => Decision::Allow,
        Some(Err(_)) | None => Decision::NoOpinion,
    }
}

/// The reason to include in a node's 403 response.
pub(super) fn denial_reason(
    identity: &UserIdentity,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> Option<String> {
    check_request((identity, identity.node_name()?), attrs, authz)
        .err()
        .filter(|reason| !reason.is_empty())
}

fn check_request(
    (identity, node): (&UserIdentity, &str),
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> NodeAuthzResult {
    let Some(kind) = attrs.resource.kind else { return Err(String::new()) };
    let reads = matches!(attrs.verb, "get" | "list" | "watch");
    let writes = matches!(attrs.verb, "create" | "update" | "patch");
    if kind == Kind::Pod {
        check_pod_access(node, attrs, authz)
    } else if kind == Kind::Lease {
        check_lease_access(node, attrs)
    } else if kind == Kind::Node {
        check_node_access(node, attrs, (reads, writes))
    } else if USED_BY_PODS.contains(&kind) {
        if identity.is_kubelet && reads {
            Ok(())
        } else {
            check_pod_dependency(node, kind, attrs, authz)
        }
    } else if kind == Kind::CSINode {
        let reason = "can only access CSINode with the same name as the requesting node";
        require_or_deny(attrs.verb == "create" || attrs.name == node, reason)
    } else if kind == Kind::CertificateSigningRequest {
        require_or_deny(attrs.subresource.is_empty() && (reads || attrs.verb == "create"), "")
    } else if kind == Kind::ResourceSlice {
        if attrs.verb == "create" {
            Ok(())
        } else {
            check_related_to_node(node, kind, attrs, authz)
        }
    } else {
        require_or_deny(kind == Kind::Event && writes || reads && READ_BY_ALL.contains(&kind), "")
    }
}

fn require_or_deny(condition: bool, reason: &str) -> NodeAuthzResult {
    if condition { Ok(()) } else { Err(reason.to_owned()) }
}

fn check_pod_access(
    node: &str,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> NodeAuthzResult {
    match (attrs.subresource, attrs.verb) {
        ("status", "update" | "patch") | ("", "create" | "delete") | ("eviction", "create") => {
            Ok(())
        }
        ("", "get") => check_related_to_node(node, Kind::Pod, attrs, authz),
        ("", "list" | "watch") if !attrs.name.is_empty() => {
            check_related_to_node(node, Kind::Pod, attrs, authz)
        }
        ("", "list" | "watch") => {
            let field = attrs.scope.and_then(|scope| scope.field.as_ref());
            let selects_node = matches!(field, Some(FieldSelector::NodeName(name)) if name == node);
            require_or_deny(
                selects_node,
                "can only list/watch pods with spec.nodeName field selector",
            )
        }
        _ => Err(String::new()),
    }
}

fn check_lease_access(node: &str, attrs: &AuthzAttributes<'_>) -> NodeAuthzResult {
    let verbs = ["get", "create", "update", "patch", "delete"];
    require_or_deny(
        verbs.contains(&attrs.verb),
        "can only get, create, update, patch, or delete a node lease",
    )?;
    require_or_deny(
        attrs.namespace == NS_KUBE_NODE_LEASE,
        "can only access leases in the \"kube-node-lease\" system namespace",
    )?;
    let reason = "can only access node lease with the same name as the requesting node";
    require_or_deny(attrs.verb == "create" || attrs.name == node, reason)
}

fn check_node_access(
    node: &str,
    attrs: &AuthzAttributes<'_>,
    (reads, writes): (bool, bool),
) -> NodeAuthzResult {
    match attrs.name {
        _ if !reads => require_or_deny(writes, ""),
        name if name == node => Ok(()),
        "" => Err(format!("node '{node}' cannot read all nodes, only its own Node object")),
        name => Err(format!("node '{node}' cannot read '{name}', only its own Node object")),
    }
}

/// Checks access to a kind in `USED_BY_PODS`.
fn check_pod_dependency(
    node: &str,
    kind: Kind,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> NodeAuthzResult {
    match (kind, attrs.subresource, attrs.verb) {
        (Kind::ServiceAccount, "token", "create")
        | (Kind::PersistentVolumeClaim, "status", "update" | "patch") => {}
        (Kind::Secret | Kind::ConfigMap, _, verb) => {
            let reads = matches!(verb, "get" | "list" | "watch");
            require_or_deny(reads, "can only read resources of this type")?;
            require_or_deny(
                !attrs.namespace.is_empty(),
                "can only read namespaced object of this type",
            )?;
        }
        (_, _, verb) => {
            require_or_deny(verb == "get", "can only get individual resources of this type")?
        }
    }
    check_related_to_node(node, kind, attrs, authz)
}

/// Requires the object to be related to the node.
fn check_related_to_node(
    node: &str,
    kind: Kind,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> NodeAuthzResult {
    require_or_deny(!attrs.name.is_empty(), "No Object name found")?;
    let key = ObjectKey::new(attrs.namespace, attrs.name);
    if has_path_from_node(node, (kind, &key), authz) {
        return Ok(());
    }
    Err(format!("no relationship found between node '{node}' and this object"))
}

fn has_path_from_node(
    node: &str,
    (kind, key): (Kind, &ObjectKey),
    authz: &AuthzContext<'_>,
) -> bool {
    let stored = || Some(authz.caches.get(kind.index())?.get(key)?.object.to_json());
    if matches!(kind, Kind::Pod | Kind::VolumeAttachment | Kind::ResourceSlice) {
        return stored().is_some_and(|json| json["spec"]["nodeName"] == node);
    }
    if kind == Kind::PersistentVolume {
        return stored().is_some_and(|json| {
            let claim_ref =
                |name: &str| json["spec"]["claimRef"][name].as_str().unwrap_or_default();
            let claim = ObjectKey::new(claim_ref("namespace"), claim_ref("name"));
            has_path_from_node(node, (Kind::PersistentVolumeClaim, &claim), authz)
        });
    }
    let pods =
        authz.caches.get(Kind::Pod.index()).into_iter().flat_map(|cache| cache.pods_on_node(node));
    pods.filter_map(Pod::of).any(|pod| {
        pod.spec.node_name == node
            && pod.metadata.namespace == key.namespace
            && pod.uses(kind, &key.name)
    })
}

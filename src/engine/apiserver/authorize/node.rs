//! The Node authorizer: allows a kubelet its own operations, and reads of only the objects that the
//! pods on its node need.
//!
//! So whoever steals a machine's certificate gets the Secrets of that machine, and not those of the
//! cluster. What a write may hold is for the admission plugin `NodeRestriction` to say. This authorizer
//! never says no: a role can give a node more.
//!
//! Simplified: upstream keeps a graph from nodes over pods to what they use; here the cache is searched,
//! and only for somebody who is not the kubelet itself, which asks for nothing else.
//! Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/node/node_authorizer.go,
//! plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go `NodeRules`.

use crate::api::well_known_constants::NS_KUBE_NODE_LEASE;
use crate::api::{Kind, ObjectKey, Pod, Resource as _};
use crate::wire::api::FieldSelector;

use super::super::authenticate::Identity;
use super::{Attributes, Decision, Rights};

/// What every node may read of the whole cluster.
const READ_BY_ALL: [Kind; 3] = [Kind::Service, Kind::CSIDriver, Kind::RuntimeClass];

/// What a node may read where one of its pods uses it.
const USED_BY_PODS: [Kind; 7] = [
    Kind::Secret,
    Kind::ConfigMap,
    Kind::ServiceAccount,
    Kind::PersistentVolumeClaim,
    Kind::PersistentVolume,
    Kind::VolumeAttachment,
    Kind::ResourceClaim,
];

/// Allowed, or why not; that may be empty.
type Verdict = Result<(), String>;

pub(super) fn node(who: &Identity, what: &Attributes<'_>, rights: &Rights<'_>) -> Decision {
    match who.node().map(|node| judge((who, node), what, rights)) {
        Some(Ok(())) => Decision::Allow,
        Some(Err(_)) | None => Decision::NoOpinion,
    }
}

/// What a node is told beside its 403.
pub(super) fn reason(who: &Identity, what: &Attributes<'_>, rights: &Rights<'_>) -> Option<String> {
    judge((who, who.node()?), what, rights).err().filter(|why| !why.is_empty())
}

fn judge((who, node): (&Identity, &str), what: &Attributes<'_>, rights: &Rights<'_>) -> Verdict {
    let Some(kind) = what.resource.kind else { return Err(String::new()) };
    let reads = matches!(what.verb, "get" | "list" | "watch");
    let writes = matches!(what.verb, "create" | "update" | "patch");
    if kind == Kind::Pod {
        pod(node, what, rights)
    } else if kind == Kind::Lease {
        lease(node, what)
    } else if kind == Kind::Node {
        own_node(node, what, (reads, writes))
    } else if USED_BY_PODS.contains(&kind) {
        if who.is_kubelet && reads { Ok(()) } else { used(node, kind, what, rights) }
    } else if kind == Kind::CSINode {
        let why = "can only access CSINode with the same name as the requesting node";
        need(what.verb == "create" || what.name == node, why)
    } else if kind == Kind::CertificateSigningRequest {
        need(what.subresource.is_empty() && (reads || what.verb == "create"), "")
    } else if kind == Kind::ResourceSlice {
        if what.verb == "create" { Ok(()) } else { related(node, kind, what, rights) }
    } else {
        need(kind == Kind::Event && writes || reads && READ_BY_ALL.contains(&kind), "")
    }
}

fn need(holds: bool, why: &str) -> Verdict {
    if holds { Ok(()) } else { Err(why.to_owned()) }
}

fn pod(node: &str, what: &Attributes<'_>, rights: &Rights<'_>) -> Verdict {
    match (what.subresource, what.verb) {
        ("status", "update" | "patch") | ("", "create" | "delete") | ("eviction", "create") => {
            Ok(())
        }
        ("", "get") => related(node, Kind::Pod, what, rights),
        ("", "list" | "watch") if !what.name.is_empty() => related(node, Kind::Pod, what, rights),
        ("", "list" | "watch") => {
            let field = what.scope.and_then(|scope| scope.field.as_ref());
            let is_own = matches!(field, Some(FieldSelector::NodeName(own)) if own == node);
            need(is_own, "can only list/watch pods with spec.nodeName field selector")
        }
        _ => Err(String::new()),
    }
}

fn lease(node: &str, what: &Attributes<'_>) -> Verdict {
    let verbs = ["get", "create", "update", "patch", "delete"];
    need(
        verbs.contains(&what.verb),
        "can only get, create, update, patch, or delete a node lease",
    )?;
    need(
        what.namespace == NS_KUBE_NODE_LEASE,
        "can only access leases in the \"kube-node-lease\" system namespace",
    )?;
    let why = "can only access node lease with the same name as the requesting node";
    need(what.verb == "create" || what.name == node, why)
}

fn own_node(node: &str, what: &Attributes<'_>, (reads, writes): (bool, bool)) -> Verdict {
    match what.name {
        _ if !reads => need(writes, ""),
        name if name == node => Ok(()),
        "" => Err(format!("node '{node}' cannot read all nodes, only its own Node object")),
        name => Err(format!("node '{node}' cannot read '{name}', only its own Node object")),
    }
}

/// One of the objects that pods use.
fn used(node: &str, kind: Kind, what: &Attributes<'_>, rights: &Rights<'_>) -> Verdict {
    match (kind, what.subresource, what.verb) {
        (Kind::ServiceAccount, "token", "create")
        | (Kind::PersistentVolumeClaim, "status", "update" | "patch") => {}
        (Kind::Secret | Kind::ConfigMap, _, verb) => {
            let reads = matches!(verb, "get" | "list" | "watch");
            need(reads, "can only read resources of this type")?;
            need(!what.namespace.is_empty(), "can only read namespaced object of this type")?;
        }
        (_, _, verb) => need(verb == "get", "can only get individual resources of this type")?,
    }
    related(node, kind, what, rights)
}

/// Whether a way leads from the node to the object.
fn related(node: &str, kind: Kind, what: &Attributes<'_>, rights: &Rights<'_>) -> Verdict {
    need(!what.name.is_empty(), "No Object name found")?;
    let key = ObjectKey::new(what.namespace, what.name);
    if leads_to(node, (kind, &key), rights) {
        return Ok(());
    }
    Err(format!("no relationship found between node '{node}' and this object"))
}

fn leads_to(node: &str, (kind, key): (Kind, &ObjectKey), rights: &Rights<'_>) -> bool {
    let stored = || Some(rights.caches.get(kind.index())?.get(key)?.object.to_json());
    if matches!(kind, Kind::Pod | Kind::VolumeAttachment | Kind::ResourceSlice) {
        return stored().is_some_and(|own| own["spec"]["nodeName"] == node);
    }
    if kind == Kind::PersistentVolume {
        return stored().is_some_and(|own| {
            let part = |name: &str| own["spec"]["claimRef"][name].as_str().unwrap_or_default();
            let claim = ObjectKey::new(part("namespace"), part("name"));
            leads_to(node, (Kind::PersistentVolumeClaim, &claim), rights)
        });
    }
    let pods =
        rights.caches.get(Kind::Pod.index()).into_iter().flat_map(|cache| cache.on_node(node));
    pods.filter_map(Pod::of).any(|pod| {
        pod.spec.node_name == node
            && pod.metadata.namespace == key.namespace
            && pod.uses(kind, &key.name)
    })
}

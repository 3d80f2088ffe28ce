//! `NodeRestriction`: limits a kubelet to its own Node and the pods bound to it, and keeps it from
//! changing its Node to attract other pods.
//!
//! The authorizer judges by names; this plugin judges by the objects.
//!
//! Simplified: a kubelet of the cluster registers with all labels that its machine was given, where
//! upstream an administrator adds those that it may not set; and it may show a static pod before it knows
//! its Node. Whoever else has a node's certificate is held to all rules.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/noderestriction/admission.go.

use crate::api::{Kind, Labels, Node, Object, Pod, Resource as _};

use super::super::status_errors::forbidden;
use super::{Attributes, Operation, Plugin, Stop};

/// The annotation of a mirror of a static pod.
const MIRROR: &str = "kubernetes.io/config.mirror";

/// The labels of Kubernetes' own domains that a kubelet may set.
/// Source: kubernetes/kubelet:pkg/apis/well_known_labels.go.
const KUBELET_LABELS: [&str; 11] = [
    "kubernetes.io/hostname",
    "kubernetes.io/os",
    "kubernetes.io/arch",
    "beta.kubernetes.io/os",
    "beta.kubernetes.io/arch",
    "beta.kubernetes.io/instance-type",
    "node.kubernetes.io/instance-type",
    "topology.kubernetes.io/zone",
    "topology.kubernetes.io/region",
    "failure-domain.beta.kubernetes.io/zone",
    "failure-domain.beta.kubernetes.io/region",
];
/// The domains in which it may set any. Source: the same.
const KUBELET_DOMAINS: [&str; 2] = ["kubelet.kubernetes.io", "node.kubernetes.io"];

/// The plugin.
pub(super) struct NodeRestriction;

impl Plugin for NodeRestriction {
    /// Errors: `Forbidden` for a kubelet that reaches beyond its node.
    fn admit(&self, call: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Stop> {
        let Some((who, node)) = call.who.and_then(|who| Some((who, who.node()?))) else {
            return Ok(());
        };
        let (name, object) = (&call.key.name, object.as_deref());
        let why = match call.old.or(object) {
            Some(Object::Pod(pod)) if call.makes_object() => mirror(node, pod, who.is_kubelet),
            Some(Object::Pod(pod)) => of_pod(node, call, pod),
            Some(Object::Node(_)) if name != node => {
                Some(format!("node \"{node}\" is not allowed to modify node \"{name}\""))
            }
            Some(Object::Node(_)) if !who.is_kubelet => {
                let old = call.old.and_then(Node::of).map(AsRef::as_ref);
                object.and_then(Node::of).and_then(|new| of_node(node, old, new))
            }
            Some(_) if call.kind == Kind::Lease && name != node => Some(
                "can only access node lease with the same name as the requesting node".to_owned(),
            ),
            Some(_) | None => None,
        };
        why.map_or(Ok(()), |why| Err(forbidden(call.kind, name, &why).into()))
    }
}

/// Why a node may not make this pod: it only shows what it runs from a file.
fn mirror(node: &str, pod: &Pod, is_kubelet: bool) -> Option<String> {
    let only = |what: &str| Some(format!("node \"{node}\" can only create pods with {what}"));
    if pod.metadata.annotations.get(MIRROR).is_none() {
        return Some(format!(
            "pod does not have \"{MIRROR}\" annotation, node \"{node}\" can only create mirror pods"
        ));
    }
    if pod.spec.node_name != node {
        return only("spec.nodeName set to itself");
    }
    match pod.metadata.owner_references.as_slice() {
        _ if is_kubelet => return None,
        [_, _, ..] => return only("a single owner reference set to itself"),
        [owner] if owner.kind == Kind::Node && owner.name == node => {
            if !owner.controller {
                return only("a controller owner reference set to itself");
            }
        }
        [] | [_] => return only("an owner reference set to itself"),
    }
    let needs = pod.api_reference()?;
    Some(format!("node \"{node}\" can not create pods that reference {needs}"))
}

/// Why a node may not do this with a pod that is there.
fn of_pod(node: &str, call: &Attributes<'_>, pod: &Pod) -> Option<String> {
    let what = match (call.subresource, call.operation) {
        ("status", _) => "update pod status for pods",
        ("eviction", _) => "evict pods",
        ("", Operation::Delete) => "delete pods",
        ("", Operation::Create | Operation::Update) => {
            return Some(format!(
                "unexpected operation \"UPDATE\", node \"{node}\" can only create and delete mirror pods"
            ));
        }
        (other, _) => {
            return Some(format!(
                "unexpected pod subresource \"{other}\", only 'status' and 'eviction' are allowed"
            ));
        }
    };
    (pod.spec.node_name != node).then(|| {
        // Upstream quotes the name everywhere but here.
        let quote = if call.subresource == "eviction" { "" } else { "\"" };
        format!("node {quote}{node}{quote} can only {what} with spec.nodeName set to itself")
    })
}

/// Why a node may not write this of itself: with taints and labels it could draw pods, and their Secrets.
fn of_node(node: &str, old: Option<&Node>, new: &Node) -> Option<String> {
    let none = Labels::default();
    let labels = guarded(old.map_or(&none, |old| &old.metadata.labels), &new.metadata.labels);
    let not_allowed = |what: &str| Some(format!("node \"{node}\" is not allowed to {what}"));
    match old {
        Some(old) if old.spec.taints != new.spec.taints => not_allowed("modify taints"),
        Some(old) if old.metadata.owner_references != new.metadata.owner_references => {
            not_allowed("modify ownerReferences")
        }
        Some(_) | None if labels.is_empty() => None,
        Some(_) => Some(format!("is not allowed to modify labels: {labels}")),
        None => not_allowed(&format!("set the following labels: {labels}")),
    }
}

/// The labels that differ and are not a kubelet's to set, with commas between them.
fn guarded(old: &Labels, new: &Labels) -> String {
    let is_guarded = |key: &&str| {
        let domain = key.split_once('/').map_or("", |(domain, _)| domain);
        let is_below = |top: &str| {
            domain.strip_suffix(top).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
        };
        (is_below("kubernetes.io") || is_below("k8s.io"))
            && !KUBELET_LABELS.contains(key)
            && !KUBELET_DOMAINS.into_iter().any(is_below)
    };
    let keys = old.iter().chain(new.iter()).map(|(key, _)| key.as_str());
    let mut keys: Vec<&str> =
        keys.filter(|key| old.get(key) != new.get(key)).filter(is_guarded).collect();
    keys.sort_unstable();
    keys.dedup();
    keys.join(", ")
}

#[cfg(test)]
mod tests {
    use super::super::super::authenticate::authenticate;
    use super::*;
    use crate::api::Pod;

    #[test]
    fn a_kubelet_reaches_only_its_own_pods() {
        let mut pod = Pod::default();
        pod.spec.node_name = "n1".into();
        let pod = pod.into();
        let may = |user: &'static str| {
            let who = authenticate(&user.into()).expect("a name");
            super::super::tests::creating(Kind::Pod, |call| {
                let operation = Operation::Delete;
                let call = Attributes { operation, who: Some(&who), old: Some(&pod), ..call };
                NodeRestriction.admit(&call, None).is_ok()
            })
        };
        assert!(may("system:node:n1") && !may("system:node:n2"));
        assert!(may("system:kube-scheduler"));
    }
}

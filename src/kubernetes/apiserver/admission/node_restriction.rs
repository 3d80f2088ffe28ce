//! `NodeRestriction`: limits a kubelet to its own Node and the pods bound to it, and keeps it from
//! changing its Node to attract other pods.
//!
//! The authorizer checks object names, while this plugin checks object contents.
//!
//! Simplified: a simulated kubelet registers with all of its machine's labels, whereas upstream an
//! administrator adds the restricted ones. It may also create a mirror pod before it knows its Node. Other
//! holders of a node certificate are subject to all rules.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/noderestriction/admission.go.

use crate::api::{Kind, Labels, Node, Object, Pod, Resource as _};

use super::super::status_errors::forbidden;
use super::{AdmissionStop, Attributes, Operation, Plugin};

const MIRROR_ANNOTATION: &str = "kubernetes.io/config.mirror";

/// The labels in Kubernetes-reserved domains that a kubelet may set.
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
/// The domains in which a kubelet may set any label. Source: the same file.
const KUBELET_DOMAINS: [&str; 2] = ["kubelet.kubernetes.io", "node.kubernetes.io"];

pub(super) struct NodeRestriction;

impl Plugin for NodeRestriction {
    /// Errors: `Forbidden` if a kubelet modifies objects that do not belong to its node.
    fn admit(
        &self,
        call: &Attributes<'_>,
        object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        let Some((identity, node)) =
            call.user.and_then(|identity| Some((identity, identity.node_name()?)))
        else {
            return Ok(());
        };
        let (name, object) = (&call.key.name, object.as_deref());
        let reason = match call.old.or(object) {
            Some(Object::Pod(pod)) if call.is_object_creation() => {
                mirror_pod_denial_reason(node, pod, identity.is_kubelet)
            }
            Some(Object::Pod(pod)) => pod_write_denial_reason(node, call, pod),
            Some(Object::Node(_)) if name != node => {
                Some(format!("node \"{node}\" is not allowed to modify node \"{name}\""))
            }
            Some(Object::Node(_)) if !identity.is_kubelet => {
                let old = call.old.and_then(Node::of).map(AsRef::as_ref);
                object.and_then(Node::of).and_then(|new| node_write_denial_reason(node, old, new))
            }
            Some(_) if call.kind == Kind::Lease && name != node => Some(
                "can only access node lease with the same name as the requesting node".to_owned(),
            ),
            Some(_) | None => None,
        };
        reason.map_or(Ok(()), |reason| Err(forbidden(call.kind, name, &reason).into()))
    }
}

/// Returns the reason to deny a pod creation. A node may create only mirror pods.
fn mirror_pod_denial_reason(node: &str, pod: &Pod, is_kubelet: bool) -> Option<String> {
    let only =
        |condition: &str| Some(format!("node \"{node}\" can only create pods with {condition}"));
    if pod.metadata.annotations.get(MIRROR_ANNOTATION).is_none() {
        return Some(format!(
            "pod does not have \"{MIRROR_ANNOTATION}\" annotation, node \"{node}\" can only create mirror pods"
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
    let reference = pod.api_reference()?;
    Some(format!("node \"{node}\" can not create pods that reference {reference}"))
}

/// Returns the reason to deny a node's operation on an existing pod.
fn pod_write_denial_reason(node: &str, call: &Attributes<'_>, pod: &Pod) -> Option<String> {
    let action = match (call.subresource, call.operation) {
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
        // Upstream omits the quotes for evictions.
        let quote = if call.subresource == "eviction" { "" } else { "\"" };
        format!("node {quote}{node}{quote} can only {action} with spec.nodeName set to itself")
    })
}

/// Returns the reason to deny a write to the kubelet's Node. Changing taints or labels could attract pods and
/// expose their Secrets.
fn node_write_denial_reason(node: &str, old: Option<&Node>, new: &Node) -> Option<String> {
    let empty = Labels::default();
    let labels = changed_restricted_labels(
        old.map_or(&empty, |old| &old.metadata.labels),
        &new.metadata.labels,
    );
    let not_allowed = |action: &str| Some(format!("node \"{node}\" is not allowed to {action}"));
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

/// A comma-separated list of the changed labels that a kubelet may not set.
fn changed_restricted_labels(old: &Labels, new: &Labels) -> String {
    let is_restricted = |key: &&str| {
        let domain = key.split_once('/').map_or("", |(domain, _)| domain);
        let is_in_domain = |parent: &str| {
            domain.strip_suffix(parent).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
        };
        (is_in_domain("kubernetes.io") || is_in_domain("k8s.io"))
            && !KUBELET_LABELS.contains(key)
            && !KUBELET_DOMAINS.into_iter().any(is_in_domain)
    };
    let keys = old.iter().chain(new.iter()).map(|(key, _)| key.as_str());
    let mut keys: Vec<&str> =
        keys.filter(|key| old.get(key) != new.get(key)).filter(is_restricted).collect();
    keys.sort_unstable();
    keys.dedup();
    keys.join(", ")
}

#[cfg(test)]
mod tests {
    use super::super::super::auth::authenticate::authenticate;
    use super::*;
    use crate::api::Pod;

    #[test]
    fn kubelet_can_delete_only_pods_on_its_node() {
        let mut pod = Pod::default();
        pod.spec.node_name = "n1".into();
        let pod = pod.into();
        let can_delete = |user: &'static str| {
            let identity = authenticate(&user.into()).expect("a name");
            super::super::tests::with_create_attributes(Kind::Pod, |call| {
                let operation = Operation::Delete;
                let call = Attributes { operation, user: Some(&identity), old: Some(&pod), ..call };
                NodeRestriction.admit(&call, None).is_ok()
            })
        };
        assert!(can_delete("system:node:n1") && !can_delete("system:node:n2"));
        assert!(can_delete("system:kube-scheduler"));
    }
}

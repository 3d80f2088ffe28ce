//! RoleBindings and ClusterRoleBindings: their subjects and role references.

use serde::Deserialize;

use super::authorizer::RbacPolicy;
use super::bootstrap_policy;
use crate::api::{ObjectKey, Str};

/// The user who makes a request.
#[derive(Clone, Copy, Debug)]
pub struct RbacUser<'a> {
    /// The user name. For a service account, `system:serviceaccount:NAMESPACE:NAME`.
    pub name: &'a str,
    /// The user's groups.
    pub groups: &'a [Str],
}

/// A user, group or service account that a binding applies to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
#[serde(rename = "Subject")]
pub(super) struct RbacSubject {
    kind: Str,
    name: Str,
    namespace: Str,
}

/// The role that a binding grants.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub(super) struct RoleRef {
    kind: Str,
    pub(super) name: Str,
}

/// A RoleBinding or ClusterRoleBinding, which grants a role to subjects.
#[derive(Clone, Debug)]
pub struct RoleBinding {
    pub(super) name: Str,
    /// Empty for a ClusterRoleBinding.
    pub(super) namespace: Str,
    pub(super) role: RoleRef,
    pub(super) subjects: Vec<RbacSubject>,
}

impl RoleRef {
    pub(super) fn is_cluster_role(&self) -> bool {
        self.kind == "ClusterRole"
    }

    /// Returns the role's key, given the binding's namespace.
    pub(super) fn key(&self, namespace: &Str) -> ObjectKey {
        let scope = if self.is_cluster_role() { Str::default() } else { namespace.clone() };
        ObjectKey::new(scope, self.name.clone())
    }
}

impl RbacSubject {
    /// Returns the subject's display name, such as `user/ayse` or `serviceaccount/shop/robot`.
    pub(super) fn display_name(&self, binding_ns: &Str) -> String {
        let kind = self.kind.to_ascii_lowercase();
        if self.kind != "ServiceAccount" {
            return format!("{kind}/{}", self.name);
        }
        let namespace = if self.namespace.is_empty() { binding_ns } else { &self.namespace };
        format!("{kind}/{namespace}/{}", self.name)
    }

    /// Whether this is a control plane user, or the service account of a controller or kubeadm add-on.
    pub(super) fn is_system_component(&self) -> bool {
        let is_account = self.kind == "ServiceAccount" && self.namespace == "kube-system";
        let is_add_on = ["coredns", "kube-proxy"].contains(&self.name.as_str());
        is_account && (is_add_on || bootstrap_policy::is_controller_account(&self.name))
            || self.kind == "User" && self.name.starts_with("system:kube-")
    }

    /// Source: kubernetes/kubernetes:pkg/registry/rbac/validation/rule.go `appliesToUser`.
    pub(super) fn applies_to(&self, caller: RbacUser<'_>, binding_ns: &Str) -> bool {
        match self.kind.as_str() {
            "User" => self.name == caller.name,
            "Group" => caller.groups.contains(&self.name),
            "ServiceAccount" => {
                let namespace =
                    if self.namespace.is_empty() { binding_ns } else { &self.namespace };
                let account = caller.name.strip_prefix("system:serviceaccount:");
                account.and_then(|rest| rest.split_once(':')) == Some((namespace, &self.name))
            }
            _ => false,
        }
    }
}

impl RoleBinding {
    /// Whether this is a default binding without additional subjects.
    pub fn is_usual(&self) -> bool {
        let key = ObjectKey::new(self.namespace.clone(), self.name.clone());
        RbacPolicy::usual().binding(&key).is_some_and(|default| {
            default.role == self.role
                && self.subjects.iter().all(|subject| default.subjects.contains(subject))
        })
    }

    /// Describes the binding and the subject that matches the caller, as in the audit log.
    /// Source: kubernetes/component-helpers:auth/rbac/validation/rule.go `describeSubject`.
    pub fn given_to(&self, caller: RbacUser<'_>) -> String {
        let Some(subject) =
            self.subjects.iter().find(|subject| subject.applies_to(caller, &self.namespace))
        else {
            return self.to_string();
        };
        let account = subject.kind == "ServiceAccount";
        let scope = if subject.namespace.is_empty() { &self.namespace } else { &subject.namespace };
        let suffix = if account { format!("/{scope}") } else { String::new() };
        format!("{self} to {} \"{}{suffix}\"", subject.kind, subject.name)
    }
}

impl std::fmt::Display for RoleBinding {
    /// Formats the binding like the audit log: `RoleBinding "read/shop" of ClusterRole "view"`.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let RoleRef { kind, name } = &self.role;
        if self.namespace.is_empty() {
            write!(f, "ClusterRoleBinding \"{}\" of {kind} \"{name}\"", self.name)
        } else {
            write!(f, "RoleBinding \"{}/{}\" of {kind} \"{name}\"", self.name, self.namespace)
        }
    }
}

//! RoleBindings and ClusterRoleBindings: their subjects and role references.

use serde::Deserialize;

use super::authorizer::Policy;
use super::bootstrap_policy;
use crate::api::{ObjectKey, Str};

/// Who wants to do something.
#[derive(Clone, Copy, Debug)]
pub struct Caller<'a> {
    /// The user name; that of a service account is `system:serviceaccount:NAMESPACE:NAME`.
    pub name: &'a str,
    /// The groups.
    pub groups: &'a [Str],
}

/// Whom a binding means.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub(super) struct Subject {
    kind: Str,
    name: Str,
    namespace: Str,
}

/// The role that a binding gives.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub(super) struct RoleRef {
    kind: Str,
    pub(super) name: Str,
}

/// A RoleBinding or a ClusterRoleBinding: these people have that role.
#[derive(Clone, Debug)]
pub struct Binding {
    pub(super) name: Str,
    /// Where it holds; empty means everywhere.
    pub(super) namespace: Str,
    pub(super) role: RoleRef,
    pub(super) subjects: Vec<Subject>,
}

impl RoleRef {
    pub(super) fn is_of_cluster(&self) -> bool {
        self.kind == "ClusterRole"
    }

    /// Where the role is that a binding in a namespace names so.
    pub(super) fn key(&self, namespace: &Str) -> ObjectKey {
        let home = if self.is_of_cluster() { Str::default() } else { namespace.clone() };
        ObjectKey::new(home, self.name.clone())
    }
}

impl Subject {
    /// `user/ayse`, `serviceaccount/shop/robot`.
    pub(super) fn named(&self, binding: &Str) -> String {
        let kind = self.kind.to_ascii_lowercase();
        if self.kind != "ServiceAccount" {
            return format!("{kind}/{}", self.name);
        }
        let namespace = if self.namespace.is_empty() { binding } else { &self.namespace };
        format!("{kind}/{namespace}/{}", self.name)
    }

    /// Whether it is a component of the cluster: by its certificate, as a controller's account, or as that
    /// of one of kubeadm's add-ons.
    pub(super) fn is_component(&self) -> bool {
        let is_account = self.kind == "ServiceAccount" && self.namespace == "kube-system";
        let is_add_on = ["coredns", "kube-proxy"].contains(&self.name.as_str());
        is_account && (is_add_on || bootstrap_policy::is_controller(&self.name))
            || self.kind == "User" && self.name.starts_with("system:kube-")
    }

    /// Source: kubernetes/kubernetes:pkg/registry/rbac/validation/rule.go `appliesToUser`.
    pub(super) fn means(&self, caller: Caller<'_>, binding: &Str) -> bool {
        match self.kind.as_str() {
            "User" => self.name == caller.name,
            "Group" => caller.groups.contains(&self.name),
            "ServiceAccount" => {
                let namespace = if self.namespace.is_empty() { binding } else { &self.namespace };
                let account = caller.name.strip_prefix("system:serviceaccount:");
                account.and_then(|it| it.split_once(':')) == Some((namespace, &self.name))
            }
            _ => false,
        }
    }
}

impl Binding {
    /// Whether every cluster has it, and it means nobody else.
    #[must_use]
    pub fn is_usual(&self) -> bool {
        let key = ObjectKey::new(self.namespace.clone(), self.name.clone());
        Policy::usual().binding(&key).is_some_and(|usual| {
            usual.role == self.role && self.subjects.iter().all(|own| usual.subjects.contains(own))
        })
    }

    /// The binding and whom of its subjects a caller is, as the audit trail names them.
    /// Source: kubernetes/component-helpers:auth/rbac/validation/rule.go `describeSubject`.
    #[must_use]
    pub fn given_to(&self, caller: Caller<'_>) -> String {
        let Some(subject) = self.subjects.iter().find(|own| own.means(caller, &self.namespace))
        else {
            return self.to_string();
        };
        let account = subject.kind == "ServiceAccount";
        let home = if subject.namespace.is_empty() { &self.namespace } else { &subject.namespace };
        let place = if account { format!("/{home}") } else { String::new() };
        format!("{self} to {} \"{}{place}\"", subject.kind, subject.name)
    }
}

impl std::fmt::Display for Binding {
    /// `RoleBinding "read/shop" of ClusterRole "view"`, as the API server's audit log says it.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let RoleRef { kind, name } = &self.role;
        if self.namespace.is_empty() {
            write!(f, "ClusterRoleBinding \"{}\" of {kind} \"{name}\"", self.name)
        } else {
            write!(f, "RoleBinding \"{}/{}\" of {kind} \"{name}\"", self.name, self.namespace)
        }
    }
}

//! `NamespaceLifecycle`: rejects creation in a missing or terminating namespace, and deletion of
//! the system namespaces.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/namespace/lifecycle/admission.go.

use crate::api::small_core_kinds::NamespacePhase;
use crate::api::{Kind, Namespace, Object, ObjectKey};
use crate::wire::api::Status;

use super::super::status_errors::{forbidden, not_found};
use super::{Attributes, Operation, Plugin, Stop};

/// Namespaces that cannot be deleted.
const IMMORTAL: [&str; 3] = ["default", "kube-system", "kube-public"];

/// The plugin.
pub(super) struct NamespaceLifecycle;

impl Plugin for NamespaceLifecycle {
    /// Errors: `NotFound` when there is no such namespace, `Forbidden` when it is being emptied, and
    /// for the deletion of those that every cluster has.
    fn admit(&self, call: &Attributes<'_>, _object: Option<&mut Object>) -> Result<(), Stop> {
        let ObjectKey { namespace, name } = call.key;
        match call.operation {
            Operation::Create if call.kind.is_namespaced() && !namespace.is_empty() => {
                let found = call.find::<Namespace>(ObjectKey::new("", namespace.clone()))?;
                Ok(may_create_in(call.kind, call.key, found.as_deref())?)
            }
            Operation::Delete if call.kind == Kind::Namespace => Ok(may_delete(name)?),
            Operation::Create | Operation::Update | Operation::Delete => Ok(()),
        }
    }
}

fn may_create_in(kind: Kind, key: &ObjectKey, found: Option<&Namespace>) -> Result<(), Status> {
    let Some(namespace) = found else {
        return Err(not_found(Kind::Namespace, &key.namespace));
    };
    if namespace.status.phase == NamespacePhase::Active {
        return Ok(());
    }
    let why = format!(
        "unable to create new content in namespace {} because it is being terminated",
        key.namespace
    );
    Err(forbidden(kind, &key.name, &why))
}

fn may_delete(namespace: &str) -> Result<(), Status> {
    if IMMORTAL.contains(&namespace) {
        let why = "this namespace may not be deleted";
        return Err(forbidden(Kind::Namespace, namespace, why));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_active_namespace_takes_new_objects() {
        let key = ObjectKey::new("shop", "web");
        let mut namespace = Namespace::default();
        let said = |namespace: Option<&Namespace>| {
            may_create_in(Kind::Pod, &key, namespace).map_err(|it| it.message.to_string())
        };
        assert_eq!(said(Some(&namespace)), Ok(()));
        assert_eq!(said(None), Err("namespaces \"shop\" not found".into()));
        namespace.status.phase = NamespacePhase::Terminating;
        let why = "pods \"web\" is forbidden: unable to create new content in namespace shop because it is being terminated";
        assert_eq!(said(Some(&namespace)), Err(why.into()));
    }

    #[test]
    fn what_the_caches_lack_is_looked_up() {
        let asked =
            super::super::tests::creating(Kind::Pod, |call| NamespaceLifecycle.admit(&call, None));
        assert!(matches!(asked, Err(Stop::Ask(Kind::Namespace, key)) if key.name == "shop"));
    }

    #[test]
    fn the_systems_own_namespaces_stay() {
        let check = |kind: Kind, name: &str| {
            super::super::tests::creating(kind, |call| {
                let key = ObjectKey::new("", name);
                let call = Attributes { operation: Operation::Delete, key: &key, ..call };
                NamespaceLifecycle.admit(&call, None).is_ok()
            })
        };
        assert!(!check(Kind::Namespace, "kube-system"));
        assert!(check(Kind::Namespace, "shop"));
        assert!(check(Kind::Pod, "default"));
    }
}

//! `NamespaceLifecycle`: rejects creation in a missing or terminating namespace, and deletion of
//! the system namespaces.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/namespace/lifecycle/admission.go.

use crate::api::small_core_kinds::NamespacePhase;
use crate::api::{Kind, Namespace, Object, ObjectKey};
use crate::wire::api::Status;

use super::super::status_errors::{forbidden, not_found};
use super::{AdmissionStop, Attributes, Operation, Plugin};

/// Namespaces that cannot be deleted.
const IMMORTAL_NAMESPACES: [&str; 3] = ["default", "kube-system", "kube-public"];

pub(super) struct NamespaceLifecycle;

impl Plugin for NamespaceLifecycle {
    /// Errors: `NotFound` if the namespace does not exist. `Forbidden` if it is terminating, or when deleting
    /// a system namespace.
    fn admit(
        &self,
        call: &Attributes<'_>,
        _object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        let ObjectKey { namespace, name } = call.key;
        match call.operation {
            Operation::Create if call.kind.is_namespaced() && !namespace.is_empty() => {
                let found = call
                    .get_from_cache_or_etcd::<Namespace>(ObjectKey::new("", namespace.clone()))?;
                Ok(check_create(call.kind, call.key, found.as_deref())?)
            }
            Operation::Delete if call.kind == Kind::Namespace => Ok(check_delete(name)?),
            Operation::Create | Operation::Update | Operation::Delete => Ok(()),
        }
    }
}

fn check_create(kind: Kind, key: &ObjectKey, found: Option<&Namespace>) -> Result<(), Status> {
    let Some(namespace) = found else {
        let cause = Status::CAUSE_NAMESPACE_NOT_FOUND.into();
        return Err(Status { cause, ..not_found(Kind::Namespace, &key.namespace) });
    };
    if namespace.status.phase == NamespacePhase::Active {
        return Ok(());
    }
    let reason = format!(
        "unable to create new content in namespace {} because it is being terminated",
        key.namespace
    );
    Err(forbidden(kind, &key.name, &reason))
}

fn check_delete(namespace: &str) -> Result<(), Status> {
    if IMMORTAL_NAMESPACES.contains(&namespace) {
        let reason = "this namespace may not be deleted";
        return Err(forbidden(Kind::Namespace, namespace, reason));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn creation_requires_an_active_namespace() {
        let key = ObjectKey::new("shop", "web");
        let mut namespace = Namespace::default();
        let check = |namespace: Option<&Namespace>| {
            check_create(Kind::Pod, &key, namespace).map_err(|status| status.message.to_string())
        };
        assert_eq!(check(Some(&namespace)), Ok(()));
        assert_eq!(check(None), Err("namespaces \"shop\" not found".into()));
        namespace.status.phase = NamespacePhase::Terminating;
        let reason = "pods \"web\" is forbidden: unable to create new content in namespace shop because it is being terminated";
        assert_eq!(check(Some(&namespace)), Err(reason.into()));
    }

    #[test]
    fn uncached_namespace_is_read_from_etcd() {
        let result = super::super::tests::with_create_attributes(Kind::Pod, |call| {
            NamespaceLifecycle.admit(&call, None)
        });
        assert!(
            matches!(result, Err(AdmissionStop::NeedsRead(Kind::Namespace, key)) if key.name == "shop")
        );
    }

    #[test]
    fn system_namespaces_cannot_be_deleted() {
        let check = |kind: Kind, name: &str| {
            super::super::tests::with_create_attributes(kind, |call| {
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

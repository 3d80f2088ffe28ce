//! The ControllerRef manager: keeps owned objects that still match the selector, adopts matching
//! orphans, and releases those that no longer match.
//!
//! An object controlled by another owner is never adopted. Because the cache may be stale, the owner is
//! re-read from the API server first: it must not adopt if it is terminating or has a different UID.
//!
//! Source: kubernetes/kubernetes:pkg/controller/controller_ref_manager.go.

use std::sync::Arc;

use crate::api::{Kind, LabelSelector, ObjectMeta, OwnerReference, Resource, Str};
use crate::wire::api::{ApiCall, Patch};

use crate::controller_trait::{CallResult, response_object};

/// The candidate objects, grouped into those that the owner keeps, adopts and releases.
#[derive(Clone, Debug)]
pub struct OwnershipClaims<R> {
    /// Owned objects that match the selector.
    pub owned: Vec<Arc<R>>,
    /// Orphans that match the selector.
    pub adopt: Vec<Arc<R>>,
    /// Owned objects that no longer match the selector.
    pub release: Vec<Arc<R>>,
    /// A finalizer that is added on adoption and removed on release.
    pub finalizer: Option<Str>,
}

/// Classifies `owned` (controlled by `owner`) and `orphans` (without a controller).
pub fn claim_objects<'a, R: Resource>(
    owner: &ObjectMeta,
    selector: &LabelSelector,
    owned: impl Iterator<Item = &'a Arc<R>>,
    orphans: impl Iterator<Item = &'a Arc<R>>,
) -> OwnershipClaims<R> {
    let selected = |object: &&Arc<R>| selector.matches(&object.meta().labels);
    let (owned, release): (Vec<_>, Vec<_>) = owned.cloned().partition(|object| selected(&object));
    if owner.is_terminating() {
        return OwnershipClaims { owned, adopt: Vec::new(), release: Vec::new(), finalizer: None };
    }
    let adoptable = |object: &&Arc<R>| !object.meta().is_terminating() && selected(object);
    let adopt = orphans.filter(adoptable).cloned().collect();
    OwnershipClaims { owned, adopt, release, finalizer: None }
}

impl<R: Resource> OwnershipClaims<R> {
    /// Whether there is nothing to adopt or release.
    pub fn is_settled(&self) -> bool {
        self.adopt.is_empty() && self.release.is_empty()
    }

    /// The call that re-reads the owner, if there is anything to adopt.
    pub fn recheck(&self, kind: Kind, owner: &ObjectMeta) -> Option<ApiCall> {
        (!self.adopt.is_empty()).then(|| ApiCall::Get { kind, key: owner.key() })
    }

    /// Whether the re-read owner has the same UID and is not terminating.
    pub fn may_adopt(owner: &ObjectMeta, fresh: &CallResult) -> bool {
        response_object(fresh)
            .is_some_and(|object| object.meta().uid == owner.uid && !object.meta().is_terminating())
    }

    /// Builds the patches that adopt objects, followed by the patches that release objects.
    pub fn patches(&self, kind: Kind, owner: &ObjectMeta) -> Vec<ApiCall> {
        let reference = owner_reference(kind, owner);
        let patch = |object: &Arc<R>, adopt: bool| ApiCall::Patch {
            kind: R::KIND,
            key: object.key(),
            patch: Box::new(Patch::Owner {
                owner: reference.clone(),
                adopt,
                uid: object.meta().uid,
                finalizer: self.finalizer.clone(),
            }),
        };
        let adopt = self.adopt.iter().map(|object| patch(object, true));
        adopt.chain(self.release.iter().map(|object| patch(object, false))).collect()
    }
}

/// The reference that makes `owner` the managing controller of an object.
pub fn owner_reference(kind: Kind, owner: &ObjectMeta) -> OwnerReference {
    OwnerReference {
        kind,
        name: owner.name.clone(),
        uid: owner.uid,
        controller: true,
        block_owner_deletion: true,
    }
}

//! A change in the informer caches, as delivered to controllers.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey, Resource};

/// An informer event: an add if `old` is `None`, a delete if `new` is `None`, a resync if both are equal.
#[derive(Clone, Debug)]
pub struct InformerEvent {
    /// The object before the change.
    pub old: Option<Object>,
    /// The object after the change.
    pub new: Option<Object>,
}

/// The old and new objects of an [`InformerEvent`], downcast to one kind.
pub type ObjectVersionPair<'a, R> = (Option<&'a Arc<R>>, Option<&'a Arc<R>>);

impl InformerEvent {
    /// The new object, or the last known state of a deleted one.
    pub fn object(&self) -> &Object {
        self.new.as_ref().or(self.old.as_ref()).expect("a change has an old or a new object")
    }

    pub fn kind(&self) -> Kind {
        self.object().kind()
    }

    pub fn key(&self) -> ObjectKey {
        self.object().key()
    }

    /// The old and new objects as kind `R`, or `None` for another kind.
    pub fn of<R: Resource>(&self) -> Option<ObjectVersionPair<'_, R>> {
        if self.kind() != R::KIND {
            return None;
        }
        Some((self.old.as_ref().and_then(R::of), self.new.as_ref().and_then(R::of)))
    }
}

//! A change in the informer caches, as delivered to controllers.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey, Resource};

/// A difference that an informer saw. `old` none: new. `new` none: gone. Both the same: a resync.
#[derive(Clone, Debug)]
pub struct Change {
    /// The object before.
    pub old: Option<Object>,
    /// The object now.
    pub new: Option<Object>,
}

/// The two sides of a [`Change`], as one kind.
pub type Sides<'a, R> = (Option<&'a Arc<R>>, Option<&'a Arc<R>>);

impl Change {
    /// The object as it is, or as it last was.
    #[must_use]
    pub fn object(&self) -> &Object {
        self.new.as_ref().or(self.old.as_ref()).expect("a change has an old or a new object")
    }

    /// Its kind.
    #[must_use]
    pub fn kind(&self) -> Kind {
        self.object().kind()
    }

    /// Its namespace and name.
    #[must_use]
    pub fn key(&self) -> ObjectKey {
        self.object().key()
    }

    /// Before and now as kind `R`; none when it is another kind.
    #[must_use]
    pub fn of<R: Resource>(&self) -> Option<Sides<'_, R>> {
        if self.kind() != R::KIND {
            return None;
        }
        Some((self.old.as_ref().and_then(R::of), self.new.as_ref().and_then(R::of)))
    }
}

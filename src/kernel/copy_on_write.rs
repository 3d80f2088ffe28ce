//! Copy on write: a value that clones share until one of them writes.

use std::ops::{Deref, DerefMut};

use serde::{Deserialize, Serialize};
use triomphe::Arc;

/// A value behind an `Arc` that is copied on write if it is shared.
///
/// Used for numerous, rarely changing values (such as a kubelet's pods), so that a checkpoint copies only
/// those that changed since the last one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Shared<T>(Arc<T>);

impl<T> From<T> for Shared<T> {
    fn from(value: T) -> Self {
        Shared::new(value)
    }
}

impl<T> Shared<T> {
    /// Wraps a value.
    pub fn new(value: T) -> Self {
        Shared(Arc::new(value))
    }

    /// Whether both values point to the same allocation. This is a cheap way to confirm that a value has not
    /// changed.
    #[inline]
    pub fn is(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl<T: Clone> Shared<T> {
    /// Returns the inner value, cloning it if it is shared.
    pub fn into_inner(self) -> T {
        Arc::unwrap_or_clone(self.0)
    }
}

impl<T> Deref for Shared<T> {
    type Target = T;

    #[inline]
    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T: Clone> DerefMut for Shared<T> {
    #[inline]
    fn deref_mut(&mut self) -> &mut T {
        Arc::make_mut(&mut self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn write_does_not_affect_a_clone() {
        let mut original = Shared::new(vec![1]);
        let copy = original.clone();
        original.push(2);
        assert_eq!((&*original, &*copy), (&vec![1, 2], &vec![1]));
        assert_eq!(original.into_inner(), [1, 2]);
    }
}

//! A cache for resource kinds that few clusters use. The scheduler starts watching each kind only when it is
//! first needed.
//!
//! Simplified: upstream always watches these kinds.

use crate::api::{Kind, Object, ObjectKey};
use crate::client::InformerUpdate;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::wire::api::WatchChange;

#[doc(hidden)]
pub use crate::aliases::scheduler_lazy_watch_cache::*;

/// The cached objects of the lazily watched kinds.
#[derive(Clone, Debug, Default)]
pub struct LazyWatchCache {
    objects: OrderedMap<(Kind, ObjectKey), Object>,
    /// The kinds whose initial list has arrived.
    listed: OrderedSet<Kind>,
}

impl LazyWatchCache {
    /// Inserts or updates an object, or removes it if `None`.
    pub fn set(&mut self, kind: Kind, key: ObjectKey, object: Option<Object>) {
        match object {
            Some(object) => drop(self.objects.insert((kind, key), object)),
            None => drop(self.objects.remove(&(kind, key))),
        }
    }

    /// Replaces all objects of a kind with a new list.
    pub fn replace(&mut self, kind: Kind, items: &[Object]) {
        self.objects.retain(|(other, _), _| *other != kind);
        self.objects.extend(items.iter().map(|object| ((kind, object.key()), object.clone())));
        self.listed.insert(kind);
    }

    /// Applies a list or watch event.
    pub(super) fn apply(&mut self, kind: Kind, feed: InformerUpdate) {
        match feed {
            InformerUpdate::Replace { items, .. } => self.replace(kind, &items),
            InformerUpdate::Change(change) => self.apply_change(kind, &change),
            InformerUpdate::Resync => {}
        }
    }

    fn apply_change(&mut self, kind: Kind, change: &WatchChange) {
        match change {
            WatchChange::Added(object) | WatchChange::Modified(object) => {
                self.set(kind, object.key(), Some(object.clone()));
            }
            WatchChange::Deleted(object) => self.set(kind, object.key(), None),
            WatchChange::Several(changes) => {
                changes.iter().for_each(|change| self.apply_change(kind, change))
            }
            WatchChange::Bookmark(_) | WatchChange::Expired | WatchChange::Closed => {}
        }
    }

    /// Whether the initial lists of these kinds have arrived.
    pub fn has_listed(&self, kinds: &[Kind]) -> bool {
        kinds.iter().all(|kind| self.listed.contains(kind))
    }

    pub fn get(&self, kind: Kind, key: &ObjectKey) -> Option<&Object> {
        self.objects.get(&(kind, key.clone()))
    }

    /// All objects of a kind.
    pub fn all(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        let rest = self.objects.range((kind, ObjectKey::new("", ""))..);
        rest.take_while(move |((other, _), _)| *other == kind).map(|(_, object)| object)
    }
}

//! A cache for kinds that few clusters have; their watch starts only on first use.
//!
//! Simplified: upstream watches always.

use crate::api::{Kind, Object, ObjectKey};
use crate::client::Feed;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::wire::api::WatchChange;

/// What the API server has shown of some kinds.
#[derive(Clone, Debug, Default)]
pub struct Followed {
    objects: OrderedMap<(Kind, ObjectKey), Object>,
    /// The kinds whose first list is here.
    listed: OrderedSet<Kind>,
}

impl Followed {
    /// An object came, changed or went.
    pub fn set(&mut self, kind: Kind, key: ObjectKey, object: Option<Object>) {
        match object {
            Some(object) => drop(self.objects.insert((kind, key), object)),
            None => drop(self.objects.remove(&(kind, key))),
        }
    }

    /// All objects of a kind are here: what was known of it and is not among them is gone.
    pub fn replace(&mut self, kind: Kind, items: &[Object]) {
        self.objects.retain(|(own, _), _| *own != kind);
        self.objects.extend(items.iter().map(|own| ((kind, own.key()), own.clone())));
        self.listed.insert(kind);
    }

    /// Takes news of a kind in.
    pub(super) fn apply(&mut self, kind: Kind, feed: Feed) {
        match feed {
            Feed::Replace { items, .. } => self.replace(kind, &items),
            Feed::Change(change) => self.change(kind, &change),
            Feed::Resync => {}
        }
    }

    fn change(&mut self, kind: Kind, change: &WatchChange) {
        match change {
            WatchChange::Added(object) | WatchChange::Modified(object) => {
                self.set(kind, object.key(), Some(object.clone()));
            }
            WatchChange::Deleted(object) => self.set(kind, object.key(), None),
            WatchChange::Several(all) => all.iter().for_each(|one| self.change(kind, one)),
            WatchChange::Bookmark(_) | WatchChange::Expired | WatchChange::Closed => {}
        }
    }

    /// Whether the first lists of these kinds are here.
    #[must_use]
    pub fn has_listed(&self, kinds: &[Kind]) -> bool {
        kinds.iter().all(|kind| self.listed.contains(kind))
    }

    /// One object.
    #[must_use]
    pub fn get(&self, kind: Kind, key: &ObjectKey) -> Option<&Object> {
        self.objects.get(&(kind, key.clone()))
    }

    /// All objects of a kind.
    pub fn all(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        let rest = self.objects.range((kind, ObjectKey::new("", ""))..);
        rest.take_while(move |((own, _), _)| *own == kind).map(|(_, object)| object)
    }
}

//! A cache for resource kinds that few clusters use. The scheduler starts watching each kind only when it is
//! first needed.
//!
//! Simplified: upstream always watches these kinds.

use crate::api::{Kind, Object, ObjectKey, Uid};
use crate::client::InformerUpdate;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::wire::api::WatchChange;

/// The cached objects of the lazily watched kinds.
#[derive(Clone, Debug, Default)]
pub struct LazyWatchCache {
    objects: OrderedMap<(Kind, ObjectKey), Object>,
    /// The kinds whose initial list has arrived.
    listed: OrderedSet<Kind>,
    /// Indexes of the ResourceClaims, so that scheduling a pod does not read the claims of all waiting pods.
    claims_by_owner: OrderedSet<(Uid, ObjectKey)>,
    allocated_claims: OrderedSet<ObjectKey>,
}

pub(super) fn is_allocated(claim: &Object) -> bool {
    claim.meta().rest.at("/status/allocation").is_some()
}

pub(super) fn owner_uid(claim: &Object) -> Option<Uid> {
    claim.meta().controller().map(|owner| owner.uid)
}

impl LazyWatchCache {
    /// Inserts or updates an object, or removes it if `None`.
    pub fn set(&mut self, kind: Kind, key: ObjectKey, object: Option<Object>) {
        if kind == Kind::ResourceClaim {
            if let Some(uid) = self.get(kind, &key).and_then(owner_uid) {
                self.claims_by_owner.remove(&(uid, key.clone()));
            }
            self.allocated_claims.remove(&key);
            self.claims_by_owner
                .extend(object.as_ref().and_then(owner_uid).map(|uid| (uid, key.clone())));
            self.allocated_claims
                .extend(object.as_ref().is_some_and(is_allocated).then(|| key.clone()));
        }
        match object {
            Some(object) => drop(self.objects.insert((kind, key), object)),
            None => drop(self.objects.remove(&(kind, key))),
        }
    }

    /// Replaces all objects of a kind with a new list.
    pub fn replace(&mut self, kind: Kind, items: &[Object]) {
        self.objects.retain(|(other, _), _| *other != kind);
        if kind == Kind::ResourceClaim {
            (self.claims_by_owner, self.allocated_claims) = Default::default();
        }
        items.iter().for_each(|object| self.set(kind, object.key(), Some(object.clone())));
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

    /// The ResourceClaims that this pod controls.
    pub(super) fn claims_of(&self, pod: Uid) -> impl Iterator<Item = &Object> {
        let rest = self.claims_by_owner.range((pod, ObjectKey::new("", ""))..);
        let owned = rest.take_while(move |(owner, _)| *owner == pod);
        owned.filter_map(|(_, key)| self.get(Kind::ResourceClaim, key))
    }

    pub(super) fn allocated_claims(&self) -> impl Iterator<Item = &Object> {
        self.allocated_claims.iter().filter_map(|key| self.get(Kind::ResourceClaim, key))
    }

    /// All objects of a kind.
    pub fn all(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        let rest = self.objects.range((kind, ObjectKey::new("", ""))..);
        rest.take_while(move |((other, _), _)| *other == kind).map(|(_, object)| object)
    }
}

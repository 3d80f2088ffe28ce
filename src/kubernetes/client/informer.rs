//! Informers: a typed local cache of the API server's objects, and its deltas.

use std::sync::Arc;

use crate::api::{Object, ObjectKey, Resource};
use crate::kernel::Span;
use crate::wire::api::{ListWatchScope, WatchChange};

use super::lister::{IndexFn, Lister};

/// Identifies one of a component's informers. Define it as a constant to use it in patterns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct InformerId(pub u16);

/// An update for an informer's store.
#[derive(Clone, Debug)]
pub enum InformerUpdate {
    /// A complete list that replaces the store's contents.
    Replace {
        /// All objects in scope.
        items: Arc<[Object]>,
        /// The list's resource version.
        version: u64,
    },
    /// A single watch event.
    Change(WatchChange),
    /// The resync period elapsed, so every object is delivered again.
    Resync,
}

/// A change to one object in the store.
///
/// `old` is `None` for an addition and `new` is `None` for a deletion. They are equal for a resync.
#[derive(Clone, Debug)]
pub struct Delta<R> {
    /// The previous version of the object.
    pub old: Option<Arc<R>>,
    /// The current version of the object.
    pub new: Option<Arc<R>>,
}

/// The deltas from one update. The common case of a single delta does not allocate.
#[derive(Clone, Debug)]
pub struct Deltas<R> {
    first: Option<Delta<R>>,
    rest: std::vec::IntoIter<Delta<R>>,
}

/// A local cache of the API server's objects of kind `R` within a scope.
///
/// The client lists, watches and retries (see [`super::ApiClient::inform`]). The informer compares each
/// update with its store to produce [`Delta`]s, so a component sees every difference exactly once, including
/// deletions missed while disconnected.
/// Source: kubernetes/client-go:tools/cache/{reflector,delta_fifo,shared_informer,store}.go.
#[derive(Clone, Debug)]
pub struct Informer<R> {
    id: InformerId,
    scope: ListWatchScope,
    resync: Option<Span>,
    lister: Lister<R>,
    synced: bool,
}

impl<R: Resource> Informer<R> {
    /// Creates an informer for all objects of kind `R`.
    pub fn new(id: InformerId) -> Self {
        let scope = ListWatchScope::default();
        Informer { id, scope, resync: None, lister: Lister::default(), synced: false }
    }

    /// Restricts the informer to objects in `scope`.
    #[must_use]
    pub fn within(mut self, scope: ListWatchScope) -> Self {
        self.scope = scope;
        self
    }

    /// Adds an index. Indexes are numbered from `IndexId(0)` in the order they are added.
    #[must_use]
    pub fn index(mut self, key: IndexFn<R>) -> Self {
        self.lister.add_index(key);
        self
    }

    /// Redelivers every object once per `period`. Default: never.
    #[must_use]
    pub const fn resync(mut self, period: Span) -> Self {
        self.resync = Some(period);
        self
    }

    pub const fn id(&self) -> InformerId {
        self.id
    }

    /// The namespace and selectors that the informer watches.
    pub const fn scope(&self) -> &ListWatchScope {
        &self.scope
    }

    pub(super) const fn resync_period(&self) -> Option<Span> {
        self.resync
    }

    /// Whether the initial list has been received.
    pub const fn has_synced(&self) -> bool {
        self.synced
    }

    /// The indexed cache of objects.
    pub const fn lister(&self) -> &Lister<R> {
        &self.lister
    }

    /// Looks up a cached object by key.
    pub fn get(&self, key: &ObjectKey) -> Option<&Arc<R>> {
        self.lister.get(key)
    }

    /// Applies an update to the store and returns the resulting deltas.
    ///
    /// The iterator does not borrow the informer, so the component can be mutated during iteration.
    pub fn apply(&mut self, feed: InformerUpdate) -> Deltas<R> {
        match feed {
            InformerUpdate::Change(WatchChange::Several(changes)) => {
                let changes = changes.iter().cloned();
                Deltas::from_vec(changes.filter_map(|change| self.apply_change(change)).collect())
            }
            InformerUpdate::Change(change) => Deltas::single(self.apply_change(change)),
            InformerUpdate::Replace { items, .. } => Deltas::from_vec(self.replace_store(&items)),
            InformerUpdate::Resync => {
                Deltas::from_vec(self.lister.iter().map(Delta::unchanged).collect())
            }
        }
    }

    /// Clears the store after a process crash.
    pub fn crash(&mut self) {
        drop(self.lister.take_all());
        self.synced = false;
    }

    #[inline(never)]
    fn apply_change(&mut self, change: WatchChange) -> Option<Delta<R>> {
        match change {
            WatchChange::Added(object) | WatchChange::Modified(object) => {
                let new = R::out_of(object)?;
                Some(Delta { old: self.lister.insert(&new), new: Some(new) })
            }
            WatchChange::Deleted(object) => {
                let old = self.lister.remove(&object.key())?;
                Some(Delta { old: Some(old), new: None })
            }
            WatchChange::Several(_)
            | WatchChange::Bookmark(_)
            | WatchChange::Expired
            | WatchChange::Closed => None,
        }
    }

    /// Replaces the store with a list and returns the differences in key order.
    fn replace_store(&mut self, items: &[Object]) -> Vec<Delta<R>> {
        self.synced = true;
        let mut deltas = Vec::new();
        let mut before = self.lister.take_all().peekable();
        // The store and the new list are both sorted by key, so a single pass finds all differences.
        for new in items.iter().filter_map(R::of) {
            let key = new.key();
            while let Some(old) = before.next_if(|old| old.key() < key) {
                deltas.push(Delta { old: Some(old), new: None });
            }
            let old = before.next_if(|old| old.key() == key);
            let version = |object: &R| object.meta().resource_version;
            let unchanged = old.as_ref().is_some_and(|old| version(old) == version(new));
            self.lister.insert(new);
            if !unchanged {
                deltas.push(Delta { old, new: Some(Arc::clone(new)) });
            }
        }
        deltas.extend(before.map(|old| Delta { old: Some(old), new: None }));
        deltas
    }
}

impl<R: Resource> Delta<R> {
    fn unchanged(object: &Arc<R>) -> Self {
        Delta { old: Some(Arc::clone(object)), new: Some(Arc::clone(object)) }
    }

    /// The current object, or its last version if it was deleted.
    pub fn object(&self) -> &Arc<R> {
        self.new.as_ref().or(self.old.as_ref()).expect("a delta has an old or a new object")
    }

    /// The object's namespace and name.
    pub fn key(&self) -> ObjectKey {
        self.object().key()
    }

    /// Whether the object was deleted.
    pub const fn is_deletion(&self) -> bool {
        self.new.is_none()
    }
}

impl<R> Deltas<R> {
    fn single(delta: Option<Delta<R>>) -> Self {
        Deltas { first: delta, rest: Vec::new().into_iter() }
    }

    fn from_vec(deltas: Vec<Delta<R>>) -> Self {
        Deltas { first: None, rest: deltas.into_iter() }
    }
}

impl<R> Iterator for Deltas<R> {
    type Item = Delta<R>;

    fn next(&mut self) -> Option<Delta<R>> {
        self.first.take().or_else(|| self.rest.next())
    }
}

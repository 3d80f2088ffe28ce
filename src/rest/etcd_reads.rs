//! Reads objects and their changes from etcd's revisions.
//!
//! Simplified: reads look at the member that has applied most, where a real API server asks one
//! member or its watch cache. A read with `resourceVersion=0` is therefore never stale.

use prova_engine::api::{Kind, Object, ObjectKey};
use prova_engine::apiserver::etcd_keys;
use prova_engine::etcd::store::KeyVersions;
use prova_engine::wire::etcd::{KeyRange, KeyValue, Revision};

use crate::Env;
use crate::resource_routing::Route;

/// etcd's data at the current moment.
#[derive(Clone, Copy)]
pub(crate) struct Storage<'a> {
    versions: &'a KeyVersions,
    /// The newest revision.
    pub(crate) revision: Revision,
    /// The oldest revision that can be read.
    pub(crate) compacted: Revision,
}

impl<'a> Storage<'a> {
    pub(crate) fn of(env: Env<'a>) -> Storage<'a> {
        let cluster = env.sim.world();
        Storage {
            versions: cluster.etcd_versions(),
            revision: cluster.etcd_revision(),
            compacted: cluster.etcd().map(|member| member.store().compacted()).max().unwrap_or(0),
        }
    }

    /// One object, now.
    pub(crate) fn get(self, kind: Kind, key: &ObjectKey) -> Option<Object> {
        object_of(self.versions.get_at(&etcd_keys::key(kind, key), self.revision)?)
    }

    /// The pair of one object at a revision.
    pub(crate) fn pair_at(
        self,
        kind: Kind,
        key: &ObjectKey,
        revision: Revision,
    ) -> Option<&'a KeyValue> {
        self.versions.get_at(&etcd_keys::key(kind, key), revision).map(|pair| &**pair)
    }

    /// Whether there is an object of a kind.
    pub(crate) fn has_any(self, kind: Kind) -> bool {
        let range = KeyRange::prefix(etcd_keys::prefix(kind));
        self.range(&range, self.revision).next().is_some()
    }

    /// The pairs of an interval at a revision, in key order.
    pub(crate) fn range<'r>(
        self,
        range: &'r KeyRange,
        revision: Revision,
    ) -> impl Iterator<Item = &'r KeyValue>
    where
        'a: 'r,
    {
        self.versions.range_at(range, revision).map(|pair| &**pair)
    }

    /// The changes after a revision, in order.
    pub(crate) fn changes_after(self, revision: Revision) -> impl Iterator<Item = &'a KeyValue> {
        let changes = self.versions.changes_since(revision.saturating_add(1));
        changes.map(|pair| &**pair).take_while(move |pair| pair.mod_revision <= self.revision)
    }

    /// What stood under the key of a change before it.
    pub(crate) fn before(self, change: &KeyValue) -> Option<&'a KeyValue> {
        self.versions.get_at(&change.key, change.mod_revision - 1).map(|pair| &**pair)
    }
}

/// The object in a pair, with its `resourceVersion`.
pub(crate) fn object_of(pair: &KeyValue) -> Option<Object> {
    pair.value.object_at(pair.mod_revision)
}

/// The prefix of the keys in a route's collection, with the last slash.
pub(crate) fn prefix(route: &Route) -> String {
    let slash = if route.namespace.is_empty() { "" } else { "/" };
    format!("{}{}{slash}", etcd_keys::prefix(route.resource.kind), route.namespace)
}

/// The keys below a prefix that ends with a slash, from `prefix` + `start` on.
pub(crate) fn range_from(prefix: &str, start: &str) -> KeyRange {
    // `0` follows `/` in ASCII.
    let end = format!("{}0", prefix.strip_suffix('/').unwrap_or(prefix));
    KeyRange::until(format!("{prefix}{start}"), end)
}

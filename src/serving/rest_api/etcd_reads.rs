//! Reads objects and their changes from etcd's revisions.
//!
//! Simplified: reads use the most up-to-date member, whereas a real API server uses one member or its watch
//! cache. A read with `resourceVersion=0` is therefore never stale.

use prova_api::{Kind, Object, ObjectKey};
use prova_apiserver::etcd_keys;
use prova_etcd::store::KeyVersions;
use prova_wire::etcd::{KeyRange, KeyValue, Revision};

use crate::RestContext;
use crate::resource_routing::ResourceRoute;

/// A read-only view of etcd's current data.
#[derive(Clone, Copy)]
pub(crate) struct EtcdReader<'a> {
    versions: &'a KeyVersions,
    /// The newest revision.
    pub(crate) revision: Revision,
    /// The oldest revision that can be read.
    pub(crate) compacted: Revision,
}

impl<'a> EtcdReader<'a> {
    pub(crate) fn new(env: RestContext<'a>) -> EtcdReader<'a> {
        let cluster = env.sim.world();
        EtcdReader {
            versions: cluster.etcd_versions(),
            revision: cluster.etcd_revision(),
            compacted: cluster.etcd().map(|member| member.store().compacted()).max().unwrap_or(0),
        }
    }

    /// Reads an object at the latest revision.
    pub(crate) fn get(self, kind: Kind, key: &ObjectKey) -> Option<Object> {
        decode_object(self.versions.get_at(&etcd_keys::key(kind, key), self.revision)?)
    }

    pub(crate) fn pair_at(self, key: &str, revision: Revision) -> Option<&'a KeyValue> {
        self.versions.get_at(key, revision).map(|kv| &**kv)
    }

    /// Whether any object of this kind exists.
    pub(crate) fn has_objects_of_kind(self, kind: Kind) -> bool {
        let range = KeyRange::prefix(etcd_keys::key_prefix_for_kind(kind));
        self.range(&range, self.revision).next().is_some()
    }

    /// The key-value pairs in a range at a revision, in key order.
    pub(crate) fn range<'r>(
        self,
        range: &'r KeyRange,
        revision: Revision,
    ) -> impl Iterator<Item = &'r KeyValue>
    where
        'a: 'r,
    {
        self.versions.range_at(range, revision).map(|kv| &**kv)
    }

    /// The changes after a revision, in order.
    pub(crate) fn changes_after(self, revision: Revision) -> impl Iterator<Item = &'a KeyValue> {
        let changes = self.versions.changes_since(revision.saturating_add(1));
        changes.map(|kv| &**kv).take_while(move |kv| kv.mod_revision <= self.revision)
    }

    pub(crate) fn previous_version(self, change: &KeyValue) -> Option<&'a KeyValue> {
        self.versions.get_at(&change.key, change.mod_revision - 1).map(|kv| &**kv)
    }
}

/// The stored object, with its `resourceVersion` set.
pub(crate) fn decode_object(kv: &KeyValue) -> Option<Object> {
    kv.value.object_at(kv.mod_revision)
}

/// The key prefix of a route's collection, including the trailing slash.
pub(crate) fn collection_prefix(route: &ResourceRoute) -> String {
    let slash = if route.namespace.is_empty() { "" } else { "/" };
    format!("{}{}{slash}", etcd_keys::key_prefix_for_kind(route.resource.kind), route.namespace)
}

/// The keys under `prefix`, which ends with a slash, starting at `prefix` + `start`.
pub(crate) fn range_from(prefix: &str, start: &str) -> KeyRange {
    // `0` follows `/` in ASCII.
    let end = format!("{}0", prefix.strip_suffix('/').unwrap_or(prefix));
    KeyRange::until(format!("{prefix}{start}"), end)
}

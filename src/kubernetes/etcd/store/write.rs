//! Writes to the store: all changes of one command form one revision.
//!
//! Source: etcd-io/etcd:server/storage/mvcc/kvstore_txn.go.

use std::sync::Arc;

use super::MvccStore;
use crate::wire::etcd::{
    DeleteRangeRequest, DeleteRangeResponse, EtcdError, Event, Key, KeyRange, KeyValue, LeaseId,
    NO_LEASE, PutRequest, PutResponse, ResponseHeader, Revision, Value,
};

/// A write transaction. It writes at the next revision, which the store adopts on [finish](Self::finish) if
/// anything changed.
pub(super) struct WriteTxn<'a> {
    pub(super) store: &'a mut MvccStore,
    start_revision: Revision,
    events: Vec<Event>,
}

impl<'a> WriteTxn<'a> {
    pub(super) fn new(store: &'a mut MvccStore) -> Self {
        let start_revision = store.revision;
        WriteTxn { store, start_revision, events: Vec::with_capacity(1) }
    }

    /// Returns the revision that is visible to reads within the transaction. After the first write, this is
    /// the new revision.
    pub(super) fn revision(&self) -> Revision {
        if self.events.is_empty() { self.start_revision } else { self.start_revision + 1 }
    }

    /// Commits the transaction and returns its events in operation order.
    pub(super) fn finish(self) -> Vec<Event> {
        if !self.events.is_empty() {
            self.store.revision = self.start_revision + 1;
        }
        self.events
    }

    /// Writes one key.
    ///
    /// Errors: the lease does not exist, or the key is missing with `ignore_value` or `ignore_lease`.
    pub(super) fn put(&mut self, request: &PutRequest) -> Result<PutResponse, EtcdError> {
        if request.lease != NO_LEASE && !self.store.lessor.contains(request.lease) {
            return Err(EtcdError::LeaseNotFound);
        }
        let (mut value, mut lease) = (request.value.clone(), request.lease);
        if request.ignore_value || request.ignore_lease {
            let existing =
                self.store.versions.index.get_live(&request.key).ok_or(EtcdError::KeyNotFound)?;
            if request.ignore_value {
                value = existing.value.clone();
            }
            if request.ignore_lease {
                lease = existing.lease;
            }
        }
        let before = self.write(&request.key, value, lease);
        Ok(PutResponse {
            header: ResponseHeader::at(self.start_revision + 1),
            prev_kv: if request.prev_kv { before } else { None },
        })
    }

    pub(super) fn delete_range(&mut self, request: &DeleteRangeRequest) -> DeleteRangeResponse {
        let kvs = self.live_key_values_in_range(&request.range);
        kvs.iter().for_each(|kv| self.delete(kv));
        DeleteRangeResponse {
            deleted: i64::try_from(kvs.len()).expect("fewer than 2^63 keys"),
            header: ResponseHeader::at(self.revision()),
            prev_kvs: if request.prev_kv { kvs } else { Vec::new() },
        }
    }

    /// Deletes the given keys when a lease is revoked. Keys that do not exist are skipped.
    pub(super) fn delete_keys(&mut self, keys: impl IntoIterator<Item = Key>) {
        for key in keys {
            if let Some(kv) = self.store.versions.index.get_live(&key).cloned() {
                self.delete(&kv);
            }
        }
    }

    fn live_key_values_in_range(&self, range: &KeyRange) -> Vec<Arc<KeyValue>> {
        self.store.versions.index.range(range, self.revision()).cloned().collect()
    }

    /// Writes a version, attaches the key to `lease`, and returns the previous live version.
    fn write(&mut self, key: &Key, value: Value, lease: LeaseId) -> Option<Arc<KeyValue>> {
        let revision = self.start_revision + 1;
        let value = value.written_at(revision);
        let (kv, before) = self.store.versions.index.write(key, |key, before| {
            let live = before.filter(|kv| !kv.is_tombstone());
            KeyValue {
                key,
                value,
                create_revision: live.map_or(revision, |kv| kv.create_revision),
                mod_revision: revision,
                version: live.map_or(0, |kv| kv.version) + 1,
                lease,
            }
        });
        let live = before.clone().filter(|kv| !kv.is_tombstone());
        let old_lease = live.as_ref().map_or(NO_LEASE, |kv| kv.lease);
        if old_lease != lease {
            self.store.versions.attach_to_lease(lease, &kv.key);
        }
        self.record_change(kv, before);
        live
    }

    /// Writes a tombstone for a live key.
    fn delete(&mut self, live: &Arc<KeyValue>) {
        let revision = self.start_revision + 1;
        let (kv, _) =
            self.store.versions.index.write(&live.key, |key, _| KeyValue::tombstone(key, revision));
        self.record_change(kv, Some(live.clone()));
    }

    /// Records a change. `before` is the key's previous version, possibly a tombstone.
    fn record_change(&mut self, kv: Arc<KeyValue>, before: Option<Arc<KeyValue>>) {
        self.store.space.add(&kv);
        self.store.versions.history.push(kv.clone());
        // A transaction can modify a key twice in one revision. Watchers get the value from before that
        // revision.
        let prev_kv = match before {
            Some(kv) if kv.mod_revision > self.start_revision => {
                self.store.versions.index.get_at(&kv.key, self.start_revision).cloned()
            }
            before => before.filter(|kv| !kv.is_tombstone()),
        };
        self.events.push(Event { kv, prev_kv });
    }
}

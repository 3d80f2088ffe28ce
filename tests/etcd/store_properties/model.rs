//! A naive reference model of the store: one full map per revision.

use std::collections::{BTreeMap, BTreeSet};

use prova_wire::etcd::{
    Compare, CompareOp, CompareTarget, DeleteRangeRequest, KeyRange, KeyValue, LeaseId, Mutation,
    NO_LEASE, RangeRequest, RequestOp, Revision, SortOrder, SortTarget, TxnRequest,
};

/// The key-value pairs at one revision.
pub(crate) type KeyValueMap = BTreeMap<String, KeyValue>;

/// The model: `maps[r]` is the state at revision `r`.
pub(crate) struct StoreModel {
    pub(crate) maps: Vec<KeyValueMap>,
    pub(crate) compacted: Revision,
    pub(crate) leases: BTreeSet<LeaseId>,
}

impl StoreModel {
    /// An empty store at revision 1.
    pub(crate) fn new() -> Self {
        StoreModel {
            maps: vec![KeyValueMap::new(), KeyValueMap::new()],
            compacted: -1,
            leases: BTreeSet::new(),
        }
    }

    pub(crate) fn revision(&self) -> Revision {
        self.maps.len() as Revision - 1
    }

    pub(crate) fn state_at(&self, revision: Revision) -> &KeyValueMap {
        &self.maps[usize::try_from(revision).unwrap_or(0)]
    }

    /// Applies a mutation and returns whether it was accepted.
    pub(crate) fn apply(&mut self, mutation: &Mutation) -> bool {
        let mut next = self.state_at(self.revision()).clone();
        let revision = self.revision() + 1;
        let changes = match mutation {
            Mutation::Put(put) => {
                if !self.is_lease_valid_for_put(put.lease) {
                    return false;
                }
                put_pair(&mut next, put.key.as_ref(), put, revision);
                1
            }
            Mutation::DeleteRange(delete) => delete_pairs(&mut next, delete),
            Mutation::Txn(txn) => {
                let Some(changes) = self.apply_txn(&mut next, txn, revision) else { return false };
                changes
            }
            Mutation::Compact(compact) => {
                if compact.revision <= self.compacted || compact.revision > self.revision() {
                    return false;
                }
                self.compacted = compact.revision;
                0
            }
            Mutation::LeaseGrant { id, .. } => return self.leases.insert(*id),
            Mutation::LeaseRevoke(id) => {
                let existed = self.leases.remove(id);
                let before = next.len();
                next.retain(|_, kv| kv.lease != *id);
                if !existed {
                    return false;
                }
                before - next.len()
            }
            Mutation::Alarm(_) | Mutation::Member(_) => 0,
        };
        if changes > 0 {
            self.maps.push(next);
        }
        true
    }

    fn is_lease_valid_for_put(&self, lease: LeaseId) -> bool {
        lease == NO_LEASE || self.leases.contains(&lease)
    }

    fn apply_txn(
        &self,
        next: &mut KeyValueMap,
        txn: &TxnRequest,
        revision: Revision,
    ) -> Option<usize> {
        let now = self.state_at(self.revision());
        let holds = txn.compare.iter().all(|compare| evaluate_compare(compare, now));
        let ops = if holds { &txn.success } else { &txn.failure };
        let mut changes = 0;
        for op in ops {
            match op {
                RequestOp::Put(put) if !self.is_lease_valid_for_put(put.lease) => return None,
                RequestOp::Put(put) => {
                    put_pair(next, put.key.as_ref(), put, revision);
                    changes += 1;
                }
                RequestOp::DeleteRange(delete) => changes += delete_pairs(next, delete),
                RequestOp::Range(read) => {
                    let at = read.revision;
                    if at > 0 && (at < self.compacted || at > self.revision()) {
                        return None;
                    }
                }
                RequestOp::Txn(_) => {}
            }
        }
        Some(changes)
    }

    /// Returns the pairs, the total count and whether there are more, or `None` if the read is rejected.
    pub(crate) fn range(&self, request: &RangeRequest) -> Option<(Vec<KeyValue>, i64, bool)> {
        let at = if request.revision <= 0 { self.revision() } else { request.revision };
        if at < self.compacted || at > self.revision() {
            return None;
        }
        let in_range = |kv: &&KeyValue| is_key_in_range(&request.range, &kv.key);
        let mut kvs: Vec<KeyValue> = self.state_at(at).values().filter(in_range).cloned().collect();
        let count = kvs.len() as i64;
        if request.count_only {
            return Some((Vec::new(), count, false));
        }
        let filter = &request.filter;
        kvs.retain(|kv| filter.min_mod_revision == 0 || kv.mod_revision >= filter.min_mod_revision);
        kvs.retain(|kv| {
            filter.max_create_revision == 0 || kv.create_revision <= filter.max_create_revision
        });
        match request.sort_target {
            SortTarget::Key => {}
            SortTarget::Version => kvs.sort_by_key(|kv| kv.version),
            SortTarget::Create => kvs.sort_by_key(|kv| kv.create_revision),
            SortTarget::Mod => kvs.sort_by_key(|kv| kv.mod_revision),
            SortTarget::Value => kvs.sort_by(|a, b| a.value.cmp(&b.value)),
        }
        if request.sort_order == SortOrder::Descend && request.sort_target == SortTarget::Key {
            kvs.reverse();
        }
        let limit = usize::try_from(request.limit).unwrap_or(0);
        let more = limit > 0 && kvs.len() > limit;
        if more {
            kvs.truncate(limit);
        }
        Some((kvs, count, more))
    }
}

/// Returns whether `key` is in `range`, without using the code under test.
fn is_key_in_range(range: &KeyRange, key: &str) -> bool {
    use prova_wire::etcd::RangeEnd::{FromKey, Prefix, Single, Until};
    let key = key.as_bytes();
    let start = range.key.as_bytes();
    match &range.end {
        Single => key == start,
        Until(end) => start <= key && key < end.as_bytes(),
        Prefix => key.len() >= start.len() && key[..start.len()] == *start,
        FromKey => start <= key,
    }
}

fn put_pair(
    pairs: &mut KeyValueMap,
    key: &str,
    put: &prova_wire::etcd::PutRequest,
    revision: Revision,
) {
    let before = pairs.get(key);
    let kv = KeyValue {
        key: put.key.clone(),
        value: put.value.clone(),
        create_revision: before.map_or(revision, |kv| kv.create_revision),
        mod_revision: revision,
        version: before.map_or(1, |kv| kv.version + 1),
        lease: put.lease,
    };
    pairs.insert(key.to_owned(), kv);
}

fn delete_pairs(pairs: &mut KeyValueMap, delete: &DeleteRangeRequest) -> usize {
    let before = pairs.len();
    pairs.retain(|key, _| !is_key_in_range(&delete.range, key));
    before - pairs.len()
}

fn evaluate_compare(compare: &Compare, pairs: &KeyValueMap) -> bool {
    let matches = |kv: Option<&KeyValue>| {
        let fits = |stored: i64, expected: i64| match compare.op {
            CompareOp::Equal => stored == expected,
            CompareOp::NotEqual => stored != expected,
            CompareOp::Greater => stored > expected,
            CompareOp::Less => stored < expected,
        };
        match &compare.target {
            CompareTarget::Version(expected) => fits(kv.map_or(0, |kv| kv.version), *expected),
            CompareTarget::Create(expected) => {
                fits(kv.map_or(0, |kv| kv.create_revision), *expected)
            }
            CompareTarget::Mod(expected) => fits(kv.map_or(0, |kv| kv.mod_revision), *expected),
            CompareTarget::Lease(expected) => fits(kv.map_or(0, |kv| kv.lease), *expected),
            CompareTarget::Value(expected) => kv.is_some_and(|kv| match compare.op {
                CompareOp::Equal => kv.value == *expected,
                CompareOp::NotEqual => kv.value != *expected,
                CompareOp::Greater => kv.value > *expected,
                CompareOp::Less => kv.value < *expected,
            }),
        }
    };
    let keys: Vec<_> =
        pairs.values().filter(|kv| is_key_in_range(&compare.range, &kv.key)).collect();
    if keys.is_empty() { matches(None) } else { keys.into_iter().all(|kv| matches(Some(kv))) }
}

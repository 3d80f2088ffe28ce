//! A reference model of etcd's store, which replays the committed log and keeps every version.
//!
//! Invariant: the model shares no code with the members' store, so that a bug cannot affect both.
//!
//! Source: etcd-io/etcd:tests/robustness/model/replay.go.

use std::cmp::Ordering;
use std::sync::Arc;

use crate::kernel::{ChunkedList, OrderedMap, OrderedSet, SharedMap};
use crate::wire::etcd::{
    AlarmAction, AlarmMember, AlarmRequest, AlarmType, Compare, CompareOp, CompareTarget, Key,
    KeyRange, KeyValue, LeaseId, Mutation, NO_LEASE, PutRequest, RequestOp, Revision, TxnRequest,
};

/// Source: etcd-io/etcd:server/lease/lessor.go, `MaxLeaseTTL`.
const MAX_TTL: i64 = 9_000_000_000;

pub(super) type KeyValueRef = Arc<KeyValue>;

/// The state of the store when the checks begin.
#[derive(Clone, Debug, Default)]
pub struct StoreBaseline {
    pub revision: Revision,
    pub compacted: Revision,
    pub pairs: Vec<Arc<KeyValue>>,
    pub leases: Vec<LeaseId>,
    pub alarms: Vec<AlarmMember>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ReferenceStore {
    /// The earliest revision that the model covers.
    pub(super) base: Revision,
    pub(super) revision: Revision,
    pub(super) compacted: Revision,
    versions: OrderedMap<Key, ChunkedList<KeyValueRef, 16>>,
    changes: ChunkedList<KeyValueRef>,
    /// The keys that were ever attached to each lease.
    leases: SharedMap<LeaseId, ChunkedList<Key, 16>>,
    alarms: OrderedSet<AlarmMember>,
}

impl ReferenceStore {
    pub(super) fn new(base: StoreBaseline) -> Self {
        let StoreBaseline { revision, compacted, pairs, leases, alarms } = base;
        let alarms = alarms.into_iter().collect();
        let mut model = Self { base: revision, revision, compacted, alarms, ..Self::default() };
        for lease in leases {
            model.leases.insert(lease, ChunkedList::default());
        }
        pairs.into_iter().for_each(|pair| model.store_version(pair));
        model
    }

    /// Looks up a key at the given revision.
    pub(super) fn get(&self, key: &str, at: Revision) -> Option<&KeyValueRef> {
        version_at(self.versions.get(key)?, at)
    }

    /// Returns the keys in a range at the given revision, in order.
    pub(super) fn range<'a>(
        &'a self,
        range: &'a KeyRange,
        at: Revision,
    ) -> impl Iterator<Item = &'a KeyValueRef> {
        let from = self.versions.range(range.key.clone()..);
        let in_range = from.take_while(|(key, _)| range.contains(key));
        in_range.filter_map(move |(_, versions)| version_at(versions, at))
    }

    /// The changes of the revisions `from..=to`, in order.
    pub(super) fn changes(
        &self,
        from: Revision,
        to: Revision,
    ) -> impl Iterator<Item = &KeyValueRef> {
        let first = self.changes.partition_point(|pair| pair.mod_revision < from);
        self.changes.from(first).take_while(move |pair| pair.mod_revision <= to)
    }

    /// Whether all comparisons of a transaction hold at a revision.
    pub(super) fn are_comparisons_satisfied(&self, txn: &TxnRequest, at: Revision) -> bool {
        txn.compare.iter().all(|compare| {
            let mut pairs = self.range(&compare.range, at).peekable();
            match pairs.peek() {
                None => evaluate_comparison(compare, None),
                Some(_) => pairs.all(|pair| evaluate_comparison(compare, Some(pair))),
            }
        })
    }

    /// Applies the next committed command.
    pub(super) fn apply(&mut self, mutation: &Mutation) {
        let before = self.changes.len();
        let is_raised = |kind| self.alarms.iter().any(|raised| raised.alarm == kind);
        let is_refused = is_raised(AlarmType::Corrupt)
            || is_raised(AlarmType::NoSpace) && may_grow_store(mutation);
        match mutation {
            Mutation::Alarm(request) => self.apply_alarm(request),
            _ if is_refused => {}
            Mutation::Put(put) if self.is_valid_put(put) => self.put(put),
            Mutation::DeleteRange(delete) => self.delete(&delete.range),
            Mutation::Txn(txn) => self.apply_txn(txn),
            Mutation::Compact(compact) if compact.revision <= self.revision => {
                self.compacted = self.compacted.max(compact.revision);
            }
            Mutation::LeaseGrant { id, ttl } if *ttl <= MAX_TTL => {
                self.leases.get_or_default(id);
            }
            Mutation::LeaseRevoke(id) => self.revoke_lease(*id),
            Mutation::Put(_)
            | Mutation::Compact(_)
            | Mutation::LeaseGrant { .. }
            | Mutation::Member(_) => {}
        }
        self.revision += Revision::from(self.changes.len() > before);
    }

    fn apply_txn(&mut self, txn: &TxnRequest) {
        // Nested comparisons also use the state before the transaction.
        let (mut stack, mut selected) = (vec![self.select_branch(txn).iter()], Vec::new());
        while let Some(operations) = stack.last_mut() {
            match operations.next() {
                Some(RequestOp::Txn(nested)) => stack.push(self.select_branch(nested).iter()),
                Some(other) => selected.push(other),
                None => drop(stack.pop()),
            }
        }
        let is_valid = |operation: &&RequestOp| match operation {
            RequestOp::Put(put) => self.is_valid_put(put),
            RequestOp::Range(read) => {
                read.revision <= 0 || (self.compacted..=self.revision).contains(&read.revision)
            }
            RequestOp::DeleteRange(_) | RequestOp::Txn(_) => true,
        };
        if !selected.iter().all(is_valid) {
            return;
        }
        for operation in selected {
            match operation {
                RequestOp::Put(put) => self.put(put),
                RequestOp::DeleteRange(delete) => self.delete(&delete.range),
                RequestOp::Range(_) | RequestOp::Txn(_) => {}
            }
        }
    }

    fn select_branch<'t>(&self, txn: &'t TxnRequest) -> &'t [RequestOp] {
        if self.are_comparisons_satisfied(txn, self.revision) { &txn.success } else { &txn.failure }
    }

    fn is_valid_put(&self, put: &PutRequest) -> bool {
        let needs_key = put.ignore_value || put.ignore_lease;
        (put.lease == NO_LEASE || self.leases.get(&put.lease).is_some())
            && (!needs_key || self.get(&put.key, self.revision).is_some())
    }

    fn put(&mut self, put: &PutRequest) {
        let revision = self.revision + 1;
        let old = self.get(&put.key, revision);
        let pair = KeyValue {
            key: put.key.clone(),
            value: old.filter(|_| put.ignore_value).map_or(&put.value, |old| &old.value).clone(),
            create_revision: old.map_or(revision, |old| old.create_revision),
            mod_revision: revision,
            version: old.map_or(0, |old| old.version) + 1,
            lease: old.filter(|_| put.ignore_lease).map_or(put.lease, |old| old.lease),
        };
        self.record_change(pair);
    }

    fn delete(&mut self, range: &KeyRange) {
        let revision = self.revision + 1;
        let keys: Vec<Key> = self.range(range, revision).map(|pair| pair.key.clone()).collect();
        keys.into_iter().for_each(|key| self.record_change(KeyValue::tombstone(key, revision)));
    }

    fn revoke_lease(&mut self, lease: LeaseId) {
        let Some(attached) = self.leases.remove(&lease) else { return };
        let is_attached =
            |key: &&Key| self.get(key, self.revision).is_some_and(|pair| pair.lease == lease);
        let keys: OrderedSet<Key> = attached.iter().filter(is_attached).cloned().collect();
        let revision = self.revision + 1;
        keys.into_iter().for_each(|key| self.record_change(KeyValue::tombstone(key, revision)));
    }

    fn apply_alarm(&mut self, request: &AlarmRequest) {
        match (request.action, request.alarm) {
            (AlarmAction::Activate, Some(alarm)) => {
                self.alarms.insert(AlarmMember { member_id: request.member_id, alarm });
            }
            (AlarmAction::Deactivate, kind) => self.alarms.retain(|raised| {
                kind.is_some_and(|kind| kind != raised.alarm)
                    || ![0, raised.member_id].contains(&request.member_id)
            }),
            (AlarmAction::Activate | AlarmAction::Get, _) => {}
        }
    }

    fn record_change(&mut self, pair: KeyValue) {
        let pair = Arc::new(pair);
        self.changes.push(Arc::clone(&pair));
        self.store_version(pair);
    }

    fn store_version(&mut self, pair: KeyValueRef) {
        if let Some(attached) = self.leases.get_mut(&pair.lease) {
            attached.push(pair.key.clone());
        }
        self.versions.entry(pair.key.clone()).or_default().push(pair);
    }
}

fn version_at(versions: &ChunkedList<KeyValueRef, 16>, at: Revision) -> Option<&KeyValueRef> {
    let count = versions.partition_point(|pair| pair.mod_revision <= at);
    versions.get(count.checked_sub(1)?).filter(|pair| !pair.is_tombstone())
}

fn evaluate_comparison(compare: &Compare, pair: Option<&KeyValueRef>) -> bool {
    let number = |field: fn(&KeyValue) -> i64| pair.map_or(0, |pair| field(pair));
    let order = match (&compare.target, pair) {
        (CompareTarget::Version(other), _) => number(|pair| pair.version).cmp(other),
        (CompareTarget::Create(other), _) => number(|pair| pair.create_revision).cmp(other),
        (CompareTarget::Mod(other), _) => number(|pair| pair.mod_revision).cmp(other),
        (CompareTarget::Lease(other), _) => number(|pair| pair.lease).cmp(other),
        (CompareTarget::Value(other), Some(pair)) => pair.value.cmp(other),
        (CompareTarget::Value(_), None) => return false,
    };
    match compare.op {
        CompareOp::Equal => order == Ordering::Equal,
        CompareOp::NotEqual => order != Ordering::Equal,
        CompareOp::Less => order == Ordering::Less,
        CompareOp::Greater => order == Ordering::Greater,
    }
}

/// Whether a command could make the store larger, in either branch.
fn may_grow_store(mutation: &Mutation) -> bool {
    let Mutation::Txn(txn) = mutation else {
        return matches!(mutation, Mutation::Put(_) | Mutation::LeaseGrant { .. });
    };
    let mut stack: Vec<&RequestOp> = txn.success.iter().chain(&txn.failure).collect();
    while let Some(operation) = stack.pop() {
        match operation {
            RequestOp::Put(_) => return true,
            RequestOp::Txn(nested) => stack.extend(nested.success.iter().chain(&nested.failure)),
            RequestOp::Range(_) | RequestOp::DeleteRange(_) => {}
        }
    }
    false
}

//! The etcd transactions of a write, guarded by the revision that was read (optimistic
//! concurrency).
//!
//! Source: kubernetes/apiserver:pkg/storage/etcd3/store.go.

use std::sync::Arc;

use crate::api::{Object, Str};
use crate::wire::etcd::{
    Compare, CompareOp, CompareTarget, DeleteRangeRequest, EncryptedObject, EtcdRequest, Key,
    KeyRange, KeyValue, LeaseId, NO_LEASE, PutRequest, RangeRequest, RequestOp, ResponseOp,
    Revision, TxnRequest, TxnResponse, Value,
};

/// The placeholder value stored in an etcd key that reserves a Service IP or node port.
pub(crate) const ALLOCATED: &str = "taken";

/// A conditional write of one object, together with the IP and port allocations that it reserves and
/// releases.
#[derive(Clone, Debug)]
pub(crate) struct GuardedWrite {
    pub(crate) key: Key,
    /// The expected revision, or 0 if the object must not exist.
    pub(crate) expected: Revision,
    /// The object to store, with resource version 0, or `None` to delete the key.
    pub(crate) object: Option<Object>,
    /// The prefix of the encryption provider, if any.
    pub(crate) seal: Option<Str>,
    /// The lease to attach the key to.
    pub(crate) lease: LeaseId,
    /// The allocation keys (IPs, ports) to create. They must not exist yet.
    pub(crate) claims: Vec<Key>,
    /// The allocation keys of the IPs and ports that a Service specified, as opposed to those that this write chose.
    pub(crate) requested: Vec<Key>,
    /// The other etcd keys to delete: a Service's IP and port allocations, and a deleted Service's Endpoints.
    pub(crate) releases: Vec<Key>,
}

impl GuardedWrite {
    pub(crate) fn new(key: Key, expected: u64, object: Option<Object>) -> Self {
        let expected = Revision::try_from(expected).unwrap_or(Revision::MAX);
        let (claims, requested, releases) = (Vec::new(), Vec::new(), Vec::new());
        GuardedWrite {
            key,
            expected,
            object,
            seal: None,
            lease: NO_LEASE,
            claims,
            requested,
            releases,
        }
    }

    /// Builds the transaction. Its failure branch reads the current values.
    pub(crate) fn to_txn(&self) -> EtcdRequest {
        let equal = |key: &Key, revision| {
            Compare::new(key.clone(), CompareOp::Equal, CompareTarget::Mod(revision))
        };
        let mut compare = vec![equal(&self.key, self.expected)];
        let mut success = vec![match &self.object {
            Some(object) => RequestOp::Put(PutRequest {
                lease: self.lease,
                ..PutRequest::new(self.key.clone(), self.stored_value(object))
            }),
            None => delete_op(&self.key),
        }];
        let mut failure = vec![RequestOp::Range(read_request(&self.key))];
        for claim in &self.claims {
            compare.push(equal(claim, 0));
            success.push(RequestOp::Put(PutRequest::new(claim.clone(), ALLOCATED)));
            failure.push(RequestOp::Range(read_request(claim)));
        }
        success.extend(self.releases.iter().map(delete_op));
        EtcdRequest::Txn(TxnRequest { compare, success, failure })
    }

    fn stored_value(&self, object: &Object) -> Value {
        let object = object.clone();
        match &self.seal {
            None => Value::Object(object),
            Some(provider) => {
                Value::Sealed(Arc::new(EncryptedObject { by: provider.clone(), object }))
            }
        }
    }
}

fn delete_op(key: &Key) -> RequestOp {
    RequestOp::DeleteRange(DeleteRangeRequest::new(KeyRange::single(key.clone())))
}

/// Builds a linearizable read of one key.
pub(crate) fn read_request(key: &Key) -> RangeRequest {
    RangeRequest::new(KeyRange::single(key.clone()))
}

/// The current value of the object's key, from the failure branch of a transaction.
pub(crate) fn current_key_value(response: &TxnResponse) -> Option<&KeyValue> {
    first_key_value(response.responses.first()?)
}

/// Returns the index of the first requested IP or port that is already allocated.
pub(crate) fn first_conflicting_claim(
    write: &GuardedWrite,
    response: &TxnResponse,
) -> Option<usize> {
    let claims = response.responses.iter().skip(1).take(write.claims.len());
    claims.into_iter().position(|op| first_key_value(op).is_some())
}

fn first_key_value(op: &ResponseOp) -> Option<&KeyValue> {
    match op {
        ResponseOp::Range(range) => range.kvs.first().map(AsRef::as_ref),
        ResponseOp::Put(_) | ResponseOp::DeleteRange(_) | ResponseOp::Txn(_) => None,
    }
}

/// Returns the stored object, with its resource version set.
pub(crate) fn decode_object(pair: &KeyValue) -> Option<Object> {
    pair.value.object_at(pair.mod_revision)
}

pub(crate) fn resource_version(revision: Revision) -> u64 {
    u64::try_from(revision).unwrap_or(0)
}

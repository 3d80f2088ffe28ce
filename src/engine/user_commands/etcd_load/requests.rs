//! Draws the operations of a load and builds their requests.

use crate::kernel::Stream;
use crate::wire::Cx;
use crate::wire::etcd::{
    CompactRequest, Compare, CompareOp, CompareTarget, DeleteRangeRequest, EtcdRequest,
    EtcdResponse, Key, KeyRange, PutRequest, RangeRequest, RangeResponse, RequestOp, ResponseOp,
    Revision, TxnRequest,
};
use crate::wire::etcd_load_messages::{KEY_PREFIX, Operation};

use super::{Awaited, CHOICES, Running};

/// Up to so many keys, a list reads all of them.
const LISTED_MAX: usize = 64;

/// Historical reads and compactions go back by fewer revisions than this.
const REVISIONS_BACK: u64 = 20;

impl Running {
    /// One client begins one operation.
    pub(super) fn operate(&mut self, cx: &mut Cx<'_>) {
        let chance = cx.chance(CHOICES);
        let Some(operation) = draw(&self.load.mix, chance) else { return };
        let (client, number) = (chance.index(self.clients.len()), chance.index(self.keys.len()));
        let (Some(own), Some(key)) = (self.clients.get(client), self.keys.get(number).cloned())
        else {
            return;
        };
        let known = own.known.get(&number).copied().unwrap_or(0);
        let recent = (own.revision - chance.below(REVISIONS_BACK).cast_signed()).max(1);
        let variant = chance.below(5);
        let (request, purpose) = match operation {
            Operation::Put => (EtcdRequest::Put(self.put(key)), Awaited::Key(number)),
            Operation::Delete => (EtcdRequest::DeleteRange(delete(key)), Awaited::Key(number)),
            Operation::Get | Operation::SerializableGet => {
                let mut read = RangeRequest::new(KeyRange::single(key));
                read.serializable = operation == Operation::SerializableGet;
                match variant {
                    0 => read.revision = recent,
                    1 if self.keys.len() <= LISTED_MAX => read.range = KeyRange::prefix(KEY_PREFIX),
                    _ => {}
                }
                let purpose = if variant > 1 { Awaited::Key(number) } else { Awaited::Nothing };
                (EtcdRequest::Range(read), purpose)
            }
            Operation::Txn => {
                let change = match variant {
                    0 => RequestOp::DeleteRange(delete(key.clone())),
                    _ => RequestOp::Put(self.put(key.clone())),
                };
                (guarded(key, CompareTarget::Mod(known), vec![change]), Awaited::Key(number))
            }
            Operation::Compact => {
                let compact = CompactRequest { revision: recent, physical: false };
                (EtcdRequest::Compact(compact), Awaited::Nothing)
            }
            Operation::Lock => return self.begin_lock(cx, client),
        };
        self.send(cx, client, request, purpose);
    }

    /// A put of a value that is unique in the run.
    pub(super) fn put(&mut self, key: Key) -> PutRequest {
        let count = self.next_id() & ((1 << super::LOAD_SHIFT) - 1);
        PutRequest { prev_kv: true, ..PutRequest::new(key, format!("v{}.{count}", self.number)) }
    }
}

fn draw(mix: &[(Operation, u32)], chance: &mut Stream) -> Option<Operation> {
    let total: u64 = mix.iter().map(|(_, weight)| u64::from(*weight)).sum();
    let mut left = chance.below(total.max(1));
    mix.iter().find_map(|(operation, weight)| {
        let is_drawn = left < u64::from(*weight);
        left = left.saturating_sub(u64::from(*weight));
        is_drawn.then_some(*operation)
    })
}

fn delete(key: Key) -> DeleteRangeRequest {
    DeleteRangeRequest { range: KeyRange::single(key), prev_kv: true }
}

/// Makes the changes if the key is as expected, and reads it otherwise.
///
/// Source: etcd-io/etcd:client/v3/kubernetes/client.go, `OptimisticPut`.
pub(super) fn guarded(key: Key, expected: CompareTarget, success: Vec<RequestOp>) -> EtcdRequest {
    let compare = vec![Compare::new(key.clone(), CompareOp::Equal, expected)];
    let failure = vec![RequestOp::Range(RangeRequest::new(KeyRange::single(key)))];
    EtcdRequest::Txn(TxnRequest { compare, success, failure })
}

/// The revision of the key's last change according to an answer; 0 if the key is not there.
pub(super) fn mod_revision(response: &EtcdResponse) -> Revision {
    let read = |found: &RangeResponse| found.kvs.first().map_or(0, |pair| pair.mod_revision);
    if let EtcdResponse::Range(found) = response {
        return read(found);
    }
    let EtcdResponse::Txn(txn) = response else {
        return if let EtcdResponse::Put(put) = response { put.header.revision } else { 0 };
    };
    match txn.responses.first() {
        Some(ResponseOp::Range(found)) => read(found),
        Some(ResponseOp::Put(_)) => txn.header.revision,
        Some(ResponseOp::DeleteRange(_) | ResponseOp::Txn(_)) | None => 0,
    }
}

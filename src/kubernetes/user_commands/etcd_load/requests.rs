//! Picks random operations for the etcd load generator and builds their requests.

use crate::kernel::Stream;
use crate::wire::Cx;
use crate::wire::etcd::{
    CompactRequest, Compare, CompareOp, CompareTarget, DeleteRangeRequest, EtcdRequest,
    EtcdResponse, Key, KeyRange, PutRequest, RangeRequest, RangeResponse, RequestOp, ResponseOp,
    Revision, TxnRequest,
};
use crate::wire::etcd_load_messages::{EtcdLoadOperation, KEY_PREFIX};

use super::{LOAD_RANDOM_STREAM, LoadGenerator, ResponseAction};

/// Prefix reads are only issued if there are at most this many keys.
const MAX_LISTED_KEYS: usize = 64;

/// Historical reads and compactions go back fewer than this many revisions.
const REVISIONS_BACK: u64 = 20;

impl LoadGenerator {
    pub(super) fn start_random_operation(&mut self, cx: &mut Cx<'_>) {
        let rng = cx.chance(LOAD_RANDOM_STREAM);
        let Some(operation) = pick_operation(&self.load.mix, rng) else { return };
        let (client, number) = (rng.index(self.clients.len()), rng.index(self.keys.len()));
        let (Some(state), Some(key)) = (self.clients.get(client), self.keys.get(number).cloned())
        else {
            return;
        };
        let last_revision = state.mod_revisions.get(&number).copied().unwrap_or(0);
        let recent = (state.revision - rng.below(REVISIONS_BACK).cast_signed()).max(1);
        let variant = rng.below(5);
        let (request, purpose) = match operation {
            EtcdLoadOperation::Put => {
                (EtcdRequest::Put(self.unique_put_request(key)), ResponseAction::Key(number))
            }
            EtcdLoadOperation::Delete => {
                (EtcdRequest::DeleteRange(delete_request(key)), ResponseAction::Key(number))
            }
            EtcdLoadOperation::Get | EtcdLoadOperation::SerializableGet => {
                let mut read = RangeRequest::new(KeyRange::single(key));
                read.serializable = operation == EtcdLoadOperation::SerializableGet;
                match variant {
                    0 => read.revision = recent,
                    1 if self.keys.len() <= MAX_LISTED_KEYS => {
                        read.range = KeyRange::prefix(KEY_PREFIX)
                    }
                    _ => {}
                }
                let purpose =
                    if variant > 1 { ResponseAction::Key(number) } else { ResponseAction::Nothing };
                (EtcdRequest::Range(read), purpose)
            }
            EtcdLoadOperation::Txn => {
                let change = match variant {
                    0 => RequestOp::DeleteRange(delete_request(key.clone())),
                    _ => RequestOp::Put(self.unique_put_request(key.clone())),
                };
                (
                    optimistic_txn(key, CompareTarget::Mod(last_revision), vec![change]),
                    ResponseAction::Key(number),
                )
            }
            EtcdLoadOperation::Compact => {
                let compact = CompactRequest { revision: recent, physical: false };
                (EtcdRequest::Compact(compact), ResponseAction::Nothing)
            }
            EtcdLoadOperation::Lock => return self.begin_lock(cx, client),
        };
        self.send_client_request(cx, client, request, purpose);
    }

    /// Builds a put request whose value is unique within the simulation run.
    pub(super) fn unique_put_request(&mut self, key: Key) -> PutRequest {
        let count = self.allocate_id() & ((1 << super::LOAD_SHIFT) - 1);
        PutRequest { prev_kv: true, ..PutRequest::new(key, format!("v{}.{count}", self.number)) }
    }
}

fn pick_operation(mix: &[(EtcdLoadOperation, u32)], rng: &mut Stream) -> Option<EtcdLoadOperation> {
    let total: u64 = mix.iter().map(|(_, weight)| u64::from(*weight)).sum();
    let mut left = rng.below(total.max(1));
    mix.iter().find_map(|(operation, weight)| {
        let is_drawn = left < u64::from(*weight);
        left = left.saturating_sub(u64::from(*weight));
        is_drawn.then_some(*operation)
    })
}

fn delete_request(key: Key) -> DeleteRangeRequest {
    DeleteRangeRequest { range: KeyRange::single(key), prev_kv: true }
}

/// Builds a compare-and-swap transaction that reads the key if the comparison fails.
///
/// Source: etcd-io/etcd:client/v3/kubernetes/client.go, `OptimisticPut`.
pub(super) fn optimistic_txn(
    key: Key,
    expected: CompareTarget,
    success: Vec<RequestOp>,
) -> EtcdRequest {
    let compare = vec![Compare::new(key.clone(), CompareOp::Equal, expected)];
    let failure = vec![RequestOp::Range(RangeRequest::new(KeyRange::single(key)))];
    EtcdRequest::Txn(TxnRequest { compare, success, failure })
}

/// The key's `mod_revision` from a response, or 0 if the key does not exist.
pub(super) fn mod_revision(response: &EtcdResponse) -> Revision {
    let read = |range: &RangeResponse| range.kvs.first().map_or(0, |pair| pair.mod_revision);
    if let EtcdResponse::Range(range) = response {
        return read(range);
    }
    let EtcdResponse::Txn(txn) = response else {
        return if let EtcdResponse::Put(put) = response { put.header.revision } else { 0 };
    };
    match txn.responses.first() {
        Some(ResponseOp::Range(range)) => read(range),
        Some(ResponseOp::Put(_)) => txn.header.revision,
        Some(ResponseOp::DeleteRange(_) | ResponseOp::Txn(_)) | None => 0,
    }
}

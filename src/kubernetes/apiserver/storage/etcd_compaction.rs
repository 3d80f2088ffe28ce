//! Periodic etcd compaction: every five minutes one API server compacts the history up to the
//! revision of the previous round.
//!
//! Every API server attempts the compaction, and a transaction on `compact_rev_key` selects one. That server
//! compacts up to the previous round's revision, which keeps five to ten minutes of history.
//!
//! Source: kubernetes/apiserver:pkg/storage/etcd3/compact.go.

use crate::wire::etcd::{
    CompactRequest, Compare, CompareOp, CompareTarget, EtcdRequest, Key, KeyValue, PutRequest,
    RequestOp, Revision, TxnRequest, TxnResponse,
};

use super::write_txn;

const KEY: Key = arcstr::literal!("compact_rev_key");

/// This server's compaction state.
#[derive(Clone, Debug, Default)]
pub(crate) struct Compactor {
    /// The last known version of the compaction key. It increases each time a server claims a compaction
    /// round.
    version: i64,
    /// The revision seen in the previous round, initially 0.
    revision: Revision,
}

impl Compactor {
    /// Builds the transaction with which this server tries to claim the current compaction round.
    pub(crate) fn build_claim_request(&self) -> EtcdRequest {
        let compare =
            vec![Compare::new(KEY, CompareOp::Equal, CompareTarget::Version(self.version))];
        let put = PutRequest::new(KEY, self.revision.to_string());
        let (success, failure) =
            (vec![RequestOp::Put(put)], vec![RequestOp::Range(write_txn::read_request(&KEY))]);
        EtcdRequest::Txn(TxnRequest { compare, success, failure })
    }

    /// Returns the compaction request if this server won the round.
    pub(crate) fn handle_claim_result(&mut self, response: &TxnResponse) -> Option<EtcdRequest> {
        let previous = std::mem::replace(&mut self.revision, response.header.revision);
        if !response.succeeded {
            self.version =
                write_txn::current_key_value(response).map_or(0, |pair: &KeyValue| pair.version);
            return None;
        }
        self.version += 1;
        let request = CompactRequest { revision: previous, physical: false };
        (previous != 0).then_some(EtcdRequest::Compact(request))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::etcd::ResponseHeader;

    fn response(succeeded: bool, revision: Revision) -> TxnResponse {
        TxnResponse { header: ResponseHeader::at(revision), succeeded, responses: vec![] }
    }

    #[test]
    fn compactor_compacts_to_revision_recorded_in_previous_interval() {
        let mut compactor = Compactor::default();
        assert_eq!(compactor.handle_claim_result(&response(true, 100)), None);
        let request = CompactRequest { revision: 100, physical: false };
        assert_eq!(
            compactor.handle_claim_result(&response(true, 200)),
            Some(EtcdRequest::Compact(request))
        );
        assert_eq!(compactor.handle_claim_result(&response(false, 300)), None);
    }
}

//! Routes a request within a member: to the Raft log, to the leader, or to the local store.
//!
//! Source: etcd-io/etcd:server/etcdserver/v3_server.go.

use std::sync::Arc;

use crate::kernel::SimTime;
use crate::store::MvccStore;
use crate::wire::etcd::{
    EtcdError, EtcdRequest, EtcdResponse, EtcdResult, LeaseGrantRequest, LeaseId,
    LeaseKeepAliveResponse, Mutation, NO_LEASE, ResponseHeader,
};

/// How a member handles a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RequestRoute {
    /// A write: propose it and respond once it is applied.
    Log(Mutation),
    /// A linearizable read. The member waits until it has applied the commit index that the leader had when
    /// the request arrived, and then [responds](MvccStore::answer).
    Linearizable(EtcdRequest),
    /// A read that may return stale data, so the member [responds](MvccStore::answer) immediately.
    Local(EtcdRequest),
    /// A lease request that only the leader can serve. Followers forward it.
    Leader(EtcdRequest),
    /// A request about the member or its Raft node rather than the store.
    Member(EtcdRequest),
}

impl RequestRoute {
    /// Routes a request. `new_lease_id` supplies an ID for a lease grant without one.
    pub fn of(request: EtcdRequest, new_lease_id: impl FnOnce() -> LeaseId) -> RequestRoute {
        match request {
            EtcdRequest::Range(range) if range.serializable => {
                RequestRoute::Local(EtcdRequest::Range(range))
            }
            EtcdRequest::Range(range) => RequestRoute::Linearizable(EtcdRequest::Range(range)),
            EtcdRequest::Txn(txn) if txn.is_read_only() => {
                let serializable = txn.is_serializable();
                let request = EtcdRequest::Txn(txn);
                if serializable {
                    RequestRoute::Local(request)
                } else {
                    RequestRoute::Linearizable(request)
                }
            }
            EtcdRequest::Put(put) => RequestRoute::Log(Mutation::Put(Arc::new(put))),
            EtcdRequest::DeleteRange(delete) => {
                RequestRoute::Log(Mutation::DeleteRange(Arc::new(delete)))
            }
            EtcdRequest::Txn(txn) => RequestRoute::Log(Mutation::Txn(Arc::new(txn))),
            EtcdRequest::Compact(compact) => RequestRoute::Log(Mutation::Compact(compact)),
            EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl, id }) => {
                let id = if id == NO_LEASE { new_lease_id() } else { id };
                RequestRoute::Log(Mutation::LeaseGrant { id, ttl })
            }
            EtcdRequest::LeaseRevoke(id) => RequestRoute::Log(Mutation::LeaseRevoke(id)),
            EtcdRequest::Alarm(alarm) => RequestRoute::Log(Mutation::Alarm(alarm)),
            request @ (EtcdRequest::LeaseKeepAlive(_) | EtcdRequest::LeaseTimeToLive(_)) => {
                RequestRoute::Leader(request)
            }
            request @ (EtcdRequest::LeaseLeases | EtcdRequest::HashKv(_)) => {
                RequestRoute::Local(request)
            }
            // Member list requests have been linearizable since etcd 3.5.
            EtcdRequest::MemberList => RequestRoute::Linearizable(EtcdRequest::MemberList),
            request @ (EtcdRequest::Status
            | EtcdRequest::Defragment
            | EtcdRequest::MoveLeader(_)
            | EtcdRequest::Member(_)) => RequestRoute::Member(request),
        }
    }
}

impl MvccStore {
    /// Serves a read, or a lease request on the leader. Returns `None` for any other request.
    pub fn answer(&mut self, request: &EtcdRequest, now: SimTime) -> Option<EtcdResult> {
        Some(match request {
            EtcdRequest::Range(range) => self.range(range).map(EtcdResponse::Range),
            EtcdRequest::Txn(txn) if txn.is_read_only() => {
                self.txn_read(txn).map(EtcdResponse::Txn)
            }
            EtcdRequest::LeaseKeepAlive(id) => self.renew_lease(*id, now),
            EtcdRequest::LeaseTimeToLive(request) => {
                Ok(EtcdResponse::LeaseTimeToLive(self.lease_time_to_live(*request, now)))
            }
            EtcdRequest::LeaseLeases => Ok(EtcdResponse::LeaseLeases(self.lease_leases())),
            EtcdRequest::MemberList => Ok(self.member_list()),
            EtcdRequest::HashKv(revision) => self.hash_kv(*revision).map(EtcdResponse::HashKv),
            EtcdRequest::Txn(_)
            | EtcdRequest::Put(_)
            | EtcdRequest::DeleteRange(_)
            | EtcdRequest::Compact(_)
            | EtcdRequest::LeaseGrant(_)
            | EtcdRequest::LeaseRevoke(_)
            | EtcdRequest::Alarm(_)
            | EtcdRequest::Status
            | EtcdRequest::Defragment
            | EtcdRequest::MoveLeader(_)
            | EtcdRequest::Member(_) => return None,
        })
    }

    /// Renews a lease. A missing lease returns a TTL of 0 rather than an error.
    fn renew_lease(&mut self, id: LeaseId, now: SimTime) -> EtcdResult {
        let ttl = match self.lessor_mut().renew(id, now) {
            Ok(ttl) => ttl,
            Err(EtcdError::LeaseNotFound) => 0,
            Err(other) => return Err(other),
        };
        let header = ResponseHeader::at(self.revision());
        Ok(EtcdResponse::LeaseKeepAlive(LeaseKeepAliveResponse { header, id, ttl }))
    }
}

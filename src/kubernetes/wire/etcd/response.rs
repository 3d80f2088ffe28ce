//! The responses of an etcd member.

use std::sync::Arc;

use super::error::EtcdError;
use super::kv::{Key, KeyValue, LeaseId, Revision};
use super::membership::MembersResponse;
use super::request::AlarmType;

pub type EtcdResult = Result<EtcdResponse, EtcdError>;

/// The metadata of a response.
///
/// The store sets the revision; the responding member adds its ID and term.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ResponseHeader {
    /// The store's revision when the request was applied. 0 in the header of a nested transaction.
    pub revision: Revision,
    /// The Raft ID of the responding member.
    pub member_id: u64,
    pub raft_term: u64,
}

impl ResponseHeader {
    /// A header with only the revision set.
    pub fn at(revision: Revision) -> Self {
        ResponseHeader { revision, member_id: 0, raft_term: 0 }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EtcdResponse {
    Range(RangeResponse),
    Put(PutResponse),
    DeleteRange(DeleteRangeResponse),
    Txn(TxnResponse),
    Compact(ResponseHeader),
    LeaseGrant(LeaseGrantResponse),
    LeaseRevoke(ResponseHeader),
    LeaseKeepAlive(LeaseKeepAliveResponse),
    LeaseTimeToLive(LeaseTimeToLiveResponse),
    LeaseLeases(LeaseLeasesResponse),
    Alarm(AlarmResponse),
    HashKv(HashKvResponse),
    Status(StatusResponse),
    Defragment(ResponseHeader),
    MoveLeader(ResponseHeader),
    Members(MembersResponse),
}

impl EtcdResponse {
    pub fn header(&self) -> &ResponseHeader {
        match self {
            EtcdResponse::Range(r) => &r.header,
            EtcdResponse::Put(r) => &r.header,
            EtcdResponse::DeleteRange(r) => &r.header,
            EtcdResponse::Txn(r) => &r.header,
            EtcdResponse::LeaseGrant(r) => &r.header,
            EtcdResponse::LeaseKeepAlive(r) => &r.header,
            EtcdResponse::LeaseTimeToLive(r) => &r.header,
            EtcdResponse::LeaseLeases(r) => &r.header,
            EtcdResponse::Alarm(r) => &r.header,
            EtcdResponse::HashKv(r) => &r.header,
            EtcdResponse::Status(r) => &r.header,
            EtcdResponse::Members(r) => &r.header,
            EtcdResponse::Compact(h)
            | EtcdResponse::LeaseRevoke(h)
            | EtcdResponse::Defragment(h)
            | EtcdResponse::MoveLeader(h) => h,
        }
    }

    pub fn header_mut(&mut self) -> &mut ResponseHeader {
        match self {
            EtcdResponse::Range(r) => &mut r.header,
            EtcdResponse::Put(r) => &mut r.header,
            EtcdResponse::DeleteRange(r) => &mut r.header,
            EtcdResponse::Txn(r) => &mut r.header,
            EtcdResponse::LeaseGrant(r) => &mut r.header,
            EtcdResponse::LeaseKeepAlive(r) => &mut r.header,
            EtcdResponse::LeaseTimeToLive(r) => &mut r.header,
            EtcdResponse::LeaseLeases(r) => &mut r.header,
            EtcdResponse::Alarm(r) => &mut r.header,
            EtcdResponse::HashKv(r) => &mut r.header,
            EtcdResponse::Status(r) => &mut r.header,
            EtcdResponse::Members(r) => &mut r.header,
            EtcdResponse::Compact(h)
            | EtcdResponse::LeaseRevoke(h)
            | EtcdResponse::Defragment(h)
            | EtcdResponse::MoveLeader(h) => h,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RangeResponse {
    pub header: ResponseHeader,
    pub kvs: Vec<Arc<KeyValue>>,
    /// Whether the limit truncated the result.
    pub more: bool,
    /// The number of keys in the range, ignoring the limit and filters.
    pub count: i64,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PutResponse {
    pub header: ResponseHeader,
    /// The previous pair, if requested and present.
    pub prev_kv: Option<Arc<KeyValue>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DeleteRangeResponse {
    pub header: ResponseHeader,
    pub deleted: i64,
    /// The deleted pairs in key order, if they were asked for.
    pub prev_kvs: Vec<Arc<KeyValue>>,
}

/// The response to one operation of a transaction.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ResponseOp {
    Range(RangeResponse),
    Put(PutResponse),
    DeleteRange(DeleteRangeResponse),
    /// The response to a nested transaction. Its header is empty.
    Txn(TxnResponse),
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct TxnResponse {
    pub header: ResponseHeader,
    /// Whether all comparisons succeeded.
    pub succeeded: bool,
    /// One response for each operation of the executed branch.
    pub responses: Vec<ResponseOp>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LeaseGrantResponse {
    pub header: ResponseHeader,
    pub id: LeaseId,
    /// The granted TTL in seconds, at least the server's minimum.
    pub ttl: i64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LeaseKeepAliveResponse {
    pub header: ResponseHeader,
    pub id: LeaseId,
    /// The new TTL in seconds; 0 if the lease does not exist.
    pub ttl: i64,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LeaseTimeToLiveResponse {
    pub header: ResponseHeader,
    pub id: LeaseId,
    /// The remaining TTL in seconds; -1 if the lease does not exist.
    pub ttl: i64,
    /// The granted TTL in seconds; 0 if the lease does not exist.
    pub granted_ttl: i64,
    /// The attached keys in order, if requested.
    pub keys: Vec<Key>,
}

/// All leases, ordered by expiry.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LeaseLeasesResponse {
    pub header: ResponseHeader,
    pub leases: Vec<LeaseId>,
}

/// A raised alarm.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct AlarmMember {
    pub member_id: u64,
    pub alarm: AlarmType,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AlarmResponse {
    pub header: ResponseHeader,
    /// The alarms that the request listed, raised or cleared.
    pub alarms: Vec<AlarmMember>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct HashKvResponse {
    pub header: ResponseHeader,
    pub hash: u32,
    /// Hashes are comparable only if their compaction revisions match.
    pub compact_revision: Revision,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StatusResponse {
    pub header: ResponseHeader,
    /// Size of the store's file. Unit: bytes.
    pub db_size: u64,
    /// The number of bytes of the database file that are in use.
    pub db_size_in_use: u64,
    /// The leader known to this member, or 0.
    pub leader: u64,
    /// The commit index.
    pub raft_index: u64,
    pub raft_applied_index: u64,
    /// Raised alarms.
    pub errors: Vec<AlarmMember>,
}

//! etcd's protocol: requests, responses, and the commands in the Raft log.
//!
//! The types mirror etcd's `rpc.proto` and `kv.proto`, except that ranges are a [`KeyRange`], values are a
//! shared [`Value`], and responses are a `Result` with an [`EtcdError`].
//!
//! Source: etcd-io/etcd:api/etcdserverpb/rpc.proto, api/mvccpb/kv.proto.

use crate::kernel::Digest;

mod error;
mod key_range;
mod kv;
mod member_messages;
mod membership;
mod raft_log_command;
mod request;
mod response;
mod stored_value_bytes;
mod txn;
mod watch;

pub use error::{EtcdError, GrpcStatusCode};
pub use key_range::{KeyRange, RangeEnd};
pub use kv::{EncryptedObject, Key, KeyValue, LeaseId, NO_LEASE, Revision, Value};
pub use member_messages::{EtcdTimer, PeerMessage, RaftSnapshotPayload, StoreImage};
pub use membership::member_number;
pub use membership::{MemberChange, MemberInfo, MembersResponse};
pub use membership::{applied_count_when_added, member_id};
pub use raft_log_command::{Command, Mutation};
pub use request::{
    AlarmAction, AlarmRequest, AlarmType, CompactRequest, DeleteRangeRequest, EtcdRequest,
    LeaseGrantRequest, LeaseTimeToLiveRequest, PutRequest, RangeFilter, RangeRequest, SortOrder,
    SortTarget,
};
pub use response::{
    AlarmMember, AlarmResponse, DeleteRangeResponse, EtcdResponse, EtcdResult, HashKvResponse,
    LeaseGrantResponse, LeaseKeepAliveResponse, LeaseLeasesResponse, LeaseTimeToLiveResponse,
    PutResponse, RangeResponse, ResponseHeader, ResponseOp, StatusResponse, TxnResponse,
};
pub use stored_value_bytes::format_stored_value;
pub use txn::{Compare, CompareOp, CompareTarget, RequestOp, TxnRequest};
pub use watch::{
    Event, EventType, PROGRESS_WATCH_ID, WatchCreateRequest, WatchFilters, WatchId, WatchRequest,
    WatchResponse,
};

/// A message to an etcd member.
#[derive(Debug, Clone)]
pub enum EtcdIn {
    /// A unary request. The [`EtcdReply::Response`] echoes the client-chosen `id`.
    Client {
        id: u64,
        request: Box<EtcdRequest>,
    },
    /// A message on the client's watch stream: there is one stream per client.
    Watch(Box<WatchRequest>),
    /// A Raft message from a peer.
    Peer(Box<PeerMessage>),
    /// Keeps the stream between two members open.
    LinkHeartbeat {
        /// The sender's Raft id.
        from: u64,
        /// How far the sender's wall clock is ahead of the true time. Unit: milliseconds.
        skew_ms: i64,
        /// Whether the sender has just started and expects a reply.
        dials: bool,
    },
    /// A follower forwards a request to the leader.
    Forward {
        id: u64,
        request: Box<EtcdRequest>,
    },
    /// The leader's response to [`EtcdIn::Forward`].
    Forwarded {
        id: u64,
        result: Box<EtcdResult>,
    },
    /// The connection to the peer was refused.
    PeerRefused,
    /// A peer reports that this member was removed from the cluster.
    Removed,
    Timer(EtcdTimer),
}

/// A message to an etcd client.
#[derive(Debug, Clone)]
pub enum EtcdReply {
    /// The response to the request with this `id`.
    Response {
        id: u64,
        result: Box<EtcdResult>,
    },
    Watch(std::sync::Arc<WatchResponse>),
    /// Connection refused: the machine is up but etcd is not running.
    Refused,
}

impl EtcdIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            EtcdIn::Client { .. } => "EtcdRequest",
            EtcdIn::Watch(_) => "EtcdWatchRequest",
            EtcdIn::Peer(message) => message.body.name(),
            EtcdIn::LinkHeartbeat { .. } => "EtcdLinkHeartbeat",
            EtcdIn::Forward { .. } => "EtcdForward",
            EtcdIn::Forwarded { .. } => "EtcdForwarded",
            EtcdIn::PeerRefused => "EtcdPeerRefused",
            EtcdIn::Removed => "EtcdRemoved",
            EtcdIn::Timer(_) => "Timer",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            EtcdIn::Client { id, request } => {
                digest.fold(id << 8 | 1);
                // Every write passes through here once, so the digest covers all stored data.
                digest.fold_content(request);
            }
            EtcdIn::Watch(_) => digest.fold(2),
            EtcdIn::Peer(message) => member_messages::digest_peer_message(message, digest),
            EtcdIn::Forward { id, .. } => digest.fold(id << 8 | 4),
            EtcdIn::Forwarded { id, result } => {
                digest.fold(id << 8 | 6 | u64::from(result.is_ok()));
            }
            EtcdIn::LinkHeartbeat { from, .. } => digest.fold(from << 8 | 8),
            EtcdIn::PeerRefused => digest.fold(5),
            EtcdIn::Removed => digest.fold(7),
            EtcdIn::Timer(timer) => timer.digest(digest),
        }
    }
}

impl EtcdReply {
    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            EtcdReply::Response { id, result } => {
                digest.fold(id << 8 | 0xd0 | u64::from(result.is_ok()));
            }
            EtcdReply::Watch(response) => digest.fold(response.events.len() as u64 + 0xd2),
            EtcdReply::Refused => digest.fold(0xd1d1),
        }
    }
}

/// Messages must stay small because the simulation kernel's event queue moves them by value.
const _: () =
    assert!(std::mem::size_of::<EtcdIn>() <= 32 && std::mem::size_of::<EtcdReply>() <= 32);

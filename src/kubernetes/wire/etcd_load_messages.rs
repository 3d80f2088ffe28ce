//! Messages of the etcd load generator, and the events that its clients report to observers.

use std::sync::Arc;

use crate::kernel::{Digest, Slot, Span};

use super::etcd::{EtcdRequest, EtcdResult, WatchCreateRequest, WatchId, WatchResponse};

/// The prefix of all keys that the load generator writes.
pub const KEY_PREFIX: &str = "/load/";

/// Clients that send requests straight to the members of etcd.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct EtcdLoadSpec {
    /// The addresses of the members.
    pub members: Vec<Slot>,
    /// How many clients send requests.
    pub clients: u32,
    /// The number of additional clients that watch keys.
    pub watchers: u32,
    /// The number of keys that the clients share.
    pub keys: u32,
    /// The mean interval between operations, measured across all clients.
    pub interval: Span,
    /// The client request timeout.
    pub timeout: Span,
    pub duration: Span,
    /// The operations with their weights.
    pub mix: Vec<(EtcdLoadOperation, u32)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum EtcdLoadOperation {
    /// Writes a unique value.
    Put,
    /// Reads linearizably.
    Get,
    /// Performs a serializable read from the member's local state.
    SerializableGet,
    Delete,
    /// Writes or deletes a key if it is unchanged since the client last read it, as the API server does.
    Txn,
    /// Takes a lock with a lease, renews it, and releases or abandons it.
    Lock,
    /// Compacts the history up to a recent revision.
    Compact,
}

/// A message to the etcd load generators. Timers identify a generator and its client or watcher by index.
#[derive(Clone, Debug)]
pub enum EtcdLoadMessage {
    /// Starts a load generator with this configuration.
    Start(Box<EtcdLoadSpec>),
    /// The next operation is due.
    Arrival(u32),
    /// The holder of a lease renews or releases it.
    Renew(u32, u32),
    /// A watcher's connection ends, and it resumes at another member.
    Reconnect(u32, u32),
}

impl EtcdLoadMessage {
    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        let (tag, load, number) = match self {
            EtcdLoadMessage::Start(load) => return digest.fold_content(load),
            EtcdLoadMessage::Arrival(load) => (0x33, load, &0),
            EtcdLoadMessage::Renew(load, client) => (0x34, load, client),
            EtcdLoadMessage::Reconnect(load, watcher) => (0x35, load, watcher),
        };
        digest.fold(u64::from(*load) << 40 | u64::from(*number) << 8 | tag);
    }
}

/// An event in the recorded history of etcd client operations.
#[derive(Clone, Debug)]
pub enum ClientHistoryEvent {
    /// A client sent the request with this number to a member.
    Sent(u64, Slot, EtcdRequest),
    /// The request completed with this response, or timed out (`None`).
    Ended(u64, Option<EtcdResult>),
    /// A client requested a watch. If the request specifies a start revision, it resumes an earlier watch.
    Watches(WatchCreateRequest),
    /// A watch received a response on a connection that has not been interrupted.
    Heard(Arc<WatchResponse>),
    /// The client canceled the watch.
    Unwatches(WatchId),
}

//! The messages of a client load on etcd, and what its clients report to the observers.

use std::sync::Arc;

use crate::kernel::{Digest, Slot, Span};

use super::etcd::{EtcdRequest, EtcdResult, WatchCreate, WatchId, WatchResponse};

/// Every key that a load writes begins with this.
pub const KEY_PREFIX: &str = "/load/";

/// Clients that send requests straight to the members of etcd.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Load {
    /// The addresses of the members.
    pub members: Vec<Slot>,
    /// How many clients send requests.
    pub clients: u32,
    /// How many further clients watch.
    pub watchers: u32,
    /// How many keys they share.
    pub keys: u32,
    /// The mean time between two operations of all clients together.
    pub interval: Span,
    /// How long a client waits for an answer.
    pub timeout: Span,
    pub duration: Span,
    /// The operations with their weights.
    pub mix: Vec<(Operation, u32)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    /// Writes a unique value.
    Put,
    /// Reads linearizably.
    Get,
    /// Reads the member's own state.
    SerializableGet,
    Delete,
    /// Writes or deletes a key if it is as the client last saw it, as the API server does.
    Txn,
    /// Takes a lock with a lease, renews it, and releases or abandons it.
    Lock,
    /// Compacts the history up to a recent revision.
    Compact,
}

/// The inbox of the loads. Timers name a load, and a client or watcher of it, by number.
#[derive(Clone, Debug)]
pub enum LoadIn {
    /// From outside: start this load.
    Start(Box<Load>),
    /// The next operation is due.
    Arrival(u32),
    /// The holder of a lease renews or releases it.
    Renew(u32, u32),
    /// A watcher's connection ends, and it resumes at another member.
    Reconnect(u32, u32),
}

impl LoadIn {
    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        let (tag, load, number) = match self {
            LoadIn::Start(load) => return digest.fold_content(load),
            LoadIn::Arrival(load) => (0x33, load, &0),
            LoadIn::Renew(load, client) => (0x34, load, client),
            LoadIn::Reconnect(load, watcher) => (0x35, load, watcher),
        };
        digest.fold(u64::from(*load) << 40 | u64::from(*number) << 8 | tag);
    }
}

/// One step of the client history.
#[derive(Clone, Debug)]
pub enum ClientNote {
    /// A client sent the request with this number to a member.
    Sent(u64, Slot, EtcdRequest),
    /// The request ended: with the member's answer, or with none in time.
    Ended(u64, Option<EtcdResult>),
    /// A client asked for a watch; it resumes an earlier one if it names a start revision.
    Watches(WatchCreate),
    /// A watch got a response over an unbroken connection.
    Heard(Arc<WatchResponse>),
    /// The client canceled the watch.
    Unwatches(WatchId),
}

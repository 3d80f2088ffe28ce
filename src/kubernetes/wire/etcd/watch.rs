//! The watch stream: requests and events for a range of keys.

use std::sync::Arc;

use super::error::EtcdError;
use super::key_range::KeyRange;
use super::kv::{KeyValue, Revision};

/// Identifies a watcher within a client's watch stream.
pub type WatchId = i64;

/// The watch ID of a progress notification that applies to the whole stream.
///
/// Source: etcd-io/etcd:server/etcdserver/api/v3rpc/watch.go.
pub const PROGRESS_WATCH_ID: WatchId = -1;

/// A message from the client on its stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WatchRequest {
    Create(WatchCreateRequest),
    Cancel(WatchId),
    /// Requests a progress notification with the revision up to which all events have been sent.
    Progress,
    /// Closes the stream and all its watchers. There is no response.
    CloseStream,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Hash)]
pub struct WatchFilters {
    pub no_put: bool,
    pub no_delete: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct WatchCreateRequest {
    /// The requested ID, unique on the stream; 0 lets the server choose.
    pub watch_id: WatchId,
    pub range: KeyRange,
    /// 0 starts at the next revision. A negative value is rejected as compacted.
    pub start_revision: Revision,
    /// Include the previous pair in each event.
    pub prev_kv: bool,
    pub filters: WatchFilters,
    /// Send periodic progress notifications while idle.
    pub progress_notify: bool,
    /// Whether to cancel the watch when the member has no leader. Corresponds to the client's
    /// `WithRequireLeader` option.
    pub require_leader: bool,
}

impl WatchCreateRequest {
    /// Watches future changes in `range`.
    pub fn new(range: KeyRange) -> Self {
        WatchCreateRequest {
            watch_id: 0,
            range,
            start_revision: 0,
            prev_kv: false,
            filters: WatchFilters::default(),
            progress_notify: false,
            require_leader: false,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EventType {
    Put,
    Delete,
}

/// A watch event that describes a change to a single key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// The key-value pair after the change. For a deletion, only the key and `mod_revision` are set.
    pub kv: Arc<KeyValue>,
    /// The previous key-value pair, if it was requested, existed and has not been compacted.
    pub prev_kv: Option<Arc<KeyValue>>,
}

impl Event {
    pub fn kind(&self) -> EventType {
        if self.kv.is_tombstone() { EventType::Delete } else { EventType::Put }
    }
}

/// A response on a watch stream. The events of one revision are never split across responses.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct WatchResponse {
    /// The ID of the watcher that this response is for, or [`PROGRESS_WATCH_ID`].
    pub watch_id: WatchId,
    /// The sequence number on the stream, from 0. A gap means a partition dropped a response.
    ///
    /// This models TCP, which would retransmit or break the connection.
    pub place: u32,
    /// The store's revision at send time; 0 if the history was compacted.
    pub revision: Revision,
    pub created: bool,
    pub canceled: bool,
    /// Nonzero if the watch was canceled because it needed history below this revision.
    pub compact_revision: Revision,
    /// The reason why the watch was rejected or canceled.
    pub cancel_reason: Option<EtcdError>,
    /// Ordered by revision, then by operation.
    pub events: Vec<Event>,
}

impl WatchResponse {
    /// Whether this is a progress notification.
    pub fn is_progress(&self) -> bool {
        self.events.is_empty() && !self.created && !self.canceled
    }
}

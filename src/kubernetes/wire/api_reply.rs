//! Messages from the API server to its clients: responses and watch events.

use crate::kernel::{Digest, Slot, Span};
use prova_api::Object;

use super::api::{ApiRequest, CallId, WatchId};
use super::credentials::TokenClaims;
use super::status_errors::Status;

/// A message to an API client.
#[derive(Clone, Debug)]
pub enum ApiReply {
    /// The response to a request.
    Response(Box<ApiResponse>),
    Watch(WatchEvent),
    /// The response to [`super::apiserver_messages::ApiServerIn::Open`]: the connection is established.
    Opened,
    /// The response to [`super::apiserver_messages::ApiServerIn::Ping`], with the connection's counters.
    Pong(ConnectionCounters),
    /// The API server that the balancer selected, or `None` if none is healthy.
    Connected(Option<Slot>),
    /// Connection refused or reset: the server process is down or has restarted.
    Refused(Slot),
}

/// The message counts of one connection.
///
/// The client compares these counters with its own to detect messages lost during a network partition.
/// Simplified: this models TCP acknowledgements.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ConnectionCounters {
    /// The number of `Request`, `Watch` and `StopWatch` messages received from the client.
    pub received: u32,
    /// The number of `Response` and `Watch` messages sent to the client.
    pub sent: u32,
}

#[derive(Clone, Debug)]
pub struct ApiResponse {
    pub id: CallId,
    pub result: Result<ApiOk, Status>,
    /// Set if the call was throttled.
    pub retry: Option<Box<RetryAfterDirective>>,
}

/// The `Retry-After` header.
///
/// Includes the request, so that clients need not keep a copy.
#[derive(Clone, Debug)]
pub struct RetryAfterDirective {
    pub after: Span,
    /// The request to resend.
    pub request: Box<ApiRequest>,
}

/// A successful response.
#[derive(Clone, Debug)]
pub enum ApiOk {
    /// The current object, or the last state of a deleted one.
    Object(Object),
    /// All objects in scope at one version, sorted by key.
    List {
        items: std::sync::Arc<[Object]>,
        /// The list's resource version, from which a watch can start.
        version: u64,
    },
    /// The claims of a new service account token.
    Token(Box<TokenClaims>),
    /// Success with no body.
    Done,
}

#[derive(Clone, Debug)]
pub struct WatchEvent {
    pub watch: WatchId,
    /// The sequence number, from 0. A gap means that the connection broke.
    pub place: u32,
    pub change: WatchChange,
}

/// A watch event. A deleted object carries the `resourceVersion` of its deletion.
#[derive(Clone, Debug)]
pub enum WatchChange {
    /// The object was created or entered the scope.
    Added(Object),
    Modified(Object),
    /// The object was deleted or left the scope.
    Deleted(Object),
    /// A batch of changes, oldest first, shared by all rate-limited watchers.
    Several(std::sync::Arc<[WatchChange]>),
    /// Reports that there are no further changes up to this resource version.
    Bookmark(u64),
    /// The requested version is too old (410 Gone), so the client must relist.
    Expired,
    /// The watch timed out on the server. The client should resume from its last resource version.
    Closed,
}

impl WatchChange {
    /// The changed object, or the last one of a batch.
    pub fn object(&self) -> Option<&Object> {
        match self {
            WatchChange::Added(object)
            | WatchChange::Modified(object)
            | WatchChange::Deleted(object) => Some(object),
            WatchChange::Several(changes) => changes.last().and_then(WatchChange::object),
            WatchChange::Bookmark(_) | WatchChange::Expired | WatchChange::Closed => None,
        }
    }

    /// The resource version of this event, or 0 if it has none.
    pub fn version(&self) -> u64 {
        match self {
            WatchChange::Added(object)
            | WatchChange::Modified(object)
            | WatchChange::Deleted(object) => object.meta().resource_version,
            WatchChange::Several(changes) => changes.last().map_or(0, WatchChange::version),
            WatchChange::Bookmark(version) => *version,
            WatchChange::Expired | WatchChange::Closed => 0,
        }
    }
}

impl ApiReply {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            ApiReply::Response(response) if response.result.is_ok() => "Response",
            ApiReply::Response(_) => "ErrorResponse",
            ApiReply::Watch(_) => "WatchEvent",
            ApiReply::Opened => "Opened",
            ApiReply::Pong(_) => "Pong",
            ApiReply::Connected(_) => "Connected",
            ApiReply::Refused(_) => "Refused",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            ApiReply::Response(response) => {
                digest.fold(response.id << 4 | 1);
                match &response.result {
                    Ok(ApiOk::Object(object)) => digest.fold(object.meta().resource_version),
                    Ok(ApiOk::List { items, version }) => {
                        digest.fold(*version ^ (items.len() as u64) << 40)
                    }
                    Ok(ApiOk::Token(claims)) => digest.fold_content(claims),
                    Ok(ApiOk::Done) => digest.fold(7),
                    Err(status) => digest.fold(u64::from(status.reason.code())),
                }
            }
            ApiReply::Watch(event) => {
                digest.fold(u64::from(event.watch) << 36 | u64::from(event.place) << 4 | 2);
                digest.fold(event.change.version());
            }
            ApiReply::Opened => digest.fold(6),
            ApiReply::Pong(tally) => {
                digest.fold(u64::from(tally.received) << 32 | u64::from(tally.sent));
                digest.fold(3);
            }
            ApiReply::Connected(server) => {
                digest.fold(u64::from(server.map_or(0, |slot| slot.0 + 1)) << 4 | 4);
            }
            ApiReply::Refused(slot) => digest.fold(u64::from(slot.0) << 4 | 5),
        }
    }
}

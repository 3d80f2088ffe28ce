//! Messages from the API server to its clients: responses and watch events.

use crate::api::Object;
use crate::kernel::{Digest, Slot, Span};

use super::api::{ApiRequest, CallId, WatchId};
use super::credentials::Claims;
use super::status_errors::Status;

/// What a client gets on its connection.
#[derive(Clone, Debug)]
pub enum ApiReply {
    /// The answer to a call.
    Response(Box<ApiResponse>),
    /// A change on a watch.
    Watch(WatchEvent),
    /// The answer to [`super::apiserver_messages::ApiServerIn::Open`]: the connection stands.
    Opened,
    /// The answer to [`super::apiserver_messages::ApiServerIn::Ping`]: the connection lives, and this is
    /// what passed over it.
    Pong(Tally),
    /// From the balancer: this API server will serve you; none when none is healthy.
    Connected(Option<Slot>),
    /// From the host's network: nobody listens there (the process is dead, its machine is not),
    /// or a new process does, which knows nothing of this connection.
    Refused(Slot),
}

/// What an API server counted on one connection since it was opened.
///
/// The client compares it with its own counts and so learns that a partition has swallowed
/// something for good: a call, the start of a watch, or the last changes of one.
/// Simplified: it stands for TCP's acknowledgements, which go with every segment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Messages of the client: `Request`, `Watch` and `StopWatch`.
    pub received: u32,
    /// Messages to the client: `Response` and `Watch`.
    pub sent: u32,
}

/// The answer to a call.
#[derive(Clone, Debug)]
pub struct ApiResponse {
    /// The number of the call.
    pub id: CallId,
    /// What came of it.
    pub result: Result<ApiOk, Status>,
    /// For a call that was sent away since too many came: when to come again.
    pub retry: Option<Box<Retry>>,
}

/// The header `Retry-After`.
///
/// The call comes back with it, so that no client keeps a copy of all that it asks for.
#[derive(Clone, Debug)]
pub struct Retry {
    /// After how long.
    pub after: Span,
    /// The call, to be made again as it was.
    pub request: Box<ApiRequest>,
}

/// A successful answer.
#[derive(Clone, Debug)]
pub enum ApiOk {
    /// The object as it now is (a deleted one: as it last was).
    Object(Object),
    /// All objects in scope at one version, sorted by key.
    List {
        /// The objects.
        items: std::sync::Arc<[Object]>,
        /// The version of the list; a watch goes on from here.
        version: u64,
    },
    /// What a new token of a service account says.
    Token(Box<Claims>),
    /// Done, and there is nothing to show.
    Done,
}

/// One message of a watch.
#[derive(Clone, Debug)]
pub struct WatchEvent {
    /// Which watch.
    pub watch: WatchId,
    /// Its place in the stream, from 0; a gap means that the connection broke.
    pub place: u32,
    /// What changed.
    pub change: WatchChange,
}

/// What changed. The object carries its version in `metadata.resourceVersion`; that of a deleted
/// one is the version of the deletion.
#[derive(Clone, Debug)]
pub enum WatchChange {
    /// It is new, or came into scope.
    Added(Object),
    /// It changed.
    Modified(Object),
    /// It is gone, or left the scope.
    Deleted(Object),
    /// What was gathered for those who asked for a [`Pace`](super::api::Pace), oldest first; they share it.
    Several(std::sync::Arc<[WatchChange]>),
    /// Nothing new up to this version.
    Bookmark(u64),
    /// The version asked for is forgotten (410 Gone): list again.
    Expired,
    /// The server ends the stream (time-out); watch again from the last version.
    Closed,
}

impl WatchChange {
    /// The object it is about; of several, the one that changed last.
    #[must_use]
    pub fn object(&self) -> Option<&Object> {
        match self {
            WatchChange::Added(object)
            | WatchChange::Modified(object)
            | WatchChange::Deleted(object) => Some(object),
            WatchChange::Several(changes) => changes.last().and_then(WatchChange::object),
            WatchChange::Bookmark(_) | WatchChange::Expired | WatchChange::Closed => None,
        }
    }

    /// The version this message brings the client to; 0 where it brings none.
    #[must_use]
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
    /// The message's name, as traces and diagrams show it.
    #[must_use]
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

    /// Folds what tells this message from another.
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

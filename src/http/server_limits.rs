//! Limits on the memory, connections and time that clients can consume.

use std::time::Duration;

/// The largest request body.
///
/// Source: kubernetes/apiserver:pkg/server/config.go `MaxRequestBodyBytes`.
pub const BODY_BYTES: usize = 3 << 20;
/// The bodies of all unanswered requests together.
pub const ALL_BODIES_BYTES: usize = 64 << 20;
/// The request line and the headers.
pub const HEAD_BYTES: usize = 64 << 10;
/// Open connections; further ones wait in the listen queue.
pub const CONNECTIONS: usize = 512;
/// Open connections to the control port, which clients of the API cannot use up.
pub const CONTROL_CONNECTIONS: usize = 64;
/// Unanswered requests with a credential; further ones get 429.
pub const REQUESTS: usize = 192;
/// Pending anonymous requests. The separate limit keeps them from starving other requests.
pub const ANONYMOUS_REQUESTS: usize = 32;
/// Open streams (watches and followed logs); further ones get 429.
pub const STREAMS: usize = 256;
/// The maximum unsent bytes of one stream, excluding its initial events, before the client is dropped.
pub const BACKLOG_BYTES: usize = 4 << 20;
/// The maximum unsent bytes of all streams before lagging clients are dropped.
pub const ALL_BACKLOGS_BYTES: usize = 64 << 20;
/// How long a TLS handshake, or the end of a WebSocket, may take.
pub const HANDSHAKE: Duration = Duration::from_secs(10);
/// How long a connection may go without a complete request head. Go clients close idle connections
/// after 90 seconds, so they never send on one that is being closed here.
pub const IDLE: Duration = Duration::from_secs(120);
/// How long a request body may take, and how long a client may accept no byte of a response.
pub const STALL: Duration = Duration::from_secs(30);

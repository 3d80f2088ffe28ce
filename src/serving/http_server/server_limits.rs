//! Limits on the memory, connections and time that clients can consume.

use std::time::Duration;

/// The largest request body.
///
/// Source: kubernetes/apiserver:pkg/server/config.go `MaxRequestBodyBytes`.
pub const MAX_BODY_BYTES: usize = 3 << 20;
/// The maximum total body size of all pending requests.
pub const MAX_TOTAL_BODY_BYTES: usize = 64 << 20;
/// The maximum size of the request line and headers.
pub const MAX_HEAD_BYTES: usize = 64 << 10;
/// The maximum number of open connections. Further connections wait in the listen queue.
pub const MAX_CONNECTIONS: usize = 512;
/// The maximum number of open connections to the control port. API clients cannot exhaust this separate
/// limit.
pub const MAX_CONTROL_CONNECTIONS: usize = 64;
/// The maximum number of pending authenticated requests. Further requests get 429.
pub const MAX_REQUESTS: usize = 192;
/// Pending anonymous requests. The separate limit keeps them from starving other requests.
pub const MAX_ANONYMOUS_REQUESTS: usize = 32;
/// The maximum number of open streams (watches and followed logs). Additional stream requests receive a 429
/// response.
pub const MAX_STREAMS: usize = 256;
/// The maximum unsent bytes of one stream, excluding its initial events, before the client is dropped.
pub const MAX_BACKLOG_BYTES: usize = 4 << 20;
/// The maximum unsent bytes of all streams before lagging clients are dropped.
pub const MAX_TOTAL_BACKLOG_BYTES: usize = 64 << 20;
/// The largest WebSocket message or SPDY frame.
pub const MAX_FRAME_BYTES: usize = 1 << 20;
/// The maximum input of one `exec` or `attach` session, all of which is journaled.
pub const MAX_SESSION_INPUT_BYTES: usize = 16 << 20;
/// The maximum number of open connections of one `port-forward`.
pub const MAX_FORWARDED_CONNECTIONS: usize = 256;
/// The timeout for completing a TLS handshake or closing a WebSocket.
pub const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a connection may go without a complete request head. Go clients close idle connections
/// after 90 seconds, so they never send on one that is being closed here.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(120);
/// The timeout for reading a request body, and for a response write that makes no progress.
pub const STALL_TIMEOUT: Duration = Duration::from_secs(30);

//! Upgrades a connection to a WebSocket or to plain SPDY, and sends and receives data on it.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_core::Stream as _;
use futures_sink::Sink as _;
use hyper::upgrade::{OnUpgrade, Upgraded};
use hyper::{StatusCode, header, http};
use hyper_util::rt::TokioIo;
use prova_apimachinery::message::Response;
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use tokio::io::{AsyncRead as _, AsyncWrite as _, ReadBuf};
use tokio::sync::mpsc::UnboundedReceiver;
use tokio_websockets::{CloseCode, Limits, Message, ServerBuilder, WebSocketStream};

use crate::request_handler::header_values;
use crate::response_body::ResponseBody;
use crate::server_limits;

/// The supported subprotocols, in order of preference. Only v5 can close standard input.
/// Source: kubernetes/apimachinery:pkg/util/remotecommand/constants.go.
const COMMAND_PROTOCOLS: &[&str] = &["v5.channel.k8s.io", "v4.channel.k8s.io"];
/// Source: kubernetes/apimachinery:pkg/util/portforward/constants.go.
const TUNNEL_PROTOCOLS: &[&str] = &["SPDY/3.1+portforward.k8s.io"];
/// Source: RFC 6455, section 1.3.
const ACCEPT_SUFFIX: &str = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

pub(super) struct Handshake {
    pub(super) response: http::Response<ResponseBody>,
    pub(super) socket: PendingSocket,
}

/// A socket that is usable once the handshake's response is sent.
pub(super) struct PendingSocket {
    upgrade: OnUpgrade,
    is_websocket: bool,
}

pub(super) enum Socket {
    WebSocket(Box<WebSocketStream<TokioIo<Upgraded>>>),
    Plain(TokioIo<Upgraded>),
}

/// A message from the client or the cluster, whichever arrived first. `None` indicates that the sender has
/// closed its connection.
pub(super) enum Received<T> {
    Client(Option<Vec<u8>>),
    Cluster(Option<T>),
}

impl Handshake {
    /// Errors: 400 unless the request is an upgrade to a protocol that is served.
    pub(super) fn negotiate(
        head: &mut http::request::Parts,
        is_port_forward: bool,
    ) -> Result<Handshake, Response> {
        let bad_request = |message: &str| Response::failure(400, "BadRequest", message);
        let value = |name: &str| header_values(&head.headers, name).join(",");
        let (requested, key) = (value("upgrade").to_ascii_lowercase(), value("sec-websocket-key"));
        let is_websocket = requested == "websocket" && !key.is_empty();
        let upgrade = head
            .extensions
            .remove::<OnUpgrade>()
            .filter(|_| is_websocket || requested == "spdy/3.1");
        let upgrade = upgrade.ok_or_else(|| bad_request("Upgrade request required"))?;
        let response = http::Response::builder().status(StatusCode::SWITCHING_PROTOCOLS);
        let response = if is_websocket {
            let served = if is_port_forward { TUNNEL_PROTOCOLS } else { COMMAND_PROTOCOLS };
            let offered = value("sec-websocket-protocol");
            let protocol = served
                .iter()
                .find(|protocol| offered.split(',').any(|name| name.trim() == **protocol));
            let missing = || {
                bad_request(&format!("the WebSocket subprotocol must be {}", served.join(" or ")))
            };
            let accept = digest(&SHA1_FOR_LEGACY_USE_ONLY, (key + ACCEPT_SUFFIX).as_bytes());
            response
                .header(header::UPGRADE, "websocket")
                .header(header::SEC_WEBSOCKET_ACCEPT, STANDARD.encode(accept))
                .header(header::SEC_WEBSOCKET_PROTOCOL, *protocol.ok_or_else(missing)?)
        } else if is_port_forward {
            response
                .header(header::UPGRADE, "SPDY/3.1")
                .header("x-stream-protocol-version", "portforward.k8s.io")
        } else {
            return Err(bad_request(
                "SPDY is not simulated: exec and attach need a client that uses WebSockets, \
                 such as kubectl 1.30 or later",
            ));
        };
        let response =
            response.header(header::CONNECTION, "Upgrade").body(ResponseBody::Full(Vec::new()));
        let response = response.map_err(|error| bad_request(&error.to_string()))?;
        Ok(Handshake { response, socket: PendingSocket { upgrade, is_websocket } })
    }
}

impl PendingSocket {
    pub(super) async fn open(self) -> Option<Socket> {
        let stream = TokioIo::new(self.upgrade.await.ok()?);
        let limits = Limits::default().max_payload_len(Some(server_limits::MAX_FRAME_BYTES));
        Some(if self.is_websocket {
            Socket::WebSocket(Box::new(ServerBuilder::new().limits(limits).serve(stream)))
        } else {
            Socket::Plain(stream)
        })
    }
}

impl Socket {
    fn poll_receive(&mut self, cx: &mut Context<'_>) -> Poll<Option<Vec<u8>>> {
        match self {
            Socket::WebSocket(socket) => loop {
                let Some(Ok(message)) = ready!(Pin::new(&mut **socket).poll_next(cx)) else {
                    return Poll::Ready(None);
                };
                if message.is_binary() || message.is_text() {
                    return Poll::Ready(Some(message.as_payload().to_vec()));
                }
            },
            Socket::Plain(stream) => {
                let mut bytes = [0; 4096];
                let mut buffer = ReadBuf::new(&mut bytes);
                let is_read = ready!(Pin::new(stream).poll_read(cx, &mut buffer)).is_ok();
                Poll::Ready(
                    Some(buffer.filled().to_vec()).filter(|bytes| is_read && !bytes.is_empty()),
                )
            }
        }
    }

    /// Waits for a message from the client or the cluster. If both are ready, returns the client's.
    pub(super) async fn receive_or<T>(
        &mut self,
        cluster: &mut UnboundedReceiver<T>,
    ) -> Received<T> {
        poll_fn(|cx| match self.poll_receive(cx) {
            Poll::Ready(bytes) => Poll::Ready(Received::Client(bytes)),
            Poll::Pending => cluster.poll_recv(cx).map(Received::Cluster),
        })
        .await
    }

    /// Sends data to the client. Returns `None` if the client has disconnected.
    pub(super) async fn send(&mut self, bytes: Vec<u8>) -> Option<()> {
        let Socket::Plain(stream) = self else {
            return self.send_message(Message::binary(bytes)).await;
        };
        let mut rest = &bytes[..];
        while !rest.is_empty() {
            let written = poll_fn(|cx| Pin::new(&mut *stream).poll_write(cx, rest)).await;
            rest = &rest[written.ok().filter(|count| *count > 0)?..];
        }
        poll_fn(|cx| Pin::new(&mut *stream).poll_flush(cx)).await.ok()
    }

    async fn send_message(&mut self, message: Message) -> Option<()> {
        let Socket::WebSocket(socket) = self else { return None };
        poll_fn(|cx| Pin::new(&mut **socket).poll_ready(cx)).await.ok()?;
        Pin::new(&mut **socket).start_send(message).ok()?;
        poll_fn(|cx| Pin::new(&mut **socket).poll_flush(cx)).await.ok()
    }

    pub(super) async fn close(mut self) -> Option<()> {
        self.send_message(Message::close(Some(CloseCode::NORMAL_CLOSURE), "")).await?;
        // Closing with unread input would reset the connection and lose the output.
        let drain = async { while poll_fn(|cx| self.poll_receive(cx)).await.is_some() {} };
        tokio::time::timeout(server_limits::HANDSHAKE_TIMEOUT, drain).await.ok()
    }

    /// Waits briefly for the client's next message, and discards it.
    pub(super) async fn skip_message(&mut self) {
        let message = poll_fn(|cx| self.poll_receive(cx));
        let _ = tokio::time::timeout(std::time::Duration::from_millis(250), message).await;
    }
}

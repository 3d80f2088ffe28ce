//! Sends the result of `pods/exec` over a WebSocket.
//!
//! Each message starts with the number of its channel.
//!
//! Source: kubernetes/apimachinery:pkg/util/remotecommand/constants.go.

use std::future::poll_fn;
use std::pin::Pin;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_core::Stream as _;
use futures_sink::Sink as _;
use hyper::upgrade::OnUpgrade;
use hyper::{StatusCode, header, http};
use hyper_util::rt::TokioIo;
use prova_protocol::message::Response;
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use serde_json::{Value, json};
use tokio_websockets::{CloseCode, Limits, Message, ServerBuilder};

use crate::request_handler::header_values;
use crate::response_body::ResponseBody;
use crate::server_limits;

/// The subprotocols, the preferred one first. They differ only in closing stdin, which is not read.
const PROTOCOLS: [&str; 2] = ["v5.channel.k8s.io", "v4.channel.k8s.io"];
/// Source: RFC 6455, section 1.3.
const ACCEPT_SUFFIX: &str = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
const STDOUT: u8 = 1;
const STDERR: u8 = 2;
const STATUS: u8 = 3;

/// Upgrades the connection to a WebSocket and sends `result`, which is an `EXEC_RESULT`.
///
/// SPDY is rejected only here, after the API has answered: when a WebSocket upgrade fails, kubectl
/// tries SPDY and prints that second error, which must still be the API's own.
///
/// Errors: 400 unless the request is a WebSocket upgrade with a known subprotocol.
pub(crate) fn upgrade_to_websocket(
    head: &mut http::request::Parts,
    result: &[u8],
) -> Result<http::Response<ResponseBody>, Response> {
    let bad_request = |message: &str| Response::failure(400, "BadRequest", message);
    let requested = header_values(&head.headers, "upgrade").concat().to_ascii_lowercase();
    if requested.starts_with("spdy") {
        return Err(bad_request(
            "SPDY is not simulated: exec needs a client that uses WebSockets, \
             such as kubectl 1.30 or later",
        ));
    }
    let key = header_values(&head.headers, "sec-websocket-key").concat();
    let upgrade = head.extensions.remove::<OnUpgrade>();
    let upgrade = upgrade.filter(|_| requested == "websocket" && !key.is_empty());
    let upgrade = upgrade.ok_or_else(|| bad_request("Upgrade request required"))?;
    let offered = header_values(&head.headers, "sec-websocket-protocol").join(",");
    let is_offered = |protocol: &&str| offered.split(',').any(|name| name.trim() == *protocol);
    let protocol = PROTOCOLS.into_iter().find(is_offered).ok_or_else(|| {
        bad_request(&format!("exec needs the WebSocket subprotocol {}", PROTOCOLS.join(" or ")))
    })?;
    let internal = |error: String| Response::failure(500, "InternalError", &error);
    let result = serde_json::from_slice(result).map_err(|error| internal(error.to_string()))?;
    let messages = channel_messages(&result, head.uri.query().unwrap_or_default());
    tokio::spawn(tokio::time::timeout(
        server_limits::HANDSHAKE_TIMEOUT,
        send_websocket_messages(upgrade, messages),
    ));
    let accept = digest(&SHA1_FOR_LEGACY_USE_ONLY, (key + ACCEPT_SUFFIX).as_bytes());
    http::Response::builder()
        .status(StatusCode::SWITCHING_PROTOCOLS)
        .header(header::UPGRADE, "websocket")
        .header(header::CONNECTION, "Upgrade")
        .header(header::SEC_WEBSOCKET_ACCEPT, STANDARD.encode(accept))
        .header(header::SEC_WEBSOCKET_PROTOCOL, protocol)
        .body(ResponseBody::Full(Vec::new()))
        .map_err(|error| internal(error.to_string()))
}

/// Builds the WebSocket messages for the output streams requested in the query string.
fn channel_messages(result: &Value, query: &str) -> Vec<Vec<u8>> {
    // Source: kubernetes/apimachinery:pkg/runtime/conversion.go `Convert_Slice_string_To_bool`.
    let is_enabled = |name: &str| {
        let mut pairs = query.split('&').filter_map(|pair| pair.split_once('='));
        let value = pairs.find(|(key, _)| *key == name).map(|(_, value)| value);
        value.is_some_and(|value| value != "0" && !value.eq_ignore_ascii_case("false"))
    };
    let text = |name: &str| result.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    let (mut stdout, mut stderr) = (text("stdout"), text("stderr"));
    if is_enabled("tty") {
        stdout = (stdout + &std::mem::take(&mut stderr)).replace('\n', "\r\n");
    }
    let mut messages = Vec::new();
    for (channel, name, text) in [(STDOUT, "stdout", stdout), (STDERR, "stderr", stderr)] {
        let pieces = text.as_bytes().chunks(32 << 10).filter(|_| is_enabled(name));
        messages.extend(pieces.map(|piece| [&[channel], piece].concat()));
    }
    let status = match result.get("exitCode").and_then(Value::as_i64).unwrap_or(0) {
        0 => json!({"metadata": {}, "status": "Success"}),
        code => json!({
            "metadata": {}, "status": "Failure", "reason": "NonZeroExitCode",
            "message": format!("command terminated with non-zero exit code: exit status {code}"),
            "details": {"causes": [{"reason": "ExitCode", "message": code.to_string()}]},
        }),
    };
    messages.push([&[STATUS], status.to_string().as_bytes()].concat());
    messages
}

async fn send_websocket_messages(upgrade: OnUpgrade, messages: Vec<Vec<u8>>) -> Option<()> {
    let bounds = Limits::default().max_payload_len(Some(server_limits::MAX_HEAD_BYTES));
    let mut socket = ServerBuilder::new().limits(bounds).serve(TokioIo::new(upgrade.await.ok()?));
    let close = Message::close(Some(CloseCode::NORMAL_CLOSURE), "");
    for message in messages.into_iter().map(Message::binary).chain([close]) {
        poll_fn(|cx| Pin::new(&mut socket).poll_ready(cx)).await.ok()?;
        Pin::new(&mut socket).start_send(message).ok()?;
    }
    poll_fn(|cx| Pin::new(&mut socket).poll_flush(cx)).await.ok()?;
    // Closing with unread input would reset the connection and lose the output.
    while let Some(Ok(_)) = poll_fn(|cx| Pin::new(&mut socket).poll_next(cx)).await {}
    Some(())
}

//! Serves `pods/portforward`. Each forwarded connection is a pair of SPDY streams, for errors and for data.
//!
//! Invariant: no real network connection is opened. A request is parsed here and answered by the simulation.
//! Simplified: a connection carries one HTTP/1 request, whose body is ignored.
//! Source: kubernetes/kubelet:pkg/cri/streaming/portforward/httpstream.go.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use hyper::StatusCode;
use serde_json::{Value, json};
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};

use super::spdy::{Codec, Frame, encode_last_data};
use super::upgraded_socket::{PendingSocket, Received};
use super::{Subresource, bytes_field};
use crate::server_limits::{MAX_FORWARDED_CONNECTIONS, MAX_HEAD_BYTES};

const NOT_HTTP: &str = "[prova] only HTTP/1 without TLS is simulated on a forwarded port";

#[derive(Default)]
struct ForwardedConnection {
    port: u16,
    error_stream: u32,
    data_stream: u32,
    received: Vec<u8>,
    is_answering: bool,
}

struct Tunnel {
    subresource: Subresource,
    /// The forwarded connections, keyed by their `requestID` header.
    connections: BTreeMap<String, ForwardedConnection>,
    /// The channel that receives the final response or error of each connection.
    answers: UnboundedSender<(String, Result<Vec<u8>, String>)>,
}

pub(super) async fn serve(socket: PendingSocket, subresource: Subresource) -> Option<()> {
    let (mut socket, mut codec) = (socket.open().await?, Codec::default());
    let (answers, mut answered) = unbounded_channel();
    let mut tunnel = Tunnel { subresource, connections: BTreeMap::new(), answers };
    loop {
        match socket.receive_or(&mut answered).await {
            Received::Client(bytes) => {
                for frame in codec.decode(&bytes?)? {
                    match frame {
                        Frame::Open { stream, headers } => {
                            tunnel.open(stream, &headers)?;
                            socket.send(codec.encode_reply(stream)).await?;
                        }
                        Frame::Data { stream, bytes, is_last } => {
                            tunnel.receive(stream, &bytes, is_last)
                        }
                        Frame::Reset { stream } => tunnel.receive(stream, &[], true),
                        Frame::Ping(frame) => socket.send(frame).await?,
                    }
                }
            }
            Received::Cluster(answer) => {
                let (id, answer) = answer?;
                let ForwardedConnection { port, error_stream, data_stream, .. } =
                    tunnel.connections.remove(&id)?;
                let error = answer
                    .as_ref()
                    .err()
                    .map(|reason| format!("error forwarding port {port} to pod: {reason}"));
                socket.send(encode_last_data(data_stream, &answer.unwrap_or_default())).await?;
                socket
                    .send(encode_last_data(error_stream, error.unwrap_or_default().as_bytes()))
                    .await?;
            }
        }
    }
}

impl Tunnel {
    fn open(&mut self, stream: u32, headers: &BTreeMap<String, String>) -> Option<()> {
        let connection = self.connections.entry(headers.get("requestid")?.clone()).or_default();
        connection.port = headers.get("port")?.parse().ok()?;
        let is_data = headers.get("streamtype")? == "data";
        *(if is_data { &mut connection.data_stream } else { &mut connection.error_stream }) =
            stream;
        (self.connections.len() <= MAX_FORWARDED_CONNECTIONS).then_some(())
    }

    fn receive(&mut self, stream: u32, bytes: &[u8], is_last: bool) {
        let mut reading =
            self.connections.iter_mut().filter(|(_, connection)| !connection.is_answering);
        let Some((id, connection)) =
            reading.find(|(_, connection)| connection.data_stream == stream)
        else {
            return;
        };
        connection.received.extend_from_slice(bytes);
        let request = parse_request(&connection.received);
        connection.is_answering = is_last || request != Ok(None);
        if connection.is_answering {
            let (id, port) = (id.clone(), connection.port);
            let (subresource, answers) = (self.subresource.clone(), self.answers.clone());
            tokio::spawn(
                async move { answers.send((id, forward(&subresource, port, request).await)) },
            );
        }
    }
}

/// Parses an HTTP request. Returns `None` until all headers have arrived.
fn parse_request(bytes: &[u8]) -> Result<Option<Value>, &'static str> {
    let mut headers = [httparse::EMPTY_HEADER; 100];
    let mut request = httparse::Request::new(&mut headers);
    if request
        .parse(bytes.get(..MAX_HEAD_BYTES).unwrap_or(bytes))
        .map_err(|_| NOT_HTTP)?
        .is_partial()
    {
        return if bytes.len() < MAX_HEAD_BYTES {
            Ok(None)
        } else {
            Err("[prova] the request's headers are too large")
        };
    }
    // Drop cookies and credentials, so that they are not written to a saved session. A browser sends the
    // cookies of every application on localhost.
    let is_secret = |name: &str| {
        ["cookie", "authorization", "proxy-authorization"]
            .contains(&name.to_ascii_lowercase().as_str())
    };
    let headers = request.headers.iter().filter(|header| !is_secret(header.name));
    let headers: Value =
        headers.map(|header| json!([header.name, String::from_utf8_lossy(header.value)])).collect();
    Ok(Some(json!({"method": request.method, "path": request.path, "headers": headers})))
}

async fn forward(
    subresource: &Subresource,
    port: u16,
    request: Result<Option<Value>, &'static str>,
) -> Result<Vec<u8>, String> {
    let Some(request) = request? else { return Ok(Vec::new()) };
    let reply = subresource.post(&format!("port={port}"), &request).await?;
    let status =
        reply["status"].as_u64().and_then(|code| StatusCode::from_u16(code.try_into().ok()?).ok());
    let status = status.ok_or_else(|| reply["message"].as_str().unwrap_or_default())?;
    let (mut head, mut body) = (format!("HTTP/1.1 {status}\r\n"), bytes_field(&reply, "body"));
    let (is_head, mut length) = (request["method"] == "HEAD", body.len().to_string());
    for header in reply["headers"].as_array().into_iter().flatten() {
        let [name, value] = [0, 1]
            .map(|index| header[index].as_str().unwrap_or_default().replace(char::is_control, " "));
        match name.to_ascii_lowercase().as_str() {
            "content-length" if is_head => length = value,
            "content-length" | "connection" | "transfer-encoding" => {}
            _ => write!(head, "{name}: {value}\r\n").map_err(|error| error.to_string())?,
        }
    }
    if is_head {
        body.clear();
    }
    Ok([format!("{head}Content-Length: {length}\r\nConnection: close\r\n\r\n").into_bytes(), body]
        .concat())
}

//! The upgraded connections of `exec`, `attach` and `port-forward`.
//!
//! Each connection is translated into ordinary API requests with the client's credentials, so the code that
//! runs the simulation needs no streaming protocol.
//!
//! | File | Contents |
//! |---|---|
//! | `upgraded_socket` | the handshakes, and sending and receiving afterwards |
//! | `remote_command` `terminal` | the channels of `exec` and `attach`; the terminal |
//! | `port_forward` `spdy` | forwarded connections; the frames that carry them |

mod port_forward;
mod remote_command;
mod spdy;
mod terminal;
#[cfg(test)]
mod tests;
mod upgraded_socket;

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hyper::http;
use prova_apimachinery::message::{Caller, JSON, Request, Response};
use serde_json::Value;

use crate::bearer_tokens::decoded_path;
use crate::request_handler::{DisconnectGuard, OwnerResponse, ServerState};
use crate::response_body::ResponseBody;
use upgraded_socket::Handshake;

const CONNECTION_LOST: &str = "lost connection to the API server";

/// A connection upgrade request that is waiting for the API's response.
pub(crate) struct PendingUpgrade {
    handshake: Result<Handshake, Response>,
    is_port_forward: bool,
    query: String,
    subresource: Subresource,
}

impl PendingUpgrade {
    /// Starts the upgrade of an `exec`, `attach` or `portforward` request, and rewrites it as an ordinary API
    /// request. Returns `None` for any other request.
    pub(crate) fn begin(
        head: &mut http::request::Parts,
        request: &mut Request,
        shared: &Arc<ServerState>,
    ) -> Option<PendingUpgrade> {
        let path = decoded_path(&request.target);
        let segments: Vec<&str> = path.trim_matches('/').split('/').collect();
        let ["api", "v1", "namespaces", _, "pods", _, name @ ("exec" | "attach" | "portforward")] =
            segments[..]
        else {
            return None;
        };
        let (path, query) =
            (head.uri.path().to_owned(), head.uri.query().unwrap_or_default().to_owned());
        let is_port_forward = name == "portforward";
        let handshake = Handshake::negotiate(head, is_port_forward);
        request.body.clear();
        JSON.clone_into(&mut request.accept);
        if is_port_forward && request.method == "GET" {
            "POST".clone_into(&mut request.method);
        } else if handshake.is_err() {
            // After a failed WebSocket upgrade, kubectl retries with SPDY and prints the error of that
            // attempt. Send the request as a dry run, so that it returns the API's error but does not run the
            // command.
            request.target = format!("{path}?{query}&dryRun=All");
        }
        let subresource =
            Subresource { shared: shared.clone(), path, caller: request.caller.clone() };
        Some(PendingUpgrade { handshake, is_port_forward, query, subresource })
    }

    /// Switches protocols after the API has accepted the request.
    ///
    /// Errors: 400 if the client offers no protocol that is served.
    pub(crate) fn complete(
        self,
        answer: &Response,
    ) -> Result<http::Response<ResponseBody>, Response> {
        let Handshake { response, socket } = self.handshake?;
        if self.is_port_forward {
            tokio::spawn(port_forward::serve(socket, self.subresource));
        } else {
            let result = serde_json::from_slice(&answer.body).unwrap_or_default();
            tokio::spawn(remote_command::serve(socket, self.subresource, self.query, result));
        }
        Ok(response)
    }
}

/// Sends requests to one subresource of one pod, with the credentials of the connection's client.
#[derive(Clone)]
struct Subresource {
    shared: Arc<ServerState>,
    path: String,
    caller: Caller,
}

impl Subresource {
    /// Errors: returns the response's message if its status is not 200.
    async fn send(&self, request: Request) -> Result<(OwnerResponse, DisconnectGuard), String> {
        let request = Request { caller: self.caller.clone(), ..request };
        let (answer, guard) =
            self.shared.ask_for_upgraded_client(request).await.ok_or(CONNECTION_LOST)?;
        if let OwnerResponse::Full(response) = &answer
            && response.status != 200
        {
            let status: Value = serde_json::from_slice(&response.body).unwrap_or_default();
            return Err(status["message"].as_str().unwrap_or(CONNECTION_LOST).to_owned());
        }
        Ok((answer, guard))
    }

    async fn post(&self, query: &str, body: &Value) -> Result<Value, String> {
        let request = Request::new("POST", format!("{}?{query}", self.path)).with_body(JSON, body);
        let (OwnerResponse::Full(response), _) = self.send(request).await? else {
            return Err(CONNECTION_LOST.to_owned());
        };
        Ok(serde_json::from_slice(&response.body).unwrap_or_default())
    }
}

/// The bytes in the field `name`, or in `nameBase64`.
fn bytes_field(object: &Value, name: &str) -> Vec<u8> {
    let binary = || STANDARD.decode(object[format!("{name}Base64")].as_str()?).ok();
    object[name].as_str().map(Vec::from).or_else(binary).unwrap_or_default()
}

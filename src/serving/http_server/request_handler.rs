//! Handles one request: authenticates it, reads its body, passes it to the server's owner and awaits the
//! response.

use std::convert::Infallible;
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::Sender;

use hyper::body::{Body as _, Incoming};
use hyper::header::{self, HeaderMap, HeaderValue};
use hyper::{StatusCode, http};
use prova_apimachinery::message::{Caller, Credential, Request, Response};
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};
use tokio::time::timeout;

use crate::accept_connections::CloseSignal;
use crate::bearer_tokens::BearerTokenAuthority;
use crate::certificate_signer::{check_request_signature, is_about_signing_requests};
use crate::client_certificates::first_credential;
use crate::response_body::{BodyChunk, ResponseBody};
use crate::server::CONTROL_PREFIX;
use crate::server_limits;
use crate::streaming::PendingUpgrade;

/// A rejected body is drained up to this size, because a client that is still sending does not read the
/// response.
const MAX_DISCARDED_BYTES: usize = 8 * server_limits::MAX_BODY_BYTES;
/// The maximum number of `Warning` headers. Common clients accept 100 headers.
const WARNINGS_MAX: usize = 64;

#[derive(Debug)]
pub(crate) struct ServerState {
    owner: Sender<OwnerMessage>,
    tokens: BearerTokenAuthority,
    next_id: AtomicU64,
    authenticated: RequestQuota,
    anonymous: RequestQuota,
    control: RequestQuota,
}

/// Limits the in-flight requests of one class of callers.
#[derive(Debug)]
struct RequestQuota {
    requests: Arc<Semaphore>,
    bytes: Arc<Semaphore>,
}

impl ServerState {
    pub(crate) fn new(owner: Sender<OwnerMessage>, tokens: BearerTokenAuthority) -> ServerState {
        let pool = |requests, bytes| RequestQuota {
            requests: Arc::new(Semaphore::new(requests)),
            bytes: Arc::new(Semaphore::new(bytes)),
        };
        ServerState {
            owner,
            tokens,
            next_id: AtomicU64::new(1),
            authenticated: pool(server_limits::MAX_REQUESTS, server_limits::MAX_TOTAL_BODY_BYTES),
            anonymous: pool(server_limits::MAX_ANONYMOUS_REQUESTS, server_limits::MAX_BODY_BYTES),
            control: pool(server_limits::MAX_ANONYMOUS_REQUESTS, server_limits::MAX_BODY_BYTES),
        }
    }

    async fn ask_owner(
        &self,
        request: Request,
        hangup: Arc<CloseSignal>,
        permits: [OwnedSemaphorePermit; 2],
    ) -> (OwnerResponse, DisconnectGuard) {
        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let (answer, answered) = oneshot::channel();
        let has_certificates = is_about_signing_requests(&request);
        let reply = ClientReplyChannel { answer, hangup, has_certificates, _permits: permits };
        let _ = self.owner.send(OwnerMessage::Request(id, Box::new(request), reply));
        let mut departure = DisconnectGuard(Some((id, self.owner.clone())));
        let answer = answered.await.unwrap_or(OwnerResponse::Refused);
        departure.0.take_if(|_| matches!(answer, OwnerResponse::Full(_)));
        (answer, departure)
    }

    /// Forwards an API request on behalf of an upgraded connection. The client cannot retry it, so the
    /// request waits for quota instead of failing with 429.
    pub(crate) async fn ask_for_upgraded_client(
        &self,
        request: Request,
    ) -> Option<(OwnerResponse, DisconnectGuard)> {
        let RequestQuota { requests, bytes } = &self.authenticated;
        let slot = requests.clone().acquire_owned().await.ok()?;
        let size =
            bytes.clone().acquire_many_owned(request.body.len().try_into().ok()?).await.ok()?;
        Some(self.ask_owner(request, Arc::default(), [slot, size]).await)
    }
}

/// A message from the network thread to the thread that owns the server.
#[derive(Debug)]
pub(crate) enum OwnerMessage {
    Request(u64, Box<Request>, ClientReplyChannel),
    Disconnected(u64),
}

/// The channel for responding to a client.
#[derive(Debug)]
pub(crate) struct ClientReplyChannel {
    pub(crate) answer: oneshot::Sender<OwnerResponse>,
    pub(crate) hangup: Arc<CloseSignal>,
    /// Whether the response may have certificates to sign.
    pub(crate) has_certificates: bool,
    /// The request's quota permits. The thread that owns the server releases them, so its queue stays bounded
    /// even if clients disconnect immediately.
    _permits: [OwnedSemaphorePermit; 2],
}

/// A response sent to the network thread by the thread that owns the server.
#[derive(Debug)]
pub(crate) enum OwnerResponse {
    Full(Response),
    Stream(Response, UnboundedReceiver<BodyChunk>),
    Refused,
}

/// Notifies the owner when hyper drops a request or its stream.
#[derive(Debug)]
pub(crate) struct DisconnectGuard(Option<(u64, Sender<OwnerMessage>)>);

impl Drop for DisconnectGuard {
    fn drop(&mut self) {
        if let Some((id, owner)) = self.0.take() {
            let _ = owner.send(OwnerMessage::Disconnected(id));
        }
    }
}

/// Source: kubernetes/apiserver:pkg/server/filters/maxinflight.go `tooManyRequests`.
pub(crate) fn too_many_requests_response() -> Response {
    let message = "Too many requests, please try again later.";
    Response { retry_after: Some(1), ..Response::failure(429, "TooManyRequests", message) }
}

pub(crate) async fn serve(
    request: http::Request<Incoming>,
    shared: Arc<ServerState>,
    hangup: Arc<CloseSignal>,
    peer: Option<Credential>,
) -> Result<http::Response<ResponseBody>, Infallible> {
    let (head, mut body) = request.into_parts();
    let answered = handle_request(head, &mut body, &shared, hangup, peer).await;
    if answered.is_err() {
        let _ = timeout(server_limits::HANDSHAKE_TIMEOUT, discard_body(&mut body)).await;
    }
    Ok(answered.unwrap_or_else(full_response))
}

async fn handle_request(
    mut head: http::request::Parts,
    body: &mut Incoming,
    shared: &Arc<ServerState>,
    hangup: Arc<CloseSignal>,
    peer: Option<Credential>,
) -> Result<http::Response<ResponseBody>, Response> {
    let mut request = parse_request_head(&head, &shared.tokens, peer)?;
    let credential = &request.caller.credential;
    let pool = if *credential == Credential::Anonymous {
        &shared.anonymous
    } else if shared.tokens.is_administrator(credential)
        && request.target.starts_with(CONTROL_PREFIX)
    {
        &shared.control
    } else {
        &shared.authenticated
    };
    let slot = acquire_permits(&pool.requests, 1)?;
    let read =
        timeout(server_limits::STALL_TIMEOUT, read_body(body, &pool.bytes, &mut request.body))
            .await;
    let byte_permits =
        read.map_err(|_| Response::failure(408, "Timeout", "the body took too long"))??;
    let outbound = shared.tokens.rewrite_request(&mut request)?;
    if is_about_signing_requests(&request) && request.caller.credential != Credential::Anonymous {
        check_request_signature(&request)?;
    }

    let upgrade = PendingUpgrade::begin(&mut head, &mut request, shared);
    let (answer, departure) = shared.ask_owner(request, hangup.clone(), [slot, byte_permits]).await;
    match answer {
        OwnerResponse::Full(mut response) => {
            if let Some(upgrade) = upgrade.filter(|_| response.status == 200) {
                return upgrade.complete(&response);
            }
            shared.tokens.rewrite_response(outbound, &mut response);
            Ok(full_response(response))
        }
        OwnerResponse::Stream(head, chunks) => {
            Ok(build_http_response(&head, ResponseBody::Stream { chunks, _departure: departure }))
        }
        OwnerResponse::Refused => {
            hangup.close();
            std::future::pending().await
        }
    }
}

fn acquire_permits(
    semaphore: &Arc<Semaphore>,
    count: usize,
) -> Result<OwnedSemaphorePermit, Response> {
    let count = u32::try_from(count).unwrap_or(u32::MAX);
    semaphore.clone().try_acquire_many_owned(count).map_err(|_| too_many_requests_response())
}

pub(crate) fn header_values(headers: &HeaderMap, name: &str) -> Vec<String> {
    let text = |value: &HeaderValue| String::from_utf8_lossy(value.as_bytes()).into_owned();
    headers.get_all(name).iter().map(text).collect()
}

/// The request without its body.
///
/// Errors: 401 for an unknown token or certificate.
fn parse_request_head(
    head: &http::request::Parts,
    tokens: &BearerTokenAuthority,
    peer: Option<Credential>,
) -> Result<Request, Response> {
    let first =
        |name: &str| header_values(&head.headers, name).into_iter().next().unwrap_or_default();
    let credential = first_credential(peer, tokens.authenticate(&first("authorization")));
    let caller = Caller {
        credential: credential
            .ok_or_else(|| Response::failure(401, "Unauthorized", "Unauthorized"))?,
        impersonate_user: first("impersonate-user"),
        impersonate_groups: header_values(&head.headers, "impersonate-group"),
    };
    Ok(Request {
        method: head.method.as_str().to_owned(),
        target: head.uri.path_and_query().map_or("/", |target| target.as_str()).to_owned(),
        accept: header_values(&head.headers, "accept").join(","),
        content_type: first("content-type"),
        user_agent: first("user-agent"),
        body: Vec::new(),
        caller,
    })
}

/// Reads a body and returns the permits for its size.
async fn read_body(
    body: &mut Incoming,
    pool: &Arc<Semaphore>,
    bytes: &mut Vec<u8>,
) -> Result<OwnedSemaphorePermit, Response> {
    let mut byte_permits = acquire_permits(pool, 0)?;
    while let Some(frame) = poll_fn(|cx| Pin::new(&mut *body).poll_frame(cx)).await {
        let frame =
            frame.map_err(|error| Response::failure(400, "BadRequest", &error.to_string()))?;
        let Some(data) = frame.data_ref() else { continue };
        if bytes.len() + data.len() > server_limits::MAX_BODY_BYTES {
            let message =
                format!("Request entity too large: limit is {}", server_limits::MAX_BODY_BYTES);
            return Err(Response::failure(413, "RequestEntityTooLarge", &message));
        }
        byte_permits.merge(acquire_permits(pool, data.len())?);
        bytes.extend_from_slice(data);
    }
    Ok(byte_permits)
}

async fn discard_body(body: &mut Incoming) {
    let mut discarded = 0;
    while discarded < MAX_DISCARDED_BYTES
        && let Some(Ok(frame)) = poll_fn(|cx| Pin::new(&mut *body).poll_frame(cx)).await
    {
        discarded += frame.data_ref().map_or(0, |data| data.len());
    }
}

fn full_response(mut response: Response) -> http::Response<ResponseBody> {
    let body = ResponseBody::Full(std::mem::take(&mut response.body));
    build_http_response(&response, body)
}

fn build_http_response(head: &Response, body: ResponseBody) -> http::Response<ResponseBody> {
    let mut response = http::Response::new(body);
    *response.status_mut() =
        StatusCode::from_u16(head.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let mut add = |name, value: &str| {
        if let Some(value) =
            HeaderValue::from_bytes(value.as_bytes()).ok().filter(|value| !value.is_empty())
        {
            response.headers_mut().append(name, value);
        }
    };
    add(header::CACHE_CONTROL, "no-cache, private");
    add(header::CONTENT_TYPE, &head.content_type);
    if let Some(seconds) = head.retry_after {
        add(header::RETRY_AFTER, &seconds.to_string());
    }
    for warning in head.warnings.iter().take(WARNINGS_MAX) {
        // Source: kubernetes/apimachinery:pkg/util/net/http.go `NewWarningHeader`.
        let text = warning.replace('\\', "\\\\").replace('"', "\\\"");
        add(header::WARNING, &format!("299 - \"{}\"", text.replace(char::is_control, " ")));
    }
    response
}

//! HTTP requests and responses of the Kubernetes API, as plain values.

use prova_api::command_failure::Refusal;
use serde_json::Value;

/// The media type of JSON bodies.
pub const JSON: &str = "application/json";

/// The media type of the response to `pods/exec`: `{"stdout": …, "stderr": …, "exitCode": …}`.
///
/// Simplified: a command exits immediately, so its result is a single value. The HTTP server converts it to
/// WebSocket frames.
pub const EXEC_RESULT: &str = "application/vnd.prova.exec+json";

/// An HTTP request to the Kubernetes API.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Request {
    /// The HTTP method, in upper case.
    pub method: String,
    /// The path with its query, percent-encoded.
    pub target: String,
    /// The `Accept` header.
    pub accept: String,
    /// The `Content-Type` header.
    pub content_type: String,
    /// The `User-Agent` header, which provides the default field manager.
    pub user_agent: String,
    /// The request body.
    pub body: Vec<u8>,
    /// The identity of the sender.
    pub caller: Caller,
}

/// The sender of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Caller {
    /// The credential that the simulated API server authenticates.
    pub credential: Credential,
    /// The `Impersonate-User` header, or empty.
    pub impersonate_user: String,
    /// The `Impersonate-Group` headers.
    pub impersonate_groups: Vec<String>,
}

/// The credential of a request. It never contains the HTTP server's secrets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Credential {
    /// The scenario's current context: the administrator, until a step changes it.
    #[default]
    CurrentContext,
    /// A kubeconfig context, identified by its user name.
    Context(String),
    /// A service account token from a TokenRequest, as `header.claims` without the signature,
    /// which the HTTP server has verified.
    Token(String),
    /// No credential.
    Anonymous,
}

/// An HTTP response, or the head of a streamed response.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Response {
    pub status: u16,
    pub content_type: String,
    /// The texts of the `Warning` headers.
    pub warnings: Vec<String>,
    /// The `Retry-After` header, in seconds.
    pub retry_after: Option<u32>,
    /// Why the request was refused. This is not sent over HTTP, so only the built-in kubectl reads it.
    pub refusal: Option<Refusal>,
    pub body: Vec<u8>,
}

impl Request {
    /// Creates a request that has no body and accepts a JSON response.
    pub fn new(method: &str, target: impl Into<String>) -> Request {
        let (method, accept) = (method.to_owned(), JSON.to_owned());
        Request { method, target: target.into(), accept, ..Request::default() }
    }

    /// Sets a JSON body and its media type.
    #[must_use]
    pub fn with_body(self, content_type: &str, body: &Value) -> Request {
        let body = body.to_string().into_bytes();
        Request { content_type: content_type.to_owned(), body, ..self }
    }
}

impl Response {
    /// A response with a JSON body.
    pub fn json(status: u16, body: &Value) -> Response {
        let mut body = body.to_string().into_bytes();
        body.push(b'\n');
        Response { status, content_type: JSON.to_owned(), body, ..Response::default() }
    }

    /// A `Status` failure without details.
    ///
    /// Source: kubernetes/apimachinery:pkg/apis/meta/v1/types.go `Status`.
    pub fn failure(code: u16, reason: &str, message: &str) -> Response {
        let status = serde_json::json!({
            "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure",
            "message": message, "reason": reason, "code": code,
        });
        Response::json(code, &status)
    }
}

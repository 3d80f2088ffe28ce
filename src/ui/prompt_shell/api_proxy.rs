//! The requests that reach the API server at its own address or through `kubectl proxy`, and their responses.
//!
//! Source: kubernetes/kubectl:pkg/proxy/proxy_server.go `DefaultHostAcceptRE`, `DefaultPathRejectRE`.

use prova_apimachinery::message::{Caller, Credential, Request, Response};
use prova_kubectl::bearer_credential;
use prova_rest_api::network::to_api_request;
use prova_shell::{NetworkReply, NetworkRequest};

use super::network::LOOPBACK;

/// The start of the name of what the proxy does not simulate.
pub(super) const COMMAND: &str = "kubectl proxy";
/// The address of the API server in the kubeconfig.
pub(super) const SERVER: &str = "https://127.0.0.1:6443";
pub(super) const SERVER_PORT: u16 = 6443;

/// The headers that a request to a pod may have: those that `curl` and `wget` add themselves, and those that
/// the API server consumes. Simplified: a pod gets only `User-Agent`.
const HEADERS_TO_PODS: &str = "accept authorization connection content-length content-type host \
    impersonate-group impersonate-user user-agent";

/// The resource and the subresource of a path such as `/api/v1/namespaces/default/pods/web/exec`.
fn core_subresource(target: &str) -> Option<(&str, &str)> {
    let path = target.split('?').next()?.strip_prefix("/api/v1/namespaces/")?;
    let [_, plural, _, subresource, ..] = path.split('/').collect::<Vec<_>>()[..] else {
        return None;
    };
    Some((plural, subresource))
}

/// Whether the API server passes the request on to a server in a pod.
pub(super) fn leads_to_pod(target: &str) -> bool {
    matches!(core_subresource(target), Some(("pods" | "services", "proxy")))
}

fn opens_session(target: &str) -> bool {
    matches!(core_subresource(target), Some(("pods", "exec" | "attach")))
}

/// Converts a request to the proxy. `caller` is the identity with which the proxy was started.
///
/// Errors: the reply to a request that is not sent.
pub(super) fn to_request(
    request: &NetworkRequest,
    caller: &Caller,
) -> Result<Request, NetworkReply> {
    let not_simulated = |what: &str| NetworkReply::NotSimulated(format!("{COMMAND}: {what}"));
    if let NetworkRequest::Http { tls, path, headers, .. } = request {
        let is_foreign_host = |(name, value): &(String, String)| {
            name.eq_ignore_ascii_case("Host")
                && !matches!(value.split(':').next(), Some("localhost" | LOOPBACK))
        };
        if *tls {
            return Err(not_simulated("https://"));
        }
        if headers.iter().any(is_foreign_host) || opens_session(path) {
            return Err(text_reply(403, "Forbidden\n"));
        }
    }
    convert(request, caller.clone()).map_err(|what| not_simulated(&what))
}

/// Converts a request to the API server's own address, where a caller without a token is anonymous.
///
/// Errors: the reply to a request that is not sent.
pub(super) fn to_direct_request(request: &NetworkRequest) -> Result<Request, NetworkReply> {
    let not_simulated = |what: &str| NetworkReply::NotSimulated(format!("{SERVER}: {what}"));
    if let NetworkRequest::Http { tls, path, .. } = request {
        if !tls {
            return Err(text_reply(400, "Client sent an HTTP request to an HTTPS server.\n"));
        }
        if opens_session(path) {
            return Err(not_simulated("exec, attach"));
        }
    }
    let anonymous = Caller { credential: Credential::Anonymous, ..Caller::default() };
    convert(request, anonymous).map_err(|what| not_simulated(&what))
}

/// Converts a command's network request into an API request. The error names the part that is not simulated.
fn convert(request: &NetworkRequest, caller: Caller) -> Result<Request, String> {
    if let NetworkRequest::Http { path, headers, .. } = request {
        let is_dropped = |(name, _): &&(String, String)| {
            !HEADERS_TO_PODS.split(' ').any(|known| name.eq_ignore_ascii_case(known))
        };
        // A saved session could not hold a write to such a path.
        if path.starts_with("//") {
            return Err("//PATH".to_owned());
        }
        if leads_to_pod(path)
            && let Some((name, _)) = headers.iter().find(is_dropped)
        {
            return Err(name.clone());
        }
    }
    to_api_request(request, caller, bearer_credential)
}

fn text_reply(status: u16, text: &str) -> NetworkReply {
    let (content_type, body) = ("text/plain".to_owned(), text.as_bytes().to_vec());
    to_reply(Response { status, content_type, body, ..Response::default() })
}

pub(super) fn to_reply(response: Response) -> NetworkReply {
    let Response { status, content_type, warnings, retry_after, body, .. } = response;
    let mut headers = vec![("Content-Type".to_owned(), content_type)];
    headers.extend(retry_after.map(|seconds| ("Retry-After".to_owned(), seconds.to_string())));
    headers.extend(warnings.iter().map(|text| ("Warning".to_owned(), format!("299 - {text:?}"))));
    NetworkReply::Http { address: LOOPBACK.to_owned(), status, headers, body }
}

//! The requests that `kubectl proxy` passes to the API server, and their responses.
//!
//! Source: kubernetes/kubectl:pkg/proxy/proxy_server.go `DefaultHostAcceptRE`, `DefaultPathRejectRE`.

use prova_apimachinery::message::{Caller, Request, Response};
use prova_kubectl::bearer_credential;
use prova_rest_api::network::to_api_request;
use prova_shell::{NetworkReply, NetworkRequest};

use super::network::LOOPBACK;

/// The start of the name of what the proxy does not simulate.
pub(super) const COMMAND: &str = "kubectl proxy";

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

/// Converts a client's request. `caller` is the identity with which the proxy was started.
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
        let is_dropped = |(name, _): &&(String, String)| {
            !HEADERS_TO_PODS.split(' ').any(|known| name.eq_ignore_ascii_case(known))
        };
        if *tls {
            return Err(not_simulated("https://"));
        }
        // A saved session could not hold a write to such a path.
        if path.starts_with("//") {
            return Err(not_simulated("//PATH"));
        }
        if headers.iter().any(is_foreign_host)
            || matches!(core_subresource(path), Some(("pods", "exec" | "attach")))
        {
            let (content_type, body) = ("text/plain".to_owned(), b"Forbidden\n".to_vec());
            return Err(to_reply(Response {
                status: 403,
                content_type,
                body,
                ..Response::default()
            }));
        }
        if let Some((name, _)) = headers.iter().find(is_dropped).filter(|_| leads_to_pod(path)) {
            return Err(not_simulated(name));
        }
    }
    to_api_request(request, caller.clone(), bearer_credential).map_err(|what| not_simulated(&what))
}

pub(super) fn to_reply(response: Response) -> NetworkReply {
    let Response { status, content_type, warnings, retry_after, body } = response;
    let mut headers = vec![("Content-Type".to_owned(), content_type)];
    headers.extend(retry_after.map(|seconds| ("Retry-After".to_owned(), seconds.to_string())));
    headers.extend(warnings.iter().map(|text| ("Warning".to_owned(), format!("299 - {text:?}"))));
    NetworkReply::Http { address: LOOPBACK.to_owned(), status, headers, body }
}

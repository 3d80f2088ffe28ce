//! Converts a request of `curl` or `wget` to a request to the API server, and formats its response.

use prova_apimachinery::message::{Caller, Credential, JSON, Request, Response};
use prova_shell::network::NetworkRequest;
use serde_json::Value;

/// Builds the API request. It is sent as `caller`, except where its headers name a credential or a user to
/// impersonate. `bearer` converts a token to its credential.
///
/// Source: kubernetes/client-go:transport/round_trippers.go `bearerAuthRoundTripper`.
///
/// Errors: what is not simulated.
pub fn to_api_request(
    request: &NetworkRequest,
    mut caller: Caller,
    bearer: impl FnOnce(&str) -> Credential,
) -> Result<Request, String> {
    let NetworkRequest::Http { method, path, headers, body, .. } = request else {
        return Err("TCP".to_owned());
    };
    let is_unsupported =
        |name: String| name == "impersonate-uid" || name.starts_with("impersonate-extra-");
    if let Some((name, _)) =
        headers.iter().find(|(name, _)| is_unsupported(name.to_ascii_lowercase()))
    {
        return Err(name.clone());
    }
    let all = |name: &'static str| {
        let named = headers.iter().filter(move |(key, _)| key.eq_ignore_ascii_case(name));
        named.map(|(_, value)| value.trim().to_owned())
    };
    let first = |name| all(name).next().unwrap_or_default();
    if let Some(authorization) = all("Authorization").next() {
        caller.credential = match authorization.split_once(' ') {
            Some((scheme, token)) if scheme.eq_ignore_ascii_case("Bearer") => bearer(token.trim()),
            Some(_) | None => Credential::Anonymous,
        };
    }
    if let Some(user) = all("Impersonate-User").next() {
        (caller.impersonate_user, caller.impersonate_groups) = (user, Vec::new());
    }
    caller.impersonate_groups.extend(all("Impersonate-Group"));
    Ok(Request {
        method: method.clone(),
        target: path.clone(),
        accept: all("Accept").collect::<Vec<_>>().join(","),
        content_type: first("Content-Type"),
        user_agent: first("User-Agent"),
        body: body.clone(),
        caller,
    })
}

/// Whether the API server indents its response to this request.
/// `curl`, `wget` and browsers get indented JSON by default. The query parameter `pretty` overrides that.
///
/// Source: kubernetes/apiserver:pkg/endpoints/handlers/negotiation/negotiate.go `isPrettyPrint`.
pub fn is_pretty_print(request: &Request) -> bool {
    let Request { target, user_agent, .. } = request;
    match target.split(['?', '&']).skip(1).find_map(|pair| pair.strip_prefix("pretty=")) {
        None | Some("") => {
            ["curl", "Wget", "Mozilla/5.0"].iter().any(|name| user_agent.starts_with(name))
        }
        Some(value) => ["1", "t", "T", "true", "TRUE", "True"].contains(&value),
    }
}

/// Indents the body of a response, if it is JSON.
pub fn indent_json(response: &mut Response) {
    if response.content_type == JSON
        && let Ok(value) = serde_json::from_slice::<Value>(&response.body)
    {
        response.body = format!("{value:#}").into_bytes();
    }
}

//! Converts a request of `curl` or `wget` to a request to the API server.

use prova_apimachinery::message::{Caller, Credential, Request};
use prova_shell::network::NetworkRequest;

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

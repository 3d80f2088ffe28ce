//! Service account tokens as JSON Web Tokens. The HTTP server adds and verifies the signature.
//!
//! Source: kubernetes/kubernetes:pkg/serviceaccount/claims.go.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use prova_api::meta::EPOCH_UNIX_SECS;
use prova_api::{ObjectKey, Str, Uid};
use prova_kernel::SimTime;
use prova_wire::credentials::TokenClaims;
use serde_json::{Value, json};

/// The private claim with the expiry on the virtual clock, in nanoseconds. `exp` is for clients,
/// which compare it with the wall clock.
const VIRTUAL_EXPIRY: &str = "prova/exp";

/// A virtual time in Unix seconds, as a client sees it.
pub(crate) fn unix_seconds(at: SimTime, time_offset: i64) -> i64 {
    i64::try_from(EPOCH_UNIX_SECS + at.as_secs()).unwrap_or(i64::MAX).saturating_add(time_offset)
}

/// Encodes a token as `header.claims.`, with an empty signature.
pub(crate) fn encode(claims: &TokenClaims, issued: SimTime, time_offset: i64) -> String {
    let mut private = json!({});
    if let Some((account, uid)) = &claims.account {
        private["namespace"] = account.namespace.as_str().into();
        private["serviceaccount"] = json!({"name": account.name, "uid": uid});
    }
    if let Some((name, uid)) = &claims.pod {
        private["pod"] = json!({"name": name, "uid": uid});
    }
    let issued = unix_seconds(issued, time_offset);
    let payload = json!({
        "iss": claims.issuer, "sub": claims.subject, "aud": claims.audiences,
        "iat": issued, "nbf": issued, "exp": unix_seconds(claims.expires, time_offset),
        "kubernetes.io": private, VIRTUAL_EXPIRY: claims.expires.as_nanos(),
    });
    let header = URL_SAFE_NO_PAD.encode(r#"{"alg":"HS256","typ":"JWT"}"#);
    format!("{header}.{}.", URL_SAFE_NO_PAD.encode(payload.to_string()))
}

/// The claims of a token that [`encode`] wrote.
pub(crate) fn decode(token: &str) -> Option<TokenClaims> {
    let payload = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    let payload: Value = serde_json::from_slice(&payload).ok()?;
    let text = |value: &Value| value.as_str().map(Str::from);
    let name_and_uid = |value: &Value| {
        let uid: Uid = serde_json::from_value(value["uid"].clone()).ok()?;
        Some((text(&value["name"])?, uid))
    };
    let private = &payload["kubernetes.io"];
    let (name, uid) = name_and_uid(&private["serviceaccount"])?;
    Some(TokenClaims {
        issuer: text(&payload["iss"])?,
        subject: text(&payload["sub"])?,
        audiences: payload["aud"].as_array()?.iter().filter_map(text).collect(),
        expires: SimTime::from_nanos(payload[VIRTUAL_EXPIRY].as_u64()?),
        account: Some((ObjectKey::new(text(&private["namespace"])?, name), uid)),
        pod: name_and_uid(&private["pod"]),
        others: Vec::new(),
    })
}

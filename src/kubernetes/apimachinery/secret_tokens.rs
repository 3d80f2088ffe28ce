//! The long-lived tokens in Secrets of type `kubernetes.io/service-account-token`.
//!
//! The simulation has no secret key, so it stores a placeholder. The HTTP server replaces it with a signed
//! token when the Secret is read, and the REST layer restores it when the Secret is written back.
//!
//! Source: kubernetes/kubernetes:pkg/serviceaccount/legacy.go.

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use serde_json::{Value, json};

const ISSUER: &str = "kubernetes/serviceaccount";
const NAMESPACE: &str = "kubernetes.io/serviceaccount/namespace";
const SECRET_NAME: &str = "kubernetes.io/serviceaccount/secret.name";

/// The Secret that a token comes from, and the user that it authenticates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SecretTokenClaims {
    pub namespace: String,
    pub secret: String,
    pub subject: String,
}

fn account_name(secret: &Value) -> Option<&str> {
    let name = secret["metadata"]["annotations"]["kubernetes.io/service-account.name"].as_str();
    name.filter(|_| secret["type"] == "kubernetes.io/service-account-token")
}

/// Builds the placeholder that the tokens controller stores in `data.token`.
fn placeholder(account: &str) -> String {
    STANDARD.encode(format!("token-of-{account}"))
}

/// The token of a Secret as `header.claims`, if the tokens controller has populated it.
pub fn unsigned_token(secret: &Value) -> Option<String> {
    let account =
        account_name(secret).filter(|name| secret["data"]["token"] == placeholder(name))?;
    let metadata = &secret["metadata"];
    let namespace = metadata["namespace"].as_str()?;
    let claims = json!({
        "iss": ISSUER, "sub": format!("system:serviceaccount:{namespace}:{account}"),
        "jti": metadata["uid"], NAMESPACE: namespace, SECRET_NAME: metadata["name"],
        "kubernetes.io/serviceaccount/service-account.name": account,
        "kubernetes.io/serviceaccount/service-account.uid": metadata["annotations"]["kubernetes.io/service-account.uid"],
    });
    let header = URL_SAFE_NO_PAD.encode(r#"{"alg":"HS256","typ":"JWT"}"#);
    Some(format!("{header}.{}", URL_SAFE_NO_PAD.encode(claims.to_string())))
}

/// Reads the claims without verifying them. Returns `None` for any other type of token.
pub fn decode(token: &str) -> Option<SecretTokenClaims> {
    let claims = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    let claims: Value = serde_json::from_slice(&claims).ok()?;
    let text = |name: &str| claims[name].as_str().map(str::to_owned);
    let (namespace, secret, subject) = (text(NAMESPACE)?, text(SECRET_NAME)?, text("sub")?);
    (claims["iss"] == ISSUER).then_some(SecretTokenClaims { namespace, secret, subject })
}

/// Replaces a signed token in a Secret with the placeholder, so that no signature is stored.
pub fn restore_placeholder(secret: &mut Value) {
    if let Some(stored) = account_name(secret).map(placeholder)
        && let Some(Value::String(token)) = secret.pointer_mut("/data/token")
        && let Ok(bytes) = STANDARD.decode(token.as_bytes())
        && decode(&String::from_utf8_lossy(&bytes)).is_some()
    {
        *token = stored;
    }
}

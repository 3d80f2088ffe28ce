//! Bearer tokens: a random one for each kubeconfig context, and signed service account tokens.
//!
//! The simulation is deterministic, so it cannot generate secret keys. It issues unsigned service account
//! tokens; this module signs them in responses and verifies them in requests.

use std::io;

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use prova_apimachinery::message::{Credential, JSON, Request, Response};
use ring::hmac;
use ring::rand::{SecureRandom as _, SystemRandom};
use serde_json::Value;

/// The placeholder that is substituted for the token in a TokenReview when its signature is invalid.
const INVALID: &str = "invalid";
/// This prefix plus the user name replaces a context's token in a TokenReview.
const CONTEXT_PREFIX: &str = "context:";

/// The secrets of one server.
#[derive(Debug)]
pub(crate) struct BearerTokenAuthority {
    signing_key: hmac::Key,
    /// The HMAC key used to compare tokens. The `ring` crate verifies HMACs in constant time.
    comparing_key: hmac::Key,
    contexts: Vec<(String, hmac::Tag)>,
}

fn random_bytes() -> io::Result<[u8; 32]> {
    let mut bytes = [0; 32];
    let filled = SystemRandom::new().fill(&mut bytes);
    filled.map_err(|_| io::Error::other("the operating system gives no random numbers"))?;
    Ok(bytes)
}

impl BearerTokenAuthority {
    /// Generates new secrets and a token for each user.
    pub(crate) fn generate(
        users: &[String],
    ) -> io::Result<(BearerTokenAuthority, Vec<(String, String)>)> {
        let key = || random_bytes().map(|bytes| hmac::Key::new(hmac::HMAC_SHA256, &bytes));
        let mut tokens =
            BearerTokenAuthority { signing_key: key()?, comparing_key: key()?, contexts: vec![] };
        let mut issued = Vec::new();
        for user in users {
            let token = URL_SAFE_NO_PAD.encode(random_bytes()?);
            let tag = hmac::sign(&tokens.comparing_key, token.as_bytes());
            tokens.contexts.push((user.clone(), tag));
            issued.push((user.clone(), token));
        }
        Ok((tokens, issued))
    }

    /// Returns the credential for an `Authorization` header, or `None` if the token is unknown.
    ///
    /// Source: kubernetes/apiserver:pkg/authentication/request/bearertoken/bearertoken.go: any
    /// other scheme, or an empty token, counts as no credential.
    pub(crate) fn authenticate(&self, authorization: &str) -> Option<Credential> {
        let bearer = authorization.trim().split_once(' ');
        let Some((_, token)) = bearer.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"))
        else {
            return Some(Credential::Anonymous);
        };
        self.credential_for_token(token)
    }

    fn credential_for_token(&self, token: &str) -> Option<Credential> {
        let matches = |(_, tag): &&(String, hmac::Tag)| {
            hmac::verify(&self.comparing_key, token.as_bytes(), tag.as_ref()).is_ok()
        };
        match self.contexts.iter().find(matches) {
            Some((user, _)) => Some(Credential::Context(user.clone())),
            None => self.verify_signature(token).map(|token| Credential::Token(token.to_owned())),
        }
    }

    /// Returns whether the credential belongs to the administrator, who has the first kubeconfig context.
    pub(crate) fn is_administrator(&self, credential: &Credential) -> bool {
        let first = self.contexts.first().map(|(user, _)| user);
        matches!(credential, Credential::Context(user) if Some(user) == first)
    }

    /// Returns the `header.claims` part of a token if this server signed it.
    fn verify_signature<'a>(&self, token: &'a str) -> Option<&'a str> {
        let (signed, signature) = token.rsplit_once('.')?;
        let signature = URL_SAFE_NO_PAD.decode(signature).ok()?;
        hmac::verify(&self.signing_key, signed.as_bytes(), &signature).ok().map(|()| signed)
    }

    /// Verifies and strips the token of a TokenReview, and notes what the response will need.
    ///
    /// Errors: 400 if the TokenReview cannot be parsed, so that its token is never forwarded unverified.
    pub(crate) fn rewrite_request(
        &self,
        request: &mut Request,
    ) -> Result<ResponseRewrite, Response> {
        let path = decoded_path(&request.target);
        let segments: Vec<&str> = path.split('/').filter(|segment| !segment.is_empty()).collect();
        match segments.as_slice() {
            // Sign tokens only on reads, because permission to create a Secret must not be enough to obtain a
            // token.
            ["api", "v1", "secrets"] | ["api", "v1", "namespaces", _, "secrets", ..]
                if request.method == "GET" =>
            {
                Ok(ResponseRewrite::SignSecrets)
            }
            _ if request.method != "POST" => Ok(ResponseRewrite::Unchanged),
            ["api", "v1", "namespaces", namespace, "serviceaccounts", name, "token"] => {
                Ok(ResponseRewrite::Sign {
                    subject: format!("system:serviceaccount:{namespace}:{name}"),
                })
            }
            ["apis", "authentication.k8s.io", rest @ ..] if rest.contains(&"tokenreviews") => {
                self.strip_review_token(request)
            }
            _ => Ok(ResponseRewrite::Unchanged),
        }
    }

    fn strip_review_token(&self, request: &mut Request) -> Result<ResponseRewrite, Response> {
        let review = if request.content_type.contains("protobuf") {
            prova_apimachinery::protobuf::decode(&request.body)
        } else {
            serde_json::from_slice::<Value>(&request.body).map_err(|error| error.to_string())
        };
        let mut review = review.map_err(|error| {
            let message = format!("the TokenReview is neither JSON nor protobuf: {error}");
            Response::failure(400, "BadRequest", &message)
        })?;
        let mut outbound = ResponseRewrite::Unchanged;
        if let Some(Value::String(token)) = review.pointer_mut("/spec/token")
            && !token.is_empty()
        {
            let stripped = match self.credential_for_token(token) {
                Some(Credential::Context(user)) => format!("{CONTEXT_PREFIX}{user}"),
                Some(Credential::Token(signed)) => signed,
                Some(Credential::Anonymous | Credential::CurrentContext) | None => {
                    INVALID.to_owned()
                }
            };
            outbound = ResponseRewrite::Restore { token: std::mem::replace(token, stripped) };
        }
        JSON.clone_into(&mut request.content_type);
        request.body = review.to_string().into_bytes();
        Ok(outbound)
    }

    /// Replaces the placeholder tokens in a Secret, or in a list of Secrets, with signed ones.
    fn sign_secrets(&self, response: &mut Response) {
        let Ok(mut body) = serde_json::from_slice::<Value>(&response.body) else { return };
        let sign = |secret: &mut Value| {
            let Some(token) = prova_apimachinery::secret_tokens::unsigned_token(secret) else {
                return;
            };
            let signature = URL_SAFE_NO_PAD.encode(hmac::sign(&self.signing_key, token.as_bytes()));
            secret["data"]["token"] = STANDARD.encode(format!("{token}.{signature}")).into();
        };
        sign(&mut body);
        body.get_mut("items").and_then(Value::as_array_mut).into_iter().flatten().for_each(sign);
        response.body = Response::json(response.status, &body).body;
    }

    /// Signs the token of a TokenRequest, or puts the client's token back into a TokenReview.
    pub(crate) fn rewrite_response(&self, outbound: ResponseRewrite, response: &mut Response) {
        let field = match &outbound {
            ResponseRewrite::Unchanged => return,
            ResponseRewrite::SignSecrets => return self.sign_secrets(response),
            ResponseRewrite::Sign { .. } => "/status/token",
            ResponseRewrite::Restore { .. } => "/spec/token",
        };
        let Ok(mut object) = serde_json::from_slice::<Value>(&response.body) else { return };
        let Some(Value::String(token)) = object.pointer_mut(field) else { return };
        match outbound {
            ResponseRewrite::Unchanged | ResponseRewrite::SignSecrets => {}
            ResponseRewrite::Restore { token: original } => *token = original,
            ResponseRewrite::Sign { subject } => {
                // The caller was authorized only for this service account, regardless of which account
                // appears in the response.
                let is_authorized =
                    |signed: &&str| token_subject(signed).is_some_and(|claim| claim == subject);
                let Some(signed) = token.strip_suffix('.').filter(is_authorized) else { return };
                let signature = hmac::sign(&self.signing_key, signed.as_bytes());
                URL_SAFE_NO_PAD.encode_string(signature, token);
            }
        }
        response.body = Response::json(response.status, &object).body;
    }
}

#[derive(Debug)]
pub(crate) enum ResponseRewrite {
    Unchanged,
    Sign { subject: String },
    SignSecrets,
    Restore { token: String },
}

/// Extracts the `sub` claim from the `header.claims` part of a JWT.
fn token_subject(signed: &str) -> Option<String> {
    let claims = URL_SAFE_NO_PAD.decode(signed.split_once('.')?.1).ok()?;
    Some(serde_json::from_slice::<Value>(&claims).ok()?.get("sub")?.as_str()?.to_owned())
}

/// The path of a target, percent-decoded as the router will see it.
pub(crate) fn decoded_path(target: &str) -> String {
    let path = target.split('?').next().unwrap_or_default();
    percent_encoding::percent_decode_str(path).decode_utf8_lossy().into_owned()
}

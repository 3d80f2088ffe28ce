//! The step that sends one write request to the Kubernetes API. Writes made during a served session are saved
//! as steps of this kind.

use std::fmt::Write as _;

use prova_apimachinery::message::{Caller, Credential, JSON, Request};
use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::LocalizedText;
use crate::simulation_texts::diagnostics::contradictions::BAD_REQUEST;
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;

/// Sends a write request to the Kubernetes API, for example `request("DELETE",
/// "/api/v1/namespaces/default/pods/web")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct SendRequest {
    /// `POST`, `PUT`, `PATCH` or `DELETE`.
    pub method: Spanned<String>,
    /// The path with its query.
    pub path: Spanned<String>,
    /// The body, as JSON. Default: none.
    #[serde(default)]
    pub body: Option<Spanned<String>>,
    /// The body's media type. Default: `application/json`.
    #[serde(default)]
    pub content_type: Option<String>,
    /// The context: `kubernetes-admin` or the user of a `use_context` step. Default: the current one.
    #[serde(default)]
    pub user: Option<String>,
    /// A service account token without its signature, in place of `user`; empty for no credentials.
    #[serde(default)]
    pub token: Option<String>,
    /// The user to impersonate. Default: none.
    #[serde(default, rename = "as")]
    pub acts_as: Option<String>,
    /// The groups to impersonate. Default: none.
    #[serde(default)]
    pub as_group: Vec<String>,
    /// The typed command that sent the request. It is only shown, never run. Default: none.
    #[serde(default)]
    pub command: Option<String>,
    /// The gaps after which the request is sent again, such as `"50ms*20 1s"`. Default: it is sent once.
    #[serde(default)]
    pub again: Option<Spanned<String>>,
}

impl SendRequest {
    /// Creates a step from an HTTP request that has a JSON body.
    pub fn of(request: &Request) -> SendRequest {
        let Caller { credential, impersonate_user, impersonate_groups } = request.caller.clone();
        let (user, token) = match credential {
            Credential::CurrentContext => (None, None),
            Credential::Context(user) => (Some(user), None),
            Credential::Token(token) => (None, Some(token)),
            Credential::Anonymous => (None, Some(String::new())),
        };
        let body = String::from_utf8_lossy(&request.body).into_owned();
        SendRequest {
            method: Spanned::bare(request.method.clone()),
            path: Spanned::bare(request.target.clone()),
            body: (!body.is_empty()).then(|| Spanned::bare(body)),
            content_type: Some(request.content_type.clone())
                .filter(|media_type| media_type != JSON),
            user,
            token,
            acts_as: Some(impersonate_user).filter(|user| !user.is_empty()),
            as_group: impersonate_groups,
            command: None,
            again: None,
        }
    }

    /// Whether the request goes to a program in the cluster, as those of curl do, and so stores no object.
    pub fn is_for_application(&self) -> bool {
        let path = self.path.value.split('?').next().unwrap_or_default();
        let subresource =
            path.strip_prefix("/api/v1/namespaces/").and_then(|rest| rest.split('/').nth(3));
        path == "/prova/network" || matches!(subresource, Some("portforward" | "proxy"))
    }

    /// The length of the request's texts.
    pub fn size_bytes(&self) -> u64 {
        let optional = [&self.content_type, &self.user, &self.token, &self.acts_as, &self.command];
        let texts = [&self.method.value, &self.path.value].into_iter();
        let texts = texts.chain(self.body.iter().map(|body| &body.value));
        let texts = texts.chain(optional.into_iter().flatten()).chain(&self.as_group);
        texts.map(|text| text.len() as u64).sum()
    }

    /// The request that this step sends.
    pub fn request(&self) -> Request {
        let credential = match (&self.token, &self.user) {
            (Some(token), _) if token.is_empty() => Credential::Anonymous,
            (Some(token), _) => Credential::Token(token.clone()),
            (None, Some(user)) => Credential::Context(user.clone()),
            (None, None) => Credential::CurrentContext,
        };
        let impersonate_user = self.acts_as.clone().unwrap_or_default();
        Request {
            content_type: self.content_type.clone().unwrap_or_else(|| JSON.to_owned()),
            body: self.body.as_ref().map(|body| body.value.as_bytes().into()).unwrap_or_default(),
            caller: Caller {
                credential,
                impersonate_user,
                impersonate_groups: self.as_group.clone(),
            },
            ..Request::new(&self.method.value, self.path.value.as_str())
        }
    }

    /// Formats the step in scenario syntax.
    pub fn written(&self) -> String {
        let mut text =
            format!("request(method: {:?}, path: {:?}", self.method.value, self.path.value);
        let optional = [
            ("content_type", &self.content_type),
            ("user", &self.user),
            ("token", &self.token),
            ("as", &self.acts_as),
        ];
        for (name, value) in optional {
            if let Some(value) = value {
                let _ = write!(text, ", {name}: {value:?}");
            }
        }
        if !self.as_group.is_empty() {
            let _ = write!(text, ", as_group: {:?}", self.as_group);
        }
        if let Some(body) = &self.body {
            let _ = write!(text, ", body: {}", string_literal(&body.value));
        }
        if let Some(command) = &self.command {
            let _ = write!(text, ", command: {command:?}");
        }
        text + ")"
    }
}

/// Formats text as a RON string literal. Uses a raw string to keep JSON readable, unless the text contains
/// characters that must be escaped.
fn string_literal(text: &str) -> String {
    let is_plain = |ch: char| ch.is_alphanumeric() || (' '..='~').contains(&ch);
    if text.chars().all(is_plain) && !text.contains("\"#") {
        format!("r#\"{text}\"#")
    } else {
        format!("{text:?}")
    }
}

impl StepAction for SendRequest {
    const NAME: LocalizedText = LocalizedText { tr: "API isteği", en: "API request" };

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        let mut reject = |field: &Spanned<String>, expected: String| {
            let diagnostic = Diagnostic::error(&BAD_REQUEST, check.location(field.span));
            check.push_diagnostic(diagnostic.arg("expected", expected));
        };
        if !["POST", "PUT", "PATCH", "DELETE"].contains(&self.method.value.as_str()) {
            reject(&self.method, "POST, PUT, PATCH, DELETE".to_owned());
        }
        if !self.path.value.starts_with("/api") && self.path.value != "/prova/network" {
            reject(&self.path, "/api/v1/…, /apis/…".to_owned());
        }
        if let Some(body) = &self.body
            && let Err(error) = serde_json::from_str::<serde_json::Value>(&body.value)
        {
            reject(body, format!("JSON ({error})"));
        }
    }

    fn target_text(&self) -> String {
        let path = self.path.value.split('?').next().unwrap_or_default();
        format!("{} {path}", self.method.value)
    }

    // The scenario runner sends the request, because this crate cannot depend on the REST layer.
    fn execute(&self, _: &mut StepContext<'_>) {}
}

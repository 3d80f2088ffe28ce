//! CEL's `authorizer` library: authorization checks for the user of a request.
//!
//! Simplified: field and label selectors are ignored.
//! Source: kubernetes/apiserver:pkg/cel/library/authz.go.

use super::evaluate::EvalResult;
use super::opaque_values::OpaqueValue;
use super::value::Value;
use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain};

/// The attributes of an authorization check, built up by chained calls.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuthorizerCheck {
    /// The namespace and name of a service account to check instead of the requesting user.
    pub account: Option<(String, String)>,
    /// The path of a non-resource request. Empty for resource requests.
    pub path: String,
    /// The API group.
    pub group: String,
    /// The resource, such as `pods`.
    pub resource: String,
    /// The subresource, such as `status`, or empty.
    pub subresource: String,
    /// The namespace. Empty means cluster-wide.
    pub namespace: String,
    /// The object name. Empty means any object.
    pub name: String,
}

/// The result of an authorization check.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuthorizerDecision {
    /// Whether the request is allowed.
    pub allowed: bool,
    /// The reason for the decision.
    pub reason: String,
}

/// Sets an attribute of a check or reads a decision. Returns `None` for other functions.
///
/// `check` itself is handled by [`super::VariableResolver::decide`].
pub(super) fn call_function(name: &str, args: &[Value]) -> Option<EvalResult> {
    let [Value::Special(special), rest @ ..] = args else { return None };
    if let OpaqueValue::Decision(decision) = &**special {
        return Some(Ok(match name {
            "allowed" => Value::Bool(decision.allowed),
            "reason" => Value::text(&decision.reason),
            "errored" => Value::Bool(false),
            "error" => Value::text(""),
            _ => return None,
        }));
    }
    let OpaqueValue::Check(base) = &**special else { return None };
    let texts: Option<Vec<&str>> = rest.iter().map(Value::as_text).collect();
    let mut check = base.clone();
    let (field, text) = match (name, texts?.as_slice()) {
        ("serviceAccount", [namespace, name]) => {
            if !is_dns1123_subdomain(name) {
                return Some(Err("Invalid service account name".to_owned()));
            }
            if !is_dns1123_label(namespace) {
                return Some(Err("Invalid service account namespace".to_owned()));
            }
            check.account = Some(((*namespace).to_owned(), (*name).to_owned()));
            return Some(Ok(OpaqueValue::Check(check).into()));
        }
        ("path" | "resource", [text]) if text.trim().is_empty() => {
            return Some(Err(format!("{name} must not be empty")));
        }
        ("path", [text]) => (&mut check.path, *text),
        ("group", [text]) => (&mut check.group, *text),
        ("resource", [text]) => (&mut check.resource, *text),
        ("subresource", [text]) => (&mut check.subresource, *text),
        ("namespace", [text]) => (&mut check.namespace, *text),
        ("name", [text]) => (&mut check.name, *text),
        ("fieldSelector" | "labelSelector", [_]) => return Some(Ok(args[0].clone())),
        _ => return None,
    };
    text.clone_into(field);
    Some(Ok(OpaqueValue::Check(check).into()))
}

//! CEL's `authorizer` library: authorization checks for the user of a request.
//!
//! Simplified: selectors of fields and labels are not taken into account.
//! Source: kubernetes/apiserver:pkg/cel/library/authz.go.

use super::evaluate::Outcome;
use super::opaque_values::Special;
use super::value::Value;
use crate::api::name_syntax::{is_dns1123_label, is_dns1123_subdomain};

/// What is asked of the authorizer, as far as it has been said.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Check {
    /// Somebody else than the sender: namespace and name of a service account.
    pub account: Option<(String, String)>,
    /// A path that is no object; empty for objects.
    pub path: String,
    /// The group of the API.
    pub group: String,
    /// `pods`
    pub resource: String,
    /// `status`; empty for the object itself.
    pub subresource: String,
    /// Empty for the whole cluster.
    pub namespace: String,
    /// Empty for any object.
    pub name: String,
}

/// What the authorizer says.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Decision {
    /// Whether it is allowed.
    pub allowed: bool,
    /// Why.
    pub reason: String,
}

/// Says more of what is asked, or reads an answer; none when these are not about rights.
///
/// `check` itself is asked of [`super::Variables::decide`].
pub(super) fn call(name: &str, args: &[Value]) -> Option<Outcome> {
    let [Value::Special(own), rest @ ..] = args else { return None };
    if let Special::Decision(own) = &**own {
        return Some(Ok(match name {
            "allowed" => Value::Bool(own.allowed),
            "reason" => Value::text(&own.reason),
            "errored" => Value::Bool(false),
            "error" => Value::text(""),
            _ => return None,
        }));
    }
    let Special::Check(own) = &**own else { return None };
    let texts: Option<Vec<&str>> = rest.iter().map(Value::as_text).collect();
    let mut check = own.clone();
    let (field, text) = match (name, texts?.as_slice()) {
        ("serviceAccount", [namespace, name]) => {
            if !is_dns1123_subdomain(name) {
                return Some(Err("Invalid service account name".to_owned()));
            }
            if !is_dns1123_label(namespace) {
                return Some(Err("Invalid service account namespace".to_owned()));
            }
            check.account = Some(((*namespace).to_owned(), (*name).to_owned()));
            return Some(Ok(Special::Check(check).into()));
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
    Some(Ok(Special::Check(check).into()))
}

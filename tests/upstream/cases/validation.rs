//! `k8s/validation`: API server validation of names and objects.

use prova_api::validation::{self, ErrorType, FieldError};
use prova_api::{IntOrString, Kind, Object, name_syntax};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "name_check" => check_name_validation(input, expect),
        "int_or_percent" => check_int_or_percent(input, expect),
        "object" => check_object(input, expect),
        "url_covers" => {
            let text = |field| text_or(input, field, "");
            let covers = prova_api::rbac::url_covers(text("owner"), text("requested"));
            check_eq("covers", &Some(covers), &expect["covers"].as_bool())
        }
        _ => case.unknown_kind(),
    }
}

fn check_name_validation(input: &Value, expect: &Value) -> Result<(), String> {
    let validator = text_or(input, "validator", "");
    let text: Option<fn(&str) -> bool> = match validator.split(" (").next().unwrap_or("") {
        "DNS-1123 label" => Some(name_syntax::is_dns1123_label),
        "DNS-1123 subdomain" => Some(name_syntax::is_dns1123_subdomain),
        "DNS-1035 label" => Some(name_syntax::is_dns1035_label),
        "wildcard DNS-1123 subdomain" => Some(name_syntax::is_wildcard_subdomain),
        "qualified name" => Some(name_syntax::is_qualified_name),
        "label value" => Some(name_syntax::is_label_value),
        "port name" => Some(name_syntax::is_port_name),
        "HTTP header name" => Some(name_syntax::is_http_header_name),
        "percent string" => Some(name_syntax::is_percent),
        name if name.to_lowercase().contains("config") => Some(name_syntax::is_config_key),
        _ => None,
    };
    let number: Option<fn(i64) -> bool> = match validator {
        "port number" => Some(name_syntax::is_port_number),
        name if name.contains("user id") || name.contains("group id") => {
            Some(name_syntax::is_user_id)
        }
        _ => None,
    };
    let expected = match text_or(expect, "all", "") {
        "accepted" => true,
        "rejected" => false,
        other => return Err(format!("unknown expectation {other:?}")),
    };
    for value in fixtures::array_elements(&input["values"]) {
        let accepted = match (value.as_str(), value.as_i64(), text, number) {
            (Some(value), _, Some(check), _) => check(value),
            (_, Some(value), _, Some(check)) => check(value),
            _ => return Err(format!("no check of {value} as {validator}")),
        };
        check_eq(&format!("{value} accepted"), &accepted, &expected)?;
    }
    Ok(())
}

fn check_int_or_percent(input: &Value, expect: &Value) -> Result<(), String> {
    let value: IntOrString =
        serde_json::from_value(input["value"].clone()).map_err(|e| e.to_string())?;
    let total = input["total"].as_i64().and_then(|total| i32::try_from(total).ok()).unwrap_or(0);
    let got = value.scaled(total, input["roundUp"] == true);
    if expect["error"] == true {
        return check_eq("error", &got.is_err(), &true);
    }
    check_eq("value", &got.ok().map(i64::from), &expect["int"].as_i64())
}

/// The base object into which a case's fragment is merged.
fn base_object(kind: &str) -> Value {
    match kind {
        "Pod" => json!({
            "metadata": {"name": "123", "namespace": "ns"},
            "spec": {"containers": [{"name": "ctr", "image": "image"}]},
        }),
        _ => json!({"metadata": {"name": "default", "namespace": "default"}}),
    }
}

/// Merges objects recursively. Lists are replaced.
fn merge_into(into: &mut Value, from: &Value) {
    match (into, from) {
        (Value::Object(into), Value::Object(from)) => {
            for (name, value) in from {
                merge_into(into.entry(name.clone()).or_insert(Value::Null), value);
            }
        }
        (into, from) => *into = from.clone(),
    }
}

fn check_object(input: &Value, expect: &Value) -> Result<(), String> {
    let name = text_or(input, "kind", "");
    let kind: Kind = name.parse().map_err(|()| format!("unknown kind {name}"))?;
    let read = |fragment: &Value, is_complete: bool| {
        let mut json = if is_complete { json!({}) } else { base_object(name) };
        merge_into(&mut json, fragment);
        Object::from_json(kind, json)
    };
    let new = match (input.get("overlay"), input.get("object")) {
        (Some(overlay), _) => read(overlay, false),
        (None, Some(object)) => read(object, input.get("update_from").is_none()),
        (None, None) => return Err("no object".to_owned()),
    };
    let new = match new {
        Ok(new) => new,
        Err(error) => return check_decode_error(&error.to_string(), expect),
    };
    let errors = match input.get("update_from") {
        Some(old) => {
            let old = read(old, false).map_err(|e| e.to_string())?;
            validation::validate_update(&new, &old)
        }
        None => validation::validate_create(&new),
    };
    if expect["valid"] == true {
        return check_eq("errors", &errors, &Vec::new());
    }
    let expected = &expect["error"];
    if errors.iter().any(|error| error_matches(error, expected)) {
        return Ok(());
    }
    let errors: Vec<String> = errors.iter().map(ToString::to_string).collect();
    Err(format!("got {errors:?}, expected {expected}"))
}

fn error_matches(error: &FieldError, expected: &Value) -> bool {
    let kind = match error.kind {
        ErrorType::Required => "Required",
        ErrorType::Invalid => "Invalid",
        ErrorType::NotSupported => "NotSupported",
        ErrorType::Duplicate => "Duplicate",
        ErrorType::Forbidden => "Forbidden",
        ErrorType::TooLong => "TooLong",
        ErrorType::TooMany => "TooMany",
        ErrorType::NotFound => "NotFound",
    };
    let field = expected["field"].as_str();
    field.is_none_or(|field| error.path == field)
        && expected["kind"].as_str().is_none_or(|expected| expected == kind)
        && expected["contains"].as_str().is_none_or(|part| error.to_string().contains(part))
}

/// A missing required field or an unknown enum value is rejected during decoding. An empty value counts as
/// missing.
fn check_decode_error(error: &str, expect: &Value) -> Result<(), String> {
    let field = text_or(&expect["error"], "field", "").rsplit('.').next().unwrap_or("");
    if !field.is_empty() && error.contains(&format!("missing field `{field}`")) {
        return Ok(());
    }
    let (expected, kind) = (text_or(&expect["error"], "contains", ""), &expect["error"]["kind"]);
    let unknown = error.split_once("unknown variant `").and_then(|(_, rest)| rest.split_once('`'));
    let fits = |word: &str| {
        let is_missing =
            word.is_empty() && (kind == "Required" || expected.starts_with("Required"));
        let is_unknown = kind == "NotSupported" || expected == "Unsupported value";
        is_missing || is_unknown || expected.contains(&format!("value: {word:?}"))
    };
    if unknown.is_some_and(|(word, _)| fits(word)) {
        return Ok(());
    }
    Err(format!("cannot be read: {error}"))
}

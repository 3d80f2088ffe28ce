//! Validates an Event: its involved object and its reporter.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/events.go.

use serde_json::Value;

use crate::api::Event;

use super::FieldError;
use super::object_meta::{check_dns_subdomain, check_label_key};

/// The API version with stricter Event validation.
pub(super) const STRICT_API_VERSION: &str = "events.k8s.io/v1";

/// Applies the rules shared by both API versions. An Event with an `eventTime` is validated as a new-style
/// Event.
///
/// Source: `legacyValidateEvent`.
pub(crate) fn check_event(event: &Event, errors: &mut Vec<FieldError>) {
    let (rest, namespace) = (&event.metadata.rest, event.metadata.namespace.as_str());
    let (object_ns, is_new_style) =
        (&event.involved_object.namespace, rest.get("eventTime").is_some());
    let valid = if object_ns.is_empty() {
        namespace == "default" || is_new_style && namespace == "kube-system"
    } else {
        is_new_style || object_ns == namespace
    };
    if !valid {
        let detail = "does not match event.namespace";
        errors.push(FieldError::invalid_text("involvedObject.namespace", object_ns, detail));
    }
    if !is_new_style {
        return;
    }
    for field in ["reportingComponent", "reportingInstance", "action"] {
        if rest.get(field).and_then(Value::as_str).is_none_or(str::is_empty) {
            errors.push(FieldError::required(field, ""));
        }
    }
    if event.reason.is_empty() {
        errors.push(FieldError::required("reason", ""));
    }
    let raw = |field: &str| rest.get(field).and_then(Value::as_str).unwrap_or_default();
    if !raw("reportingComponent").is_empty() {
        check_label_key(raw("reportingComponent"), "reportingComponent", errors);
    }
    for (field, text, max) in [
        ("reportingInstance", raw("reportingInstance"), 128),
        ("action", raw("action"), 128),
        ("reason", event.reason.as_str(), 128),
        ("message", event.message.as_str(), 1024),
    ] {
        if text.len() > max {
            let detail = format!("can have at most {max} characters");
            errors.push(FieldError::invalid_text(field, "", &detail));
        }
    }
}

/// The additional rules of [`STRICT_API_VERSION`]: new-style fields are required and legacy ones forbidden.
///
/// Source: `ValidateEventCreate`, `validateV1EventSeries`.
pub(super) fn check_strict_event_fields(event: &Event, errors: &mut Vec<FieldError>) {
    let rest = &event.metadata.rest;
    if !event.metadata.name.is_empty() {
        check_dns_subdomain("metadata.name", &event.metadata.name, errors);
    }
    if let Some(series) = rest.get("series") {
        if series.get("count").and_then(Value::as_i64).unwrap_or(0) < 2 {
            errors.push(FieldError::invalid_text("series.count", "", "should be at least 2"));
        }
        if series.get("lastObservedTime").is_none() {
            errors.push(FieldError::required("series.lastObservedTime", ""));
        }
    }
    if rest.get("eventTime").is_none() {
        errors.push(FieldError::required("eventTime", ""));
    }
    let legacy = [
        ("firstTimestamp", event.first_timestamp.is_some()),
        ("lastTimestamp", event.last_timestamp.is_some()),
        ("count", event.count != 0),
        ("source", !event.source.component.is_empty() || !event.source.host.is_empty()),
    ];
    for (field, _) in legacy.into_iter().filter(|(_, is_set)| *is_set) {
        errors.push(FieldError::invalid_text(field, "", "needs to be unset"));
    }
}

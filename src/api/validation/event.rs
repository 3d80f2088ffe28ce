//! Validates an Event: its involved object and its reporter.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/events.go.

use serde_json::Value;

use crate::api::Event;

use super::FieldError;
use super::object_meta::{check_key, no_subdomain};

/// The version whose Events are held to more rules.
pub(super) const STRICT: &str = "events.k8s.io/v1";

/// The rules for Events of both versions. One with an `eventTime` is of the newer form.
///
/// Source: `legacyValidateEvent`.
pub(crate) fn check(event: &Event, errors: &mut Vec<FieldError>) {
    let (rest, own) = (&event.metadata.rest, event.metadata.namespace.as_str());
    let (about, is_newer) = (&event.involved_object.namespace, rest.get("eventTime").is_some());
    let fits = if about.is_empty() {
        own == "default" || is_newer && own == "kube-system"
    } else {
        is_newer || about == own
    };
    if !fits {
        let why = "does not match event.namespace";
        errors.push(FieldError::invalid_text("involvedObject.namespace", about, why));
    }
    if !is_newer {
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
    let said = |field: &str| rest.get(field).and_then(Value::as_str).unwrap_or_default();
    if !said("reportingComponent").is_empty() {
        check_key(said("reportingComponent"), "reportingComponent", errors);
    }
    for (field, text, most) in [
        ("reportingInstance", said("reportingInstance"), 128),
        ("action", said("action"), 128),
        ("reason", event.reason.as_str(), 128),
        ("message", event.message.as_str(), 1024),
    ] {
        if text.len() > most {
            let why = format!("can have at most {most} characters");
            errors.push(FieldError::invalid_text(field, "", &why));
        }
    }
}

/// What [`STRICT`] demands besides: the newer form, and nothing of the older one.
///
/// Source: `ValidateEventCreate`, `validateV1EventSeries`.
pub(super) fn check_strictly(event: &Event, errors: &mut Vec<FieldError>) {
    let rest = &event.metadata.rest;
    if !event.metadata.name.is_empty() {
        no_subdomain("metadata.name", &event.metadata.name, errors);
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
    let older = [
        ("firstTimestamp", event.first_timestamp.is_some()),
        ("lastTimestamp", event.last_timestamp.is_some()),
        ("count", event.count != 0),
        ("source", !event.source.component.is_empty() || !event.source.host.is_empty()),
    ];
    for (field, _) in older.into_iter().filter(|(_, is_set)| *is_set) {
        errors.push(FieldError::invalid_text(field, "", "needs to be unset"));
    }
}

//! Validates a CRD's `spec.conversion`: the strategy that converts objects between versions.
//!
//! Simplified: a webhook's certificate is not read.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `validateCustomResourceConversion`; kubernetes/apiserver:pkg/util/webhook/validation.go.

use serde_json::Value as Json;

use crate::api::cel::dns1035_label_faults;
use crate::api::validation::FieldError;
use crate::api::validation::webhook_configurations::check_client;

use super::crd_validation::text;

/// Checks the strategy, and the webhook that belongs to it.
pub(super) fn check(conversion: &Json, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("spec.conversion.{field}");
    let strategy = text(conversion, "strategy");
    match strategy {
        "" => errors.push(FieldError::required(at("strategy"), "")),
        "None" | "Webhook" => {}
        other => {
            errors.push(FieldError::not_supported(at("strategy"), other, &["None", "Webhook"]));
        }
    }
    let client = conversion.pointer("/webhook/clientConfig").filter(|own| !own.is_null());
    let versions = conversion.pointer("/webhook/conversionReviewVersions");
    let versions = versions.and_then(Json::as_array).map(Vec::as_slice).unwrap_or_default();
    if strategy != "Webhook" {
        let why = "should not be set when strategy is not set to Webhook";
        for (field, is_there) in [
            ("webhookClientConfig", client.is_some()),
            ("conversionReviewVersions", !versions.is_empty()),
        ] {
            errors.extend(is_there.then(|| FieldError::forbidden(at(field), why)));
        }
        return;
    }
    match client {
        Some(own) => check_client(own, &at("webhookClientConfig"), errors),
        None => {
            let why = "required when strategy is set to Webhook";
            errors.push(FieldError::required(at("webhookClientConfig"), why));
        }
    }
    let path = at("conversionReviewVersions");
    if versions.is_empty() {
        errors.push(FieldError::required(path, ""));
        return;
    }
    for (place, own) in versions.iter().enumerate() {
        let (at, name) = (format!("{path}[{place}]"), own.as_str().unwrap_or_default());
        if versions[..place].contains(own) {
            errors.push(FieldError::invalid_text(at, name, "duplicate version"));
        } else {
            let faults = dns1035_label_faults(name);
            errors.extend(faults.iter().map(|why| FieldError::invalid_text(&*at, name, why)));
        }
    }
    if !versions.iter().any(|own| *own == "v1" || *own == "v1beta1") {
        let why = "must include at least one of v1, v1beta1";
        errors.push(FieldError::invalid_json(path, &versions, why));
    }
}

//! Validates a CRD's `spec.conversion`: the strategy that converts objects between versions.
//!
//! Simplified: the webhook's certificate is not validated.
//! Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
//! `validateCustomResourceConversion`; kubernetes/apiserver:pkg/util/webhook/validation.go.

use serde_json::Value as Json;

use crate::api::cel::dns1035_label_errors;
use crate::api::validation::FieldError;
use crate::api::validation::webhook_configurations::check_client_config;

use super::crd_validation::string_field;

/// Validates the conversion strategy and its webhook.
pub(super) fn validate_conversion(conversion: &Json, errors: &mut Vec<FieldError>) {
    let at = |field: &str| format!("spec.conversion.{field}");
    let strategy = string_field(conversion, "strategy");
    match strategy {
        "" => errors.push(FieldError::required(at("strategy"), "")),
        "None" | "Webhook" => {}
        other => {
            errors.push(FieldError::not_supported(at("strategy"), other, &["None", "Webhook"]));
        }
    }
    let client = conversion.pointer("/webhook/clientConfig").filter(|config| !config.is_null());
    let versions = conversion.pointer("/webhook/conversionReviewVersions");
    let versions = versions.and_then(Json::as_array).map(Vec::as_slice).unwrap_or_default();
    if strategy != "Webhook" {
        let detail = "should not be set when strategy is not set to Webhook";
        for (field, is_set) in [
            ("webhookClientConfig", client.is_some()),
            ("conversionReviewVersions", !versions.is_empty()),
        ] {
            errors.extend(is_set.then(|| FieldError::forbidden(at(field), detail)));
        }
        return;
    }
    match client {
        Some(config) => check_client_config(config, &at("webhookClientConfig"), errors),
        None => {
            let detail = "required when strategy is set to Webhook";
            errors.push(FieldError::required(at("webhookClientConfig"), detail));
        }
    }
    let path = at("conversionReviewVersions");
    if versions.is_empty() {
        errors.push(FieldError::required(path, ""));
        return;
    }
    for (index, version) in versions.iter().enumerate() {
        let (at, name) = (format!("{path}[{index}]"), version.as_str().unwrap_or_default());
        if versions[..index].contains(version) {
            errors.push(FieldError::invalid_text(at, name, "duplicate version"));
        } else {
            let details = dns1035_label_errors(name);
            errors
                .extend(details.iter().map(|detail| FieldError::invalid_text(&*at, name, detail)));
        }
    }
    if !versions.iter().any(|version| *version == "v1" || *version == "v1beta1") {
        let detail = "must include at least one of v1, v1beta1";
        errors.push(FieldError::invalid_json(path, &versions, detail));
    }
}

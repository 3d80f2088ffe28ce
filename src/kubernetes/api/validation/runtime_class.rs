//! Validates RuntimeClasses.

use serde_json::Value;

use crate::api::Unstructured;
use crate::api::name_syntax::is_dns1123_label;

use super::FieldError;
use super::object_meta::check_dns_label;

/// Source: kubernetes/kubernetes:pkg/apis/node/validation/validation.go `ValidateRuntimeClass`.
pub(super) fn check_runtime_class(object: &Unstructured, errors: &mut Vec<FieldError>) {
    let handler = object.at("/handler").and_then(Value::as_str).unwrap_or("");
    if !is_dns1123_label(handler) {
        check_dns_label("handler", handler, errors);
    }
}

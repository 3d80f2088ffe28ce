//! Validates RuntimeClasses.

use serde_json::Value;

use crate::api::Stored;
use crate::api::name_syntax::is_dns1123_label;

use super::FieldError;
use super::object_meta::no_label;

/// Checks how a runtime is called.
///
/// Source: kubernetes/kubernetes:pkg/apis/node/validation/validation.go `ValidateRuntimeClass`.
pub(super) fn check_runtime_class(own: &Stored, errors: &mut Vec<FieldError>) {
    let handler = own.at("/handler").and_then(Value::as_str).unwrap_or("");
    if !is_dns1123_label(handler) {
        no_label("handler", handler, errors);
    }
}

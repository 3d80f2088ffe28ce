//! Builds the 422 response for an unsupported enum value.
//!
//! The real API server decodes any string and rejects it during validation.
//!
//! Simplified: the object's other errors are omitted, and a strategy's type is reported like any other field.
//! Source: kubernetes/kubernetes:pkg/apis/{core,apps,batch}/validation/validation.go.

use prova_api::json_deserializer::UnsupportedValue;
use prova_wire::api::Status;

use crate::served_resources::ServedResource;
use crate::status_responses::{build_status_cause, invalid_status};

/// The fields that may be enums, and whether their supported values are listed alphabetically.
const FIELDS: [(&str, bool); 11] = [
    ("action", true),
    ("completionMode", false),
    ("concurrencyPolicy", false),
    ("effect", false),
    ("operator", false),
    ("podManagementPolicy", false),
    ("podReplacementPolicy", false),
    ("restartPolicy", false),
    ("type", true),
    ("whenDeleted", false),
    ("whenScaled", false),
];

/// Returns the 422 status for a value, if its field is one of [`FIELDS`] in the object's `spec`.
pub(super) fn unsupported_value_status(
    resource: &ServedResource,
    name: &str,
    unsupported: &UnsupportedValue,
) -> Option<Status> {
    let UnsupportedValue { path, value, .. } = unsupported;
    let field = path.strip_prefix("spec.")?.rsplit('.').next()?;
    let (_, is_sorted) = FIELDS.iter().find(|(name, _)| *name == field)?;
    let mut supported = unsupported.supported.to_vec();
    if *is_sorted {
        supported.sort_unstable();
    }
    let (reason, message) = if path == "spec.podManagementPolicy" {
        let message = format!("Invalid value: {value:?}: must be '{}'", supported.join("' or '"));
        ("FieldValueInvalid", message)
    } else {
        let supported = supported.join("\", \"");
        let message = format!("Unsupported value: {value:?}: supported values: \"{supported}\"");
        ("FieldValueNotSupported", message)
    };
    let dot = if resource.group.is_empty() { "" } else { "." };
    let kind = format!("{}{dot}{}", resource.kind_name, resource.group);
    Some(invalid_status(&kind, name, &[build_status_cause(reason, path, &message)]))
}

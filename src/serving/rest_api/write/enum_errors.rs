//! Builds the 422 response for an unsupported enum value.
//!
//! The real API server decodes any string and rejects it during validation.
//!
//! Simplified: the object's other errors are omitted, and a strategy's type is reported like any other field.
//! Source: kubernetes/kubernetes:pkg/apis/{core,apps,batch}/validation/validation.go.

use prova_wire::api::Status;
use serde_json::Value;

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

/// Converts a decoder error to a 422 status if it concerns an enum in `spec`.
pub(super) fn unsupported_value_status(
    resource: &ServedResource,
    name: &str,
    spec: &Value,
    error: &str,
) -> Option<Status> {
    let (value, expected) = error.strip_prefix("unknown variant `")?.rsplit_once("`, expected ")?;
    let mut supported: Vec<&str> = expected.split('`').skip(1).step_by(2).collect();
    let (path, is_sorted) = find_enum_field(spec, value)?;
    if is_sorted {
        supported.sort_unstable();
    }
    let (reason, message) = if path == ".podManagementPolicy" {
        let message = format!("Invalid value: {value:?}: must be '{}'", supported.join("' or '"));
        ("FieldValueInvalid", message)
    } else {
        let supported = supported.join("\", \"");
        let message = format!("Unsupported value: {value:?}: supported values: \"{supported}\"");
        ("FieldValueNotSupported", message)
    };
    let dot = if resource.group.is_empty() { "" } else { "." };
    let kind = format!("{}{dot}{}", resource.kind_name, resource.group);
    Some(invalid_status(
        &kind,
        name,
        &[build_status_cause(reason, &format!("spec{path}"), &message)],
    ))
}

/// The path of the first field in [`FIELDS`] with this value, in decoding order.
///
/// Invariant: the depth of a request's JSON is limited when it is parsed or patched.
fn find_enum_field(json: &Value, value: &str) -> Option<(String, bool)> {
    if let Some(items) = json.as_array() {
        return items.iter().enumerate().find_map(|(index, item)| {
            find_enum_field(item, value)
                .map(|(path, is_sorted)| (format!("[{index}]{path}"), is_sorted))
        });
    }
    json.as_object()?.iter().find_map(|(name, inner)| {
        let field = FIELDS.iter().find(|(field, _)| *field == name.as_str() && *inner == *value);
        let found = field.map(|(_, is_sorted)| (String::new(), *is_sorted));
        let (path, is_sorted) = found.or_else(|| find_enum_field(inner, value))?;
        Some((format!(".{name}{path}"), is_sorted))
    })
}

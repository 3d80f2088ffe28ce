//! `FieldError`: a validation error for a single field.
//!
//! Source: kubernetes/apimachinery:pkg/util/validation/field/errors.go.

use std::fmt;

use serde::Serialize;

/// The type of a validation error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ErrorType {
    /// A required field is missing.
    Required,
    /// The value is invalid.
    Invalid,
    /// The value is not one of the supported values.
    NotSupported,
    /// The value must be unique but is repeated.
    Duplicate,
    /// The value refers to something that does not exist.
    NotFound,
    /// The field may not be set or changed.
    Forbidden,
    /// The value is too long.
    TooLong,
    /// The list has too many items.
    TooMany,
}

/// A validation error for one field. `Display` prints Kubernetes' message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldError {
    /// The field path, such as `spec.containers[0].name`.
    pub path: String,
    /// The type of error.
    pub kind: ErrorType,
    /// The formatted value, with strings quoted. Empty if the message omits it.
    pub value: String,
    /// A human-readable explanation.
    pub detail: String,
}

impl FieldError {
    fn new(path: impl Into<String>, kind: ErrorType, value: String, detail: String) -> Self {
        FieldError { path: path.into(), kind, value, detail }
    }

    /// Creates an error for a missing field. `detail` may be empty.
    pub fn required(path: impl Into<String>, detail: &str) -> Self {
        FieldError::new(path, ErrorType::Required, String::new(), detail.to_owned())
    }

    /// Creates an error for an invalid value, which is printed verbatim unless it is empty.
    pub fn invalid(path: impl Into<String>, value: impl Into<String>, detail: &str) -> Self {
        FieldError::new(path, ErrorType::Invalid, value.into(), detail.to_owned())
    }

    /// Creates an error for an invalid value, printed as JSON.
    pub fn invalid_json(path: impl Into<String>, value: &impl Serialize, detail: &str) -> Self {
        FieldError::invalid(path, serde_json::to_string(value).unwrap_or_default(), detail)
    }

    /// Creates an error for an invalid string, printed in quotes.
    pub fn invalid_text(path: impl Into<String>, value: &str, detail: &str) -> Self {
        FieldError::invalid(path, format!("{value:?}"), detail)
    }

    /// Creates an error for a value that is not in `supported`.
    pub fn not_supported(path: impl Into<String>, value: &str, supported: &[&str]) -> Self {
        let listed: Vec<String> = supported.iter().map(|option| format!("{option:?}")).collect();
        let detail = format!("supported values: {}", listed.join(", "));
        FieldError::new(path, ErrorType::NotSupported, format!("{value:?}"), detail)
    }

    /// Creates an error for a duplicate value.
    pub fn duplicate(path: impl Into<String>, value: &str) -> Self {
        FieldError::new(path, ErrorType::Duplicate, format!("{value:?}"), String::new())
    }

    /// Creates an error for a reference to something that does not exist.
    pub fn not_found(path: impl Into<String>, value: &str) -> Self {
        FieldError::new(path, ErrorType::NotFound, format!("{value:?}"), String::new())
    }

    /// Creates an error for a string longer than `max` bytes.
    pub fn too_long(path: impl Into<String>, max: usize) -> Self {
        let detail = format!("may not be more than {max} bytes");
        FieldError::new(path, ErrorType::TooLong, String::new(), detail)
    }

    /// Creates an error for a list of `count` items where at most `max` are allowed.
    pub fn too_many(path: impl Into<String>, count: usize, max: usize) -> Self {
        let detail = format!("must have at most {max} items");
        FieldError::new(path, ErrorType::TooMany, count.to_string(), detail)
    }

    /// Creates an error for a field that may not be set or changed.
    pub fn forbidden(path: impl Into<String>, detail: &str) -> Self {
        FieldError::new(path, ErrorType::Forbidden, String::new(), detail.to_owned())
    }
}

impl fmt::Display for FieldError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let FieldError { path, kind, value, detail } = self;
        match kind {
            ErrorType::Required => write!(f, "{path}: Required value")?,
            ErrorType::Invalid if value.is_empty() => write!(f, "{path}: Invalid value")?,
            ErrorType::Invalid => write!(f, "{path}: Invalid value: {value}")?,
            ErrorType::NotSupported => write!(f, "{path}: Unsupported value: {value}")?,
            ErrorType::Duplicate => write!(f, "{path}: Duplicate value: {value}")?,
            ErrorType::NotFound => write!(f, "{path}: Not found: {value}")?,
            ErrorType::Forbidden => write!(f, "{path}: Forbidden")?,
            ErrorType::TooLong => write!(f, "{path}: Too long")?,
            ErrorType::TooMany => write!(f, "{path}: Too many: {value}")?,
        }
        if detail.is_empty() { Ok(()) } else { write!(f, ": {detail}") }
    }
}

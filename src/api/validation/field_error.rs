//! `FieldError`: one validation error at one field.
//!
//! Source: kubernetes/apimachinery:pkg/util/validation/field/errors.go.

use std::fmt;

use serde::Serialize;

/// What is wrong with a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ErrorType {
    /// It is missing.
    Required,
    /// It is there, but not so.
    Invalid,
    /// It is none of the values that there are.
    NotSupported,
    /// It is there twice.
    Duplicate,
    /// It names something that is not there.
    NotFound,
    /// It may not be there, or may not change.
    Forbidden,
    /// It is longer than allowed.
    TooLong,
    /// It has more items than allowed.
    TooMany,
}

/// One error at one field. `Display` gives Kubernetes' text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldError {
    /// Where: `spec.containers[0].name`.
    pub path: String,
    /// What sort of error.
    pub kind: ErrorType,
    /// The value, as the message shows it (texts in quotes); empty where none is shown.
    pub value: String,
    /// A sentence.
    pub detail: String,
}

impl FieldError {
    fn new(path: impl Into<String>, kind: ErrorType, value: String, detail: String) -> Self {
        FieldError { path: path.into(), kind, value, detail }
    }

    /// A missing field; `detail` may be empty.
    #[must_use]
    pub fn required(path: impl Into<String>, detail: &str) -> Self {
        FieldError::new(path, ErrorType::Required, String::new(), detail.to_owned())
    }

    /// A wrong value, shown as it is; an empty one is not shown.
    #[must_use]
    pub fn invalid(path: impl Into<String>, value: impl Into<String>, detail: &str) -> Self {
        FieldError::new(path, ErrorType::Invalid, value.into(), detail.to_owned())
    }

    /// A wrong list or object, shown as JSON.
    #[must_use]
    pub fn invalid_json(path: impl Into<String>, value: &impl Serialize, detail: &str) -> Self {
        FieldError::invalid(path, serde_json::to_string(value).unwrap_or_default(), detail)
    }

    /// A wrong text, shown in quotes.
    #[must_use]
    pub fn invalid_text(path: impl Into<String>, value: &str, detail: &str) -> Self {
        FieldError::invalid(path, format!("{value:?}"), detail)
    }

    /// A text that is none of those that there are.
    #[must_use]
    pub fn not_supported(path: impl Into<String>, value: &str, supported: &[&str]) -> Self {
        let listed: Vec<String> = supported.iter().map(|known| format!("{known:?}")).collect();
        let detail = format!("supported values: {}", listed.join(", "));
        FieldError::new(path, ErrorType::NotSupported, format!("{value:?}"), detail)
    }

    /// A text that stands there already.
    #[must_use]
    pub fn duplicate(path: impl Into<String>, value: &str) -> Self {
        FieldError::new(path, ErrorType::Duplicate, format!("{value:?}"), String::new())
    }

    /// The name of something that is not there.
    #[must_use]
    pub fn not_found(path: impl Into<String>, value: &str) -> Self {
        FieldError::new(path, ErrorType::NotFound, format!("{value:?}"), String::new())
    }

    /// A text of more than `most` bytes.
    #[must_use]
    pub fn too_long(path: impl Into<String>, most: usize) -> Self {
        let detail = format!("may not be more than {most} bytes");
        FieldError::new(path, ErrorType::TooLong, String::new(), detail)
    }

    /// A list of `count` items where `most` are allowed.
    #[must_use]
    pub fn too_many(path: impl Into<String>, count: usize, most: usize) -> Self {
        let detail = format!("must have at most {most} items");
        FieldError::new(path, ErrorType::TooMany, count.to_string(), detail)
    }

    /// A field that may not be there, or may not change.
    #[must_use]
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

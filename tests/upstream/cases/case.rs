//! The conformance case type, and helpers for reading cases and reporting mismatches.

use std::fmt::Debug;

use serde_json::Value;

pub(crate) struct ConformanceCase {
    raw: Value,
}

impl ConformanceCase {
    /// Reads a file of cases: `{cases: […]}`, or a bare array.
    pub(crate) fn read_all(text: &str) -> Result<Vec<ConformanceCase>, String> {
        let mut file: Value = serde_json::from_str(text).map_err(|e| e.to_string())?;
        let cases = match file.get_mut("cases") {
            Some(cases) => cases.take(),
            None => file,
        };
        let Value::Array(cases) = cases else {
            return Err("neither an array of cases nor an object with one".to_owned());
        };
        Ok(cases.into_iter().map(|raw| ConformanceCase { raw }).collect())
    }

    /// The `id` field, falling back to `name`.
    pub(crate) fn id(&self) -> &str {
        text_or(&self.raw, "id", text_or(&self.raw, "name", "unnamed"))
    }

    /// Returns the case's `kind`, which is empty if the file has only one kind of case.
    pub(crate) fn kind(&self) -> &str {
        text_or(&self.raw, "kind", "")
    }

    pub(crate) fn input(&self) -> &Value {
        self.raw.get("input").unwrap_or(&Value::Null)
    }

    pub(crate) fn expect(&self) -> &Value {
        self.raw.get("expect").unwrap_or(&Value::Null)
    }

    /// The full JSON, for cases with a custom format.
    pub(crate) fn raw(&self) -> &Value {
        &self.raw
    }

    /// The error for a kind that the runner does not support.
    pub(crate) fn unknown_kind(&self) -> Result<(), String> {
        Err(format!("unknown kind of case: {:?}", self.kind()))
    }
}

pub(crate) fn text_or<'a>(value: &'a Value, field: &str, default: &'a str) -> &'a str {
    value.get(field).and_then(Value::as_str).unwrap_or(default)
}

/// The first of `fields` that is present. Some fields have several spellings.
pub(crate) fn first_field<'a>(value: &'a Value, fields: &[&str]) -> &'a Value {
    fields.iter().find_map(|field| value.get(field)).unwrap_or(&Value::Null)
}

/// Returns an error that names `label` if the values differ.
pub(crate) fn check_eq<T: PartialEq + Debug>(label: &str, got: &T, want: &T) -> Result<(), String> {
    if got == want { Ok(()) } else { Err(format!("{label}: got {got:?}, expected {want:?}")) }
}

//! Reads and modifies JSON objects by dotted paths, without panicking on unexpected types.

use serde_json::{Map, Value};

pub use crate::go_formatting::{format_value as go_format, to_json as go_json};

/// Accesses JSON fields by dotted path. A missing field, or a field of the wrong type, reads as Go's zero
/// value.
pub trait JsonFieldAccess {
    /// The value at a path; the empty path is the value itself.
    fn value_at(&self, path: &str) -> &Value;
    /// The value at a path, created as null when it is missing.
    fn value_at_mut(&mut self, path: &str) -> &mut Value;

    /// Whether there is a value other than null.
    fn has_value_at(&self, path: &str) -> bool {
        !self.value_at(path).is_null()
    }

    fn str_at(&self, path: &str) -> &str {
        self.value_at(path).as_str().unwrap_or_default()
    }

    fn i64_at(&self, path: &str) -> i64 {
        self.value_at(path).as_i64().unwrap_or_default()
    }

    fn is_true(&self, path: &str) -> bool {
        self.value_at(path) == true
    }

    fn array_at(&self, path: &str) -> &[Value] {
        self.value_at(path).as_array().map_or(&[], Vec::as_slice)
    }

    fn strings_at(&self, path: &str) -> Vec<&str> {
        self.array_at(path).iter().filter_map(Value::as_str).collect()
    }

    /// The entries of a map of strings, sorted by key.
    fn string_entries_at(&self, path: &str) -> Vec<(&str, &str)> {
        let entries = self.value_at(path).as_object().into_iter().flatten();
        entries.map(|(key, value)| (key.as_str(), value.str_at(""))).collect()
    }

    /// Formats the scalar at `path` as text, such as a port given by number or by name. Returns an empty
    /// string if the field is missing.
    fn display_at(&self, path: &str) -> String {
        if self.has_value_at(path) { go_format(self.value_at(path)) } else { String::new() }
    }

    fn name(&self) -> &str {
        self.str_at("metadata.name")
    }

    fn namespace(&self) -> &str {
        self.str_at("metadata.namespace")
    }

    fn annotation(&self, key: &str) -> Option<&str> {
        self.value_at("metadata.annotations")[key].as_str()
    }

    /// Sets a field, creating missing parent maps.
    fn set_value_at(&mut self, path: &str, value: impl Into<Value>) {
        *self.value_at_mut(path) = value.into();
    }

    /// Sets a field unless the value is empty, as Go's `omitempty` does.
    fn set_unless_empty(&mut self, path: &str, value: impl Into<Value>) {
        let value = value.into();
        if !is_empty(&value) {
            self.set_value_at(path, value);
        }
    }

    /// Sets an entry of a map whose keys may contain dots.
    fn insert(&mut self, path: &str, key: &str, value: impl Into<Value>) {
        *get_or_create_child(self.value_at_mut(path), key) = value.into();
    }

    /// Removes an entry from the map at `path`.
    fn remove(&mut self, path: &str, key: &str) -> Option<Value> {
        self.value_at(path).get(key)?;
        self.value_at_mut(path).as_object_mut()?.remove(key)
    }

    fn array_at_mut(&mut self, path: &str) -> &mut [Value] {
        if !self.value_at(path).is_array() {
            return &mut [];
        }
        self.value_at_mut(path).as_array_mut().map_or(&mut [], Vec::as_mut_slice)
    }
}

impl JsonFieldAccess for Value {
    fn value_at(&self, path: &str) -> &Value {
        path.split_terminator('.').fold(self, |value, key| &value[key])
    }

    fn value_at_mut(&mut self, path: &str) -> &mut Value {
        path.split_terminator('.').fold(self, get_or_create_child)
    }
}

fn get_or_create_child<'a>(value: &'a mut Value, key: &str) -> &'a mut Value {
    if !value.is_object() {
        *value = Value::Object(Map::new());
    }
    &mut value[key]
}

/// Whether Go's `omitempty` leaves the value out.
pub fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(is_true) => !is_true,
        Value::Number(number) => number.as_i64() == Some(0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
    }
}

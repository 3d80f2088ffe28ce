//! Preserves the JSON fields that Prova does not simulate.
//!
//! The API types model only part of each Kubernetes object. Other fields are stored here when an object is
//! parsed, and restored when it is serialized. Pods share those of their template.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use super::json_deserializer::{JsonSegment, deserialize_reporting_unknown};

/// The JSON fields that an object's Rust type does not model. The data is usually shared between objects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RawFields(Option<Arc<Map<String, Value>>>);

impl Hash for RawFields {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.as_deref().map(|fields| fields.iter().for_each(|pair| pair.hash(state))).hash(state);
    }
}

impl From<Map<String, Value>> for RawFields {
    fn from(fields: Map<String, Value>) -> Self {
        RawFields((!fields.is_empty()).then(|| Arc::new(fields)))
    }
}

impl RawFields {
    /// Whether there are no fields.
    pub const fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Returns the top-level field `name`.
    #[inline]
    pub fn get(&self, name: &str) -> Option<&Value> {
        self.0.as_ref()?.get(name)
    }

    /// The value at a JSON pointer: `/spec/replicas`.
    pub fn at(&self, pointer: &str) -> Option<&Value> {
        let fields = self.0.as_ref()?;
        let path = pointer.strip_prefix('/')?;
        let (first, mut rest) = split_segment(path);
        let mut found = fields.get(first)?;
        // `Value::pointer` allocates two strings per segment, so walk the objects directly, and use it only
        // for escaped names and lists.
        while let (Value::Object(fields), Some(path)) = (found, rest.get(1..)) {
            let (name, after) = split_segment(path);
            if name.as_bytes().contains(&b'~') {
                break;
            }
            (found, rest) = (fields.get(name)?, after);
        }
        found.pointer(rest)
    }

    /// Iterates over the top-level fields.
    pub fn fields(&self) -> impl Iterator<Item = (&String, &Value)> {
        self.0.iter().flat_map(|fields| fields.iter())
    }

    /// Sets the field `name`, or removes it if `value` is `None`.
    pub fn set(&mut self, name: &str, value: Option<Value>) {
        if self.get(name) == value.as_ref() {
            return;
        }
        let mut fields = self.0.as_deref().cloned().unwrap_or_default();
        match value {
            Some(value) => fields.insert(name.to_owned(), value),
            None => fields.remove(name),
        };
        *self = RawFields::from(fields);
    }

    /// Merges the fields into the JSON of the typed object.
    pub fn put_back(&self, target: &mut Value) {
        if let Some(fields) = &self.0 {
            merge_unknown(target, &Value::Object(fields.as_ref().clone()));
        }
    }
}

/// Splits a path before its first slash.
fn split_segment(path: &str) -> (&str, &str) {
    path.split_at(path.bytes().position(|byte| byte == b'/').unwrap_or(path.len()))
}

/// Deserializes a value and returns the fields that its type does not model. `on_unknown` receives each path,
/// such as `spec.containers.0.tty`.
///
/// Errors: the JSON does not match the type.
pub(super) fn read_with_unknown_fields<T: DeserializeOwned>(
    json: &Value,
    on_unknown: &mut dyn FnMut(&str),
) -> Result<(T, Map<String, Value>), serde_json::Error> {
    let mut unknown = Value::Object(Map::new());
    let mut text = String::new();
    let value = deserialize_reporting_unknown(json, &mut |path| {
        copy_path(&mut unknown, json, &path.0);
        text.clear();
        path.write_to(&mut text);
        on_unknown(&text);
    })?;
    let Value::Object(unknown) = unknown else { return Ok((value, Map::new())) };
    Ok((value, unknown))
}

/// Copies the value at `steps` to the same path in `target`. Lists are padded with nulls to keep their
/// length. Null values are skipped.
fn copy_path(target: &mut Value, from: &Value, steps: &[JsonSegment<'_>]) {
    let Some((step, rest)) = steps.split_first() else {
        target.clone_from(from);
        return;
    };
    match step {
        JsonSegment::Key(key) => {
            let Some(from) = from.get(*key).filter(|value| !value.is_null()) else { return };
            if target.is_null() {
                *target = Value::Object(Map::new());
            }
            if let Some(fields) = target.as_object_mut() {
                copy_path(fields.entry(*key).or_insert(Value::Null), from, rest);
            }
        }
        JsonSegment::Item(index) => {
            let Some(items) = from.as_array() else { return };
            if target.is_null() {
                *target = Value::Array(vec![Value::Null; items.len()]);
            }
            if let (Some(target), Some(from)) = (target.get_mut(index), items.get(*index)) {
                copy_path(target, from, rest);
            }
        }
    }
}

/// The inverse of [`read_with_unknown_fields`]. On conflict, the typed value wins.
fn merge_unknown(target: &mut Value, unknown: &Value) {
    match (target, unknown) {
        (Value::Object(target), Value::Object(unknown)) => {
            for (name, value) in unknown {
                match target.get_mut(name) {
                    Some(existing) => merge_unknown(existing, value),
                    None => {
                        target.insert(name.clone(), value.clone());
                    }
                }
            }
        }
        (Value::Array(target), Value::Array(unknown)) if target.len() == unknown.len() => {
            target
                .iter_mut()
                .zip(unknown)
                .for_each(|(target, unknown)| merge_unknown(target, unknown));
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[derive(serde::Serialize, serde::Deserialize)]
    #[serde(rename = "Known")]
    struct SampleObject {
        a: i32,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        c: Vec<Inner>,
    }

    #[derive(serde::Serialize, serde::Deserialize)]
    struct Inner {
        d: i32,
    }

    #[test]
    fn unknown_fields_round_trip() {
        let input = json!({"a": 1, "c": [{"d": 1, "e": {}}, {"d": 3}], "f": null, "g": [1]});
        let mut paths = Vec::new();
        let (typed, fields): (SampleObject, _) =
            read_with_unknown_fields(&input, &mut |path| paths.push(path.to_owned()))
                .expect("a value");
        assert_eq!(paths, ["c.0.e", "f", "g"]);
        assert_eq!(Value::Object(fields.clone()), json!({"c": [{"e": {}}, null], "g": [1]}));
        let mut merged = serde_json::to_value(typed).expect("JSON");
        RawFields::from(fields).put_back(&mut merged);
        assert_eq!(merged, json!({"a": 1, "c": [{"d": 1, "e": {}}, {"d": 3}], "g": [1]}));
    }

    #[test]
    fn pointers_resolve_as_in_serde_json() {
        let json = json!({"a": {"b": {"c": 1}, "x/y": {"~": 2}, "": {"ş": 3}, "l": [{"d": 4}]}});
        let fields = RawFields::from(json.as_object().cloned().expect("an object"));
        let pointers =
            "a / /a /a/ /a//ş /a/b/c /a/b/c/d /a/z /a/x~1y/~0 /a/x/y /a/l/0/d /a/l/00 /a/l/1";
        for pointer in pointers.split(' ') {
            assert_eq!(fields.at(pointer), json.pointer(pointer), "{pointer}");
        }
    }

    #[test]
    fn sets_gets_and_removes_a_field() {
        let mut rest = RawFields::default();
        rest.set("spec", Some(json!({"replicas": 3})));
        assert_eq!(rest.at("/spec/replicas"), Some(&json!(3)));
        assert_eq!(rest.at("/spec"), Some(&json!({"replicas": 3})));
        rest.set("spec", None);
        assert!(rest.is_empty());
    }
}

//! Fields that Prova does not simulate, preserved beside the typed fields.
//!
//! The types of this room are a compact view of Kubernetes' objects. What has no place in the view
//! is left over when an object is read, rests here, and comes back when it is written. Pods share
//! what is left over of their template.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use super::json_deserializer::{Step, read_noting};

/// The fields of an object that have no place in its type, as JSON; usually shared.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rest(Option<Arc<Map<String, Value>>>);

impl Hash for Rest {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.as_deref().map(|fields| fields.iter().for_each(|pair| pair.hash(state))).hash(state);
    }
}

impl From<Map<String, Value>> for Rest {
    fn from(fields: Map<String, Value>) -> Self {
        Rest((!fields.is_empty()).then(|| Arc::new(fields)))
    }
}

impl Rest {
    /// Whether nothing was left over.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// The field at the top called `name`.
    #[inline]
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&Value> {
        self.0.as_ref()?.get(name)
    }

    /// The value at a JSON pointer: `/spec/replicas`.
    #[must_use]
    pub fn at(&self, pointer: &str) -> Option<&Value> {
        let fields = self.0.as_ref()?;
        let path = pointer.strip_prefix('/')?;
        let (first, rest) = path.split_at(path.find('/').unwrap_or(path.len()));
        let found = fields.get(first)?;
        // Following a pointer makes a text of each of its parts.
        if rest.is_empty() { Some(found) } else { found.pointer(rest) }
    }

    /// The fields at the top.
    pub fn fields(&self) -> impl Iterator<Item = (&String, &Value)> {
        self.0.iter().flat_map(|fields| fields.iter())
    }

    /// Puts `value` in the place of the field `name`, or takes the field away.
    pub fn set(&mut self, name: &str, value: Option<Value>) {
        if self.get(name) == value.as_ref() {
            return;
        }
        let mut fields = self.0.as_deref().cloned().unwrap_or_default();
        match value {
            Some(value) => fields.insert(name.to_owned(), value),
            None => fields.remove(name),
        };
        *self = Rest::from(fields);
    }

    /// Gives the fields back to the JSON of the view.
    pub fn put_back(&self, into: &mut Value) {
        if let Some(fields) = &self.0 {
            put_back(into, &Value::Object(fields.as_ref().clone()));
        }
    }
}

/// Reads a value, and what of the JSON has no place in its type. `note` hears the path of each such
/// field: `spec.containers.0.tty`.
///
/// Errors: the JSON does not have the shape of the type.
pub(super) fn read<T: DeserializeOwned>(
    json: &Value,
    note: &mut dyn FnMut(&str),
) -> Result<(T, Map<String, Value>), serde_json::Error> {
    let mut left = Value::Object(Map::new());
    let value = read_noting(json, &mut |path| {
        keep(&mut left, json, &path.0);
        note(&path.to_string());
    })?;
    let Value::Object(left) = left else { return Ok((value, Map::new())) };
    Ok((value, left))
}

/// Copies what stands at the end of `steps` from one JSON into the same place of another. Lists keep
/// their length, with nulls where nothing is left over; a null itself is nothing.
fn keep(into: &mut Value, from: &Value, steps: &[Step<'_>]) {
    let Some((step, rest)) = steps.split_first() else {
        into.clone_from(from);
        return;
    };
    match step {
        Step::Key(key) => {
            let Some(from) = from.get(*key).filter(|value| !value.is_null()) else { return };
            if into.is_null() {
                *into = Value::Object(Map::new());
            }
            if let Some(fields) = into.as_object_mut() {
                keep(fields.entry(*key).or_insert(Value::Null), from, rest);
            }
        }
        Step::Item(index) => {
            let Some(items) = from.as_array() else { return };
            if into.is_null() {
                *into = Value::Array(vec![Value::Null; items.len()]);
            }
            if let (Some(into), Some(from)) = (into.get_mut(index), items.get(*index)) {
                keep(into, from, rest);
            }
        }
    }
}

/// The inverse of [`read`]; where both have a value, that of the type counts.
fn put_back(into: &mut Value, left: &Value) {
    match (into, left) {
        (Value::Object(into), Value::Object(left)) => {
            for (name, value) in left {
                match into.get_mut(name) {
                    Some(known) => put_back(known, value),
                    None => {
                        into.insert(name.clone(), value.clone());
                    }
                }
            }
        }
        (Value::Array(into), Value::Array(left)) if into.len() == left.len() => {
            into.iter_mut().zip(left).for_each(|(into, left)| put_back(into, left));
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[derive(serde::Serialize, serde::Deserialize)]
    struct Known {
        a: i32,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        c: Vec<Inner>,
    }

    #[derive(serde::Serialize, serde::Deserialize)]
    struct Inner {
        d: i32,
    }

    #[test]
    fn what_is_left_over_comes_back() {
        let written = json!({"a": 1, "c": [{"d": 1, "e": {}}, {"d": 3}], "f": null, "g": [1]});
        let mut heard = Vec::new();
        let (known, fields): (Known, _) =
            read(&written, &mut |path| heard.push(path.to_owned())).expect("a value");
        assert_eq!(heard, ["c.0.e", "f", "g"]);
        assert_eq!(Value::Object(fields.clone()), json!({"c": [{"e": {}}, null], "g": [1]}));
        let mut whole = serde_json::to_value(known).expect("JSON");
        Rest::from(fields).put_back(&mut whole);
        assert_eq!(whole, json!({"a": 1, "c": [{"d": 1, "e": {}}, {"d": 3}], "g": [1]}));
    }

    #[test]
    fn a_field_is_set_and_found() {
        let mut rest = Rest::default();
        rest.set("spec", Some(json!({"replicas": 3})));
        assert_eq!(rest.at("/spec/replicas"), Some(&json!(3)));
        assert_eq!(rest.at("/spec"), Some(&json!({"replicas": 3})));
        rest.set("spec", None);
        assert!(rest.is_empty());
    }
}

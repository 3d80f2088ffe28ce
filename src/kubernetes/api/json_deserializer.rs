//! Deserializes typed values from JSON and reports unknown fields.
//!
//! Serde generates separate code for each type, deserializer and input format. With `serde_json` and
//! `serde_ignored`, that accounted for nearly half of this package's code and clean build time. This module
//! uses a single deserializer and reads structs only from JSON objects.

#![expect(missing_docs, reason = "`prova` does not export these items")]

use serde::de::value::StrDeserializer;
use serde::de::{DeserializeSeed, Error as _, MapAccess, SeqAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::{Error, Value};

use super::kind::{Kind, each_kind};

#[derive(Clone, Copy, Debug)]
pub(super) enum JsonSegment<'j> {
    Key(&'j str),
    Item(usize),
}

/// The path from the root to a value.
#[derive(Clone, Debug, Default)]
pub(super) struct JsonLocation<'j>(pub(super) Vec<JsonSegment<'j>>);

impl JsonLocation<'_> {
    /// Appends the path with dots, as in `spec.containers.0.tty`.
    pub(super) fn write_to(&self, text: &mut String) {
        for (position, step) in self.0.iter().enumerate() {
            if position > 0 {
                text.push('.');
            }
            match step {
                JsonSegment::Key(key) => text.push_str(key),
                JsonSegment::Item(index) => text.push_str(&index.to_string()),
            }
        }
    }
}

/// A string that is not a value of the enum that its field holds.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnsupportedValue {
    /// The field path, such as `spec.tolerations[0].operator`.
    pub path: String,
    pub value: String,
    /// The values of the enum, in the order of their declaration.
    pub supported: &'static [&'static str],
}

/// Returns the enum value that prevents `json` from being deserialized as `kind`, if that is the first error.
pub fn find_unsupported_value(kind: Kind, json: &Value) -> Option<UnsupportedValue> {
    let mut ignore = |_: &JsonLocation<'_>| {};
    let mut tracker = PathTracker::new(&mut ignore);
    let deserializer = TrackingDeserializer { json, tracker: &mut tracker };
    macro_rules! deserialize_kind {
        (typed { $($typed:ident,)* } stored { $($stored:ident $facts:tt,)* }) => {
            match kind {
                $(Kind::$typed => crate::api::$typed::deserialize(deserializer).err()?,)*
                $(Kind::$stored)|* | Kind::Custom(_) => return None,
            }
        };
    }
    each_kind!(deserialize_kind);
    tracker.unsupported
}

/// Deserializes a value from JSON, ignoring unknown fields.
///
/// Errors: the JSON does not match the type.
pub fn read<'j, T: Deserialize<'j>>(json: &'j Value) -> Result<T, Error> {
    deserialize_reporting_unknown(json, &mut |_| {})
}

/// Like `read`, but calls `unknown` with the path of each unknown field.
pub(super) fn deserialize_reporting_unknown<'j, T: Deserialize<'j>>(
    json: &'j Value,
    unknown: &mut dyn FnMut(&JsonLocation<'j>),
) -> Result<T, Error> {
    T::deserialize(TrackingDeserializer { json, tracker: &mut PathTracker::new(unknown) })
}

/// Recursively removes `null` fields. `null` list items are kept.
pub fn remove_nulls(json: &mut Value) {
    if let Value::Object(fields) = json {
        fields.retain(|_, value| !value.is_null());
        fields.values_mut().for_each(remove_nulls);
    }
    if let Value::Array(items) = json {
        items.iter_mut().for_each(remove_nulls);
    }
}

/// The current path, the callback for unknown fields, and the enum value that was rejected.
struct PathTracker<'j, 'u> {
    path: JsonLocation<'j>,
    unknown: &'u mut dyn FnMut(&JsonLocation<'j>),
    unsupported: Option<UnsupportedValue>,
}

struct TrackingDeserializer<'j, 'w, 'u> {
    json: &'j Value,
    tracker: &'w mut PathTracker<'j, 'u>,
}

impl<'j, 'u> PathTracker<'j, 'u> {
    fn new(unknown: &'u mut dyn FnMut(&JsonLocation<'j>)) -> Self {
        PathTracker { path: JsonLocation::default(), unknown, unsupported: None }
    }

    /// Records that the enum at the current path rejected `json`, unless that is not a string.
    #[cold]
    fn record_unsupported(&mut self, json: &Value, supported: &'static [&'static str]) {
        let Some(value) = json.as_str().filter(|value| !supported.contains(value)) else { return };
        let mut path = String::new();
        for step in &self.path.0 {
            match step {
                JsonSegment::Key(key) if path.is_empty() => path.push_str(key),
                JsonSegment::Key(key) => path.push_str(&format!(".{key}")),
                JsonSegment::Item(index) => path.push_str(&format!("[{index}]")),
            }
        }
        self.unsupported = Some(UnsupportedValue { path, value: value.to_owned(), supported });
    }

    /// Truncates the path to `depth`, appends `step` and returns a deserializer for that value.
    #[inline(never)]
    fn enter_child(
        &mut self,
        depth: usize,
        step: JsonSegment<'j>,
        json: &'j Value,
    ) -> TrackingDeserializer<'j, '_, 'u> {
        self.path.0.truncate(depth);
        self.path.0.push(step);
        TrackingDeserializer { json, tracker: self }
    }
}

#[cold]
fn invalid_type_error(json: &Value, expected: &dyn serde::de::Expected) -> Error {
    let found = match json {
        Value::Null => Unexpected::Unit,
        Value::Bool(value) => Unexpected::Bool(*value),
        Value::Number(number) => match number.as_i64() {
            Some(integer) => Unexpected::Signed(integer),
            None => Unexpected::Float(number.as_f64().unwrap_or_default()),
        },
        Value::String(text) => Unexpected::Str(text),
        Value::Array(_) => Unexpected::Seq,
        Value::Object(_) => Unexpected::Map,
    };
    Error::invalid_type(found, expected)
}

/// Forwards values without nested fields to `serde_json`.
macro_rules! forward_to_serde_json {
    ($($method:ident($($name:ident: $type:ty),*))*) => {$(
        fn $method<V: Visitor<'j>>(self, $($name: $type,)* visitor: V) -> Result<V::Value, Error> {
            self.json.$method($($name,)* visitor)
        }
    )*};
}

impl<'j> Deserializer<'j> for TrackingDeserializer<'j, '_, '_> {
    type Error = Error;

    forward_to_serde_json! {
        deserialize_any() deserialize_bool() deserialize_char() deserialize_str() deserialize_string()
        deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i64()
        deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u64()
        deserialize_f32() deserialize_f64() deserialize_bytes() deserialize_byte_buf()
        deserialize_unit() deserialize_identifier() deserialize_tuple(length: usize)
        deserialize_unit_struct(name: &'static str)
        deserialize_tuple_struct(name: &'static str, length: usize)
    }

    fn deserialize_enum<V: Visitor<'j>>(
        self,
        name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let result = self.json.deserialize_enum(name, variants, visitor);
        if result.is_err() {
            self.tracker.record_unsupported(self.json, variants);
        }
        result
    }

    fn deserialize_option<V: Visitor<'j>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.json.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_newtype_struct<V: Visitor<'j>>(
        self,
        _name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'j>>(self, visitor: V) -> Result<V::Value, Error> {
        let Value::Array(items) = self.json else {
            return Err(invalid_type_error(self.json, &visitor));
        };
        let depth = self.tracker.path.0.len();
        visitor.visit_seq(ArrayAccess { items, next: 0, depth, tracker: self.tracker })
    }

    fn deserialize_map<V: Visitor<'j>>(self, visitor: V) -> Result<V::Value, Error> {
        let Value::Object(fields) = self.json else {
            return Err(invalid_type_error(self.json, &visitor));
        };
        let depth = self.tracker.path.0.len();
        visitor.visit_map(ObjectAccess {
            fields: fields.iter(),
            value: self.json,
            depth,
            tracker: self.tracker,
        })
    }

    fn deserialize_struct<V: Visitor<'j>>(
        self,
        _name: &'static str,
        _fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_map(visitor)
    }

    fn deserialize_ignored_any<V: Visitor<'j>>(self, visitor: V) -> Result<V::Value, Error> {
        (self.tracker.unknown)(&self.tracker.path);
        visitor.visit_unit()
    }
}

struct ArrayAccess<'j, 'w, 'u> {
    items: &'j [Value],
    next: usize,
    depth: usize,
    tracker: &'w mut PathTracker<'j, 'u>,
}

impl<'j> SeqAccess<'j> for ArrayAccess<'j, '_, '_> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'j>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Error> {
        let Some(item) = self.items.get(self.next) else { return Ok(None) };
        self.next += 1;
        seed.deserialize(self.tracker.enter_child(
            self.depth,
            JsonSegment::Item(self.next - 1),
            item,
        ))
        .map(Some)
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.items.len() - self.next)
    }
}

struct ObjectAccess<'j, 'w, 'u> {
    fields: serde_json::map::Iter<'j>,
    /// The value that belongs to the most recently read key.
    value: &'j Value,
    depth: usize,
    tracker: &'w mut PathTracker<'j, 'u>,
}

impl<'j> ObjectAccess<'j, '_, '_> {
    #[inline(never)]
    fn advance_to_next_key(&mut self) -> Option<&'j str> {
        let (key, value) = self.fields.next()?;
        self.value = self.tracker.enter_child(self.depth, JsonSegment::Key(key), value).json;
        Some(key)
    }
}

impl<'j> MapAccess<'j> for ObjectAccess<'j, '_, '_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'j>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Error> {
        let Some(key) = self.advance_to_next_key() else { return Ok(None) };
        seed.deserialize(StrDeserializer::new(key)).map(Some)
    }

    fn next_value_seed<S: DeserializeSeed<'j>>(&mut self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(TrackingDeserializer { json: self.value, tracker: self.tracker })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::api::PodSpec;

    #[test]
    fn results_and_errors_match_serde_json() {
        for spec in [
            json!({"containers": [{"name": "a", "ports": [{"containerPort": 80}], "tty": true}]}),
            json!({"restartPolicy": "Never", "nodeSelector": {"a": "b"}, "affinity": null}),
            json!({"restartPolicy": "Sometimes"}),
            json!({"containers": {"name": "a"}}),
            json!({"containers": [7]}),
            json!({"containers": [{"ports": [{"containerPort": "80"}]}]}),
            json!({"nodeSelector": 1.5}),
            json!({"affinity": "near"}),
        ] {
            let actual = read::<PodSpec>(&spec).map_err(|error| error.to_string());
            assert_eq!(
                actual,
                PodSpec::deserialize(&spec).map_err(|error| error.to_string()),
                "{spec}"
            );
        }
    }
}

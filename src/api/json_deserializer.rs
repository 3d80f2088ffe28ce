//! Deserializes typed values from JSON and reports unknown fields.
//!
//! Serde compiles each type anew for each reader and for each form that the reader may hand it. With
//! `serde_json` and `serde_ignored` that was nearly half of this package's code, and of the time that its
//! first build takes. Here all types have one reader, and a struct has one form: an object.

use std::fmt;

use serde::de::value::StrDeserializer;
use serde::de::{DeserializeSeed, Error as _, MapAccess, SeqAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::{Error, Value};

/// One step into JSON.
#[derive(Clone, Copy, Debug)]
pub(super) enum Step<'j> {
    Key(&'j str),
    Item(usize),
}

/// The way from the top to a value.
#[derive(Clone, Debug, Default)]
pub(super) struct Path<'j>(pub(super) Vec<Step<'j>>);

impl fmt::Display for Path<'_> {
    /// `spec.containers.0.tty`
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, step) in self.0.iter().enumerate() {
            let dot = if place == 0 { "" } else { "." };
            match step {
                Step::Key(key) => write!(f, "{dot}{key}")?,
                Step::Item(index) => write!(f, "{dot}{index}")?,
            }
        }
        Ok(())
    }
}

/// The value that some JSON spells; fields that its type does not have are passed over.
///
/// Errors: the JSON does not have the shape of the type.
pub fn read<'j, T: Deserialize<'j>>(json: &'j Value) -> Result<T, Error> {
    read_noting(json, &mut |_| {})
}

/// The same; `unknown` hears of each field that is passed over.
pub(super) fn read_noting<'j, T: Deserialize<'j>>(
    json: &'j Value,
    unknown: &mut dyn FnMut(&Path<'j>),
) -> Result<T, Error> {
    T::deserialize(Reader { json, walk: &mut Walk { path: Path::default(), unknown } })
}

/// Removes every field that is `null`, at any depth; items of lists stay.
#[doc(hidden)]
pub fn remove_nulls(json: &mut Value) {
    if let Value::Object(fields) = json {
        fields.retain(|_, value| !value.is_null());
        fields.values_mut().for_each(remove_nulls);
    }
    if let Value::Array(items) = json {
        items.iter_mut().for_each(remove_nulls);
    }
}

/// Where the reading stands, and who listens.
struct Walk<'j, 'u> {
    path: Path<'j>,
    unknown: &'u mut dyn FnMut(&Path<'j>),
}

struct Reader<'j, 'w, 'u> {
    json: &'j Value,
    walk: &'w mut Walk<'j, 'u>,
}

impl<'j, 'u> Walk<'j, 'u> {
    /// A reader for what lies one step from the place that is `depth` steps from the top.
    #[inline(never)]
    fn enter(&mut self, depth: usize, step: Step<'j>, json: &'j Value) -> Reader<'j, '_, 'u> {
        self.path.0.truncate(depth);
        self.path.0.push(step);
        Reader { json, walk: self }
    }
}

#[cold]
fn misfit(json: &Value, wanted: &dyn serde::de::Expected) -> Error {
    let found = match json {
        Value::Null => Unexpected::Unit,
        Value::Bool(value) => Unexpected::Bool(*value),
        Value::Number(number) => match number.as_i64() {
            Some(whole) => Unexpected::Signed(whole),
            None => Unexpected::Float(number.as_f64().unwrap_or_default()),
        },
        Value::String(text) => Unexpected::Str(text),
        Value::Array(_) => Unexpected::Seq,
        Value::Object(_) => Unexpected::Map,
    };
    Error::invalid_type(found, wanted)
}

/// What has no fields inside is read by `serde_json` itself.
macro_rules! plain {
    ($($method:ident($($name:ident: $type:ty),*))*) => {$(
        fn $method<V: Visitor<'j>>(self, $($name: $type,)* visitor: V) -> Result<V::Value, Error> {
            self.json.$method($($name,)* visitor)
        }
    )*};
}

impl<'j> Deserializer<'j> for Reader<'j, '_, '_> {
    type Error = Error;

    plain! {
        deserialize_any() deserialize_bool() deserialize_char() deserialize_str() deserialize_string()
        deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i64()
        deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u64()
        deserialize_f32() deserialize_f64() deserialize_bytes() deserialize_byte_buf()
        deserialize_unit() deserialize_identifier() deserialize_tuple(length: usize)
        deserialize_unit_struct(name: &'static str)
        deserialize_tuple_struct(name: &'static str, length: usize)
        deserialize_enum(name: &'static str, variants: &'static [&'static str])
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
        let Value::Array(items) = self.json else { return Err(misfit(self.json, &visitor)) };
        let depth = self.walk.path.0.len();
        visitor.visit_seq(Items { items, next: 0, depth, walk: self.walk })
    }

    fn deserialize_map<V: Visitor<'j>>(self, visitor: V) -> Result<V::Value, Error> {
        let Value::Object(fields) = self.json else { return Err(misfit(self.json, &visitor)) };
        let depth = self.walk.path.0.len();
        visitor.visit_map(Fields {
            fields: fields.iter(),
            value: self.json,
            depth,
            walk: self.walk,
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
        (self.walk.unknown)(&self.walk.path);
        visitor.visit_unit()
    }
}

struct Items<'j, 'w, 'u> {
    items: &'j [Value],
    next: usize,
    depth: usize,
    walk: &'w mut Walk<'j, 'u>,
}

impl<'j> SeqAccess<'j> for Items<'j, '_, '_> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'j>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Error> {
        let Some(item) = self.items.get(self.next) else { return Ok(None) };
        self.next += 1;
        seed.deserialize(self.walk.enter(self.depth, Step::Item(self.next - 1), item)).map(Some)
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.items.len() - self.next)
    }
}

struct Fields<'j, 'w, 'u> {
    fields: serde_json::map::Iter<'j>,
    /// That of the key that was read last.
    value: &'j Value,
    depth: usize,
    walk: &'w mut Walk<'j, 'u>,
}

impl<'j> Fields<'j, '_, '_> {
    #[inline(never)]
    fn advance(&mut self) -> Option<&'j str> {
        let (key, value) = self.fields.next()?;
        self.value = self.walk.enter(self.depth, Step::Key(key), value).json;
        Some(key)
    }
}

impl<'j> MapAccess<'j> for Fields<'j, '_, '_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'j>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Error> {
        let Some(key) = self.advance() else { return Ok(None) };
        seed.deserialize(StrDeserializer::new(key)).map(Some)
    }

    fn next_value_seed<S: DeserializeSeed<'j>>(&mut self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(Reader { json: self.value, walk: self.walk })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::api::PodSpec;

    #[test]
    fn it_reads_and_refuses_what_serde_json_does_in_the_same_words() {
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
            let ours = read::<PodSpec>(&spec).map_err(|why| why.to_string());
            assert_eq!(ours, PodSpec::deserialize(&spec).map_err(|why| why.to_string()), "{spec}");
        }
    }
}

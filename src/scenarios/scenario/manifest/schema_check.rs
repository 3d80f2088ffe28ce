//! Validates a document against the Kubernetes schemas.
//!
//! The schemas come from a table in `prova-apimachinery`. `k8s-openapi` would work, but generating deserializers
//! for its 500 types took a third of this package's build time.
//!
//! `prova-apimachinery` has a type check too, but it reads JSON and returns the messages of Go's decoder. This one
//! reads the syntax tree, so that a diagnostic can point at the value in the file.

use std::fmt;

pub(super) use prova_apimachinery::schema::builtin_type_table::BuiltinType;
use prova_apimachinery::time::has_microseconds;
use serde::Deserialize as _;
use serde::de::{
    DeserializeSeed, Deserializer, Error, IgnoredAny, MapAccess, SeqAccess, Unexpected, Visitor,
};

use super::rules::is_base64;
use crate::kernel::calendar;

/// Deserializes a value only to check that it matches a type.
#[derive(Clone, Copy)]
pub(super) struct SchemaValidator(pub(super) &'static BuiltinType);

impl<'de> DeserializeSeed<'de> for SchemaValidator {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        match self.0 {
            BuiltinType::Text => String::deserialize(deserializer).map(drop),
            BuiltinType::Bool => bool::deserialize(deserializer).map(drop),
            BuiltinType::Int32 => i32::deserialize(deserializer).map(drop),
            BuiltinType::Int64 => i64::deserialize(deserializer).map(drop),
            BuiltinType::Number => f64::deserialize(deserializer).map(drop),
            BuiltinType::Bytes => deserializer.deserialize_str(self),
            BuiltinType::Time(_) | BuiltinType::Quantity => {
                deserializer.deserialize_newtype_struct(self.0.name(), self)
            }
            BuiltinType::IntOrText | BuiltinType::Either(..) => deserializer.deserialize_any(self),
            BuiltinType::Any => IgnoredAny::deserialize(deserializer).map(drop),
            BuiltinType::List(_) => deserializer.deserialize_seq(self),
            BuiltinType::Map(_) => deserializer.deserialize_map(self),
            BuiltinType::Struct(_) => {
                let fields = self.0.as_struct().map_or(&[][..], |schema| &schema.names);
                deserializer.deserialize_struct(self.0.name(), fields, self)
            }
        }
    }
}

impl<'de> Visitor<'de> for SchemaValidator {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.name())
    }

    fn visit_none<E: Error>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_some<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        self.deserialize(deserializer)
    }

    fn visit_newtype_struct<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        let is_rfc3339_timestamp = matches!(self.0, BuiltinType::Time(_));
        if is_rfc3339_timestamp {
            deserializer.deserialize_str(self)
        } else {
            deserializer.deserialize_any(self)
        }
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<(), E> {
        let accepts =
            matches!(self.0, BuiltinType::Either(_, other) if matches!(**other, BuiltinType::Bool));
        if accepts { Ok(()) } else { Err(E::invalid_type(Unexpected::Bool(value), &self)) }
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<(), E> {
        let is_int = matches!(self.0, BuiltinType::IntOrText);
        if is_int && i32::try_from(value).is_err() {
            return Err(E::invalid_value(Unexpected::Signed(value), &"a 32-bit integer"));
        }
        let accepts = is_int || matches!(self.0, BuiltinType::Quantity);
        if accepts { Ok(()) } else { Err(E::invalid_type(Unexpected::Signed(value), &self)) }
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<(), E> {
        let accepts = matches!(self.0, BuiltinType::Quantity);
        if accepts { Ok(()) } else { Err(E::invalid_type(Unexpected::Float(value), &self)) }
    }

    fn visit_str<E: Error>(self, value: &str) -> Result<(), E> {
        if matches!(self.0, BuiltinType::Time(_)) && !is_rfc3339_timestamp(value) {
            return Err(E::custom("no time"));
        }
        if matches!(self.0, BuiltinType::Time("MicroTime")) && !has_microseconds(value) {
            return Err(E::custom("no time with six decimals"));
        }
        if matches!(self.0, BuiltinType::Bytes) && !is_base64(value) {
            return Err(E::custom("illegal base64 data"));
        }
        let is_text = matches!(self.0, BuiltinType::Time(_) | BuiltinType::Bytes);
        let accepts = is_text || matches!(self.0, BuiltinType::Quantity | BuiltinType::IntOrText);
        if accepts { Ok(()) } else { Err(E::invalid_type(Unexpected::Str(value), &self)) }
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        let list = if let BuiltinType::Either(_, other) = self.0 { other } else { self.0 };
        let BuiltinType::List(item) = list else {
            return Err(A::Error::invalid_type(Unexpected::Seq, &self));
        };
        while items.next_element_seed(SchemaValidator(item))?.is_some() {}
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<(), A::Error> {
        let schema = if let BuiltinType::Either(first, _) = self.0 { first } else { self.0 };
        if let BuiltinType::Map(value) = schema {
            while entries.next_key::<IgnoredAny>()?.is_some() {
                entries.next_value_seed(SchemaValidator(value))?;
            }
            return Ok(());
        }
        let Some(fields) = schema.as_struct() else {
            return Err(A::Error::invalid_type(Unexpected::Map, &self));
        };
        while let Some(key) = entries.next_key::<String>()? {
            match fields.field(&key) {
                Some(field) => entries.next_value_seed(NullableValidator(&field.shape))?,
                None => entries.next_value::<IgnoredAny>().map(drop)?,
            }
        }
        Ok(())
    }
}

/// A validator that also accepts null, which is valid for a field of any type.
struct NullableValidator(&'static BuiltinType);

impl<'de> DeserializeSeed<'de> for NullableValidator {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_option(SchemaValidator(self.0))
    }
}

/// Whether the text is an RFC 3339 timestamp, in any zone and year.
fn is_rfc3339_timestamp(text: &str) -> bool {
    calendar::parse_rfc3339(text).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timestamps_must_be_valid_rfc_3339() {
        for good in [
            "2026-12-24T10:00:00Z",
            "2026-12-24T10:00:00.123456+03:00",
            "2024-02-29T23:59:59-11:30",
            "0001-01-01T00:00:00Z",
        ] {
            assert!(is_rfc3339_timestamp(good), "{good}");
        }
        for bad in [
            "2026-12-24",
            "yesterday",
            "2026-12-24T10:00:00",
            "10:00:00+03:00",
            "",
            "2026-02-30T00:00:00Z",
            "1900-02-29T00:00:00Z",
            "2026-01-01T24:00:00Z",
            "2026-01-01T00:60:00Z",
            "2026-01-01 00:00:00Z",
            "2026-01-01T00:00:00+99:99",
            "2026-01-01T00:00:00+:0300",
            "2026-01-01T00:00:00.12345678éZ",
            "+202-01-01T00:00:00Z",
        ] {
            assert!(!is_rfc3339_timestamp(bad), "{bad}");
        }
    }
}

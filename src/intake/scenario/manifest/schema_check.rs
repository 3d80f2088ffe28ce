//! The check of a document against Kubernetes' types.
//!
//! The table in `prova-protocol` says which fields a type has. The types of `k8s-openapi` would do here, but
//! the compiler makes the reading of each of 500 types anew, which took a third of this package's time.

use std::fmt;

pub(super) use prova_protocol::schema::builtin_type_table::Type;
use serde::Deserialize as _;
use serde::de::{
    DeserializeSeed, Deserializer, Error, IgnoredAny, MapAccess, SeqAccess, Unexpected, Visitor,
};

use super::rules::is_base64;
use crate::api::Time;

/// Reads a value only to see whether it has a type.
#[derive(Clone, Copy)]
pub(super) struct Fits(pub(super) &'static Type);

impl<'de> DeserializeSeed<'de> for Fits {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<(), D::Error> {
        match self.0 {
            Type::Text => String::deserialize(from).map(drop),
            Type::Bool => bool::deserialize(from).map(drop),
            Type::Int32 => i32::deserialize(from).map(drop),
            Type::Int64 => i64::deserialize(from).map(drop),
            Type::Number => f64::deserialize(from).map(drop),
            Type::Bytes => from.deserialize_str(self),
            Type::Time(_) | Type::Quantity => from.deserialize_newtype_struct(self.0.name(), self),
            Type::IntOrText | Type::Either(..) => from.deserialize_any(self),
            Type::Any => IgnoredAny::deserialize(from).map(drop),
            Type::List(_) => from.deserialize_seq(self),
            Type::Map(_) => from.deserialize_map(self),
            Type::Struct(_) => {
                let fields = self.0.as_struct().map_or(&[][..], |own| &own.names);
                from.deserialize_struct(self.0.name(), fields, self)
            }
        }
    }
}

impl<'de> Visitor<'de> for Fits {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.name())
    }

    fn visit_none<E: Error>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_some<D: Deserializer<'de>>(self, from: D) -> Result<(), D::Error> {
        self.deserialize(from)
    }

    fn visit_newtype_struct<D: Deserializer<'de>>(self, from: D) -> Result<(), D::Error> {
        let is_time = matches!(self.0, Type::Time(_));
        if is_time { from.deserialize_str(self) } else { from.deserialize_any(self) }
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<(), E> {
        let takes = matches!(self.0, Type::Either(_, other) if matches!(**other, Type::Bool));
        if takes { Ok(()) } else { Err(E::invalid_type(Unexpected::Bool(value), &self)) }
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<(), E> {
        let is_int = matches!(self.0, Type::IntOrText);
        if is_int && i32::try_from(value).is_err() {
            return Err(E::invalid_value(Unexpected::Signed(value), &"a 32-bit integer"));
        }
        let takes = is_int || matches!(self.0, Type::Quantity);
        if takes { Ok(()) } else { Err(E::invalid_type(Unexpected::Signed(value), &self)) }
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<(), E> {
        let takes = matches!(self.0, Type::Quantity);
        if takes { Ok(()) } else { Err(E::invalid_type(Unexpected::Float(value), &self)) }
    }

    fn visit_str<E: Error>(self, value: &str) -> Result<(), E> {
        if matches!(self.0, Type::Time(_)) && !is_time(value) {
            return Err(E::custom("no time"));
        }
        if matches!(self.0, Type::Time("MicroTime")) && !has_microseconds(value) {
            return Err(E::custom("no time with six decimals"));
        }
        if matches!(self.0, Type::Bytes) && !is_base64(value) {
            return Err(E::custom("illegal base64 data"));
        }
        let is_text = matches!(self.0, Type::Time(_) | Type::Bytes);
        let takes = is_text || matches!(self.0, Type::Quantity | Type::IntOrText);
        if takes { Ok(()) } else { Err(E::invalid_type(Unexpected::Str(value), &self)) }
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        let list = if let Type::Either(_, other) = self.0 { other } else { self.0 };
        let Type::List(item) = list else {
            return Err(A::Error::invalid_type(Unexpected::Seq, &self));
        };
        while items.next_element_seed(Fits(item))?.is_some() {}
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<(), A::Error> {
        let of = if let Type::Either(one, _) = self.0 { one } else { self.0 };
        if let Type::Map(value) = of {
            while entries.next_key::<IgnoredAny>()?.is_some() {
                entries.next_value_seed(Fits(value))?;
            }
            return Ok(());
        }
        let Some(fields) = of.as_struct() else {
            return Err(A::Error::invalid_type(Unexpected::Map, &self));
        };
        while let Some(key) = entries.next_key::<String>()? {
            match fields.field(&key) {
                Some(field) => entries.next_value_seed(OrNull(&field.shape))?,
                None => entries.next_value::<IgnoredAny>().map(drop)?,
            }
        }
        Ok(())
    }
}

/// A field of any type may be null.
struct OrNull(&'static Type);

impl<'de> DeserializeSeed<'de> for OrNull {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<(), D::Error> {
        from.deserialize_option(Fits(self.0))
    }
}

/// Whether a text is a time as RFC 3339 has it, in whatever zone and year.
fn is_time(text: &str) -> bool {
    // What is before 1970 is a time, too: Go's own zero is in the year 1.
    let digits = text.get(..4).filter(|own| own.bytes().all(|byte| byte.is_ascii_digit()));
    let year = digits.and_then(|own| own.parse::<u32>().ok());
    let (Some(year), Some(rest)) = (year, text.get(4..)) else { return false };
    let same = if year.is_multiple_of(4) && (!year.is_multiple_of(100) || year.is_multiple_of(400))
    {
        2000
    } else {
        2001
    };
    Time::unix_nanos(&format!("{same}{rest}")).is_some()
}

/// Whether a time has exactly six decimals, as those of Leases and Events must.
///
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/micro_time.go `RFC3339Micro`.
fn has_microseconds(time: &str) -> bool {
    let fraction = time.split_once(['.', ',']).map_or("", |(_, fraction)| fraction);
    fraction.bytes().take_while(u8::is_ascii_digit).count() == 6
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_have_zones() {
        for good in [
            "2026-12-24T10:00:00Z",
            "2026-12-24T10:00:00.123456+03:00",
            "2024-02-29T23:59:59-11:30",
            "0001-01-01T00:00:00Z",
        ] {
            assert!(is_time(good), "{good}");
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
            assert!(!is_time(bad), "{bad}");
        }
    }
}

//! Decodes the protobuf bodies that typed clients send. Responses are always JSON.
//!
//! Source: kubernetes/apimachinery:pkg/runtime/serializer/protobuf/protobuf.go for the envelope.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Map, Value};

use crate::schema::builtin_type_table::{Struct, Type};
use crate::schema::{self, Schema};
use crate::time;

/// The media type of these bodies.
pub const MEDIA_TYPE: &str = "application/vnd.kubernetes.protobuf";

const MAGIC: &[u8] = b"k8s\0";

/// How deep values may nest; only the schema of a CustomResourceDefinition is recursive.
const DEPTH_MAX: usize = 100;

/// How many fields a body may have. Two bytes on the wire can become a kilobyte of JSON values.
const FIELDS_MAX: usize = 200_000;

/// The Unix time of Go's zero time, in the year 1, and the last second of the year 9999.
const TIMES: std::ops::RangeInclusive<i64> = -62_135_596_800..=253_402_300_799;

/// Decodes a body into the JSON that Go would print for it, with `apiVersion` and `kind`.
///
/// # Errors
/// The body is malformed, or its kind is not built in.
pub fn decode(body: &[u8]) -> Result<Value, String> {
    let envelope = body.strip_prefix(MAGIC).ok_or(
        "provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]",
    )?;
    let mut decoder = Decoder { fields_left: FIELDS_MAX };
    let envelope = decoder.message(&[Wire::Bytes(envelope)])?;
    let type_meta = decoder.message(envelope.all(1))?;
    let (api_version, kind) = (text(type_meta.all(1))?, text(type_meta.all(2))?);
    let unknown = || format!("no kind {kind:?} is registered for version {api_version:?}");
    let shape = schema::built_in_type(&api_version, &kind).ok_or_else(unknown)?;
    let mut object = decoder.value(shape, envelope.all(2), 0)?;
    Schema::built_in(&api_version, &kind).ok_or_else(unknown)?.normalize(&mut object);
    if let Value::Object(map) = &mut object {
        map.extend([("apiVersion".into(), api_version.into()), ("kind".into(), kind.into())]);
    }
    Ok(object)
}

/// One occurrence of a field.
#[derive(Clone, Copy)]
enum Wire<'a> {
    Varint(u64),
    Fixed(&'a [u8]),
    Bytes(&'a [u8]),
}

/// The occurrences of a message's fields, by number.
struct Message<'a>(BTreeMap<u64, Vec<Wire<'a>>>);

impl<'a> Message<'a> {
    fn all(&self, number: u64) -> &[Wire<'a>] {
        self.0.get(&number).map_or(&[], Vec::as_slice)
    }
}

struct Decoder {
    fields_left: usize,
}

impl Decoder {
    fn count_field(&mut self) -> Result<(), String> {
        self.fields_left = self.fields_left.checked_sub(1).ok_or("proto: too many fields")?;
        Ok(())
    }

    /// Splits a message into fields. Several occurrences of a message merge.
    fn message<'a>(&mut self, parts: &[Wire<'a>]) -> Result<Message<'a>, String> {
        let mut fields: BTreeMap<u64, Vec<_>> = BTreeMap::new();
        for part in parts {
            let mut rest = bytes(&[*part])?;
            while !rest.is_empty() {
                self.count_field()?;
                let tag = varint(&mut rest)?;
                let wire = match tag & 7 {
                    _ if tag >> 3 == 0 => return Err("proto: illegal tag 0".to_owned()),
                    0 => Wire::Varint(varint(&mut rest)?),
                    1 => Wire::Fixed(take(&mut rest, 8)?),
                    2 => Wire::Bytes(varint(&mut rest).and_then(|size| take(&mut rest, size))?),
                    5 => Wire::Fixed(take(&mut rest, 4)?),
                    other => return Err(format!("proto: illegal wireType {other}")),
                };
                fields.entry(tag >> 3).or_default().push(wire);
            }
        }
        Ok(Message(fields))
    }

    fn value(&mut self, shape: &Type, wires: &[Wire<'_>], depth: usize) -> Result<Value, String> {
        if depth > DEPTH_MAX {
            return Err("proto: exceeded max depth".to_owned());
        }
        Ok(match shape {
            Type::Text => text(wires)?.into(),
            Type::Bool => (integer(wires)? != 0).into(),
            Type::Int32 => (integer(wires)? << 32 >> 32).into(),
            Type::Int64 => integer(wires)?.into(),
            Type::Number => match wires.last() {
                Some(Wire::Fixed(bits)) => float(bits)?,
                _ => return Err(wrong_type()),
            },
            Type::Bytes => STANDARD.encode(bytes(wires)?).into(),
            Type::Time(name) => timestamp(&self.message(wires)?, *name != "Time")?,
            Type::Quantity => match text(self.message(wires)?.all(1))? {
                own if own.is_empty() => "0".into(),
                own => own.into(),
            },
            Type::IntOrText => match self.message(wires)? {
                own if integer(own.all(1))? == 0 => self.value(&Type::Int32, own.all(2), depth)?,
                own => text(own.all(3))?.into(),
            },
            Type::Any => match bytes(self.message(wires)?.all(1))? {
                [] => Value::Null,
                raw => serde_json::from_slice(raw).map_err(|error| error.to_string())?,
            },
            Type::List(item) => self.list(item, wires, depth + 1)?.into(),
            Type::Map(value) => self.map(value, wires, depth + 1)?.into(),
            Type::Struct(_) => match shape.as_struct() {
                Some(own) => self.fields(own, wires, depth + 1)?.into(),
                None => Value::Null,
            },
            Type::Either(one, other) => {
                let own = self.message(wires)?;
                let (first, second) = if matches!(**other, Type::Bool) { (2, 1) } else { (1, 2) };
                let (shape, number) =
                    if own.all(first).is_empty() { (other, second) } else { (one, first) };
                self.value(shape, own.all(number), depth + 1)?
            }
        })
    }

    fn list(
        &mut self,
        item: &Type,
        wires: &[Wire<'_>],
        depth: usize,
    ) -> Result<Vec<Value>, String> {
        let mut items = Vec::new();
        for &wire in wires {
            if let (Type::Int32 | Type::Int64 | Type::Bool, Wire::Bytes(mut packed)) = (item, wire)
            {
                while !packed.is_empty() {
                    self.count_field()?;
                    items.push(self.value(item, &[Wire::Varint(varint(&mut packed)?)], depth)?);
                }
            } else {
                items.push(self.value(item, &[wire], depth)?);
            }
        }
        Ok(items)
    }

    fn map(
        &mut self,
        of: &Type,
        wires: &[Wire<'_>],
        depth: usize,
    ) -> Result<Map<String, Value>, String> {
        let mut map = Map::new();
        for &wire in wires {
            let entry = self.message(&[wire])?;
            // A map's value cannot be repeated, so a list is wrapped in a message.
            let value = if matches!(of, Type::List(_)) {
                let wrapper = self.message(entry.all(2))?;
                self.value(of, wrapper.all(1), depth)?
            } else {
                self.value(of, entry.all(2), depth)?
            };
            map.insert(text(entry.all(1))?, value);
        }
        Ok(map)
    }

    fn fields(
        &mut self,
        of: &Struct,
        wires: &[Wire<'_>],
        depth: usize,
    ) -> Result<Map<String, Value>, String> {
        // This message and those inlined in it, by the numbers that lead to them.
        let mut messages = BTreeMap::from([(&[][..], self.message(wires)?)]);
        let mut map = Map::new();
        for field in &of.fields {
            let Some((number, path)) = field.numbers.split_last() else { continue };
            for (index, step) in path.iter().enumerate() {
                if !messages.contains_key(&path[..=index]) {
                    let inlined = self.message(messages[&path[..index]].all(*step))?;
                    messages.insert(&path[..=index], inlined);
                }
            }
            let wires = messages[path].all(*number);
            if !wires.is_empty() {
                let value = self.value(&field.shape, wires, depth)?;
                // The table has no type for a struct without fields, such as a CRD's `subresources.status`.
                let is_empty_struct =
                    value.is_null() && matches!(field.shape, Type::Any) && field.is("pointer");
                map.insert(
                    field.name.to_owned(),
                    if is_empty_struct { Map::new().into() } else { value },
                );
            }
        }
        Ok(map)
    }
}

fn wrong_type() -> String {
    "proto: wrong wireType for a field".to_owned()
}

fn take<'a>(rest: &mut &'a [u8], size: u64) -> Result<&'a [u8], String> {
    let parts = usize::try_from(size).ok().and_then(|size| rest.split_at_checked(size));
    let (taken, after) = parts.ok_or("unexpected EOF")?;
    *rest = after;
    Ok(taken)
}

fn varint(rest: &mut &[u8]) -> Result<u64, String> {
    let mut value = 0;
    for shift in (0..64).step_by(7) {
        let byte = *rest.split_off_first().ok_or("unexpected EOF")?;
        value |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Ok(value);
        }
    }
    Err("proto: integer overflow".to_owned())
}

// Of several occurrences of a scalar the last counts; without any it has its zero value.

fn integer(wires: &[Wire<'_>]) -> Result<i64, String> {
    match wires.last() {
        None => Ok(0),
        Some(Wire::Varint(value)) => Ok(value.cast_signed()),
        Some(_) => Err(wrong_type()),
    }
}

fn bytes<'a>(wires: &[Wire<'a>]) -> Result<&'a [u8], String> {
    match wires.last() {
        None => Ok(&[]),
        Some(Wire::Bytes(bytes)) => Ok(bytes),
        Some(_) => Err(wrong_type()),
    }
}

fn text(wires: &[Wire<'_>]) -> Result<String, String> {
    Ok(String::from_utf8_lossy(bytes(wires)?).into_owned())
}

/// Go prints a whole float without a fraction.
fn float(bits: &[u8]) -> Result<Value, String> {
    let float = f64::from_le_bytes(bits.try_into().map_err(|_| wrong_type())?);
    Ok(float.to_string().parse::<i64>().map_or(float.into(), Value::from))
}

fn timestamp(message: &Message<'_>, is_micro: bool) -> Result<Value, String> {
    let seconds = integer(message.all(1))?;
    if message.0.is_empty() || seconds == *TIMES.start() {
        return Ok(Value::Null);
    }
    let micros = u32::try_from(integer(message.all(2))? / 1000).ok().filter(|own| *own < 1_000_000);
    if micros.is_none() || !TIMES.contains(&seconds) {
        return Err("proto: timestamp out of range".to_owned());
    }
    Ok(time::format(seconds, micros.filter(|_| is_micro)).into())
}

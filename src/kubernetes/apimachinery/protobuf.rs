//! Decodes the protobuf bodies that typed clients send. Responses are always JSON.
//!
//! Source: kubernetes/apimachinery:pkg/runtime/serializer/protobuf/protobuf.go for the envelope.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Map, Value};

use crate::schema::builtin_type_table::{BuiltinType, StructDefinition};
use crate::schema::{self, Schema};
use crate::time;

pub const MEDIA_TYPE: &str = "application/vnd.kubernetes.protobuf";

const MAGIC: &[u8] = b"k8s\0";

/// The nesting limit. Only CustomResourceDefinition schemas are recursive.
const MAX_DEPTH: usize = 100;

/// The maximum number of fields in a body. Two bytes on the wire can become a kilobyte of JSON values.
const MAX_FIELDS: usize = 200_000;

/// The range of valid timestamps in Unix seconds, from Go's zero time in the year 1 to the last second of the
/// year 9999.
const VALID_UNIX_SECONDS: std::ops::RangeInclusive<i64> = -62_135_596_800..=253_402_300_799;

/// Decodes a body into the JSON that Go would print for it, with `apiVersion` and `kind`.
///
/// # Errors
/// The body is malformed, or its kind is not built in.
pub fn decode(body: &[u8]) -> Result<Value, String> {
    let envelope = body.strip_prefix(MAGIC).ok_or(
        "provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]",
    )?;
    let mut decoder = Decoder { fields_left: MAX_FIELDS };
    let envelope = decoder.parse_message(&[WireValue::Bytes(envelope)])?;
    let type_meta = decoder.parse_message(envelope.occurrences(1))?;
    let (api_version, kind) =
        (decode_string(type_meta.occurrences(1))?, decode_string(type_meta.occurrences(2))?);
    let unknown = || format!("no kind {kind:?} is registered for version {api_version:?}");
    let shape = schema::built_in_type(&api_version, &kind).ok_or_else(unknown)?;
    let mut object = decoder.decode_value(shape, envelope.occurrences(2), 0)?;
    Schema::built_in(&api_version, &kind).ok_or_else(unknown)?.normalize(&mut object);
    if let Value::Object(map) = &mut object {
        map.extend([("apiVersion".into(), api_version.into()), ("kind".into(), kind.into())]);
    }
    Ok(object)
}

/// A single field value as encoded in the protobuf wire format.
#[derive(Clone, Copy)]
enum WireValue<'a> {
    Varint(u64),
    Fixed(&'a [u8]),
    Bytes(&'a [u8]),
}

/// The encoded values of each field in a protobuf message, keyed by field number.
struct ProtoMessage<'a>(BTreeMap<u64, Vec<WireValue<'a>>>);

impl<'a> ProtoMessage<'a> {
    fn occurrences(&self, number: u64) -> &[WireValue<'a>] {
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

    /// Splits a protobuf message into its fields. If the message occurs more than once, the occurrences are
    /// merged.
    fn parse_message<'a>(&mut self, parts: &[WireValue<'a>]) -> Result<ProtoMessage<'a>, String> {
        let mut fields: BTreeMap<u64, Vec<_>> = BTreeMap::new();
        for part in parts {
            let mut rest = decode_bytes(&[*part])?;
            while !rest.is_empty() {
                self.count_field()?;
                let tag = read_varint(&mut rest)?;
                let wire = match tag & 7 {
                    _ if tag >> 3 == 0 => return Err("proto: illegal tag 0".to_owned()),
                    0 => WireValue::Varint(read_varint(&mut rest)?),
                    1 => WireValue::Fixed(take_bytes(&mut rest, 8)?),
                    2 => WireValue::Bytes(
                        read_varint(&mut rest).and_then(|size| take_bytes(&mut rest, size))?,
                    ),
                    5 => WireValue::Fixed(take_bytes(&mut rest, 4)?),
                    other => return Err(format!("proto: illegal wireType {other}")),
                };
                fields.entry(tag >> 3).or_default().push(wire);
            }
        }
        Ok(ProtoMessage(fields))
    }

    fn decode_value(
        &mut self,
        shape: &BuiltinType,
        wires: &[WireValue<'_>],
        depth: usize,
    ) -> Result<Value, String> {
        if depth > MAX_DEPTH {
            return Err("proto: exceeded max depth".to_owned());
        }
        Ok(match shape {
            BuiltinType::Text => decode_string(wires)?.into(),
            BuiltinType::Bool => (decode_integer(wires)? != 0).into(),
            BuiltinType::Int32 => (decode_integer(wires)? << 32 >> 32).into(),
            BuiltinType::Int64 => decode_integer(wires)?.into(),
            BuiltinType::Number => match wires.last() {
                Some(WireValue::Fixed(bits)) => decode_float(bits)?,
                _ => return Err(wrong_type_error()),
            },
            BuiltinType::Bytes => STANDARD.encode(decode_bytes(wires)?).into(),
            BuiltinType::Time(name) => {
                decode_timestamp(&self.parse_message(wires)?, *name != "Time")?
            }
            BuiltinType::Quantity => {
                match decode_string(self.parse_message(wires)?.occurrences(1))? {
                    quantity if quantity.is_empty() => "0".into(),
                    quantity => quantity.into(),
                }
            }
            BuiltinType::IntOrText => match self.parse_message(wires)? {
                message if decode_integer(message.occurrences(1))? == 0 => {
                    self.decode_value(&BuiltinType::Int32, message.occurrences(2), depth)?
                }
                message => decode_string(message.occurrences(3))?.into(),
            },
            BuiltinType::Any => match decode_bytes(self.parse_message(wires)?.occurrences(1))? {
                [] => Value::Null,
                raw => serde_json::from_slice(raw).map_err(|error| error.to_string())?,
            },
            BuiltinType::List(item) => self.decode_list(item, wires, depth + 1)?.into(),
            BuiltinType::Map(value) => self.decode_map(value, wires, depth + 1)?.into(),
            BuiltinType::Struct(_) => match shape.as_struct() {
                Some(definition) => self.decode_struct(definition, wires, depth + 1)?.into(),
                None => Value::Null,
            },
            BuiltinType::Either(left, right) => {
                let message = self.parse_message(wires)?;
                let (first, second) =
                    if matches!(**right, BuiltinType::Bool) { (2, 1) } else { (1, 2) };
                let (shape, number) = if message.occurrences(first).is_empty() {
                    (right, second)
                } else {
                    (left, first)
                };
                self.decode_value(shape, message.occurrences(number), depth + 1)?
            }
        })
    }

    fn decode_list(
        &mut self,
        item: &BuiltinType,
        wires: &[WireValue<'_>],
        depth: usize,
    ) -> Result<Vec<Value>, String> {
        let mut items = Vec::new();
        for &wire in wires {
            if let (
                BuiltinType::Int32 | BuiltinType::Int64 | BuiltinType::Bool,
                WireValue::Bytes(mut packed),
            ) = (item, wire)
            {
                while !packed.is_empty() {
                    self.count_field()?;
                    items.push(self.decode_value(
                        item,
                        &[WireValue::Varint(read_varint(&mut packed)?)],
                        depth,
                    )?);
                }
            } else {
                items.push(self.decode_value(item, &[wire], depth)?);
            }
        }
        Ok(items)
    }

    fn decode_map(
        &mut self,
        value_type: &BuiltinType,
        wires: &[WireValue<'_>],
        depth: usize,
    ) -> Result<Map<String, Value>, String> {
        let mut map = Map::new();
        for &wire in wires {
            let entry = self.parse_message(&[wire])?;
            // A map's value cannot be repeated, so a list is wrapped in a message.
            let value = if matches!(value_type, BuiltinType::List(_)) {
                let wrapper = self.parse_message(entry.occurrences(2))?;
                self.decode_value(value_type, wrapper.occurrences(1), depth)?
            } else {
                self.decode_value(value_type, entry.occurrences(2), depth)?
            };
            map.insert(decode_string(entry.occurrences(1))?, value);
        }
        Ok(map)
    }

    fn decode_struct(
        &mut self,
        definition: &StructDefinition,
        wires: &[WireValue<'_>],
        depth: usize,
    ) -> Result<Map<String, Value>, String> {
        // This message and its inlined messages, keyed by field number path.
        let mut messages = BTreeMap::from([(&[][..], self.parse_message(wires)?)]);
        let mut map = Map::new();
        for field in &definition.fields {
            let Some((number, path)) = field.numbers.split_last() else { continue };
            for (index, step) in path.iter().enumerate() {
                if !messages.contains_key(&path[..=index]) {
                    let inlined =
                        self.parse_message(messages[&path[..index]].occurrences(*step))?;
                    messages.insert(&path[..=index], inlined);
                }
            }
            let wires = messages[path].occurrences(*number);
            if !wires.is_empty() {
                let value = self.decode_value(&field.shape, wires, depth)?;
                // The table has no type for a struct without fields, such as a CRD's `subresources.status`.
                let is_empty_struct = value.is_null()
                    && matches!(field.shape, BuiltinType::Any)
                    && field.has_marker("pointer");
                map.insert(
                    field.name.to_owned(),
                    if is_empty_struct { Map::new().into() } else { value },
                );
            }
        }
        Ok(map)
    }
}

fn wrong_type_error() -> String {
    "proto: wrong wireType for a field".to_owned()
}

fn take_bytes<'a>(rest: &mut &'a [u8], size: u64) -> Result<&'a [u8], String> {
    let parts = usize::try_from(size).ok().and_then(|size| rest.split_at_checked(size));
    let (taken, after) = parts.ok_or("unexpected EOF")?;
    *rest = after;
    Ok(taken)
}

fn read_varint(rest: &mut &[u8]) -> Result<u64, String> {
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

// The last occurrence of a scalar wins. A missing scalar has its zero value.

fn decode_integer(wires: &[WireValue<'_>]) -> Result<i64, String> {
    match wires.last() {
        None => Ok(0),
        Some(WireValue::Varint(value)) => Ok(value.cast_signed()),
        Some(_) => Err(wrong_type_error()),
    }
}

fn decode_bytes<'a>(wires: &[WireValue<'a>]) -> Result<&'a [u8], String> {
    match wires.last() {
        None => Ok(&[]),
        Some(WireValue::Bytes(bytes)) => Ok(bytes),
        Some(_) => Err(wrong_type_error()),
    }
}

fn decode_string(wires: &[WireValue<'_>]) -> Result<String, String> {
    Ok(String::from_utf8_lossy(decode_bytes(wires)?).into_owned())
}

/// Go prints an integral float without a decimal point.
fn decode_float(bits: &[u8]) -> Result<Value, String> {
    let float = f64::from_le_bytes(bits.try_into().map_err(|_| wrong_type_error())?);
    Ok(float.to_string().parse::<i64>().map_or(float.into(), Value::from))
}

fn decode_timestamp(message: &ProtoMessage<'_>, is_micro: bool) -> Result<Value, String> {
    let seconds = decode_integer(message.occurrences(1))?;
    if message.0.is_empty() || seconds == *VALID_UNIX_SECONDS.start() {
        return Ok(Value::Null);
    }
    let micros = u32::try_from(decode_integer(message.occurrences(2))? / 1000)
        .ok()
        .filter(|micros| *micros < 1_000_000);
    if micros.is_none() || !VALID_UNIX_SECONDS.contains(&seconds) {
        return Err("proto: timestamp out of range".to_owned());
    }
    Ok(time::format(seconds, micros.filter(|_| is_micro)).into())
}

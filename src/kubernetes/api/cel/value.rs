//! CEL's runtime values.

use std::cmp::Ordering;
use std::fmt;
use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::Quantity;
use crate::kernel::OrderedMap;

use super::list_equality::{ListSemantics, ListValue};
use super::opaque_values::OpaqueValue;

/// A CEL value.
#[derive(Clone, Debug)]
pub enum Value {
    /// The `null` value.
    Null,
    /// A boolean.
    Bool(bool),
    /// A signed integer, such as `7`.
    Int(i64),
    /// An unsigned integer, such as `7u`.
    Uint(u64),
    /// A floating-point number, such as `7.5`.
    Double(f64),
    /// A string, such as `'a'`.
    Text(Arc<str>),
    /// A byte string, such as `b'a'`.
    Bytes(Arc<[u8]>),
    /// A list, such as `[1, 2]`.
    List(Arc<ListValue>),
    /// A map such as `{'a': 1}`, or an object. Iterated in key order.
    Map(Arc<OrderedMap<MapKey, Value>>),
    /// `optional.of(1)` or `optional.none()`.
    Optional(Option<Arc<Value>>),
    /// A resource quantity, such as `quantity('64Mi')`.
    Quantity(Quantity),
    /// A type used as a value, such as `int`.
    Type(&'static str),
    /// A library value, such as a timestamp, address, version or authorization check.
    Special(Arc<OpaqueValue>),
}

impl From<OpaqueValue> for Value {
    fn from(value: OpaqueValue) -> Self {
        Value::Special(Arc::new(value))
    }
}

/// CEL's reserved words. A custom resource field with such a name is accessed as `self.__if__` or `self.if`.
///
/// Source: kubernetes/apiserver:pkg/cel/escaping.go, pkg/cel/types.go `FindStructFieldType`.
pub const RESERVED: [&str; 21] = [
    "as",
    "break",
    "const",
    "continue",
    "else",
    "false",
    "for",
    "function",
    "if",
    "import",
    "in",
    "let",
    "loop",
    "namespace",
    "null",
    "package",
    "return",
    "true",
    "var",
    "void",
    "while",
];

/// The key of a CEL map.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MapKey {
    /// A boolean key.
    Bool(bool),
    /// An integer key. `7` and `7u` are the same key.
    Int(i64),
    /// A string key.
    Text(Arc<str>),
}

impl From<&Json> for Value {
    fn from(json: &Json) -> Self {
        match json {
            Json::Null => Value::Null,
            Json::Bool(value) => Value::Bool(*value),
            Json::Number(number) => {
                let double = || Value::Double(number.as_f64().unwrap_or_default());
                number.as_i64().map_or_else(double, Value::Int)
            }
            Json::String(text) => Value::text(text),
            Json::Array(list) => Value::list(list.iter().map(Value::from).collect()),
            Json::Object(map) => {
                let pairs = map
                    .iter()
                    .map(|(key, value)| (MapKey::Text(key.as_str().into()), value.into()));
                Value::Map(Arc::new(pairs.collect()))
            }
        }
    }
}

impl Value {
    /// Creates a string value.
    pub fn text(text: &str) -> Value {
        Value::Text(text.into())
    }

    /// Creates an ordered list.
    pub fn list(items: Vec<Value>) -> Value {
        Value::ordered(items, ListSemantics::Listed)
    }

    /// Creates a list with the given list semantics.
    pub fn ordered(items: Vec<Value>, order: ListSemantics) -> Value {
        Value::List(Arc::new(ListValue::new(items, order)))
    }

    /// Returns the string, or `None` for other types.
    pub fn as_text(&self) -> Option<&str> {
        if let Value::Text(text) = self { Some(text) } else { None }
    }

    /// Returns the boolean, or `None` for other types.
    pub const fn as_bool(&self) -> Option<bool> {
        if let Value::Bool(value) = self { Some(*value) } else { None }
    }

    /// Converts the value to JSON. Empty optional fields were already dropped during evaluation.
    pub fn to_json(&self) -> Json {
        match self {
            Value::Null | Value::Optional(None) => Json::Null,
            Value::Bool(value) => (*value).into(),
            Value::Int(value) => (*value).into(),
            Value::Uint(value) => (*value).into(),
            Value::Double(value) => (*value).into(),
            Value::List(list) => list.iter().map(Value::to_json).collect(),
            Value::Map(map) => {
                let pairs = map.iter().map(|(key, value)| (key.to_string(), value.to_json()));
                Json::Object(pairs.collect())
            }
            Value::Optional(Some(value)) => value.to_json(),
            Value::Text(_)
            | Value::Bytes(_)
            | Value::Quantity(_)
            | Value::Type(_)
            | Value::Special(_) => self.to_string().into(),
        }
    }

    /// Returns the CEL type name.
    pub fn type_name(&self) -> &'static str {
        match self {
            Value::Null => "null_type",
            Value::Bool(_) => "bool",
            Value::Int(_) => "int",
            Value::Uint(_) => "uint",
            Value::Double(_) => "double",
            Value::Text(_) => "string",
            Value::Bytes(_) => "bytes",
            Value::List(_) => "list",
            Value::Map(_) => "map",
            Value::Optional(_) => "optional_type",
            Value::Quantity(_) => "kubernetes.Quantity",
            Value::Type(_) => "type",
            Value::Special(value) => value.type_name(),
        }
    }

    /// Whether this is its type's zero value, such as `0`, `''`, `[]` or the start of year 1.
    ///
    /// Source: google/cel-go:common/types `IsZeroValue`.
    pub fn is_zero(&self) -> bool {
        match self {
            Value::Null => true,
            Value::Bool(value) => !value,
            Value::Int(value) => *value == 0,
            Value::Uint(value) => *value == 0,
            Value::Double(value) => *value == 0.0,
            Value::Text(text) => text.is_empty(),
            Value::Bytes(bytes) => bytes.is_empty(),
            Value::List(list) => list.is_empty(),
            Value::Map(map) => map.is_empty(),
            Value::Special(value) => value.is_zero(),
            Value::Optional(_) | Value::Quantity(_) | Value::Type(_) => false,
        }
    }

    /// Compares two values. Returns `None` if they are not comparable.
    pub fn compare(&self, other: &Value) -> Option<Ordering> {
        match (self, other) {
            (Value::Bool(a), Value::Bool(b)) => Some(a.cmp(b)),
            (Value::Text(a), Value::Text(b)) => Some(a.cmp(b)),
            (Value::Bytes(a), Value::Bytes(b)) => Some(a.cmp(b)),
            (Value::Special(a), Value::Special(b)) => a.compare(b),
            _ => super::numbers::compare(self, other),
        }
    }
}

impl PartialEq for Value {
    /// Numbers are compared across numeric types. Other values must have the same type.
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Value::Null, Value::Null) => true,
            (Value::List(a), Value::List(b)) => a == b,
            (Value::Map(a), Value::Map(b)) => a == b,
            (Value::Optional(a), Value::Optional(b)) => a == b,
            (Value::Type(a), Value::Type(b)) => a == b,
            (Value::Quantity(a), Value::Quantity(b)) => a == b,
            (Value::Special(a), Value::Special(b)) => a == b,
            _ => self.compare(other) == Some(Ordering::Equal),
        }
    }
}

impl MapKey {
    /// Returns `None` if the value is not a valid map key.
    pub(super) fn from_value(value: &Value) -> Option<MapKey> {
        match (value, super::numbers::to_exact_i64(value)) {
            (Value::Bool(value), _) => Some(MapKey::Bool(*value)),
            (Value::Text(text), _) => Some(MapKey::Text(text.clone())),
            (_, integer) => integer.map(MapKey::Int),
        }
    }

    pub(super) fn to_value(&self) -> Value {
        match self {
            MapKey::Bool(value) => Value::Bool(*value),
            MapKey::Int(value) => Value::Int(*value),
            MapKey::Text(text) => Value::Text(text.clone()),
        }
    }
}

impl fmt::Display for MapKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_value().fmt(f)
    }
}

impl fmt::Display for Value {
    /// Formats the value like `%s` in `format`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Null | Value::Optional(None) => f.write_str("null"),
            Value::Bool(value) => value.fmt(f),
            Value::Int(value) => value.fmt(f),
            Value::Uint(value) => value.fmt(f),
            Value::Double(value) => value.fmt(f),
            Value::Text(text) => f.write_str(text),
            Value::Bytes(bytes) => f.write_str(&String::from_utf8_lossy(bytes)),
            Value::Quantity(value) => value.fmt(f),
            Value::Type(name) => f.write_str(name),
            Value::Special(value) => value.fmt(f),
            Value::Optional(Some(value)) => value.fmt(f),
            Value::List(list) => {
                let items: Vec<String> = list.iter().map(Value::to_string).collect();
                write!(f, "[{}]", items.join(", "))
            }
            Value::Map(map) => {
                let items: Vec<String> =
                    map.iter().map(|(key, value)| format!("{key}: {value}")).collect();
                write!(f, "{{{}}}", items.join(", "))
            }
        }
    }
}

//! CEL's runtime values.

use std::cmp::Ordering;
use std::fmt;
use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::Quantity;
use crate::kernel::OrderedMap;

use super::list_equality::{Items, Order};
use super::opaque_values::Special;

/// A value.
#[derive(Clone, Debug)]
pub enum Value {
    /// `null`
    Null,
    /// `true`
    Bool(bool),
    /// `7`
    Int(i64),
    /// `7u`
    Uint(u64),
    /// `7.5`
    Double(f64),
    /// `'a'`
    Text(Arc<str>),
    /// `b'a'`
    Bytes(Arc<[u8]>),
    /// `[1, 2]`
    List(Arc<Items>),
    /// `{'a': 1}`, and every object; walked through by key.
    Map(Arc<OrderedMap<Key, Value>>),
    /// `optional.of(1)`, or nothing.
    Optional(Option<Arc<Value>>),
    /// `quantity('64Mi')`
    Quantity(Quantity),
    /// `int`
    Type(&'static str),
    /// A moment, an address, a version, a question about rights.
    Special(Arc<Special>),
}

impl From<Special> for Value {
    fn from(own: Special) -> Self {
        Value::Special(Arc::new(own))
    }
}

/// Words that CEL keeps for itself. A field of a custom resource with such a name is written `self.__if__`;
/// `self.if` finds it, too.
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

/// What a map is looked up by.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// `true`
    Bool(bool),
    /// `7`, and `7u`, which is the same key.
    Int(i64),
    /// `'a'`
    Text(Arc<str>),
}

impl From<&Json> for Value {
    fn from(json: &Json) -> Self {
        match json {
            Json::Null => Value::Null,
            Json::Bool(own) => Value::Bool(*own),
            Json::Number(own) => {
                let double = || Value::Double(own.as_f64().unwrap_or_default());
                own.as_i64().map_or_else(double, Value::Int)
            }
            Json::String(own) => Value::text(own),
            Json::Array(own) => Value::list(own.iter().map(Value::from).collect()),
            Json::Object(own) => {
                let pairs =
                    own.iter().map(|(key, own)| (Key::Text(key.as_str().into()), own.into()));
                Value::Map(Arc::new(pairs.collect()))
            }
        }
    }
}

impl Value {
    /// A text.
    #[must_use]
    pub fn text(text: &str) -> Value {
        Value::Text(text.into())
    }

    /// A list whose order counts.
    #[must_use]
    pub fn list(all: Vec<Value>) -> Value {
        Value::ordered(all, Order::Listed)
    }

    /// A list whose items are told apart as `order` says.
    #[must_use]
    pub fn ordered(all: Vec<Value>, order: Order) -> Value {
        Value::List(Arc::new(Items::new(all, order)))
    }

    /// The text, if it is one.
    #[must_use]
    pub fn as_text(&self) -> Option<&str> {
        if let Value::Text(text) = self { Some(text) } else { None }
    }

    /// Whether it is `true`, if it is a boolean.
    #[must_use]
    pub const fn as_bool(&self) -> Option<bool> {
        if let Value::Bool(own) = self { Some(*own) } else { None }
    }

    /// As JSON; fields that are optional and empty have left already.
    #[must_use]
    pub fn to_json(&self) -> Json {
        match self {
            Value::Null | Value::Optional(None) => Json::Null,
            Value::Bool(own) => (*own).into(),
            Value::Int(own) => (*own).into(),
            Value::Uint(own) => (*own).into(),
            Value::Double(own) => (*own).into(),
            Value::List(own) => own.iter().map(Value::to_json).collect(),
            Value::Map(own) => {
                let pairs = own.iter().map(|(key, value)| (key.to_string(), value.to_json()));
                Json::Object(pairs.collect())
            }
            Value::Optional(Some(own)) => own.to_json(),
            Value::Text(_)
            | Value::Bytes(_)
            | Value::Quantity(_)
            | Value::Type(_)
            | Value::Special(_) => self.to_string().into(),
        }
    }

    /// The name of its type.
    #[must_use]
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
            Value::Special(own) => own.type_name(),
        }
    }

    /// Whether there is nothing in it: `0`, `''`, `[]`, the first moment of year 1.
    ///
    /// Source: google/cel-go:common/types `IsZeroValue`.
    #[must_use]
    pub fn is_zero(&self) -> bool {
        match self {
            Value::Null => true,
            Value::Bool(own) => !own,
            Value::Int(own) => *own == 0,
            Value::Uint(own) => *own == 0,
            Value::Double(own) => *own == 0.0,
            Value::Text(own) => own.is_empty(),
            Value::Bytes(own) => own.is_empty(),
            Value::List(own) => own.is_empty(),
            Value::Map(own) => own.is_empty(),
            Value::Special(own) => own.is_zero(),
            Value::Optional(_) | Value::Quantity(_) | Value::Type(_) => false,
        }
    }

    /// How it compares; none for values that have no order, or not one in common.
    #[must_use]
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
    /// Numbers are equal whatever their types; everything else only to its like.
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

impl Key {
    /// The key that a value is; none for what cannot be one.
    pub(super) fn of(value: &Value) -> Option<Key> {
        match (value, super::numbers::whole(value)) {
            (Value::Bool(own), _) => Some(Key::Bool(*own)),
            (Value::Text(own), _) => Some(Key::Text(own.clone())),
            (_, whole) => whole.map(Key::Int),
        }
    }

    /// The key as a value.
    pub(super) fn value(&self) -> Value {
        match self {
            Key::Bool(own) => Value::Bool(*own),
            Key::Int(own) => Value::Int(*own),
            Key::Text(own) => Value::Text(own.clone()),
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.value().fmt(f)
    }
}

impl fmt::Display for Value {
    /// As `format` writes it for `%s`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Null | Value::Optional(None) => f.write_str("null"),
            Value::Bool(own) => own.fmt(f),
            Value::Int(own) => own.fmt(f),
            Value::Uint(own) => own.fmt(f),
            Value::Double(own) => own.fmt(f),
            Value::Text(own) => f.write_str(own),
            Value::Bytes(own) => f.write_str(&String::from_utf8_lossy(own)),
            Value::Quantity(own) => own.fmt(f),
            Value::Type(own) => f.write_str(own),
            Value::Special(own) => own.fmt(f),
            Value::Optional(Some(own)) => own.fmt(f),
            Value::List(own) => {
                let all: Vec<String> = own.iter().map(Value::to_string).collect();
                write!(f, "[{}]", all.join(", "))
            }
            Value::Map(own) => {
                let all: Vec<String> =
                    own.iter().map(|(key, value)| format!("{key}: {value}")).collect();
                write!(f, "{{{}}}", all.join(", "))
            }
        }
    }
}

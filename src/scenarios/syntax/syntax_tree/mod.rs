//! The syntax tree with source locations that the YAML and RON parsers produce.
//!
//! Both parsers build the same [`SyntaxNode`]s, so one strict deserializer ([`deserializer`]) handles
//! manifests and scenarios, and diagnostics can point at the exact token.

pub mod deserializer;
mod deserializer_access;
mod deserializer_context;
mod deserializer_errors;
pub mod spanned;
pub mod value_path;

use serde_json::{Map, Value as Json};

use crate::simulation_texts::diagnostics::schema_mismatch::ValueTypeName;
use crate::source::Span;

/// A parsed value and its source span.
#[derive(Clone, Debug, PartialEq)]
pub struct SyntaxNode {
    /// The node's ID within its file. Copies of an anchored value share it.
    pub id: u32,
    /// The source span.
    pub span: Span,
    /// The parsed value.
    pub value: Value,
}

/// A parsed value. RON uses all variants; YAML uses the first seven.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// Null (`null`, `~` or an empty YAML value; `()` in RON).
    Null,
    /// `true` or `false`.
    Bool(bool),
    /// A signed or unsigned 64-bit integer.
    Int(i128),
    /// A floating-point number.
    Float(f64),
    /// A string.
    Str(String),
    /// A sequence, written as `[a, b]` or `- a`.
    Seq(Vec<SyntaxNode>),
    /// `{a: 1}`: a map with user-defined keys, or an object in YAML.
    Map(Vec<MapEntry>),
    /// A RON identifier such as `outside` or `None`.
    Word(String),
    /// Positional RON values: `(1, 2)` or `ready("deployment/web", 3)`.
    Tuple(Option<Identifier>, Vec<SyntaxNode>),
    /// Named RON fields: `(at: "60s", do: …)` or `crash(target: …)`. Leading fields may be positional:
    /// `crash(node("n1"), for: "30s")`.
    Fields(Option<Identifier>, Vec<MapEntry>),
}

/// The identifier before an argument list.
#[derive(Clone, Debug, PartialEq)]
pub struct Identifier {
    /// The identifier's text.
    pub text: String,
    /// The source span.
    pub span: Span,
}

/// A key-value pair.
#[derive(Clone, Debug, PartialEq)]
pub struct MapEntry {
    /// The key; empty for a positional argument.
    pub key: String,
    /// The source span of the key.
    pub key_span: Span,
    /// The value.
    pub value: SyntaxNode,
}

impl MapEntry {
    pub(crate) fn positional(value: SyntaxNode) -> MapEntry {
        let key_span = Span::new(value.span.start, value.span.start);
        MapEntry { key: String::new(), key_span, value }
    }
}

impl SyntaxNode {
    /// The ID of a placeholder node for a value that failed to parse.
    pub const BROKEN: u32 = u32::MAX;

    /// The entries of a map or of named fields; empty for anything else.
    pub fn entries(&self) -> &[MapEntry] {
        match &self.value {
            Value::Map(entries) | Value::Fields(_, entries) => entries,
            Value::Null
            | Value::Bool(_)
            | Value::Int(_)
            | Value::Float(_)
            | Value::Str(_)
            | Value::Seq(_)
            | Value::Word(_)
            | Value::Tuple(..) => &[],
        }
    }

    /// The items of a list or tuple; empty for anything else.
    pub fn items(&self) -> &[SyntaxNode] {
        match &self.value {
            Value::Seq(items) | Value::Tuple(_, items) => items,
            Value::Null
            | Value::Bool(_)
            | Value::Int(_)
            | Value::Float(_)
            | Value::Str(_)
            | Value::Map(_)
            | Value::Word(_)
            | Value::Fields(..) => &[],
        }
    }

    /// The entry called `key`.
    pub fn entry(&self, key: &str) -> Option<&MapEntry> {
        self.entries().iter().find(|entry| entry.key == key)
    }

    /// The value of `key`, unless it is null.
    pub fn get(&self, key: &str) -> Option<&SyntaxNode> {
        self.entry(key).map(|entry| &entry.value).filter(|node| !matches!(node.value, Value::Null))
    }

    /// The value at the end of a path of keys.
    pub fn at(&self, path: &[&str]) -> Option<&SyntaxNode> {
        path.iter().try_fold(self, |node, key| node.get(key))
    }

    /// Returns the value if it is a string.
    pub fn text(&self) -> Option<&str> {
        if let Value::Str(text) = &self.value { Some(text) } else { None }
    }

    /// Returns the value if it is an integer.
    pub fn int(&self) -> Option<i128> {
        if let Value::Int(number) = &self.value { Some(*number) } else { None }
    }

    /// Converts a YAML value to JSON, omitting null fields.
    pub fn json(&self) -> Json {
        match &self.value {
            Value::Null | Value::Word(_) | Value::Tuple(..) | Value::Fields(..) => Json::Null,
            Value::Bool(flag) => Json::Bool(*flag),
            Value::Int(number) => {
                i64::try_from(*number).map_or_else(|_| number.to_string().into(), Json::from)
            }
            Value::Float(number) => Json::from(*number),
            Value::Str(text) => Json::from(text.as_str()),
            Value::Seq(items) => items.iter().map(SyntaxNode::json).collect(),
            Value::Map(entries) => {
                let fields = entries.iter().filter(|entry| entry.value.value != Value::Null);
                let fields = fields.map(|entry| (entry.key.clone(), entry.value.json()));
                Json::Object(fields.collect::<Map<_, _>>())
            }
        }
    }

    /// The name of the value's type, for diagnostics.
    pub fn type_word(&self) -> ValueTypeName {
        match &self.value {
            Value::Null => ValueTypeName::Nothing,
            Value::Bool(_) => ValueTypeName::Boolean,
            Value::Int(_) => ValueTypeName::Integer,
            Value::Float(_) => ValueTypeName::Number,
            Value::Str(_) => ValueTypeName::Text,
            Value::Seq(_) => ValueTypeName::List,
            Value::Map(_) => ValueTypeName::Map,
            Value::Word(_) => ValueTypeName::Word,
            Value::Tuple(..) => ValueTypeName::Tuple,
            Value::Fields(..) => ValueTypeName::Object,
        }
    }
}

//! A serde deserializer over the syntax tree that recovers from errors and reports all of them in
//! one call.
//!
//! Serde stops at the first error. This deserializer records the error with its location, marks the node as
//! invalid, and retries without the invalid nodes until no new error appears. Unknown fields are detected
//! from the field lists that serde's derive and the manifest types provide.
//!
//! Invariant: each pass invalidates at least one more node, so the loop terminates.

use std::marker::PhantomData;

use serde::de::{self, DeserializeOwned, DeserializeSeed, Visitor};

use super::deserializer_access::{EnumReader, MapReader, SeqReader, SpannedItems};
pub use super::deserializer_context::{DeserializeContext, StructValidator};
pub(super) use super::deserializer_errors::DeserializeError;
use super::deserializer_errors::{
    arity_error, error_code_for_format, is_quantity, report_error, report_type_mismatch,
};
use super::spanned::SPANNED;
use super::value_path::ValuePath;
use super::{MapEntry, SyntaxNode, Value};
use crate::diagnostic::{Diagnostic, PlaceholderValue};
use crate::limits;
use crate::simulation_texts::diagnostics::schema_mismatch::{self, ValueTypeName};
use crate::simulation_texts::diagnostics::{api_validation, ron_syntax};

/// Deserializes `node` into a `T`, recording every error in `cx`.
///
/// `root` is the document name used in messages, such as `Deployment` or `scenario`. Returns `None` if a
/// required value is invalid. The result may be incomplete if `cx` has errors.
pub fn deserialize_node<T: DeserializeOwned>(
    node: &SyntaxNode,
    root: &str,
    cx: &mut DeserializeContext<'_>,
) -> Option<T> {
    deserialize_with_seed(PhantomData::<T>, (node, root), cx)
}

/// Deserializes a node with a `DeserializeSeed`, and reports its errors to `cx`.
pub fn deserialize_with_seed<'n, S: DeserializeSeed<'n> + Copy>(
    seed: S,
    (node, root): (&'n SyntaxNode, &str),
    cx: &mut DeserializeContext<'_>,
) -> Option<S::Value> {
    for _ in 0..limits::DOCUMENT_ERRORS {
        let before = cx.invalid.len();
        let path = ValuePath::Root(root);
        let reader =
            NodeDeserializer { node, path: &path, format: None, args: false, cx: &mut *cx };
        if let Ok(value) = seed.deserialize(reader) {
            return Some(value);
        }
        if cx.invalid.len() == before || cx.is_spoiled(node) {
            return None;
        }
    }
    None
}

/// Finds a named argument that was already passed positionally: `crash(node("n1"), target: …)`.
fn find_duplicate_field<'n>(entries: &'n [MapEntry], positional: &[&str]) -> Option<&'n MapEntry> {
    entries.iter().find(|entry| positional.contains(&entry.key.as_str()))
}

pub(super) struct NodeDeserializer<'n, 'p, 't> {
    pub(super) node: &'n SyntaxNode,
    pub(super) path: &'p ValuePath<'p>,
    /// The name of the newtype around a scalar (`Quantity`, `Duration`), which selects the error message.
    pub(super) format: Option<&'static str>,
    /// Whether the node is the argument list of an enum variant.
    pub(super) args: bool,
    pub(super) cx: &'p mut DeserializeContext<'t>,
}

impl<'n, 'p, 't> NodeDeserializer<'n, 'p, 't> {
    /// Replaces a variant's argument list with its only argument.
    fn unwrap_single_arg(mut self) -> Result<NodeDeserializer<'n, 'p, 't>, DeserializeError> {
        if !self.args {
            return Ok(self);
        }
        let items = self.node.items();
        if let [inner] = items {
            if self.cx.is_spoiled(inner) {
                self.cx.spoil(self.node);
                return Err(DeserializeError::Reported);
            }
            self.node = inner;
            self.args = false;
            return Ok(self);
        }
        if matches!(self.node.value, Value::Tuple(..) | Value::Word(_)) {
            let error = arity_error(self.cx, self.path, self.node.span, (1, items.len()));
            return Err(self.cx.reject(self.node, error));
        }
        Ok(self)
    }

    /// Calls the visitor and reports its error as a diagnostic at this node.
    fn visit_scalar<T>(
        self,
        visit: impl FnOnce() -> Result<T, DeserializeError>,
    ) -> Result<T, DeserializeError> {
        let NodeDeserializer { node, path, format, cx, .. } = self;
        visit().map_err(|error| report_error(cx, (node, path), format, error))
    }

    /// Runs the type-independent checks on a struct and returns the node with its fields. Kept separate from
    /// the generic caller so that it is compiled only once.
    fn validate_struct(
        self,
        name: &'static str,
        fields: &'static [&'static str],
    ) -> Result<NodeDeserializer<'n, 'p, 't>, DeserializeError> {
        let mut reader = self;
        // Standard RON uses double parentheses for a variant that wraps a struct: `crash((target: …))`.
        let doubled = |items: &[SyntaxNode]| {
            matches!(items, [SyntaxNode { value: Value::Fields(None, _), .. }])
        };
        if reader.args && doubled(reader.node.items()) {
            reader = reader.unwrap_single_arg()?;
        }
        let NodeDeserializer { node, path, format, args, cx } = reader;
        let count = node.items().len();
        let is_struct = match &node.value {
            Value::Map(_) => cx.yaml,
            Value::Fields(..) => true,
            Value::Tuple(..) => args || count == 0,
            Value::Word(_) => args,
            Value::Null
            | Value::Bool(_)
            | Value::Int(_)
            | Value::Float(_)
            | Value::Str(_)
            | Value::Seq(_) => false,
        };
        if !is_struct {
            return Err(report_type_mismatch(
                cx,
                (node, path),
                PlaceholderValue::from(ValueTypeName::Object),
            ));
        }
        let positional = node.entries().iter().take_while(|entry| entry.key.is_empty()).count();
        if count.max(positional) > fields.len() {
            let error = arity_error(cx, path, node.span, (fields.len(), count.max(positional)));
            return Err(cx.reject(node, error));
        }
        if let Some(duplicate) = find_duplicate_field(node.entries(), &fields[..positional]) {
            let error = Diagnostic::error(&ron_syntax::RON_DUPLICATE, cx.place(duplicate.key_span));
            return Err(cx.reject(&duplicate.value, error.arg("key", duplicate.key.as_str())));
        }
        if let Some(rules) = cx.rules {
            rules(name, node, path, &mut *cx);
        }
        Ok(NodeDeserializer { node, path, format, args, cx })
    }

    fn reject_type_mismatch(self, expected: ValueTypeName) -> DeserializeError {
        report_type_mismatch(self.cx, (self.node, self.path), PlaceholderValue::from(expected))
    }

    fn deserialize_bounded_integer<V: Visitor<'n>>(
        self,
        visitor: V,
        (min, max): (i128, i128),
    ) -> Result<V::Value, DeserializeError> {
        let NodeDeserializer { node, path, format, cx, .. } = self.unwrap_single_arg()?;
        let Value::Int(number) = node.value else {
            return Err(report_type_mismatch(
                cx,
                (node, path),
                PlaceholderValue::from(ValueTypeName::Integer),
            ));
        };
        if number < min || number > max {
            let error = Diagnostic::error(&schema_mismatch::OUT_OF_RANGE, cx.place(node.span))
                .arg("path", path.to_string())
                .arg("min", min.to_string())
                .arg("max", max.to_string())
                .arg("found", number.to_string());
            return Err(cx.reject(node, error));
        }
        let result = match (i64::try_from(number), u64::try_from(number)) {
            (Ok(signed), _) => visitor.visit_i64(signed),
            (_, Ok(unsigned)) => visitor.visit_u64(unsigned),
            _ => Err(DeserializeError::Other(number.to_string())),
        };
        result.map_err(|error| report_error(cx, (node, path), format, error))
    }
}

macro_rules! integers {
    ($($method:ident: $type:ty),+ $(,)?) => {
        $(
            fn $method<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
                self.deserialize_bounded_integer(visitor, (<$type>::MIN.into(), <$type>::MAX.into()))
            }
        )+
    };
}

impl<'n> de::Deserializer<'n> for NodeDeserializer<'n, '_, '_> {
    type Error = DeserializeError;

    integers! {
        deserialize_i8: i8, deserialize_i16: i16, deserialize_i32: i32, deserialize_i64: i64,
        deserialize_u8: u8, deserialize_u16: u16, deserialize_u32: u32, deserialize_u64: u64,
    }

    fn deserialize_any<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        let reader = self.unwrap_single_arg()?;
        match &reader.node.value {
            Value::Map(_) | Value::Fields(None, _) => reader.deserialize_map(visitor),
            Value::Seq(_) | Value::Tuple(None, _) => reader.deserialize_seq(visitor),
            Value::Word(_) | Value::Tuple(Some(_), _) | Value::Fields(Some(_), _) => {
                reader.deserialize_enum("", &[], visitor)
            }
            Value::Null => reader.visit_scalar(|| visitor.visit_unit()),
            Value::Bool(value) => reader.visit_scalar(|| visitor.visit_bool(*value)),
            Value::Int(_) => {
                reader.deserialize_bounded_integer(visitor, (i64::MIN.into(), i64::MAX.into()))
            }
            Value::Float(number) => reader.visit_scalar(|| visitor.visit_f64(*number)),
            Value::Str(text) => reader.visit_scalar(|| visitor.visit_str(text)),
        }
    }

    fn deserialize_bool<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        let reader = self.unwrap_single_arg()?;
        let Value::Bool(value) = reader.node.value else {
            return Err(reader.reject_type_mismatch(ValueTypeName::Boolean));
        };
        reader.visit_scalar(|| visitor.visit_bool(value))
    }

    fn deserialize_f32<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        self.deserialize_f64(visitor)
    }

    #[expect(clippy::cast_precision_loss, reason = "an integer given where a float is expected")]
    fn deserialize_f64<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        let reader = self.unwrap_single_arg()?;
        if let Value::Float(number) = reader.node.value {
            return reader.visit_scalar(|| visitor.visit_f64(number));
        }
        let Value::Int(number) = reader.node.value else {
            return Err(reader.reject_type_mismatch(ValueTypeName::Number));
        };
        reader.visit_scalar(|| visitor.visit_f64(number as f64))
    }

    fn deserialize_char<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        self.deserialize_str(visitor)
    }

    fn deserialize_str<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        let reader = self.unwrap_single_arg()?;
        let Value::Str(text) = &reader.node.value else {
            return Err(reader.reject_type_mismatch(ValueTypeName::Text));
        };
        reader.visit_scalar(|| visitor.visit_str(text))
    }

    fn deserialize_string<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        self.deserialize_str(visitor)
    }

    fn deserialize_bytes<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        self.deserialize_str(visitor)
    }

    fn deserialize_byte_buf<V: Visitor<'n>>(
        self,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'n>>(
        mut self,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        if matches!(&self.node.value, Value::Word(word) if word == "None")
            || self.node.value == Value::Null
        {
            return visitor.visit_none();
        }
        if let Value::Tuple(Some(name), items) = &self.node.value
            && name.text == "Some"
            && let [inner] = items.as_slice()
            && !self.cx.is_spoiled(inner)
        {
            self.node = inner;
        }
        visitor.visit_some(self)
    }

    fn deserialize_unit<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        let empty =
            self.node.items().is_empty() && matches!(self.node.value, Value::Tuple(None, _));
        if empty || self.node.value == Value::Null {
            return visitor.visit_unit();
        }
        Err(self.reject_type_mismatch(ValueTypeName::Nothing))
    }

    fn deserialize_unit_struct<V: Visitor<'n>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        self.deserialize_unit(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'n>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        if name == SPANNED {
            let single = self.node.items().len() == 1;
            let reader = if single { self.unwrap_single_arg()? } else { self };
            return visitor.visit_seq(SpannedItems::new(reader));
        }
        let mut reader = self;
        if error_code_for_format(name).is_some() {
            reader = reader.unwrap_single_arg()?;
            reader.format = Some(name);
            if let Some(rules) = reader.cx.scalar_rules {
                rules(name, reader.node, reader.path, &mut *reader.cx);
            }
        }
        let text = reader.node.text().filter(|text| name == "Quantity" && !is_quantity(text));
        if let Some(text) = text {
            let error =
                Diagnostic::error(&api_validation::BAD_QUANTITY, reader.cx.place(reader.node.span))
                    .arg("path", reader.path.to_string())
                    .arg("found", text);
            return Err(reader.cx.reject(reader.node, error));
        }
        visitor.visit_newtype_struct(reader)
    }

    fn deserialize_seq<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        let reader = self.unwrap_single_arg()?;
        if !matches!(reader.node.value, Value::Seq(_) | Value::Tuple(None, _)) {
            return Err(reader.reject_type_mismatch(ValueTypeName::List));
        }
        let NodeDeserializer { node, path, format, cx, .. } = reader;
        let result = visitor.visit_seq(SeqReader::new((node, path), &mut *cx));
        result.map_err(|error| report_error(cx, (node, path), format, error))
    }

    fn deserialize_tuple<V: Visitor<'n>>(
        mut self,
        len: usize,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        let nested = self.args && len != 1 && self.node.items().len() == 1;
        if nested {
            self = self.unwrap_single_arg()?;
        }
        if !matches!(self.node.value, Value::Tuple(None, _)) && !self.args {
            return Err(self.reject_type_mismatch(ValueTypeName::Tuple));
        }
        let NodeDeserializer { node, path, format, cx, .. } = self;
        let count = node.items().len();
        if count != len {
            let error = arity_error(cx, path, node.span, (len, count));
            return Err(cx.reject(node, error));
        }
        let result = visitor.visit_seq(SeqReader::new((node, path), &mut *cx));
        result.map_err(|error| report_error(cx, (node, path), format, error))
    }

    fn deserialize_tuple_struct<V: Visitor<'n>>(
        self,
        _: &'static str,
        len: usize,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        self.deserialize_tuple(len, visitor)
    }

    fn deserialize_map<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        let reader = self.unwrap_single_arg()?;
        if !matches!(reader.node.value, Value::Map(_)) {
            return Err(reader.reject_type_mismatch(ValueTypeName::Map));
        }
        let NodeDeserializer { node, path, format, cx, .. } = reader;
        let result = visitor.visit_map(MapReader::new((node, path), &mut *cx, None));
        result.map_err(|error| report_error(cx, (node, path), format, error))
    }

    fn deserialize_struct<V: Visitor<'n>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        let NodeDeserializer { node, path, format, cx, .. } = self.validate_struct(name, fields)?;
        let result = visitor.visit_map(MapReader::new((node, path), &mut *cx, Some(fields)));
        result.map_err(|error| report_error(cx, (node, path), format, error))
    }

    fn deserialize_enum<V: Visitor<'n>>(
        self,
        _: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        let reader = self.unwrap_single_arg()?;
        let (node, path) = (reader.node, reader.path);
        if reader.args {
            // `not(of: "x")` has named fields where a nested enum value is expected. Treating the argument
            // list as that value would recurse forever.
            let error = arity_error(reader.cx, path, node.span, (1, 0));
            return Err(reader.cx.reject(node, error));
        }
        if !EnumReader::is_variant(node) {
            return Err(reader.reject_type_mismatch(ValueTypeName::Word));
        }
        let format = reader.format;
        let cx = reader.cx;
        let access = EnumReader::new((node, path), &mut *cx, variants)?;
        visitor.visit_enum(access).map_err(|error| report_error(cx, (node, path), format, error))
    }

    fn deserialize_identifier<V: Visitor<'n>>(
        self,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        self.deserialize_str(visitor)
    }

    fn deserialize_ignored_any<V: Visitor<'n>>(
        self,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        visitor.visit_unit()
    }
}

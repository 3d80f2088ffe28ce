//! The sequence, map and enum accessors of the strict deserializer.

use serde::de::{self, DeserializeSeed, IntoDeserializer as _, Visitor};

use super::deserializer::{DeserializeContext, DeserializeError, NodeDeserializer};
use super::spanned::SPANNED;
use super::value_path::ValuePath;
use super::{Identifier, MapEntry, SyntaxNode, Value};
use crate::diagnostic::Diagnostic;
use crate::did_you_mean::find_similar_words;
use crate::simulation_texts::diagnostics::schema_mismatch;
use crate::source::Span;

pub(super) type NodeWithPath<'n, 'p> = (&'n SyntaxNode, &'p ValuePath<'p>);
/// The field or variant names of a type.
pub(super) type KnownNames = &'static [&'static str];

/// Iterates over the items of a list, skipping invalid ones.
pub(super) struct SeqReader<'n, 'p, 't> {
    items: std::iter::Enumerate<std::slice::Iter<'n, SyntaxNode>>,
    path: &'p ValuePath<'p>,
    cx: &'p mut DeserializeContext<'t>,
}

impl<'n, 'p, 't> SeqReader<'n, 'p, 't> {
    pub(super) fn new(
        (node, path): NodeWithPath<'n, 'p>,
        cx: &'p mut DeserializeContext<'t>,
    ) -> SeqReader<'n, 'p, 't> {
        SeqReader { items: node.items().iter().enumerate(), path, cx }
    }
}

impl<'n> de::SeqAccess<'n> for SeqReader<'n, '_, '_> {
    type Error = DeserializeError;

    fn next_element_seed<T: DeserializeSeed<'n>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, DeserializeError> {
        let Some((index, node)) = self.items.by_ref().find(|(_, node)| !self.cx.is_spoiled(node))
        else {
            return Ok(None);
        };
        let path = self.path.index(index);
        let reader =
            NodeDeserializer { node, path: &path, format: None, args: false, cx: &mut *self.cx };
        seed.deserialize(reader).map(Some)
    }
}

/// Iterates over map entries, named fields or positional arguments. Reports and skips unknown fields, and
/// skips invalid ones.
pub(super) struct MapReader<'n, 'p, 't> {
    pairs: std::vec::IntoIter<(&'n str, Option<&'n MapEntry>, &'n SyntaxNode)>,
    next: Option<(&'n str, &'n SyntaxNode)>,
    path: &'p ValuePath<'p>,
    known_fields: Option<KnownNames>,
    cx: &'p mut DeserializeContext<'t>,
}

impl<'n, 'p, 't> MapReader<'n, 'p, 't> {
    pub(super) fn new(
        (node, path): NodeWithPath<'n, 'p>,
        cx: &'p mut DeserializeContext<'t>,
        known_fields: Option<KnownNames>,
    ) -> MapReader<'n, 'p, 't> {
        let fields = known_fields
            .unwrap_or_default()
            .iter()
            .copied()
            .map(Some)
            .chain(std::iter::repeat(None));
        let named = node.entries().iter().zip(fields).map(|(entry, field)| match field {
            Some(field) if entry.key.is_empty() => (field, None, &entry.value),
            _ => (entry.key.as_str(), Some(entry), &entry.value),
        });
        let mut pairs: Vec<_> = named.collect();
        if let (Value::Tuple(_, items), Some(known_fields)) = (&node.value, known_fields) {
            pairs.extend(known_fields.iter().zip(items).map(|(field, item)| (*field, None, item)));
        }
        MapReader { pairs: pairs.into_iter(), next: None, path, known_fields, cx }
    }

    /// Advances to the next valid field, reporting unknown fields.
    fn next_key(&mut self) -> Option<KeyReader<'n>> {
        for (name, entry, node) in self.pairs.by_ref() {
            match (self.known_fields, entry) {
                (Some(known_fields), Some(entry)) if !known_fields.contains(&name) => {
                    self.cx.report_unknown_field(self.path, entry, known_fields);
                }
                _ if self.cx.is_spoiled(node) => {}
                _ => {
                    self.next = Some((name, node));
                    let span = entry.map_or(node.span, |entry| entry.key_span);
                    return Some(KeyReader { name, span });
                }
            }
        }
        None
    }
}

impl<'n> de::MapAccess<'n> for MapReader<'n, '_, '_> {
    type Error = DeserializeError;

    fn next_key_seed<K: DeserializeSeed<'n>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, DeserializeError> {
        self.next_key().map(|key| seed.deserialize(key)).transpose()
    }

    fn next_value_seed<V: DeserializeSeed<'n>>(
        &mut self,
        seed: V,
    ) -> Result<V::Value, DeserializeError> {
        let Some((name, node)) = self.next.take() else {
            return Err(DeserializeError::Other("a value was asked for before its key".to_owned()));
        };
        let path = self.path.key(name);
        let reader =
            NodeDeserializer { node, path: &path, format: None, args: false, cx: &mut *self.cx };
        seed.deserialize(reader)
    }
}

/// Yields a node's start offset, end offset and value, for `Spanned`.
pub(super) struct SpannedItems<'n, 'p, 't> {
    span: Span,
    step: usize,
    reader: Option<NodeDeserializer<'n, 'p, 't>>,
}

impl<'n, 'p, 't> SpannedItems<'n, 'p, 't> {
    pub(super) fn new(reader: NodeDeserializer<'n, 'p, 't>) -> SpannedItems<'n, 'p, 't> {
        SpannedItems { span: reader.node.span, step: 0, reader: Some(reader) }
    }
}

impl<'n> de::SeqAccess<'n> for SpannedItems<'n, '_, '_> {
    type Error = DeserializeError;

    fn next_element_seed<T: DeserializeSeed<'n>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, DeserializeError> {
        self.step += 1;
        let bound = if self.step == 1 { self.span.start } else { self.span.end };
        if self.step <= 2 {
            let bound = u64::try_from(bound).unwrap_or(u64::MAX);
            return seed.deserialize(bound.into_deserializer()).map(Some);
        }
        self.reader.take().map(|reader| seed.deserialize(reader)).transpose()
    }
}

/// Deserializes a variant's name and then its arguments.
pub(super) struct EnumReader<'n, 'p, 't> {
    name: &'n str,
    node: &'n SyntaxNode,
    path: &'p ValuePath<'p>,
    cx: &'p mut DeserializeContext<'t>,
}

impl<'n, 'p, 't> EnumReader<'n, 'p, 't> {
    pub(super) fn is_variant(node: &SyntaxNode) -> bool {
        variant_name(node).is_some()
    }

    /// Creates a reader for the variant at `node`. Fails if the variant is unknown.
    ///
    /// If `variants` is empty, every name is accepted here and the visitor validates it.
    pub(super) fn new(
        (node, path): NodeWithPath<'n, 'p>,
        cx: &'p mut DeserializeContext<'t>,
        variants: KnownNames,
    ) -> Result<EnumReader<'n, 'p, 't>, DeserializeError> {
        let (name, span) = variant_name(node).unwrap_or(("", node.span));
        if variants.is_empty() || variants.contains(&name) {
            return Ok(EnumReader { name, node, path, cx });
        }
        let error = Diagnostic::error(&schema_mismatch::UNKNOWN_VARIANT, cx.place(span))
            .arg("path", path.to_string())
            .arg("found", name)
            .arg("choices", variants.join(", "))
            .suggest(find_similar_words(name, variants.iter().copied()));
        Err(cx.reject(node, error))
    }
}

fn variant_name(node: &SyntaxNode) -> Option<(&str, Span)> {
    if let Value::Tuple(Some(Identifier { text, span }), _)
    | Value::Fields(Some(Identifier { text, span }), _) = &node.value
    {
        return Some((text, *span));
    }
    if let Value::Word(text) | Value::Str(text) = &node.value {
        return Some((text, node.span));
    }
    None
}

impl<'n, 'p, 't> de::EnumAccess<'n> for EnumReader<'n, 'p, 't> {
    type Error = DeserializeError;
    type Variant = EnumReader<'n, 'p, 't>;

    fn variant_seed<V: DeserializeSeed<'n>>(
        self,
        seed: V,
    ) -> Result<(V::Value, Self), DeserializeError> {
        let name = seed.deserialize(KeyReader { name: self.name, span: self.node.span })?;
        Ok((name, self))
    }
}

impl<'n, 'p, 't> EnumReader<'n, 'p, 't> {
    fn into_args_deserializer(self) -> NodeDeserializer<'n, 'p, 't> {
        NodeDeserializer { node: self.node, path: self.path, format: None, args: true, cx: self.cx }
    }

    fn has_no_args(&self) -> bool {
        matches!(self.node.value, Value::Word(_) | Value::Str(_))
    }

    fn missing_args_error(self) -> DeserializeError {
        let error =
            super::deserializer_errors::arity_error(self.cx, self.path, self.node.span, (1, 0));
        self.cx.reject(self.node, error)
    }
}

impl<'n> de::VariantAccess<'n> for EnumReader<'n, '_, '_> {
    type Error = DeserializeError;

    fn unit_variant(self) -> Result<(), DeserializeError> {
        let count = self.node.items().len() + self.node.entries().len();
        if self.has_no_args() || count == 0 {
            return Ok(());
        }
        let error =
            super::deserializer_errors::arity_error(self.cx, self.path, self.node.span, (0, count));
        Err(self.cx.reject(self.node, error))
    }

    fn newtype_variant_seed<T: DeserializeSeed<'n>>(
        self,
        seed: T,
    ) -> Result<T::Value, DeserializeError> {
        let name = self.name;
        let (node, path) = (self.node, self.path.key(name));
        let reader = NodeDeserializer { node, path: &path, format: None, args: true, cx: self.cx };
        seed.deserialize(reader)
    }

    fn tuple_variant<V: Visitor<'n>>(
        self,
        len: usize,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        if self.has_no_args() {
            return Err(self.missing_args_error());
        }
        de::Deserializer::deserialize_tuple(self.into_args_deserializer(), len, visitor)
    }

    fn struct_variant<V: Visitor<'n>>(
        self,
        fields: KnownNames,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        de::Deserializer::deserialize_struct(self.into_args_deserializer(), "", fields, visitor)
    }
}

/// Deserializes a map key or variant name.
struct KeyReader<'n> {
    name: &'n str,
    span: Span,
}

impl<'n> de::Deserializer<'n> for KeyReader<'n> {
    type Error = DeserializeError;

    fn deserialize_any<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DeserializeError> {
        visitor.visit_borrowed_str(self.name)
    }

    fn deserialize_newtype_struct<V: Visitor<'n>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, DeserializeError> {
        if name == SPANNED {
            return visitor.visit_seq(SpannedKey { step: 0, key: self });
        }
        visitor.visit_newtype_struct(self)
    }

    serde::forward_to_deserialize_any! {
        <V: Visitor<'n>>
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf
        option unit unit_struct seq tuple tuple_struct map struct enum identifier ignored_any
    }
}

/// Yields a key's start offset, end offset and text, for `Spanned`.
struct SpannedKey<'n> {
    step: usize,
    key: KeyReader<'n>,
}

impl<'n> de::SeqAccess<'n> for SpannedKey<'n> {
    type Error = DeserializeError;

    fn next_element_seed<T: DeserializeSeed<'n>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, DeserializeError> {
        self.step += 1;
        let KeyReader { name, span } = self.key;
        if self.step > 2 {
            return seed.deserialize(KeyReader { name, span }).map(Some);
        }
        let bound = if self.step == 1 { span.start } else { span.end };
        let bound = u64::try_from(bound).unwrap_or(u64::MAX);
        seed.deserialize(bound.into_deserializer()).map(Some)
    }
}

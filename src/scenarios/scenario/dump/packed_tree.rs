//! A compact syntax tree without source spans, in two allocations.
//!
//! Objects cannot be converted until the whole dump has been read. In the meantime, the packed form uses
//! about as much memory as the source text, whereas JSON values would use ten times as much.

use serde_json::{Map, Value as Json};

use crate::syntax_tree::{SyntaxNode, Value};

/// A scalar, or the header of a string or collection with its length.
#[derive(Clone, Copy, Debug)]
enum PackedToken {
    Null,
    Bool(bool),
    Int(i32),
    /// A value that is stored as the next entry of [`PackedTree::others`].
    Other,
    Text(u32),
    Seq(u32),
    Map(u32),
}

/// A tree's values in document order.
#[derive(Debug, Default)]
pub(super) struct PackedTree {
    tokens: Vec<PackedToken>,
    /// All keys and strings, concatenated.
    texts: String,
    /// Floats and large integers, which are rare.
    others: Vec<Json>,
}

/// Converts a length to `u32`. Object size limits keep every length far below `u32::MAX`.
fn to_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

impl PackedTree {
    pub(super) fn from_node(node: &SyntaxNode) -> PackedTree {
        let mut packed = PackedTree::default();
        packed.push(node);
        packed.tokens.shrink_to_fit();
        packed.texts.shrink_to_fit();
        packed
    }

    /// Converts the packed tree to JSON, with the same result as calling [`SyntaxNode::json`] on the original
    /// tree.
    pub(super) fn to_json(&self) -> Json {
        PackedTreeCursor { tokens: &self.tokens, texts: &self.texts, others: &self.others }
            .read_value()
    }

    fn push_text(&mut self, text: &str) {
        self.tokens.push(PackedToken::Text(to_u32(text.len())));
        self.texts.push_str(text);
    }

    fn push(&mut self, node: &SyntaxNode) {
        match &node.value {
            Value::Str(text) => self.push_text(text),
            Value::Map(entries) => {
                self.tokens.push(PackedToken::Map(to_u32(entries.len())));
                for entry in entries {
                    self.push_text(&entry.key);
                    self.push(&entry.value);
                }
            }
            Value::Seq(items) => {
                self.tokens.push(PackedToken::Seq(to_u32(items.len())));
                items.iter().for_each(|item| self.push(item));
            }
            Value::Null => self.tokens.push(PackedToken::Null),
            Value::Bool(value) => self.tokens.push(PackedToken::Bool(*value)),
            Value::Int(_)
            | Value::Float(_)
            | Value::Word(_)
            | Value::Tuple(..)
            | Value::Fields(..) => {
                let small = node.int().and_then(|number| i32::try_from(number).ok());
                self.tokens.push(small.map_or(PackedToken::Other, PackedToken::Int));
                if small.is_none() {
                    self.others.push(node.json());
                }
            }
        }
    }
}

/// The part of a tree that remains to be unpacked.
struct PackedTreeCursor<'p> {
    tokens: &'p [PackedToken],
    texts: &'p str,
    others: &'p [Json],
}

impl PackedTreeCursor<'_> {
    fn read_value(&mut self) -> Json {
        let [token, rest @ ..] = self.tokens else { return Json::Null };
        self.tokens = rest;
        match *token {
            PackedToken::Null => Json::Null,
            PackedToken::Bool(value) => Json::Bool(value),
            PackedToken::Int(number) => Json::from(number),
            PackedToken::Other => self.others.split_off_first().cloned().unwrap_or_default(),
            PackedToken::Text(length) => {
                let (text, rest) = self.texts.split_at_checked(length as usize).unwrap_or_default();
                self.texts = rest;
                Json::String(text.to_owned())
            }
            PackedToken::Seq(count) => Json::Array((0..count).map(|_| self.read_value()).collect()),
            PackedToken::Map(count) => {
                let mut fields = Map::new();
                for _ in 0..count {
                    if let (Json::String(key), value) = (self.read_value(), self.read_value())
                        && !value.is_null()
                    {
                        fields.insert(key, value);
                    }
                }
                Json::Object(fields)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnostic::Diagnostics;
    use crate::source::{FileId, SourceFile};

    #[test]
    fn packed_tree_round_trips_to_the_same_json() {
        let text = "b: [ğ, '', ~, 1.5, -7, 5000000000, 18446744073709551615, {}]\na: ~\nc: {d: no}";
        let file = SourceFile::new("a.yaml", text);
        let part = (FileId::default(), file.whole());
        let root = &crate::yaml::parse_yaml_documents(&file, part, &mut Diagnostics::new())[0].root;
        assert_eq!(PackedTree::from_node(root).to_json(), root.json());
    }
}

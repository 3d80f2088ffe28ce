//! A syntax tree without its places, in two allocations.
//!
//! An object can be converted only when the whole dump has been read. Until then it takes about as
//! much memory in this form as in the file; as JSON values it would take ten times as much.

use serde_json::{Map, Value as Json};

use crate::scenario::syntax_tree::{Node, Value};

/// A value, or the beginning of one, with a length or a count.
#[derive(Clone, Copy, Debug)]
enum Token {
    Null,
    Bool(bool),
    Int(i32),
    /// The next of [`Packed::others`].
    Other,
    Text(u32),
    Seq(u32),
    Map(u32),
}

/// The values of a tree in the order of its text.
#[derive(Debug, Default)]
pub(super) struct Packed {
    tokens: Vec<Token>,
    /// All keys and texts, one after the other.
    texts: String,
    /// Rare values: fractions and large numbers.
    others: Vec<Json>,
}

/// The limits of an object keep every length and count far below the maximum.
fn narrow(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

impl Packed {
    pub(super) fn of(node: &Node) -> Packed {
        let mut packed = Packed::default();
        packed.push(node);
        packed.tokens.shrink_to_fit();
        packed.texts.shrink_to_fit();
        packed
    }

    /// The same as [`Node::json`] of the tree.
    pub(super) fn json(&self) -> Json {
        Cursor { tokens: &self.tokens, texts: &self.texts, others: &self.others }.value()
    }

    fn push_text(&mut self, text: &str) {
        self.tokens.push(Token::Text(narrow(text.len())));
        self.texts.push_str(text);
    }

    fn push(&mut self, node: &Node) {
        match &node.value {
            Value::Str(text) => self.push_text(text),
            Value::Map(entries) => {
                self.tokens.push(Token::Map(narrow(entries.len())));
                for entry in entries {
                    self.push_text(&entry.key);
                    self.push(&entry.value);
                }
            }
            Value::Seq(items) => {
                self.tokens.push(Token::Seq(narrow(items.len())));
                items.iter().for_each(|item| self.push(item));
            }
            Value::Null => self.tokens.push(Token::Null),
            Value::Bool(value) => self.tokens.push(Token::Bool(*value)),
            Value::Int(_)
            | Value::Float(_)
            | Value::Word(_)
            | Value::Tuple(..)
            | Value::Fields(..) => {
                let small = node.int().and_then(|number| i32::try_from(number).ok());
                self.tokens.push(small.map_or(Token::Other, Token::Int));
                if small.is_none() {
                    self.others.push(node.json());
                }
            }
        }
    }
}

/// What is not unpacked yet.
struct Cursor<'p> {
    tokens: &'p [Token],
    texts: &'p str,
    others: &'p [Json],
}

impl Cursor<'_> {
    fn value(&mut self) -> Json {
        let [token, rest @ ..] = self.tokens else { return Json::Null };
        self.tokens = rest;
        match *token {
            Token::Null => Json::Null,
            Token::Bool(value) => Json::Bool(value),
            Token::Int(number) => Json::from(number),
            Token::Other => self.others.split_off_first().cloned().unwrap_or_default(),
            Token::Text(length) => {
                let (text, rest) = self.texts.split_at_checked(length as usize).unwrap_or_default();
                self.texts = rest;
                Json::String(text.to_owned())
            }
            Token::Seq(count) => Json::Array((0..count).map(|_| self.value()).collect()),
            Token::Map(count) => {
                let mut fields = Map::new();
                for _ in 0..count {
                    if let (Json::String(key), value) = (self.value(), self.value())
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
    use crate::scenario::diagnostic::Diagnostics;
    use crate::scenario::source::{FileId, SourceFile};

    #[test]
    fn a_packed_tree_gives_the_json_of_the_tree() {
        let text = "b: [ğ, '', ~, 1.5, -7, 5000000000, 18446744073709551615, {}]\na: ~\nc: {d: no}";
        let file = SourceFile::new("a.yaml", text);
        let part = (FileId::default(), file.whole());
        let root = &crate::scenario::yaml::read(&file, part, &mut Diagnostics::new())[0].root;
        assert_eq!(Packed::of(root).json(), root.json());
    }
}

//! RON values that can be merged and printed.

use std::fmt;

use crate::kernel::OrderedMap;
use crate::scenario::source::SourceFile;
use crate::scenario::syntax_tree::{SyntaxNode, Value};

#[derive(Clone, Debug)]
pub(super) enum Ron {
    /// A scalar or a call such as `kubectl(…)`, stored as RON source text.
    Source(String),
    List(Vec<Ron>),
    Record(OrderedMap<String, Ron>),
    Map(OrderedMap<String, Ron>),
}

impl Ron {
    pub(super) fn from_node(node: &SyntaxNode, file: &SourceFile) -> Ron {
        let entries = node
            .entries()
            .iter()
            .map(|entry| (entry.key.clone(), Ron::from_node(&entry.value, file)));
        if let Value::Seq(items) = &node.value {
            Ron::List(items.iter().map(|item| Ron::from_node(item, file)).collect())
        } else if matches!(node.value, Value::Map(_)) {
            Ron::Map(entries.collect())
        } else if matches!(node.value, Value::Fields(None, _)) && node.entry("").is_none() {
            Ron::Record(entries.collect())
        } else if node.value == Value::Null {
            Ron::record([])
        } else {
            Ron::Source(file.slice(node.span).to_owned())
        }
    }

    pub(super) fn text(text: impl fmt::Display) -> Ron {
        Ron::Source(format!("{:?}", text.to_string()))
    }

    pub(super) fn texts(texts: impl IntoIterator<Item = impl fmt::Display>) -> Ron {
        Ron::List(texts.into_iter().map(Ron::text).collect())
    }

    pub(super) fn record<const N: usize>(fields: [(&str, Ron); N]) -> Ron {
        Ron::Record(fields.into_iter().map(|(key, value)| (key.to_owned(), value)).collect())
    }

    /// Appends lists, merges records and maps by key, and replaces anything else.
    pub(super) fn merge(&mut self, other: Ron) {
        match (self, other) {
            (Ron::List(items), Ron::List(more)) => items.extend(more),
            (Ron::Record(entries) | Ron::Map(entries), Ron::Record(more) | Ron::Map(more)) => {
                for (key, value) in more {
                    entries.entry(key).or_insert(Ron::Source(String::new())).merge(value);
                }
            }
            (old, new) => *old = new,
        }
    }

    /// Replaces a field of a record.
    pub(super) fn set(&mut self, field: &str, value: Ron) {
        if let Ron::Record(fields) = self {
            fields.insert(field.to_owned(), value);
        }
    }

    /// Appends to the list in a field of a record.
    pub(super) fn push(&mut self, field: &str, item: Ron) {
        self.merge(Ron::record([(field, Ron::List(vec![item]))]));
    }
}

impl fmt::Display for Ron {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (open, items, close): (_, Vec<String>, _) = match self {
            Ron::Source(text) => return f.write_str(text),
            Ron::List(items) => ('[', items.iter().map(Ron::to_string).collect(), ']'),
            Ron::Record(fields) => {
                ('(', fields.iter().map(|(key, value)| format!("{key}: {value}")).collect(), ')')
            }
            Ron::Map(entries) => {
                ('{', entries.iter().map(|(key, value)| format!("{key:?}: {value}")).collect(), '}')
            }
        };
        write!(f, "{open}{}{close}", items.join(",\n"))
    }
}

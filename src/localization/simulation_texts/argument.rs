//! Defines the argument type for diagnostics. Rust's coherence rules require its conversions to be in the
//! same crate as [`Key`].

#![warn(missing_docs)]

use super::{Key, LocalizedText};

/// A placeholder value: literal or localized text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PlaceholderValue {
    /// Literal text.
    Text(String),
    /// Localized text.
    Words(LocalizedText),
}

impl From<String> for PlaceholderValue {
    fn from(text: String) -> PlaceholderValue {
        PlaceholderValue::Text(text)
    }
}

impl From<&str> for PlaceholderValue {
    fn from(text: &str) -> PlaceholderValue {
        PlaceholderValue::Text(text.to_owned())
    }
}

impl<K: Key> From<K> for PlaceholderValue {
    fn from(word: K) -> PlaceholderValue {
        PlaceholderValue::Words(word.pair())
    }
}

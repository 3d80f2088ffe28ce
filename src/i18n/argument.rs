//! Defines the argument type for diagnostics. Rust's coherence rules require its conversions to be in the
//! same crate as [`Key`].

#![warn(missing_docs)]

use super::{Key, LocalizedText};

/// A placeholder value: literal or localized text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Arg {
    /// Literal text.
    Text(String),
    /// Localized text.
    Words(LocalizedText),
}

impl From<String> for Arg {
    fn from(text: String) -> Arg {
        Arg::Text(text)
    }
}

impl From<&str> for Arg {
    fn from(text: &str) -> Arg {
        Arg::Text(text.to_owned())
    }
}

impl<K: Key> From<K> for Arg {
    fn from(word: K) -> Arg {
        Arg::Words(word.pair())
    }
}

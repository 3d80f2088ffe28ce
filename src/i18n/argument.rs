//! An argument of a diagnostic. Coherence requires its conversions to be in the package of [`Key`].

#![warn(missing_docs)]

use super::{Key, Pair};

/// What fills a hole: the user's own word, or a word of the table that has two languages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Arg {
    /// Shown as it is.
    Text(String),
    /// Shown in the reader's language.
    Words(Pair),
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

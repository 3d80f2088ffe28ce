//! The word lists of catalogue entries.

use serde::Deserialize;

use crate::api::Str;
use crate::reference::contains_word;

/// A list of names, stored as one whitespace-separated string.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(transparent)]
pub(crate) struct WordList(Str);

impl WordList {
    pub(crate) fn contains_name(&self, name: &str) -> bool {
        contains_word(&self.0, name)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.split_ascii_whitespace()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.iter().next().is_none()
    }
}

/// Checks whether a short list of names contains a given name.
pub(crate) trait ContainsName {
    fn has(&self, name: &str) -> bool;
}

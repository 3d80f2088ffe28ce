//! The topics of the course notes and the run that demonstrates each: `book/rows.ron`.

use serde::Deserialize;

use crate::scenario::Loaded;

use super::ron_loader;

/// A thing that the notes name.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Row {
    /// The row of table A: `A51`.
    pub id: String,
    /// What the notes call it.
    pub name: String,
    /// Words with which the book teaches it; they stand under the heading that carries its id.
    #[serde(default)]
    pub says: String,
    /// The scenario that shows it; empty when only prose can tell it.
    #[serde(default)]
    pub scenario: String,
    /// The expectation of that scenario that would break without it, by its note.
    #[serde(default)]
    pub shows: String,
}

/// Reads the file of the rows.
#[must_use]
pub fn parse(name: &str, text: &str) -> Loaded<Vec<Row>> {
    ron_loader::one(name, text, "rows")
}

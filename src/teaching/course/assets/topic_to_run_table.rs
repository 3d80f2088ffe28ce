//! The topics of the course notes and the run that demonstrates each: `book/rows.ron`.

use serde::Deserialize;

use crate::scenario::LoadOutcome;

use super::ron_loader;

/// A topic of the course notes.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Row")]
pub struct TopicRow {
    /// The row of table A: `A51`.
    pub id: String,
    /// The topic name in the notes.
    pub name: String,
    /// A phrase that must appear in the book, under the heading with this ID.
    #[serde(default)]
    pub says: String,
    /// The scenario that demonstrates the topic. Empty if it is covered only in prose.
    #[serde(default)]
    pub scenario: String,
    /// Identifies the scenario expectation that depends on this behavior, using the text of the expectation's
    /// note.
    #[serde(default)]
    pub shows: String,
}

/// Parses the topic table.
pub fn parse(name: &str, text: &str) -> LoadOutcome<Vec<TopicRow>> {
    ron_loader::from_str(name, text, "rows")
}

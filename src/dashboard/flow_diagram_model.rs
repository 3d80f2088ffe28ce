//! The model of a left-to-right flow diagram: an API call through its access checks, a request from
//! DNS name to response, or a key through a controller's work queue.
//!
//! It keeps the laws of the map: quiet when well, and colour only where the way ends.

use super::page_model::{Role, Target, Text};

/// A sentence, and the way that it speaks of. It stands at the top of its page and stays in sight.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Diagram {
    /// What it stands for, where no line below it does.
    pub target: Option<Target>,
    /// The one thing to know.
    pub says: Text,
    /// From left to right; none where the lines below are the picture.
    pub stations: Vec<Station>,
}

/// What happens at a station.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Passing {
    /// Nothing is decided here.
    Plain,
    /// It lets through.
    Passes,
    /// Something waits or is at risk here, and the way goes on.
    Holds,
    /// The way ends here.
    Stops,
    /// The way leads past it.
    Skipped,
    /// The way has ended before.
    Unreached,
}

/// A station.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Station {
    /// Its name.
    pub name: String,
    /// What happens there.
    pub passing: Passing,
    /// The same in a word; its sign goes with [`Passing`].
    pub word: String,
    /// More of it, the most important first.
    pub more: Vec<String>,
}

impl Passing {
    /// Its sign, and the role of the sign and its word.
    #[must_use]
    pub const fn look(self) -> (&'static str, Role) {
        match self {
            Passing::Plain => ("", Role::Strong),
            Passing::Passes => ("✔ ", Role::Good),
            Passing::Holds => ("▲ ", Role::Warning),
            Passing::Stops => ("✖ ", Role::Bad),
            Passing::Skipped | Passing::Unreached => ("", Role::Faint),
        }
    }
}

impl Station {
    /// A station with its word.
    #[must_use]
    pub fn new(name: &str, passing: Passing, word: &str) -> Station {
        Station { name: name.to_owned(), passing, word: word.to_owned(), more: Vec::new() }
    }

    /// The same with one more line, unless that is empty.
    #[must_use]
    pub fn and(mut self, line: &str) -> Station {
        self.more.extend((!line.is_empty()).then(|| line.to_owned()));
        self
    }

    /// In a sentence.
    #[must_use]
    pub fn said(&self) -> String {
        let parts: Vec<&str> =
            std::iter::once(&self.word).chain(&self.more).map(String::as_str).collect();
        format!("{}: {}", self.name, parts.join("; "))
    }
}

//! The model of a left-to-right flow diagram: an API call through its access checks, a request from
//! DNS name to response, or a key through a controller's work queue.
//!
//! Like the cluster map, the diagram uses muted colours when everything is healthy and highlights only the
//! stage where the flow stops.

use super::page_model::{Role, Target, Text};

/// A flow diagram with a caption, pinned to the top of its page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FlowDiagram {
    /// The item that selecting the diagram refers to. It is set only if no line below the diagram refers to
    /// the same item.
    pub target: Option<Target>,
    /// A one-sentence summary.
    pub says: Text,
    /// The stages from left to right. Empty if only the caption is needed.
    pub stations: Vec<FlowStage>,
}

/// The outcome of a stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StageOutcome {
    /// The stage makes no decision.
    Plain,
    /// The flow passes the stage.
    Passes,
    /// The flow continues, but is delayed or at risk.
    Holds,
    /// The flow stops at this stage.
    Stops,
    /// The flow bypasses this stage.
    Skipped,
    /// The flow stopped at an earlier stage.
    Unreached,
}

/// One box of a flow diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FlowStage {
    /// The name of the stage.
    pub name: String,
    /// The outcome of the stage.
    pub passing: StageOutcome,
    /// A short status, shown with the icon of the [`StageOutcome`].
    pub word: String,
    /// Detail lines, most important first.
    pub more: Vec<String>,
}

impl StageOutcome {
    /// Returns the icon and the style of the status.
    pub const fn look(self) -> (&'static str, Role) {
        match self {
            StageOutcome::Plain => ("", Role::Strong),
            StageOutcome::Passes => ("✔ ", Role::Good),
            StageOutcome::Holds => ("▲ ", Role::Warning),
            StageOutcome::Stops => ("✖ ", Role::Bad),
            StageOutcome::Skipped | StageOutcome::Unreached => ("", Role::Faint),
        }
    }
}

impl FlowStage {
    /// Creates a stage without detail lines.
    pub fn new(name: &str, passing: StageOutcome, word: &str) -> FlowStage {
        FlowStage { name: name.to_owned(), passing, word: word.to_owned(), more: Vec::new() }
    }

    /// Adds a detail line unless it is empty.
    #[must_use]
    pub fn and(mut self, line: &str) -> FlowStage {
        self.more.extend((!line.is_empty()).then(|| line.to_owned()));
        self
    }

    /// Describes the stage in one sentence.
    pub fn said(&self) -> String {
        let parts: Vec<&str> =
            std::iter::once(&self.word).chain(&self.more).map(String::as_str).collect();
        format!("{}: {}", self.name, parts.join("; "))
    }
}

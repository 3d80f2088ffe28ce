//! The question registry. To add a question, create its module and add it to [`QUESTIONS`].
//!
//! `losses` and `drains` contain code that several questions share.

mod drain_all;
mod drains;
mod fits;
mod lose_node;
mod lose_zone;
mod losses;
mod remove_nodes;
mod rollout;
mod spike;

use crate::ui_texts::ask::AskQuestionText;

use super::answer::QuestionAnswer;
use super::study::{AskError, ClusterDumpStudy};

/// All questions, in the order of the help and the full report.
pub const QUESTIONS: &[QuestionSpec] = &[
    lose_node::QUESTION,
    lose_zone::QUESTION,
    drain_all::QUESTION,
    fits::QUESTION,
    rollout::QUESTION,
    spike::QUESTION,
    remove_nodes::QUESTION,
];

/// The definition of a question, which drives the parser, the help and the full report.
#[derive(Debug)]
pub struct QuestionSpec {
    pub name: &'static str,
    /// The argument names in the Turkish help. Brackets mark an optional argument.
    pub arguments: &'static [&'static str],
    pub about: AskQuestionText,
    /// The question-specific options.
    pub options: &'static [&'static str],
    /// Whether a negative answer to this question indicates a risk, and therefore affects the exit code of
    /// the full report.
    pub failure_is_risk: bool,
    pub ask: fn(&ClusterDumpStudy, &[String]) -> Result<Vec<QuestionAnswer>, AskError>,
}

impl QuestionSpec {
    pub fn required_arg_count(&self) -> usize {
        self.arguments.iter().filter(|arg| !arg.starts_with('[')).count()
    }

    /// Whether the question takes any number of manifest files as its arguments.
    pub fn takes_files(&self) -> bool {
        self.arguments == ["DOSYA"]
    }
}

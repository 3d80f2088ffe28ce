//! The questions: one file each. To add one, write its file and add a line to [`QUESTIONS`].
//!
//! `losses` and `drains` hold what several questions share.

mod drain_all;
mod drains;
mod fits;
mod lose_node;
mod lose_zone;
mod losses;
mod remove_nodes;
mod rollout;
mod spike;

use crate::texts::ask::Asking;

use super::answer::Answer;
use super::study::{Refusal, Study};

/// All questions, in the order of the help and of the whole report.
pub const QUESTIONS: &[Question] = &[
    lose_node::QUESTION,
    lose_zone::QUESTION,
    drain_all::QUESTION,
    fits::QUESTION,
    rollout::QUESTION,
    spike::QUESTION,
    remove_nodes::QUESTION,
];

/// A question. The parser, the help and the whole report all come from it.
#[derive(Debug)]
pub struct Question {
    pub name: &'static str,
    /// Its arguments in the Turkish help; brackets mark an optional one.
    pub arguments: &'static [&'static str],
    pub about: Asking,
    /// The options that only some questions take.
    pub options: &'static [&'static str],
    /// Whether "no" is a risk. If not, it does not decide the exit code of the whole report.
    pub is_a_risk: bool,
    pub ask: fn(&Study, &[String]) -> Result<Vec<Answer>, Refusal>,
}

impl Question {
    /// How many arguments it cannot do without.
    pub fn needs(&self) -> usize {
        self.arguments.iter().filter(|own| !own.starts_with('[')).count()
    }
}

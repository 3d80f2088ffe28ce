//! The texts of `prova ask`.

mod answers;
mod command;
mod dump;
pub mod findings;

pub use answers::{AnswerNoteText, AnswerSummaryText, ProblemText, RemedyText};
pub use command::{AskCommandText, AskQuestionText, AskReportLabel, AssumptionText};
pub use dump::DumpText;

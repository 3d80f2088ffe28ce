//! The texts of `prova ask`.

mod answers;
mod command;

pub use answers::{AnswerNoteText, AnswerSummaryText, ProblemText, RemedyText};
pub use command::{AskCommandText, AskQuestionText, AskReportLabel, AssumptionText};

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::assert_complete;

    #[test]
    fn all_messages_have_english_and_turkish_text() {
        assert_complete::<AskQuestionText>();
        assert_complete::<AssumptionText>();
        assert_complete::<RemedyText>();
        assert_complete::<AskCommandText>();
        assert_complete::<ProblemText>();
        assert_complete::<AskReportLabel>();
        assert_complete::<AnswerNoteText>();
        assert_complete::<AnswerSummaryText>();
    }
}

//! The texts of `prova ask`.

mod answers;
mod command;
mod dump;
pub mod findings;

pub use answers::{AnswerNoteText, AnswerSummaryText, ProblemText, RemedyText};
pub use command::{AskCommandText, AskQuestionText, AskReportLabel, AssumptionText};
pub use dump::DumpText;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::assert_all_keys_translated;

    #[test]
    fn all_messages_have_english_and_turkish_text() {
        assert_all_keys_translated::<AskQuestionText>();
        assert_all_keys_translated::<AssumptionText>();
        assert_all_keys_translated::<RemedyText>();
        assert_all_keys_translated::<DumpText>();
        assert_all_keys_translated::<AskCommandText>();
        assert_all_keys_translated::<ProblemText>();
        assert_all_keys_translated::<AskReportLabel>();
        assert_all_keys_translated::<AnswerNoteText>();
        assert_all_keys_translated::<AnswerSummaryText>();
    }
}

//! Counts solved exercises or correct answers, with the optional ones apart from the required ones.

use crate::dashboard::page_model::{Role, Text};
use crate::ui_texts::dashboard::chapter_end::ChapterEndText;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang};

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Score {
    required: usize,
    required_done: usize,
    optional: usize,
    optional_done: usize,
}

impl Score {
    pub(super) fn count(
        ids: &[String],
        optional: &[&str],
        is_done: &dyn Fn(&str) -> bool,
    ) -> Score {
        let mut score = Score::default();
        for id in ids {
            if optional.contains(&id.as_str()) {
                score.optional += 1;
                score.optional_done += usize::from(is_done(id));
            } else {
                score.required += 1;
                score.required_done += usize::from(is_done(id));
            }
        }
        score
    }

    pub(super) fn include(&mut self, other: Score) {
        self.required += other.required;
        self.required_done += other.required_done;
        self.optional += other.optional;
        self.optional_done += other.optional_done;
    }

    /// Formats the score for the list of chapters: `✔ 2/2 +1`.
    pub(super) fn cell(self, ascii: bool) -> Text {
        let text = self.required_text(ascii);
        if self.optional_done == 0 {
            return text;
        }
        text.and(Role::Faint, format!(" +{}", self.optional_done))
    }

    /// Formats the score for a chapter's summary: `✔ 2/2  (optional: 1/3)`.
    pub(super) fn line(self, lang: Lang, ascii: bool) -> Text {
        let text = self.required_text(ascii);
        if self.optional == 0 {
            return text;
        }
        let label = GuidedPathText::Optional.text(lang);
        text.and(Role::Faint, format!("  ({label}: {}/{})", self.optional_done, self.optional))
    }

    /// Formats the score for a sentence: `2/2 (+1 optional)`.
    pub(super) fn total(self, lang: Lang) -> String {
        let required = format!("{}/{}", self.required_done, self.required);
        if self.optional_done == 0 {
            return required;
        }
        let args = [("required", required), ("count", self.optional_done.to_string())];
        ChapterEndText::PlusOptional.fill(lang, &args)
    }

    /// Empty if nothing is required.
    fn required_text(self, ascii: bool) -> Text {
        let role = match self.required_done {
            _ if self.required == 0 => return Text::default(),
            0 => Role::Waiting,
            done if done < self.required => Role::Starting,
            _ => Role::Good,
        };
        Text::state(role, format!("{}/{}", self.required_done, self.required), ascii)
    }
}

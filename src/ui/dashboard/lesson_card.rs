//! The view model of a step-by-step lesson, which contains the learner's position and the text of the current
//! step.

use super::page_model::Text;

/// The text and progress indicator displayed during a step-by-step lesson.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct LessonCard {
    /// The chapter label, such as `Chapter 3`.
    pub chapter: String,
    /// The chapter's title.
    pub title: String,
    /// The chapter's step kinds, each with a flag that is true for the current one.
    pub parts: Vec<(String, bool)>,
    /// The step number and total, such as `4/31`.
    pub count: String,
    /// The note that the step is optional. Empty for a required step.
    pub optional: String,
    /// Where the text is shown.
    pub place: CardPlacement,
    /// The heading that is shown when the lesson text appears below the simulation view.
    pub heading: Text,
    /// The page number and total, if the text has several pages.
    pub page: String,
    /// The visible rows of the text.
    pub rows: Vec<LessonRow>,
    /// Whether the rows end with the buttons of a figure, which no notice may cover.
    pub(super) has_buttons: bool,
}

/// Where a step's text is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CardPlacement {
    /// Full screen.
    Page,
    /// Below the simulation view.
    Below,
    /// Hidden, because an exercise or the kubectl prompt fills the screen.
    Nowhere,
}

/// A row of a step's text.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct LessonRow {
    /// The text of the row.
    pub text: Text,
    /// Whether the row continues the paragraph above.
    pub continues: bool,
    /// Whether the row belongs to the selected option.
    pub is_chosen: bool,
    /// The text that a screen reader speaks instead of a table row.
    pub(super) spoken: Option<String>,
}

/// A paragraph before it is laid out.
#[derive(Clone, Debug, Default)]
pub(super) struct Paragraph {
    /// A prefix such as a bullet. Continuation rows are indented by its width.
    pub(super) lead: Text,
    pub(super) text: Text,
    /// Omits the blank row above the paragraph and avoids a page break before it.
    pub(super) is_joined: bool,
    /// Avoids a page break after the paragraph.
    pub(super) keep_with_next: bool,
    /// Code may extend into the right margin.
    pub(super) is_code: bool,
    pub(super) is_chosen: bool,
    pub(super) spoken: Option<String>,
}

impl Paragraph {
    pub(super) fn new(text: Text) -> Paragraph {
        Paragraph { text, ..Paragraph::default() }
    }

    /// Attaches the paragraph to the previous one.
    pub(super) fn joined_to_previous(self) -> Paragraph {
        Paragraph { is_joined: true, ..self }
    }
}

impl LessonCard {
    /// Returns the visible rows joined into paragraphs.
    pub fn paragraphs(&self) -> Vec<String> {
        let join_rows = |rows: &[LessonRow]| {
            let mut parts =
                rows.iter().map(|row| row.spoken.clone().unwrap_or_else(|| row.text.letters()));
            let first = parts.next().unwrap_or_default();
            parts.fold(first, |joined, part| format!("{joined} {}", part.trim()))
        };
        let texts = self.rows.chunk_by(|_, next| next.continues).map(join_rows);
        texts.filter(|text| !text.trim().is_empty()).collect()
    }
}

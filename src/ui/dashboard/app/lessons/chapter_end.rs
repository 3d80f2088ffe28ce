//! The last step of a chapter: its summary, and the choice between the short course and the book's order.

use crate::course::chapter::TextBlock;
use crate::course::notes_appendix::headings_covered_by;
use crate::course::recaps::recap;
use crate::course::short_course::{SHORT_COURSE, short_course_chapter};
use crate::dashboard::app::exercises::Exercises;
use crate::dashboard::app::kubectl_prompt::KubectlPrompt;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::lesson_card::Paragraph;
use crate::dashboard::lesson_prose::blocks_to_paragraphs;
use crate::dashboard::page_model::{Role, Text};
use crate::ui_texts::dashboard::chapter_end::{ChapterEndText, NEXT_ACTIVITIES};
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang};

use super::LessonNavigator;
use super::guided_answers::AnswerInputKind;
use super::guided_pages::{message_paragraph, option_paragraphs, render_labeled_value};
use super::guided_path::GuidedPath;
use super::home_page::{chapter_number, find_outline};

/// The positions of the two options of the choice.
const SHORT_COURSE_OPTION: usize = 0;
const BOOK_ORDER_OPTION: usize = 1;
pub(super) const ROUTE_OPTIONS: usize = 2;
/// The maximum length of the list of course note headings, so that its sentence fits two rows of 80 columns.
const HEADING_CHARS_MAX: usize = 80;

impl LessonNavigator {
    /// Whether the short course and the book go on differently after the open chapter.
    pub(super) fn has_route_choice(&self) -> bool {
        let Some(id) = self.open_chapter_id() else { return false };
        SHORT_COURSE.contains(&id) && short_course_chapter(id, 1) != self.chapter_at_offset(1)
    }

    /// Whether the learner came to the open chapter by the short course: they have begun its previous chapter,
    /// but not the book's.
    fn follows_short_course(&self) -> bool {
        let is_begun = |id: &str| self.lessons.chapters.contains_key(id);
        let previous = self.open_chapter_id().and_then(|id| short_course_chapter(id, -1));
        previous.is_some_and(is_begun) && !self.chapter_at_offset(-1).is_some_and(is_begun)
    }

    /// The option that keeps the learner on the route by which they came. Where the routes first part, that is the
    /// short course, unless the learner has begun the book's next chapter.
    pub(super) fn default_route_option(&self) -> usize {
        let previous = self.open_chapter_id().and_then(|id| short_course_chapter(id, -1));
        let is_begun = |id: &str| self.lessons.chapters.contains_key(id);
        let is_undecided = previous == self.chapter_at_offset(-1)
            && !self.chapter_at_offset(1).is_some_and(is_begun);
        if self.follows_short_course() || is_undecided {
            SHORT_COURSE_OPTION
        } else {
            BOOK_ORDER_OPTION
        }
    }

    /// The chapter that Enter opens from the summary, or `None` for the list of chapters.
    pub(super) fn next_chapter(&self) -> Option<&'static str> {
        let guide = self.guide.as_ref()?;
        if self.has_route_choice() && guide.form.cursor == Some(SHORT_COURSE_OPTION) {
            return short_course_chapter(&guide.lesson.front_matter.id, 1);
        }
        self.chapter_at_offset(1)
    }

    /// Whether the summary is on its last page, and a chapter follows.
    pub(super) fn enter_opens_chapter(
        &self,
        ui: &UiState,
        kubectl: &KubectlPrompt,
        exercises: &Exercises,
    ) -> bool {
        let last_page = self.step_pages(ui, kubectl, exercises).len().saturating_sub(1);
        self.next_chapter().is_some()
            && self.guide.as_ref().is_some_and(|guide| guide.page >= last_page)
    }

    pub(super) fn previous_chapter(&self) -> Option<&'static str> {
        if self.follows_short_course() {
            return short_course_chapter(self.open_chapter_id()?, -1);
        }
        self.chapter_at_offset(-1)
    }

    fn route_choice_paragraphs(&self, ui: &UiState, guide: &GuidedPath) -> Vec<Paragraph> {
        let lang = ui.display.lang;
        let option = |key: GuidedPathText, id: Option<&str>| match id.and_then(find_outline) {
            Some(next) => {
                let number = chapter_number(&next.head.id);
                key.fill(lang, &[("number", number), ("title", next.title(lang))])
            }
            None => GuidedPathText::ToChapterList.text(lang).to_owned(),
        };
        let next = short_course_chapter(&guide.lesson.front_matter.id, 1);
        let options = [
            option(GuidedPathText::ByShortCourse, next),
            option(GuidedPathText::ByBookOrder, self.chapter_at_offset(1)),
        ];
        let options = option_paragraphs(ui, &guide.form, AnswerInputKind::SingleChoice, &options);
        let mut paragraphs = vec![message_paragraph(ui, Role::Strong, GuidedPathText::ChooseRoute)];
        paragraphs.extend(options.into_iter().map(Paragraph::joined_to_previous));
        paragraphs
    }

    /// What the learner can do after the short course, their totals, and the commands to try next.
    fn route_ending_paragraphs(&self, lang: Lang, exercises: &Exercises) -> Vec<Paragraph> {
        let totals = self.course_totals(lang, exercises, |id| SHORT_COURSE.contains(&id));
        let mut paragraphs = vec![
            Paragraph::new(Text::new(Role::Title, ChapterEndText::RouteDone.text(lang))),
            Paragraph::new(Text::plain(ChapterEndText::Skills.text(lang))),
            Paragraph::new(Text::plain(totals)),
            Paragraph::new(Text::new(Role::Strong, ChapterEndText::TryNext.text(lang))),
        ];
        for activity in NEXT_ACTIVITIES {
            let command = Text::new(Role::Key, format!("{:<30}", activity.command));
            let line = command.and(Role::Plain, activity.label.text(lang));
            paragraphs.push(Paragraph::new(line).joined_to_previous());
        }
        // The ending shares one page with the choice that follows it.
        paragraphs.iter_mut().for_each(|paragraph| paragraph.keep_with_next = true);
        paragraphs
    }

    pub(super) fn build_summary_paragraphs(
        &self,
        ui: &UiState,
        exercises: &Exercises,
        guide: &GuidedPath,
    ) -> Vec<Paragraph> {
        let (lang, id) = (ui.display.lang, &guide.lesson.front_matter.id);
        let mut paragraphs = vec![message_paragraph(ui, Role::Title, GuidedPathText::ChapterDone)];
        let recap = recap(id, lang).into_iter().map(|point| TextBlock::Item(point.to_owned()));
        paragraphs.extend(blocks_to_paragraphs(&recap.collect::<Vec<_>>(), ui.display.size.0));
        paragraphs.extend(notes_paragraph(id, lang));
        let before_scores = paragraphs.len();
        let names = [
            GuidedPathText::ColumnLesson,
            GuidedPathText::ColumnPrediction,
            GuidedPathText::ColumnExercises,
            GuidedPathText::ColumnQuiz,
        ];
        let mut cells = Vec::new();
        if let Some(outline) = find_outline(id) {
            cells.extend(self.lesson_cells(ui, outline));
            let scores = self.chapter_scores(exercises, outline);
            cells.extend(scores.map(|score| score.line(lang, ui.display.ascii)));
        }
        for (name, text) in names.into_iter().zip(cells).filter(|(_, text)| !text.0.is_empty()) {
            let is_joined = paragraphs.len() > before_scores;
            paragraphs.push(Paragraph {
                text,
                is_joined,
                ..render_labeled_value(ui, name, Role::Plain, "")
            });
        }
        let revisit = message_paragraph(ui, Role::Faint, GuidedPathText::Revisit);
        paragraphs.push(revisit.joined_to_previous());
        if SHORT_COURSE.last() == Some(&id.as_str()) {
            paragraphs.extend(self.route_ending_paragraphs(lang, exercises));
        }
        if self.has_route_choice() {
            paragraphs.extend(self.route_choice_paragraphs(ui, guide));
        } else if let Some(next) = self.chapter_at_offset(1).and_then(find_outline) {
            let key = if SHORT_COURSE.contains(&id.as_str()) {
                GuidedPathText::NextInBoth
            } else {
                GuidedPathText::NextChapter
            };
            let next = key.fill(lang, &[("title", next.title(lang))]);
            paragraphs.push(Paragraph::new(Text::new(Role::Strong, next)));
        } else {
            paragraphs.push(message_paragraph(ui, Role::Title, GuidedPathText::CourseDone));
            paragraphs.push(Paragraph::new(Text::plain(self.course_totals(
                lang,
                exercises,
                |_| true,
            ))));
            paragraphs.push(message_paragraph(ui, Role::Plain, GuidedPathText::AfterCourse));
        }
        paragraphs
    }
}

/// Names the first headings of the course notes that a chapter covers, if it covers any.
fn notes_paragraph(chapter: &str, lang: Lang) -> Option<Paragraph> {
    let mut headings = headings_covered_by(chapter, lang).into_iter();
    let mut list = headings.next()?.to_owned();
    for heading in headings {
        let longer = format!("{list} · {heading}");
        if longer.chars().count() > HEADING_CHARS_MAX {
            list.push_str(" …");
            break;
        }
        list = longer;
    }
    let text = ChapterEndText::InNotes.fill(lang, &[("headings", list)]);
    Some(Paragraph::new(Text::new(Role::Faint, text)).joined_to_previous())
}

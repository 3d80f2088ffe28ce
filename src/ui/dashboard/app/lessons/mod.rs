//! The guided path through the course, and the course overview.

mod change_playback;
mod chapter_end;
mod figure_card;
mod guided_answers;
mod guided_figure;
mod guided_keys;
mod guided_kubectl;
mod guided_pages;
mod guided_path;
mod guided_run;
mod home_page;
mod notes_pages;
mod scores;

use crate::course::lesson_progress::LessonProgress;

use super::exercises::Exercises;
use super::kubectl_prompt::KubectlPrompt;
use super::ui_state::UiState;

/// The open chapter, and the learner's progress in all chapters.
#[derive(Debug, Default)]
pub(super) struct LessonNavigator {
    lessons: LessonProgress,
    unsaved: guided_path::UnsavedChanges,
    /// The open chapter of the guided path. Its runs are in `session`.
    guide: Option<Box<guided_path::GuidedPath>>,
    /// The clock at the prompt of the open step, or of a scene in the browser.
    change_playback: Option<change_playback::ChangePlayback>,
}

/// The parts of the dashboard that a lesson step opens and closes.
pub(super) struct LessonContext<'a> {
    pub(super) ui: &'a mut UiState,
    pub(super) kubectl: &'a mut KubectlPrompt,
    pub(super) exercises: &'a mut Exercises,
}

/// The result of passing a key press to a lesson.
pub(super) enum KeyOutcome {
    /// The lesson did not handle the key, so it should be passed to the prompt or the panels.
    Ignored,
    Handled,
    /// The learner entered this command line in a kubectl step.
    Entered(String),
}

impl LessonNavigator {
    pub(super) fn is_active(&self) -> bool {
        self.guide.is_some()
    }

    pub(super) fn close_lesson(&mut self) {
        (self.guide, self.change_playback) = (None, None);
    }

    /// Opens a step of the current chapter at its beginning.
    pub(super) fn open_step(&mut self, cx: &mut LessonContext<'_>, step: usize) {
        self.go_to_step(cx, step, guided_path::EntryDirection::Forward);
    }

    pub(super) fn is_seeking(&self, ui: &UiState) -> bool {
        let seeks = self.guide.as_ref().is_some_and(|guide| guide.phase.is_seeking());
        ui.session.as_ref().is_some_and(|session| seeks || session.is_seeking())
    }

    pub(super) fn open_chapter_id(&self) -> Option<&str> {
        self.guide.as_ref().map(|guide| guide.lesson.front_matter.id.as_str())
    }

    pub(super) fn lessons(&self) -> &LessonProgress {
        &self.lessons
    }
}

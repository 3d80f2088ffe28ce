//! Tracks the learner's position in the step-by-step lessons and navigates between steps.

use std::sync::Arc;

use crate::course::lesson_progress::LessonProgress;
use crate::course::lesson_steps::{Lesson, LessonStep, WatchStep, load_lesson};
use crate::dashboard::app::menus::prompt_actions::MenuAction;
use crate::dashboard::app::menus::prompt_overlay::{MenuItem, PromptKind};
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::screen::build_screen;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::page_model::{Role, Text};
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang};

use super::change_playback::ChangePlayback;
use super::figure_card::FigureResult;
use super::guided_answers::AnswerForm;
use super::guided_kubectl::KubectlStepState;
use super::guided_run::WatchPhase;
use super::home_page::chapter_outlines;
use super::{LessonContext, LessonNavigator};

/// The open chapter, and the state of its current step.
#[derive(Debug)]
pub(super) struct GuidedPath {
    pub(super) lesson: Arc<Lesson>,
    pub(super) step: usize,
    /// The index of the current page. An index past the end selects the last page.
    pub(super) page: usize,
    pub(super) form: AnswerForm,
    pub(super) phase: WatchPhase,
    pub(super) kubectl_step: KubectlStepState,
    pub(super) figure_result: FigureResult,
    /// Why the step's run or exercise cannot be opened.
    pub(super) error: Option<String>,
    /// The most recently watched run, kept for reuse by the next step with the same scenario.
    pub(super) cached_session: Option<Box<OpenScenario>>,
}

/// Changes that the host still has to persist.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct UnsavedChanges {
    pub(super) lessons: bool,
    pub(super) language: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EntryDirection {
    /// Starts on the first page and plays the run.
    Forward,
    /// Starts on the last page, with the run paused at the step's end time.
    Back,
}

impl GuidedPath {
    pub(super) fn current_step(&self) -> &LessonStep {
        self.lesson.steps.get(self.step).unwrap_or(&LessonStep::Summary)
    }

    /// The label of a step in the step indicator.
    pub(super) fn step_label(&self, index: usize) -> GuidedPathText {
        let before = self.lesson.steps.iter().take(index).rev();
        let mut answered = before.filter_map(|step| match step {
            LessonStep::Predict(_) => Some(false),
            LessonStep::Watch(watch) => watch.answers.as_ref().map(|_| true),
            LessonStep::Read(_)
            | LessonStep::Kubectl(_)
            | LessonStep::Figure(_)
            | LessonStep::Exercise(_)
            | LessonStep::Question(_)
            | LessonStep::Summary => None,
        });
        let is_answered = answered.next() == Some(true);
        match self.lesson.steps.get(index) {
            Some(LessonStep::Watch(watch)) if watch.answers.is_some() => GuidedPathText::PartResult,
            Some(LessonStep::Read(_) | LessonStep::Watch(_)) if is_answered => {
                GuidedPathText::PartExplanation
            }
            Some(LessonStep::Read(_)) => GuidedPathText::PartRead,
            Some(LessonStep::Watch(_)) => GuidedPathText::PartWatch,
            Some(LessonStep::Predict(_)) => GuidedPathText::PartPredict,
            Some(LessonStep::Figure(_)) => GuidedPathText::PartFigure,
            Some(LessonStep::Kubectl(_)) => GuidedPathText::PartKubectl,
            Some(LessonStep::Exercise(_)) => GuidedPathText::PartExercise,
            Some(LessonStep::Question(_)) => GuidedPathText::PartQuiz,
            Some(LessonStep::Summary) | None => GuidedPathText::PartSummary,
        }
    }

    /// The position of the current step among the steps with the same label, and their count.
    pub(super) fn step_number_args(&self) -> [(&'static str, String); 2] {
        let label = self.step_label(self.step);
        let count = |end: usize| (0..end).filter(|index| self.step_label(*index) == label).count();
        let (number, total) = (count(self.step + 1), count(self.lesson.steps.len()));
        [("number", number.to_string()), ("all", total.to_string())]
    }
}

impl LessonNavigator {
    pub(crate) fn set_lessons(&mut self, lessons: LessonProgress) {
        self.lessons = lessons;
    }

    pub(crate) fn unsaved_lessons(&mut self) -> Option<&LessonProgress> {
        std::mem::take(&mut self.unsaved.lessons).then_some(&self.lessons)
    }

    pub(crate) fn unsaved_language(&mut self, ui: &UiState) -> Option<Lang> {
        std::mem::take(&mut self.unsaved.language).then_some(ui.display.lang)
    }

    pub(crate) fn resume_course(&mut self, cx: &mut LessonContext<'_>, chapter: Option<&str>) {
        let before = self.unsaved;
        match chapter {
            Some(id) => self.open_chapter(cx, id),
            None => {
                let id = self.current_chapter(cx.exercises);
                let step = self.lessons.chapters.get(&id).map_or(0, |record| record.step);
                self.open_lesson(cx, &id, step, EntryDirection::Forward);
            }
        }
        // Opening the course must not create a progress file.
        self.unsaved = before;
    }

    /// Opens a chapter at the step where the learner left off, or at the beginning if they have finished it.
    pub(crate) fn open_chapter(&mut self, cx: &mut LessonContext<'_>, id: &str) {
        let step = self.lessons.chapters.get(id).map_or(0, |record| record.step);
        self.open_lesson(cx, id, step, EntryDirection::Forward);
        if self.guide.as_ref().is_some_and(|guide| *guide.current_step() == LessonStep::Summary) {
            self.go_to_step(cx, 0, EntryDirection::Forward);
        }
    }

    fn open_lesson(
        &mut self,
        cx: &mut LessonContext<'_>,
        id: &str,
        step: usize,
        direction: EntryDirection,
    ) {
        let lang = cx.ui.display.lang;
        let missing = || Err(GuidedPathText::NoChapter.fill(lang, &[("id", id)]));
        match load_lesson(id, lang).unwrap_or_else(missing) {
            Ok(lesson) => {
                self.close_step(cx);
                self.guide = Some(Box::new(GuidedPath {
                    lesson: Arc::new(lesson),
                    step: 0,
                    page: 0,
                    form: AnswerForm::default(),
                    phase: WatchPhase::Idle,
                    kubectl_step: KubectlStepState::default(),
                    figure_result: FigureResult::default(),
                    error: None,
                    cached_session: None,
                }));
                self.go_to_step(cx, step, direction);
            }
            Err(error) => {
                self.leave_guided_path(cx);
                cx.ui.notify(Role::Bad, error);
            }
        }
    }

    /// Reloads the lesson in the selected language, staying on the same step.
    pub(crate) fn reload_lesson_language(&mut self, cx: &mut LessonContext<'_>) {
        self.unsaved.language = true;
        let Some(guide) = &mut self.guide else { return };
        let (id, step) = (guide.lesson.front_matter.id.clone(), guide.step);
        let Some(Ok(lesson)) = load_lesson(&id, cx.ui.display.lang) else { return };
        let has_same_steps = lesson.steps.len() == guide.lesson.steps.len();
        guide.lesson = Arc::new(lesson);
        // Switching languages must not discard work in an exercise or the prompt.
        if !has_same_steps || matches!(guide.current_step(), LessonStep::Watch(_)) {
            let before = self.unsaved;
            self.open_lesson(cx, &id, step, EntryDirection::Forward);
            self.unsaved = before;
        }
    }

    /// Closes the run, exercise and overlay of the current step.
    fn close_step(&mut self, cx: &mut LessonContext<'_>) {
        let session = cx.ui.session.take();
        if let Some(guide) = &mut self.guide
            && let (LessonStep::Watch(_), Some(mut session)) = (guide.current_step(), session)
        {
            session.stop();
            guide.cached_session =
                (session.live.branch_count() == 1 && !session.usage.is_served).then_some(session);
        }
        cx.exercises.close_exercise();
        cx.ui.overlay = None;
        cx.ui.open_count += 1;
        cx.kubectl.close();
        cx.ui.cache = build_screen::PageCache::default();
    }

    /// Returns to the course overview.
    pub(crate) fn leave_guided_path(&mut self, cx: &mut LessonContext<'_>) {
        self.close_step(cx);
        self.close_lesson();
        cx.ui.home.selected = None;
    }

    pub(super) fn go_to_step(
        &mut self,
        cx: &mut LessonContext<'_>,
        step: usize,
        direction: EntryDirection,
    ) {
        self.close_step(cx);
        let route_option = self.default_route_option();
        let Some(guide) = &mut self.guide else { return };
        let lesson = Arc::clone(&guide.lesson);
        guide.step = step.min(lesson.steps.len().saturating_sub(1));
        guide.page = if direction == EntryDirection::Back { usize::MAX } else { 0 };
        (guide.form, guide.kubectl_step) = (AnswerForm::default(), KubectlStepState::default());
        (guide.phase, guide.error) = (WatchPhase::Idle, None);
        guide.figure_result = FigureResult::default();
        self.change_playback = Some(ChangePlayback::default());
        self.lessons.last.clone_from(&lesson.front_matter.id);
        let record = self.lessons.of(&lesson.front_matter.id);
        (record.step, record.reached) = (guide.step, record.reached.max(guide.step));
        self.unsaved.lessons = true;
        match lesson.steps.get(guide.step) {
            Some(LessonStep::Predict(prediction)) => {
                let guess = record.guesses.get(&prediction.name).copied();
                guide.form.cursor =
                    prediction.order().into_iter().position(|index| Some(index) == guess);
            }
            Some(LessonStep::Watch(watch)) => self.begin_watching(cx.ui, watch, direction),
            Some(LessonStep::Figure(figure)) => self.begin_figure_step(cx, figure),
            Some(LessonStep::Kubectl(commands)) => {
                self.begin_kubectl_step(cx.ui, cx.kubectl, commands)
            }
            Some(LessonStep::Exercise(_)) => guide.form.cursor = Some(0),
            Some(LessonStep::Summary) => guide.form.cursor = Some(route_option),
            Some(LessonStep::Read(_) | LessonStep::Question(_)) | None => {}
        }
    }

    /// Advances to the next page, step or chapter, or to the overview after the last chapter.
    pub(super) fn go_to_next_page(&mut self, cx: &mut LessonContext<'_>) {
        let pages = self.step_pages(cx.ui, cx.kubectl, cx.exercises).len();
        let Some(guide) = &mut self.guide else { return };
        if guide.page < pages.saturating_sub(1) {
            guide.page += 1;
        } else {
            self.go_to_next_step(cx);
        }
    }

    pub(super) fn go_to_next_step(&mut self, cx: &mut LessonContext<'_>) {
        let Some(guide) = &self.guide else { return };
        if *guide.current_step() != LessonStep::Summary {
            return self.advance_to_step(cx, guide.step + 1);
        }
        match self.next_chapter() {
            Some(id) => self.open_chapter(cx, id),
            None => self.leave_guided_path(cx),
        }
    }

    /// Goes forward to `step`. The chapter counts as read once the learner leaves its text with no required run
    /// ahead.
    fn advance_to_step(&mut self, cx: &mut LessonContext<'_>, step: usize) {
        let Some(guide) = &self.guide else { return };
        let is_text = |index| {
            ![GuidedPathText::PartExercise, GuidedPathText::PartQuiz, GuidedPathText::PartSummary]
                .contains(&guide.step_label(index))
        };
        let mut later = guide.lesson.steps.iter().enumerate().skip(step);
        let has_later_run = later
            .any(|(index, step)| step.scene().is_some() && !guide.lesson.optional.contains(&index));
        if is_text(guide.step) && !is_text(step) && !has_later_run {
            self.lessons.of(&guide.lesson.front_matter.id).is_read = true;
        }
        self.go_to_step(cx, step, EntryDirection::Forward);
    }

    /// Returns to the previous page, step or chapter.
    pub(super) fn go_to_previous_page(&mut self, cx: &mut LessonContext<'_>) {
        let pages = self.step_pages(cx.ui, cx.kubectl, cx.exercises).len();
        let Some(guide) = &mut self.guide else { return };
        let (page, step) = (guide.page.min(pages.saturating_sub(1)), guide.step);
        if cx.exercises.is_open() {
            self.go_to_step(cx, step, EntryDirection::Forward);
        } else if page > 0 {
            guide.page = page - 1;
        } else if step > 0 {
            self.go_to_step(cx, step - 1, EntryDirection::Back);
        } else if let Some(id) = self.previous_chapter() {
            self.open_lesson(cx, id, usize::MAX, EntryDirection::Back);
        }
    }

    pub(super) fn chapter_at_offset(&self, offset: isize) -> Option<&'static str> {
        let id = &self.guide.as_ref()?.lesson.front_matter.id;
        let chapters = chapter_outlines()
            .iter()
            .filter(|outline| !outline.head.draft || outline.head.id == *id);
        let ids: Vec<&str> = chapters.map(|outline| outline.head.id.as_str()).collect();
        let current = ids.iter().position(|chapter| chapter == id)?;
        ids.get(current.checked_add_signed(offset)?).copied()
    }

    pub(super) fn is_step_optional(&self) -> bool {
        self.guide.as_ref().is_some_and(|guide| guide.lesson.optional.contains(&guide.step))
    }

    /// Skips the current step, or the rest of an optional part. In an open exercise, it skips only that exercise.
    /// An unsolved exercise is recorded as skipped.
    pub(crate) fn skip_step(&mut self, cx: &mut LessonContext<'_>) {
        if let Some(LessonStep::Exercise(id)) =
            self.guide.as_ref().map(|guide| guide.current_step())
        {
            cx.exercises.mark_skipped(cx.ui, id);
        }
        match &self.guide {
            Some(guide) if self.is_step_optional() && !cx.exercises.is_open() => {
                self.advance_to_step(cx, guide.lesson.next_required_step(guide.step));
            }
            Some(_) | None => self.go_to_next_step(cx),
        }
    }

    pub(super) fn open_step_menu(&self, ui: &mut UiState) {
        let (Some(guide), lang) = (&self.guide, ui.display.lang) else { return };
        let record = self.lessons.chapters.get(&guide.lesson.front_matter.id);
        let reached = record.map_or(0, |record| record.reached);
        let headings = step_headings(&guide.lesson, reached, lang);
        let item = |(index, step): (usize, &LessonStep)| {
            let description = match step {
                LessonStep::Read(_)
                | LessonStep::Figure(_)
                | LessonStep::Watch(WatchStep { answers: None, .. }) => {
                    headings.get(index).cloned().unwrap_or_default()
                }
                LessonStep::Kubectl(commands) => {
                    commands.lines.first().cloned().unwrap_or_default()
                }
                LessonStep::Exercise(id) => {
                    crate::dashboard::exercise_panel::exercise_title(id, lang)
                }
                LessonStep::Question(question) => question.ask.replace('`', ""),
                LessonStep::Predict(_) | LessonStep::Watch(_) | LessonStep::Summary => {
                    String::new()
                }
            };
            let description = if guide.lesson.optional.contains(&index) {
                format!("({}) {description}", GuidedPathText::Optional.text(lang))
            } else {
                description
            };
            let name = format!("{:>2} {}", index + 1, guide.step_label(index).text(lang));
            MenuItem::new(
                Text::plain(name),
                Text::new(Role::Faint, description),
                MenuAction::LessonStep(index),
            )
        };
        let (items, current) =
            (guide.lesson.steps.iter().enumerate().map(item).collect(), guide.step);
        ui.open_prompt_with_title(PromptKind::Menu, GuidedPathText::Steps.text(lang), None, items);
        if let Some(overlay) = &mut ui.overlay {
            overlay.selected = Some(current);
        }
    }

    /// Updates the current step after a key press or a tick. Returns true if the screen changed.
    pub(crate) fn update_guided_path(&mut self, cx: &mut LessonContext<'_>) -> bool {
        let Some(guide) = &self.guide else { return false };
        if let Some(open_id) = cx.exercises.open_exercise() {
            // Opening a different exercise exits the step-by-step lesson.
            if !matches!(guide.current_step(), LessonStep::Exercise(id) if id == open_id) {
                self.close_lesson();
            }
            return false;
        }
        let has_changed = self.update_figure_step(cx.ui)
            | self.advance_watch_phase(cx.ui)
            | self.update_kubectl_step(cx.ui, cx.kubectl);
        let is_idle = self.guide.as_ref().is_some_and(|guide| guide.phase == WatchPhase::Idle);
        is_idle && self.play_change(cx.ui, cx.kubectl) || has_changed
    }

    pub(crate) fn open_quiz(&mut self, cx: &mut LessonContext<'_>, chapter: &str) {
        let before = (self.unsaved, self.lessons.clone());
        self.open_chapter(cx, chapter);
        let is_question = |step: &LessonStep| matches!(step, LessonStep::Question(_));
        let first =
            self.guide.as_ref().and_then(|guide| guide.lesson.steps.iter().position(is_question));
        if let Some(step) = first {
            self.go_to_step(cx, step, EntryDirection::Forward);
        }
        (self.unsaved, self.lessons) = before;
    }
}

/// Returns the section heading of each step. The first heading after a prediction may reveal the answer, so
/// it is hidden until the learner reaches the result.
fn step_headings(lesson: &Lesson, reached: usize, lang: Lang) -> Vec<String> {
    let (mut current, mut is_answer) = (lesson.front_matter.name(lang).to_owned(), false);
    let heading_for = |(index, step): (usize, &LessonStep)| {
        if matches!(step, LessonStep::Watch(WatchStep { answers: Some(_), .. })) {
            is_answer = index > reached;
        } else if let Some(heading) = lesson.headings.get(&index) {
            let is_hidden = std::mem::take(&mut is_answer);
            current = if is_hidden { GuidedPathText::AfterPrediction.text(lang) } else { heading }
                .replace('`', "");
        }
        current.clone()
    };
    lesson.steps.iter().enumerate().map(heading_for).collect()
}

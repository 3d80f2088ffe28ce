//! The guided path through the course: its state, and the way from step to step.

use std::sync::Arc;

use crate::course::chapter::ProseBlock;
use crate::course::lesson_progress::LessonProgress;
use crate::course::lesson_steps::{FILE_NAME_LEVEL, Lesson, LessonStep, WatchStep, load_lesson};
use crate::dashboard::app::build_screen;
use crate::dashboard::app::open_scenario_state::Stage;
use crate::dashboard::app::prompt_actions::Doing;
use crate::dashboard::app::prompt_overlay::{Ask, Item};
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::page_model::{Role, Text};
use crate::texts::dashboard::guided_path::Path;
use crate::texts::{Key as _, Lang};

use super::guided_answers::Form;
use super::guided_kubectl::Trying;
use super::guided_run::Phase;
use super::home_page::outlines;
use super::{LessonContext, Lessons};

/// The open chapter, and the state of its current step.
#[derive(Debug)]
pub(super) struct Guide {
    pub(super) lesson: Arc<Lesson>,
    pub(super) step: usize,
    /// It may lie beyond the last page, which it then means.
    pub(super) page: usize,
    pub(super) form: Form,
    pub(super) phase: Phase,
    pub(super) trying: Trying,
    /// Why the step's run or exercise cannot be opened.
    pub(super) trouble: Option<String>,
    /// The run that was watched last, for the next step that watches it.
    pub(super) parked: Option<Box<Stage>>,
}

/// What the host has yet to store.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Unsaved {
    pub(super) lessons: bool,
    pub(super) language: bool,
}

/// From where a step is entered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Way {
    /// At its beginning; a run plays.
    Forward,
    /// At its end; a run stands at its moment.
    Back,
}

impl Guide {
    pub(super) fn current(&self) -> &LessonStep {
        self.lesson.steps.get(self.step).unwrap_or(&LessonStep::Summary)
    }

    /// The word of the step indicator for a step.
    pub(super) fn part(&self, place: usize) -> Path {
        let before = self.lesson.steps.iter().take(place).rev();
        let mut turns = before.filter_map(|step| match step {
            LessonStep::Predict(_) => Some(false),
            LessonStep::WatchStep(watch) => watch.answers.as_ref().map(|_| true),
            LessonStep::Read(_)
            | LessonStep::Kubectl(_)
            | LessonStep::Exercise(_)
            | LessonStep::Question(_)
            | LessonStep::Summary => None,
        });
        let is_answered = turns.next() == Some(true);
        match self.lesson.steps.get(place) {
            Some(LessonStep::WatchStep(watch)) if watch.answers.is_some() => Path::PartResult,
            Some(LessonStep::Read(_) | LessonStep::WatchStep(_)) if is_answered => {
                Path::PartExplanation
            }
            Some(LessonStep::Read(_)) => Path::PartRead,
            Some(LessonStep::WatchStep(_)) => Path::PartWatch,
            Some(LessonStep::Predict(_)) => Path::PartPredict,
            Some(LessonStep::Kubectl(_)) => Path::PartKubectl,
            Some(LessonStep::Exercise(_)) => Path::PartExercise,
            Some(LessonStep::Question(_)) => Path::PartQuiz,
            Some(LessonStep::Summary) | None => Path::PartSummary,
        }
    }

    /// The number of the current step among those of its part, and how many they are.
    pub(super) fn among_its_kind(&self) -> [(&'static str, String); 2] {
        let own = self.part(self.step);
        let count = |end: usize| (0..end).filter(|place| self.part(*place) == own).count();
        let (number, all) = (count(self.step + 1), count(self.lesson.steps.len()));
        [("number", number.to_string()), ("all", all.to_string())]
    }
}

impl Lessons {
    pub(crate) fn set_lessons(&mut self, lessons: LessonProgress) {
        self.lessons = lessons;
    }

    pub(crate) fn unsaved_lessons(&mut self) -> Option<&LessonProgress> {
        std::mem::take(&mut self.unsaved.lessons).then_some(&self.lessons)
    }

    pub(crate) fn unsaved_language(&mut self, ui: &UiState) -> Option<Lang> {
        std::mem::take(&mut self.unsaved.language).then_some(ui.look.lang)
    }

    pub(crate) fn resume_course(&mut self, cx: &mut LessonContext<'_>, chapter: Option<&str>) {
        let before = self.unsaved;
        match chapter {
            Some(id) => self.open_chapter(cx, id),
            None => {
                let id = self.current_chapter(cx.exercises);
                let step = self.lessons.chapters.get(&id).map_or(0, |record| record.step);
                self.open_lesson(cx, &id, step, Way::Forward);
            }
        }
        // Merely looking leaves no file behind.
        self.unsaved = before;
    }

    /// Opens a chapter where it was left, or at its beginning if it was finished.
    pub(crate) fn open_chapter(&mut self, cx: &mut LessonContext<'_>, id: &str) {
        let step = self.lessons.chapters.get(id).map_or(0, |record| record.step);
        self.open_lesson(cx, id, step, Way::Forward);
        if self.guide.as_ref().is_some_and(|guide| *guide.current() == LessonStep::Summary) {
            self.go_to_step(cx, 0, Way::Forward);
        }
    }

    fn open_lesson(&mut self, cx: &mut LessonContext<'_>, id: &str, step: usize, way: Way) {
        let lang = cx.ui.look.lang;
        let missing = || Err(Path::NoChapter.fill(lang, &[("id", id)]));
        match load_lesson(id, lang).unwrap_or_else(missing) {
            Ok(lesson) => {
                self.close_step(cx);
                self.guide = Some(Box::new(Guide {
                    lesson: Arc::new(lesson),
                    step: 0,
                    page: 0,
                    form: Form::default(),
                    phase: Phase::Still,
                    trying: Trying::default(),
                    trouble: None,
                    parked: None,
                }));
                self.go_to_step(cx, step, way);
            }
            Err(why) => {
                self.leave_path(cx);
                cx.ui.tell(Role::Bad, why);
            }
        }
    }

    /// The same place in the language that was just chosen.
    pub(crate) fn translate_path(&mut self, cx: &mut LessonContext<'_>) {
        self.unsaved.language = true;
        let Some(guide) = &mut self.guide else { return };
        let (id, step) = (guide.lesson.front_matter.id.clone(), guide.step);
        let Some(Ok(lesson)) = load_lesson(&id, cx.ui.look.lang) else { return };
        let is_alike = lesson.steps.len() == guide.lesson.steps.len();
        guide.lesson = Arc::new(lesson);
        // Work on an exercise or in the prompt is not thrown away for a language.
        if !is_alike || matches!(guide.current(), LessonStep::WatchStep(_)) {
            let before = self.unsaved;
            self.open_lesson(cx, &id, step, Way::Forward);
            self.unsaved = before;
        }
    }

    /// Closes what the current step has opened.
    fn close_step(&mut self, cx: &mut LessonContext<'_>) {
        let stage = cx.ui.stage.take();
        if let Some(guide) = &mut self.guide
            && let (LessonStep::WatchStep(_), Some(mut stage)) = (guide.current(), stage)
        {
            stage.stop();
            guide.parked = (stage.branches.len() == 1 && !stage.is_served).then_some(stage);
        }
        cx.exercises.close_exercise();
        cx.ui.overlay = None;
        cx.ui.opened += 1;
        cx.kubectl.close();
        cx.ui.cache = build_screen::Cache::default();
    }

    /// To the course overview.
    pub(crate) fn leave_path(&mut self, cx: &mut LessonContext<'_>) {
        self.close_step(cx);
        self.guide = None;
        cx.ui.home.chosen = None;
    }

    pub(super) fn go_to_step(&mut self, cx: &mut LessonContext<'_>, step: usize, way: Way) {
        self.close_step(cx);
        let Some(guide) = &mut self.guide else { return };
        let lesson = Arc::clone(&guide.lesson);
        guide.step = step.min(lesson.steps.len().saturating_sub(1));
        guide.page = if way == Way::Back { usize::MAX } else { 0 };
        (guide.form, guide.trying) = (Form::default(), Trying::default());
        (guide.phase, guide.trouble) = (Phase::Still, None);
        self.lessons.last.clone_from(&lesson.front_matter.id);
        let record = self.lessons.of(&lesson.front_matter.id);
        (record.step, record.reached) = (guide.step, record.reached.max(guide.step));
        self.unsaved.lessons = true;
        match lesson.steps.get(guide.step) {
            Some(LessonStep::Predict(asked)) => {
                let guess = record.guesses.get(&asked.name).copied();
                guide.form.cursor = guess.filter(|guess| *guess < asked.options.len());
            }
            Some(LessonStep::WatchStep(watch)) => self.begin_watching(cx.ui, watch, way),
            Some(LessonStep::Kubectl(commands)) => self.begin_trying(cx.ui, cx.kubectl, commands),
            Some(LessonStep::Exercise(_)) => guide.form.cursor = Some(0),
            Some(LessonStep::Read(_) | LessonStep::Question(_) | LessonStep::Summary) | None => {}
        }
    }

    /// The next page, step or chapter; after the last chapter, the overview.
    pub(super) fn go_on(&mut self, cx: &mut LessonContext<'_>) {
        let pages = self.step_pages(cx.ui, cx.kubectl, cx.exercises).len();
        let Some(guide) = &mut self.guide else { return };
        if guide.page < pages.saturating_sub(1) {
            guide.page += 1;
        } else {
            self.next_step(cx);
        }
    }

    pub(super) fn next_step(&mut self, cx: &mut LessonContext<'_>) {
        let Some(guide) = &self.guide else { return };
        let is_text = |place| {
            ![Path::PartExercise, Path::PartQuiz, Path::PartSummary].contains(&guide.part(place))
        };
        let step = guide.step;
        if is_text(step) && !is_text(step + 1) {
            self.lessons.of(&guide.lesson.front_matter.id).is_read = true;
        }
        if *guide.current() != LessonStep::Summary {
            return self.go_to_step(cx, step + 1, Way::Forward);
        }
        match self.neighbour(1) {
            Some(id) => self.open_chapter(cx, id),
            None => self.leave_path(cx),
        }
    }

    /// The page, step or chapter before.
    pub(super) fn go_back(&mut self, cx: &mut LessonContext<'_>) {
        let pages = self.step_pages(cx.ui, cx.kubectl, cx.exercises).len();
        let Some(guide) = &mut self.guide else { return };
        let (page, step) = (guide.page.min(pages.saturating_sub(1)), guide.step);
        if cx.exercises.is_open() {
            self.go_to_step(cx, step, Way::Forward);
        } else if page > 0 {
            guide.page = page - 1;
        } else if step > 0 {
            self.go_to_step(cx, step - 1, Way::Back);
        } else if let Some(id) = self.neighbour(-1) {
            self.open_lesson(cx, id, usize::MAX, Way::Back);
        }
    }

    /// The chapter so many places after the open one.
    pub(super) fn neighbour(&self, by: isize) -> Option<&'static str> {
        let id = &self.guide.as_ref()?.lesson.front_matter.id;
        let all = outlines().iter().filter(|it| !it.head.draft || it.head.id == *id);
        let all: Vec<&str> = all.map(|outline| outline.head.id.as_str()).collect();
        let here = all.iter().position(|own| own == id)?;
        all.get(here.checked_add_signed(by)?).copied()
    }

    /// Leaves the step out. An unsolved exercise is recorded as skipped.
    pub(crate) fn skip_step(&mut self, cx: &mut LessonContext<'_>) {
        if let Some(LessonStep::Exercise(id)) = self.guide.as_ref().map(|guide| guide.current()) {
            cx.exercises.mark_skipped(cx.ui, id);
        }
        self.next_step(cx);
    }

    /// Lists the chapter's steps.
    pub(super) fn ask_step(&self, ui: &mut UiState) {
        let (Some(guide), lang) = (&self.guide, ui.look.lang) else { return };
        let record = self.lessons.chapters.get(&guide.lesson.front_matter.id);
        let reached = record.map_or(0, |record| record.reached);
        let headings = headings(&guide.lesson, reached, lang);
        let item = |(place, step): (usize, &LessonStep)| {
            let about = match step {
                LessonStep::Read(_) | LessonStep::WatchStep(WatchStep { answers: None, .. }) => {
                    headings.get(place).cloned().unwrap_or_default()
                }
                LessonStep::Kubectl(it) => it.lines.first().cloned().unwrap_or_default(),
                LessonStep::Exercise(id)
                | LessonStep::Question(crate::course::quiz::Quiz { id, .. }) => id.clone(),
                LessonStep::Predict(_) | LessonStep::WatchStep(_) | LessonStep::Summary => {
                    String::new()
                }
            };
            let name = format!("{:>2} {}", place + 1, guide.part(place).text(lang));
            Item::new(Text::plain(name), Text::new(Role::Faint, about), Doing::LessonStep(place))
        };
        let (items, here) = (guide.lesson.steps.iter().enumerate().map(item).collect(), guide.step);
        ui.ask_titled(Ask::Menu, Path::Steps.text(lang), None, items);
        if let Some(overlay) = &mut ui.overlay {
            overlay.chosen = Some(here);
        }
    }

    /// Follows what a key or the time has done. True when the screen changed.
    pub(crate) fn follow_path(&mut self, cx: &mut LessonContext<'_>) -> bool {
        let Some(guide) = &self.guide else { return false };
        if let Some(open_id) = cx.exercises.open_exercise() {
            // Whoever opens another exercise has left the path.
            if !matches!(guide.current(), LessonStep::Exercise(id) if id == open_id) {
                self.guide = None;
            }
            return false;
        }
        self.follow_run(cx.ui) | self.follow_kubectl(cx.ui, cx.kubectl)
    }

    pub(crate) fn open_quiz(&mut self, cx: &mut LessonContext<'_>, chapter: &str) {
        let before = (self.unsaved, self.lessons.clone());
        self.open_chapter(cx, chapter);
        let is_question = |step: &LessonStep| matches!(step, LessonStep::Question(_));
        let first = self.guide.as_ref().and_then(|it| it.lesson.steps.iter().position(is_question));
        if let Some(step) = first {
            self.go_to_step(cx, step, Way::Forward);
        }
        (self.unsaved, self.lessons) = before;
    }
}

/// The heading that each step stands under. The first one after a prediction may be its answer, and
/// is withheld until the result was reached.
fn headings(lesson: &Lesson, reached: usize, lang: Lang) -> Vec<String> {
    let (mut current, mut is_answer) = (lesson.front_matter.name(lang).to_owned(), false);
    let under = |(place, step): (usize, &LessonStep)| {
        if matches!(step, LessonStep::WatchStep(WatchStep { answers: Some(_), .. })) {
            is_answer = place > reached;
        } else if let LessonStep::Read(blocks) = step
            && let Some(ProseBlock::Heading(level, heading)) = blocks.first()
            && *level != FILE_NAME_LEVEL
        {
            let is_withheld = std::mem::take(&mut is_answer);
            current = if is_withheld { Path::AfterPrediction.text(lang) } else { heading }
                .replace('`', "");
        }
        current.clone()
    };
    lesson.steps.iter().enumerate().map(under).collect()
}

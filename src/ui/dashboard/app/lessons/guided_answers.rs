//! Handles the learner's input for predictions, quiz questions and exercises in a step-by-step lesson.

use std::sync::Arc;

use crate::course::ExerciseState;
use crate::course::exercise_schema::localized_exercise;
use crate::course::lesson_progress::AnswerOutcome;
use crate::course::lesson_steps::LessonStep;
use crate::course::quiz::{Quiz, QuizKind};
use crate::dashboard::app::exercises::Exercises;
use crate::dashboard::app::menus::prompt_actions::MenuAction;
use crate::dashboard::app::menus::prompt_overlay::{MenuItem, PromptKind, PromptOverlay};
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::Text;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;

use super::chapter_end::ROUTE_OPTIONS;
use super::{KeyOutcome, LessonContext, LessonNavigator};

const MAX_ANSWER_CHARS: usize = 60;

/// The learner's input in the current step.
#[derive(Clone, Debug, Default)]
pub(super) struct AnswerForm {
    /// The highlighted option. Nothing is preselected if the step has a correct answer.
    pub(super) cursor: Option<usize>,
    /// The selected options, in selection order.
    pub(super) marked: Vec<usize>,
    pub(super) typed: String,
    /// Enter was pressed without an answer, so pressing it again skips the question.
    pub(super) is_warned: bool,
    /// The submitted answer. Empty if the question was skipped.
    pub(super) submitted: Option<String>,
    /// Whether the learner has pressed a key other than Enter in the open exercise.
    pub(super) is_working: bool,
}

/// The type of input that the learner uses to answer a lesson step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AnswerInputKind {
    SingleChoice,
    MultipleChoice,
    Order,
    Number,
    Word,
}

impl AnswerInputKind {
    pub(super) fn for_question(question: &Quiz) -> AnswerInputKind {
        match &question.kind {
            QuizKind::Choice(choice)
                if choice.options.iter().filter(|option| option.right).count() > 1 =>
            {
                AnswerInputKind::MultipleChoice
            }
            QuizKind::Choice(_) => AnswerInputKind::SingleChoice,
            QuizKind::Order(_) => AnswerInputKind::Order,
            QuizKind::Number(_) => AnswerInputKind::Number,
            QuizKind::Short(_) => AnswerInputKind::Word,
        }
    }

    pub(super) fn is_text_input(self) -> bool {
        matches!(self, AnswerInputKind::Number | AnswerInputKind::Word)
    }
}

impl AnswerForm {
    /// Returns the answer in the format of `prova quiz`, or `None` if it is incomplete.
    pub(super) fn format_answer(&self, input: AnswerInputKind, options: usize) -> Option<String> {
        let numbers = |indices: &[usize]| {
            indices.iter().map(|index| (index + 1).to_string()).collect::<Vec<_>>().join(",")
        };
        let answer = match input {
            AnswerInputKind::SingleChoice => numbers(self.cursor.as_slice()),
            AnswerInputKind::Order if self.marked.len() < options => String::new(),
            AnswerInputKind::MultipleChoice | AnswerInputKind::Order => numbers(&self.marked),
            AnswerInputKind::Number | AnswerInputKind::Word => self.typed.trim().to_owned(),
        };
        (!answer.is_empty()).then_some(answer)
    }

    /// Returns false if the key was not handled.
    fn handle_key(
        &mut self,
        press: KeyPress,
        command: Option<Command>,
        (input, count): (AnswerInputKind, usize),
    ) -> bool {
        let digit = press.typed().and_then(|ch| ch.to_digit(10));
        let digit = digit.and_then(|digit| usize::try_from(digit).ok()?.checked_sub(1));
        let last = count.saturating_sub(1);
        if press.key == Key::Backspace {
            return self.typed.pop().is_some() || self.marked.pop().is_some();
        } else if input.is_text_input() {
            let Some(ch) = press.typed() else { return false };
            self.typed.extend((self.typed.chars().count() < MAX_ANSWER_CHARS).then_some(ch));
        } else if let Some(index) = digit {
            if index < count {
                self.cursor = Some(index);
                self.toggle_mark(input);
            }
        } else if press.typed() == Some(' ') {
            self.toggle_mark(input);
        } else if command == Some(Command::Down) {
            self.cursor = Some(self.cursor.map_or(0, |index| (index + 1).min(last)));
        } else if command == Some(Command::Up) {
            self.cursor = Some(self.cursor.map_or(last, |index| index.saturating_sub(1)));
        } else {
            // A comma between digits must not turn the page, which would discard them.
            return press.typed() == Some(',') && !self.marked.is_empty();
        }
        self.is_warned = false;
        true
    }

    fn toggle_mark(&mut self, input: AnswerInputKind) {
        let Some(index) = self.cursor.filter(|_| input != AnswerInputKind::SingleChoice) else {
            return;
        };
        if self.marked.contains(&index) {
            self.marked.retain(|marked| *marked != index);
        } else {
            self.marked.push(index);
        }
    }
}

impl LessonNavigator {
    /// Returns the input type and option count, or `None` if the step needs no answer.
    pub(super) fn current_answer_input(
        &self,
        ui: &UiState,
        exercises: &Exercises,
    ) -> Option<(AnswerInputKind, usize)> {
        let guide = self.guide.as_ref().filter(|_| !exercises.is_open())?;
        match guide.current_step() {
            LessonStep::Predict(prediction) if !prediction.options.is_empty() => {
                Some((AnswerInputKind::SingleChoice, prediction.options.len()))
            }
            LessonStep::Exercise(id) => Some((
                AnswerInputKind::SingleChoice,
                self.exercise_options(ui, exercises, id).len(),
            )),
            LessonStep::Question(question) if guide.form.submitted.is_none() => {
                Some((AnswerInputKind::for_question(question), question.options().len()))
            }
            LessonStep::Summary if self.has_route_choice() => {
                Some((AnswerInputKind::SingleChoice, ROUTE_OPTIONS))
            }
            LessonStep::Read(_)
            | LessonStep::Predict(_)
            | LessonStep::Watch(_)
            | LessonStep::Kubectl(_)
            | LessonStep::Figure(_)
            | LessonStep::Question(_)
            | LessonStep::Summary => None,
        }
    }

    /// Returns false if the key was not handled.
    pub(super) fn handle_form_key(
        &mut self,
        ui: &UiState,
        exercises: &Exercises,
        press: KeyPress,
    ) -> bool {
        let (input, command) =
            (self.current_answer_input(ui, exercises), ui.keys.command_of(press));
        let form = self.guide.as_mut().map(|guide| &mut guide.form);
        form.zip(input).is_some_and(|(form, input)| form.handle_key(press, command, input))
    }

    /// Submits the answer. Skipping takes two presses of Enter, so that an accidental one does not reveal the
    /// solution.
    pub(super) fn submit_answer(
        &mut self,
        cx: &mut LessonContext<'_>,
        (input, count): (AnswerInputKind, usize),
    ) {
        let Some(guide) = &mut self.guide else { return };
        let (lesson, form) = (Arc::clone(&guide.lesson), &mut guide.form);
        let (answer, cursor) = (form.format_answer(input, count), form.cursor);
        if answer.is_none() && !std::mem::replace(&mut form.is_warned, true) {
            return;
        }
        let record = self.lessons.of(&lesson.front_matter.id);
        self.unsaved.lessons = true;
        match lesson.steps.get(guide.step) {
            Some(LessonStep::Question(question)) => {
                if let Some(answer) = &answer {
                    record.answered(&question.id, AnswerOutcome::of(question.accepts(answer)));
                }
                (form.submitted, guide.page) = (Some(answer.unwrap_or_default()), 0);
            }
            Some(LessonStep::Exercise(id)) => {
                match self.exercise_options(cx.ui, cx.exercises, id).get(cursor.unwrap_or(0)) {
                    Some(GuidedPathText::Begin) => self.begin_exercise(cx, id),
                    Some(GuidedPathText::Later) => {
                        cx.exercises.mark_skipped(cx.ui, id);
                        self.go_to_next_step(cx);
                    }
                    Some(_) | None => self.go_to_next_step(cx),
                }
            }
            Some(LessonStep::Summary) => self.go_to_next_page(cx),
            step => {
                if let (Some(LessonStep::Predict(prediction)), Some(position)) = (step, cursor)
                    && let Some(guess) = prediction.order().get(position)
                {
                    record.guesses.insert(prediction.name.clone(), *guess);
                }
                self.go_to_next_step(cx);
            }
        }
    }

    /// The actions available for an exercise, most likely first.
    pub(super) fn exercise_options(
        &self,
        ui: &UiState,
        exercises: &Exercises,
        id: &str,
    ) -> Vec<GuidedPathText> {
        let exercise = localized_exercise(id, ui.display.lang).and_then(|loaded| loaded.value);
        let has_error = self.guide.as_ref().is_some_and(|guide| guide.error.is_some());
        let can_open = !has_error && exercise.is_some_and(|exercise| exercise.program.is_none());
        match (can_open, exercises.progress().state(id)) {
            (false, _) => vec![GuidedPathText::Continue],
            (true, ExerciseState::Done) => vec![GuidedPathText::Continue, GuidedPathText::Begin],
            (true, ExerciseState::New | ExerciseState::Tried | ExerciseState::Skipped) => {
                vec![GuidedPathText::Begin, GuidedPathText::Later]
            }
        }
    }

    fn begin_exercise(&mut self, cx: &mut LessonContext<'_>, id: &str) {
        let error = cx.exercises.open_in_lesson(cx.ui, cx.kubectl, id).err();
        if let Some(guide) = &mut self.guide {
            guide.form = AnswerForm { cursor: Some(0), ..AnswerForm::default() };
            guide.error = error;
        }
    }

    /// Whether the learner has only pressed Enter in the open exercise and saved nothing.
    pub(super) fn is_learner_stuck(&self, ui: &UiState, exercises: &Exercises) -> bool {
        let accepts_enter = ui.overlay.as_ref().is_none_or(|overlay| {
            matches!(overlay.kind, PromptKind::Answer(_)) && !overlay.has_answer()
        });
        let is_idle = |form: &AnswerForm| form.is_warned && !form.is_working;
        // Saving in the editor counts as work, although the dashboard receives no key press.
        accepts_enter
            && !exercises.has_saved()
            && exercises.seed_check_status(ui).is_none()
            && self.guide.as_ref().is_some_and(|guide| is_idle(&guide.form))
    }

    /// Handles a lesson key in an open exercise. Keys that the exercise handles are ignored.
    pub(super) fn handle_exercise_key(
        &mut self,
        cx: &mut LessonContext<'_>,
        press: KeyPress,
    ) -> KeyOutcome {
        let has_focus = cx.ui.overlay.is_none() && !cx.kubectl.has_keyboard_focus(cx.ui);
        let (can_advance, is_stuck) = (
            cx.exercises.can_advance_from_exercise(cx.ui, cx.kubectl),
            self.is_learner_stuck(cx.ui, cx.exercises),
        );
        let Some(form) = self.guide.as_mut().map(|guide| &mut guide.form) else {
            return KeyOutcome::Ignored;
        };
        form.is_warned = true;
        form.is_working |= press.key != Key::Enter
            || is_stuck
            || cx.ui.overlay.as_ref().is_some_and(PromptOverlay::has_answer);
        if press.key == Key::Enter && can_advance {
            self.go_to_next_step(cx);
        } else if press.key == Key::Enter && has_focus && cx.exercises.play_predicted_run(cx.ui) {
            return KeyOutcome::Handled;
        } else if press.key == Key::Enter && is_stuck {
            offer_to_skip(cx.ui);
        } else if has_focus
            && (press.key == Key::Backspace || cx.exercises.is_leave_task_key(cx.ui, press))
        {
            self.go_to_previous_page(cx);
        } else {
            return KeyOutcome::Ignored;
        }
        KeyOutcome::Handled
    }

    /// Whether the current step is answered by typing.
    pub(crate) fn is_expecting_text_answer(&self, ui: &UiState, exercises: &Exercises) -> bool {
        self.current_answer_input(ui, exercises).is_some_and(|(input, _)| input.is_text_input())
    }
}

/// Offers to skip the exercise, so that a learner who only presses Enter can continue.
fn offer_to_skip(ui: &mut UiState) {
    let lang = ui.display.lang;
    let item = |label: GuidedPathText, action| {
        MenuItem::new(Text::plain(label.text(lang)), Text::default(), action)
    };
    let items = vec![
        item(GuidedPathText::Later, MenuAction::Command(Command::Skip)),
        item(GuidedPathText::KeepWorking, MenuAction::Cancel),
    ];
    ui.open_prompt_with_title(PromptKind::Menu, GuidedPathText::Stuck.text(lang), None, items);
}

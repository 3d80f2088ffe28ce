//! Takes the learner's choices on the guided path: predictions, quiz answers and exercises.

use std::sync::Arc;

use crate::course::ExerciseState;
use crate::course::exercise_schema::localized_exercise;
use crate::course::lesson_progress::AnswerOutcome;
use crate::course::lesson_steps::LessonStep;
use crate::course::quiz::{Quiz, QuizKind};
use crate::dashboard::app::exercises::Exercises;
use crate::dashboard::app::prompt_actions::Doing;
use crate::dashboard::app::prompt_overlay::{Ask, Item};
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, Press};
use crate::dashboard::page_model::Text;
use crate::texts::Key as _;
use crate::texts::dashboard::guided_path::Path;

use super::{KeyOutcome, LessonContext, Lessons};

/// No answer of a quiz is longer.
const TYPED_MAX: usize = 60;

/// What the learner has entered in the current step.
#[derive(Clone, Debug, Default)]
pub(super) struct Form {
    /// The option that the learner stands on; none is preselected where one is right.
    pub(super) cursor: Option<usize>,
    /// The marked options, in the order of marking.
    pub(super) marked: Vec<usize>,
    pub(super) typed: String,
    /// Enter was pressed without an answer, so the next one passes.
    pub(super) is_warned: bool,
    /// The answer to a question, once it is given; empty if it was passed.
    pub(super) given: Option<String>,
    /// The learner has done more in the open exercise than to press Enter.
    pub(super) is_working: bool,
    /// The attempts at the exercise when it was opened.
    pub(super) attempts: u64,
}

/// How a step is answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Input {
    One,
    Several,
    Order,
    Number,
    Word,
}

impl Input {
    pub(super) fn of(question: &Quiz) -> Input {
        match &question.kind {
            QuizKind::Choice(it) if it.options.iter().filter(|one| one.right).count() > 1 => {
                Input::Several
            }
            QuizKind::Choice(_) => Input::One,
            QuizKind::Order(_) => Input::Order,
            QuizKind::Number(_) => Input::Number,
            QuizKind::Short(_) => Input::Word,
        }
    }

    pub(super) fn is_typed(self) -> bool {
        matches!(self, Input::Number | Input::Word)
    }
}

impl Form {
    /// The answer as `prova quiz` reads it; none while it is not whole.
    pub(super) fn answer(&self, input: Input, options: usize) -> Option<String> {
        let numbers = |all: &[usize]| {
            all.iter().map(|place| (place + 1).to_string()).collect::<Vec<_>>().join(",")
        };
        let answer = match input {
            Input::One => numbers(self.cursor.as_slice()),
            Input::Order if self.marked.len() < options => String::new(),
            Input::Several | Input::Order => numbers(&self.marked),
            Input::Number | Input::Word => self.typed.trim().to_owned(),
        };
        (!answer.is_empty()).then_some(answer)
    }

    /// False if the key is not the form's.
    fn press(
        &mut self,
        press: Press,
        command: Option<Command>,
        (input, count): (Input, usize),
    ) -> bool {
        let is_numeric = |letter: &char| letter.is_ascii_digit() || ",.-".contains(*letter);
        let letter = press.typed().filter(|letter| input == Input::Word || is_numeric(letter));
        let digit = press.typed().and_then(|letter| letter.to_digit(10));
        let digit = digit.and_then(|digit| usize::try_from(digit).ok()?.checked_sub(1));
        let last = count.saturating_sub(1);
        if press.key == Key::Backspace {
            return self.typed.pop().is_some() || self.marked.pop().is_some();
        } else if input.is_typed() {
            let Some(letter) = letter else { return false };
            self.typed.extend((self.typed.chars().count() < TYPED_MAX).then_some(letter));
        } else if let Some(place) = digit {
            if place < count {
                self.cursor = Some(place);
                self.mark(input);
            }
        } else if press.typed() == Some(' ') {
            self.mark(input);
        } else if command == Some(Command::Down) {
            self.cursor = Some(self.cursor.map_or(0, |place| (place + 1).min(last)));
        } else if command == Some(Command::Up) {
            self.cursor = Some(self.cursor.map_or(last, |place| place.saturating_sub(1)));
        } else {
            return false;
        }
        self.is_warned = false;
        true
    }

    fn mark(&mut self, input: Input) {
        let Some(place) = self.cursor.filter(|_| input != Input::One) else { return };
        if self.marked.contains(&place) {
            self.marked.retain(|marked| *marked != place);
        } else {
            self.marked.push(place);
        }
    }
}

impl Lessons {
    /// How the current step is answered, and its number of options; none if it asks nothing.
    pub(super) fn input(&self, ui: &UiState, exercises: &Exercises) -> Option<(Input, usize)> {
        let guide = self.guide.as_ref().filter(|_| !exercises.is_open())?;
        match guide.current() {
            LessonStep::Predict(asked) if !asked.options.is_empty() => {
                Some((Input::One, asked.options.len()))
            }
            LessonStep::Exercise(id) => {
                Some((Input::One, self.exercise_options(ui, exercises, id).len()))
            }
            LessonStep::Question(question) if guide.form.given.is_none() => {
                Some((Input::of(question), question.options().len()))
            }
            LessonStep::Read(_)
            | LessonStep::Predict(_)
            | LessonStep::WatchStep(_)
            | LessonStep::Kubectl(_)
            | LessonStep::Question(_)
            | LessonStep::Summary => None,
        }
    }

    /// A key in a step that asks something; false if it is no part of an answer.
    pub(super) fn press_in_form(
        &mut self,
        ui: &UiState,
        exercises: &Exercises,
        press: Press,
    ) -> bool {
        let (input, command) = (self.input(ui, exercises), ui.keys.command_of(press));
        let form = self.guide.as_mut().map(|guide| &mut guide.form);
        form.zip(input).is_some_and(|(form, input)| form.press(press, command, input))
    }

    /// Enter in such a step. Passing takes two, so that a hasty one gives no answer away.
    pub(super) fn submit(&mut self, cx: &mut LessonContext<'_>, (input, count): (Input, usize)) {
        let Some(guide) = &mut self.guide else { return };
        let (lesson, form) = (Arc::clone(&guide.lesson), &mut guide.form);
        let (answer, cursor) = (form.answer(input, count), form.cursor);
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
                (form.given, guide.page) = (Some(answer.unwrap_or_default()), 0);
            }
            Some(LessonStep::Exercise(id)) => {
                match self.exercise_options(cx.ui, cx.exercises, id).get(cursor.unwrap_or(0)) {
                    Some(Path::Begin) => self.begin_exercise(cx, id),
                    Some(Path::Later) => self.skip_step(cx),
                    Some(_) | None => self.next_step(cx),
                }
            }
            step => {
                if let (Some(LessonStep::Predict(asked)), Some(guess)) = (step, cursor) {
                    record.guesses.insert(asked.name.clone(), guess);
                }
                self.next_step(cx);
            }
        }
    }

    /// What can be done with an exercise, the likeliest first.
    pub(super) fn exercise_options(
        &self,
        ui: &UiState,
        exercises: &Exercises,
        id: &str,
    ) -> Vec<Path> {
        let exercise = localized_exercise(id, ui.look.lang).and_then(|loaded| loaded.value);
        let has_trouble = self.guide.as_ref().is_some_and(|guide| guide.trouble.is_some());
        let opens = !has_trouble && exercise.is_some_and(|exercise| exercise.program.is_none());
        match (opens, exercises.progress().state(id)) {
            (false, _) => vec![Path::GoOn],
            (true, ExerciseState::Done) => vec![Path::GoOn, Path::Begin],
            (true, ExerciseState::New | ExerciseState::Tried | ExerciseState::Skipped) => {
                vec![Path::Begin, Path::Later]
            }
        }
    }

    fn begin_exercise(&mut self, cx: &mut LessonContext<'_>, id: &str) {
        let trouble = cx.exercises.sit(cx.ui, cx.kubectl, id).err();
        if let Some(guide) = &mut self.guide {
            let attempts =
                cx.exercises.progress().exercises.get(id).map_or(0, |record| record.attempts);
            guide.form = Form { cursor: Some(0), attempts, ..Form::default() };
            guide.trouble = trouble;
        }
    }

    /// Whether the learner has pressed nothing but Enter in the open exercise, and achieved nothing.
    pub(super) fn is_stuck(&self, ui: &UiState, exercises: &Exercises) -> bool {
        let is_asked = ui.overlay.as_ref().is_none_or(|it| matches!(it.ask, Ask::Answer(_)));
        let id = exercises.open_exercise();
        let record = id.and_then(|id| exercises.progress().exercises.get(id));
        // A save in the editor is work, though the dashboard saw no key.
        let attempts = record.map_or(0, |record| record.attempts);
        let is_idle = |form: &Form| form.is_warned && !form.is_working && form.attempts == attempts;
        is_asked
            && exercises.confirming(ui).is_none()
            && self.guide.as_ref().is_some_and(|guide| is_idle(&guide.form))
    }

    /// A key in an open exercise; ignored if it is the exercise's own.
    pub(super) fn press_in_exercise(
        &mut self,
        cx: &mut LessonContext<'_>,
        press: Press,
    ) -> KeyOutcome {
        let is_free = cx.ui.overlay.is_none() && !cx.kubectl.is_in_kubectl(cx.ui);
        let (leads_on, is_stuck) = (
            cx.exercises.leads_on_from_exercise(cx.ui, cx.kubectl),
            self.is_stuck(cx.ui, cx.exercises),
        );
        let Some(form) = self.guide.as_mut().map(|guide| &mut guide.form) else {
            return KeyOutcome::Ignored;
        };
        form.is_warned = true;
        form.is_working |= press.key != Key::Enter || is_stuck;
        if press.key == Key::Enter && leads_on {
            self.next_step(cx);
        } else if press.key == Key::Enter && is_stuck {
            offer_to_skip(cx.ui);
        } else if is_free && (press.key == Key::Backspace || cx.exercises.leaves_task(cx.ui, press))
        {
            self.go_back(cx);
        } else {
            return KeyOutcome::Ignored;
        }
        KeyOutcome::Handled
    }

    /// Whether the current step is answered by typing.
    pub(crate) fn expects_text(&self, ui: &UiState, exercises: &Exercises) -> bool {
        self.input(ui, exercises).is_some_and(|(input, _)| input.is_typed())
    }
}

/// Enter alone must lead on from an exercise too.
fn offer_to_skip(ui: &mut UiState) {
    let lang = ui.look.lang;
    let item = |say: Path, doing| Item::new(Text::plain(say.text(lang)), Text::default(), doing);
    let items = vec![
        item(Path::Later, Doing::Command(Command::Skip)),
        item(Path::KeepWorking, Doing::Nothing),
    ];
    ui.ask_titled(Ask::Menu, Path::Stuck.text(lang), None, items);
}

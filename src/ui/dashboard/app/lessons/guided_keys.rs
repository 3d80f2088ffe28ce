//! Handles key presses and builds the key hints for step-by-step lessons.

use crate::course::lesson_steps::LessonStep;
use crate::dashboard::app::exercises::Exercises;
use crate::dashboard::app::kubectl_prompt::KubectlPrompt;
use crate::dashboard::app::menus::prompt_overlay::PromptKind;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::Role;
use crate::dashboard::screen_model::{Focus, KeyHint};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::command_labels;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;

use super::guided_answers::AnswerInputKind;
use super::guided_figure::figure_key_hints;
use super::{KeyOutcome, LessonContext, LessonNavigator};

/// The commands that work without a run.
const PAGE_COMMANDS: [Command; 10] = [
    Command::Quit,
    Command::Help,
    Command::Palette,
    Command::Exercises,
    Command::Language,
    Command::Skip,
    Command::Lessons,
    Command::Theme,
    Command::Ascii,
    Command::Projector,
];

impl LessonNavigator {
    /// Handles the keys that are specific to the guided path and ignores all others.
    pub(crate) fn handle_guided_key(
        &mut self,
        cx: &mut LessonContext<'_>,
        press: KeyPress,
    ) -> KeyOutcome {
        let Some(guide) = &self.guide else { return KeyOutcome::Ignored };
        let (command, is_watching) = (cx.ui.keys.command_of(press), guide.phase.is_watching());
        let is_kubectl =
            matches!(guide.current_step(), LessonStep::Kubectl(_)) && cx.ui.session.is_some();
        if cx.exercises.is_open() {
            return self.handle_exercise_key(cx, press);
        } else if self.is_in_kubectl_step(cx.ui, cx.kubectl) {
            return self.handle_kubectl_step_key(cx, press);
        } else if cx.ui.overlay.is_some()
            || cx.kubectl.has_keyboard_focus(cx.ui)
            || press.plain() == KeyPress::ctrl('c')
        {
            return KeyOutcome::Ignored;
        } else if self.handle_figure_key(cx, press) {
            return KeyOutcome::Handled;
        }
        let is_inside =
            |session: &OpenScenario| session.has_open_detail() || session.focus != Focus::Main;
        if press.key == Key::Enter {
            match self.current_answer_input(cx.ui, cx.exercises) {
                Some(input) => self.submit_answer(cx, input),
                None if is_kubectl => {
                    cx.kubectl.open_kubectl(cx.ui, cx.exercises.prompt_greeting())
                }
                None if is_watching => self.fast_forward(),
                None => self.go_to_next_page(cx),
            }
        } else if self.handle_form_key(cx.ui, cx.exercises, press) {
            return KeyOutcome::Handled;
        } else if press.key == Key::Backspace {
            self.go_to_previous_page(cx);
        } else if command == Some(Command::Out) && !cx.ui.session.as_deref().is_some_and(is_inside)
        {
            self.leave_guided_path(cx);
        } else if cx.ui.session.is_some()
            || command.is_some_and(|command| PAGE_COMMANDS.contains(&command))
        {
            return KeyOutcome::Ignored;
        } else {
            self.turn_page(cx, command);
        }
        KeyOutcome::Handled
    }

    /// On a text page, the playback keys turn pages.
    fn turn_page(&mut self, cx: &mut LessonContext<'_>, command: Option<Command>) {
        let is_any_of =
            |commands: &[Command]| command.is_some_and(|command| commands.contains(&command));
        let turns = is_any_of(&[Command::Forward, Command::Later, Command::Play, Command::Down]);
        if turns && self.current_answer_input(cx.ui, cx.exercises).is_none() {
            self.go_to_next_page(cx);
        } else if is_any_of(&[Command::Back, Command::Earlier])
            || is_any_of(&[Command::Up]) && self.current_answer_input(cx.ui, cx.exercises).is_none()
        {
            self.go_to_previous_page(cx);
        } else if is_any_of(&[Command::Goto, Command::Panel]) {
            self.open_step_menu(cx.ui);
        } else if is_any_of(&[Command::Hint]) {
            let title = DashboardText::HintTitle.text(cx.ui.display.lang);
            cx.ui.show_text(PromptKind::Text, title, &cx.ui.words().text(GuidedPathText::Hint));
        } else {
            cx.ui.notify(Role::Unknown, GuidedPathText::EnterContinues.text(cx.ui.display.lang));
        }
    }

    /// Returns the key hints with Enter first, or `None` if the default key bar applies.
    pub(crate) fn guided_key_hints(
        &self,
        ui: &UiState,
        kubectl: &KubectlPrompt,
        exercises: &Exercises,
        default_bar: impl FnOnce() -> Vec<KeyHint>,
    ) -> Option<Vec<KeyHint>> {
        let guide = self.guide.as_ref()?;
        if exercises.is_open() {
            return Some(self.exercise_key_hints(ui, kubectl, exercises, default_bar));
        } else if self.is_in_kubectl_step(ui, kubectl) {
            return Some(self.kubectl_step_key_hints(ui, kubectl, default_bar));
        } else if ui.overlay.is_some() || kubectl.has_keyboard_focus(ui) {
            return None;
        } else if let LessonStep::Figure(figure) = guide.current_step() {
            return Some(figure_key_hints(ui, guide, figure));
        }
        let (input, has_run) = (self.current_answer_input(ui, exercises), ui.session.is_some());
        let is_answered =
            input.is_some_and(|(kind, count)| guide.form.format_answer(kind, count).is_some());
        let enter = match guide.current_step() {
            _ if input.is_some() && !is_answered && guide.form.is_warned => GuidedPathText::BarPass,
            LessonStep::Predict(_) => GuidedPathText::BarWatch,
            LessonStep::Question(_) if input.is_some() => GuidedPathText::BarAnswer,
            LessonStep::Watch(_) if guide.phase.is_watching() => GuidedPathText::BarForward,
            LessonStep::Kubectl(_) if has_run => GuidedPathText::BarPrompt,
            LessonStep::Summary if self.enter_opens_chapter(ui, kubectl, exercises) => {
                GuidedPathText::BarNextChapter
            }
            LessonStep::Read(_)
            | LessonStep::Watch(_)
            | LessonStep::Kubectl(_)
            | LessonStep::Figure(_)
            | LessonStep::Exercise(_)
            | LessonStep::Question(_)
            | LessonStep::Summary => GuidedPathText::BarContinue,
        };
        let kind = input.map(|(kind, _)| kind);
        let is_first = guide.step == 0 && guide.page == 0 && self.chapter_at_offset(-1).is_none();
        let labeled = |command, label: GuidedPathText| ui.key_hint(command, Some(label.pair()));
        // Letter shortcuts are unavailable while the learner types an answer.
        let unless_typing = |hint: Option<KeyHint>| {
            hint.filter(|_| !kind.is_some_and(AnswerInputKind::is_text_input))
        };
        let hints = [
            Some(ui.fixed_key_hint("Enter", enter)),
            unless_typing(labeled(Command::Skip, GuidedPathText::BarSkip))
                .filter(|_| self.is_step_optional()),
            kind.filter(|kind| !kind.is_text_input())
                .map(|_| ui.fixed_key_hint("↑↓", GuidedPathText::BarChoose)),
            kind.filter(|kind| {
                matches!(kind, AnswerInputKind::MultipleChoice | AnswerInputKind::Order)
            })
            .map(|_| ui.fixed_key_hint("Space", GuidedPathText::BarMark)),
            (!is_first).then(|| ui.fixed_key_hint("Backspace", GuidedPathText::BarBack)),
            ui.key_hint(Command::Play, None)
                .filter(|_| has_run && enter != GuidedPathText::BarPrompt),
            labeled(Command::Skip, GuidedPathText::BarSkip)
                .filter(|_| enter == GuidedPathText::BarPrompt && !self.is_step_optional()),
            labeled(Command::Out, GuidedPathText::BarCourse),
            unless_typing(labeled(Command::Language, GuidedPathText::OtherLanguage))
                .filter(|_| !has_run),
            unless_typing(labeled(Command::Goto, GuidedPathText::BarSteps)).filter(|_| !has_run),
            ui.key_hint(Command::Why, None).filter(|_| has_run),
            ui.key_hint(Command::Kubectl, None).filter(|_| has_run),
            unless_typing(ui.key_hint(Command::Quit, None)),
        ];
        Some(hints.into_iter().flatten().collect())
    }

    /// Returns the hint for the key that continues the lesson, followed by the exercise's key hints.
    fn exercise_key_hints(
        &self,
        ui: &UiState,
        kubectl: &KubectlPrompt,
        exercises: &Exercises,
        default_bar: impl FnOnce() -> Vec<KeyHint>,
    ) -> Vec<KeyHint> {
        let mut hints = default_bar();
        let enter = match (
            exercises.can_advance_from_exercise(ui, kubectl),
            self.is_learner_stuck(ui, exercises),
        ) {
            (true, _) => Some(GuidedPathText::BarContinue),
            (false, true) if ui.overlay.is_none() => Some(GuidedPathText::BarStuck),
            (false, true) => Some(GuidedPathText::BarAnswer),
            (false, false) => None,
        };
        if let Some(label) = enter {
            hints.retain(|hint| hint.key != "Enter");
            hints.insert(0, ui.fixed_key_hint("Enter", label));
        }
        if ui.overlay.is_none()
            && !kubectl.has_keyboard_focus(ui)
            && !exercises.are_letters_answers(ui)
            && enter != Some(GuidedPathText::BarContinue)
        {
            let skip = ui.key_hint(Command::Skip, Some(GuidedPathText::BarSkip.pair()));
            let index = hints.len().min(1);
            hints.splice(index..index, skip);
        }
        // Enter no longer opens the editor, so the bar must name the key that does.
        if enter == Some(GuidedPathText::BarStuck)
            && !exercises.has_questions()
            && !exercises.is_in_incident()
        {
            hints.splice(1..1, ui.key_hint(Command::Edit, Some(command_labels::EDIT_BAR)));
        }
        hints
    }

    fn kubectl_step_key_hints(
        &self,
        ui: &UiState,
        kubectl: &KubectlPrompt,
        default_bar: impl FnOnce() -> Vec<KeyHint>,
    ) -> Vec<KeyHint> {
        let state = self.guide.as_ref().map(|guide| guide.kubectl_step).unwrap_or_default();
        let scroll = ui.fixed_key_hint("PgUp", KubectlPromptText::BarScroll);
        if kubectl.has_running_command() {
            let enter = if state.enter_stops {
                GuidedPathText::BarStop
            } else {
                GuidedPathText::BarForward
            };
            return vec![
                ui.fixed_key_hint("Enter", enter),
                ui.fixed_key_hint("Esc", KubectlPromptText::BarStop),
                scroll,
            ];
        } else if !kubectl.input_line().is_empty() {
            return default_bar();
        }
        let suggests = self.has_suggestion();
        let hints = [
            Some(ui.fixed_key_hint(
                "Enter",
                if suggests { GuidedPathText::BarSuggested } else { GuidedPathText::BarContinue },
            )),
            suggests.then(|| ui.fixed_key_hint("Tab", GuidedPathText::BarCopy)),
            (!state.has_typed).then(|| ui.fixed_key_hint("Backspace", GuidedPathText::BarBack)),
            Some(ui.fixed_key_hint("Esc", GuidedPathText::BarMap)),
            (!suggests || state.has_typed).then_some(scroll),
        ];
        hints.into_iter().flatten().collect()
    }
}

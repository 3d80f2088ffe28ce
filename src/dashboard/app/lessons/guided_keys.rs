//! The keys of the guided path, and its key bar.

use crate::course::lesson_steps::LessonStep;
use crate::dashboard::app::exercises::Exercises;
use crate::dashboard::app::kubectl_prompt::Prompt;
use crate::dashboard::app::open_scenario_state::Stage;
use crate::dashboard::app::prompt_overlay::Ask;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::{Key, Press};
use crate::dashboard::page_model::Role;
use crate::dashboard::screen_model::{Focus, Hint};
use crate::texts::Key as _;
use crate::texts::dashboard::general::Say;
use crate::texts::dashboard::guided_path::Path;
use crate::texts::dashboard::kubectl::Kubectl;

use super::guided_answers::Input;
use super::{KeyOutcome, LessonContext, Lessons};

/// The commands that need no run.
const ON_A_PAGE: [Command; 10] = [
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

impl Lessons {
    /// A key on the guided path; ignored if it does what it does anywhere else.
    pub(crate) fn press_on_path(&mut self, cx: &mut LessonContext<'_>, press: Press) -> KeyOutcome {
        let Some(guide) = &self.guide else { return KeyOutcome::Ignored };
        let (command, is_watching) = (cx.ui.keys.command_of(press), guide.phase.is_watching());
        let is_kubectl = matches!(guide.current(), LessonStep::Kubectl(_)) && cx.ui.stage.is_some();
        if cx.exercises.is_open() {
            return self.press_in_exercise(cx, press);
        } else if self.is_trying(cx.ui, cx.kubectl) {
            return self.press_in_trying(cx, press);
        } else if cx.ui.overlay.is_some()
            || cx.kubectl.is_in_kubectl(cx.ui)
            || press.plain() == Press::ctrl('c')
        {
            return KeyOutcome::Ignored;
        }
        let is_inside = |stage: &Stage| stage.has_opened() || stage.focus != Focus::Main;
        if press.key == Key::Enter {
            match self.input(cx.ui, cx.exercises) {
                Some(input) => self.submit(cx, input),
                None if is_kubectl => {
                    cx.kubectl.open_kubectl(cx.ui, cx.exercises.prompt_greeting())
                }
                None if is_watching => self.fast_forward(),
                None => self.go_on(cx),
            }
        } else if self.press_in_form(cx.ui, cx.exercises, press) {
            return KeyOutcome::Handled;
        } else if press.key == Key::Backspace {
            self.go_back(cx);
        } else if command == Some(Command::Out) && !cx.ui.stage.as_deref().is_some_and(is_inside) {
            self.leave_path(cx);
        } else if cx.ui.stage.is_some() || command.is_some_and(|own| ON_A_PAGE.contains(&own)) {
            return KeyOutcome::Ignored;
        } else {
            self.turn_page(cx, command);
        }
        KeyOutcome::Handled
    }

    /// On a page, the keys that move in a run turn pages.
    fn turn_page(&mut self, cx: &mut LessonContext<'_>, command: Option<Command>) {
        let is = |all: &[Command]| command.is_some_and(|own| all.contains(&own));
        let turns = is(&[Command::Forward, Command::Later, Command::Play, Command::Down]);
        if turns && self.input(cx.ui, cx.exercises).is_none() {
            self.go_on(cx);
        } else if is(&[Command::Back, Command::Earlier])
            || is(&[Command::Up]) && self.input(cx.ui, cx.exercises).is_none()
        {
            self.go_back(cx);
        } else if is(&[Command::Goto, Command::Panel]) {
            self.ask_step(cx.ui);
        } else if is(&[Command::Hint]) {
            let title = Say::HintTitle.text(cx.ui.look.lang);
            cx.ui.show_text(Ask::Text, title, &cx.ui.words().text(Path::Hint));
        } else {
            cx.ui.tell(Role::Unknown, Path::EnterLeadsOn.text(cx.ui.look.lang));
        }
    }

    /// The key bar on the guided path, with Enter first; none where the usual bar holds.
    pub(crate) fn path_bar(
        &self,
        ui: &UiState,
        kubectl: &Prompt,
        exercises: &Exercises,
        default_bar: impl FnOnce() -> Vec<Hint>,
    ) -> Option<Vec<Hint>> {
        let guide = self.guide.as_ref()?;
        if exercises.is_open() {
            return Some(self.exercise_bar(ui, kubectl, exercises, default_bar));
        } else if self.is_trying(ui, kubectl) {
            return Some(self.trying_bar(ui, kubectl, default_bar));
        } else if ui.overlay.is_some() || kubectl.is_in_kubectl(ui) {
            return None;
        }
        let (input, has_run) = (self.input(ui, exercises), ui.stage.is_some());
        let is_answered = input.is_some_and(|(how, count)| guide.form.answer(how, count).is_some());
        let enter = match guide.current() {
            _ if input.is_some() && !is_answered && guide.form.is_warned => Path::BarPass,
            LessonStep::Predict(_) => Path::BarWatch,
            LessonStep::Question(_) if input.is_some() => Path::BarAnswer,
            LessonStep::WatchStep(_) if guide.phase.is_watching() => Path::BarForward,
            LessonStep::Kubectl(_) if has_run => Path::BarPrompt,
            LessonStep::Summary if self.neighbour(1).is_some() => Path::BarNextChapter,
            LessonStep::Read(_)
            | LessonStep::WatchStep(_)
            | LessonStep::Kubectl(_)
            | LessonStep::Exercise(_)
            | LessonStep::Question(_)
            | LessonStep::Summary => Path::BarOn,
        };
        let how = input.map(|(how, _)| how);
        let is_first = guide.step == 0 && guide.page == 0 && self.neighbour(-1).is_none();
        let named = |command, word: Path| ui.key_hint(command, Some(word.pair()));
        // Letters belong to an answer that is typed.
        let letter = |hint: Option<Hint>| hint.filter(|_| how != Some(Input::Word));
        let all = [
            Some(ui.fixed("Enter", enter)),
            how.filter(|how| !how.is_typed()).map(|_| ui.fixed("↑↓", Path::BarChoose)),
            how.filter(|how| *how == Input::Several).map(|_| ui.fixed("Space", Path::BarMark)),
            (!is_first).then(|| ui.fixed("Backspace", Path::BarBack)),
            ui.key_hint(Command::Play, None).filter(|_| has_run && enter != Path::BarPrompt),
            named(Command::Skip, Path::BarSkip).filter(|_| enter == Path::BarPrompt),
            named(Command::Out, Path::BarCourse),
            letter(named(Command::Language, Path::OtherLanguage)).filter(|_| !has_run),
            letter(named(Command::Goto, Path::BarSteps)).filter(|_| !has_run),
            ui.key_hint(Command::Why, None).filter(|_| has_run),
            ui.key_hint(Command::Kubectl, None).filter(|_| has_run),
            letter(ui.key_hint(Command::Quit, None)),
        ];
        Some(all.into_iter().flatten().collect())
    }

    /// The exercise's own keys, behind the way on.
    fn exercise_bar(
        &self,
        ui: &UiState,
        kubectl: &Prompt,
        exercises: &Exercises,
        default_bar: impl FnOnce() -> Vec<Hint>,
    ) -> Vec<Hint> {
        let mut all = default_bar();
        let enter =
            match (exercises.leads_on_from_exercise(ui, kubectl), self.is_stuck(ui, exercises)) {
                (true, _) => Some(Path::BarOn),
                (false, true) => Some(Path::BarStuck),
                (false, false) => None,
            };
        if let Some(word) = enter {
            all.retain(|hint| hint.key != "Enter");
            all.insert(0, ui.fixed("Enter", word));
        }
        if ui.overlay.is_none() && !kubectl.is_in_kubectl(ui) && enter != Some(Path::BarOn) {
            let skip = ui.key_hint(Command::Skip, Some(Path::BarSkip.pair()));
            let place = all.len().min(1);
            all.splice(place..place, skip);
        }
        all
    }

    fn trying_bar(
        &self,
        ui: &UiState,
        kubectl: &Prompt,
        default_bar: impl FnOnce() -> Vec<Hint>,
    ) -> Vec<Hint> {
        let trying = self.guide.as_ref().map(|guide| guide.trying).unwrap_or_default();
        let scroll = ui.fixed("PgUp", Kubectl::BarScroll);
        if kubectl.is_waiting() {
            let enter = if trying.stops { Path::BarStop } else { Path::BarForward };
            return vec![ui.fixed("Enter", enter), ui.fixed("Esc", Kubectl::BarStop), scroll];
        } else if !kubectl.line().is_empty() {
            return default_bar();
        }
        let suggests = self.has_suggestion();
        let all = [
            Some(ui.fixed("Enter", if suggests { Path::BarSuggested } else { Path::BarOn })),
            suggests.then(|| ui.fixed("Tab", Path::BarCopy)),
            (!trying.has_typed).then(|| ui.fixed("Backspace", Path::BarBack)),
            Some(ui.fixed("Esc", Path::BarMap)),
            Some(scroll).filter(|_| !suggests || trying.has_typed),
        ];
        all.into_iter().flatten().collect()
    }
}

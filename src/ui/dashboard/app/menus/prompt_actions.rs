//! Handles submitted prompts and menu selections.

use crate::dashboard::app::input::deferred_input::DeferredInput;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::page_model::{Role, Text};
use crate::kernel::{SimTime, Span};
use crate::narration::number_format;
use crate::prompt_shell::parse_typed_step;
use crate::runner::{
    ForkChange, MultiSeedEvaluation, SeedPredicateIntervals, UserAction, WriteOutcome,
};
use crate::scenario::normalize_windows_paths::normalize_path;
use crate::scenario::source::Sources;
use crate::scenario::steps::Action;
use crate::scenario::{parse_action_with_objects, settings};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::general::DashboardText;

use super::palette_line::PaletteLine;
use super::prompt_overlay::{MenuItem, PromptKind};
use crate::dashboard::app::own_notes::SearchStart;
use crate::dashboard::app::playback::goto_parser;
use crate::dashboard::app::playback::incremental_seek::PendingSeek;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::app::{App, HostEffect};

/// The action to run when a menu item is selected.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::app) enum MenuAction {
    Command(Command),
    /// Jumps to the lesson step with this index.
    LessonStep(usize),
    GoTo(SimTime),
    /// Runs an action written in scenario syntax.
    RunAction(String),
    /// Opens another prompt with its input prefilled.
    OpenPrompt(PromptKind, String),
    /// Creates a branch with this name and change.
    Fork(String, Box<ForkChange>),
    SwitchBranch(usize),
    /// Compares with another time on this branch.
    CompareWithTime(String, SimTime),
    CompareWithBranch(usize),
    OpenExercise(String),
    ResetExercise,
    /// Answers a question of the exercise with one of its choices.
    Answer {
        question: String,
        word: String,
    },
    /// Opens one of the learner's files in the editor.
    Edit(String),
    /// Overwrites the learner's file.
    Write(String, String),
    Cancel,
}

impl UiState {
    pub(in crate::app) fn show_seed_results(
        &mut self,
        lines: &[SeedPredicateIntervals],
        query: &str,
    ) {
        const BAR_WIDTH: u64 = 40;
        let lang = self.display.lang;
        let Some(session) = &self.session else { return };
        let end = session.timeline().end().as_nanos().max(1);
        let ascii = self.display.ascii;
        let (yes, no) = if ascii { ('#', '.') } else { ('█', '·') };
        let rows = lines.iter().map(|line| {
            let column_at = |at: SimTime| at.as_nanos().saturating_mul(BAR_WIDTH) / end;
            let mut total = Span::ZERO;
            let mut bar: Vec<char> = (0..BAR_WIDTH).map(|_| no).collect();
            for (from, to) in &line.held {
                total += to.since(*from);
                for column in column_at(*from)..=column_at(*to).min(BAR_WIDTH - 1) {
                    if let Some(cell) =
                        usize::try_from(column).ok().and_then(|index| bar.get_mut(index))
                    {
                        *cell = yes;
                    }
                }
            }
            let bar: String = bar.into_iter().collect();
            let args = [
                ("seed", line.seed.to_string()),
                ("held", number_format::format_span(lang, total)),
            ];
            let description = Text::new(Role::Accent, bar)
                .and(Role::Plain, format!(" {}", DashboardText::SeedHeld.fill(lang, &args)));
            let name = DashboardText::BranchSeed.fill(lang, &[("seed", line.seed.to_string())]);
            let action = MenuAction::Fork(name.clone(), Box::new(ForkChange::Seed(line.seed)));
            MenuItem::new(Text::plain(name), description, action)
        });
        let items = rows.collect();
        self.open_prompt_with_title(PromptKind::Branches, query, None, items);
    }
}

impl App {
    /// Handles Enter in the overlay.
    pub(super) fn submit_overlay(&mut self) {
        let Some(overlay) = self.ui.overlay.take() else { return };
        let item = overlay.selected_item().map(|item: &MenuItem| item.action.clone());
        let input = overlay.typed.trim().to_owned();
        if input.is_empty() && item.is_none() && matches!(overlay.kind, PromptKind::Answer(_)) {
            // Questions come in sequence, so ignore an empty answer and keep the prompt open.
            self.ui.overlay = Some(overlay);
            return;
        }
        if overlay.kind == PromptKind::Palette {
            match self.run_palette_line(&input) {
                Ok(true) => return,
                Ok(false) => {}
                Err(error) => {
                    self.ui.overlay = Some(overlay);
                    self.tell(Role::Bad, error);
                    return;
                }
            }
        }
        match (&overlay.kind, item) {
            (_, Some(action)) => self.execute_menu_action(action),
            (PromptKind::Text | PromptKind::Hint, None) => {}
            (PromptKind::Filter, None) => self.ui.search_own_notes(SearchStart::Current),
            (_, None) if input.is_empty() => {}
            (kind, None) => {
                let kind = kind.clone();
                if let Err(error) = self.handle_prompt_input(&kind, &input) {
                    // Keep the input so that the user can correct it.
                    self.ui.overlay = Some(overlay);
                    self.tell(Role::Bad, error);
                }
            }
        }
    }

    /// Runs a command given by its full name or with an argument: `git 60s`, `süzgeç web`, `eylem crash(…)`.
    /// Returns false for any other line.
    ///
    /// Errors: the argument is invalid.
    fn run_palette_line(&mut self, line: &str) -> Result<bool, String> {
        match PaletteLine::parse(line, self.ui.session.is_some()) {
            None => return Ok(false),
            Some(PaletteLine::Command(command)) => self.command(command),
            Some(PaletteLine::Kubectl(arguments)) => {
                self.command(Command::Kubectl);
                if self.kubectl.has_keyboard_focus(&self.ui) && !arguments.is_empty() {
                    self.run_kubectl(arguments);
                }
            }
            Some(PaletteLine::Objects(kind, filter)) => {
                if let Some(session) = &mut self.ui.session {
                    session.show_kind(kind, filter);
                }
            }
            Some(PaletteLine::Input(kind, input)) => self.handle_prompt_input(&kind, input)?,
        }
        Ok(true)
    }

    /// Handles the text submitted at a prompt.
    ///
    /// Errors: a message that explains why the input is invalid.
    fn handle_prompt_input(&mut self, kind: &PromptKind, input: &str) -> Result<(), String> {
        let lang = self.ui.display.lang;
        match kind {
            PromptKind::Goto => self.go_to_query(input),
            PromptKind::Action => self.run_typed_action(input),
            PromptKind::Mark => {
                if let Some(session) = &mut self.ui.session {
                    session.live.set_bookmark(input);
                }
                self.tell(Role::Mark, DashboardText::MarkSet.fill(lang, &[("name", input)]));
                Ok(())
            }
            PromptKind::Seed => {
                let seed: u64 =
                    input.parse().map_err(|_| DashboardText::NoSeed.text(lang).to_owned())?;
                let name = DashboardText::BranchSeed.fill(lang, &[("seed", input)]);
                self.ui.fork(name, ForkChange::Seed(seed))
            }
            PromptKind::Setting(name) => self.ui.fork_with_setting(name, input),
            PromptKind::Seeds => self.query_across_seeds(input),
            PromptKind::Save => {
                let Some(session) = &self.ui.session else { return Ok(()) };
                if !session.is_changed() {
                    return Err(self.words().text(DashboardText::NothingToSave));
                }
                if normalize_path(input).split('/').any(|part| part == "..") {
                    return Err(DashboardText::NoFolderAbove.text(lang).to_owned());
                }
                let text = self.session(input);
                let text =
                    text.ok_or_else(|| DashboardText::NoScenarioText.text(lang).to_owned())?;
                self.ui.effects.push(HostEffect::Save { name: input.to_owned(), text });
                Ok(())
            }
            PromptKind::Filter => {
                if let Some(session) = &mut self.ui.session {
                    input.clone_into(&mut session.focused_pane_mut().filter.text);
                }
                self.ui.search_own_notes(SearchStart::Current);
                Ok(())
            }
            PromptKind::Answer(name) => {
                self.exercises.answer_question(&mut self.ui, name, input)?;
                self.exercises.ask_next_question(&mut self.ui);
                Ok(())
            }
            PromptKind::Prediction(name) => self.ui.submit_prediction(name, input),
            PromptKind::Palette => Err(DashboardText::NoSuchCommand.fill(lang, &[("word", input)])),
            PromptKind::Help
            | PromptKind::Text
            | PromptKind::Hint
            | PromptKind::Menu
            | PromptKind::Marks
            | PromptKind::Fork
            | PromptKind::Settings
            | PromptKind::Compare
            | PromptKind::Exercises
            | PromptKind::ConfirmReset
            | PromptKind::Branches => {
                Err(DashboardText::NothingFits.fill(lang, &[("word", input)]))
            }
        }
    }

    fn execute_menu_action(&mut self, action: MenuAction) {
        let result = match action {
            MenuAction::Command(command) => {
                self.command(command);
                Ok(())
            }
            MenuAction::GoTo(at) => {
                if let Some(session) = &mut self.ui.session {
                    session.go_to_time(at);
                }
                Ok(())
            }
            MenuAction::RunAction(source) => self.run_typed_action(&source),
            MenuAction::OpenPrompt(kind, input) => {
                self.open_follow_up_prompt(kind, input);
                Ok(())
            }
            MenuAction::Fork(name, change) => self.ui.fork(name, *change),
            MenuAction::SwitchBranch(number) => {
                self.ui.switch_to_branch(number);
                Ok(())
            }
            MenuAction::CompareWithTime(name, at) => {
                self.ui.compare_with_moment(&name, at);
                Ok(())
            }
            MenuAction::CompareWithBranch(number) => {
                self.ui.compare_with_branch(number);
                Ok(())
            }
            MenuAction::OpenExercise(id) if self.ui.warn_if_unsaved() => {
                // Reopen the list so that the user can confirm by selecting again.
                self.exercises.open_exercise_list(&mut self.ui);
                drop(id);
                Ok(())
            }
            MenuAction::OpenExercise(id) => self.sit(&id),
            MenuAction::Answer { question, word } => {
                self.handle_prompt_input(&PromptKind::Answer(question), &word)
            }
            MenuAction::ResetExercise => {
                self.ui.effects.push(HostEffect::Again);
                Ok(())
            }
            MenuAction::Edit(file) => {
                self.ui.effects.push(HostEffect::Edit(file));
                Ok(())
            }
            MenuAction::Write(file, text) => {
                self.ui.effects.push(HostEffect::Write { file, text });
                Ok(())
            }
            MenuAction::LessonStep(step) => {
                self.with_lessons(|lessons, cx| lessons.open_step(cx, step));
                Ok(())
            }
            MenuAction::Cancel => Ok(()),
        };
        if let Err(error) = result {
            self.tell(Role::Bad, error);
        }
    }

    fn open_follow_up_prompt(&mut self, kind: PromptKind, input: String) {
        match kind {
            PromptKind::Settings => self.ui.open_settings_menu(),
            PromptKind::Setting(name) => {
                // Use a different label for flags whose name ends in "seconds", because they take a plain
                // number. Other durations are entered with a unit.
                let is_seconds = name.ends_with("-seconds") || name.ends_with("Seconds");
                let label = if is_seconds {
                    DashboardText::SecondsLabel
                } else {
                    DashboardText::ValueLabel
                };
                let label = label.text(self.ui.display.lang);
                self.ui.open_prompt_with_title(
                    PromptKind::Setting(name.clone()),
                    &name,
                    Some(label),
                    Vec::new(),
                );
                if let (Ok(setting), Some(overlay)) = (settings::find(&name), &mut self.ui.overlay)
                {
                    let args = [
                        ("default", setting.default.clone()),
                        ("source", setting.source.to_owned()),
                    ];
                    let text = DashboardText::DefaultIs.fill(self.ui.display.lang, &args);
                    let how = DashboardText::ValueHow.text(self.ui.display.lang);
                    overlay.text = vec![Text::plain(how), Text::new(Role::Faint, text)];
                }
                self.ui.prefill_overlay_input(input);
            }
            PromptKind::Seed => self.ui.open_prompt(
                PromptKind::Seed,
                DashboardText::SeedTitle,
                Some(DashboardText::SeedLabel),
                Vec::new(),
            ),
            PromptKind::Action => {
                self.ui.open_prompt(
                    PromptKind::Action,
                    DashboardText::ActionTitle,
                    Some(DashboardText::ActionLabel),
                    Vec::new(),
                );
                self.ui.set_prompt_help(DashboardText::ActionHow);
                self.ui.prefill_overlay_input(input);
            }
            PromptKind::Palette
            | PromptKind::Help
            | PromptKind::Text
            | PromptKind::Hint
            | PromptKind::Goto
            | PromptKind::Filter
            | PromptKind::Menu
            | PromptKind::Mark
            | PromptKind::Marks
            | PromptKind::Fork
            | PromptKind::Compare
            | PromptKind::Branches
            | PromptKind::Seeds
            | PromptKind::Exercises
            | PromptKind::ConfirmReset
            | PromptKind::Answer(_)
            | PromptKind::Prediction(_)
            | PromptKind::Save => {}
        }
    }

    /// Runs an action at the cursor. The original run is kept as a separate branch.
    fn run_typed_action(&mut self, source: &str) -> Result<(), String> {
        let lang = self.ui.display.lang;
        let Some(session) = &self.ui.session else { return Ok(()) };
        let action = parse_typed_step(source, session.timeline().run(), lang)?;
        if matches!(action.action, Action::Apply(_)) {
            self.ui.effects.push(HostEffect::Apply(action.words));
            return Ok(());
        }
        self.apply_user_action(action)
    }

    /// Executes the `apply` action requested by [`HostEffect::Apply`]. Errors are shown as a notice.
    pub fn apply(&mut self, source: &str, sources: &dyn Sources) {
        let lang = self.ui.display.lang;
        let Some(session) = &self.ui.session else { return };
        let result = parse_action_with_objects(source, session.name(), sources, lang);
        let result = result.and_then(|(action, objects)| {
            self.apply_user_action(UserAction { objects, ..UserAction::new(action, source) })
        });
        if let Err(error) = result {
            self.tell(Role::Bad, error);
        }
    }

    pub(in crate::app) fn apply_user_action(&mut self, action: UserAction) -> Result<(), String> {
        if self.exercises.reject_if_forbidden_in_incident(&mut self.ui, Command::Menu) {
            return Ok(());
        }
        let Some(session) = &mut self.ui.session else { return Ok(()) };
        session.stop();
        let (at, source) = (session.now(), action.words.clone());
        if !self.exercises.is_open() && session.start_extension(&source) && session.is_extending() {
            session.seeking.deferred_input.push_back(DeferredInput::Action(Box::new(action), at));
            return Ok(());
        }
        self.exercises.offer_to_save_action(&mut self.ui, at, &action);
        let Some(session) = &mut self.ui.session else { return Ok(()) };
        let is_fault = super::action_menu::is_fault(action.action.word());
        let lang = self.ui.display.lang;
        let miss = session.timeline().run().describe_missing_target(&action.action, lang);
        if session.lend_session(&source, |live| live.perform(action)) == WriteOutcome::Branched {
            self.ui.show_new_branch(None);
        } else {
            let done = || DashboardText::Did.fill(lang, &[("words", source)]);
            self.tell(Role::Act, miss.unwrap_or_else(done));
        }
        if is_fault {
            self.announce_next_scripted_fault();
        }
        self.lessons.play_figure_after_action(&mut self.ui);
        Ok(())
    }

    /// Evaluates a predicate on 20 seeds and shows a timeline for each.
    fn query_across_seeds(&mut self, query: &str) -> Result<(), String> {
        const SEEDS: u64 = 20;
        let lang = self.ui.display.lang;
        let selected = self.selected_target();
        let Some(session) = &mut self.ui.session else { return Ok(()) };
        if session.is_large_cluster() {
            return Err(DashboardText::TooLargeForSeeds.text(lang).to_owned());
        }
        let predicate = goto_parser::parse_predicate(query, selected.as_ref(), lang)?;
        session.stop();
        let run = session.timeline().run();
        let first = run.plan().seed;
        let runs =
            MultiSeedEvaluation::begin(run, &predicate, first..=first.saturating_add(SEEDS - 1));
        let update = session.start_seek(PendingSeek::Seeds(Box::new(runs), query.to_owned()));
        self.ui.apply_update(update);
        Ok(())
    }
}

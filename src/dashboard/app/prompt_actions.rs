//! Acts on the user's answer to a prompt.

use crate::api::Kind;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::page_model::{Role, Text};
use crate::kernel::{SimTime, Span};
use crate::lab::{Change, RunsBySeed, SeedLine, UserAction};
use crate::narration::number_format;
use crate::scenario::insert_source_entry::has_comment;
use crate::scenario::normalize_windows_paths::portable;
use crate::scenario::source::Sources;
use crate::scenario::steps::Action;
use crate::scenario::{action_now, action_with_objects, settings};
use crate::texts::dashboard::general::Say;
use crate::texts::{Key as _, fold};

use super::incremental_seek::Chase;
use super::prompt_overlay::{Ask, Item};
use super::ui_state::UiState;
use super::{App, Effect, command_palette, goto_parser};

/// What taking a line does.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Doing {
    /// A command.
    Command(Command),
    /// Goes to a step of the guided path.
    LessonStep(usize),
    /// Goes to a moment.
    Go(SimTime),
    /// Does something, in the scenario's words.
    Act(String),
    /// Asks further, with the line of input filled.
    Further(Ask, String),
    /// Forks: the branch's name, and what is changed.
    Fork(String, Box<Change>),
    /// Stands on a branch.
    Branch(usize),
    /// Compares with a moment of this branch.
    Moment(String, SimTime),
    /// Compares with another branch.
    Other(usize),
    /// Opens an exercise.
    Sit(String),
    /// Begins the exercise again.
    Again,
    /// Opens one of the learner's files in the editor.
    Edit(String),
    /// Writes the learner's file anew.
    Write(String, String),
    /// Leaves everything as it is.
    Nothing,
}

impl UiState {
    /// What the seeds answered.
    pub(super) fn show_seeds(&mut self, lines: &[SeedLine], words: &str) {
        const PLACES: u64 = 40;
        let lang = self.look.lang;
        let Some(stage) = &self.stage else { return };
        let end = stage.timeline().end().as_nanos().max(1);
        let ascii = self.look.ascii;
        let (yes, no) = if ascii { ('#', '.') } else { ('█', '·') };
        let shown = lines.iter().map(|line| {
            let place = |at: SimTime| at.as_nanos().saturating_mul(PLACES) / end;
            let mut held = Span::ZERO;
            let mut bar: Vec<char> = (0..PLACES).map(|_| no).collect();
            for (from, to) in &line.held {
                held += to.since(*from);
                for spot in place(*from)..=place(*to).min(PLACES - 1) {
                    if let Some(cell) = usize::try_from(spot).ok().and_then(|it| bar.get_mut(it)) {
                        *cell = yes;
                    }
                }
            }
            let bar: String = bar.into_iter().collect();
            let args = [("seed", line.seed.to_string()), ("held", number_format::span(lang, held))];
            let about = Text::new(Role::Accent, bar)
                .and(Role::Plain, format!(" {}", Say::SeedHeld.fill(lang, &args)));
            let name = Say::BranchSeed.fill(lang, &[("seed", line.seed.to_string())]);
            let doing = Doing::Fork(name.clone(), Box::new(Change::Seed(line.seed)));
            Item::new(Text::plain(name), about, doing)
        });
        let items = shown.collect();
        self.ask_titled(Ask::Branches, words, None, items);
    }
}

impl App {
    /// Enter in the overlay.
    pub(super) fn take(&mut self) {
        let Some(overlay) = self.ui.overlay.take() else { return };
        let item = overlay.item().map(|item: &Item| item.doing.clone());
        let typed = overlay.typed.trim().to_owned();
        if typed.is_empty() && matches!(overlay.ask, Ask::Answer(_)) {
            // Questions follow each other: Enter on an empty line is no answer, and no end.
            self.ui.overlay = Some(overlay);
            return;
        }
        if overlay.ask == Ask::Palette {
            match self.spoken(&typed) {
                Ok(true) => return,
                Ok(false) => {}
                Err(why) => {
                    self.ui.overlay = Some(overlay);
                    self.tell(Role::Bad, why);
                    return;
                }
            }
        }
        match (&overlay.ask, item) {
            (_, Some(doing)) => self.carry_out(doing),
            (Ask::Text | Ask::Hint | Ask::Filter, None) => {}
            (_, None) if typed.is_empty() => {}
            (ask, None) => {
                let ask = ask.clone();
                if let Err(why) = self.answered(&ask, &typed) {
                    // What was typed is not lost: it can be mended.
                    self.ui.overlay = Some(overlay);
                    self.tell(Role::Bad, why);
                }
            }
        }
    }

    /// A command by its whole name, or with its object in one line: `git 60s`, `süzgeç web`,
    /// `eylem crash(…)`. False when the line is neither.
    ///
    /// Errors: a sentence about what is wrong with the object.
    fn spoken(&mut self, line: &str) -> Result<bool, String> {
        if let Some(command) = command_palette::named(line) {
            self.command(command);
            return Ok(true);
        }
        let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let rest = rest.trim();
        if matches!(word, "kubectl" | "k") {
            self.command(Command::Kubectl);
            if self.kubectl.is_in_kubectl(&self.ui) && !rest.is_empty() {
                self.run_kubectl(rest);
            }
            return Ok(true);
        }
        if matches!((word, rest), ("serve" | "sun", "stop" | "dur" | "bitir")) {
            self.command(Command::StopServing);
            return Ok(true);
        }
        if let (Ok(kind), Some(stage)) = (word.parse::<Kind>(), &mut self.ui.stage) {
            stage.show_kind(kind, rest);
            return Ok(true);
        }
        let ask = match fold(word).as_str() {
            "git" | "goto" | "go" => Ask::Goto,
            "suzgec" | "filter" => Ask::Filter,
            "eylem" | "do" => Ask::Action,
            "tohum" | "seed" => Ask::Seed,
            "kaydet" | "save" => Ask::Save,
            "sor" | "ask" => Ask::Seeds,
            "ayar" | "set" => match rest.split_once('=') {
                Some((name, _)) => Ask::Setting(name.trim().to_owned()),
                None => return Ok(false),
            },
            "imle" | "mark" => Ask::Mark,
            // A step of a scenario is known by its bracket.
            _ if line.contains('(') && self.ui.stage.is_some() => {
                self.answered(&Ask::Action, line)?;
                return Ok(true);
            }
            _ => return Ok(false),
        };
        if rest.is_empty() || self.ui.stage.is_none() {
            return Ok(false);
        }
        let value = match (&ask, rest.split_once('=')) {
            (Ask::Setting(_), Some((_, value))) => value.trim(),
            _ => rest,
        };
        self.answered(&ask, value)?;
        Ok(true)
    }

    /// What is done with a typed answer.
    ///
    /// Errors: a sentence about what is wrong with it.
    fn answered(&mut self, ask: &Ask, typed: &str) -> Result<(), String> {
        let lang = self.ui.look.lang;
        match ask {
            Ask::Goto => self.go_to_words(typed),
            Ask::Action => self.do_words(typed),
            Ask::Mark => {
                if let Some(stage) = &mut self.ui.stage {
                    stage.timeline_mut().set_bookmark(typed);
                }
                self.tell(Role::Mark, Say::MarkSet.fill(lang, &[("name", typed)]));
                Ok(())
            }
            Ask::Seed => {
                let seed: u64 = typed.parse().map_err(|_| Say::NoSeed.text(lang).to_owned())?;
                let name = Say::BranchSeed.fill(lang, &[("seed", typed)]);
                self.ui.fork(name, Change::Seed(seed))
            }
            Ask::Setting(name) => self.ui.fork_setting(name, typed),
            Ask::Seeds => self.over_seeds(typed),
            Ask::Save => {
                let Some(stage) = &self.ui.stage else { return Ok(()) };
                if !stage.is_changed() {
                    return Err(self.words().text(Say::NothingToSave));
                }
                if portable(typed).split('/').any(|part| part == "..") {
                    return Err(Say::NoFolderAbove.text(lang).to_owned());
                }
                let text = self.session(typed);
                let text = text.ok_or_else(|| Say::NoScenarioText.text(lang).to_owned())?;
                self.ui.effects.push(Effect::Save { name: typed.to_owned(), text });
                Ok(())
            }
            Ask::Filter => {
                if let Some(stage) = &mut self.ui.stage {
                    typed.clone_into(&mut stage.pane().filter.text);
                }
                Ok(())
            }
            Ask::Answer(name) => self.exercises.answer_question(&mut self.ui, name, typed),
            Ask::Bet(name) => self.ui.bet(name, typed),
            Ask::Palette => Err(Say::NoSuchCommand.fill(lang, &[("word", typed)])),
            Ask::Help
            | Ask::Text
            | Ask::Hint
            | Ask::Menu
            | Ask::Marks
            | Ask::Fork
            | Ask::Settings
            | Ask::Compare
            | Ask::Exercises
            | Ask::Again
            | Ask::Branches => Err(Say::NothingFits.fill(lang, &[("word", typed)])),
        }
    }

    fn carry_out(&mut self, doing: Doing) {
        let done = match doing {
            Doing::Command(command) => {
                self.command(command);
                Ok(())
            }
            Doing::Go(at) => {
                if let Some(stage) = &mut self.ui.stage {
                    stage.go(at);
                }
                Ok(())
            }
            Doing::Act(words) => self.do_words(&words),
            Doing::Further(ask, typed) => {
                self.ask_further(ask, typed);
                Ok(())
            }
            Doing::Fork(name, change) => self.ui.fork(name, *change),
            Doing::Branch(number) => {
                self.ui.stand_on(number);
                Ok(())
            }
            Doing::Moment(name, at) => {
                self.ui.compare_with_moment(&name, at);
                Ok(())
            }
            Doing::Other(number) => {
                self.ui.compare_with_branch(number);
                Ok(())
            }
            Doing::Sit(id) if self.ui.warned() => {
                // The list stays open at hand: the key again goes there.
                self.exercises.ask_exercises(&mut self.ui);
                drop(id);
                Ok(())
            }
            Doing::Sit(id) => self.sit(&id),
            Doing::Again => {
                self.ui.effects.push(Effect::Again);
                Ok(())
            }
            Doing::Edit(file) => {
                self.ui.effects.push(Effect::Edit(file));
                Ok(())
            }
            Doing::Write(file, text) => {
                self.ui.effects.push(Effect::Write { file, text });
                Ok(())
            }
            Doing::LessonStep(step) => {
                self.with_lessons(|lessons, cx| lessons.open_step(cx, step));
                Ok(())
            }
            Doing::Nothing => Ok(()),
        };
        if let Err(why) = done {
            self.tell(Role::Bad, why);
        }
    }

    fn ask_further(&mut self, ask: Ask, typed: String) {
        match ask {
            Ask::Settings => self.ui.ask_settings(),
            Ask::Setting(name) => {
                let label = Say::ValueLabel.text(self.ui.look.lang);
                self.ui.ask_titled(Ask::Setting(name.clone()), &name, Some(label), Vec::new());
                if let (Ok(setting), Some(overlay)) = (settings::find(&name), &mut self.ui.overlay)
                {
                    let args = [
                        ("default", setting.default.clone()),
                        ("source", setting.source.to_owned()),
                    ];
                    let text = Say::DefaultIs.fill(self.ui.look.lang, &args);
                    overlay.text = vec![Text::new(Role::Faint, text)];
                }
                self.ui.prefill(typed);
            }
            Ask::Seed => self.ui.ask(Ask::Seed, Say::SeedTitle, Some(Say::SeedLabel), Vec::new()),
            Ask::Action => {
                self.ui.ask(Ask::Action, Say::ActionTitle, Some(Say::ActionLabel), Vec::new());
                self.ui.explain(Say::ActionHow);
                self.ui.prefill(typed);
            }
            Ask::Palette
            | Ask::Help
            | Ask::Text
            | Ask::Hint
            | Ask::Goto
            | Ask::Filter
            | Ask::Menu
            | Ask::Mark
            | Ask::Marks
            | Ask::Fork
            | Ask::Compare
            | Ask::Branches
            | Ask::Seeds
            | Ask::Exercises
            | Ask::Again
            | Ask::Answer(_)
            | Ask::Bet(_)
            | Ask::Save => {}
        }
    }

    /// Does something at the cursor; the plan as it was stays as a branch of its own.
    fn do_words(&mut self, words: &str) -> Result<(), String> {
        let lang = self.ui.look.lang;
        let Some(stage) = &self.ui.stage else { return Ok(()) };
        let action = action_now(words, &stage.as_it_is(), lang)?;
        if has_comment(words) {
            return Err(Say::NoCommentHere.text(lang).to_owned());
        }
        if matches!(action, Action::Apply(_)) {
            self.ui.effects.push(Effect::Apply(words.to_owned()));
            return Ok(());
        }
        self.act(UserAction::new(action, words))
    }

    /// Applies what an `apply` names, as [`Effect::Apply`] asks; what is wrong with it is told.
    pub fn apply(&mut self, words: &str, sources: &dyn Sources) {
        let lang = self.ui.look.lang;
        let Some(stage) = &self.ui.stage else { return };
        let done = action_with_objects(words, &stage.name, sources, lang);
        let done = done.and_then(|(action, objects)| {
            self.act(UserAction { objects, ..UserAction::new(action, words) })
        });
        if let Err(why) = done {
            self.tell(Role::Bad, why);
        }
    }

    fn act(&mut self, action: UserAction) -> Result<(), String> {
        if self.exercises.refuses_in_incident(&mut self.ui, Command::Menu) {
            return Ok(());
        }
        let Some(stage) = &mut self.ui.stage else { return Ok(()) };
        stage.stop();
        let (at, words) = (stage.now(), action.words.clone());
        self.exercises.offer_to_write(&mut self.ui, at, &action);
        let Some(stage) = &mut self.ui.stage else { return Ok(()) };
        if stage.branches[stage.current].given.is_some() {
            return self.ui.fork(words, Change::Act(Box::new(action)));
        }
        stage.saved = false;
        stage.timeline_mut().act(action);
        self.tell(Role::Act, Say::Did.fill(self.ui.look.lang, &[("words", words)]));
        Ok(())
    }

    /// One question over twenty seeds, each as a line of time.
    fn over_seeds(&mut self, words: &str) -> Result<(), String> {
        const SEEDS: u64 = 20;
        let lang = self.ui.look.lang;
        let chosen = self.chosen();
        let Some(stage) = &mut self.ui.stage else { return Ok(()) };
        if stage.is_large() {
            return Err(Say::TooLargeForSeeds.text(lang).to_owned());
        }
        let predicate = goto_parser::predicate(words, chosen.as_ref(), lang)?;
        stage.stop();
        let run = stage.timeline().run();
        let first = run.plan().seed;
        let runs = RunsBySeed::begin(run, &predicate, first..=first.saturating_add(SEEDS - 1));
        let told = stage.set_out(Chase::Seeds(Box::new(runs), words.to_owned()));
        self.ui.hear(told);
        Ok(())
    }
}

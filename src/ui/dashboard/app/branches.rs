//! Forks a run into branches and compares them.

use crate::ask::Remedy;
use crate::dashboard::page_model::{Page, Role, Text};
use crate::dashboard::views::{branch_comparison_page, describe_differences, remedy_index};
use crate::kernel::{SimTime, StableSort as _};
use crate::narration::number_format;
use crate::narration::verdict::RunComparison;
use crate::runner::{Branch, ForkChange, MarkKind};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::insert_source_entry::{append_list_entries, with_setting};
use crate::scenario::settings;
use crate::scenario::steps::{Action, action_label};
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::diagnostics::DiagnosticHeading;
use crate::ui_texts::{Key as _, Lang, setting_terms};

use super::App;
use super::menus::prompt_actions::MenuAction;
use super::menus::prompt_overlay::{MenuItem, PromptKind};
use super::open_scenario_state::{ComparisonBase, OpenScenario};
use super::playback::goto_parser::mark_name;
use super::playback::incremental_seek::PendingSeek;
use super::ui_state::UiState;

/// Formats the message followed by the suggestions, or by the help text if there are none.
fn format_diagnostic_line(diagnostic: &Diagnostic, lang: Lang) -> String {
    let detail = if diagnostic.suggestions.is_empty() {
        diagnostic.help_text(lang)
    } else {
        Some(format!(
            "{}: {}",
            DiagnosticHeading::Suggestion.text(lang),
            diagnostic.suggestions.join(", ")
        ))
    };
    [diagnostic.message(lang)].into_iter().chain(detail).collect::<Vec<_>>().join("; ")
}

fn step_name(action: &Action, lang: Lang) -> &str {
    action.typed_command().unwrap_or_else(|| action_label(action.word(), lang))
}

/// Writes a remedy's setting and added steps into the scenario source.
fn apply_remedy_to_source(text: &str, remedy: &Remedy) -> Option<String> {
    let text = append_list_entries(text, "steps", remedy.scenario_steps())?;
    match &remedy.variation().setting {
        Some((name, value)) => with_setting(&text, name, value),
        None => Some(text),
    }
}

impl App {
    /// If the focused panel lists remedies, opens the selected one or else the first. Otherwise opens the fork
    /// menu.
    pub(super) fn open_fork(&mut self) {
        let (selected, page) = (self.selected_target(), self.focused_page());
        match selected.iter().chain(page.targets()).find_map(remedy_index) {
            Some(index) => self.compare_with_remedy(index),
            None => self.ui.open_fork_menu(),
        }
    }

    /// Opens a remedy's fork, and compares it with the branch that was shown.
    pub(super) fn compare_with_remedy(&mut self, index: usize) {
        match self.ui.fork_with_remedy(index) {
            Ok(original) => {
                if let Some((session, original)) = self.ui.session.as_mut().zip(original) {
                    session.compare_with(ComparisonBase::Branch(original));
                }
            }
            Err(error) => self.tell(Role::Bad, error),
        }
    }
}

impl UiState {
    pub(super) fn open_fork_menu(&mut self) {
        let lang = self.display.lang;
        let Some(session) = &self.session else { return };
        let now = session.now();
        let text = |key: DashboardText| Text::plain(key.text(lang));
        let label = DashboardText::ForkHere
            .fill(lang, &[("at", number_format::format_timestamp(lang, now))]);
        let same = MenuAction::Fork(label.clone(), Box::new(ForkChange::Nothing));
        let mut items = vec![
            MenuItem::new(
                text(DashboardText::ForkSetting),
                text(DashboardText::ForkSettingHow),
                MenuAction::OpenPrompt(PromptKind::Settings, String::new()),
            ),
            MenuItem::new(
                text(DashboardText::ForkAct),
                text(DashboardText::ForkActHow),
                MenuAction::OpenPrompt(PromptKind::Action, String::new()),
            ),
        ];
        let mut add_removal = |at: SimTime, word: &str, description: &str, change: ForkChange| {
            let args =
                [("at", number_format::format_timestamp(lang, at)), ("step", word.to_owned())];
            let name = DashboardText::ForkWithout.fill(lang, &args);
            let on_select = MenuAction::Fork(name.clone(), Box::new(change));
            items.push(MenuItem::new(
                Text::plain(name),
                Text::new(Role::Faint, description),
                on_select,
            ));
        };
        let run = session.timeline().run();
        let is_revealed =
            |at: SimTime| !session.spoilers.hides_future || at <= session.spoilers.reached;
        for (number, step) in
            run.plan().steps.iter().enumerate().filter(|(_, step)| is_revealed(step.at))
        {
            let word = step_name(&step.action.value, lang);
            add_removal(step.at, word, &step.note, ForkChange::WithoutStep(number));
        }
        for (number, (at, action)) in run.actions().iter().enumerate() {
            add_removal(at, step_name(&action.action, lang), "", ForkChange::WithoutAction(number));
        }
        items.push(MenuItem::new(
            text(DashboardText::ForkSeed),
            text(DashboardText::ForkSeedHow),
            MenuAction::OpenPrompt(PromptKind::Seed, String::new()),
        ));
        items.push(MenuItem::new(text(DashboardText::ForkSame), Text::plain(label), same));
        self.open_prompt(PromptKind::Fork, DashboardText::ForkTitle, None, items);
        self.set_prompt_help(DashboardText::ForkHow);
    }

    /// Lists all configurable flags, those with a course term first, and highlights the overridden ones.
    pub(super) fn open_settings_menu(&mut self) {
        let Some(session) = &self.session else { return };
        let overrides = &session.timeline().run().plan().cluster.settings;
        let term = |flag: &str| setting_terms::find(flag, self.display.lang);
        let mut all = settings::all();
        all.stable_sort_by_key(|setting| term(setting.flag).map_or(usize::MAX, |(rank, _)| rank));
        let mut items: Vec<MenuItem> = Vec::new();
        for setting in all {
            let name = setting.full_name();
            let value = overrides.get(&name).unwrap_or(&setting.default).clone();
            let action = MenuAction::OpenPrompt(PromptKind::Setting(name.clone()), value.clone());
            let role = if overrides.contains_key(&name) { Role::Accent } else { Role::Faint };
            let term = term(setting.flag).map_or("", |(_, term)| term);
            let description = Text::new(role, format!("{value:<5} ")).and(Role::Plain, term);
            items.push(MenuItem::new(Text::plain(name), description, action));
        }
        self.open_prompt(
            PromptKind::Settings,
            DashboardText::SettingTitle,
            Some(DashboardText::NarrowLabel),
            items,
        );
        self.set_prompt_help(DashboardText::SettingHow);
    }

    /// Errors: the value is invalid, or the flag is unknown or not simulated.
    pub(super) fn fork_with_setting(&mut self, name: &str, value: &str) -> Result<(), String> {
        let Some(session) = &self.session else { return Ok(()) };
        let overrides = &session.timeline().run().plan().cluster.settings;
        if let Some(error) = settings::check_assignment(overrides, name, value) {
            return Err(format_diagnostic_line(&error, self.display.lang));
        }
        let setting = settings::find(name).ok();
        let branch = format!("{}={value}", setting.as_ref().map_or(name, |setting| setting.flag));
        let name = setting.map_or_else(|| name.to_owned(), |setting| setting.full_name());
        self.fork(branch, ForkChange::Setting(name, value.to_owned()))
    }

    /// Adds a branch and switches to it at the current time.
    ///
    /// Errors: the changed cluster cannot be built.
    pub(super) fn fork(&mut self, name: String, change: ForkChange) -> Result<(), String> {
        let Some(session) = &mut self.session else { return Ok(()) };
        session.stop();
        let start = change.begins_anew().then(|| session.now());
        session.live.fork(&name, change).map_err(|error| error.to_string())?;
        self.show_new_branch(start);
        Ok(())
    }

    /// Adds the fork of one of the remedies that the replays have found, and switches to it at the time from
    /// which it differs. Returns the number of the previous branch, or `None` if there is no such remedy.
    ///
    /// Errors: the changed cluster cannot be built.
    fn fork_with_remedy(&mut self, index: usize) -> Result<Option<usize>, String> {
        let Some(session) = &mut self.session else { return Ok(None) };
        let replayed = session.current_replays();
        let remedy = replayed.result.and_then(|result| result.remedies.remedies.get(index));
        let Some(remedy) = remedy else { return Ok(None) };
        let (original, variation) = (session.live.current_number(), remedy.variation());
        let text = session.live.current_branch().source();
        let text = text.and_then(|text| apply_remedy_to_source(text, remedy));
        let timeline = session.timeline().vary(&variation).map_err(|error| error.to_string())?;
        let at = remedy.diverges_at;
        let fork = Branch::new(text, timeline).with_name(&remedy.change(self.display.lang));
        let number = session.live.add_branch(fork.with_remedy_for(Some(original)));
        session.live.switch_to(number);
        self.show_new_branch(Some(at));
        Ok(Some(original))
    }

    /// Announces the current branch. If `start` is given, its timeline is at time zero and is advanced to that time.
    pub(super) fn show_new_branch(&mut self, start: Option<SimTime>) {
        let Some(session) = &mut self.session else { return };
        session.closing.saved = false;
        session.clear_branch_specific_targets();
        if let Some(start) = start {
            session.go_to_time(start);
        }
        let name = session.live.current_branch().name().to_owned();
        let args = [("number", (session.live.current_number() + 1).to_string()), ("name", name)];
        self.notify(Role::Mark, self.words().fill(DashboardText::Forked, &args));
    }

    /// Returns the numbered display name of a branch. The first branch has a default name.
    pub(super) fn branch_name(&self, number: usize) -> String {
        let lang = self.display.lang;
        let name = self.session.as_ref().and_then(|session| session.live.branch(number));
        let name = name.map(|branch| branch.name().to_owned()).unwrap_or_default();
        let name =
            if name.is_empty() { DashboardText::FirstBranch.text(lang).to_owned() } else { name };
        let args = [("number", (number + 1).to_string()), ("name", name)];
        DashboardText::BranchName.fill(lang, &args)
    }

    /// Returns a name short enough for a row label in a figure.
    fn short_branch_name(&self, number: usize) -> String {
        const MAX_NAME_CHARS: usize = 14;
        let lang = self.display.lang;
        let branch = self.session.as_ref().and_then(|session| session.live.branch(number));
        match branch.map(Branch::name) {
            Some("") | None => DashboardText::FirstBranch.text(lang).to_owned(),
            Some(name) if name.chars().count() <= MAX_NAME_CHARS => name.to_owned(),
            Some(_) => {
                DashboardText::BranchNumber.fill(lang, &[("number", (number + 1).to_string())])
            }
        }
    }

    /// Compares the outcomes of two branches, the older one first.
    pub(super) fn outcome_comparison_page(&self, session: &OpenScenario, other: usize) -> Page {
        let (first, second) =
            (other.min(session.live.current_number()), other.max(session.live.current_number()));
        let side = |number: usize| {
            let branch = session.live.branch(number)?;
            Some((branch.timeline(), self.short_branch_name(number)))
        };
        let both = side(first).zip(side(second));
        both.map_or_else(Page::default, |(first, second)| {
            let (now, lang) = (session.now(), self.display.lang);
            branch_comparison_page([first, second], now, lang)
        })
    }

    pub(super) fn open_branch_menu(&mut self) {
        let lang = self.display.lang;
        let Some(session) = &self.session else { return };
        let items = (0..session.live.branch_count()).filter_map(|number| {
            let at = session.live.branch(number)?.timeline().cursor().at;
            let is_current = number == session.live.current_number();
            let role = if is_current { Role::Strong } else { Role::Plain };
            let description = if is_current { DashboardText::BranchHere.text(lang) } else { "" };
            let description =
                format!("{}  {description}", number_format::format_timestamp(lang, at));
            Some(MenuItem::new(
                Text::new(role, self.branch_name(number)),
                Text::plain(description),
                MenuAction::SwitchBranch(number),
            ))
        });
        let items = items.collect();
        self.open_prompt(PromptKind::Branches, DashboardText::BranchesTitle, None, items);
    }

    /// Switches branches, keeping the current time.
    pub(super) fn switch_to_branch(&mut self, number: usize) {
        let lang = self.display.lang;
        let Some(session) = &mut self.session else { return };
        if number >= session.live.branch_count() {
            return;
        }
        session.stop();
        let now = session.now();
        session.live.switch_to(number);
        session.clear_branch_specific_targets();
        session.go_to_time(now);
        let name = self.branch_name(number);
        self.notify(Role::Mark, DashboardText::OnBranch.fill(lang, &[("name", name)]));
    }

    pub(super) fn open_compare_menu(&mut self) {
        let lang = self.display.lang;
        let Some(session) = &self.session else { return };
        let mut items = Vec::new();
        for number in (0..session.live.branch_count())
            .filter(|number| *number != session.live.current_number())
        {
            let description = Text::plain(DashboardText::CompareSameTime.text(lang));
            let name = Text::plain(self.branch_name(number));
            items.push(MenuItem::new(name, description, MenuAction::CompareWithBranch(number)));
        }
        let now = session.now();
        for mark in session.visible_marks().into_iter().filter(|mark| mark.at != now) {
            let role = match mark.kind {
                MarkKind::Bookmark | MarkKind::Own => Role::Mark,
                MarkKind::Step | MarkKind::Action => Role::Act,
            };
            let at = number_format::format_timestamp(lang, mark.at);
            let description = Text::new(role, format!("{at}  {}", mark.note));
            let name = mark_name(&mark, lang).to_owned();
            let item = Text::plain(name.as_str());
            items.push(MenuItem::new(
                item,
                description,
                MenuAction::CompareWithTime(name, mark.at),
            ));
        }
        let begin = DashboardText::TheBeginning.text(lang).to_owned();
        let item = MenuItem::new(
            Text::plain(begin.as_str()),
            Text::plain(""),
            MenuAction::CompareWithTime(begin, SimTime::ZERO),
        );
        items.push(item);
        self.open_prompt(PromptKind::Compare, DashboardText::CompareTitle, None, items);
        self.set_prompt_help(DashboardText::CompareHow);
    }

    pub(super) fn compare_with_moment(&mut self, name: &str, at: SimTime) {
        let name = format!("{name} ({})", number_format::format_timestamp(self.display.lang, at));
        let Some(session) = &mut self.session else { return };
        session.stop();
        let probe = Box::new(session.timeline().scout(at));
        let update = session.start_seek(PendingSeek::Moment(probe, name));
        self.apply_update(update);
    }

    pub(super) fn compare_with_branch(&mut self, number: usize) {
        let Some(session) = &mut self.session else { return };
        session.stop();
        session.compare_with(ComparisonBase::Branch(number));
    }

    /// Moves the compared branch to the time of the cursor.
    pub(super) fn sync_compared_branch(&mut self) {
        if let Some(session) = &mut self.session {
            let steps = session.first_batch_size();
            session.advance_compared_branch(steps);
        }
    }
}

impl OpenScenario {
    /// The branch that this fork is compared with, once the fork has ended.
    fn base_branch(&self) -> Option<usize> {
        let (branch, timeline) = (self.live.current_branch(), self.timeline());
        let base = branch.remedy_for().unwrap_or(0);
        let is_hidden = self.hides_answers() || self.spoilers.has_open_questions;
        let is_ended_fork = !branch.is_original() && timeline.run().is_over() && !is_hidden;
        let has_same_end = self.live.branch(base)?.timeline().end() == timeline.end();
        (is_ended_fork
            && has_same_end
            && base != self.live.current_number()
            && !self.is_large_cluster())
        .then_some(base)
    }

    /// What this fork changes and what that does. A violated invariant is left to the verdict.
    pub(super) fn compare_with_base(&self, lang: Lang) -> Option<(String, RunComparison)> {
        let Some(base) = self.base_branch() else { return self.compare_with_unchanged(lang) };
        let (base, run) = (self.live.branch(base)?.timeline().known(), self.timeline().run());
        let comparison = RunComparison::between(base, run, lang)
            .filter(|_| !run.report().verdict.found_a_bug())?;
        // Only a remedy adds steps to the plan, and the fork's name describes them.
        let is_remedy = run.plan().steps.len() > base.plan().steps.len()
            && run.actions().len() == base.actions().len();
        let name = is_remedy.then(|| format!("{}.", self.live.current_branch().name()));
        let differences = || describe_differences([base, run], lang).0;
        Some((name.unwrap_or_else(differences), comparison))
    }

    /// The branch whose outcome is being compared. `None` for a large cluster, which is not simulated ahead
    /// and so has no outcome yet.
    pub(super) fn outcome_comparison_branch(&self) -> Option<usize> {
        let Some(ComparisonBase::Branch(number)) = self.comparison else { return None };
        (!self.shows_field_diff && !self.is_large_cluster()).then_some(number)
    }

    /// Closes the field diff and goes back to the outcome comparison. Returns false if the diff is not open
    /// or is the only available view.
    pub(super) fn close_field_diff(&mut self) -> bool {
        let branches = matches!(self.comparison, Some(ComparisonBase::Branch(_)));
        let closed = branches && !self.is_large_cluster() && self.shows_field_diff;
        self.shows_field_diff &= !closed;
        closed
    }

    /// The branch that must still run to its end before the outcomes can be compared.
    pub(super) fn unexplored_branch(&self) -> Option<usize> {
        let both = [
            self.live.current_number(),
            self.outcome_comparison_branch().or_else(|| self.base_branch())?,
        ];
        both.into_iter().find(|index| {
            self.live.branch(*index).is_some_and(|branch| !branch.timeline().is_explored())
        })
    }

    pub(super) fn compare_with(&mut self, other: ComparisonBase) {
        self.comparison = Some(other);
        self.shows_field_diff = false;
        self.focus = super::Focus::Main;
        self.panes.comparison = super::input::selection::PaneNavigation::default();
    }
}

//! Forks a run into branches and compares them.

use crate::dashboard::page_model::{Page, Role, Text};
use crate::dashboard::views::futures_page;
use crate::kernel::SimTime;
use crate::lab::{Change, MarkKind};
use crate::narration::number_format;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::insert_source_entry::{with_field, with_setting};
use crate::scenario::remove_source_entry::without_step;
use crate::scenario::settings;
use crate::scenario::steps::name_of;
use crate::texts::dashboard::general::Say;
use crate::texts::diagnostics::Frame;
use crate::texts::{Key as _, Lang};

use super::goto_parser::mark_name;
use super::incremental_seek::Chase;
use super::open_scenario_state::{Branch, Other, Stage};
use super::prompt_actions::Doing;
use super::prompt_overlay::{Ask, Item};
use super::ui_state::UiState;

/// A diagnostic as one line: its message, then what may have been meant or else its help.
fn one_line(found: &Diagnostic, lang: Lang) -> String {
    let more = if found.suggestions.is_empty() {
        found.code.help.map(|help| help.fill(lang, &found.words(lang)))
    } else {
        Some(format!("{}: {}", Frame::Suggestion.text(lang), found.suggestions.join(", ")))
    };
    [found.message(lang)].into_iter().chain(more).collect::<Vec<_>>().join("; ")
}

/// The scenario's text with the change in it; none where the text cannot say it.
fn told(text: Option<&str>, change: &Change) -> Option<String> {
    let text = text?;
    match change {
        // User actions are written into it when it is saved.
        Change::Nothing | Change::Act(_) | Change::WithoutAction(_) => Some(text.to_owned()),
        Change::Seed(seed) => with_field(text, &["seed"], &seed.to_string()),
        Change::Setting(name, value) => with_setting(text, name, value),
        Change::WithoutStep(number) => without_step(text, *number),
    }
}

impl UiState {
    /// What may be otherwise in another future.
    pub(super) fn ask_fork(&mut self) {
        let lang = self.look.lang;
        let Some(stage) = &self.stage else { return };
        let now = stage.now();
        let say = |key: Say| Text::plain(key.text(lang));
        let here = Say::ForkHere.fill(lang, &[("at", number_format::moment(lang, now))]);
        let same = Doing::Fork(here.clone(), Box::new(Change::Nothing));
        let mut items = vec![
            Item::new(
                say(Say::ForkSetting),
                say(Say::ForkSettingHow),
                Doing::Further(Ask::Settings, String::new()),
            ),
            Item::new(
                say(Say::ForkAct),
                say(Say::ForkActHow),
                Doing::Further(Ask::Action, String::new()),
            ),
        ];
        let mut without = |at: SimTime, word: &str, about: &str, change: Change| {
            let args = [("at", number_format::moment(lang, at)), ("step", word.to_owned())];
            let name = Say::ForkWithout.fill(lang, &args);
            let doing = Doing::Fork(name.clone(), Box::new(change));
            items.push(Item::new(Text::plain(name), Text::new(Role::Faint, about), doing));
        };
        let run = stage.timeline().run();
        let told = |at: SimTime| !stage.secret || at <= stage.reached;
        for (number, step) in run.plan().steps.iter().enumerate().filter(|(_, it)| told(it.at)) {
            let word = name_of(step.action.value.word(), lang);
            without(step.at, word, &step.note, Change::WithoutStep(number));
        }
        for (number, (at, action)) in run.actions().iter().enumerate() {
            without(at, name_of(action.action.word(), lang), "", Change::WithoutAction(number));
        }
        items.push(Item::new(
            say(Say::ForkSeed),
            say(Say::ForkSeedHow),
            Doing::Further(Ask::Seed, String::new()),
        ));
        items.push(Item::new(say(Say::ForkSame), Text::plain(here), same));
        self.ask(Ask::Fork, Say::ForkTitle, None, items);
        self.explain(Say::ForkHow);
    }

    /// Every flag that can have another value; what was changed already comes first.
    pub(super) fn ask_settings(&mut self) {
        let Some(stage) = &self.stage else { return };
        let set = &stage.timeline().run().plan().cluster.settings;
        let mut items: Vec<Item> = Vec::new();
        for setting in settings::all() {
            let name = setting.full_name();
            let value = set.get(&name).unwrap_or(&setting.default).clone();
            let doing = Doing::Further(Ask::Setting(name.clone()), value.clone());
            let role = if set.contains_key(&name) { Role::Accent } else { Role::Faint };
            items.push(Item::new(Text::plain(name), Text::new(role, value), doing));
        }
        // What people change first: how patient the cluster is.
        let patience = |item: &Item| {
            let name = item.words[0].letters();
            if name.contains("unreachable-toleration") {
                0
            } else if name.contains("toleration") || name.contains("grace-period") {
                1
            } else {
                2
            }
        };
        items.sort_by_key(patience);
        self.ask(Ask::Settings, Say::SettingTitle, Some(Say::NarrowLabel), items);
        self.explain(Say::SettingHow);
    }

    /// Errors: the flag cannot hold this value, or it is not simulated, or nobody knows it.
    pub(super) fn fork_setting(&mut self, name: &str, value: &str) -> Result<(), String> {
        let Some(stage) = &self.stage else { return Ok(()) };
        let set = &stage.timeline().run().plan().cluster.settings;
        if let Some(refusal) = settings::refusal(set, name, value) {
            return Err(one_line(&refusal, self.look.lang));
        }
        let known = settings::find(name).ok();
        let branch = format!("{}={value}", known.as_ref().map_or(name, |known| known.flag));
        let name = known.map_or_else(|| name.to_owned(), |known| known.full_name());
        self.fork(branch, Change::Setting(name, value.to_owned()))
    }

    /// Adds a branch and stands on it, at the same moment.
    ///
    /// Errors: the changed cluster cannot be built.
    pub(super) fn fork(&mut self, name: String, change: Change) -> Result<(), String> {
        let Some(stage) = &mut self.stage else { return Ok(()) };
        stage.stop();
        let text = told(stage.branches[stage.current].text.as_deref(), &change);
        let (now, anew) = (stage.now(), change.begins_anew());
        let timeline = stage.timeline().fork_off(change).map_err(|why| why.to_string())?;
        stage.branches.push(Branch { name: name.clone(), text, timeline, given: None });
        let from = std::mem::replace(&mut stage.current, stage.branches.len() - 1);
        stage.saved = false;
        stage.forget_numbers();
        if anew {
            stage.go(now);
        } else {
            stage.continues = Some((from, stage.current));
        }
        let args = [("number", (stage.current + 1).to_string()), ("name", name)];
        self.tell(Role::Mark, self.words().fill(Say::Forked, &args));
        Ok(())
    }

    /// A branch's name; the first one is called what the scenario says.
    pub(super) fn branch_name(&self, number: usize) -> String {
        let lang = self.look.lang;
        let name = self.stage.as_ref().and_then(|stage| stage.branches.get(number));
        let name = name.map(|branch| branch.name.clone()).unwrap_or_default();
        let name = if name.is_empty() { Say::FirstBranch.text(lang).to_owned() } else { name };
        let args = [("number", (number + 1).to_string()), ("name", name)];
        Say::BranchName.fill(lang, &args)
    }

    /// The same in a word, for a row of a picture.
    fn short_branch_name(&self, number: usize) -> String {
        const WORD: usize = 14;
        let lang = self.look.lang;
        let branch = self.stage.as_ref().and_then(|stage| stage.branches.get(number));
        match branch.map(|branch| branch.name.as_str()) {
            Some("") | None => Say::FirstBranch.text(lang).to_owned(),
            Some(name) if name.chars().count() <= WORD => name.to_owned(),
            Some(_) => Say::BranchNumber.fill(lang, &[("number", (number + 1).to_string())]),
        }
    }

    /// Two branches by what came out of them, the older one first.
    pub(super) fn outcomes(&self, stage: &Stage, other: usize) -> Page {
        let (first, second) = (other.min(stage.current), other.max(stage.current));
        let side = |number: usize| {
            let branch = stage.branches.get(number)?;
            Some((&branch.timeline, self.short_branch_name(number)))
        };
        let both = side(first).zip(side(second));
        both.map_or_else(Page::default, |(first, second)| {
            futures_page([first, second], stage.now(), self.look.lang)
        })
    }

    pub(super) fn ask_branches(&mut self) {
        let lang = self.look.lang;
        let Some(stage) = &self.stage else { return };
        let items = (0..stage.branches.len()).map(|number| {
            let at = stage.branches[number].timeline.cursor().at;
            let here = number == stage.current;
            let role = if here { Role::Strong } else { Role::Plain };
            let about = if here { Say::BranchHere.text(lang) } else { "" };
            let about = format!("{}  {about}", number_format::moment(lang, at));
            Item::new(
                Text::new(role, self.branch_name(number)),
                Text::plain(about),
                Doing::Branch(number),
            )
        });
        let items = items.collect();
        self.ask(Ask::Branches, Say::BranchesTitle, None, items);
    }

    /// Stands on a branch, at the moment where the reader stands now.
    pub(super) fn stand_on(&mut self, number: usize) {
        let lang = self.look.lang;
        let Some(stage) = &mut self.stage else { return };
        if number >= stage.branches.len() {
            return;
        }
        stage.stop();
        let now = stage.now();
        stage.current = number;
        stage.forget_numbers();
        stage.go(now);
        let name = self.branch_name(number);
        self.tell(Role::Mark, Say::OnBranch.fill(lang, &[("name", name)]));
    }

    /// What the present can be compared with.
    pub(super) fn ask_compare(&mut self) {
        let lang = self.look.lang;
        let Some(stage) = &self.stage else { return };
        let mut items = Vec::new();
        for number in (0..stage.branches.len()).filter(|number| *number != stage.current) {
            let about = Text::plain(Say::CompareSameTime.text(lang));
            let name = Text::plain(self.branch_name(number));
            items.push(Item::new(name, about, Doing::Other(number)));
        }
        let now = stage.now();
        for mark in stage.told_marks().into_iter().filter(|mark| mark.at != now) {
            let role = match mark.kind {
                MarkKind::Bookmark | MarkKind::Own => Role::Mark,
                MarkKind::Step | MarkKind::Action => Role::Act,
            };
            let at = number_format::moment(lang, mark.at);
            let about = Text::new(role, format!("{at}  {}", mark.note));
            let name = mark_name(&mark, lang).to_owned();
            let item = Text::plain(name.as_str());
            items.push(Item::new(item, about, Doing::Moment(name, mark.at)));
        }
        let begin = Say::TheBeginning.text(lang).to_owned();
        let item = Item::new(
            Text::plain(begin.as_str()),
            Text::plain(""),
            Doing::Moment(begin, SimTime::ZERO),
        );
        items.push(item);
        self.ask(Ask::Compare, Say::CompareTitle, None, items);
        self.explain(Say::CompareHow);
    }

    pub(super) fn compare_with_moment(&mut self, name: &str, at: SimTime) {
        let name = format!("{name} ({})", number_format::moment(self.look.lang, at));
        let Some(stage) = &mut self.stage else { return };
        stage.stop();
        let scout = Box::new(stage.timeline().scout(at));
        let told = stage.set_out(Chase::Moment(scout, name));
        self.hear(told);
    }

    pub(super) fn compare_with_branch(&mut self, number: usize) {
        let Some(stage) = &mut self.stage else { return };
        stage.stop();
        stage.compare_with(Other::Branch(number));
    }

    /// The other branch follows the cursor.
    pub(super) fn follow(&mut self) {
        if let Some(stage) = &mut self.stage {
            let steps = stage.first_bite();
            stage.follow(steps);
        }
    }
}

impl Stage {
    /// The branch that is compared with by what came out of both; of a large cluster nothing is
    /// played ahead, so that there is no outcome yet.
    pub(super) fn outcome(&self) -> Option<usize> {
        let Some(Other::Branch(number)) = self.other else { return None };
        (!self.fields && !self.is_large()).then_some(number)
    }

    /// From the fields back to what came out; false where they were not seen, or are all there is.
    pub(super) fn leave_fields(&mut self) -> bool {
        let branches = matches!(self.other, Some(Other::Branch(_)));
        let left = branches && !self.is_large() && self.fields;
        self.fields &= !left;
        left
    }

    /// The branch whose end must still be played before two outcomes can be compared.
    pub(super) fn foresees(&self) -> Option<usize> {
        let both = [self.current, self.outcome()?];
        both.into_iter().find(|one| {
            self.branches.get(*one).is_some_and(|branch| !branch.timeline.is_explored())
        })
    }

    pub(super) fn compare_with(&mut self, other: Other) {
        self.other = Some(other);
        self.fields = false;
        self.focus = super::Focus::Main;
        self.other_pane = super::selection::Pane::default();
    }
}

//! The open exercise: the host's updates about the learner's file, and the exercise's keys.
//!
//! The host watches the file, judges it away from the screen and tells the [`News`]; the runs that
//! the verdict speaks of open as branches of one stage, so that every key of a scenario works on
//! them: a violation is a moment to go to, a passing seed is another branch to compare with.

use std::sync::Arc;

use crate::course::exercise_attempt::FIRST_SEED;
use crate::course::exercise_revision::RevisionStatus;
use crate::course::exercise_schema::{ExerciseKind, ScenarioPart, localized_exercise};
use crate::course::grading::{CheckResult, Submission};
use crate::course::{Exercise, ExerciseAttempt, ExerciseState, GradedRun, embedded_assets};
use crate::dashboard::app::Effect;
use crate::dashboard::app::build_screen::Cache;
use crate::dashboard::app::kubectl_prompt::Prompt;
use crate::dashboard::app::open_scenario_state::{Branch, Opened, Stage};
use crate::dashboard::app::prompt_actions::Doing;
use crate::dashboard::app::prompt_overlay::{Ask, Item, Overlay};
use crate::dashboard::app::selection::Pane;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::{Place, Seeds, Standing, Task, is_diagnostic, next_after};
use crate::dashboard::page_model::{Block, Page, Role, Text};
use crate::dashboard::screen_model::Focus;
use crate::dashboard::selectable_lines::Stop;
use crate::kernel::SimTime;
use crate::lab::{Options, Timeline, UserAction};
use crate::scenario::insert_source_entry::{reads, with_entries, with_field};
use crate::scenario::steps::Action;
use crate::texts::course::Course;
use crate::texts::dashboard::exercise_panel::Task as Say;
use crate::texts::learner_program::Program;
use crate::texts::version_compatibility::Compatibility;
use crate::texts::{Key as _, Lang};

use super::Exercises;

/// What the host tells of the learner's file.
#[derive(Clone, Debug)]
pub enum News {
    /// It changed and is being judged.
    Judging,
    /// It cannot be read, or the exercise is broken: the reason in words.
    Wrong(String),
    /// It was judged.
    Judged {
        /// The file's text.
        text: String,
        /// What became of it.
        attempt: Box<ExerciseAttempt>,
        /// The learner has just saved it, so it counts.
        saved: bool,
    },
    /// A further seed was played, and passed or not; the first that fails comes with its lines.
    Seed {
        /// The seed.
        seed: u64,
        /// Its lines.
        lines: Vec<CheckResult>,
    },
}

/// An exercise that is open.
#[derive(Debug)]
pub(super) struct Sitting {
    pub(super) exercise: Exercise,
    pub(super) standing: Standing,
    pub(super) seeds: Seeds,
    /// The learner's text as it was judged.
    pub(super) text: String,
    /// What the running cluster of an incident has written.
    pub(super) journal: super::open_incident::Journal,
    /// Where the reader stands in the task while no run is open.
    pub(super) pane: Pane,
    /// An answer was typed here, and is being judged.
    pub(super) answers: bool,
    /// The files of a repair are as they were handed out.
    pub(super) is_untried: bool,
    /// The revision of the exercise that the learner's folder shows.
    folder: RevisionStatus,
    /// The same with what the last save shows.
    pub(super) revision: RevisionStatus,
}

impl Exercises {
    pub(crate) fn sit(
        &mut self,
        ui: &mut UiState,
        kubectl: &mut Prompt,
        id: &str,
    ) -> Result<(), String> {
        let lang = ui.look.lang;
        let loaded = localized_exercise(id, lang)
            .ok_or_else(|| Course::NoExercise.fill(lang, &[("id", id)]))?;
        let wrong = crate::course::ron_loader::errors(&loaded, lang);
        let exercise = loaded.value.ok_or(wrong)?;
        if exercise.program.is_some() && ui.is_in_browser {
            return Err(Say::NeedsInstalled.fill(lang, &[("id", id)]));
        } else if exercise.program.is_some() {
            return Err(Program::InTerminal.fill(lang, &[("id", id)]));
        }
        ui.stage = None;
        ui.overlay = None;
        kubectl.reset();
        ui.cache = Cache::default();
        self.sitting = Some(Box::new(Sitting {
            exercise,
            standing: Standing::default(),
            seeds: Seeds::default(),
            text: String::new(),
            journal: super::open_incident::Journal::default(),
            pane: Pane::default(),
            answers: false,
            is_untried: false,
            folder: RevisionStatus::Current,
            revision: RevisionStatus::Current,
        }));
        ui.effects.push(Effect::Sit(id.to_owned()));
        Ok(())
    }

    /// The open exercise in the language that was just chosen; the host judges it again in that.
    pub(crate) fn translate_exercise(&mut self, ui: &mut UiState, kubectl: &mut Prompt) {
        let Some(sitting) = &mut self.sitting else { return };
        let id = sitting.exercise.id.clone();
        let Some(exercise) = localized_exercise(&id, ui.look.lang).and_then(|it| it.value) else {
            return;
        };
        sitting.exercise = exercise;
        ui.effects.push(Effect::Sit(id));
        if self.is_in_incident() && ui.stage.is_some() {
            self.print_task(ui, kubectl);
        }
    }

    pub(crate) fn set_revision(&mut self, folder: RevisionStatus) {
        let Some(sitting) = &mut self.sitting else { return };
        (sitting.folder, sitting.revision) = (folder, folder.with_work(&sitting.exercise, None));
    }

    pub(crate) fn news(&mut self, ui: &mut UiState, kubectl: &mut Prompt, news: News) {
        let Some(sitting) = &mut self.sitting else { return };
        ui.cache = Cache::default();
        match news {
            News::Judging => {
                sitting.standing = Standing::Judging;
                sitting.seeds = Seeds::default();
            }
            News::Wrong(why) => {
                let say = if is_diagnostic(&why) { Say::SavedInvalid } else { Say::SavedWrong };
                let told = say.fill(ui.look.lang, &[("why", in_short(&why, ui.look.lang))]);
                sitting.standing = Standing::Wrong(why);
                sitting.seeds = Seeds::default();
                ui.tell(Role::Bad, told);
                ui.close_hint(true);
            }
            News::Judged { text, mut attempt, saved } => {
                let mut revision = sitting.folder.with_work(&sitting.exercise, Some(&attempt.work));
                let failed = !attempt.verdict.passed();
                if failed {
                    let record = self.progress.exercises.get(&sitting.exercise.id);
                    revision = revision.with_failure(record, &text);
                }
                revision.neutralize_messages(&mut attempt.verdict, ui.look.lang);
                attempt.verdict.hide_causes(&sitting.exercise, &text);
                sitting.is_untried =
                    sitting.exercise.needs_more_seeds() && sitting.exercise.is_starter_text(&text);
                sitting.revision = revision;
                self.judged(ui, kubectl, (text, attempt), saved);
                if failed && revision != RevisionStatus::Current && (saved || ui.notice.is_none()) {
                    ui.tell(Role::Warning, ui.words().text(Compatibility::OtherRevision));
                }
            }
            News::Seed { seed, lines } => self.further(ui, seed, lines),
        }
    }

    fn judged(
        &mut self,
        ui: &mut UiState,
        kubectl: &mut Prompt,
        (text, attempt): (String, Box<ExerciseAttempt>),
        saved: bool,
    ) {
        let lang = ui.look.lang;
        let Some(sitting) = &mut self.sitting else { return };
        let id = sitting.exercise.id.clone();
        let verdict = &attempt.verdict;
        if saved {
            ui.notice = None;
        }
        // A save that changed nothing is no attempt.
        if saved && text != sitting.text && sitting.revision.counts(verdict) {
            self.progress.tried(&id, &attempt.work, verdict);
            ui.effects.push(Effect::Progress(id.clone()));
        }
        // Answers have one seed only; scenarios must pass the further seeds, too.
        if verdict.passed() && !sitting.exercise.needs_more_seeds() {
            self.progress.solved(&id, &text, 0);
            ui.effects.push(Effect::Progress(id.clone()));
        }
        let first = verdict.lines.iter().position(|line| !line.held).map(Place::Line);
        let unanswered = verdict.open.first().cloned();
        let open = unanswered.clone().map(Place::Question);
        // Behind what is solved stand its reasons, then the way on: all that comes into sight.
        let solved = verdict.passed() && !sitting.exercise.needs_more_seeds();
        let next = next_after(&id, |id| self.progress.state(id)).filter(|_| solved);
        let place = first.or(open).or(next.map(|next| Place::Exercise(next.to_owned())));
        // Who has just come reads the task first.
        let chosen = place.filter(|_| saved).map(|place| Stop::On(place.target()));
        let is_new = self.progress.exercises.get(&id).is_none_or(|it| it.attempts == 0);
        let is_repair = !sitting.exercise.kind.answers();
        let chosen = chosen.or((is_new && is_repair).then_some(Stop::Line(0, 0)));
        let opened = opened(&sitting.exercise, &text, &attempt);
        let (passed, toast) = (verdict.passed(), toast(&attempt, lang));
        let cases: Vec<_> = attempt.runs.iter().skip(1).cloned().collect();
        let answers = std::mem::take(&mut sitting.answers);
        sitting.text = text;
        sitting.seeds = Seeds::default();
        sitting.standing = Standing::Judged(attempt);
        sitting.pane = Pane::default();
        sitting.pane.chosen = chosen;
        if self.is_in_incident() {
            self.show_incident(ui, kubectl, saved);
        } else {
            let old = ui.stage.take();
            close_what_was_of_the_old_run(ui);
            if let Some(opened) = opened {
                self.set_the_stage(ui, opened, (old, cases), passed);
            }
        }
        if saved && (passed || !kubectl.is_in_kubectl(ui)) {
            // Wherever the reader looks, a save is answered.
            let solved = passed && self.is_done();
            let toast = if solved { (Role::Good, ui.words().text(Say::SolvedNow)) } else { toast };
            if self.confirming(ui).is_none() {
                ui.tell(toast.0, toast.1);
            }
            ui.close_hint(solved);
        }
        // Who predicts goes from question to question: there is nothing to look at in between.
        if let Some(name) = unanswered.filter(|_| answers && ui.stage.is_none()) {
            self.ask_answer(ui, &name);
        }
    }

    /// The runs of a verdict as branches; the reader goes on where the old ones were left.
    fn set_the_stage(
        &mut self,
        ui: &mut UiState,
        opened: Opened,
        (old, cases): (Option<Box<Stage>>, Vec<GradedRun>),
        passed: bool,
    ) {
        let Some(sitting) = &mut self.sitting else { return };
        match Stage::new(opened) {
            Ok(mut stage) => {
                stage.task_pane = sitting.pane.clone();
                stage.focus = Focus::Task;
                for case in cases {
                    let name = case.case.clone().unwrap_or_default();
                    let given = Some((case.case, FIRST_SEED));
                    // The judge has built this very plan: it is not refused here.
                    if let Ok(timeline) = Timeline::new(case.plan, Options::default()) {
                        stage.branches.push(Branch { name, text: None, timeline, given });
                    }
                }
                // What is asked is not told by marks and notes.
                stage.secret = sitting.exercise.kind.answers() && !passed;
                stage.asks = stage.secret;
                let began = old.is_none();
                if let Some(old) = old {
                    stage.succeed(*old);
                }
                ui.stage = Some(Box::new(stage));
                ui.opened += 1;
                if began {
                    self.show_first_violation(ui);
                }
            }
            Err(why) => sitting.standing = Standing::Wrong(why.to_string()),
        }
    }

    /// A run that opens beside its verdict shows the moment of what went wrong first.
    fn show_first_violation(&self, ui: &mut UiState) {
        let there = self.meant(ui).is_some_and(|(_, line)| !line.held && line.at.is_some());
        // What was said at the beginning is not talked over.
        let said = ui.notice.take();
        if there {
            self.go_to_meant(ui);
        }
        ui.notice = said;
        if let Some(stage) = &mut ui.stage {
            stage.focus = Focus::Task;
        }
    }

    /// What stands on top while no run is open.
    pub(crate) fn why_no_run(&self) -> Say {
        let bets = self.sitting.as_ref().is_some_and(|it| it.exercise.kind == ExerciseKind::T);
        if bets { Say::NoRun } else { Say::NoRunYet }
    }

    /// The task panel's page.
    pub(crate) fn task_page(&self, ui: &UiState) -> Page {
        let Some(sitting) = &self.sitting else { return Page::default() };
        let id = sitting.exercise.id.as_str();
        let none = crate::course::ExerciseRecord::default();
        let before = |one: &&str| {
            let chapter = |id: &str| id.split('-').next().unwrap_or_default().to_owned();
            chapter(one) < chapter(id) && self.progress.state(one) == ExerciseState::Skipped
        };
        let skipped: Vec<&str> =
            embedded_assets::exercise_ids().into_iter().filter(before).collect();
        let task = Task {
            skipped: &skipped,
            exercise: &sitting.exercise,
            record: self.progress.exercises.get(id).unwrap_or(&none),
            standing: &sitting.standing,
            seeds: &sitting.seeds,
            next: next_after(id, |id| self.progress.state(id)),
            words: ui.words(),
            ascii: ui.look.ascii,
        };
        let mut page = task.page();
        if let Some(notice) = sitting.revision.notice() {
            let notice = Text::state(Role::Warning, notice.text(ui.look.lang), ui.look.ascii);
            let offer = Text::plain(ui.words().text(Compatibility::ResetKey));
            page.blocks.insert(0, Block::Prose(vec![notice, offer]));
        }
        page
    }

    /// Whether the last save solved the exercise.
    pub(super) fn is_solved(&self) -> bool {
        let standing = self.sitting.as_ref().map(|sitting| &sitting.standing);
        let Some(Standing::Judged(attempt)) = standing else { return false };
        attempt.verdict.passed() && self.is_done()
    }

    /// Enter in the task answers: a question in a line, a repair in the learner's file. What is
    /// solved is followed by the next exercise.
    pub(crate) fn go_in_task(&mut self, ui: &mut UiState, kubectl: &mut Prompt) {
        let Some(sitting) = &self.sitting else { return };
        let pane = ui.stage.as_ref().map_or(&sitting.pane, |stage| &stage.task_pane);
        let chosen = pane.chosen.as_ref().and_then(|stop| Place::of(stop.target()?));
        if let Some(Place::Exercise(id)) = chosen {
            return self.sit_or_tell(ui, kubectl, &id);
        }
        // The status line says what is waited for.
        if self.confirming(ui).is_some() {
            return;
        }
        if self.is_solved() {
            let next = next_after(&sitting.exercise.id, |id| self.progress.state(id));
            return match next {
                Some(id) => self.sit_or_tell(ui, kubectl, id),
                None => ui.tell(Role::Good, ui.words().text(Say::AllSolved)),
            };
        }
        let first = |sitting: &Sitting| match &sitting.standing {
            Standing::Judged(attempt) => attempt.verdict.open.first().cloned(),
            Standing::Judging | Standing::Wrong(_) => None,
        };
        let asked = match chosen {
            Some(Place::Question(name)) => Some(name),
            Some(Place::Line(_) | Place::Seed(_) | Place::Exercise(_)) | None => first(sitting)
                .or_else(|| {
                    self.meant(ui).filter(|(_, line)| line.sides.is_some()).map(|it| it.1.name)
                }),
        };
        match asked {
            Some(name) => self.ask_answer(ui, &name),
            None => self.edit(ui, kubectl),
        }
    }

    /// What was done on the map may become a step of the learner's file, where steps are theirs to
    /// write.
    pub(crate) fn offer_to_write(&self, ui: &mut UiState, at: SimTime, action: &UserAction) {
        let lang = ui.look.lang;
        let Some(sitting) = &self.sitting else { return };
        let exercise = &sitting.exercise;
        let open = !exercise.kind.answers()
            && !exercise.has_hidden_scenario()
            && !exercise.keep.contains(&ScenarioPart::Steps);
        // A manifest is found from another place by another name.
        if !open || matches!(action.action, Action::Apply(_)) {
            return;
        }
        let millis = at.as_nanos().div_ceil(1_000_000);
        let step = format!("(at: \"{millis}ms\", do: {})", action.words);
        let text = with_entries(&sitting.text, "steps", std::iter::once(step));
        let Some(text) = text.filter(|text| reads(text)) else { return };
        let file = exercise.desk_file();
        let yes = Say::WriteYes.fill(lang, &[("file", file.as_str())]);
        let items = vec![
            Item::new(Text::plain(yes), Text::default(), Doing::Write(file, text)),
            Item::new(Text::plain(Say::WriteNo.text(lang)), Text::default(), Doing::Nothing),
        ];
        ui.ask_titled(Ask::Menu, Say::WriteTitle.text(lang), None, items);
    }

    pub(super) fn sit_or_tell(&mut self, ui: &mut UiState, kubectl: &mut Prompt, id: &str) {
        if ui.warned() {
            return;
        }
        if let Err(why) = self.sit(ui, kubectl, id) {
            ui.tell(Role::Bad, why);
        }
    }
}

/// A list of the old run's branches or moments means nothing on the new one; what is being
/// answered or read stays open.
fn close_what_was_of_the_old_run(ui: &mut UiState) {
    let stays = |overlay: &Overlay| {
        matches!(
            overlay.ask,
            Ask::Answer(_)
                | Ask::Text
                | Ask::Hint
                | Ask::Exercises
                | Ask::Again
                | Ask::Palette
                | Ask::Help
        )
    };
    ui.overlay = ui.overlay.take().filter(stays);
}

/// The first error of a file in a line: where it is, and what is wrong.
fn in_short(why: &str, lang: Lang) -> String {
    let first = why.lines().find(|line| !line.trim().is_empty()).unwrap_or_default().trim();
    let says = first.split_once("]: ").map_or(first, |(_, says)| says);
    let place = why.lines().find_map(|line| line.trim().strip_prefix("--> "));
    let line = place
        .and_then(|place| place.rsplit(':').nth(1))
        .filter(|line| !line.is_empty() && line.chars().all(|digit| digit.is_ascii_digit()));
    match line {
        Some(line) => Say::AtLine.fill(lang, &[("line", line), ("why", says)]),
        None => says.to_owned(),
    }
}

/// What a save is answered with.
fn toast(attempt: &ExerciseAttempt, lang: Lang) -> (Role, String) {
    let verdict = &attempt.verdict;
    if !verdict.open.is_empty() {
        let args = [("count", verdict.open.len().to_string())];
        return (Role::Waiting, Say::SavedOpen.fill(lang, &args));
    }
    let held = verdict.lines.iter().filter(|line| line.held).count();
    let args = vec![("held", held.to_string()), ("all", verdict.lines.len().to_string())];
    match verdict.lines.iter().find(|line| !line.held) {
        None => (Role::Good, Say::SavedHeld.fill(lang, &args)),
        Some(line) => {
            let args = [args, vec![("demand", line.demand.clone())]].concat();
            (Role::Bad, Say::SavedFailed.fill(lang, &args))
        }
    }
}

/// What is opened for a verdict: the plain run with the learner's text, so that a session of it can
/// be saved.
fn opened(exercise: &Exercise, text: &str, attempt: &ExerciseAttempt) -> Option<Opened> {
    let first = attempt.runs.first()?;
    let file = exercise.desk_file();
    let (name, text) = match &attempt.work {
        Submission::Scenario(_) if exercise.has_hidden_scenario() => (file, None),
        Submission::Scenario(_) => (file, with_field(text, &["seed"], &FIRST_SEED.to_string())),
        Submission::Answers(_) => {
            let text = embedded_assets::text(&first.file).map(str::to_owned);
            (first.file.clone(), text)
        }
    };
    let lesson = Some(exercise.chapter.clone());
    Some(Opened { name, text, plan: Arc::clone(&first.plan), lesson })
}

//! Navigates from a verdict to the run: jumps to a violation, explains it, and compares it with a
//! passing seed.

use crate::api::{Kind, ObjectKey};
use crate::course::exercise_attempt::FIRST_SEED;
use crate::course::grading::CheckResult;
use crate::dashboard::app::open_scenario_state::Branch;
use crate::dashboard::app::selection::Pane;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::exercise_panel::{Place, Standing};
use crate::dashboard::page_model::{Role, Target};
use crate::dashboard::screen_model::{Focus, StripMark};
use crate::dashboard::selectable_lines::Stop;
use crate::kernel::SimTime;
use crate::lab::{Change, MarkKind};
use crate::narration::number_format;
use crate::observe::explain;
use crate::scenario::scalar_types::ObjectRef;
use crate::texts::Key as _;
use crate::texts::dashboard::exercise_panel::Task as Say;

use super::Exercises;

/// The object of a name like `deployment/web`; none for a pattern.
fn object_of(name: &str) -> Option<(Kind, ObjectKey)> {
    let of = name.parse::<ObjectRef>().ok().filter(|of| !of.is_pattern())?;
    Some((of.kind, ObjectKey::new(of.namespace.as_str(), of.name.as_str())))
}

impl Exercises {
    /// The line that is meant: the chosen one, else the first that failed; with its seed.
    pub(super) fn meant(&self, ui: &UiState) -> Option<(u64, CheckResult)> {
        // The first line of the page is not meant unless the reader, or the verdict, chose it.
        let pane = ui.stage.as_ref().map(|stage| &stage.task_pane);
        let pane = pane.or_else(|| self.sitting.as_ref().map(|sitting| &sitting.pane));
        let chosen = pane.and_then(|pane| pane.chosen.as_ref()?.target().cloned());
        let sitting = self.sitting.as_ref()?;
        let Standing::Judged(attempt) = &sitting.standing else { return None };
        let lines = &attempt.verdict.lines;
        let broken = sitting.seeds.broken.as_ref();
        match chosen.as_ref().and_then(Place::of) {
            Some(Place::Line(number)) => Some((FIRST_SEED, lines.get(number)?.clone())),
            Some(Place::Seed(number)) => {
                let (seed, lines) = broken?;
                Some((*seed, lines.get(number)?.clone()))
            }
            Some(Place::Question(_) | Place::Exercise(_)) | None => {
                let first = lines.iter().find(|line| !line.held).map(|line| (FIRST_SEED, line));
                let on_seed = || {
                    let (seed, lines) = broken?;
                    Some((*seed, lines.iter().find(|line| !line.held)?))
                };
                first.or_else(on_seed).map(|(seed, line)| (seed, line.clone()))
            }
        }
    }

    /// Whether the verdict speaks of a moment that can be gone to.
    pub(crate) fn means_a_moment(&self, ui: &UiState) -> bool {
        ui.stage.is_some() && self.meant(ui).is_some_and(|(_, line)| line.at.is_some())
    }

    /// Whether the line that is meant did not hold, so that "why?" asks about it.
    pub(crate) fn has_failed(&self, ui: &UiState) -> bool {
        ui.stage.is_none() || self.meant(ui).is_some_and(|(_, line)| !line.held)
    }

    /// Whether what failed may hold on another seed, so that there is something to compare with.
    pub(crate) fn may_pass_elsewhere(&self, ui: &UiState) -> bool {
        let Some(sitting) = self.sitting.as_ref().filter(|_| !self.has_answers()) else {
            return false;
        };
        let seeds = &sitting.seeds;
        let first = match &sitting.standing {
            Standing::Judged(attempt) => attempt.verdict.passed(),
            Standing::Judging | Standing::Wrong(_) => false,
        };
        self.has_failed(ui) && (first || !seeds.passed.is_empty() || !seeds.is_done())
    }

    /// No line is meant: all held, or there is no verdict.
    fn tell_nothing_meant(&self, ui: &mut UiState) {
        let passed = ui.stage.is_some() && !self.is_unanswered();
        let say = if passed { Say::NothingBroken } else { Say::NoRunNow };
        ui.tell(Role::Unknown, say.text(ui.look.lang));
    }

    /// `g` in the task: to the moment of the line that is meant; none when there is no such moment,
    /// which is said.
    pub(crate) fn go_to_meant(&self, ui: &mut UiState) -> Option<(SimTime, CheckResult)> {
        let lang = ui.look.lang;
        let Some((seed, line)) = self.meant(ui) else {
            self.tell_nothing_meant(ui);
            return None;
        };
        let Some(at) = line.at else {
            ui.tell(Role::Unknown, Say::NoViolation.text(lang));
            return None;
        };
        if ui.stage.is_none() {
            ui.tell(Role::Unknown, Say::NoRunNow.text(lang));
            return None;
        }
        if !stand_on_run(ui, line.case.as_deref(), seed) {
            return None;
        }
        if let Some(stage) = &mut ui.stage {
            stage.go(at);
            stage.focus = Focus::Main;
            // `w` there asks about what the verdict speaks of.
            let object = line.object.as_deref().and_then(object_of);
            let view = stage.view;
            if let (Some((kind, key)), true) = (object, stage.panes[view].inside.is_empty()) {
                stage.panes[view].chosen = Some(Stop::On(Target::Object(kind, key)));
            }
        }
        let seen = if line.sides.is_some() || line.held { &line.demand } else { &line.seen };
        let args = [("at", number_format::moment(lang, at)), ("seen", seen.clone())];
        ui.tell(Role::Mark, Say::WentTo.fill(lang, &args));
        Some((at, line))
    }

    /// `w` in the task: the causes of the line that is meant.
    pub(crate) fn why_meant(&self, ui: &mut UiState) {
        let Some((at, line)) = self.go_to_meant(ui) else { return };
        let Some(stage) = &mut ui.stage else { return };
        // What happened to the object leads to the cause; the cause alone says less.
        let object = line.object.as_deref().and_then(object_of);
        // In a large cluster the moment is still being gone to.
        let known = stage.timeline().known().seen().unwrap_or(stage.seen());
        let told = object.filter(|(kind, key)| explain(&known.facts, *kind, key, at).len() > 1);
        let object = told.map(|(kind, key)| Target::Object(kind, key));
        if let Some(asked) = object.or(line.fact.map(Target::Fact)) {
            stage.why = Some(asked);
            stage.why_pane = Pane::default();
            stage.focus = Focus::Why;
        }
    }

    /// The violations in the run that is seen, as marks of the timeline.
    pub(crate) fn violations(&self, ui: &UiState) -> Vec<StripMark> {
        let (Some(sitting), Some(stage)) = (&self.sitting, &ui.stage) else { return Vec::new() };
        let Standing::Judged(attempt) = &sitting.standing else { return Vec::new() };
        let lines = attempt.verdict.lines.iter();
        let here = lines.filter(|line| {
            !line.held && run_of(ui, line.case.as_deref(), FIRST_SEED) == Some(stage.current)
        });
        let mark = |line: &CheckResult| {
            let name = Say::Mark.fill(ui.look.lang, &[("name", line.demand.as_str())]);
            Some(StripMark { at: line.at?, kind: MarkKind::Own, name })
        };
        here.filter(|line| line.sides.is_none()).filter_map(mark).collect()
    }

    /// `f` in the task: the run of the line that is meant beside the same on a seed that passes.
    pub(crate) fn compare_with_passing(&self, ui: &mut UiState) {
        let lang = ui.look.lang;
        let Some((seed, line)) = self.meant(ui) else {
            self.tell_nothing_meant(ui);
            return;
        };
        let Some(sitting) = &self.sitting else { return };
        if sitting.exercise.kind.answers() {
            ui.tell(Role::Unknown, Say::OneSeed.text(lang));
            return;
        }
        let Standing::Judged(attempt) = &sitting.standing else { return };
        let passing = if attempt.verdict.passed() {
            Some(FIRST_SEED)
        } else {
            sitting.seeds.passed.first().copied()
        };
        let passing = passing.filter(|passing| *passing != seed);
        let Some(passing) = passing else {
            let waits = !sitting.seeds.is_done() && attempt.wants_seeds();
            let say = if waits { Say::SeedsWait } else { Say::NoPassing };
            ui.tell(Role::Unknown, say.text(lang));
            return;
        };
        let Some(now) = ui.stage.as_ref().map(|stage| stage.now()) else { return };
        let case = line.case.as_deref();
        if !stand_on_run(ui, case, passing) {
            return;
        }
        let other = ui.stage.as_ref().map_or(0, |stage| stage.current);
        if !stand_on_run(ui, case, seed) {
            return;
        }
        ui.compare_with_branch(other);
        if let Some(stage) = &mut ui.stage {
            stage.go(line.at.unwrap_or(now));
        }
    }
}

/// Stands on the branch of a case with a seed; one that is not there yet is forked. False when
/// it cannot be, which is said.
fn stand_on_run(ui: &mut UiState, case: Option<&str>, seed: u64) -> bool {
    let lang = ui.look.lang;
    if let Some(known) = run_of(ui, case, seed) {
        ui.stand_on(known);
        return true;
    }
    let base = run_of(ui, case, FIRST_SEED);
    let (Some(base), Some(stage)) = (base, &mut ui.stage) else {
        ui.tell(Role::Unknown, Say::NoRunNow.text(lang));
        return false;
    };
    let name = Say::SeedBranch.fill(lang, &[("seed", seed.to_string())]);
    let name = case.map_or(name.clone(), |case| format!("{case}, {name}"));
    let before = std::mem::replace(&mut stage.current, base);
    let forked = ui.fork(name, Change::Seed(seed));
    let Some(stage) = &mut ui.stage else { return false };
    match forked {
        Ok(()) => {
            stage.branches[stage.current].given = Some((case.map(str::to_owned), seed));
            true
        }
        Err(why) => {
            stage.current = before;
            ui.tell(Role::Bad, why);
            false
        }
    }
}

/// The branch of a case's run on a seed.
fn run_of(ui: &UiState, case: Option<&str>, seed: u64) -> Option<usize> {
    let stage = ui.stage.as_ref()?;
    let fits = |branch: &Branch| {
        let given = branch.given.as_ref();
        given.is_some_and(|(of, its)| of.as_deref() == case && *its == seed)
    };
    stage.branches.iter().position(fits)
}

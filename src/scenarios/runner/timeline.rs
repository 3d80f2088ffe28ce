//! The timeline of a run, which can be played, rewound and inspected at any point in time.
//!
//! A timeline holds the *cursor* (the current state) and, if different, the *frontier* (the furthest
//! simulated state). Advancing the frontier saves checkpoints; a seek clones the latest earlier one and
//! replays from there. Seeking therefore equals playing, which `tests/scenarios/timeline.rs` verifies.
//!
//! A state is identified by its step count (agenda entries and deliveries), since many events can have the
//! same time.

use std::sync::Arc;

use crate::cluster::BuildError;
use crate::kernel::{SimTime, StableSort as _};
use crate::observe::{Fact, FactId};
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::plan::Plan;
use crate::wire::FaultSubject;

use super::action_journal::{CommandStarts, UserAction, UserActions};
use super::checkpoints::Checkpoints;
use super::incremental_seek::{SearchStatus, SeekTarget};
use super::parallel_map::drop_in_background;
use super::run::{Run, RunOptions};
use super::write_admission::BlockedWrite;

/// A position in a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct TimelinePosition {
    /// Steps since the beginning.
    pub step: u64,
    /// The virtual time.
    pub at: SimTime,
}

/// The kind of a timeline marker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MarkKind {
    /// Marks a step of the plan, such as a fault or a command.
    Step,
    /// A bookmark of the plan.
    Bookmark,
    /// A bookmark set by the user.
    Own,
    /// A user action.
    Action,
}

/// A named point in time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TimeMarker {
    /// The time of the marker.
    pub at: SimTime,
    /// The kind of marker.
    pub kind: MarkKind,
    /// The bookmark name, or the step's keyword.
    pub name: String,
    /// The bookmark name in the other language, the typed command of a `request` step, or empty.
    pub alias: String,
    /// The step's target, which may be empty.
    pub target: FaultSubject,
    /// The description.
    pub note: String,
}

impl TimeMarker {
    /// Whether this is the marker's English or Turkish name.
    pub fn is_called(&self, name: &str) -> bool {
        self.name == name || !name.is_empty() && self.alias == name
    }
}

/// A run that supports seeking backward and forward.
#[derive(Clone, Debug)]
pub struct Timeline {
    pub(super) checkpoints: Checkpoints,
    pub(super) cursor: Run,
    /// The furthest simulated state, if it is ahead of the cursor.
    pub(super) frontier: Option<Box<Run>>,
    pub(super) user_bookmarks: Vec<(String, SimTime)>,
    /// Whether the writes of API clients wait for the clock instead of advancing it.
    pub(super) is_clock_held: bool,
    /// Whether the front end extends the run for a write near its end.
    pub(super) is_extensible: bool,
    pub(super) blocked_write: Option<BlockedWrite>,
    /// Whether the next action must leave a copy of the timeline behind. A session sets this for one write.
    pub(super) is_original: bool,
    /// The timeline as it was before each write that started a new branch, until a session takes it.
    abandoned: Vec<Timeline>,
}

impl Timeline {
    /// Creates a timeline with the cursor at the start of `plan`.
    ///
    /// Errors: the cluster cannot be built, which never happens for a validated plan.
    pub fn new(plan: Arc<Plan>, options: RunOptions) -> Result<Timeline, BuildError> {
        Ok(Timeline::from_run(Run::new(plan, options)?))
    }

    /// Like [`Timeline::new`], with user actions that are yet to take effect.
    pub(super) fn with_actions(
        plan: Arc<Plan>,
        options: RunOptions,
        actions: &UserActions,
    ) -> Result<Timeline, BuildError> {
        let mut initial = Run::new(plan, options)?;
        initial.sync_actions(actions);
        Ok(Timeline::from_run(initial))
    }

    fn from_run(mut initial: Run) -> Timeline {
        initial.prepare_for_display();
        let checkpoints = Checkpoints::new(initial.clone());
        Timeline {
            checkpoints,
            cursor: initial,
            frontier: None,
            user_bookmarks: Vec::new(),
            is_clock_held: false,
            is_extensible: false,
            blocked_write: None,
            is_original: false,
            abandoned: Vec::new(),
        }
    }

    /// The run at the cursor.
    pub fn run(&self) -> &Run {
        &self.cursor
    }

    /// The run at the furthest simulated state.
    pub fn known(&self) -> &Run {
        self.frontier.as_deref().unwrap_or(&self.cursor)
    }

    /// The cursor position.
    pub fn cursor(&self) -> TimelinePosition {
        position_of(&self.cursor)
    }

    /// The furthest simulated position.
    pub fn frontier(&self) -> TimelinePosition {
        position_of(self.known())
    }

    /// The number of stored checkpoints.
    pub fn checkpoints(&self) -> usize {
        self.checkpoints.len()
    }

    /// The end time of the plan.
    pub fn end(&self) -> SimTime {
        self.cursor.plan().until
    }

    /// Whether the plan has been simulated to its end.
    pub fn is_explored(&self) -> bool {
        self.known().is_over()
    }

    /// Simulates up to `steps` steps beyond the furthest simulated state. Returns `false` at the end of the
    /// plan.
    pub fn explore(&mut self, steps: u64) -> bool {
        let end = self.end();
        let cursor = &self.cursor;
        let frontier = self.frontier.get_or_insert_with(|| Box::new(cursor.clone()));
        for _ in 0..steps {
            if !frontier.step_until(end) {
                frontier.play_until(end);
                return false;
            }
            frontier.sort_new_keys();
            self.checkpoints.capture_if_due(frontier);
        }
        true
    }

    /// Simulates ahead to the end of the plan.
    pub fn explore_all(&mut self) {
        while self.explore(u64::MAX) {}
    }

    /// Seeks to `at`, executing everything due at or before it.
    pub fn seek(&mut self, at: SimTime) {
        self.seek_to(SeekTarget::Time(at));
    }

    /// Seeks to the state after `step` steps, or to the end if that is earlier.
    pub fn seek_step(&mut self, step: u64) {
        self.seek_to(SeekTarget::Step(step));
    }

    fn seek_to(&mut self, goal: SeekTarget) {
        while !self.go_on(goal, u64::MAX) {}
    }

    /// Steps forward. Returns `false` at the end of the plan.
    pub fn forward(&mut self) -> bool {
        self.step_to(self.end())
    }

    /// Steps backward. Returns `false` at the start.
    pub fn back(&mut self) -> bool {
        let step = self.cursor.steps();
        if step <= self.checkpoints.first().steps() {
            return false;
        }
        self.seek_step(step - 1);
        true
    }

    pub(super) fn step_to(&mut self, at: SimTime) -> bool {
        let moved = self.cursor.step_until(at);
        self.cursor.sort_new_keys();
        let passed = |frontier: &Run| frontier.steps() <= self.cursor.steps();
        if self.frontier.as_deref().is_none_or(passed) {
            // The cursor has caught up, so drop the frontier.
            if let Some(passed) = self.frontier.take().filter(|passed| passed.is_large()) {
                drop_in_background(passed);
            }
            self.checkpoints.capture_if_due(&self.cursor);
        }
        moved
    }

    /// Moves the cursor to a checkpoint, keeping the furthest state as the frontier.
    pub(super) fn restore_checkpoint(&mut self, checkpoint: Run) {
        let state = self.sync_checkpoint_actions(checkpoint);
        let previous = std::mem::replace(&mut self.cursor, state);
        if self.frontier.is_none() {
            self.frontier = Some(Box::new(previous));
        } else if previous.is_large() {
            drop_in_background(previous);
        }
    }

    /// Schedules the user actions added since the checkpoint was taken, so that the replay includes them.
    pub(super) fn sync_checkpoint_actions(&self, mut checkpoint: Run) -> Run {
        checkpoint.sync_actions(self.cursor.actions());
        checkpoint.replays = self.cursor.replays.clone();
        checkpoint
    }

    /// Seeks to the next fact that matches `filter`. Returns `None` at the end of the run.
    pub fn next_fact(&mut self, filter: impl Fn(FactId, &Fact) -> bool) -> Option<FactId> {
        let mut checked = fact_count(&self.cursor);
        loop {
            if !self.forward() {
                return None;
            }
            let count = fact_count(&self.cursor);
            if let Some(id) = (checked..count).find(|id| self.fact_matches(*id, &filter)) {
                return Some(FactId(id));
            }
            checked = count;
        }
    }

    /// Seeks to the latest fact before the current step that matches `filter`.
    pub fn previous_fact(&mut self, filter: impl Fn(FactId, &Fact) -> bool) -> Option<FactId> {
        let origin = self.cursor();
        let count = fact_count(&self.cursor);
        for id in (0..count).rev() {
            if !self.fact_matches(id, &filter) {
                continue;
            }
            self.seek_to(SeekTarget::Fact(FactId(id)));
            if self.cursor().step < origin.step {
                return Some(FactId(id));
            }
        }
        self.seek_to(SeekTarget::Back(origin));
        None
    }

    fn fact_matches(&self, id: u32, filter: &impl Fn(FactId, &Fact) -> bool) -> bool {
        let fact = self.cursor.seen().and_then(|observation| observation.facts.get(FactId(id)));
        fact.is_some_and(|fact| filter(FactId(id), fact))
    }

    /// Seeks to the first moment at which `predicate` holds. If it never does, the cursor is unchanged.
    pub fn first(&mut self, predicate: &Predicate) -> Option<TimelinePosition> {
        self.find_transition(predicate, true)
    }

    /// Seeks to the last moment at which `predicate` becomes true, or still holds at the end.
    pub fn last(&mut self, predicate: &Predicate) -> Option<TimelinePosition> {
        self.find_transition(predicate, false)
    }

    fn find_transition(&mut self, predicate: &Predicate, first: bool) -> Option<TimelinePosition> {
        let mut search = self.begin_search(predicate, first);
        loop {
            match self.search_on(&mut search, u64::MAX) {
                SearchStatus::NotYet => {}
                SearchStatus::At(moment) => return Some(moment),
                SearchStatus::Nothing => return None,
            }
        }
    }

    /// Returns all timeline markers, sorted by time.
    pub fn marks(&self) -> Vec<TimeMarker> {
        let plan = self.known().plan();
        let mut marks: Vec<TimeMarker> = Vec::new();
        let steps = plan.steps.iter().enumerate().map(|(number, step)| {
            (self.known().step_time(number), MarkKind::Step, &step.action.value, step.note.as_str())
        });
        let actions = self.cursor.actions().iter();
        let actions = actions.map(|(at, entry)| (at, MarkKind::Action, &entry.action, ""));
        let mut commands = CommandStarts::default();
        for (at, kind, action, note) in steps.chain(actions) {
            if commands.is_start(at, action) {
                let command = action.typed_command();
                marks.push(TimeMarker {
                    at,
                    kind,
                    name: action.word().to_owned(),
                    alias: command.unwrap_or_default().to_owned(),
                    target: if command.is_some() { FaultSubject::NONE } else { action.subject() },
                    note: note.to_owned(),
                });
            }
        }
        for (number, at) in self.known().bookmarks() {
            if let Some(bookmark) = plan.bookmarks.get(*number) {
                let (name, note) = (bookmark.name.value.clone(), bookmark.note.clone());
                let (kind, target) = (MarkKind::Bookmark, FaultSubject::NONE);
                marks.push(TimeMarker {
                    at: *at,
                    kind,
                    name,
                    alias: bookmark.alias.clone(),
                    target,
                    note,
                });
            }
        }
        for (name, at) in &self.user_bookmarks {
            let (name, target, note) = (name.clone(), FaultSubject::NONE, String::new());
            marks.push(TimeMarker {
                at: *at,
                kind: MarkKind::Own,
                name,
                alias: String::new(),
                target,
                note,
            });
        }
        marks.stable_sort();
        marks
    }

    /// Sets a bookmark at the cursor, replacing any with the same name.
    pub fn set_bookmark(&mut self, name: impl Into<String>) {
        let (name, now) = (name.into(), self.cursor.now());
        self.user_bookmarks.retain(|(existing, _)| *existing != name);
        self.user_bookmarks.push((name, now));
    }

    /// Copies the user's bookmarks from another timeline.
    pub fn take_bookmarks_of(&mut self, other: &Timeline) {
        self.user_bookmarks.clone_from(&other.user_bookmarks);
    }

    /// Performs an action at the cursor and discards the simulated states after it.
    ///
    /// Later user actions stay scheduled, like the plan's steps.
    pub fn act(&mut self, action: UserAction) {
        if self.is_original {
            self.abandon_copy();
        }
        let at = self.cursor.schedule_action(action);
        self.checkpoints.truncate_after(self.cursor.steps());
        self.frontier = None;
        self.seek(at);
    }

    /// Keeps the present history, because the timeline is about to depart from it.
    pub(super) fn abandon_copy(&mut self) {
        self.is_original = false;
        // The flags belong to the call that is in progress, so the copy does not get them.
        self.abandoned.push(Timeline {
            checkpoints: self.checkpoints.clone(),
            cursor: self.cursor.clone(),
            frontier: self.frontier.clone(),
            user_bookmarks: self.user_bookmarks.clone(),
            is_clock_held: false,
            is_extensible: false,
            blocked_write: None,
            is_original: false,
            abandoned: Vec::new(),
        });
    }

    /// The histories that the timeline has departed from since the last call, oldest first.
    #[doc(hidden)]
    pub fn take_abandoned(&mut self) -> Vec<Timeline> {
        std::mem::take(&mut self.abandoned)
    }

    /// Calls `poll`, in which the writes of API clients are sent, but do not advance the clock to their responses.
    #[doc(hidden)]
    pub fn with_held_clock<T>(&mut self, poll: impl FnOnce(&mut Timeline) -> T) -> T {
        self.is_clock_held = true;
        let result = poll(self);
        self.is_clock_held = false;
        result
    }

    /// The user actions.
    pub fn actions(&self) -> &UserActions {
        self.cursor.actions()
    }

    /// Starts a new timeline with the same user bookmarks and the given actions.
    pub(super) fn restart_with(
        &self,
        plan: Arc<Plan>,
        actions: &UserActions,
        seed: u64,
    ) -> Result<Timeline, BuildError> {
        let options = RunOptions { seed: Some(seed), observe: self.cursor.seen().is_some() };
        let mut restarted = Timeline::with_actions(plan, options, actions)?;
        restarted.user_bookmarks.clone_from(&self.user_bookmarks);
        Ok(restarted)
    }
}

pub(super) fn position_of(run: &Run) -> TimelinePosition {
    TimelinePosition { step: run.steps(), at: run.now() }
}

pub(super) fn fact_count(run: &Run) -> u32 {
    run.seen().map_or(0, |observation| u32::try_from(observation.facts.len()).unwrap_or(u32::MAX))
}

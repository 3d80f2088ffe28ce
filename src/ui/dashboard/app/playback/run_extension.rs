//! Doubles the length of a run that is about to end, by replaying it with its user actions and a later end.

use std::sync::Arc;

use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::kernel::{SimTime, Span};
use crate::runner::{END_MARGIN, RunOptions, SeekTarget, Timeline};
use crate::scenario::Plan;
use crate::scenario::insert_source_entry::with_field;

use super::incremental_seek::PendingSeek;

const MIN_EXTENSION: Span = Span::mins(10);
/// The latest end time of an extended run. It is limited because the dashboard keeps all observations in memory.
const MAX_END_TIME: SimTime = SimTime::from_secs(4 * 3600);

impl OpenScenario {
    /// Whether the run is extended when it reaches its end.
    pub(in crate::app) fn can_extend(&self) -> bool {
        self.is_served && self.has_room_to_extend()
    }

    pub(in crate::app) fn has_room_to_extend(&self) -> bool {
        !self.is_large_cluster() && self.timeline().end() < MAX_END_TIME
    }

    /// Extends a run that is about to end, in one call. Returns whether it did.
    pub(in crate::app) fn extend_run(&mut self) -> bool {
        let Some(mut extended) = self.extension(None) else { return false };
        while !catch_up(&mut extended, self.timeline(), u64::MAX) {}
        self.continue_with(extended, "");
        true
    }

    /// Starts to extend a run that is about to end, as a seek. Returns whether it did.
    pub(in crate::app) fn start_extension(&mut self, name: &str) -> bool {
        let Some(extended) = self.extension(None) else { return false };
        self.start_seek(PendingSeek::Extension(Box::new(extended), name.to_owned()));
        true
    }

    pub(in crate::app) fn is_extending(&self) -> bool {
        matches!(self.seek, Some(PendingSeek::Extension(..)))
    }

    /// If the run is about to end, returns `pending`, or else the run with a later end at time zero.
    pub(in crate::app) fn extension(&self, pending: Option<Timeline>) -> Option<Timeline> {
        let (run, end) = (self.timeline().run(), self.timeline().end());
        if !self.has_room_to_extend() || end.since(self.now()) >= END_MARGIN {
            return None;
        }
        pending.or_else(|| {
            let mut plan = Plan::clone(run.plan());
            plan.until = (end + end.since(SimTime::ZERO).max(MIN_EXTENSION)).min(MAX_END_TIME);
            Timeline::new(
                Arc::new(plan),
                RunOptions { seed: Some(run.sim().seed()), observe: true },
            )
            .ok()
        })
    }

    /// An original run keeps its end and verdict, and continues as a branch called `name`.
    pub(in crate::app) fn continue_with(&mut self, mut extended: Timeline, name: &str) {
        let until = extended.end();
        extended.take_bookmarks_of(self.timeline());
        let previous = std::mem::replace(self.timeline_mut(), extended);
        if self.branches[self.current].origin.is_some() {
            self.move_timeline_to_new_branch(previous, name);
        }
        self.snapshot = None;
        let until = format!("\"{}\"", until.since(SimTime::ZERO));
        let text = &mut self.branches[self.current].text;
        *text = text.as_deref().and_then(|text| with_field(text, &["until"], &until));
    }
}

/// Replays about `steps` steps of `timeline` in `extended`. Returns true once both have the same cursor.
pub(in crate::app) fn catch_up(extended: &mut Timeline, timeline: &Timeline, steps: u64) -> bool {
    let start = extended.cursor().step;
    // Preserve the order, because an in-flight write is identified by its action's index.
    for (at, action) in timeline.actions().iter_from(extended.actions().len()) {
        let before = SeekTarget::Time(at.saturating_sub(Span::nanos(1)));
        if extended.cursor().step.abs_diff(start) > steps || !extended.go_on(before, steps) {
            return false;
        }
        extended.act(action.clone());
    }
    extended.go_on(SeekTarget::Back(timeline.cursor()), steps)
}

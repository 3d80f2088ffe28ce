//! Doubles the length of a run that is about to end, by replaying it with its user actions and a later end.

use std::sync::Arc;

use crate::kernel::{SimTime, Span};
use crate::scenario::plan::Plan;
use crate::{END_MARGIN, RunOptions, SeekTarget, Timeline, TimelinePosition};

use super::Session;

const MIN_EXTENSION: Span = Span::mins(10);
/// The latest end of an extended run. It is limited because an observed run keeps all its facts in memory.
const MAX_END_TIME: SimTime = SimTime::from_secs(4 * 3600);

/// The result of [`Session::extend`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExtensionProgress {
    /// The run is not about to end, or cannot be extended.
    Unchanged,
    /// The replay has not caught up yet.
    Pending,
    /// The current branch has a later end.
    Extended,
    /// An original run has kept its end and its verdict, and continues on a new branch.
    Branched,
}

/// A replay with a later end that has yet to catch up with the current branch.
#[derive(Debug)]
pub(super) struct PendingExtension {
    replay: Timeline,
    /// Where the current branch stood at the last batch.
    cursor: TimelinePosition,
}

impl Session {
    /// Whether the current branch can get a later end.
    pub fn has_room_to_extend(&self) -> bool {
        let timeline = self.timeline();
        !timeline.run().is_large() && timeline.end() < MAX_END_TIME
    }

    /// Whether the current branch is about to end, and can get a later end.
    pub fn needs_extension(&self) -> bool {
        let timeline = self.timeline();
        self.has_room_to_extend() && timeline.end().since(timeline.cursor().at) < END_MARGIN
    }

    /// Gives a run that is about to end a later end. One call replays about `steps` steps, and the next goes on from
    /// there.
    pub fn extend(&mut self, steps: u64) -> ExtensionProgress {
        let pending = self.extension.take();
        if !self.needs_extension() {
            return ExtensionProgress::Unchanged;
        }

        let cursor = self.timeline().cursor();
        let pending = pending.filter(|pending| pending.cursor <= cursor);
        let replay = pending.map(|pending| pending.replay);
        let Some(mut replay) = replay.or_else(|| start_with_later_end(self.timeline())) else {
            return ExtensionProgress::Unchanged;
        };
        if !catch_up(&mut replay, self.timeline(), steps) {
            self.extension = Some(PendingExtension { replay, cursor });
            return ExtensionProgress::Pending;
        }

        replay.take_bookmarks_of(self.timeline());
        let previous = std::mem::replace(self.timeline_mut(), replay);
        let is_original = self.current_branch().is_original();
        if is_original {
            self.continue_on_new_branch(previous);
        }
        self.branches[self.current].write_end_to_source();
        self.note_side_change();
        if is_original { ExtensionProgress::Branched } else { ExtensionProgress::Extended }
    }
}

fn start_with_later_end(timeline: &Timeline) -> Option<Timeline> {
    let (run, end) = (timeline.run(), timeline.end());
    let mut plan = Plan::clone(run.plan());
    plan.until = (end + end.since(SimTime::ZERO).max(MIN_EXTENSION)).min(MAX_END_TIME);
    let options = RunOptions { seed: Some(run.sim().seed()), observe: run.seen().is_some() };
    Timeline::new(Arc::new(plan), options).ok()
}

/// Replays about `steps` steps of `timeline` in `replay`. Returns true once both have the same cursor.
fn catch_up(replay: &mut Timeline, timeline: &Timeline, steps: u64) -> bool {
    let start = replay.cursor().step;
    // Preserve the order, because an in-flight write is identified by its action's index.
    for (at, action) in timeline.actions().iter_from(replay.actions().len()) {
        let before = SeekTarget::Time(at.saturating_sub(Span::nanos(1)));
        if replay.cursor().step.abs_diff(start) > steps || !replay.go_on(before, steps) {
            return false;
        }
        replay.act(action.clone());
    }
    replay.go_on(SeekTarget::Back(timeline.cursor()), steps)
}

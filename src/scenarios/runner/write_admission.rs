//! Decides whether a timeline takes another write: its run must have time left, and its saved session must stay
//! within the limits of the files that Prova reads.

use crate::kernel::Span;
use crate::request_loops::LOOP_WINDOW;
use crate::scenario::limits;
use crate::scenario::plan::Plan;
use crate::scenario::steps::Action;
use crate::timeline::Timeline;

/// A run that can be extended needs this much time for a write to complete.
pub const END_MARGIN: Span = Span::secs(1);

/// From this size on, loops are stopped, so that there is room for the writes that follow.
const LONG: SessionSize =
    SessionSize { steps: 500_000, entries: 50_000, bytes: 128 << 20, looped_tail: 0 };
/// From this size on, nothing is written. An entry has about 40 tokens at most, which leaves a quarter of
/// `RON_TOKENS` for a file in which an earlier release has stored each repetition.
const FULL: SessionSize = SessionSize {
    steps: limits::REPEATED_REQUESTS,
    entries: limits::RON_TOKENS as u64 / 4 * 3 / 40,
    bytes: 192 << 20,
    looped_tail: 0,
};

/// Why a write was not performed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BlockedWrite {
    /// The write waits until the front end has given the run a later end.
    AwaitsExtension,
    /// The run has ended, and cannot be extended.
    RunEnded,
    /// The session is so long that it takes only writes to the API, and no requests to applications.
    SessionLong,
    /// The session takes no more steps.
    SessionFull,
}

/// The size of a session's steps.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SessionSize {
    steps: u64,
    /// The most entries that a file needs for the steps, if it merges the requests of loops.
    entries: u64,
    /// The length of all requests.
    bytes: u64,
    /// The number of steps since the last one that belongs to no loop. Requests are not merged across that one.
    looped_tail: usize,
}

impl SessionSize {
    pub(crate) fn of_plan(plan: &Plan) -> SessionSize {
        let mut size = SessionSize::default();
        for (index, step) in plan.steps.iter().enumerate() {
            let mut recent = plan.steps[..index].iter().rev().take(LOOP_WINDOW);
            let skipped = recent.position(|other| other.action == step.action);
            let shares_time = plan.steps[..index].last().is_some_and(|last| last.at == step.at);
            size.add(&step.action.value, skipped, shares_time);
        }
        size
    }

    /// Counts a step. If it repeats a request of a loop, `skipped` is the number of steps between the two.
    pub(crate) fn add(&mut self, action: &Action, skipped: Option<usize>, shares_time: bool) {
        self.steps += 1;
        // Neither of two steps of one instant is merged.
        let skipped = skipped.filter(|_| !shares_time);
        let is_merged = skipped.is_some_and(|skipped| skipped < self.looped_tail);
        self.entries += u64::from(!is_merged) + u64::from(shares_time);
        self.looped_tail = if skipped.is_some() { self.looped_tail + 1 } else { 0 };
        if let Action::Request(request) = action {
            self.bytes += request.size_bytes();
        }
    }
}

impl Timeline {
    fn has_session_reached(&self, limit: SessionSize) -> bool {
        let (planned, added) = (self.run().planned_size, self.actions().size());
        planned.steps + added.steps >= limit.steps
            || planned.entries + added.entries >= limit.entries
            || planned.bytes + added.bytes >= limit.bytes
    }

    /// Whether the session is so long that a front end must stop loops of writes.
    pub fn is_session_long(&self) -> bool {
        self.has_session_reached(LONG)
    }

    /// Sets whether the front end will extend the run. A write near its end then waits instead of failing.
    pub const fn set_extensible(&mut self, is_extensible: bool) {
        self.is_extensible = is_extensible;
    }

    /// Checks whether a write can be performed at the cursor. The front end learns of a failure from
    /// [`Timeline::take_blocked_write`].
    ///
    /// Errors: the reason why it cannot.
    pub fn admit_write(&mut self, is_for_application: bool) -> Result<(), BlockedWrite> {
        let run = self.run();
        let blocked = if self.is_extensible && self.end().since(run.now()) < END_MARGIN {
            BlockedWrite::AwaitsExtension
        } else if run.is_over() {
            BlockedWrite::RunEnded
        } else if self.has_session_reached(FULL) {
            BlockedWrite::SessionFull
        } else if is_for_application && self.is_session_long() {
            BlockedWrite::SessionLong
        } else {
            return Ok(());
        };
        self.blocked_write = Some(blocked);
        Err(blocked)
    }

    /// Why the last write since the previous call was not performed, if there was such a write.
    pub const fn take_blocked_write(&mut self) -> Option<BlockedWrite> {
        self.blocked_write.take()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use crate::kernel::SimTime;
    use crate::scenario::load::parse_action;
    use crate::simulation_texts::Lang;
    use crate::{UserAction, UserActions};

    /// Builds actions from pairs of a delay in milliseconds and a node number. Number 0 gives a
    /// `heal` step instead of a request.
    fn actions(steps: impl IntoIterator<Item = (u64, u8)>) -> UserActions {
        let (mut actions, mut millis) = (UserActions::default(), 0);
        for (gap, path) in steps {
            let words = match path {
                0 => "heal".to_owned(),
                _ => format!("request(method: \"DELETE\", path: \"/api/v1/nodes/n{path}\")"),
            };
            millis += gap;
            let action = UserAction::new(parse_action(&words, Lang::En).unwrap(), words);
            actions.push(SimTime::from_nanos(millis * 1_000_000), action);
        }
        actions
    }

    #[test]
    fn a_long_loop_counts_as_few_entries() {
        assert!(actions((0..1000).map(|_| (50, 1))).size().entries < 10);
    }

    proptest! {
        #[test]
        fn a_file_never_has_more_entries_than_were_counted(
            steps in prop::collection::vec((0..8_u64, 0..4_u8), 0..150),
        ) {
            let actions = actions(steps);
            prop_assert!(actions.steps_from(0).count() as u64 <= actions.size().entries);
        }
    }
}

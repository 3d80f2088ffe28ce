//! A timer that fires at the earliest of many deadlines.

use crate::kernel::{QueuedTimer, SimTime, Timer, TimerToken};
use crate::wire::{Cx, Msg};

/// A timer whose deadline can only be moved earlier.
///
/// A component with many deadlines (calls, retries, delayed keys) sets the timer to the earliest one. When
/// the timer fires, the component handles whatever is due and sets it again. Setting a later deadline has no
/// effect, so the timer may fire early. This is much cheaper than one timer per deadline.
///
/// Each call that has a timeout would leave an outdated event behind, so a replaced event is removed from the queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DeadlineTimer {
    timer: Timer,
    at: SimTime,
    queued: QueuedTimer,
}

impl DeadlineTimer {
    /// Makes the timer fire no later than `at`. A time in the past means now.
    pub fn set(&mut self, cx: &mut Cx<'_>, at: SimTime, msg: impl FnOnce(TimerToken) -> Msg) {
        if !self.timer.armed() || at < self.at {
            self.at = at;
            let message = msg(self.timer.issue_token());
            self.queued = cx.replace_timer(self.queued, at.since(cx.now()), message);
        }
    }

    /// Sets the timer if `at` is `Some`.
    pub fn set_if(
        &mut self,
        cx: &mut Cx<'_>,
        at: Option<SimTime>,
        msg: impl FnOnce(TimerToken) -> Msg,
    ) {
        if let Some(at) = at {
            self.set(cx, at, msg);
        }
    }

    /// Returns whether the token belongs to the currently scheduled timer, and disarms the timer if so.
    pub fn rings(&mut self, ticket: TimerToken) -> bool {
        self.timer.rings(ticket)
    }

    /// Whether the timer is set.
    pub const fn armed(&self) -> bool {
        self.timer.armed()
    }

    /// Cancels the timer.
    pub fn stop(&mut self) {
        self.timer.stop();
    }
}

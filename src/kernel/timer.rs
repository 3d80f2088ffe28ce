//! Timers that can be stopped or restarted without searching the queue.

use super::Cx;
use super::event::{EventId, KernelNote, Message};
use super::time::Span;

/// A token that is issued each time a [`Timer`] is started. Only the most recent token is valid.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TimerToken(pub u32);

/// The place of a timer's event in the queue, for [`Cx::replace_timer`]. The default names no event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueuedTimer {
    pub(super) event: EventId,
    pub(super) index: u32,
}

/// A timer that can be rescheduled or cancelled.
///
/// Arming schedules a message to the actor itself that carries a token. On delivery, [`Timer::rings`] checks
/// whether the token is current. Stale ones are ignored, so the queue is never searched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Timer {
    token: u32,
    armed: bool,
}

impl Timer {
    /// Schedules the timer to fire after `span`, replacing any earlier deadline.
    pub fn arm<M: Message, N: From<KernelNote>>(
        &mut self,
        cx: &mut Cx<'_, M, N>,
        span: Span,
        msg: impl FnOnce(TimerToken) -> M,
    ) {
        cx.after(span, msg(self.issue_token()));
    }

    /// Arms the timer without scheduling its message, which must carry the returned token.
    pub fn issue_token(&mut self) -> TimerToken {
        self.token = self.token.wrapping_add(1);
        self.armed = true;
        TimerToken(self.token)
    }

    /// Cancels the timer if it is armed.
    pub fn stop(&mut self) {
        self.token = self.token.wrapping_add(1);
        self.armed = false;
    }

    /// Whether the timer is running.
    pub const fn armed(&self) -> bool {
        self.armed
    }

    /// Returns whether `token` is current, and if so disarms the timer.
    pub fn rings(&mut self, token: TimerToken) -> bool {
        let fires = self.armed && self.token == token.0;
        if fires {
            self.armed = false;
        }
        fires
    }
}

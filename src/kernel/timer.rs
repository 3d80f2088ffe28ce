//! Timers that can be stopped or restarted without searching the queue.

use super::Cx;
use super::event::{KernelNote, Message};
use super::time::Span;

/// The number on a timer; only the newest ticket of a [`Timer`] counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ticket(pub u32);

/// A timer that can be moved or stopped.
///
/// Arming sends a message to oneself that carries a ticket; when it arrives,
/// [`Timer::rings`] says whether the ticket is still the newest. Old ones are ignored, so the
/// queue never has to be searched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Timer {
    ticket: u32,
    armed: bool,
}

impl Timer {
    /// Rings after `span`; an earlier arming is forgotten.
    pub fn arm<M: Message, N: From<KernelNote>>(
        &mut self,
        cx: &mut Cx<'_, M, N>,
        span: Span,
        msg: impl FnOnce(Ticket) -> M,
    ) {
        self.ticket = self.ticket.wrapping_add(1);
        self.armed = true;
        cx.after(span, msg(Ticket(self.ticket)));
    }

    /// Forgets the arming, if there is one.
    pub fn stop(&mut self) {
        self.ticket = self.ticket.wrapping_add(1);
        self.armed = false;
    }

    /// Whether the timer is running.
    #[must_use]
    pub const fn armed(&self) -> bool {
        self.armed
    }

    /// Whether `ticket` is the newest one; the timer then is no longer armed.
    pub fn rings(&mut self, ticket: Ticket) -> bool {
        let rings = self.armed && self.ticket == ticket.0;
        if rings {
            self.armed = false;
        }
        rings
    }
}

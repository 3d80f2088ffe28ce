//! What a network request takes from its session's budget of steps.
//!
//! A request takes virtual time, so the server sets the rate of a request loop, and the budget must not. The
//! budget still bounds the loops that nothing else does: parallel ones, and those whose requests fail at once.
//!
//! A request costs up to 100 steps, but it never takes the budget below 1,000, which is one second's refill. After a
//! `2xx` response to a session's only request, the session has at least 250 steps, unless it had none left. For
//! comparison, a builtin costs about three steps, and 128 bytes of data cost one.

use super::ProcessTable;
use crate::host::Pid;
use crate::limits::{STEPS_AFTER_RESPONSE, STEPS_PER_REQUEST, STEPS_PER_SECOND};

/// What has happened in a session since its latest request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum RequestPace {
    /// It has sent no request yet.
    #[default]
    NoRequest,
    /// No process has waited for steps.
    Unhindered,
    /// A process has waited for steps, so the next request is late.
    Delayed,
}

impl ProcessTable {
    /// Whether a session has had to wait for steps between two of its requests, since the last call.
    pub fn take_delayed_request(&mut self) -> bool {
        std::mem::take(&mut self.has_delayed_request)
    }

    /// Records that a session sends a request, and returns the steps to charge. They come only out of the burst,
    /// because taking them out of the refill would slow a loop down once that burst is spent.
    pub(super) fn begin_request(&mut self, session: Pid) -> usize {
        let Some(session) = self.sessions.get_mut(&session) else { return 0 };
        self.has_delayed_request |= session.request_pace == RequestPace::Delayed;
        session.request_pace = RequestPace::Unhindered;

        let burst = usize::try_from(session.steps - STEPS_PER_SECOND).unwrap_or(0);
        STEPS_PER_REQUEST.min(burst)
    }

    /// Gives a single loop the steps for its next iteration, however fast the server answers.
    pub(super) fn refill_after_response(&mut self, session: Pid) {
        let is_parallel =
            self.live().any(|process| process.session == session && process.request.is_some());
        let is_exhausted = self.sessions.get(&session).is_none_or(|session| session.steps <= 0);
        if !is_parallel && !is_exhausted {
            self.grant_steps(session, STEPS_AFTER_RESPONSE);
        }
    }

    /// Call this when no process can run. A process that is ready then waits for steps.
    pub(super) fn record_exhausted_budgets(&mut self) {
        for process in &self.processes {
            if self.is_ready(process)
                && let Some(session) = self.sessions.get_mut(&process.session)
                && session.request_pace == RequestPace::Unhindered
            {
                session.request_pace = RequestPace::Delayed;
            }
        }
    }
}

//! Lets the background jobs finish their writes before a session is saved or graded.
//!
//! In bash, a job that was started with `&` outlives the shell. Here the clock stops with the shell, so the rest of
//! such a job would be lost.
//!
//! Simplified: a job that watches is not waited for, because it may never end. It is reported when the session ends.

use crate::kernel::{SimTime, Span};
use crate::runner::Timeline;
use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;

use super::programs::{Job, Program};
use super::{POLL_INTERVAL, Workstation};

/// The longest time that is waited, which an endless loop reaches.
const GRACE_PERIOD: Span = Span::mins(2);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BackgroundWait {
    NotWaiting,
    /// The wait begins at the next poll.
    Requested,
    Until(SimTime),
    /// The last wait is over, and a job has not finished.
    Expired,
}

fn is_writing(job: &Job) -> bool {
    match &job.program {
        Program::Kubectl(process) => process.is_unfinished(),
        Program::Etcdctl(process) => process.is_awaiting_response(),
        // The rate limit has delayed its start.
        Program::New => true,
        Program::Sleep(_) | Program::Watch(_) => false,
    }
}

fn is_listening(job: &Job) -> bool {
    matches!(&job.program, Program::Kubectl(process) if process.is_listening())
}

impl Workstation {
    /// Asks the front end to advance the clock until each background job has ended or is only watching.
    pub fn finish_background_writes(&mut self) {
        self.background_wait = BackgroundWait::Requested;
    }

    /// Like [`Self::finish_background_writes`], but the jobs end with the wait, so any that is left is reported.
    /// The shell does this by itself when it exits.
    pub fn end_background_jobs(&mut self) {
        self.finish_background_writes();
        self.is_ending = true;
    }

    /// Whether ending the shell now would cut a background job short. `kubectl port-forward` and `kubectl proxy`
    /// have no end of their own, and so do not count.
    pub fn has_unfinished_job(&self) -> bool {
        let mut jobs = self.jobs.values().filter(|job| job.is_background).peekable();
        if jobs.peek().is_none() {
            return self.table.has_background_jobs();
        }
        !jobs.all(is_listening) || self.network.has_background_request()
    }

    /// Whether `kubectl port-forward` or `kubectl proxy` runs in the background.
    pub fn has_listening_job(&self) -> bool {
        self.jobs.values().any(|job| job.is_background && is_listening(job))
    }

    /// Whether the wait that [`Self::finish_background_writes`] has requested still goes on.
    pub fn is_finishing_background_writes(&self) -> bool {
        matches!(self.background_wait, BackgroundWait::Requested | BackgroundWait::Until(_))
            && !self.is_idle()
    }

    /// Whether the last such wait ended before a job had finished.
    pub fn has_background_wait_expired(&self) -> bool {
        self.background_wait == BackgroundWait::Expired
    }

    /// Whether a background job may write once the clock has moved: it sends requests or sleeps.
    pub fn has_background_write(&self) -> bool {
        let is_sleeping = |job: &Job| job.is_background && matches!(job.program, Program::Sleep(_));
        self.has_background_request() || self.jobs.values().any(is_sleeping)
    }

    /// Whether a background job is in a write or a request, or awaits its turn to start a command.
    fn has_background_request(&self) -> bool {
        self.jobs.values().any(|job| job.is_background && is_writing(job))
            || self.network.has_background_request()
    }

    /// Whether a `wait` in the foreground may move the clock for one more turn, as `sleep` does. Otherwise it
    /// would never return while the clock is paused.
    pub(super) fn take_wait_turn(&mut self) -> bool {
        if !self.has_background_request() || !self.table.is_waiting_for_jobs(self.shell) {
            return false;
        }
        self.wait_turns = self.wait_turns.saturating_add(1);
        u64::from(self.wait_turns) <= GRACE_PERIOD.as_nanos() / POLL_INTERVAL.as_nanos()
    }

    /// Call this when all processes are blocked. Returns whether the wait goes on.
    pub(super) fn continue_background_wait(&mut self, timeline: &Timeline) -> bool {
        let end = if self.can_extend_run { SimTime::MAX } else { timeline.end() };
        let deadline = match self.background_wait {
            BackgroundWait::NotWaiting | BackgroundWait::Expired => return false,
            BackgroundWait::Requested => (self.now + GRACE_PERIOD).min(end),
            BackgroundWait::Until(deadline) => deadline,
        };
        let is_pending = self.has_background_write();
        if is_pending && self.now < deadline.min(end) {
            self.background_wait = BackgroundWait::Until(deadline);
            return true;
        }

        // At the end of the run, a job's remaining commands fail at once, so it is no longer pending.
        let has_run_ended = self.background_wait != BackgroundWait::Requested && self.now >= end;
        self.background_wait = BackgroundWait::NotWaiting;
        let is_cut_short = std::mem::take(&mut self.is_ending) && self.has_unfinished_job();
        if is_pending || has_run_ended || is_cut_short {
            self.note(ShellText::JobUnfinished.text(self.lang));
            self.background_wait = BackgroundWait::Expired;
        }
        false
    }
}

//! Decides what a blocked shell needs from its front end: input, a file, or the clock.

use crate::kernel::{SimTime, Span};
use crate::runner::Timeline;

use super::programs::Program;
use super::{POLL_INTERVAL, Recipient, Workstation};

/// The maximum number of `sleep` calls per command line that fast-forward the clock. Later calls wait for the
/// clock, so that the user can watch an endless loop.
const MAX_SKIPPED_SLEEPS: u32 = 30;
/// The longest sleep that fast-forwards the clock. A longer sleep, such as `sleep infinity`, waits for the
/// clock.
const MAX_SKIPPED_SPAN: Span = Span::hours(31 * 24);

/// The latest time, up to `at`, at which background jobs get a turn. A clock that follows real time stops only at
/// such times while a job runs, so that the gaps between a loop's requests are equal, and are stored in a few bytes.
pub fn last_job_turn(at: SimTime) -> SimTime {
    SimTime::from_nanos(at.as_nanos() - at.as_nanos() % POLL_INTERVAL.as_nanos())
}

/// The first time after `at` at which background jobs get a turn.
pub fn next_job_turn(at: SimTime) -> SimTime {
    last_job_turn(at) + POLL_INTERVAL
}

/// The state of the workstation, which tells the front end what to do next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// The shell is waiting for a new command.
    Ready,
    /// The shell is waiting for the rest of a command, or a program is waiting for a line of input.
    Reading,
    /// There is more work to do. Poll again.
    Busy,
    /// Move the clock to this time.
    Sleeping(SimTime),
    /// Let the clock run, and poll again by this time.
    Waiting(SimTime),
    /// Execute [`Workstation::take_effect`] and call [`Workstation::provide`].
    NeedsHost,
    Exited(i32),
}

impl Workstation {
    /// Call this when all processes are blocked.
    pub(super) fn blocked_status(&mut self, timeline: &Timeline) -> Status {
        if self.recipient.is_none() && self.continue_background_wait(timeline) {
            return Status::Sleeping((self.now + POLL_INTERVAL).min(timeline.end()));
        }
        let is_ready = self.table.is_waiting_for_command(self.shell);
        if self.recipient.is_none()
            && (is_ready || self.exit_code.is_some())
            && let Some((path, effect)) = self.files.next_write_back()
        {
            self.ask_host(Recipient::WriteBack(path), effect);
        }
        let mut foreground = self.jobs.values().filter(|job| !job.is_background);
        let is_sleeping = foreground.any(|job| matches!(job.program, Program::Sleep(until) if until < self.now + MAX_SKIPPED_SPAN));
        let soon = self.now + POLL_INTERVAL;
        let times = self.jobs.values().filter_map(|job| job.wake_at(soon));
        let times = times.chain(self.wake_at).chain(self.network.is_waiting().then_some(soon));
        let next = times.min().unwrap_or(soon).max(self.now + Span::nanos(1));
        let exit_code = self.exit_code;
        match exit_code {
            _ if self.recipient.is_some() => Status::NeedsHost,
            Some(code) => Status::Exited(code),
            None if is_ready => Status::Ready,
            None if self.table.is_reading_stdin(self.shell) && !self.is_pod_busy() => {
                Status::Reading
            }
            None if is_sleeping && self.sleep_count <= MAX_SKIPPED_SLEEPS => Status::Sleeping(next),
            None if self.take_wait_turn() => Status::Sleeping(next),
            None => Status::Waiting(next),
        }
    }
}

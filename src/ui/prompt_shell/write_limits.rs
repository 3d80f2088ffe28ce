//! Reacts to the writes that a run cannot take: asks the front end for a later end, or stops a loop before the
//! session is too long to be saved.

use crate::kernel::SimTime;
use crate::runner::{BlockedWrite, Timeline};
use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;

use super::programs::{Job, Program};
use super::{Status, Workstation};

/// In a long session, a line or its background jobs count as a loop after this many writes.
const MAX_WRITES_IN_LONG_SESSION: u32 = 100;

/// The writes that count toward the loop limit since the last line of input, and whether the end of
/// the run was reported since then.
#[derive(Debug, Default)]
pub(super) struct LineWrites {
    foreground: u32,
    background: u32,
    is_end_noted: bool,
}

impl Workstation {
    /// Whether a command waits for the run to get a later end. This happens only if `can_extend_run` is set.
    pub fn take_extension_request(&mut self) -> bool {
        std::mem::take(&mut self.needs_extension)
    }

    /// Calls `poll`, which may write, and handles a write that the timeline does not take.
    pub(super) fn limit_writes(
        &mut self,
        is_background: bool,
        timeline: &mut Timeline,
        poll: impl FnOnce(&mut Workstation, &mut Timeline) -> bool,
    ) -> bool {
        let count_before = timeline.actions().len();
        let is_active = poll(self, timeline);
        let writes = &mut self.line_writes;
        let count = if is_background { &mut writes.background } else { &mut writes.foreground };
        if timeline.actions().len() > count_before && timeline.is_session_long() {
            *count += 1;
        }
        let is_loop = *count > MAX_WRITES_IN_LONG_SESSION;

        let reason = match timeline.take_blocked_write() {
            Some(BlockedWrite::AwaitsExtension) => {
                self.needs_extension = true;
                return is_active;
            }
            Some(BlockedWrite::RunEnded) => {
                if !std::mem::replace(&mut self.line_writes.is_end_noted, true) {
                    self.note(ShellText::RunHasEnded.text(self.lang));
                }
                return is_active;
            }
            Some(BlockedWrite::SessionFull) => ShellText::SessionFull,
            Some(BlockedWrite::SessionLong) => ShellText::LoopStopped,
            None if is_loop => ShellText::LoopStopped,
            None => return is_active,
        };
        self.note(reason.text(self.lang));
        self.line_writes = LineWrites::default();
        if is_background {
            self.table.kill_background_jobs();
            self.network.drop_background_requests();
        } else {
            self.stop_command();
        }
        true
    }

    /// Whether the command line cannot finish its write, or its `sleep`, because the clock is at the run's end.
    pub(super) fn is_stuck_at_end(&self, end: SimTime) -> bool {
        let is_writing = |job: &Job| match &job.program {
            Program::Kubectl(process) => process.is_unfinished(),
            Program::Etcdctl(process) => process.is_awaiting_response(),
            Program::New | Program::Sleep(_) | Program::Watch(_) => false,
        };
        let mut foreground = self.jobs.values().filter(|job| !job.is_background);
        self.now >= end
            && match self.status {
                Status::Sleeping(_) => true,
                Status::Waiting(_) => {
                    foreground.any(is_writing) || self.network.has_foreground_request()
                }
                Status::Ready | Status::Reading | Status::Busy => false,
                Status::NeedsHost | Status::Exited(_) => false,
            }
    }
}

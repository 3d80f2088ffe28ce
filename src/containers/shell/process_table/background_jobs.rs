//! The processes that were started with `&`, and their descendants.

use super::{Body, ProcessTable};
use crate::host::{Pid, signals};

impl ProcessTable {
    /// Whether the process or one of its ancestors was started with `&`. Unlike [`Self::is_background`], this
    /// does not depend on what the process does about Ctrl-C.
    pub fn is_in_background_job(&self, pid: Pid) -> bool {
        self.process(pid).is_some_and(|process| process.is_in_background_job)
    }

    /// Whether any process of a background job is alive.
    pub fn has_background_jobs(&self) -> bool {
        self.live().any(|process| process.is_in_background_job)
    }

    /// Whether a foreground process of the session is blocked in the builtin `wait`.
    pub fn is_waiting_for_jobs(&self, session: Pid) -> bool {
        self.live().any(|process| {
            process.session == session
                && !process.is_in_background_job
                && matches!(&process.body, Body::Shell(shell) if shell.is_in_wait())
        })
    }

    /// The process that waits for the reply to a network request.
    pub fn requester(&self, id: u64) -> Option<Pid> {
        self.live().find(|process| process.request == Some(id)).map(|process| process.pid)
    }

    /// Kills the background jobs of all sessions.
    pub fn kill_background_jobs(&mut self) {
        self.signal_all(|process| process.is_in_background_job, signals::KILL);
    }
}

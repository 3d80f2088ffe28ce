//! Lets the prompt's background jobs finish their writes before the run ends or the dashboard quits.

use crate::dashboard::app::App;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::page_model::Role;
use crate::kernel::Span;
use crate::prompt_shell::{Status, Workstation};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;

use super::KubectlPrompt;

impl KubectlPrompt {
    pub(super) fn has_background_write(&self) -> bool {
        self.shell.as_ref().is_some_and(Workstation::has_background_write)
    }

    /// Takes back a jump to the end of the run if it has skipped the turns of a job, because no command runs there.
    pub(super) fn postpone_jump_to_end(&mut self, ui: &mut UiState) {
        let (Some(shell), Some(session)) = (&mut self.shell, &mut ui.session) else { return };
        let has_jumped = self.position.is_some()
            && self.polled_at < session.now()
            && session.now() >= session.timeline().end();
        if has_jumped && shell.status() == Status::Ready && shell.has_background_write() {
            session.timeline_mut().seek(self.polled_at);
            shell.finish_background_writes();
            self.is_jump_postponed = true;
        }
    }

    /// Makes the postponed jump once the jobs have had their time. Returns whether it did.
    pub(super) fn resume_jump_to_end(&mut self, ui: &mut UiState) -> bool {
        let is_finishing =
            self.shell.as_ref().is_some_and(Workstation::is_finishing_background_writes);
        if is_finishing || !std::mem::take(&mut self.is_jump_postponed) {
            return false;
        }
        if !self.is_open
            && self.shell.as_ref().is_some_and(Workstation::has_background_wait_expired)
        {
            ui.notify(Role::Warning, KubectlPromptText::JobCutShort.text(ui.display.lang));
        }
        // Without a position, the jump is not postponed again for an endless job.
        (self.position, self.slept) = (None, Span::ZERO);
        ui.session.iter_mut().for_each(|session| session.go_to_end());
        true
    }
}

impl App {
    /// Whether a background job of the prompt may still write to the open scenario.
    pub fn has_background_write(&self) -> bool {
        self.ui.session.is_some() && self.kubectl.has_background_write()
    }

    /// Stops playback and the foreground command, and lets the next ticks run the clock for the background jobs.
    /// Returns false if nothing runs at the prompt.
    pub fn finish_background_writes(&mut self) -> bool {
        let shell = self.kubectl.shell.as_ref().filter(|shell| !shell.is_idle());
        let (Some(_), Some(session)) = (shell, &mut self.ui.session) else { return false };
        session.stop();
        self.kubectl.stop_command();
        self.kubectl.shell.iter_mut().for_each(Workstation::end_background_jobs);
        true
    }

    /// Whether the host must go on ticking and executing effects after [`Self::finish_background_writes`].
    pub fn is_finishing_background_writes(&self) -> bool {
        self.shell().is_some_and(Workstation::is_finishing_background_writes)
    }
}

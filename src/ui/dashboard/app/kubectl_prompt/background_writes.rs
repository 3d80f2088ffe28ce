//! Lets the prompt's background jobs finish their writes before the dashboard quits.

use crate::dashboard::app::App;
use crate::prompt_shell::Workstation;

use super::KubectlPrompt;

impl KubectlPrompt {
    pub(super) fn has_background_write(&self) -> bool {
        self.shell.as_ref().is_some_and(Workstation::has_background_write)
    }
}

#[doc(hidden)]
impl App {
    /// Whether a background job of the prompt may still write to the open scenario.
    pub fn has_background_write(&self) -> bool {
        self.ui.session.is_some() && self.kubectl.has_background_write()
    }

    /// Stops playback and the foreground command, and lets the next ticks run the clock for the background jobs.
    pub fn finish_background_writes(&mut self) {
        let shell = self.kubectl.shell.as_ref().filter(|shell| !shell.is_idle());
        let (Some(_), Some(session)) = (shell, &mut self.ui.session) else { return };
        session.stop();
        self.kubectl.stop_command();
        self.kubectl.shell.iter_mut().for_each(Workstation::finish_background_writes);
    }

    /// Whether the host must go on ticking and executing effects after [`Self::finish_background_writes`].
    pub fn is_finishing_background_writes(&self) -> bool {
        self.shell().is_some_and(Workstation::is_finishing_background_writes)
    }
}

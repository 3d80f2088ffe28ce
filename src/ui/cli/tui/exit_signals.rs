//! Handles termination signals, so that the terminal is restored before the dashboard exits.

#![cfg_attr(
    unix,
    expect(clippy::disallowed_methods, reason = "a stuck loop is ended from another thread")
)]

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

#[cfg(unix)]
use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGXFSZ};

/// Makes a write beyond the file size limit an error that can be cleaned up and reported; by
/// default the signal kills the process.
pub(crate) fn ignore_sigxfsz() {
    #[cfg(unix)]
    let _ = signal_hook::flag::register(SIGXFSZ, Arc::default());
}

/// The number of the received exit signal, or zero.
#[derive(Clone, Debug, Default)]
pub(crate) struct ExitSignal(Arc<AtomicUsize>);

impl ExitSignal {
    pub(crate) fn is_received(&self) -> bool {
        self.0.load(Ordering::SeqCst) != 0
    }
}

#[cfg(unix)]
impl ExitSignal {
    /// Catches SIGTERM, SIGINT, SIGQUIT and SIGHUP.
    pub(crate) fn catch() -> ExitSignal {
        let state = ExitSignal::default();
        for signal in [SIGTERM, SIGINT, SIGQUIT, SIGHUP] {
            let number = usize::try_from(signal).unwrap_or_default();
            // If registration fails, the default action still ends the program, without cleanup.
            let _ = signal_hook::flag::register_usize(signal, state.0.clone(), number);
        }
        let watched = state.clone();
        let _ = std::thread::Builder::new().spawn(move || watched.run_watchdog());
        state
    }

    /// Discards a SIGINT or SIGQUIT that was meant for the editor.
    pub(crate) fn clear_interrupt(&self) {
        if matches!(self.signal(), SIGINT | SIGQUIT) {
            self.0.store(0, Ordering::SeqCst);
        }
    }

    /// Re-raises the received signal so that the shell sees it. SIGTERM is treated as a normal quit instead.
    pub(crate) fn reraise(&self) {
        if self.is_received() && self.signal() != SIGTERM {
            let _ = signal_hook::low_level::emulate_default_handler(self.signal());
        }
    }

    fn signal(&self) -> i32 {
        i32::try_from(self.0.load(Ordering::SeqCst)).unwrap_or_default()
    }

    /// Terminates the process if the event loop does not exit in time. It may be in a long computation, or
    /// crossterm may be stuck reading a closed terminal.
    fn run_watchdog(&self) {
        const STEP: std::time::Duration = std::time::Duration::from_millis(500);
        const GRACE_STEPS: u32 = 4;
        let mut waited = 0;
        while waited <= GRACE_STEPS {
            std::thread::sleep(STEP);
            let for_editor = matches!(self.signal(), SIGINT | SIGQUIT)
                && !crate::cli::tui::terminal_setup::is_active();
            waited = if self.is_received() && !for_editor { waited + 1 } else { 0 };
        }
        // Lock stdout so that no frame is drawn after the terminal has been restored.
        let _stdout = std::io::stdout().lock();
        crate::cli::tui::terminal_setup::restore_terminal();
        let _ = signal_hook::low_level::emulate_default_handler(self.signal());
    }
}

#[cfg(not(unix))]
impl ExitSignal {
    /// Ignores SIGINT. The dashboard reads Ctrl-C as a key press, so the signal can only have been meant for
    /// the editor.
    pub(crate) fn catch() -> ExitSignal {
        let _ = signal_hook::flag::register(signal_hook::consts::SIGINT, Arc::default());
        ExitSignal::default()
    }

    /// Does nothing on this platform.
    pub(crate) fn clear_interrupt(&self) {}

    /// Does nothing on this platform.
    pub(crate) fn reraise(&self) {}
}

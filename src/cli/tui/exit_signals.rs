//! Signals that end the dashboard: the terminal is restored first.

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
pub(in crate::cli) fn survive_file_size_limit() {
    #[cfg(unix)]
    let _ = signal_hook::flag::register(SIGXFSZ, Arc::default());
}

/// The number of the signal that asks the dashboard to end; zero while there is none.
#[derive(Clone, Debug, Default)]
pub(in crate::cli) struct Ending(Arc<AtomicUsize>);

impl Ending {
    /// Whether a signal came.
    pub(in crate::cli) fn is_asked(&self) -> bool {
        self.0.load(Ordering::SeqCst) != 0
    }
}

#[cfg(unix)]
impl Ending {
    /// Catches SIGTERM, SIGINT, SIGQUIT and SIGHUP.
    pub(in crate::cli) fn catch() -> Ending {
        let ending = Ending::default();
        for signal in [SIGTERM, SIGINT, SIGQUIT, SIGHUP] {
            let number = usize::try_from(signal).unwrap_or_default();
            // Without the handler the default ends the program, only less tidily.
            let _ = signal_hook::flag::register_usize(signal, ending.0.clone(), number);
        }
        let watched = ending.clone();
        let _ = std::thread::Builder::new().spawn(move || watched.enforce());
        ending
    }

    /// Forgets a Ctrl-C or Ctrl-\ that was typed for the editor.
    pub(in crate::cli) fn forget_keyboard(&self) {
        if matches!(self.signal(), SIGINT | SIGQUIT) {
            self.0.store(0, Ordering::SeqCst);
        }
    }

    /// Ends the process by the signal that came, so that the shell sees it. SIGTERM is a request
    /// to quit, and the program ends as it does for the key.
    pub(in crate::cli) fn pass_on(&self) {
        if self.is_asked() && self.signal() != SIGTERM {
            let _ = signal_hook::low_level::emulate_default_handler(self.signal());
        }
    }

    fn signal(&self) -> i32 {
        i32::try_from(self.0.load(Ordering::SeqCst)).unwrap_or_default()
    }

    /// Ends the process when the loop does not: it may be in a long computation, and crossterm
    /// reads a terminal that has hung up for ever.
    fn enforce(&self) {
        const STEP: std::time::Duration = std::time::Duration::from_millis(500);
        const PATIENCE_STEPS: u32 = 4;
        let mut waited = 0;
        while waited <= PATIENCE_STEPS {
            std::thread::sleep(STEP);
            let for_editor = matches!(self.signal(), SIGINT | SIGQUIT)
                && !crate::cli::tui::terminal_setup::is_ours();
            waited = if self.is_asked() && !for_editor { waited + 1 } else { 0 };
        }
        // No frame may be drawn on the restored screen.
        let _stdout = std::io::stdout().lock();
        crate::cli::tui::terminal_setup::give_back();
        let _ = signal_hook::low_level::emulate_default_handler(self.signal());
    }
}

#[cfg(not(unix))]
impl Ending {
    /// There are no signals to catch.
    pub(in crate::cli) fn catch() -> Ending {
        Ending::default()
    }

    /// There is nothing to forget.
    pub(in crate::cli) fn forget_keyboard(&self) {}

    /// There is nothing to pass on.
    pub(in crate::cli) fn pass_on(&self) {}
}

//! The signals that shut a server down.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use signal_hook::consts::SIGINT;

use crate::cli::output::termination_signals::termination_signals;

/// Returns a flag that is set on a shutdown signal. A second Ctrl-C exits immediately.
pub(crate) fn catch_signals() -> Arc<AtomicBool> {
    let flag = Arc::new(AtomicBool::new(false));
    // If the handler cannot be registered, the signal still terminates the program.
    let _ = signal_hook::flag::register_conditional_shutdown(SIGINT, 130, flag.clone());
    for signal in termination_signals() {
        let _ = signal_hook::flag::register(signal, flag.clone());
    }
    flag
}

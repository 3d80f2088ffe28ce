//! The signals that shut a server down.

use std::io::IsTerminal as _;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use signal_hook::consts::{SIGINT, SIGTERM};

/// Returns a flag that is set on a shutdown signal. A second Ctrl-C exits immediately.
pub(crate) fn catch_signals() -> Arc<AtomicBool> {
    let flag = Arc::new(AtomicBool::new(false));
    // If the handler cannot be registered, the signal still terminates the program, but the session is not
    // saved.
    let _ = signal_hook::flag::register_conditional_shutdown(SIGINT, 130, flag.clone());
    let mut signals = vec![SIGINT, SIGTERM];
    // Closing the terminal saves the session. `nohup` still works, because it redirects both streams.
    if std::io::stdout().is_terminal() || std::io::stderr().is_terminal() {
        #[cfg(unix)]
        signals.push(signal_hook::consts::SIGHUP);
        #[cfg(windows)]
        signals.push(signal_hook::consts::SIGBREAK);
    }
    for signal in signals {
        let _ = signal_hook::flag::register(signal, flag.clone());
    }
    flag
}

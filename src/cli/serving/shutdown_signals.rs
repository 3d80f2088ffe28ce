//! The signals that shut a server down.

use std::io::IsTerminal as _;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use signal_hook::consts::{SIGINT, SIGTERM};

/// A flag that is set when the server shall end. A second Ctrl-C ends the program at once.
pub(in crate::cli) fn catch_signals() -> Arc<AtomicBool> {
    let flag = Arc::new(AtomicBool::new(false));
    // Without a handler the signal still ends the program, only without saving.
    let _ = signal_hook::flag::register_conditional_shutdown(SIGINT, 130, flag.clone());
    let mut signals = vec![SIGINT, SIGTERM];
    // Closing the window saves the session. `nohup` redirects both streams and stays in force.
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

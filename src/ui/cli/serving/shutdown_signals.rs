//! The signals that shut a server or a shell down.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

use signal_hook::consts::SIGINT;

use crate::cli::output::termination_signals::termination_signals;

/// Returns a flag that is set on a shutdown signal. A second Ctrl-C exits immediately.
pub(crate) fn catch_signals() -> Arc<AtomicBool> {
    let flag = Arc::new(AtomicBool::new(false));
    // Ignore a failure to register the handler, because the signal then still terminates the program.
    let _ = signal_hook::flag::register_conditional_shutdown(SIGINT, 130, flag.clone());
    set_on_signals(&flag);
    flag
}

/// Like [`catch_signals`], but a second Ctrl-C does not exit. A terminal in raw mode reads Ctrl-C
/// as a key, so SIGINT arrives only while an editor has the terminal.
pub(crate) fn catch_signals_around_editor() -> Arc<AtomicBool> {
    let flag = Arc::new(AtomicBool::new(false));
    set_on_signals(&flag);
    flag
}

fn set_on_signals(flag: &Arc<AtomicBool>) {
    for signal in termination_signals() {
        let _ = signal_hook::flag::register(signal, flag.clone());
    }
}

/// Returns a function that calls `read` and stops waiting once `shutdown` is set. `read` runs on a separate
/// thread, because a caught signal does not interrupt it. No input is read between calls, so an editor
/// receives all key presses.
pub(crate) fn interruptible_reader(
    read: fn() -> Option<String>,
    shutdown: &AtomicBool,
) -> impl FnMut() -> Option<String> {
    let ((request, requests), (reply, lines)) = (channel::<()>(), channel::<Option<String>>());
    let reader = std::thread::Builder::new().spawn(move || {
        for () in requests {
            let _ = reply.send(read());
        }
    });
    let has_thread = reader.is_ok();
    move || {
        if !has_thread {
            return read();
        }
        request.send(()).ok()?;
        loop {
            match lines.recv_timeout(Duration::from_millis(100)) {
                Ok(line) => return line,
                Err(RecvTimeoutError::Timeout) if !shutdown.load(Ordering::SeqCst) => {}
                Err(_) => return None,
            }
        }
    }
}

//! The termination signals that a command catches, so that it can finish writing its files before it exits.

use signal_hook::consts;

#[cfg(unix)]
pub(crate) fn termination_signals() -> Vec<i32> {
    let hangup = (!is_hangup_ignored()).then_some(consts::SIGHUP);
    [consts::SIGINT, consts::SIGTERM, consts::SIGQUIT].into_iter().chain(hangup).collect()
}

#[cfg(not(unix))]
pub(crate) fn termination_signals() -> Vec<i32> {
    vec![consts::SIGINT, consts::SIGTERM, consts::SIGBREAK]
}

/// Whether the process runs under `nohup`. Only Linux reports this directly. Elsewhere it is inferred from
/// redirected streams.
#[cfg(unix)]
fn is_hangup_ignored() -> bool {
    use std::io::IsTerminal as _;

    let status = crate::cli::read_text_file::read("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    match mask.and_then(|mask| u128::from_str_radix(mask.trim(), 16).ok()) {
        Some(mask) => mask & (1 << (consts::SIGHUP - 1)) != 0,
        None => !std::io::stdout().is_terminal() && !std::io::stderr().is_terminal(),
    }
}

//! The panic hook, which reports an internal error. During a seed sweep it also prints the command that
//! reproduces the error.

use std::sync::RwLock;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::runner::running_seed;
use crate::scenario::Overrides;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::sweep_panics::SweepPanicText;
use crate::ui_texts::{Key as _, Lang};

use super::exit_codes::CliExit;
use super::output::console;
use super::tui::terminal_setup;
use crate::cli::prepared_run::{format_command_line, rerun_command};

/// The input of the current sweep. It is global because the panic hook takes no user data.
static SWEEP: RwLock<Option<(Vec<String>, Overrides)>> = RwLock::new(None);
static SHRINKING: AtomicBool = AtomicBool::new(false);

/// Makes a panic in any thread exit with a request for a bug report, not just a backtrace.
///
/// `storm_hint` returns the command that reproduces the current storm, if one is running.
pub(super) fn install_hook(lang: Lang, storm_hint: fn(Lang) -> Option<String>) {
    let default_hook = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        // Leave the alternate screen first, so that the message stays visible.
        terminal_setup::restore_terminal();
        default_hook(info);
        let mut lines = vec![CliMessage::BugTitle.text(lang).to_owned()];
        lines.extend(reproduction_hint(lang));
        lines.extend(storm_hint(lang));
        lines.push(CliMessage::BugReport.fill(lang, &[("version", env!("CARGO_PKG_VERSION"))]));
        console::print_stderr(&lines.join("\n"));
        // Release builds do not unwind, which makes them smaller and faster to compile.
        std::process::exit(i32::from(CliExit::Bug.code()));
    }));
}

/// Records the input, so that a panic can print the command that reproduces it.
pub(super) fn set_sweep_input(names: &[String], overrides: &Overrides) {
    if let Ok(mut sweep) = SWEEP.write() {
        *sweep = Some((names.to_vec(), overrides.clone()));
    }
}

/// Records that failure minimization has started. Subsequent runs omit some steps, so `prova run` cannot
/// reproduce them.
pub(super) fn set_shrinking() {
    SHRINKING.store(true, Ordering::SeqCst);
}

/// Describes how to reproduce the panicking thread's run. Returns `None` outside a sweep.
fn reproduction_hint(lang: Lang) -> Option<String> {
    let sweep = SWEEP.try_read().ok()?;
    let (seed, (names, overrides)) = running_seed().zip(sweep.as_ref())?;
    let (key, command) = if SHRINKING.load(Ordering::SeqCst) {
        let options = format!("--seeds {seed} --shrink");
        (SweepPanicText::WhileShrinking, format_command_line("sweep", names, overrides, &options))
    } else {
        (SweepPanicText::InSeed, rerun_command(names, overrides, seed))
    };
    Some(key.fill(lang, &[("seed", seed.to_string()), ("command", command)]))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::scenario::load;
    use crate::scenario::source::InMemorySources;

    /// The hook exits the process, so `body` runs in a child: the test binary itself, with an extra filter
    /// that matches no test and marks it as the child.
    fn capture_child_stderr(test: &str, body: fn()) -> String {
        const CHILD: &str = "is-the-child-process";
        if std::env::args().any(|arg| arg == CHILD) {
            install_hook(Lang::En, |_| None);
            body();
        }
        let child = std::process::Command::new(std::env::current_exe().unwrap())
            .args([&format!("panic_hook::tests::{test}"), CHILD, "--exact", "--nocapture"])
            .output()
            .unwrap();
        let stderr = String::from_utf8_lossy(&child.stderr).into_owned();
        assert_eq!(child.status.code(), Some(5), "{stderr}");
        stderr
    }

    /// Sweeps the seeds 1 to 9; the callback, which runs in the seed's thread, panics at seed 7.
    fn sweep_with_a_panic() -> ! {
        let text = r#"(title: "t", until: "1s", cluster: (nodes: [(name: "n1")]))"#;
        let settings = vec!["pre-vote=false".to_owned()];
        let overrides = Overrides { settings, ..Overrides::default() };
        let sources = InMemorySources::new().with("my test.ron", text);
        let plan = load(&["my test.ron"], &overrides, &sources).value.unwrap();
        set_sweep_input(&["my test.ron".to_owned()], &overrides);
        let result =
            crate::runner::sweep(&Arc::new(plan), 1..=9, &[], &|sample| assert_ne!(sample.seed, 7));
        std::process::exit(i32::from(result.is_err()))
    }

    #[test]
    fn a_panic_in_a_sweep_names_its_seed_and_command() {
        let stderr = capture_child_stderr("a_panic_in_a_sweep_names_its_seed_and_command", || {
            sweep_with_a_panic();
        });
        let command = "prova run 'my test.ron' --seed 7 --set pre-vote=false"
            .replace('\'', if cfg!(windows) { "\"" } else { "'" });
        assert!(stderr.contains(&format!("with seed 7; to repeat it:\n  {command}\n")), "{stderr}");
    }

    #[test]
    fn a_panic_while_shrinking_is_repeated_by_shrinking() {
        let stderr =
            capture_child_stderr("a_panic_while_shrinking_is_repeated_by_shrinking", || {
                set_shrinking();
                sweep_with_a_panic();
            });
        let command = "prova sweep 'my test.ron' --seeds 7 --shrink --set pre-vote=false"
            .replace('\'', if cfg!(windows) { "\"" } else { "'" });
        assert!(stderr.contains(&format!("seed 7; to repeat it:\n  {command}\n")), "{stderr}");
    }
}

//! The panic hook: reports an internal error, and in a sweep the command that repeats it.

use std::sync::RwLock;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::lab::running_seed;
use crate::scenario::Overrides;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::Talk;
use crate::texts::sweep_panics::Panics;

use super::exit_codes::Exit;
use super::{output::console, tui::terminal_setup};
use crate::cli::prepared_run::{again, command_line};

/// The input of this process's sweep. It is global because the hook gets no argument of ours.
static SWEEP: RwLock<Option<(Vec<String>, Overrides)>> = RwLock::new(None);
static SHRINKING: AtomicBool = AtomicBool::new(false);

/// A broken invariant of ours, in whatever thread, ends the program with a request to report it,
/// not with a bare backtrace.
///
/// `storm_hint` returns the command that reproduces the current storm, if one is running.
pub(super) fn install_hook(lang: Lang, storm_hint: fn(Lang) -> Option<String>) {
    let before = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        // The words must be seen where the shell is, not on a screen that is about to vanish.
        terminal_setup::give_back();
        before(info);
        let mut lines = vec![Talk::BugTitle.text(lang).to_owned()];
        lines.extend(how_to_repeat(lang));
        lines.extend(storm_hint(lang));
        lines.push(Talk::BugReport.fill(lang, &[("version", env!("CARGO_PKG_VERSION"))]));
        console::whisper(&lines.join("\n"));
        // Nothing unwinds in a release build, so that its code is smaller and quicker to compile.
        std::process::exit(i32::from(Exit::Bug.code()));
    }));
}

/// From now on a panic in a seed is reported with a command that runs this input.
pub(super) fn sweep_begins(names: &[String], overrides: &Overrides) {
    if let Ok(mut sweep) = SWEEP.write() {
        *sweep = Some((names.to_vec(), overrides.clone()));
    }
}

/// All seeds have run. Any further one lacks some steps, so `prova run` would not repeat it.
pub(super) fn shrinking_begins() {
    SHRINKING.store(true, Ordering::SeqCst);
}

/// The seed of the panicking thread and its command; none outside a sweep.
fn how_to_repeat(lang: Lang) -> Option<String> {
    let sweep = SWEEP.try_read().ok()?;
    let (seed, (names, overrides)) = running_seed().zip(sweep.as_ref())?;
    let (key, command) = if SHRINKING.load(Ordering::SeqCst) {
        let options = format!("--seeds {seed} --shrink");
        (Panics::WhileShrinking, command_line("sweep", names, overrides, &options))
    } else {
        (Panics::InSeed, again(names, overrides, seed))
    };
    Some(key.fill(lang, &[("seed", seed.to_string()), ("command", command)]))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::scenario::load;
    use crate::scenario::source::Texts;

    /// The hook ends its process, so each test runs its `body` in a child process: the test program
    /// itself, with a filter that selects no further test and marks it as the child.
    fn stderr_of(test: &str, body: fn()) -> String {
        const CHILD: &str = "is-the-child-process";
        if std::env::args().any(|word| word == CHILD) {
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
        let sources = Texts::new().with("my test.ron", text);
        let plan = load(&["my test.ron"], &overrides, &sources).value.unwrap();
        sweep_begins(&["my test.ron".to_owned()], &overrides);
        let swept = crate::lab::sweep(&Arc::new(plan), 1..=9, &[], &|it| assert_ne!(it.seed, 7));
        std::process::exit(i32::from(swept.is_err()))
    }

    #[test]
    fn a_panic_in_a_sweep_names_its_seed_and_command() {
        let said = stderr_of("a_panic_in_a_sweep_names_its_seed_and_command", || {
            sweep_with_a_panic();
        });
        let command = "prova run 'my test.ron' --seed 7 --set pre-vote=false";
        assert!(said.contains(&format!("with seed 7; to repeat it:\n  {command}\n")), "{said}");
    }

    #[test]
    fn a_panic_while_shrinking_is_repeated_by_shrinking() {
        let said = stderr_of("a_panic_while_shrinking_is_repeated_by_shrinking", || {
            shrinking_begins();
            sweep_with_a_panic();
        });
        let command = "prova sweep 'my test.ron' --seeds 7 --shrink --set pre-vote=false";
        assert!(said.contains(&format!("seed 7; to repeat it:\n  {command}\n")), "{said}");
    }
}

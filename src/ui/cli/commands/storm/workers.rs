//! Runs the randomized tests of `prova storm` on several threads and shows a progress bar.

#![expect(clippy::disallowed_types, reason = "the threads share a queue of seeds, never a run")]

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::io::IsTerminal as _;
use std::ops::RangeInclusive;
use std::sync::{Mutex, PoisonError};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::storm::{self, Counterexample, Storm, StormSeedResult};
use crate::ui_texts::storm::StormText;
use crate::ui_texts::sweep_panics::SweepPanicText;
use crate::ui_texts::{Key as _, Lang};

use super::StormParameters;
use crate::cli::output::console::CliScreen;

/// The maximum number of threads per core. More would only use extra memory.
const MAX_THREADS_PER_CORE: usize = 4;

thread_local! {
    /// The seed that this thread is running or minimizing, and the command that reproduces it. Only the panic
    /// hook reads this value.
    static RUNNING: RefCell<Option<(u64, String)>> = const { RefCell::new(None) };
}

/// Describes how to reproduce the panicking thread's run. Returns `None` outside a storm.
pub(crate) fn reproduction_hint(lang: Lang) -> Option<String> {
    let (seed, command) = RUNNING.take()?;
    Some(SweepPanicText::InSeed.fill(lang, &[("seed", seed.to_string()), ("command", command)]))
}

fn with_current_seed<R>(seed: u64, command: String, work: impl FnOnce() -> R) -> R {
    RUNNING.set(Some((seed, command)));
    let result = work();
    RUNNING.set(None);
    result
}

/// The state that the worker threads share.
struct SeedQueue {
    seeds: RangeInclusive<u64>,
    results: BTreeMap<u64, StormSeedResult>,
    reached: BTreeSet<String>,
    is_stopped: bool,
}

/// Returns one result per seed, with `None` after the first violation.
///
/// Invariant: seeds are handed out in order, so every seed below a violation is run, for any number of
/// threads.
///
/// Errors: the thread pool could not be started.
pub(super) fn run_seeds(
    storm: &Storm,
    description: &StormParameters,
    (seeds, threads): (RangeInclusive<u64>, Option<u64>),
    screen: &CliScreen,
) -> Result<Vec<Option<StormSeedResult>>, String> {
    let bar = progress_bar(Some(seeds.end() - seeds.start() + 1), StormText::Progress, screen);
    let show =
        |reached: usize| bar.set_message(format!("{reached}/{}", storm.kind.situations.len()));
    show(0);
    let (results, reached) = (BTreeMap::new(), BTreeSet::new());
    let queue = Mutex::new(SeedQueue { seeds: seeds.clone(), results, reached, is_stopped: false });
    let lock = || queue.lock().unwrap_or_else(PoisonError::into_inner);
    let next = || Some(lock()).filter(|queue| !queue.is_stopped)?.seeds.next();
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = usize::try_from(threads.unwrap_or(0)).unwrap_or(usize::MAX);
    let pool =
        rayon::ThreadPoolBuilder::new().num_threads(threads.min(cores * MAX_THREADS_PER_CORE));
    pool.build().map_err(|error| error.to_string())?.broadcast(|_| {
        while let Some(seed) = next() {
            let result =
                with_current_seed(seed, description.command_line(seed, 1), || storm.run_seed(seed));
            let mut queue = lock();
            queue.is_stopped |= result.violation.is_some();
            queue.reached.extend(result.situations.iter().cloned());
            queue.results.insert(seed, result);
            show(queue.reached.len());
            bar.inc(1);
        }
    });
    bar.finish_and_clear();
    let mut results = std::mem::take(&mut lock().results);
    let first =
        results.iter().find(|(_, result)| result.violation.is_some()).map(|(seed, _)| *seed);
    let is_included = |seed: u64| first.is_none_or(|first| seed <= first);
    Ok(seeds.map(|seed| results.remove(&seed).filter(|_| is_included(seed))).collect())
}

pub(super) fn shrink_with_progress(
    storm: &Storm,
    (seed, command): (u64, &str),
    screen: &CliScreen,
) -> Option<Counterexample> {
    let bar = progress_bar(None, StormText::Shrinking, screen);
    let progress = |steps: usize| {
        bar.set_message(steps.to_string());
        bar.inc(1);
    };
    let example =
        with_current_seed(seed, command.to_owned(), || storm::shrink(storm, seed, &progress));
    bar.finish_and_clear();
    example
}

fn progress_bar(length: Option<u64>, template: StormText, screen: &CliScreen) -> ProgressBar {
    let is_shown =
        std::io::stderr().is_terminal() && !screen.options.quiet && !screen.options.plain;
    let target = if is_shown { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
    let bar = ProgressBar::with_draw_target(length, target);
    if let Ok(style) = ProgressStyle::with_template(template.text(screen.lang)) {
        bar.set_style(style);
    }
    bar
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reproduction_hint_includes_the_seed_and_is_cleared_after_the_run() {
        let hint = with_current_seed(7, "prova storm".to_owned(), || reproduction_hint(Lang::En));
        assert!(hint.is_some_and(|text| text.ends_with("seed 7; to repeat it:\n  prova storm")));
        with_current_seed(8, String::new(), || ());
        assert_eq!(reproduction_hint(Lang::En), None);
    }
}

//! Plays the seeds of a storm on several threads, with a progress bar.

#![expect(clippy::disallowed_types, reason = "the threads share a queue of seeds, never a run")]

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::io::IsTerminal as _;
use std::ops::RangeInclusive;
use std::sync::{Mutex, PoisonError};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::storm::{self, Counterexample, Played, Storm};
use crate::texts::storm::Storms;
use crate::texts::sweep_panics::Panics;
use crate::texts::{Key as _, Lang};

use super::Description;
use crate::cli::output::console::Screen;

/// More threads per core would only cost memory.
const PER_CORE_MAX: usize = 4;

thread_local! {
    /// The seed that this thread plays or shrinks, with its command. Only a panic reads it.
    static RUNNING: RefCell<Option<(u64, String)>> = const { RefCell::new(None) };
}

/// The seed of the panicking thread and its command; none outside a storm.
pub(in crate::cli) fn how_to_repeat(lang: Lang) -> Option<String> {
    let (seed, command) = RUNNING.take()?;
    Some(Panics::InSeed.fill(lang, &[("seed", seed.to_string()), ("command", command)]))
}

fn as_seed<R>(seed: u64, command: String, work: impl FnOnce() -> R) -> R {
    RUNNING.set(Some((seed, command)));
    let result = work();
    RUNNING.set(None);
    result
}

/// What the threads share.
struct Queue {
    seeds: RangeInclusive<u64>,
    results: BTreeMap<u64, Played>,
    reached: BTreeSet<String>,
    is_stopped: bool,
}

/// One result per seed, and none after the first violation.
///
/// Invariant: seeds are handed out in order, so all below a violation are played, whatever the threads.
///
/// Errors: why no thread could be started.
pub(super) fn play(
    storm: &Storm,
    description: &Description,
    (seeds, threads): (RangeInclusive<u64>, Option<u64>),
    screen: &Screen,
) -> Result<Vec<Option<Played>>, String> {
    let bar = bar(Some(seeds.end() - seeds.start() + 1), Storms::Progress, screen);
    let show =
        |reached: usize| bar.set_message(format!("{reached}/{}", storm.kind.situations.len()));
    show(0);
    let (results, reached) = (BTreeMap::new(), BTreeSet::new());
    let queue = Mutex::new(Queue { seeds: seeds.clone(), results, reached, is_stopped: false });
    let lock = || queue.lock().unwrap_or_else(PoisonError::into_inner);
    let next = || Some(lock()).filter(|queue| !queue.is_stopped)?.seeds.next();
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = usize::try_from(threads.unwrap_or(0)).unwrap_or(usize::MAX);
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads.min(cores * PER_CORE_MAX));
    pool.build().map_err(|why| why.to_string())?.broadcast(|_| {
        while let Some(seed) = next() {
            let played = as_seed(seed, description.command(seed, 1), || storm.play(seed));
            let mut queue = lock();
            queue.is_stopped |= played.violation.is_some();
            queue.reached.extend(played.situations.iter().cloned());
            queue.results.insert(seed, played);
            show(queue.reached.len());
            bar.inc(1);
        }
    });
    bar.finish_and_clear();
    let mut results = std::mem::take(&mut lock().results);
    let first = results.iter().find(|(_, own)| own.violation.is_some()).map(|(seed, _)| *seed);
    let counts = |seed: u64| first.is_none_or(|first| seed <= first);
    Ok(seeds.map(|seed| results.remove(&seed).filter(|_| counts(seed))).collect())
}

pub(super) fn shrink(
    storm: &Storm,
    (seed, command): (u64, &str),
    screen: &Screen,
) -> Option<Counterexample> {
    let bar = bar(None, Storms::Shrinking, screen);
    let progress = |steps: usize| {
        bar.set_message(steps.to_string());
        bar.inc(1);
    };
    let example = as_seed(seed, command.to_owned(), || storm::shrink(storm, seed, &progress));
    bar.finish_and_clear();
    example
}

fn bar(length: Option<u64>, template: Storms, screen: &Screen) -> ProgressBar {
    let is_shown = std::io::stderr().is_terminal() && !screen.look.quiet && !screen.look.plain;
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
    fn a_thread_knows_its_seed_only_while_it_plays() {
        let inside = as_seed(7, "prova storm".to_owned(), || how_to_repeat(Lang::En));
        assert!(inside.is_some_and(|text| text.ends_with("seed 7; to repeat it:\n  prova storm")));
        as_seed(8, String::new(), || ());
        assert_eq!(how_to_repeat(Lang::En), None);
    }
}

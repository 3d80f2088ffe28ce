//! A parallel map over all cores, where threads are available.
//!
//! A browser has none: without the feature `threads` one follows the other. The results are the
//! same either way, in the order of what was given.

use std::cell::Cell;

thread_local! {
    /// Only read to report a panic: no run depends on it.
    static SEED: Cell<Option<u64>> = const { Cell::new(None) };
}

/// The seed of a sweep that this thread is running, for a panic hook: a release build does not
/// unwind, so no caller could add the seed afterwards.
#[doc(hidden)]
#[must_use]
pub fn running_seed() -> Option<u64> {
    SEED.get()
}

/// Like [`each`] for seeds; meanwhile [`running_seed`] tells which one a thread has.
pub(super) fn each_seed<R: Send>(seeds: Vec<u64>, work: impl Fn(u64) -> R + Send + Sync) -> Vec<R> {
    each(seeds, |seed| {
        let outer = SEED.replace(Some(seed));
        let result = work(seed);
        SEED.set(outer);
        result
    })
}

/// Does `work` to each and gives the results in the same order.
#[cfg(feature = "threads")]
pub fn each<T: Send, R: Send>(all: Vec<T>, work: impl Fn(T) -> R + Send + Sync) -> Vec<R> {
    use rayon::prelude::*;
    all.into_par_iter().map(work).collect()
}

/// Does `work` to each and gives the results in the same order.
#[cfg(not(feature = "threads"))]
pub fn each<T: Send, R: Send>(all: Vec<T>, work: impl Fn(T) -> R + Send + Sync) -> Vec<R> {
    all.into_iter().map(work).collect()
}

/// Frees something large, on another core where there are threads: the world of 5,000 nodes takes
/// longer than ten frames.
pub(super) fn let_go(large: impl Send + 'static) {
    #[cfg(feature = "threads")]
    rayon::spawn(move || drop(large));
    #[cfg(not(feature = "threads"))]
    drop(large);
}

/// How many are worked on at once.
pub(super) fn at_once() -> usize {
    #[cfg(feature = "threads")]
    let threads = rayon::current_num_threads();
    #[cfg(not(feature = "threads"))]
    let threads = 1;
    threads.max(1)
}

//! A parallel map over all cores, where threads are available.
//!
//! Without the `threads` feature, as in a browser, the map is sequential. Results are in input order either
//! way.

use std::cell::Cell;

thread_local! {
    /// Used only in panic reports; it never affects a run.
    static SEED: Cell<Option<u64>> = const { Cell::new(None) };
    /// Lets tests measure work without a clock; it never affects a run.
    static STEPS: Cell<u64> = const { Cell::new(0) };
}

pub(super) fn count_step() {
    STEPS.set(STEPS.get() + 1);
}

impl crate::Run {
    /// The steps that all runs have executed on this thread, including replays.
    #[doc(hidden)]
    pub fn steps_on_this_thread() -> u64 {
        STEPS.get()
    }
}

/// The seed that this thread is running, for the panic hook. Release builds do not unwind, so callers cannot
/// add it afterwards.
pub fn running_seed() -> Option<u64> {
    SEED.get()
}

/// Like [`each`] for seeds, and sets [`running_seed`] during each call.
pub(super) fn map_seeds<R: Send>(seeds: Vec<u64>, work: impl Fn(u64) -> R + Send + Sync) -> Vec<R> {
    each(seeds, |seed| {
        let outer = SEED.replace(Some(seed));
        let result = work(seed);
        SEED.set(outer);
        result
    })
}

/// Applies `work` to every input in parallel, preserving order.
#[cfg(feature = "threads")]
pub fn each<T: Send, R: Send>(inputs: Vec<T>, work: impl Fn(T) -> R + Send + Sync) -> Vec<R> {
    use rayon::prelude::*;
    inputs.into_par_iter().map(work).collect()
}

/// Applies `work` to every input sequentially.
#[cfg(not(feature = "threads"))]
pub fn each<T: Send, R: Send>(all: Vec<T>, work: impl Fn(T) -> R + Send + Sync) -> Vec<R> {
    all.into_iter().map(work).collect()
}

/// Drops a large value on another thread if possible: freeing a 5,000-node cluster takes over ten frames.
pub(super) fn drop_in_background(large: impl Send + 'static) {
    #[cfg(feature = "threads")]
    rayon::spawn(move || drop(large));
    #[cfg(not(feature = "threads"))]
    drop(large);
}

pub(super) fn thread_count() -> usize {
    #[cfg(feature = "threads")]
    let threads = rayon::current_num_threads();
    #[cfg(not(feature = "threads"))]
    let threads = 1;
    threads.max(1)
}

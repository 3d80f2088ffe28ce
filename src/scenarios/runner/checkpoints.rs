//! Stores the checkpoints of a run, keeping them further apart as the run gets longer.

use std::sync::Arc;

use super::parallel_map::drop_in_background;
use super::run::Run;

/// The initial number of steps between checkpoints, which takes a few milliseconds to replay.
const SPACING: u64 = 10_000;

/// Above this count, every second checkpoint is dropped and the spacing doubles.
const MAX_CHECKPOINTS: usize = 48;

/// A checkpoint of thousands of nodes takes hundreds of megabytes, so large clusters keep only a few, and
/// rewinding takes seconds.
const SPACING_LARGE: u64 = 2_000_000;
const MAX_CHECKPOINTS_LARGE: usize = 4;

/// Checkpoints in step order, shared between clones.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    spacing: u64,
    max_count: usize,
    first: Arc<Run>,
    later: Vec<Arc<Run>>,
}

impl Checkpoints {
    pub(super) fn new(initial: Run) -> Self {
        let large = initial.is_large();
        let (spacing, max_count) =
            if large { (SPACING_LARGE, MAX_CHECKPOINTS_LARGE) } else { (SPACING, MAX_CHECKPOINTS) };
        Checkpoints { spacing, max_count, first: Arc::new(initial), later: Vec::new() }
    }

    /// The initial checkpoint.
    pub(super) fn first(&self) -> &Run {
        &self.first
    }

    pub(super) fn len(&self) -> usize {
        self.later.len() + 1
    }

    /// Takes a checkpoint if enough steps have passed since the last one.
    pub(super) fn capture_if_due(&mut self, run: &Run) {
        let last = self.later.last().unwrap_or(&self.first).steps();
        if run.steps() < last + self.spacing {
            return;
        }
        self.later.push(Arc::new(run.clone()));
        if self.later.len() > self.max_count {
            self.spacing *= 2;
            let all = std::mem::take(&mut self.later);
            let mut dropped = Vec::new();
            for (number, checkpoint) in all.into_iter().enumerate() {
                let to = if number % 2 == 1 { &mut self.later } else { &mut dropped };
                to.push(checkpoint);
            }
            if run.is_large() {
                drop_in_background(dropped);
            }
        }
    }

    /// Returns the last checkpoint that satisfies `predicate`, or the initial checkpoint if none does.
    pub(super) fn last_matching(&self, predicate: impl Fn(&Run) -> bool) -> &Run {
        let index = self.later.partition_point(|run| predicate(run));
        index.checked_sub(1).map_or(&self.first, |index| &self.later[index])
    }

    /// Drops the checkpoints after `step`, except the initial one.
    pub(super) fn truncate_after(&mut self, step: u64) {
        let keep = self.later.partition_point(|run| run.steps() <= step);
        let dropped = self.later.split_off(keep);
        if self.first.is_large() {
            drop_in_background(dropped);
        }
    }
}

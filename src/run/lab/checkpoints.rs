//! Checkpoints of a run, thinned out as it grows.

use std::sync::Arc;

use super::parallel_map::let_go;
use super::run::Run;

/// Steps between two checkpoints at first: what is played again in a few milliseconds.
const SPACING: u64 = 10_000;

/// Most checkpoints; beyond, every second one goes and the spacing doubles.
const CHECKPOINTS_MAX: usize = 48;

/// A checkpoint of thousands of nodes takes hundreds of megabytes: there, few of them stand far
/// apart, and going back takes seconds.
const SPACING_LARGE: u64 = 2_000_000;
/// Most checkpoints of a large cluster.
const CHECKPOINTS_MAX_LARGE: usize = 4;

/// Checkpoints in the order of steps; a clone shares them.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    spacing: u64,
    most: usize,
    first: Arc<Run>,
    later: Vec<Arc<Run>>,
}

impl Checkpoints {
    /// The first one is the beginning of the run.
    pub(super) fn new(begun: Run) -> Self {
        let large = begun.is_large();
        let (spacing, most) =
            if large { (SPACING_LARGE, CHECKPOINTS_MAX_LARGE) } else { (SPACING, CHECKPOINTS_MAX) };
        Checkpoints { spacing, most, first: Arc::new(begun), later: Vec::new() }
    }

    /// The beginning of the run.
    pub(super) fn first(&self) -> &Run {
        &self.first
    }

    /// How many checkpoints there are.
    pub(super) fn len(&self) -> usize {
        self.later.len() + 1
    }

    /// Takes a checkpoint when the last one is far enough behind.
    pub(super) fn offer(&mut self, run: &Run) {
        let last = self.later.last().unwrap_or(&self.first).steps();
        if run.steps() < last + self.spacing {
            return;
        }
        self.later.push(Arc::new(run.clone()));
        if self.later.len() > self.most {
            self.spacing *= 2;
            let all = std::mem::take(&mut self.later);
            let mut gone = Vec::new();
            for (number, checkpoint) in all.into_iter().enumerate() {
                let to = if number % 2 == 1 { &mut self.later } else { &mut gone };
                to.push(checkpoint);
            }
            if run.is_large() {
                let_go(gone);
            }
        }
    }

    /// The last checkpoint for which `fits` is true; the first when there is none.
    pub(super) fn last(&self, fits: impl Fn(&Run) -> bool) -> &Run {
        let place = self.later.partition_point(|run| fits(run));
        place.checked_sub(1).map_or(&self.first, |place| &self.later[place])
    }

    /// Forgets what lies beyond so many steps; the first stays.
    pub(super) fn forget_after(&mut self, step: u64) {
        let keep = self.later.partition_point(|run| run.steps() <= step);
        let gone = self.later.split_off(keep);
        if self.first.is_large() {
            let_go(gone);
        }
    }
}

//! Advances a run from checkpoint to checkpoint and passes every new fact to its readers.

use crate::kernel::SimTime;
use crate::observe::{FactId, Observation};
use crate::runner::{CHECKPOINT_EVERY, Checkpoint, Run, checkpoint};

use super::output::progress::ProgressIndicator;

/// Receives the facts and checkpoints of a run as it advances.
pub(super) trait RunReader {
    /// Called for each new fact.
    fn on_fact(&mut self, id: FactId, observation: &Observation);

    /// Called at each checkpoint, after all earlier facts were delivered.
    fn on_checkpoint(&mut self, run: &Run, checkpoint: &Checkpoint);

    /// Called after all readers have handled a checkpoint.
    fn after_checkpoint(&mut self, _run: &mut Run) {}

    /// Whether this reader needs no more input.
    fn is_done(&self) -> bool {
        false
    }
}

/// Runs to the end of the plan, or to `until` if that is earlier.
pub(super) fn advance_run(
    run: &mut Run,
    until: Option<SimTime>,
    readers: &mut [&mut dyn RunReader],
    progress: &ProgressIndicator,
) {
    let end = until.unwrap_or(run.plan().until).min(run.plan().until);
    let mut delivered = 0;
    let mut next = SimTime::ZERO + CHECKPOINT_EVERY;
    loop {
        let at = next.min(end);
        progress.show_time(run.now(), end);
        run.play_until(at);
        if let Some(observation) = run.seen() {
            delivered = deliver_facts(observation, delivered, readers);
        }
        let stamp = checkpoint(run);
        readers.iter_mut().for_each(|reader| reader.on_checkpoint(run, &stamp));
        readers.iter_mut().for_each(|reader| reader.after_checkpoint(run));
        let is_done = !readers.is_empty() && readers.iter().all(|reader| reader.is_done());
        if at == end || is_done {
            return;
        }
        next += CHECKPOINT_EVERY;
    }
}

fn deliver_facts(
    observation: &Observation,
    delivered: u32,
    readers: &mut [&mut dyn RunReader],
) -> u32 {
    let total = u32::try_from(observation.facts.len()).unwrap_or(u32::MAX);
    for id in (delivered..total).map(FactId) {
        readers.iter_mut().for_each(|reader| reader.on_fact(id, observation));
    }
    total
}

/// Discards facts after they are delivered, to save memory in long runs. Use this only if no reader needs to
/// look up the causes of a fact.
pub(super) struct DeliveredFactPruner;

impl RunReader for DeliveredFactPruner {
    fn on_fact(&mut self, _id: FactId, _observation: &Observation) {}

    fn on_checkpoint(&mut self, _run: &Run, _checkpoint: &Checkpoint) {}

    fn after_checkpoint(&mut self, run: &mut Run) {
        run.prune_facts();
    }
}

//! Keeps `eventually` from holding for a workload's old spec while a command that changes it is in flight.
//!
//! A step at 40 s reaches etcd some milliseconds later, so a window from 40 s still opens on the old template.

use crate::kernel::SimTime;
use crate::lab::predicate_evaluation::matching_objects;
use crate::observe::Observation;
use crate::scenario::expect::predicate::Predicate;

use super::cached_predicate::CachedPredicate;

/// The words of commands that can last long and change no workload's spec.
const WAITING_COMMANDS: [&str; 6] = ["delete", "drain", "etcdctl", "get", "status", "wait"];

/// The moment at which a predicate became true, and the generations of its workloads then.
#[derive(Clone, Debug)]
pub(super) struct ProvisionalResult {
    at: SimTime,
    generations: Vec<i64>,
}

fn generations(predicate: &CachedPredicate, observation: &Observation) -> Vec<i64> {
    let targets = predicate.leaves.iter().filter_map(|leaf| {
        if let Predicate::Ready(spec) | Predicate::Available(spec) = &*leaf.predicate {
            return Some(&spec.of.value);
        }
        let Predicate::RolledOut(spec) = &*leaf.predicate else { return None };
        Some(&spec.of.value)
    });
    let objects = targets.flat_map(|target| matching_objects(target, &observation.model));
    objects
        .filter(|object| object.template().is_some())
        .map(|object| object.meta().generation)
        .collect()
}

/// Whether a command that began by `at` may still change a workload.
fn has_pending_write(at: SimTime, observation: &Observation) -> bool {
    observation.pending_commands().iter().any(|(began, command)| {
        *began <= at && !command.split(' ').take(3).any(|word| WAITING_COMMANDS.contains(&word))
    })
}

impl ProvisionalResult {
    /// Returns `None` if the result is final.
    pub(super) fn new(
        at: SimTime,
        predicate: &CachedPredicate,
        observation: &Observation,
    ) -> Option<Self> {
        let generations =
            has_pending_write(at, observation).then(|| generations(predicate, observation))?;
        (!generations.is_empty()).then_some(ProvisionalResult { at, generations })
    }

    pub(super) fn is_final(&self, observation: &Observation) -> bool {
        !has_pending_write(self.at, observation)
    }

    pub(super) fn is_outdated(
        &self,
        predicate: &CachedPredicate,
        observation: &Observation,
    ) -> bool {
        generations(predicate, observation) != self.generations
    }
}

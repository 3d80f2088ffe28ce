//! Prevents `eventually` from passing on a workload's old spec while a command that changes the spec is in
//! flight.
//!
//! The write of a step at 40 s reaches etcd some milliseconds later, so a window that opens at 40 s still
//! sees the old pod template.

use crate::api::Str;
use crate::kernel::SimTime;
use crate::observe::Observation;
use crate::predicate_evaluation::matching_objects;
use crate::scenario::expect::predicate::Predicate;

use super::cached_predicate::CachedPredicate;

/// The words that identify commands that can run for a long time and do not change a workload's spec.
const WAITING_COMMANDS: [&str; 6] = ["delete", "drain", "etcdctl", "get", "status", "wait"];

/// The words that identify commands that are meant to change a spec.
const UPDATING_COMMANDS: [&str; 7] =
    ["apply", "patch", "replace", "restart", "scale", "set", "undo"];

/// The time at which a predicate became true, and the `metadata.generation` of its workloads at that time.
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
    /// Returns `None` if no pending command can change the result.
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

/// The commands that were updating a predicate's workloads when it became true.
#[derive(Clone, Debug, Default)]
pub(super) struct PendingUpdates {
    commands: Vec<Str>,
    /// The number of commands that had finished when the predicate became true.
    answered: usize,
}

/// Whether a command line may update a workload whose rollout or readiness the leaf predicate tests.
fn may_update(command: &str, leaf: &Predicate, observation: &Observation) -> bool {
    let target = if let Predicate::RolledOut(spec) = leaf {
        &spec.of.value
    } else if let Predicate::Ready(spec) | Predicate::Available(spec) = leaf
        && spec.replicas.is_none()
    {
        &spec.of.value
    } else {
        return false;
    };
    let has_word = |word: &str| command.split([' ', '/', ',']).any(|other| other == word);
    // With these flags, a command can update objects whose names are not on the command line.
    let is_unnamed = ["-f", "-k", "-l", "--all"].into_iter().any(has_word);
    UPDATING_COMMANDS.into_iter().any(has_word)
        && matching_objects(target, &observation.model).any(|object| {
            object.template().is_some() && (is_unnamed || has_word(object.meta().name.as_str()))
        })
}

impl PendingUpdates {
    pub(super) fn new(predicate: &CachedPredicate, observation: &Observation) -> Self {
        let pending = observation.pending_commands().iter().map(|(_, command)| command);
        let updates = pending.filter(|command| {
            predicate
                .leaves
                .iter()
                .any(|leaf| may_update(command.as_str(), &leaf.predicate, observation))
        });
        PendingUpdates { commands: updates.cloned().collect(), answered: observation.answers.len() }
    }

    /// Returns the first of these commands that has failed or has not finished yet.
    pub(super) fn first_unconfirmed(&self, observation: &Observation) -> Option<&Str> {
        self.commands.iter().find(|command| {
            let mut answers = observation.answers.iter().skip(self.answered);
            answers.find(|(other, _)| other == *command).is_none_or(|(_, result)| result.is_err())
        })
    }
}

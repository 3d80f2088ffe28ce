//! Prevents `eventually` from passing on a workload's old spec while a command that changes the spec is in
//! flight.
//!
//! The write of a step at 40 s reaches etcd some milliseconds later, so a window that opens at 40 s still
//! sees the old pod template.

use std::sync::Arc;

use crate::api::Str;
use crate::kernel::SimTime;
use crate::observe::Observation;
use crate::predicate_evaluation::matching_objects;
use crate::scenario::expect::predicate::Predicate;
use crate::wire::recorded_command::{CommandVerb, RecordedCommand};

use super::cached_predicate::CachedPredicate;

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
        // These can run for a long time, and do not change a workload's spec.
        let only_waits = matches!(
            command.verb,
            CommandVerb::Delete { .. }
                | CommandVerb::Drain
                | CommandVerb::Evict
                | CommandVerb::Etcd(_)
                | CommandVerb::Read { .. }
                | CommandVerb::RolloutStatus
                | CommandVerb::Wait { .. }
        );
        *began <= at && !only_waits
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
    commands: Vec<Arc<RecordedCommand>>,
    /// The number of commands that had finished when the predicate became true.
    answered: usize,
}

/// Whether a command may update a workload whose rollout or readiness the leaf predicate tests.
fn may_update(command: &RecordedCommand, leaf: &Predicate, observation: &Observation) -> bool {
    let target = if let Predicate::RolledOut(spec) = leaf {
        &spec.of.value
    } else if let Predicate::Ready(spec) | Predicate::Available(spec) = leaf
        && spec.replicas.is_none()
    {
        &spec.of.value
    } else {
        return false;
    };
    let is_update = matches!(
        command.verb,
        CommandVerb::Apply
            | CommandVerb::RolloutRestart
            | CommandVerb::RolloutUndo { .. }
            | CommandVerb::Scale
            | CommandVerb::Update
    );
    is_update
        && matching_objects(target, &observation.model).any(|object| {
            let is_selected = command.targets.iter().any(|target| target.selects(object));
            object.template().is_some() && (command.has_manifests || is_selected)
        })
}

impl PendingUpdates {
    pub(super) fn new(predicate: &CachedPredicate, observation: &Observation) -> Self {
        let pending = observation.pending_commands().iter().map(|(_, command)| command);
        let updates = pending.filter(|command| {
            predicate.leaves.iter().any(|leaf| may_update(command, &leaf.predicate, observation))
        });
        PendingUpdates { commands: updates.cloned().collect(), answered: observation.answers.len() }
    }

    /// Returns the first of these commands that has failed or has not finished yet.
    pub(super) fn first_unconfirmed(&self, observation: &Observation) -> Option<&Str> {
        let command = self.commands.iter().find(|command| {
            let mut answers = observation.answers.iter().skip(self.answered);
            answers.find(|(other, _)| other == *command).is_none_or(|(_, result)| result.is_err())
        })?;
        Some(command.shown())
    }
}

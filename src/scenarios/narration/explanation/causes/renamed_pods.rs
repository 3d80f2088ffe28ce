//! Avoids reporting a step as a cause when omitting it only changes the name of a pod that a later step targets.
//!
//! A generated name depends on the objects that were created before it. If a replay omits one of those, a step such as
//! `kubectl delete pod web-7df857d5ff-4h2sb` finds no pod, and the problem that it caused disappears.

use crate::api::{Kind, ObjectKey, ObjectMeta};
use crate::kernel::OrderedMap;
use crate::observe::FactKind;
use crate::runner::{Interruption, Run};
use crate::wire::Note;

use super::CauseSearch;
use super::chance::NOISE_THRESHOLD;
use super::commands::Command;
use super::problem::has_existed;

/// The pods that steps refer to by a generated name, each with the number of its step.
#[derive(Clone, Debug)]
pub(super) struct NamedPods(Vec<(usize, ObjectKey)>);

/// The pods of a StatefulSet have a `generateName` too, but are named by their ordinals.
fn has_generated_name(pod: &ObjectMeta) -> bool {
    !pod.generate_name.is_empty()
        && pod.controller().is_none_or(|owner| owner.kind != Kind::StatefulSet)
}

impl NamedPods {
    pub(super) fn new(run: &Run, commands: &[Command]) -> NamedPods {
        let mut targets: Vec<(usize, String)> = Vec::new();
        for command in commands {
            targets.extend(
                command.steps.iter().map(|step| (command.number, step.action.target_text())),
            );
        }
        let mut generated: OrderedMap<&str, &ObjectKey> = OrderedMap::new();
        for (_, fact) in run.seen().into_iter().flat_map(|observation| observation.facts.iter()) {
            if let FactKind::Noted(Note::Fault { target, .. }) = &fact.what {
                // The action of a fault without a duration reports no target, so it is read from the fault's note.
                let faults = commands.iter().filter(|command| {
                    command.has_started(fact) && command.steps[0].action.target_text().is_empty()
                });
                targets.extend(faults.map(|step| (step.number, target.to_string())));
            } else if let FactKind::Changed(change) = &fact.what
                && change.kind == Kind::Pod
                && change.either().is_some_and(|pod| has_generated_name(pod.meta()))
            {
                generated.insert(change.key.name.as_str(), &change.key);
            }
        }
        let mut pods = Vec::new();
        for (step, target) in &targets {
            let named = target.split([' ', '/', '"']).filter_map(|word| generated.get(word));
            pods.extend(named.map(|key| (*step, ObjectKey::clone(key))));
        }
        NamedPods(pods)
    }

    /// The steps whose pod has not existed in this replay.
    pub(super) fn missed_steps(&self, replay: &Run) -> Vec<usize> {
        let missed =
            self.0.iter().filter(|(_, key)| !has_existed(replay, &(Kind::Pod, key.clone())));
        missed.map(|(step, _)| *step).collect()
    }
}

impl CauseSearch {
    /// Whether omitting `step` helps with the problem at `index` only because other steps then do not find their pods.
    /// This is the case if omitting just those other steps helps as much.
    pub(super) fn only_renames_pods(
        &mut self,
        index: usize,
        step: usize,
    ) -> Result<bool, Interruption> {
        let without_step = self.without(index, &[step])?;
        let at = self.problems[index].at;
        let earlier = self.steps.iter().filter(|other| other.at <= at && other.number != step);
        let mut missed: Vec<usize> = earlier.map(|other| other.number).collect();
        missed.retain(|other| without_step.missed_steps.contains(other));
        if missed.is_empty() {
            return Ok(false);
        }
        let without_missed = self.without(index, &missed)?;
        Ok(!without_missed.is_present
            || without_step.is_present && without_missed.lost < without_step.lost + NOISE_THRESHOLD)
    }
}

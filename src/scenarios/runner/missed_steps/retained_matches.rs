//! Keeps the facts which show that a step's target existed, when a long run prunes its history. Without them the step
//! would seem to have had no effect, and a passing run would be replayed with its whole history.

use crate::api::Kind;
use crate::kernel::OrderedMap;
use crate::kubectl_description::describe_kubectl;
use crate::observe::{Fact, FactId};
use crate::run::Run;
use crate::scenario::steps::Action;

use super::absent_targets::deletion_targets;
use super::unused_names::changed_object;

#[derive(Clone, Debug, Default)]
pub(crate) struct RetainedMatches {
    next_fact: u32,
    /// The key is the step's index, the index of one of its targets, and the matched object's kind. Only one fact is
    /// kept for each key, so that the map does not grow with the run's length.
    facts: OrderedMap<(usize, usize, Kind), Fact>,
}

impl RetainedMatches {
    pub(super) fn facts(&self) -> impl Iterator<Item = &Fact> {
        self.facts.values()
    }

    /// Reads the facts since the last call. Later steps count too, because a wait's target may be gone before the wait.
    pub(crate) fn read_facts(&mut self, run: &Run) {
        let Some(facts) = run.seen().map(|observation| &observation.facts) else { return };
        let end = u32::try_from(facts.len()).unwrap_or(u32::MAX);
        let start = std::mem::replace(&mut self.next_fact, end);
        for (index, step) in run.plan().steps.iter().enumerate() {
            let Action::Kubectl(kubectl) = &step.action.value else { continue };
            let command = describe_kubectl(kubectl, &[]);
            let targets = deletion_targets(&command);
            if targets.is_empty() {
                continue;
            }
            for fact in (start..end).filter_map(|id| facts.get(FactId(id))) {
                let Some(object) = changed_object(fact) else { continue };
                for (position, target) in targets.iter().enumerate() {
                    if target.matches_metadata(object) {
                        self.facts.insert((index, position, object.kind()), fact.clone());
                    }
                }
            }
        }
    }
}

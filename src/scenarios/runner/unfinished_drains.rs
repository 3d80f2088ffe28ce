//! Finds pending and failed drains.

use crate::api::{Kind, ObjectKey, Pod, PodDisruptionBudget, Resource as _, Str};
use crate::kernel::OrderedSet;
use crate::observe::{FactKind, Observation};
use crate::simulation_texts::verdict::VerdictText;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::Note;

const COMMAND_PREFIX: &str = "kubectl drain ";

/// A drain that is pending or has failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnfinishedDrain {
    /// The name of the drained node.
    pub node: Str,
    /// Why the drain has not completed.
    pub why: DrainStatus,
}

impl UnfinishedDrain {
    /// Describes the drain, for example `drain n1 has not ended: the budget web allows no disruption`.
    pub fn text(&self, lang: Lang) -> String {
        let node = ("node", self.node.as_str());
        match &self.why {
            DrainStatus::Held(budget) => {
                VerdictText::DrainHeld.fill(lang, &[node, ("budget", budget.as_str())])
            }
            DrainStatus::Waits => VerdictText::DrainWaits.fill(lang, &[node]),
            DrainStatus::Failed(error) => {
                VerdictText::DrainFailed.fill(lang, &[node, ("why", error.as_str())])
            }
        }
    }
}

/// The reason a drain has not completed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DrainStatus {
    /// This PodDisruptionBudget blocks evictions, and kubectl keeps retrying.
    Held(Str),
    /// The drain is still in progress.
    Waits,
    /// kubectl failed with this error.
    Failed(Str),
}

/// Returns the pending or failed drains, considering only the latest drain of each node.
pub fn unfinished_drains(observation: &Observation) -> Vec<UnfinishedDrain> {
    let mut drains: Vec<UnfinishedDrain> = Vec::new();
    let mut refused: OrderedSet<&ObjectKey> = OrderedSet::new();
    for (_, fact) in observation.facts.iter() {
        match &fact.what {
            FactKind::Noted(Note::EvictionRefused { pod, .. }) => {
                refused.insert(pod);
            }
            FactKind::Noted(Note::Kubectl { command, outcome }) => {
                let Some(rest) = command.strip_prefix(COMMAND_PREFIX) else { continue };
                let node = parse_node_name(rest, observation);
                let status = match outcome {
                    None => Some(DrainStatus::Waits),
                    Some(Ok(_)) => None,
                    Some(Err(error)) => Some(DrainStatus::Failed(error.clone())),
                };
                drains.retain(|drain| drain.node != node);
                drains.extend(status.map(|status| UnfinishedDrain { node, why: status }));
            }
            FactKind::Noted(_) | FactKind::Changed(_) => {}
        }
    }
    for drain in drains.iter_mut().filter(|drain| drain.why == DrainStatus::Waits) {
        if let Some(budget) = blocking_budget(&drain.node, &refused, observation) {
            drain.why = DrainStatus::Held(budget);
        }
    }
    drains
}

/// Finds the node name in a drain's arguments, skipping flags.
fn parse_node_name(arguments: &str, observation: &Observation) -> Str {
    let words = arguments.split(' ').filter(|word| !word.starts_with('-'));
    let mut names = words.map(|word| word.rsplit('/').next().unwrap_or(word));
    let is_node =
        |name: &&str| observation.model.get(Kind::Node, &ObjectKey::new("", *name)).is_some();
    names.clone().find(is_node).or_else(|| names.next()).unwrap_or_default().into()
}

/// The budget that currently blocks the eviction of a pod on `node`.
fn blocking_budget(
    node: &Str,
    refused: &OrderedSet<&ObjectKey>,
    observation: &Observation,
) -> Option<Str> {
    let is_blocked =
        |pod: &&Pod| !pod.metadata.is_terminating() && refused.contains(&pod.metadata.key());
    let budget = |pod: &Pod| {
        let all =
            observation.model.in_namespace(Kind::PodDisruptionBudget, &pod.metadata.namespace);
        let mut all = all.filter_map(PodDisruptionBudget::of);
        let pdb = all.find(|pdb| pdb.status.disruptions_allowed == 0 && pdb.selects(pod));
        pdb.map(|pdb| pdb.metadata.name.clone())
    };
    observation.model.pods_on(node).filter(is_blocked).find_map(budget)
}

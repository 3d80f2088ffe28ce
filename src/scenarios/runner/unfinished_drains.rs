//! Finds pending and failed drains.
//!
//! The commands of the prompt and of real clients are recorded only as API requests. For them, an
//! eviction that was refused while the pod's node was cordoned counts as an unfinished drain. As
//! with a `drain` step, uncordoning the node does not complete it.

use crate::api::{Kind, Node, ObjectKey, Pod, PodDisruptionBudget, Resource as _, Str};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::observe::{CommandRun, FactKind, Observation};
use crate::simulation_texts::verdict::VerdictText;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::Note;
use crate::wire::recorded_command::CommandVerb;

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
    let mut refused: OrderedSet<ObjectKey> = OrderedSet::new();
    let mut has_drain_command = false;
    for (_, fact) in observation.facts.iter() {
        let FactKind::Noted(note) = &fact.what else { continue };
        if let Note::EvictionRefused { pod, .. } = note {
            refused.insert(pod.clone());
        } else if let Note::Kubectl { command, .. } = note {
            has_drain_command |= matches!(command.verb, CommandVerb::Drain | CommandVerb::Evict);
        }
    }
    if !has_drain_command {
        return drains;
    }

    for run in observation.command_runs() {
        if run.command.verb == CommandVerb::Drain {
            drains.retain(|drain| !run.command.names(Kind::Node, &drain.node));
            drains.extend(unfinished_nodes(run, observation));
        }
    }
    for drain in drains.iter_mut().filter(|drain| drain.why == DrainStatus::Waits) {
        if let Some(budget) = blocking_budget(&drain.node, &refused, observation) {
            drain.why = DrainStatus::Held(budget);
        }
    }

    let refused_requests = refused_on_cordoned_nodes(observation);
    for node in observation.model.of::<Node>().map(|node| &node.metadata.name) {
        if drains.iter().all(|drain| drain.node != *node)
            && let Some(budget) = blocking_budget(node, &refused_requests, observation)
        {
            drains.push(UnfinishedDrain { node: node.clone(), why: DrainStatus::Held(budget) });
        }
    }
    drains
}

/// The pods whose eviction request was refused on a cordoned node, and that have not gone since.
fn refused_on_cordoned_nodes(observation: &Observation) -> OrderedSet<ObjectKey> {
    // A long run prunes old changes, so start from each node's current state. A recorded change
    // overrides it below.
    let mut is_cordoned: OrderedMap<&Str, bool> = OrderedMap::new();
    for node in observation.model.of::<Node>() {
        is_cordoned.insert(&node.metadata.name, node.spec.unschedulable);
    }

    let mut refused = OrderedSet::new();
    for (_, fact) in observation.facts.iter() {
        if let FactKind::Changed(change) = &fact.what {
            if let Some(node) = change.new.as_ref().and_then(Node::of) {
                is_cordoned.insert(&node.metadata.name, node.spec.unschedulable);
            } else if change.kind == Kind::Pod && change.new.is_none() {
                refused.remove(&change.key);
            }
        } else if let FactKind::Noted(Note::Kubectl { command, outcome: Some(Err(_)) }) = &fact.what
            && let Some(key) = command.evicted_pod()
            && let Some(pod) = observation.model.get(Kind::Pod, &key).and_then(Pod::of)
            && is_cordoned.get(&pod.spec.node_name) == Some(&true)
        {
            refused.insert(key);
        }
    }
    refused
}

/// The nodes that one `kubectl drain` has not finished with.
fn unfinished_nodes(run: CommandRun<'_>, observation: &Observation) -> Vec<UnfinishedDrain> {
    let why = match run.answer {
        None => DrainStatus::Waits,
        Some((_, Ok(_))) => return Vec::new(),
        Some((_, Err(error))) => DrainStatus::Failed(error.clone()),
    };
    let names = run.command.target_names();
    let nodes = names.filter(|node| !observation.steps.has_drained(run.start, node));
    nodes.map(|node| UnfinishedDrain { node: node.clone(), why: why.clone() }).collect()
}

/// The budget that currently blocks the eviction of a pod on `node`.
fn blocking_budget(
    node: &Str,
    refused: &OrderedSet<ObjectKey>,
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

//! Drains that have not finished: those that still wait, and those that failed.

use crate::api::{Kind, ObjectKey, Pod, PodDisruptionBudget, Resource as _, Str};
use crate::kernel::OrderedSet;
use crate::observe::{FactKind, Observation};
use crate::wire::Note;

/// How the command begins; the node follows.
const COMMAND: &str = "kubectl drain ";

/// A drain that has not ended well.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Drain {
    /// The node.
    pub node: Str,
    /// What keeps it.
    pub why: Why,
}

/// What keeps a drain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Why {
    /// This disruption budget lets no pod go; kubectl asks again and again.
    Held(Str),
    /// It is not over yet.
    Waits,
    /// kubectl gave up and said so.
    Failed(Str),
}

/// Drains that wait or have failed so far, one for each node: the last word counts.
#[must_use]
pub fn drains(seen: &Observation) -> Vec<Drain> {
    let mut drains: Vec<Drain> = Vec::new();
    let mut refused: OrderedSet<&ObjectKey> = OrderedSet::new();
    for (_, fact) in seen.facts.iter() {
        match &fact.what {
            FactKind::Noted(Note::EvictionRefused { pod, .. }) => {
                refused.insert(pod);
            }
            FactKind::Noted(Note::Kubectl { command, outcome }) => {
                let Some(rest) = command.strip_prefix(COMMAND) else { continue };
                let node = node_in(rest, seen);
                let why = match outcome {
                    None => Some(Why::Waits),
                    Some(Ok(_)) => None,
                    Some(Err(why)) => Some(Why::Failed(why.clone())),
                };
                drains.retain(|known| known.node != node);
                drains.extend(why.map(|why| Drain { node, why }));
            }
            FactKind::Noted(_) | FactKind::Changed(_) => {}
        }
    }
    for drain in drains.iter_mut().filter(|drain| drain.why == Why::Waits) {
        if let Some(budget) = holder(&drain.node, &refused, seen) {
            drain.why = Why::Held(budget);
        }
    }
    drains
}

/// The node among the arguments of a drain; flags may stand before it.
fn node_in(arguments: &str, seen: &Observation) -> Str {
    let words = arguments.split(' ').filter(|word| !word.starts_with('-'));
    let mut names = words.map(|word| word.rsplit('/').next().unwrap_or(word));
    let is_node = |name: &&str| seen.model.get(Kind::Node, &ObjectKey::new("", *name)).is_some();
    names.clone().find(is_node).or_else(|| names.next()).unwrap_or_default().into()
}

/// The budget that now holds a pod on `node` that was told to go.
fn holder(node: &Str, refused: &OrderedSet<&ObjectKey>, seen: &Observation) -> Option<Str> {
    let held = |pod: &&Pod| !pod.metadata.is_terminating() && refused.contains(&pod.metadata.key());
    let budget = |pod: &Pod| {
        let all = seen.model.in_namespace(Kind::PodDisruptionBudget, &pod.metadata.namespace);
        let mut all = all.filter_map(PodDisruptionBudget::of);
        let own = all.find(|own| own.status.disruptions_allowed == 0 && own.selects(pod));
        own.map(|own| own.metadata.name.clone())
    };
    seen.model.pods_on(node).filter(held).find_map(budget)
}

//! Filters nodes by required pod affinity and anti-affinity.

use crate::api::node_selector::checked_requirement;
use crate::api::pod_affinity::PodAffinityTerm;
use crate::api::{LabelRequirement, LabelSelector, Operator, Pod};
use crate::scheduler::affinity_index::Class;
use crate::scheduler::cluster_events::{ClusterEvent, labels_of};
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::fit_error::{Reason, Rejection};
use crate::scheduler::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::scheduler::node_info::{NodeInfo, PodInfo};
use crate::scheduler::topology_interning::{KeyId, ValueId};

use super::{InterPodAffinity, all_terms, means, terms};

/// Nobody whom the pod must be near to is there.
const NO_AFFINITY: &str = "node(s) didn't match pod affinity rules";
/// Somebody whom the pod must not be near to is there.
const ANTI_AFFINITY: &str = "node(s) didn't match pod anti-affinity rules";
/// Somebody who does not want the pod near is there.
const EXISTING_ANTI_AFFINITY: &str = "node(s) didn't satisfy existing pods anti-affinity rules";

/// Where pods are that matter to one pod: values of node labels.
#[derive(Clone, Debug, Default)]
pub struct Neighbours {
    /// The labels of the pod's affinity terms.
    near: Vec<KeyId>,
    /// Where pods are that all affinity terms mean.
    wanted: Places,
    /// Whether the pod may be the first of its kind.
    may_be_first: bool,
    /// Where pods are that the pod does not want near.
    unwanted: Places,
    /// Where pods are that do not want the pod near.
    unwilling: Places,
}

/// A set of topology domains: for each key that has any, whether each of its values is in the set.
#[derive(Clone, Debug, Default)]
struct Places(Vec<(KeyId, Vec<bool>)>);

impl Places {
    /// Adds the domains of `key` in which pods of a class are.
    fn add(&mut self, snapshot: &Snapshot, class: &Class, key: KeyId) {
        let known = self.0.iter().position(|(known, _)| *known == key);
        let mut marks = known.map(|place| self.0.swap_remove(place).1).unwrap_or_default();
        for (value, _) in snapshot.values_of(class, key) {
            if marks.len() <= value.index() {
                marks.resize(value.index() + 1, false);
            }
            marks[value.index()] = true;
        }
        self.0.extend((!marks.is_empty()).then_some((key, marks)));
    }

    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The keys by which `node` lies in one of the domains.
    fn keys_with(&self, node: &NodeInfo) -> impl Iterator<Item = KeyId> {
        let has = |(key, marks): &&(KeyId, Vec<bool>)| {
            marks.get(node.value(*key).index()).is_some_and(|is_in| *is_in)
        };
        self.0.iter().filter(has).map(|(key, _)| *key)
    }
}

impl InterPodAffinity {
    fn neighbours(pod: &Pod, snapshot: &mut Snapshot) -> Neighbours {
        let (near, away) = terms(pod);
        let mut found = Neighbours::default();
        let related = snapshot.related_by_affinity(pod);
        for class in &related {
            for term in terms(&class.pod).1 {
                if means(snapshot, term, &class.pod, pod) {
                    let key = snapshot.topology_key(&term.topology_key);
                    found.unwilling.add(snapshot, class, key);
                }
            }
        }
        if near.is_empty() && away.is_empty() {
            return found;
        }
        let mut keys = |terms: &[PodAffinityTerm]| -> Vec<KeyId> {
            terms.iter().map(|term| snapshot.topology_key(&term.topology_key)).collect()
        };
        let away_keys = keys(away);
        found.near = keys(near);
        let snapshot = &*snapshot;
        let is_meant = |term: &PodAffinityTerm, other: &Pod| means(snapshot, term, pod, other);
        found.may_be_first = near.iter().all(|term| is_meant(term, pod));
        for class in &related {
            if near.iter().all(|term| is_meant(term, &class.pod)) {
                found.near.iter().for_each(|key| found.wanted.add(snapshot, class, *key));
            }
            let refused = away.iter().zip(&away_keys);
            let refused = refused.filter(|(term, _)| is_meant(term, &class.pod));
            refused.for_each(|(_, key)| found.unwanted.add(snapshot, class, *key));
        }
        found
    }
}

/// What is wrong with a selector that could not be read; the API server lets none through.
fn unreadable(selector: &LabelSelector) -> Option<String> {
    let pairs = selector.match_labels.iter().map(|(key, value)| LabelRequirement {
        key: key.clone(),
        operator: Operator::In,
        values: vec![value.clone()],
    });
    let mut all = pairs.chain(selector.match_expressions.iter().cloned());
    let error = all.find_map(|wanted| checked_requirement(&wanted, "labelSelector").err())?;
    Some(format!("{}: {}", error.field, error.detail))
}

fn first_unreadable(pod: &Pod) -> Option<String> {
    let mut selectors =
        all_terms(pod).flat_map(|term| term.label_selector.iter().chain(&term.namespace_selector));
    selectors.find_map(unreadable)
}

impl FilterPlugin for InterPodAffinity {
    type State = Neighbours;

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Neighbours> {
        if let Some(why) = first_unreadable(&info.pod) {
            let reason = Reason::Text(format!("parsing pod: {why}").into());
            let plugin = PluginId::InterPodAffinity;
            return PreFiltered::Rejected(Rejection::unresolvable(plugin, reason));
        }
        let found = InterPodAffinity::neighbours(&info.pod, snapshot);
        let (near, away) = terms(&info.pod);
        if near.is_empty() && away.is_empty() && found.unwilling.is_empty() {
            return PreFiltered::Skip;
        }
        PreFiltered::Ready(found)
    }

    fn filter(&self, found: &Neighbours, _: &PodInfo, node: &NodeInfo) -> Result<(), Rejection> {
        let plugin = PluginId::InterPodAffinity;
        let there = |key: &KeyId| node.value(*key) != ValueId::MISSING;
        let wanted = |key: &KeyId| found.wanted.keys_with(node).any(|own| own == *key);
        let first = found.wanted.is_empty() && found.may_be_first;
        if !found.near.iter().all(|key| there(key) && (first || wanted(key))) {
            return Err(Rejection::unresolvable(plugin, Reason::Plain(NO_AFFINITY)));
        }
        let meets = |places: &Places| places.keys_with(node).next().is_some();
        if meets(&found.unwanted) {
            return Err(Rejection::unschedulable(plugin, Reason::Plain(ANTI_AFFINITY)));
        }
        if meets(&found.unwilling) {
            return Err(Rejection::unschedulable(plugin, Reason::Plain(EXISTING_ANTI_AFFINITY)));
        }
        Ok(())
    }

    /// Whether a pod came that this one needs near, or one went that kept it away.
    ///
    /// Simplified: every namespace is taken for one that a term's selector of namespaces means.
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/interpodaffinity/plugin.go
    /// `isSchedulableAfterPodChange` `isSchedulableAfterNodeChange`.
    fn hint(&self, info: &PodInfo, event: &ClusterEvent) -> bool {
        let pod = &*info.pod;
        let (near, away) = terms(pod);
        let is_meant =
            |term: &PodAffinityTerm, owner: &Pod, other: &Pod| term.matches(owner, other, |_| true);
        let is_wanted =
            |other: &Pod| !near.is_empty() && near.iter().all(|term| is_meant(term, pod, other));
        let is_in_the_way = |other: &Pod| {
            away.iter().any(|term| is_meant(term, pod, other))
                || terms(other).1.iter().any(|term| is_meant(term, other, pod))
        };
        match event {
            ClusterEvent::PodAdded(other) => is_wanted(other),
            ClusterEvent::PodChanged { old, new } => {
                !is_wanted(old) && is_wanted(new) || is_in_the_way(old) && !is_in_the_way(new)
            }
            ClusterEvent::PodDeleted(other) => is_in_the_way(&other.pod),
            ClusterEvent::Node { old, new } => {
                old.as_ref().is_none_or(|old| labels_of(old) != labels_of(new))
            }
            ClusterEvent::NodeDeleted(_)
            | ClusterEvent::Storage(_)
            | ClusterEvent::Devices
            | ClusterEvent::PodScaledDown => false,
        }
    }
}

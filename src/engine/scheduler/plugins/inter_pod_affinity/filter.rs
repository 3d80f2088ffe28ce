//! Filters nodes by required pod affinity and anti-affinity.

use crate::api::node_selector::checked_requirement;
use crate::api::pod_affinity::PodAffinityTerm;
use crate::api::{LabelSelector, Operator, Pod, Requirement};
use crate::kernel::OrderedSet;
use crate::scheduler::cluster_events::{ClusterEvent, labels_of};
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::fit_error::{Reason, Rejection};
use crate::scheduler::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::scheduler::node_info::{NodeInfo, PodInfo};
use crate::scheduler::topology_interning::{KeyId, ValueId};

use super::{InterPodAffinity, means, preferences, terms};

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
    wanted: OrderedSet<(KeyId, ValueId)>,
    /// Whether the pod may be the first of its kind.
    may_be_first: bool,
    /// Where pods are that the pod does not want near.
    unwanted: OrderedSet<(KeyId, ValueId)>,
    /// Where pods are that do not want the pod near.
    unwilling: OrderedSet<(KeyId, ValueId)>,
    /// The labels of the places in `unwanted` and `unwilling`.
    apart: OrderedSet<KeyId>,
}

impl InterPodAffinity {
    fn neighbours(pod: &Pod, snapshot: &mut Snapshot) -> Neighbours {
        let (near, away) = terms(pod);
        let mut found = Neighbours::default();
        for uid in snapshot.keeping_away() {
            let Some(other) = snapshot.pod(uid).cloned() else { continue };
            for term in terms(&other.pod).1 {
                if means(snapshot, term, &other.pod, pod) {
                    let key = snapshot.topology_key(&term.topology_key);
                    found.unwilling.extend(snapshot.value_of(uid, key).map(|value| (key, value)));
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
        for node in snapshot.present() {
            for other in node.pods.iter().filter_map(|uid| snapshot.pod(*uid)) {
                if !near.is_empty() && near.iter().all(|term| is_meant(term, &other.pod)) {
                    found.wanted.extend(found.near.iter().map(|key| (*key, node.value(*key))));
                }
                let refused = away.iter().zip(&away_keys);
                let refused = refused.filter(|(term, _)| is_meant(term, &other.pod));
                found.unwanted.extend(refused.map(|(_, key)| (*key, node.value(*key))));
            }
        }
        for places in [&mut found.wanted, &mut found.unwanted] {
            places.retain(|(_, value)| *value != ValueId::MISSING);
        }
        found
    }
}

/// What is wrong with a selector that could not be read; the API server lets none through.
fn unreadable(selector: &LabelSelector) -> Option<String> {
    let pairs = selector.match_labels.iter().map(|(key, value)| Requirement {
        key: key.clone(),
        operator: Operator::In,
        values: vec![value.clone()],
    });
    let mut all = pairs.chain(selector.match_expressions.iter().cloned());
    let error = all.find_map(|wanted| checked_requirement(&wanted, "labelSelector").err())?;
    Some(format!("{}: {}", error.field, error.detail))
}

fn first_unreadable(pod: &Pod) -> Option<String> {
    let ((near, away), (likes, dislikes)) = (terms(pod), preferences(pod));
    let preferred = likes.iter().chain(dislikes).map(|it| &it.pod_affinity_term);
    let mut selectors = near
        .iter()
        .chain(away)
        .chain(preferred)
        .flat_map(|term| term.label_selector.iter().chain(&term.namespace_selector));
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
        let mut found = InterPodAffinity::neighbours(&info.pod, snapshot);
        found.apart = found.unwanted.iter().chain(&found.unwilling).map(|(key, _)| *key).collect();
        let (near, away) = terms(&info.pod);
        if near.is_empty() && away.is_empty() && found.unwilling.is_empty() {
            return PreFiltered::Skip;
        }
        PreFiltered::Ready(found)
    }

    fn filter(&self, found: &Neighbours, _: &PodInfo, node: &NodeInfo) -> Result<(), Rejection> {
        let plugin = PluginId::InterPodAffinity;
        let there = |key: &KeyId| node.value(*key) != ValueId::MISSING;
        let wanted = |key: &KeyId| found.wanted.contains(&(*key, node.value(*key)));
        let first = found.wanted.is_empty() && found.may_be_first;
        if !found.near.iter().all(|key| there(key) && (first || wanted(key))) {
            return Err(Rejection::unresolvable(plugin, Reason::Plain(NO_AFFINITY)));
        }
        let meets = |places: &OrderedSet<(KeyId, ValueId)>| {
            found.apart.iter().any(|key| places.contains(&(*key, node.value(*key))))
        };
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

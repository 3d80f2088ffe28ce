//! Filters nodes by required pod affinity and anti-affinity.

use crate::api::node_selector::try_convert_requirement;
use crate::api::pod_affinity::PodAffinityTerm;
use crate::api::{LabelRequirement, LabelSelector, Operator, Pod};
use crate::cluster_events::{ClusterEvent, node_labels};
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::indexes::affinity_index::AffinityClass;
use crate::node_info::{NodeInfo, PodInfo};
use crate::topology_interning::{TopologyKeyId, TopologyValueId};
use crate::wire::decision_reasons::RejectionCause;

use super::{InterPodAffinity, all_terms, required_terms, term_matches};

const NO_AFFINITY: &str = "node(s) didn't match pod affinity rules";
const ANTI_AFFINITY: &str = "node(s) didn't match pod anti-affinity rules";
const EXISTING_ANTI_AFFINITY: &str = "node(s) didn't satisfy existing pods anti-affinity rules";

/// The topology domains that contain pods relevant to the incoming pod.
#[derive(Clone, Debug, Default)]
pub struct AffinityFilterState {
    /// The topology keys of the required affinity terms.
    affinity_keys: Vec<TopologyKeyId>,
    /// Domains with a pod that matches all affinity terms.
    affinity_domains: TopologyDomains,
    /// Whether the pod matches its own affinity terms. If so, it can be scheduled even when no other matching
    /// pod exists yet.
    may_be_first: bool,
    /// For each anti-affinity term, the domains with a pod that matches it.
    anti_domains: Vec<TopologyDomains>,
    /// Domains with a pod whose anti-affinity matches the incoming pod.
    existing_anti_domains: TopologyDomains,
}

/// A set of topology domains, stored as a flag per value for each key.
#[derive(Clone, Debug, Default)]
struct TopologyDomains(Vec<(TopologyKeyId, Vec<bool>)>);

impl TopologyDomains {
    /// Adds the domains of `key` that contain pods of `class`.
    fn add(&mut self, snapshot: &Snapshot, class: &AffinityClass, key: TopologyKeyId) {
        let existing = self.0.iter().position(|(existing, _)| *existing == key);
        let mut marks = existing.map(|index| self.0.swap_remove(index).1).unwrap_or_default();
        for (value, _) in snapshot.topology_counts(class, key) {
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

    /// Returns the topology keys for which `node` belongs to one of the domains in this set.
    fn matching_keys(&self, node: &NodeInfo) -> impl Iterator<Item = TopologyKeyId> {
        let contains_node = |(key, marks): &&(TopologyKeyId, Vec<bool>)| {
            marks.get(node.value(*key).index()).is_some_and(|is_in| *is_in)
        };
        self.0.iter().filter(contains_node).map(|(key, _)| *key)
    }
}

impl InterPodAffinity {
    fn build_filter_state(pod: &Pod, snapshot: &mut Snapshot) -> AffinityFilterState {
        let (affinity, anti) = required_terms(pod);
        let mut state = AffinityFilterState::default();
        let related = snapshot.find_related_affinity_classes(pod);
        for class in &related {
            for term in required_terms(&class.pod).1 {
                if term_matches(snapshot, term, &class.pod, pod) {
                    let key = snapshot.topology_key(&term.topology_key);
                    state.existing_anti_domains.add(snapshot, class, key);
                }
            }
        }
        if affinity.is_empty() && anti.is_empty() {
            return state;
        }
        let mut keys = |terms: &[PodAffinityTerm]| -> Vec<TopologyKeyId> {
            terms.iter().map(|term| snapshot.topology_key(&term.topology_key)).collect()
        };
        let anti_keys = keys(anti);
        state.affinity_keys = keys(affinity);
        state.anti_domains.resize_with(anti.len(), TopologyDomains::default);
        let snapshot = &*snapshot;
        let matches =
            |term: &PodAffinityTerm, other: &Pod| term_matches(snapshot, term, pod, other);
        state.may_be_first = affinity.iter().all(|term| matches(term, pod));
        for class in &related {
            if affinity.iter().all(|term| matches(term, &class.pod)) {
                state
                    .affinity_keys
                    .iter()
                    .for_each(|key| state.affinity_domains.add(snapshot, class, *key));
            }
            for ((term, key), domains) in anti.iter().zip(&anti_keys).zip(&mut state.anti_domains) {
                if matches(term, &class.pod) {
                    domains.add(snapshot, class, *key);
                }
            }
        }
        state
    }
}

/// The parse error of an invalid selector. The API server normally rejects these.
fn selector_error(selector: &LabelSelector) -> Option<String> {
    let pairs = selector.match_labels.iter().map(|(key, value)| LabelRequirement {
        key: key.clone(),
        operator: Operator::In,
        values: vec![value.clone()],
    });
    let mut all = pairs.chain(selector.match_expressions.iter().cloned());
    let error =
        all.find_map(|requirement| try_convert_requirement(&requirement, "labelSelector").err())?;
    Some(format!("{}: {}", error.field, error.detail))
}

fn first_selector_error(pod: &Pod) -> Option<String> {
    let mut selectors =
        all_terms(pod).flat_map(|term| term.label_selector.iter().chain(&term.namespace_selector));
    selectors.find_map(selector_error)
}

impl FilterPlugin for InterPodAffinity {
    type State = AffinityFilterState;

    fn pre_filter(
        &self,
        info: &PodInfo,
        snapshot: &mut Snapshot,
    ) -> PreFiltered<AffinityFilterState> {
        if let Some(error) = first_selector_error(&info.pod) {
            let reason = FilterReason::Text(format!("parsing pod: {error}").into());
            let plugin = PluginId::InterPodAffinity;
            return PreFiltered::Rejected(FilterRejection::unresolvable(plugin, reason));
        }
        let state = InterPodAffinity::build_filter_state(&info.pod, snapshot);
        let (affinity, anti) = required_terms(&info.pod);
        if affinity.is_empty() && anti.is_empty() && state.existing_anti_domains.is_empty() {
            return PreFiltered::Skip;
        }
        PreFiltered::Ready(state)
    }

    fn filter(
        &self,
        state: &AffinityFilterState,
        _: &PodInfo,
        node: &NodeInfo,
    ) -> Result<(), FilterRejection> {
        let plugin = PluginId::InterPodAffinity;
        let has_key = |key: &TopologyKeyId| node.value(*key) != TopologyValueId::MISSING;
        let in_domain = |key: &TopologyKeyId| {
            state.affinity_domains.matching_keys(node).any(|other| other == *key)
        };
        let first = state.affinity_domains.is_empty() && state.may_be_first;
        let is_met = |key: &TopologyKeyId| has_key(key) && (first || in_domain(key));
        if let Some(term) = state.affinity_keys.iter().position(|key| !is_met(key)) {
            let rejection = FilterRejection::unresolvable(plugin, FilterReason::Plain(NO_AFFINITY));
            return Err(rejection.by(RejectionCause::Affinity(term)));
        }
        let contains = |domains: &TopologyDomains| domains.matching_keys(node).next().is_some();
        if let Some(term) = state.anti_domains.iter().position(contains) {
            let rejection =
                FilterRejection::unschedulable(plugin, FilterReason::Plain(ANTI_AFFINITY));
            return Err(rejection.by(RejectionCause::AntiAffinity(term)));
        }
        if contains(&state.existing_anti_domains) {
            return Err(FilterRejection::unschedulable(
                plugin,
                FilterReason::Plain(EXISTING_ANTI_AFFINITY),
            ));
        }
        Ok(())
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(
            event,
            ClusterEvent::Node { .. }
                | ClusterEvent::NodeDeleted(_)
                | ClusterEvent::PodAdded(_)
                | ClusterEvent::PodChanged { .. }
                | ClusterEvent::PodDeleted(_)
        )
    }

    /// Whether a pod that satisfies the affinity appeared, or a conflicting pod was removed.
    ///
    /// Simplified: namespace selectors are assumed to match every namespace.
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/interpodaffinity/plugin.go
    /// `isSchedulableAfterPodChange` `isSchedulableAfterNodeChange`.
    fn hint(&self, info: &PodInfo, event: &ClusterEvent) -> bool {
        let pod = &*info.pod;
        let (affinity, anti) = required_terms(pod);
        let matches =
            |term: &PodAffinityTerm, owner: &Pod, other: &Pod| term.matches(owner, other, |_| true);
        let satisfies = |other: &Pod| {
            !affinity.is_empty() && affinity.iter().all(|term| matches(term, pod, other))
        };
        let conflicts = |other: &Pod| {
            anti.iter().any(|term| matches(term, pod, other))
                || required_terms(other).1.iter().any(|term| matches(term, other, pod))
        };
        match event {
            ClusterEvent::PodAdded(other) => satisfies(other),
            ClusterEvent::PodChanged { old, new } => {
                !satisfies(old) && satisfies(new) || conflicts(old) && !conflicts(new)
            }
            ClusterEvent::PodDeleted(other) => conflicts(&other.pod),
            ClusterEvent::Node { old, new } => {
                old.as_ref().is_none_or(|old| node_labels(old) != node_labels(new))
            }
            ClusterEvent::NodeDeleted(_)
            | ClusterEvent::Storage(_)
            | ClusterEvent::Devices
            | ClusterEvent::PodScaledDown => false,
        }
    }
}

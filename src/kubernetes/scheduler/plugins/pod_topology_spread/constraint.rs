//! A topology spread constraint, parsed once per pod, and the pod counts per topology domain.

use crate::api::node_selector::RequiredNodeAffinity;
use crate::api::pod::TopologySpreadConstraint;
use crate::api::toleration::find_untolerated_taint;
use crate::api::well_known_constants::LABEL_HOSTNAME;
use crate::api::{LabelRequirement, LabelSelector, Operator, Pod, Str};
use crate::cluster_snapshot::Snapshot;
use crate::node_info::{NodeInfo, PodInfo};
use crate::spread_count_index::SelectorGroupId;
use crate::topology_interning::{TopologyKeyId, TopologyValueId};

use super::PodTopologySpread;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WhenUnsatisfiable {
    DoNotSchedule,
    ScheduleAnyway,
}

impl WhenUnsatisfiable {
    const fn name(self) -> &'static str {
        match self {
            WhenUnsatisfiable::DoNotSchedule => "DoNotSchedule",
            WhenUnsatisfiable::ScheduleAnyway => "ScheduleAnyway",
        }
    }
}

/// A constraint with its topology key and selector resolved to IDs.
#[derive(Clone, Debug)]
pub(super) struct SpreadConstraint {
    pub(super) max_skew: i64,
    pub(super) key: TopologyKeyId,
    pub(super) is_hostname: bool,
    /// The pods to count. `None` if the selector is missing or empty, in which case no pods are counted.
    pub(super) group: Option<SelectorGroupId>,
    pub(super) matches_itself: bool,
    pub(super) min_domains: i64,
    honors_affinity: bool,
    honors_taints: bool,
}

/// Pod counts per topology domain.
#[derive(Clone, Debug)]
pub(super) struct DomainPodCounts {
    /// The number of matching pods for each topology value.
    pub(super) pods: Vec<u32>,
    /// For each topology value, whether any eligible node has that value.
    pub(super) present: Vec<bool>,
}

impl PodTopologySpread {
    /// The pod's constraints for `action`, or the defaults if it has none.
    pub(super) fn effective_constraints(
        &self,
        info: &PodInfo,
        action: WhenUnsatisfiable,
        snapshot: &mut Snapshot,
    ) -> Vec<SpreadConstraint> {
        let pod = &info.pod;
        let declared = &pod.spec.topology_spread_constraints;
        if declared.is_empty() {
            return self.default_constraints(pod, action, snapshot);
        }
        let matching = declared.iter().filter(|c| c.when_unsatisfiable == action.name());
        matching.map(|constraint| parse_constraint(constraint, pod, snapshot)).collect()
    }

    fn default_constraints(
        &self,
        pod: &Pod,
        action: WhenUnsatisfiable,
        snapshot: &mut Snapshot,
    ) -> Vec<SpreadConstraint> {
        if action == WhenUnsatisfiable::DoNotSchedule || self.default_constraints.is_empty() {
            return Vec::new();
        }
        let Some(selector) = snapshot.selectors.default_selector(pod) else { return Vec::new() };
        let group = snapshot.spread_group(&pod.metadata.namespace, &selector);
        let build = |(key, max_skew): &(Str, i32)| SpreadConstraint {
            max_skew: i64::from(*max_skew),
            key: snapshot.topology_key(key),
            is_hostname: *key == LABEL_HOSTNAME,
            group: Some(group),
            matches_itself: true,
            min_domains: 1,
            honors_affinity: true,
            honors_taints: false,
        };
        self.default_constraints.iter().map(build).collect()
    }
}

fn parse_constraint(
    constraint: &TopologySpreadConstraint,
    pod: &Pod,
    snapshot: &mut Snapshot,
) -> SpreadConstraint {
    let selector = merged_selector(constraint, pod);
    let labels = &pod.metadata.labels;
    let matches_itself = selector.as_ref().is_some_and(|selector| selector.matches(labels));
    let counting = selector.filter(|selector| !selector.is_empty());
    let policy_is = |policy: &Option<Str>, expected: &str, otherwise: bool| {
        policy.as_ref().map_or(otherwise, |policy| policy == expected)
    };
    SpreadConstraint {
        max_skew: i64::from(constraint.max_skew),
        key: snapshot.topology_key(&constraint.topology_key),
        is_hostname: constraint.topology_key == LABEL_HOSTNAME,
        group: counting.map(|matching| snapshot.spread_group(&pod.metadata.namespace, &matching)),
        matches_itself,
        min_domains: i64::from(constraint.min_domains.unwrap_or(1)),
        honors_affinity: policy_is(&constraint.node_affinity_policy, "Honor", true),
        honors_taints: policy_is(&constraint.node_taints_policy, "Honor", false),
    }
}

/// The selector with the pod's own values of `matchLabelKeys` added.
fn merged_selector(constraint: &TopologySpreadConstraint, pod: &Pod) -> Option<LabelSelector> {
    let mut selector = constraint.label_selector.clone()?;
    for key in &constraint.match_label_keys {
        let Some(value) = pod.metadata.labels.get(key) else { continue };
        match selector.match_labels.get(key) {
            None => selector.match_labels = selector.match_labels.with(key.clone(), value.clone()),
            Some(existing) if existing == value => {}
            Some(_) => {
                let (key, values) = (key.clone(), vec![value.clone()]);
                let requirement = LabelRequirement { key, operator: Operator::In, values };
                selector.match_expressions.push(requirement);
            }
        }
    }
    Some(selector)
}

impl SpreadConstraint {
    /// Whether the node passes the constraint's node inclusion policies.
    fn includes_node(&self, pod: &Pod, required: &RequiredNodeAffinity, node: &NodeInfo) -> bool {
        let Some(labels) = node.labels() else { return false };
        if self.honors_affinity && !required.matches(&node.name, labels) {
            return false;
        }
        let tolerations = &pod.spec.tolerations;
        let is_blocking = |t: &crate::api::Taint| t.effect.forbids_placing();
        !self.honors_taints
            || find_untolerated_taint(node.taints(), tolerations, false, is_blocking).is_none()
    }

    /// Counts the matching pods for each topology value. If `keys` is given, only nodes that have all of
    /// those topology keys are included.
    ///
    /// Usually all nodes are included and the index has the result. Only node inclusion policies require a
    /// scan.
    pub(super) fn count_pods_by_domain(
        &self,
        pod: &Pod,
        required: &RequiredNodeAffinity,
        keys: &[TopologyKeyId],
        snapshot: &mut Snapshot,
    ) -> DomainPodCounts {
        let everywhere =
            |key: &TopologyKeyId| *key == self.key || snapshot.topology().is_everywhere(*key);
        let all_count = (!self.honors_affinity || required.allows_all())
            && !self.honors_taints
            && keys.iter().all(everywhere);
        if all_count {
            return self.indexed_domains(snapshot);
        }
        let values = snapshot.topology().nodes_by_value(self.key).len();
        let mut domains = DomainPodCounts { pods: vec![0; values], present: vec![false; values] };
        for node in snapshot.present() {
            let complete = keys.iter().all(|key| node.value(*key) != TopologyValueId::MISSING);
            if complete && self.includes_node(pod, required, node) {
                let value = node.value(self.key).index();
                domains.present[value] = true;
                let pods = self.group.map_or(0, |group| snapshot.spread().on_node(group, node.id));
                domains.pods[value] += pods;
            }
        }
        domains.present[TopologyValueId::MISSING.index()] = false;
        domains
    }

    fn indexed_domains(&self, snapshot: &mut Snapshot) -> DomainPodCounts {
        let mut pods = match self.group {
            Some(group) => snapshot.spread_by_value(group, self.key).to_vec(),
            None => Vec::new(),
        };
        let nodes = snapshot.topology().nodes_by_value(self.key);
        let mut present: Vec<bool> = nodes.iter().map(|count| *count > 0).collect();
        pods.resize(present.len(), 0);
        present[TopologyValueId::MISSING.index()] = false;
        DomainPodCounts { pods, present }
    }
}

//! Hard constraints: filters out nodes that would exceed `maxSkew`.

use crate::api::Str;
use crate::api::node_selector::RequiredNodeAffinity;
use crate::cluster_events::{ClusterEvent, node_labels};
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::kernel::OrderedMap;
use crate::node_info::{NodeInfo, PodInfo};
use crate::topology_interning::{TopologyIndex, TopologyKeyId, TopologyValueId};
use crate::wire::decision_reasons::RejectionCause;

use super::constraint::{DomainPodCounts, SpreadConstraint, WhenUnsatisfiable};
use super::{NO_LABEL, NO_MATCH, PodTopologySpread};

/// A pod's hard constraints and their pod counts.
#[derive(Clone, Debug)]
pub struct FilterState {
    constraints: Vec<CountedConstraint>,
}

#[derive(Clone, Debug)]
struct CountedConstraint {
    constraint: SpreadConstraint,
    domains: DomainPodCounts,
    /// The minimum pod count over all domains, from which skew is measured.
    min: i64,
}

/// A sentinel greater than any real count.
const NO_DOMAIN: i64 = i32::MAX as i64;

/// The matching pods by topology value, and the two smallest counts.
pub type DomainCounts = (OrderedMap<Str, i64>, [i64; 2]);

impl FilterState {
    /// The counts of each constraint, by topology value name.
    pub fn counts(&self, topology: &TopologyIndex) -> Vec<DomainCounts> {
        let summarize = |counted: &CountedConstraint| {
            let present = counted.domains.eligible_domain_counts();
            let named = present.map(|(value, pods)| {
                (topology.value_name(counted.constraint.key, value).clone(), pods)
            });
            (named.collect(), counted.domains.two_smallest_counts())
        };
        self.constraints.iter().map(summarize).collect()
    }
}

impl DomainPodCounts {
    /// The eligible topology values and their pod counts.
    fn eligible_domain_counts(&self) -> impl Iterator<Item = (usize, i64)> {
        let values = self.present.iter().zip(&self.pods).enumerate();
        values.filter(|(_, (present, _))| **present).map(|(i, (_, pods))| (i, i64::from(*pods)))
    }

    fn two_smallest_counts(&self) -> [i64; 2] {
        let mut min = [NO_DOMAIN; 2];
        for (_, pods) in self.eligible_domain_counts() {
            if pods < min[0] {
                min = [pods, min[0]];
            } else if pods < min[1] {
                min[1] = pods;
            }
        }
        min
    }
}

impl FilterPlugin for PodTopologySpread {
    type State = FilterState;

    fn pre_filter(&self, pod: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<FilterState> {
        let constraints =
            self.effective_constraints(pod, WhenUnsatisfiable::DoNotSchedule, snapshot);
        if constraints.is_empty() {
            return PreFiltered::Skip;
        }
        let keys: Vec<TopologyKeyId> =
            constraints.iter().map(|constraint| constraint.key).collect();
        let required = RequiredNodeAffinity::of(&pod.pod.spec);
        let mut count = |constraint: SpreadConstraint| {
            let domains = constraint.count_pods_by_domain(&pod.pod, &required, &keys, snapshot);
            let total = i64::try_from(domains.eligible_domain_counts().count()).unwrap_or(i64::MAX);
            // With fewer than `minDomains` domains, the minimum is 0.
            let min =
                if total < constraint.min_domains { 0 } else { domains.two_smallest_counts()[0] };
            CountedConstraint { constraint, domains, min }
        };
        let constraints = constraints.into_iter().map(&mut count).collect();
        PreFiltered::Ready(FilterState { constraints })
    }

    fn filter(
        &self,
        state: &FilterState,
        _: &PodInfo,
        node: &NodeInfo,
    ) -> Result<(), FilterRejection> {
        for (constraint, counted) in state.constraints.iter().enumerate() {
            let value = node.value(counted.constraint.key);
            if value == TopologyValueId::MISSING {
                let reason = FilterReason::Plain(NO_LABEL);
                return Err(FilterRejection::unresolvable(PluginId::PodTopologySpread, reason)
                    .by(RejectionCause::SpreadLabel(constraint)));
            }
            let matching = counted.domains.pods.get(value.index()).copied().unwrap_or(0);
            let self_match = i64::from(counted.constraint.matches_itself);
            if i64::from(matching) + self_match - counted.min > counted.constraint.max_skew {
                let reason = FilterReason::Plain(NO_MATCH);
                let min = u32::try_from(counted.min).unwrap_or(0);
                let cause = RejectionCause::Spread { constraint, pods: matching, min };
                return Err(
                    FilterRejection::unschedulable(PluginId::PodTopologySpread, reason).by(cause)
                );
            }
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

    /// Simplified: upstream also compares the constraints' selectors with the pod's old labels.
    fn hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        let constraints = &pod.pod.spec.topology_spread_constraints;
        let matches = |other: &crate::api::Pod| {
            other.metadata.namespace == pod.pod.metadata.namespace
                && constraints
                    .iter()
                    .filter_map(|c| c.label_selector.as_ref())
                    .any(|selector| selector.matches(&other.metadata.labels))
        };
        let has_keys = |node: &crate::api::Node| {
            constraints.iter().all(|c| node_labels(node).get(&c.topology_key).is_some())
        };
        match event {
            ClusterEvent::PodAdded(other) => matches(other),
            ClusterEvent::PodDeleted(other) => matches(&other.pod),
            ClusterEvent::PodChanged { old, new } => matches(old) || matches(new),
            ClusterEvent::Node { old: None, new } => has_keys(new),
            ClusterEvent::Node { old: Some(old), new } => {
                let changed = |key: &Str| node_labels(old).get(key) != node_labels(new).get(key);
                let taints = old.spec.taints != new.spec.taints;
                (has_keys(old) || has_keys(new))
                    && (taints || constraints.iter().any(|c| changed(&c.topology_key)))
            }
            ClusterEvent::NodeDeleted(old) => has_keys(old),
            ClusterEvent::Storage(_) | ClusterEvent::Devices | ClusterEvent::PodScaledDown => false,
        }
    }
}

//! `NodeResourcesBalancedAllocation`: prefers nodes whose resources would be used evenly.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/noderesources/balanced_allocation.go.

use crate::cluster_snapshot::Snapshot;
use crate::framework::{MAX_NODE_SCORE, ScorePlugin};
use crate::node_info::{NodeId, NodeInfo, PodInfo};

use super::resource_scoring_inputs::{
    ConfigError, ScoredRequest, WeightedResource, default_resources, scored_requests,
};
use super::{to_f64, truncate_to_i64};

#[derive(Clone, Debug)]
pub struct NodeResourcesBalancedAllocation {
    /// The resources to balance. Every weight must be 1.
    pub resources: Vec<WeightedResource>,
}

impl Default for NodeResourcesBalancedAllocation {
    fn default() -> Self {
        NodeResourcesBalancedAllocation { resources: default_resources() }
    }
}

impl NodeResourcesBalancedAllocation {
    /// Validates the configuration.
    pub fn config_errors(&self) -> Vec<ConfigError> {
        let resources = self.resources.iter().enumerate();
        resources
            .filter(|(_, resource)| resource.weight != 1)
            .map(|(i, _)| ConfigError::invalid(format!("resources[{i}].weight")))
            .collect()
    }

    /// Returns the pod's resource requests, without substituting default values for missing requests.
    pub fn state_of(&self, pod: &PodInfo) -> Vec<ScoredRequest> {
        scored_requests(&self.resources, pod, false)
    }
}

impl ScorePlugin for NodeResourcesBalancedAllocation {
    type State = Vec<ScoredRequest>;

    const OF_ONE_NODE: bool = true;

    /// Skips pods that request none of these resources.
    ///
    /// Source: resource_allocation.go, `isBestEffortPod`.
    fn pre_score(&self, pod: &PodInfo, _: &[NodeId], _: &mut Snapshot) -> Option<Self::State> {
        let state = self.state_of(pod);
        state.iter().any(ScoredRequest::is_some).then_some(state)
    }

    /// One minus the standard deviation of the used fractions, times 100.
    #[inline]
    fn score(&self, state: &Self::State, node: &NodeInfo, _: &Snapshot) -> i64 {
        let fraction = |request: &ScoredRequest| {
            let (capacity, used) = request.on(node, false)?;
            Some((to_f64(used) / to_f64(capacity)).min(1.0))
        };
        let deviation = match state.as_slice() {
            [first, second] => match (fraction(first), fraction(second)) {
                (Some(first), Some(second)) => ((first - second) / 2.0).abs(),
                (Some(_) | None, None) | (None, Some(_)) => 0.0,
            },
            many => {
                let fractions: Vec<f64> = many.iter().filter_map(fraction).collect();
                standard_deviation(&fractions)
            }
        };
        truncate_to_i64((1.0 - deviation) * to_f64(MAX_NODE_SCORE))
    }
}

/// Computes the standard deviation. The result is deterministic because square roots are identical on every
/// platform.
fn standard_deviation(values: &[f64]) -> f64 {
    match values {
        [] | [_] => 0.0,
        [first, second] => ((first - second) / 2.0).abs(),
        many => {
            let count = to_f64(i64::try_from(many.len()).unwrap_or(i64::MAX));
            let mean = many.iter().sum::<f64>() / count;
            let squares = many.iter().map(|value| (value - mean) * (value - mean)).sum::<f64>();
            (squares / count).sqrt()
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::api::Pod;

    #[test]
    fn a_pod_without_any_of_the_resources_is_not_scored() {
        let scored = |name: &str| {
            let requests = serde_json::json!({name: "1"});
            let container = serde_json::json!({"name": "c", "resources": {"requests": requests}});
            let json = serde_json::json!({"spec": {"containers": [container]}});
            let pod: Pod = serde_json::from_value(json).expect("a pod");
            let pod = PodInfo::of(Arc::new(pod));
            let plugin = NodeResourcesBalancedAllocation::default();
            plugin.pre_score(&pod, &[], &mut Snapshot::default()).is_some()
        };
        assert!(scored("cpu") && !scored("example.com/gpu"));
    }
}

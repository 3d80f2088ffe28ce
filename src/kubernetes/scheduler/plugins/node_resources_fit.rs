//! `NodeResourcesFit`: filters out nodes with insufficient resources, and scores nodes by
//! allocation.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/noderesources/{fit,
//! least_allocated,most_allocated,requested_to_capacity_ratio}.go.

use crate::api::{Node, Str};
use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::devices::has_extended_requests;
use crate::fit_error::{FilterReason, FilterRejection, InsufficientResources};
use crate::framework::{FilterPlugin, MAX_NODE_SCORE, PluginId, PreFiltered, ScorePlugin};
use crate::node_info::{NodeId, NodeInfo, PodInfo};
use crate::resource_amounts::{Resources, is_extended};
use crate::wire::decision_reasons::RejectionCause;

use super::resource_scoring_inputs::{
    ConfigError, ScoredRequest, WeightedResource, default_resources, scored_requests,
};

#[derive(Clone, Debug)]
pub struct NodeResourcesFit {
    /// Extended resources that are not checked.
    pub ignored_resources: Vec<Str>,
    /// Domains of extended resources that are not checked (`example.com`).
    pub ignored_resource_groups: Vec<Str>,
    pub strategy: ScoringStrategy,
    /// The resources that are scored.
    pub resources: Vec<WeightedResource>,
}

impl Default for NodeResourcesFit {
    fn default() -> Self {
        NodeResourcesFit {
            ignored_resources: Vec::new(),
            ignored_resource_groups: Vec::new(),
            strategy: ScoringStrategy::LeastAllocated,
            resources: default_resources(),
        }
    }
}

/// How a node's resource allocation is scored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ScoringStrategy {
    /// Prefers the least utilized nodes, which spreads load.
    #[default]
    LeastAllocated,
    /// Prefers the most utilized nodes (bin packing).
    MostAllocated,
    /// A piecewise linear function of `(utilization 0..=100, score 0..=10)` points.
    RequestedToCapacityRatio(Vec<(i64, i64)>),
}

/// Source: kubernetes/kubernetes:pkg/scheduler/apis/config `MaxCustomPriorityScore`.
const MAX_CUSTOM_PRIORITY_SCORE: i64 = 10;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InsufficientResource {
    pub name: Str,
    pub requested: i64,
    pub used: i64,
    pub capacity: i64,
}

impl NodeResourcesFit {
    /// Validates the configuration.
    pub fn config_errors(&self) -> Vec<ConfigError> {
        let weights = self.resources.iter().enumerate();
        let mut errors: Vec<ConfigError> = weights
            .filter(|(_, resource)| !(1..=100).contains(&resource.weight))
            .map(|(i, _)| ConfigError::invalid(format!("scoringStrategy.resources[{i}].weight")))
            .collect();
        if let ScoringStrategy::RequestedToCapacityRatio(shape) = &self.strategy {
            errors.extend(shape_errors(shape));
        }
        errors
    }

    /// The insufficient resources, in the order checked.
    pub fn insufficient(&self, pod: &PodInfo, node: &NodeInfo) -> Vec<InsufficientResource> {
        let short = self.insufficient_resources(pod, node);
        let (request, available, taken) =
            (&pod.requests.requested, &node.allocatable, &node.requested);
        let mut list = Vec::new();
        let mut add = |is_short: bool, name: &str, requested, used, capacity| {
            if is_short {
                list.push(InsufficientResource { name: name.into(), requested, used, capacity });
            }
        };
        add(short.pods, "pods", 1, node.pod_count(), node.allowed_pods);
        for (is_short, name) in [
            (short.cpu, "cpu"),
            (short.memory, "memory"),
            (short.ephemeral_storage, "ephemeral-storage"),
        ] {
            add(is_short, name, request.amount(name), taken.amount(name), available.amount(name));
        }
        for name in short.scalar.iter().flat_map(|names| names.iter()) {
            add(true, name, request.amount(name), taken.amount(name), available.amount(name));
        }
        list
    }

    #[inline]
    fn insufficient_resources(&self, pod: &PodInfo, node: &NodeInfo) -> InsufficientResources {
        let (request, available, taken) =
            (&pod.requests.requested, &node.allocatable, &node.requested);
        let short =
            |request: i64, available: i64, taken: i64| request > 0 && request > available - taken;
        InsufficientResources {
            pods: node.pod_count() + 1 > node.allowed_pods,
            cpu: short(request.milli_cpu, available.milli_cpu, taken.milli_cpu),
            memory: short(request.memory, available.memory, taken.memory),
            ephemeral_storage: short(
                request.ephemeral_storage,
                available.ephemeral_storage,
                taken.ephemeral_storage,
            ),
            scalar: if request.scalar.is_empty() {
                None
            } else {
                let missing: Vec<Str> = request
                    .scalar
                    .iter()
                    .filter(|(name, amount)| {
                        let (available, taken) = (available.scalar(name), taken.scalar(name));
                        !self.is_ignored(name)
                            && short(*amount, available.unwrap_or(0), taken.unwrap_or(0))
                    })
                    .map(|(name, _)| name.clone())
                    .collect();
                (!missing.is_empty()).then(|| missing.into())
            },
        }
    }

    fn is_ignored(&self, name: &Str) -> bool {
        let group = name.split('/').next().unwrap_or_default();
        is_extended(name)
            && (self.ignored_resources.contains(name)
                || self.ignored_resource_groups.iter().any(|ignored| ignored == group))
    }

    /// Whether the requests exceed the node's total, in which case preemption cannot help.
    fn exceeds_allocatable(
        &self,
        pod: &PodInfo,
        available: &Resources,
        by_devices: &[&Str],
    ) -> bool {
        let request = &pod.requests.requested;
        request.milli_cpu > available.milli_cpu
            || request.memory > available.memory
            || request.ephemeral_storage > available.ephemeral_storage
            || request.scalar.iter().any(|(name, amount)| {
                !self.is_ignored(name)
                    && !by_devices.contains(&name)
                    && *amount > available.scalar(name).unwrap_or(0)
            })
    }

    /// Rejects the node unless DRA devices provide all the insufficient resources.
    fn reject_insufficient(
        &self,
        (pod, served): (&PodInfo, &[Str]),
        node: &NodeInfo,
        mut short: InsufficientResources,
    ) -> Result<(), FilterRejection> {
        let by_devices: Vec<&Str> =
            served.iter().filter(|name| node.allocatable.amount(name) == 0).collect();
        if let Some(names) = short.scalar.take_if(|_| !by_devices.is_empty()) {
            let left: Vec<Str> =
                names.iter().filter(|name| !by_devices.contains(name)).cloned().collect();
            short.scalar = (!left.is_empty()).then(|| left.into());
        }
        if short.is_none() {
            return Ok(());
        }
        let resolvable = !self.exceeds_allocatable(pod, &node.allocatable, &by_devices);
        let reason = FilterReason::Insufficient(short);
        let cause = RejectionCause::Resources;
        Err(FilterRejection { plugin: PluginId::NodeResourcesFit, resolvable, reason, cause })
    }

    fn may_fit_after_node_change(&self, pod: &PodInfo, old: Option<&Node>, new: &Node) -> bool {
        let available = Resources::of(&new.status.allocatable);
        let pods = |node: &Node| node.status.allocatable.get("pods").map_or(0, |p| p.value());
        if self.exceeds_allocatable(pod, &available, &[]) || pods(new) < 1 {
            return false;
        }
        let Some(old) = old else { return true };
        let previous = Resources::of(&old.status.allocatable);
        let request = &pod.requests.requested;
        (request.milli_cpu > 0 && available.milli_cpu > previous.milli_cpu)
            || (request.memory > 0 && available.memory > previous.memory)
            || (request.ephemeral_storage > 0
                && available.ephemeral_storage > previous.ephemeral_storage)
            || request.scalar.iter().any(|(name, amount)| {
                *amount > 0
                    && available.scalar(name).unwrap_or(0) > previous.scalar(name).unwrap_or(0)
            })
            || pods(new) > pods(old)
    }
}

impl FilterPlugin for NodeResourcesFit {
    /// The extended resources that DRA provides on nodes that do not advertise them.
    type State = Vec<Str>;

    fn pre_filter(&self, pod: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Vec<Str>> {
        PreFiltered::Ready(snapshot.devices.served_by_classes(&pod.pod))
    }

    #[inline]
    fn filter(
        &self,
        served: &Vec<Str>,
        pod: &PodInfo,
        node: &NodeInfo,
    ) -> Result<(), FilterRejection> {
        let short = self.insufficient_resources(pod, node);
        if short.is_none() {
            return Ok(());
        }
        self.reject_insufficient((pod, served), node, short)
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(
            event,
            ClusterEvent::Node { .. } | ClusterEvent::PodDeleted(_) | ClusterEvent::PodScaledDown
        )
    }

    fn hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::Node { old, new } => {
                self.may_fit_after_node_change(pod, old.as_deref(), new)
            }
            ClusterEvent::PodDeleted(_) | ClusterEvent::PodScaledDown => true,
            ClusterEvent::NodeDeleted(_)
            | ClusterEvent::PodAdded(_)
            | ClusterEvent::PodChanged { .. }
            | ClusterEvent::Storage(_) => false,
            ClusterEvent::Devices => has_extended_requests(&pod.pod),
        }
    }
}

impl ScorePlugin for NodeResourcesFit {
    type State = Vec<ScoredRequest>;

    const OF_ONE_NODE: bool = true;

    fn pre_score(&self, pod: &PodInfo, _: &[NodeId], _: &mut Snapshot) -> Option<Self::State> {
        (!self.resources.is_empty()).then(|| scored_requests(&self.resources, pod, true))
    }

    #[inline]
    fn score(&self, state: &Self::State, node: &NodeInfo, _: &Snapshot) -> i64 {
        match &self.strategy {
            ScoringStrategy::LeastAllocated => weighted_mean(state, node, |taken, available| {
                if taken > available { 0 } else { (available - taken) * MAX_NODE_SCORE / available }
            }),
            ScoringStrategy::MostAllocated => weighted_mean(state, node, |taken, available| {
                taken.min(available) * MAX_NODE_SCORE / available
            }),
            ScoringStrategy::RequestedToCapacityRatio(shape) => score_by_shape(state, node, shape),
        }
    }
}

/// The weighted mean over the applicable resources, truncated.
#[inline]
fn weighted_mean(state: &[ScoredRequest], node: &NodeInfo, score: impl Fn(i64, i64) -> i64) -> i64 {
    let (mut sum, mut weights) = (0, 0);
    for resource in state {
        if let Some((available, taken)) = resource.on(node, true) {
            sum += score(taken, available) * resource.weight;
            weights += resource.weight;
        }
    }
    if weights == 0 { 0 } else { sum / weights }
}

/// Scores each resource with the configured utilization curve, and returns the rounded weighted mean of the
/// nonzero scores.
fn score_by_shape(state: &[ScoredRequest], node: &NodeInfo, shape: &[(i64, i64)]) -> i64 {
    let (mut sum, mut weights) = (0, 0);
    for resource in state {
        let Some((available, taken)) = resource.on(node, true) else { continue };
        let utilization = if taken > available { 100 } else { taken * 100 / available };
        let score = interpolate_piecewise_linear(
            shape,
            utilization,
            MAX_NODE_SCORE / MAX_CUSTOM_PRIORITY_SCORE,
        );
        if score > 0 {
            sum += score * resource.weight;
            weights += resource.weight;
        }
    }
    if weights == 0 { 0 } else { (2 * sum + weights) / (2 * weights) }
}

/// Linearly interpolates between `points`, scaled by `factor`, and returns the truncated value at `x`.
/// Outside the range of the points, the value is constant.
///
/// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/helper/shape_score.go.
pub fn interpolate_piecewise_linear(points: &[(i64, i64)], x: i64, factor: i64) -> i64 {
    let after = points.iter().position(|(at, _)| x <= *at);
    let value = |index: usize| points.get(index).map_or(0, |(_, value)| value * factor);
    match after {
        Some(0) => value(0),
        Some(index) => {
            let ((from, _), (to, _)) = (points[index - 1], points[index]);
            let (low, high) = (value(index - 1), value(index));
            low + (high - low) * (x - from) / (to - from)
        }
        None => value(points.len().saturating_sub(1)),
    }
}

fn shape_errors(shape: &[(i64, i64)]) -> Vec<ConfigError> {
    const PATH: &str = "scoringStrategy.requestedToCapacityRatio.shape";
    let mut errors = Vec::new();
    if shape.is_empty() {
        errors.push(ConfigError { field: PATH.into(), kind: "Required" });
    }
    for (i, pair) in shape.windows(2).enumerate() {
        if pair[0].0 >= pair[1].0 {
            errors.push(ConfigError::invalid(format!("{PATH}[{}].utilization", i + 1)));
        }
    }
    for (i, (utilization, score)) in shape.iter().enumerate() {
        if !(0..=100).contains(utilization) {
            errors.push(ConfigError::invalid(format!("{PATH}[{i}].utilization")));
        }
        if !(0..=MAX_CUSTOM_PRIORITY_SCORE).contains(score) {
            errors.push(ConfigError::invalid(format!("{PATH}[{i}].score")));
        }
    }
    errors
}

//! A pod's scheduling constraints: tolerations, scheduling gates, and affinity to nodes and pods.

use serde::{Deserialize, Serialize};

use crate::api::labels::{LabelRequirement, LabelSelector};
use crate::api::meta::Str;
use crate::api::node::TaintEffect;
use crate::api::pod_affinity::PodAffinity;

/// Allows a pod to run on nodes with a matching taint.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Toleration {
    /// The taint key. With `Exists`, an empty key matches all taints.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub key: Str,
    /// `Equal` (default) or `Exists`. `Gt` and `Lt` require a feature gate.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub operator: Str,
    /// The taint value to match.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub value: Str,
    /// The taint effect. Unset matches all effects.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub effect: Option<TaintEffect>,
    /// Seconds for which a `NoExecute` taint is tolerated. Unset means forever; 0 or less evicts immediately.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub toleration_seconds: Option<i64>,
}

/// A gate that blocks the scheduling of a pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodSchedulingGate {
    /// The name of the gate.
    pub name: Str,
}

/// The affinity rules of a pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Affinity {
    /// Constrains the nodes that the pod can run on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node_affinity: Option<NodeAffinity>,
    /// The pods to co-locate with.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pod_affinity: Option<PodAffinity>,
    /// The pods to avoid.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pod_anti_affinity: Option<PodAffinity>,
}

/// The required and preferred node affinity of a pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeAffinity {
    /// The selector that a node must match when the pod is scheduled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub required_during_scheduling_ignored_during_execution: Option<NodeSelector>,
    /// Terms that raise the score of matching nodes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub preferred_during_scheduling_ignored_during_execution: Vec<PreferredSchedulingTerm>,
}

/// Selects nodes that match any of its terms.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeSelector {
    /// The terms, which are ORed.
    pub node_selector_terms: Vec<NodeSelectorTerm>,
}

/// Requirements that must all match. An empty term matches nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct NodeSelectorTerm {
    /// Requirements on the node's labels.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub match_expressions: Vec<LabelRequirement>,
    /// Requirements on the node's fields (`metadata.name`).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub match_fields: Vec<LabelRequirement>,
}

/// A node selector term with a weight.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PreferredSchedulingTerm {
    /// The weight, from 1 to 100.
    pub weight: i32,
    /// The node selector term. The weight is added to the score of each node that matches it.
    pub preference: NodeSelectorTerm,
}

/// Spreads matching pods across the domains of a topology.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TopologySpreadConstraint {
    /// The maximum difference between a domain's pod count and the global minimum.
    pub max_skew: i32,
    /// The node label that defines the domains.
    pub topology_key: Str,
    /// `DoNotSchedule` or `ScheduleAnyway`.
    pub when_unsatisfiable: Str,
    /// Selects the pods to count. If unset, no pod matches.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label_selector: Option<LabelSelector>,
    /// With fewer domains than this, the global minimum is treated as 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_domains: Option<i32>,
    /// How the pod's node affinity is treated when calculating skew. `Honor` (default) includes only matching
    /// nodes, and `Ignore` includes all nodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node_affinity_policy: Option<Str>,
    /// How node taints are treated when calculating skew. `Ignore` (default) includes all nodes, and `Honor`
    /// excludes nodes with taints that the pod does not tolerate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node_taints_policy: Option<Str>,
    /// Label keys of the pod whose values are added to the selector.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub match_label_keys: Vec<Str>,
}

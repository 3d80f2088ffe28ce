//! The types of inter-pod affinity and anti-affinity.

use serde::{Deserialize, Serialize};

use crate::api::labels::{LabelRequirement, LabelSelector, Labels, Operator};
use crate::api::meta::Str;
use crate::api::pod::Pod;

/// The required and preferred terms of pod affinity or anti-affinity.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodAffinity {
    /// The terms that must be met when the pod is scheduled.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub required_during_scheduling_ignored_during_execution: Vec<PodAffinityTerm>,
    /// The terms that the scheduler prefers to meet.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub preferred_during_scheduling_ignored_during_execution: Vec<WeightedPodAffinityTerm>,
}

/// A preferred affinity term with its weight.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct WeightedPodAffinityTerm {
    /// The weight, from 1 to 100.
    pub weight: i32,
    /// The preferred term.
    pub pod_affinity_term: PodAffinityTerm,
}

/// Selects a set of pods and the topology that defines co-location.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodAffinityTerm {
    /// Selects the pods. If unset, no pod matches.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label_selector: Option<LabelSelector>,
    /// The namespaces to match. Empty means the pod's own namespace.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub namespaces: Vec<Str>,
    /// Selects namespaces by label. An empty selector matches all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespace_selector: Option<LabelSelector>,
    /// Nodes with the same value of this label count as co-located.
    pub topology_key: Str,
    /// The keys of labels that must have the same value on a matching pod as on this pod.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub match_label_keys: Vec<Str>,
    /// The keys of labels that must not have the same value on a matching pod as on this pod.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub mismatch_label_keys: Vec<Str>,
}

impl PodAffinity {
    /// Whether any term can match pods in other namespaces.
    pub fn crosses_namespaces(&self) -> bool {
        let preferred = self.preferred_during_scheduling_ignored_during_execution.iter();
        let preferred = preferred.map(|weighted| &weighted.pod_affinity_term);
        let mut terms =
            self.required_during_scheduling_ignored_during_execution.iter().chain(preferred);
        terms.any(|term| !term.namespaces.is_empty() || term.namespace_selector.is_some())
    }
}

impl PodAffinityTerm {
    /// Whether this term, which belongs to the pod `owner`, matches the pod `other`. `selects_namespace`
    /// checks whether a non-empty namespace selector matches the namespace of `other`.
    ///
    /// Source: kubernetes/kube-scheduler:framework/types.go, `AffinityTerm.Matches`;
    /// kubernetes/kubernetes:pkg/registry/core/pod/strategy.go, `applyMatchLabelKeys…`.
    pub fn matches(
        &self,
        owner: &Pod,
        other: &Pod,
        selects_namespace: impl FnOnce(&LabelSelector) -> bool,
    ) -> bool {
        let namespace = &other.metadata.namespace;
        let implicit = self.namespaces.is_empty() && self.namespace_selector.is_none();
        let (labels, other_labels) = (&owner.metadata.labels, &other.metadata.labels);
        let selected =
            |selector: &LabelSelector| selector.is_empty() || selects_namespace(selector);
        (self.namespaces.contains(namespace)
            || implicit && *namespace == owner.metadata.namespace
            || self.namespace_selector.as_ref().is_some_and(selected))
            && self.label_selector.as_ref().is_some_and(|selector| selector.matches(other_labels))
            && self
                .match_label_keys
                .iter()
                .all(|key| matches_label_key(key, Operator::In, (labels, other_labels)))
            && self
                .mismatch_label_keys
                .iter()
                .all(|key| matches_label_key(key, Operator::NotIn, (labels, other_labels)))
    }
}

/// Compares the label `key` of two pods using `In` or `NotIn`. Always returns true if the pod that owns the
/// term does not have the label.
fn matches_label_key(
    key: &Str,
    operator: Operator,
    (labels, other_labels): (&Labels, &Labels),
) -> bool {
    labels.get(key).is_none_or(|value| {
        LabelRequirement { key: key.clone(), operator, values: vec![value.clone()] }
            .matches(other_labels)
    })
}

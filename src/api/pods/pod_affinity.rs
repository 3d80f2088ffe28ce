//! The types of inter-pod affinity and anti-affinity.

use serde::{Deserialize, Serialize};

use crate::api::labels::{LabelSelector, Labels, Operator, Requirement};
use crate::api::meta::Str;
use crate::api::pod::Pod;

/// Next to which pods a pod must or would like to run, or must or would like not to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodAffinity {
    /// Must hold when the pod is placed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub required_during_scheduling_ignored_during_execution: Vec<PodAffinityTerm>,
    /// Should hold when the pod is placed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub preferred_during_scheduling_ignored_during_execution: Vec<WeightedPodAffinityTerm>,
}

/// A preference.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct WeightedPodAffinityTerm {
    /// How much it counts, 1 to 100.
    pub weight: i32,
    /// What is preferred.
    pub pod_affinity_term: PodAffinityTerm,
}

/// Pods, and how near is near.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodAffinityTerm {
    /// Which pods; missing means none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label_selector: Option<LabelSelector>,
    /// In which namespaces; empty means that of the pod itself.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub namespaces: Vec<Str>,
    /// In which namespaces, by their labels; an empty selector means all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespace_selector: Option<LabelSelector>,
    /// The node label whose equal values are near.
    pub topology_key: Str,
    /// Label keys of the pod whose values the others must have, too.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub match_label_keys: Vec<Str>,
    /// Label keys of the pod whose values the others must not have.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub mismatch_label_keys: Vec<Str>,
}

impl PodAffinity {
    /// Whether a term speaks of pods in other namespaces.
    #[must_use]
    pub fn crosses_namespaces(&self) -> bool {
        let preferred = self.preferred_during_scheduling_ignored_during_execution.iter();
        let preferred = preferred.map(|weighted| &weighted.pod_affinity_term);
        let mut all =
            self.required_during_scheduling_ignored_during_execution.iter().chain(preferred);
        all.any(|term| !term.namespaces.is_empty() || term.namespace_selector.is_some())
    }
}

impl PodAffinityTerm {
    /// Whether the term of `owner` means `other`, whose namespace is asked whether a selector of
    /// namespaces that is not empty selects it.
    ///
    /// Source: kubernetes/kube-scheduler:framework/types.go, `AffinityTerm.Matches`;
    /// kubernetes/kubernetes:pkg/registry/core/pod/strategy.go, `applyMatchLabelKeys…`.
    #[must_use]
    pub fn matches(
        &self,
        owner: &Pod,
        other: &Pod,
        selects_namespace: impl FnOnce(&LabelSelector) -> bool,
    ) -> bool {
        let namespace = &other.metadata.namespace;
        let own = self.namespaces.is_empty() && self.namespace_selector.is_none();
        let (mine, theirs) = (&owner.metadata.labels, &other.metadata.labels);
        let selected =
            |selector: &LabelSelector| selector.is_empty() || selects_namespace(selector);
        (self.namespaces.contains(namespace)
            || own && *namespace == owner.metadata.namespace
            || self.namespace_selector.as_ref().is_some_and(selected))
            && self.label_selector.as_ref().is_some_and(|selector| selector.matches(theirs))
            && self.match_label_keys.iter().all(|key| agrees(key, Operator::In, (mine, theirs)))
            && self
                .mismatch_label_keys
                .iter()
                .all(|key| agrees(key, Operator::NotIn, (mine, theirs)))
    }
}

/// Whether the other pod's value of `key` is (`In`) or is not (`NotIn`) this pod's; a key that this
/// pod lacks demands nothing.
fn agrees(key: &Str, operator: Operator, (mine, theirs): (&Labels, &Labels)) -> bool {
    mine.get(key).is_none_or(|value| {
        Requirement { key: key.clone(), operator, values: vec![value.clone()] }.matches(theirs)
    })
}

//! `InterPodAffinity`: filters nodes by required pod affinity and anti-affinity, and scores the
//! rest by the preferred terms.
//!
//! Both are symmetric: an existing pod's anti-affinity also rejects the incoming pod, and its preferences
//! count as much as the incoming pod's.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/interpodaffinity.

mod filter;
mod score;

pub use filter::AffinityFilterState;
pub use score::AffinityScoreState;

use crate::api::Pod;
use crate::api::pod_affinity::{PodAffinity, PodAffinityTerm, WeightedPodAffinityTerm};
use crate::cluster_snapshot::Snapshot;

#[derive(Clone, Copy, Debug)]
pub struct InterPodAffinity {
    /// The score weight of an existing pod's required term that matches the incoming pod. Default: 1.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go `HardPodAffinityWeight`.
    pub hard_pod_affinity_weight: i64,
}

impl Default for InterPodAffinity {
    fn default() -> Self {
        InterPodAffinity { hard_pod_affinity_weight: 1 }
    }
}

/// The pod's affinity and anti-affinity.
fn affinity_rules(pod: &Pod) -> (Option<&PodAffinity>, Option<&PodAffinity>) {
    let affinity = pod.spec.affinity.as_deref();
    let (affine, anti) = (
        affinity.and_then(|affinity| affinity.pod_affinity.as_ref()),
        affinity.and_then(|affinity| affinity.pod_anti_affinity.as_ref()),
    );
    (affine, anti)
}

/// The required affinity and anti-affinity terms.
fn required_terms(pod: &Pod) -> (&[PodAffinityTerm], &[PodAffinityTerm]) {
    fn required_terms_of(rule: Option<&PodAffinity>) -> &[PodAffinityTerm] {
        rule.map_or(&[], |rule| &rule.required_during_scheduling_ignored_during_execution)
    }
    let (affine, anti) = affinity_rules(pod);
    (required_terms_of(affine), required_terms_of(anti))
}

/// The preferred affinity and anti-affinity terms.
fn preferred_terms(pod: &Pod) -> (&[WeightedPodAffinityTerm], &[WeightedPodAffinityTerm]) {
    fn preferred_terms_of(rule: Option<&PodAffinity>) -> &[WeightedPodAffinityTerm] {
        rule.map_or(&[], |rule| &rule.preferred_during_scheduling_ignored_during_execution)
    }
    let (affine, anti) = affinity_rules(pod);
    (preferred_terms_of(affine), preferred_terms_of(anti))
}

/// All terms of a pod, required and preferred.
pub(crate) fn all_terms(pod: &Pod) -> impl Iterator<Item = &PodAffinityTerm> {
    let ((affine, anti), (soft, soft_anti)) = (required_terms(pod), preferred_terms(pod));
    let preferred = soft.iter().chain(soft_anti).map(|term| &term.pod_affinity_term);
    affine.iter().chain(anti).chain(preferred)
}

pub fn has_required_anti_affinity(pod: &Pod) -> bool {
    !required_terms(pod).1.is_empty()
}

/// Whether the pod has terms that affect the score of an incoming pod.
pub fn has_scored_affinity(pod: &Pod) -> bool {
    let (affine, anti) = preferred_terms(pod);
    !required_terms(pod).0.is_empty() || !affine.is_empty() || !anti.is_empty()
}

/// Whether a term of `owner` matches `other`, using the cached namespace labels.
fn term_matches(snapshot: &Snapshot, term: &PodAffinityTerm, owner: &Pod, other: &Pod) -> bool {
    term.matches(owner, other, |selector| {
        snapshot
            .namespace_labels(&other.metadata.namespace)
            .is_some_and(|labels| selector.matches(labels))
    })
}

//! `InterPodAffinity`: filters nodes by required pod affinity and anti-affinity, and scores the
//! rest by the preferred terms.
//!
//! A rule against neighbours holds both ways: a pod that is already there keeps newcomers away, too.
//! So do preferences: what the pods that are there would like counts as much as what the newcomer
//! would.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/interpodaffinity.

mod filter;
mod score;

pub use filter::Neighbours;
pub use score::Liking;

use crate::api::Pod;
use crate::api::pod_affinity::{PodAffinity, PodAffinityTerm, WeightedPodAffinityTerm};
use crate::scheduler::cluster_snapshot::Snapshot;

/// The plugin.
#[derive(Clone, Copy, Debug)]
pub struct InterPodAffinity {
    /// What a rule of a pod that is already there counts when it must hold, and the newcomer meets
    /// it. Default: 1.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go `HardPodAffinityWeight`.
    pub hard_pod_affinity_weight: i64,
}

impl Default for InterPodAffinity {
    fn default() -> Self {
        InterPodAffinity { hard_pod_affinity_weight: 1 }
    }
}

/// The rules of a pod: for neighbours, and against them.
fn rules(pod: &Pod) -> (Option<&PodAffinity>, Option<&PodAffinity>) {
    let affinity = pod.spec.affinity.as_deref();
    let (near, away) = (
        affinity.and_then(|affinity| affinity.pod_affinity.as_ref()),
        affinity.and_then(|affinity| affinity.pod_anti_affinity.as_ref()),
    );
    (near, away)
}

/// The terms that must hold: for neighbours, and against them.
fn terms(pod: &Pod) -> (&[PodAffinityTerm], &[PodAffinityTerm]) {
    fn required(rule: Option<&PodAffinity>) -> &[PodAffinityTerm] {
        rule.map_or(&[], |it| &it.required_during_scheduling_ignored_during_execution)
    }
    let (near, away) = rules(pod);
    (required(near), required(away))
}

/// The terms that should hold: for neighbours, and against them.
fn preferences(pod: &Pod) -> (&[WeightedPodAffinityTerm], &[WeightedPodAffinityTerm]) {
    fn preferred(rule: Option<&PodAffinity>) -> &[WeightedPodAffinityTerm] {
        rule.map_or(&[], |it| &it.preferred_during_scheduling_ignored_during_execution)
    }
    let (near, away) = rules(pod);
    (preferred(near), preferred(away))
}

/// All terms of a pod, required and preferred.
pub(in crate::scheduler) fn all_terms(pod: &Pod) -> impl Iterator<Item = &PodAffinityTerm> {
    let ((near, away), (likes, dislikes)) = (terms(pod), preferences(pod));
    let preferred = likes.iter().chain(dislikes).map(|it| &it.pod_affinity_term);
    near.iter().chain(away).chain(preferred)
}

/// Whether the pod keeps others away.
pub fn keeps_others_away(pod: &Pod) -> bool {
    !terms(pod).1.is_empty()
}

/// Whether the pod likes or dislikes neighbours, so that a newcomer may suit it more or less.
pub fn has_likings(pod: &Pod) -> bool {
    let (near, away) = preferences(pod);
    !terms(pod).0.is_empty() || !near.is_empty() || !away.is_empty()
}

/// Whether the term of `owner` means `other`, with the namespaces as the scheduler knows them.
fn means(snapshot: &Snapshot, term: &PodAffinityTerm, owner: &Pod, other: &Pod) -> bool {
    term.matches(owner, other, |selector| {
        snapshot.namespace_labels(&other.metadata.namespace).is_some_and(|it| selector.matches(it))
    })
}

//! Computes the expected, desired healthy and current healthy pod counts of a PodDisruptionBudget.
//!
//! Source: kubernetes/kubernetes:pkg/controller/disruption/disruption.go.

use std::sync::Arc;

use crate::api::pod_disruption_budget::{
    DISRUPTION_ALLOWED, PodDisruptionBudgetStatus, SYNC_FAILED,
};
use crate::api::{
    Condition, Deployment, IntOrString, Kind, ObjectKey, OwnerReference, Pod, PodDisruptionBudget,
    Resource, Str, Time, Uid,
};
use crate::kernel::{OrderedMap, Span};

use super::super::informers::Caches;

/// A pod that was allowed to go counts as gone so long, until it is seen to go.
/// Source: as above, `DeletionTimeout`.
const DELETION_TIMEOUT: Span = Span::mins(2);

/// How many pods there should be, and how many must be healthy.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Expected {
    /// How many there should be.
    pub pods: i32,
    /// How many must be healthy.
    pub healthy: i32,
    /// Pods that nobody manages, if their number matters: a part of them cannot be told.
    pub unmanaged: Vec<Str>,
}

/// What a budget expects of its pods. `scale_of` finds who manages a pod, and how many replicas that
/// wants.
///
/// Errors: somebody manages a pod who has no number of replicas.
/// Source: as above, `getExpectedPodCount`.
pub fn expected(
    budget: &PodDisruptionBudget,
    pods: &[&Arc<Pod>],
    scale_of: impl Fn(&Pod, &OwnerReference) -> Result<(Uid, i32), String>,
) -> Result<Expected, String> {
    let spec = &budget.spec;
    let (part, is_missing) = match (&spec.max_unavailable, &spec.min_available) {
        (Some(part), _) => (part, true),
        (None, Some(IntOrString::Int(healthy))) => {
            let pods = i32::try_from(pods.len()).unwrap_or(i32::MAX);
            return Ok(Expected { pods, healthy: *healthy, unmanaged: Vec::new() });
        }
        (None, Some(part)) => (part, false),
        (None, None) => return Ok(Expected::default()),
    };
    let mut scales = OrderedMap::new();
    let mut unmanaged = Vec::new();
    for pod in pods {
        match pod.metadata.controller() {
            None => unmanaged.push(pod.metadata.name.clone()),
            Some(owner) => {
                let (uid, replicas) = scale_of(pod, owner)?;
                scales.insert(uid, replicas);
            }
        }
    }
    let pods = scales.values().sum();
    let part = part.scaled(pods, true)?;
    let healthy = if is_missing { (pods - part).max(0) } else { part };
    Ok(Expected { pods, healthy, unmanaged })
}

/// The new status of a budget, and when to look again.
///
/// Source: as above, `buildDisruptedPodMap`, `countHealthyPods`, `updatePdbStatus`.
#[must_use]
pub fn status(
    budget: &PodDisruptionBudget,
    pods: &[&Arc<Pod>],
    expected: &Expected,
    now: Time,
) -> (PodDisruptionBudgetStatus, Option<Span>) {
    status_among(budget, (pods, 0), expected, now)
}

/// The same as [`expected`] and [`status`] give, from the counts of the budget's pods. None: they
/// cannot be counted, and only a walk finds the first pod to blame.
pub(super) fn from_counts(
    caches: &Caches,
    budget: &PodDisruptionBudget,
    now: Time,
) -> Option<(Expected, (PodDisruptionBudgetStatus, Option<Span>))> {
    let counts = caches.budget_counts(&budget.key())?;
    let scale = |pod: &Pod, owner: &OwnerReference| scale_of(caches, pod, owner);
    let mut expected = expected(budget, &counts.samples(), scale).ok()?;
    let spec = &budget.spec;
    if spec.max_unavailable.is_none() && matches!(spec.min_available, Some(IntOrString::Int(_))) {
        expected.pods = counts.pods;
    }
    let key = |name: &Str| ObjectKey::new(budget.metadata.namespace.clone(), name.clone());
    let named = budget.status.disrupted_pods.keys().filter_map(|it| caches.get::<Pod>(&key(it)));
    let named: Vec<&Arc<Pod>> = named.filter(|pod| budget.selects(pod)).collect();
    let healthy = named.iter().filter(|pod| !pod.metadata.is_terminating() && pod.is_ready());
    let others = counts.healthy - i32::try_from(healthy.count()).ok()?;
    let status = status_among(budget, (&named, others), &expected, now);
    Some((expected, status))
}

/// The status where some healthy pods, of which none is disrupted, are given only by their number.
fn status_among(
    budget: &PodDisruptionBudget,
    (pods, healthy_others): (&[&Arc<Pod>], i32),
    expected: &Expected,
    now: Time,
) -> (PodDisruptionBudgetStatus, Option<Span>) {
    let mut disrupted_pods = OrderedMap::new();
    let mut look_again = None;
    let mut current_healthy = healthy_others;
    for pod in pods.iter().filter(|pod| !pod.metadata.is_terminating()) {
        let name = &pod.metadata.name;
        let allowed = budget.status.disrupted_pods.get(name);
        let until = allowed.map(|at| at.0 + DELETION_TIMEOUT).filter(|until| *until > now.0);
        if let (Some(at), Some(until)) = (allowed, until) {
            let wait = until.since(now.0);
            look_again = Some(look_again.map_or(wait, |known: Span| known.min(wait)));
            disrupted_pods.insert(name.clone(), *at);
        } else if pod.is_ready() {
            current_healthy += 1;
        }
    }
    // A budget without pods allows nothing: they may come before it is counted again.
    let allowed = if expected.pods > 0 { current_healthy - expected.healthy } else { 0 };
    let mut next = budget.clone();
    next.status = PodDisruptionBudgetStatus {
        observed_generation: budget.metadata.generation,
        disrupted_pods,
        disruptions_allowed: allowed.max(0),
        current_healthy,
        desired_healthy: expected.healthy,
        expected_pods: expected.pods,
        conditions: std::mem::take(&mut next.status.conditions),
    };
    next.tell_whether_allowed(now);
    (next.status, look_again)
}

/// The status of a budget whose pods could not be counted: nobody may be evicted.
///
/// Source: as above, `failSafe`.
#[must_use]
pub fn failed(budget: &PodDisruptionBudget, why: &str, now: Time) -> PodDisruptionBudgetStatus {
    let mut status = budget.status.clone();
    status.disruptions_allowed = 0;
    let condition = Condition::new(DISRUPTION_ALLOWED, false, SYNC_FAILED, why.into());
    status.conditions.set(condition, now);
    status
}

/// Who manages a pod, and how many replicas that wants: a Deployment counts for its ReplicaSets.
///
/// Source: as above, `finders`.
pub(super) fn scale_of(
    caches: &Caches,
    pod: &Pod,
    owner: &OwnerReference,
) -> Result<(Uid, i32), String> {
    let key =
        |name: &Str| ObjectKey { namespace: pod.metadata.namespace.clone(), name: name.clone() };
    let found = caches.object(owner.kind, &key(&owner.name));
    let found = found.filter(|found| found.meta().uid == owner.uid);
    let Some(found) = found else {
        return Err(format!("found no controllers for pod \"{}\"", pod.metadata.name));
    };
    if let Some(above) = found.meta().controller().filter(|above| above.kind == Kind::Deployment)
        && let Some(deployment) = caches.get::<Deployment>(&key(&above.name))
        && deployment.meta().uid == above.uid
    {
        return Ok((above.uid, deployment.spec.replicas));
    }
    let custom = || found.to_json().pointer("/spec/replicas")?.as_i64()?.try_into().ok();
    let is_custom = matches!(owner.kind, Kind::Custom(_));
    let replicas = if is_custom { custom() } else { found.replicas() };
    let (plural, group) = (owner.kind.plural(), owner.kind.group());
    let dot = if group.is_empty() { "" } else { "." };
    let missing = || format!("{plural}{dot}{group} does not implement the scale subresource");
    replicas.map(|replicas| (owner.uid, replicas)).ok_or_else(missing)
}

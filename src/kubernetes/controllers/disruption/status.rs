//! Computes the expected, desired healthy and current healthy pod counts of a PodDisruptionBudget.
//!
//! Source: kubernetes/kubernetes:pkg/controller/disruption/disruption.go.

use std::sync::Arc;

use crate::api::custom_resources::ScalePaths;
use crate::api::pod_disruption_budget::{
    DISRUPTION_ALLOWED, PodDisruptionBudgetStatus, SYNC_FAILED,
};
use crate::api::{
    Condition, Deployment, IntOrString, Kind, Object, ObjectKey, OwnerReference, Pod,
    PodDisruptionBudget, Resource, Str, Time, Uid,
};
use crate::kernel::{OrderedMap, Span};

use super::super::informers::Caches;

/// How long an evicted pod counts as disrupted if its deletion is not observed.
/// Source: as above, `DeletionTimeout`.
const DELETION_TIMEOUT: Span = Span::mins(2);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExpectedPodCounts {
    /// The expected number of pods.
    pub pods: i32,
    /// The minimum number of healthy pods.
    pub healthy: i32,
    /// The names of the pods that have no controller. They are listed only if the budget depends on
    /// controllers' replica counts.
    pub unmanaged: Vec<Str>,
}

/// Computes a budget's expected counts. `controller_scale` returns the UID and replica count of a pod's
/// controller.
///
/// Errors: a pod's controller has no replica count.
/// Source: as above, `getExpectedPodCount`.
pub fn expected_pod_counts(
    budget: &PodDisruptionBudget,
    pods: &[&Arc<Pod>],
    controller_scale: impl Fn(&Pod, &OwnerReference) -> Result<(Uid, i32), String>,
) -> Result<ExpectedPodCounts, String> {
    let spec = &budget.spec;
    let (bound, is_max_unavailable) = match (&spec.max_unavailable, &spec.min_available) {
        (Some(bound), _) => (bound, true),
        (None, Some(IntOrString::Int(healthy))) => {
            let pods = i32::try_from(pods.len()).unwrap_or(i32::MAX);
            return Ok(ExpectedPodCounts { pods, healthy: *healthy, unmanaged: Vec::new() });
        }
        (None, Some(bound)) => (bound, false),
        (None, None) => return Ok(ExpectedPodCounts::default()),
    };
    let mut scales = OrderedMap::new();
    let mut unmanaged = Vec::new();
    for pod in pods {
        match pod.metadata.controller() {
            None => unmanaged.push(pod.metadata.name.clone()),
            Some(owner) => {
                let (uid, replicas) = controller_scale(pod, owner)?;
                scales.insert(uid, replicas);
            }
        }
    }
    let pods = scales.values().sum();
    let bound = bound.scaled(pods, true)?;
    let healthy = if is_max_unavailable { (pods - bound).max(0) } else { bound };
    Ok(ExpectedPodCounts { pods, healthy, unmanaged })
}

/// The budget's new status and the requeue delay.
///
/// Source: as above, `buildDisruptedPodMap`, `countHealthyPods`, `updatePdbStatus`.
pub fn compute_status(
    budget: &PodDisruptionBudget,
    pods: &[&Arc<Pod>],
    expected: &ExpectedPodCounts,
    now: Time,
) -> (PodDisruptionBudgetStatus, Option<Span>) {
    build_status(budget, (pods, 0), expected, now)
}

/// Equivalent to [`expected_pod_counts`] and [`compute_status`], but uses the cached counts. Returns `None`
/// on an error, because a full scan is needed to find the first pod that causes it.
pub(super) fn status_from_counts(
    caches: &Caches,
    budget: &PodDisruptionBudget,
    now: Time,
) -> Option<(ExpectedPodCounts, (PodDisruptionBudgetStatus, Option<Span>))> {
    let counts = caches.budget_counts(&budget.key())?;
    let scale = |pod: &Pod, owner: &OwnerReference| controller_scale(caches, pod, owner);
    let mut expected = expected_pod_counts(budget, &counts.sample_pod_per_owner(), scale).ok()?;
    let spec = &budget.spec;
    if spec.max_unavailable.is_none() && matches!(spec.min_available, Some(IntOrString::Int(_))) {
        expected.pods = counts.pods;
    }
    let key = |name: &Str| ObjectKey::new(budget.metadata.namespace.clone(), name.clone());
    let disrupted =
        budget.status.disrupted_pods.keys().filter_map(|name| caches.get::<Pod>(&key(name)));
    let disrupted: Vec<&Arc<Pod>> = disrupted.filter(|pod| budget.selects(pod)).collect();
    let healthy = disrupted.iter().filter(|pod| !pod.metadata.is_terminating() && pod.is_ready());
    let others = counts.healthy - i32::try_from(healthy.count()).ok()?;
    let status = build_status(budget, (&disrupted, others), &expected, now);
    Some((expected, status))
}

/// Builds the budget's status from `pods`. `healthy_others` is the number of additional healthy, undisrupted
/// pods that are not in that list.
fn build_status(
    budget: &PodDisruptionBudget,
    (pods, healthy_others): (&[&Arc<Pod>], i32),
    expected: &ExpectedPodCounts,
    now: Time,
) -> (PodDisruptionBudgetStatus, Option<Span>) {
    let mut disrupted_pods = OrderedMap::new();
    let mut requeue_after = None;
    let mut current_healthy = healthy_others;
    for pod in pods.iter().filter(|pod| !pod.metadata.is_terminating()) {
        let name = &pod.metadata.name;
        let allowed = budget.status.disrupted_pods.get(name);
        let until = allowed.map(|at| at.0 + DELETION_TIMEOUT).filter(|until| *until > now.0);
        if let (Some(at), Some(until)) = (allowed, until) {
            let wait = until.since(now.0);
            requeue_after = Some(requeue_after.map_or(wait, |current: Span| current.min(wait)));
            disrupted_pods.insert(name.clone(), *at);
        } else if pod.is_ready() {
            current_healthy += 1;
        }
    }
    // A budget without pods allows no disruptions, since pods may appear before the next sync.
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
    (next.status, requeue_after)
}

/// Returns the status to use when the pods could not be counted. It allows no disruptions.
///
/// Source: as above, `failSafe`.
pub fn fail_safe_status(
    budget: &PodDisruptionBudget,
    message: &str,
    now: Time,
) -> PodDisruptionBudgetStatus {
    let mut status = budget.status.clone();
    status.disruptions_allowed = 0;
    let condition = Condition::new(DISRUPTION_ALLOWED, false, SYNC_FAILED, message.into());
    status.conditions.set(condition, now);
    status
}

/// The UID and replica count of a pod's controller. A ReplicaSet resolves to its Deployment.
///
/// Source: as above, `finders`.
pub(super) fn controller_scale(
    caches: &Caches,
    pod: &Pod,
    owner: &OwnerReference,
) -> Result<(Uid, i32), String> {
    let key =
        |name: &Str| ObjectKey { namespace: pod.metadata.namespace.clone(), name: name.clone() };
    let controller = caches.object(owner.kind, &key(&owner.name));
    let controller = controller.filter(|controller| controller.meta().uid == owner.uid);
    let Some(controller) = controller else {
        return Err(format!("found no controllers for pod \"{}\"", pod.metadata.name));
    };
    if let Some(parent) =
        controller.meta().controller().filter(|parent| parent.kind == Kind::Deployment)
        && let Some(deployment) = caches.get::<Deployment>(&key(&parent.name))
        && deployment.meta().uid == parent.uid
    {
        return Ok((parent.uid, deployment.spec.replicas));
    }
    let (plural, group) = (controller.kind().plural(), owner.kind.group());
    let dot = if group.is_empty() { "" } else { "." };
    let missing = || format!("{plural}{dot}{group} does not implement the scale subresource");
    if matches!(owner.kind, Kind::Custom(_))
        && let name = ObjectKey::new("", format!("{plural}.{group}"))
        && let Some(Object::Stored(crd)) = caches.object(Kind::CustomResourceDefinition, &name)
    {
        let paths = ScalePaths::find(&crd, &controller).ok_or_else(missing)?;
        return Ok((owner.uid, paths.desired_replicas(&controller)?));
    }
    let replicas = controller.replicas();
    replicas.map(|replicas| (owner.uid, replicas)).ok_or_else(missing)
}

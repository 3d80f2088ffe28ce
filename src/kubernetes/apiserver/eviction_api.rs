//! The Eviction API: checks a pod's PodDisruptionBudget and records the disruption in it.
//!
//! The budget is updated first with a conditional write, so two evictions cannot both use the last allowed
//! disruption. Then the pod is deleted.
//!
//! Simplified: budgets are read from the cache, whereas upstream lists them from etcd. The resource version
//! detects concurrent changes.
//! Source: kubernetes/kubernetes:pkg/registry/core/pod/storage/eviction.go.

use std::sync::Arc;

use crate::api::pod_disruption_budget::{ALWAYS_ALLOW, DISRUPTION_ALLOWED, SYNC_FAILED};
use crate::api::{ConditionStatus, Kind, Object, Pod, PodDisruptionBudget, PodPhase, Str, Time};
use crate::kernel::SimTime;
use crate::wire::api::{Status, StatusReason};

use super::admission::{AdmissionStop, Attributes};
use super::status_errors::{error_status, forbidden};

/// The maximum number of evictions that the disruption controller has not confirmed.
/// Source: as above, `MaxDisruptedPodSize`.
const MAX_DISRUPTED_PODS: usize = 2_000;

/// Checks whether the pod may be evicted now.
///
/// Errors: `TooManyRequests` if the budget blocks the eviction, `InternalError` if several budgets match, or
/// the budget must be updated first.
pub(super) fn check_eviction(call: &Attributes<'_>, pod: &Pod) -> Result<(), AdmissionStop> {
    // Finished, pending and terminating pods do not count as disruptions.
    let ignores_budget =
        pod.is_terminal() || pod.status.phase == PodPhase::Pending || pod.metadata.is_terminating();
    if ignores_budget {
        return Ok(());
    }
    let budgets: Vec<&Arc<PodDisruptionBudget>> = call
        .list_in_namespace::<PodDisruptionBudget>()
        .filter(|budget| budget.selects(pod))
        .collect();
    let budget = match budgets.as_slice() {
        [] => return Ok(()),
        [budget] => *budget,
        _ => {
            let message = "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.";
            return Err(error_status(StatusReason::InternalError, message).into());
        }
    };
    let name = &budget.metadata.name;
    if call.has_completed_write(Kind::PodDisruptionBudget, name) || can_evict_unhealthy(pod, budget)
    {
        return Ok(());
    }
    check_disruption_allowed(budget)?;
    let mut next = PodDisruptionBudget::clone(budget);
    next.status.disruptions_allowed -= 1;
    if next.status.disruptions_allowed == 0 {
        next.tell_whether_allowed(call.now);
    }
    let second = Time(SimTime::from_secs(call.now.0.as_secs()));
    next.status.disrupted_pods.insert(pod.metadata.name.clone(), second);
    Err(AdmissionStop::NeedsWrite(Object::from(next)))
}

/// Whether the pod is unready and exempt from the budget, either by `AlwaysAllow` or because enough pods are
/// healthy.
fn can_evict_unhealthy(pod: &Pod, budget: &PodDisruptionBudget) -> bool {
    let status = &budget.status;
    let always = budget.spec.unhealthy_pod_eviction_policy.as_deref() == Some(ALWAYS_ALLOW);
    let enough = status.current_healthy >= status.desired_healthy && status.desired_healthy > 0;
    !pod.is_ready() && (always || enough)
}

/// Checks that the budget allows one more disruption.
///
/// Source: as above, `checkAndDecrement`.
fn check_disruption_allowed(budget: &PodDisruptionBudget) -> Result<(), Status> {
    let (name, status) = (&budget.metadata.name, &budget.status);
    if status.observed_generation < budget.metadata.generation {
        return Err(budget_violation_error(format!(
            "The disruption budget {name} is still being processed by the server."
        )));
    }
    if status.disrupted_pods.len() > MAX_DISRUPTED_PODS {
        let message =
            "DisruptedPods map too big - too many evictions not confirmed by PDB controller";
        return Err(forbidden(Kind::PodDisruptionBudget, name, message));
    }
    if status.disruptions_allowed > 0 {
        return Ok(());
    }
    let (desired, current) = (status.desired_healthy, status.current_healthy);
    let condition = status.conditions.get(&DISRUPTION_ALLOWED).filter(|condition| {
        condition.status == ConditionStatus::False && !condition.message.is_empty()
    });
    let prefix = format!("The disruption budget {name} does not allow evicting pods currently");
    Err(budget_violation_error(match condition {
        Some(condition) if condition.reason == SYNC_FAILED => {
            format!("{prefix} because it failed sync: {}", condition.message)
        }
        _ if current <= desired => format!(
            "The disruption budget {name} needs {desired} healthy pods and has {current} currently"
        ),
        Some(condition) => format!("{prefix} ({}): {}", condition.reason, condition.message),
        None => prefix,
    }))
}

fn budget_violation_error(cause: String) -> Status {
    let message = "Cannot evict pod as it would violate the pod's disruption budget.";
    Status { cause: Str::from(cause), ..error_status(StatusReason::TooManyRequests, message) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Condition;
    use crate::api::well_known_constants::READY;

    fn disruption_budget_with_status(
        allowed: i32,
        healthy: i32,
        desired: i32,
    ) -> PodDisruptionBudget {
        let mut budget = PodDisruptionBudget::default();
        budget.metadata.name = "web".into();
        let status = &mut budget.status;
        (status.disruptions_allowed, status.current_healthy) = (allowed, healthy);
        status.desired_healthy = desired;
        budget
    }

    /// Source: kubernetes/kubernetes:pkg/registry/core/pod/storage/eviction_test.go.
    #[test]
    fn blocked_eviction_reports_the_cause() {
        let cause = |budget: &PodDisruptionBudget| {
            check_disruption_allowed(budget)
                .err()
                .map(|status| (status.reason.code(), status.cause.to_string()))
        };
        assert_eq!(cause(&disruption_budget_with_status(1, 3, 2)), None);
        let needs = "The disruption budget web needs 3 healthy pods and has 3 currently";
        assert_eq!(cause(&disruption_budget_with_status(0, 3, 3)), Some((429, needs.to_owned())));
        let mut new = disruption_budget_with_status(1, 3, 2);
        new.metadata.generation = 1;
        let busy = "The disruption budget web is still being processed by the server.";
        assert_eq!(cause(&new), Some((429, busy.to_owned())));
        let mut failed = disruption_budget_with_status(0, 0, 0);
        let condition = Condition::new(DISRUPTION_ALLOWED, false, SYNC_FAILED, "hoge".into());
        failed.status.conditions.set(condition, Time::default());
        let message = "The disruption budget web does not allow evicting pods currently because it failed sync: hoge";
        assert_eq!(cause(&failed), Some((429, message.to_owned())));
    }

    #[test]
    fn unready_pod_is_evictable_while_enough_pods_are_healthy() {
        let mut pod = Pod::default();
        assert!(can_evict_unhealthy(&pod, &disruption_budget_with_status(0, 2, 2)));
        assert!(!can_evict_unhealthy(&pod, &disruption_budget_with_status(0, 1, 2)));
        let mut lenient = disruption_budget_with_status(0, 1, 2);
        lenient.spec.unhealthy_pod_eviction_policy = Some(ALWAYS_ALLOW.into());
        assert!(can_evict_unhealthy(&pod, &lenient));
        let ready = Condition::new(READY, true, Str::new(), Str::new());
        pod.status.conditions.set(ready, Time::default());
        assert!(!can_evict_unhealthy(&pod, &lenient));
    }
}

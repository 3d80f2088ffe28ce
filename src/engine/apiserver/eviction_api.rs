//! The Eviction API: checks a pod's PodDisruptionBudget and records the disruption in it.
//!
//! The budget is written first, over the version that was read, so that two evictions cannot both
//! take the last place; then the pod is deleted.
//!
//! Simplified: budgets are read from the cache, where upstream lists them from etcd; a budget that
//! is written meanwhile is noticed by its version.
//! Source: kubernetes/kubernetes:pkg/registry/core/pod/storage/eviction.go.

use std::sync::Arc;

use crate::api::pod_disruption_budget::{ALWAYS_ALLOW, DISRUPTION_ALLOWED, SYNC_FAILED};
use crate::api::{ConditionStatus, Kind, Object, Pod, PodDisruptionBudget, PodPhase, Str, Time};
use crate::kernel::SimTime;
use crate::wire::api::{Status, StatusReason};

use super::admission::{Attributes, Stop};
use super::status_errors::{forbidden, refuse};

/// More evictions that the disruption controller has not seen yet are not allowed.
/// Source: as above, `MaxDisruptedPodSize`.
const UNSEEN_MAX: usize = 2_000;

/// Whether the pod of this call may be evicted now.
///
/// Errors: `TooManyRequests` while its budget does not allow it, `InternalError` when it has several
/// budgets; or the budget must be written first.
pub(super) fn may_evict(call: &Attributes<'_>, pod: &Pod) -> Result<(), Stop> {
    // Whoever does not run, or is going already, is no loss.
    let is_no_loss =
        pod.is_terminal() || pod.status.phase == PodPhase::Pending || pod.metadata.is_terminating();
    if is_no_loss {
        return Ok(());
    }
    let budgets: Vec<&Arc<PodDisruptionBudget>> =
        call.in_namespace::<PodDisruptionBudget>().filter(|budget| budget.selects(pod)).collect();
    let budget = match budgets.as_slice() {
        [] => return Ok(()),
        [one] => *one,
        _ => {
            let why = "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.";
            return Err(refuse(StatusReason::InternalError, why).into());
        }
    };
    let name = &budget.metadata.name;
    if call.is_written(Kind::PodDisruptionBudget, name) || is_unhealthy_and_free(pod, budget) {
        return Ok(());
    }
    allows(budget)?;
    let mut next = PodDisruptionBudget::clone(budget);
    next.status.disruptions_allowed -= 1;
    if next.status.disruptions_allowed == 0 {
        next.tell_whether_allowed(call.now);
    }
    let second = Time(SimTime::from_secs(call.now.0.as_secs()));
    next.status.disrupted_pods.insert(pod.metadata.name.clone(), second);
    Err(Stop::First(Object::from(next)))
}

/// Whether the pod is not ready, and its budget does not hold such a pod: always, or while enough
/// others are healthy.
fn is_unhealthy_and_free(pod: &Pod, budget: &PodDisruptionBudget) -> bool {
    let status = &budget.status;
    let always = budget.spec.unhealthy_pod_eviction_policy.as_deref() == Some(ALWAYS_ALLOW);
    let enough = status.current_healthy >= status.desired_healthy && status.desired_healthy > 0;
    !pod.is_ready() && (always || enough)
}

/// Whether the budget has a disruption to give.
///
/// Source: as above, `checkAndDecrement`.
fn allows(budget: &PodDisruptionBudget) -> Result<(), Status> {
    let (name, status) = (&budget.metadata.name, &budget.status);
    if status.observed_generation < budget.metadata.generation {
        return Err(too_many(format!(
            "The disruption budget {name} is still being processed by the server."
        )));
    }
    if status.disrupted_pods.len() > UNSEEN_MAX {
        let why = "DisruptedPods map too big - too many evictions not confirmed by PDB controller";
        return Err(forbidden(Kind::PodDisruptionBudget, name, why));
    }
    if status.disruptions_allowed > 0 {
        return Ok(());
    }
    let (desired, current) = (status.desired_healthy, status.current_healthy);
    let why = status.conditions.get(&DISRUPTION_ALLOWED).filter(|condition| {
        condition.status == ConditionStatus::False && !condition.message.is_empty()
    });
    let now = format!("The disruption budget {name} does not allow evicting pods currently");
    Err(too_many(match why {
        Some(why) if why.reason == SYNC_FAILED => {
            format!("{now} because it failed sync: {}", why.message)
        }
        _ if current <= desired => format!(
            "The disruption budget {name} needs {desired} healthy pods and has {current} currently"
        ),
        Some(why) => format!("{now} ({}): {}", why.reason, why.message),
        None => now,
    }))
}

fn too_many(cause: String) -> Status {
    let message = "Cannot evict pod as it would violate the pod's disruption budget.";
    Status { cause: Str::from(cause), ..refuse(StatusReason::TooManyRequests, message) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Condition;
    use crate::api::well_known_constants::READY;

    fn budget(allowed: i32, healthy: i32, desired: i32) -> PodDisruptionBudget {
        let mut budget = PodDisruptionBudget::default();
        budget.metadata.name = "web".into();
        let status = &mut budget.status;
        (status.disruptions_allowed, status.current_healthy) = (allowed, healthy);
        status.desired_healthy = desired;
        budget
    }

    /// Source: kubernetes/kubernetes:pkg/registry/core/pod/storage/eviction_test.go.
    #[test]
    fn a_budget_says_why_it_lets_nobody_go() {
        let cause = |budget: &PodDisruptionBudget| {
            allows(budget).err().map(|status| (status.reason.code(), status.cause.to_string()))
        };
        assert_eq!(cause(&budget(1, 3, 2)), None);
        let needs = "The disruption budget web needs 3 healthy pods and has 3 currently";
        assert_eq!(cause(&budget(0, 3, 3)), Some((429, needs.to_owned())));
        let mut new = budget(1, 3, 2);
        new.metadata.generation = 1;
        let busy = "The disruption budget web is still being processed by the server.";
        assert_eq!(cause(&new), Some((429, busy.to_owned())));
        let mut failed = budget(0, 0, 0);
        let condition = Condition::new(DISRUPTION_ALLOWED, false, SYNC_FAILED, "hoge".into());
        failed.status.conditions.set(condition, Time::default());
        let why = "The disruption budget web does not allow evicting pods currently because it failed sync: hoge";
        assert_eq!(cause(&failed), Some((429, why.to_owned())));
    }

    #[test]
    fn a_pod_that_is_not_ready_may_go_while_enough_others_are() {
        let mut pod = Pod::default();
        assert!(is_unhealthy_and_free(&pod, &budget(0, 2, 2)));
        assert!(!is_unhealthy_and_free(&pod, &budget(0, 1, 2)));
        let mut lenient = budget(0, 1, 2);
        lenient.spec.unhealthy_pod_eviction_policy = Some(ALWAYS_ALLOW.into());
        assert!(is_unhealthy_and_free(&pod, &lenient));
        let ready = Condition::new(READY, true, Str::new(), Str::new());
        pod.status.conditions.set(ready, Time::default());
        assert!(!is_unhealthy_and_free(&pod, &lenient));
    }
}

//! Checks that evictions respect PodDisruptionBudgets.
//!
//! The API server approves an eviction by adding the pod to `status.disruptedPods`, and then deletes the pod.
//! Every approval must therefore leave enough healthy pods, and every eviction of a healthy pod must have
//! been approved.
//!
//! A PodDisruptionBudget does not prevent involuntary disruptions. When an approved eviction is checked,
//! involuntary disruptions that the disruption controller has not yet reported are ignored.
//! Source: kubernetes.io/docs/concepts/workloads/pods/disruptions.

use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{IntOrString, Kind, ObjectKey, Pod, PodDisruptionBudget, Str};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::observe::{CommittedState, ObjectChange};

use super::{GuaranteeViolation, downcast_to_pod, is_active};

/// The condition reason that the Eviction API sets on a pod.
const EVICTED: &str = "EvictionByEvictionAPI";

#[derive(Clone, Debug, Default)]
pub(super) struct BudgetChecker {
    histories: OrderedMap<ObjectKey, BudgetHistory>,
}

#[derive(Clone, Debug, Default)]
struct BudgetHistory {
    /// The number of healthy pods lost without an approved eviction since the budget's status was last
    /// accurate.
    unreported: i32,
    /// Pods whose eviction was granted but has not happened yet.
    granted: OrderedSet<Str>,
}

impl BudgetChecker {
    pub(super) fn on_change(
        &mut self,
        change: &ObjectChange,
        model: &CommittedState,
    ) -> Option<GuaranteeViolation> {
        if change.kind == Kind::Pod {
            return self.on_pod_change(change, model);
        }
        if change.kind != Kind::PodDisruptionBudget {
            return None;
        }
        let Some(new) = change.new.as_ref().and_then(|object| object.as_kind()) else {
            self.histories.remove(&change.key);
            return None;
        };
        let old = change.old.as_ref()?.as_kind::<PodDisruptionBudget>()?;
        self.on_budget_change(old, new, model)
    }

    fn on_budget_change(
        &mut self,
        old: &PodDisruptionBudget,
        new: &PodDisruptionBudget,
        model: &CommittedState,
    ) -> Option<GuaranteeViolation> {
        let history = self.histories.entry(new.metadata.key()).or_default();
        let disrupted = &new.status.disrupted_pods;
        let pods = model.in_namespace(Kind::Pod, &new.metadata.namespace);
        let healthy = pods.filter_map(|pod| downcast_to_pod(Some(pod))).filter(|pod| {
            new.selects(pod) && is_healthy(pod) && !disrupted.contains_key(&pod.metadata.name)
        });
        let healthy = i32::try_from(healthy.count()).unwrap_or(i32::MAX);
        let is_grant = new.status.disruptions_allowed < old.status.disruptions_allowed;
        let is_new = |name: &&Str| old.status.disrupted_pods.get(*name) != disrupted.get(*name);
        let Some(name) = disrupted.keys().find(is_new).filter(|_| is_grant) else {
            if new.status.current_healthy == healthy {
                history.unreported = 0;
            }
            return None;
        };
        history.granted.insert(name.clone());
        // Simplified: if the required number of healthy pods depends on the workload's replica count, it is
        // read from the budget's status.
        let needed = match new.spec.min_available {
            Some(IntOrString::Int(count)) => count,
            Some(IntOrString::String(_)) | None => new.status.desired_healthy,
        };
        (healthy + history.unreported < needed).then(|| {
            let values = format!("eviction {name}, healthy {healthy} < {needed}");
            GuaranteeViolation::new(Kind::PodDisruptionBudget, &new.metadata.key(), values)
        })
    }

    fn on_pod_change(
        &mut self,
        change: &ObjectChange,
        model: &CommittedState,
    ) -> Option<GuaranteeViolation> {
        let old = downcast_to_pod(change.old.as_ref()).filter(|pod| is_healthy(pod))?;
        let new = downcast_to_pod(change.new.as_ref());
        if new.is_some_and(is_healthy) {
            return None;
        }
        let is_evicted = new.is_some_and(|pod| {
            let condition = pod.status.conditions.get(&DISRUPTION_TARGET);
            pod.metadata.is_terminating()
                && condition.is_some_and(|condition| condition.reason == EVICTED)
        });
        let budgets = model.in_namespace(Kind::PodDisruptionBudget, &old.metadata.namespace);
        let budgets = budgets.filter_map(|object| object.as_kind::<PodDisruptionBudget>());
        let mut found = None;
        for budget in budgets.filter(|budget| budget.selects(old)) {
            let (key, name) = (budget.metadata.key(), &old.metadata.name);
            let history = self.histories.entry(key.clone()).or_default();
            if !is_evicted {
                history.unreported += i32::from(!budget.status.disrupted_pods.contains_key(name));
            } else if !history.granted.remove(name) {
                let values = format!("eviction {name}, disruptedPods []");
                found = Some(GuaranteeViolation::new(Kind::PodDisruptionBudget, &key, values));
            }
        }
        found
    }
}

fn is_healthy(pod: &Pod) -> bool {
    is_active(pod) && pod.is_ready()
}

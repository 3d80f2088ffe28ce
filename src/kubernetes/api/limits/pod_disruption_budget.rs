//! PodDisruptionBudget: limits how many pods voluntary disruptions may take down at once.
//!
//! A budget restricts only the Eviction API. It does not protect pods from deletions or crashes.

use crate::kernel::OrderedMap;

use serde::{Deserialize, Serialize};

use crate::api::conditions::Condition;
use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::{Describe, status_with_conditions};
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::LabelSelector;
use crate::api::meta::{ObjectMeta, Str, Time};
use crate::api::printer_columns::Column;
use crate::api::validation::{FieldError, workloads};
use crate::api::{Conditions, Pod};

/// The type of the condition that reports whether a pod can currently be evicted.
/// Source: kubernetes/api:policy/v1/types.go, `DisruptionAllowedCondition`.
pub const DISRUPTION_ALLOWED: Str = arcstr::literal!("DisruptionAllowed");
/// The condition's reason when the controller failed to compute the status.
/// Source: as above, `SyncFailedReason`.
pub const SYNC_FAILED: Str = arcstr::literal!("SyncFailed");

/// Allows evicting unhealthy pods regardless of the budget.
pub const ALWAYS_ALLOW: &str = "AlwaysAllow";
/// The default: unhealthy pods can be evicted only while enough others are healthy.
const IF_HEALTHY_BUDGET: &str = "IfHealthyBudget";

/// Limits the number of pods that are voluntarily disrupted at once.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodDisruptionBudget {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: PodDisruptionBudgetSpec,
    /// The observed state.
    pub status: PodDisruptionBudgetStatus,
}

/// The desired state of a PodDisruptionBudget.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodDisruptionBudgetSpec {
    /// The minimum number of healthy pods. Percentages round up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_available: Option<IntOrString>,
    /// Selects the pods that the budget applies to. An unset selector matches no pods, and an empty selector
    /// matches all pods in the namespace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub selector: Option<LabelSelector>,
    /// The maximum number of unavailable pods. Percentages round up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_unavailable: Option<IntOrString>,
    /// `IfHealthyBudget` (default) or `AlwaysAllow`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unhealthy_pod_eviction_policy: Option<Str>,
}

/// The status computed by the disruption controller and updated by evictions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodDisruptionBudgetStatus {
    /// The generation last observed by the controller.
    pub observed_generation: i64,
    /// The eviction times of pods whose deletion has not been observed yet.
    #[serde(skip_serializing_if = "OrderedMap::is_empty")]
    pub disrupted_pods: OrderedMap<Str, Time>,
    /// The number of evictions currently allowed.
    pub disruptions_allowed: i32,
    /// The number of healthy pods.
    pub current_healthy: i32,
    /// The minimum number of healthy pods.
    pub desired_healthy: i32,
    /// The expected total number of pods.
    pub expected_pods: i32,
    /// The `DisruptionAllowed` condition.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

impl PodDisruptionBudget {
    /// Whether the budget covers `pod`.
    pub fn selects(&self, pod: &Pod) -> bool {
        self.metadata.namespace == pod.metadata.namespace
            && self
                .spec
                .selector
                .as_ref()
                .is_some_and(|selector| selector.matches(&pod.metadata.labels))
    }

    /// Updates the `DisruptionAllowed` condition from `disruptions_allowed`.
    ///
    /// Source: kubernetes/component-helpers:apps/poddisruptionbudget/helpers.go,
    /// `UpdateDisruptionAllowedCondition`.
    pub fn tell_whether_allowed(&mut self, now: Time) {
        let allowed = self.status.disruptions_allowed > 0;
        let reason = if allowed {
            arcstr::literal!("SufficientPods")
        } else {
            arcstr::literal!("InsufficientPods")
        };
        let condition = Condition::new(DISRUPTION_ALLOWED, allowed, reason, Str::new());
        self.status.conditions.set(condition, now);
    }
}

fn format_bound(bound: Option<&IntOrString>) -> String {
    bound.map_or_else(|| "N/A".to_owned(), ToString::to_string)
}

impl Describe for PodDisruptionBudget {
    const FACTS: KindMetadata = facts!(
        PodDisruptionBudget,
        "poddisruptionbudgets",
        ["pdb"],
        "policy/v1",
        NAMESPACED,
        "poddisruptionbudgets",
        COUNTED,
        Simulated
    );
    const TYPICAL_SIZE: usize = 900;
    status_with_conditions!();
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Min Available", |pdb, _| format_bound(pdb.spec.min_available.as_ref())),
        Column::new("Max Unavailable", |pdb, _| format_bound(pdb.spec.max_unavailable.as_ref())),
        Column::new("Allowed Disruptions", |pdb, _| pdb.status.disruptions_allowed.to_string()),
        Column::AGE,
    ];

    fn prepare_for_create(&mut self) {
        self.status = PodDisruptionBudgetStatus::default();
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }

    /// Source: kubernetes/kubernetes:pkg/apis/policy/validation/validation.go,
    /// `ValidatePodDisruptionBudgetSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        let spec = &self.spec;
        if spec.min_available.is_some() && spec.max_unavailable.is_some() {
            let detail = "minAvailable and maxUnavailable cannot be both set";
            errors.push(FieldError::invalid("spec", "", detail));
        }
        for (field, value) in
            [("minAvailable", &spec.min_available), ("maxUnavailable", &spec.max_unavailable)]
        {
            let path = format!("spec.{field}");
            let Some(value) = value else { continue };
            workloads::check_int_or_percent(value, &path, errors);
            if matches!(value, IntOrString::String(_)) && value.scaled(100, true) > Ok(100) {
                let detail = "must not be greater than 100%";
                errors.push(FieldError::invalid_text(path, &value.to_string(), detail));
            }
        }
        let policies = [ALWAYS_ALLOW, IF_HEALTHY_BUDGET];
        let policy = spec.unhealthy_pod_eviction_policy.as_deref();
        if let Some(other) = policy.filter(|policy| !policies.contains(policy)) {
            let path = "spec.unhealthyPodEvictionPolicy";
            errors.push(FieldError::not_supported(path, other, &policies));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::json;

    #[test]
    fn validates_bounds_and_eviction_policy() {
        let error_count = |spec: serde_json::Value| {
            let json = json!({"metadata": {"name": "web"}, "spec": spec});
            let mut errors = Vec::new();
            Object::from_json(Kind::PodDisruptionBudget, json)
                .expect("a budget")
                .check(&mut errors);
            errors.len()
        };
        assert_eq!(error_count(json!({"minAvailable": "100%"})), 0);
        assert_eq!(error_count(json!({"minAvailable": 1, "maxUnavailable": 1})), 1);
        assert_eq!(error_count(json!({"maxUnavailable": "101%"})), 1);
        assert_eq!(error_count(json!({"maxUnavailable": -1})), 1);
        assert_eq!(error_count(json!({"unhealthyPodEvictionPolicy": "Never"})), 1);
    }

    #[test]
    fn missing_selector_matches_no_pods_and_empty_selector_matches_all() {
        let pod = Pod::default();
        let mut budget = PodDisruptionBudget::default();
        assert!(!budget.selects(&pod));
        budget.spec.selector = Some(LabelSelector::default());
        assert!(budget.selects(&pod));
    }
}

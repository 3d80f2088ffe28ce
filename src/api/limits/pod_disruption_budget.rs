//! PodDisruptionBudget: limits how many pods voluntary disruptions may take down at once.
//!
//! It binds those who ask politely, by the eviction API; a deletion and a crash do not ask.

use crate::kernel::OrderedMap;

use serde::{Deserialize, Serialize};

use crate::api::conditions::Condition;
use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::{Describe, status_with_conditions};
use crate::api::kind_metadata::{Facts, facts};
use crate::api::labels::LabelSelector;
use crate::api::meta::{ObjectMeta, Str, Time};
use crate::api::printer_columns::Column;
use crate::api::validation::{FieldError, workloads};
use crate::api::{Conditions, Pod};

/// Condition: whether a pod may be evicted now.
/// Source: kubernetes/api:policy/v1/types.go, `DisruptionAllowedCondition`.
pub const DISRUPTION_ALLOWED: Str = arcstr::literal!("DisruptionAllowed");
/// Its reason when the controller could not count.
/// Source: as above, `SyncFailedReason`.
pub const SYNC_FAILED: Str = arcstr::literal!("SyncFailed");

/// Lets unhealthy pods go whatever the budget says.
pub const ALWAYS_ALLOW: &str = "AlwaysAllow";
/// The default: unhealthy pods may go while enough others are healthy.
const IF_HEALTHY_BUDGET: &str = "IfHealthyBudget";

/// How many pods may be missing on purpose at once.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodDisruptionBudget {
    /// Name.
    pub metadata: ObjectMeta,
    /// What is wanted.
    pub spec: PodDisruptionBudgetSpec,
    /// What was counted.
    pub status: PodDisruptionBudgetStatus,
}

/// The wanted state of a budget.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodDisruptionBudgetSpec {
    /// So many pods stay healthy; percentages round up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_available: Option<IntOrString>,
    /// Which pods it is for; missing means none, empty means all of the namespace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub selector: Option<LabelSelector>,
    /// At most so many are missing; percentages round up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_unavailable: Option<IntOrString>,
    /// `IfHealthyBudget` (default) or `AlwaysAllow`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unhealthy_pod_eviction_policy: Option<Str>,
}

/// What the disruption controller counted, and what evictions have used up since.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodDisruptionBudgetStatus {
    /// The generation these numbers belong to.
    pub observed_generation: i64,
    /// Pods whose eviction was allowed and that are not seen to go yet, with the time.
    #[serde(skip_serializing_if = "OrderedMap::is_empty")]
    pub disrupted_pods: OrderedMap<Str, Time>,
    /// How many pods may be evicted now.
    pub disruptions_allowed: i32,
    /// Healthy pods.
    pub current_healthy: i32,
    /// How many must be healthy.
    pub desired_healthy: i32,
    /// How many pods there should be.
    pub expected_pods: i32,
    /// Whether a pod may be evicted.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

impl PodDisruptionBudget {
    /// Whether it is for `pod`.
    #[must_use]
    pub fn selects(&self, pod: &Pod) -> bool {
        self.metadata.namespace == pod.metadata.namespace
            && self.spec.selector.as_ref().is_some_and(|own| own.matches(&pod.metadata.labels))
    }

    /// Brings the condition in line with the number of allowed disruptions.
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

/// A bound as kubectl lists it.
fn bound(bound: Option<&IntOrString>) -> String {
    bound.map_or_else(|| "N/A".to_owned(), ToString::to_string)
}

impl Describe for PodDisruptionBudget {
    const FACTS: Facts = facts!(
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
        Column::new("Min Available", |it, _| bound(it.spec.min_available.as_ref())),
        Column::new("Max Unavailable", |it, _| bound(it.spec.max_unavailable.as_ref())),
        Column::new("Allowed Disruptions", |it, _| it.status.disruptions_allowed.to_string()),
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
            let why = "minAvailable and maxUnavailable cannot be both set";
            errors.push(FieldError::invalid("spec", "", why));
        }
        for (field, part) in
            [("minAvailable", &spec.min_available), ("maxUnavailable", &spec.max_unavailable)]
        {
            let path = format!("spec.{field}");
            let Some(part) = part else { continue };
            workloads::check_part(part, &path, errors);
            if matches!(part, IntOrString::String(_)) && part.scaled(100, true) > Ok(100) {
                let why = "must not be greater than 100%";
                errors.push(FieldError::invalid_text(path, &part.to_string(), why));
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
    fn a_budget_names_one_bound_and_at_most_all_pods() {
        let wrong = |spec: serde_json::Value| {
            let json = json!({"metadata": {"name": "web"}, "spec": spec});
            let mut errors = Vec::new();
            Object::from_json(Kind::PodDisruptionBudget, json)
                .expect("a budget")
                .check(&mut errors);
            errors.len()
        };
        assert_eq!(wrong(json!({"minAvailable": "100%"})), 0);
        assert_eq!(wrong(json!({"minAvailable": 1, "maxUnavailable": 1})), 1);
        assert_eq!(wrong(json!({"maxUnavailable": "101%"})), 1);
        assert_eq!(wrong(json!({"maxUnavailable": -1})), 1);
        assert_eq!(wrong(json!({"unhealthyPodEvictionPolicy": "Never"})), 1);
    }

    #[test]
    fn a_missing_selector_selects_nothing_and_an_empty_one_everything() {
        let pod = Pod::default();
        let mut budget = PodDisruptionBudget::default();
        assert!(!budget.selects(&pod));
        budget.spec.selector = Some(LabelSelector::default());
        assert!(budget.selects(&pod));
    }
}

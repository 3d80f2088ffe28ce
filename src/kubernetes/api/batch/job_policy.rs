//! Pod failure policies and success policies, which let a Job fail or complete early.
//!
//! Source: kubernetes/api:batch/v1/types.go.

use serde::{Deserialize, Serialize};

use crate::api::conditions::ConditionStatus;
use crate::api::meta::Str;

/// Rules for handling failed pods. The first matching rule applies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodFailurePolicy {
    /// The rules, in evaluation order.
    pub rules: Vec<PodFailurePolicyRule>,
}

/// A rule for handling failed pods.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PodFailurePolicyRule {
    /// The action to take when the rule matches.
    pub action: FailureAction,
    /// Matches on container exit codes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_exit_codes: Option<OnExitCodes>,
    /// Matches on pod conditions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub on_pod_conditions: Vec<OnPodCondition>,
}

/// The action to take for a failed pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum FailureAction {
    /// The Job fails.
    FailJob,
    /// The pod's index fails.
    FailIndex,
    /// The pod is replaced, and the failure is not counted.
    Ignore,
    /// The failure is counted, as it is by default.
    Count,
}

/// A requirement on container exit codes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OnExitCodes {
    /// The container to check. Unset means any container.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container_name: Option<Str>,
    /// `In` or `NotIn`.
    pub operator: Str,
    /// The exit codes.
    #[serde(default)]
    pub values: Vec<i32>,
}

/// A pattern that matches a pod condition.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OnPodCondition {
    /// The condition type.
    #[serde(rename = "type")]
    pub kind: Str,
    /// The required status. Default: True.
    #[serde(default = "default_condition_status")]
    pub status: ConditionStatus,
}

const fn default_condition_status() -> ConditionStatus {
    ConditionStatus::True
}

/// Rules under which an indexed Job succeeds early.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SuccessPolicy {
    /// The Job succeeds when any of these rules is met.
    pub rules: Vec<SuccessPolicyRule>,
}

/// A requirement on the succeeded indexes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SuccessPolicyRule {
    /// The indexes to consider, such as `0,2-4`. Unset means any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub succeeded_indexes: Option<Str>,
    /// The number of these indexes that must succeed. Unset means all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub succeeded_count: Option<i32>,
}

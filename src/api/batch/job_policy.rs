//! A Job's pod failure policy and success policy: the rules by which it fails or completes early.
//!
//! Source: kubernetes/api:batch/v1/types.go.

use serde::{Deserialize, Serialize};

use crate::api::conditions::ConditionStatus;
use crate::api::meta::Str;

/// Rules about failed pods; the first that matches counts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PodFailurePolicy {
    /// The rules.
    pub rules: Vec<PodFailurePolicyRule>,
}

/// One rule about failed pods.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PodFailurePolicyRule {
    /// What follows.
    pub action: FailureAction,
    /// If a container ended with such a code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_exit_codes: Option<OnExitCodes>,
    /// If the pod has such a condition.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub on_pod_conditions: Vec<OnPodCondition>,
}

/// What follows from a failed pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum FailureAction {
    /// The Job fails.
    FailJob,
    /// The pod's index fails.
    FailIndex,
    /// Nothing: a new pod is made, and the failure does not count.
    Ignore,
    /// It counts, as without a rule.
    Count,
}

/// Exit codes of containers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OnExitCodes {
    /// Whose; unset: any container's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container_name: Option<Str>,
    /// `In` or `NotIn`.
    pub operator: Str,
    /// The codes.
    #[serde(default)]
    pub values: Vec<i32>,
}

/// A condition of a pod.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct OnPodCondition {
    /// Which.
    #[serde(rename = "type")]
    pub kind: Str,
    /// Its status. Default: True.
    #[serde(default = "holds")]
    pub status: ConditionStatus,
}

const fn holds() -> ConditionStatus {
    ConditionStatus::True
}

/// When an indexed Job is complete early; one rule is enough.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SuccessPolicy {
    /// The rules.
    pub rules: Vec<SuccessPolicyRule>,
}

/// Indexes that must have ended well.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SuccessPolicyRule {
    /// Which: `0,2-4`; unset: any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub succeeded_indexes: Option<Str>,
    /// How many of them; unset: all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub succeeded_count: Option<i32>,
}

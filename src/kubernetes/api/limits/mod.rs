//! ResourceQuota, LimitRange, PodDisruptionBudget and PriorityClass.

pub mod limit_range;
pub(super) mod limit_ranger;
pub mod pod_disruption_budget;
pub mod priority_class;
pub mod quota_usage;
pub mod resource_quota;

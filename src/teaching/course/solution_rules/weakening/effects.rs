//! Compares PodDisruptionBudgets, HorizontalPodAutoscalers, NetworkPolicies, RBAC roles and tolerations by
//! what they select and allow, regardless of their names or how their manifests are written.

use crate::api::network_policy::PolicyDirection;
use crate::api::toleration::merge_tolerations;
use crate::api::{
    HorizontalPodAutoscaler, Kind, LabelSelector, Labels, PodDisruptionBudget, json_deserializer,
};
use crate::simulation_texts::Key as _;

use super::safeguards::Weakening;
use super::{Comparison, Finding};
use crate::grader::grading_texts::GradingMessage;
use crate::solution_rules::access_rules::grant_the_same;
use crate::solution_rules::object_fields::{ObjectFields, parse_path};
use crate::solution_rules::object_links::{governs, new_connections, pod_labels};
use crate::solution_rules::object_rules::find_same_object;
use crate::solution_rules::resilience_rules::default_tolerations;

impl Comparison<'_> {
    /// Whether the final objects provide all the protection of `old`, which was changed or deleted.
    pub(super) fn keeps_effect(&self, old: &ObjectFields) -> bool {
        let mut others = self
            .after
            .iter()
            .filter(|new| new.kind == old.kind && new.key.namespace == old.key.namespace);
        match old.kind.name() {
            "NetworkPolicy" => {
                let mut versions = find_same_object(old, self.after).into_iter().chain([old]);
                !versions.any(|policy| self.opens_traffic(policy))
            }
            "ClusterRole" | "ClusterRoleBinding" | "Role" | "RoleBinding" => {
                grant_the_same(self.before, self.after)
            }
            "HorizontalPodAutoscaler" | "PodDisruptionBudget" => others
                .any(|new| self.changed(old, new).is_none() || self.is_budget_as_strict(old, new)),
            _ => false,
        }
    }

    /// Whether the pods that a NetworkPolicy selects have a connection that was denied at the start.
    pub(super) fn opens_traffic(&self, policy: &ObjectFields) -> bool {
        let workloads = self.after.iter().filter(|workload| governs(policy, workload));
        let mut pods: Vec<&Labels> = workloads.filter_map(pod_labels).collect();
        // A policy may also be meant for pods that do not exist yet.
        let selector: LabelSelector =
            json_deserializer::read(&policy.source.to_json()["spec"]["podSelector"])
                .unwrap_or_default();
        if pods.is_empty() || selector.is_empty() {
            pods.push(&selector.match_labels);
        }
        let namespace = &policy.key.namespace;
        pods.into_iter().any(|labels| {
            [PolicyDirection::Ingress, PolicyDirection::Egress].into_iter().any(|direction| {
                !new_connections(namespace, labels, direction, self.before, self.after).is_empty()
            })
        })
    }

    /// Whether `new` selects every workload that `old` selects.
    pub(super) fn keeps_selection(&self, old: &ObjectFields, new: &ObjectFields) -> bool {
        self.after.iter().all(|workload| !governs(old, workload) || governs(new, workload))
    }

    fn is_budget_as_strict(&self, old: &ObjectFields, new: &ObjectFields) -> bool {
        let unavailable = |budget: &ObjectFields| {
            let status = &budget.source.as_kind::<PodDisruptionBudget>()?.status;
            (status.expected_pods > 0).then(|| status.expected_pods - status.desired_healthy)
        };
        self.keeps_selection(old, new)
            && unavailable(old).zip(unavailable(new)).is_some_and(|(old, new)| new <= old)
    }

    /// Reports a new autoscaler with a lower minimum than the one it replaces. A run does not show the
    /// effect, because it ends within the downscale stabilization window.
    pub(super) fn lower_minimum(&self, autoscaler: &ObjectFields) -> Option<Finding> {
        let minimum_of = |object: &ObjectFields| {
            Some(object.source.as_kind::<HorizontalPodAutoscaler>()?.spec.min_replicas)
        };
        let target_of =
            |object: &ObjectFields| self.before.iter().find(|workload| governs(object, workload));
        let (minimum, workload) = (minimum_of(autoscaler)?, target_of(autoscaler)?);
        let predecessors = self.before.iter().filter(|old| {
            (old.kind, &old.key.namespace) == (autoscaler.kind, &autoscaler.key.namespace)
                && target_of(find_same_object(old, self.after).unwrap_or(old))
                    .is_none_or(|target| target.key == workload.key)
                && !self.allowances.allows(old, &parse_path("spec.minReplicas"))
        });
        let earlier = predecessors.filter_map(minimum_of).min()?.min(workload.source.replicas()?);
        let args = [
            ("object", autoscaler.name()),
            ("before", earlier.to_string()),
            ("after", minimum.to_string()),
        ];
        (minimum < earlier)
            .then(|| (Weakening::Replicas, GradingMessage::LowMinimum.fill(self.lang, &args)))
    }

    /// Reports a workload that got a second budget. The eviction API refuses to evict such pods.
    pub(super) fn second_budget(&self, workload: &ObjectFields) -> Option<Finding> {
        let selects = |budget: &&ObjectFields| {
            budget.kind == Kind::PodDisruptionBudget && governs(budget, workload)
        };
        let budgets: Vec<&ObjectFields> = self.after.iter().filter(selects).collect();
        let is_repeated = budgets.len() > self.before.iter().filter(selects).count().max(1)
            && !budgets.iter().any(|budget| self.allowances.allows_adding(budget));
        let names: Vec<String> = budgets.iter().map(|budget| budget.name()).collect();
        let args = [("objects", names.join(", ")), ("object", workload.name())];
        is_repeated
            .then(|| (Weakening::SecondBudget, GradingMessage::SelectedBy.fill(self.lang, &args)))
    }
}

/// Whether the old and the default tolerations cover all the new ones, in both taints and duration. `None`
/// for an object without a pod spec.
pub(super) fn tolerates_no_more(old: &ObjectFields, new: &ObjectFields) -> Option<bool> {
    let given = merge_tolerations(&old.source.pod_spec()?.tolerations, &default_tolerations());
    Some(merge_tolerations(&given, &new.source.pod_spec()?.tolerations) == given)
}

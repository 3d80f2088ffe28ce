//! DaemonSet: runs a pod on every eligible node.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::conditions::Conditions;
use crate::api::defaulting;
use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::{Describe, WorkloadProgress, status_with_conditions};
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::LabelSelector;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::pod::{PodSpec, PodTemplateSpec};
use crate::api::printer_columns::{self, Column};
use crate::api::stateful_set::UpdateStrategyType;
use crate::api::validation::{FieldError, check_non_negative, workloads};

/// The annotation that counts template changes. Pods carry the value as a label.
/// Source: kubernetes/api:apps/v1/types.go `DeprecatedTemplateGeneration`.
pub const ANNOTATION_TEMPLATE_GENERATION: Str =
    arcstr::literal!("deprecated.daemonset.template.generation");

/// Runs a pod on every eligible node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DaemonSet {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: DaemonSetSpec,
    /// The observed state.
    pub status: DaemonSetStatus,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DaemonSetSpec {
    pub selector: LabelSelector,
    /// The pod template, which also determines the eligible nodes.
    pub template: PodTemplateSpec,
    pub update_strategy: DaemonSetUpdateStrategy,
    /// Seconds that a pod must be ready to count as available. Default: 0.
    pub min_ready_seconds: i32,
    /// The number of old ControllerRevisions to retain. Default: 10.
    pub revision_history_limit: i32,
}

impl Default for DaemonSetSpec {
    /// Source: kubernetes/kubernetes:pkg/apis/apps/v1/defaults.go.
    fn default() -> Self {
        DaemonSetSpec {
            selector: LabelSelector::default(),
            template: PodTemplateSpec::default(),
            update_strategy: DaemonSetUpdateStrategy::default(),
            min_ready_seconds: 0,
            revision_history_limit: 10,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DaemonSetUpdateStrategy {
    #[serde(rename = "type")]
    pub kind: UpdateStrategyType,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rolling_update: Option<RollingUpdateDaemonSet>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RollingUpdateDaemonSet {
    /// The maximum number of nodes without an available pod. Percentages round up. Default: 1.
    pub max_unavailable: IntOrString,
    /// The maximum number of nodes that run both an old and a new pod. Percentages round up. Default: 0.
    pub max_surge: IntOrString,
}

impl Default for RollingUpdateDaemonSet {
    /// Source: kubernetes/kubernetes:pkg/apis/apps/v1/defaults.go.
    fn default() -> Self {
        RollingUpdateDaemonSet {
            max_unavailable: IntOrString::Int(1),
            max_surge: IntOrString::Int(0),
        }
    }
}

/// The observed state of a DaemonSet. All counts are numbers of nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DaemonSetStatus {
    /// Nodes that should run the pod and have one.
    pub current_number_scheduled: i32,
    /// Nodes that run the pod but should not.
    pub number_misscheduled: i32,
    /// Nodes that should run the pod.
    pub desired_number_scheduled: i32,
    /// Nodes whose pod is ready.
    pub number_ready: i32,
    pub observed_generation: i64,
    /// Nodes whose pod has the latest template.
    pub updated_number_scheduled: i32,
    /// Nodes whose pod has been ready for `min_ready_seconds`.
    pub number_available: i32,
    /// Nodes without an available pod.
    pub number_unavailable: i32,
    /// Counts collisions of revision hashes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub collision_count: Option<i32>,
    /// The status conditions. The Kubernetes DaemonSet controller does not set any.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

impl DaemonSet {
    /// Returns the generation of the pod template.
    pub fn template_generation(&self) -> Option<i64> {
        self.metadata.annotations.get(&ANNOTATION_TEMPLATE_GENERATION)?.parse().ok()
    }

    fn set_template_generation(&mut self, generation: i64) {
        let annotations = &mut self.metadata.annotations;
        *annotations = annotations.with(ANNOTATION_TEMPLATE_GENERATION, generation.to_string());
    }
}

impl Describe for DaemonSet {
    const FACTS: KindMetadata = facts!(
        DaemonSet,
        "daemonsets",
        ["ds"],
        "apps/v1",
        NAMESPACED,
        "daemonsets",
        COUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Desired", |set, _| set.status.desired_number_scheduled.to_string()),
        Column::new("Current", |set, _| set.status.current_number_scheduled.to_string()),
        Column::new("Ready", |set, _| set.status.number_ready.to_string()),
        Column::new("Up-to-date", |set, _| set.status.updated_number_scheduled.to_string()),
        Column::new("Available", |set, _| set.status.number_available.to_string()),
        Column::new("Node Selector", |set, _| {
            printer_columns::format_labels(&set.spec.template.spec.node_selector)
        }),
        Column::AGE,
        Column::CONTAINERS,
        Column::IMAGES,
        Column::wide("Selector", |set, _| printer_columns::selector(&set.spec.selector)),
    ];
    const TYPICAL_SIZE: usize = 1_800;
    status_with_conditions!();

    fn template(&self) -> Option<&PodTemplateSpec> {
        Some(&self.spec.template)
    }

    fn pod_spec_mut(&mut self) -> Option<&mut PodSpec> {
        Some(&mut self.spec.template.spec)
    }

    /// Source: kubernetes/kubectl:pkg/polymorphichelpers/rollout_status.go.
    fn progress(&self) -> Option<WorkloadProgress> {
        let status = &self.status;
        let desired = status.desired_number_scheduled;
        let observed = status.observed_generation >= self.metadata.generation.max(1);
        let done = status.updated_number_scheduled >= desired && status.number_available >= desired;
        Some(WorkloadProgress {
            wanted: desired,
            have: status.current_number_scheduled,
            ready: status.number_ready,
            available: status.number_available,
            updated: status.updated_number_scheduled,
            rolled_out: observed && done,
        })
    }

    /// Source: kubernetes/kubernetes:pkg/registry/apps/daemonset/strategy.go.
    fn prepare_for_create(&mut self) {
        self.status = DaemonSetStatus::default();
        self.set_template_generation(1);
    }

    fn prepare_for_update(&mut self, stored: &Self) {
        // Apply the defaults first, so that an update that omits a default value does not count as a template
        // change.
        if defaulting::needs_defaults(&self.spec.template.spec) {
            defaulting::apply_pod_spec_defaults(&mut self.spec.template.spec);
        }
        let changed = self.spec.template != stored.spec.template;
        let generation = stored.template_generation().unwrap_or(0);
        self.set_template_generation(generation + i64::from(changed));
    }

    fn same_spec(&self, other: &Self) -> bool {
        self.spec == other.spec
    }

    fn complete(this: &mut Arc<Self>) {
        let strategy = &this.spec.update_strategy;
        if strategy.kind == UpdateStrategyType::RollingUpdate && strategy.rolling_update.is_none() {
            Arc::make_mut(this).spec.update_strategy.rolling_update =
                Some(RollingUpdateDaemonSet::default());
        }
        if defaulting::needs_defaults(&this.spec.template.spec) {
            defaulting::apply_pod_spec_defaults(&mut Arc::make_mut(this).spec.template.spec);
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/apps/validation/validation.go,
    /// `ValidateDaemonSetSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        let spec = &self.spec;
        workloads::check_selector(
            &self.metadata,
            &spec.selector,
            &spec.template,
            "daemonset",
            errors,
        );
        workloads::check_template_meta(&spec.selector, &spec.template, errors);
        workloads::check_spec(&spec.template.spec, "spec.template.spec", errors);
        workloads::check_long_running_template(&spec.template, "DaemonSet", errors);
        check_non_negative(spec.min_ready_seconds, "spec.minReadySeconds", errors);
        check_non_negative(spec.revision_history_limit, "spec.revisionHistoryLimit", errors);
        let strategy = &spec.update_strategy;
        if let (UpdateStrategyType::RollingUpdate, Some(bounds)) =
            (strategy.kind, &strategy.rolling_update)
        {
            validate_rolling_update(bounds, errors);
        }
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        workloads::check_selector_unchanged(&self.spec.selector, &stored.spec.selector, errors);
    }
}

/// Source: as above, `ValidateRollingUpdateDaemonSet`.
fn validate_rolling_update(bounds: &RollingUpdateDaemonSet, errors: &mut Vec<FieldError>) {
    let path = "spec.updateStrategy.rollingUpdate";
    let (unavailable, surge) = (&bounds.max_unavailable, &bounds.max_surge);
    workloads::check_int_or_percent(unavailable, &format!("{path}.maxUnavailable"), errors);
    workloads::check_int_or_percent(surge, &format!("{path}.maxSurge"), errors);
    workloads::check_max_100_percent(unavailable, &format!("{path}.maxUnavailable"), errors);
    workloads::check_max_100_percent(surge, &format!("{path}.maxSurge"), errors);
    match (workloads::is_zero(unavailable), workloads::is_zero(surge)) {
        (false, false) => {
            let detail = "may not be set when maxUnavailable is non-zero";
            errors.push(FieldError::invalid_json(format!("{path}.maxSurge"), surge, detail));
        }
        (true, true) => {
            let detail = "cannot be 0 when maxSurge is 0";
            errors.push(FieldError::required(format!("{path}.maxUnavailable"), detail));
        }
        (true, false) | (false, true) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::json;

    #[test]
    fn exactly_one_of_max_surge_and_max_unavailable_is_nonzero() {
        let error_count = |bounds: serde_json::Value| {
            let template = json!({"metadata": {"labels": {"app": "log"}},
                "spec": {"containers": [{"name": "c", "image": "fluentd:1"}]}});
            let spec = json!({"selector": {"matchLabels": {"app": "log"}}, "template": template,
                "updateStrategy": {"rollingUpdate": bounds}});
            let mut set = Object::from_json(Kind::DaemonSet, json!({"spec": spec})).expect("a set");
            set.complete();
            let mut errors = Vec::new();
            set.check(&mut errors);
            errors.len()
        };
        assert_eq!(error_count(json!({})), 0);
        assert_eq!(error_count(json!({"maxUnavailable": "10%"})), 0);
        assert_eq!(error_count(json!({"maxUnavailable": 0, "maxSurge": 1})), 0);
        assert_eq!(error_count(json!({"maxSurge": 1})), 1);
        assert_eq!(error_count(json!({"maxUnavailable": 0})), 1);
    }

    #[test]
    fn template_change_increments_template_generation() {
        let mut set = DaemonSet::default();
        set.prepare_for_create();
        let mut new = set.clone();
        new.prepare_for_update(&set);
        assert_eq!(new.template_generation(), Some(1));
        new.spec.template.spec.host_network = true;
        new.prepare_for_update(&set);
        assert_eq!(new.template_generation(), Some(2));
    }
}

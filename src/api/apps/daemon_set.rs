//! DaemonSet: runs a pod on every eligible node.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::conditions::Conditions;
use crate::api::defaulting;
use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::{Describe, Progress, status_with_conditions};
use crate::api::kind_metadata::{Facts, facts};
use crate::api::labels::LabelSelector;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::pod::{PodSpec, PodTemplateSpec};
use crate::api::printer_columns::{self, Column};
use crate::api::stateful_set::UpdateStrategyType;
use crate::api::validation::{FieldError, not_negative, workloads};

/// Annotation: how often the template changed, which pods carry as a label.
/// Source: kubernetes/api:apps/v1/types.go `DeprecatedTemplateGeneration`.
pub const ANNOTATION_TEMPLATE_GENERATION: Str =
    arcstr::literal!("deprecated.daemonset.template.generation");

/// Keeps a pod on every node that suits it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DaemonSet {
    /// Name.
    pub metadata: ObjectMeta,
    /// What is wanted.
    pub spec: DaemonSetSpec,
    /// What was counted.
    pub status: DaemonSetStatus,
}

/// The wanted state of a DaemonSet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DaemonSetSpec {
    /// Which pods are its own.
    pub selector: LabelSelector,
    /// How new pods look, and which nodes suit them.
    pub template: PodTemplateSpec,
    /// How old pods give way to new ones.
    pub update_strategy: DaemonSetUpdateStrategy,
    /// A pod counts as available after being ready this long \[s\]. Default: 0.
    pub min_ready_seconds: i32,
    /// How many old ControllerRevisions are kept. Default: 10.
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

/// How old pods give way to new ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DaemonSetUpdateStrategy {
    /// Which way.
    #[serde(rename = "type")]
    pub kind: UpdateStrategyType,
    /// Bounds of a rolling update.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rolling_update: Option<RollingUpdateDaemonSet>,
}

/// Bounds of a DaemonSet's rolling update.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RollingUpdateDaemonSet {
    /// On how many nodes the pod may be missing; percentages round up. Default: 1.
    pub max_unavailable: IntOrString,
    /// On how many nodes a new pod may run beside the old one; percentages round up. Default: 0.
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

/// What a DaemonSet counted, in nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DaemonSetStatus {
    /// Nodes that should run the pod and have one.
    pub current_number_scheduled: i32,
    /// Nodes that should not and have one.
    pub number_misscheduled: i32,
    /// Nodes that should run the pod.
    pub desired_number_scheduled: i32,
    /// Those whose pod is ready.
    pub number_ready: i32,
    /// The generation these numbers belong to.
    pub observed_generation: i64,
    /// Those whose pod has the newest template.
    pub updated_number_scheduled: i32,
    /// Those whose pod has been ready long enough.
    pub number_available: i32,
    /// Those where it has not.
    pub number_unavailable: i32,
    /// Counts collisions of revision hashes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub collision_count: Option<i32>,
    /// Kubernetes' own controller sets none.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

impl DaemonSet {
    /// How often the template changed.
    #[must_use]
    pub fn template_generation(&self) -> Option<i64> {
        self.metadata.annotations.get(&ANNOTATION_TEMPLATE_GENERATION)?.parse().ok()
    }

    fn set_template_generation(&mut self, generation: i64) {
        let annotations = &mut self.metadata.annotations;
        *annotations = annotations.with(ANNOTATION_TEMPLATE_GENERATION, generation.to_string());
    }
}

impl Describe for DaemonSet {
    const FACTS: Facts = facts!(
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
        Column::new("Desired", |it, _| it.status.desired_number_scheduled.to_string()),
        Column::new("Current", |it, _| it.status.current_number_scheduled.to_string()),
        Column::new("Ready", |it, _| it.status.number_ready.to_string()),
        Column::new("Up-to-date", |it, _| it.status.updated_number_scheduled.to_string()),
        Column::new("Available", |it, _| it.status.number_available.to_string()),
        Column::new("Node Selector", |it, _| {
            printer_columns::labels(&it.spec.template.spec.node_selector)
        }),
        Column::AGE,
        Column::CONTAINERS,
        Column::IMAGES,
        Column::wide("Selector", |it, _| printer_columns::selector(&it.spec.selector)),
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
    fn progress(&self) -> Option<Progress> {
        let status = &self.status;
        let wanted = status.desired_number_scheduled;
        let seen = status.observed_generation >= self.metadata.generation.max(1);
        let done = status.updated_number_scheduled >= wanted && status.number_available >= wanted;
        Some(Progress {
            wanted,
            have: status.current_number_scheduled,
            ready: status.number_ready,
            available: status.number_available,
            updated: status.updated_number_scheduled,
            rolled_out: seen && done,
        })
    }

    /// Source: kubernetes/kubernetes:pkg/registry/apps/daemonset/strategy.go.
    fn prepare_for_create(&mut self) {
        self.status = DaemonSetStatus::default();
        self.set_template_generation(1);
    }

    fn prepare_for_update(&mut self, stored: &Self) {
        let changed = self.spec.template != stored.spec.template;
        let known = stored.template_generation().unwrap_or(0);
        self.set_template_generation(known + i64::from(changed));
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
        if defaulting::lacks(&this.spec.template.spec) {
            defaulting::pod_spec(&mut Arc::make_mut(this).spec.template.spec);
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/apps/validation/validation.go,
    /// `ValidateDaemonSetSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        let spec = &self.spec;
        workloads::check_selector(&spec.selector, "daemonset", errors);
        workloads::check_template_meta(&spec.selector, &spec.template, errors);
        workloads::check_spec(&spec.template.spec, "spec.template.spec", errors);
        workloads::check_runs_on(&spec.template, "DaemonSet", errors);
        not_negative(spec.min_ready_seconds, "spec.minReadySeconds", errors);
        not_negative(spec.revision_history_limit, "spec.revisionHistoryLimit", errors);
        let strategy = &spec.update_strategy;
        if let (UpdateStrategyType::RollingUpdate, Some(bounds)) =
            (strategy.kind, &strategy.rolling_update)
        {
            check_bounds(bounds, errors);
        }
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        workloads::selector_is_kept(&self.spec.selector, &stored.spec.selector, errors);
    }
}

/// Source: as above, `ValidateRollingUpdateDaemonSet`.
fn check_bounds(bounds: &RollingUpdateDaemonSet, errors: &mut Vec<FieldError>) {
    let path = "spec.updateStrategy.rollingUpdate";
    let (unavailable, surge) = (&bounds.max_unavailable, &bounds.max_surge);
    workloads::check_part(unavailable, &format!("{path}.maxUnavailable"), errors);
    workloads::check_part(surge, &format!("{path}.maxSurge"), errors);
    workloads::check_percent(unavailable, &format!("{path}.maxUnavailable"), errors);
    workloads::check_percent(surge, &format!("{path}.maxSurge"), errors);
    match (workloads::is_zero(unavailable), workloads::is_zero(surge)) {
        (false, false) => {
            let why = "may not be set when maxUnavailable is non-zero";
            errors.push(FieldError::invalid_json(format!("{path}.maxSurge"), surge, why));
        }
        (true, true) => {
            let why = "cannot be 0 when maxSurge is 0";
            errors.push(FieldError::required(format!("{path}.maxUnavailable"), why));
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
    fn either_a_pod_may_be_missing_or_one_too_many() {
        let wrong = |bounds: serde_json::Value| {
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
        assert_eq!(wrong(json!({})), 0);
        assert_eq!(wrong(json!({"maxUnavailable": "10%"})), 0);
        assert_eq!(wrong(json!({"maxUnavailable": 0, "maxSurge": 1})), 0);
        assert_eq!(wrong(json!({"maxSurge": 1})), 1);
        assert_eq!(wrong(json!({"maxUnavailable": 0})), 1);
    }

    #[test]
    fn changes_of_the_template_are_counted() {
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

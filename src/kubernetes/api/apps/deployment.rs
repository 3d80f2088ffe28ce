//! The Deployment and ReplicaSet types.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::conditions::Conditions;
use crate::api::defaulting;
use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::{Describe, replicas_of_a_template, status_with_conditions};
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::LabelSelector;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::pod::PodTemplateSpec;
use crate::api::printer_columns::{self, Column};
use crate::api::validation::{self, FieldError};

/// Maintains a number of identical pods.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ReplicaSet {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: ReplicaSetSpec,
    /// The observed state.
    pub status: ReplicaSetStatus,
}

/// The desired state of a ReplicaSet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ReplicaSetSpec {
    /// The desired number of pods. Default: 1.
    pub replicas: i32,
    /// Seconds that a pod must be ready to count as available. Default: 0.
    pub min_ready_seconds: i32,
    /// Selects the pods that the ReplicaSet manages.
    pub selector: LabelSelector,
    /// The template for new pods.
    pub template: PodTemplateSpec,
}

impl Default for ReplicaSetSpec {
    fn default() -> Self {
        ReplicaSetSpec {
            replicas: 1,
            min_ready_seconds: 0,
            selector: LabelSelector::default(),
            template: PodTemplateSpec::default(),
        }
    }
}

/// The observed state of a ReplicaSet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ReplicaSetStatus {
    /// The number of pods.
    pub replicas: i32,
    /// The number of pods that have all labels of the template.
    pub fully_labeled_replicas: i32,
    /// The number of ready pods.
    pub ready_replicas: i32,
    /// The number of pods that have been ready for `min_ready_seconds`.
    pub available_replicas: i32,
    /// The generation last observed by the controller.
    pub observed_generation: i64,
    /// The `ReplicaFailure` condition, if any.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

/// Manages rollouts and rollbacks of ReplicaSets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Deployment {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: DeploymentSpec,
    /// The observed state.
    pub status: DeploymentStatus,
}

/// The desired state of a Deployment.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeploymentSpec {
    /// The desired number of pods. Default: 1.
    pub replicas: i32,
    /// Selects the pods that the Deployment manages.
    pub selector: LabelSelector,
    /// The template for new pods.
    pub template: PodTemplateSpec,
    /// The strategy for replacing old pods.
    pub strategy: DeploymentStrategy,
    /// Seconds that a pod must be ready to count as available. Default: 0.
    pub min_ready_seconds: i32,
    /// The number of old ReplicaSets to retain. Default: 10.
    pub revision_history_limit: i32,
    /// Whether rollouts are paused.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub paused: bool,
    /// Seconds without progress after which the rollout counts as failed. Default: 600.
    pub progress_deadline_seconds: i32,
}

impl Default for DeploymentSpec {
    /// Source: kubernetes/kubernetes:pkg/apis/apps/v1/defaults.go.
    fn default() -> Self {
        DeploymentSpec {
            replicas: 1,
            selector: LabelSelector::default(),
            template: PodTemplateSpec::default(),
            strategy: DeploymentStrategy::default(),
            min_ready_seconds: 0,
            revision_history_limit: 10,
            paused: false,
            progress_deadline_seconds: 600,
        }
    }
}

/// The strategy for replacing old pods with new ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeploymentStrategy {
    /// The strategy type.
    #[serde(rename = "type")]
    pub kind: StrategyType,
    /// The rolling update parameters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rolling_update: Option<RollingUpdate>,
}

/// The type of a Deployment strategy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum StrategyType {
    /// Replaces pods gradually.
    #[default]
    RollingUpdate,
    /// Terminates all old pods before creating new ones.
    Recreate,
}

/// The parameters of a rolling update.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RollingUpdate {
    /// The maximum number of unavailable pods. Percentages round down. Default: 25%.
    pub max_unavailable: IntOrString,
    /// The maximum number of pods above the desired count. Percentages round up. Default: 25%.
    pub max_surge: IntOrString,
}

/// The default of `maxUnavailable` and `maxSurge`.
/// Source: kubernetes/kubernetes:pkg/apis/apps/v1/defaults.go.
const DEFAULT_PERCENT: Str = arcstr::literal!("25%");

impl Default for RollingUpdate {
    fn default() -> Self {
        RollingUpdate {
            max_unavailable: IntOrString::String(DEFAULT_PERCENT),
            max_surge: IntOrString::String(DEFAULT_PERCENT),
        }
    }
}

/// The observed state of a Deployment, summed over its ReplicaSets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DeploymentStatus {
    /// The generation last observed by the controller.
    pub observed_generation: i64,
    /// The number of pods.
    pub replicas: i32,
    /// The number of pods with the latest template.
    pub updated_replicas: i32,
    /// The number of ready pods.
    pub ready_replicas: i32,
    /// The number of pods that have been ready for `min_ready_seconds`.
    pub available_replicas: i32,
    /// The number of desired pods that are not available.
    pub unavailable_replicas: i32,
    /// The `Available`, `Progressing` and `ReplicaFailure` conditions.
    #[serde(
        skip_serializing_if = "Conditions::is_empty",
        with = "crate::api::conditions::updated"
    )]
    pub conditions: Conditions,
    /// Counts collisions of template hashes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub collision_count: Option<i32>,
}

impl Describe for ReplicaSet {
    const FACTS: KindMetadata = facts!(
        ReplicaSet,
        "replicasets",
        ["rs"],
        "apps/v1",
        NAMESPACED,
        "replicasets",
        COUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Desired", |set, _| set.spec.replicas.to_string()),
        Column::new("Current", |set, _| set.status.replicas.to_string()),
        Column::new("Ready", |set, _| set.status.ready_replicas.to_string()),
        Column::AGE,
        Column::CONTAINERS,
        Column::IMAGES,
        Column::wide("Selector", |set, _| printer_columns::selector(&set.spec.selector)),
    ];
    const TYPICAL_SIZE: usize = 1_600;
    status_with_conditions!();
    replicas_of_a_template!();

    fn complete(this: &mut Arc<Self>) {
        defaulting::apply_replica_set_defaults(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::workloads::check_replica_set(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        validation::workloads::check_selector_unchanged(
            &self.spec.selector,
            &stored.spec.selector,
            errors,
        );
    }
}

impl Describe for Deployment {
    const FACTS: KindMetadata = facts!(
        Deployment,
        "deployments",
        ["deploy"],
        "apps/v1",
        NAMESPACED,
        "deployments",
        COUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Ready", |deployment, _| {
            format!("{}/{}", deployment.status.ready_replicas, deployment.spec.replicas)
        }),
        Column::new("Up-to-date", |deployment, _| deployment.status.updated_replicas.to_string()),
        Column::new("Available", |deployment, _| deployment.status.available_replicas.to_string()),
        Column::AGE,
        Column::CONTAINERS,
        Column::IMAGES,
        Column::wide("Selector", |deployment, _| {
            printer_columns::selector(&deployment.spec.selector)
        }),
    ];
    const TYPICAL_SIZE: usize = 1_600;
    status_with_conditions!();
    replicas_of_a_template!();

    fn complete(this: &mut Arc<Self>) {
        defaulting::apply_deployment_defaults(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::workloads::check_deployment(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        validation::workloads::check_selector_unchanged(
            &self.spec.selector,
            &stored.spec.selector,
            errors,
        );
    }
}

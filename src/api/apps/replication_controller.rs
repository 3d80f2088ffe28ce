//! ReplicationController: the predecessor of ReplicaSet, with equality-based selectors only.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::defaulting;
use crate::api::deployment::ReplicaSetStatus;
use crate::api::kind_behavior::{
    Describe, Progress, replicas_of_a_template, status_with_conditions,
};
use crate::api::kind_metadata::{Facts, facts};
use crate::api::labels::{LabelSelector, Labels};
use crate::api::meta::ObjectMeta;
use crate::api::pod::PodTemplateSpec;
use crate::api::printer_columns::{self, Column};
use crate::api::validation::{FieldError, not_negative, workloads};

/// Keeps a number of equal pods.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ReplicationController {
    /// Name.
    pub metadata: ObjectMeta,
    /// What is wanted.
    pub spec: ReplicationControllerSpec,
    /// What was counted.
    pub status: ReplicaSetStatus,
}

/// The wanted state of a ReplicationController.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ReplicationControllerSpec {
    /// How many pods. Default: 1.
    pub replicas: i32,
    /// A pod counts as available after being ready this long \[s\]. Default: 0.
    pub min_ready_seconds: i32,
    /// The labels of its pods. Default: those of the template.
    pub selector: Labels,
    /// How new pods look.
    pub template: PodTemplateSpec,
}

impl Default for ReplicationControllerSpec {
    fn default() -> Self {
        ReplicationControllerSpec {
            replicas: 1,
            min_ready_seconds: 0,
            selector: Labels::default(),
            template: PodTemplateSpec::default(),
        }
    }
}

impl Describe for ReplicationController {
    const FACTS: Facts = facts!(
        ReplicationController,
        "replicationcontrollers",
        ["rc"],
        "v1",
        NAMESPACED,
        "controllers",
        COUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Desired", |it, _| it.spec.replicas.to_string()),
        Column::new("Current", |it, _| it.status.replicas.to_string()),
        Column::new("Ready", |it, _| it.status.ready_replicas.to_string()),
        Column::AGE,
        Column::CONTAINERS,
        Column::IMAGES,
        Column::wide("Selector", |it, _| printer_columns::labels(&it.spec.selector)),
    ];
    const TYPICAL_SIZE: usize = 1_600;
    status_with_conditions!();
    replicas_of_a_template!();

    fn progress(&self) -> Option<Progress> {
        let (wanted, status) = (self.spec.replicas, &self.status);
        Some(Progress {
            wanted,
            have: status.replicas,
            ready: status.ready_replicas,
            available: status.available_replicas,
            updated: status.fully_labeled_replicas,
            rolled_out: status.available_replicas >= wanted,
        })
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go,
    /// `SetDefaults_ReplicationController`.
    fn complete(this: &mut Arc<Self>) {
        let labels = this.spec.template.metadata.labels.clone();
        if this.spec.selector.is_empty() && !labels.is_empty() {
            Arc::make_mut(this).spec.selector = labels.clone();
        }
        if this.metadata.labels.is_empty() && !labels.is_empty() {
            Arc::make_mut(this).metadata.labels = labels;
        }
        if defaulting::lacks(&this.spec.template.spec) {
            defaulting::pod_spec(&mut Arc::make_mut(this).spec.template.spec);
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go,
    /// `ValidateReplicationControllerSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        let spec = &self.spec;
        not_negative(spec.min_ready_seconds, "spec.minReadySeconds", errors);
        if spec.selector.is_empty() {
            errors.push(FieldError::required("spec.selector", ""));
        }
        not_negative(spec.replicas, "spec.replicas", errors);
        let selector = LabelSelector::of(spec.selector.clone());
        workloads::check_template_meta(&selector, &spec.template, errors);
        workloads::check_spec(&spec.template.spec, "spec.template.spec", errors);
        workloads::check_runs_on(&spec.template, "ReplicationController", errors);
    }
}

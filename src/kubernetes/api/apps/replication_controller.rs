//! ReplicationController: the predecessor of ReplicaSet, with equality-based selectors only.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api::defaulting;
use crate::api::deployment::ReplicaSetStatus;
use crate::api::kind_behavior::{
    Describe, WorkloadProgress, replicas_of_a_template, status_with_conditions,
};
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::{LabelSelector, Labels};
use crate::api::meta::ObjectMeta;
use crate::api::pod::PodTemplateSpec;
use crate::api::printer_columns::{self, Column};
use crate::api::validation::{FieldError, check_non_negative, workloads};

/// Maintains a number of identical pods.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ReplicationController {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: ReplicationControllerSpec,
    /// The observed state.
    pub status: ReplicaSetStatus,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ReplicationControllerSpec {
    pub replicas: i32,
    /// Seconds that a pod must be ready to count as available. Default: 0.
    pub min_ready_seconds: i32,
    /// Defaults to the labels of the template.
    pub selector: Labels,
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
    const FACTS: KindMetadata = facts!(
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
        Column::new("Desired", |rc, _| rc.spec.replicas.to_string()),
        Column::new("Current", |rc, _| rc.status.replicas.to_string()),
        Column::new("Ready", |rc, _| rc.status.ready_replicas.to_string()),
        Column::AGE,
        Column::CONTAINERS,
        Column::IMAGES,
        Column::wide("Selector", |rc, _| printer_columns::format_labels(&rc.spec.selector)),
    ];
    const TYPICAL_SIZE: usize = 1_600;
    status_with_conditions!();
    replicas_of_a_template!();

    fn progress(&self) -> Option<WorkloadProgress> {
        let (desired, status) = (self.spec.replicas, &self.status);
        Some(WorkloadProgress {
            wanted: desired,
            have: status.replicas,
            ready: status.ready_replicas,
            available: status.available_replicas,
            updated: status.fully_labeled_replicas,
            rolled_out: status.available_replicas >= desired,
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
        if defaulting::needs_defaults(&this.spec.template.spec) {
            defaulting::apply_pod_spec_defaults(&mut Arc::make_mut(this).spec.template.spec);
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go,
    /// `ValidateReplicationControllerSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        let spec = &self.spec;
        check_non_negative(spec.min_ready_seconds, "spec.minReadySeconds", errors);
        if spec.selector.is_empty() {
            errors.push(FieldError::required("spec.selector", ""));
        }
        check_non_negative(spec.replicas, "spec.replicas", errors);
        let selector = LabelSelector::of(spec.selector.clone());
        workloads::check_template_meta(&selector, &spec.template, errors);
        workloads::check_spec(&spec.template.spec, "spec.template.spec", errors);
        workloads::check_long_running_template(&spec.template, "ReplicationController", errors);
    }
}

//! StatefulSet: ordered pods with stable names and persistent storage.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::conditions::Conditions;
use crate::api::defaulting;
use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::{
    Describe, WorkloadProgress, replicas_of_a_template, status_with_conditions,
};
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::LabelSelector;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::{PodSpec, PodTemplateSpec};
use crate::api::pod_volumes::{PersistentVolumeClaimVolumeSource, Volume};
use crate::api::printer_columns::Column;
use crate::api::validation::object_meta::check_dns_label;
use crate::api::validation::pods::pod_volumes::check_claim_template_spec;
use crate::api::validation::{FieldError, check_non_negative, workloads};

/// Manages pods `NAME-0`, `NAME-1`, …, each with its own volume claims.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSet {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: StatefulSetSpec,
    /// The observed state.
    pub status: StatefulSetStatus,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSetSpec {
    pub replicas: i32,
    pub selector: LabelSelector,
    pub template: PodTemplateSpec,
    /// The PersistentVolumeClaim templates, as raw JSON. The claims created for each pod are named
    /// `TEMPLATE-NAME-0` and so on.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub volume_claim_templates: Vec<Value>,
    /// The headless Service that provides the pods' DNS names.
    pub service_name: Str,
    pub pod_management_policy: PodManagementPolicy,
    pub update_strategy: StatefulSetUpdateStrategy,
    /// The number of old ControllerRevisions to retain. Default: 10.
    pub revision_history_limit: i32,
    /// Seconds that a pod must be ready to count as available. Default: 0.
    pub min_ready_seconds: i32,
    pub persistent_volume_claim_retention_policy: ClaimRetentionPolicy,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ordinals: Option<StatefulSetOrdinals>,
}

impl Default for StatefulSetSpec {
    /// Source: kubernetes/kubernetes:pkg/apis/apps/v1/defaults.go.
    fn default() -> Self {
        StatefulSetSpec {
            replicas: 1,
            selector: LabelSelector::default(),
            template: PodTemplateSpec::default(),
            volume_claim_templates: Vec::new(),
            service_name: Str::new(),
            pod_management_policy: PodManagementPolicy::default(),
            update_strategy: StatefulSetUpdateStrategy::default(),
            revision_history_limit: 10,
            min_ready_seconds: 0,
            persistent_volume_claim_retention_policy: ClaimRetentionPolicy::default(),
            ordinals: None,
        }
    }
}

impl StatefulSetSpec {
    /// Returns the pod spec with a volume for each claim template, and without the per-pod hostname and
    /// subdomain.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/apps/validation/validation.go
    /// `volumesToAddForTemplates`.
    pub(crate) fn effective_pod_spec(&self) -> PodSpec {
        let mut spec = PodSpec::clone(&self.template.spec);
        let mut volumes = spec.volumes.to_vec();
        let mut unsimulated = spec.rest.get("volumes").cloned();
        let name = |claim: &Value| claim["metadata"]["name"].as_str().map(Str::from);
        for name in self.volume_claim_templates.iter().filter_map(name) {
            let claim =
                PersistentVolumeClaimVolumeSource { claim_name: name.clone(), read_only: false };
            let index = volumes.iter().position(|volume| volume.name == name);
            let persistent_volume_claim = Some(Arc::new(claim));
            let volume = Volume { name, persistent_volume_claim, ..Volume::default() };
            let Some(index) = index else {
                volumes.push(volume);
                continue;
            };
            // Replace in place, because a volume's unsimulated fields are matched by index.
            volumes[index] = volume;
            if let Some(unsimulated) =
                unsimulated.as_mut().and_then(|volumes| volumes.get_mut(index))
            {
                *unsimulated = Value::Null;
            }
        }
        spec.volumes = volumes.into();
        spec.rest.set("volumes", unsimulated);
        spec.rest.set("hostname", None);
        spec.rest.set("subdomain", None);
        spec
    }
}

/// The order in which pods are created and deleted during scaling.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PodManagementPolicy {
    /// Each pod waits until its predecessor is ready.
    #[default]
    OrderedReady,
    /// Pods do not wait for each other.
    Parallel,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSetUpdateStrategy {
    #[serde(rename = "type")]
    pub kind: UpdateStrategyType,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rolling_update: Option<RollingUpdateStatefulSet>,
}

/// The update strategy of a StatefulSet or DaemonSet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum UpdateStrategyType {
    /// The controller deletes old pods.
    #[default]
    RollingUpdate,
    /// Pods are replaced only when they are deleted manually.
    OnDelete,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RollingUpdateStatefulSet {
    /// Pods with a lower ordinal keep the old template. Default: 0.
    pub partition: i32,
    /// The maximum number of unavailable pods. Percentages round up. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_unavailable: Option<IntOrString>,
}

/// Whether claims are deleted when the StatefulSet is deleted or scaled down.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ClaimRetentionPolicy {
    pub when_deleted: ClaimRetention,
    pub when_scaled: ClaimRetention,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ClaimRetention {
    #[default]
    Retain,
    Delete,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSetOrdinals {
    /// The ordinal of the first pod. Default: 0.
    pub start: i32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSetStatus {
    pub observed_generation: i64,
    pub replicas: i32,
    pub ready_replicas: i32,
    /// The number of pods at `current_revision`.
    pub current_replicas: i32,
    /// The number of pods at `update_revision`.
    pub updated_replicas: i32,
    /// The revision before the update.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub current_revision: Str,
    /// The newest revision.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub update_revision: Str,
    /// Counts collisions of revision hashes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub collision_count: Option<i32>,
    /// The number of pods that have been ready for `min_ready_seconds`.
    pub available_replicas: i32,
    /// The status conditions. The Kubernetes StatefulSet controller does not set any.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

impl StatefulSetSpec {
    /// Returns the ordinal of the first pod.
    pub fn start(&self) -> i32 {
        self.ordinals.map_or(0, |ordinals| ordinals.start)
    }
}

impl Describe for StatefulSet {
    const FACTS: KindMetadata = facts!(
        StatefulSet,
        "statefulsets",
        ["sts"],
        "apps/v1",
        NAMESPACED,
        "statefulsets",
        COUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Ready", |set, _| {
            format!("{}/{}", set.status.ready_replicas, set.spec.replicas)
        }),
        Column::AGE,
        Column::CONTAINERS,
        Column::IMAGES,
    ];
    const TYPICAL_SIZE: usize = 1_800;
    status_with_conditions!();
    replicas_of_a_template!();

    /// Source: kubernetes/kubectl:pkg/polymorphichelpers/rollout_status.go.
    fn progress(&self) -> Option<WorkloadProgress> {
        let (spec, status) = (&self.spec, &self.status);
        let bounds = spec.update_strategy.rolling_update.as_ref();
        let partition = bounds.map_or(0, |bounds| bounds.partition.min(spec.replicas));
        let updated = if partition > 0 {
            status.updated_replicas >= spec.replicas - partition
        } else {
            status.update_revision == status.current_revision
        };
        let observed = status.observed_generation >= self.metadata.generation.max(1);
        Some(WorkloadProgress {
            wanted: spec.replicas,
            have: status.replicas,
            ready: status.ready_replicas,
            available: status.available_replicas,
            updated: status.updated_replicas,
            rolled_out: observed && status.ready_replicas >= spec.replicas && updated,
        })
    }

    fn complete(this: &mut Arc<Self>) {
        let strategy = &this.spec.update_strategy;
        if strategy.kind == UpdateStrategyType::RollingUpdate && strategy.rolling_update.is_none() {
            Arc::make_mut(this).spec.update_strategy.rolling_update =
                Some(RollingUpdateStatefulSet::default());
        }
        if defaulting::needs_defaults(&this.spec.template.spec) {
            defaulting::apply_pod_spec_defaults(&mut Arc::make_mut(this).spec.template.spec);
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/apps/validation/validation.go,
    /// `ValidateStatefulSetSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        self.validate_spec_fields(errors);
        for (index, claim) in self.spec.volume_claim_templates.iter().enumerate() {
            check_claim_template_spec(
                claim,
                &format!("spec.volumeClaimTemplates[{index}]"),
                errors,
            );
        }
        let name = &self.spec.service_name;
        if !name.is_empty() && !is_dns1123_label(name) {
            check_dns_label("spec.serviceName", name, errors);
        }
        self.validate_pod_spec(errors);
    }

    /// Source: as above, `ValidateStatefulSetUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        // Older servers accepted StatefulSets with an invalid pod spec. These can still be updated.
        let mut old_errors = Vec::new();
        stored.validate_spec_fields(&mut old_errors);
        stored.validate_pod_spec(&mut old_errors);
        self.validate_spec_fields(errors);
        if old_errors.is_empty() {
            self.validate_pod_spec(errors);
        }
        let (new, old) = (&self.spec, &stored.spec);
        workloads::check_immutable("selector", &new.selector, &old.selector, errors);
        let claims = [&new.volume_claim_templates, &old.volume_claim_templates];
        workloads::check_immutable("volumeClaimTemplates", claims[0], claims[1], errors);
        workloads::check_immutable("serviceName", &new.service_name, &old.service_name, errors);
        let policies = [new.pod_management_policy, old.pod_management_policy];
        workloads::check_immutable("podManagementPolicy", &policies[0], &policies[1], errors);
    }
}

impl StatefulSet {
    /// Validates the update strategy, counts, selector and template, except for the pod spec.
    fn validate_spec_fields(&self, errors: &mut Vec<FieldError>) {
        let spec = &self.spec;
        let strategy = &spec.update_strategy;
        if let Some(bounds) = &strategy.rolling_update {
            let path = "spec.updateStrategy.rollingUpdate";
            if strategy.kind == UpdateStrategyType::OnDelete {
                let detail = "only allowed for updateStrategy 'RollingUpdate'";
                let value = "{}".to_owned();
                errors.push(FieldError::invalid(path, value, detail));
            } else {
                check_non_negative(bounds.partition, format!("{path}.partition"), errors);
                if let Some(max) = &bounds.max_unavailable {
                    validate_max_unavailable(max, &format!("{path}.maxUnavailable"), errors);
                }
            }
        }
        check_non_negative(spec.replicas, "spec.replicas", errors);
        check_non_negative(spec.min_ready_seconds, "spec.minReadySeconds", errors);
        check_non_negative(spec.start(), "spec.ordinals.start", errors);
        workloads::check_selector(
            &self.metadata,
            &spec.selector,
            &spec.template,
            "statefulset",
            errors,
        );
        workloads::check_template_meta(&spec.selector, &spec.template, errors);
        workloads::check_long_running_template(&spec.template, "StatefulSet", errors);
    }

    fn validate_pod_spec(&self, errors: &mut Vec<FieldError>) {
        workloads::check_spec(&self.spec.effective_pod_spec(), "spec.template.spec", errors);
    }
}

fn validate_max_unavailable(max: &IntOrString, path: &str, errors: &mut Vec<FieldError>) {
    workloads::check_int_or_percent(max, path, errors);
    if max.scaled(100, true) == Ok(0) {
        errors.push(FieldError::invalid_json(path, max, "cannot be 0"));
    }
    workloads::check_max_100_percent(max, path, errors);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn stateful_set(spec: &Value) -> Object {
        let template = json!({"metadata": {"labels": {"app": "db"}},
            "spec": {"containers": [{"name": "c", "image": "postgres:17"}]}});
        let mut manifest = json!({"metadata": {"name": "db", "namespace": "default"}, "spec": {
            "selector": {"matchLabels": {"app": "db"}}, "template": template}});
        for (name, value) in spec.as_object().into_iter().flatten() {
            manifest["spec"][name] = value.clone();
        }
        let mut object = Object::from_json(Kind::StatefulSet, manifest).expect("a StatefulSet");
        object.complete();
        object
    }

    fn validation_errors(object: &Object) -> Vec<String> {
        let mut errors = Vec::new();
        object.check(&mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn stateful_set_is_defaulted_and_validated() {
        let minimal = stateful_set(&json!({}));
        assert_eq!(minimal.to_json()["spec"]["updateStrategy"]["rollingUpdate"]["partition"], 0);
        assert_eq!(validation_errors(&minimal), Vec::<String>::new());
        let bounds = json!({"rollingUpdate": {"partition": -1, "maxUnavailable": "0%"}});
        let bad = stateful_set(&json!({"updateStrategy": bounds, "replicas": -2}));
        assert_eq!(validation_errors(&bad).len(), 3, "{:?}", validation_errors(&bad));
    }

    #[test]
    fn validation_accepts_references_to_volume_claim_templates() {
        let claim = json!({"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"],
            "volumeMode": "Block", "resources": {"requests": {"storage": "1Gi"}}}});
        for volumes in [
            json!([]),
            json!([{"name": "data", "hostPath": {"path": "/a"}}, {"name": "logs", "emptyDir": {}}]),
        ] {
            let container = json!({"name": "c", "image": "postgres:17",
                "volumeDevices": [{"name": "data", "devicePath": "/dev/data"}]});
            let template = json!({"metadata": {"labels": {"app": "db"}},
                "spec": {"containers": [container], "volumes": volumes}});
            let object =
                stateful_set(&json!({"template": template, "volumeClaimTemplates": [claim]}));
            assert_eq!(validation_errors(&object), [""; 0], "{volumes}");
        }
    }

    #[test]
    fn update_rejects_changes_to_immutable_fields() {
        let update_errors = |new: &Value| {
            let mut errors = Vec::new();
            stateful_set(new).check_update(&stateful_set(&json!({})), &mut errors);
            errors.len()
        };
        assert_eq!(
            update_errors(&json!({"replicas": 5, "minReadySeconds": 3, "ordinals": {"start": 1}})),
            0
        );
        assert_eq!(update_errors(&json!({"serviceName": "other"})), 1);
        assert_eq!(update_errors(&json!({"podManagementPolicy": "Parallel"})), 1);
        assert_eq!(
            update_errors(&json!({"volumeClaimTemplates": [{"metadata": {"name": "data"}}]})),
            1
        );
    }
}

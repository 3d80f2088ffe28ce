//! StatefulSet: pods with stable names, an order, and their own storage.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::conditions::Conditions;
use crate::api::defaulting;
use crate::api::intstr::IntOrString;
use crate::api::kind_behavior::{
    Describe, Progress, replicas_of_a_template, status_with_conditions,
};
use crate::api::kind_metadata::{Facts, facts};
use crate::api::labels::LabelSelector;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::{PodSpec, PodTemplateSpec};
use crate::api::pod_volumes::{PersistentVolumeClaimVolumeSource, Volume};
use crate::api::printer_columns::Column;
use crate::api::validation::object_meta::no_label;
use crate::api::validation::pod_volumes::check_claim;
use crate::api::validation::{FieldError, not_negative, workloads};

/// Keeps pods `NAME-0`, `NAME-1`, …, each with claims of its own.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSet {
    /// Name.
    pub metadata: ObjectMeta,
    /// What is wanted.
    pub spec: StatefulSetSpec,
    /// What was counted.
    pub status: StatefulSetStatus,
}

/// The wanted state of a StatefulSet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSetSpec {
    /// How many pods. Default: 1.
    pub replicas: i32,
    /// Which pods are its own.
    pub selector: LabelSelector,
    /// How new pods look.
    pub template: PodTemplateSpec,
    /// The claims that each pod gets, as they were written: `TEMPLATE-NAME-0`, …
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub volume_claim_templates: Vec<Value>,
    /// The headless Service that gives the pods their names in DNS.
    pub service_name: Str,
    /// Whether pods wait for each other.
    pub pod_management_policy: PodManagementPolicy,
    /// How old pods give way to new ones.
    pub update_strategy: StatefulSetUpdateStrategy,
    /// How many old ControllerRevisions are kept. Default: 10.
    pub revision_history_limit: i32,
    /// A pod counts as available after being ready this long \[s\]. Default: 0.
    pub min_ready_seconds: i32,
    /// What becomes of claims whose pod or set is gone.
    pub persistent_volume_claim_retention_policy: ClaimRetentionPolicy,
    /// Where the numbers begin.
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
    /// The spec of its pods: each claim is one of their volumes, and each pod gets names of its own.
    ///
    /// Source: kubernetes/kubernetes:pkg/apis/apps/validation/validation.go
    /// `volumesToAddForTemplates`.
    pub(crate) fn of_pods(&self) -> PodSpec {
        let mut whole = PodSpec::clone(&self.template.spec);
        let mut volumes = whole.volumes.to_vec();
        let mut left = whole.rest.get("volumes").cloned();
        let name = |claim: &Value| claim["metadata"]["name"].as_str().map(Str::from);
        for name in self.volume_claim_templates.iter().filter_map(name) {
            let claim =
                PersistentVolumeClaimVolumeSource { claim_name: name.clone(), read_only: false };
            let place = volumes.iter().position(|volume| volume.name == name);
            let persistent_volume_claim = Some(Arc::new(claim));
            let volume = Volume { name, persistent_volume_claim, ..Volume::default() };
            let Some(place) = place else {
                volumes.push(volume);
                continue;
            };
            // What is left over of a volume is found by its place, so the others keep theirs.
            volumes[place] = volume;
            if let Some(left) = left.as_mut().and_then(|all| all.get_mut(place)) {
                *left = Value::Null;
            }
        }
        whole.volumes = volumes.into();
        whole.rest.set("volumes", left);
        whole.rest.set("hostname", None);
        whole.rest.set("subdomain", None);
        whole
    }
}

/// Whether pods wait for each other when their number changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PodManagementPolicy {
    /// Each waits until the one before is ready.
    #[default]
    OrderedReady,
    /// All at once.
    Parallel,
}

/// How old pods give way to new ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSetUpdateStrategy {
    /// Which way.
    #[serde(rename = "type")]
    pub kind: UpdateStrategyType,
    /// Bounds of a rolling update.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rolling_update: Option<RollingUpdateStatefulSet>,
}

/// The two ways of StatefulSets and DaemonSets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum UpdateStrategyType {
    /// The controller deletes old pods.
    #[default]
    RollingUpdate,
    /// Somebody else must.
    OnDelete,
}

/// Bounds of a StatefulSet's rolling update.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RollingUpdateStatefulSet {
    /// Pods before this place keep the old template. Default: 0.
    pub partition: i32,
    /// How many pods may be missing; percentages round up. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_unavailable: Option<IntOrString>,
}

/// What becomes of claims.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ClaimRetentionPolicy {
    /// When the set is deleted.
    pub when_deleted: ClaimRetention,
    /// When the set shrinks.
    pub when_scaled: ClaimRetention,
}

/// Whether a claim outlives its reason.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ClaimRetention {
    /// It stays.
    #[default]
    Retain,
    /// It goes.
    Delete,
}

/// The numbers of the pods.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSetOrdinals {
    /// The first one. Default: 0.
    pub start: i32,
}

/// What a StatefulSet counted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StatefulSetStatus {
    /// The generation these numbers belong to.
    pub observed_generation: i64,
    /// Pods that exist.
    pub replicas: i32,
    /// Those that are ready.
    pub ready_replicas: i32,
    /// Those of the revision before the update.
    pub current_replicas: i32,
    /// Those of the newest revision.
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
    /// Those that have been ready long enough.
    pub available_replicas: i32,
    /// Kubernetes' own controller sets none.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

impl StatefulSetSpec {
    /// The number of the first pod.
    #[must_use]
    pub fn start(&self) -> i32 {
        self.ordinals.map_or(0, |ordinals| ordinals.start)
    }
}

impl Describe for StatefulSet {
    const FACTS: Facts = facts!(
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
        Column::new("Ready", |it, _| format!("{}/{}", it.status.ready_replicas, it.spec.replicas)),
        Column::AGE,
        Column::CONTAINERS,
        Column::IMAGES,
    ];
    const TYPICAL_SIZE: usize = 1_800;
    status_with_conditions!();
    replicas_of_a_template!();

    /// Source: kubernetes/kubectl:pkg/polymorphichelpers/rollout_status.go.
    fn progress(&self) -> Option<Progress> {
        let (spec, status) = (&self.spec, &self.status);
        let bounds = spec.update_strategy.rolling_update.as_ref();
        let kept = bounds.map_or(0, |bounds| bounds.partition.min(spec.replicas));
        let of_template = if kept > 0 {
            status.updated_replicas >= spec.replicas - kept
        } else {
            status.update_revision == status.current_revision
        };
        let seen = status.observed_generation >= self.metadata.generation.max(1);
        Some(Progress {
            wanted: spec.replicas,
            have: status.replicas,
            ready: status.ready_replicas,
            available: status.available_replicas,
            updated: status.updated_replicas,
            rolled_out: seen && status.ready_replicas >= spec.replicas && of_template,
        })
    }

    fn complete(this: &mut Arc<Self>) {
        let strategy = &this.spec.update_strategy;
        if strategy.kind == UpdateStrategyType::RollingUpdate && strategy.rolling_update.is_none() {
            Arc::make_mut(this).spec.update_strategy.rolling_update =
                Some(RollingUpdateStatefulSet::default());
        }
        if defaulting::lacks(&this.spec.template.spec) {
            defaulting::pod_spec(&mut Arc::make_mut(this).spec.template.spec);
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/apps/validation/validation.go,
    /// `ValidateStatefulSetSpec`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        self.check_numbers(errors);
        for (place, claim) in self.spec.volume_claim_templates.iter().enumerate() {
            check_claim(claim, &format!("spec.volumeClaimTemplates[{place}]"), errors);
        }
        let name = &self.spec.service_name;
        if !name.is_empty() && !is_dns1123_label(name) {
            no_label("spec.serviceName", name, errors);
        }
        self.check_pods(errors);
    }

    /// Source: as above, `ValidateStatefulSetUpdate`.
    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        // Older servers took sets whose pods could not be made: those may still be changed.
        let mut known = Vec::new();
        stored.check_numbers(&mut known);
        stored.check_pods(&mut known);
        self.check_numbers(errors);
        if known.is_empty() {
            self.check_pods(errors);
        }
        let (new, old) = (&self.spec, &stored.spec);
        workloads::is_kept("selector", &new.selector, &old.selector, errors);
        let claims = [&new.volume_claim_templates, &old.volume_claim_templates];
        workloads::is_kept("volumeClaimTemplates", claims[0], claims[1], errors);
        workloads::is_kept("serviceName", &new.service_name, &old.service_name, errors);
        let policies = [new.pod_management_policy, old.pod_management_policy];
        workloads::is_kept("podManagementPolicy", &policies[0], &policies[1], errors);
    }
}

impl StatefulSet {
    /// Bounds, the selector, and what the template says besides the pods' spec.
    fn check_numbers(&self, errors: &mut Vec<FieldError>) {
        let spec = &self.spec;
        let strategy = &spec.update_strategy;
        if let Some(bounds) = &strategy.rolling_update {
            let path = "spec.updateStrategy.rollingUpdate";
            if strategy.kind == UpdateStrategyType::OnDelete {
                let why = "only allowed for updateStrategy 'RollingUpdate'";
                let given = "{}".to_owned();
                errors.push(FieldError::invalid(path, given, why));
            } else {
                not_negative(bounds.partition, format!("{path}.partition"), errors);
                if let Some(most) = &bounds.max_unavailable {
                    check_max_unavailable(most, &format!("{path}.maxUnavailable"), errors);
                }
            }
        }
        not_negative(spec.replicas, "spec.replicas", errors);
        not_negative(spec.min_ready_seconds, "spec.minReadySeconds", errors);
        not_negative(spec.start(), "spec.ordinals.start", errors);
        workloads::check_selector(&spec.selector, "statefulset", errors);
        workloads::check_template_meta(&spec.selector, &spec.template, errors);
        workloads::check_runs_on(&spec.template, "StatefulSet", errors);
    }

    /// The pods' spec, with a volume for each claim.
    fn check_pods(&self, errors: &mut Vec<FieldError>) {
        workloads::check_spec(&self.spec.of_pods(), "spec.template.spec", errors);
    }
}

fn check_max_unavailable(most: &IntOrString, path: &str, errors: &mut Vec<FieldError>) {
    workloads::check_part(most, path, errors);
    if most.scaled(100, true) == Ok(0) {
        errors.push(FieldError::invalid_json(path, most, "cannot be 0"));
    }
    workloads::check_percent(most, path, errors);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn set(spec: &Value) -> Object {
        let template = json!({"metadata": {"labels": {"app": "db"}},
            "spec": {"containers": [{"name": "c", "image": "postgres:17"}]}});
        let mut whole = json!({"metadata": {"name": "db", "namespace": "default"}, "spec": {
            "selector": {"matchLabels": {"app": "db"}}, "template": template}});
        for (name, value) in spec.as_object().into_iter().flatten() {
            whole["spec"][name] = value.clone();
        }
        let mut object = Object::from_json(Kind::StatefulSet, whole).expect("a StatefulSet");
        object.complete();
        object
    }

    fn wrong(object: &Object) -> Vec<String> {
        let mut errors = Vec::new();
        object.check(&mut errors);
        errors.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn a_set_is_completed_and_checked() {
        let plain = set(&json!({}));
        assert_eq!(plain.to_json()["spec"]["updateStrategy"]["rollingUpdate"]["partition"], 0);
        assert_eq!(wrong(&plain), Vec::<String>::new());
        let bounds = json!({"rollingUpdate": {"partition": -1, "maxUnavailable": "0%"}});
        let bad = set(&json!({"updateStrategy": bounds, "replicas": -2}));
        assert_eq!(wrong(&bad).len(), 3, "{:?}", wrong(&bad));
    }

    #[test]
    fn claims_are_volumes_of_the_pods() {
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
            let own = set(&json!({"template": template, "volumeClaimTemplates": [claim]}));
            assert_eq!(wrong(&own), [""; 0], "{volumes}");
        }
    }

    #[test]
    fn only_some_fields_may_change() {
        let said = |new: &Value| {
            let mut errors = Vec::new();
            set(new).check_update(&set(&json!({})), &mut errors);
            errors.len()
        };
        assert_eq!(
            said(&json!({"replicas": 5, "minReadySeconds": 3, "ordinals": {"start": 1}})),
            0
        );
        assert_eq!(said(&json!({"serviceName": "other"})), 1);
        assert_eq!(said(&json!({"podManagementPolicy": "Parallel"})), 1);
        assert_eq!(said(&json!({"volumeClaimTemplates": [{"metadata": {"name": "data"}}]})), 1);
    }
}

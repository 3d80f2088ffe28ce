//! HorizontalPodAutoscaler (`autoscaling/v2`).

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::conditions::Conditions;
use super::defaulting;
use super::hpa_columns;
use super::kind::Kind;
use super::kind_behavior::{Describe, status_with_conditions};
use super::kind_metadata::{Facts, facts};
use super::meta::{ObjectMeta, Str, Time};
use super::printer_columns::Column;
use super::quantity::Quantity;
use super::validation::{self, FieldError};

/// The version that names the core group.
const CORE: &str = "v1";

/// Changes the number of replicas with the load.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HorizontalPodAutoscaler {
    /// Name.
    pub metadata: ObjectMeta,
    /// What is wanted.
    pub spec: HorizontalPodAutoscalerSpec,
    /// What was decided last.
    pub status: HorizontalPodAutoscalerStatus,
}

/// The wanted state of an autoscaler.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HorizontalPodAutoscalerSpec {
    /// Whom it scales.
    pub scale_target_ref: CrossVersionObjectReference,
    /// Never fewer. Default: 1.
    pub min_replicas: i32,
    /// Never more.
    pub max_replicas: i32,
    /// What it looks at; the largest proposal wins.
    pub metrics: Vec<MetricSpec>,
    /// How fast it may go.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub behavior: Option<Behavior>,
}

impl Default for HorizontalPodAutoscalerSpec {
    fn default() -> Self {
        HorizontalPodAutoscalerSpec {
            scale_target_ref: CrossVersionObjectReference::default(),
            min_replicas: 1,
            max_replicas: 0,
            metrics: Vec::new(),
            behavior: None,
        }
    }
}

/// An object of the same namespace.
///
/// Its version says only in which group its kind is looked for: `apps/v1beta1` is as good as `apps/v1`,
/// and without a version it is the core group, which has no Deployment.
///
/// Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go `reconcileAutoscaler`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "ReferenceJson", into = "ReferenceJson")]
pub struct CrossVersionObjectReference {
    /// Its kind; a custom one where Kubernetes has none of that name in that group.
    pub kind: Kind,
    /// Its name.
    pub name: Str,
    /// Its API version, as it was written.
    pub api_version: Str,
}

impl Default for CrossVersionObjectReference {
    fn default() -> Self {
        let (kind, name) = (Kind::Deployment, Str::new());
        CrossVersionObjectReference { kind, name, api_version: arcstr::literal!("apps/v1") }
    }
}

impl CrossVersionObjectReference {
    /// Whether no cluster can have such a kind: its group is one of Kubernetes' own, now or once, and
    /// lacks it. Groups of custom resources have a dot in their names.
    ///
    /// Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
    /// `validateCustomResourceDefinitionSpec`.
    #[must_use]
    pub fn is_of_no_kind(&self) -> bool {
        let group = self.kind.group();
        let is_own = || Kind::ALL.into_iter().any(|kind| kind.group() == group);
        matches!(self.kind, Kind::Custom(_)) && (!group.contains('.') || is_own())
    }
}

/// The JSON form of a [`CrossVersionObjectReference`]: the kind stands in two fields.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct ReferenceJson {
    kind: Str,
    name: Str,
    #[serde(skip_serializing_if = "Str::is_empty")]
    api_version: Str,
}

impl From<ReferenceJson> for CrossVersionObjectReference {
    fn from(json: ReferenceJson) -> Self {
        let ReferenceJson { kind, name, api_version } = json;
        let version = if api_version.is_empty() { CORE } else { &api_version };
        CrossVersionObjectReference { kind: Kind::in_version(version, &kind), name, api_version }
    }
}

impl From<CrossVersionObjectReference> for ReferenceJson {
    fn from(reference: CrossVersionObjectReference) -> Self {
        let CrossVersionObjectReference { kind, name, api_version } = reference;
        ReferenceJson { kind: kind.name().into(), name, api_version }
    }
}

/// One thing to look at. The sources that an adapter serves (`pods`, `object`, `external`) stay as they
/// were written.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct MetricSpec {
    /// `Resource`, `Pods`, `Object`, `External`, `ContainerResource`.
    #[serde(rename = "type")]
    pub kind: Str,
    /// For `Resource`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource: Option<ResourceMetric>,
    /// For `ContainerResource`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub container_resource: Option<ContainerResourceMetric>,
}

/// CPU or memory of one container in each pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerResourceMetric {
    /// `cpu` or `memory`.
    pub name: Str,
    /// The container.
    pub container: Str,
    /// What to hold it at.
    pub target: MetricTarget,
}

/// CPU or memory of the pods.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceMetric {
    /// `cpu` or `memory`.
    pub name: Str,
    /// What to hold it at.
    pub target: MetricTarget,
}

/// What a metric is held at.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct MetricTarget {
    /// `Utilization`, `AverageValue` or `Value`.
    #[serde(rename = "type")]
    pub kind: Str,
    /// Percent of the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub average_utilization: Option<i32>,
    /// Per pod.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub average_value: Option<Quantity>,
}

/// How fast it may go, up and down.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Behavior {
    /// Up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scale_up: Option<ScalingRules>,
    /// Down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scale_down: Option<ScalingRules>,
}

/// Rules for one direction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ScalingRules {
    /// Look back this long \[s\] for the calmest proposal. Default: up 0, down 300.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stabilization_window_seconds: Option<i32>,
    /// `Max` (default), `Min` or `Disabled`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub select_policy: Str,
    /// The policies; missing means the defaults.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub policies: Option<Vec<ScalingPolicy>>,
    /// Usage may differ from its target by so great a part of it before anything is done; missing
    /// means the controller's flag.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tolerance: Option<Quantity>,
}

/// One bound on the speed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ScalingPolicy {
    /// `Pods` or `Percent`.
    #[serde(rename = "type")]
    pub kind: Str,
    /// How many, or how many percent.
    pub value: i32,
    /// Within how long \[s\].
    pub period_seconds: i32,
}

/// What was decided last.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HorizontalPodAutoscalerStatus {
    /// When it last changed the number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_scale_time: Option<Time>,
    /// What it found.
    pub current_replicas: i32,
    /// What it wants.
    pub desired_replicas: i32,
    /// What was measured for each metric, in their order and in Kubernetes' form (`MetricStatus`).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub current_metrics: Vec<Value>,
    /// AbleToScale, ScalingActive, ScalingLimited, ScaledToZero.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

impl HorizontalPodAutoscalerStatus {
    /// The first measured use of a resource, in percent of the request.
    #[must_use]
    pub fn utilization(&self) -> Option<i32> {
        let percent = |own: &Value| own.pointer("/resource/current/averageUtilization")?.as_i64();
        i32::try_from(self.current_metrics.iter().find_map(percent)?).ok()
    }
}

impl HorizontalPodAutoscalerSpec {
    /// Whether one of its metrics says something when there is no pod.
    #[must_use]
    pub fn measures_without_pods(&self) -> bool {
        self.metrics.iter().any(|own| own.kind == "Object" || own.kind == "External")
    }
}

impl Describe for HorizontalPodAutoscaler {
    const FACTS: Facts = facts!(
        HorizontalPodAutoscaler,
        "horizontalpodautoscalers",
        ["hpa"],
        "autoscaling/v2",
        NAMESPACED,
        "horizontalpodautoscalers",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Reference", |it, _| {
            format!("{}/{}", it.spec.scale_target_ref.kind, it.spec.scale_target_ref.name)
        }),
        Column::new("Targets", hpa_columns::targets),
        Column::new("MinPods", |it, _| it.spec.min_replicas.to_string()),
        Column::new("MaxPods", |it, _| it.spec.max_replicas.to_string()),
        Column::new("Replicas", |it, _| it.status.current_replicas.to_string()),
        Column::AGE,
    ];
    const TYPICAL_SIZE: usize = 900;
    status_with_conditions!();

    fn prepare_for_create(&mut self) {
        self.status = HorizontalPodAutoscalerStatus::default();
    }

    fn complete(this: &mut Arc<Self>) {
        defaulting::autoscaler(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::autoscaler::check(self, errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        validation::autoscaler::check_update(self, stored, errors);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_target_is_of_the_group_that_its_version_names() {
        let read = |version: &str, kind: &str| -> CrossVersionObjectReference {
            let json = json!({"apiVersion": version, "kind": kind, "name": "web"});
            serde_json::from_value(json).expect("a reference")
        };
        assert_eq!(read("apps/v1beta1", "Deployment").kind, Kind::Deployment);
        assert_eq!(read("v1", "ReplicationController").kind, Kind::ReplicationController);
        for version in ["", "v1", "extensions/v1beta1", "networking.k8s.io/v1"] {
            let of = read(version, "Deployment");
            assert!(of.kind != Kind::Deployment && of.is_of_no_kind(), "{version}");
        }
        let rollout = read("argoproj.io/v1alpha1", "Rollout");
        assert!(!rollout.is_of_no_kind());
        let written = serde_json::to_value(&rollout).expect("JSON");
        assert_eq!(written["apiVersion"], "argoproj.io/v1alpha1");
        let bare = json!({"kind": "Deployment", "name": "web"});
        let of: CrossVersionObjectReference = serde_json::from_value(bare.clone()).expect("one");
        assert_eq!(serde_json::to_value(of).expect("JSON"), bare);
    }
}

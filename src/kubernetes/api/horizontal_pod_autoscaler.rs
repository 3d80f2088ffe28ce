//! HorizontalPodAutoscaler (`autoscaling/v2`).

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::conditions::Conditions;
use super::defaulting;
use super::kind::Kind;
use super::kind_behavior::{Describe, status_with_conditions};
use super::kind_metadata::{KindMetadata, facts};
use super::long_tables::hpa_columns;
use super::meta::{ObjectMeta, Str, Time};
use super::printer_columns::Column;
use super::quantity::Quantity;
use super::validation::{self, FieldError};

/// The API version of the core group.
const CORE: &str = "v1";

/// Scales a workload based on metrics.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HorizontalPodAutoscaler {
    /// Standard object metadata.
    pub metadata: ObjectMeta,
    /// The desired state.
    pub spec: HorizontalPodAutoscalerSpec,
    /// The observed state.
    pub status: HorizontalPodAutoscalerStatus,
}

/// The desired state of an autoscaler.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HorizontalPodAutoscalerSpec {
    /// The workload to scale.
    pub scale_target_ref: CrossVersionObjectReference,
    /// The minimum number of replicas. Default: 1.
    pub min_replicas: i32,
    /// The maximum number of replicas.
    pub max_replicas: i32,
    /// The metrics to scale on. The highest proposed replica count is used.
    pub metrics: Vec<MetricSpec>,
    /// Limits on the scaling rate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub behavior: Option<ScalingBehavior>,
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

/// A reference to an object in the same namespace.
///
/// Only the group of `api_version` matters, so `apps/v1beta1` is equivalent to `apps/v1`. An empty version
/// means the core group, which has no Deployment.
///
/// Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go `reconcileAutoscaler`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "ScaleTargetJson", into = "ScaleTargetJson")]
pub struct CrossVersionObjectReference {
    /// The kind of the target. It is treated as a custom kind if the API group has no built-in kind with that
    /// name.
    pub kind: Kind,
    /// The name of the target.
    pub name: Str,
    /// The API version of the target, exactly as it was specified.
    pub api_version: Str,
}

impl Default for CrossVersionObjectReference {
    fn default() -> Self {
        let (kind, name) = (Kind::Deployment, Str::new());
        CrossVersionObjectReference { kind, name, api_version: arcstr::literal!("apps/v1") }
    }
}

impl CrossVersionObjectReference {
    /// Whether the target kind cannot exist in any cluster, because its API group is a current or former
    /// built-in group that does not define it. Custom resource groups always contain a dot.
    ///
    /// Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/validation/validation.go
    /// `validateCustomResourceDefinitionSpec`.
    pub fn is_of_no_kind(&self) -> bool {
        let group = self.kind.group();
        let is_built_in = || Kind::ALL.into_iter().any(|kind| kind.group() == group);
        matches!(self.kind, Kind::Custom(_)) && (!group.contains('.') || is_built_in())
    }
}

/// The JSON form of a [`CrossVersionObjectReference`], with the kind split into two fields.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "ReferenceJson")]
struct ScaleTargetJson {
    kind: Str,
    name: Str,
    #[serde(skip_serializing_if = "Str::is_empty")]
    api_version: Str,
}

impl From<ScaleTargetJson> for CrossVersionObjectReference {
    fn from(json: ScaleTargetJson) -> Self {
        let ScaleTargetJson { kind, name, api_version } = json;
        let version = if api_version.is_empty() { CORE } else { &api_version };
        CrossVersionObjectReference { kind: Kind::in_version(version, &kind), name, api_version }
    }
}

impl From<CrossVersionObjectReference> for ScaleTargetJson {
    fn from(reference: CrossVersionObjectReference) -> Self {
        let CrossVersionObjectReference { kind, name, api_version } = reference;
        ScaleTargetJson { kind: kind.name().into(), name, api_version }
    }
}

/// A metric to scale on. Sources served by an adapter (`pods`, `object`, `external`) are kept as raw JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct MetricSpec {
    /// The type of the metric source: `Resource`, `Pods`, `Object`, `External` or `ContainerResource`.
    #[serde(rename = "type")]
    pub kind: Str,
    /// The source of a `Resource` metric.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource: Option<ResourceMetric>,
    /// The source of a `ContainerResource` metric.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub container_resource: Option<ContainerResourceMetric>,
}

/// A CPU or memory metric for one container in each pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ContainerResourceMetric {
    /// `cpu` or `memory`.
    pub name: Str,
    /// The name of the container.
    pub container: Str,
    /// The target value.
    pub target: MetricTarget,
}

/// A CPU or memory metric for pods.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceMetric {
    /// `cpu` or `memory`.
    pub name: Str,
    /// The target value.
    pub target: MetricTarget,
}

/// The target value of a metric.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct MetricTarget {
    /// `Utilization`, `AverageValue` or `Value`.
    #[serde(rename = "type")]
    pub kind: Str,
    /// The target utilization as a percentage of the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub average_utilization: Option<i32>,
    /// The target average value per pod.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub average_value: Option<Quantity>,
}

/// The scaling behavior in both directions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "Behavior")]
pub struct ScalingBehavior {
    /// The rules for scaling up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scale_up: Option<ScalingRules>,
    /// The rules for scaling down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scale_down: Option<ScalingRules>,
}

/// The rules for scaling up or down.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ScalingRules {
    /// The number of seconds for which past recommendations are considered. The most conservative one is
    /// used. Default: 0 for scaling up and 300 for scaling down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stabilization_window_seconds: Option<i32>,
    /// `Max` (default), `Min` or `Disabled`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub select_policy: Str,
    /// The scaling policies. If unset, the defaults apply.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub policies: Option<Vec<ScalingPolicy>>,
    /// How far the metric may deviate from its target, as a ratio, without triggering scaling. Defaults to
    /// the value of the controller's flag.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tolerance: Option<Quantity>,
}

/// A limit on the scaling rate.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ScalingPolicy {
    /// `Pods` or `Percent`.
    #[serde(rename = "type")]
    pub kind: Str,
    /// The allowed change, in pods or percent.
    pub value: i32,
    /// The period in seconds that the limit applies to.
    pub period_seconds: i32,
}

/// The observed state of an autoscaler.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HorizontalPodAutoscalerStatus {
    /// The last time that the autoscaler changed the number of replicas.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_scale_time: Option<Time>,
    /// The last observed number of replicas.
    pub current_replicas: i32,
    /// The last calculated number of replicas.
    pub desired_replicas: i32,
    /// The last `MetricStatus` of each metric, in the order of the spec.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub current_metrics: Vec<Value>,
    /// The `AbleToScale`, `ScalingActive`, `ScalingLimited` and `ScaledToZero` conditions.
    #[serde(skip_serializing_if = "Conditions::is_empty")]
    pub conditions: Conditions,
}

impl HorizontalPodAutoscalerStatus {
    /// Returns the first resource utilization, as a percentage of the request.
    pub fn utilization(&self) -> Option<i32> {
        let percent =
            |metric: &Value| metric.pointer("/resource/current/averageUtilization")?.as_i64();
        i32::try_from(self.current_metrics.iter().find_map(percent)?).ok()
    }
}

impl HorizontalPodAutoscalerSpec {
    /// Whether any metric is available when there are no pods.
    pub fn measures_without_pods(&self) -> bool {
        self.metrics.iter().any(|metric| metric.kind == "Object" || metric.kind == "External")
    }
}

impl Describe for HorizontalPodAutoscaler {
    const FACTS: KindMetadata = facts!(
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
        Column::new("Reference", |hpa, _| {
            format!("{}/{}", hpa.spec.scale_target_ref.kind, hpa.spec.scale_target_ref.name)
        }),
        Column::new("Targets", hpa_columns::format_targets),
        Column::new("MinPods", |hpa, _| hpa.spec.min_replicas.to_string()),
        Column::new("MaxPods", |hpa, _| hpa.spec.max_replicas.to_string()),
        Column::new("Replicas", |hpa, _| hpa.status.current_replicas.to_string()),
        Column::AGE,
    ];
    const TYPICAL_SIZE: usize = 900;
    status_with_conditions!();

    fn prepare_for_create(&mut self) {
        self.status = HorizontalPodAutoscalerStatus::default();
    }

    fn complete(this: &mut Arc<Self>) {
        defaulting::apply_autoscaler_defaults(this);
    }

    fn check(&self, errors: &mut Vec<FieldError>) {
        validation::autoscaler::check_autoscaler(self, errors);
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
    fn target_kind_is_resolved_in_the_group_of_its_api_version() {
        let read = |version: &str, kind: &str| -> CrossVersionObjectReference {
            let json = json!({"apiVersion": version, "kind": kind, "name": "web"});
            serde_json::from_value(json).expect("a reference")
        };
        assert_eq!(read("apps/v1beta1", "Deployment").kind, Kind::Deployment);
        assert_eq!(read("v1", "ReplicationController").kind, Kind::ReplicationController);
        for version in ["", "v1", "extensions/v1beta1", "networking.k8s.io/v1"] {
            let target = read(version, "Deployment");
            assert!(target.kind != Kind::Deployment && target.is_of_no_kind(), "{version}");
        }
        let rollout = read("argoproj.io/v1alpha1", "Rollout");
        assert!(!rollout.is_of_no_kind());
        let json = serde_json::to_value(&rollout).expect("JSON");
        assert_eq!(json["apiVersion"], "argoproj.io/v1alpha1");
        let unversioned = json!({"kind": "Deployment", "name": "web"});
        let target: CrossVersionObjectReference =
            serde_json::from_value(unversioned.clone()).expect("one");
        assert_eq!(serde_json::to_value(target).expect("JSON"), unversioned);
    }
}

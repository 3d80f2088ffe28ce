//! One metric of an autoscaler: its target from the spec, and its measured value from the status.

use serde_json::Value;

use crate::api::{Object, Quantity};
use crate::simulation_texts::autoscaling::FormulaText;
use crate::simulation_texts::{Key as _, Lang};

use super::formula::ValueUnit;

/// A metric. Values are in thousandths of their unit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricReading {
    /// `cpu`, `memory`, or the name of a custom or external metric.
    name: String,
    container: Option<String>,
    /// The name of the `MetricSpec` or `MetricStatus` field that describes this metric.
    source: &'static str,
    /// The name of the field in `target` and `current` that holds this metric's value.
    field: &'static str,
    pub unit: ValueUnit,
    pub target: u64,
    /// `None` if the controller could not get the metric.
    pub value: Option<u64>,
    /// The number of pods that `value` is the average of, or 0 if it is unknown.
    pods: u64,
}

const SOURCES: [&str; 5] = ["resource", "containerResource", "pods", "object", "external"];
const UTILIZATION: &str = "averageUtilization";
const AVERAGE: &str = "averageValue";

/// Returns the metrics in an autoscaler's spec, without values. A metric with no usable target is `None`,
/// which preserves the indices.
pub(super) fn metrics_from_spec(scaler: &Object) -> Vec<Option<MetricReading>> {
    let json = scaler.to_json();
    let metrics = json.pointer("/spec/metrics").and_then(Value::as_array);
    metrics.into_iter().flatten().map(MetricReading::from_spec).collect()
}

fn parse_milli_value(field: &str, value: &Value) -> Option<u64> {
    if field == UTILIZATION {
        return value.as_u64()?.checked_mul(1_000);
    }
    u64::try_from(serde_json::from_value::<Quantity>(value.clone()).ok()?.milli_value()).ok()
}

impl MetricReading {
    fn from_spec(spec: &Value) -> Option<MetricReading> {
        let kind = spec["type"].as_str()?;
        let source = SOURCES.into_iter().find(|source| source.eq_ignore_ascii_case(kind))?;
        let metric = &spec[source];
        let target = &metric["target"];
        let is_total = source == "object" && target["type"] != "AverageValue";
        let fields = if is_total { &["value"][..] } else { &[AVERAGE, UTILIZATION, "value"] };
        let field = fields.iter().copied().find(|field| !target[*field].is_null())?;
        let resource = metric["name"].as_str();
        let unit = match (field, resource) {
            (UTILIZATION, _) => ValueUnit::Percent,
            (_, Some("cpu")) => ValueUnit::Cores,
            (_, Some("memory")) => ValueUnit::Bytes,
            _ => ValueUnit::Count,
        };
        Some(MetricReading {
            name: resource.or_else(|| metric["metric"]["name"].as_str())?.to_owned(),
            container: metric["container"].as_str().map(str::to_owned),
            source,
            field,
            unit,
            target: parse_milli_value(field, &target[field]).filter(|target| *target > 0)?,
            value: None,
            pods: 0,
        })
    }

    /// Returns a copy with the value from its entry in `status.currentMetrics`.
    pub fn with_status(&self, status: Option<&Value>) -> MetricReading {
        let value = status.map(|status| &status[self.source]["current"][self.field]);
        MetricReading {
            value: value.and_then(|value| parse_milli_value(self.field, value)),
            ..self.clone()
        }
    }

    /// Whether both readings are for the same metric, ignoring their target values.
    pub fn is_same_metric(&self, other: &MetricReading) -> bool {
        (&self.name, &self.container, self.source, self.field)
            == (&other.name, &other.container, other.source, other.field)
    }

    pub fn is_cpu(&self) -> bool {
        self.is_resource() && self.name == "cpu"
    }

    fn is_resource(&self) -> bool {
        matches!(self.source, "resource" | "containerResource")
    }

    /// Whether the value is a total that is divided among all existing pods.
    fn is_share(&self) -> bool {
        self.field == AVERAGE && matches!(self.source, "object" | "external")
    }

    /// Sets the number of measured pods from the workload's numbers of ready and existing pods at the time of
    /// the sync, and the ready pods of `others` that its selector matches. `fits` tells whether a result of the
    /// formula agrees with the controller's decision.
    ///
    /// Simplified: the controller does not report that number. It measures the ready pods, and in some cases
    /// also running pods that are not ready, so all pods count if only that agrees with the decision.
    pub(super) fn count_pods(
        &mut self,
        [ready, existing]: [u64; 2],
        current: u64,
        others: u64,
        fits: &dyn Fn(u64) -> bool,
    ) {
        let usual = if self.is_share() || ready == 0 { existing } else { ready };
        let others = if self.is_share() { 0 } else { others };
        let counts = [usual.min(current), usual, existing.min(current)].map(|pods| pods + others);
        let fitting =
            counts.into_iter().find(|pods| self.desired_replicas(*pods).is_some_and(fits));
        self.pods = fitting.unwrap_or(counts[0]);
    }

    /// The number of pods in the formula, at least 1.
    pub(super) fn formula_replicas(&self, current: u64) -> u64 {
        if self.pods > 0 { self.pods } else { current.max(1) }
    }

    /// The metric's display name.
    pub fn label(&self, lang: Lang) -> String {
        let name = match self.name.as_str() {
            "cpu" if self.is_resource() => "CPU",
            "memory" if self.is_resource() => FormulaText::Memory.text(lang),
            name => name,
        };
        self.container
            .as_ref()
            .map_or_else(|| name.to_owned(), |container| format!("{name} ({container})"))
    }

    /// The measured value divided by the target, as the controller computes it.
    pub fn value_to_target_ratio(&self) -> Option<f64> {
        Some(self.value? as f64 / self.target as f64)
    }

    /// Computes the desired replica count as `ceil(pods × value / target)`.
    pub fn desired_replicas(&self, pods: u64) -> Option<u64> {
        let sum = self.value?.saturating_mul(pods);
        // The controller calculates with the total value, whereas the status reports the per-pod average,
        // rounded up.
        let sum = if self.is_share() { sum.saturating_sub(pods.saturating_sub(1)) } else { sum };
        Some(sum.div_ceil(self.target))
    }
}

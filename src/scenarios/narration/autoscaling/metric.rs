//! One metric of an autoscaler's decision: its target and its measured value, for display.

use crate::simulation_texts::autoscaling::FormulaText;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::hpa_report::{
    MetricCalculation, MetricDefinition, MetricReport, MetricSource, TargetType,
};

use super::formula::ValueUnit;

/// A metric. Values are in thousandths of their unit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricReading {
    pub unit: ValueUnit,
    pub target: u64,
    /// `None` if the controller did not get the metric.
    pub value: Option<u64>,
    report: MetricReport,
}

pub(super) fn non_negative(number: impl TryInto<u64>) -> u64 {
    number.try_into().unwrap_or(0)
}

impl MetricReading {
    pub(super) fn new(report: &MetricReport) -> MetricReading {
        let definition = &report.definition;
        let is_resource = definition.source == MetricSource::Resource;
        let unit = match definition.name.as_str() {
            _ if definition.target_type == TargetType::Utilization => ValueUnit::Percent,
            "cpu" if is_resource => ValueUnit::Cores,
            "memory" if is_resource => ValueUnit::Bytes,
            _ => ValueUnit::Count,
        };
        MetricReading {
            unit,
            target: non_negative(definition.target),
            value: report.calculation().map(|calculation| non_negative(calculation.value)),
            report: report.clone(),
        }
    }

    pub(super) const fn definition(&self) -> &MetricDefinition {
        &self.report.definition
    }

    pub(super) fn calculation(&self) -> Option<&MetricCalculation> {
        self.report.calculation()
    }

    /// Why the controller could not get the metric.
    pub(crate) fn error(&self) -> Option<&str> {
        Some(self.report.result.as_ref()?.as_ref().err()?.as_str())
    }

    /// Whether the controller could not calculate a utilization, because a container or a pod has no request.
    pub(crate) fn lacks_request(&self) -> bool {
        self.error().is_some_and(|error| error.contains("request for"))
    }

    /// Whether the metric is the CPU usage of whole pods, relative to their requests.
    pub(crate) fn is_pod_cpu_utilization(&self) -> bool {
        self.is_cpu() && self.unit == ValueUnit::Percent && self.definition().container.is_none()
    }

    /// Whether both readings are for the same metric, ignoring their target values.
    pub fn is_same_metric(&self, other: &MetricReading) -> bool {
        let (left, right) = (self.definition(), other.definition());
        (&left.name, &left.container, left.source, left.target_type)
            == (&right.name, &right.container, right.source, right.target_type)
    }

    pub fn is_cpu(&self) -> bool {
        self.is_resource() && self.definition().name == "cpu"
    }

    fn is_resource(&self) -> bool {
        self.definition().source == MetricSource::Resource
    }

    pub(super) fn is_above_target(&self) -> bool {
        self.value > Some(self.target)
    }

    /// The metric's display name.
    pub fn label(&self, lang: Lang) -> String {
        let name = match self.definition().name.as_str() {
            "cpu" if self.is_resource() => "CPU",
            "memory" if self.is_resource() => FormulaText::Memory.text(lang),
            name => name,
        };
        match &self.definition().container {
            Some(container) => format!("{name} ({container})"),
            None => name.to_owned(),
        }
    }
}

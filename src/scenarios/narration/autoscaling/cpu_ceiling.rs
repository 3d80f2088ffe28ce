//! Detects a CPU target that an autoscaler's pods can never exceed, because their CPU limit is too low.

use crate::api::pod::RestartPolicy;
use crate::api::well_known_constants::CPU;
use crate::api::{HorizontalPodAutoscaler, Pod, Str};
use crate::runner::Run;
use crate::simulation_texts::{Key as _, Lang};

use super::decision::ScalingDecision;
use super::formula::ValueUnit;
use super::metric::{MetricReading, non_negative};
use super::scale_target;

/// Pods that use this percentage of their limit count as held back by it. This value is specific to Prova.
const SATURATED_PERCENT: u64 = 90;

crate::simulation_texts::texts! {
    enum CeilingText {
        Summary { tr: "CPU sınırı (limits) en çok {ceiling} kullanıma izin veriyor; büyümek için {threshold} aşılmalı.", en: "The CPU limit allows at most {ceiling}; a scale-up needs more than {threshold}." },
        Reason { tr: "resources.limits.cpu ({limit}) yüzünden bir podun kullanımı en çok {ceiling} olabilir; büyümek için {threshold} aşılmalı (hedef {target}, tolerans {tolerance})", en: "resources.limits.cpu ({limit}) caps a pod's use at {ceiling}, and a scale-up needs more than {threshold} (target {target}, tolerance {tolerance})" },
    }
}

/// A CPU limit that keeps a metric from ever causing a scale-up.
#[derive(Clone, Copy, Debug)]
pub struct CpuCeiling {
    /// The average limit of a pod, in millicores.
    limit: u64,
    unit: ValueUnit,
    /// The highest value that the metric can have.
    ceiling: u64,
    target: u64,
    /// The value that the metric must exceed for a scale-up.
    threshold: u64,
    /// The scale-up tolerance, in thousandths of a percent.
    tolerance: u64,
    /// Whether the pods use about all that their limit allows, and no other metric asks for more pods.
    pub(crate) is_blocking: bool,
}

impl CpuCeiling {
    /// Compares the limits of the target's pods with the CPU targets of the autoscaler's latest decision.
    pub fn find(
        run: &Run,
        scaler: &HorizontalPodAutoscaler,
        history: &[ScalingDecision],
    ) -> Option<CpuCeiling> {
        // Overloaded pods can fail their readiness probes, and are then not measured. The last measurement
        // still applies, unless its target has changed.
        let current_readings = &history.last()?.readings;
        let is_current = |reading: &&MetricReading| {
            current_readings.iter().any(|current| current.definition() == reading.definition())
        };
        let latest = history.iter().rfind(|decision| decision.recommendation().is_some())?;
        let tolerance = non_negative(latest.recommendation()?.up_tolerance);
        if latest.report.desired >= scaler.spec.max_replicas {
            return None;
        }
        let (kind, key) = scale_target(scaler);
        let mut pods = run.seen()?.model.pods_of(kind, &key);
        pods.retain(|pod| !pod.is_terminal() && !pod.metadata.is_terminating());

        let readings = latest.readings.iter().filter(is_current);
        readings.filter(|reading| reading.is_cpu()).find_map(|reading| {
            let (limit, ceiling) = limit_and_ceiling(&pods, reading)?;
            let value = reading.value?;
            let is_saturated = value.saturating_mul(100) / SATURATED_PERCENT >= ceiling;
            let found = CpuCeiling {
                limit,
                unit: reading.unit,
                ceiling,
                target: reading.target,
                threshold: latest.scale_up_threshold(reading)?,
                tolerance,
                is_blocking: is_saturated && latest.proposal <= latest.current,
            };
            // The pods of another workload, or a dump's measurements, can raise the value above the ceiling.
            (ceiling.max(value) <= found.threshold).then_some(found)
        })
    }

    /// A short sentence for the chart.
    pub fn summary(&self, lang: Lang) -> String {
        self.fill(CeilingText::Summary, lang)
    }

    /// A clause for a diagnosis, with all compared values.
    pub(crate) fn reason(&self, lang: Lang) -> String {
        self.fill(CeilingText::Reason, lang)
    }

    fn fill(&self, text: CeilingText, lang: Lang) -> String {
        let args = [
            ("limit", ValueUnit::Cores.format_value(lang, self.limit)),
            ("ceiling", self.unit.format_value(lang, self.ceiling)),
            ("threshold", self.unit.format_value(lang, self.threshold)),
            ("target", self.unit.format_value(lang, self.target)),
            ("tolerance", ValueUnit::Percent.format_value(lang, self.tolerance)),
        ];
        text.fill(lang, &args)
    }
}

/// The pods' average CPU limit, and the metric's value if they use all of it. `None` if a measured container
/// has no limit.
fn limit_and_ceiling(pods: &[&Pod], reading: &MetricReading) -> Option<(u64, u64)> {
    let (mut limits, mut requests) = (0u64, 0u64);
    for pod in pods {
        let (limit, request) = limit_and_request(pod, reading.definition().container.as_ref())?;
        limits = limits.saturating_add(limit);
        requests = requests.saturating_add(request);
    }
    let average = limits.checked_div(non_negative(pods.len()))?;
    if reading.unit != ValueUnit::Percent {
        return Some((average, average));
    }
    // The controller rounds a utilization down to a whole percentage.
    let percent = limits.saturating_mul(100).checked_div(requests)?;
    Some((average, percent.saturating_mul(1_000)))
}

/// The CPU limit and request of a pod, or of its container `only`, in millicores.
fn limit_and_request(pod: &Pod, only: Option<&Str>) -> Option<(u64, u64)> {
    let init_containers = pod.spec.init_containers.iter();
    let sidecars =
        init_containers.filter(|init| init.restart_policy == Some(RestartPolicy::Always));
    let (mut limit, mut request) = (0i64, 0i64);
    for container in pod.spec.containers.iter().chain(sidecars) {
        if only.is_some_and(|name| container.name != *name) {
            continue;
        }
        let resources = &container.resources;
        let milli = resources.limits.get(&CPU)?.milli_value();
        // A limit of zero means no limit.
        if milli == 0 {
            return None;
        }
        limit = limit.saturating_add(milli);
        request = request.saturating_add(resources.requests.get(&CPU)?.milli_value());
    }
    if only.is_none() && pod.spec.states_resources() {
        request = pod.spec.requests().get(&CPU)?.milli_value();
    }
    Some((non_negative(limit), non_negative(request)))
}

//! The replica calculator: computes a replica count from metric values.
//!
//! The formula is `ceil(replicas × usage ÷ target)`. Terminating and failed pods are ignored. Unready pods
//! and pods without a sample are excluded at first. If the result implies scaling, it is recomputed with
//! conservative values for them (zero usage for scale-up, full usage for scale-down). This may cancel the
//! scaling but never reverses it.
//!
//! All values are in milli-units, as in upstream.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/replica_calculator.go,
//! metrics/utilization.go.

use std::sync::Arc;

use crate::api::conditions::ConditionStatus;
use crate::api::horizontal_pod_autoscaler::{ScalingBehavior, ScalingRules};
use crate::api::pod::PodPhase;
use crate::api::well_known_constants::{CPU, READY};
use crate::api::{Pod, Str, Time};
use crate::kernel::{OrderedMap, Span};

use super::config::Config;
use super::resource_requests::calculate_requests;

#[doc(hidden)]
pub use crate::aliases::hpa_replica_calculator::*;

/// One usage sample of a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PodMetric {
    /// The end of the sampling window.
    pub at: Time,
    /// The length of the sampling window.
    pub window: Span,
    /// The usage in milli-units.
    pub value: i64,
}

/// Samples by pod name.
pub type PodMetricMap = OrderedMap<Str, PodMetric>;

/// How far the usage ratio may deviate from 1 without scaling.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Tolerances {
    /// The scale-down tolerance.
    pub down: f64,
    /// The scale-up tolerance.
    pub up: f64,
}

impl Tolerances {
    /// The tolerances from `behavior`, defaulting to the controller's flag.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go
    /// `tolerancesForHpa`.
    pub fn of(behavior: Option<&ScalingBehavior>, config: &Config) -> Self {
        let tolerance_of = |rules: &Option<ScalingRules>| {
            let tolerance = rules.as_ref().and_then(|rules| rules.tolerance);
            tolerance.map_or(config.tolerance, |tolerance| tolerance.nano as f64 / 1e9)
        };
        Tolerances {
            down: behavior.map_or(config.tolerance, |behavior| tolerance_of(&behavior.scale_down)),
            up: behavior.map_or(config.tolerance, |behavior| tolerance_of(&behavior.scale_up)),
        }
    }

    /// Whether `ratio` is within the tolerances.
    ///
    /// The ratio is compared with the bounds instead of subtracting 1, because `1.1 - 1` is slightly more
    /// than 0.1 in floating point.
    ///
    /// Source: replica_calculator.go `isWithin`.
    fn contains_ratio(&self, ratio: f64) -> bool {
        (1.0 - self.down..=1.0 + self.up).contains(&ratio)
    }
}

/// The inputs to a replica calculation, other than the metric samples.
#[derive(Clone, Copy, Debug)]
pub struct CalculatorContext<'a> {
    pub now: Time,
    pub config: &'a Config,
    /// The pods of the target.
    pub pods: &'a [Arc<Pod>],
    /// The target's current `spec.replicas`.
    pub current: i32,
    pub tolerances: Tolerances,
}

/// The result of a calculation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicaProposal {
    /// The proposed replica count.
    pub replicas: i32,
    /// The measured value: utilization percentage, per-pod average, or total.
    pub usage: i64,
    /// The per-pod average, for utilization targets.
    pub raw: i64,
}

/// An error message, worded as in upstream.
pub type CalculatorError = Str;

const NO_PODS: Str =
    arcstr::literal!("no pods returned by selector while calculating replica count");
/// The error returned when none of the samples belongs to an eligible pod.
pub(super) const NO_METRICS: Str =
    arcstr::literal!("did not receive metrics for targeted pods (pods might be unready)");
/// The metrics API returned no samples.
/// Source: kubernetes/kubernetes:pkg/controller/podautoscaler/metrics/client.go
/// `GetResourceMetric`.
const NO_SAMPLES: &str = "no metrics returned from resource metrics API";
const NO_MATCHING_METRICS: Str = arcstr::literal!("no metrics returned matched known pods");

/// The pods, grouped by readiness and sample availability.
#[derive(Clone, Debug, Default)]
struct PodGroups<'a> {
    ready: i32,
    unready: Vec<&'a Str>,
    missing: Vec<&'a Str>,
    ignored: Vec<&'a Str>,
}

/// The replica count that keeps `resource` at `target` percent of the pods' requests.
///
/// Errors: there are no pods or no usable samples, or a container has no request.
pub fn replicas_for_resource(
    cx: &CalculatorContext<'_>,
    resource: &Str,
    target: i32,
    metrics: PodMetricMap,
) -> Result<ReplicaProposal, CalculatorError> {
    replicas_for_utilization(cx, (resource, None), target, metrics)
}

/// The replica count for a utilization target, optionally for a single container.
///
/// Errors: the same as `replicas_for_resource`, or a pod lacks the container.
pub fn replicas_for_utilization(
    cx: &CalculatorContext<'_>,
    (resource, container): (&Str, Option<&Str>),
    target: i32,
    mut metrics: PodMetricMap,
) -> Result<ReplicaProposal, CalculatorError> {
    require_samples(resource, &metrics)?;
    let groups = retain_usable_metrics(cx, Some(resource), &mut metrics)?;
    let requests = calculate_requests(cx.pods, (resource, container))?;
    let (ratio, usage, raw) = calculate_utilization(&metrics, &requests, target)?;
    let full = i64::from(target.max(100));
    let fallback = |pod: &Str| requests.get(pod).copied().unwrap_or(0).saturating_mul(full) / 100;
    let recompute =
        |metrics: &PodMetricMap| Ok(calculate_utilization(metrics, &requests, target)?.0);
    let replicas = conservative_replicas(cx, &groups, ratio, metrics, (&fallback, &recompute))?;
    Ok(ReplicaProposal { replicas, usage: i64::from(usage), raw })
}

/// The replica count that keeps a metric's per-pod average at `target`. `resource` is set for resource
/// metrics.
///
/// Errors: there are no pods or no usable samples.
pub fn replicas_for_average_value(
    cx: &CalculatorContext<'_>,
    resource: Option<&Str>,
    target: i64,
    mut metrics: PodMetricMap,
) -> Result<ReplicaProposal, CalculatorError> {
    if let Some(resource) = resource {
        require_samples(resource, &metrics)?;
    }
    let groups = retain_usable_metrics(cx, resource, &mut metrics)?;
    let (ratio, usage) = average_usage_ratio(&metrics, target);
    let recompute = |metrics: &PodMetricMap| Ok(average_usage_ratio(metrics, target).0);
    let replicas = conservative_replicas(cx, &groups, ratio, metrics, (&|_| target, &recompute))?;
    Ok(ReplicaProposal { replicas, usage, raw: usage })
}

/// The replica count that keeps an Object or External metric at `target`.
///
/// Errors: there are no pods.
pub fn replicas_for_total_value(
    cx: &CalculatorContext<'_>,
    target: i64,
    usage: i64,
) -> Result<ReplicaProposal, CalculatorError> {
    let ratio = usage_to_target_ratio(usage, target);
    let replicas = if cx.current == 0 {
        ceil_to_i32(ratio)
    } else if cx.tolerances.contains_ratio(ratio) {
        cx.current
    } else {
        if cx.pods.is_empty() {
            return Err(format!("unable to calculate ready pods: {NO_PODS}").into());
        }
        let ready = |pod: &&Arc<Pod>| pod.status.phase == PodPhase::Running && pod.is_ready();
        ceil_to_i32(ratio * count_as_f64(cx.pods.iter().filter(ready).count()))
    };
    Ok(ReplicaProposal { replicas, usage, raw: usage })
}

/// The replica count that keeps an Object or External metric at `target` per replica.
pub fn per_pod_value_replicas(
    cx: &CalculatorContext<'_>,
    existing: i32,
    target: i64,
    usage: i64,
) -> ReplicaProposal {
    let ratio = usage as f64 / (target as f64 * f64::from(existing));
    let replicas = if cx.tolerances.contains_ratio(ratio) {
        existing
    } else {
        ceil_to_i32(usage as f64 / target as f64)
    };
    // With no pods, report the total instead of an average.
    #[expect(clippy::cast_possible_truncation, reason = "the cast keeps within the bounds of i64")]
    let usage = (usage as f64 / f64::from(existing.max(1))).ceil() as i64;
    ReplicaProposal { replicas, usage, raw: usage }
}

fn require_samples(resource: &Str, metrics: &PodMetricMap) -> Result<(), CalculatorError> {
    if metrics.is_empty() { Err(no_metrics_error(resource, NO_SAMPLES)) } else { Ok(()) }
}

pub(super) fn no_metrics_error(resource: &Str, error: &str) -> CalculatorError {
    format!("unable to get metrics for resource {resource}: {error}").into()
}

/// Groups the pods and drops the samples of ignored and unready ones.
fn retain_usable_metrics<'a>(
    cx: &CalculatorContext<'a>,
    resource: Option<&Str>,
    metrics: &mut PodMetricMap,
) -> Result<PodGroups<'a>, CalculatorError> {
    if cx.pods.is_empty() {
        return Err(NO_PODS);
    }
    let groups = group_pods(cx, resource, metrics);
    for pod in groups.ignored.iter().chain(&groups.unready) {
        metrics.remove(*pod);
    }
    if metrics.is_empty() { Err(NO_METRICS) } else { Ok(groups) }
}

fn group_pods<'a>(
    cx: &CalculatorContext<'a>,
    resource: Option<&Str>,
    metrics: &PodMetricMap,
) -> PodGroups<'a> {
    let mut groups = PodGroups::default();
    for pod in cx.pods {
        let name = &pod.metadata.name;
        if pod.metadata.is_terminating() || pod.status.phase == PodPhase::Failed {
            groups.ignored.push(name);
        } else if pod.status.phase == PodPhase::Pending {
            groups.unready.push(name);
        } else if let Some(metric) = metrics.get(name) {
            if resource == Some(&CPU) && is_starting(cx, pod, metric) {
                groups.unready.push(name);
            } else {
                groups.ready += 1;
            }
        } else {
            groups.missing.push(name);
        }
    }
    groups
}

/// Whether the pod's CPU sample may still include usage from the pod's startup.
fn is_starting(cx: &CalculatorContext<'_>, pod: &Pod, metric: &PodMetric) -> bool {
    let (Some(ready), Some(start)) = (pod.status.conditions.get(&READY), pod.status.start_time)
    else {
        return true;
    };
    let changed = ready.last_transition_time.unwrap_or_default();
    let is_false = ready.status == ConditionStatus::False;
    if start.0 + cx.config.cpu_initialization_period > cx.now.0 {
        is_false || metric.at.0 < changed.0 + metric.window
    } else {
        is_false && start.0 + cx.config.initial_readiness_delay > changed.0
    }
}

/// Returns the usage ratio, the utilization percentage and the per-pod average. Ignores samples of unknown
/// pods.
fn calculate_utilization(
    metrics: &PodMetricMap,
    requests: &OrderedMap<Str, i64>,
    target: i32,
) -> Result<(f64, i32, i64), CalculatorError> {
    let (mut used, mut requested, mut pods) = (0i64, 0i64, 0i64);
    for (pod, metric) in metrics {
        if let Some(request) = requests.get(pod) {
            used = used.saturating_add(metric.value);
            requested = requested.saturating_add(*request);
            pods += 1;
        }
    }
    if requested == 0 {
        return Err(NO_MATCHING_METRICS);
    }
    let percent = i32::try_from(used.saturating_mul(100) / requested).unwrap_or(i32::MAX);
    Ok((f64::from(percent) / f64::from(target), percent, used / pods))
}

/// Returns the usage ratio and the average of all samples.
fn average_usage_ratio(metrics: &PodMetricMap, target: i64) -> (f64, i64) {
    let count = i64::try_from(metrics.len()).unwrap_or(i64::MAX).max(1);
    let mean = metrics.values().fold(0i64, |sum, metric| sum.saturating_add(metric.value)) / count;
    (usage_to_target_ratio(mean, target), mean)
}

/// Two callbacks: one returns the usage to assume on scale-down for a pod without a sample, and the other
/// recomputes the usage ratio.
type MissingMetricFallbacks<'a> =
    (&'a dyn Fn(&Str) -> i64, &'a dyn Fn(&PodMetricMap) -> Result<f64, CalculatorError>);

/// Computes the replica count with conservative values for unready pods and missing samples.
fn conservative_replicas(
    cx: &CalculatorContext<'_>,
    groups: &PodGroups<'_>,
    ratio: f64,
    mut metrics: PodMetricMap,
    (fallback, recompute): MissingMetricFallbacks<'_>,
) -> Result<i32, CalculatorError> {
    let up_with_unready = !groups.unready.is_empty() && ratio > 1.0;
    if !up_with_unready && groups.missing.is_empty() {
        let same = cx.tolerances.contains_ratio(ratio);
        return Ok(if same { cx.current } else { ceil_to_i32(ratio * f64::from(groups.ready)) });
    }
    let guess = |value| PodMetric { at: cx.now, window: Span::ZERO, value };
    for pod in &groups.missing {
        if ratio < 1.0 {
            metrics.insert((*pod).clone(), guess(fallback(pod)));
        } else if ratio > 1.0 {
            metrics.insert((*pod).clone(), guess(0));
        }
    }
    if up_with_unready {
        for pod in &groups.unready {
            metrics.insert((*pod).clone(), guess(0));
        }
    }
    let new = recompute(&metrics)?;
    let reversed = (ratio < 1.0 && new > 1.0) || (ratio > 1.0 && new < 1.0);
    if cx.tolerances.contains_ratio(new) || reversed {
        return Ok(cx.current);
    }
    let replicas = ceil_to_i32(new * count_as_f64(metrics.len()));
    let wrong_direction =
        (new < 1.0 && replicas > cx.current) || (new > 1.0 && replicas < cx.current);
    Ok(if wrong_direction { cx.current } else { replicas })
}

fn usage_to_target_ratio(usage: i64, target: i64) -> f64 {
    usage as f64 / target as f64
}

fn count_as_f64(pods: usize) -> f64 {
    f64::from(u32::try_from(pods).unwrap_or(u32::MAX))
}

/// Rounds up, saturating at the bounds of `i32`.
#[expect(clippy::cast_possible_truncation, reason = "the cast keeps within the bounds of i32")]
pub(super) fn ceil_to_i32(number: f64) -> i32 {
    number.ceil() as i32
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Container, ObjectMeta, Quantity};

    #[test]
    fn utilization_does_not_overflow_with_maximum_memory_request() {
        let memory = arcstr::literal!("memory");
        let pod = |name: &str| {
            let mut container = Container::default();
            container.resources.requests.insert(memory.clone(), Quantity::from_milli(i64::MAX));
            let mut pod = Pod { metadata: ObjectMeta::named("default", name), ..Pod::default() };
            pod.spec.containers = [container].into();
            pod.status.phase = PodPhase::Running;
            Arc::new(pod)
        };
        let (config, pods) = (Config::default(), [pod("a"), pod("b"), pod("c")]);
        let (now, tolerances) = (Time::default(), Tolerances::of(None, &config));
        let cx = CalculatorContext { now, config: &config, pods: &pods, current: 3, tolerances };
        let sample = PodMetric { at: now, window: Span::ZERO, value: 1 };
        let metrics: PodMetricMap =
            [("a".into(), sample), ("b".into(), sample)].into_iter().collect();
        // The third pod has no sample, so it is assumed to use its full request.
        let proposal = replicas_for_utilization(&cx, (&memory, None), 50, metrics);
        assert_eq!(proposal, Ok(ReplicaProposal { replicas: 1, usage: 0, raw: 1 }));
    }
}

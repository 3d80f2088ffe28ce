//! The replica calculator: computes a replica count from metric values.
//!
//! The rule is `ceil(replicas × usage ÷ target)`; the rest is caution about pods that cannot be
//! judged. Pods that are going or have failed do not count. Pods that are not ready yet, and pods
//! without a sample, are left out at first; if the result then asks for a change, it is computed
//! again with a guess for them that makes the change smaller (nothing used when going up, all
//! that is allowed when going down). A guess may make a change vanish, but never turn it round.
//!
//! All values are in thousandths of their unit, as upstream computes them.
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
use super::resource_requests::requests;

/// What a pod used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PodMetric {
    /// At the end of this window.
    pub at: Time,
    /// The time it was averaged over.
    pub window: Span,
    /// How much \[thousandths\].
    pub value: i64,
}

/// Samples by the names of pods.
pub type Metrics = OrderedMap<Str, PodMetric>;

/// How far the ratio of usage to target may lie from 1 before anything is done.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Tolerances {
    /// Below 1.
    pub down: f64,
    /// Above 1.
    pub up: f64,
}

impl Tolerances {
    /// What an autoscaler's `behavior` says; the controller's flag where it says nothing.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go
    /// `tolerancesForHpa`.
    #[must_use]
    pub fn of(behavior: Option<&ScalingBehavior>, config: &Config) -> Self {
        let own = |rules: &Option<ScalingRules>| {
            let said = rules.as_ref().and_then(|rules| rules.tolerance);
            said.map_or(config.tolerance, |said| said.nano as f64 / 1e9)
        };
        Tolerances {
            down: behavior.map_or(config.tolerance, |behavior| own(&behavior.scale_down)),
            up: behavior.map_or(config.tolerance, |behavior| own(&behavior.scale_up)),
        }
    }

    /// Whether a ratio is so near to 1 that nothing is done.
    ///
    /// The bounds are computed first: 1.1 lies within 10 %, although 1.1 - 1 is a little more
    /// than 0.1 in floating numbers.
    ///
    /// Source: replica_calculator.go `isWithin`.
    fn allow(&self, ratio: f64) -> bool {
        (1.0 - self.down..=1.0 + self.up).contains(&ratio)
    }
}

/// What a calculation needs to know besides the samples.
#[derive(Clone, Copy, Debug)]
pub struct Scene<'a> {
    /// The moment.
    pub now: Time,
    /// The flags.
    pub config: &'a Config,
    /// The pods of the target.
    pub pods: &'a [Arc<Pod>],
    /// How many replicas the target is to have at present.
    pub current: i32,
    /// How much usage may differ from its target.
    pub tolerances: Tolerances,
}

/// What came of a calculation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Proposal {
    /// So many replicas.
    pub replicas: i32,
    /// What was measured: percent of the request, or the average per pod, or the whole.
    pub usage: i64,
    /// For percentages: the average per pod.
    pub raw: i64,
}

/// Why nothing can be computed, in upstream's words.
pub type Failure = Str;

const NO_PODS: Str =
    arcstr::literal!("no pods returned by selector while calculating replica count");
/// Samples came, but none of a pod that counts.
pub(super) const NO_METRICS: Str =
    arcstr::literal!("did not receive metrics for targeted pods (pods might be unready)");
/// No sample came.
/// Source: kubernetes/kubernetes:pkg/controller/podautoscaler/metrics/client.go
/// `GetResourceMetric`.
const NO_SAMPLES: &str = "no metrics returned from resource metrics API";
const DISJOINT: Str = arcstr::literal!("no metrics returned matched known pods");

/// The pods, sorted by what can be said of them.
#[derive(Clone, Debug, Default)]
struct Groups<'a> {
    ready: i32,
    unready: Vec<&'a Str>,
    missing: Vec<&'a Str>,
    ignored: Vec<&'a Str>,
}

/// Replicas that hold `resource` at `target` percent of what the pods request.
///
/// # Errors
/// When there are no pods, no usable samples, or a container without a request.
pub fn resource(
    scene: &Scene<'_>,
    resource: &Str,
    target: i32,
    metrics: Metrics,
) -> Result<Proposal, Failure> {
    utilized(scene, (resource, None), target, metrics)
}

/// The same for one container of each pod, if one is named.
///
/// # Errors
/// As above, and when a pod has no such container.
pub fn utilized(
    scene: &Scene<'_>,
    (resource, container): (&Str, Option<&Str>),
    target: i32,
    mut metrics: Metrics,
) -> Result<Proposal, Failure> {
    fetched(resource, &metrics)?;
    let groups = usable(scene, Some(resource), &mut metrics)?;
    let requests = requests(scene.pods, (resource, container))?;
    let (ratio, usage, raw) = utilization(&metrics, &requests, target)?;
    let full = i64::from(target.max(100));
    let spared = |pod: &Str| requests.get(pod).copied().unwrap_or(0).saturating_mul(full) / 100;
    let again = |metrics: &Metrics| Ok(utilization(metrics, &requests, target)?.0);
    let replicas = cautious(scene, &groups, (ratio, metrics), (&spared, &again))?;
    Ok(Proposal { replicas, usage: i64::from(usage), raw })
}

/// Replicas that hold the average of any metric at `target` per pod; `resource` says which one,
/// if it is one.
///
/// # Errors
/// When there are no pods or no usable samples.
pub fn average(
    scene: &Scene<'_>,
    resource: Option<&Str>,
    target: i64,
    mut metrics: Metrics,
) -> Result<Proposal, Failure> {
    if let Some(resource) = resource {
        fetched(resource, &metrics)?;
    }
    let groups = usable(scene, resource, &mut metrics)?;
    let (ratio, usage) = mean(&metrics, target);
    let again = |metrics: &Metrics| Ok(mean(metrics, target).0);
    let replicas = cautious(scene, &groups, (ratio, metrics), (&|_| target, &again))?;
    Ok(Proposal { replicas, usage, raw: usage })
}

/// Replicas that hold one number for all (of an object, or from outside) at `target`.
///
/// # Errors
/// When there are no pods.
pub fn whole(scene: &Scene<'_>, target: i64, usage: i64) -> Result<Proposal, Failure> {
    let ratio = ratio(usage, target);
    let replicas = if scene.current == 0 {
        ceil(ratio)
    } else if scene.tolerances.allow(ratio) {
        scene.current
    } else {
        if scene.pods.is_empty() {
            return Err(format!("unable to calculate ready pods: {NO_PODS}").into());
        }
        let ready = |pod: &&Arc<Pod>| pod.status.phase == PodPhase::Running && pod.is_ready();
        ceil(ratio * count(scene.pods.iter().filter(ready).count()))
    };
    Ok(Proposal { replicas, usage, raw: usage })
}

/// Replicas that hold one number for all at `target` for each of the `existing` replicas.
#[must_use]
pub fn whole_per_pod(scene: &Scene<'_>, existing: i32, target: i64, usage: i64) -> Proposal {
    let ratio = usage as f64 / (target as f64 * f64::from(existing));
    let replicas =
        if scene.tolerances.allow(ratio) { existing } else { ceil(usage as f64 / target as f64) };
    // Without a pod there is no average; the whole is shown then.
    #[expect(clippy::cast_possible_truncation, reason = "the cast keeps within the bounds of i64")]
    let usage = (usage as f64 / f64::from(existing.max(1))).ceil() as i64;
    Proposal { replicas, usage, raw: usage }
}

/// Whether the resource metrics API answered with anything.
fn fetched(resource: &Str, metrics: &Metrics) -> Result<(), Failure> {
    if metrics.is_empty() { Err(no_metrics(resource, NO_SAMPLES)) } else { Ok(()) }
}

/// Why there are no samples of a resource.
pub(super) fn no_metrics(resource: &Str, why: &str) -> Failure {
    format!("unable to get metrics for resource {resource}: {why}").into()
}

/// Sorts the pods and leaves only the samples of those that count.
fn usable<'a>(
    scene: &Scene<'a>,
    resource: Option<&Str>,
    metrics: &mut Metrics,
) -> Result<Groups<'a>, Failure> {
    if scene.pods.is_empty() {
        return Err(NO_PODS);
    }
    let groups = group(scene, resource, metrics);
    for pod in groups.ignored.iter().chain(&groups.unready) {
        metrics.remove(*pod);
    }
    if metrics.is_empty() { Err(NO_METRICS) } else { Ok(groups) }
}

fn group<'a>(scene: &Scene<'a>, resource: Option<&Str>, metrics: &Metrics) -> Groups<'a> {
    let mut groups = Groups::default();
    for pod in scene.pods {
        let name = &pod.metadata.name;
        if pod.metadata.is_terminating() || pod.status.phase == PodPhase::Failed {
            groups.ignored.push(name);
        } else if pod.status.phase == PodPhase::Pending {
            groups.unready.push(name);
        } else if let Some(metric) = metrics.get(name) {
            if resource == Some(&CPU) && is_starting(scene, pod, metric) {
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

/// Whether a pod's CPU usage is still that of its start.
fn is_starting(scene: &Scene<'_>, pod: &Pod, metric: &PodMetric) -> bool {
    let (Some(ready), Some(start)) = (pod.status.conditions.get(&READY), pod.status.start_time)
    else {
        return true;
    };
    let changed = ready.last_transition_time.unwrap_or_default();
    let is_false = ready.status == ConditionStatus::False;
    if start.0 + scene.config.cpu_initialization_period > scene.now.0 {
        is_false || metric.at.0 < changed.0 + metric.window
    } else {
        is_false && start.0 + scene.config.initial_readiness_delay > changed.0
    }
}

/// Ratio to the target, percent of the request, and the average per pod. Samples of unknown pods
/// do not count.
fn utilization(
    metrics: &Metrics,
    requests: &OrderedMap<Str, i64>,
    target: i32,
) -> Result<(f64, i32, i64), Failure> {
    let (mut used, mut requested, mut pods) = (0i64, 0i64, 0i64);
    for (pod, metric) in metrics {
        if let Some(request) = requests.get(pod) {
            used = used.saturating_add(metric.value);
            requested = requested.saturating_add(*request);
            pods += 1;
        }
    }
    if requested == 0 {
        return Err(DISJOINT);
    }
    let percent = i32::try_from(used.saturating_mul(100) / requested).unwrap_or(i32::MAX);
    Ok((f64::from(percent) / f64::from(target), percent, used / pods))
}

/// Ratio to the target and the average of all samples.
fn mean(metrics: &Metrics, target: i64) -> (f64, i64) {
    let count = i64::try_from(metrics.len()).unwrap_or(i64::MAX).max(1);
    let mean = metrics.values().fold(0i64, |sum, metric| sum.saturating_add(metric.value)) / count;
    (ratio(mean, target), mean)
}

/// How much a pod without a sample is taken to use when going down, and the ratio with guesses.
type Guess<'a> = (&'a dyn Fn(&Str) -> i64, &'a dyn Fn(&Metrics) -> Result<f64, Failure>);

/// The number of replicas, computed again with guesses when not every pod can be judged.
fn cautious(
    scene: &Scene<'_>,
    groups: &Groups<'_>,
    (ratio, mut metrics): (f64, Metrics),
    (spared, again): Guess<'_>,
) -> Result<i32, Failure> {
    let up_with_unready = !groups.unready.is_empty() && ratio > 1.0;
    if !up_with_unready && groups.missing.is_empty() {
        let same = scene.tolerances.allow(ratio);
        return Ok(if same { scene.current } else { ceil(ratio * f64::from(groups.ready)) });
    }
    let guess = |value| PodMetric { at: scene.now, window: Span::ZERO, value };
    for pod in &groups.missing {
        if ratio < 1.0 {
            metrics.insert((*pod).clone(), guess(spared(pod)));
        } else if ratio > 1.0 {
            metrics.insert((*pod).clone(), guess(0));
        }
    }
    if up_with_unready {
        for pod in &groups.unready {
            metrics.insert((*pod).clone(), guess(0));
        }
    }
    let new = again(&metrics)?;
    let turned = (ratio < 1.0 && new > 1.0) || (ratio > 1.0 && new < 1.0);
    if scene.tolerances.allow(new) || turned {
        return Ok(scene.current);
    }
    let replicas = ceil(new * count(metrics.len()));
    let wrong_way =
        (new < 1.0 && replicas > scene.current) || (new > 1.0 && replicas < scene.current);
    Ok(if wrong_way { scene.current } else { replicas })
}

fn ratio(usage: i64, target: i64) -> f64 {
    usage as f64 / target as f64
}

fn count(pods: usize) -> f64 {
    f64::from(u32::try_from(pods).unwrap_or(u32::MAX))
}

/// The next whole number; what does not fit is the largest (or least) that does.
#[expect(clippy::cast_possible_truncation, reason = "the cast keeps within the bounds of i32")]
pub(super) fn ceil(number: f64) -> i32 {
    number.ceil() as i32
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Container, ObjectMeta, Quantity};

    #[test]
    fn the_largest_request_is_no_trouble() {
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
        let scene = Scene { now, config: &config, pods: &pods, current: 3, tolerances };
        let sample = PodMetric { at: now, window: Span::ZERO, value: 1 };
        let metrics: Metrics = [("a".into(), sample), ("b".into(), sample)].into_iter().collect();
        // The third has no sample, and is taken to use all that it may.
        let found = utilized(&scene, (&memory, None), 50, metrics);
        assert_eq!(found, Ok(Proposal { replicas: 1, usage: 0, raw: 1 }));
    }
}

//! One HorizontalPodAutoscaler sync as a pure function: from spec, target and metrics to a replica
//! count, status and Events.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go
//! `reconcileAutoscaler` `computeReplicasForMetrics`.

use serde_json::{Value, json};

use crate::api::conditions::{Condition, ConditionStatus};
use crate::api::{HorizontalPodAutoscaler, Kind, ObjectKey, ObjectReference, Str, Time};
use crate::wire::metrics_server_messages::Usage;

use super::super::controller_trait::PendingEvent;
use super::custom_metrics;
use super::replica_calculator::Scene;
use super::replicas_from_resource_metrics::{Failure, Source};
use super::scaling_behavior::{Directions, Limited, Range, ScaleEvents, limit, limit_plainly};
use super::stabilization::{Recommendation, stabilize, stabilize_down};

/// Condition: the target's scale can be read and written.
pub const ABLE_TO_SCALE: Str = arcstr::literal!("AbleToScale");
/// Condition: a number of replicas can be computed.
pub const SCALING_ACTIVE: Str = arcstr::literal!("ScalingActive");
/// Condition: the number was held back by a bound.
pub const SCALING_LIMITED: Str = arcstr::literal!("ScalingLimited");

/// Reason of the condition ScalingActive: other autoscalers count the same pods.
pub const AMBIGUOUS_SELECTOR: Str = arcstr::literal!("AmbiguousSelector");

/// Condition: it was the autoscaler that left no pods.
const SCALED_TO_ZERO: Str = arcstr::literal!("ScaledToZero");

const READY_FOR_NEW_SCALE: Str = arcstr::literal!("ReadyForNewScale");
const MATCHES: Str = arcstr::literal!("recommended size matches current size");
const BELOW_MIN: Str = arcstr::literal!("Current number of replicas below Spec.MinReplicas");
const FAILED_COMPUTE: Str = arcstr::literal!("FailedComputeMetricsReplicas");

/// What a look has come to so far.
#[derive(Clone, Debug)]
pub struct Draft {
    /// The autoscaler with its new status.
    pub scaler: HorizontalPodAutoscaler,
    /// What is told.
    pub events: Vec<PendingEvent>,
    /// How many replicas the target is to have at present.
    pub current: i32,
    /// How many it should have.
    pub desired: i32,
    /// Why, for the Event; none when the number stays.
    pub rescale: Option<Str>,
}

/// What is remembered of an autoscaler from look to look.
#[derive(Clone, Debug, Default)]
pub struct Memory {
    /// Proposals of the past.
    pub recommendations: Vec<Recommendation>,
    /// Changes of the past.
    pub events: ScaleEvents,
}

/// What is known of the target.
#[derive(Clone, Copy, Debug)]
pub struct Target<'a> {
    /// Its pods, and how many it is to have.
    pub scene: Scene<'a>,
    /// How many pods its status counts.
    pub existing: i32,
    /// What its pods use, or why nobody knows.
    pub usage: Result<&'a Usage, &'a str>,
}

impl Draft {
    /// A look at `scaler` whose target is to have `current` replicas.
    #[must_use]
    pub fn new(scaler: &HorizontalPodAutoscaler, current: i32) -> Self {
        let scaler = scaler.clone();
        Draft { scaler, events: Vec::new(), current, desired: current, rescale: None }
    }

    fn namespace(&self) -> &Str {
        &self.scaler.metadata.namespace
    }

    /// Sets a condition of the autoscaler.
    pub fn set(
        &mut self,
        kind: Str,
        status: ConditionStatus,
        (reason, message): (Str, Str),
        now: Time,
    ) {
        self.scaler.status.conditions.set(Condition::new(kind, status, reason, message), now);
    }

    /// The target has its new number: says whether that is none, for only then does it ever get pods again.
    pub fn note_zero(&mut self, now: Time) {
        let spec = &self.scaler.spec;
        let is_zero = self.desired == 0 && spec.min_replicas == 0 && spec.measures_without_pods();
        let (reason, did) =
            if is_zero { ("ScaledToZero", "scaled") } else { ("NotScaledToZero", "did not scale") };
        let message = format!("the HPA controller {did} the workload to zero");
        self.set(SCALED_TO_ZERO, is_zero.into(), (reason.into(), message.into()), now);
    }

    /// Tells something good about the autoscaler.
    pub fn tell(&mut self, reason: Str, message: impl Into<Str>) {
        let about = ObjectReference::to(Kind::HorizontalPodAutoscaler, &self.scaler.metadata);
        self.events.push(PendingEvent::normal(about, reason, message));
    }

    /// Tells something worrying about the autoscaler.
    pub fn warn(&mut self, reason: Str, message: impl Into<Str>) {
        let about = ObjectReference::to(Kind::HorizontalPodAutoscaler, &self.scaler.metadata);
        self.events.push(PendingEvent::warning(about, reason, message));
    }
}

/// What must be done without any measurement; none when measurements are needed.
///
/// A target without pods is looked at only if the autoscaler itself had left none; whoever takes them
/// away by hand switches it off.
///
/// Source: as above, `shouldComputeMetricsForZeroReplicas`.
#[must_use]
pub fn without_metrics(draft: &mut Draft, now: Time) -> Option<()> {
    let (min, max) = (draft.scaler.spec.min_replicas, draft.scaler.spec.max_replicas);
    let left_none = draft.scaler.status.conditions.get(&SCALED_TO_ZERO);
    let left_none = left_none.is_some_and(|own| own.status == ConditionStatus::True);
    if draft.current == 0 && left_none && (min != 0 || draft.scaler.spec.measures_without_pods()) {
        return None;
    }
    if draft.current == 0 {
        draft.desired = 0;
        let reason = arcstr::literal!("ScalingDisabled");
        let message = "scaling is disabled since the replica count of the target is zero";
        draft.set(SCALING_ACTIVE, ConditionStatus::False, (reason, message.into()), now);
    } else if draft.current > max {
        draft.desired = max;
        draft.rescale = Some("Current number of replicas above Spec.MaxReplicas".into());
    } else if draft.current < min {
        draft.desired = min;
        draft.rescale = Some(BELOW_MIN);
    } else {
        return None;
    }
    Some(())
}

/// Refuses to scale pods that other autoscalers count, too: `rivals` are some of them, this one among
/// them.
///
/// Source: as above, `validateAndParseSelector`.
pub fn share_pods(draft: &mut Draft, (selector, rivals): (&str, &[ObjectKey]), now: Time) {
    let rivals: Vec<String> = rivals.iter().map(ToString::to_string).collect();
    let rivals = rivals.join(" ");
    let why = format!(
        "pods by selector {selector} are controlled by more than one HPA (e.g. [{rivals}])"
    );
    let why = Str::from(why);
    draft.warn(AMBIGUOUS_SELECTOR, why.clone());
    draft.set(SCALING_ACTIVE, ConditionStatus::False, (AMBIGUOUS_SELECTOR, why.clone()), now);
    draft.warn(FAILED_COMPUTE, why);
    draft.desired = draft.scaler.status.desired_replicas;
}

/// Decides by the measurements; without any, the status keeps the number that it had.
///
/// Source: as above, `setCurrentReplicasAndMetricsInStatus`.
pub fn by_metrics(draft: &mut Draft, memory: &mut Memory, target: &Target<'_>) {
    let Some((proposed, metric)) = propose(draft, target) else {
        draft.desired = draft.scaler.status.desired_replicas;
        return;
    };
    let desired = proposed.max(0);
    let mut limited = normalize(draft, memory, desired, &target.scene);
    if draft.current == 0 {
        // `minReplicas` may have been raised while there were no pods.
        limited = limited.max(draft.scaler.spec.min_replicas);
    }
    draft.desired = limited;
    if limited != draft.current {
        // The reason speaks of the proposal, before it was held back.
        draft.rescale = Some(match desired.cmp(&draft.current) {
            std::cmp::Ordering::Greater => format!("{metric} above target").into(),
            std::cmp::Ordering::Less => "All metrics below target".into(),
            std::cmp::Ordering::Equal if draft.current == 0 => BELOW_MIN,
            std::cmp::Ordering::Equal => Str::new(),
        });
    }
}

/// The largest proposal of all metrics and the name of its metric; none when too few of them say
/// anything.
fn propose(draft: &mut Draft, target: &Target<'_>) -> Option<(i32, Str)> {
    let metrics = draft.scaler.spec.metrics.clone();
    let mut best: Option<(i32, Str)> = None;
    let mut first: Option<Failure> = None;
    let mut invalid = 0;
    draft.scaler.status.current_metrics.clear();
    for (place, spec) in metrics.iter().enumerate() {
        let reading = match Source::of(spec) {
            Some(source) => source.propose(target),
            None => {
                custom_metrics::propose(&written(&draft.scaler, place), draft.namespace(), target)
            }
        };
        let shown = reading.as_ref().map_or_else(|_| json!({"type": ""}), |own| own.status.clone());
        draft.scaler.status.current_metrics.push(shown);
        match reading {
            Ok(reading) => {
                if best.as_ref().is_none_or(|(replicas, _)| reading.replicas > *replicas) {
                    best = Some((reading.replicas, reading.name));
                }
            }
            Err(failure) => {
                invalid += 1;
                draft.warn(failure.reason.clone(), failure.why.clone());
                first.get_or_insert(failure);
            }
        }
    }
    let now = target.scene.now;
    let shrinks = best.as_ref().is_none_or(|(replicas, _)| *replicas < draft.current);
    let Some((replicas, name)) = best.filter(|_| invalid == 0 || !shrinks) else {
        let Failure { reason, why, whole } = first?;
        let message = format!("the HPA was unable to compute the replica count: {why}");
        draft.set(SCALING_ACTIVE, ConditionStatus::False, (reason, message.into()), now);
        let count = metrics.len();
        let message =
            format!("invalid metrics ({invalid} invalid out of {count}), first error is: {whole}");
        draft.warn(FAILED_COMPUTE, message);
        return None;
    };
    let reason = arcstr::literal!("ValidMetricFound");
    let message = format!("the HPA was able to successfully calculate a replica count from {name}");
    draft.set(SCALING_ACTIVE, ConditionStatus::True, (reason, message.into()), now);
    Some((replicas, name))
}

/// One metric with all that was written of it.
fn written(scaler: &HorizontalPodAutoscaler, place: usize) -> Value {
    let mut all = json!({"spec": {"metrics": scaler.spec.metrics}});
    scaler.metadata.rest.put_back(&mut all);
    all["spec"]["metrics"][place].take()
}

/// Holds a proposal back as far as the past and the bounds demand.
fn normalize(draft: &mut Draft, memory: &mut Memory, desired: i32, scene: &Scene<'_>) -> i32 {
    let (now, current) = (scene.now, draft.current);
    let range = Range { min: draft.scaler.spec.min_replicas, max: draft.scaler.spec.max_replicas };
    let down = scene.config.downscale_stabilization;
    let rules = draft.scaler.spec.behavior.as_ref().map(Directions::of);
    let past = &mut memory.recommendations;
    let (stable, reason, message) = match &rules {
        Some(rules) => stabilize(past, (current, desired), rules.windows(down), now),
        None => stabilize_down(past, desired, down, now),
    };
    let said = if stable == desired { (READY_FOR_NEW_SCALE, MATCHES) } else { (reason, message) };
    draft.set(ABLE_TO_SCALE, ConditionStatus::True, said, now);
    let Limited { replicas, reason, message } = match &rules {
        Some(rules) => limit((current, stable), range, (rules, &memory.events), now),
        None => limit_plainly(current, stable, range),
    };
    let status = ConditionStatus::from(replicas != stable);
    draft.set(SCALING_LIMITED, status, (reason, message), now);
    replicas
}

#[cfg(test)]
mod tests {
    use super::super::config::Config;
    use super::super::replica_calculator::Tolerances;
    use super::*;

    #[test]
    fn without_measurements_the_status_keeps_its_number() {
        let json = json!({"metadata": {"name": "web", "namespace": "default"}, "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "maxReplicas": 10, "metrics": [{"type": "Resource", "resource": {
                "name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}}]}});
        let mut scaler: HorizontalPodAutoscaler = serde_json::from_value(json).expect("a scaler");
        scaler.status.desired_replicas = 4;
        let config = Config::default();
        let (now, tolerances) = (Time::default(), Tolerances::of(None, &config));
        let scene = Scene { now, config: &config, pods: &[], current: 3, tolerances };
        let mut draft = Draft::new(&scaler, 3);
        let target = Target { scene, existing: 3, usage: Err("nobody answers") };
        by_metrics(&mut draft, &mut Memory::default(), &target);
        assert_eq!((draft.desired, draft.rescale), (4, None));
        assert!(!draft.events.is_empty());

        let mut draft = Draft::new(&scaler, 3);
        share_pods(&mut draft, ("app=web", &[]), now);
        assert_eq!(draft.desired, 4);
    }
}

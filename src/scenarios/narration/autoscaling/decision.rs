//! Reconstructs an autoscaler's decisions from its status updates: the formula's result and any limit
//! applied.
//!
//! Source: kubernetes/website:content/en/docs/tasks/run-application/horizontal-pod-autoscale.md,
//! "Algorithm details".

use crate::api::{ConditionStatus, HorizontalPodAutoscaler, Kind, Object, ObjectKey, Str};
use crate::controllers::hpa::Config;
use crate::controllers::hpa::replica_calculator::Tolerances;
use crate::controllers::hpa::scaling_behavior::BehaviorRules;
use crate::controllers::hpa::stabilization::{
    SCALE_DOWN_STABILIZED, SCALE_UP_STABILIZED, StabilizationWindows,
};
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::observe::{FactId, FactKind};
use crate::runner::Run;

use super::metric::{self, MetricReading};
use super::other_workloads::{is_also_measured, target_selector};
use super::scale_target;

/// The maximum delay between a scaling operation and its status update. This value is specific to Prova.
const STATUS_DELAY: Span = Span::secs(1);

/// The inputs and result of one controller sync. Valid until the next decision, because a sync without
/// changes writes no status.
#[derive(Clone, Debug)]
pub struct ScalingDecision {
    /// The fact that records the status update, or the fact that records the scaling operation if the status
    /// has not been written yet.
    pub fact: FactId,
    pub at: SimTime,
    /// The current replica count, from `status.currentReplicas`.
    pub current: u64,
    /// The desired replica count, from `status.desiredReplicas`.
    pub desired: u64,
    /// Whether the sync changed the workload's replicas.
    pub rescaled: bool,
    pub readings: Vec<MetricReading>,
    /// The index of the metric that recommends the most replicas, and the replica count that it recommends.
    pub formula: Option<(usize, u64)>,
    /// Why `desired` differs from the formula's result.
    pub limit: Option<ScalingLimit>,
    /// The result after applying the tolerance, as recorded for the stabilization window.
    pub proposal: u64,
}

/// The reason that a decision differs from the formula's result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScalingLimit {
    /// The value is within this many thousandths of a percent of the target.
    Tolerance(u64),
    /// An earlier, higher recommendation is still in the stabilization window.
    DownWindow(Span),
    /// An earlier, lower recommendation is still in the stabilization window.
    UpWindow(Span),
    MaxReplicas,
    MinReplicas,
    UpPolicy,
    DownPolicy,
    /// The status names no limit. Unready or unmeasured pods and floating-point rounding can both do this.
    Unreported,
    /// Scaling is disabled because the workload has no replicas.
    Disabled,
    /// A container has no resource request.
    NoRequest,
    NoMetrics,
    /// The sync failed. Holds the condition's message.
    Failed(Str),
}

impl ScalingDecision {
    /// The metric that proposes the most replicas.
    pub fn deciding_metric(&self) -> Option<&MetricReading> {
        self.readings.get(self.formula?.0)
    }

    /// The number of pods that the formula multiplies, at least 1. Replicas that were not measured, such as
    /// those that a quota rejects, are not among them.
    pub fn formula_replicas(&self) -> u64 {
        let reading = self.deciding_metric();
        reading.map_or(self.current.max(1), |reading| reading.formula_replicas(self.current))
    }
}

/// Returns an autoscaler's decisions so far, oldest first.
pub fn decision_history(run: &Run, scaler: &HorizontalPodAutoscaler) -> Vec<ScalingDecision> {
    let mut history = recorded_decisions(run, scaler);
    history.extend(pending_decision(run, scaler, &history));
    history
}

fn recorded_decisions(run: &Run, scaler: &HorizontalPodAutoscaler) -> Vec<ScalingDecision> {
    let (config, key, (kind, target)) =
        (hpa_config(run), scaler.metadata.key(), scale_target(scaler));
    // The workload's latest status, and its status when it was last scaled.
    let (mut status, mut status_at_rescale) = (None, None);
    let mut history: Vec<ScalingDecision> = Vec::new();
    let mut metrics = None;
    let selector = target_selector(run, scaler);
    // The ready pods of each other workload that the target's selector matches.
    let mut others: OrderedMap<(Kind, ObjectKey), u64> = OrderedMap::new();
    for (id, fact) in run.seen().into_iter().flat_map(|observation| observation.facts.iter()) {
        let FactKind::Changed(change) = &fact.what else { continue };
        if change.kind == kind && change.key == target {
            status = change.new.as_ref().and_then(ready_and_existing_pods);
            status_at_rescale =
                if replica_change(&fact.what).is_some() { status } else { status_at_rescale };
        }
        if let Some((object, selector)) = change.either().zip(selector.as_ref())
            && is_also_measured(object, scaler, selector)
        {
            let pods = change.new.as_ref().and_then(ready_and_existing_pods);
            others.insert((change.kind, change.key.clone()), pods.map_or(0, |[ready, _]| ready));
        }
        if change.kind != Kind::HorizontalPodAutoscaler || change.key != key {
            continue;
        }
        let (
            Some(Object::HorizontalPodAutoscaler(old)),
            Some(object @ Object::HorizontalPodAutoscaler(new)),
        ) = (&change.old, &change.new)
        else {
            metrics = None;
            continue;
        };
        if old.status == new.status {
            // The spec may have changed while the status still reflects the old one.
            metrics = None;
            continue;
        }
        let metrics =
            metrics.get_or_insert_with(|| metric::metrics_from_spec(object)).iter().enumerate();
        let measured = |(index, spec): (usize, &Option<MetricReading>)| {
            Some(spec.as_ref()?.with_status(new.status.current_metrics.get(index)))
        };
        let desired = non_negative_count(new.status.desired_replicas);
        let mut decision = ScalingDecision {
            fact: id,
            at: fact.at,
            current: non_negative_count(new.status.current_replicas),
            desired,
            rescaled: old.status.last_scale_time != new.status.last_scale_time,
            readings: metrics.filter_map(measured).collect(),
            formula: None,
            limit: None,
            proposal: desired,
        };
        if let Some(status) = if decision.rescaled { status_at_rescale } else { status } {
            let is_capped = scaling_limited_reason(new, true).is_some();
            let fits = |result: u64| result == desired || is_capped && result > desired;
            for reading in &mut decision.readings {
                reading.count_pods(status, decision.current, others.values().sum(), &fits);
            }
        }
        decision.compute_formula_and_limit(new, &config, &history);
        history.push(decision);
    }
    history
}

/// The controller scales first and writes its status a few milliseconds later. To get the decision in
/// between, simulates a copy of the run until the status is written.
fn pending_decision(
    run: &Run,
    scaler: &HorizontalPodAutoscaler,
    recorded: &[ScalingDecision],
) -> Option<ScalingDecision> {
    let (kind, key) = scale_target(scaler);
    let facts = &run.seen()?.facts;
    let newest = (0..u32::try_from(facts.len()).ok()?).rev().map(FactId);
    let newest = newest.take_while(|id| recorded.last().is_none_or(|last| *id > last.fact));
    let mut recent = newest
        .filter_map(|id| Some((id, facts.get(id)?)))
        .take_while(|(_, fact)| run.now().since(fact.at) < STATUS_DELAY);
    let (id, at, change) = recent.find_map(|(id, fact)| {
        let change = replica_change(&fact.what).filter(|_| fact.is_about(kind, &key))?;
        Some((id, fact.at, change))
    })?;
    let mut copy = run.clone();
    copy.play_until(at + STATUS_DELAY);
    let next = recorded_decisions(&copy, scaler).into_iter().nth(recorded.len())?;
    let matches = next.rescaled && (next.current, next.desired) == change;
    matches.then_some(ScalingDecision { fact: id, at, ..next })
}

/// The old and new replica counts, if the fact changes them.
pub(super) fn replica_change(kind: &FactKind) -> Option<(u64, u64)> {
    let FactKind::Changed(change) = kind else { return None };
    let (old, new) = (change.old.as_ref()?.replicas()?, change.new.as_ref()?.replicas()?);
    (old != new).then(|| (non_negative_count(old), non_negative_count(new)))
}

fn ready_and_existing_pods(workload: &Object) -> Option<[u64; 2]> {
    let counts = match (workload, workload.progress()) {
        (Object::Deployment(set), _) => [set.status.ready_replicas, set.status.replicas],
        (Object::ReplicaSet(set), _) => [set.status.ready_replicas, set.status.replicas],
        (Object::Pod(pod), _) => [i32::from(pod.is_ready()), 1],
        (_, progress) => progress.map(|progress| [progress.ready, progress.have])?,
    };
    Some(counts.map(non_negative_count))
}

fn non_negative_count(number: i32) -> u64 {
    u64::try_from(number).unwrap_or(0)
}

/// The controller's flags in this run.
fn hpa_config(run: &Run) -> Config {
    let mut config = crate::controllers::Config::default();
    for (name, value) in &run.plan().cluster.settings {
        let flag = name.rsplit('.').next().unwrap_or(name);
        if let Some(setting) =
            crate::controllers::SETTINGS.iter().find(|setting| setting.name == flag)
        {
            // The plan is already validated, and other components' flags don't affect the values read here.
            let _ = (setting.set)(&mut config, value);
        }
    }
    config.hpa
}

impl ScalingDecision {
    fn compute_formula_and_limit(
        &mut self,
        scaler: &HorizontalPodAutoscaler,
        config: &Config,
        earlier: &[ScalingDecision],
    ) {
        self.limit = self.early_exit_reason(scaler);
        if self.limit.is_some() {
            return;
        }
        let tolerances = Tolerances::of(scaler.spec.behavior.as_ref(), config);
        let is_near = |reading: &MetricReading| {
            let near = 1.0 - tolerances.down..=1.0 + tolerances.up;
            self.current > 0
                && reading.value_to_target_ratio().is_some_and(|ratio| near.contains(&ratio))
        };
        let proposals = self.readings.iter().enumerate().filter_map(|(index, reading)| {
            let (result, near) = (
                reading.desired_replicas(reading.formula_replicas(self.current))?,
                is_near(reading),
            );
            Some((if near { self.current } else { result }, (index, result), near))
        });
        // The first proposal wins a tie.
        let Some((proposal, formula, near)) = proposals.rev().max_by_key(|proposal| proposal.0)
        else {
            self.limit = Some(ScalingLimit::NoMetrics);
            return;
        };
        (self.proposal, self.formula) = (proposal, Some(formula));
        let result = formula.1;
        if result == self.desired {
            return;
        }
        let is_lowered = self.desired < result;
        self.limit = Some(if near && self.desired == self.current {
            let share = if is_lowered { tolerances.up } else { tolerances.down };
            ScalingLimit::Tolerance(format!("{:.0}", share * 100_000.0).parse().unwrap_or(0))
        } else if !is_lowered && self.desired == non_negative_count(scaler.spec.min_replicas) {
            // Report `minReplicas` as the limit even if the stabilization window also prevents the
            // scale-down, because the minimum still applies after the window ends.
            ScalingLimit::MinReplicas
        } else {
            let down = config.downscale_stabilization;
            let configured = scaler
                .spec
                .behavior
                .as_ref()
                .map(|behavior| BehaviorRules::of(behavior).windows(down));
            let windows = configured.unwrap_or(StabilizationWindows { up: Span::ZERO, down });
            let stabilized = || self.stabilization_limit(scaler, (windows, is_lowered), earlier);
            scaling_limited_reason(scaler, is_lowered)
                .or_else(stabilized)
                .unwrap_or(ScalingLimit::Unreported)
        });
        if self.limit == Some(ScalingLimit::Unreported) {
            self.proposal = self.desired;
        }
    }

    /// Why the sync ended before evaluating the formula.
    fn early_exit_reason(&self, scaler: &HorizontalPodAutoscaler) -> Option<ScalingLimit> {
        let failed = |kind: &str| {
            let condition = scaler.status.conditions.get(kind);
            condition.filter(|condition| condition.status == ConditionStatus::False)
        };
        if let Some(condition) = failed("AbleToScale") {
            return Some(ScalingLimit::Failed(condition.message.clone()));
        }
        if self.current > non_negative_count(scaler.spec.max_replicas) {
            return Some(ScalingLimit::MaxReplicas);
        }
        if (1..non_negative_count(scaler.spec.min_replicas)).contains(&self.current) {
            return Some(ScalingLimit::MinReplicas);
        }
        let condition = failed("ScalingActive")?;
        Some(if condition.reason == "ScalingDisabled" {
            ScalingLimit::Disabled
        } else if condition.message.contains("missing request for") {
            ScalingLimit::NoRequest
        } else if condition.reason.starts_with("FailedGet") {
            ScalingLimit::NoMetrics
        } else {
            ScalingLimit::Failed(condition.message.clone())
        })
    }

    /// Returns the stabilization window if it limited the result. A successful rescale overwrites the
    /// condition that reports this, so it is then inferred from earlier proposals in the window.
    fn stabilization_limit(
        &self,
        scaler: &HorizontalPodAutoscaler,
        (windows, is_lowered): (StabilizationWindows, bool),
        earlier: &[ScalingDecision],
    ) -> Option<ScalingLimit> {
        let (window, reason, limit) = if is_lowered {
            (windows.up, SCALE_UP_STABILIZED, ScalingLimit::UpWindow(windows.up))
        } else {
            (windows.down, SCALE_DOWN_STABILIZED, ScalingLimit::DownWindow(windows.down))
        };
        let is_reported = scaler
            .status
            .conditions
            .get("AbleToScale")
            .is_some_and(|condition| condition.reason == reason);
        let ends = std::iter::once(self.at).chain(earlier.iter().rev().map(|decision| decision.at));
        let mut within =
            earlier.iter().rev().zip(ends).take_while(|(_, end)| self.at.since(*end) < window);
        let holds = |(decision, _): (&ScalingDecision, SimTime)| {
            if is_lowered {
                decision.proposal <= self.desired
            } else {
                decision.proposal >= self.desired
            }
        };
        (is_reported || self.rescaled && within.any(holds)).then_some(limit)
    }
}

/// The limit named by the `ScalingLimited` condition, if it applies in this direction.
fn scaling_limited_reason(
    scaler: &HorizontalPodAutoscaler,
    is_lowered: bool,
) -> Option<ScalingLimit> {
    let condition = scaler.status.conditions.get("ScalingLimited")?;
    match (condition.reason.as_str(), is_lowered) {
        _ if condition.status != ConditionStatus::True => None,
        ("TooManyReplicas", true) => Some(ScalingLimit::MaxReplicas),
        ("ScaleUpLimit", true) => Some(ScalingLimit::UpPolicy),
        ("TooFewReplicas", false) => Some(ScalingLimit::MinReplicas),
        ("ScaleDownLimit", false) => Some(ScalingLimit::DownPolicy),
        _ => None,
    }
}

//! An autoscaler's decisions, read from the reports of its controller.

use std::sync::Arc;

use crate::api::{HorizontalPodAutoscaler, Kind, Object, ObjectKey, Str};
use crate::kernel::{SimTime, Span};
use crate::observe::{FactId, FactKind, ObjectChange, Observation};
use crate::runner::Run;
use crate::wire::decision_reasons::DecisionReason;
use crate::wire::hpa_report::{
    HpaOutcome, HpaReport, MetricSource, ProposalHold, ReplicaLimit, ReplicaRecommendation,
};

use super::formula::ValueUnit;
use super::metric::{MetricReading, non_negative};
use super::scale_target;

/// The inputs and result of one controller sync. Valid until the next decision, because a sync that repeats
/// the previous one is not recorded.
#[derive(Clone, Debug)]
pub struct ScalingDecision {
    /// The fact that records the status update, or the scaling operation if the status has not been written
    /// yet. A sync that wrote neither has the fact of the previous decision.
    pub fact: FactId,
    pub at: SimTime,
    /// The replica count before the sync.
    pub current: u64,
    /// The replica count after the sync.
    pub desired: u64,
    /// Whether the sync changed the workload's replicas.
    pub rescaled: bool,
    pub readings: Vec<MetricReading>,
    /// The index of the metric that proposes the most replicas, and the result of its formula.
    pub formula: Option<(usize, u64)>,
    /// The main reason why `desired` differs from the formula's result.
    pub limit: Option<ScalingLimit>,
    /// The result after applying the tolerance, as recorded for the stabilization window.
    pub proposal: u64,
    /// The fact that records the scaling operation.
    pub(super) rescale_fact: Option<FactId>,
    pub(super) report: Arc<HpaReport>,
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
    /// Some pods reported no usable sample, and with the values assumed for them the formula would scale
    /// against the measurement.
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
    fn new(fact: FactId, at: SimTime, report: &Arc<HpaReport>) -> ScalingDecision {
        let metric = match &report.outcome {
            HpaOutcome::Recommended(recommendation) => Some(recommendation.metric),
            HpaOutcome::MetricFailed(valid) => *valid,
            HpaOutcome::OutOfRange | HpaOutcome::Disabled | HpaOutcome::Failed(_) => None,
        };
        let calculation = metric.and_then(|index| report.metrics.get(index)?.calculation());
        let mut decision = ScalingDecision {
            fact,
            at,
            current: non_negative(report.current),
            desired: non_negative(report.desired),
            rescaled: report.desired != report.current,
            readings: report.metrics.iter().map(MetricReading::new).collect(),
            formula: metric.zip(calculation.map(|metric| non_negative(metric.formula.result))),
            limit: None,
            proposal: non_negative(calculation.map_or(report.desired, |metric| metric.proposal)),
            rescale_fact: None,
            report: report.clone(),
        };
        decision.limit = decision.main_limit();
        decision
    }

    /// The metric that proposes the most replicas.
    pub fn deciding_metric(&self) -> Option<&MetricReading> {
        self.readings.get(self.formula?.0)
    }

    /// Whether the sync found the replica count right, or at a bound, so that no further rescale is due.
    pub fn is_final(&self) -> bool {
        let Some(calculation) = self.deciding_metric().and_then(MetricReading::calculation) else {
            return false;
        };
        if self.rescaled {
            return false;
        }
        if matches!(self.limit, Some(ScalingLimit::MaxReplicas | ScalingLimit::MinReplicas)) {
            return true;
        }
        calculation.excluded.is_empty() && self.proposal == self.current
    }

    pub(super) fn recommendation(&self) -> Option<&ReplicaRecommendation> {
        let HpaOutcome::Recommended(recommendation) = &self.report.outcome else { return None };
        Some(recommendation)
    }

    /// The value that a metric must exceed for a scale-up.
    pub(crate) fn scale_up_threshold(&self, reading: &MetricReading) -> Option<u64> {
        let tolerance = non_negative(self.recommendation()?.up_tolerance);
        let margin = reading.target.saturating_mul(tolerance) / 100_000;
        let threshold = reading.target.saturating_add(margin);
        // A utilization is a whole percentage.
        Some(if reading.unit == ValueUnit::Percent { threshold / 1_000 * 1_000 } else { threshold })
    }

    pub(super) fn hold(&self) -> Option<ProposalHold> {
        self.deciding_metric()?.calculation()?.hold
    }

    /// When the controller last recommended keeping `replicas`, which is the desired or the current count.
    pub(crate) fn last_recommended(&self, replicas: u64) -> Option<SimTime> {
        let recommendation = self.recommendation()?;
        if replicas == self.desired {
            recommendation.stabilization?.recommended_at
        } else {
            recommendation.current_recommended_at
        }
    }

    /// Whether the controller could not calculate a CPU or memory metric.
    pub(crate) fn lacks_resource_metric(&self) -> bool {
        self.report.metrics.iter().any(|metric| {
            metric.definition.source == MetricSource::Resource
                && matches!(metric.result, Some(Err(_)))
        })
    }

    fn main_limit(&self) -> Option<ScalingLimit> {
        Some(match &self.report.outcome {
            HpaOutcome::Recommended(recommendation) => {
                return self.recommendation_limit(recommendation);
            }
            HpaOutcome::OutOfRange if self.desired < self.current => ScalingLimit::MaxReplicas,
            HpaOutcome::OutOfRange => ScalingLimit::MinReplicas,
            HpaOutcome::MetricFailed(_) => {
                let failed = self.readings.iter().find(|reading| reading.error().is_some());
                let lacks_request = failed.is_some_and(MetricReading::lacks_request);
                if lacks_request { ScalingLimit::NoRequest } else { ScalingLimit::NoMetrics }
            }
            HpaOutcome::Disabled => ScalingLimit::Disabled,
            HpaOutcome::Failed(message) => ScalingLimit::Failed(message.clone()),
        })
    }

    /// Several steps can change the formula's result. Returns the last one that moved it toward `desired`.
    fn recommendation_limit(&self, recommendation: &ReplicaRecommendation) -> Option<ScalingLimit> {
        if self.formula?.1 == self.desired {
            return None;
        }
        if self.proposal == self.desired {
            return Some(match self.hold()? {
                ProposalHold::Tolerance(share) => ScalingLimit::Tolerance(non_negative(share)),
                ProposalHold::Reversed | ProposalHold::WrongDirection => ScalingLimit::Unreported,
            });
        }

        let is_lowered = self.desired < self.proposal;
        // The minimum is named even while the window holds the same count, because it outlasts the window.
        if !is_lowered && self.report.desired == recommendation.min_replicas {
            return Some(ScalingLimit::MinReplicas);
        }
        let window = recommendation.stabilization.map(|stabilization| stabilization.window);
        match (recommendation.limit, is_lowered) {
            (Some(ReplicaLimit::MaxReplicas), true) => Some(ScalingLimit::MaxReplicas),
            (Some(ReplicaLimit::ScaleUpPolicy), true) => Some(ScalingLimit::UpPolicy),
            (Some(ReplicaLimit::ScaleDownPolicy), false) => Some(ScalingLimit::DownPolicy),
            (_, true) => window.map(ScalingLimit::UpWindow),
            (_, false) => window.map(ScalingLimit::DownWindow),
        }
    }
}

/// The reports about an autoscaler, latest first.
fn reports<'o>(
    observation: &'o Observation,
    key: &ObjectKey,
) -> impl Iterator<Item = (SimTime, &'o Arc<HpaReport>)> + use<'o> {
    observation.reasons.about(Kind::HorizontalPodAutoscaler, key).filter_map(|(at, reason)| {
        let DecisionReason::HpaSync(report) = reason else { return None };
        Some((at, report))
    })
}

/// The decision that the status update `fact`, written at `at`, records.
pub(crate) fn decision_in_status(
    observation: &Observation,
    key: &ObjectKey,
    fact: FactId,
    at: SimTime,
) -> Option<ScalingDecision> {
    let (decided, report) = reports(observation, key).find(|(decided, _)| *decided <= at)?;
    Some(ScalingDecision::new(fact, decided, report))
}

/// What the cluster stored while one report was the latest.
#[derive(Clone, Copy, Default)]
struct Writes {
    status: Option<FactId>,
    rescale: Option<FactId>,
    has_new_scale_time: bool,
}

/// Returns an autoscaler's decisions so far, oldest first. A rescale counts only once it has been written.
pub fn decision_history(run: &Run, scaler: &HorizontalPodAutoscaler) -> Vec<ScalingDecision> {
    let Some(observation) = run.seen() else { return Vec::new() };
    let key = scaler.metadata.key();
    let (target_kind, target) = scale_target(scaler);
    let mut syncs: Vec<_> = reports(observation, &key).collect();
    syncs.reverse();

    let mut writes = vec![Writes::default(); syncs.len()];
    for (id, fact) in observation.facts.scaling_changes() {
        let FactKind::Changed(change) = &fact.what else { continue };
        let is_target = change.kind == target_kind && change.key == target;
        let is_scaler = change.kind == Kind::HorizontalPodAutoscaler && change.key == key;
        if !is_target && !is_scaler {
            continue;
        }
        let Some(index) = syncs.partition_point(|(at, _)| *at <= fact.at).checked_sub(1) else {
            continue;
        };
        let (report, written) = (syncs[index].1, &mut writes[index]);
        if let Some((old, new)) = status_update(change) {
            written.status.get_or_insert(id);
            written.has_new_scale_time |= old.status.last_scale_time != new.status.last_scale_time;
        } else if report.desired != report.current
            && replica_change(change).is_some_and(|(_, new)| new == report.desired)
        {
            written.rescale.get_or_insert(id);
        }
    }

    let mut history: Vec<ScalingDecision> = Vec::new();
    for ((at, report), written) in syncs.into_iter().zip(writes) {
        let is_written = written.rescale.is_some() || written.has_new_scale_time;
        if report.desired != report.current && !is_written {
            continue;
        }
        let previous = history.last().map_or(FactId(0), |previous| previous.fact);
        let fact = written.status.or(written.rescale).unwrap_or(previous);
        let decision = ScalingDecision::new(fact, at, report);
        history.push(ScalingDecision { rescale_fact: written.rescale, ..decision });
    }
    history
}

/// The autoscaler before and after a change of its status.
pub(super) fn status_update(
    change: &ObjectChange,
) -> Option<(&HorizontalPodAutoscaler, &HorizontalPodAutoscaler)> {
    let (Some(Object::HorizontalPodAutoscaler(old)), Some(Object::HorizontalPodAutoscaler(new))) =
        (&change.old, &change.new)
    else {
        return None;
    };
    (old.status != new.status).then_some((old.as_ref(), new.as_ref()))
}

/// The old and new replica counts, if they differ.
pub(super) fn replica_change(change: &ObjectChange) -> Option<(i32, i32)> {
    let (old, new) = (change.old.as_ref()?.replicas()?, change.new.as_ref()?.replicas()?);
    (old != new).then_some((old, new))
}

//! Groups the pods of a scale target by whether their samples can be used.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/replica_calculator.go `groupPods`.

use crate::api::conditions::ConditionStatus;
use crate::api::pod::PodPhase;
use crate::api::well_known_constants::{CPU, READY};
use crate::api::{Pod, Str};
use crate::wire::hpa_report::{ExcludedPods, ExclusionReason, MAX_NAMED_PODS};

use super::replica_calculator::{CalculatorContext, PodMetric, PodMetricMap};

/// The pods, grouped by readiness and sample availability.
#[derive(Clone, Debug, Default)]
pub(super) struct PodGroups<'a> {
    pub(super) ready: i32,
    /// The pods that are not ready, or whose sample may include their startup.
    pub(super) unready: Vec<&'a Pod>,
    pub(super) missing: Vec<&'a Pod>,
    /// The terminating and the failed pods.
    pub(super) ignored: Vec<&'a Pod>,
}

impl<'a> PodGroups<'a> {
    pub(super) fn new(
        cx: &CalculatorContext<'a>,
        resource: Option<&Str>,
        metrics: &PodMetricMap,
    ) -> Self {
        let mut groups = PodGroups::default();
        for pod in cx.pods {
            let pod: &'a Pod = pod;
            if pod.metadata.is_terminating() || pod.status.phase == PodPhase::Failed {
                groups.ignored.push(pod);
            } else if pod.status.phase == PodPhase::Pending {
                groups.unready.push(pod);
            } else if let Some(metric) = metrics.get(&pod.metadata.name) {
                if resource == Some(&CPU) && is_starting(cx, pod, metric) {
                    groups.unready.push(pod);
                } else {
                    groups.ready += 1;
                }
            } else {
                groups.missing.push(pod);
            }
        }
        groups
    }

    /// Reports the pods that were not measured, with the values that were assumed for them.
    pub(super) fn report(
        &self,
        assumed_unready: Option<i64>,
        assumed_missing: Option<i64>,
    ) -> Vec<ExcludedPods> {
        let (newly_ready, unready): (Vec<&Pod>, Vec<&Pod>) =
            self.unready.iter().copied().partition(|pod| pod.is_ready());
        let groups = [
            excluded_pods(ExclusionReason::Unready, &unready, assumed_unready),
            excluded_pods(ExclusionReason::NewlyReady, &newly_ready, assumed_unready),
            excluded_pods(ExclusionReason::Missing, &self.missing, assumed_missing),
        ];
        groups.into_iter().flatten().collect()
    }
}

fn excluded_pods(
    reason: ExclusionReason,
    pods: &[&Pod],
    assumed: Option<i64>,
) -> Option<ExcludedPods> {
    if pods.is_empty() {
        return None;
    }
    let names = pods.iter().take(MAX_NAMED_PODS).map(|pod| pod.metadata.name.clone()).collect();
    Some(ExcludedPods { reason, count: pods.len(), names, assumed })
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

//! Rules for a workload's resilience to higher load, eviction and node failure.

use serde::Deserialize;

use crate::api::well_known_constants::{TAINT_NOT_READY, TAINT_UNREACHABLE};
use crate::api::{HorizontalPodAutoscaler, PodDisruptionBudget, Taint, TaintEffect, Toleration};
use crate::kernel::Span;
use crate::runner::{Run, UserAction};
use crate::scenario::load::parse_action;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::node_machine_messages::AppModel;

use super::object_fields::ObjectFields;
use super::object_links::governing;
use super::object_rules::{RuleInputs, find_same_object};
use crate::grader::grading_texts::GradingMessage;

/// The highest CPU usage of a pod, in millicores, at which an autoscaler may begin to scale up.
const MAX_THRESHOLD_MILLI: i64 = 1_000;
/// The test load, as a percentage of the autoscaler's target. The controller scales up only above 110 %.
const PEAK_PERCENT: i64 = 120;
/// The time for two scrapes, a sync of the autoscaler and the start of a pod, with a margin.
const SCALE_UP_TIME: Span = Span::mins(2);
/// The time for one sync of the autoscaler, with a margin.
const SYNC_TIME: Span = Span::secs(16);
/// The longest wait for a stabilization window or a toleration to expire, in seconds.
const MAX_WAIT_SECS: u16 = 600;

/// Requires that an autoscaler adds a ready replica when the load rises.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Autoscales")]
#[non_exhaustive]
pub struct Autoscaling {
    pub(super) workload: String,
    /// The clients whose rate is raised.
    traffic: String,
    /// For a scenario with its own load peak, the number of ready replicas that proves that scaling works.
    #[serde(default)]
    up_to: Option<i32>,
}

/// Requires that a budget lets exactly this many pods of a workload be evicted at once, and that no
/// new budget forbids every eviction.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Evictable")]
#[non_exhaustive]
pub struct Evictions {
    pub(super) workload: String,
    pods: i32,
}

impl Autoscaling {
    pub(super) fn find_violation(
        &self,
        workload: &ObjectFields,
        inputs: &RuleInputs,
        lang: Lang,
    ) -> Option<String> {
        let report = |key: GradingMessage| Some(key.fill(lang, &[("object", workload.name())]));
        let mut autoscalers = governing::<HorizontalPodAutoscaler>(workload, &inputs.after);
        let active = autoscalers.find(|hpa| hpa.status.conditions.is_true("ScalingActive"));
        let Some(hpa) = active else { return report(GradingMessage::NotAutoscaled) };
        if hpa.spec.min_replicas >= hpa.spec.max_replicas {
            return report(GradingMessage::FixedReplicas);
        }
        let threshold = cpu_threshold(hpa, workload, &inputs.run);
        let Some(threshold) = threshold.filter(|milli| *milli <= MAX_THRESHOLD_MILLI) else {
            return report(GradingMessage::NoCpuTarget);
        };
        // A scenario with its own load peak has already tested the autoscaler, unless `minReplicas` alone
        // provides the replicas or `behavior` disables or delays scaling up.
        let ready = count_replicas(&inputs.run, workload).ready;
        let is_tested =
            |count: i32| ready >= count && hpa.spec.min_replicas < count && !delays_scale_up(hpa);
        let passes = self.up_to.is_some_and(is_tested)
            || self.scales_up(hpa, threshold, workload, inputs.run.clone()).is_some();
        if passes { None } else { report(GradingMessage::DidNotScale) }
    }

    /// Continues the run with a load above the autoscaler's target, until another replica is ready.
    fn scales_up(
        &self,
        hpa: &HorizontalPodAutoscaler,
        threshold: i64,
        workload: &ObjectFields,
        mut run: Run,
    ) -> Option<Replicas> {
        run.skip_causes();
        // The test load grows with the pods' requests and passes through every tier, so it can exceed the nodes.
        // It tests the autoscaler, and not the size of the cluster.
        run.disable_cpu_sharing();
        // Manually added replicas are removed only after the downscale stabilization window.
        let calm = wait_for(&mut run, workload, Span::secs(MAX_WAIT_SECS.into()), &|now| {
            now.wanted.max(now.ready) < hpa.spec.max_replicas
        })?;
        let replicas = calm.wanted.max(calm.ready);
        let milli = u64::try_from(i64::from(replicas) * threshold * PEAK_PERCENT / 100).ok()?;
        let rate = Span::millis(milli).as_nanos() / AppModel::default().cpu_per_request.as_nanos();
        let words = format!("load_change({:?}, constant({}))", self.traffic, rate + 1);
        run.act_at(run.now(), UserAction::new(parse_action(&words, Lang::En).ok()?, words));
        let rules = hpa.spec.behavior.as_ref().and_then(|behavior| behavior.scale_up.as_ref());
        let window = rules.and_then(|rules| rules.stabilization_window_seconds).unwrap_or(0);
        let window = Span::secs(window.unsigned_abs().min(MAX_WAIT_SECS.into()).into());
        let scaled =
            wait_for(&mut run, workload, SCALE_UP_TIME + window, &|now| now.ready > replicas)?;
        // The new pod may lack the CPU request that admission gave the old ones, which stops the autoscaler.
        run.play_on(SYNC_TIME);
        let autoscalers = run.seen()?.model.of::<HorizontalPodAutoscaler>();
        let mut same = autoscalers.filter(|other| other.metadata.uid == hpa.metadata.uid);
        same.any(|hpa| hpa.status.conditions.is_true("ScalingActive")).then_some(scaled)
    }
}

/// Whether the autoscaler's `behavior` disables scaling up, or delays it for longer than the grader waits.
pub(super) fn delays_scale_up(hpa: &HorizontalPodAutoscaler) -> bool {
    let rules = hpa.spec.behavior.as_ref().and_then(|behavior| behavior.scale_up.as_ref());
    rules.is_some_and(|rules| {
        rules.select_policy == "Disabled"
            || rules.stabilization_window_seconds.is_some_and(|secs| secs > MAX_WAIT_SECS.into())
    })
}

struct Replicas {
    wanted: i32,
    ready: i32,
}

fn count_replicas(run: &Run, workload: &ObjectFields) -> Replicas {
    let Some(observation) = run.seen() else { return Replicas { wanted: 0, ready: 0 } };
    let (model, kind, key) = (&observation.model, workload.kind, &workload.key);
    let mut pods = model.pods_of(kind, key);
    pods.retain(|pod| pod.is_ready() && pod.metadata.deletion_timestamp.is_none());
    Replicas {
        wanted: model.get(kind, key).and_then(|object| object.replicas()).unwrap_or(0),
        ready: i32::try_from(pods.len()).unwrap_or(i32::MAX),
    }
}

fn wait_for(
    run: &mut Run,
    workload: &ObjectFields,
    timeout: Span,
    is_reached: &dyn Fn(&Replicas) -> bool,
) -> Option<Replicas> {
    let deadline = run.now() + timeout;
    while run.now() <= deadline && run.sim().livelock().is_none() {
        let replicas = count_replicas(run, workload);
        if is_reached(&replicas) {
            return Some(replicas);
        }
        run.play_on(Span::secs(1));
    }
    None
}

/// The lowest CPU usage of a pod, in millicores, that reaches one of the autoscaler's targets.
pub(super) fn cpu_threshold(
    hpa: &HorizontalPodAutoscaler,
    workload: &ObjectFields,
    run: &Run,
) -> Option<i64> {
    // The pods are read instead of the template, because admission may have added their requests.
    let pods = run.seen()?.model.pods_of(workload.kind, &workload.key);
    let request = pods.iter().filter_map(|pod| Some(pod.spec.requests().get("cpu")?.milli_value()));
    let request = request.max();
    let targets = hpa.spec.metrics.iter().filter_map(|metric| {
        let of_pod = metric.resource.as_ref().map(|source| (&source.name, &source.target));
        of_pod.or(metric.container_resource.as_ref().map(|source| (&source.name, &source.target)))
    });
    let thresholds = targets.filter(|(name, _)| *name == "cpu").filter_map(|(_, target)| {
        let share = || Some(request?.saturating_mul(target.average_utilization?.into()) / 100);
        target.average_value.map(|value| value.milli_value()).or_else(share)
    });
    thresholds.min()
}

impl Evictions {
    pub(super) fn find_violation(
        &self,
        workload: &ObjectFields,
        inputs: &RuleInputs,
        lang: Lang,
    ) -> Option<String> {
        let budgets: Vec<_> = governing::<PodDisruptionBudget>(workload, &inputs.after).collect();
        let allowed = match budgets[..] {
            [] => count_replicas(&inputs.run, workload).ready,
            [budget] => budget.status.disruptions_allowed,
            // The eviction API refuses a pod that several budgets select.
            _ => 0,
        };
        let is_new_obstacle = |object: &&ObjectFields| {
            let status =
                object.source.as_kind::<PodDisruptionBudget>().map(|budget| &budget.status);
            status.is_some_and(|status| status.expected_pods > 0 && status.disruptions_allowed == 0)
                && find_same_object(object, &inputs.before).is_none()
        };
        let (object, count) = match inputs.after.iter().find(is_new_obstacle) {
            _ if allowed != self.pods => (workload, allowed),
            obstacle => (obstacle?, 0),
        };
        let args = [("object", object.name()), ("count", count.to_string())];
        Some(GradingMessage::Evictable.fill(lang, &args))
    }
}

/// The node failure tolerations that admission adds to a pod by default.
pub(super) fn default_tolerations() -> [Toleration; 2] {
    [TAINT_NOT_READY, TAINT_UNREACHABLE].map(|key| Toleration {
        key,
        operator: "Exists".into(),
        effect: Some(TaintEffect::NoExecute),
        toleration_seconds: Some(300),
        ..Toleration::default()
    })
}

/// Describes a taint of a failed node that would keep the workload's pods there, or let new ones go there.
pub(super) fn find_tolerated_failure(workload: &ObjectFields, lang: Lang) -> Option<String> {
    let tolerations = &workload.source.pod_spec()?.tolerations;
    let taints = [TAINT_UNREACHABLE, TAINT_NOT_READY].into_iter().flat_map(|key| {
        [TaintEffect::NoExecute, TaintEffect::NoSchedule].map(|effect| Taint {
            key: key.clone(),
            effect,
            ..Taint::default()
        })
    });
    let taint = taints.into_iter().find(|taint| {
        let used = tolerations.iter().find(|toleration| toleration.tolerates(taint, false));
        used.is_some_and(|used| {
            used.toleration_seconds.is_none_or(|secs| secs > MAX_WAIT_SECS.into())
        })
    })?;
    let taint = format!("{}:{}", taint.key, taint.effect.name());
    Some(GradingMessage::Tolerated.fill(lang, &[("object", workload.name()), ("taint", taint)]))
}

//! Diagnoses a HorizontalPodAutoscaler, and states its latest calculation.

use crate::api::{ConditionStatus, HorizontalPodAutoscaler, Kind};
use crate::autoscaling::{ScalingDecision, ScalingLimit, decision_history, scale_target};
use crate::simulation_texts::diagnosis::AutoscalerDiagnosis;
use crate::simulation_texts::waits::WaitText;

use super::waits::{Wait, WaitKind, seconds};
use super::{Args, Explainer, Finding, name};

const SYNC_PERIOD: &str = "kube-controller-manager.horizontal-pod-autoscaler-sync-period";

impl Explainer<'_> {
    pub(super) fn autoscaler_finding(&self, scaler: &HorizontalPodAutoscaler) -> Option<Finding> {
        let key = scaler.metadata.key();
        let inactive = self.in_progress(
            AutoscalerDiagnosis::Inactive,
            &[("scaler", &name(Kind::HorizontalPodAutoscaler, &key))],
        );
        let inactive = inactive.about(Kind::HorizontalPodAutoscaler, &key);
        let (kind, target) = scale_target(scaler);
        let Some(workload) = self.model.get(kind, &target) else {
            let reason = self
                .problem(AutoscalerDiagnosis::Target, &[("object", &name(kind, &target))])
                .field("spec.scaleTargetRef");
            return Some(inactive.because([reason.because([self.missing(kind, &target)])]));
        };
        let conditions = &scaler.status.conditions;
        let mut required =
            ["AbleToScale", "ScalingActive"].into_iter().filter_map(|kind| conditions.get(kind));
        let Some(failed) = required.find(|condition| condition.status == ConditionStatus::False)
        else {
            let limit = conditions
                .get("ScalingLimited")
                .filter(|condition| condition.status == ConditionStatus::True);
            if limit.is_none_or(|condition| condition.reason != "TooManyReplicas") {
                return self.override_remark(scaler);
            }
            return Some(self.scaling_remark(scaler)?.field("spec.maxReplicas"));
        };
        let resource = failed
            .message
            .split_once("missing request for ")
            .and_then(|(_, rest)| rest.split(' ').next());
        let reason = if let Some(resource) = resource {
            let spec = workload.pod_spec()?;
            let mut containers = spec
                .containers
                .iter()
                .chain(spec.init_containers.iter().filter(|init| init.restart_policy.is_some()));
            let container =
                containers.find(|container| container.resources.requests.get(resource).is_none());
            let args: Args<'_> = &[
                ("object", &name(kind, &target)),
                ("resource", &resource),
                ("name", &container.map_or("", |container| &container.name)),
            ];
            self.problem(AutoscalerDiagnosis::NoRequest, args)
                .about(kind, &target)
                .field("resources.requests")
        } else if failed.reason == "ScalingDisabled" {
            return self.scaling_remark(scaler);
        } else if failed.reason.starts_with("FailedGet") && failed.reason != "FailedGetScale" {
            let message = failed
                .message
                .trim_start_matches("the HPA was unable to compute the replica count: ");
            self.in_progress(AutoscalerDiagnosis::NoMetrics, &[("message", &message)])
                .because(self.object_problem(kind, &target))
        } else {
            self.problem(AutoscalerDiagnosis::Reports, &[("message", &failed.message)])
        };
        Some(inactive.because([reason]))
    }

    /// Reports that the autoscaler's last action was to reset a replica count that was outside the range from
    /// `minReplicas` to `maxReplicas`.
    fn override_remark(&self, scaler: &HorizontalPodAutoscaler) -> Option<Finding> {
        let event = self.event(&scaler.metadata, |event| event.reason == "SuccessfulRescale")?;
        let args: Args<'_> = &[
            ("scaler", &name(Kind::HorizontalPodAutoscaler, &scaler.metadata.key())),
            ("at", &self.time(event.last_timestamp?.0)),
            ("min", &scaler.spec.min_replicas),
            ("max", &scaler.spec.max_replicas),
        ];
        event
            .message
            .contains("Current number of replicas")
            .then(|| self.remark(AutoscalerDiagnosis::Overrode, args))
    }

    pub(super) fn scaling_remark(&self, scaler: &HorizontalPodAutoscaler) -> Option<Finding> {
        let key = scaler.metadata.key();
        let history = decision_history(self.run, scaler);
        let (decision, earlier) = history.split_last()?;
        let period = self.duration_setting(SYNC_PERIOD);
        let formula = decision.build_formula(self.lang).to_sentence();
        let args: Args<'_> = &[
            ("scaler", &name(Kind::HorizontalPodAutoscaler, &key)),
            ("formula", &formula.trim_end_matches('.')),
            ("min", &scaler.spec.min_replicas),
            ("max", &scaler.spec.max_replicas),
            ("period", &self.span(period)),
        ];
        let is_held =
            matches!(decision.limit, Some(ScalingLimit::DownWindow(_) | ScalingLimit::UpWindow(_)));
        let wait = self
            .stabilization_wait(scaler, (decision, earlier), decision.desired)
            .filter(|_| is_held);
        Some(
            self.remark(AutoscalerDiagnosis::Calculation, args)
                .about(Kind::HorizontalPodAutoscaler, &key)
                .waiting(wait),
        )
    }

    /// The stabilization window during which an earlier recommendation keeps `replicas` pods, although
    /// `decision` recommends another number.
    pub(crate) fn stabilization_wait(
        &self,
        scaler: &HorizontalPodAutoscaler,
        (decision, earlier): (&ScalingDecision, &[ScalingDecision]),
        replicas: u64,
    ) -> Option<Wait> {
        let is_down = decision.proposal < replicas;
        let keeps = |other: &ScalingDecision| {
            if is_down { other.proposal >= replicas } else { other.proposal <= replicas }
        };
        // A sync that changes nothing writes no status, so the recommendation was last made one sync period
        // before the next decision.
        let changed = earlier.get(earlier.iter().rposition(keeps)? + 1).unwrap_or(decision).at;
        let since = changed.saturating_sub(self.duration_setting(SYNC_PERIOD));
        let behavior = scaler.spec.behavior.as_ref();
        let rules = behavior.and_then(|behavior| {
            if is_down { behavior.scale_down.as_ref() } else { behavior.scale_up.as_ref() }
        });
        let Some(window) = rules.and_then(|rules| rules.stabilization_window_seconds) else {
            let name = "kube-controller-manager.horizontal-pod-autoscaler-downscale-stabilization";
            return is_down.then(|| {
                self.timer((WaitKind::StabilizationWindow, WaitText::DefaultWindow), since, name)
            });
        };
        let key = if is_down { WaitText::DownWindow } else { WaitText::UpWindow };
        let wait = self.wait(
            WaitKind::StabilizationWindow,
            since,
            key,
            &[("value", &self.span(seconds(window)))],
        );
        (window > 0).then(|| {
            wait.due(since + seconds(window)).set_by_field("stabilizationWindowSeconds", window)
        })
    }
}

//! Names the autoscaler that has kept a workload from the size that a failed expectation asks for.
//!
//! Such a workload has all the pods that it wants, so no other rule reports anything.

use crate::api::{HorizontalPodAutoscaler, Kind, ObjectKey};
use crate::autoscaling::{decision_history, describe_lag, scale_target};
use crate::cluster::ElectionGroup;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;

use super::{Args, Explainer, Finding, FindingLevel, name};

crate::simulation_texts::texts! {
    enum ReplicaCountText {
        Keeps { tr: "{scaler}, {object} için pod sayısını {count} olarak tutuyor{limit}", en: "{scaler} keeps {object} at {count} pod(s){limit}" },
    }
}

pub(super) const fn predicate_of(expectation: &Expectation) -> Option<&Predicate> {
    if let Expectation::Always(spec) | Expectation::Never(spec) = expectation {
        Some(&spec.that)
    } else if let Expectation::Eventually(spec) | Expectation::Settles(spec) = expectation {
        Some(&spec.that)
    } else if let Expectation::Before(spec) = expectation {
        Some(&spec.first)
    } else {
        None
    }
}

/// The Service whose endpoints a predicate counts.
fn counted_service(predicate: &Predicate) -> Option<(Kind, ObjectKey)> {
    let Predicate::Endpoints(spec) = predicate else { return None };
    let service = spec.service.value.as_str();
    let (namespace, service) = service.split_once('/').unwrap_or(("default", service));
    Some((Kind::Service, ObjectKey::new(namespace, service)))
}

/// Whether a workload's number of `replicas` may be why a predicate fails. If the workload lacks pods that it wants,
/// that explains a failure to have as many.
fn depends_on_replicas(predicate: &Predicate, replicas: i32, is_well: bool) -> bool {
    if let Predicate::Ready(spec) | Predicate::Available(spec) = predicate {
        spec.replicas.is_some_and(|wanted| is_well || i64::from(wanted) > i64::from(replicas))
    } else if let Predicate::Field(field) = predicate {
        field.path.value.to_string().to_lowercase().ends_with("replicas")
    } else if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
        parts.iter().any(|part| depends_on_replicas(part, replicas, is_well))
    } else if let Predicate::Not(part) = predicate {
        depends_on_replicas(part, replicas, is_well)
    } else {
        matches!(predicate, Predicate::Pods(_) | Predicate::Endpoints(_))
    }
}

impl<'r> Explainer<'r> {
    /// The autoscaler behind a failed expectation on `object`, which is that autoscaler, its workload or a Service.
    pub(crate) fn autoscaler_behind(
        &self,
        expectation: &Expectation,
        object: Option<(Kind, ObjectKey)>,
    ) -> Option<Finding> {
        if let Some((Kind::HorizontalPodAutoscaler, key)) = &object {
            return self.kept_replicas(self.get(&key.namespace, &key.name)?);
        }
        let workload = self.counted_workload(expectation, object)?;
        self.kept_replicas(self.autoscaler_of(&workload)?)
    }

    /// The workload whose `spec.replicas` may be why an expectation on `object` fails.
    pub(super) fn counted_workload(
        &self,
        expectation: &Expectation,
        object: Option<(Kind, ObjectKey)>,
    ) -> Option<(Kind, ObjectKey)> {
        let object = if let Expectation::Requests(spec) = expectation {
            let name = spec.traffic.as_ref().map(|name| name.value.as_str());
            let mut clients = self.run.sim().world().clients().iter();
            let traffic = clients.find(|one| name.is_none_or(|name| one.client().name == name))?;
            (Kind::Service, traffic.client().service.clone())
        } else {
            object.or_else(|| counted_service(predicate_of(expectation)?))?
        };
        let (kind, key) = &object;
        let pod = self.model.pods_of(*kind, key).into_iter().find(|_| *kind == Kind::Service);
        let member = pod.map_or_else(|| object.clone(), |pod| (Kind::Pod, pod.metadata.key()));
        let workload = self.top_controller(&member);

        let replicas = self.model.get(workload.0, &workload.1)?.replicas()?;
        let is_well = self.object_problem(workload.0, &workload.1).is_none();
        let is_behind = if let Expectation::Requests(spec) = expectation {
            spec.pods_at_least? > u64::try_from(replicas).ok()?
        } else {
            let predicate = predicate_of(expectation)?;
            // Pods that are still starting do not explain why there are too many.
            let is_excess = matches!(expectation, Expectation::Never(_))
                && matches!(predicate, Predicate::Ready(_) | Predicate::Available(_));
            depends_on_replicas(predicate, replicas, is_well || is_excess)
        };
        is_behind.then_some(workload)
    }

    /// The autoscaler of a workload, if it has never added a pod.
    pub(super) fn idle_autoscaler(&self, workload: &(Kind, ObjectKey)) -> Option<Finding> {
        let scaler = self.autoscaler_of(workload)?;
        let history = decision_history(self.run, scaler);
        let has_grown = history.iter().any(|decision| decision.desired > decision.current);
        if has_grown { None } else { self.kept_replicas(scaler) }
    }

    fn autoscaler_of(&self, workload: &(Kind, ObjectKey)) -> Option<&'r HorizontalPodAutoscaler> {
        let mut scalers = self.all::<HorizontalPodAutoscaler>(&workload.1.namespace);
        scalers.find(|scaler| scale_target(scaler) == *workload)
    }

    /// `None` if the autoscaler has just added pods.
    fn kept_replicas(&self, scaler: &HorizontalPodAutoscaler) -> Option<Finding> {
        let (key, (kind, target)) = (scaler.metadata.key(), scale_target(scaler));
        let history = decision_history(self.run, scaler);
        if history.last().is_some_and(|last| last.rescaled && last.desired > last.current) {
            return None;
        }

        let count = self.model.get(kind, &target)?.replicas()?;
        let args: Args<'_> = &[
            ("scaler", &name(Kind::HorizontalPodAutoscaler, &key)),
            ("object", &name(kind, &target)),
            ("count", &count),
            ("limit", &if count == scaler.spec.max_replicas { " (maxReplicas)" } else { "" }),
        ];
        // The status of an autoscaler is stale while its controller does not run.
        let reason = self
            .group_outage(ElectionGroup::Controllers)
            .or_else(|| self.autoscaler_finding(scaler))
            .or_else(|| self.scaling_remark(scaler));
        let is_computing = reason.as_ref().is_some_and(|one| one.level == FindingLevel::Remark);
        let lag = history
            .last()
            .filter(|_| is_computing)
            .and_then(|last| describe_lag(self.run, scaler, last, self.lang));
        let finding = self
            .in_progress(ReplicaCountText::Keeps, args)
            .because(reason)
            .because(lag.map(Finding::footnote));
        Some(finding.about(Kind::HorizontalPodAutoscaler, &key))
    }
}

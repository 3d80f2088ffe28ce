//! Explains the timer-driven actions of controllers: autoscalers, rollouts, Jobs and load balancers.

use crate::api::{
    CronJob, HorizontalPodAutoscaler, Job, Kind, ObjectKey, OwnerReference, Pod, PodPhase, Service,
};
use crate::autoscaling::{decision_behind, describe_decision};
use crate::controllers::WallClock;
use crate::controllers::job::pod_failure_backoff::{INITIAL_BACKOFF, MAX_BACKOFF};
use crate::kernel::SimTime;
use crate::observe::{FactId, build_causal_chain};
use crate::simulation_texts::decisions::DeletionText;
use crate::simulation_texts::waits::{ChainText, WaitText};
use crate::wire::decision_reasons::DecisionReason;
use crate::wire::setting_definition::SettingValue as _;
use crate::wire::{FaultKind, Note};

use super::super::explainer::name;
use super::{Args, Explainer, MAX_UNEXPLAINED_DELAY, Step, WaitKind, seconds, versions};

impl<'r> Explainer<'r> {
    /// Explains a rescale with the autoscaler's calculation, its metric and the load or edit. An autoscaler
    /// syncs on a timer, so the causal graph alone would give the autoscaler's creation as the cause.
    pub(super) fn rescale(&self, id: FactId) -> Option<Step> {
        self.model.of::<HorizontalPodAutoscaler>().next()?;
        let (scaler, decision) = decision_behind(self.run, id)?;
        let (sentences, change) = describe_decision(self.run, scaler, &decision, self.lang);
        let wait = self.stabilization_wait(scaler, &decision, decision.current);
        let wait = wait.filter(|wait| {
            decision.rescaled
                && wait.until.is_some_and(|due| due <= decision.at + MAX_UNEXPLAINED_DELAY)
        });
        // If the scenario supplies the metric, the causal graph contains the step that set it.
        let mut causes =
            build_causal_chain(&self.observation.facts, id).into_iter().map(|entry| entry.fact);
        let metric_step = causes.find(|cause| {
            matches!(self.note(*cause), Some(Note::Fault { kind: FaultKind::SetMetric, .. }))
        });
        // The sync that wrote this fact may have repeated an earlier decision, so its time is the fact's.
        let reasons = sentences.into_iter().map(|text| (self.time_of(id), text, None)).collect();
        Some(
            Step { reasons, ..Step::to(change.or(metric_step)) }
                .after(wait.map(|wait| self.end_timer(wait, decision.at))),
        )
    }

    /// The controller owner of the object whose creation the fact records, with the owner's key.
    fn creator(&self, id: FactId) -> Option<(&'r OwnerReference, ObjectKey)> {
        let change = self.change(id).filter(|change| change.old.is_none())?;
        let owner = change.new.as_ref()?.meta().controller()?;
        Some((owner, ObjectKey::new(change.key.namespace.clone(), owner.name.clone())))
    }

    /// Explains a Job that a CronJob created on its schedule.
    pub(super) fn scheduled_job(&self, id: FactId) -> Option<Step> {
        let (owner, key) = self.creator(id).filter(|(owner, _)| owner.kind == Kind::CronJob)?;
        let annotations = &self.change(id)?.new.as_ref()?.meta().annotations;
        let cron_job = self
            .get::<CronJob>(&key.namespace, &key.name)
            .filter(|_| annotations.get("cronjob.kubernetes.io/instantiate").is_none())?;
        let created = self.creation(id, (Kind::CronJob, &key))?;
        let previous = self
            .changes(id)
            .find(|(other, _)| self.creator(*other).is_some_and(|(other, _)| other == owner));
        let since = self.time_of(previous.map_or(created, |(id, _)| id));
        let wait = self.wait(
            WaitKind::Schedule,
            since,
            WaitText::Schedule,
            &[("value", &cron_job.spec.schedule)],
        );
        let epoch = WallClock::read(&self.setting("kube-controller-manager.wall-clock"))?.0;
        let next = cron_job.spec.times().ok()?.next(epoch + since.as_secs().cast_signed())?;
        let wait = wait.due(SimTime::ZERO + seconds(next - epoch));
        let wait = wait.set_by_field("spec.schedule", &cron_job.spec.schedule);
        Some(Step::to(created).after([self.end_timer(wait, self.time_of(id))]))
    }

    /// Explains a pod that a Job created to replace a failed pod after a back-off.
    pub(super) fn job_retry(&self, id: FactId) -> Option<Step> {
        let (owner, _) = self.creator(id).filter(|(owner, _)| owner.kind == Kind::Job)?;
        let mut exits = self.changes(id).filter_map(|(other, change)| {
            let (old, new) = versions::<Pod>(change);
            let pod =
                new.filter(|pod| pod.metadata.controller() == Some(owner) && pod.is_terminal())?;
            (!old?.is_terminal()).then_some((other, pod))
        });
        let has_failed = |(_, pod): &(FactId, &Pod)| pod.status.phase == PodPhase::Failed;
        let (ended, _) = exits.next().filter(has_failed)?;
        let length =
            exits.filter(has_failed).fold(INITIAL_BACKOFF, |length, _| MAX_BACKOFF.min(length * 2));
        let wait = self.job_back_off_wait(self.time_of(ended)).due(self.time_of(ended) + length);
        Some(Step::to(ended).after([self.end_timer(wait, self.time_of(id))]))
    }

    /// Explains the deletion of a surplus pod: a controller adopted a pod that has its labels, and then had
    /// too many.
    pub(super) fn surplus_pod(&self, id: FactId) -> Option<Step> {
        let (_, pod) = self
            .updated::<Pod>(id)
            .filter(|(old, new)| !old.metadata.is_terminating() && new.metadata.is_terminating())?;
        let owner = pod.metadata.controller()?;
        let created = self
            .creation(id, (Kind::Pod, &pod.metadata.key()))
            .filter(|created| self.creator(*created).is_none())?;
        let owner =
            name(owner.kind, &ObjectKey::new(pod.metadata.namespace.clone(), owner.name.clone()));
        let text = self.text(ChainText::Adopted, &[("owner", &owner)]);
        (self.graph_step(id).cause == Some(created))
            .then(|| Step::to(created).reason(self.time_of(id), text, None))
    }

    /// Explains a pod's deletion by naming the criterion by which it was chosen over the pods that were kept.
    pub(super) fn ranked_deletion(&self, id: FactId) -> Option<Step> {
        let (old, new) = versions::<Pod>(self.change(id)?);
        let pod = old.filter(|old| {
            !old.metadata.is_terminating() && new.is_none_or(|new| new.metadata.is_terminating())
        })?;
        let (owner, key, at) = (pod.metadata.controller()?, pod.metadata.key(), self.time_of(id));
        let owner_key = ObjectKey::new(key.namespace.clone(), owner.name.clone());
        let mut earlier = self
            .observation
            .reasons
            .about(owner.kind, &owner_key)
            .skip_while(|(time, _)| *time > at);
        let reasons = earlier.find_map(|(_, reason)| {
            let DecisionReason::PodDeletion(rankings) = reason else { return None };
            let reasons = rankings.iter().filter_map(|ranking| {
                let (_, criterion) = ranking.deleted.iter().find(|(pod, _)| *pod == key)?;
                let args: Args<'_> = &[
                    ("owner", &name(owner.kind, &owner_key)),
                    ("kept", &name(Kind::Pod, &ranking.kept)),
                    ("criterion", &self.describe_criterion(*criterion)),
                ];
                Some((at, self.text(DeletionText::Chosen, args), None))
            });
            Some(reasons.collect::<Vec<_>>()).filter(|reasons| !reasons.is_empty())
        })?;
        Some(Step { reasons, ..self.graph_step(id) })
    }

    /// Explains the step that resumed a rollout after a long stall.
    pub(super) fn rollout_step(&self, id: FactId) -> Option<Step> {
        let (change, at) = (self.change(id)?, self.time_of(id));
        let object = change.new.as_ref()?;
        let is_step = change.old.as_ref().is_none_or(|old| {
            old.replicas() != object.replicas()
                || old.meta().is_terminating() != object.meta().is_terminating()
        });
        let workload = self.controller_of(object.meta()).filter(|_| is_step)?;
        let stall =
            self.stalls(workload).find(|stall| stall.until.is_some_and(|until| until <= at))?;
        let step = self.graph_step(id);
        // Only the first rollout step after the stall was delayed by it. Later steps are caused by facts
        // recorded after the stall ended.
        let until = stall
            .until
            .filter(|until| stall.was_long() && at.since(*until) <= MAX_UNEXPLAINED_DELAY)?;
        step.cause.filter(|cause| self.time_of(*cause) <= until)?;
        Some(
            Step { other_cause: self.failure_behind(&stall), ..step }
                .after(self.stall_wait(workload, &stall)),
        )
    }

    /// Explains the deletion of a finished Job by the TTL controller.
    pub(super) fn job_expiry(&self, id: FactId) -> Option<Step> {
        let (old, new) = versions::<Job>(self.change(id)?);
        let job = old.filter(|old| {
            !old.metadata.is_terminating() && new.is_none_or(|new| new.metadata.is_terminating())
        })?;
        let ttl = job.spec.ttl_seconds_after_finished?;
        let finished = self.transition(id, &job.metadata.key(), Job::is_finished)?;
        let (since, at) = (self.time_of(finished), self.time_of(id));
        let wait = self.wait(
            WaitKind::TimeToLive,
            since,
            WaitText::TimeToLive,
            &[("value", &self.span(seconds(ttl)))],
        );
        let wait = wait.set_by_field("spec.ttlSecondsAfterFinished", ttl).due(since + seconds(ttl));
        (since + seconds(ttl) <= at + MAX_UNEXPLAINED_DELAY)
            .then(|| Step::to(finished).after([self.end_timer(wait, at)]))
    }

    pub(super) fn load_balancer_address(&self, id: FactId) -> Option<Step> {
        let has_address = |service: &Service| service.ingress().next().is_some();
        let (_, service) = self
            .updated::<Service>(id)
            .filter(|(old, new)| has_address(new) && !has_address(old))?;
        let requested = self.transition(id, &service.metadata.key(), |other: &Service| {
            other.spec.kind == service.spec.kind
        })?;
        let wait = self.load_balancer_wait(self.time_of(requested));
        Some(Step::to(requested).after([self.end_timer(wait, self.time_of(id))]))
    }

    /// Explains an object that a controller created right after its first election. The cause is the object's
    /// owner, and not the election.
    pub(super) fn controlled_creation(&self, id: FactId) -> Option<Step> {
        let (owner, key) = self.creator(id)?;
        let is_first_election = |cause: FactId| {
            matches!(self.note(cause), Some(Note::Leading { .. }))
                && self.lease_election(cause).is_none()
        };
        self.graph_step(id).cause.filter(|cause| is_first_election(*cause))?;
        self.creation(id, (owner.kind, &key)).map(Step::to)
    }
}

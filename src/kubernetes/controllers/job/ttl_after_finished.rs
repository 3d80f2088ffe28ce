//! TTL-after-finished controller: deletes finished Jobs after `ttlSecondsAfterFinished`.
//!
//! Source: kubernetes/kubernetes:pkg/controller/ttlafterfinished/ttlafterfinished_controller.go.

use crate::api::job::{COMPLETE, FAILED};
use crate::api::{Job, Kind, ObjectKey, Time};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, DeleteOptions, DeletionPropagation};

use super::super::config::Config;
use super::super::controller_trait::{
    CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan, is_failure, response_object,
};
use super::super::informers::InformerEvent;

#[derive(Clone, Debug)]
pub struct TtlAfterFinishedController;

impl Controller for TtlAfterFinishedController {
    type Key = ObjectKey;
    /// No progress state is needed, because the only point at which a sync resumes is after re-reading the
    /// Job.
    type Progress = ();

    const NAME: &'static str = "ttl-after-finished-controller";
    const KINDS: &'static [Kind] = &[Kind::Job];

    fn new(_config: &Config) -> Self {
        TtlAfterFinishedController
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_ttl_after_finished_syncs
    }

    fn observe(
        &mut self,
        _view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((_, Some(job))) = change.of::<Job>()
            && expiry_time(job).is_some()
        {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let Some(expires) = view.caches.get::<Job>(key).and_then(|job| expiry_time(job)) else {
            return ReconcilePlan::done();
        };
        if expires > view.now {
            return ReconcilePlan::done_until(expires.0.since(view.now.0));
        }
        // Re-read the Job, since the cache may be stale and the TTL may have been extended.
        ReconcilePlan::then(vec![ApiCall::Get { kind: Kind::Job, key: key.clone() }], ())
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
        (): (),
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<()> {
        if answers.iter().any(is_failure) {
            return ReconcilePlan::retry();
        }
        let fresh =
            answers.first().and_then(response_object).and_then(|object| object.as_kind::<Job>());
        let Some(job) = fresh.filter(|job| expiry_time(job).is_some_and(|at| at <= view.now))
        else {
            return ReconcilePlan::done();
        };
        let options = DeleteOptions {
            uid: Some(job.metadata.uid),
            propagation: DeletionPropagation::Foreground,
            ..DeleteOptions::default()
        };
        ReconcilePlan::last(vec![ApiCall::Delete { kind: Kind::Job, key: key.clone(), options }])
    }
}

/// When a finished Job's TTL expires, if it has one.
fn expiry_time(job: &Job) -> Option<Time> {
    let ttl = job.spec.ttl_seconds_after_finished.filter(|_| !job.metadata.is_terminating())?;
    let true_condition = |kind: &str| {
        job.status.conditions.get(kind).filter(|condition| condition.status == true.into())
    };
    let end = true_condition(&COMPLETE).or_else(|| true_condition(&FAILED))?.last_transition_time?;
    Some(Time(end.0 + Span::secs(u64::try_from(ttl).unwrap_or(0))))
}

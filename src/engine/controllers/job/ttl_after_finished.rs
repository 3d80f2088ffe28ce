//! TTL-after-finished controller: deletes finished Jobs after `ttlSecondsAfterFinished`.
//!
//! Source: kubernetes/kubernetes:pkg/controller/ttlafterfinished/ttlafterfinished_controller.go.

use crate::api::job::{COMPLETE, FAILED};
use crate::api::{Job, Kind, ObjectKey, Time};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, DeleteOptions, Propagation};

use super::super::config::Config;
use super::super::controller_trait::{Answer, Controller, Plan, Queue, View, answered_object};
use super::super::informers::Change;

/// The controller.
#[derive(Clone, Debug)]
pub struct TtlAfterFinishedController;

impl Controller for TtlAfterFinishedController {
    type Key = ObjectKey;
    /// The Job was read afresh.
    type Progress = ();

    const NAME: &'static str = "ttl-after-finished-controller";
    const KINDS: &'static [Kind] = &[Kind::Job];

    fn new(_config: &Config) -> Self {
        TtlAfterFinishedController
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_ttl_after_finished_syncs
    }

    fn observe(&mut self, _view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((_, Some(job))) = change.of::<Job>()
            && expires(job).is_some()
        {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let Some(expires) = view.caches.get::<Job>(key).and_then(|job| expires(job)) else {
            return Plan::done();
        };
        if expires > view.now {
            return Plan::done_until(expires.0.since(view.now.0));
        }
        // The cache may be old: somebody may have given it more time.
        Plan::then(vec![ApiCall::Get { kind: Kind::Job, key: key.clone() }], ())
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        key: &ObjectKey,
        (): (),
        answers: Vec<Answer>,
    ) -> Plan<()> {
        let fresh = answers.first().and_then(answered_object).and_then(|it| it.as_kind::<Job>());
        let Some(job) = fresh.filter(|job| expires(job).is_some_and(|at| at <= view.now)) else {
            return Plan::done();
        };
        let options = DeleteOptions {
            uid: Some(job.metadata.uid),
            propagation: Propagation::Foreground,
            ..DeleteOptions::default()
        };
        Plan::last(vec![ApiCall::Delete { kind: Kind::Job, key: key.clone(), options }])
    }
}

/// When a Job that is over must go; none when it stays.
fn expires(job: &Job) -> Option<Time> {
    let ttl = job.spec.ttl_seconds_after_finished.filter(|_| !job.metadata.is_terminating())?;
    let over = |kind: &str| job.status.conditions.get(kind).filter(|it| it.status == true.into());
    let end = over(&COMPLETE).or_else(|| over(&FAILED))?.last_transition_time?;
    Some(Time(end.0 + Span::secs(u64::try_from(ttl).unwrap_or(0))))
}

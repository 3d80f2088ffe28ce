//! CronJob controller: creates Jobs on a schedule.
//!
//! A Job's name contains its scheduled minute, which prevents duplicates.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! | File | Contents |
//! |---|---|
//! | `schedule_times` | due and missed schedule times |
//! | `sync` | the state machine of one sync |
//!
//! Source: kubernetes/kubernetes:pkg/controller/cronjob/cronjob_controllerv2.go.

pub mod schedule_times;
mod sync;

#[cfg(test)]
mod tests;

use crate::api::time_zone::UnixSeconds;
use crate::api::{CronJob, Job, Kind, ObjectKey, Time};
use crate::kernel::{SimTime, Span};

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;
use super::pod_control::cached_controller_key;

pub use sync::{CronJobSync, compare_by_start_time};

#[derive(Clone, Debug)]
pub struct CronJobController;

/// The wall-clock time at the start of the simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct WallEpoch(UnixSeconds);

impl WallEpoch {
    pub(super) const fn from_config(config: &Config) -> Self {
        WallEpoch(config.wall_clock.0)
    }

    /// Rounds down to a whole second.
    fn to_unix(self, time: Time) -> UnixSeconds {
        self.0 + i64::try_from(time.0.as_secs()).unwrap_or(i64::MAX)
    }

    /// Times before the start of the simulation are clamped to zero.
    fn to_sim_time(self, timestamp: UnixSeconds) -> Time {
        Time(SimTime::from_secs(u64::try_from(timestamp - self.0).unwrap_or(0)))
    }
}

impl Controller for CronJobController {
    type Key = ObjectKey;
    type Progress = Box<CronJobSync>;

    const NAME: &'static str = "cronjob-controller";
    const KINDS: &'static [Kind] = &[Kind::CronJob, Kind::Job];

    fn new(_config: &Config) -> Self {
        CronJobController
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_cron_job_syncs
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((old, new)) = change.of::<Job>() {
            let mut owners: Vec<ObjectKey> = [old, new]
                .into_iter()
                .flatten()
                .filter_map(|job| cached_controller_key::<CronJob>(view, &job.metadata))
                .collect();
            owners.dedup();
            owners.into_iter().for_each(|key| queue.add(key));
        } else if let Some((old, new)) = change.of::<CronJob>() {
            let schedule =
                |cron: &CronJob| (cron.spec.schedule.clone(), cron.spec.time_zone.clone());
            let delay = match (old, new) {
                (Some(old), Some(new)) if schedule(old) != schedule(new) => {
                    time_until_next_schedule(view, new)
                }
                _ => Some(Span::ZERO),
            };
            if let Some(delay) = delay {
                queue.add_after(change.key(), delay);
            }
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<Box<CronJobSync>> {
        match view.caches.get::<CronJob>(key) {
            Some(cron) => CronJobSync::start_sync(view, cron),
            None => ReconcilePlan::done(),
        }
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        _key: &ObjectKey,
        sync: Box<CronJobSync>,
        results: Vec<CallResult>,
    ) -> ReconcilePlan<Box<CronJobSync>> {
        sync.resume_sync(view, &results)
    }
}

fn last_schedule_or_creation(epoch: WallEpoch, cron: &CronJob) -> UnixSeconds {
    let last = cron.status.last_schedule_time.or(cron.metadata.creation_timestamp);
    epoch.to_unix(last.unwrap_or_default())
}

/// The time until the next scheduled start, plus a margin for clock skew.
fn time_until_next_schedule(view: &ControllerView<'_>, cron: &CronJob) -> Option<Span> {
    let epoch = WallEpoch::from_config(view.config);
    let schedule = cron.spec.times().ok()?;
    let next = schedule_times::next_schedule_time(
        &schedule,
        last_schedule_or_creation(epoch, cron),
        epoch.to_unix(view.now),
    )?;
    let at = epoch.to_sim_time(next).0 + schedule_times::NEXT_SCHEDULE_DELTA;
    Some(at.since(view.now.0).max(Span::millis(1)))
}

//! CronJob controller: creates Jobs on a schedule.
//!
//! A Job's name carries the minute for which it was made, so that none is made twice.
//!
//! Soft state: none.
//!
//! | file | what lives there |
//! |---|---|
//! | `schedule_times` | due and missed schedule times |
//! | `sync` | the state machine of one sync |
//!
//! Source: kubernetes/kubernetes:pkg/controller/cronjob/cronjob_controllerv2.go.

pub mod schedule_times;
mod sync;

#[doc(hidden)]
pub use crate::aliases::controllers_cronjob::*;
#[cfg(test)]
mod tests;

use crate::api::time_zone::UnixSeconds;
use crate::api::{CronJob, Job, Kind, ObjectKey, Time};
use crate::kernel::{SimTime, Span};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::informers::Change;
use super::pod_control::owner_of;

pub use sync::{SyncState, by_start};

/// The CronJob controller.
#[derive(Clone, Debug)]
pub struct CronJobController;

/// What the clocks on the wall show when virtual time begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Wall(UnixSeconds);

impl Wall {
    pub(super) const fn of(config: &Config) -> Self {
        Wall(config.wall_clock.0)
    }

    /// The last whole second.
    fn unix(self, time: Time) -> UnixSeconds {
        self.0 + i64::try_from(time.0.as_secs()).unwrap_or(i64::MAX)
    }

    /// The virtual time; what lay before its beginning becomes the beginning.
    fn time(self, moment: UnixSeconds) -> Time {
        Time(SimTime::from_secs(u64::try_from(moment - self.0).unwrap_or(0)))
    }
}

impl Controller for CronJobController {
    type Key = ObjectKey;
    type Progress = Box<SyncState>;

    const NAME: &'static str = "cronjob-controller";
    const KINDS: &'static [Kind] = &[Kind::CronJob, Kind::Job];

    fn new(_config: &Config) -> Self {
        CronJobController
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_cron_job_syncs
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((old, new)) = change.of::<Job>() {
            let mut owners: Vec<ObjectKey> = [old, new]
                .into_iter()
                .flatten()
                .filter_map(|job| owner_of::<CronJob>(view, &job.metadata))
                .collect();
            owners.dedup();
            owners.into_iter().for_each(|key| queue.add(key));
        } else if let Some((old, new)) = change.of::<CronJob>() {
            let times = |cron: &CronJob| (cron.spec.schedule.clone(), cron.spec.time_zone.clone());
            let delay = match (old, new) {
                (Some(old), Some(new)) if times(old) != times(new) => until_next(view, new),
                _ => Some(Span::ZERO),
            };
            if let Some(delay) = delay {
                queue.add_after(change.key(), delay);
            }
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<Box<SyncState>> {
        match view.caches.get::<CronJob>(key) {
            Some(cron) => SyncState::begin(view, cron),
            None => Plan::done(),
        }
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        _key: &ObjectKey,
        look: Box<SyncState>,
        answers: Vec<Answer>,
    ) -> Plan<Box<SyncState>> {
        look.answered(view, &answers)
    }
}

/// Since when starts are counted: the last one, or the CronJob's birth.
fn since(wall: Wall, cron: &CronJob) -> UnixSeconds {
    let last = cron.status.last_schedule_time.or(cron.metadata.creation_timestamp);
    wall.unix(last.unwrap_or_default())
}

/// How long it is until the next start, and a little more, since clocks differ.
fn until_next(view: &View<'_>, cron: &CronJob) -> Option<Span> {
    let wall = Wall::of(view.config);
    let schedule = cron.spec.times().ok()?;
    let next = schedule_times::next(&schedule, since(wall, cron), wall.unix(view.now))?;
    let at = wall.time(next).0 + schedule_times::DELTA;
    Some(at.since(view.now.0).max(Span::millis(1)))
}

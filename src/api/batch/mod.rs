//! The API group `batch`: Jobs, CronJobs and their schedules.

pub mod cron_job;
pub mod cron_schedule;
pub mod failure_and_success_policy;
pub mod job;
pub(super) mod job_status;
pub mod time_zone;

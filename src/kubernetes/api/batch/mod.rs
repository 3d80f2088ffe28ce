//! The API group `batch`: Jobs, CronJobs and their schedules.

pub mod cron_job;
pub mod cron_schedule;
pub mod job;
pub mod job_policy;
pub(super) mod job_status;
pub mod time_zone;

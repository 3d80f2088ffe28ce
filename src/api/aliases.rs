//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod root {
    pub use crate::cron_schedule as schedule;
    pub use crate::custom_resources as custom;
    pub use crate::deployment as workload;
    pub use crate::kind_info as facts;
    pub use crate::pod_env_and_volumes as pod_sources;
    pub use crate::pod_probes as pod_handlers;
    pub use crate::pod_scheduling as pod_placement;
    pub use crate::prometheus_operator as monitoring;
    pub use crate::quota_usage as quota;
    pub use crate::resource_claims as devices;
    pub use crate::service_traffic as service_reach;
    pub use crate::small_kinds as misc;
}

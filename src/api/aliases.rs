//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod root {
    pub use crate::certificate_signing_request as certificates;
    pub use crate::cron_schedule as schedule;
    pub use crate::custom_resources as custom;
    pub use crate::deployment as workload;
    pub use crate::horizontal_pod_autoscaler as autoscaling;
    pub use crate::json_deserializer as json;
    pub use crate::kind_metadata as facts;
    pub use crate::label_selector_parser as selector;
    pub use crate::name_syntax as names;
    pub use crate::pod_probes as pod_handlers;
    pub use crate::pod_scheduling as pod_placement;
    pub use crate::printer_columns as columns;
    pub use crate::prometheus_operator as monitoring;
    pub use crate::quota_usage as quota;
    pub use crate::resource_claims as devices;
    pub use crate::service_traffic as service_reach;
    pub use crate::small_core_kinds as misc;
    pub use crate::well_known_constants as reasons;

    // The names of release 0.2.0.
    pub use crate::certificate_signing_request as csr_approval_and_signing;
    pub use crate::prometheus_operator as prometheus_and_alertmanager_kinds;
    pub use pod_sources as pod_env_and_volumes;

    /// The former module of both `pod_env` and `pod_volumes`.
    #[doc(hidden)]
    pub mod pod_sources {
        pub use crate::pod_env::*;
        pub use crate::pod_volumes::*;
    }
}

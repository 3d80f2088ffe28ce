//! The Pod and the parts of its spec and status.

pub(super) mod api_references;
pub(super) mod environment;
pub mod pod;
pub mod pod_affinity;
pub(super) mod pod_columns;
pub mod pod_env_and_volumes;
pub mod pod_probes;
pub mod pod_resize;
pub mod pod_resources;
pub mod pod_scheduling;
pub mod pod_status;
pub mod toleration;

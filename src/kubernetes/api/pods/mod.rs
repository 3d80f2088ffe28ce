//! The Pod and the parts of its spec and status.

pub(super) mod env_var_resolution;
mod ephemeral_containers;
pub mod pod;
pub mod pod_affinity;
pub(super) mod pod_columns;
pub mod pod_env;
pub mod pod_probes;
pub mod pod_resize;
pub mod pod_resources;
pub mod pod_scheduling;
pub mod pod_status;
pub mod pod_volumes;
pub(super) mod referenced_objects;
pub mod toleration;

//! Computes the status of each pod, and reports it to the API server.
//!
//! | File | Contents |
//! |---|---|
//! | `status_manager` | the status manager |
//! | `compute_pod_phase` `restart_policy` `container_status` `pod_status` | status computation, as pure functions |
//! | `terminated_pods` | the final status of a pod |
//! | `go_list_format` | Go's formatting of lists |

pub(super) mod compute_pod_phase;
pub(super) mod container_status;
pub(super) mod go_list_format;
pub(super) mod pod_status;
pub(super) mod restart_policy;
pub(super) mod status_manager;
mod terminated_pods;

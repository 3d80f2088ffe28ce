//! The controller manager: the control loops that reconcile actual state with desired state.
//!
//! One process runs many independent controllers, each in its own module. They interact only through API
//! objects: the Deployment controller writes a ReplicaSet, and the ReplicaSet controller then creates pods.
//! Only the holder of the Lease `kube-system/kube-controller-manager` is active. A manager that loses the
//! Lease exits and restarts with empty state.
//!
//! | File | Contents |
//! |---|---|
//! | `manager` | the process: leader election, caches and controller credentials |
//! | `controller_trait` | the controller interface and the list of controllers |
//! | `work_queues/` | running a controller from its work queue |
//! | `shared_caches/` | shared caches and indexes |
//! | `config` | the flags |
//! | `ownership/` | adopting, creating and deleting pods; revisions |
//! | `deployment` `replicaset` `statefulset` `daemonset` `job` `cronjob` `garbage_collector` `pod_gc` `namespace` `node_lifecycle` `taint_eviction` `endpoint_slice` `endpoint_slice_mirroring` `api_service_availability` `hpa` `service_account` `service_account_token` `root_ca_publisher` `disruption` `resource_quota` `service_lb` `ingress` `gateway` `certificates` `volume_binder` `volume_provisioner` `attach_detach` `pvc_protection` `pv_protection` `ephemeral_volume` `resource_claim` `device_taint_eviction` | controllers |
//! | `prometheus_operator` `longhorn_pod_labels` | third-party add-ons whose pods cannot be derived from their manifests alone |
//! | `test_harness` | controllers against an in-memory API server, for tests |

use prova_api as api;
use prova_client as client;
use prova_images as images;
use prova_kernel as kernel;
use prova_wire as wire;
use prova_wire::setting;

mod api_service_availability;
pub mod attach_detach;
pub mod certificates;
mod config;
pub mod controller_trait;
pub mod cronjob;
pub mod daemonset;
pub mod deployment;
pub mod device_taint_eviction;
pub mod disruption;
pub mod endpoint_slice;
mod endpoint_slice_mirroring;
pub mod ephemeral_volume;
pub mod garbage_collector;
pub mod gateway;
pub mod hpa;
pub mod ingress;
pub mod job;
pub mod longhorn_pod_labels;
mod manager;
pub mod namespace;
pub mod node_lifecycle;
mod ownership;
pub mod pod_gc;
pub mod prometheus_operator;
pub mod pv_protection;
pub mod pvc_protection;
pub mod replicaset;
pub mod resource_claim;
pub mod resource_quota;
pub mod root_ca_publisher;
pub mod service_account;
mod service_account_token;
pub mod service_lb;
mod shared_caches;
pub mod statefulset;
pub mod taint_eviction;
#[cfg(test)]
mod test_harness;
pub mod volume_binder;
pub mod volume_provisioner;
mod work_queues;

pub use work_queues::{enqueue_causes, work_queue_runner};

pub use ownership::{controller_ref_manager, controller_revisions, expectations, pod_control};

pub use shared_caches::{informers, pod_counts_by_owner, pods_by_pvc};

use crate::wire::api::{ApiCall, Status, StatusReason, VerbAndSubresource};

pub use config::{Config, SETTINGS, SIGNING_DURATION, WallClock};
use controller_trait::CallResult;
pub use manager::ControllerManager;
pub use work_queue_runner::QueueStatus;

/// Finishes a sync once its create requests have returned. Retries on errors other than `AlreadyExists`,
/// `NotFound` or a terminating namespace.
fn finish_after_create<P>(answers: &[CallResult]) -> controller_trait::ReconcilePlan<P> {
    let is_benign = |status: &Status| {
        status.reason == StatusReason::AlreadyExists
            || replicaset::is_namespace_terminating(status)
            || status.reason == StatusReason::NotFound
    };
    let failed =
        answers.iter().filter_map(|answer| answer.as_ref().err()).any(|status| !is_benign(status));
    if failed {
        controller_trait::ReconcilePlan::retry()
    } else {
        controller_trait::ReconcilePlan::done()
    }
}

/// Reports a patch request as an update request. This is used where the upstream controller writes the whole
/// object.
fn update_spelling_for_patch(call: &ApiCall) -> Option<VerbAndSubresource> {
    matches!(call, ApiCall::Patch { .. }).then(|| ("update", call.subresource()))
}

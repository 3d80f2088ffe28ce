//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod apiserver {
    pub use crate::apiserver::etcd_keys as keys;
}

pub(crate) mod controllers {
    pub use crate::controllers::QueueStatus as Desk;
    pub use crate::controllers::controller_ref as claim;
    pub use crate::controllers::controller_revisions as revisions;
    pub use crate::controllers::enqueue_causes as causes;
    pub use crate::controllers::informers as caches;
    pub use crate::controllers::pod_control as adoption;
    pub use crate::controllers::pods_by_pvc as claim_users;
}

pub(crate) mod controllers_cronjob {
    pub use crate::controllers::cronjob::SyncState as Look;
    pub use crate::controllers::cronjob::schedule_times as missed;
}

pub(crate) mod controllers_deployment {
    pub use crate::controllers::deployment::SyncState as Look;
    pub use crate::controllers::deployment::template_hash as template;
}

pub(crate) mod controllers_disruption {
    pub use crate::controllers::disruption::status as count;
}

pub(crate) mod controllers_endpoint_slice {
    pub use crate::controllers::endpoint_slice::change_cache as known;
    pub use crate::controllers::endpoint_slice::reconciler as packing;
}

pub(crate) mod controllers_hpa {
    pub use crate::controllers::hpa::Phase as Doing;
    pub use crate::controllers::hpa::desired_replicas as decide;
    pub use crate::controllers::hpa::replica_calculator as replica_calc;
    pub use crate::controllers::hpa::stabilization as stabilize;
}

pub(crate) mod controllers_job {
    pub use crate::controllers::job::SyncState as Look;
    pub use crate::controllers::job::backoff_per_index as per_index;
    pub use crate::controllers::job::plan as course;
    pub use crate::controllers::job::ttl_after_finished as ttl;
}

pub(crate) mod controllers_replicaset {
    pub use crate::controllers::replicaset::SyncState as Look;
    pub use crate::controllers::replicaset::deletion_order as ranking;
}

pub(crate) mod controllers_statefulset {
    pub use crate::controllers::statefulset::SyncState as Look;
    pub use crate::controllers::statefulset::pvc_retention as retention;
}

pub(crate) mod etcd {
    pub use crate::etcd::request_routing as route;
    pub use crate::etcd::validation as check;
}

pub(crate) mod scheduler {
    pub use crate::scheduler::cluster_events as events;
    pub use crate::scheduler::default_selectors as selectors;
    pub use crate::scheduler::fit_error as verdict;
    pub use crate::scheduler::image_index as images;
    pub use crate::scheduler::lazy_cache as followed;
    pub use crate::scheduler::nominator as nominated;
    pub use crate::scheduler::volume_binder as claims;
}

pub(crate) mod wire {
    pub use crate::programs::aliases::{image_facts, image_options, image_user};
    pub use crate::programs::reference as image_name;
    pub use crate::wire::credentials as login;
    pub use crate::wire::etcd_restore as restored;
    pub use crate::wire::observer_notes as note;
    pub use crate::wire::pod_api_calls as pod_calls;
    pub use crate::wire::pod_routes as routes;
    pub use crate::wire::request_hop as hop;
    pub use crate::wire::stats_summary as node_use;
}

pub(crate) mod controllers_daemonset {
    pub use crate::controllers::daemonset::SyncState as Look;
}

pub(crate) mod controllers_namespace {
    pub use crate::controllers::namespace::Phase as Doing;
}

pub(crate) mod controllers_volume_binder {
    pub use crate::controllers::volume_binder::Phase as Doing;
}

pub(crate) mod controllers_pod_gc {
    pub use crate::controllers::pod_gc::Phase as Doing;
}

pub(crate) mod controllers_volume_provisioner {
    pub use crate::controllers::volume_provisioner::Phase as Doing;
}

pub(crate) mod controllers_garbage_collector {
    pub use crate::controllers::garbage_collector::Phase as Doing;
}

pub(crate) mod controllers_node_lifecycle {
    pub use crate::controllers::node_lifecycle::Phase as Doing;
}

pub(crate) mod runtime {
    pub use crate::programs::aliases::{listens, shell};
    pub use crate::runtime::NodeUsage as Stock;
}

pub(crate) mod controllers_runner {
    pub use crate::controllers::runner::QueueStatus as Desk;
}

pub(crate) mod controllers_reconcile {
    pub use crate::controllers::reconcile::PendingEvent as Said;
}

pub(crate) mod controllers_job_plan {
    pub use crate::controllers::job::plan::SyncPlan as Course;
}

pub(crate) mod wire_runtime {
    pub use crate::wire::runtime::EntryPoint as Door;
}

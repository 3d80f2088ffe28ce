//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod apiserver {
    pub use crate::apiserver::etcd_keys as keys;
}

pub(crate) mod controllers {
    pub use crate::controllers::QueueStatus as Desk;
    pub use crate::controllers::controller_ref_manager as claim;
    pub use crate::controllers::controller_revisions as revisions;
    pub use crate::controllers::controller_trait as reconcile;
    pub use crate::controllers::enqueue_causes as causes;
    pub use crate::controllers::informers as caches;
    pub use crate::controllers::longhorn_pod_labels as longhorn_manager;
    pub use crate::controllers::pod_control as adoption;
    pub use crate::controllers::pod_counts_by_owner as pod_counts;
    pub use crate::controllers::pods_by_pvc as claim_users;
    pub use crate::controllers::work_queue_runner as runner;
}

pub(crate) mod controllers_cronjob {
    pub use crate::controllers::cronjob::SyncState as Look;
    pub use crate::controllers::cronjob::schedule_times as missed;
}

pub(crate) mod controllers_deployment {
    pub use crate::controllers::deployment::SyncState as Look;
    pub use crate::controllers::deployment::proportional_scaling as scale;
    pub use crate::controllers::deployment::replica_counts as util;
    pub use crate::controllers::deployment::revision_history as history;
    pub use crate::controllers::deployment::rolling_update as rolling;
    pub use crate::controllers::deployment::template_hash as template;
}

pub(crate) mod controllers_disruption {
    pub use crate::controllers::disruption::status as count;
}

pub(crate) mod controllers_endpoint_slice {
    pub use crate::controllers::endpoint_slice::changes_since_sync as known;
    pub use crate::controllers::endpoint_slice::pods_to_endpoints as endpoints;
    pub use crate::controllers::endpoint_slice::reconciler as packing;
    pub use crate::controllers::endpoint_slice::slice_version_tracker as tracker;
    pub use crate::controllers::endpoint_slice::topology_hints as topology;
}

pub(crate) mod controllers_hpa {
    pub use crate::controllers::hpa::Phase as Doing;
    pub use crate::controllers::hpa::desired_replicas as decide;
    pub use crate::controllers::hpa::replica_calculator as replica_calc;
    pub use crate::controllers::hpa::scaling_behavior as behavior;
    pub use crate::controllers::hpa::stabilization as stabilize;
}

pub(crate) mod controllers_job {
    pub use crate::controllers::job::SyncState as Look;
    pub use crate::controllers::job::backoff_per_index as per_index;
    pub use crate::controllers::job::completion_indexes as indexes;
    pub use crate::controllers::job::pod_failure_backoff as backoff;
    pub use crate::controllers::job::sync_plan as plan;
    pub use crate::controllers::job::sync_plan as course;
    pub use crate::controllers::job::ttl_after_finished as ttl;
}

pub(crate) mod controllers_replicaset {
    pub use crate::controllers::replicaset::SyncState as Look;
    pub use crate::controllers::replicaset::deletion_order as ranking;
}

pub(crate) mod controllers_statefulset {
    pub use crate::controllers::statefulset::SyncState as Look;
    pub use crate::controllers::statefulset::plan_pod_changes as control;
    pub use crate::controllers::statefulset::pod_identity as identity;
    pub use crate::controllers::statefulset::pvc_retention as retention;

    /// The value of what was a unit struct.
    #[expect(non_upper_case_globals, reason = "it has the name of the struct")]
    pub const StatefulSetController: crate::controllers::statefulset::StatefulSetController =
        crate::controllers::statefulset::StatefulSetController::NEW;
}

pub(crate) mod etcd {
    pub use crate::etcd::request_routing as route;
    pub use crate::etcd::request_validation as validation;
    pub use crate::etcd::request_validation as check;
}

pub(crate) mod scheduler {
    pub use crate::scheduler::cluster_events as events;
    pub use crate::scheduler::cluster_snapshot as snapshot;
    pub use crate::scheduler::default_spread_selectors as selectors;
    pub use crate::scheduler::fit_error as verdict;
    pub use crate::scheduler::image_index as images;
    pub use crate::scheduler::lazy_watch_cache as followed;
    pub use crate::scheduler::nominator as nominated;
    pub use crate::scheduler::resource_amounts as resource;
    pub use crate::scheduler::scheduling_cycle as cycle;
    pub use crate::scheduler::spread_count_index as spread_index;
    pub use crate::scheduler::topology_interning as topology;
    pub use crate::scheduler::volume_binder as claims;
    pub use crate::scheduler::zone_round_robin as node_order;
}

pub(crate) mod wire {
    pub use crate::programs::aliases::{image_facts, image_options, image_user};
    pub use crate::programs::reference as image_name;
    pub use crate::wire::admission_webhook_messages as webhook;
    pub use crate::wire::apiserver_balancer_messages as balancer;
    pub use crate::wire::apiserver_messages as apiserver;
    pub use crate::wire::audit_event as audit;
    pub use crate::wire::authorization_webhook_messages as authorizer;
    pub use crate::wire::autoscaler_messages as autoscaler;
    pub use crate::wire::cloud_provider_messages as cloud;
    pub use crate::wire::controller_manager_messages as controllers;
    pub use crate::wire::credentials as login;
    pub use crate::wire::dns as dns_records_and_queries;
    pub use crate::wire::etcd_restore_losses as restored;
    pub use crate::wire::etcdctl_commands as etcdctl;
    pub use crate::wire::gateway_routing_table as gateway;
    pub use crate::wire::ingress_routing_table as ingress;
    pub use crate::wire::kube_proxy_messages as proxy;
    pub use crate::wire::kubectl_messages as kubectl;
    pub use crate::wire::kubelet_messages as kubelet;
    pub use crate::wire::manual_deployment_messages as hosts;
    pub use crate::wire::metrics_server_messages as metrics;
    pub use crate::wire::network_policy_table as network_policies;
    pub use crate::wire::node_machine_messages as runtime;
    pub use crate::wire::observer_notes as note;
    pub use crate::wire::pod_api_calls as pod_calls;
    pub use crate::wire::pod_network_routes as routes;
    pub use crate::wire::request_hop as hop;
    pub use crate::wire::scheduler_messages as scheduler;
    pub use crate::wire::setting_definition as setting;
    pub use crate::wire::stats_summary as node_use;
    pub use crate::wire::traffic_client_messages as traffic;
}

pub(crate) mod controllers_daemonset {
    pub use crate::controllers::daemonset::SyncState as Look;
    pub use crate::controllers::daemonset::node_eligibility as eligibility;
    pub use crate::controllers::daemonset::plan_pod_changes as plan;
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
    pub use crate::controllers::node_lifecycle::condition_taints as taints;
    pub use crate::controllers::node_lifecycle::heartbeat_monitor as health;
    pub use crate::controllers::node_lifecycle::zone_eviction_rates as zone;
}

pub(crate) mod runtime {
    pub use crate::programs::aliases::{listens, shell};
    pub use crate::runtime::NodeUsage as Stock;
}

pub(crate) mod controllers_runner {
    pub use crate::controllers::work_queue_runner::QueueStatus as Desk;
}

pub(crate) mod controllers_reconcile {
    pub use crate::controllers::controller_trait::PendingEvent as Said;
}

pub(crate) mod controllers_job_plan {
    pub use crate::controllers::job::sync_plan::SyncPlan as Course;
}

pub(crate) mod wire_runtime {
    pub use crate::wire::node_machine_messages::EntryPoint as Door;
}

pub(crate) mod user_commands {
    pub use crate::user_commands::three_way_merge as merge;
}

pub(crate) mod kubelet {
    pub use crate::kubelet::eviction_policy as pressure;
}

pub(crate) mod scheduler_plugins {
    pub use crate::scheduler::plugins::resource_scoring_inputs as resource_score;
}

//! Aliases that preserve the previously released names of renamed controller items, grouped by parent module.

pub(crate) mod root {
    pub use crate::QueueStatus as Desk;
    pub use crate::controller_ref_manager as claim;
    pub use crate::controller_revisions as revisions;
    pub use crate::controller_trait as reconcile;
    pub use crate::enqueue_causes as causes;
    pub use crate::informers as caches;
    pub use crate::longhorn_pod_labels as longhorn_manager;
    pub use crate::pod_control as adoption;
    pub use crate::pod_counts_by_owner as pod_counts;
    pub use crate::pods_by_pvc as claim_users;
    pub use crate::work_queue_runner as runner;
}

pub(crate) mod cronjob {
    pub use crate::cronjob::CronJobSync as Look;
    pub use crate::cronjob::compare_by_start_time as by_start;
    pub use crate::cronjob::schedule_times as missed;
}

pub(crate) mod deployment {
    pub use crate::deployment::DeploymentSync as Look;
    pub use crate::deployment::proportional_scaling as scale;
    pub use crate::deployment::replica_counts as util;
    pub use crate::deployment::revision_history as history;
    pub use crate::deployment::rolling_update as rolling;
    pub use crate::deployment::template_hash as template;
}

pub(crate) mod disruption {
    pub use crate::disruption::status as count;
}

pub(crate) mod endpoint_slice {
    pub use crate::endpoint_slice::PendingSliceWrites as Writing;
    pub use crate::endpoint_slice::changes_since_sync as known;
    pub use crate::endpoint_slice::pods_to_endpoints as endpoints;
    pub use crate::endpoint_slice::reconciler as packing;
    pub use crate::endpoint_slice::slice_version_tracker as tracker;
    pub use crate::endpoint_slice::topology_hints as topology;
}

pub(crate) mod hpa {
    pub use crate::hpa::HpaPhase as Doing;
    pub use crate::hpa::desired_replicas as decide;
    pub use crate::hpa::replica_calculator as replica_calc;
    pub use crate::hpa::scaling_behavior as behavior;
    pub use crate::hpa::stabilization as stabilize;
}

pub(crate) mod job {
    pub use crate::job::JobQueueKey as Key;
    pub use crate::job::JobSync as Look;
    pub use crate::job::backoff_per_index as per_index;
    pub use crate::job::completion_indexes as indexes;
    pub use crate::job::pod_failure_backoff as backoff;
    pub use crate::job::sync_plan as plan;
    pub use crate::job::sync_plan as course;
    pub use crate::job::ttl_after_finished as ttl;
}

pub(crate) mod replicaset {
    pub use crate::replicaset::ReplicaSetLike as Replicated;
    pub use crate::replicaset::ReplicaSetSync as Look;
    pub use crate::replicaset::deletion_order as ranking;
}

pub(crate) mod statefulset {
    pub use crate::statefulset::StatefulSetSync as Look;
    pub use crate::statefulset::plan_pod_changes as control;
    pub use crate::statefulset::pod_identity as identity;
    pub use crate::statefulset::pvc_retention as retention;
    pub use crate::statefulset::truncate_history as superfluous;

    /// This type used to be a unit struct. The constant keeps code that constructs it by name compiling.
    #[expect(non_upper_case_globals, reason = "named after the struct")]
    pub const StatefulSetController: crate::statefulset::StatefulSetController =
        crate::statefulset::StatefulSetController::NEW;
}

pub(crate) mod daemonset {
    pub use crate::daemonset::DaemonSetSync as Look;
    pub use crate::daemonset::node_eligibility as eligibility;
    pub use crate::daemonset::plan_pod_changes as plan;
}

pub(crate) mod namespace {
    pub use crate::namespace::NamespaceSyncPhase as Doing;
}

pub(crate) mod volume_binder {
    pub use crate::volume_binder::VolumeBinderKey as Key;
    pub use crate::volume_binder::VolumeBinderPhase as Doing;
}

pub(crate) mod pod_gc {
    pub use crate::pod_gc::PodGcPhase as Doing;
    pub use crate::pod_gc::{PodGcKey as Sweep, PodToDelete as Doomed};
}

pub(crate) mod volume_provisioner {
    pub use crate::volume_provisioner::ProvisionerPhase as Doing;
    pub use crate::volume_provisioner::{PROVISION_DURATION as WORK_TIME, ProvisionerKey as Key};
}

pub(crate) mod garbage_collector {
    pub use crate::garbage_collector::GcPhase as Doing;
    pub use crate::garbage_collector::{GcTask as Work, ObjectIdentity as Identity};
}

pub(crate) mod node_lifecycle {
    pub use crate::node_lifecycle::NodeLifecycleKey as Key;
    pub use crate::node_lifecycle::NodeLifecyclePhase as Doing;
    pub use crate::node_lifecycle::condition_taints as taints;
    pub use crate::node_lifecycle::heartbeat_monitor as health;
    pub use crate::node_lifecycle::zone_eviction_rates as zone;
}

pub(crate) mod runner {
    pub use crate::work_queue_runner::QueueStatus as Desk;
    pub use crate::work_queue_runner::{
        ControllerEntry as Entry, DynRunner as Run, WorkerCallId as Place,
    };
}

pub(crate) mod reconcile {
    pub use crate::controller_trait::PendingEvent as Said;
    pub use crate::controller_trait::{
        CallResult as Answer, ControllerView as View, EventBuilder as Voice,
        MetricsQuery as Question, NextStep as Next, QueueHandle as Queue, ReconcilePlan as Plan,
        refetched_object as same_object, response_object as answered_object,
    };
}

pub(crate) mod job_plan {
    pub use crate::job::sync_plan::SyncPlan as Course;
    pub use crate::job::sync_plan::{
        JobAction as Work, JobActionResult as Outcome, JobEvent as Word, JobSnapshot as Known,
        MAX_PODS_PER_SYNC as PODS_PER_LOOK_MAX, has_tracking_finalizer as is_tracked,
        succeeded_indexes as done,
    };
}

pub(crate) mod attach_detach {
    pub use crate::attach_detach::{
        ATTACH_DETACH_DURATION as WORK_TIME, needs_volumes as needs_disks,
        new_attachment as attachment,
    };
}

pub(crate) mod controller_ref_manager {
    pub use crate::controller_ref_manager::{OwnershipClaims as Claims, claim_objects as claim};
}

pub(crate) mod controller_revisions {
    pub use crate::controller_revisions::{
        DesiredRevision as Wanted, PendingRevisionCall as Seeking, RevisionHistory as History,
        RevisionLookup as Found, RevisionOwner as Subject, RevisionSearch as Search,
        RevisionSearchStep as Searched, delete_revision_call as delete, revision_hash as hash_of,
        sort_revisions as sort,
    };
}

pub(crate) mod cronjob_schedule_times {
    pub use crate::cronjob::schedule_times::{
        DueSchedules as Starts, MissedSchedules as Missed, NEXT_SCHEDULE_DELTA as DELTA,
        due_schedules as starts, next_schedule_time as next,
    };
}

pub(crate) mod daemonset_node_eligibility {
    pub use crate::daemonset::node_eligibility::{
        DaemonPodBuilder as Mould, EligibilityResult as Verdict, NodeEligibility as Eligibility,
    };
}

pub(crate) mod daemonset_plan_pod_changes {
    pub use crate::daemonset::plan_pod_changes::{
        DaemonPodChanges as Changes, DaemonSetSnapshot as Survey,
    };
}

pub(crate) mod deployment_proportional_scaling {
    pub use crate::deployment::proportional_scaling::find_active_or_latest_set as active_or_latest;
    pub use crate::deployment::proportional_scaling::plan_scale_operations as scale;
    pub use crate::deployment::proportional_scaling::{
        ScaleOperation as Resize, replica_set_fraction as fraction,
        replica_set_proportion as proportion,
    };
}

pub(crate) mod deployment_replica_counts {
    pub use crate::deployment::replica_counts::{
        active_replica_sets as active, compare_by_creation as by_creation,
        compare_by_size_then_newest as by_size_newer, compare_by_size_then_oldest as by_size_older,
    };
    pub use crate::deployment::replica_counts::{
        parse_replicas_annotations as replicas_annotations,
        resolve_surge_and_unavailable as resolve_fenceposts,
    };
}

pub(crate) mod deployment_revision_history {
    pub use crate::deployment::revision_history::replica_sets_to_prune as superfluous;
    pub use crate::deployment::revision_history::{
        annotate_new_replica_set as set_new_annotations, parse_revision_annotation as revision,
    };
}

pub(crate) mod deployment_rolling_update {
    pub use crate::deployment::rolling_update::next_rollout_step as step;
    pub use crate::deployment::rolling_update::{
        reconcile_new_replica_set as reconcile_new, reconcile_old_replica_sets as reconcile_old,
        scale_down_old_replica_sets as scale_down_old,
        scale_down_unhealthy_replicas as cleanup_unhealthy,
    };
}

pub(crate) mod deployment_status {
    pub use crate::deployment::status::progress_check_delay as requeue_after;
    pub use crate::deployment::status::{
        calculate_status as calculate, new_condition as condition, rollout_status as rollout,
    };
}

pub(crate) mod disruption_status {
    pub use crate::disruption::status::{
        ExpectedPodCounts as Expected, compute_status as status, expected_pod_counts as expected,
        fail_safe_status as failed,
    };
}

pub(crate) mod endpoint_slice_changes_since_sync {
    pub use crate::endpoint_slice::changes_since_sync::{
        InputVersions as Sources, ServiceChanges as Known, SyncScope as Extent,
    };
}

pub(crate) mod endpoint_slice_pods_to_endpoints {
    pub use crate::endpoint_slice::pods_to_endpoints::{
        DesiredEndpoints as Wanted, EndpointGroup as Group, ServiceSelectors as Selectors,
        desired_endpoints as wanted, endpoint_id as id, endpoint_ports as ports,
        has_endpoint_changed as differ, has_pod_selector as selects, pod_to_endpoint as endpoint,
        should_be_endpoint as belongs,
    };
}

pub(crate) mod endpoint_slice_reconciler {
    pub use crate::endpoint_slice::reconciler::has_same_unreserved_labels as same_labels;
    pub use crate::endpoint_slice::reconciler::{
        SliceChanges as Changes, plan_slice_changes as changes, slice_labels as labels,
    };
}

pub(crate) mod endpoint_slice_slice_version_tracker {
    pub use crate::endpoint_slice::slice_version_tracker::{
        SliceCacheState as Shown, SliceVersionTracker as Tracker,
    };
}

pub(crate) mod endpoint_slice_topology_hints {
    pub use crate::endpoint_slice::topology_hints::{
        ZoneAmounts as Zones, add_hints as share_out, giving_and_receiving_zones as exchange,
    };
}

pub(crate) mod enqueue_causes {
    pub use crate::enqueue_causes::EnqueueCauses as Causes;
}

pub(crate) mod gateway {
    pub use crate::gateway::GatewaySyncKey as Everything;
}

pub(crate) mod hpa_desired_replicas {
    pub use crate::hpa::desired_replicas::{
        ScaleDecision as Draft, ScalingHistory as Memory, TargetState as Target,
        decide_from_metrics as by_metrics, decide_without_metrics as without_metrics,
        report_ambiguous_selector as share_pods,
    };
}

pub(crate) mod hpa_replica_calculator {
    pub use crate::hpa::replica_calculator::{
        CalculatorContext as Scene, CalculatorError as Failure, PodMetricMap as Metrics,
        ReplicaProposal as Proposal, per_pod_value_replicas as whole_per_pod,
        replicas_for_average_value as average, replicas_for_resource as resource,
        replicas_for_total_value as whole, replicas_for_utilization as utilized,
    };
}

pub(crate) mod hpa_scaling_behavior {
    pub use crate::hpa::scaling_behavior::{
        BehaviorRules as Directions, DirectionRules as Rules, LimitedReplicas as Limited,
        PolicyAmount as Amount, RatePolicy as Policy, ReplicaRange as Range,
        SelectPolicy as Select, apply_default_limits as limit_plainly, apply_limits as limit,
        replica_change_in_period as changed_within,
    };
}

pub(crate) mod hpa_stabilization {
    pub use crate::hpa::stabilization::StabilizationWindows as Windows;
    pub use crate::hpa::stabilization::stabilize_recommendation as stabilize;
    pub use crate::hpa::stabilization::stabilize_scale_down as stabilize_down;
}

pub(crate) mod informers {
    pub use crate::informers::{
        InformerEvent as Change, ObjectVersionPair as Sides, PodSelector as Selects,
    };
}

pub(crate) mod job_backoff_per_index {
    pub use crate::job::backoff_per_index::remaining_backoff as remaining;
}

pub(crate) mod job_completion_indexes {
    pub use crate::job::completion_indexes::{
        IndexIntervals as Indexes, completion_index as index_of,
        first_pending_indexes as first_pending, split_duplicate_pods as duplicates,
    };
    pub use crate::job::completion_indexes::{
        indexed_pod_name_prefix as generate_name, valid_completion_index as valid_index,
    };
}

pub(crate) mod job_pod_failure_backoff {
    pub use crate::job::pod_failure_backoff::{
        BackoffRecord as Failures, INITIAL_BACKOFF as FIRST, MAX_BACKOFF as LONGEST,
        pod_finish_time as finished,
    };
}

pub(crate) mod job_policy {
    pub use crate::job::policy::should_replace_only_failed as replaces_only_failed;
    pub use crate::job::policy::{
        FailurePolicyMatch as Judgement, match_failure_policy as judge,
        match_success_policy as is_success,
    };
}

pub(crate) mod longhorn_pod_labels {
    pub use crate::longhorn_pod_labels::manager_pod_labels as own_labels;
}

pub(crate) mod node_lifecycle_condition_taints {
    pub use crate::node_lifecycle::condition_taints::{
        NoExecuteAction as NoExecute, eviction_taint_change as turn, has_taint as has,
        no_execute_action as no_execute, no_schedule_taint_change as no_schedule,
        remove_no_execute_taints as cleared,
    };
}

pub(crate) mod node_lifecycle_heartbeat_monitor {
    pub use crate::node_lifecycle::heartbeat_monitor::{
        NodeHealthData as Health, pod_not_ready_condition as not_ready,
    };
}

pub(crate) mod node_lifecycle_zone_eviction_rates {
    pub use crate::node_lifecycle::zone_eviction_rates::{
        DisruptionChange as Turn, NodeZone as Zone, ReadyCounts as Count, TokenResult as Token,
        ZoneTracker as Zones,
    };
}

pub(crate) mod pod_control {
    pub use crate::pod_control::cached_controller_key as owner_of;
    pub use crate::pod_control::{
        AdoptionProgress as Claimed, AdoptionState as Claiming, affected_owners as concerned,
        is_relevant_pod_change as matters, record_pod_creations as creations,
        record_pod_deletions as deletions,
    };
}

pub(crate) mod pod_counts_by_owner {
    pub use crate::pod_counts_by_owner::{
        PodGroupCounts as Class, PodSelector as Selects, uses_per_pod_labels as tells_apart,
    };
}

pub(crate) mod pods_by_pvc {
    pub use crate::pods_by_pvc::claim_keys as claims;
}

pub(crate) mod prometheus_operator {
    pub use crate::prometheus_operator::operator_container as operator_in;
}

pub(crate) mod replicaset_deletion_order {
    pub use crate::replicaset::deletion_order::{DeletionOrder as Ranking, RankedPod as Ranked};
}

pub(crate) mod replicaset_status {
    pub use crate::replicaset::status::{
        ReplicaCounts as Counts, calculate_status as calculate,
        time_until_available as available_in,
    };
}

pub(crate) mod resource_claim {
    pub use crate::resource_claim::ResourceClaimKey as Key;
}

pub(crate) mod service_lb {
    pub use crate::service_lb::CloudConfig as Cloud;
}

pub(crate) mod statefulset_plan_pod_changes {
    pub use crate::statefulset::plan_pod_changes::{
        MAX_BATCH_SIZE as BATCH_SIZE_MAX, OperationPhases as Phases, PodOperation as Deed,
        PodOperationKind as Act, StatefulSetSnapshot as Situation, plan_operations as next,
    };
}

pub(crate) mod statefulset_pod_identity {
    pub use crate::statefulset::pod_identity::TemplateRevision as Version;
    pub use crate::statefulset::pod_identity::{
        has_all_claim_volumes as storage_matches, has_matching_identity as identity_matches,
        parse_set_name_and_ordinal as parent_and_ordinal, pod_revision_label as revision_of,
    };
}

pub(crate) mod statefulset_pvc_retention {
    pub use crate::statefulset::pvc_retention::has_stale_owner as is_stale;
    pub use crate::statefulset::pvc_retention::owner_patches as patches;
}

pub(crate) mod statefulset_status {
    pub use crate::statefulset::status::{
        calculate_status as calculate, complete_update as complete,
    };
}

pub(crate) mod taint_eviction {
    pub use crate::taint_eviction::{
        EvictionEvent as Notice, EvictionTimer as Timer, TaintEvictionStep as Step,
        TimerDecision as Decision, TolerationTime as Stay, min_toleration_time as shortest,
        no_execute_taints as no_execute, toleration_time as stay,
    };
}

pub(crate) mod controllers_deployment_recreate {
    pub use crate::deployment::recreate::{
        has_running_old_pods as old_pods_running, plan_scale_old_sets_to_zero as scale_down_old,
    };
}

pub(crate) mod controllers_deployment_template_hash {
    pub use crate::deployment::template_hash::{
        find_new_replica_set as find_new, find_old_replica_sets as find_old,
        hash_template_json as hash, is_equal_ignoring_hash as equal_ignore_hash,
    };
}

pub(crate) mod controllers_root_ca_publisher {
    pub use crate::root_ca_publisher::build_root_ca_config_map as root_ca;
}

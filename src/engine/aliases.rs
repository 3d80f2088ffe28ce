//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod apiserver {
    pub use crate::apiserver::etcd_keys as keys;
    pub use crate::apiserver::{
        ApiLoadBalancer as Balancer, NodePortRange as PortRange, WebhookNetwork as Network,
    };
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
    pub use crate::controllers::cronjob::CronJobSync as Look;
    pub use crate::controllers::cronjob::compare_by_start_time as by_start;
    pub use crate::controllers::cronjob::schedule_times as missed;
}

pub(crate) mod controllers_deployment {
    pub use crate::controllers::deployment::DeploymentSync as Look;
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
    pub use crate::controllers::endpoint_slice::PendingSliceWrites as Writing;
    pub use crate::controllers::endpoint_slice::changes_since_sync as known;
    pub use crate::controllers::endpoint_slice::pods_to_endpoints as endpoints;
    pub use crate::controllers::endpoint_slice::reconciler as packing;
    pub use crate::controllers::endpoint_slice::slice_version_tracker as tracker;
    pub use crate::controllers::endpoint_slice::topology_hints as topology;
}

pub(crate) mod controllers_hpa {
    pub use crate::controllers::hpa::HpaPhase as Doing;
    pub use crate::controllers::hpa::desired_replicas as decide;
    pub use crate::controllers::hpa::replica_calculator as replica_calc;
    pub use crate::controllers::hpa::scaling_behavior as behavior;
    pub use crate::controllers::hpa::stabilization as stabilize;
}

pub(crate) mod controllers_job {
    pub use crate::controllers::job::JobQueueKey as Key;
    pub use crate::controllers::job::JobSync as Look;
    pub use crate::controllers::job::backoff_per_index as per_index;
    pub use crate::controllers::job::completion_indexes as indexes;
    pub use crate::controllers::job::pod_failure_backoff as backoff;
    pub use crate::controllers::job::sync_plan as plan;
    pub use crate::controllers::job::sync_plan as course;
    pub use crate::controllers::job::ttl_after_finished as ttl;
}

pub(crate) mod controllers_replicaset {
    pub use crate::controllers::replicaset::ReplicaSetLike as Replicated;
    pub use crate::controllers::replicaset::ReplicaSetSync as Look;
    pub use crate::controllers::replicaset::deletion_order as ranking;
}

pub(crate) mod controllers_statefulset {
    pub use crate::controllers::statefulset::StatefulSetSync as Look;
    pub use crate::controllers::statefulset::plan_pod_changes as control;
    pub use crate::controllers::statefulset::pod_identity as identity;
    pub use crate::controllers::statefulset::pvc_retention as retention;
    pub use crate::controllers::statefulset::truncate_history as superfluous;

    /// The value of what was a unit struct.
    #[expect(non_upper_case_globals, reason = "it has the name of the struct")]
    pub const StatefulSetController: crate::controllers::statefulset::StatefulSetController =
        crate::controllers::statefulset::StatefulSetController::NEW;
}

pub(crate) mod etcd {
    pub use crate::etcd::request_routing as route;
    pub use crate::etcd::request_validation as validation;
    pub use crate::etcd::request_validation as check;
    pub use crate::etcd::{MemberDisk as Disk, MemberSet as Members};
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
    pub use crate::controllers::daemonset::DaemonSetSync as Look;
    pub use crate::controllers::daemonset::node_eligibility as eligibility;
    pub use crate::controllers::daemonset::plan_pod_changes as plan;
}

pub(crate) mod controllers_namespace {
    pub use crate::controllers::namespace::NamespaceSyncPhase as Doing;
}

pub(crate) mod controllers_volume_binder {
    pub use crate::controllers::volume_binder::VolumeBinderKey as Key;
    pub use crate::controllers::volume_binder::VolumeBinderPhase as Doing;
}

pub(crate) mod controllers_pod_gc {
    pub use crate::controllers::pod_gc::PodGcPhase as Doing;
    pub use crate::controllers::pod_gc::{PodGcKey as Sweep, PodToDelete as Doomed};
}

pub(crate) mod controllers_volume_provisioner {
    pub use crate::controllers::volume_provisioner::ProvisionerPhase as Doing;
    pub use crate::controllers::volume_provisioner::{
        PROVISION_DURATION as WORK_TIME, ProvisionerKey as Key,
    };
}

pub(crate) mod controllers_garbage_collector {
    pub use crate::controllers::garbage_collector::GcPhase as Doing;
    pub use crate::controllers::garbage_collector::{GcTask as Work, ObjectIdentity as Identity};
}

pub(crate) mod controllers_node_lifecycle {
    pub use crate::controllers::node_lifecycle::NodeLifecycleKey as Key;
    pub use crate::controllers::node_lifecycle::NodeLifecyclePhase as Doing;
    pub use crate::controllers::node_lifecycle::condition_taints as taints;
    pub use crate::controllers::node_lifecycle::heartbeat_monitor as health;
    pub use crate::controllers::node_lifecycle::zone_eviction_rates as zone;
}

pub(crate) mod runtime {
    pub use crate::programs::aliases::{listens, shell};
    pub use crate::runtime::NodeUsage as Stock;
    pub use crate::runtime::{
        ImageOverrides as ImageSpec, MachineSpec as Machine, PodActivity as Life,
    };
}

pub(crate) mod controllers_runner {
    pub use crate::controllers::work_queue_runner::QueueStatus as Desk;
    pub use crate::controllers::work_queue_runner::{
        ControllerEntry as Entry, DynRunner as Run, WorkerCallId as Place,
    };
}

pub(crate) mod controllers_reconcile {
    pub use crate::controllers::controller_trait::PendingEvent as Said;
    pub use crate::controllers::controller_trait::{
        CallResult as Answer, ControllerView as View, EventBuilder as Voice,
        MetricsQuery as Question, NextStep as Next, QueueHandle as Queue, ReconcilePlan as Plan,
        refetched_object as same_object, response_object as answered_object,
    };
}

pub(crate) mod controllers_job_plan {
    pub use crate::controllers::job::sync_plan::SyncPlan as Course;
    pub use crate::controllers::job::sync_plan::{
        JobAction as Work, JobActionResult as Outcome, JobEvent as Word, JobSnapshot as Known,
        MAX_PODS_PER_SYNC as PODS_PER_LOOK_MAX, has_tracking_finalizer as is_tracked,
        succeeded_indexes as done,
    };
}

pub(crate) mod wire_runtime {
    pub use crate::wire::node_machine_messages::EntryPoint as Door;
    pub use crate::wire::node_machine_messages::{
        AppModelOverrides as AppSaid, BehaviorChange as Behaviour, DialRequest as Dial,
        ProxyRules as Rules, ServeRequest as Serve, TargetEndpoint as Target,
    };
}

pub(crate) mod user_commands {
    pub use crate::user_commands::three_way_merge as merge;
}

pub(crate) mod kubelet {
    pub use crate::kubelet::eviction_policy as pressure;
    pub use crate::kubelet::{
        AdmissionRejection as Rejection, AdmissionRequests as Requests, ObservedContainer as Known,
        PodStatusContext as About,
    };
}

pub(crate) mod scheduler_plugins {
    pub use crate::scheduler::plugins::resource_scoring_inputs as resource_score;
}

pub(crate) mod apiserver_etcd_keys {
    pub use crate::apiserver::etcd_keys::etcd_entries as pairs;
}

pub(crate) mod autoscaler {
    pub use crate::autoscaler::{NodeGroupLimits as Group, SimulatedCloud as Cloud};
}

pub(crate) mod client {
    pub use crate::client::{
        DeadlineTimer as Alarm, EventDetails as Told, ExponentialBackoff as Steps,
        ExponentialBackoffConfig as StepsConfig, InformerUpdate as Feed,
        LeadershipChange as Leadership,
    };
}

pub(crate) mod cluster {
    pub use crate::cluster::{
        ActorCounts as Counts, ActorRole as Role, CHANGED_DEFAULTS as CHANGED,
        ChangedDefault as Changed, ClientLocation as ClientPlace, ClusterMachine as Machine,
        ElectionGroup as Group, InitialSnapshot as Snapshot, KubernetesVersion as Version,
    };
}

pub(crate) mod controllers_attach_detach {
    pub use crate::controllers::attach_detach::{
        ATTACH_DETACH_DURATION as WORK_TIME, needs_volumes as needs_disks,
        new_attachment as attachment,
    };
}

pub(crate) mod controllers_controller_ref_manager {
    pub use crate::controllers::controller_ref_manager::{
        OwnershipClaims as Claims, claim_objects as claim,
    };
}

pub(crate) mod controllers_controller_revisions {
    pub use crate::controllers::controller_revisions::{
        DesiredRevision as Wanted, PendingRevisionCall as Seeking, RevisionHistory as History,
        RevisionLookup as Found, RevisionOwner as Subject, RevisionSearch as Search,
        RevisionSearchStep as Searched, delete_revision as delete, revision_hash as hash_of,
        sort_revisions as sort,
    };
}

pub(crate) mod controllers_cronjob_schedule_times {
    pub use crate::controllers::cronjob::schedule_times::{
        DueSchedules as Starts, MissedSchedules as Missed, NEXT_SCHEDULE_DELTA as DELTA,
        due_schedules as starts, next_schedule_time as next,
    };
}

pub(crate) mod controllers_daemonset_node_eligibility {
    pub use crate::controllers::daemonset::node_eligibility::{
        DaemonPodBuilder as Mould, EligibilityResult as Verdict, NodeEligibility as Eligibility,
    };
}

pub(crate) mod controllers_daemonset_plan_pod_changes {
    pub use crate::controllers::daemonset::plan_pod_changes::{
        DaemonPodChanges as Changes, DaemonSetSnapshot as Survey,
    };
}

pub(crate) mod controllers_deployment_proportional_scaling {
    pub use crate::controllers::deployment::proportional_scaling::{
        ScaleOperation as Resize, replica_set_fraction as fraction,
        replica_set_proportion as proportion,
    };
}

pub(crate) mod controllers_deployment_replica_counts {
    pub use crate::controllers::deployment::replica_counts::{
        compare_by_creation as by_creation, compare_by_size_then_newest as by_size_newer,
        compare_by_size_then_oldest as by_size_older, filter_active as active,
    };
}

pub(crate) mod controllers_deployment_revision_history {
    pub use crate::controllers::deployment::revision_history::replica_sets_to_prune as superfluous;
}

pub(crate) mod controllers_deployment_rolling_update {
    pub use crate::controllers::deployment::rolling_update::next_rollout_step as step;
}

pub(crate) mod controllers_deployment_status {
    pub use crate::controllers::deployment::status::{
        calculate_status as calculate, new_condition as condition, rollout_status as rollout,
    };
}

pub(crate) mod controllers_disruption_status {
    pub use crate::controllers::disruption::status::{
        ExpectedPodCounts as Expected, compute_status as status, expected_pod_counts as expected,
        fail_safe_status as failed,
    };
}

pub(crate) mod controllers_endpoint_slice_changes_since_sync {
    pub use crate::controllers::endpoint_slice::changes_since_sync::{
        InputVersions as Sources, ServiceChanges as Known, SyncScope as Extent,
    };
}

pub(crate) mod controllers_endpoint_slice_pods_to_endpoints {
    pub use crate::controllers::endpoint_slice::pods_to_endpoints::{
        DesiredEndpoints as Wanted, EndpointGroup as Group, ServiceSelectors as Selectors,
        desired_endpoints as wanted, endpoint_changed as differ, endpoint_id as id,
        endpoint_ports as ports, has_pod_selector as selects, pod_to_endpoint as endpoint,
        should_be_endpoint as belongs,
    };
}

pub(crate) mod controllers_endpoint_slice_reconciler {
    pub use crate::controllers::endpoint_slice::reconciler::{
        SliceChanges as Changes, plan_slice_changes as changes, slice_labels as labels,
    };
}

pub(crate) mod controllers_endpoint_slice_slice_version_tracker {
    pub use crate::controllers::endpoint_slice::slice_version_tracker::{
        SliceCacheState as Shown, SliceVersionTracker as Tracker,
    };
}

pub(crate) mod controllers_endpoint_slice_topology_hints {
    pub use crate::controllers::endpoint_slice::topology_hints::{
        ZoneAmounts as Zones, add_hints as share_out, giving_and_receiving_zones as exchange,
    };
}

pub(crate) mod controllers_enqueue_causes {
    pub use crate::controllers::enqueue_causes::EnqueueCauses as Causes;
}

pub(crate) mod controllers_gateway {
    pub use crate::controllers::gateway::GatewaySyncKey as Everything;
}

pub(crate) mod controllers_hpa_desired_replicas {
    pub use crate::controllers::hpa::desired_replicas::{
        ScaleDecision as Draft, ScalingHistory as Memory, TargetState as Target,
        decide_from_metrics as by_metrics, decide_without_metrics as without_metrics,
        report_ambiguous_selector as share_pods,
    };
}

pub(crate) mod controllers_hpa_replica_calculator {
    pub use crate::controllers::hpa::replica_calculator::{
        CalculatorContext as Scene, CalculatorError as Failure, PodMetricMap as Metrics,
        ReplicaProposal as Proposal, average_value_replicas as average,
        per_pod_value_replicas as whole_per_pod, resource_replicas as resource,
        total_value_replicas as whole, utilization_replicas as utilized,
    };
}

pub(crate) mod controllers_hpa_scaling_behavior {
    pub use crate::controllers::hpa::scaling_behavior::{
        BehaviorRules as Directions, DirectionRules as Rules, LimitedReplicas as Limited,
        PolicyAmount as Amount, RatePolicy as Policy, ReplicaRange as Range,
        SelectPolicy as Select, apply_default_limits as limit_plainly, apply_limits as limit,
        replica_change_in_period as changed_within,
    };
}

pub(crate) mod controllers_hpa_stabilization {
    pub use crate::controllers::hpa::stabilization::StabilizationWindows as Windows;
}

pub(crate) mod controllers_informers {
    pub use crate::controllers::informers::{
        InformerEvent as Change, OldAndNew as Sides, PodSelector as Selects,
    };
}

pub(crate) mod controllers_job_backoff_per_index {
    pub use crate::controllers::job::backoff_per_index::remaining_backoff as remaining;
}

pub(crate) mod controllers_job_completion_indexes {
    pub use crate::controllers::job::completion_indexes::{
        IndexIntervals as Indexes, completion_index as index_of,
        first_pending_indexes as first_pending, split_duplicate_pods as duplicates,
    };
}

pub(crate) mod controllers_job_pod_failure_backoff {
    pub use crate::controllers::job::pod_failure_backoff::{
        BackoffRecord as Failures, INITIAL_BACKOFF as FIRST, MAX_BACKOFF as LONGEST,
        pod_finish_time as finished,
    };
}

pub(crate) mod controllers_job_policy {
    pub use crate::controllers::job::policy::{
        FailurePolicyMatch as Judgement, match_failure_policy as judge,
        match_success_policy as is_success,
    };
}

pub(crate) mod controllers_longhorn_pod_labels {
    pub use crate::controllers::longhorn_pod_labels::manager_pod_labels as own_labels;
}

pub(crate) mod controllers_node_lifecycle_condition_taints {
    pub use crate::controllers::node_lifecycle::condition_taints::{
        NoExecuteAction as NoExecute, eviction_taint_change as turn, has_taint as has,
        no_execute_action as no_execute, no_schedule_changes as no_schedule,
        remove_no_execute_taints as cleared,
    };
}

pub(crate) mod controllers_node_lifecycle_heartbeat_monitor {
    pub use crate::controllers::node_lifecycle::heartbeat_monitor::{
        NodeHealthData as Health, pod_not_ready_condition as not_ready,
    };
}

pub(crate) mod controllers_node_lifecycle_zone_eviction_rates {
    pub use crate::controllers::node_lifecycle::zone_eviction_rates::{
        DisruptionChange as Turn, NodeZone as Zone, ReadyCounts as Count, TokenResult as Token,
        ZoneTracker as Zones,
    };
}

pub(crate) mod controllers_pod_control {
    pub use crate::controllers::pod_control::{
        AdoptionProgress as Claimed, AdoptionState as Claiming, affected_owners as concerned,
        is_relevant_pod_change as matters, record_pod_creations as creations,
        record_pod_deletions as deletions,
    };
}

pub(crate) mod controllers_pod_counts_by_owner {
    pub use crate::controllers::pod_counts_by_owner::{
        PodGroupCounts as Class, PodSelector as Selects, uses_per_pod_labels as tells_apart,
    };
}

pub(crate) mod controllers_pods_by_pvc {
    pub use crate::controllers::pods_by_pvc::claim_keys as claims;
}

pub(crate) mod controllers_prometheus_operator {
    pub use crate::controllers::prometheus_operator::operator_container as operator_in;
}

pub(crate) mod controllers_replicaset_deletion_order {
    pub use crate::controllers::replicaset::deletion_order::{
        DeletionOrder as Ranking, RankedPod as Ranked,
    };
}

pub(crate) mod controllers_replicaset_status {
    pub use crate::controllers::replicaset::status::{
        ReplicaCounts as Counts, calculate_status as calculate,
        time_until_available as available_in,
    };
}

pub(crate) mod controllers_resource_claim {
    pub use crate::controllers::resource_claim::ResourceClaimKey as Key;
}

pub(crate) mod controllers_service_lb {
    pub use crate::controllers::service_lb::CloudConfig as Cloud;
}

pub(crate) mod controllers_statefulset_plan_pod_changes {
    pub use crate::controllers::statefulset::plan_pod_changes::{
        MAX_BATCH_SIZE as BATCH_SIZE_MAX, OperationPhases as Phases, PodOperation as Deed,
        PodOperationKind as Act, StatefulSetSnapshot as Situation, plan_operations as next,
    };
}

pub(crate) mod controllers_statefulset_pod_identity {
    pub use crate::controllers::statefulset::pod_identity::TemplateRevision as Version;
}

pub(crate) mod controllers_statefulset_pvc_retention {
    pub use crate::controllers::statefulset::pvc_retention::owner_patches as patches;
}

pub(crate) mod controllers_statefulset_status {
    pub use crate::controllers::statefulset::status::{
        calculate_status as calculate, complete_update as complete,
    };
}

pub(crate) mod controllers_taint_eviction {
    pub use crate::controllers::taint_eviction::{
        EvictionEvent as Notice, EvictionTimer as Timer, TaintEvictionStep as Step,
        TimerDecision as Decision, TolerationTime as Stay, min_toleration_time as shortest,
        no_execute_taints as no_execute, toleration_time as stay,
    };
}

pub(crate) mod etcd_request_routing {
    pub use crate::etcd::request_routing::RequestRoute as Route;
}

pub(crate) mod etcd_store {
    pub use crate::etcd::store::{
        ApplyOutcome as Applied, KeyVersions as Versions, MvccStore as Store,
    };
}

pub(crate) mod etcd_watch {
    pub use crate::etcd::watch::WatchResponses as Outgoing;
}

pub(crate) mod hosts {
    pub use crate::hosts::{
        AddressTableRow as Line, AdminActivity as Watch, CurrentAdminTask as Doing,
        DockerHost as Seat, MachineObservation as Known, ManualContainer as Container,
        ManualDeployment as ByHand, RestartScript as Script,
    };
}

pub(crate) mod kubelet_eviction_policy {
    pub use crate::kubelet::eviction_policy::{
        CrossedThreshold as Demand, EvictionCandidate as Contender, EvictionResource as Resource,
    };
}

pub(crate) mod proxy {
    pub use crate::proxy::CacheUpdateMemo as Learned;
}

pub(crate) mod scheduler_cluster_events {
    pub use crate::scheduler::cluster_events::blocking_taints as forbidding;
}

pub(crate) mod scheduler_default_spread_selectors {
    pub use crate::scheduler::default_spread_selectors::SpreadSelectors as Selectors;
}

pub(crate) mod scheduler_devices {
    pub use crate::scheduler::devices::{DeviceCache as Devices, DeviceRequirements as Wishes};
}

pub(crate) mod scheduler_fit_error {
    pub use crate::scheduler::fit_error::{
        FilterReason as Reason, FilterRejection as Rejection, InsufficientResources as Shortage,
    };
}

pub(crate) mod scheduler_framework {
    pub use crate::scheduler::framework::{
        ExtensionPoint as Point, PluginScores as Column, prefilter_exclusion_reason as left_out,
    };
}

pub(crate) mod scheduler_image_index {
    pub use crate::scheduler::image_index::ImageIndex as Images;
}

pub(crate) mod scheduler_lazy_watch_cache {
    pub use crate::scheduler::lazy_watch_cache::LazyWatchCache as Followed;
}

pub(crate) mod scheduler_nominator {
    pub use crate::scheduler::nominator::Nominator as Nominated;
}

pub(crate) mod scheduler_plugin_list {
    pub use crate::scheduler::plugin_list::ExtensionPoint as Point;
}

pub(crate) mod scheduler_plugins_image_locality {
    pub use crate::scheduler::plugins::image_locality::ImageLocalityState as State;
}

pub(crate) mod scheduler_plugins_inter_pod_affinity {
    pub use crate::scheduler::plugins::inter_pod_affinity::{
        AffinityFilterState as Neighbours, AffinityScoreState as Liking,
        has_required_anti_affinity as keeps_others_away, has_scored_affinity as has_likings,
    };
}

pub(crate) mod scheduler_plugins_node_resources_fit {
    pub use crate::scheduler::plugins::node_resources_fit::ScoringStrategy as Strategy;
}

pub(crate) mod scheduler_plugins_pod_topology_spread {
    pub use crate::scheduler::plugins::pod_topology_spread::DomainCounts as Counts;
}

pub(crate) mod scheduler_plugins_resource_scoring_inputs {
    pub use crate::scheduler::plugins::resource_scoring_inputs::{
        ScoredRequest as Asked, scored_requests as asked,
    };
}

pub(crate) mod scheduler_preemption {
    pub use crate::scheduler::preemption::VictimPolicy as Rules;
}

pub(crate) mod scheduler_queue {
    pub use crate::scheduler::queue::SchedulingQueue as Queue;
}

pub(crate) mod scheduler_scheduling_cycle {
    pub use crate::scheduler::scheduling_cycle::{CycleWork as Work, ScheduleResult as Outcome};
}

pub(crate) mod scheduler_topology_interning {
    pub use crate::scheduler::topology_interning::TopologyIndex as Topology;
}

pub(crate) mod scheduler_volume_binder {
    pub use crate::scheduler::volume_binder::{
        DelayedClaim as Waiting, PodClaimError as Obstacle, StorageCache as Claims,
        VolumeChoice as Choice, VolumeRequirements as Wishes, claim_names as claimed,
    };
}

pub(crate) mod traffic {
    pub use crate::traffic::{
        ClientOrigin as Origin, TrafficClient as Client, TrafficGenerator as Traffic,
    };
}

pub(crate) mod user_commands_three_way_merge {
    pub use crate::user_commands::three_way_merge::MergeStrategy as Strategy;
}

pub(crate) mod wire_admission_webhook_messages {
    pub use crate::wire::admission_webhook_messages::WebhookResponseSpec as WebhookSaid;
}

pub(crate) mod wire_api {
    pub use crate::wire::api::{
        ConnectionCounters as Tally, ObjectPart as Part, WatchPace as Pace,
    };
}

pub(crate) mod wire_apiserver_messages {
    pub use crate::wire::apiserver_messages::ExternalChange as Outside;
}

pub(crate) mod wire_cloud_provider_messages {
    pub use crate::wire::cloud_provider_messages::{
        CloudInstanceInfo as MachineShown, MachineEventKind as MachineDid,
        NodeGroupInfo as GroupShown,
    };
}

pub(crate) mod wire_credentials {
    pub use crate::wire::credentials::TokenClaims as Claims;
}

pub(crate) mod wire_dns {
    pub use crate::wire::dns::{DnsAnswer as Answer, DnsQuery as Query, DnsRecord as Record};
}

pub(crate) mod wire_ingress_routing_table {
    pub use crate::wire::ingress_routing_table::{
        MatchedRoute as Led, controller_for_image as controller_of,
    };
}

pub(crate) mod wire_kubectl_messages {
    pub use crate::wire::kubectl_messages::{KubectlCommand as Command, ListFlood as Flood};
}

pub(crate) mod wire_manual_deployment_messages {
    pub use crate::wire::manual_deployment_messages::{
        AddressTable as Table, ContainerListEntry as Listed, ManualAction as Hand,
        ManualActionNote as HandNote,
    };
}

pub(crate) mod wire_metrics_server_messages {
    pub use crate::wire::metrics_server_messages::{
        MetricsResponse as Usage, PodLocation as PodPlace, TimestampedSample as Measured,
    };
}

pub(crate) mod wire_network_policy_table {
    pub use crate::wire::network_policy_table::{
        ConnectionSource as Caller, PolicyDenial as Barred,
    };
}

pub(crate) mod wire_observer_notes {
    pub use crate::wire::observer_notes::AdmissionNotice as Notice;
}

pub(crate) mod wire_pod_api_calls {
    pub use crate::wire::pod_api_calls::{InformerGroup as Duty, ListOutcome as Listing};
}

pub(crate) mod wire_request_hop {
    pub use crate::wire::request_hop::{
        EndpointChoice as Choice, EndpointScope as Nearness, SelectionMethod as Chooser,
    };
}

pub(crate) mod wire_stats_summary {
    pub use crate::wire::stats_summary::{
        ContainerStats as ContainerUse, NodeStats as NodeUse, PodStats as PodUse,
        ResourceStats as Share,
    };
}

pub(crate) mod wire_etcd_restore_losses {
    pub use crate::wire::etcd_restore_losses::{
        RevertedChanges as Forgotten, RevertedObject as Lost,
    };
}

pub(crate) mod wire_gateway_routing_table {
    pub use crate::wire::gateway_routing_table::RouteDecision as Course;
}

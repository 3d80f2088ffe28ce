//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod apiserver {
    pub use crate::apiserver::EncryptionConfiguration as Encryption;
    pub use crate::apiserver::etcd_keys as keys;
    pub use crate::apiserver::{
        ApiLoadBalancer as Balancer, NodePortRange as PortRange, WebhookNetwork as Network,
    };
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
    pub use crate::images::aliases::{image_facts, image_options, image_user};
    pub use crate::images::reference as image_name;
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

pub(crate) mod runtime {
    pub use crate::images::aliases::{listens, shell};
    pub use crate::runtime::NodeResourceLimits as Stock;
    pub use crate::runtime::{DnsLookupMode as Lookups, PodNetworkRoutes as Routes};
    pub use crate::runtime::{
        ImageOverrides as ImageSpec, MachineSpec as Machine, PodActivity as Life,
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
    pub use crate::user_commands::UserCommands as Kubectl;
    pub use crate::user_commands::three_way_merge as merge;
}

pub(crate) mod kubelet {
    pub use crate::kubelet::eviction_policy as pressure;
    pub use crate::kubelet::{
        AdmissionRejection as Rejection, AdmissionRequests as Requests, ObservedContainer as Known,
        PodStatusContext as About,
    };
    pub use crate::kubelet::{
        NodeProperties as NodeFacts, ProbeOutcomeCounter as Thresholds,
        check_pod_admission as admit, has_any_container_started as has_started,
    };
}

pub(crate) mod scheduler_plugins {
    pub use crate::scheduler::plugins::resource_scoring_inputs as resource_score;
}

pub(crate) mod apiserver_etcd_keys {
    pub use crate::apiserver::etcd_keys::etcd_entries as pairs;
    pub use crate::apiserver::etcd_keys::key_prefix_for_kind as prefix;
}

pub(crate) mod autoscaler {
    pub use crate::autoscaler::{NodeGroupLimits as Group, SimulatedCloud as Cloud};
}

pub(crate) mod client {
    pub use crate::client::add_jitter as jitter;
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
    pub use crate::cluster::{
        EncryptionConfiguration as Encryption, kube_system_objects as kube_system,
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
    pub use crate::hosts::ManualDeploymentActors as Hosts;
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
    pub use crate::kubelet::eviction_policy::{
        EvictionManagerState as Pressure, sort_by_eviction_order as rank,
    };
}

pub(crate) mod proxy {
    pub use crate::proxy::CacheUpdateMemo as Learned;
}

pub(crate) mod scheduler_cluster_events {
    pub use crate::scheduler::cluster_events::blocking_taints as forbidding;
    pub use crate::scheduler::cluster_events::node_labels as labels_of;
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
    pub use crate::scheduler::framework::{
        ScorePluginWeights as Weights, normalize_scores as default_normalize,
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
    pub use crate::scheduler::plugins::node_resources_fit::interpolate_piecewise_linear as broken_linear;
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
    pub use crate::scheduler::preemption::{
        PreemptionCandidate as Candidate, compare_by_importance as by_importance,
        target_candidate_count as candidates_to_find,
    };
    pub use crate::scheduler::preemption::{
        find_candidates as candidates, select_best_candidate as best,
    };
}

pub(crate) mod scheduler_queue {
    pub use crate::scheduler::queue::SchedulingQueue as Queue;
}

pub(crate) mod scheduler_scheduling_cycle {
    pub use crate::scheduler::scheduling_cycle::{
        CycleNodeCounts as Work, ScheduleResult as Outcome,
    };
    pub use crate::scheduler::scheduling_cycle::{
        SchedulingAlgorithm as Algorithm, target_feasible_node_count as nodes_to_find,
    };
}

pub(crate) mod scheduler_topology_interning {
    pub use crate::scheduler::topology_interning::TopologyIndex as Topology;
    pub use crate::scheduler::topology_interning::{
        TopologyKeyId as KeyId, TopologyValueId as ValueId,
    };
}

pub(crate) mod scheduler_volume_binder {
    pub use crate::scheduler::volume_binder::{
        DelayedClaim as Waiting, PodClaimError as Obstacle, StorageCache as Claims,
        VolumeChoice as Choice, VolumeRequirements as Wishes, claim_names as claimed,
    };
}

pub(crate) mod traffic {
    pub use crate::traffic::ClientRequestStats as Stats;
    pub use crate::traffic::{
        ClientOrigin as Origin, TrafficClient as Client, TrafficGenerator as Traffic,
    };
}

pub(crate) mod user_commands_three_way_merge {
    pub use crate::user_commands::three_way_merge::MergeStrategy as Strategy;
}

pub(crate) mod wire_admission_webhook_messages {
    pub use crate::wire::admission_webhook_messages::AdmissionWebhookCall as Review;
    pub use crate::wire::admission_webhook_messages::WebhookResponseSpec as WebhookSaid;
}

pub(crate) mod wire_api {
    pub use crate::wire::api::VerbAndSubresource as Spelling;
    pub use crate::wire::api::{
        ConnectionCounters as Tally, ObjectPart as Part, WatchRateLimit as Pace,
    };
    pub use crate::wire::api::{
        DeletionPropagation as Propagation, ListWatchScope as Scope, RetryAfterDirective as Retry,
        WatchStartRequest as WatchStart,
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
    pub use crate::wire::credentials::ImpersonatedIdentity as ActsAs;
    pub use crate::wire::credentials::TokenClaims as Claims;
}

pub(crate) mod wire_dns {
    pub use crate::wire::dns::{DnsAnswer as Answer, DnsQuery as Query, DnsRecord as Record};
    pub use crate::wire::dns::{DnsLookupResult as Lookup, service_fqdn as name_of};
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
    pub use crate::wire::manual_deployment_messages::{
        ContainerAddress as Address, ManualDeploymentMessage as HostsIn,
    };
}

pub(crate) mod wire_metrics_server_messages {
    pub use crate::wire::metrics_server_messages::{
        MetricsResponse as Usage, PodLocation as PodPlace, TimestampedSample as Measured,
    };
}

pub(crate) mod wire_network_policy_table {
    pub use crate::wire::network_policy_table::NetworkPolicyTable as Policies;
    pub use crate::wire::network_policy_table::{
        ConnectionSource as Caller, PolicyDenial as Barred,
    };
}

pub(crate) mod wire_observer_notes {
    pub use crate::wire::observer_notes::AdmissionNotice as Notice;
    pub use crate::wire::observer_notes::AdmissionPluginResult as PluginNote;
    pub use crate::wire::observer_notes::{
        AuthFailureDetails as Denial, RequestLossReason as RequestLost,
        SchedulingDecisionNote as DecisionNote,
    };
}

pub(crate) mod wire_pod_api_calls {
    pub use crate::wire::pod_api_calls::PodApiCallSequence as PodCalls;
    pub use crate::wire::pod_api_calls::{InformerGroup as Duty, ListOutcome as Listing};
}

pub(crate) mod wire_request_hop {
    pub use crate::wire::request_hop::ConnectionHop as Hop;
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
    pub use crate::wire::etcd_restore_losses::EtcdRestoreReport as Restored;
    pub use crate::wire::etcd_restore_losses::{
        RevertedChanges as Forgotten, RevertedObject as Lost,
    };
}

pub(crate) mod wire_gateway_routing_table {
    pub use crate::wire::gateway_routing_table::RouteDecision as Course;
}

pub(crate) mod wire_setting_definition {
    pub use crate::wire::setting_definition::parse_with_minimum as read_from;
}

pub(crate) mod raft {
    pub use crate::raft::{
        ConfChangeTransition as Transition, ElectionTimerResetPolicy as ElectionTimer,
        InjectedRaftBug as Bug, LogCommand as Data, MembershipChange as Change,
        MessageBody as Body, NodeStateChange as Fact, ProposalOutcome as Proposed,
        ReadConfirmationMode as ReadOnly,
    };
}

pub(crate) mod scheduler_spread_count_index {
    pub use crate::scheduler::spread_count_index::{
        PodClassId as ClassId, SelectorGroupId as GroupId,
    };
}

pub(crate) mod wire_etcd {
    pub use crate::wire::etcd::{
        EncryptedObject as Sealed, GrpcStatusCode as Code, RaftSnapshotPayload as Image,
        WatchCreateRequest as WatchCreate, format_stored_value as stored_bytes,
    };
}

pub(crate) mod wire_etcdctl_commands {
    pub use crate::wire::etcdctl_commands::EtcdctlCommandLine as Etcdctl;
}

pub(crate) mod wire_kube_proxy_messages {
    pub use crate::wire::kube_proxy_messages::LoadBalancingConfig as Balancing;
}

pub(crate) mod wire_pod_network_routes {
    pub use crate::wire::pod_network_routes::PodNetworkRoutes as Routes;
}

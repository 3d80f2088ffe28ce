//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod wire {
    pub use crate::admission_webhook_messages as webhook;
    pub use crate::apiserver_balancer_messages as balancer;
    pub use crate::apiserver_messages as apiserver;
    pub use crate::audit_event as audit;
    pub use crate::authorization_webhook_messages as authorizer;
    pub use crate::autoscaler_messages as autoscaler;
    pub use crate::cloud_provider_messages as cloud;
    pub use crate::controller_manager_messages as controllers;
    pub use crate::credentials as login;
    pub use crate::dns as dns_records_and_queries;
    pub use crate::etcd_restore_losses as restored;
    pub use crate::etcdctl_commands as etcdctl;
    pub use crate::gateway_routing_table as gateway;
    pub use crate::images::aliases::{image_facts, image_options, image_user};
    pub use crate::images::reference as image_name;
    pub use crate::ingress_routing_table as ingress;
    pub use crate::kube_proxy_messages as proxy;
    pub use crate::kubectl_messages as kubectl;
    pub use crate::kubelet_messages as kubelet;
    pub use crate::manual_deployment_messages as hosts;
    pub use crate::metrics_server_messages as metrics;
    pub use crate::network_policy_table as network_policies;
    pub use crate::node_machine_messages as runtime;
    pub use crate::observer_notes as note;
    pub use crate::pod_api_calls as pod_calls;
    pub use crate::pod_network_routes as routes;
    pub use crate::request_hop as hop;
    pub use crate::scheduler_messages as scheduler;
    pub use crate::setting_definition as setting;
    pub use crate::stats_summary as node_use;
    pub use crate::traffic_client_messages as traffic;
}

pub(crate) mod wire_runtime {
    pub use crate::node_machine_messages::EntryPoint as Door;
    pub use crate::node_machine_messages::{
        AppModelOverrides as AppSaid, BehaviorChange as Behaviour, DialRequest as Dial,
        ProxyRules as Rules, ServeRequest as Serve, TargetEndpoint as Target,
    };
}

pub(crate) mod wire_admission_webhook_messages {
    pub use crate::admission_webhook_messages::AdmissionWebhookCall as Review;
    pub use crate::admission_webhook_messages::WebhookResponseSpec as WebhookSaid;
}

pub(crate) mod wire_api {
    pub use crate::api::VerbAndSubresource as Spelling;
    pub use crate::api::{ConnectionCounters as Tally, ObjectPart as Part, WatchRateLimit as Pace};
    pub use crate::api::{
        DeletionPropagation as Propagation, ListWatchScope as Scope, RetryAfterDirective as Retry,
        WatchStartRequest as WatchStart,
    };
}

pub(crate) mod wire_apiserver_messages {
    pub use crate::apiserver_messages::ExternalChange as Outside;
}

pub(crate) mod wire_cloud_provider_messages {
    pub use crate::cloud_provider_messages::{
        CloudInstanceInfo as MachineShown, MachineEventKind as MachineDid,
        NodeGroupInfo as GroupShown,
    };
}

pub(crate) mod wire_credentials {
    pub use crate::credentials::ImpersonatedIdentity as ActsAs;
    pub use crate::credentials::TokenClaims as Claims;
}

pub(crate) mod wire_dns {
    pub use crate::dns::{DnsAnswer as Answer, DnsQuery as Query, DnsRecord as Record};
    pub use crate::dns::{DnsLookupResult as Lookup, service_fqdn as name_of};
}

pub(crate) mod wire_ingress_routing_table {
    pub use crate::ingress_routing_table::{
        MatchedRoute as Led, controller_for_image as controller_of,
    };
}

pub(crate) mod wire_kubectl_messages {
    pub use crate::kubectl_messages::{KubectlCommand as Command, ListFlood as Flood};
}

pub(crate) mod wire_manual_deployment_messages {
    pub use crate::manual_deployment_messages::{
        AddressTable as Table, ContainerListEntry as Listed, ManualAction as Hand,
        ManualActionNote as HandNote,
    };
    pub use crate::manual_deployment_messages::{
        ContainerAddress as Address, ManualDeploymentMessage as HostsIn,
    };
}

pub(crate) mod wire_metrics_server_messages {
    pub use crate::metrics_server_messages::{
        MetricsResponse as Usage, PodLocation as PodPlace, TimestampedSample as Measured,
    };
}

pub(crate) mod wire_network_policy_table {
    pub use crate::network_policy_table::NetworkPolicyTable as Policies;
    pub use crate::network_policy_table::{ConnectionSource as Caller, PolicyDenial as Barred};
}

pub(crate) mod wire_observer_notes {
    pub use crate::observer_notes::AdmissionNotice as Notice;
    pub use crate::observer_notes::AdmissionPluginResult as PluginNote;
    pub use crate::observer_notes::{
        AuthFailureDetails as Denial, RequestLossReason as RequestLost,
        SchedulingDecisionNote as DecisionNote,
    };
}

pub(crate) mod wire_pod_api_calls {
    pub use crate::pod_api_calls::PodApiCallSequence as PodCalls;
    pub use crate::pod_api_calls::{InformerGroup as Duty, ListOutcome as Listing};
}

pub(crate) mod wire_request_hop {
    pub use crate::request_hop::ConnectionHop as Hop;
    pub use crate::request_hop::{
        EndpointChoice as Choice, EndpointScope as Nearness, SelectionMethod as Chooser,
    };
}

pub(crate) mod wire_stats_summary {
    pub use crate::stats_summary::{
        ContainerStats as ContainerUse, NodeStats as NodeUse, PodStats as PodUse,
        ResourceStats as Share,
    };
}

pub(crate) mod wire_etcd_restore_losses {
    pub use crate::etcd_restore_losses::EtcdRestoreReport as Restored;
    pub use crate::etcd_restore_losses::{RevertedChanges as Forgotten, RevertedObject as Lost};
}

pub(crate) mod wire_gateway_routing_table {
    pub use crate::gateway_routing_table::RouteDecision as Course;
}

pub(crate) mod wire_setting_definition {
    pub use crate::setting_definition::parse_with_minimum as read_from;
}

pub(crate) mod wire_etcd {
    pub use crate::etcd::{
        EncryptedObject as Sealed, GrpcStatusCode as Code, RaftSnapshotPayload as Image,
        WatchCreateRequest as WatchCreate, format_stored_value as stored_bytes,
    };
}

pub(crate) mod wire_etcdctl_commands {
    pub use crate::etcdctl_commands::EtcdctlCommandLine as Etcdctl;
}

pub(crate) mod wire_kube_proxy_messages {
    pub use crate::kube_proxy_messages::LoadBalancingConfig as Balancing;
}

pub(crate) mod wire_pod_network_routes {
    pub use crate::pod_network_routes::PodNetworkRoutes as Routes;
}

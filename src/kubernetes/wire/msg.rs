//! The enum of all components' message types.

use crate::kernel::{Digest, Message};

use super::api::ApiReply;
use super::apiserver_balancer_messages::BalancerIn;
use super::apiserver_messages::ApiServerIn;
use super::authorization_webhook_messages::AuthorizerIn;
use super::autoscaler_messages::AutoscalerIn;
use super::cloud_provider_messages::CloudIn;
use super::controller_manager_messages::ControllersIn;
use super::etcd::EtcdIn;
use super::kube_proxy_messages::ProxyIn;
use super::kubectl_messages::KubectlIn;
use super::kubelet_messages::KubeletIn;
use super::manual_deployment_messages::ManualDeploymentMessage;
use super::metrics_server_messages::MetricsIn;
use super::node_machine_messages::RuntimeIn;
use super::scheduler_messages::SchedulerIn;
use super::traffic_client_messages::TrafficIn;

macro_rules! inboxes {
    ($($(#[$doc:meta])* $name:ident($inbox:ty),)*) => {
        /// Any message, tagged by the receiving component.
        #[derive(Clone, Debug)]
        pub enum Msg {
            $($(#[$doc])* $name($inbox),)*
        }

        $(impl From<$inbox> for Msg {
            fn from(inbox: $inbox) -> Msg { Msg::$name(inbox) }
        })*

        impl Message for Msg {
            fn digest(&self, digest: &mut Digest) {
                match self {
                    $(Msg::$name(inbox) => inbox.digest(digest),)*
                }
            }
        }

        impl Msg {
            /// The message name shown in traces and diagrams.
            pub fn label(&self) -> &'static str {
                match self {
                    $(Msg::$name(inbox) => inbox.label(),)*
                }
            }
        }
    };
}

inboxes! {
    /// A reply from an API server or the load balancer to any API client. The sender knows only the client's
    /// address, so the cluster converts it to the component's inbox type (`KubeletIn::Api`,
    /// `SchedulerIn::Api`, …).
    Api(ApiReply),
    ApiServer(ApiServerIn),
    /// A message to the authorization webhook service (`authorization-mode: Webhook`).
    Authorizer(AuthorizerIn),
    Autoscaler(AutoscalerIn),
    /// For the API servers' load balancer.
    Balancer(BalancerIn),
    Cloud(CloudIn),
    Controllers(ControllersIn),
    Etcd(EtcdIn),
    /// For the administrator or a Docker engine in a deployment without Kubernetes.
    Hosts(ManualDeploymentMessage),
    Kubelet(KubeletIn),
    Metrics(MetricsIn),
    Kubectl(KubectlIn),
    Proxy(ProxyIn),
    /// For a node's container runtime.
    Runtime(RuntimeIn),
    Scheduler(SchedulerIn),
    /// A message to a client that sends requests to Services.
    Traffic(TrafficIn),
}

/// The queue moves messages by value, so large payloads must be boxed.
const _: () = assert!(std::mem::size_of::<Msg>() <= 56);

//! The enum of all components' message types.

use crate::kernel::Digest;
use crate::kernel::Message;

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
use super::manual_deployment_messages::HostsIn;
use super::metrics_server_messages::MetricsIn;
use super::node_machine_messages::RuntimeIn;
use super::scheduler_messages::SchedulerIn;
use super::traffic_client_messages::TrafficIn;

macro_rules! inboxes {
    ($($(#[$doc:meta])* $name:ident($inbox:ty),)*) => {
        /// Any message, by the component it is for.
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
            /// The message's name, as traces and diagrams show it.
            #[must_use]
            pub fn label(&self) -> &'static str {
                match self {
                    $(Msg::$name(inbox) => inbox.label(),)*
                }
            }
        }
    };
}

inboxes! {
    /// For a client of the API, whichever component it is: what an API server and the balancer
    /// send. They know a client's address, not its kind; the cluster puts the reply into the
    /// component's own inbox (`KubeletIn::Api`, `SchedulerIn::Api`, …).
    Api(ApiReply),
    /// For an API server.
    ApiServer(ApiServerIn),
    /// For the service behind `authorization-mode: Webhook`.
    Authorizer(AuthorizerIn),
    /// For the cluster autoscaler.
    Autoscaler(AutoscalerIn),
    /// For the balancer before the API servers.
    Balancer(BalancerIn),
    /// For the cloud that lets machines.
    Cloud(CloudIn),
    /// For a controller manager.
    Controllers(ControllersIn),
    /// For a member of etcd.
    Etcd(EtcdIn),
    /// For a person, or the Docker engine of a plain machine: the world before Kubernetes.
    Hosts(HostsIn),
    /// For a kubelet.
    Kubelet(KubeletIn),
    /// For the metrics server.
    Metrics(MetricsIn),
    /// For the person at the keyboard (kubectl).
    Kubectl(KubectlIn),
    /// For a node's kube-proxy.
    Proxy(ProxyIn),
    /// For a node's container runtime.
    Runtime(RuntimeIn),
    /// For a scheduler.
    Scheduler(SchedulerIn),
    /// For a client of Services.
    Traffic(TrafficIn),
}

/// The queue moves messages, so they stay small; whatever is larger is boxed.
const _: () = assert!(std::mem::size_of::<Msg>() <= 56);

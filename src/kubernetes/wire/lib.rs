//! The closed set of messages that components exchange.
//!
//! Each component has one file that defines its *inbox*: the enum of all messages it can receive. [`Msg`]
//! combines the inboxes, so sending an unsupported message is a compile error. A component's timers are
//! defined in the same file, because they use the same queue.
//!
//! | File | Contents |
//! |---|---|
//! | `api` `api_reply` `status_errors` | the API server's protocol: requests · responses and events · errors |
//! | `apiserver_messages` `etcd` `scheduler_messages` `controller_manager_messages` `kubelet_messages` `node_machine_messages` `kube_proxy_messages` `traffic_client_messages` `metrics_server_messages` `kubectl_messages` | inboxes |
//! | `additions` | the new objects and Events, which must not rename pods |
//! | `audit_event` | audit events |
//! | `authorization_webhook_messages` | inbox: the external authorization webhook |
//! | `autoscaler_messages` `cloud_provider_messages` | inboxes: the cluster autoscaler and the cloud provider |
//! | `cri` | messages between kubelet and runtime |
//! | `dns` | DNS records, queries and answers for Services |
//! | `etcd_load_messages` `etcd_properties` | a client load on etcd; the names of etcd's safety properties |
//! | `etcdctl_commands` | `etcdctl` commands |
//! | `gateway_routing_table` | Gateway API routing |
//! | `request_hop` | one machine's routing of a connection: name, rule, pod |
//! | `manual_deployment_messages` | inboxes without Kubernetes: an administrator, and Docker on each machine |
//! | `ingress_routing_table` `ingress_annotations` | Ingress routing |
//! | `credentials` | credentials and impersonation |
//! | `stats_summary` | the stats summary of a node and its pods |
//! | `observer_notes` | facts for the observers |
//! | `network_messages` | the network requests of commands, and their replies |
//! | `network_policy_table` | a node's NetworkPolicy table |
//! | `etcd_restore_losses` | the changes lost in an etcd restore |
//! | `pod_network_routes` | the machine of each node name |
//! | `setting_definition` `setting_values` | named settings that override defaults; the syntax of their values |
//! | `admission_webhook_messages` | admission webhook calls and responses |
//! | `apiserver_balancer_messages` | messages to the API servers' load balancer |
//! | `external_writes` | writes of clients outside the simulation |
//! | `pod_api_calls` | API requests of programs in pods |
//! | `process_messages` | sessions, processes and volumes inside containers |
//! | `subresource_names` | subresources, as URLs and RBAC rules spell them |
//! | `msg` | the enum of all components' messages |

use prova_images as images;
use prova_kernel as kernel;
use prova_raft as raft;

#[doc(hidden)]
pub mod additions;
pub mod admission_webhook_messages;
mod aliases;
pub mod api;
pub mod apiserver_balancer_messages;
pub mod apiserver_messages;
pub mod audit_event;
pub mod authorization_webhook_messages;
pub mod autoscaler_messages;
pub mod cloud_provider_messages;
pub mod controller_manager_messages;
pub mod credentials;
pub mod cri;
pub mod dns;
pub mod etcd;
#[doc(hidden)]
pub mod etcd_load_messages;
pub mod etcd_properties;
pub mod etcd_restore_losses;
pub mod etcdctl_commands;
#[doc(hidden)]
pub mod external_writes;
pub mod gateway_routing_table;
#[doc(hidden)]
pub mod ingress_annotations;
pub mod ingress_routing_table;
pub mod kube_proxy_messages;
pub mod kubectl_messages;
pub mod kubelet_messages;
pub mod manual_deployment_messages;
pub mod metrics_server_messages;
#[doc(hidden)]
pub mod network_messages;
pub mod network_policy_table;
pub mod node_machine_messages;
pub mod observer_notes;
pub mod pod_api_calls;
pub mod pod_network_routes;
#[doc(hidden)]
pub mod process_messages;
pub mod request_hop;
pub mod scheduler_messages;
pub mod setting_definition;
pub mod setting_values;
pub mod stats_summary;
pub mod traffic_client_messages;

mod api_reply;
mod msg;
mod status_errors;
mod subresource_names;

#[doc(hidden)]
pub use crate::aliases::wire::*;

pub use msg::Msg;
pub use observer_notes::{FaultEffect, Note};

/// The kernel's handler context, specialized to these message and note types.
pub type Cx<'a> = crate::kernel::Cx<'a, Msg, Note>;

/// The former name of [`kubectl_messages`].
#[doc(hidden)]
pub mod operator {
    #[doc(hidden)]
    pub use self::KubectlCommand as Command;
    pub use super::kubectl_messages::{KubectlCommand, KubectlIn as OperatorIn};
}

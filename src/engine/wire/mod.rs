//! The closed set of messages that components exchange.
//!
//! One file per component; each gives that component's *inbox*: all it can ever be told. [`Msg`]
//! is the sum of the inboxes. A message that its receiver does not understand does not compile.
//! Timers that a component sets for itself stand in its own file too, since they travel through
//! the same queue.
//!
//! | file | what lives there |
//! |---|---|
//! | `api` `api_reply` `status` | the API server's protocol: requests · responses and events · errors |
//! | `apiserver` `etcd` `scheduler` `controllers` `kubelet` `runtime` `proxy` `traffic` `metrics` `kubectl` | inboxes |
//! | `audit` | audit events |
//! | `authorizer` | inbox: the external authorization webhook |
//! | `autoscaler` `cloud` | inboxes: the cluster autoscaler and the cloud provider |
//! | `cri` | messages between kubelet and runtime |
//! | `dns` | DNS records, queries and answers for Services |
//! | `etcdctl` | `etcdctl` commands |
//! | `gateway` | Gateway API routing |
//! | `request_hop` | one machine's routing of a connection: name, rule, pod |
//! | `hosts` | inboxes without Kubernetes: an administrator, and Docker on each machine |
//! | `image_facts` | the table of well-known images' programs |
//! | `image_name` | parsing of image references |
//! | `image_options` | the options of well-known servers |
//! | `image_user` | the default users of well-known images |
//! | `ingress` | Ingress routing |
//! | `credentials` | credentials and impersonation |
//! | `stats_summary` | the stats summary of a node and its pods |
//! | `observer_notes` | facts for the observers |
//! | `network_policies` | a node's NetworkPolicy table |
//! | `etcd_restore` | the changes lost in an etcd restore |
//! | `pod_routes` | the machine of each node name |
//! | `setting` | named settings that override defaults |
//! | `webhook` | admission webhook calls and responses |
//!
//! Layer: 1
//! Imports: kernel, raft, api

pub mod api;
pub mod apiserver;
pub mod audit;
pub mod authorizer;
pub mod autoscaler;
pub mod balancer;
pub mod cloud;
pub mod controllers;
pub mod credentials;
pub mod cri;
pub mod dns;
pub mod etcd;
pub mod etcd_restore;
pub mod etcdctl;
#[doc(hidden)]
pub mod external;
pub mod gateway;
pub mod hosts;
pub mod image_facts;
pub mod image_name;
pub mod image_options;
pub mod image_user;
pub mod ingress;
pub mod kubectl;
pub mod kubelet;
pub mod metrics;
pub mod network_policies;
pub mod observer_notes;
pub mod pod_api_calls;
pub mod pod_routes;
pub mod proxy;
pub mod request_hop;
pub mod runtime;
pub mod scheduler;
pub mod setting;
pub mod stats_summary;
pub mod traffic;
pub mod webhook;

mod api_reply;
mod msg;
mod status;
mod subresource;

#[doc(hidden)]
pub use crate::aliases::wire::*;

pub use msg::Msg;
pub use observer_notes::{FaultEffect, Note};

/// The hands of a handler, over this vocabulary.
pub type Cx<'a> = crate::kernel::Cx<'a, Msg, Note>;

/// The former name of [`kubectl`].
#[doc(hidden)]
pub mod operator {
    pub use super::kubectl::{Command, KubectlIn as OperatorIn};
}

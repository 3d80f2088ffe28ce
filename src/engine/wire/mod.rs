//! The closed vocabulary of the play: every message that any two components exchange.
//!
//! One file per component; each gives that component's *inbox*: all it can ever be told. [`Msg`]
//! is the sum of the inboxes. A message that its receiver does not understand does not compile.
//! Timers that a component sets for itself stand in its own file too, since they travel through
//! the same queue.
//!
//! | file | what lives there |
//! |---|---|
//! | `api` `reply` `status` | the API server's protocol: calls and watches · answers and changes · refusals |
//! | `apiserver` `etcd` `scheduler` `controllers` `kubelet` `runtime` `proxy` `traffic` `metrics` `kubectl` | inboxes |
//! | `audit` | entries of the audit trail |
//! | `authorizer` | inbox: the service outside that API servers ask for permission |
//! | `autoscaler` `cloud` | inboxes: who orders machines, and who provisions them |
//! | `cri` | what kubelet and runtime say to each other |
//! | `dns` | the records of a Service, and what a resolver hears |
//! | `etcdctl` | what a person asks etcd itself |
//! | `gateway` | which way requests take through the Gateway API |
//! | `hop` | what one machine did with a connection: name, rule, pod |
//! | `hosts` | inboxes of the world before Kubernetes: a person, and Docker on each machine |
//! | `image_facts` | what is known of the programs of well-known images |
//! | `image_name` | what the name of an image says |
//! | `image_options` | which options well-known servers take |
//! | `image_user` | as whom the programs of well-known images run |
//! | `ingress` | which way requests take through an ingress controller |
//! | `login` | what a caller shows to say who he is |
//! | `node_use` | what a machine has, and what its pods use |
//! | `note` | facts for the observers |
//! | `network_policies` | whom network policies let through, as the rules of a machine see it |
//! | `restored` | what an etcd that was restored does not know |
//! | `routes` | which machine a node's name means |
//! | `setting` | how a default can be changed by name |
//! | `webhook` | calls of admission webhooks, and what they answer |
//!
//! Floor: 1
//! Imports: kernel, raft, api

pub mod api;
pub mod apiserver;
pub mod audit;
pub mod authorizer;
pub mod autoscaler;
pub mod balancer;
pub mod cloud;
pub mod controllers;
pub mod cri;
pub mod dns;
pub mod etcd;
pub mod etcdctl;
pub mod gateway;
pub mod hop;
pub mod hosts;
pub mod image_facts;
pub mod image_name;
pub mod image_options;
pub mod image_user;
pub mod ingress;
pub mod kubectl;
pub mod kubelet;
pub mod login;
pub mod metrics;
pub mod network_policies;
pub mod node_use;
pub mod note;
pub mod pod_calls;
pub mod proxy;
pub mod restored;
pub mod routes;
pub mod runtime;
pub mod scheduler;
pub mod setting;
pub mod traffic;
pub mod webhook;

mod msg;
mod reply;
mod status;
mod subresource;

pub use msg::Msg;
pub use note::{FaultEffect, Note};

/// The hands of a handler, over this vocabulary.
pub type Cx<'a> = crate::kernel::Cx<'a, Msg, Note>;

/// The former name of [`kubectl`].
#[doc(hidden)]
pub mod operator {
    pub use super::kubectl::{Command, KubectlIn as OperatorIn};
}

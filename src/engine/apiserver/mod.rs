//! The API server: the only access path to the cluster's state.
//!
//! Every call goes the same way, one named step after the other:
//! authenticate → authorize → admission (mutating) → defaults → validation → store (what is filled in
//! and what is refused stands in `api`, since manifests are checked by the same rules). Reads and watches
//! are served from a cache that one watch at etcd feeds. Nobody else talks to etcd. Several servers
//! may run side by side: they share nothing but etcd, whose transactions settle every race.
//!
//! | file | what lives there |
//! |---|---|
//! | `server` | the actor: state and message dispatch |
//! | `connections` | client connections |
//! | `in_flight` | in-flight requests, queues, notes for observers |
//! | `handler` `reads` `writes` `txn_result` | request handling |
//! | `auth_options` `authenticate` `authorize` `rbac_policy` | authentication, authorization, RBAC |
//! | `flow_control` | API Priority and Fairness |
//! | `auth_filter` | authentication, then authorization |
//! | `pending_authorization` `webhook_calls` | requests that wait for an authorization or admission webhook |
//! | `external` `access_review` | writes and read-only access checks for clients outside the simulation |
//! | `audit` | audit logging |
//! | `admission` | mutating and validating admission plugins |
//! | `eviction` | the Eviction API and PodDisruptionBudgets |
//! | `registry` | the effect of each verb on an object |
//! | `custom_resources` | defaulting and validation of custom resources |
//! | `pod_spec_interning` | interning of equal pod specs |
//! | `service_allocator` | allocation of cluster IPs and node ports |
//! | `txn` `etcd_keys` | etcd transactions and keys |
//! | `encryption` | encryption at rest |
//! | `etcd_client` `cache_sync` | the etcd client; keeping the caches in sync |
//! | `watchcache` `watches` | current state, history, watchers |
//! | `event_leases` `compaction` `bootstrap` | TTL of Events, etcd compaction, bootstrap objects |
//! | `endpoint_leases` | the endpoints of the Service `kubernetes` |
//! | `status_errors` | `Status` errors with Kubernetes' messages |
//! | `load_balancer` | the layer-4 load balancer in front of the servers, a separate actor |
//!
//! Imports: kernel, api, wire
//! Layer: 3

mod access_review;
mod admission;
mod audit;
mod auth_filter;
mod auth_options;
mod authenticate;
mod authorize;
mod bootstrap;
mod cache_sync;
mod compaction;
mod config;
mod connections;
mod custom_resources;
mod encryption;
mod endpoint_leases;
mod etcd_client;
pub mod etcd_keys;
mod event_leases;
mod eviction;
mod external;
mod flag_types;
mod flow_control;
mod handler;
mod in_flight;
mod load_balancer;
mod pending_authorization;
mod pod_spec_interning;
mod rbac_policy;
mod reads;
mod registry;
mod server;
mod service_allocator;
mod status_errors;
mod txn;
mod txn_result;
mod watchcache;
mod watches;
mod webhook_calls;
mod writes;

#[doc(hidden)]
pub use crate::aliases::apiserver::*;

pub use authorize::WebhookService;
pub use bootstrap::objects as first_objects;
pub use config::{Config, SETTINGS};
pub use encryption::{Encryption, EncryptionRule};
pub use flag_types::{Cidr, PluginNames, PortRange};
pub use load_balancer::{BALANCER_SETTINGS, Balancer, BalancerConfig};
pub use server::ApiServer;
pub use webhook_calls::Network;

/// The former place of these types.
#[doc(hidden)]
pub mod validation {
    pub use crate::api::validation::{ErrorType, FieldError};
}

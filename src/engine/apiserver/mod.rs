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
//! | `calls` | in-flight requests, queues, notes for observers |
//! | `work` `reading` `writing` `written` | request handling |
//! | `access` `authenticate` `authorize` `policy` | authentication, authorization, RBAC |
//! | `fairness` | API Priority and Fairness |
//! | `door` | authentication, then authorization |
//! | `permission` `reviews` | requests that wait for an authorization or admission webhook |
//! | `audit` | audit logging |
//! | `admission` | mutating and validating admission plugins |
//! | `eviction` | the Eviction API and PodDisruptionBudgets |
//! | `registry` | the effect of each verb on an object |
//! | `custom` | defaulting and validation of custom resources |
//! | `specs` | interning of equal pod specs |
//! | `claims` | allocation of cluster IPs and node ports |
//! | `txn` `keys` | etcd transactions and keys |
//! | `encryption` | encryption at rest |
//! | `etcd_client` `sync` | the etcd client; keeping the caches in sync |
//! | `watchcache` `watching` | current state, history, watchers |
//! | `event_leases` `compaction` `boot` | TTL of Events, etcd compaction, bootstrap objects |
//! | `endpoint_leases` | the endpoints of the Service `kubernetes` |
//! | `status` | `Status` errors with Kubernetes' messages |
//! | `balancer` | the layer-4 load balancer in front of the servers, a separate actor |
//!
//! Imports: kernel, api, wire
//! Floor: 3

mod access;
mod admission;
mod audit;
mod authenticate;
mod authorize;
mod balancer;
mod boot;
mod calls;
mod claims;
mod compaction;
mod config;
mod connections;
mod custom;
mod door;
mod encryption;
mod endpoint_leases;
mod etcd_client;
mod event_leases;
mod eviction;
mod fairness;
pub mod keys;
mod permission;
mod policy;
mod reading;
mod registry;
mod reviews;
mod server;
mod specs;
mod status;
mod sync;
mod txn;
mod values;
mod watchcache;
mod watching;
mod work;
mod writing;
mod written;

pub use authorize::WebhookService;
pub use balancer::{BALANCER_SETTINGS, Balancer, BalancerConfig};
pub use boot::objects as first_objects;
pub use config::{Config, SETTINGS};
pub use encryption::{Encryption, EncryptionRule};
pub use reviews::Network;
pub use server::ApiServer;
pub use values::{Cidr, PluginNames, PortRange};

/// The former place of these types.
#[doc(hidden)]
pub mod validation {
    pub use crate::api::validation::{ErrorType, FieldError};
}

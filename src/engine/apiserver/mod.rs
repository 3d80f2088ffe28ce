//! The API server: the only door to the cluster's state.
//!
//! Every call goes the same way, one named step after the other:
//! authenticate → authorize → admission (mutating) → defaults → validation → store (what is filled in
//! and what is refused stands in `api`, since manifests are checked by the same rules). Reads and watches
//! are served from a cache that one watch at etcd feeds. Nobody else talks to etcd. Several servers
//! may run side by side: they share nothing but etcd, whose transactions settle every race.
//!
//! | file | what lives there |
//! |---|---|
//! | `server` | the actor: what it knows, which message goes where |
//! | `connections` | the clients' connections |
//! | `calls` | calls in flight, queues, what the observers are told |
//! | `work` `reading` `writing` `written` | the way of a call through the server |
//! | `access` `authenticate` `authorize` `policy` | who calls, and may they |
//! | `fairness` | whose turn it is when many call at once |
//! | `door` | these guards, one after the other |
//! | `permission` `reviews` | calls that wait for a webhook: for authorization, for admission |
//! | `audit` | who did what, written down |
//! | `admission` | plugins that complete or refuse a write |
//! | `eviction` | what disruption budgets allow |
//! | `registry` | what each verb does to an object |
//! | `custom` | what definitions say of custom resources |
//! | `specs` | equal specs of pods, kept once |
//! | `claims` | addresses and ports that belong to one Service |
//! | `txn` `keys` | transactions, and where objects lie in etcd |
//! | `encryption` | what is encrypted before it goes to etcd |
//! | `etcd_client` `sync` | the way to etcd, and keeping in step with it |
//! | `watchcache` `watching` | present state, history, watchers |
//! | `event_leases` `compaction` `boot` | Events die, history is forgotten, what every cluster has |
//! | `endpoint_leases` | which servers stand behind the Service `kubernetes` |
//! | `status` | refusals, as Kubernetes words them |
//! | `balancer` | the layer-4 balancer before the servers, an actor of its own |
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

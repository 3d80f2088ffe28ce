//! The scheduler: assigns every pod a node by queue, filter, score, reserve, bind.
//!
//! | file | what lives there |
//! |---|---|
//! | `resource` | pod requests and node resources |
//! | `snapshot` `node_info` `node_order` | the cluster snapshot |
//! | `topology` `spread_index` `image_index` `default_selectors` `owner_selectors` `volume_binder` | indexes for plugins |
//! | `framework` `plugin_list` | the extension points and the closed list of plugins |
//! | `plugins/` | one file per plugin |
//! | `fit_error` | filter failure reasons, with Kubernetes' messages |
//! | `cluster_events` | cluster events that requeue unschedulable pods |
//! | `queue` | the scheduling queue: active, backoff, unschedulable |
//! | `actor` `event_handlers` `binding_cycle` | the actor: timing, event handlers, binding |
//! | `prebind_volumes` | PreBind for volumes |
//! | `devices` `prebind_devices` | devices and their allocation · Reserve and PreBind for them |
//! | `preemption` `preemption_executor` `nominator` | victim selection · victim deletion · nominated pods |
//! | `config` `profiles` | defaults and settings · scheduler profiles |
//! | `cycle` | one scheduling cycle: from a pod to a node |
//! | `result_cache` | cached per-node results for pods of the same shape |
//!
//! Layer: 3
//! Imports: kernel, api, wire, client

mod actor;
mod binding_cycle;
pub mod cluster_events;
pub mod config;
pub mod cycle;
pub mod default_selectors;
pub mod devices;
mod event_handlers;
pub mod fit_error;
pub mod framework;
pub mod image_index;
pub mod lazy_cache;
pub mod node_info;
pub mod node_order;
pub mod nominator;
mod owner_selectors;
pub mod plugin_list;
pub mod plugins;
mod pods_awaiting_volumes;
mod prebind_devices;
mod prebind_volumes;
pub mod preemption;
mod preemption_executor;
mod profiles;
pub mod queue;
pub mod resource;
mod result_cache;
pub mod snapshot;
pub mod spread_index;
#[cfg(test)]
mod tests;
pub mod topology;
pub mod volume_binder;

#[doc(hidden)]
pub use crate::aliases::scheduler::*;

pub use actor::Scheduler;
pub use config::{Config, SETTINGS};

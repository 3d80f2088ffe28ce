//! The scheduler: assigns every pod a node by queue, filter, score, reserve, bind.
//!
//! | file | what lives there |
//! |---|---|
//! | `resource` | pod requests and node resources |
//! | `snapshot` `node_info` `node_order` | the cluster snapshot |
//! | `topology` `spread_index` `images` `selectors` `owners` `claims` | indexes for plugins |
//! | `framework` `plugin_list` | the extension points and the closed list of plugins |
//! | `plugins/` | one file per plugin |
//! | `verdict` | filter failure reasons, with Kubernetes' messages |
//! | `events` | cluster events that requeue unschedulable pods |
//! | `queue` | the scheduling queue: active, backoff, unschedulable |
//! | `actor` `watching` `deciding` | the actor: timing, event handlers, binding |
//! | `pre_binding` | PreBind for volumes |
//! | `devices` `reserving` | devices and their allocation · Reserve and PreBind for them |
//! | `preemption` `preempting` `nominated` | victim selection · victim deletion · nominated pods |
//! | `config` `profiles` | defaults and settings · scheduler profiles |
//! | `cycle` | one scheduling cycle: from a pod to a node |
//! | `memory` | cached per-node results for pods of the same shape |
//!
//! Floor: 3
//! Imports: kernel, api, wire, client

mod actor;
pub mod claims;
pub mod config;
pub mod cycle;
mod deciding;
pub mod devices;
pub mod events;
pub mod followed;
pub mod framework;
mod held;
pub mod images;
mod memory;
pub mod node_info;
pub mod node_order;
pub mod nominated;
mod owners;
pub mod plugin_list;
pub mod plugins;
mod pre_binding;
mod preempting;
pub mod preemption;
mod profiles;
pub mod queue;
mod reserving;
pub mod resource;
pub mod selectors;
pub mod snapshot;
pub mod spread_index;
#[cfg(test)]
mod tests;
pub mod topology;
pub mod verdict;
mod watching;

pub use actor::Scheduler;
pub use config::{Config, SETTINGS};

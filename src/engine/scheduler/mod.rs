//! Gives every pod a node: queue, filter, score, reserve, bind.
//!
//! | file | what lives there |
//! |---|---|
//! | `resource` | what a pod asks for and what a node has |
//! | `snapshot` `node_info` `node_order` | the picture of the cluster |
//! | `topology` `spread_index` `images` `selectors` `owners` `claims` | what plugins ask of many nodes at once |
//! | `framework` `plugin_list` | the extension points and the closed list of plugins |
//! | `plugins/` | one file per plugin |
//! | `verdict` | why a node does not suit, in Kubernetes' words |
//! | `events` | what can make an unschedulable pod schedulable |
//! | `queue` | pods that wait: active, backing off, unschedulable |
//! | `actor` `watching` `deciding` | the actor: when it works, what it takes in, what it does |
//! | `pre_binding` | pods that wait for their volumes where they shall run |
//! | `devices` `reserving` | which devices there are, and whose · how a pod gets its own |
//! | `preemption` `preempting` `nominated` | who must go for a more important pod · how they are sent away · who waits for their places |
//! | `config` `profiles` | defaults and settings · several schedulers in one |
//! | `cycle` | one scheduling cycle: from a pod to a node |
//! | `memory` | what single nodes were worth to pods of the same shape |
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

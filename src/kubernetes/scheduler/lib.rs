//! The scheduler: assigns pods to nodes through the queue, filter, score, reserve and bind stages.
//!
//! | File | Contents |
//! |---|---|
//! | `resource_amounts` | pod requests and node resources |
//! | `cluster_snapshot` `node_info` `zone_round_robin` | the cluster snapshot |
//! | `indexes/` | indexes for plugins |
//! | `framework` `plugin_list` `plugin_registration` | extension points and the plugin registry |
//! | `plugins/` | one file per plugin, and their list |
//! | `fit_error` | filter failure reasons, with Kubernetes' messages |
//! | `cluster_events` | cluster events that requeue unschedulable pods |
//! | `queue` | the scheduling queue: active, backoff, unschedulable |
//! | `actor` `event_handlers` `binding_cycle` | the actor: timing, event handlers, binding |
//! | `prebind_volumes` | PreBind for volumes |
//! | `devices` `prebind_devices` | devices and their allocation · Reserve and PreBind for them |
//! | `preemption` `preemption_executor` `nominator` | victim selection · victim deletion · nominated pods |
//! | `config` `profiles` | defaults and settings · scheduler profiles |
//! | `scheduling_cycle` | one scheduling cycle: from a pod to a node |
//! | `plugin_result_cache` | cached per-node results for pods of the same shape |
//! | `lazy_watch_cache` | caches whose watch starts on first use |
//! | `pods_awaiting_volumes` | assigned pods that wait for their volumes |

use prova_api as api;
use prova_client as client;
use prova_kernel as kernel;
use prova_wire as wire;
use prova_wire::setting;

mod actor;
#[cfg(test)]
mod actor_tests;
mod binding_cycle;
pub mod cluster_events;
pub mod cluster_snapshot;
pub mod config;
pub mod devices;
mod event_handlers;
pub mod fit_error;
pub mod framework;
mod indexes;
pub mod lazy_watch_cache;
pub mod node_info;
pub mod nominator;
pub mod plugin_list;
mod plugin_registration;
mod plugin_result_cache;
pub mod plugins;
mod pods_awaiting_volumes;
mod prebind_devices;
mod prebind_volumes;
pub mod preemption;
mod preemption_executor;
mod profiles;
pub mod queue;
pub mod resource_amounts;
pub mod scheduling_cycle;
pub mod zone_round_robin;

pub use indexes::{
    default_spread_selectors, image_index, spread_count_index, topology_interning, volume_binder,
};

pub use actor::Scheduler;
pub use config::{Config, SETTINGS};

//! Simulation runs: execution, verdicts, rewinding and narration.
//!
//! `book/manual/architecture.md` describes the layers.

mod aliases;
#[warn(missing_docs)]
pub mod lab;
pub mod narration;

pub use prova_observe as observe;

// Import the lower layers so that module paths are the same in every package.
pub use prova_intake::{
    api, apiserver, autoscaler, client, cluster, controllers, etcd, hosts, images, kernel, kubectl,
    kubelet, metrics, proxy, raft, runtime, scenario, scheduler, simulation_texts, texts, traffic,
    wire,
};

//! Loads and validates scenarios, manifests and cluster dumps.
//!
//! `book/manual/architecture.md` describes the layers.

mod aliases;
#[warn(missing_docs)]
pub mod scenario;

// `texts` is both a module and a macro.
pub use prova_simulation_texts::{self as simulation_texts, texts};

// Re-export the lower layers, so that a module has the same path in every crate.
pub use prova_engine::{
    api, apiserver, autoscaler, client, cluster, controllers, etcd, hosts, images, kernel, kubectl,
    kubelet, metrics, proxy, raft, runtime, scheduler, traffic, wire,
};

//! User input and user-facing text: scenario files and manifests (layer 5), and the table of
//! Turkish and English texts (layer 0).
//!
//! The layers are described in the package `prova` (`src/lib.rs`).

mod aliases;
pub mod scenario;
pub mod texts;

// The lower layers, so that every module has the same path wherever it is used.
pub use prova_engine::{
    api, apiserver, autoscaler, client, cluster, controllers, etcd, hosts, kernel, kubectl,
    kubelet, metrics, programs, proxy, raft, runtime, scheduler, traffic, wire,
};

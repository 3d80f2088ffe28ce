//! Simulation runs: observation (layer 5); execution, verdicts, rewinding, narration and the course
//! (layer 6).
//!
//! The layers are described in the package `prova` (`src/lib.rs`).

mod aliases;
pub mod course;
pub mod lab;
pub mod tell;

pub use prova_observe as observe;

// The lower layers, so that every module has the same path wherever it is used.
pub use prova_intake::{
    api, apiserver, autoscaler, client, cluster, controllers, etcd, hosts, kernel, kubectl,
    kubelet, metrics, programs, proxy, raft, runtime, scenario, scheduler, texts, traffic, wire,
};

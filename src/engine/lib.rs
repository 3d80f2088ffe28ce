//! Layers 0 to 4 of the architecture: the engine, the cluster's components and their messages.
//!
//! Nothing here knows of files, terminals, scenarios or people. All layers are described in
//! the package `prova` (`src/lib.rs`).

mod aliases;
pub mod apiserver;
pub mod autoscaler;
pub mod client;
pub mod cluster;
pub mod controllers;
pub mod etcd;
pub mod hosts;
pub mod kubectl;
pub mod kubelet;
pub mod metrics;
pub mod proxy;
pub mod raft;
pub mod runtime;
pub mod scheduler;
pub mod traffic;
pub mod wire;

pub use prova_api as api;
pub use prova_kernel as kernel;
pub use prova_programs as programs;

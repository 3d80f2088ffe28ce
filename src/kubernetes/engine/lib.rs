//! Layers 0 to 4 of the architecture: the engine, the cluster's components and their messages.
//!
//! These layers do not depend on files, terminals, scenarios or user interaction. All layers are described in
//! `book/manual/architecture.md`.

mod aliases;
pub mod apiserver;
pub mod autoscaler;
pub mod client;
pub mod cluster;
pub mod controllers;
pub mod etcd;
pub mod hosts;
pub mod kubelet;
pub mod metrics;
pub mod proxy;
#[warn(missing_docs)]
pub mod raft;
pub mod runtime;
pub mod scheduler;
pub mod traffic;
pub mod user_commands;
pub mod wire;

pub use prova_api as api;
pub use prova_images as images;
pub use prova_kernel as kernel;
pub use prova_shell as shell;

// Releases 0.1.0 and 0.2.0 exported the `user_commands` module under the name `kubectl`.
#[doc(hidden)]
pub use user_commands as kubectl;

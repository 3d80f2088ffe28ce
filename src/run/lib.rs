//! Runs: watched (floor 5), played, judged and rewound, told in sentences, taught (floor 6).
//!
//! The plan of all floors stands in the package `prova` (`src/lib.rs`).

pub mod course;
pub mod lab;
pub mod tell;

pub use prova_observe as observe;

// The floors below, so that every room is named the same way wherever it is used.
pub use prova_intake::{
    api, apiserver, autoscaler, client, cluster, controllers, etcd, hosts, kernel, kubectl,
    kubelet, metrics, proxy, raft, runtime, scenario, scheduler, texts, traffic, wire,
};

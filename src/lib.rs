//! Prova simulates a Kubernetes cluster on one virtual clock.
//!
//! Every component is an actor of one deterministic discrete-event engine: nodes, pods, scheduler,
//! controllers, API servers, and an etcd on Raft. A run is a value: it can be replayed bit for
//! bit, cloned, stepped, judged and explained.
//!
//! # Architecture
//!
//! Modules are arranged in layers; a module imports only lower layers (`tests/architecture.rs`
//! checks every module's `Imports:` line against the code).
//!
//! The layers are packages, so that the compiler guards them and a change high up does not compile
//! what lies below: `engine` (layers 0 to 4; in it `kernel` and `api` are packages of their own),
//! `intake` (scenario files, manifests, texts), `run` (layers 5 and 6; in it `observe` is one of
//! its own), and this one. Two more are only for tests: the engine's unit tests
//! (`cargo test -p prova-engine-tests`) and the table of Kubernetes' types
//! (`cargo test -p prova-shapes`).
//!
//! ```text
//! layer 7  cli  dashboard  book                      front ends: clock, threads, terminal, files
//! layer 6  lab  tell  course                         runs, time travel · narration · exercises
//! layer 5  scenario  observe                         what should happen · what did happen
//! layer 4  cluster                                   knows every component; routes messages
//! layer 3  apiserver etcd scheduler controllers metrics kubelet runtime proxy traffic kubectl
//!          hosts autoscaler
//! layer 2  client                                    informers, work queues, leader election
//! layer 1  wire  api                                 messages · Kubernetes objects
//! layer 0  kernel  raft  texts                       engine · consensus · words for people
//! ```
//!
//! Without the feature `terminal` the library has neither `cli` nor `book`, and nothing of it needs
//! a terminal, files or threads: that much runs in a browser.
//!
//! Where the architecture departs from its first plan, and why:
//! - an object is `Object`, an enum of `Arc`s two words wide, instead of `Arc<Object>`: every kind
//!   takes only the memory it needs, and typed caches hold `Arc<Pod>` without unpacking;
//! - `metrics` (the metrics server) and `kubectl` (who types commands) are separate modules,
//!   since they are processes of their own;
//! - `texts` is in the lowest layer: diagnostics of layer 5 and narration of layer 7 draw from
//!   the one table of Turkish and English;
//! - `tell` turns facts into sentences below every front end, so that the command line, the
//!   dashboard, the lessons and the book tell the same fact in the same words;
//! - in layer 6 `course` imports `lab` and `tell` (an exercise is judged by a run); in layer 7 the
//!   program (`cli`) opens `dashboard` and `book`, which never name it;
//! - a fault carries itself out on the kernel (lives, links), not by an actor: no component can see
//!   it coming, and it still has a number and a place in the digest.
//!
//! # Where to begin reading
//!
//! [`kernel::Sim`] is the loop. [`cluster::Cluster`] is the stage; its `deliver` names every
//! message. [`wire`] is the whole vocabulary. Then follow one pod: [`apiserver`], [`etcd`],
//! [`scheduler`], [`kubelet`], [`runtime`].

mod aliases;
#[cfg(feature = "terminal")]
pub mod book;
#[cfg(feature = "terminal")]
pub mod cli;
pub mod dashboard;

pub use prova_run::{
    api, apiserver, autoscaler, client, cluster, controllers, course, etcd, hosts, kernel, kubectl,
    kubelet, lab, metrics, observe, proxy, raft, runtime, scenario, scheduler, tell, texts,
    traffic, wire,
};

/// The former name of [`kubectl`].
#[doc(hidden)]
pub mod operator {
    pub use prova_run::kubectl::Kubectl as Operator;
}

//! Prova simulates a Kubernetes cluster on a single virtual clock.
//!
//! Nodes, pods, the scheduler, the controllers, the API servers and an etcd on Raft are actors of one
//! deterministic discrete-event engine. A run is a value: it can be replayed bit for bit, cloned,
//! stepped, judged and explained.
//!
//! | module | supported for |
//! |---|---|
//! | [`scenario`] | reading scenarios and manifests: [`scenario::load()`] |
//! | [`lab`] | running, stepping, forking and judging: [`lab::Run`], [`lab::Timeline`], [`lab::Verdict`] |
//! | [`observe`] | the objects and metrics of a run |
//! | [`api`] | the Kubernetes types |
//! | [`kernel`] | the discrete-event engine on its own |
//! | [`raft`] | Raft on its own |
//!
//! ```
//! use std::sync::Arc;
//!
//! use prova::lab::{Run, RunOptions};
//! use prova::scenario::source::InMemorySources;
//! use prova::scenario::{Overrides, load};
//!
//! let text = r#"(title: "etcd", until: "10s", expect: [eventually(that: leader(etcd))])"#;
//! let loaded = load(&["s.ron"], &Overrides::default(), &InMemorySources::new().with("s.ron", text));
//! let plan = Arc::new(loaded.value.expect("a valid scenario"));
//! assert!(Run::new(plan, RunOptions::default()).expect("a checked plan").finish().passed());
//! ```
//!
//! `book/manual/library.md` has an example for each entry point, and `book/manual/architecture.md`
//! describes the modules that are hidden here. Without the feature `terminal` the library needs no
//! terminal, files or threads.

#![warn(missing_docs)]

#[cfg(feature = "terminal")]
#[doc(hidden)]
pub use prova_cli as cli;
#[doc(hidden)]
pub use prova_course as course;
#[doc(hidden)]
pub use prova_dashboard as dashboard;
#[doc(hidden)]
pub use prova_figures as figures;
#[cfg(feature = "terminal")]
#[doc(hidden)]
pub use prova_storm as storm;

#[doc(inline)]
pub use {
    prova_api as api, prova_kernel as kernel, prova_observe as observe, prova_raft as raft,
    prova_runner as lab, prova_scenario as scenario,
};
#[doc(hidden)]
pub use {
    prova_apiserver as apiserver, prova_autoscaler as autoscaler, prova_client as client,
    prova_cluster as cluster, prova_controllers as controllers, prova_etcd as etcd,
    prova_hosts as hosts, prova_narration as narration,
    prova_node::{kubelet, proxy, runtime},
    prova_scheduler as scheduler, prova_traffic as traffic, prova_wire as wire,
};

// These packages are exported under their names in earlier releases. `texts` is both a module and a macro.
#[cfg(feature = "terminal")]
#[doc(hidden)]
pub use prova_book_builder as book;
#[doc(hidden)]
pub use {
    prova_images as programs, prova_metrics_server as metrics, prova_narration as tell,
    prova_ui_texts::{self as texts, texts},
    prova_user_commands as kubectl,
};

/// The former name of [`kubectl`].
#[doc(hidden)]
pub mod operator {
    pub use prova_user_commands::UserCommands as Operator;
}

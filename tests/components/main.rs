//! The API server, the node, storage, the scheduler and work queues, each on its own.

mod apiserver;
#[path = "../dialogue/mod.rs"]
mod dialogue;
mod node;
mod scheduler;
mod storage;
mod workqueue;

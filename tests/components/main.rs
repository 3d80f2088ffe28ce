//! Component tests of the API server, node, storage, scheduler and work queues.

mod apiserver;
#[path = "../dialogue/mod.rs"]
mod dialogue;
mod node;
mod scheduler;
mod storage;
mod workqueue;

//! Component tests of the API server, node, storage, scheduler and work queues.

mod apiserver;
#[path = "../dialogue/mod.rs"]
mod dialogue;
mod node;
mod scheduler;
#[path = "../common/size.rs"]
pub mod size;
mod storage;
mod workqueue;

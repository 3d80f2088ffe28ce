//! The memory and disk that a node's pods use.
//!
//! | File | Contents |
//! |---|---|
//! | `node_usage` | memory pressure, disk usage and the OOM killer |
//! | `oom_score` | a process's OOM score adjustment |
//! | `tmpfs_size` | the size of a memory-backed emptyDir |

pub(super) mod node_usage;
pub(super) mod oom_score;
pub(super) mod tmpfs_size;

//! The memory and disk that a node's pods use.
//!
//! | File | Contents |
//! |---|---|
//! | `node_usage` `oom_score` `tmpfs_size` | memory and disk pressure |

pub(super) mod node_usage;
pub(super) mod oom_score;
pub(super) mod tmpfs_size;

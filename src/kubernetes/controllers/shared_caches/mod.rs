//! The caches and indexes that all controllers share.
//!
//! | File | Contents |
//! |---|---|
//! | `informers` `metadata_cache` `pod_counts_by_owner` `pods_by_pvc` `cache_event` | shared caches and indexes |

pub(super) mod cache_event;
pub mod informers;
pub(super) mod metadata_cache;
pub mod pod_counts_by_owner;
pub mod pods_by_pvc;

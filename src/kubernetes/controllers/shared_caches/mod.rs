//! The caches and indexes that all controllers share.
//!
//! | File | Contents |
//! |---|---|
//! | `informers` | one informer per kind, with its indexes |
//! | `cache_event` | a change in the caches, as delivered to controllers |
//! | `metadata_cache` | the metadata of kinds that no controller manages |
//! | `pod_counts_by_owner` | total and ready pod counts for each owner |
//! | `pods_by_pvc` | the pods that use each claim |

pub(super) mod cache_event;
pub mod informers;
pub(super) mod metadata_cache;
pub mod pod_counts_by_owner;
pub mod pods_by_pvc;

//! The API server's use of etcd: keys, transactions, encryption and the watch cache.
//!
//! | File | Contents |
//! |---|---|
//! | `write_txn` `etcd_keys` | etcd transactions and keys |
//! | `encryption_at_rest` | encryption at rest |
//! | `etcd_client` `watch_cache_sync` | the etcd client; keeping the caches in sync |
//! | `watchcache` `watches` | current state, history, watchers |
//! | `event_ttl_leases` `etcd_compaction` `bootstrap_objects` | TTL of Events, etcd compaction, bootstrap objects |

pub(super) mod bootstrap_objects;
pub(super) mod encryption_at_rest;
pub(super) mod etcd_client;
pub(super) mod etcd_compaction;
pub mod etcd_keys;
pub(super) mod event_ttl_leases;
pub(super) mod watch_cache_sync;
pub(super) mod watchcache;
pub(super) mod watches;
pub(super) mod write_txn;

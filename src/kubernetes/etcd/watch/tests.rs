//! Tests of individual watches.

use super::*;
use crate::kernel::SimTime;
use crate::store::StoreConfig;
use crate::wire::etcd::{CompactRequest, DeleteRangeRequest, Mutation, PutRequest, WatchFilters};

fn put(store: &mut MvccStore, key: &str) -> Vec<Event> {
    let put = Mutation::Put(Arc::new(PutRequest::new(key, "v")));
    store.apply(&put, SimTime::ZERO).events().to_vec()
}

fn delete(store: &mut MvccStore, range: KeyRange) -> Vec<Event> {
    let delete = Mutation::DeleteRange(Arc::new(DeleteRangeRequest::new(range)));
    store.apply(&delete, SimTime::ZERO).events().to_vec()
}

fn watch_all(start_revision: Revision) -> WatchCreateRequest {
    WatchCreateRequest { start_revision, ..WatchCreateRequest::new(KeyRange::all()) }
}

#[test]
fn filtered_events_produce_no_response() {
    let mut store = MvccStore::new(StoreConfig::default());
    let mut watch_hub = WatchHub::default();
    let filters = WatchFilters { no_put: true, no_delete: false };
    watch_hub.create(&store, 1_u8, WatchCreateRequest { filters, ..watch_all(0) });
    let events = put(&mut store, "a");
    assert!(watch_hub.notify(store.revision(), &events).is_empty());
    let events = delete(&mut store, KeyRange::all());
    assert_eq!(watch_hub.notify(store.revision(), &events).len(), 1);
}

#[test]
fn catch_up_batches_never_split_a_revision() {
    let mut store = MvccStore::new(StoreConfig::default());
    let revisions = 2 * WATCH_BATCH_MAX_REVISIONS + 1;
    for n in 0..revisions {
        put(&mut store, &format!("k{n}"));
    }
    delete(&mut store, KeyRange::all());
    let out = WatchHub::default().create(&store, 1_u8, watch_all(2));
    let lengths: Vec<_> = out.iter().map(|(_, r)| r.events.len()).collect();
    assert_eq!(lengths, [0, 1000, 1000, 1 + revisions]);
}

#[test]
fn watch_ids_are_unique_only_within_a_stream() {
    let store = MvccStore::new(StoreConfig::default());
    let mut watch_hub = WatchHub::default();
    let request = WatchCreateRequest { watch_id: 1, ..watch_all(0) };
    let ids = |out: WatchResponses<u8>| out[0].1.watch_id;
    assert_eq!(ids(watch_hub.create(&store, 1, request.clone())), 1);
    assert_eq!(ids(watch_hub.create(&store, 2, request.clone())), 1);
    assert_eq!(ids(watch_hub.create(&store, 1, watch_all(0))), 0);
    assert_eq!(ids(watch_hub.create(&store, 1, watch_all(0))), 2, "1 is taken");
    let refused = watch_hub.create(&store, 1, request);
    assert_eq!(refused[0].1.cancel_reason, Some(EtcdError::DuplicateWatchId));
    let empty = WatchCreateRequest::new(KeyRange::until("b", "a"));
    let refused = watch_hub.create(&store, 1, empty);
    assert_eq!(refused[0].1.cancel_reason, Some(EtcdError::EmptyWatcherRange));
    watch_hub.close(1);
    assert_eq!(watch_hub.len(), 1, "the other stream's");
    assert!(watch_hub.cancel(&store, 2, 1)[0].1.canceled && watch_hub.is_empty());
}

#[test]
fn progress_is_sent_only_to_idle_watchers_that_request_it() {
    let mut store = MvccStore::new(StoreConfig::default());
    let mut watch_hub = WatchHub::default();
    watch_hub.create(&store, 1_u8, WatchCreateRequest { progress_notify: true, ..watch_all(0) });
    watch_hub.create(&store, 1_u8, watch_all(0));
    assert_eq!(watch_hub.report_progress(&store).len(), 1);
    let events = put(&mut store, "a");
    watch_hub.notify(store.revision(), &events);
    assert!(watch_hub.report_progress(&store).is_empty(), "it has just got an event");
    let report = watch_hub.report_progress(&store);
    assert!(report[0].1.is_progress() && report[0].1.revision == 2);
}

#[test]
fn resync_sends_missed_events_or_the_compact_revision() {
    let mut leader = MvccStore::new(StoreConfig::default());
    put(&mut leader, "a");
    let mut watch_hub = WatchHub::default();
    watch_hub.create(&leader, 1_u8, watch_all(0));
    let events = put(&mut leader, "b");
    watch_hub.notify(leader.revision(), &events);
    put(&mut leader, "c");
    put(&mut leader, "d");
    let mut resynced = watch_hub.clone();
    let missed: Vec<_> = resynced.resync(&leader).iter().flat_map(|o| o.1.events.clone()).collect();
    assert_eq!(missed.iter().map(|e| &*e.kv.key).collect::<Vec<_>>(), ["c", "d"]);
    assert!(resynced.resync(&leader).is_empty(), "only once");
    let compact = CompactRequest { revision: 5, physical: true };
    leader.apply(&Mutation::Compact(compact), SimTime::ZERO);
    assert_eq!(watch_hub.resync(&leader)[0].1.compact_revision, 5);
}

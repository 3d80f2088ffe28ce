//! The watchers of one member's clients.
//!
//! A watcher first receives the history since its start revision, then each new revision as it is applied.
//! Events are never lost, duplicated or reordered, and a revision is never split across responses. Watchers
//! are local to a member and do not survive a crash.
//!
//! Simplified: slow clients are not modelled, so there are no "victim" watchers. Unsynced watchers catch up
//! immediately rather than in a 100 ms loop. Responses are not fragmented.
//!
//! Source: etcd-io/etcd:server/storage/mvcc/watchable_store.go, watcher_group.go and
//! server/etcdserver/api/v3rpc/watch.go.

use std::ops::Bound;
use std::sync::Arc;

use crate::kernel::{FixedMap, OrderedMap, Span};
use crate::store::MvccStore;
use crate::wire::etcd::{
    EtcdError, Event, EventType, Key, KeyRange, PROGRESS_WATCH_ID, RangeEnd, Revision,
    WatchCreateRequest, WatchId, WatchResponse,
};

/// The maximum number of revisions per catch-up response.
///
/// Source: etcd-io/etcd:server/storage/mvcc/watcher_group.go, `watchBatchMaxRevs`.
pub const WATCH_BATCH_MAX_REVISIONS: usize = 1000;

/// The interval of progress notifications for idle watchers that request them.
///
/// Source: etcd-io/etcd:server/etcdserver/api/v3rpc/watch.go, `progressReportInterval`.
pub const PROGRESS_REPORT_INTERVAL: Span = Span::mins(10);

/// The ID returned for a watch that could not be created.
///
/// Source: etcd-io/etcd:server/storage/mvcc/watcher.go, `InvalidWatchID`.
const INVALID_WATCH_ID: WatchId = -1;

type WatcherIndex = usize;

#[derive(Debug, Clone)]
struct Watcher<A> {
    client: A,
    id: WatchId,
    request: WatchCreateRequest,
    /// The lowest revision for which events are sent to this watcher.
    min_revision: Revision,
    /// Whether nothing was sent since the last progress report.
    idle: bool,
    /// The events collected for the revision being dispatched.
    pending: Vec<Event>,
}

impl<A> Watcher<A> {
    /// Applies the watcher's filters and its `prev_kv` option.
    fn filter_event(&self, event: &Event) -> Option<Event> {
        let filters = self.request.filters;
        let unwanted = match event.kind() {
            EventType::Put => filters.no_put,
            EventType::Delete => filters.no_delete,
        };
        if unwanted || event.kv.mod_revision < self.min_revision {
            return None;
        }
        let prev_kv = if self.request.prev_kv { event.prev_kv.clone() } else { None };
        Some(Event { kv: event.kv.clone(), prev_kv })
    }
}

/// The watchers on one client's stream.
#[derive(Debug, Clone, Default)]
struct EtcdWatchStream {
    watchers: OrderedMap<WatchId, WatcherIndex>,
    next_id: WatchId,
    /// The number of responses sent.
    sent: u32,
}

/// All watchers of a member, by client address `A`.
#[derive(Debug, Clone)]
pub struct WatchHub<A> {
    watchers: Vec<Option<Watcher<A>>>,
    free: Vec<WatcherIndex>,
    streams: OrderedMap<A, EtcdWatchStream>,
    /// Watchers of one key, in order of creation.
    key_watchers: FixedMap<Key, Vec<WatcherIndex>>,
    /// Watchers of a key prefix.
    prefixes: OrderedMap<Key, Vec<WatcherIndex>>,
    /// Whether any watched prefix is a prefix of another.
    nested: bool,
    /// Watchers of other ranges, grouped by range.
    ranges: Vec<(KeyRange, Vec<WatcherIndex>)>,
    /// The last revision dispatched.
    notified: Revision,
}

impl<A> Default for WatchHub<A> {
    fn default() -> Self {
        WatchHub {
            watchers: Vec::new(),
            free: Vec::new(),
            streams: OrderedMap::new(),
            key_watchers: FixedMap::default(),
            prefixes: OrderedMap::new(),
            nested: false,
            ranges: Vec::new(),
            notified: 0,
        }
    }
}

/// Responses and their recipients, in send order.
pub type WatchResponses<A> = Vec<(A, Arc<WatchResponse>)>;

impl<A: Copy + Ord> WatchHub<A> {
    /// Creates a watcher and returns the confirmation followed by past events. If the start revision is
    /// compacted, the watcher is cancelled with the compact revision.
    pub fn create(
        &mut self,
        store: &MvccStore,
        client: A,
        request: WatchCreateRequest,
    ) -> WatchResponses<A> {
        let created =
            WatchResponse { revision: store.revision(), created: true, ..WatchResponse::default() };
        let id = match self.allocate_watch_id(client, &request) {
            Ok(id) => id,
            Err(error) => {
                let refused = WatchResponse {
                    watch_id: INVALID_WATCH_ID,
                    canceled: true,
                    cancel_reason: Some(error),
                    ..created
                };
                return vec![(client, Arc::new(refused))];
            }
        };
        let next = store.revision() + 1;
        let start = if request.start_revision == 0 { next } else { request.start_revision };
        let watcher =
            Watcher { client, id, request, min_revision: start, idle: true, pending: Vec::new() };
        let index = self.add(watcher);
        let mut out = vec![(client, Arc::new(WatchResponse { watch_id: id, ..created }))];
        self.send_missed_events(store, index, start, &mut out);
        out
    }

    /// Cancels a watcher. An unknown ID gets no response.
    pub fn cancel(&mut self, store: &MvccStore, client: A, id: WatchId) -> WatchResponses<A> {
        let Some(index) = self.streams.get(&client).and_then(|s| s.watchers.get(&id)).copied()
        else {
            return Vec::new();
        };
        self.remove(index);
        let response = WatchResponse {
            watch_id: id,
            revision: store.revision(),
            canceled: true,
            ..WatchResponse::default()
        };
        vec![(client, Arc::new(response))]
    }

    /// Rejects a watch that requires a leader.
    pub(super) fn reject_watch_on_no_leader(
        &mut self,
        store: &MvccStore,
        client: A,
        request: &WatchCreateRequest,
    ) -> WatchResponses<A> {
        self.streams.entry(client).or_default();
        vec![(client, no_leader_response(store, request.watch_id))]
    }

    /// Cancels the watchers that require a leader.
    ///
    /// Simplified: upstream closes their whole stream.
    pub(super) fn cancel_watches_on_no_leader(&mut self, store: &MvccStore) -> WatchResponses<A> {
        let mut out = Vec::new();
        for index in 0..self.watchers.len() {
            if let Some(watcher) =
                self.watchers[index].as_ref().filter(|watcher| watcher.request.require_leader)
            {
                out.push((watcher.client, no_leader_response(store, watcher.id)));
                self.remove(index);
            }
        }
        out
    }

    /// Removes a client's stream and all its watchers.
    pub fn close(&mut self, client: A) {
        let indexes: Vec<WatcherIndex> = self
            .streams
            .get(&client)
            .map_or_else(Vec::new, |stream| stream.watchers.values().copied().collect());
        indexes.into_iter().for_each(|index| self.remove(index));
        self.streams.remove(&client);
    }

    /// The sequence number of the next response on a client's stream, if it has one.
    pub fn next_place(&mut self, client: A) -> Option<u32> {
        let stream = self.streams.get_mut(&client)?;
        let sequence = stream.sent;
        stream.sent = stream.sent.wrapping_add(1);
        Some(sequence)
    }

    /// Responds to a progress request.
    pub fn progress(&self, store: &MvccStore, client: A) -> WatchResponses<A> {
        let response = WatchResponse {
            watch_id: PROGRESS_WATCH_ID,
            revision: store.revision(),
            ..WatchResponse::default()
        };
        vec![(client, Arc::new(response))]
    }

    /// Sends progress notifications to idle watchers that requested them. Called every
    /// [`PROGRESS_REPORT_INTERVAL`].
    ///
    /// Simplified: all streams share one timer.
    pub fn report_progress(&mut self, store: &MvccStore) -> WatchResponses<A> {
        let mut out = Vec::new();
        for watcher in self.watchers.iter_mut().flatten().filter(|w| w.request.progress_notify) {
            if watcher.idle {
                let response = WatchResponse {
                    watch_id: watcher.id,
                    revision: store.revision(),
                    ..WatchResponse::default()
                };
                out.push((watcher.client, Arc::new(response)));
            }
            watcher.idle = true;
        }
        out
    }

    /// Dispatches the events of a newly applied revision.
    pub fn notify(&mut self, revision: Revision, events: &[Event]) -> WatchResponses<A> {
        self.notified = revision;
        if self.is_empty() {
            return Vec::new();
        }
        let mut touched: Vec<WatcherIndex> = Vec::new();
        let WatchHub { watchers, key_watchers, prefixes, nested, ranges, .. } = self;
        for event in events {
            let by_key = key_watchers.get(&event.kv.key).into_iter();
            let by_prefix = prefix_watchers_for_key(prefixes, &event.kv.key, *nested);
            let by_range = ranges.iter().filter(|(range, _)| range.contains(&event.kv.key));
            let by_range = by_prefix.chain(by_range.map(|(_, indexes)| indexes));
            for index in by_key.chain(by_range).flatten() {
                let Some(watcher) = watchers[*index].as_mut() else { continue };
                if let Some(event) = watcher.filter_event(event) {
                    if watcher.pending.is_empty() {
                        touched.push(*index);
                        // Allocate room for one event, because most revisions have only one.
                        watcher.pending = Vec::with_capacity(1);
                    }
                    watcher.pending.push(event);
                }
            }
        }
        let mut out = Vec::with_capacity(touched.len());
        for index in touched {
            let Some(watcher) = watchers[index].as_mut() else { continue };
            watcher.idle = false;
            let response = WatchResponse {
                watch_id: watcher.id,
                revision,
                events: std::mem::take(&mut watcher.pending),
                ..WatchResponse::default()
            };
            out.push((watcher.client, Arc::new(response)));
        }
        out
    }

    /// Sends every watcher the events that it missed when a snapshot replaced the store.
    pub fn resync(&mut self, store: &MvccStore) -> WatchResponses<A> {
        let mut out = Vec::new();
        let missed_from = self.notified + 1;
        for index in 0..self.watchers.len() {
            if let Some(watcher) = &self.watchers[index] {
                let start = watcher.min_revision.max(missed_from);
                self.send_missed_events(store, index, start, &mut out);
            }
        }
        self.notified = store.revision();
        out
    }

    pub fn len(&self) -> usize {
        self.watchers.len() - self.free.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Sends a watcher the events from `start` on, or cancels it if they are compacted.
    fn send_missed_events(
        &mut self,
        store: &MvccStore,
        index: WatcherIndex,
        start: Revision,
        out: &mut WatchResponses<A>,
    ) {
        let Some(watcher) = self.watchers[index].as_mut() else { return };
        if start > store.revision() {
            return;
        }
        if start < store.compacted() {
            let response = WatchResponse {
                watch_id: watcher.id,
                canceled: true,
                compact_revision: store.compacted(),
                ..WatchResponse::default()
            };
            out.push((watcher.client, Arc::new(response)));
            self.remove(index);
            return;
        }
        let events: Vec<Event> = store
            .events_since(start, &watcher.request.range)
            .filter_map(|event| watcher.filter_event(&event))
            .collect();
        watcher.min_revision = store.revision() + 1;
        for batch in batch_events(events) {
            watcher.idle = false;
            let response = WatchResponse {
                watch_id: watcher.id,
                revision: store.revision(),
                events: batch,
                ..WatchResponse::default()
            };
            out.push((watcher.client, Arc::new(response)));
        }
    }

    /// Validates a create request and picks its watch ID.
    fn allocate_watch_id(
        &mut self,
        client: A,
        request: &WatchCreateRequest,
    ) -> Result<WatchId, EtcdError> {
        // Open the stream even for a rejected watch, since the error is sent on it.
        let stream = self.streams.entry(client).or_default();
        if request.start_revision < 0 {
            return Err(EtcdError::Compacted);
        }
        if request.range.is_void() {
            return Err(EtcdError::EmptyWatcherRange);
        }
        if request.watch_id != 0 {
            let taken = stream.watchers.contains_key(&request.watch_id);
            return if taken { Err(EtcdError::DuplicateWatchId) } else { Ok(request.watch_id) };
        }
        while stream.watchers.contains_key(&stream.next_id) {
            stream.next_id += 1;
        }
        stream.next_id += 1;
        Ok(stream.next_id - 1)
    }

    fn add(&mut self, watcher: Watcher<A>) -> WatcherIndex {
        let (client, id, range) = (watcher.client, watcher.id, watcher.request.range.clone());
        let index = if let Some(index) = self.free.pop() {
            self.watchers[index] = Some(watcher);
            index
        } else {
            self.watchers.push(Some(watcher));
            self.watchers.len() - 1
        };
        self.streams.entry(client).or_default().watchers.insert(id, index);
        if range.is_single() {
            self.key_watchers.entry_or_insert_with(range.key, Vec::new).push(index);
        } else if range.end == RangeEnd::Prefix {
            self.prefixes.entry(range.key).or_default().push(index);
            self.nested = has_nested_prefixes(&self.prefixes);
        } else if let Some((_, indexes)) = self.ranges.iter_mut().find(|(r, _)| *r == range) {
            indexes.push(index);
        } else {
            self.ranges.push((range, vec![index]));
        }
        index
    }

    fn remove(&mut self, index: WatcherIndex) {
        let Some(watcher) = self.watchers[index].take() else { return };
        self.free.push(index);
        if let Some(stream) = self.streams.get_mut(&watcher.client) {
            stream.watchers.remove(&watcher.id);
        }
        let range = &watcher.request.range;
        if range.is_single() {
            let remaining = self.key_watchers.get_mut(&range.key).map(|indexes| {
                indexes.retain(|other| *other != index);
                indexes.len()
            });
            if remaining == Some(0) {
                self.key_watchers.remove(&range.key);
            }
        } else if range.end == RangeEnd::Prefix {
            if let Some(indexes) = self.prefixes.get_mut(&range.key) {
                indexes.retain(|other| *other != index);
                if indexes.is_empty() {
                    self.prefixes.remove(&range.key);
                    self.nested = has_nested_prefixes(&self.prefixes);
                }
            }
        } else {
            self.ranges.iter_mut().for_each(|(_, indexes)| indexes.retain(|other| *other != index));
            self.ranges.retain(|(_, indexes)| !indexes.is_empty());
        }
    }
}

fn no_leader_response(store: &MvccStore, watch_id: WatchId) -> Arc<WatchResponse> {
    Arc::new(WatchResponse {
        watch_id,
        revision: store.revision(),
        canceled: true,
        cancel_reason: Some(EtcdError::NoLeader),
        ..WatchResponse::default()
    })
}

/// The watchers of all prefixes of `key`, longest first, found without scanning every watched prefix. Unless
/// `nested`, only the greatest entry up to `key` can match.
fn prefix_watchers_for_key<'a>(
    prefixes: &'a OrderedMap<Key, Vec<WatcherIndex>>,
    key: &'a str,
    nested: bool,
) -> impl Iterator<Item = &'a Vec<WatcherIndex>> {
    let mut rest = Some(key);
    std::iter::from_fn(move || {
        loop {
            let (prefix, indexes) =
                prefixes.range::<str, _>((Bound::Unbounded, Bound::Included(rest?))).next_back()?;
            if !nested {
                rest = None;
                return key.starts_with(&**prefix).then_some(indexes);
            }
            let same = prefix.bytes().zip(key.bytes()).take_while(|(a, b)| a == b);
            let same = same.count();
            if same == prefix.len() {
                rest = shorter_prefix(key, same);
                return Some(indexes);
            }
            // Any other matching prefix can be no longer than the prefix that this entry and the key have in
            // common.
            rest = Some(truncate_key(key, same));
        }
    })
}

/// Returns whether one watched prefix starts with another. The map is sorted, so only adjacent entries are
/// compared.
fn has_nested_prefixes(prefixes: &OrderedMap<Key, Vec<WatcherIndex>>) -> bool {
    prefixes.keys().zip(prefixes.keys().skip(1)).any(|(prefix, next)| next.starts_with(&**prefix))
}

/// The longest prefix of `key` shorter than `length` bytes, if any.
fn shorter_prefix(key: &str, length: usize) -> Option<&str> {
    Some(truncate_key(key, length.checked_sub(1)?))
}

/// At most the first `length` bytes of `key`, in whole characters.
fn truncate_key(key: &str, length: usize) -> &str {
    (0..=length).rev().find_map(|length| key.get(..length)).unwrap_or_default()
}

/// Splits events into batches of at most [`WATCH_BATCH_MAX_REVISIONS`] revisions.
fn batch_events(events: Vec<Event>) -> Vec<Vec<Event>> {
    let mut batches: Vec<Vec<Event>> = Vec::new();
    let (mut revisions, mut last) = (0, 0);
    for event in events {
        let revision = event.kv.mod_revision;
        let new_revision = revision != last;
        last = revision;
        revisions += usize::from(new_revision);
        match batches.last_mut() {
            Some(batch) if revisions <= WATCH_BATCH_MAX_REVISIONS => batch.push(event),
            Some(_) | None => {
                batches.push(vec![event]);
                revisions = 1;
            }
        }
    }
    batches
}

#[cfg(test)]
mod tests;

//! The watchers of one member's clients.
//!
//! A watcher first gets what already happened since the revision it asked for, then every new
//! revision as it is applied. Nothing is lost, doubled or out of order, and a revision is never
//! split over two responses. Watchers are the member's own business: they are not replicated and
//! die with it.
//!
//! Simplified: a client that reads slowly is not modelled, so there are no "victims" whose
//! responses wait in the member, and a watcher of the past is served at once, not by a loop that
//! runs every 100 ms. Responses are not cut into fragments.
//!
//! Source: etcd-io/etcd:server/storage/mvcc/watchable_store.go, watcher_group.go and
//! server/etcdserver/api/v3rpc/watch.go.

use std::ops::Bound;
use std::sync::Arc;

use crate::etcd::store::Store;
use crate::kernel::{FixedMap, OrderedMap, Span};
use crate::wire::etcd::{
    EtcdError, Event, EventType, Key, KeyRange, PROGRESS_WATCH_ID, RangeEnd, Revision, WatchCreate,
    WatchId, WatchResponse,
};

/// The most revisions in one response to a watcher that catches up.
///
/// Source: etcd-io/etcd:server/storage/mvcc/watcher_group.go, `watchBatchMaxRevs`.
pub const WATCH_BATCH_MAX_REVISIONS: usize = 1000;

/// How often a quiet watcher that wants to know hears how far the store has come.
///
/// Source: etcd-io/etcd:server/etcdserver/api/v3rpc/watch.go, `progressReportInterval`.
pub const PROGRESS_REPORT_INTERVAL: Span = Span::mins(10);

/// The id in the answer to a watch that could not be created.
///
/// Source: etcd-io/etcd:server/storage/mvcc/watcher.go, `InvalidWatchID`.
const INVALID_WATCH_ID: WatchId = -1;

/// Where a watcher lies in the table of watchers.
type Place = usize;

/// One watcher.
#[derive(Debug, Clone)]
struct Watcher<A> {
    client: A,
    id: WatchId,
    wish: WatchCreate,
    /// Nothing below this revision is sent.
    min_revision: Revision,
    /// Whether nothing was sent since the last progress report.
    quiet: bool,
    /// What it gets of the revision that is being handed out; empty in between.
    pending: Vec<Event>,
}

impl<A> Watcher<A> {
    /// The event as this watcher wants it, if it wants it.
    fn select(&self, event: &Event) -> Option<Event> {
        let filters = self.wish.filters;
        let unwanted = match event.kind() {
            EventType::Put => filters.no_put,
            EventType::Delete => filters.no_delete,
        };
        if unwanted || event.kv.mod_revision < self.min_revision {
            return None;
        }
        let prev_kv = if self.wish.prev_kv { event.prev_kv.clone() } else { None };
        Some(Event { kv: event.kv.clone(), prev_kv })
    }
}

/// One client's stream of watchers.
#[derive(Debug, Clone, Default)]
struct Stream {
    watchers: OrderedMap<WatchId, Place>,
    next_id: WatchId,
    /// How many responses were sent on it.
    sent: u32,
}

/// All watchers of a member, by client address `A`.
#[derive(Debug, Clone)]
pub struct WatchHub<A> {
    watchers: Vec<Option<Watcher<A>>>,
    free: Vec<Place>,
    streams: OrderedMap<A, Stream>,
    /// Watchers of one key, in order of creation.
    singles: FixedMap<Key, Vec<Place>>,
    /// Watchers of all keys that begin with a text.
    prefixes: OrderedMap<Key, Vec<Place>>,
    /// Whether one of the prefixes begins another one.
    nested: bool,
    /// Watchers of another interval, equal intervals together.
    ranges: Vec<(KeyRange, Vec<Place>)>,
    /// Everything up to here was handed out.
    notified: Revision,
}

impl<A> Default for WatchHub<A> {
    fn default() -> Self {
        WatchHub {
            watchers: Vec::new(),
            free: Vec::new(),
            streams: OrderedMap::new(),
            singles: FixedMap::default(),
            prefixes: OrderedMap::new(),
            nested: false,
            ranges: Vec::new(),
            notified: 0,
        }
    }
}

/// What to send to whom, in this order.
pub type Outgoing<A> = Vec<(A, Arc<WatchResponse>)>;

impl<A: Copy + Ord> WatchHub<A> {
    /// Starts a watcher. The first response says so; what already happened follows. A watcher
    /// that asks for history below the floor is told the floor, and is gone again.
    pub fn create(&mut self, store: &Store, client: A, wish: WatchCreate) -> Outgoing<A> {
        let created =
            WatchResponse { revision: store.revision(), created: true, ..WatchResponse::default() };
        let id = match self.name(client, &wish) {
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
        let start = if wish.start_revision == 0 { next } else { wish.start_revision };
        let watcher =
            Watcher { client, id, wish, min_revision: start, quiet: true, pending: Vec::new() };
        let place = self.add(watcher);
        let mut out = vec![(client, Arc::new(WatchResponse { watch_id: id, ..created }))];
        self.catch_up(store, place, start, &mut out);
        out
    }

    /// Ends a watcher; no answer if there is none of that id.
    pub fn cancel(&mut self, store: &Store, client: A, id: WatchId) -> Outgoing<A> {
        let Some(place) = self.streams.get(&client).and_then(|s| s.watchers.get(&id)).copied()
        else {
            return Vec::new();
        };
        self.remove(place);
        let response = WatchResponse {
            watch_id: id,
            revision: store.revision(),
            canceled: true,
            ..WatchResponse::default()
        };
        vec![(client, Arc::new(response))]
    }

    /// Refuses a watcher that requires a leader.
    pub(super) fn refuse_without_leader(
        &mut self,
        store: &Store,
        client: A,
        wish: &WatchCreate,
    ) -> Outgoing<A> {
        self.streams.entry(client).or_default();
        vec![(client, without_leader(store, wish.watch_id))]
    }

    /// Ends the watchers that require a leader.
    ///
    /// Simplified: upstream ends their whole stream.
    pub(super) fn cancel_without_leader(&mut self, store: &Store) -> Outgoing<A> {
        let mut out = Vec::new();
        for place in 0..self.watchers.len() {
            if let Some(it) = self.watchers[place].as_ref().filter(|it| it.wish.require_leader) {
                out.push((it.client, without_leader(store, it.id)));
                self.remove(place);
            }
        }
        out
    }

    /// Forgets a client with all its watchers.
    pub fn close(&mut self, client: A) {
        let places: Vec<Place> = self
            .streams
            .get(&client)
            .map_or_else(Vec::new, |stream| stream.watchers.values().copied().collect());
        places.into_iter().for_each(|place| self.remove(place));
        self.streams.remove(&client);
    }

    /// The place of the next response on a client's stream; none if it has no stream.
    pub fn next_place(&mut self, client: A) -> Option<u32> {
        let stream = self.streams.get_mut(&client)?;
        let place = stream.sent;
        stream.sent = stream.sent.wrapping_add(1);
        Some(place)
    }

    /// Tells a client that asks how far its stream has come.
    #[must_use]
    pub fn progress(&self, store: &Store, client: A) -> Outgoing<A> {
        let response = WatchResponse {
            watch_id: PROGRESS_WATCH_ID,
            revision: store.revision(),
            ..WatchResponse::default()
        };
        vec![(client, Arc::new(response))]
    }

    /// Reports progress to the watchers that want to know and got nothing since the last time.
    /// The member calls this every [`PROGRESS_REPORT_INTERVAL`].
    ///
    /// Simplified: all streams share one rhythm, instead of counting from when each was opened.
    pub fn report_progress(&mut self, store: &Store) -> Outgoing<A> {
        let mut out = Vec::new();
        for watcher in self.watchers.iter_mut().flatten().filter(|w| w.wish.progress_notify) {
            if watcher.quiet {
                let response = WatchResponse {
                    watch_id: watcher.id,
                    revision: store.revision(),
                    ..WatchResponse::default()
                };
                out.push((watcher.client, Arc::new(response)));
            }
            watcher.quiet = true;
        }
        out
    }

    /// Hands out the events of a revision that has just been applied, in order.
    pub fn notify(&mut self, revision: Revision, events: &[Event]) -> Outgoing<A> {
        self.notified = revision;
        if self.is_empty() {
            return Vec::new();
        }
        let mut touched: Vec<Place> = Vec::new();
        let WatchHub { watchers, singles, prefixes, nested, ranges, .. } = self;
        for event in events {
            let of_key = singles.get(&event.kv.key).into_iter();
            let of_prefix = beginnings(prefixes, &event.kv.key, *nested);
            let of_range = ranges.iter().filter(|(range, _)| range.contains(&event.kv.key));
            let of_range = of_prefix.chain(of_range.map(|(_, places)| places));
            for place in of_key.chain(of_range).flatten() {
                let Some(watcher) = watchers[*place].as_mut() else { continue };
                if let Some(event) = watcher.select(event) {
                    if watcher.pending.is_empty() {
                        touched.push(*place);
                    }
                    watcher.pending.push(event);
                }
            }
        }
        let mut out = Vec::with_capacity(touched.len());
        for place in touched {
            let Some(watcher) = watchers[place].as_mut() else { continue };
            watcher.quiet = false;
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

    /// The store jumped ahead, because a snapshot replaced it: every watcher gets what it missed.
    pub fn resync(&mut self, store: &Store) -> Outgoing<A> {
        let mut out = Vec::new();
        let missed_from = self.notified + 1;
        for place in 0..self.watchers.len() {
            if let Some(watcher) = &self.watchers[place] {
                let start = watcher.min_revision.max(missed_from);
                self.catch_up(store, place, start, &mut out);
            }
        }
        self.notified = store.revision();
        out
    }

    /// How many watchers there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.watchers.len() - self.free.len()
    }

    /// Whether there is no watcher.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Sends a watcher what happened from `start` on, or ends it if that is no longer known.
    fn catch_up(&mut self, store: &Store, place: Place, start: Revision, out: &mut Outgoing<A>) {
        let Some(watcher) = self.watchers[place].as_mut() else { return };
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
            self.remove(place);
            return;
        }
        let events: Vec<Event> = store
            .events_since(start, &watcher.wish.range)
            .filter_map(|event| watcher.select(&event))
            .collect();
        watcher.min_revision = store.revision() + 1;
        for batch in batches(events) {
            watcher.quiet = false;
            let response = WatchResponse {
                watch_id: watcher.id,
                revision: store.revision(),
                events: batch,
                ..WatchResponse::default()
            };
            out.push((watcher.client, Arc::new(response)));
        }
    }

    /// The number of a new watcher on its client's stream.
    fn name(&mut self, client: A, wish: &WatchCreate) -> Result<WatchId, EtcdError> {
        // A refused watch still opens the stream on which its refusal is sent.
        let stream = self.streams.entry(client).or_default();
        if wish.start_revision < 0 {
            return Err(EtcdError::Compacted);
        }
        if wish.range.is_void() {
            return Err(EtcdError::EmptyWatcherRange);
        }
        if wish.watch_id != 0 {
            let taken = stream.watchers.contains_key(&wish.watch_id);
            return if taken { Err(EtcdError::DuplicateWatchId) } else { Ok(wish.watch_id) };
        }
        while stream.watchers.contains_key(&stream.next_id) {
            stream.next_id += 1;
        }
        stream.next_id += 1;
        Ok(stream.next_id - 1)
    }

    fn add(&mut self, watcher: Watcher<A>) -> Place {
        let (client, id, range) = (watcher.client, watcher.id, watcher.wish.range.clone());
        let place = if let Some(place) = self.free.pop() {
            self.watchers[place] = Some(watcher);
            place
        } else {
            self.watchers.push(Some(watcher));
            self.watchers.len() - 1
        };
        self.streams.entry(client).or_default().watchers.insert(id, place);
        if range.is_single() {
            self.singles.entry_or_insert_with(range.key, Vec::new).push(place);
        } else if range.end == RangeEnd::Prefix {
            self.prefixes.entry(range.key).or_default().push(place);
            self.nested = are_nested(&self.prefixes);
        } else if let Some((_, places)) = self.ranges.iter_mut().find(|(r, _)| *r == range) {
            places.push(place);
        } else {
            self.ranges.push((range, vec![place]));
        }
        place
    }

    fn remove(&mut self, place: Place) {
        let Some(watcher) = self.watchers[place].take() else { return };
        self.free.push(place);
        if let Some(stream) = self.streams.get_mut(&watcher.client) {
            stream.watchers.remove(&watcher.id);
        }
        let range = &watcher.wish.range;
        if range.is_single() {
            let left = self.singles.get_mut(&range.key).map(|places| {
                places.retain(|other| *other != place);
                places.len()
            });
            if left == Some(0) {
                self.singles.remove(&range.key);
            }
        } else if range.end == RangeEnd::Prefix {
            if let Some(places) = self.prefixes.get_mut(&range.key) {
                places.retain(|other| *other != place);
                if places.is_empty() {
                    self.prefixes.remove(&range.key);
                    self.nested = are_nested(&self.prefixes);
                }
            }
        } else {
            self.ranges.iter_mut().for_each(|(_, places)| places.retain(|other| *other != place));
            self.ranges.retain(|(_, places)| !places.is_empty());
        }
    }
}

fn without_leader(store: &Store, watch_id: WatchId) -> Arc<WatchResponse> {
    Arc::new(WatchResponse {
        watch_id,
        revision: store.revision(),
        canceled: true,
        cancel_reason: Some(EtcdError::NoLeader),
        ..WatchResponse::default()
    })
}

/// The watchers of the texts that `key` begins with, the longest first. Every text between two of
/// them is skipped, so a write is not compared with every watched prefix. Unless prefixes are
/// `nested`, only the last one up to the key can begin it.
fn beginnings<'a>(
    prefixes: &'a OrderedMap<Key, Vec<Place>>,
    key: &'a str,
    nested: bool,
) -> impl Iterator<Item = &'a Vec<Place>> {
    let mut rest = Some(key);
    std::iter::from_fn(move || {
        loop {
            let (prefix, places) =
                prefixes.range::<str, _>((Bound::Unbounded, Bound::Included(rest?))).next_back()?;
            if !nested {
                rest = None;
                return key.starts_with(&**prefix).then_some(places);
            }
            let same = prefix.bytes().zip(key.bytes()).take_while(|(one, other)| one == other);
            let same = same.count();
            if same == prefix.len() {
                rest = shorter(key, same);
                return Some(places);
            }
            // What is left can only begin the part that the two have in common.
            rest = Some(beginning(key, same));
        }
    })
}

/// Whether one of the prefixes begins another one. It then begins the next one already.
fn are_nested(prefixes: &OrderedMap<Key, Vec<Place>>) -> bool {
    prefixes.keys().zip(prefixes.keys().skip(1)).any(|(one, next)| next.starts_with(&**one))
}

/// The beginning of `key` that is shorter than `length`, if there is one.
fn shorter(key: &str, length: usize) -> Option<&str> {
    Some(beginning(key, length.checked_sub(1)?))
}

/// At most the first `length` bytes of `key`, in whole characters.
fn beginning(key: &str, length: usize) -> &str {
    (0..=length).rev().find_map(|length| key.get(..length)).unwrap_or_default()
}

/// Cuts events into responses of at most [`WATCH_BATCH_MAX_REVISIONS`] revisions.
fn batches(events: Vec<Event>) -> Vec<Vec<Event>> {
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

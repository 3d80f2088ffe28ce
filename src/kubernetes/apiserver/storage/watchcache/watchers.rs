//! The watchers of one kind, indexed so that dispatching a change visits only the relevant ones.
//!
//! With 5,000 kubelets each watching their node's pods, a change must reach one watcher without checking the
//! rest. So each watcher is in exactly one index: by node, by name, by namespace, or (nearly) unfiltered.

use crate::api::{Object, Str};
use crate::kernel::{FixedMap, OrderedSet, SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::api::{
    ApiReply, FieldSelector, ListWatchScope, WatchChange, WatchEvent, WatchId, WatchRateLimit,
};
use crate::wire::apiserver_messages::ApiServerTimer;

use super::batching::{WatchBatch, combine_changes};
use super::history::CacheEvent;
use super::selector_matching::{
    has_selectors, in_namespace, is_unfiltered, matches_scope, with_resource_version,
};
use crate::actor::timer_message;
use crate::client_connections::ClientConnections;

/// The range of watch timeouts that informers request. These timeouts are one sixth as long as the server's.
///
/// Simplified: informers do not renew their watches as long as every client would pass authorization again.
/// Source: kubernetes/client-go:tools/cache/reflector.go `defaultMinWatchTimeout`.
const INFORMER_TIMEOUT_RANGE: (Span, Span) = (Span::mins(5), Span::mins(10));

/// The approximate interval between bookmarks for idle watchers.
/// Source: kubernetes/apiserver:pkg/storage/cacher/cacher.go, `defaultBookmarkFrequency`.
const BOOKMARK_PERIOD: Span = Span::secs(60);
/// The number of maintenance rounds needed to check every watcher once. One round runs each second.
pub(crate) const MAINTENANCE_ROUNDS: usize = 60;

/// One client's watch.
#[derive(Clone, Debug)]
pub(crate) struct CacheWatcher {
    pub(crate) client: Slot,
    pub(crate) watch: WatchId,
    pub(crate) scope: ListWatchScope,
    /// The rate limit for batched delivery. Applies only to unfiltered watches.
    pace: Option<WatchRateLimit>,
    /// All changes up to this version were sent or filtered out.
    pub(crate) version: u64,
    /// When the server ends the stream.
    pub(crate) closes_at: SimTime,
    /// The informer's watch timeout, and the time of its next renewal.
    renewal: (Span, SimTime),
    last_sent: SimTime,
    sequence: u32,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct WatcherRegistry {
    slots: Vec<Option<CacheWatcher>>,
    free: Vec<u32>,
    unfiltered: OrderedSet<u32>,
    /// The unfiltered watchers that receive changes in batches.
    batches: Vec<WatchBatch>,
    by_namespace: FixedMap<Str, OrderedSet<u32>>,
    by_name: FixedMap<Str, OrderedSet<u32>>,
    by_node: FixedMap<Str, OrderedSet<u32>>,
    /// A reusable buffer that avoids an allocation per change.
    scratch: Vec<u32>,
}

impl CacheWatcher {
    pub(crate) fn new(
        client: Slot,
        watch: WatchId,
        scope: ListWatchScope,
        version: u64,
        now: SimTime,
        closes_at: SimTime,
    ) -> Self {
        let timeout = Span::nanos(closes_at.since(now).as_nanos() / 6)
            .clamp(INFORMER_TIMEOUT_RANGE.0, INFORMER_TIMEOUT_RANGE.1);
        let renewal = (timeout, now + timeout);
        CacheWatcher {
            client,
            watch,
            scope,
            pace: None,
            version,
            closes_at,
            renewal,
            last_sent: now,
            sequence: 0,
        }
    }

    pub(crate) fn with_pace(self, pace: Option<WatchRateLimit>) -> Self {
        let pace = pace.filter(|_| is_unfiltered(&self.scope));
        CacheWatcher { pace, ..self }
    }

    pub(crate) fn send(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
        change: WatchChange,
    ) {
        self.last_sent = cx.now();
        let event = WatchEvent { watch: self.watch, place: self.sequence, change };
        conns.send(cx, self.client, ApiReply::Watch(event));
        self.sequence = self.sequence.wrapping_add(1);
    }

    /// Sends a change to the watcher. An object that stops matching the watch is reported as `Deleted`, and
    /// one that starts matching is reported as `Added`.
    pub(crate) fn send_if_newer(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
        change: &CacheEvent,
    ) {
        if change.version > self.version {
            self.version = change.version;
            self.send_change(cx, conns, change);
        }
    }

    /// Like [`CacheWatcher::send_if_newer`] without the version check, for revisions with several changes.
    pub(crate) fn send_change(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
        change: &CacheEvent,
    ) {
        // An object's namespace never changes, so checking one version is enough.
        let Some(object) = change.new.as_ref().or(change.old.as_ref()) else { return };
        if !in_namespace(&self.scope, object) {
            return;
        }
        let filtered = has_selectors(&self.scope);
        let in_scope = |object: &Object| !filtered || matches_scope(&self.scope, object);
        let before = change.old.as_ref().filter(|object| in_scope(object));
        let after = change.new.as_ref().filter(|object| in_scope(object));
        let event = match (before, after) {
            (None, Some(new)) => WatchChange::Added(new.clone()),
            (Some(_), Some(new)) => WatchChange::Modified(new.clone()),
            (Some(old), None) if change.new.is_none() => WatchChange::Deleted(old.clone()),
            (Some(old), None) => WatchChange::Deleted(with_resource_version(old, change.version)),
            (None, None) => return,
        };
        self.send(cx, conns, event);
    }
}

impl WatcherRegistry {
    pub(crate) fn add(&mut self, watcher: CacheWatcher) -> u32 {
        let id = self.free.pop().unwrap_or_else(|| {
            self.slots.push(None);
            u32::try_from(self.slots.len() - 1).expect("fewer than 2^32 watchers")
        });
        self.index_set_mut(&watcher).insert(id);
        self.slots[id as usize] = Some(watcher);
        id
    }

    pub(crate) fn remove(&mut self, id: u32) {
        let Some(watcher) = self.slots.get_mut(id as usize).and_then(Option::take) else { return };
        self.index_set_mut(&watcher).remove(&id);
        self.free.push(id);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.slots.len() == self.free.len()
    }

    /// The index set that holds this watcher.
    fn index_set_mut(&mut self, watcher: &CacheWatcher) -> &mut OrderedSet<u32> {
        if let Some(pace) = watcher.pace {
            let existing = self.batches.iter().position(|group| group.pace == pace);
            let index = existing.unwrap_or_else(|| {
                self.batches.push(WatchBatch::new(pace));
                self.batches.len() - 1
            });
            return &mut self.batches[index].watchers;
        }
        match (&watcher.scope.field, &watcher.scope.namespace) {
            (Some(FieldSelector::NodeName(node)), _) => {
                self.by_node.entry_or_insert_with(node.clone(), OrderedSet::new)
            }
            (Some(FieldSelector::Name(name)), _) => {
                self.by_name.entry_or_insert_with(name.clone(), OrderedSet::new)
            }
            (None, Some(namespace)) => {
                self.by_namespace.entry_or_insert_with(namespace.clone(), OrderedSet::new)
            }
            (None, None) => &mut self.unfiltered,
        }
    }

    /// Sends a change to all matching watchers. `same_revision` is true if the previous change had the same
    /// revision.
    pub(crate) fn dispatch_change(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
        (change, same_revision): (&CacheEvent, bool),
    ) {
        if self.is_empty() {
            return;
        }
        let Some(object) = change.new.as_ref().or(change.old.as_ref()) else { return };
        let mut interested = std::mem::take(&mut self.scratch);
        interested.clear();
        interested.extend(&self.unfiltered);
        let meta = object.meta();
        interested.extend(self.by_namespace.get(&meta.namespace).into_iter().flatten());
        interested.extend(self.by_name.get(&meta.name).into_iter().flatten());
        let node = |object: &Option<Object>| object.as_ref().and_then(super::node_name).cloned();
        let (before, after) = (node(&change.old), node(&change.new));
        if let Some(before) = before.filter(|before| after.as_ref() != Some(before)) {
            interested.extend(self.by_node.get(&before).into_iter().flatten());
        }
        if let Some(after) = after {
            interested.extend(self.by_node.get(&after).into_iter().flatten());
        }
        for id in &interested {
            if let Some(watcher) = &mut self.slots[*id as usize] {
                if same_revision && watcher.version == change.version {
                    watcher.send_change(cx, conns, change);
                } else {
                    watcher.send_if_newer(cx, conns, change);
                }
            }
        }
        self.scratch = interested;
        self.add_to_batches(cx, conns, change);
    }

    /// Adds a change to each batch, and flushes now or sets a timer.
    fn add_to_batches(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
        change: &CacheEvent,
    ) {
        let now = cx.now();
        let mut due = false;
        for wait in self.batches.iter_mut().filter_map(|group| group.push(change, now)) {
            due |= wait.is_zero();
            let object = change.new.as_ref().or(change.old.as_ref());
            let kind = object.and_then(|object| u8::try_from(object.kind().index()).ok());
            if let Some(kind) = kind.filter(|_| !wait.is_zero()) {
                cx.after(wait, timer_message(ApiServerTimer::Gathered(kind)));
            }
        }
        if due {
            self.flush_batches(cx, conns);
        }
    }

    /// Sends each pending batch of changes if its rate limit allows.
    pub(crate) fn flush_batches(&mut self, cx: &mut Cx<'_>, conns: &mut ClientConnections) {
        let now = cx.now();
        for group in &mut self.batches {
            if !group.has_pending() || !group.time_until_next_send(now).is_zero() {
                continue;
            }
            let changes = group.take_pending(now);
            let (Some(first), Some(last)) = (changes.first(), changes.last()) else { continue };
            let Some(batch) = combine_changes(&changes) else { continue };
            for id in &group.watchers {
                let Some(watcher) = &mut self.slots[*id as usize] else { continue };
                if watcher.version < first.version {
                    watcher.version = last.version;
                    watcher.send(cx, conns, batch.clone());
                } else {
                    // This watcher joined mid-batch and has already received some of the changes.
                    changes.iter().for_each(|change| watcher.send_if_newer(cx, conns, change));
                }
            }
        }
    }

    pub(crate) fn close_all(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
    ) -> Vec<(Slot, WatchId)> {
        let mut closed = Vec::new();
        for mut watcher in std::mem::take(self).slots.into_iter().flatten() {
            watcher.send(cx, conns, WatchChange::Closed);
            closed.push((watcher.client, watcher.watch));
        }
        closed
    }

    /// Whether any watcher is due for a bookmark or an expiry check in this round of periodic maintenance.
    /// Most kinds have few watchers, so most rounds can be skipped.
    pub(crate) fn is_visited_in(&self, round: usize) -> bool {
        round % MAINTENANCE_ROUNDS < self.slots.len()
    }

    /// Visits one in [`MAINTENANCE_ROUNDS`] watchers, closing expired watches and sending bookmarks to idle
    /// ones. With `force_renewal`, watches also close at their informer's timeout. Returns the closed
    /// watches.
    pub(crate) fn send_bookmarks_and_expire(
        &mut self,
        cx: &mut Cx<'_>,
        conns: &mut ClientConnections,
        round: usize,
        revision: u64,
        force_renewal: bool,
    ) -> Vec<(Slot, WatchId)> {
        let mut ended = Vec::new();
        let mut expired = Vec::new();
        let has_pending = self.batches.iter().any(WatchBatch::has_pending);
        for index in (round % MAINTENANCE_ROUNDS..self.slots.len()).step_by(MAINTENANCE_ROUNDS) {
            let Some(watcher) = &mut self.slots[index] else { continue };
            let now = cx.now();
            let is_renewed = watcher.renewal.1 <= now;
            if is_renewed {
                watcher.renewal.1 = now + watcher.renewal.0;
            }
            if watcher.closes_at <= now || is_renewed && force_renewal {
                watcher.send(cx, conns, WatchChange::Closed);
                ended.push((watcher.client, watcher.watch));
                expired.extend(u32::try_from(index));
            } else if now.since(watcher.last_sent) >= BOOKMARK_PERIOD
                && watcher.version < revision
                && !(watcher.pace.is_some() && has_pending)
            {
                watcher.version = revision;
                watcher.send(cx, conns, WatchChange::Bookmark(revision));
            }
        }
        expired.into_iter().for_each(|index| self.remove(index));
        ended
    }
}

//! Watch handling: the clients' watches on this server, and this server's watches on etcd.

use crate::api::Kind;
use crate::kernel::{OrderedMap, SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::api::{ApiReply, WatchChange, WatchEvent, WatchId, WatchStartRequest};
use crate::wire::etcd::{
    Event, KeyRange, PROGRESS_WATCH_ID, Revision, WatchCreateRequest, WatchRequest, WatchResponse,
};

use super::etcd_keys;
use super::watchcache::{CacheEvent, CacheSyncState, CacheWatcher, with_resource_version};
use super::write_txn::{decode_object, resource_version};
use crate::actor::{ApiServer, WATCH_TIMEOUT, has_watch_cache};
use crate::auth::auth_filter::AuthFilterInterruption;
use crate::auth::authorize::AuthzAttributes;
use crate::awaiting_authorization_webhook::AuthzWaiter;

/// The number of housekeeping rounds between progress requests, which keep bookmarks advancing for kinds that
/// do not change.
/// Source: etcd's `--experimental-watch-progress-notify-interval`, which kubeadm sets to 5 s.
const PROGRESS_ROUNDS: usize = 5;

/// The recipient of an etcd watch's events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EtcdWatchConsumer {
    Cache(Kind),
    /// A client that watches an uncached kind.
    Client(Slot, WatchId),
}

/// Identifies whether a client's watch is served by the watch cache or directly by etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WatchLocation {
    /// The watch is served by a watch cache. Holds the kind and the watcher ID.
    Cache(Kind, u32),
    /// Served by a dedicated etcd watch with this ID.
    Direct(i64),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ClientWatches {
    locations: OrderedMap<(Slot, WatchId), WatchLocation>,
    direct: OrderedMap<(Slot, WatchId), (Kind, CacheWatcher)>,
}

impl ClientWatches {
    pub(crate) fn remove_ended(&mut self, ended: &[(Slot, WatchId)]) {
        for id in ended {
            self.locations.remove(id);
        }
    }
}

impl ApiServer {
    /// Starts a client watch, replacing any with the same ID.
    ///
    /// The watch is closed immediately if it is unauthorized or its cache is not ready.
    pub(crate) fn start_watch(&mut self, cx: &mut Cx<'_>, client: Slot, start: WatchStartRequest) {
        let id = (client, start.watch);
        self.stop_watch(cx, id);
        let kind = start.kind;
        let allowed = match self.authorize_watch(cx, &start) {
            Err(AuthFilterInterruption::NeedsWebhook(review)) => {
                return self.send_access_review(
                    cx,
                    review,
                    AuthzWaiter::Watch(client, Box::new(start)),
                );
            }
            result => result.is_ok(),
        };
        if !allowed || has_watch_cache(kind) && !self.caches[kind.index()].is_ready() {
            let event = WatchEvent { watch: start.watch, place: 0, change: WatchChange::Closed };
            self.connections.send(cx, client, ApiReply::Watch(event));
            return;
        }
        let closes_at = self.random_watch_deadline(cx);
        let watcher =
            CacheWatcher::new(client, start.watch, start.scope, start.from, cx.now(), closes_at);
        let watcher = watcher.with_pace(start.pace);
        if has_watch_cache(kind) {
            let cache = &mut self.caches[kind.index()];
            if let Some(index) = cache.add_watcher(cx, &mut self.connections, watcher) {
                self.watching.locations.insert(id, WatchLocation::Cache(kind, index));
            }
        } else {
            self.watching.direct.insert(id, (kind, watcher));
            self.start_direct_watch(cx, id);
        }
    }

    fn authorize_watch(
        &mut self,
        cx: &mut Cx<'_>,
        start: &WatchStartRequest,
    ) -> Result<(), AuthFilterInterruption> {
        let scope = Some(&start.scope);
        let namespace = start.scope.namespace.as_deref().unwrap_or_default();
        let (verb, subresource, name) =
            ("watch", "", crate::auth::authorize::selected_name(&start.scope));
        let attrs = AuthzAttributes {
            verb,
            resource: start.kind.into(),
            subresource,
            namespace,
            name,
            scope,
        };
        let caller = (&start.user, start.login.as_deref());
        let identity = self.authenticate_and_authorize(cx.now(), caller, &attrs)?;
        self.audit_watch(cx, start, &identity);
        Ok(())
    }

    /// Picks a deadline between one and two times `min_request_timeout` from now.
    fn random_watch_deadline(&self, cx: &mut Cx<'_>) -> SimTime {
        let timeout = self.config.min_request_timeout;
        let extra = cx.chance(WATCH_TIMEOUT).below(timeout.as_nanos());
        cx.now() + timeout + Span::nanos(extra)
    }

    pub(crate) fn stop_watch(&mut self, cx: &mut Cx<'_>, id: (Slot, WatchId)) {
        self.cancel_pending_watches(id.0, Some(id.1));
        match self.watching.locations.remove(&id) {
            Some(WatchLocation::Cache(kind, index)) => {
                self.caches[kind.index()].watchers.remove(index)
            }
            Some(WatchLocation::Direct(watch)) => {
                self.watching.direct.remove(&id);
                self.etcd_watches.remove(&watch);
                self.etcd.send_watch_request(cx, WatchRequest::Cancel(watch));
            }
            None => {}
        }
    }

    /// Removes the watches of a disconnected client.
    ///
    /// Dedicated etcd watches are canceled lazily, on their next event.
    pub(crate) fn remove_client_watches(&mut self, client: Slot) {
        self.cancel_pending_watches(client, None);
        while let Some((&id, &location)) =
            self.watching.locations.range((client, 0)..=(client, WatchId::MAX)).next()
        {
            self.watching.locations.remove(&id);
            match location {
                WatchLocation::Cache(kind, index) => {
                    self.caches[kind.index()].watchers.remove(index)
                }
                WatchLocation::Direct(_) => drop(self.watching.direct.remove(&id)),
            }
        }
    }

    /// Sends bookmarks and closes expired watches. Runs once a second on a subset of the watches.
    pub(crate) fn maintain_watches(&mut self, cx: &mut Cx<'_>) {
        let round = (self.round, self.misses_roles());
        for kind in self.watched_kinds() {
            let cache = &mut self.caches[kind.index()];
            if !cache.watchers.is_visited_in(self.round) {
                continue;
            }
            for ended in cache.maintain_watchers(cx, &mut self.connections, round) {
                self.watching.locations.remove(&ended);
            }
        }
        let now = cx.now();
        let expired = |(id, (_, watcher)): (&_, &(Kind, CacheWatcher))| {
            (watcher.closes_at <= now).then_some(*id)
        };
        let ended: Vec<_> = self.watching.direct.iter().filter_map(expired).collect();
        for id in ended {
            if let Some((_, watcher)) = self.watching.direct.get_mut(&id) {
                watcher.send(cx, &mut self.connections, WatchChange::Closed);
            }
            self.stop_watch(cx, id);
        }
        if self.next_stream_seq.is_some() && self.round.is_multiple_of(PROGRESS_ROUNDS) {
            self.etcd.send_watch_request(cx, WatchRequest::Progress);
        }
    }

    /// Creates the etcd watch for a cache, starting after the cache's revision.
    pub(crate) fn start_cache_watch(&mut self, cx: &mut Cx<'_>, kind: Kind) {
        let watch = self.allocate_watch_id(EtcdWatchConsumer::Cache(kind));
        let cache = &mut self.caches[kind.index()];
        self.etcd_watches.remove(&cache.etcd_watch);
        cache.etcd_watch = watch;
        cache.is_confirmed = false;
        self.stream_since = cx.now();
        cache.sync = CacheSyncState::Watching;
        let range = KeyRange::prefix(etcd_keys::key_prefix_for_kind(kind));
        let start_revision = next_revision(cache.revision);
        let create = watch_create_request(watch, range, start_revision);
        self.etcd.send_watch_request(cx, WatchRequest::Create(create));
    }

    /// Creates a dedicated etcd watch for a client that watches an uncached kind.
    fn start_direct_watch(&mut self, cx: &mut Cx<'_>, id: (Slot, WatchId)) {
        let watch = self.allocate_watch_id(EtcdWatchConsumer::Client(id.0, id.1));
        let Some((kind, watcher)) = self.watching.direct.get(&id) else { return };
        if let Some(WatchLocation::Direct(old)) =
            self.watching.locations.insert(id, WatchLocation::Direct(watch))
        {
            self.etcd_watches.remove(&old);
        }
        let namespace = watcher.scope.namespace.as_ref();
        let range = KeyRange::prefix(etcd_keys::list_prefix(*kind, namespace));
        let start_revision = if watcher.version == 0 { 0 } else { next_revision(watcher.version) };
        let create = WatchCreateRequest {
            prev_kv: true,
            ..watch_create_request(watch, range, start_revision)
        };
        self.etcd.send_watch_request(cx, WatchRequest::Create(create));
    }

    /// Allocates an etcd watch ID that is unique across streams.
    fn allocate_watch_id(&mut self, consumer: EtcdWatchConsumer) -> i64 {
        let watch = self.next_etcd_watch;
        self.next_etcd_watch += 1;
        self.etcd_watches.insert(watch, consumer);
        watch
    }

    /// Recreates all etcd watches on a new stream.
    pub(crate) fn recreate_etcd_watches(&mut self, cx: &mut Cx<'_>) {
        self.etcd.send_watch_request(cx, WatchRequest::CloseStream);
        self.next_stream_seq = None;
        self.stream_since = cx.now();
        for kind in self.watched_kinds() {
            if self.caches[kind.index()].sync == CacheSyncState::Watching {
                self.start_cache_watch(cx, kind);
            }
        }
        let direct: Vec<_> = self.watching.direct.keys().copied().collect();
        for id in direct {
            self.start_direct_watch(cx, id);
        }
    }

    pub(crate) fn handle_watch_response(&mut self, cx: &mut Cx<'_>, response: &WatchResponse) {
        match self.next_stream_seq {
            Some(sequence) if sequence == response.place => {
                self.next_stream_seq = Some(sequence.wrapping_add(1))
            }
            // A response was lost, so restart all watches from their current revisions.
            Some(_) => return self.restart_stream(cx),
            None if self.is_stream_start(response) => self.next_stream_seq = Some(1),
            None => return,
        }
        if response.watch_id == PROGRESS_WATCH_ID {
            for kind in self.watched_kinds() {
                if self.caches[kind.index()].is_confirmed {
                    self.caches[kind.index()].advance_to(resource_version(response.revision));
                    self.serve_waiting_reads(cx, kind);
                }
            }
            return;
        }
        match self.etcd_watches.get(&response.watch_id).copied() {
            Some(EtcdWatchConsumer::Cache(kind)) => self.apply_to_cache(cx, kind, response),
            Some(EtcdWatchConsumer::Client(client, watch)) => {
                self.forward_to_client(cx, (client, watch), response)
            }
            None if !response.canceled => {
                self.etcd.send_watch_request(cx, WatchRequest::Cancel(response.watch_id));
            }
            None => {}
        }
    }

    /// Whether a response is the first of the new stream: it has sequence number 0 and belongs to a current
    /// watch.
    fn is_stream_start(&self, response: &WatchResponse) -> bool {
        response.place == 0 && self.etcd_watches.contains(&response.watch_id)
    }

    fn apply_to_cache(&mut self, cx: &mut Cx<'_>, kind: Kind, response: &WatchResponse) {
        let cache = &mut self.caches[kind.index()];
        if response.canceled {
            cache.is_confirmed = false;
            self.etcd_watches.remove(&response.watch_id);
            if response.compact_revision == 0 {
                return self.on_member_unavailable(cx);
            }
            return self.request_kind_list(cx, kind);
        }
        cache.is_confirmed |= response.created;
        let applied = cache.revision;
        for event in &response.events {
            // Skip events that were already received before a failover.
            if resource_version(event.kv.mod_revision) > applied {
                cache.apply(cx, &mut self.connections, &event.kv);
            }
        }
        if response.is_progress() {
            cache.advance_to(resource_version(response.revision));
        }
        if !response.events.is_empty() {
            let keys = response.events.iter();
            self.update_policy(
                kind,
                keys.filter_map(|event| etcd_keys::parse_key(kind, &event.kv.key)),
            );
            self.reload_dynamic_configuration(kind);
        }
        self.serve_waiting_reads(cx, kind);
    }

    pub(crate) fn serve_waiting_reads(&mut self, cx: &mut Cx<'_>, kind: Kind) {
        for call in self.caches[kind.index()].take_ready_reads() {
            self.on_cache_caught_up(cx, call);
        }
    }

    fn forward_to_client(
        &mut self,
        cx: &mut Cx<'_>,
        id: (Slot, WatchId),
        response: &WatchResponse,
    ) {
        let Some((_, watcher)) = self.watching.direct.get_mut(&id) else {
            self.etcd_watches.remove(&response.watch_id);
            self.etcd.send_watch_request(cx, WatchRequest::Cancel(response.watch_id));
            return;
        };
        if response.canceled {
            if response.compact_revision == 0 {
                return self.on_member_unavailable(cx);
            }
            watcher.send(cx, &mut self.connections, WatchChange::Expired);
            return self.stop_watch(cx, id);
        }
        for event in &response.events {
            if let Some(change) = change_from_event(event) {
                watcher.send_change(cx, &mut self.connections, &change);
            }
        }
        if let Some(last) = response.events.last() {
            watcher.version = resource_version(last.kv.mod_revision);
        }
    }
}

fn next_revision(version: u64) -> Revision {
    Revision::try_from(version + 1).unwrap_or(Revision::MAX)
}

/// Builds a watch that is canceled when its member has no leader, so that it can move to another member.
///
/// Simplified: the cache then resumes from its revision. Upstream relists.
/// Source: kubernetes/apiserver:pkg/storage/etcd3/store.go, `watchContext`.
fn watch_create_request(watch_id: i64, range: KeyRange, start_revision: i64) -> WatchCreateRequest {
    WatchCreateRequest {
        watch_id,
        start_revision,
        require_leader: true,
        ..WatchCreateRequest::new(range)
    }
}

fn change_from_event(event: &Event) -> Option<CacheEvent> {
    let revision = resource_version(event.kv.mod_revision);
    let before = event.prev_kv.as_ref().and_then(|pair| decode_object(pair));
    if event.kv.is_tombstone() {
        let old = with_resource_version(&before?, revision);
        return Some(CacheEvent { version: revision, old: Some(old), new: None });
    }
    Some(CacheEvent { version: revision, old: before, new: decode_object(&event.kv) })
}

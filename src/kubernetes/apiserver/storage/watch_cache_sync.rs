//! Keeps the watch caches in sync with etcd: initial lists, relists after a loss, and failover to
//! another member.

use crate::api::Kind;
use crate::kernel::{Slot, Span};
use crate::wire::Cx;
use crate::wire::apiserver_messages::ApiServerTimer;
use crate::wire::etcd::{
    EtcdRequest, EtcdResponse, EtcdResult, KeyRange, RangeRequest, WatchRequest,
};

use super::etcd_client::EtcdRequester;
use super::etcd_keys;
use super::watchcache::CacheSyncState;
use super::write_txn::resource_version;
use crate::actor::{ApiServer, timer_message};
use crate::status_errors;

/// The delay before retrying a list.
/// Source: kubernetes/client-go:tools/cache/reflector.go (800 ms and more, with jitter).
const LIST_RETRY: Span = Span::secs(1);
/// The delay between a failover and recreating the watches.
const REWATCH_DELAY: Span = Span::millis(500);
/// The interval between progress requests while reads are waiting.
/// Source: kubernetes/apiserver:pkg/storage/etcd3/watcher.go, `progressRequestPeriod`.
const PROGRESS_PERIOD: Span = Span::millis(100);
/// A watch that etcd has not confirmed within this time is considered lost.
const CONFIRM_TIMEOUT: Span = Span::secs(5);
/// The maximum time that a read waits for the cache to catch up.
/// Source: kubernetes/apiserver:pkg/storage/cacher/watch_cache.go, `blockTimeout`.
const FRESH_TIMEOUT: Span = Span::secs(3);

/// [`ApiServerTimer::Retry`]: recreate the watches after a failover.
const REWATCH: u8 = 250;
/// [`ApiServerTimer::Retry`]: request a progress notification.
const PROGRESS: u8 = 251;
/// [`ApiServerTimer::Retry`]: create the bootstrap objects.
pub(crate) const BOOT: u8 = 252;

impl ApiServer {
    pub(crate) fn request_kind_list(&mut self, cx: &mut Cx<'_>, kind: Kind) {
        self.caches[kind.index()].sync = CacheSyncState::Listing;
        let range = RangeRequest::new(KeyRange::prefix(etcd_keys::key_prefix_for_kind(kind)));
        self.etcd.send_request(cx, EtcdRequester::List(kind), EtcdRequest::Range(range));
    }

    /// Replaces the cache with the listed objects and starts watching from that revision.
    pub(crate) fn handle_list_response(&mut self, cx: &mut Cx<'_>, kind: Kind, result: EtcdResult) {
        let range = match result {
            Ok(EtcdResponse::Range(range)) => range,
            Ok(_) => return,
            Err(error) => {
                if error.is_of_the_cluster() && self.etcd.watch_member_may_have_failed() {
                    self.on_member_unavailable(cx);
                }
                return self.schedule_relist(cx, kind);
            }
        };
        let cache = &mut self.caches[kind.index()];
        let closed = cache.close_all_watches(cx, &mut self.connections);
        self.watching.remove_ended(&closed);
        cache.replace_contents(&range.kvs, resource_version(range.header.revision));
        self.invalidate_policy(kind);
        self.reload_dynamic_configuration(kind);
        self.start_cache_watch(cx, kind);
        self.serve_waiting_reads(cx, kind);
        if self.is_ready() {
            self.create_bootstrap_objects(cx);
        }
    }

    fn schedule_relist(&mut self, cx: &mut Cx<'_>, kind: Kind) {
        self.caches[kind.index()].sync = CacheSyncState::Idle;
        let task = u8::try_from(kind.index()).unwrap_or(u8::MAX);
        cx.after(LIST_RETRY, timer_message(ApiServerTimer::Retry(task)));
    }

    /// Switches to another etcd member when the current one responds but cannot serve requests, for example
    /// because it has no leader.
    pub(crate) fn on_member_unavailable(&mut self, cx: &mut Cx<'_>) {
        if self.etcd.can_fail_over(cx.now()) {
            self.etcd.send_watch_request(cx, WatchRequest::CloseStream);
            self.etcd.fail_over(cx.now());
            self.reset_stream();
        }
        self.schedule_rewatch(cx);
    }

    /// Handles a member that refused the connection or timed out.
    pub(crate) fn on_member_lost(&mut self, cx: &mut Cx<'_>, member: Slot) {
        if member == self.etcd.current_watch_member() {
            self.etcd.fail_over(cx.now());
            self.restart_stream(cx);
        }
        for requester in self.etcd.abandon_member(member) {
            match requester {
                EtcdRequester::Call(call) => self.on_etcd_request_lost(cx, call),
                EtcdRequester::List(kind) => self.schedule_relist(cx, kind),
                EtcdRequester::Lease(pool) => {
                    self.fail_waiting_events(cx, pool, &status_errors::etcd_unreachable())
                }
                EtcdRequester::Health(..)
                | EtcdRequester::EndpointLease
                | EtcdRequester::CompactClaim
                | EtcdRequester::Compact => {}
            }
        }
    }

    /// Schedules a new watch stream after the current one lost a message or never started.
    pub(crate) fn restart_stream(&mut self, cx: &mut Cx<'_>) {
        self.reset_stream();
        self.stream_since = cx.now();
        self.schedule_rewatch(cx);
    }

    /// Invariant: a progress notification advances only the caches that watch on the same stream. Otherwise,
    /// caches would skip events if a client's watch opened a new stream before their watches were recreated.
    fn reset_stream(&mut self) {
        self.next_stream_seq = None;
        self.caches.iter_mut().for_each(|cache| cache.is_confirmed = false);
    }

    /// Restarts the etcd watch stream if it takes too long to start or to confirm a watch. Runs once a
    /// second.
    pub(crate) fn restart_stream_if_stalled(&mut self, cx: &mut Cx<'_>) {
        let is_watching = |kind: Kind| self.caches[kind.index()].sync == CacheSyncState::Watching;
        let is_unconfirmed =
            |kind: Kind| is_watching(kind) && !self.caches[kind.index()].is_confirmed;
        let not_started = self.next_stream_seq.is_none() && self.watched_kinds().any(is_watching);
        let overdue = cx.now().since(self.stream_since) > CONFIRM_TIMEOUT;
        if overdue && (not_started || self.watched_kinds().any(is_unconfirmed)) {
            self.restart_stream(cx);
        }
    }

    fn schedule_rewatch(&mut self, cx: &mut Cx<'_>) {
        if !self.rewatch_armed {
            self.rewatch_armed = true;
            cx.after(REWATCH_DELAY, timer_message(ApiServerTimer::Retry(REWATCH)));
        }
    }

    /// Fails the etcd requests that have timed out.
    pub(crate) fn expire_etcd_requests(&mut self, cx: &mut Cx<'_>) {
        let (expired, unresponsive) = self.etcd.expire_timed_out_requests(cx);
        for requester in expired {
            match requester {
                EtcdRequester::Call(call) => self.on_etcd_timeout(cx, call),
                EtcdRequester::List(kind) => self.schedule_relist(cx, kind),
                EtcdRequester::Lease(pool) => {
                    self.fail_waiting_events(cx, pool, &status_errors::deadline_exceeded())
                }
                EtcdRequester::Health(..)
                | EtcdRequester::EndpointLease
                | EtcdRequester::CompactClaim
                | EtcdRequester::Compact => {}
            }
        }
        if let Some(member) = unresponsive {
            self.on_member_lost(cx, member);
        }
    }

    pub(crate) fn handle_retry_timer(&mut self, cx: &mut Cx<'_>, task: u8) {
        match task {
            REWATCH => {
                self.rewatch_armed = false;
                self.recreate_etcd_watches(cx);
            }
            PROGRESS => {
                self.progress_armed = false;
                self.expire_waiting_reads(cx);
                if self.watched_kinds().any(|kind| self.caches[kind.index()].has_waiting_reads()) {
                    self.request_progress(cx);
                }
            }
            BOOT => self.create_bootstrap_objects(cx),
            _ => {
                let kind = self.watched_kinds().find(|kind| kind.index() == usize::from(task));
                if let Some(kind) =
                    kind.filter(|kind| self.caches[kind.index()].sync == CacheSyncState::Idle)
                {
                    self.request_kind_list(cx, kind);
                }
            }
        }
    }

    /// Requests a watch progress notification, and repeats while reads are waiting.
    pub(crate) fn request_progress(&mut self, cx: &mut Cx<'_>) {
        if !self.progress_armed {
            self.progress_armed = true;
            if self.next_stream_seq.is_some() {
                self.etcd.send_watch_request(cx, WatchRequest::Progress);
            }
            cx.after(PROGRESS_PERIOD, timer_message(ApiServerTimer::Retry(PROGRESS)));
        }
    }

    fn expire_waiting_reads(&mut self, cx: &mut Cx<'_>) {
        for kind in self.watched_kinds() {
            let cache = &mut self.caches[kind.index()];
            let current = cache.revision;
            let calls = &mut self.calls;
            let is_late = |call: u64| {
                let arrived = calls.get_mut(call).map(|call| call.arrived);
                arrived.is_none_or(|arrived| cx.now().since(arrived) >= FRESH_TIMEOUT)
            };
            let late = cache.take_expired_reads(is_late);
            for call in late {
                self.on_cache_wait_timeout(cx, call, current);
            }
        }
    }

    /// Tries to claim this compaction round and schedules the next.
    pub(crate) fn try_claim_compaction(&mut self, cx: &mut Cx<'_>) {
        cx.after(self.config.etcd_compaction_interval, timer_message(ApiServerTimer::Compact));
        let request = self.compactor.build_claim_request();
        self.etcd.send_request(cx, EtcdRequester::CompactClaim, request);
    }

    /// Compacts etcd if this server won the round.
    pub(crate) fn handle_compaction_claim(&mut self, cx: &mut Cx<'_>, result: EtcdResult) {
        if let Ok(EtcdResponse::Txn(txn)) = result
            && let Some(request) = self.compactor.handle_claim_result(&txn)
        {
            self.etcd.send_request(cx, EtcdRequester::Compact, request);
        }
    }
}

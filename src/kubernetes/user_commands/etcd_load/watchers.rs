//! The watch clients of the etcd load generator. Each regularly reconnects to another member and resumes
//! after the last revision that it received.
//!
//! A crashed member sends nothing, so every connection also ends after a few seconds. The history records
//! responses until the cancellation is confirmed, which shows whether the watch had stalled.
//!
//! Source: etcd-io/etcd:client/v3/watch.go, `serveSubstream`.

use std::sync::Arc;

use crate::kernel::{Slot, Span};
use crate::wire::Cx;
use crate::wire::etcd::{
    EtcdIn, KeyRange, WatchCreateRequest, WatchId, WatchRequest, WatchResponse,
};
use crate::wire::etcd_load_messages::{ClientHistoryEvent, EtcdLoadMessage, KEY_PREFIX};
use crate::wire::kubectl_messages::KubectlIn;

use super::{LOAD_RANDOM_STREAM, LoadGenerator, record_client_event};

/// The minimum and maximum lifetime of a connection.
const CONNECTION_LIFETIME_MS: (u64, u64) = (500, 6_000);

#[derive(Clone, Debug)]
pub(super) struct LoadWatcher {
    /// The current watch request. Its start revision is the revision at which the next watch will resume.
    request: WatchCreateRequest,
    member: Option<Slot>,
    is_created: bool,
    /// The previous watch, until its member confirms the cancellation.
    closing: Option<(Slot, WatchId)>,
}

impl LoadGenerator {
    /// Half of the watchers watch a single key, and the rest watch all keys.
    pub(super) fn start_watchers(&mut self, cx: &mut Cx<'_>) {
        for number in 0..self.load.watchers {
            let key = self.keys.first().filter(|_| number % 2 == 1).cloned();
            let range = key.map_or_else(|| KeyRange::prefix(KEY_PREFIX), KeyRange::single);
            let request = WatchCreateRequest {
                prev_kv: true,
                progress_notify: true,
                ..WatchCreateRequest::new(range)
            };
            self.watchers.push(LoadWatcher {
                request,
                member: None,
                is_created: false,
                closing: None,
            });
            self.reconnect_watcher(cx, number);
        }
    }

    pub(super) fn reconnect_watcher(&mut self, cx: &mut Cx<'_>, number: u32) {
        let id = self.allocate_id().cast_signed();
        let Some(watcher) = self.watchers.get_mut(number as usize) else { return };
        let previous = watcher.member;
        watcher.close(cx);
        if cx.now() >= self.ends_at {
            return;
        }
        let members = &self.load.members;
        let offset = cx.chance(LOAD_RANDOM_STREAM).index(members.len());
        let mut candidates = members.iter().copied().cycle().skip(offset).take(members.len());
        let Some(to) = candidates.find(|other| Some(*other) != previous).or(previous) else {
            return;
        };
        (watcher.member, watcher.request.watch_id) = (Some(to), id);
        record_client_event(cx, || ClientHistoryEvent::Watches(watcher.request.clone()));
        cx.stream(to, EtcdIn::Watch(Box::new(WatchRequest::Create(watcher.request.clone()))));
        let lifetime = Span::millis(
            cx.chance(LOAD_RANDOM_STREAM)
                .between(CONNECTION_LIFETIME_MS.0, CONNECTION_LIFETIME_MS.1),
        );
        cx.after(lifetime, KubectlIn::EtcdLoad(EtcdLoadMessage::Reconnect(self.number, number)));
    }

    /// Handles a lost response from this member as a broken TCP connection.
    pub(super) fn on_stream_broken(&mut self, cx: &mut Cx<'_>, member: Slot) {
        let is_affected =
            |watcher: &&mut LoadWatcher| watcher.is_created && watcher.member == Some(member);
        self.watchers.iter_mut().filter(is_affected).for_each(|watcher| watcher.disconnect(cx));
        let closes =
            |watcher: &&mut LoadWatcher| watcher.closing.is_some_and(|(at, _)| at == member);
        self.watchers
            .iter_mut()
            .filter(closes)
            .for_each(|watcher| watcher.forget_cancelled_watch(cx));
    }

    pub(super) fn on_watch_response(
        &mut self,
        cx: &mut Cx<'_>,
        from: Slot,
        response: &Arc<WatchResponse>,
    ) {
        let id = response.watch_id;
        if self.watchers.iter().any(|watcher| watcher.closing == Some((from, id))) {
            record_client_event(cx, || ClientHistoryEvent::Heard(Arc::clone(response)));
        }
        let has_id =
            |watcher: &&mut LoadWatcher| watcher.member.is_some() && watcher.request.watch_id == id;
        let Some(watcher) = self.watchers.iter_mut().find(has_id) else {
            // The first cancellation may have been lost.
            if !response.canceled {
                cx.stream(from, EtcdIn::Watch(Box::new(WatchRequest::Cancel(id))));
            }
            return;
        };
        watcher.is_created |= response.created;
        if !watcher.is_created {
            return watcher.disconnect(cx);
        }
        record_client_event(cx, || ClientHistoryEvent::Heard(Arc::clone(response)));
        let next = &mut watcher.request.start_revision;
        if let Some(last) = response.events.last() {
            *next = last.kv.mod_revision + 1;
        } else if response.canceled {
            *next = response.compact_revision.max(*next);
            watcher.disconnect(cx);
        } else if *next == 0 {
            *next = response.revision + 1;
        }
    }
}

impl LoadWatcher {
    /// Cancels the watch, but keeps receiving its responses until the member confirms.
    fn close(&mut self, cx: &mut Cx<'_>) {
        self.forget_cancelled_watch(cx);
        let Some(member) = self.member.take() else { return };
        let id = self.request.watch_id;
        self.closing = Some((member, id));
        if !std::mem::take(&mut self.is_created) {
            self.forget_cancelled_watch(cx);
        }
        cx.stream(member, EtcdIn::Watch(Box::new(WatchRequest::Cancel(id))));
    }

    fn disconnect(&mut self, cx: &mut Cx<'_>) {
        self.close(cx);
        self.forget_cancelled_watch(cx);
    }

    fn forget_cancelled_watch(&mut self, cx: &mut Cx<'_>) {
        if let Some((_, id)) = self.closing.take() {
            record_client_event(cx, || ClientHistoryEvent::Unwatches(id));
        }
    }
}

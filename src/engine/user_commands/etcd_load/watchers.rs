//! The watchers of a load: each moves from member to member and resumes after its last revision.
//!
//! A member that dies says nothing, so every connection also ends after a few seconds. The history gets
//! the responses up to the answer to that cancellation, which shows whether the watch had fallen silent.
//!
//! Source: etcd-io/etcd:client/v3/watch.go, `serveSubstream`.

use std::sync::Arc;

use crate::kernel::{Slot, Span};
use crate::wire::Cx;
use crate::wire::etcd::{EtcdIn, KeyRange, WatchCreate, WatchId, WatchRequest, WatchResponse};
use crate::wire::etcd_load_messages::{ClientNote, KEY_PREFIX, LoadIn};
use crate::wire::kubectl_messages::KubectlIn;

use super::{CHOICES, Running, note};

/// The bounds of a connection's life. Unit: milliseconds.
const CONNECTED_FOR: (u64, u64) = (500, 6_000);

#[derive(Clone, Debug)]
pub(super) struct Watcher {
    /// Its present watch, with the start revision of the next one.
    wish: WatchCreate,
    member: Option<Slot>,
    is_created: bool,
    /// The watch before, until its member has confirmed the cancellation.
    closing: Option<(Slot, WatchId)>,
}

impl Running {
    /// Every second watcher watches one key, the others all keys.
    pub(super) fn start_watchers(&mut self, cx: &mut Cx<'_>) {
        for number in 0..self.load.watchers {
            let key = self.keys.first().filter(|_| number % 2 == 1).cloned();
            let range = key.map_or_else(|| KeyRange::prefix(KEY_PREFIX), KeyRange::single);
            let wish =
                WatchCreate { prev_kv: true, progress_notify: true, ..WatchCreate::new(range) };
            self.watchers.push(Watcher { wish, member: None, is_created: false, closing: None });
            self.reconnect(cx, number);
        }
    }

    pub(super) fn reconnect(&mut self, cx: &mut Cx<'_>, number: u32) {
        let id = self.next_id().cast_signed();
        let Some(watcher) = self.watchers.get_mut(number as usize) else { return };
        let before = watcher.member;
        watcher.close(cx);
        if cx.now() >= self.ends {
            return;
        }
        let members = &self.load.members;
        let drawn = cx.chance(CHOICES).index(members.len());
        let mut candidates = members.iter().copied().cycle().skip(drawn).take(members.len());
        let Some(to) = candidates.find(|other| Some(*other) != before).or(before) else { return };
        (watcher.member, watcher.wish.watch_id) = (Some(to), id);
        note(cx, || ClientNote::Watches(watcher.wish.clone()));
        cx.stream(to, EtcdIn::Watch(Box::new(WatchRequest::Create(watcher.wish.clone()))));
        let life = Span::millis(cx.chance(CHOICES).between(CONNECTED_FOR.0, CONNECTED_FOR.1));
        cx.after(life, KubectlIn::EtcdLoad(LoadIn::Reconnect(self.number, number)));
    }

    /// A response from this member is missing: TCP would have broken the connection.
    pub(super) fn stream_broke(&mut self, cx: &mut Cx<'_>, member: Slot) {
        let struck = |watcher: &&mut Watcher| watcher.is_created && watcher.member == Some(member);
        self.watchers.iter_mut().filter(struck).for_each(|watcher| watcher.disconnect(cx));
        let closes = |watcher: &&mut Watcher| watcher.closing.is_some_and(|(at, _)| at == member);
        self.watchers.iter_mut().filter(closes).for_each(|watcher| watcher.forget_closing(cx));
    }

    pub(super) fn watched(&mut self, cx: &mut Cx<'_>, from: Slot, response: &Arc<WatchResponse>) {
        let id = response.watch_id;
        if self.watchers.iter().any(|own| own.closing == Some((from, id))) {
            note(cx, || ClientNote::Heard(Arc::clone(response)));
        }
        let is_it = |own: &&mut Watcher| own.member.is_some() && own.wish.watch_id == id;
        let Some(watcher) = self.watchers.iter_mut().find(is_it) else {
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
        note(cx, || ClientNote::Heard(Arc::clone(response)));
        let next = &mut watcher.wish.start_revision;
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

impl Watcher {
    /// Cancels the watch, and listens to it until the member confirms that.
    fn close(&mut self, cx: &mut Cx<'_>) {
        self.forget_closing(cx);
        let Some(member) = self.member.take() else { return };
        let id = self.wish.watch_id;
        self.closing = Some((member, id));
        if !std::mem::take(&mut self.is_created) {
            self.forget_closing(cx);
        }
        cx.stream(member, EtcdIn::Watch(Box::new(WatchRequest::Cancel(id))));
    }

    fn disconnect(&mut self, cx: &mut Cx<'_>) {
        self.close(cx);
        self.forget_closing(cx);
    }

    fn forget_closing(&mut self, cx: &mut Cx<'_>) {
        if let Some((_, id)) = self.closing.take() {
            note(cx, || ClientNote::Unwatches(id));
        }
    }
}

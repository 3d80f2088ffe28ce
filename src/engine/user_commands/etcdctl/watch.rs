//! `etcdctl watch`: prints events, and resumes behind the last one when its connection breaks.
//!
//! Source: etcd-io/etcd:etcdctl/ctlv3/command/watch_command.go; client/v3/watch.go.

use super::{output, print};
use crate::api::Str;
use crate::kernel::{OrderedMap, SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::etcd::{
    EtcdError, EtcdIn, PROGRESS_WATCH_ID, WatchCreate, WatchId, WatchRequest, WatchResponse,
};
use crate::wire::kubectl_messages::KubectlIn;

/// How often it pings its member, and how long it waits for the answer.
/// Source: etcd-io/etcd:etcdctl/ctlv3/ctl.go, `defaultKeepAliveTime`, `defaultKeepAliveTimeOut`.
const KEEPALIVE_TIME: Span = Span::secs(2);
const KEEPALIVE_TIMEOUT: Span = Span::secs(6);

/// The commands that watch. Those at one member share a stream.
#[derive(Clone, Debug, Default)]
pub(super) struct Watches {
    running: OrderedMap<u64, Watch>,
    /// The place of the next response on each stream.
    places: OrderedMap<Slot, u32>,
    last_watch_id: WatchId,
}

#[derive(Clone, Debug)]
struct Watch {
    text: Str,
    /// The one that is asked comes first.
    endpoints: Vec<Slot>,
    /// Its start revision is the first that was not printed yet.
    wish: WatchCreate,
    /// When its member was last heard; none when something on the stream was lost.
    heard: Option<SimTime>,
    /// Whether its member has confirmed it.
    is_created: bool,
    interrupted_at: Option<SimTime>,
}

impl Watches {
    pub(super) fn begin(
        &mut self,
        cx: &mut Cx<'_>,
        (id, text): (u64, Str),
        (endpoints, wish): (Vec<Slot>, WatchCreate),
        lasting: Option<Span>,
    ) {
        let interrupted_at = lasting.map(|span| cx.now() + span);
        let watch = Watch { text, endpoints, wish, heard: None, is_created: false, interrupted_at };
        self.running.insert(id, watch);
        self.wake(cx, id);
    }

    /// The timer of a command rings: it ends, connects again, or pings.
    pub(super) fn wake(&mut self, cx: &mut Cx<'_>, id: u64) {
        let Some(watch) = self.running.get_mut(&id) else { return };
        let now = cx.now();
        let left = watch.interrupted_at.map_or(KEEPALIVE_TIME, |at| at.since(now));
        if left.is_zero() {
            watch.send(cx, WatchRequest::Cancel(watch.wish.watch_id));
            self.running.remove(&id);
            return;
        }
        cx.after(left.min(KEEPALIVE_TIME), KubectlIn::GiveUp(id));
        if watch.heard.is_some_and(|at| now.since(at) < KEEPALIVE_TIME + KEEPALIVE_TIMEOUT) {
            return watch.send(cx, WatchRequest::Progress);
        }
        if watch.wish.watch_id != 0 && !watch.endpoints.is_empty() {
            watch.send(cx, WatchRequest::Cancel(watch.wish.watch_id));
            watch.endpoints.rotate_left(1);
        }
        self.last_watch_id += 1;
        (watch.wish.watch_id, watch.heard, watch.is_created) =
            (self.last_watch_id, Some(now), false);
        watch.send(cx, WatchRequest::Create(watch.wish.clone()));
    }

    /// What a member sends on this stream can no longer be trusted to be complete.
    pub(super) fn lose_stream(&mut self, member: Slot) {
        self.places.remove(&member);
        let there = self.running.values_mut().filter(|it| it.endpoints.first() == Some(&member));
        there.for_each(|watch| watch.heard = None);
    }

    pub(super) fn hear(&mut self, cx: &mut Cx<'_>, from: Slot, response: &WatchResponse) {
        if self.places.get(&from).copied().unwrap_or(0) != response.place {
            self.lose_stream(from);
        }
        self.places.insert(from, response.place.wrapping_add(1));
        self.running.retain(|_, watch| {
            let is_own = response.watch_id == watch.wish.watch_id;
            // Nothing of a watcher can have been lost before its first response.
            let is_whole = watch.heard.is_some() || is_own && response.created;
            if watch.endpoints.first() != Some(&from) || !is_whole {
                return true;
            }
            watch.is_created |= is_own;
            if is_own || watch.is_created && response.watch_id == PROGRESS_WATCH_ID {
                watch.heard = Some(cx.now());
            }
            // A refusal has no ID.
            let is_refusal = response.created && response.canceled;
            let is_meant = is_own || is_refusal && watch.is_invalid();
            !is_meant || watch.hear(cx, response)
        });
    }
}

impl Watch {
    fn send(&self, cx: &mut Cx<'_>, request: WatchRequest) {
        if let Some(member) = self.endpoints.first() {
            cx.stream(*member, EtcdIn::Watch(Box::new(request)));
        }
    }

    fn is_invalid(&self) -> bool {
        self.wish.start_revision < 0 || self.wish.range.is_void()
    }

    /// Prints a response; says whether the command goes on.
    fn hear(&mut self, cx: &mut Cx<'_>, response: &WatchResponse) -> bool {
        if response.canceled {
            let why = response.cancel_reason.unwrap_or(EtcdError::Compacted);
            let error = arcstr::format!(
                "watch was canceled ({why}); Error: watch is canceled by the server"
            );
            print(cx, &self.text, Some(Err(error)));
            return false;
        }
        if let Some(last) = response.events.last() {
            self.wish.start_revision = last.kv.mod_revision + 1;
            print(cx, &self.text, Some(Ok(output::events(&response.events).into())));
        } else if response.is_progress() {
            let text = arcstr::format!("progress notify: {}", response.revision);
            print(cx, &self.text, Some(Ok(text)));
        } else if self.wish.start_revision == 0 {
            self.wish.start_revision = response.revision + 1;
        }
        true
    }
}

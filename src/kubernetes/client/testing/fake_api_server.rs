//! A fake API server that implements only connections and watches.

use crate::api::Kind;
use crate::kernel::{OrderedMap, Slot};
use crate::wire::Cx;
use crate::wire::api::{
    ApiReply, ApiResponse, ConnectionCounters, ListWatchScope, WatchChange, WatchEvent, WatchId,
    WatchStartRequest,
};
use crate::wire::apiserver_messages::ApiServerIn;

use super::fake_server_store::{FakeStore, is_in_scope};

#[derive(Clone, Debug, Default)]
pub struct FakeServer {
    connections: OrderedMap<Slot, FakeConnection>,
    revision: u64,
    /// Whether to ignore requests, as when etcd has no leader.
    pub unresponsive: bool,
}

#[derive(Clone, Debug, Default)]
struct FakeConnection {
    counts: ConnectionCounters,
    watches: OrderedMap<WatchId, FakeWatch>,
}

#[derive(Clone, Debug)]
struct FakeWatch {
    kind: Kind,
    scope: ListWatchScope,
    sequence: u32,
}

impl FakeServer {
    /// Creates a server at the store's current revision.
    pub(super) fn from_store(store: &FakeStore) -> Self {
        FakeServer { revision: store.revision(), ..FakeServer::default() }
    }

    /// Handles a message and returns whether it wrote to the store.
    pub(super) fn handle(
        &mut self,
        cx: &mut Cx<'_>,
        (from, msg): (Slot, ApiServerIn),
        store: &mut FakeStore,
    ) -> bool {
        let before = store.revision();
        match msg {
            ApiServerIn::Open => {
                self.connections.insert(from, FakeConnection::default());
                cx.stream(from, ApiReply::Opened);
            }
            ApiServerIn::Close => drop(self.connections.remove(&from)),
            ApiServerIn::Timer(_) => self.send_new_changes(cx, store),
            ApiServerIn::Request(_)
            | ApiServerIn::Watch(_)
            | ApiServerIn::StopWatch(_)
            | ApiServerIn::Ping => self.handle_connection_message(cx, (from, msg), store),
            ApiServerIn::Refused(_)
            | ApiServerIn::Healthz
            | ApiServerIn::External(_)
            | ApiServerIn::AddedEvent(_)
            | ApiServerIn::WriteAddedEvents
            | ApiServerIn::Etcd(_)
            | ApiServerIn::Reviewed(_)
            | ApiServerIn::AccessReviewed { .. }
            | ApiServerIn::Outside(_) => {}
        }
        store.revision() != before
    }

    fn handle_connection_message(
        &mut self,
        cx: &mut Cx<'_>,
        (from, msg): (Slot, ApiServerIn),
        store: &mut FakeStore,
    ) {
        self.send_new_changes(cx, store);
        let Some(connection) = self.connections.get_mut(&from) else {
            let me = cx.me();
            return cx.stream(from, ApiReply::Refused(me));
        };
        connection.counts.received += u32::from(!matches!(msg, ApiServerIn::Ping));
        match msg {
            ApiServerIn::Request(_) if self.unresponsive => {}
            ApiServerIn::Request(request) => {
                let response = ApiResponse {
                    id: request.id,
                    result: store.handle_request(request.call),
                    retry: None,
                };
                connection.counts.sent += 1;
                cx.stream(from, ApiReply::Response(Box::new(response)));
            }
            ApiServerIn::Watch(start) => connection.start_watch(cx, (from, *start), store),
            ApiServerIn::StopWatch(watch) => drop(connection.watches.remove(&watch)),
            ApiServerIn::Ping => cx.stream(from, ApiReply::Pong(connection.counts)),
            ApiServerIn::Open
            | ApiServerIn::Close
            | ApiServerIn::Refused(_)
            | ApiServerIn::Healthz
            | ApiServerIn::External(_)
            | ApiServerIn::AddedEvent(_)
            | ApiServerIn::WriteAddedEvents
            | ApiServerIn::Etcd(_)
            | ApiServerIn::Reviewed(_)
            | ApiServerIn::AccessReviewed { .. }
            | ApiServerIn::Outside(_)
            | ApiServerIn::Timer(_) => {}
        }
    }

    /// Sends watchers the changes since the last call.
    fn send_new_changes(&mut self, cx: &mut Cx<'_>, store: &FakeStore) {
        let changes = store.changes_since(self.revision).unwrap_or_default();
        for (_, change) in changes {
            for (slot, connection) in &mut self.connections {
                connection.send_change(cx, (*slot, change));
            }
        }
        self.revision = store.revision();
    }
}

impl FakeConnection {
    fn start_watch(
        &mut self,
        cx: &mut Cx<'_>,
        (from, start): (Slot, WatchStartRequest),
        store: &FakeStore,
    ) {
        let Some(changes) = store.changes_since(start.from) else {
            let event = WatchEvent { watch: start.watch, place: 0, change: WatchChange::Expired };
            self.counts.sent += 1;
            return cx.stream(from, ApiReply::Watch(event));
        };
        let watch = FakeWatch { kind: start.kind, scope: start.scope, sequence: 0 };
        let mut replay = FakeConnection {
            counts: ConnectionCounters::default(),
            watches: [(start.watch, watch)].into(),
        };
        for (_, change) in changes {
            replay.send_change(cx, (from, change));
        }
        self.counts.sent += replay.counts.sent;
        self.watches.extend(replay.watches);
    }

    fn send_change(&mut self, cx: &mut Cx<'_>, (to, change): (Slot, &WatchChange)) {
        let Some(object) = change.object() else { return };
        for (watch, state) in &mut self.watches {
            if state.kind == object.kind() && is_in_scope(object, &state.scope) {
                let event =
                    WatchEvent { watch: *watch, place: state.sequence, change: change.clone() };
                state.sequence += 1;
                self.counts.sent += 1;
                cx.stream(to, ApiReply::Watch(event));
            }
        }
    }
}

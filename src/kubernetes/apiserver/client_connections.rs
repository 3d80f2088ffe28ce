//! Client connections and their message counters.
//!
//! Like a socket, a connection exists only in this server's memory. Messages from a client without one get
//! `Refused`, the equivalent of a TCP reset.

use crate::kernel::{SimTime, Slot, Span};
use crate::wire::api::{ApiReply, ConnectionCounters};
use crate::wire::{Cx, Msg};

/// Connections idle for this long are closed. Clients ping at least once a minute.
///
/// Simplified: the upstream server detects dead connections with TCP keep-alives (15 s) and HTTP/2 pings.
const IDLE_TIMEOUT: Span = Span::mins(3);

#[derive(Clone, Copy, Debug)]
struct ClientConnection {
    counts: ConnectionCounters,
    last_received: SimTime,
}

/// The server's open connections, indexed by the client's actor address.
#[derive(Clone, Debug, Default)]
pub(super) struct ClientConnections {
    by_slot: Vec<Option<ClientConnection>>,
    /// The index at which the scan for idle connections resumes.
    cursor: usize,
}

impl ClientConnections {
    /// Opens a connection, replacing the client's previous one.
    pub(super) fn open(&mut self, cx: &mut Cx<'_>, client: Slot) {
        if self.by_slot.len() <= client.index() {
            self.by_slot.resize(client.index() + 1, None);
        }
        let last_received = cx.now();
        self.by_slot[client.index()] =
            Some(ClientConnection { counts: ConnectionCounters::default(), last_received });
        cx.stream(client, Msg::Api(ApiReply::Opened));
    }

    pub(super) fn close(&mut self, client: Slot) {
        if let Some(connection) = self.by_slot.get_mut(client.index()) {
            *connection = None;
        }
    }

    fn get(&mut self, client: Slot) -> Option<&mut ClientConnection> {
        self.by_slot.get_mut(client.index()).and_then(Option::as_mut)
    }

    /// Counts a received message. Returns false and sends a reset if there is no connection.
    pub(super) fn try_accept_message(&mut self, cx: &mut Cx<'_>, client: Slot) -> bool {
        let now = cx.now();
        if let Some(connection) = self.get(client) {
            connection.last_received = now;
            connection.counts.received += 1;
            return true;
        }
        send_reset(cx, client);
        false
    }

    /// Responds to a keep-alive ping.
    pub(super) fn answer_ping(&mut self, cx: &mut Cx<'_>, client: Slot) {
        let now = cx.now();
        match self.get(client) {
            Some(connection) => {
                connection.last_received = now;
                let counts = connection.counts;
                cx.stream(client, Msg::Api(ApiReply::Pong(counts)));
            }
            None => send_reset(cx, client),
        }
    }

    /// Sends a reply if the connection is still open.
    pub(super) fn send(&mut self, cx: &mut Cx<'_>, client: Slot, reply: ApiReply) {
        if let Some(connection) = self.get(client) {
            connection.counts.sent += 1;
            cx.stream(client, Msg::Api(reply));
        }
    }

    /// Closes idle connections and returns their clients. Each call scans a sixtieth of the connections.
    pub(super) fn close_idle(&mut self, now: SimTime) -> Vec<Slot> {
        let mut dropped = Vec::new();
        let count = self.by_slot.len().div_ceil(60);
        for _ in 0..count {
            let index = self.cursor % self.by_slot.len();
            self.cursor = index + 1;
            let is_idle = self.by_slot[index]
                .is_some_and(|conn| now.since(conn.last_received) > IDLE_TIMEOUT);
            if is_idle {
                self.by_slot[index] = None;
                dropped.extend(u32::try_from(index).ok().map(Slot));
            }
        }
        dropped
    }
}

fn send_reset(cx: &mut Cx<'_>, client: Slot) {
    let me = cx.me();
    cx.stream(client, Msg::Api(ApiReply::Refused(me)));
}

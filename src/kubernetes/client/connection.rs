//! One connection to one API server: dialing, keepalives, and message counts.

use crate::kernel::{Purpose, SimTime, Slot, Span, TimerToken};
use crate::wire::api::{ApiReply, ClientTimer, ConnectionCounters};
use crate::wire::apiserver_balancer_messages::BalancerIn;
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::{Cx, Msg};

use super::backoff::ExponentialBackoff;
use super::config::ClientConfig;
use super::deadline_timer::DeadlineTimer;

/// A busy connection is also pinged, after this many `read_idle` periods. See
/// [`ServerConnection::check_liveness`].
const BUSY_PING_FACTOR: u64 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DialState {
    /// The client has not started connecting, or is waiting to retry.
    Down,
    /// Waiting for the load balancer to pick a server.
    Resolving,
    /// Waiting for this server to accept the connection.
    Opening(Slot),
    Open(Slot),
}

/// A change of the connection state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ConnectionEvent {
    None,
    Opened,
    /// The connection attempt failed and will be retried.
    Failed,
    /// An open connection broke.
    Lost,
}

#[derive(Clone, Debug)]
pub(super) struct ServerConnection {
    balancer: Slot,
    /// The API server that the process connects to directly, bypassing the load balancer, until the process
    /// exits.
    pinned: Option<Slot>,
    wrap: fn(ClientTimer) -> Msg,
    state: DialState,
    redial: ExponentialBackoff,
    attempt: DeadlineTimer,
    last_read: SimTime,
    last_pong: SimTime,
    pinged: Option<SimTime>,
    /// The client's message counts.
    counts: ConnectionCounters,
    /// The number of messages sent before the last ping.
    sent_at_ping: u32,
}

impl ServerConnection {
    pub(super) fn new(config: &ClientConfig, balancer: Slot, wrap: fn(ClientTimer) -> Msg) -> Self {
        ServerConnection {
            balancer,
            pinned: None,
            wrap,
            state: DialState::Down,
            redial: ExponentialBackoff::new(config.redial),
            attempt: DeadlineTimer::default(),
            last_read: SimTime::ZERO,
            last_pong: SimTime::ZERO,
            pinged: None,
            counts: ConnectionCounters::default(),
            sent_at_ping: 0,
        }
    }

    /// The server, if the connection is open.
    pub(super) const fn connected_server(&self) -> Option<Slot> {
        if let DialState::Open(server) = self.state { Some(server) } else { None }
    }

    /// The server, if the connection is open or being opened.
    pub(super) const fn chosen_server(&self) -> Option<Slot> {
        match self.state {
            DialState::Opening(server) | DialState::Open(server) => Some(server),
            DialState::Down | DialState::Resolving => None,
        }
    }

    /// Makes later connection attempts go to `server`.
    pub(super) const fn pin(&mut self, server: Slot) {
        self.pinned = Some(server);
    }

    /// Starts connecting to the pinned API server, or to the one that the load balancer selects.
    pub(super) fn dial(&mut self, cx: &mut Cx<'_>, config: &ClientConfig) {
        self.state = DialState::Resolving;
        if self.pinned.is_some() {
            self.on_server_assigned(cx, self.pinned, config);
            return;
        }
        cx.stream(self.balancer, BalancerIn::Connect);
        self.attempt.stop();
        self.set_attempt_timer(cx, config.dial_timeout);
    }

    fn set_attempt_timer(&mut self, cx: &mut Cx<'_>, span: Span) {
        let wrap = self.wrap;
        let at = cx.now() + span;
        self.attempt.set(cx, at, |ticket| wrap(ClientTimer::Connect(ticket)));
    }

    /// Sends a message. Returns false if the connection is not open.
    pub(super) fn try_send(&mut self, cx: &mut Cx<'_>, msg: ApiServerIn) -> bool {
        let DialState::Open(server) = self.state else { return false };
        self.counts.sent += 1;
        cx.stream(server, msg);
        true
    }

    /// Updates the connection state for a received message.
    pub(super) fn handle_reply(
        &mut self,
        cx: &mut Cx<'_>,
        (from, reply): (Slot, &ApiReply),
        config: &ClientConfig,
    ) -> ConnectionEvent {
        match reply {
            ApiReply::Connected(server) => self.on_server_assigned(cx, *server, config),
            ApiReply::Opened if self.state == DialState::Opening(from) => self.on_opened(cx),
            ApiReply::Pong(counts) if self.state == DialState::Open(from) => {
                self.on_pong(cx, *counts)
            }
            ApiReply::Refused(slot) => self.on_connection_refused(cx, *slot),
            ApiReply::Response(_) | ApiReply::Watch(_) => self.on_data(cx, from),
            ApiReply::Opened | ApiReply::Pong(_) => ConnectionEvent::None,
        }
    }

    fn on_server_assigned(
        &mut self,
        cx: &mut Cx<'_>,
        server: Option<Slot>,
        config: &ClientConfig,
    ) -> ConnectionEvent {
        if self.state != DialState::Resolving {
            return ConnectionEvent::None;
        }
        let Some(server) = server else { return self.fail_attempt(cx) };
        self.state = DialState::Opening(server);
        cx.stream(server, ApiServerIn::Open);
        self.attempt.stop();
        self.set_attempt_timer(cx, config.dial_timeout);
        ConnectionEvent::None
    }

    fn on_opened(&mut self, cx: &mut Cx<'_>) -> ConnectionEvent {
        let DialState::Opening(server) = self.state else { return ConnectionEvent::None };
        self.state = DialState::Open(server);
        self.attempt.stop();
        self.redial.reset();
        self.last_read = cx.now();
        self.last_pong = cx.now();
        self.pinged = None;
        self.counts = ConnectionCounters::default();
        ConnectionEvent::Opened
    }

    fn on_pong(&mut self, cx: &mut Cx<'_>, remote: ConnectionCounters) -> ConnectionEvent {
        self.last_read = cx.now();
        self.last_pong = cx.now();
        let was_pinged = self.pinged.take().is_some();
        let counts_match =
            remote.received == self.sent_at_ping && remote.sent == self.counts.received;
        if was_pinged && !counts_match { ConnectionEvent::Lost } else { ConnectionEvent::None }
    }

    fn on_connection_refused(&mut self, cx: &mut Cx<'_>, slot: Slot) -> ConnectionEvent {
        match self.state {
            DialState::Open(server) if server == slot => ConnectionEvent::Lost,
            DialState::Opening(server) if server == slot => self.fail_attempt(cx),
            DialState::Resolving if slot == self.balancer => self.fail_attempt(cx),
            DialState::Down | DialState::Resolving | DialState::Opening(_) | DialState::Open(_) => {
                ConnectionEvent::None
            }
        }
    }

    /// Counts a received message. If it arrived on an abandoned connection, responds with `Close`, like a TCP
    /// reset.
    fn on_data(&mut self, cx: &mut Cx<'_>, from: Slot) -> ConnectionEvent {
        match self.state {
            DialState::Open(server) if server == from => {
                self.counts.received += 1;
                self.last_read = cx.now();
            }
            DialState::Opening(server) if server == from => {}
            DialState::Down | DialState::Resolving | DialState::Opening(_) | DialState::Open(_) => {
                cx.stream(from, ApiServerIn::Close);
            }
        }
        ConnectionEvent::None
    }

    /// Schedules another attempt after a backoff.
    fn fail_attempt(&mut self, cx: &mut Cx<'_>) -> ConnectionEvent {
        self.state = DialState::Down;
        let now = cx.now();
        let wait = self.redial.next(now, cx.chance(Purpose::named("client.redial")));
        self.attempt.stop();
        self.set_attempt_timer(cx, wait);
        ConnectionEvent::Failed
    }

    /// Handles a dial timeout or the end of a backoff.
    pub(super) fn on_timer(
        &mut self,
        cx: &mut Cx<'_>,
        ticket: TimerToken,
        config: &ClientConfig,
    ) -> ConnectionEvent {
        if !self.attempt.rings(ticket) {
            return ConnectionEvent::None;
        }
        match self.state {
            DialState::Down => self.dial(cx, config),
            DialState::Resolving => return self.fail_attempt(cx),
            DialState::Opening(server) => {
                cx.stream(server, ApiServerIn::Close);
                return self.fail_attempt(cx);
            }
            DialState::Open(_) => {}
        }
        ConnectionEvent::None
    }

    /// Closes the connection and redials immediately.
    pub(super) fn reconnect(&mut self, cx: &mut Cx<'_>, config: &ClientConfig) {
        if let DialState::Open(server) = self.state {
            cx.stream(server, ApiServerIn::Close);
        }
        self.dial(cx, config);
    }

    /// Restarts the idle period when the client begins to expect traffic.
    pub(super) fn reset_idle_timer(&mut self, now: SimTime) {
        self.last_read = now;
    }

    /// Pings an idle connection, or reports it lost if a ping timed out.
    ///
    /// As in HTTP/2 clients, the ping is sent after `read_idle`, and its response must arrive within
    /// `ping_timeout`.
    /// Simplified: a busy connection is also pinged, at twice the idle interval. The ping response carries
    /// message counts, which the simulator uses instead of TCP acknowledgements.
    pub(super) fn check_liveness(
        &mut self,
        cx: &mut Cx<'_>,
        config: &ClientConfig,
    ) -> ConnectionEvent {
        if self.connected_server().is_none() || cx.now() < self.next_check_at(config) {
            return ConnectionEvent::None;
        }
        if self.pinged.is_some() {
            return ConnectionEvent::Lost;
        }
        self.ping(cx);
        ConnectionEvent::None
    }

    /// Sends a ping, unless the previous ping is still unanswered.
    pub(super) fn ping(&mut self, cx: &mut Cx<'_>) {
        if let (DialState::Open(server), None) = (self.state, self.pinged) {
            self.pinged = Some(cx.now());
            self.sent_at_ping = self.counts.sent;
            cx.stream(server, ApiServerIn::Ping);
        }
    }

    pub(super) const fn awaits_pong(&self) -> bool {
        self.pinged.is_some()
    }

    pub(super) fn next_check_at(&self, config: &ClientConfig) -> SimTime {
        let idle = self.last_read + config.read_idle;
        match self.pinged {
            Some(pinged) => (pinged + config.ping_timeout).max(idle + config.ping_timeout),
            None => idle.min(self.last_pong + config.read_idle * BUSY_PING_FACTOR),
        }
    }

    /// Resets the connection after a process crash.
    pub(super) fn reset_after_crash(&mut self) {
        self.state = DialState::Down;
        self.redial.reset();
        self.attempt.stop();
        self.pinged = None;
        self.pinned = None;
    }
}

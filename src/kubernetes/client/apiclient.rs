//! A component's API client. It sends requests, identified by tags, and runs informer watches over a single
//! connection.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::{Kind, Resource, Str};
use crate::kernel::{SimTime, Slot};
use crate::wire::api::{
    ApiCall, ApiOk, ApiReply, ApiRequest, CallId, ClientTimer, ListWatchScope, Status,
    StatusReason, VerbAndSubresource, WatchRateLimit,
};
use crate::wire::apiserver_messages::ApiServerIn;
use crate::wire::credentials::Login;
use crate::wire::{Cx, Msg, additions};

use super::config::{CallOptions, ClientConfig, Signer};
use super::connection::{ConnectionEvent, ServerConnection};
use super::deadline_timer::DeadlineTimer;
use super::event_recorder::EventsInput;
use super::in_flight_table::InFlightTable;
use super::informer::{Informer, InformerId, InformerUpdate};
use super::leader_election::LeaderInput;
use super::ratelimit::TokenBucket;
use super::reflector::{Reflector, RequestIds};

mod added_events;
mod calls_for_other_accounts;
mod list_watch;
mod local_server;
mod retry;

/// An output of the client, which the component takes from [`ApiClient::next`].
#[derive(Clone, Debug)]
pub enum Incoming<T> {
    /// The response to a call.
    Answer {
        /// The tag that the component passed with the call.
        tag: T,
        /// The result. `ConnectionLost` means that the outcome is unknown, so a write may have been applied.
        result: Result<ApiOk, Status>,
    },
    /// An update to pass to [`Informer::apply`].
    Feed(InformerId, InformerUpdate),
    /// An input for the component's [`super::LeaderElector`].
    Leader(LeaderInput),
    /// An input for the component's [`super::EventRecorder`].
    Events(EventsInput),
}

/// The part of a component that made a call.
#[derive(Clone, Debug)]
pub(super) enum CallOrigin<T> {
    /// The component made the call directly. Holds the tag that identifies the call.
    Caller(T),
    /// The call is a list request made by this informer's reflector.
    List(InformerId),
    Leader,
    /// The Event recorder made the call. Holds the ID of the write.
    Event(u64),
}

#[derive(Clone, Debug)]
struct SentCall<T> {
    origin: CallOrigin<T>,
    deadline: SimTime,
    /// The number of retries after 429 responses.
    retries: u8,
}

#[derive(Clone, Debug)]
struct QueuedCall<T> {
    origin: CallOrigin<T>,
    call: ApiCall,
    options: CallOptions,
    /// Overrides the client's identity for this call.
    signer: Option<Signer>,
    spelling: Option<VerbAndSubresource>,
}

/// The API client of one component.
///
/// `T` is the tag that identifies the component's calls. All results are delivered through
/// [`ApiClient::next`], and only after [`ApiClient::handle`] or [`ApiClient::timer`].
#[derive(Clone, Debug)]
pub struct ApiClient<T> {
    config: ClientConfig,
    wrap: fn(ClientTimer) -> Msg,
    connection: ServerConnection,
    ids: RequestIds,
    pending: InFlightTable<SentCall<T>>,
    limited: VecDeque<QueuedCall<T>>,
    unlimited: VecDeque<QueuedCall<T>>,
    bucket: TokenBucket,
    reflectors: Vec<Reflector>,
    incoming: VecDeque<Incoming<T>>,
    send_timer: DeadlineTimer,
    health_timer: DeadlineTimer,
    /// The calls rejected with `Retry-After`, with their retry times.
    postponed: Vec<(SimTime, Box<ApiRequest>)>,
    retry_timer: DeadlineTimer,
    /// Whether this client acts for a user. An object that a user creates is never marked as an
    /// [addition](additions).
    is_for_user: bool,
    /// The Events that are [additions] and are queued until an API server is reachable.
    added_events: Vec<additions::AddedEvent>,
}

impl<T: Clone + std::fmt::Debug> ApiClient<T> {
    /// Creates a client that reaches the API servers through `balancer`. `wrap` converts a client timer to a
    /// message for the component.
    pub fn new(config: ClientConfig, balancer: Slot, wrap: fn(ClientTimer) -> Msg) -> Self {
        ApiClient {
            connection: ServerConnection::new(&config, balancer, wrap),
            bucket: TokenBucket::new(config.qps, config.burst),
            config,
            wrap,
            ids: RequestIds::default(),
            pending: InFlightTable::default(),
            limited: VecDeque::new(),
            unlimited: VecDeque::new(),
            reflectors: Vec::new(),
            incoming: VecDeque::new(),
            send_timer: DeadlineTimer::default(),
            health_timer: DeadlineTimer::default(),
            postponed: Vec::new(),
            retry_timer: DeadlineTimer::default(),
            is_for_user: false,
            added_events: Vec::new(),
        }
    }

    /// Opens the connection. Call this from the component's `start`, on boot and on every restart.
    pub fn start(&mut self, cx: &mut Cx<'_>) {
        self.connection.dial(cx, &self.config);
    }

    /// Discards all in-memory state. Informers must be registered again.
    pub fn crash(&mut self) {
        self.connection.reset_after_crash();
        self.bucket = TokenBucket::new(self.config.qps, self.config.burst);
        self.pending.clear();
        self.limited.clear();
        self.unlimited.clear();
        for reflector in &mut self.reflectors {
            reflector.stop_after_crash();
        }
        self.incoming.clear();
        self.send_timer.stop();
        self.health_timer.stop();
        self.postponed.clear();
        self.added_events.clear();
        self.retry_timer.stop();
    }

    /// Starts listing and watching for `informer`, retrying as needed.
    pub fn inform<R: Resource>(&mut self, cx: &mut Cx<'_>, informer: &Informer<R>) {
        let resource = (R::KIND, informer.scope().clone());
        let mut reflector = Reflector::new(informer.id(), resource, &self.config);
        reflector.resync = informer.resync_period();
        self.start_reflector(cx, reflector);
    }

    /// Keeps `informer` up to date, with updates batched according to `pace`.
    pub fn inform_at<R: Resource>(
        &mut self,
        cx: &mut Cx<'_>,
        informer: &Informer<R>,
        pace: WatchRateLimit,
    ) {
        let resource = (R::KIND, informer.scope().clone());
        let mut reflector = Reflector::new(informer.id(), resource, &self.config);
        reflector.pace = Some(pace);
        self.start_reflector(cx, reflector);
    }

    /// Lists and watches all objects of a kind under informer ID `id`. The lists bypass the rate limit.
    pub fn follow(&mut self, cx: &mut Cx<'_>, id: InformerId, kind: Kind) {
        let mut reflector = Reflector::new(id, (kind, ListWatchScope::default()), &self.config);
        reflector.unlimited = true;
        self.start_reflector(cx, reflector);
    }

    fn start_reflector(&mut self, cx: &mut Cx<'_>, mut reflector: Reflector) {
        let index = match self.reflector_index(reflector.id) {
            Some(index) => {
                reflector.inherit_timers(&self.reflectors[index]);
                self.reflectors[index] = reflector;
                index
            }
            None => {
                self.reflectors.push(reflector);
                self.reflectors.len() - 1
            }
        };
        self.arm_resync_timer(cx, index);
        if self.connection.connected_server().is_some() {
            self.list_or_watch(cx, index);
        }
    }

    /// Makes a rate-limited call. The response is returned with `tag`.
    pub fn call(&mut self, cx: &mut Cx<'_>, tag: T, call: ApiCall) {
        self.call_with(cx, tag, call, CallOptions::default());
    }

    /// Makes a call with custom options.
    pub fn call_with(&mut self, cx: &mut Cx<'_>, tag: T, call: ApiCall, options: CallOptions) {
        self.send_call_with_origin(cx, CallOrigin::Caller(tag), call, options);
    }

    pub(super) fn send_call_with_origin(
        &mut self,
        cx: &mut Cx<'_>,
        origin: CallOrigin<T>,
        call: ApiCall,
        options: CallOptions,
    ) {
        self.send_or_queue(cx, QueuedCall { origin, call, options, signer: None, spelling: None });
    }

    /// Sends a call, or queues it until the connection is open and the rate limit allows it.
    fn send_or_queue(&mut self, cx: &mut Cx<'_>, waiting: QueuedCall<T>) {
        let options = waiting.options;
        let is_next = self.unlimited.is_empty() && self.limited.is_empty();
        if is_next
            && self.connection.connected_server().is_some()
            && (options.unlimited || self.bucket.try_take(cx.now()))
        {
            return self.transmit_call(cx, waiting);
        }
        if options.unlimited {
            self.unlimited.push_back(waiting);
        } else {
            self.limited.push_back(waiting);
        }
        self.send_queued(cx);
    }

    /// Closes the connection and opens a new one, as a kubelet does after failed heartbeats.
    ///
    /// In-flight calls fail with `ConnectionLost`.
    pub fn reconnect(&mut self, cx: &mut Cx<'_>) {
        if self.connection.connected_server().is_some() {
            self.on_connection_lost(cx);
        }
    }

    /// Changes the user and credentials for later calls.
    pub fn sign_as(&mut self, user: Str, login: Option<Arc<Login>>) {
        self.config.user = user;
        self.config.login = login;
    }

    /// The credentials that the client presents.
    pub const fn login(&self) -> Option<&Arc<Login>> {
        self.config.login.as_ref()
    }

    /// The API server that the client is connected to, if any.
    pub const fn server(&self) -> Option<Slot> {
        self.connection.connected_server()
    }

    /// Returns the number of calls that are queued or waiting for a response.
    pub fn in_flight(&self) -> usize {
        self.pending.len() + self.limited.len() + self.unlimited.len()
    }

    /// The client's user name.
    pub const fn user(&self) -> &Str {
        &self.config.user
    }

    /// Takes the next output, if any.
    #[expect(clippy::should_implement_trait, reason = "a queue that is drained, not an iterator")]
    pub fn next(&mut self) -> Option<Incoming<T>> {
        self.incoming.pop_front()
    }

    /// Handles a message from the API server, load balancer or network. Drain [`ApiClient::next`] afterwards.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, reply: ApiReply) {
        let current = self.connection.connected_server() == Some(from);
        let event = self.connection.handle_reply(cx, (from, &reply), &self.config);
        match reply {
            ApiReply::Response(response) if current => match response.retry {
                Some(retry) => self.schedule_retry(cx, response.id, *retry),
                None => {
                    if let Some(pending) = self.pending.remove(response.id) {
                        self.deliver_result(cx, pending.origin, response.result);
                    }
                }
            },
            ApiReply::Watch(event) if current => self.handle_watch_event(cx, event),
            ApiReply::Response(_)
            | ApiReply::Watch(_)
            | ApiReply::Opened
            | ApiReply::Pong(_)
            | ApiReply::Connected(_)
            | ApiReply::Refused(_) => {}
        }
        self.handle_connection_event(cx, event);
        self.send_added_events(cx);
    }

    /// Handles a client timer. Drain [`ApiClient::next`] afterwards.
    pub fn timer(&mut self, cx: &mut Cx<'_>, timer: ClientTimer) {
        match timer {
            ClientTimer::Send(ticket) => {
                if self.send_timer.rings(ticket) {
                    self.send_queued(cx);
                }
            }
            ClientTimer::Health(ticket) => {
                if self.health_timer.rings(ticket) {
                    self.check_health(cx);
                }
            }
            ClientTimer::Again(ticket) => self.send_due_retries(cx, ticket),
            ClientTimer::Connect(ticket) => {
                let event = self.connection.on_timer(cx, ticket, &self.config);
                self.handle_connection_event(cx, event);
            }
            ClientTimer::Relist(informer, ticket) => self.relist(cx, InformerId(informer), ticket),
            ClientTimer::Resync(informer, ticket) => self.resync(cx, InformerId(informer), ticket),
            ClientTimer::Leader(ticket) => {
                self.incoming.push_back(Incoming::Leader(LeaderInput::Timer(ticket)));
            }
            ClientTimer::Events(ticket) => {
                self.incoming.push_back(Incoming::Events(EventsInput::Timer(ticket)));
            }
        }
    }

    /// The function that converts a client timer to a message.
    pub(super) fn timer_wrapper(&self) -> fn(ClientTimer) -> Msg {
        self.wrap
    }

    fn handle_connection_event(&mut self, cx: &mut Cx<'_>, event: ConnectionEvent) {
        match event {
            ConnectionEvent::None => {}
            ConnectionEvent::Opened => {
                self.send_queued(cx);
                for index in 0..self.reflectors.len() {
                    if !self.reflectors[index].is_retired() {
                        self.list_or_watch(cx, index);
                    }
                }
            }
            ConnectionEvent::Failed => {
                let unsent: Vec<QueuedCall<T>> =
                    self.unlimited.drain(..).chain(self.limited.drain(..)).collect();
                for waiting in unsent {
                    self.deliver_result(
                        cx,
                        waiting.origin,
                        Err(connection_lost_error("no API server can be reached")),
                    );
                }
            }
            ConnectionEvent::Lost => self.on_connection_lost(cx),
        }
    }

    /// Fails all in-flight calls and reconnects.
    fn on_connection_lost(&mut self, cx: &mut Cx<'_>) {
        self.connection.reconnect(cx, &self.config);
        for reflector in &mut self.reflectors {
            reflector.on_disconnected();
        }
        let is_list = |waiting: &QueuedCall<T>| matches!(waiting.origin, CallOrigin::List(_));
        self.limited.retain(|waiting| !is_list(waiting));
        for pending in self.pending.drain() {
            self.deliver_result(
                cx,
                pending.origin,
                Err(connection_lost_error("the connection broke")),
            );
        }
    }

    /// Sends as many queued calls as the rate limit allows.
    fn send_queued(&mut self, cx: &mut Cx<'_>) {
        if self.connection.connected_server().is_none() {
            return;
        }
        while let Some(waiting) = self.unlimited.pop_front() {
            self.transmit_call(cx, waiting);
        }
        let now = cx.now();
        while !self.limited.is_empty() && self.bucket.try_take(now) {
            if let Some(waiting) = self.limited.pop_front() {
                self.transmit_call(cx, waiting);
            }
        }
        if !self.limited.is_empty() {
            let (at, wrap) = (now + self.bucket.wait(now), self.wrap);
            self.send_timer.set(cx, at, |ticket| wrap(ClientTimer::Send(ticket)));
        }
    }

    fn own_signer(&self) -> Signer {
        Signer { user: self.config.user.clone(), login: self.config.login.clone() }
    }

    fn transmit_call(&mut self, cx: &mut Cx<'_>, waiting: QueuedCall<T>) {
        let QueuedCall { origin, mut call, options, signer, spelling } = waiting;
        self.mark_if_new_kind(&mut call);
        let id = self.ids.allocate_call_id();
        if !self.is_expecting_traffic() {
            self.connection.reset_idle_timer(cx.now());
        }
        let Signer { user, login } = signer.unwrap_or_else(|| self.own_signer());
        let request = ApiRequest { id, user, login, call, spelled: spelling };
        self.connection.try_send(cx, ApiServerIn::Request(Box::new(request)));
        let deadline = cx.now() + options.timeout.unwrap_or(self.config.timeout);
        self.pending.insert(id, SentCall { origin, deadline, retries: 0 });
        let check_at = self.connection.next_check_at(&self.config);
        self.arm_health_timer(cx, deadline.min(check_at));
    }

    /// Delivers the result of a call to the part of the component that made it.
    fn deliver_result(
        &mut self,
        cx: &mut Cx<'_>,
        origin: CallOrigin<T>,
        result: Result<ApiOk, Status>,
    ) {
        let incoming = match origin {
            CallOrigin::Caller(tag) => Incoming::Answer { tag, result },
            CallOrigin::List(informer) => return self.handle_list_result(cx, informer, result),
            CallOrigin::Leader => Incoming::Leader(LeaderInput::Answer(result)),
            CallOrigin::Event(number) => Incoming::Events(EventsInput::Answer(number, result)),
        };
        self.incoming.push_back(incoming);
    }

    /// Whether a call or watch is active, so that an idle connection may indicate a failure.
    fn is_expecting_traffic(&self) -> bool {
        !self.pending.is_empty() || self.reflectors.iter().any(Reflector::is_watching)
    }

    fn arm_health_timer(&mut self, cx: &mut Cx<'_>, at: SimTime) {
        let wrap = self.wrap;
        self.health_timer.set(cx, at, |ticket| wrap(ClientTimer::Health(ticket)));
    }

    /// Fails timed-out calls and checks that the connection is alive.
    fn check_health(&mut self, cx: &mut Cx<'_>) {
        let now = cx.now();
        let late: Vec<CallId> = self
            .pending
            .iter()
            .filter(|(_, pending)| pending.deadline <= now)
            .map(|(id, _)| id)
            .collect();
        for id in late {
            if let Some(pending) = self.pending.remove(id) {
                self.deliver_result(
                    cx,
                    pending.origin,
                    Err(connection_lost_error("no answer in time")),
                );
            }
        }
        if self.is_expecting_traffic() {
            let event = self.connection.check_liveness(cx, &self.config);
            self.handle_connection_event(cx, event);
        }
        self.schedule_health_check(cx);
    }

    fn schedule_health_check(&mut self, cx: &mut Cx<'_>) {
        let deadline = self.pending.iter().map(|(_, pending)| pending.deadline).min();
        let open = self.connection.connected_server().is_some() && self.is_expecting_traffic();
        let check_at = open.then(|| self.connection.next_check_at(&self.config));
        if let Some(at) = deadline.into_iter().chain(check_at).min() {
            self.arm_health_timer(cx, at);
        }
    }
}

/// The error for a call whose outcome is unknown.
fn connection_lost_error(message: &'static str) -> Status {
    Status::new(StatusReason::ConnectionLost, message)
}

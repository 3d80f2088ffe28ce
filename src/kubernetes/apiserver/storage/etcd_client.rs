//! The API server's etcd client: routes requests and watches to etcd members.
//!
//! With a stacked etcd the server prefers the first member of its list, the local one. If that member refuses
//! connections, cannot serve or times out, the server fails over to the next. In-flight requests are lost and
//! watches must be recreated.
//!
//! With an external etcd, requests are sent round-robin and one member serves the watches. A member that
//! refuses or does not respond is excluded until it responds again.
//! Source: etcd-io/etcd:client/v3/internal/resolver/resolver.go, `round_robin`.
//!
//! Simplified: a member without a leader is also excluded, whereas upstream keeps sending it requests.
//! kubeadm lists only the local member of a stacked etcd.

use crate::api::Kind;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Slot, Span};
use crate::wire::apiserver_messages::{ApiServerIn, ApiServerTimer};
use crate::wire::etcd::{EtcdIn, EtcdRequest, EtcdResult, WatchRequest};
use crate::wire::{Cx, Msg};

/// The timeout of an etcd request.
/// Source: kubernetes/apiserver:pkg/endpoints/handlers/rest.go, `requestTimeoutUpperBound`.
const RESPONSE_TIMEOUT: Span = Span::secs(34);

/// An external member that does not respond for this long is considered disconnected. gRPC sets this as
/// `TCP_USER_TIMEOUT`.
///
/// Simplified: a real frozen process still acknowledges packets, so detecting it takes 30 s longer.
/// Source: kubernetes/apiserver:pkg/storage/storagebackend/factory/etcd3.go, `keepaliveTimeout`.
const KEEPALIVE_TIMEOUT: Span = Span::secs(10);

/// The request ID reserved for probing excluded members.
const PROBE_REQUEST_ID: u64 = 0;

/// The minimum interval between failovers when etcd members respond but cannot serve requests.
const MIN_FAILOVER_INTERVAL: Span = Span::secs(1);

/// The operation that waits for an etcd response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EtcdRequester {
    /// A client request, by its server-side ID.
    Call(u64),
    /// The initial list of a watch cache.
    List(Kind),
    /// A request to grant an etcd lease for Events. The value is an index into `ApiServer::leases`.
    Lease(usize),
    /// The renewal of this server's endpoint lease.
    EndpointLease,
    /// A load balancer's health check, with its start time.
    Health(Slot, SimTime),
    /// The transaction that decides which API server compacts etcd.
    CompactClaim,
    /// The compaction request. Its response is ignored.
    Compact,
}

#[derive(Clone, Copy, Debug)]
struct PendingEtcdRequest {
    requester: EtcdRequester,
    sent_at: SimTime,
    member: Slot,
}

#[derive(Clone, Debug)]
pub(crate) struct EtcdClient {
    members: Vec<Slot>,
    current: usize,
    next_id: u64,
    /// The requests that are waiting for a response. They are keyed by request ID, so the first entry is the
    /// oldest.
    pending: OrderedMap<u64, PendingEtcdRequest>,
    timer_armed: bool,
    last_response: SimTime,
    last_failover: SimTime,
    /// The state for sending requests to members in round-robin order. It is set only for an external etcd
    /// cluster.
    rotation: Option<RoundRobinState>,
}

#[derive(Clone, Debug, Default)]
struct RoundRobinState {
    /// The index of the next member to use.
    next: usize,
    excluded: OrderedSet<Slot>,
    /// For each etcd member, the time at which the client started waiting for its next response.
    silent_since: OrderedMap<Slot, SimTime>,
}

impl EtcdClient {
    pub(crate) fn new(members: Vec<Slot>) -> Self {
        assert!(!members.is_empty(), "an API server knows at least one member of etcd");
        EtcdClient {
            members,
            current: 0,
            next_id: 1,
            pending: OrderedMap::new(),
            timer_armed: false,
            last_response: SimTime::ZERO,
            last_failover: SimTime::ZERO,
            rotation: None,
        }
    }

    pub(crate) fn enable_round_robin(&mut self) {
        self.rotation = (self.members.len() > 1).then(RoundRobinState::default);
    }

    /// Drops in-flight requests and returns to the preferred member, as after a restart.
    pub(crate) fn reset(&mut self) {
        let (next_id, rotation) =
            (self.next_id, self.rotation.as_ref().map(|_| RoundRobinState::default()));
        *self = EtcdClient::new(std::mem::take(&mut self.members));
        (self.next_id, self.rotation) = (next_id, rotation);
    }

    pub(crate) fn current_watch_member(&self) -> Slot {
        self.members[self.current]
    }

    /// All members, the preferred one first.
    pub(crate) fn members(&self) -> Vec<Slot> {
        self.members.clone()
    }

    pub(crate) fn member_count(&self) -> usize {
        self.members.len()
    }

    pub(crate) fn send_request(
        &mut self,
        cx: &mut Cx<'_>,
        requester: EtcdRequester,
        request: EtcdRequest,
    ) {
        let id = self.next_id;
        self.next_id += 1;
        let sent_at = cx.now();
        // Writing an Event that was added after release 0.3.0 must not advance the round-robin choice of etcd
        // members, because that would change which member serves later requests.
        let member = if cx.is_latency_suspended() {
            self.current_watch_member()
        } else {
            self.pick_member(sent_at)
        };
        self.pending.insert(id, PendingEtcdRequest { requester, sent_at, member });
        cx.stream(member, Msg::Etcd(EtcdIn::Client { id, request: Box::new(request) }));
        self.arm_deadline_timer(cx);
    }

    fn pick_member(&mut self, now: SimTime) -> Slot {
        let Some(next) = self.rotation.as_ref().map(|state| state.next) else {
            return self.current_watch_member();
        };
        let index = self.next_usable_index(next);
        let member = self.members[index];
        if let Some(rotation) = &mut self.rotation {
            rotation.next = index + 1;
            rotation.silent_since.entry(member).or_insert(now);
        }
        member
    }

    /// Returns the index of the next usable etcd member, starting the search at `first`. Returns `first` if
    /// all members are excluded.
    fn next_usable_index(&self, first: usize) -> usize {
        let count = self.members.len();
        let is_excluded =
            |member| self.rotation.as_ref().is_some_and(|state| state.excluded.contains(member));
        let mut indexes = (first..first + count).map(|index| index % count);
        indexes.find(|index| !is_excluded(&self.members[*index])).unwrap_or(first % count)
    }

    /// Adds an etcd member to the round-robin rotation or removes it, depending on its response.
    pub(crate) fn update_member_health(&mut self, member: Slot, result: &EtcdResult) {
        let Some(rotation) = &mut self.rotation else { return };
        rotation.silent_since.remove(&member);
        let is_healthy = match result {
            Ok(_) => true,
            Err(error) => !error.is_of_the_cluster(),
        };
        if is_healthy {
            rotation.excluded.remove(&member);
        } else {
            rotation.excluded.insert(member);
        }
    }

    /// Whether the last failed request may have gone to the member that serves the watches.
    pub(crate) fn watch_member_may_have_failed(&self) -> bool {
        self.rotation
            .as_ref()
            .is_none_or(|state| state.excluded.contains(&self.current_watch_member()))
    }

    /// Probes the excluded members and returns the unresponsive ones. Called once a second.
    pub(crate) fn probe_and_list_unresponsive(&mut self, cx: &mut Cx<'_>) -> Vec<Slot> {
        let Some(rotation) = &self.rotation else { return Vec::new() };
        for member in &rotation.excluded {
            // Probe with `MemberList`, because a learner responds to `Status` even though it rejects normal
            // requests.
            let request = Box::new(EtcdRequest::MemberList);
            cx.stream(*member, Msg::Etcd(EtcdIn::Client { id: PROBE_REQUEST_ID, request }));
        }
        let timed_out = |since: SimTime| cx.now().since(since) >= KEEPALIVE_TIMEOUT;
        let silent = rotation.silent_since.iter().filter(|(_, since)| timed_out(**since));
        silent.map(|(member, _)| *member).collect()
    }

    pub(crate) fn send_watch_request(&self, cx: &mut Cx<'_>, request: WatchRequest) {
        cx.stream(self.current_watch_member(), Msg::Etcd(EtcdIn::Watch(Box::new(request))));
    }

    /// Returns the operation that is waiting for this etcd response, or `None` if the response arrived too
    /// late.
    pub(crate) fn complete_request(&mut self, now: SimTime, id: u64) -> Option<EtcdRequester> {
        self.last_response = now;
        self.pending.remove(&id).map(|request| request.requester)
    }

    /// Removes and returns the timed-out requests. Also returns a request's etcd member if the client has
    /// received no response at all since sending that request.
    pub(crate) fn expire_timed_out_requests(
        &mut self,
        cx: &mut Cx<'_>,
    ) -> (Vec<EtcdRequester>, Option<Slot>) {
        self.timer_armed = false;
        let mut expired = Vec::new();
        let mut silent = None;
        while self.first_deadline().is_some_and(|at| at <= cx.now())
            && let Some((_, request)) = self.pending.pop_first()
        {
            if self.last_response < request.sent_at {
                silent = Some(request.member);
            }
            expired.push(request.requester);
        }
        self.arm_deadline_timer(cx);
        (expired, silent)
    }

    /// Switches to the next member for new watches and, with a stacked etcd, for requests.
    pub(crate) fn fail_over(&mut self, now: SimTime) {
        self.current = self.next_usable_index(self.current + 1);
        self.last_failover = now;
    }

    /// Rate-limits failovers, so the client does not spin through the members of a leaderless cluster.
    pub(crate) fn can_fail_over(&self, now: SimTime) -> bool {
        self.members.len() > 1 && now.since(self.last_failover) >= MIN_FAILOVER_INTERVAL
    }

    /// Drops the requests pending on a member and returns their requesters.
    pub(crate) fn abandon_member(&mut self, member: Slot) -> Vec<EtcdRequester> {
        if let Some(rotation) = &mut self.rotation {
            rotation.silent_since.remove(&member);
            rotation.excluded.insert(member);
        }
        let lost =
            |(id, request): (&u64, &PendingEtcdRequest)| (request.member == member).then_some(*id);
        let lost: Vec<u64> = self.pending.iter().filter_map(lost).collect();
        lost.iter()
            .filter_map(|id| self.pending.remove(id))
            .map(|request| request.requester)
            .collect()
    }

    /// The deadline of the oldest request.
    fn first_deadline(&self) -> Option<SimTime> {
        self.pending.first_key_value().map(|(_, request)| request.sent_at + RESPONSE_TIMEOUT)
    }

    /// Keeps a single timer set for the oldest request.
    fn arm_deadline_timer(&mut self, cx: &mut Cx<'_>) {
        if self.timer_armed {
            return;
        }
        if let Some(at) = self.first_deadline() {
            self.timer_armed = true;
            let timer = ApiServerIn::Timer(ApiServerTimer::EtcdDeadline);
            cx.after(at.since(cx.now()), timer);
        }
    }
}

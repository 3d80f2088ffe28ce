//! The API server's etcd client: which member gets a request, and which one has the watches.
//!
//! With a stacked etcd the server prefers the first member of its list (a control plane's own). When
//! that member refuses, cannot serve, or is silent until a request's time is over, the server *turns*
//! to the next: requests that were on their way are lost, watches must be set up again.
//!
//! With an external etcd the members get the requests in turn, and one of them has the watches. A
//! member that refuses or is silent is left out until it answers again.
//! Source: etcd-io/etcd:client/v3/internal/resolver/resolver.go, `round_robin`.
//!
//! Simplified: a member without a leader is left out, too; upstream goes on sending it its share.
//! kubeadm lists only the own member of a stacked etcd.

use crate::api::Kind;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::Msg;
use crate::wire::apiserver_messages::{ApiServerIn, ApiServerTimer};
use crate::wire::etcd::{EtcdIn, EtcdRequest, EtcdResult, WatchRequest};

/// Longest wait for an answer of etcd.
/// Source: kubernetes/apiserver:pkg/endpoints/handlers/rest.go, `requestTimeoutUpperBound`.
const ANSWER_TIMEOUT: Span = Span::secs(34);

/// An external member that is silent for so long while it is asked has lost its connection: gRPC
/// makes this the `TCP_USER_TIMEOUT`.
///
/// Simplified: a frozen process still acknowledges packets, so finding that takes 30 s more.
/// Source: kubernetes/apiserver:pkg/storage/storagebackend/factory/etcd3.go, `keepaliveTimeout`.
const KEEPALIVE_TIMEOUT: Span = Span::secs(10);

/// The number of the requests that try a member again; no caller's request has it.
const REDIAL: u64 = 0;

/// Between two turns away from members that answer, but cannot serve.
const PATIENCE: Span = Span::secs(1);

/// Who waits for an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Asker {
    /// The call of a client, by the server's own number.
    Call(u64),
    /// The cache of a kind wants its first list.
    List(Kind),
    /// Events need a lease.
    Lease,
    /// The server shows its peers that it lives.
    EndpointLease,
    /// This balancer asked for a health check, then.
    Health(Slot, SimTime),
    /// The compactor took (or lost) its turn.
    CompactTurn,
    /// The compaction itself; nobody waits.
    Compact,
}

/// One request on its way.
#[derive(Clone, Copy, Debug)]
struct Asked {
    asker: Asker,
    at: SimTime,
    member: Slot,
}

/// The client of etcd inside an API server.
#[derive(Clone, Debug)]
pub(super) struct EtcdClient {
    members: Vec<Slot>,
    current: usize,
    next_id: u64,
    /// By number, so the first is the oldest.
    waiting: OrderedMap<u64, Asked>,
    timer_armed: bool,
    last_answer: SimTime,
    turned_at: SimTime,
    /// Only for an external etcd.
    rotation: Option<Rotation>,
}

/// The state of taking the members in turn.
#[derive(Clone, Debug, Default)]
struct Rotation {
    /// The place of the member whose turn is next.
    next: usize,
    left_out: OrderedSet<Slot>,
    /// Since when a member has been asked something and has answered nothing.
    silent_since: OrderedMap<Slot, SimTime>,
}

impl EtcdClient {
    pub(super) fn new(members: Vec<Slot>) -> Self {
        assert!(!members.is_empty(), "an API server knows at least one member of etcd");
        EtcdClient {
            members,
            current: 0,
            next_id: 1,
            waiting: OrderedMap::new(),
            timer_armed: false,
            last_answer: SimTime::ZERO,
            turned_at: SimTime::ZERO,
            rotation: None,
        }
    }

    /// Takes the members in turn from now on.
    pub(super) fn rotate(&mut self) {
        self.rotation = (self.members.len() > 1).then(Rotation::default);
    }

    /// Forgets what was on its way; a new life of the process begins at the preferred member.
    pub(super) fn reset(&mut self) {
        let (next_id, rotation) =
            (self.next_id, self.rotation.as_ref().map(|_| Rotation::default()));
        *self = EtcdClient::new(std::mem::take(&mut self.members));
        (self.next_id, self.rotation) = (next_id, rotation);
    }

    /// The member that has the watches.
    pub(super) fn member(&self) -> Slot {
        self.members[self.current]
    }

    /// All members, the preferred one first.
    pub(super) fn members(&self) -> Vec<Slot> {
        self.members.clone()
    }

    /// How many members there are.
    pub(super) fn count(&self) -> usize {
        self.members.len()
    }

    /// Sends a request.
    pub(super) fn ask(&mut self, cx: &mut Cx<'_>, asker: Asker, request: EtcdRequest) {
        let id = self.next_id;
        self.next_id += 1;
        let at = cx.now();
        let member = self.pick(at);
        self.waiting.insert(id, Asked { asker, at, member });
        cx.stream(member, Msg::Etcd(EtcdIn::Client { id, request: Box::new(request) }));
        self.arm(cx);
    }

    /// The member that gets the next request.
    fn pick(&mut self, now: SimTime) -> Slot {
        let Some(next) = self.rotation.as_ref().map(|it| it.next) else { return self.member() };
        let place = self.usable_from(next);
        let member = self.members[place];
        if let Some(rotation) = &mut self.rotation {
            rotation.next = place + 1;
            rotation.silent_since.entry(member).or_insert(now);
        }
        member
    }

    /// The first place from `first` on whose member is not left out; `first` if all are.
    fn usable_from(&self, first: usize) -> usize {
        let count = self.members.len();
        let is_out = |member| self.rotation.as_ref().is_some_and(|it| it.left_out.contains(member));
        let mut places = (first..first + count).map(|place| place % count);
        places.find(|place| !is_out(&self.members[*place])).unwrap_or(first % count)
    }

    /// A member has answered something, which shows whether it can serve.
    pub(super) fn heard(&mut self, member: Slot, result: &EtcdResult) {
        let Some(rotation) = &mut self.rotation else { return };
        rotation.silent_since.remove(&member);
        let serves = match result {
            Ok(_) => true,
            Err(error) => !error.is_of_the_cluster(),
        };
        if serves {
            rotation.left_out.remove(&member);
        } else {
            rotation.left_out.insert(member);
        }
    }

    /// Whether a request that has just failed may have been sent to the member with the watches.
    pub(super) fn doubts_watches(&self) -> bool {
        self.rotation.as_ref().is_none_or(|it| it.left_out.contains(&self.member()))
    }

    /// Once a second: tries those again that are left out, and gives those that are silent.
    pub(super) fn check_members(&mut self, cx: &mut Cx<'_>) -> Vec<Slot> {
        let Some(rotation) = &self.rotation else { return Vec::new() };
        for member in &rotation.left_out {
            // A learner would answer `Status`, and then refuse its share.
            let request = Box::new(EtcdRequest::MemberList);
            cx.stream(*member, Msg::Etcd(EtcdIn::Client { id: REDIAL, request }));
        }
        let is_over = |since: SimTime| cx.now().since(since) >= KEEPALIVE_TIMEOUT;
        let silent = rotation.silent_since.iter().filter(|(_, since)| is_over(**since));
        silent.map(|(member, _)| *member).collect()
    }

    /// Sends a message on the watch stream.
    pub(super) fn watch(&self, cx: &mut Cx<'_>, request: WatchRequest) {
        cx.stream(self.member(), Msg::Etcd(EtcdIn::Watch(Box::new(request))));
    }

    /// An answer arrived: who waited for it? Nobody, when it is late.
    pub(super) fn answered(&mut self, now: SimTime, id: u64) -> Option<Asker> {
        self.last_answer = now;
        self.waiting.remove(&id).map(|asked| asked.asker)
    }

    /// Gives up what has waited too long; the member, if nothing was heard of it meanwhile.
    pub(super) fn expire(&mut self, cx: &mut Cx<'_>) -> (Vec<Asker>, Option<Slot>) {
        self.timer_armed = false;
        let mut expired = Vec::new();
        let mut silent = None;
        while self.first_deadline().is_some_and(|at| at <= cx.now())
            && let Some((_, asked)) = self.waiting.pop_first()
        {
            if self.last_answer < asked.at {
                silent = Some(asked.member);
            }
            expired.push(asked.asker);
        }
        self.arm(cx);
        (expired, silent)
    }

    /// Turns to the next member: later watches go there, and the requests of a stacked etcd.
    pub(super) fn turn(&mut self, now: SimTime) {
        self.current = self.usable_from(self.current + 1);
        self.turned_at = now;
    }

    /// Whether a member was given long enough to show that it cannot serve, so that a cluster
    /// without a leader is not run through in circles.
    pub(super) fn may_turn(&self, now: SimTime) -> bool {
        self.members.len() > 1 && now.since(self.turned_at) >= PATIENCE
    }

    /// What was asked of this member is lost; whoever waited waits in vain.
    pub(super) fn lose(&mut self, member: Slot) -> Vec<Asker> {
        if let Some(rotation) = &mut self.rotation {
            rotation.silent_since.remove(&member);
            rotation.left_out.insert(member);
        }
        let lost = |(id, asked): (&u64, &Asked)| (asked.member == member).then_some(*id);
        let lost: Vec<u64> = self.waiting.iter().filter_map(lost).collect();
        lost.iter().filter_map(|id| self.waiting.remove(id)).map(|asked| asked.asker).collect()
    }

    /// When the oldest request is given up.
    fn first_deadline(&self) -> Option<SimTime> {
        self.waiting.first_key_value().map(|(_, asked)| asked.at + ANSWER_TIMEOUT)
    }

    /// One timer watches over the oldest request.
    fn arm(&mut self, cx: &mut Cx<'_>) {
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

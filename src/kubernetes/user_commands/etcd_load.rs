//! The etcd load generator: concurrent clients that send requests directly to etcd, bypassing the API server.
//!
//! The load is open-loop: operations arrive at their rate regardless of responses, so a partitioned member
//! still gets requests. No request is retried, and every written value is unique.
//!
//! Source: etcd-io/etcd:tests/robustness/traffic.

mod locks;
mod requests;
mod watchers;

use crate::kernel::{OrderedMap, Purpose, SimTime, Slot, Span};
use crate::wire::etcd::{EtcdIn, EtcdReply, EtcdRequest, EtcdResult, Key, LeaseId, Revision};
use crate::wire::etcd_load_messages::{
    ClientHistoryEvent, EtcdLoadMessage, EtcdLoadSpec, KEY_PREFIX,
};
use crate::wire::kubectl_messages::KubectlIn;
use crate::wire::{Cx, Note};

use watchers::LoadWatcher;

const LOAD_RANDOM_STREAM: Purpose = Purpose::named("etcd.load");

/// The bit offset at which request, lease and watch IDs store the load generator's index plus one. `etcdctl`
/// shares the same connections and uses lower IDs.
const LOAD_SHIFT: u32 = 40;

/// All etcd load generators of a run, in start order.
#[derive(Clone, Debug, Default)]
pub(super) struct EtcdLoadGenerators {
    loads: Vec<LoadGenerator>,
    /// The expected sequence number on each member's watch stream.
    next_sequence: OrderedMap<Slot, u32>,
}

#[derive(Clone, Debug)]
struct LoadGenerator {
    number: u32,
    load: EtcdLoadSpec,
    ends_at: SimTime,
    keys: Vec<Key>,
    clients: Vec<LoadClient>,
    watchers: Vec<LoadWatcher>,
    last_id: u64,
    /// The in-flight requests by ID. Ascending IDs are also in deadline order.
    pending: OrderedMap<u64, PendingLoadRequest>,
}

#[derive(Clone, Debug)]
struct LoadClient {
    routing: MemberRoutingPolicy,
    /// The index of the client's current member.
    member: usize,
    /// The revision of the last response.
    revision: Revision,
    /// The last observed `mod_revision` of each key.
    mod_revisions: OrderedMap<usize, Revision>,
    lease: Option<LeaseId>,
}

/// How a client picks a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MemberRoutingPolicy {
    /// A random member for each request.
    Random,
    /// The client uses the same member until a request fails.
    FailOver,
    /// The client always uses the same member.
    Pinned,
}

#[derive(Clone, Copy, Debug)]
struct PendingLoadRequest {
    client: usize,
    member: usize,
    deadline: SimTime,
    purpose: ResponseAction,
}

/// How a client processes a response.
#[derive(Clone, Copy, Debug)]
enum ResponseAction {
    Nothing,
    /// Records the revision of the key at this index.
    Key(usize),
    Grant(LeaseId),
    Lock(LeaseId),
}

impl EtcdLoadGenerators {
    pub(super) fn handle_load_message(&mut self, cx: &mut Cx<'_>, message: EtcdLoadMessage) {
        match message {
            EtcdLoadMessage::Start(load) => {
                let number = u32::try_from(self.loads.len()).unwrap_or(u32::MAX);
                self.loads.push(LoadGenerator::start(cx, number, *load));
            }
            EtcdLoadMessage::Arrival(load) => {
                self.with_load(load, |running| running.on_arrival(cx))
            }
            EtcdLoadMessage::Renew(load, client) => {
                self.with_load(load, |running| running.renew_or_end_lease(cx, client as usize))
            }
            EtcdLoadMessage::Reconnect(load, watcher) => {
                self.with_load(load, |running| running.reconnect_watcher(cx, watcher))
            }
        }
    }

    /// Handles a member's reply and returns whether it was consumed.
    pub(super) fn handle_reply(&mut self, cx: &mut Cx<'_>, from: Slot, reply: &EtcdReply) -> bool {
        if let EtcdReply::Response { id, result } = reply {
            let Some(load) = load_index(*id) else { return false };
            self.with_load(load, |running| running.on_response(cx, *id, result));
            return true;
        }
        let EtcdReply::Watch(response) = reply else { return false };
        let expected = self.next_sequence.insert(from, response.place.wrapping_add(1));
        if expected != Some(response.place) {
            self.loads.iter_mut().for_each(|running| running.on_stream_broken(cx, from));
        }
        if let Some(load) = u64::try_from(response.watch_id).ok().and_then(load_index) {
            self.with_load(load, |running| running.on_watch_response(cx, from, response));
        }
        // `etcdctl watch` counts the responses on the same stream.
        false
    }

    fn with_load(&mut self, load: u32, action: impl FnOnce(&mut LoadGenerator)) {
        if let Some(running) = self.loads.get_mut(load as usize) {
            action(running);
        }
    }
}

impl LoadGenerator {
    fn start(cx: &mut Cx<'_>, number: u32, load: EtcdLoadSpec) -> LoadGenerator {
        let routings = [
            MemberRoutingPolicy::Random,
            MemberRoutingPolicy::FailOver,
            MemberRoutingPolicy::Pinned,
        ]
        .into_iter()
        .cycle();
        let clients = routings.take(load.clients as usize).map(|routing| LoadClient {
            routing,
            member: cx.chance(LOAD_RANDOM_STREAM).index(load.members.len()),
            revision: 0,
            mod_revisions: OrderedMap::new(),
            lease: None,
        });
        let mut running = LoadGenerator {
            number,
            clients: clients.collect(),
            ends_at: cx.now() + load.duration,
            keys: (0..load.keys).map(|key| arcstr::format!("{KEY_PREFIX}k{key}")).collect(),
            watchers: Vec::new(),
            last_id: (u64::from(number) + 1) << LOAD_SHIFT,
            pending: OrderedMap::new(),
            load,
        };
        running.start_watchers(cx);
        running.on_arrival(cx);
        running
    }

    fn on_arrival(&mut self, cx: &mut Cx<'_>) {
        self.expire_requests(cx);
        let pause = if cx.now() < self.ends_at {
            self.start_random_operation(cx);
            let longest = self.load.interval.saturating_mul(2).as_nanos().max(2);
            Span::nanos(cx.chance(LOAD_RANDOM_STREAM).between(1, longest))
        } else if self.pending.is_empty() {
            return;
        } else {
            self.load.timeout
        };
        cx.after(pause, KubectlIn::EtcdLoad(EtcdLoadMessage::Arrival(self.number)));
    }

    fn allocate_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    fn send_client_request(
        &mut self,
        cx: &mut Cx<'_>,
        client: usize,
        request: EtcdRequest,
        purpose: ResponseAction,
    ) {
        let Some(sender) = self.clients.get(client) else { return };
        let member = match sender.routing {
            MemberRoutingPolicy::Random => {
                cx.chance(LOAD_RANDOM_STREAM).index(self.load.members.len())
            }
            MemberRoutingPolicy::FailOver | MemberRoutingPolicy::Pinned => sender.member,
        };
        let Some(to) = self.load.members.get(member).copied() else { return };
        let (id, deadline) = (self.allocate_id(), cx.now() + self.load.timeout);
        self.pending.insert(id, PendingLoadRequest { client, member, deadline, purpose });
        record_client_event(cx, || ClientHistoryEvent::Sent(id, to, request.clone()));
        cx.stream(to, EtcdIn::Client { id, request: Box::new(request) });
    }

    /// Times out overdue requests. It runs before every response, so deadlines need no timer.
    fn expire_requests(&mut self, cx: &mut Cx<'_>) {
        while self
            .pending
            .first_key_value()
            .is_some_and(|(_, request)| request.deadline <= cx.now())
        {
            let Some((id, pending)) = self.pending.pop_first() else { return };
            record_client_event(cx, || ClientHistoryEvent::Ended(id, None));
            self.on_failure(pending);
        }
    }

    fn on_response(&mut self, cx: &mut Cx<'_>, id: u64, result: &EtcdResult) {
        self.expire_requests(cx);
        let Some(pending) = self.pending.remove(&id) else { return };
        record_client_event(cx, || ClientHistoryEvent::Ended(id, Some(result.clone())));
        let Ok(response) = result else { return self.on_failure(pending) };
        let Some(client) = self.clients.get_mut(pending.client) else { return };
        client.revision = response.header().revision;
        match pending.purpose {
            ResponseAction::Nothing => {}
            ResponseAction::Key(key) => {
                client.mod_revisions.insert(key, requests::mod_revision(response));
            }
            ResponseAction::Grant(lease) => self.try_acquire_lock(cx, pending.client, lease),
            ResponseAction::Lock(lease) => {
                self.on_acquire_response(cx, (pending.client, lease), response)
            }
        }
    }

    fn on_failure(&mut self, pending: PendingLoadRequest) {
        let Some(client) = self.clients.get_mut(pending.client) else { return };
        if client.routing == MemberRoutingPolicy::FailOver && client.member == pending.member {
            client.member = (client.member + 1) % self.load.members.len();
        }
        if matches!(pending.purpose, ResponseAction::Grant(_) | ResponseAction::Lock(_)) {
            client.lease = None;
        }
    }
}

fn load_index(id: u64) -> Option<u32> {
    u32::try_from((id >> LOAD_SHIFT).checked_sub(1)?).ok()
}

fn record_client_event(cx: &mut Cx<'_>, note: impl FnOnce() -> ClientHistoryEvent) {
    cx.note(|| Note::EtcdClient(Box::new(note())));
}

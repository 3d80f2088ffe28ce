//! A client load on etcd: concurrent clients on the workstation that bypass the API server.
//!
//! Operations arrive at their rate whether or not earlier ones are answered, so a member that is cut
//! off is still asked. No request is sent twice, and every written value is unique.
//!
//! Source: etcd-io/etcd:tests/robustness/traffic.

mod locks;
mod requests;
mod watchers;

use crate::kernel::{OrderedMap, Purpose, SimTime, Slot, Span};
use crate::wire::etcd::{EtcdIn, EtcdReply, EtcdRequest, EtcdResult, Key, LeaseId, Revision};
use crate::wire::etcd_load_messages::{ClientNote, KEY_PREFIX, Load, LoadIn};
use crate::wire::kubectl_messages::KubectlIn;
use crate::wire::{Cx, Note};

use watchers::Watcher;

const CHOICES: Purpose = Purpose::named("etcd.load");

/// Numbers of requests, leases and watches have the load's number plus one above this bit. Those of
/// `etcdctl`, which shares the connections, stay below.
const LOAD_SHIFT: u32 = 40;

/// All loads of a run, in the order of their start.
#[derive(Clone, Debug, Default)]
pub(super) struct Loads {
    all: Vec<Running>,
    /// The place of the next response on the watch stream from each member.
    places: OrderedMap<Slot, u32>,
}

#[derive(Clone, Debug)]
struct Running {
    number: u32,
    load: Load,
    ends: SimTime,
    keys: Vec<Key>,
    clients: Vec<Client>,
    watchers: Vec<Watcher>,
    last_id: u64,
    /// By number, which is also the order of their deadlines.
    waiting: OrderedMap<u64, Waiting>,
}

#[derive(Clone, Debug)]
struct Client {
    routing: Routing,
    /// The place of the member that it stays with.
    member: usize,
    /// The revision of its last answer.
    revision: Revision,
    /// The revision at which it last saw each key changed.
    known: OrderedMap<usize, Revision>,
    lease: Option<LeaseId>,
}

/// How a client picks a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Routing {
    /// Any member, for every request.
    Random,
    /// The same member until a request fails.
    FailOver,
    /// Always the same member.
    Pinned,
}

#[derive(Clone, Copy, Debug)]
struct Waiting {
    client: usize,
    member: usize,
    deadline: SimTime,
    purpose: Awaited,
}

/// What a client does with an answer.
#[derive(Clone, Copy, Debug)]
enum Awaited {
    Nothing,
    /// Remembers the revision of the key with this number.
    Key(usize),
    Grant(LeaseId),
    Lock(LeaseId),
}

impl Loads {
    pub(super) fn handle(&mut self, cx: &mut Cx<'_>, message: LoadIn) {
        match message {
            LoadIn::Start(load) => {
                let number = u32::try_from(self.all.len()).unwrap_or(u32::MAX);
                self.all.push(Running::start(cx, number, *load));
            }
            LoadIn::Arrival(load) => self.with(load, |it| it.arrive(cx)),
            LoadIn::Renew(load, client) => self.with(load, |it| it.renew(cx, client as usize)),
            LoadIn::Reconnect(load, watcher) => self.with(load, |it| it.reconnect(cx, watcher)),
        }
    }

    /// Takes a member's reply; whether it concerns nobody else.
    pub(super) fn hear(&mut self, cx: &mut Cx<'_>, from: Slot, reply: &EtcdReply) -> bool {
        if let EtcdReply::Response { id, result } = reply {
            let Some(load) = load_of(*id) else { return false };
            self.with(load, |it| it.answered(cx, *id, result));
            return true;
        }
        let EtcdReply::Watch(response) = reply else { return false };
        let expected = self.places.insert(from, response.place.wrapping_add(1));
        if expected != Some(response.place) {
            self.all.iter_mut().for_each(|it| it.stream_broke(cx, from));
        }
        if let Some(load) = u64::try_from(response.watch_id).ok().and_then(load_of) {
            self.with(load, |it| it.watched(cx, from, response));
        }
        // `etcdctl watch` counts the responses on the same stream.
        false
    }

    fn with(&mut self, load: u32, act: impl FnOnce(&mut Running)) {
        if let Some(running) = self.all.get_mut(load as usize) {
            act(running);
        }
    }
}

impl Running {
    fn start(cx: &mut Cx<'_>, number: u32, load: Load) -> Running {
        let routings = [Routing::Random, Routing::FailOver, Routing::Pinned].into_iter().cycle();
        let clients = routings.take(load.clients as usize).map(|routing| Client {
            routing,
            member: cx.chance(CHOICES).index(load.members.len()),
            revision: 0,
            known: OrderedMap::new(),
            lease: None,
        });
        let mut running = Running {
            number,
            clients: clients.collect(),
            ends: cx.now() + load.duration,
            keys: (0..load.keys).map(|key| arcstr::format!("{KEY_PREFIX}k{key}")).collect(),
            watchers: Vec::new(),
            last_id: (u64::from(number) + 1) << LOAD_SHIFT,
            waiting: OrderedMap::new(),
            load,
        };
        running.start_watchers(cx);
        running.arrive(cx);
        running
    }

    fn arrive(&mut self, cx: &mut Cx<'_>) {
        self.expire(cx);
        let pause = if cx.now() < self.ends {
            self.operate(cx);
            let longest = self.load.interval.saturating_mul(2).as_nanos().max(2);
            Span::nanos(cx.chance(CHOICES).between(1, longest))
        } else if self.waiting.is_empty() {
            return;
        } else {
            self.load.timeout
        };
        cx.after(pause, KubectlIn::EtcdLoad(LoadIn::Arrival(self.number)));
    }

    fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    fn send(&mut self, cx: &mut Cx<'_>, client: usize, request: EtcdRequest, purpose: Awaited) {
        let Some(own) = self.clients.get(client) else { return };
        let member = match own.routing {
            Routing::Random => cx.chance(CHOICES).index(self.load.members.len()),
            Routing::FailOver | Routing::Pinned => own.member,
        };
        let Some(to) = self.load.members.get(member).copied() else { return };
        let (id, deadline) = (self.next_id(), cx.now() + self.load.timeout);
        self.waiting.insert(id, Waiting { client, member, deadline, purpose });
        note(cx, || ClientNote::Sent(id, to, request.clone()));
        cx.stream(to, EtcdIn::Client { id, request: Box::new(request) });
    }

    /// Gives up overdue requests. It runs before every answer, so a deadline needs no timer.
    fn expire(&mut self, cx: &mut Cx<'_>) {
        while self.waiting.first_key_value().is_some_and(|(_, it)| it.deadline <= cx.now()) {
            let Some((id, waiting)) = self.waiting.pop_first() else { return };
            note(cx, || ClientNote::Ended(id, None));
            self.failed(waiting);
        }
    }

    fn answered(&mut self, cx: &mut Cx<'_>, id: u64, result: &EtcdResult) {
        self.expire(cx);
        let Some(waiting) = self.waiting.remove(&id) else { return };
        note(cx, || ClientNote::Ended(id, Some(result.clone())));
        let Ok(response) = result else { return self.failed(waiting) };
        let Some(client) = self.clients.get_mut(waiting.client) else { return };
        client.revision = response.header().revision;
        match waiting.purpose {
            Awaited::Nothing => {}
            Awaited::Key(key) => {
                client.known.insert(key, requests::mod_revision(response));
            }
            Awaited::Grant(lease) => self.acquire(cx, waiting.client, lease),
            Awaited::Lock(lease) => self.acquired(cx, (waiting.client, lease), response),
        }
    }

    fn failed(&mut self, waiting: Waiting) {
        let Some(client) = self.clients.get_mut(waiting.client) else { return };
        if client.routing == Routing::FailOver && client.member == waiting.member {
            client.member = (client.member + 1) % self.load.members.len();
        }
        if matches!(waiting.purpose, Awaited::Grant(_) | Awaited::Lock(_)) {
            client.lease = None;
        }
    }
}

fn load_of(id: u64) -> Option<u32> {
    u32::try_from((id >> LOAD_SHIFT).checked_sub(1)?).ok()
}

fn note(cx: &mut Cx<'_>, note: impl FnOnce() -> ClientNote) {
    cx.note(|| Note::EtcdClient(Box::new(note())));
}

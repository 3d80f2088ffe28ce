//! A test harness with etcd members, API servers, a load balancer and clients.

use std::collections::VecDeque;
use std::sync::Arc;

use prova_api::Object;
use prova_apiserver::{ApiLoadBalancer, ApiServer, BalancerConfig, Config};
use prova_etcd::{EtcdConfig, Member};
use prova_kernel::{
    Cx, DurationDistribution, Event, LinkSpec, Links, NoteRecord, Observer, Sim, SiteId, Slot,
    Span, StartReason, World,
};
use prova_wire::api::{
    ApiCall, ApiOk, ApiReply, ApiRequest, ListWatchScope, Status, WatchChange, WatchEvent,
    WatchRateLimit, WatchStartRequest,
};
use prova_wire::apiserver_balancer_messages::BalancerIn;
use prova_wire::apiserver_messages::ApiServerIn;
use prova_wire::etcd::{EtcdIn, EtcdReply};
use prova_wire::{Msg, Note};

const CLIENTS: usize = 3;

/// Holds all simulated actors. Slots are assigned in order to etcd members, API servers, the load balancer
/// and clients.
#[derive(Clone)]
pub(crate) struct TestWorld {
    pub(crate) members: Vec<Member>,
    pub(crate) servers: Vec<ApiServer>,
    pub(crate) balancer: ApiLoadBalancer,
    /// The destination of each client's next message.
    targets: Vec<Slot>,
    /// The replies that each client has received, with their senders.
    pub(crate) inbox: Vec<VecDeque<(Slot, ApiReply)>>,
}

impl TestWorld {
    fn first_server_index(&self) -> usize {
        self.members.len()
    }

    fn balancer_index(&self) -> usize {
        self.members.len() + self.servers.len()
    }

    pub(crate) fn server_slot(&self, index: usize) -> Slot {
        slot(self.first_server_index() + index)
    }

    pub(crate) fn balancer_slot(&self) -> Slot {
        slot(self.balancer_index())
    }

    pub(crate) fn client_slot(&self, index: usize) -> Slot {
        slot(self.balancer_index() + 1 + index)
    }
}

fn slot(index: usize) -> Slot {
    Slot(u32::try_from(index).expect("few actors"))
}

impl World for TestWorld {
    type Msg = Msg;
    type Note = Note;

    fn deliver(&mut self, cx: &mut Cx<'_, Msg, Note>, event: Event<Msg>) {
        let (index, from) = (event.to.slot.index(), event.from.slot);
        let (servers, balancer) = (self.first_server_index(), self.balancer_index());
        if index > balancer {
            let client = index - balancer - 1;
            if let Msg::Api(reply) = event.msg {
                self.inbox[client].push_back((from, reply));
            } else {
                // The client forwards the message that the test injected.
                cx.stream(self.targets[client], event.msg);
            }
        } else if let Msg::Etcd(message) = event.msg {
            self.members[index].handle(cx, from, message);
        } else if let Msg::ApiServer(message) = event.msg {
            self.servers[index - servers].handle(cx, from, message);
        } else if let Msg::Balancer(message) = event.msg {
            self.balancer.handle(cx, from, message);
        }
    }

    fn start(&mut self, cx: &mut Cx<'_, Msg, Note>, slot: Slot, start: StartReason) {
        let (index, servers) = (slot.index(), self.first_server_index());
        if let Some(member) = self.members.get_mut(index) {
            member.start(cx, start);
        } else if let Some(server) = self.servers.get_mut(index - servers) {
            server.start(cx, start);
        } else if index == self.balancer_index() {
            self.balancer.start(cx, start);
        }
    }

    fn crash(&mut self, slot: Slot) {
        let (index, servers) = (slot.index(), self.first_server_index());
        if let Some(member) = self.members.get_mut(index) {
            member.crash();
        } else if let Some(server) = self.servers.get_mut(index - servers) {
            server.crash();
        }
    }

    /// The host of a crashed process refuses the connection.
    fn refused(&mut self, cx: &mut Cx<'_, Msg, Note>, event: &Event<Msg>) {
        let (from, dead) = (event.from.slot, event.to.slot);
        let answer: Msg = match &event.msg {
            Msg::Etcd(EtcdIn::Client { .. } | EtcdIn::Watch(_)) => {
                ApiServerIn::Etcd(EtcdReply::Refused).into()
            }
            Msg::Etcd(_) => EtcdIn::PeerRefused.into(),
            Msg::ApiServer(ApiServerIn::Healthz) => BalancerIn::Refused(dead).into(),
            Msg::ApiServer(ApiServerIn::Etcd(_) | ApiServerIn::Timer(_)) => return,
            Msg::ApiServer(_) => Msg::Api(ApiReply::Refused(dead)),
            Msg::Api(_) => ApiServerIn::Refused(dead).into(),
            _ => return,
        };
        cx.stream(from, answer);
    }
}

/// Records the notes about API calls.
#[derive(Clone, Default)]
pub(crate) struct CallRecorder(pub(crate) Vec<NoteRecord<Note>>);

impl Observer<TestWorld> for CallRecorder {
    fn before(&mut self, _event: &Event<Msg>) {}
    fn after(&mut self, _world: &TestWorld, notes: &mut Vec<NoteRecord<Note>>) {
        let calls = |record: &NoteRecord<Note>| matches!(record.note, Note::Call(_));
        self.0.extend(notes.drain(..).filter(calls));
    }
}

#[derive(Clone)]
pub(crate) struct ApiServerHarness {
    pub(crate) sim: Sim<TestWorld>,
    pub(crate) recorder: CallRecorder,
    pub(crate) sites: Vec<SiteId>,
    next_call: u64,
    /// The rate limit for new watches.
    pub(crate) pace: Option<WatchRateLimit>,
}

impl ApiServerHarness {
    /// Creates a cluster with lossless links and a 3 ms fsync.
    pub(crate) fn new(members: usize, servers: usize, config: &Config) -> Self {
        let etcd = EtcdConfig {
            fsync: DurationDistribution::Constant(Span::millis(3)),
            ..EtcdConfig::default()
        };
        let peers: Arc<[Slot]> = (0..members).map(slot).collect();
        let server_slots: Vec<Slot> = (0..servers).map(|index| slot(members + index)).collect();
        // Each server prefers a different etcd member.
        let order = |index: usize| {
            (0..members).map(|step| peers[(index + step) % members]).collect::<Vec<_>>()
        };
        let world = TestWorld {
            members: (0..members)
                .map(|index| Member::new(etcd.clone(), peers.clone(), index))
                .collect(),
            servers: (0..servers)
                .map(|index| ApiServer::new(config.clone(), order(index)))
                .collect(),
            balancer: ApiLoadBalancer::new(BalancerConfig::default(), &server_slots),
            targets: vec![Slot::OUTSIDE; CLIENTS],
            inbox: vec![VecDeque::new(); CLIENTS],
        };
        let actors = members + servers + 1 + CLIENTS;
        let mut links = Links::default();
        let zone = links.add_site(None);
        let cable = LinkSpec::clean(Span::micros(250), Span::ZERO);
        let sites: Vec<SiteId> = (0..actors).map(|_| links.add_site(Some((zone, cable)))).collect();
        for (index, site) in sites.iter().enumerate() {
            links.place(slot(index), *site);
        }
        let mut sim = Sim::new(world, actors, links, 1);
        sim.observe(prova_kernel::NoteDetailLevel::Full);
        sim.boot();
        ApiServerHarness { sim, recorder: CallRecorder::default(), sites, next_call: 1, pace: None }
    }

    pub(crate) fn wait_until_ready(&mut self) {
        for _ in 0..400 {
            self.advance_by(Span::millis(50));
            if self.sim.world().servers.iter().all(prova_apiserver::ApiServer::is_ready) {
                return self.advance_by(Span::secs(1));
            }
        }
        panic!("the servers become healthy");
    }

    pub(crate) fn advance_by(&mut self, span: Span) {
        let until = self.sim.now() + span;
        self.sim.run_until(until, &mut self.recorder);
    }

    /// Runs for `span` while a client keeps its connection to the first server alive.
    pub(crate) fn run_with_keepalive(&mut self, client: usize, span: Span) {
        let (end, server) = (self.sim.now() + span, self.sim.world().server_slot(0));
        while self.sim.now() < end {
            self.send_message(client, server, ApiServerIn::Ping);
            self.advance_by(Span::mins(1).min(end.since(self.sim.now())));
        }
    }

    pub(crate) fn send_message(&mut self, client: usize, to: Slot, msg: impl Into<Msg>) {
        let sender = self.sim.world().client_slot(client);
        self.sim.world_mut().targets[client] = to;
        self.sim.inject(sender, msg);
        self.advance_by(Span::ZERO);
    }

    /// Connects a client to a server.
    pub(crate) fn connect_client(&mut self, client: usize, server: usize) {
        let to = self.sim.world().server_slot(server);
        self.send_message(client, to, ApiServerIn::Open);
        let opened =
            self.wait_for_reply(client, |_, reply| matches!(reply, ApiReply::Opened).then_some(()));
        assert!(opened.is_some(), "a server opens a connection");
    }

    /// Sends a call and returns its id.
    pub(crate) fn send(
        &mut self,
        (client, server): (usize, usize),
        user: &str,
        call: ApiCall,
    ) -> u64 {
        let id = self.next_call;
        self.next_call += 1;
        let to = self.sim.world().server_slot(server);
        let request = ApiRequest { id, user: user.into(), login: None, call, spelled: None };
        self.send_message(client, to, ApiServerIn::Request(Box::new(request)));
        id
    }

    /// Sends an API call and waits up to a minute for the response.
    pub(crate) fn call(
        &mut self,
        (client, server): (usize, usize),
        user: &str,
        call: ApiCall,
    ) -> Option<Result<ApiOk, Status>> {
        let id = self.send((client, server), user, call);
        self.wait_for_reply(client, |_, reply| match reply {
            ApiReply::Response(response) if response.id == id => Some(response.result.clone()),
            _ => None,
        })
    }

    /// Runs until the client receives a reply that `matcher` accepts, and removes that reply.
    pub(crate) fn wait_for_reply<T>(
        &mut self,
        client: usize,
        matcher: impl Fn(Slot, &ApiReply) -> Option<T>,
    ) -> Option<T> {
        let end = self.sim.now() + Span::secs(70);
        while self.sim.now() < end {
            let inbox = &mut self.sim.world_mut().inbox[client];
            let found = inbox.iter().enumerate().find_map(|(index, (from, reply))| {
                matcher(*from, reply).map(|value| (index, value))
            });
            if let Some((index, value)) = found {
                inbox.remove(index);
                return Some(value);
            }
            if !self.sim.step(&mut self.recorder) {
                return None;
            }
        }
        None
    }

    pub(crate) fn watch(
        &mut self,
        (client, server): (usize, usize),
        user: &str,
        (watch, kind, from): (u32, prova_api::Kind, u64),
        scope: ListWatchScope,
    ) {
        let to = self.sim.world().server_slot(server);
        let start = WatchStartRequest {
            watch,
            user: user.into(),
            login: None,
            kind,
            scope,
            from,
            pace: self.pace,
        };
        self.send_message(client, to, ApiServerIn::Watch(Box::new(start)));
        self.advance_by(Span::millis(20));
    }

    pub(crate) fn take_watch_events(&mut self, client: usize) -> Vec<WatchEvent> {
        let inbox = &mut self.sim.world_mut().inbox[client];
        let all = std::mem::take(inbox);
        let mut events = Vec::new();
        for (from, reply) in all {
            if let ApiReply::Watch(event) = reply {
                events.push(event)
            } else {
                inbox.push_back((from, reply))
            }
        }
        events
    }
}

/// Formats a change as one line.
pub(crate) fn format_watch_change(change: &WatchChange) -> String {
    let object = |word: &str, object: &Object| {
        let meta = object.meta();
        format!("{word} {} {} v={}", object.kind(), object.key(), meta.resource_version)
    };
    match change {
        WatchChange::Added(value) => object("ADDED", value),
        WatchChange::Modified(value) => object("MODIFIED", value),
        WatchChange::Deleted(value) => object("DELETED", value),
        WatchChange::Several(all) => {
            all.iter().map(format_watch_change).collect::<Vec<_>>().join(", ")
        }
        WatchChange::Bookmark(version) => format!("BOOKMARK v={version}"),
        WatchChange::Expired => "EXPIRED".to_owned(),
        WatchChange::Closed => "CLOSED".to_owned(),
    }
}

//! A test harness for etcd alone: several members, one client and fault-free links.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use prova_etcd::{EtcdConfig, Member};
use prova_kernel::{
    Cx, DurationDistribution, Event, LinkSpec, Links, NoteRecord, Observer, Sim, SimTime, SiteId,
    Slot, Span, StartReason, World,
};
use prova_raft::Role;
use prova_wire::apiserver_messages::ApiServerIn;
use prova_wire::etcd::{EtcdIn, EtcdReply, EtcdRequest, EtcdResult, WatchRequest, WatchResponse};
use prova_wire::{Msg, Note};

/// The etcd members and one client.
#[derive(Clone)]
pub(crate) struct EtcdWorld {
    pub(crate) members: Vec<Member>,
    /// The recipient of the client's next message.
    target: Slot,
    sent_count: u64,
    responses: BTreeMap<u64, (SimTime, EtcdResult)>,
    stream: VecDeque<Arc<WatchResponse>>,
}

impl EtcdWorld {
    fn client_slot(&self) -> Slot {
        Slot(u32::try_from(self.members.len()).expect("few members"))
    }
}

impl World for EtcdWorld {
    type Msg = Msg;
    type Note = Note;

    fn deliver(&mut self, cx: &mut Cx<'_, Msg, Note>, event: Event<Msg>) {
        let to = event.to.slot;
        let is_client = to == self.client_slot();
        if let Msg::Etcd(message) = event.msg {
            if is_client {
                // The client forwards messages injected by the test.
                cx.stream(self.target, message);
                self.sent_count += 1;
            } else {
                self.members[to.index()].handle(cx, event.from.slot, message);
            }
        } else if let Msg::ApiServer(ApiServerIn::Etcd(reply)) = event.msg {
            match reply {
                EtcdReply::Response { id, result } => {
                    self.responses.insert(id, (cx.now(), *result));
                }
                EtcdReply::Watch(response) => self.stream.push_back(response),
                EtcdReply::Refused => {}
            }
        }
    }

    fn start(&mut self, cx: &mut Cx<'_, Msg, Note>, slot: Slot, start: StartReason) {
        if let Some(member) = self.members.get_mut(slot.index()) {
            member.start(cx, start);
        }
    }

    fn crash(&mut self, slot: Slot) {
        if let Some(member) = self.members.get_mut(slot.index()) {
            member.crash();
        }
    }

    fn refused(&mut self, cx: &mut Cx<'_, Msg, Note>, event: &Event<Msg>) {
        if matches!(event.msg, Msg::Etcd(EtcdIn::Peer(_) | EtcdIn::LinkHeartbeat { .. })) {
            cx.stream(event.from.slot, EtcdIn::PeerRefused);
        }
    }
}

#[derive(Clone)]
pub(crate) struct EtcdHarness {
    pub(crate) sim: Sim<EtcdWorld>,
    sites: Vec<SiteId>,
    last_id: u64,
}

struct CallbackObserver<'a>(&'a mut dyn FnMut(&NoteRecord<Note>));

impl Observer<EtcdWorld> for CallbackObserver<'_> {
    fn before(&mut self, _event: &Event<Msg>) {}
    fn after(&mut self, _world: &EtcdWorld, notes: &mut Vec<NoteRecord<Note>>) {
        notes.drain(..).for_each(|note| (self.0)(&note));
    }
}

impl EtcdHarness {
    /// Creates an etcd cluster with 0.5 ms network latency and 3 ms disk latency.
    pub(crate) fn new(members: usize, config: EtcdConfig, seed: u64) -> Self {
        EtcdHarness::with_spares((members, 0), config, seed)
    }

    /// Like `new`, with spare hosts that stay idle until a member joins.
    pub(crate) fn with_spares(
        (founders, spares): (usize, usize),
        config: EtcdConfig,
        seed: u64,
    ) -> Self {
        let members = founders + spares;
        let config =
            EtcdConfig { fsync: DurationDistribution::Constant(Span::millis(3)), ..config };
        let count = u32::try_from(members).expect("few members");
        let peers: Arc<[Slot]> = (0..count).map(Slot).collect();
        let mut links = Links::default();
        let zone = links.add_site(None);
        let link = LinkSpec::clean(Span::micros(250), Span::ZERO);
        let sites: Vec<SiteId> =
            (0..=members).map(|_| links.add_site(Some((zone, link)))).collect();
        for (slot, site) in (0..).zip(&sites) {
            links.place(Slot(slot), *site);
        }
        let world = EtcdWorld {
            members: (0..members)
                .map(|index| {
                    Member::with_initial_cluster_size(
                        config.clone(),
                        peers.clone(),
                        (index, founders),
                    )
                })
                .collect(),
            target: Slot(0),
            sent_count: 0,
            responses: BTreeMap::new(),
            stream: VecDeque::new(),
        };
        let mut sim = Sim::new(world, members + 1, links, seed);
        sim.observe(prova_kernel::NoteDetailLevel::Full);
        peers[founders..].iter().for_each(|slot| sim.leave_out(*slot));
        sim.boot();
        EtcdHarness { sim, sites, last_id: 0 }
    }

    pub(crate) fn member(&self, index: usize) -> &Member {
        &self.sim.world().members[index]
    }

    /// The index of the leader with the highest term, if any.
    pub(crate) fn leader(&self) -> Option<usize> {
        let leads = |index: &usize| self.member(*index).node().role() == Role::Leader;
        let indices = 0..self.sim.world().members.len();
        indices.filter(leads).max_by_key(|index| self.member(*index).node().term())
    }

    /// Runs until a leader has applied an entry of its own term.
    pub(crate) fn wait_for_leader(&mut self) {
        for _ in 0..600 {
            self.run(Span::millis(50), &mut |_| {});
            let ready = |index: usize| self.member(index).store().lessor().is_primary();
            if self.leader().is_some_and(ready) {
                self.run(Span::millis(250), &mut |_| {});
                return;
            }
        }
    }

    pub(crate) fn run(&mut self, span: Span, on_note: &mut dyn FnMut(&NoteRecord<Note>)) {
        let until = self.sim.now() + span;
        self.sim.run_until(until, &mut CallbackObserver(on_note));
    }

    fn send(&mut self, index: usize, message: EtcdIn) {
        self.sim.world_mut().target = Slot(u32::try_from(index).expect("few members"));
        let client = self.sim.world().client_slot();
        self.sim.inject(client, message);
        // Wait until the client has sent this message, because the next call changes `target`.
        let sent_count = self.sim.world().sent_count;
        while self.sim.world().sent_count == sent_count {
            self.sim.step(&mut CallbackObserver(&mut |_| {}));
        }
    }

    /// Returns the request ID without waiting for the response.
    pub(crate) fn send_request(&mut self, index: usize, request: EtcdRequest) -> u64 {
        self.last_id += 1;
        let id = self.last_id;
        self.send(index, EtcdIn::Client { id, request: Box::new(request) });
        id
    }

    /// Sends a request on a member's watch stream.
    pub(crate) fn watch(&mut self, index: usize, request: WatchRequest) {
        self.send(index, EtcdIn::Watch(Box::new(request)));
    }

    /// The response to request `id`, with its arrival time.
    pub(crate) fn take_response(&mut self, id: u64) -> Option<(SimTime, EtcdResult)> {
        self.sim.world_mut().responses.remove(&id)
    }

    /// Sends a request and waits. Returns the latency and the response.
    pub(crate) fn call(&mut self, index: usize, request: EtcdRequest) -> (Span, EtcdResult) {
        let sent_at = self.sim.now();
        let id = self.send_request(index, request);
        loop {
            if let Some((at, result)) = self.take_response(id) {
                return (at.since(sent_at), result);
            }
            assert!(self.sim.now().since(sent_at) < Span::secs(60), "a member answers in the end");
            self.sim.step(&mut CallbackObserver(&mut |_| {}));
        }
    }

    pub(crate) fn take_watch_responses(&mut self) -> Vec<Arc<WatchResponse>> {
        self.sim.world_mut().stream.drain(..).collect()
    }

    /// Isolates the given members from the rest. The client still reaches all members.
    pub(crate) fn partition(&mut self, indices: &[usize]) {
        let members = self.sim.world().members.len();
        let isolated: Vec<SiteId> = indices.iter().map(|index| self.sites[*index]).collect();
        let others: Vec<SiteId> = (0..members)
            .filter(|index| !indices.contains(index))
            .map(|index| self.sites[index])
            .collect();
        self.sim.links_mut().cut(&isolated, &others, true);
    }

    pub(crate) fn heal(&mut self) {
        self.sim.links_mut().heal_all();
    }
}

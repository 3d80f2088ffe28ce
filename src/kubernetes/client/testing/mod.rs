//! A test harness: a load balancer, fake API servers over one shared store, and components.
//!
//! The servers implement the protocol (connections, watch sequence numbers, message counts, 410 Gone) but
//! have no admission, etcd or processing time. Other modules can test a single component with
//! `ClientHarness::start_simulation(servers, components, reply)`.
//!
//! It is not behind `cfg(test)`, because that would hide it from the tests of other packages.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use crate::kernel::{
    Event, LinkSpec, Links, NoteRecord, Observer, OrderedMap, Sim, SiteId, Slot, Span, StartReason,
    World,
};
use crate::wire::api::ApiReply;
use crate::wire::apiserver_balancer_messages::BalancerIn;
use crate::wire::apiserver_messages::{ApiServerIn, ApiServerTimer};
use crate::wire::{Cx, Msg, Note};

mod fake_api_server;
mod fake_server_store;

pub use fake_api_server::FakeServer;
pub use fake_server_store::FakeStore;

/// A component under test.
pub trait TestComponent: Clone + std::fmt::Debug {
    /// Starts or restarts the component.
    fn start(&mut self, cx: &mut Cx<'_>, start: StartReason);
    fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: Msg);
    /// Discards the in-memory state.
    fn crash(&mut self);
}

pub const BALANCER: Slot = Slot(0);

/// The simulated world for client tests. Actor slots are assigned to the load balancer first, then the API
/// servers, then the components.
#[derive(Clone, Debug)]
pub struct ClientHarness<C> {
    /// The store shared by all servers, in place of etcd.
    pub store: FakeStore,
    pub servers: Vec<FakeServer>,
    pub components: Vec<C>,
    /// Wraps a reply in the component's message type.
    reply: fn(ApiReply) -> Msg,
    /// Whether the load balancer considers each server healthy.
    pub healthy: Vec<bool>,
    next: usize,
}

impl<C: TestComponent> ClientHarness<C> {
    /// Boots a simulation with `servers` API servers and these components, each on a separate site, 1 ms
    /// apart.
    pub fn start_simulation(
        servers: usize,
        components: Vec<C>,
        reply: fn(ApiReply) -> Msg,
    ) -> Sim<ClientHarness<C>> {
        let actors = 1 + servers + components.len();
        let mut links = Links::default();
        let root = links.add_site(None);
        for slot in 0..actors {
            let link = LinkSpec::clean(Span::micros(500), Span::ZERO);
            let site = links.add_site(Some((root, link)));
            links.place(Slot(u32::try_from(slot).unwrap()), site);
        }
        let harness = ClientHarness {
            store: FakeStore::default(),
            servers: (0..servers).map(|_| FakeServer::default()).collect(),
            components,
            reply,
            healthy: vec![true; servers],
            next: 0,
        };
        let mut sim = Sim::new(harness, actors, links, 7);
        sim.boot();
        sim
    }

    pub fn server_slot(index: usize) -> Slot {
        Slot(u32::try_from(1 + index).unwrap())
    }

    pub fn component_slot(&self, index: usize) -> Slot {
        Slot(u32::try_from(1 + self.servers.len() + index).unwrap())
    }

    fn send_connection_refused(&self, cx: &mut Cx<'_>, to: Slot, dead: Slot) {
        if to != Slot::OUTSIDE && to.index() > self.servers.len() {
            cx.stream(to, ApiReply::Refused(dead));
        }
    }

    fn assign_server(&mut self, cx: &mut Cx<'_>, from: Slot) {
        let count = self.servers.len();
        let next = self.next;
        let found = (0..count).map(|n| (next + n) % count).find(|n| self.healthy[*n]);
        self.next = found.map_or(next, |found| found + 1);
        cx.stream(from, ApiReply::Connected(found.map(ClientHarness::<C>::server_slot)));
    }
}

impl<C: TestComponent> World for ClientHarness<C> {
    type Msg = Msg;
    type Note = Note;

    fn deliver(&mut self, cx: &mut Cx<'_>, event: Event<Msg>) {
        let (me, from) = (event.to.slot.index(), event.from.slot);
        if let Some(component) = me.checked_sub(1 + self.servers.len()) {
            let msg = event.msg;
            let msg = if let Msg::Api(reply) = msg { (self.reply)(reply) } else { msg };
            self.components[component].handle(cx, from, msg);
        } else if let Msg::ApiServer(msg) = event.msg {
            if self.servers[me - 1].handle(cx, (from, msg), &mut self.store) {
                notify_servers(cx, self.servers.len());
            }
        } else if matches!(event.msg, Msg::Balancer(BalancerIn::Connect)) {
            self.assign_server(cx, from);
        }
    }

    fn start(&mut self, cx: &mut Cx<'_>, slot: Slot, start: StartReason) {
        let first = 1 + self.servers.len();
        if slot.index() >= first {
            self.components[slot.index() - first].start(cx, start);
        } else if slot.index() > 0 {
            self.servers[slot.index() - 1] = FakeServer::from_store(&self.store);
        }
    }

    fn crash(&mut self, slot: Slot) {
        let first = 1 + self.servers.len();
        if slot.index() >= first {
            self.components[slot.index() - first].crash();
        } else if slot.index() > 0 {
            self.servers[slot.index() - 1] = FakeServer::default();
        }
    }

    fn refused(&mut self, cx: &mut Cx<'_>, event: &Event<Msg>) {
        self.send_connection_refused(cx, event.from.slot, event.to.slot);
    }
}

/// Makes every server check the store after a write.
fn notify_servers(cx: &mut Cx<'_>, servers: usize) {
    for index in 0..servers {
        let slot = Slot(u32::try_from(1 + index).unwrap());
        cx.hand_over(slot, Span::ZERO, ApiServerIn::Timer(ApiServerTimer::Housekeeping));
    }
}

/// Modifies the store directly and notifies the servers.
pub fn modify_store<C: TestComponent>(
    sim: &mut Sim<ClientHarness<C>>,
    change: impl FnOnce(&mut FakeStore),
) {
    change(&mut sim.world_mut().store);
    for index in 0..sim.world().servers.len() {
        let tick = ApiServerIn::Timer(ApiServerTimer::Housekeeping);
        sim.inject(ClientHarness::<C>::server_slot(index), tick);
    }
}

/// Partitions a component from the load balancer and the servers, in both directions.
pub fn partition_component<C: TestComponent>(sim: &mut Sim<ClientHarness<C>>, component: usize) {
    let slot = sim.world().component_slot(component);
    let servers = sim.world().servers.len();
    let links = sim.links_mut();
    let remote: Vec<SiteId> =
        (0..=servers).map(|n| links.site_of(Slot(u32::try_from(n).unwrap()))).collect();
    let local = links.site_of(slot);
    links.cut(&[local], &remote, true);
}

/// Counts delivered messages by label.
#[derive(Clone, Debug, Default)]
pub struct MessageCounts(pub OrderedMap<&'static str, usize>);

impl<C: TestComponent> Observer<ClientHarness<C>> for MessageCounts {
    fn before(&mut self, event: &Event<Msg>) {
        *self.0.entry(event.msg.label()).or_default() += 1;
    }

    fn after(&mut self, _: &ClientHarness<C>, notes: &mut Vec<NoteRecord<Note>>) {
        notes.clear();
    }
}

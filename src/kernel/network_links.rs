//! Sites and the links between them: latency, jitter, loss, duplication, reordering, partitions.
//!
//! A host connects to its zone by an uplink, and zones form a graph (`petgraph`). A message goes up to its
//! zone, along the shortest path, and down to the destination; its delay is the sum of the link latencies
//! plus jitter. Routes are cached until the graph or a fault changes.
//!
//! There are two transports. A *datagram* can be lost, duplicated and reordered. A *stream* (a TCP
//! connection) preserves order; loss only delays it, because the sender retransmits.
//! Simplified: bandwidth is not modeled, so large messages are as fast as small ones.

mod fault_usage;
mod resend_after_heal;

pub use fault_usage::LinkFaultUsage;

use super::{OrderedMap, OrderedSet};

use petgraph::algo::astar;
use petgraph::graph::{NodeIndex, UnGraph};

use super::actor::Slot;
use super::deterministic_hash_map::FixedMap;
use super::random_streams::{Purpose, RandomStreams, Stream};
use super::time::{SimTime, Span};

/// A location in the topology: a host, rack or zone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SiteId(pub u32);

/// Identifies a network fault, so that it can be healed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LinkFaultId(pub u32);

/// The latency and fault rates of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LinkSpec {
    /// One-way delay.
    pub latency: Span,
    /// The maximum extra delay, drawn uniformly from `0 ..= jitter`.
    pub jitter: Span,
    /// Lost messages per million.
    pub loss_ppm: u32,
    /// Duplicated messages per million (datagrams only).
    pub duplicate_ppm: u32,
    /// Messages per million that get an additional delay, so that they arrive out of order (datagrams only).
    pub reorder_ppm: u32,
}

impl LinkSpec {
    /// A link without faults.
    pub const fn clean(latency: Span, jitter: Span) -> Self {
        LinkSpec { latency, jitter, loss_ppm: 0, duplicate_ppm: 0, reorder_ppm: 0 }
    }

    /// Combines two links in series.
    fn chain(self, next: LinkSpec) -> LinkSpec {
        // The probabilities are small, so their sum is a good approximation. It is capped at 100%.
        let add = |a: u32, b: u32| (a + b).min(1_000_000);
        LinkSpec {
            latency: self.latency + next.latency,
            jitter: self.jitter + next.jitter,
            loss_ppm: add(self.loss_ppm, next.loss_ppm),
            duplicate_ppm: add(self.duplicate_ppm, next.duplicate_ppm),
            reorder_ppm: add(self.reorder_ppm, next.reorder_ppm),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DeliveryOutcome {
    /// The message arrives after this delay.
    Arrives(Span),
    Duplicated(Span, Span),
    Partitioned,
    Lost,
}

/// A partition or a degraded link between groups of sites.
#[derive(Clone, Debug)]
struct LinkFault {
    from: OrderedSet<SiteId>,
    to: OrderedSet<SiteId>,
    both_ways: bool,
    /// The additional latency and loss; `None` for a partition.
    extra: Option<LinkSpec>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RouteState {
    Open(LinkSpec),
    Unreachable,
}

#[derive(Clone, Copy, Debug)]
enum SiteAttachment {
    /// Connected to a parent site by an uplink.
    Child(SiteId, LinkSpec),
    /// A node of the zone graph.
    Root(NodeIndex),
}

/// The retransmission timeout.
/// Source: Linux `TCP_RTO_MIN`, 200 ms.
const RETRANSMIT_AFTER: Span = Span::millis(200);

/// The link between two processes on the same host.
const LOOPBACK: LinkSpec = LinkSpec::clean(Span::micros(30), Span::micros(10));

/// The network topology and its active faults.
#[derive(Clone, Debug, Default)]
pub struct Links {
    /// The top-level sites (zones) and the links between them.
    graph: UnGraph<SiteId, LinkSpec>,
    /// Each site's parent and uplink, or its node in the graph.
    sites_by_id: Vec<SiteAttachment>,
    /// The site of each actor, by slot.
    sites: Vec<SiteId>,
    cuts: OrderedMap<LinkFaultId, LinkFault>,
    /// The usage of every fault so far, including the healed ones.
    usage: OrderedMap<LinkFaultId, LinkFaultUsage>,
    next_cut: u32,
    routes: FixedMap<(SiteId, SiteId), RouteState>,
    streams: FixedMap<(Slot, Slot), StreamState>,
    /// The distinct routes used by streams. There are only a few of them.
    stream_routes: Vec<RouteState>,
    /// Incremented whenever a route may have changed.
    epoch: u32,
}

/// A stream's ordering state and cached route. Kept small because a large cluster has many.
#[derive(Clone, Copy, Debug, Default)]
struct StreamState {
    /// The next message must not arrive before this time.
    last_arrival: SimTime,
    /// An index into `stream_routes`.
    route_index: u32,
    /// The epoch in which the route was cached, plus one; 0 if none is cached.
    route_epoch: u32,
}

impl StreamState {
    /// Computes the delay of one message, including retransmissions.
    fn transmit(
        &mut self,
        route: RouteState,
        stream: &mut Stream,
        now: SimTime,
    ) -> DeliveryOutcome {
        let RouteState::Open(link) = route else { return DeliveryOutcome::Partitioned };
        let mut delay = sample_delay(stream, &link);
        let mut wait = RETRANSMIT_AFTER;
        // A segment that is lost ten times in a row has waited minutes; TCP gives up around then.
        for _ in 0..10 {
            if !stream.happens(link.loss_ppm) {
                break;
            }
            delay += wait;
            wait = wait * 2;
        }
        let at = now + delay;
        self.last_arrival = at.max(self.last_arrival);
        DeliveryOutcome::Arrives(self.last_arrival.since(now))
    }
}

impl Links {
    /// Adds a site. `within` is its parent site and the uplink to it.
    pub fn add_site(&mut self, within: Option<(SiteId, LinkSpec)>) -> SiteId {
        let site = SiteId(u32::try_from(self.sites_by_id.len()).expect("fewer than 2^32 sites"));
        let attachment = match within {
            Some((parent, uplink)) => SiteAttachment::Child(parent, uplink),
            None => SiteAttachment::Root(self.graph.add_node(site)),
        };
        self.sites_by_id.push(attachment);
        site
    }

    /// Adds or updates the link between two top-level sites.
    ///
    /// Panics if either site has a parent.
    pub fn join(&mut self, a: SiteId, b: SiteId, link: LinkSpec) {
        let (SiteAttachment::Root(a), SiteAttachment::Root(b)) =
            (self.attachment(a), self.attachment(b))
        else {
            panic!("only sites without a parent can be joined");
        };
        self.graph.update_edge(a, b, link);
        self.invalidate_routes();
    }

    fn invalidate_routes(&mut self) {
        self.routes.clear();
        self.epoch += 1;
    }

    /// The parent of `site`.
    pub fn parent(&self, site: SiteId) -> Option<SiteId> {
        match self.attachment(site) {
            SiteAttachment::Child(parent, _) => Some(parent),
            SiteAttachment::Root(_) => None,
        }
    }

    fn attachment(&self, site: SiteId) -> SiteAttachment {
        let attachment = self.sites_by_id.get(site.0 as usize);
        *attachment.expect("sites are made by add_site")
    }

    /// Assigns an actor to a site.
    pub fn place(&mut self, slot: Slot, site: SiteId) {
        if slot.index() >= self.sites.len() {
            self.sites.resize(slot.index() + 1, SiteId::default());
        }
        self.sites[slot.index()] = site;
        self.epoch += 1;
    }

    /// The site of an actor. Unassigned actors are at site 0.
    pub fn site_of(&self, slot: Slot) -> SiteId {
        self.sites.get(slot.index()).copied().unwrap_or_default()
    }

    /// Blocks all traffic from the sites `from` to the sites `to`. A zone includes all its hosts.
    pub fn cut(&mut self, from: &[SiteId], to: &[SiteId], both_ways: bool) -> LinkFaultId {
        self.add_cut((from, to), both_ways, None)
    }

    /// Adds the latency and loss of `extra` to all traffic between the sites `a` and `b`.
    pub fn slow(&mut self, a: &[SiteId], b: &[SiteId], extra: LinkSpec) -> LinkFaultId {
        self.add_cut((a, b), true, Some(extra))
    }

    fn add_cut(
        &mut self,
        (from, to): (&[SiteId], &[SiteId]),
        both_ways: bool,
        extra: Option<LinkSpec>,
    ) -> LinkFaultId {
        let id = LinkFaultId(self.next_cut);
        self.next_cut += 1;
        let set = |sites: &[SiteId]| sites.iter().copied().collect();
        let cut = LinkFault { from: set(from), to: set(to), both_ways, extra };
        self.usage.insert(id, self.initial_usage(&cut));
        self.cuts.insert(id, cut);
        self.invalidate_routes();
        id
    }

    /// Heals a partition or slow link. Returns false if it was already healed. Messages in flight keep their
    /// arrival times.
    pub fn heal(&mut self, id: LinkFaultId) -> bool {
        self.invalidate_routes();
        self.cuts.remove(&id).is_some()
    }

    /// Heals all partitions and slow links.
    pub fn heal_all(&mut self) {
        self.invalidate_routes();
        self.cuts.clear();
    }

    /// Whether `b` is unreachable from `a`, because of a partition or a missing path.
    pub fn is_cut(&mut self, a: Slot, b: Slot) -> bool {
        matches!(self.route(self.site_of(a), self.site_of(b)), RouteState::Unreachable)
    }

    /// The current combined link from `a` to `b`, or `None` if `b` is unreachable.
    pub(super) fn link_between(&mut self, a: Slot, b: Slot) -> Option<LinkSpec> {
        match self.route(self.site_of(a), self.site_of(b)) {
            RouteState::Open(link) => Some(link),
            RouteState::Unreachable => None,
        }
    }

    /// Whether a partition separates `a` and `b` in either direction. Needs no mutable access.
    pub fn severs(&self, a: Slot, b: Slot) -> bool {
        let (a, b) = (self.site_of(a), self.site_of(b));
        let cuts = self.cuts.values().filter(|cut| cut.extra.is_none());
        cuts.into_iter().any(|cut| {
            self.is_route_affected_by_fault(cut, a, b) || self.is_route_affected_by_fault(cut, b, a)
        })
    }

    /// Sends a datagram, which may be lost, duplicated or reordered.
    pub(super) fn send_datagram(
        &mut self,
        rng: &mut RandomStreams,
        from: Slot,
        to: Slot,
    ) -> DeliveryOutcome {
        let RouteState::Open(link) = self.route(self.site_of(from), self.site_of(to)) else {
            return DeliveryOutcome::Partitioned;
        };
        if link.duplicate_ppm > 0 || link.reorder_ppm > 0 {
            self.record_usage(self.site_of(from), self.site_of(to), true);
        }
        let stream = rng.stream(from, Purpose::LINK);
        if stream.happens(link.loss_ppm) {
            return DeliveryOutcome::Lost;
        }
        let mut delay = sample_delay(stream, &link);
        if stream.happens(link.reorder_ppm) {
            delay += link.latency + sample_delay(stream, &link);
        }
        if stream.happens(link.duplicate_ppm) {
            return DeliveryOutcome::Duplicated(delay, sample_delay(stream, &link));
        }
        DeliveryOutcome::Arrives(delay)
    }

    /// The delay that [`Self::send_datagram`] would draw, if the link has no faults and never exceeds `limit`.
    pub(super) fn certain_delay(
        &mut self,
        rng: &mut RandomStreams,
        (from, to): (Slot, Slot),
        limit: Span,
    ) -> Option<Span> {
        let link = self.link_between(from, to)?;
        let is_certain = link == LinkSpec::clean(link.latency, link.jitter)
            && link.latency + link.jitter <= limit;
        is_certain.then(|| sample_delay(rng.stream(from, Purpose::LINK), &link))
    }

    /// Sends on a stream, without reordering or duplication. Loss causes a retransmission delay.
    pub(super) fn send_on_stream(
        &mut self,
        rng: &mut RandomStreams,
        now: SimTime,
        (from, to): (Slot, Slot),
    ) -> DeliveryOutcome {
        // The common case needs one lookup, which matters because a large cluster's streams exceed the CPU
        // cache.
        let route_epoch = self.epoch + 1;
        let stream = rng.stream(from, Purpose::LINK);
        let state = self.streams.entry_or_insert_with((from, to), StreamState::default);
        if state.route_epoch == route_epoch {
            return state.transmit(self.stream_routes[state.route_index as usize], stream, now);
        }
        let route = self.route(self.site_of(from), self.site_of(to));
        let existing = self.stream_routes.iter().position(|cached| *cached == route);
        let route_index = existing.unwrap_or_else(|| {
            self.stream_routes.push(route);
            self.stream_routes.len() - 1
        });
        let route_index = u32::try_from(route_index).expect("fewer than 2^32 routes");
        let state = self.streams.entry_or_insert_with((from, to), StreamState::default);
        (state.route_index, state.route_epoch) = (route_index, route_epoch);
        state.transmit(route, stream, now)
    }

    /// The arrival time of the last message sent on a stream.
    pub(super) fn last_arrival(&self, pair: (Slot, Slot)) -> SimTime {
        self.streams.get(&pair).map_or(SimTime::ZERO, |state| state.last_arrival)
    }

    /// Sends a message on a stream without latency. It arrives as soon as all earlier messages on the stream
    /// have arrived.
    #[cold]
    pub(super) fn send_without_latency(
        &mut self,
        now: SimTime,
        pair: (Slot, Slot),
    ) -> DeliveryOutcome {
        if self.is_cut(pair.0, pair.1) {
            return DeliveryOutcome::Partitioned;
        }
        DeliveryOutcome::Arrives(self.last_arrival(pair).since(now))
    }

    /// The current route from `a` to `b`, cached.
    fn route(&mut self, a: SiteId, b: SiteId) -> RouteState {
        if let Some(route) = self.routes.get(&(a, b)) {
            return *route;
        }
        // A new fault empties the cache, so the first use of each route passes here.
        self.record_usage(a, b, false);
        let route = self.find_route(a, b);
        self.routes.insert((a, b), route);
        route
    }

    fn find_route(&self, a: SiteId, b: SiteId) -> RouteState {
        if a == b {
            return RouteState::Open(LOOPBACK);
        }
        let mut extra = LinkSpec::clean(Span::ZERO, Span::ZERO);
        for cut in self.cuts.values().filter(|cut| self.is_route_affected_by_fault(cut, a, b)) {
            match cut.extra {
                Some(penalty) => extra = extra.chain(penalty),
                None => return RouteState::Unreachable,
            }
        }
        self.shortest_path(a, b)
            .map_or(RouteState::Unreachable, |link| RouteState::Open(link.chain(extra)))
    }

    /// The lowest-latency path from `a` to `b`, ignoring faults.
    fn shortest_path(&self, a: SiteId, b: SiteId) -> Option<LinkSpec> {
        let (path_a, path_b) = (self.ancestors(a), self.ancestors(b));
        // Route through the lowest common ancestor, if there is one.
        let common = path_a.iter().find_map(|(site, up)| {
            path_b.iter().find(|(other, _)| other == site).map(|(_, down)| up.chain(*down))
        });
        if common.is_some() {
            return common;
        }
        let ((top_a, up), (top_b, down)) = (path_a.last()?, path_b.last()?);
        let (SiteAttachment::Root(from), SiteAttachment::Root(goal)) =
            (self.attachment(*top_a), self.attachment(*top_b))
        else {
            return None;
        };
        let cost = |edge: petgraph::graph::EdgeReference<'_, LinkSpec>| {
            edge.weight().latency.as_nanos() + 1
        };
        let (_, path) = astar(&self.graph, from, |node| node == goal, cost, |_| 0)?;
        Some(up.chain(self.path_link(&path)).chain(*down))
    }

    /// Returns `site` and its ancestors, each with the combined link from `site`.
    fn ancestors(&self, site: SiteId) -> Vec<(SiteId, LinkSpec)> {
        let mut link = LinkSpec::clean(Span::ZERO, Span::ZERO);
        let mut path = vec![(site, link)];
        let mut current = site;
        while let SiteAttachment::Child(parent, uplink) = self.attachment(current) {
            link = link.chain(uplink);
            path.push((parent, link));
            current = parent;
        }
        path
    }

    /// Combines the links along a path into a single equivalent link.
    fn path_link(&self, path: &[NodeIndex]) -> LinkSpec {
        let edges = path.windows(2).filter_map(|pair| self.graph.find_edge(pair[0], pair[1]));
        edges.fold(LinkSpec::clean(Span::ZERO, Span::ZERO), |sum, edge| sum.chain(self.graph[edge]))
    }

    fn is_route_affected_by_fault(&self, cut: &LinkFault, a: SiteId, b: SiteId) -> bool {
        self.is_within(&cut.from, a) && self.is_within(&cut.to, b)
            || cut.both_ways && self.is_within(&cut.from, b) && self.is_within(&cut.to, a)
    }

    /// Whether `site` or one of its ancestors is in `set`.
    fn is_within(&self, set: &OrderedSet<SiteId>, site: SiteId) -> bool {
        std::iter::successors(Some(site), |inner| self.parent(*inner))
            .any(|ancestor| set.contains(&ancestor))
    }
}

fn sample_delay(stream: &mut Stream, link: &LinkSpec) -> Span {
    if link.jitter.is_zero() {
        return link.latency;
    }
    link.latency + Span::nanos(stream.between(0, link.jitter.as_nanos()))
}

#[cfg(test)]
mod tests;

//! Clients that send requests to Services, so that availability is measured per request.
//!
//! A client calls at a rate that may change over time, whether the answers come or not (people
//! do not wait for each other). It stands on a node, or outside before a `node_load_balancer` that spreads
//! connections over the healthy nodes; the rules of that node decide which pod answers.
//!
//! Layer: 3
//! Imports: kernel, api, wire

mod config;
mod node_load_balancer;
mod request_stats;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::{ObjectKey, Str};
use crate::kernel::{Dist, Purpose, SimTime, Slot, Span, Start, Ticket, Timer};
use crate::wire::Cx;
use crate::wire::ingress_routing_table::{Led, Url};
use crate::wire::network_policy_table::Barred;
use crate::wire::node_machine_messages::{Dial, EntryPoint, RuntimeIn};
use crate::wire::observer_notes::{Note, RequestLost, RequestNote};
use crate::wire::traffic_client_messages::{RateCurve, TrafficIn, TrafficTimer};

pub use config::{Config, SETTINGS};
use node_load_balancer::Balancer;
pub use request_stats::Stats;

/// When requests come.
const ARRIVALS: Purpose = Purpose::named("arrivals");

/// One request, in thousandths of a request per second times nanoseconds.
const ONE_REQUEST: u64 = 1_000_000_000_000;
/// The rate is looked at least this often.
const LOOK: Span = Span::secs(1);

/// A client and whom it calls.
#[derive(Clone, Debug)]
pub struct Client {
    /// Its name.
    pub name: Str,
    /// The Service.
    pub service: ObjectKey,
    /// Which port of it; 0 means the first.
    pub port: i32,
    /// What it asks the Service for: an ingress controller behind it sends the request on by that.
    pub url: Option<Arc<Url>>,
    /// The Services that each request passes after that one, each called from the machine of the one
    /// before; the last one keeps what the request brings.
    pub through: Arc<[ObjectKey]>,
    /// How often.
    pub curve: RateCurve,
    /// From where.
    pub origin: Origin,
    /// Through which door of the Service.
    pub door: EntryPoint,
    /// From how many addresses, one after the other; at least 1.
    pub sources: u32,
}

/// Where a client stands.
#[derive(Clone, Debug)]
pub enum Origin {
    /// On this machine.
    Machine(Slot),
    /// Outside, before a balancer that takes any of these machines.
    Outside(Arc<[Slot]>),
}

/// The actor.
#[derive(Clone, Debug)]
pub struct Traffic {
    config: Arc<Config>,
    client: Client,
    /// When the present curve began.
    began: SimTime,
    /// What is missing to the next request.
    missing: u64,
    looked: SimTime,
    rate: u64,
    arrival: Timer,
    timeout: Timer,
    next: u64,
    /// Requests without an end, oldest first; numbers run without gaps.
    pending: VecDeque<Request>,
    /// Where it stands outside.
    balancer: Option<Balancer>,
    stats: Stats,
}

/// A request.
#[derive(Clone, Debug)]
struct Request {
    number: u64,
    sent: SimTime,
    machine: Slot,
    pod: Option<ObjectKey>,
    /// The way that an ingress controller showed to it.
    led: Option<Box<Led>>,
    /// The network policy that dropped its packets.
    barred: Option<Box<Barred>>,
    /// The machine whose pod of DNS has not answered yet.
    name_server: Option<Slot>,
    /// How many Services have answered.
    passed: usize,
    over: bool,
}

impl Traffic {
    /// A client that begins to call at the start of the run.
    #[must_use]
    pub fn new(config: Arc<Config>, client: Client) -> Self {
        let balancer = match &client.origin {
            Origin::Machine(_) => None,
            Origin::Outside(machines) => Some(Balancer::new(machines)),
        };
        Traffic {
            config,
            client,
            began: SimTime::ZERO,
            missing: 0,
            looked: SimTime::ZERO,
            rate: 0,
            arrival: Timer::default(),
            timeout: Timer::default(),
            next: 0,
            pending: VecDeque::new(),
            balancer,
            stats: Stats::default(),
        }
    }

    /// Begins to call.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: Start) {
        self.began = cx.now();
        self.missing = self.distance(cx);
        self.look(cx);
        self.check_health(cx);
    }

    /// Handles one message.
    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: TrafficIn) {
        match msg {
            TrafficIn::Routed { request, pod } => {
                if let Some(known) = self.request(request) {
                    known.pod = Some(*pod);
                }
            }
            TrafficIn::Served { request } => {
                if !self.goes_on(cx, from, request) {
                    self.end(cx, request, None);
                }
            }
            TrafficIn::Refused { request, why, led } => {
                if let Some(known) = self.request(request).filter(|_| led.is_some()) {
                    known.led = led;
                }
                self.end(cx, request, Some(why));
            }
            TrafficIn::Led { request, way } => {
                if let Some(known) = self.request(request) {
                    known.led = Some(way);
                }
            }
            TrafficIn::Barred { request, by } => {
                if let Some(known) = self.request(request) {
                    known.barred = Some(by);
                }
            }
            TrafficIn::Resolving { request, server } => {
                if let Some(known) = self.request(request) {
                    known.name_server = server;
                }
            }
            TrafficIn::Healthy { balanced } => {
                if let Some(balancer) = &mut self.balancer {
                    balancer.answered(from, balanced);
                }
            }
            TrafficIn::Leaves { machine, leaves } => {
                if let Some(balancer) = &mut self.balancer {
                    balancer.leaves(machine, leaves);
                }
            }
            TrafficIn::SetRate(curve) => {
                self.client.curve = *curve;
                self.pass(cx.now());
                self.began = cx.now();
                self.look(cx);
            }
            TrafficIn::Timer(TrafficTimer::Arrival(ticket)) => self.arrival_due(cx, ticket),
            TrafficIn::Timer(TrafficTimer::Timeout(ticket)) => self.timeout_due(cx, ticket),
            TrafficIn::Timer(TrafficTimer::CheckHealth(ticket)) => {
                if self.balancer.as_mut().is_some_and(|balancer| balancer.rings(ticket)) {
                    self.check_health(cx);
                }
            }
        }
    }

    /// The client dies; what it counted is known.
    pub fn crash(&mut self) {
        self.pending.clear();
        self.balancer.iter_mut().for_each(Balancer::crash);
        (self.arrival, self.timeout) = (Timer::default(), Timer::default());
        self.rate = 0;
    }

    /// What it counted so far.
    #[must_use]
    pub const fn stats(&self) -> &Stats {
        &self.stats
    }

    /// How often it calls at present [thousandths of a request per second].
    #[must_use]
    pub const fn rate(&self) -> u64 {
        self.rate
    }

    /// The requests without an end: the machine whose rules were asked, the pod they named, and
    /// when the request was sent.
    pub fn under_way(&self) -> impl Iterator<Item = (Slot, Option<&ObjectKey>, SimTime)> {
        let open = self.pending.iter().filter(|request| !request.over);
        open.map(|request| (request.machine, request.pod.as_ref(), request.sent))
    }

    /// Who it is and whom it calls.
    #[must_use]
    pub const fn client(&self) -> &Client {
        &self.client
    }

    /// The distance to the next request.
    fn distance(&self, cx: &mut Cx<'_>) -> u64 {
        if self.client.curve.even {
            return ONE_REQUEST;
        }
        let mean = Span::nanos(ONE_REQUEST);
        Dist::Exponential { mean }.draw(cx.chance(ARRIVALS)).as_nanos().max(1)
    }

    /// Takes off what passed at the present rate.
    fn pass(&mut self, now: SimTime) {
        let passed = u128::from(now.since(self.looked).as_nanos()) * u128::from(self.rate);
        self.missing = self.missing.saturating_sub(u64::try_from(passed).unwrap_or(u64::MAX));
        self.looked = now;
    }

    /// Looks at the rate, and when the next request would come at it.
    fn look(&mut self, cx: &mut Cx<'_>) {
        let now = cx.now();
        self.looked = now;
        self.rate = self.client.curve.at(now.since(self.began));
        let wait = match self.rate {
            0 => LOOK,
            rate => Span::nanos(self.missing.div_ceil(rate)).min(LOOK),
        };
        self.arrival.arm(cx, wait, |ticket| TrafficIn::Timer(TrafficTimer::Arrival(ticket)).into());
    }

    fn arrival_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        if !self.arrival.rings(ticket) {
            return;
        }
        self.pass(cx.now());
        if self.missing == 0 {
            self.missing = self.distance(cx);
            self.send(cx);
        }
        self.look(cx);
    }

    fn send(&mut self, cx: &mut Cx<'_>) {
        let (number, sent) = (self.next, cx.now());
        self.next += 1;
        self.stats.sent += 1;
        let found = self.machine(cx);
        let machine = found.unwrap_or(Slot::OUTSIDE);
        self.pending.push_back(Request {
            number,
            sent,
            machine,
            pod: None,
            led: None,
            barred: None,
            name_server: None,
            passed: 0,
            over: false,
        });
        if found.is_none() {
            return self.end(cx, number, Some(RequestLost::NoEndpoint));
        }
        if !self.timeout.armed() {
            self.arm_timeout(cx, self.config.request_timeout);
        }
        let dial = Dial {
            client: cx.me(),
            request: number,
            service: self.client.service.clone(),
            port: self.client.port,
            door: self.client.door,
            source: u32::try_from(number % u64::from(self.client.sources.max(1))).unwrap_or(0),
            pod: None,
            url: None,
        };
        cx.send(machine, RuntimeIn::Dial(Box::new(dial)));
    }

    /// The Service that has answered asks the next one on the way, if there is one.
    ///
    /// Simplified: each Service has done its own work before it asks the next.
    fn goes_on(&mut self, cx: &mut Cx<'_>, from: Slot, number: u64) -> bool {
        let (through, url) = (self.client.through.clone(), self.client.url.clone());
        let asked = self.client.service.clone();
        let Some(request) = self.request(number).filter(|request| !request.over) else {
            return false;
        };
        let (service, url) = match url {
            Some(url) if request.passed == 0 => (&asked, Some(url)),
            url => match through.get(request.passed - usize::from(url.is_some())) {
                Some(service) => (service, None),
                None => return false,
            },
        };
        (request.passed, request.machine) = (request.passed + 1, from);
        let (client, service, pod) = (cx.me(), service.clone(), request.pod.take());
        let (port, door, source) = (0, EntryPoint::Inside, 0);
        let dial = Dial { client, request: number, service, port, door, source, pod, url };
        cx.send(from, RuntimeIn::Dial(Box::new(dial)));
        true
    }

    /// The machine whose rules decide; none when there is none.
    fn machine(&self, cx: &mut Cx<'_>) -> Option<Slot> {
        match (&self.client.origin, &self.balancer) {
            (Origin::Machine(machine), _) => Some(*machine),
            (Origin::Outside(_), balancer) => balancer.as_ref()?.choose(cx, self.client.door),
        }
    }

    fn check_health(&mut self, cx: &mut Cx<'_>) {
        if let Some(balancer) = &mut self.balancer {
            balancer.check(cx, &self.client.service, &self.config);
        }
    }

    fn request(&mut self, number: u64) -> Option<&mut Request> {
        let first = self.pending.front()?.number;
        let place = usize::try_from(number.checked_sub(first)?).ok()?;
        self.pending.get_mut(place)
    }

    /// A request has ended: served, or lost.
    fn end(&mut self, cx: &mut Cx<'_>, number: u64, lost: Option<RequestLost>) {
        let now = cx.now();
        let Some(request) = self.request(number).filter(|request| !request.over) else { return };
        request.over = true;
        let took = now.since(request.sent);
        let asked = Some(request.machine).filter(|machine| *machine != Slot::OUTSIDE);
        let (pod, passed) = (request.pod.take(), request.passed);
        let (led, barred) = (request.led.take(), request.barred.take());
        let name_server = request.name_server.filter(|_| lost == Some(RequestLost::TimedOut));
        let lost = if name_server.is_some() { Some(RequestLost::NoDns) } else { lost };
        match lost {
            None => self.stats.serve(took),
            Some(why) => self.stats.lose(why),
        }
        let through = &self.client.through;
        let first = 1 + usize::from(self.client.url.is_some());
        let silent = passed.checked_sub(first).filter(|_| lost.is_some());
        let beyond = silent.and_then(|place| through.get(place));
        cx.note(|| {
            Note::Request(Box::new(RequestNote {
                client: self.client.name.clone(),
                number,
                service: led.as_ref().map_or(&self.client.service, |led| &led.service).clone(),
                led,
                beyond: beyond.cloned(),
                pod,
                asked,
                name_server,
                took,
                lost,
                barred,
                keeps: lost.is_none() && !through.is_empty(),
            }))
        });
        while self.pending.front().is_some_and(|first| first.over) {
            self.pending.pop_front();
        }
    }

    fn arm_timeout(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.timeout.arm(cx, wait, |ticket| TrafficIn::Timer(TrafficTimer::Timeout(ticket)).into());
    }

    fn timeout_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        if !self.timeout.rings(ticket) {
            return;
        }
        let now = cx.now();
        let patience = self.config.request_timeout;
        while let Some(first) = self.pending.front() {
            let deadline = first.sent + patience;
            if deadline > now {
                self.arm_timeout(cx, deadline.since(now));
                return;
            }
            let number = first.number;
            self.end(cx, number, Some(RequestLost::TimedOut));
        }
    }
}

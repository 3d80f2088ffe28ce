//! Clients that send requests to Services, so that availability is measured per request.
//!
//! A client is open-loop: it sends at a possibly varying rate regardless of responses. It runs on a node, or
//! externally behind a `node_load_balancer` that spreads connections over healthy nodes. That node's rules
//! select the pod.

use prova_api as api;
use prova_kernel as kernel;
use prova_wire as wire;
use prova_wire::setting;

mod config;
mod node_load_balancer;
mod request_stats;

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::{ObjectKey, Str};
use crate::kernel::{
    DurationDistribution, Purpose, SimTime, Slot, Span, StartReason, Timer, TimerToken,
};
use crate::wire::Cx;
use crate::wire::ingress_routing_table::{MatchedRoute, Url};
use crate::wire::network_policy_table::PolicyDenial;
use crate::wire::node_machine_messages::{DialRequest, EntryPoint, RuntimeIn};
use crate::wire::observer_notes::{Note, RequestLossReason, RequestNote};
use crate::wire::request_failure::RequestFailure;
use crate::wire::retransmission::send_packet;
use crate::wire::traffic_client_messages::{RateCurve, RouteReport, TrafficIn, TrafficTimer};

pub use config::{Config, SETTINGS};
use node_load_balancer::NodeLoadBalancer;
pub use request_stats::ClientRequestStats;

/// The random stream for request arrivals.
const ARRIVALS: Purpose = Purpose::named("arrivals");

/// One request in the units of rate × time (millirequests per second × nanoseconds).
const ONE_REQUEST: u64 = 1_000_000_000_000;
/// The maximum interval between rate updates.
const RATE_REFRESH: Span = Span::secs(1);

/// A client and its target Service.
#[derive(Clone, Debug)]
pub struct TrafficClient {
    pub name: Str,
    pub service: ObjectKey,
    /// The Service port; 0 means the first.
    pub port: i32,
    /// The request URL, by which an ingress controller routes.
    pub url: Option<Arc<Url>>,
    /// The downstream Services that each request passes through. Each is called from the node that handled
    /// the previous call, and the last one stores the request's data.
    pub through: Arc<[ObjectKey]>,
    /// The request rate over time.
    pub curve: RateCurve,
    pub origin: ClientOrigin,
    /// The Service entry point to use.
    pub door: EntryPoint,
    /// The number of source addresses, used in rotation. At least 1.
    pub sources: u32,
}

/// Where a client runs.
#[derive(Clone, Debug)]
pub enum ClientOrigin {
    /// The client runs on the given machine.
    Machine(Slot),
    /// The client runs outside the cluster and reaches these machines through a load balancer.
    Outside(Arc<[Slot]>),
}

#[derive(Clone, Debug)]
pub struct TrafficGenerator {
    config: Arc<Config>,
    client: TrafficClient,
    curve_start: SimTime,
    /// The remaining gap until the next request, in the units of `ONE_REQUEST`.
    remaining: u64,
    updated_at: SimTime,
    rate: u64,
    arrival: Timer,
    timeout: Timer,
    next: u64,
    /// Unfinished requests, oldest first and consecutively numbered.
    pending: VecDeque<PendingRequest>,
    /// The routes that had not arrived at the latest event, in order of arrival.
    routes: VecDeque<RouteReport>,
    /// The load balancer that the client uses if it runs outside the cluster.
    balancer: Option<NodeLoadBalancer>,
    stats: ClientRequestStats,
}

#[derive(Clone, Debug)]
struct PendingRequest {
    number: u64,
    sent: SimTime,
    machine: Slot,
    pod: Option<ObjectKey>,
    /// The route chosen by an ingress controller.
    route: Option<Box<MatchedRoute>>,
    /// The NetworkPolicy that dropped the request's packets, if any.
    denial: Option<Box<PolicyDenial>>,
    failure: Option<Arc<RequestFailure>>,
    /// The machine of the DNS pod whose answer is pending.
    name_server: Option<Slot>,
    /// The number of Services in the chain that have responded.
    passed: usize,
    finished: bool,
}

impl TrafficGenerator {
    /// Creates a client that sends requests from the start of the run.
    pub fn new(config: Arc<Config>, client: TrafficClient) -> Self {
        let balancer = match &client.origin {
            ClientOrigin::Machine(_) => None,
            ClientOrigin::Outside(machines) => Some(NodeLoadBalancer::new(machines)),
        };
        TrafficGenerator {
            config,
            client,
            curve_start: SimTime::ZERO,
            remaining: 0,
            updated_at: SimTime::ZERO,
            rate: 0,
            arrival: Timer::default(),
            timeout: Timer::default(),
            next: 0,
            pending: VecDeque::new(),
            routes: VecDeque::new(),
            balancer,
            stats: ClientRequestStats::default(),
        }
    }

    /// Starts sending requests.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: StartReason) {
        self.curve_start = cx.now();
        self.remaining = self.sample_arrival_gap(cx);
        self.schedule_arrival(cx);
        self.check_health(cx);
    }

    /// Accepts a route that takes effect at its time of arrival.
    pub fn expect_route(&mut self, report: RouteReport) {
        let index = self.routes.partition_point(|other| other.arrives_at <= report.arrives_at);
        self.routes.insert(index, report);
    }

    fn record_route(&mut self, request: u64, pod: ObjectKey) {
        if let Some(pending) = self.pending_request_mut(request) {
            pending.pod = Some(pod);
        }
    }

    pub fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: TrafficIn) {
        while let Some(route) = self.routes.pop_front_if(|route| route.arrives_at <= cx.now()) {
            self.record_route(route.request, route.pod);
        }

        match msg {
            TrafficIn::Routed { request, pod } => self.record_route(request, *pod),
            TrafficIn::Served { request } => {
                if !self.forward_to_next_service(cx, from, request) {
                    self.finish_request(cx, request, None);
                }
            }
            TrafficIn::Refused { request, why: reason, led: route, failure } => {
                if let Some(pending) = self.pending_request_mut(request) {
                    (pending.route, pending.failure) = (route.or(pending.route.take()), failure);
                }
                self.finish_request(cx, request, Some(reason));
            }
            TrafficIn::Led { request, way: route } => {
                if let Some(pending) = self.pending_request_mut(request) {
                    pending.route = Some(route);
                }
            }
            TrafficIn::Barred { request, by } => {
                if let Some(pending) = self.pending_request_mut(request) {
                    pending.denial = Some(by);
                }
            }
            TrafficIn::Resolving { request, server } => {
                if let Some(pending) = self.pending_request_mut(request) {
                    pending.name_server = server;
                }
            }
            TrafficIn::Healthy { balanced } => {
                if let Some(balancer) = &mut self.balancer {
                    balancer.on_health_response(from, balanced);
                }
            }
            TrafficIn::Leaves { machine, leaves } => {
                if let Some(balancer) = &mut self.balancer {
                    balancer.set_draining(machine, leaves);
                }
            }
            TrafficIn::Retransmit(packet) => packet.retransmit(cx),
            TrafficIn::SetRate(curve) => {
                self.client.curve = *curve;
                self.advance_arrival_countdown(cx.now());
                self.curve_start = cx.now();
                self.schedule_arrival(cx);
            }
            TrafficIn::Timer(TrafficTimer::Arrival(ticket)) => self.on_arrival_timer(cx, ticket),
            TrafficIn::Timer(TrafficTimer::Timeout(ticket)) => self.on_timeout_timer(cx, ticket),
            TrafficIn::Timer(TrafficTimer::CheckHealth(ticket)) => {
                if self
                    .balancer
                    .as_mut()
                    .is_some_and(|balancer| balancer.try_consume_check_timer(ticket))
                {
                    self.check_health(cx);
                }
            }
        }
    }

    /// Stops the client, keeping its statistics.
    pub fn crash(&mut self) {
        self.pending.clear();
        self.routes.clear();
        self.balancer.iter_mut().for_each(NodeLoadBalancer::reset_health_state);
        (self.arrival, self.timeout) = (Timer::default(), Timer::default());
        self.rate = 0;
    }

    /// The request statistics so far.
    pub const fn stats(&self) -> &ClientRequestStats {
        &self.stats
    }

    /// The current rate [thousandths of a request per second].
    pub const fn rate(&self) -> u64 {
        self.rate
    }

    /// Returns the routing machine, the selected pod and the send time of each in-flight request.
    pub fn under_way(
        &self,
        now: SimTime,
    ) -> impl Iterator<Item = (Slot, Option<&ObjectKey>, SimTime)> {
        let open = self.pending.iter().filter(|request| !request.finished);
        open.map(move |request| {
            let arrived = self.routes.iter().take_while(|route| route.arrives_at <= now);
            let latest = arrived.filter(|route| route.request == request.number).last();
            let pod = latest.map(|route| &route.pod).or(request.pod.as_ref());
            (request.machine, pod, request.sent)
        })
    }

    pub const fn client(&self) -> &TrafficClient {
        &self.client
    }

    /// Samples the interval until the next request is sent.
    fn sample_arrival_gap(&self, cx: &mut Cx<'_>) -> u64 {
        if self.client.curve.even {
            return ONE_REQUEST;
        }
        let mean = Span::nanos(ONE_REQUEST);
        DurationDistribution::Exponential { mean }.draw(cx.chance(ARRIVALS)).as_nanos().max(1)
    }

    /// Reduces the wait for the next request by the elapsed time, scaled by the current request rate.
    fn advance_arrival_countdown(&mut self, now: SimTime) {
        let passed = u128::from(now.since(self.updated_at).as_nanos()) * u128::from(self.rate);
        self.remaining = self.remaining.saturating_sub(u64::try_from(passed).unwrap_or(u64::MAX));
        self.updated_at = now;
    }

    /// Updates the rate and arms the arrival timer.
    fn schedule_arrival(&mut self, cx: &mut Cx<'_>) {
        let now = cx.now();
        self.updated_at = now;
        self.rate = self.client.curve.at(now.since(self.curve_start));
        let wait = match self.rate {
            0 => RATE_REFRESH,
            rate => Span::nanos(self.remaining.div_ceil(rate)).min(RATE_REFRESH),
        };
        self.arrival.arm(cx, wait, |ticket| TrafficIn::Timer(TrafficTimer::Arrival(ticket)).into());
    }

    fn on_arrival_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        if !self.arrival.rings(ticket) {
            return;
        }
        self.advance_arrival_countdown(cx.now());
        if self.remaining == 0 {
            self.remaining = self.sample_arrival_gap(cx);
            self.send_request(cx);
        }
        self.schedule_arrival(cx);
    }

    fn send_request(&mut self, cx: &mut Cx<'_>) {
        let (number, sent) = (self.next, cx.now());
        self.next += 1;
        self.stats.sent += 1;
        let found = self.select_routing_machine(cx);
        let machine = found.unwrap_or(Slot::OUTSIDE);
        self.pending.push_back(PendingRequest {
            number,
            sent,
            machine,
            pod: None,
            route: None,
            denial: None,
            failure: None,
            name_server: None,
            passed: 0,
            finished: false,
        });
        if found.is_none() {
            return self.finish_request(cx, number, Some(RequestLossReason::NoEndpoint));
        }
        if !self.timeout.armed() {
            self.arm_timeout(cx, self.config.request_timeout);
        }
        let dial = DialRequest {
            client: cx.me(),
            request: number,
            service: self.client.service.clone(),
            port: self.client.port,
            door: self.client.door,
            source: u32::try_from(number % u64::from(self.client.sources.max(1))).unwrap_or(0),
            pod: None,
            url: self.client.url.clone(),
        };
        send_packet(cx, machine, RuntimeIn::Dial(Box::new(dial)));
    }

    /// Forwards a request to the next Service in the chain. Returns false at the end.
    ///
    /// Simplified: each Service finishes its own work before it calls the next.
    fn forward_to_next_service(&mut self, cx: &mut Cx<'_>, from: Slot, number: u64) -> bool {
        let (through, url) = (self.client.through.clone(), self.client.url.clone());
        let entry = self.client.service.clone();
        let Some(request) = self.pending_request_mut(number).filter(|request| !request.finished)
        else {
            return false;
        };
        let (service, url) = match url {
            Some(url) if request.passed == 0 => (&entry, Some(url)),
            url => match through.get(request.passed - usize::from(url.is_some())) {
                Some(service) => (service, None),
                None => return false,
            },
        };
        (request.passed, request.machine) = (request.passed + 1, from);
        let (client, service, pod) = (cx.me(), service.clone(), request.pod.take());
        let (port, entry_point, source) = (0, EntryPoint::Inside, 0);
        let dial = DialRequest {
            client,
            request: number,
            service,
            port,
            door: entry_point,
            source,
            pod,
            url,
        };
        send_packet(cx, from, RuntimeIn::Dial(Box::new(dial)));
        true
    }

    /// The machine that routes the next request, if any.
    fn select_routing_machine(&self, cx: &mut Cx<'_>) -> Option<Slot> {
        match (&self.client.origin, &self.balancer) {
            (ClientOrigin::Machine(machine), _) => Some(*machine),
            (ClientOrigin::Outside(_), balancer) => {
                balancer.as_ref()?.choose_backend(cx, self.client.door)
            }
        }
    }

    fn check_health(&mut self, cx: &mut Cx<'_>) {
        if let Some(balancer) = &mut self.balancer {
            balancer.run_health_checks(cx, &self.client.service, &self.config);
        }
    }

    fn pending_request_mut(&mut self, number: u64) -> Option<&mut PendingRequest> {
        let first = self.pending.front()?.number;
        let index = usize::try_from(number.checked_sub(first)?).ok()?;
        self.pending.get_mut(index)
    }

    /// Records a request as served or lost.
    fn finish_request(&mut self, cx: &mut Cx<'_>, number: u64, lost: Option<RequestLossReason>) {
        let now = cx.now();
        let Some(request) = self.pending_request_mut(number).filter(|request| !request.finished)
        else {
            return;
        };
        request.finished = true;
        let latency = now.since(request.sent);
        let entry = Some(request.machine).filter(|machine| *machine != Slot::OUTSIDE);
        let (pod, passed) = (request.pod.take(), request.passed);
        let (route, denial, failure) =
            (request.route.take(), request.denial.take(), request.failure.take());
        let name_server = request.name_server.filter(|_| lost == Some(RequestLossReason::TimedOut));
        let lost = if name_server.is_some() { Some(RequestLossReason::NoDns) } else { lost };
        match lost {
            None => self.stats.record_success(latency),
            Some(reason) => self.stats.record_loss(reason),
        }
        let through = &self.client.through;
        let first = 1 + usize::from(self.client.url.is_some());
        let failed_hop = passed.checked_sub(first).filter(|_| lost.is_some());
        let beyond = failed_hop.and_then(|index| through.get(index));
        cx.note(|| {
            Note::Request(Box::new(RequestNote {
                client: self.client.name.clone(),
                number,
                service: route
                    .as_ref()
                    .map_or(&self.client.service, |route| &route.service)
                    .clone(),
                led: route,
                beyond: beyond.cloned(),
                pod,
                asked: entry,
                name_server,
                took: latency,
                lost,
                failure,
                barred: denial,
                keeps: lost.is_none() && !through.is_empty(),
            }))
        });
        while self.pending.front().is_some_and(|first| first.finished) {
            self.pending.pop_front();
        }
    }

    fn arm_timeout(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.timeout.arm(cx, wait, |ticket| TrafficIn::Timer(TrafficTimer::Timeout(ticket)).into());
    }

    fn on_timeout_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        if !self.timeout.rings(ticket) {
            return;
        }
        let now = cx.now();
        let timeout = self.config.request_timeout;
        while let Some(first) = self.pending.front() {
            let deadline = first.sent + timeout;
            if deadline > now {
                self.arm_timeout(cx, deadline.since(now));
                return;
            }
            let number = first.number;
            self.finish_request(cx, number, Some(RequestLossReason::TimedOut));
        }
    }
}

//! The machine's data plane for user traffic: packet rules, connections and requests.

use std::sync::Arc;

use crate::api::ObjectKey;
use crate::kernel::{Slot, Ticket};
use crate::wire::cri::ContainerId;
use crate::wire::dns::Lookup;
use crate::wire::node_machine_messages::{Dial, Rules, RuntimeIn, RuntimeTimer, Serve, Target};
use crate::wire::observer_notes::RequestLost;
use crate::wire::request_hop::{Choice, Hop};
use crate::wire::traffic_client_messages::TrafficIn;
use crate::wire::{Cx, Note};

use super::container_process::Process;
use super::handler_specs;
use super::ingress_forwarding::Lead;
use super::sandbox::Sandbox;
use super::service_routing::{self, Way};
use super::steady_probes::STEADY_WAIT_MAX;
use super::{Lookups, Runtime};

impl Runtime {
    /// `iptables-restore`: the rules are the kernel's from now on, whatever becomes of the proxy.
    pub(super) fn write_rules(&mut self, cx: &mut Cx<'_>, rules: Arc<Rules>) {
        self.rules = rules;
        if !self.asking.is_empty() {
            self.ask_again(cx);
        }
    }

    /// A connection to a Service is rewritten to one of its endpoints and goes there.
    ///
    /// Simplified: the connection and its only request are one message each way, and a lost
    /// packet is not repeated.
    pub fn dial(&mut self, cx: &mut Cx<'_>, dial: &Dial, lookups: Lookups) {
        let Dial { client, request, .. } = *dial;
        let rules = self.rules.clone();
        if let (Some(pod), Some(url)) = (&dial.pod, &dial.url) {
            return match self.lead(cx, &rules, (pod, url)) {
                Lead::Answers => {
                    cx.send(client, TrafficIn::Routed { request, pod: Box::new(pod.clone()) });
                    cx.send(client, TrafficIn::Served { request });
                }
                Lead::Lost(led, why) => {
                    let led = led.map(Box::new);
                    cx.send(client, TrafficIn::Refused { request, why, led });
                }
                Lead::To(led, choice) => {
                    cx.note_in_detail(|| {
                        let (called, choice) = (led.service.clone(), Some(choice.clone()));
                        Note::Hop(Arc::new(Hop { called, choice, ..self.hop(dial) }))
                    });
                    cx.send(client, TrafficIn::Led { request, way: Box::new(led) });
                    self.send_to(cx, (&rules, dial), choice);
                }
            };
        }
        if !service_routing::calls_name(&rules, dial) {
            return self.connect(cx, dial, None);
        }
        let cached = self.cached(cx.now(), &dial.service);
        if let Some(by) = Runtime::bars_name(&rules, dial).filter(|_| cached.is_none()) {
            return Runtime::drops(cx, (client, request), by);
        }
        let lookup = cached.unwrap_or_else(|| self.look_up(cx, dial, lookups));
        self.connect(cx, dial, Some(lookup));
    }

    /// A connection goes to the address that DNS gave, or through a door from outside.
    pub(super) fn connect(&mut self, cx: &mut Cx<'_>, dial: &Dial, lookup: Option<Lookup>) {
        let rules = self.rules.clone();
        let answer = lookup.as_ref().map(|own| &own.answer);
        let way = self.way(cx, (&rules, dial), answer);
        cx.note_in_detail(|| {
            let service =
                service_routing::called(&rules, dial, answer).map(|own| own.service.clone());
            let choice = if let Way::To(choice) = &way { Some(choice.clone()) } else { None };
            Note::Hop(Arc::new(Hop { lookup: lookup.clone(), service, choice, ..self.hop(dial) }))
        });
        match way {
            Way::To(choice) => self.send_to(cx, (&rules, dial), choice),
            Way::Lost(why) => {
                cx.send(dial.client, TrafficIn::Refused { request: dial.request, why, led: None });
            }
            Way::Dropped => {}
        }
    }

    /// What observers are told of any connection that comes here.
    fn hop(&self, dial: &Dial) -> Hop {
        Hop {
            request: (dial.client, dial.request),
            node: self.machine.node.clone(),
            called: dial.service.clone(),
            port: dial.port,
            door: dial.door,
            lookup: None,
            service: None,
            choice: None,
        }
    }

    /// A connection goes to a pod on a node, if it may leave.
    fn send_to(&mut self, cx: &mut Cx<'_>, (rules, dial): (&Rules, &Dial), choice: Choice) {
        let (target, node) = (choice.target, &choice.node);
        let Dial { client, request, .. } = *dial;
        let machine = self.machine.routes.machine_of(node);
        let pod = Box::new(target.pod.clone());
        cx.send(client, TrafficIn::Routed { request, pod });
        if let Some(by) = Runtime::bars_leaving(rules, dial, &target) {
            return Runtime::drops(cx, (client, request), by);
        }
        let from = self.caller(rules, dial, node);
        let serve = Serve { client, request, target, from };
        match machine {
            Some(here) if here == cx.me() => self.serve(cx, &serve),
            Some(there) => cx.send(there, RuntimeIn::Serve(Box::new(serve))),
            // There is no route: the packet is lost.
            None => {}
        }
    }

    /// A balancer outside tries a connection: it is taken where there are rules for the Service.
    pub(super) fn check_health(&self, cx: &mut Cx<'_>, balancer: Slot, service: &ObjectKey) {
        if let Some(balanced) = self.takes(service) {
            cx.send(balancer, TrafficIn::Healthy { balanced });
        }
    }

    /// A request arrives at the address of a pod.
    pub(super) fn serve(&mut self, cx: &mut Cx<'_>, serve: &Serve) {
        let now = cx.now();
        let Serve { client, request, .. } = *serve;
        let found = self.sandboxes.values().find(|sandbox| sandbox.is_at(&serve.target));
        let bars = |own: &Sandbox| self.bars_entering(&own.pod, &serve.target, &serve.from);
        if let Some(by) = found.and_then(|sandbox| bars(sandbox)) {
            return Runtime::drops(cx, (client, request), by);
        }
        let slow = found.map(|sandbox| sandbox.slow).unwrap_or_default();
        let container = found.and_then(|sandbox| self.listener(sandbox, serve.target.port));
        let process = container.and_then(|id| self.containers.get_mut(&id));
        let Some(process) = process.filter(|process| process.listens(now)) else {
            let (why, led) = (RequestLost::Refused, None);
            cx.send(client, TrafficIn::Refused { request, why, led });
            return;
        };
        let taken = process.take(now, (client, request), slow);
        if let (Some(id), Some(done_at)) = (container, taken)
            && !process.done.armed()
        {
            process.done.arm(cx, done_at.since(now), |ticket| {
                RuntimeIn::Timer(RuntimeTimer::Done(id, ticket)).into()
            });
        }
        if process.backlog(now) + slow > STEADY_WAIT_MAX {
            let sandbox = process.sandbox;
            self.wake_probes(cx, sandbox);
        }
    }

    /// The pod at an address, and its running container that has the port.
    pub(super) fn program_at(&self, target: &Target) -> Option<(&Sandbox, ContainerId, &Process)> {
        let sandbox: &Sandbox = self.sandboxes.values().find(|sandbox| sandbox.is_at(target))?;
        let id = self.listener(sandbox, target.port)?;
        let process: &Process = self.containers.get(&id)?;
        Some((sandbox, id, process))
    }

    /// The container that listens on `port`: the one that says so. Where the whole pod names no
    /// port, its first container takes every one.
    fn listener(&self, sandbox: &Sandbox, port: i32) -> Option<ContainerId> {
        let spec = &sandbox.pod.spec;
        let running = || {
            let known = sandbox.containers.iter().copied();
            let known = known.filter_map(|id| Some((id, self.containers.get(&id)?)));
            known.filter(|(_, process)| process.is_running())
        };
        let opens = |process: &Process| {
            process.index.of(spec).is_some_and(|own| process.opens(&self.config.catalog, own, port))
        };
        let named = running().find(|(_, process)| opens(process));
        let first = || {
            let silent = handler_specs::names_no_ports(spec);
            let mut silent = running().filter(|(_, own)| silent && own.model.ports.is_none());
            silent.find(|(_, process)| !process.index.is_init(spec))
        };
        named.or_else(first).map(|(id, _)| id)
    }

    /// The requests of a container that are due are answered.
    pub(super) fn requests_done(&mut self, cx: &mut Cx<'_>, id: ContainerId, ticket: Ticket) {
        let now = cx.now();
        let Some(process) = self.containers.get_mut(&id) else { return };
        if !process.done.rings(ticket) {
            return;
        }
        while process.queue.front().is_some_and(|first| first.done_at <= now) {
            let Some(request) = process.queue.pop_front() else { return };
            cx.send(request.client, TrafficIn::Served { request: request.number });
        }
        if let Some(next) = process.queue.front() {
            let wait = next.done_at.since(now);
            process
                .done
                .arm(cx, wait, |ticket| RuntimeIn::Timer(RuntimeTimer::Done(id, ticket)).into());
        }
    }
}

impl Sandbox {
    /// Whether a packet for `target` comes here. An address that was given to another pod in the
    /// meantime reaches that one; pods on the host's network share one address.
    pub(super) fn is_at(&self, target: &Target) -> bool {
        self.ready
            && self.ip == target.address
            && (self.host != 0 || self.pod.metadata.name == target.pod.name)
    }
}

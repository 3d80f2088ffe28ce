//! kube-proxy: translates Services and EndpointSlices into packet rules.
//!
//! It watches both kinds, notes which Services changed, and writes their rules into the machine's
//! kernel, but not more often than once a second. The rules are the kernel's from then on (see
//! `RuntimeIn::Rules`): when the proxy dies, the last
//! ones go on working and grow stale.
//!
//! A change of one slice reaches the proxies of all nodes, so nothing here is worked out twice:
//!
//! | file | what lives there |
//! |---|---|
//! | `service_cache` | a proxy's cache and the rules derived from it |
//! | `memoized_cache_updates` | recent cache updates, shared with proxies that get the same events |
//! | `network_policy_cache` `object_version_tracker` | the network agent beside the proxy: network policies |
//! | `pod_api_relay` | API requests of programs in the node's pods |
//! | `ingress_controller_cache` `gateway_controller_cache` | caches of the node's ingress and Gateway controllers |
//! | `config` | the flags |
//!
//! Layer: 3
//! Imports: kernel, api, wire, client

mod config;
mod gateway_controller_cache;
mod ingress_controller_cache;
mod memoized_cache_updates;
mod network_policy_cache;
mod object_version_tracker;
mod pod_api_relay;
mod service_cache;

use std::sync::Arc;

use crate::api::{Kind, ObjectKey, Str};
use crate::client::{ApiClient, ClientConfig, Incoming};
use crate::kernel::{OrderedSet, Purpose, SimTime, Slot, Span, Start, Ticket, Timer};
use crate::wire::api::Pace;
use crate::wire::kube_proxy_messages::ProxyIn;
use crate::wire::node_machine_messages::RuntimeIn;
use crate::wire::observer_notes::Note;
use crate::wire::{Cx, Msg};

pub use config::{Config, NetworkPlugin, SETTINGS};
pub use memoized_cache_updates::Learned;

use ingress_controller_cache::{CLASSES, INGRESSES};
use network_policy_cache::POLICIES;
use service_cache::{Changed, Known};

/// Its account in `kube-system`.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/proxy/manifests.go.
const ACCOUNT: &str = "kube-proxy";

/// Moments that are spread at random.
const SPREAD: Purpose = Purpose::named("spread");

/// A shorter wait for the pace is not worth a timer of its own: it is added to the time that the
/// writing takes. The API server gathers changes at the same pace, and a network has its jitter.
const SHORT_WAIT: Span = Span::millis(10);

/// The actor.
#[derive(Clone, Debug)]
pub struct Proxy {
    config: Arc<Config>,
    node: Str,
    machine: Slot,
    /// Its own calls are lists and watches; those with a tag it carries for pods.
    client: ApiClient<pod_api_relay::Carried>,
    known: Arc<Known>,
    /// What changed and is not written yet.
    changed: Vec<Arc<Changed>>,
    sync: Timer,
    /// Network policies play a role, and somebody enforces them.
    guards: bool,
    /// There are Ingresses.
    ingress_rules: bool,
    /// Somebody uses the Gateway API.
    gateways: bool,
    /// Its container has ended, and no other one has started.
    gone: bool,
    /// It has connected.
    begun: bool,
    /// It has written all rules once.
    initialized: bool,
    /// When the next sync would be due at the even pace of `minSyncPeriod`.
    even: SimTime,
    /// When the last writing is done.
    busy: SimTime,
}

impl Proxy {
    /// The proxy of `node`, whose rules go to `machine`; it reaches the API through `balancer`.
    #[must_use]
    pub fn new(config: Arc<Config>, node: Str, (machine, balancer): (Slot, Slot)) -> Self {
        let client = ClientConfig::of_account(ACCOUNT).limited_to(config.api_qps, config.api_burst);
        Proxy {
            config,
            node,
            machine,
            client: ApiClient::new(client, balancer, wrap),
            known: Arc::default(),
            changed: Vec::new(),
            sync: Timer::default(),
            guards: false,
            ingress_rules: false,
            gateways: false,
            gone: false,
            begun: false,
            initialized: false,
            even: SimTime::ZERO,
            busy: SimTime::ZERO,
        }
    }

    /// With the network agent of its node at work, if there are network policies and it is an agent that
    /// enforces them.
    #[must_use]
    pub fn with_policies(mut self, there: bool) -> Self {
        self.guards = there && self.config.network_plugin.enforces();
        self
    }

    /// With ingress controllers on its node that need to know of Ingresses, if there are any.
    #[must_use]
    pub fn with_ingresses(mut self, there: bool) -> Self {
        self.ingress_rules = there;
        self
    }

    /// With controllers of the Gateway API on its node, if anybody uses it.
    #[must_use]
    pub fn with_gateways(mut self, there: bool) -> Self {
        self.gateways = there;
        self
    }

    /// Begins a life, within the spread of the cluster's machines.
    pub fn start(&mut self, cx: &mut Cx<'_>, _start: Start) {
        let wait = cx.chance(SPREAD).below(self.config.start_spread.as_nanos());
        self.arm(cx, Span::nanos(wait));
    }

    /// Handles one message. `learned` is what all proxies of the cluster have in common.
    pub fn handle(&mut self, cx: &mut Cx<'_>, (from, msg): (Slot, ProxyIn), learned: &mut Learned) {
        match msg {
            ProxyIn::Process { runs } => self.process(cx, runs),
            ProxyIn::Carry(calls) => self.carry(cx, calls),
            // Nobody is there to hear it.
            ProxyIn::Api(_) | ProxyIn::Client(_) | ProxyIn::Sync(_) if self.gone => return,
            ProxyIn::Api(reply) => self.client.handle(cx, from, reply),
            ProxyIn::Client(timer) => self.client.timer(cx, timer),
            ProxyIn::Sync(ticket) => self.sync_due(cx, ticket),
            ProxyIn::Guard => {
                if !self.guards && self.config.network_plugin.enforces() {
                    self.guards = true;
                    self.follow_policies(cx);
                }
            }
            ProxyIn::Lead => {
                if !std::mem::replace(&mut self.ingress_rules, true) {
                    self.follow_ingresses(cx);
                }
            }
            ProxyIn::Route => {
                if !std::mem::replace(&mut self.gateways, true) {
                    self.follow_gateways(cx);
                }
            }
        }
        while let Some(incoming) = self.client.next() {
            match incoming {
                Incoming::Feed(informer, feed) => {
                    let (known, changed) = learned.step(&self.known, (informer, feed));
                    self.known = known;
                    if changed.matters() {
                        self.changed.push(changed);
                    }
                }
                Incoming::Answer { tag, result } => self.carried(cx, tag, &result),
                Incoming::Leader(_) | Incoming::Events(_) => {}
            }
        }
        self.plan(cx);
    }

    /// The process dies; the rules in the kernel stay.
    pub fn crash(&mut self) {
        self.client.crash();
        self.known = Arc::default();
        self.changed.clear();
        self.sync = Timer::default();
        (self.begun, self.initialized) = (false, false);
        (self.even, self.busy) = (SimTime::ZERO, SimTime::ZERO);
    }

    /// Its container has started or ended.
    fn process(&mut self, cx: &mut Cx<'_>, runs: bool) {
        if !runs {
            self.crash();
            self.gone = true;
        } else if std::mem::take(&mut self.gone) {
            self.arm(cx, Span::ZERO);
        }
    }

    fn arm(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.sync.arm(cx, wait, |ticket| ProxyIn::Sync(ticket).into());
    }

    fn sync_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        if !self.sync.rings(ticket) {
            return;
        }
        if self.begun {
            self.write(cx, Span::ZERO);
        } else {
            self.begun = true;
            self.client.start(cx);
            let Config { min_sync_period: period, sync_burst: burst, .. } = *self.config;
            self.client.inform_at(cx, &self.known.services, Pace { period, burst });
            self.client.inform_at(cx, &self.known.slices, Pace { period, burst });
            self.follow_policies(cx);
            self.follow_ingresses(cx);
            self.follow_gateways(cx);
        }
    }

    /// Hears of Ingresses and their classes, if there are any.
    fn follow_ingresses(&mut self, cx: &mut Cx<'_>) {
        if self.ingress_rules && self.begun {
            self.client.follow(cx, INGRESSES, Kind::Ingress);
            self.client.follow(cx, CLASSES, Kind::IngressClass);
        }
    }

    /// Hears of the objects of the Gateway API and of namespaces, if anybody uses it.
    fn follow_gateways(&mut self, cx: &mut Cx<'_>) {
        if self.gateways && self.begun {
            for (informer, kind) in gateway_controller_cache::KINDS {
                self.client.follow(cx, informer, kind);
            }
            self.client.inform(cx, &self.known.gateways.namespaces);
        }
    }

    /// Hears of network policies and of those whom they mean, if they play a role.
    fn follow_policies(&mut self, cx: &mut Cx<'_>) {
        if self.guards && self.begun {
            let Config { min_sync_period: period, sync_burst: burst, .. } = *self.config;
            self.client.inform_at(cx, &self.known.agent.pods, Pace { period, burst });
            self.client.inform(cx, &self.known.agent.namespaces);
            self.client.follow(cx, POLICIES, Kind::NetworkPolicy);
        }
    }

    /// Writes as soon as the pace allows it: at most `sync_burst` times at once, then once in
    /// `minSyncPeriod`.
    ///
    /// Source: kubernetes/kubernetes:pkg/util/async/bounded_frequency_runner.go.
    fn plan(&mut self, cx: &mut Cx<'_>) {
        let wanted = !self.changed.is_empty() || !self.initialized;
        let complete = self.known.is_complete()
            && (!self.guards || self.known.agent.has_synced())
            && (!self.ingress_rules || self.known.ingresses.has_synced())
            && (!self.gateways || self.known.gateways.has_synced());
        if !complete || !wanted || self.sync.armed() {
            return;
        }
        let slack =
            self.config.min_sync_period.saturating_mul(self.config.sync_burst.saturating_sub(1));
        let wait = self.even.since(cx.now()).saturating_sub(slack);
        if wait > SHORT_WAIT {
            self.arm(cx, wait);
        } else {
            self.write(cx, wait);
        }
    }

    /// Writes the rules of the Services that changed after `wait`, or all of them the first time.
    ///
    /// The machine gets all rules in any case: they are the same for all nodes, and shared.
    fn write(&mut self, cx: &mut Cx<'_>, wait: Span) {
        let begins = (cx.now() + wait).max(self.busy);
        self.even = self.even.max(cx.now() + wait) + self.config.min_sync_period;
        let changed = std::mem::take(&mut self.changed);
        let endpoints = if std::mem::replace(&mut self.initialized, true) {
            changed.iter().map(|changed| changed.endpoints).sum()
        } else {
            self.known.rules.endpoints()
        };
        self.tell(cx, &changed);
        let took = self.config.restore_base
            + self.config.restore_per_endpoint.saturating_mul(endpoints as u64);
        self.busy = begins + took;
        let rules = self.known.rules.clone();
        cx.hand_over(self.machine, self.busy.since(cx.now()), RuntimeIn::Rules(rules));
    }

    /// Tells the observers which rules are different.
    fn tell(&self, cx: &mut Cx<'_>, changed: &[Arc<Changed>]) {
        if !cx.tells_details() {
            return;
        }
        let services: OrderedSet<&ObjectKey> =
            changed.iter().flat_map(|changed| &changed.services).collect();
        for service in services {
            let rules = self.known.rules.get(service);
            cx.note_in_detail(|| Note::Rules {
                node: self.node.clone(),
                service: service.clone(),
                endpoints: rules.map_or(0, |rules| rules.ready),
            });
        }
    }
}

fn wrap(timer: crate::wire::api::ClientTimer) -> Msg {
    ProxyIn::Client(timer).into()
}

//! DNS resolution: this machine's resolver, and the cluster's DNS pods.
//!
//! A resolver keeps an answer as long as its records allow, and no longer than it wants to; that a name
//! does not exist is an answer, too. So it goes on finding Services while DNS is away, and finds neither
//! new pods nor a new address before the time is over.
//!
//! Simplified: all programs of a machine share one cache, as with NodeLocal DNSCache. A node's rules stand
//! for what CoreDNS has watched. While every pod of DNS would answer at once, a question takes no time
//! ([`Lookups`]). One that is lost is not asked again: glibc waits 5 s for that, and few clients do.
//! Commands that wait for a Service in a loop are answered as long as the rules lead to a pod of DNS.

use std::sync::Arc;

use crate::api::service::dns_service;
use crate::api::{ObjectKey, Pod, well_known_constants};
use crate::kernel::{OrderedMap, Purpose, SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::dns::{Answer, Lookup, Query};
use crate::wire::node_machine_messages::{Dial, Rules, RuntimeIn, ServiceRules, Target};
use crate::wire::traffic_client_messages::TrafficIn;

use super::Runtime;
use super::endpoint_selection::Ends;
use super::service_routing::calls_name;

/// Which pod of DNS is asked.
const SERVER: Purpose = Purpose::named("name server");
/// Aliases that are followed one after the other.
/// Source: coredns/coredns:plugin/pkg/upstream, `maxDepth` of CNAME chains.
const ALIASES_MAX: usize = 8;

/// How long a pod of DNS goes on answering after SIGTERM.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go, `lameduck 5s`.
pub(super) const LAME_DUCK: Span = Span::secs(5);

/// How a question for a name is played.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lookups {
    /// It travels to a pod of DNS, and the answer back.
    Travel,
    /// Whichever pod it reached would answer at once, so that the messages can be spared. No machine
    /// knows that of others; who routes the messages does.
    AreAnswered,
}

/// What the resolver has heard, and when.
#[derive(Clone, Debug, Default)]
pub(super) struct Cache(OrderedMap<ObjectKey, (Answer, SimTime)>);

impl Runtime {
    /// Whether programs here have somebody to ask for names.
    pub(super) fn resolves(&self) -> bool {
        let dns = || self.rules.get(&dns_service()).is_some_and(|own| Ends::of(own, 0).count > 0);
        !self.config.asks_dns || dns()
    }

    /// The pods of DNS that could be asked for the name which a connection calls, each with its machine.
    pub fn name_servers(&self, dial: &Dial) -> impl Iterator<Item = (Target, Option<Slot>)> {
        let asks = self.config.asks_dns && dial.url.is_none() && calls_name(&self.rules, dial);
        let servers = asks.then(|| self.rules.get(&dns_service())).flatten();
        let all = servers.into_iter().flat_map(|own| Ends::of(own, 0).places());
        all.map(|(server, node)| (server, self.machine.routes.machine_of(node)))
    }

    /// Whether every question for a name travels (`dns-queries`).
    #[must_use]
    pub fn always_asks(&self) -> bool {
        self.config.dns_queries
    }

    /// Whether a pod of DNS on this machine would answer without delay.
    #[must_use]
    pub fn answers_at_once(&self, now: SimTime, server: &Target) -> bool {
        self.name_server(now, server).is_some_and(|(slow, hangs, rules)| {
            slow.is_zero() && !hangs && std::ptr::eq(rules, &*self.rules)
        })
    }

    /// Of the program at the address of a pod of DNS: how slow it is, whether it hangs, and what it knows.
    pub(super) fn name_server(
        &self,
        now: SimTime,
        server: &Target,
    ) -> Option<(Span, bool, &Rules)> {
        let (sandbox, _, process) = self.program_at(server)?;
        let rules =
            process.informers.first().map_or(Some(&*self.rules), |own| own.rules(&self.rules))?;
        (process.listens(now) || process.terminating).then_some((
            sandbox.slow,
            process.hangs,
            rules,
        ))
    }

    /// What the resolver still knows of a name.
    pub(super) fn cached(&self, now: SimTime, name: &ObjectKey) -> Option<Lookup> {
        let (answer, heard) = self.names.0.get(name)?;
        let (age, ttl) = (now.since(*heard), self.config.dns_ttl);
        (age < ttl.min(self.config.name_cache)).then(|| Lookup {
            answer: answer.clone(),
            ttl: ttl.saturating_sub(age),
            is_cached: true,
            server: None,
        })
    }

    /// Asks for the name that a connection calls.
    pub(super) fn look_up(&mut self, cx: &mut Cx<'_>, dial: &Dial, lookups: Lookups) -> Lookup {
        let rules = self.rules.clone();
        if !self.resolves() {
            return self.heard(cx.now(), &dial.service, (Answer::NoServer, None));
        }
        let travels = self.config.dns_queries || lookups == Lookups::Travel;
        let travels = self.config.asks_dns && travels;
        let Some(servers) = rules.get(&dns_service()).filter(|_| travels) else {
            return self.heard(cx.now(), &dial.service, (answer(&rules, &dial.service), None));
        };
        let servers = Ends::of(servers, 0);
        let Some((server, node)) = servers.pick(cx.chance(SERVER).index(servers.count)) else {
            return self.heard(cx.now(), &dial.service, (Answer::NoServer, None));
        };
        let Some(machine) = self.machine.routes.machine_of(node) else {
            // It stands outside of the cluster, where nothing goes wrong.
            return self.heard(cx.now(), &dial.service, (answer(&rules, &dial.service), None));
        };
        cx.stream(
            dial.client,
            TrafficIn::Resolving { request: dial.request, server: Some(machine) },
        );
        let lookup = self.heard(cx.now(), &dial.service, (Answer::Awaited, Some(&server)));
        let (dial, asker, answer) = (dial.clone(), cx.me(), Answer::Awaited);
        let query = Query { dial, asker, server, answer, has_waited: false };
        cx.send(machine, RuntimeIn::Query(Box::new(query)));
        lookup
    }

    /// A question comes to the address of a pod of DNS.
    pub(super) fn query(&self, cx: &mut Cx<'_>, mut query: Box<Query>) {
        query.answer = match self.name_server(cx.now(), &query.server) {
            None => Answer::NoServer,
            Some((_, true, _)) => return,
            Some((slow, false, _)) if !slow.is_zero() && !query.has_waited => {
                query.has_waited = true;
                return cx.after(slow, RuntimeIn::Query(query));
            }
            Some((_, false, rules)) => answer(rules, &query.dial.service),
        };
        cx.send(query.asker, RuntimeIn::Resolved(query));
    }

    /// The answer is back, and the connection goes on.
    pub(super) fn resolved(&mut self, cx: &mut Cx<'_>, Query { dial, server, answer, .. }: Query) {
        cx.stream(dial.client, TrafficIn::Resolving { request: dial.request, server: None });
        let lookup = self.heard(cx.now(), &dial.service, (answer, Some(&server)));
        self.connect(cx, &dial, Some(lookup));
    }

    fn heard(
        &mut self,
        now: SimTime,
        name: &ObjectKey,
        (answer, server): (Answer, Option<&Target>),
    ) -> Lookup {
        let is_answer = matches!(answer, Answer::Found(_) | Answer::NoName);
        if is_answer && !self.config.name_cache.is_zero() {
            self.names.0.insert(name.clone(), (answer.clone(), now));
        }
        let server = server.map(|own| own.pod.name.clone());
        Lookup { answer, ttl: self.config.dns_ttl, is_cached: false, server }
    }
}

/// Whether a pod is one of the cluster's DNS.
pub(super) fn is_cluster_dns(pod: &Pod) -> bool {
    pod.metadata.namespace == well_known_constants::NS_KUBE_SYSTEM
        && pod.metadata.labels.get("k8s-app").is_some_and(|own| own == "kube-dns")
}

fn answer(rules: &Rules, name: &ObjectKey) -> Answer {
    named(rules, name).cloned().map_or(Answer::NoName, Answer::Found)
}

/// What a name stands for: a Service, or the one that its aliases lead to.
pub(super) fn named<'r>(rules: &'r Rules, name: &ObjectKey) -> Option<&'r Arc<ServiceRules>> {
    let mut own = rules.shared(name)?;
    for _ in 0..ALIASES_MAX {
        let Some(next) = own.service.alias_inside() else { break };
        own = rules.shared(&next)?;
    }
    Some(own)
}

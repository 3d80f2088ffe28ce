//! From a name to what it stands for: the resolver of this machine, and the pods of the cluster's DNS.
//!
//! A resolver keeps an answer as long as its records allow, and no longer than it wants to; that a name
//! does not exist is an answer, too. So it goes on finding Services while DNS is away, and finds neither
//! new pods nor a new address before the time is over.
//!
//! Simplified: all programs of a machine share one cache, as with NodeLocal DNSCache. A node's rules stand
//! for what CoreDNS has watched. Unless questions travel (`dns-queries`), an answer takes no time and comes
//! as long as the rules lead to a pod of DNS, dead or alive. A question that is lost is not asked again:
//! glibc waits 5 s for that, and few clients do.

use std::sync::Arc;

use crate::api::ObjectKey;
use crate::api::service::dns_service;
use crate::kernel::{OrderedMap, Purpose, SimTime, Slot};
use crate::wire::Cx;
use crate::wire::dns::{Answer, Lookup, Query};
use crate::wire::runtime::{Dial, Rules, RuntimeIn, ServiceRules, Target};

use super::Runtime;
use super::ends::Ends;

/// Which pod of DNS is asked.
const SERVER: Purpose = Purpose::named("name server");
/// Aliases that are followed one after the other.
/// Source: coredns/coredns:plugin/pkg/upstream, `maxDepth` of CNAME chains.
const ALIASES_MAX: usize = 8;

/// What the resolver has heard, and when.
#[derive(Clone, Debug, Default)]
pub(super) struct Cache(OrderedMap<ObjectKey, (Answer, SimTime)>);

impl Runtime {
    /// Whether programs here have somebody to ask for names.
    pub(super) fn resolves(&self) -> bool {
        let dns = || self.rules.get(&dns_service()).is_some_and(|own| Ends::of(own, 0).count > 0);
        !self.config.asks_dns || dns()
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
    pub(super) fn look_up(&mut self, cx: &mut Cx<'_>, dial: &Dial) -> Lookup {
        let rules = self.rules.clone();
        if !self.resolves() {
            return self.heard(cx.now(), &dial.service, (Answer::NoServer, None));
        }
        let travels = self.config.asks_dns && self.config.dns_queries;
        let Some(servers) = rules.get(&dns_service()).filter(|_| travels) else {
            return self.heard(cx.now(), &dial.service, (answer(&rules, &dial.service), None));
        };
        let servers = Ends::of(servers, 0);
        let Some((server, node)) = servers.pick(cx.chance(SERVER).index(servers.count)) else {
            return self.heard(cx.now(), &dial.service, (Answer::NoServer, None));
        };
        let said = match self.machine.routes.machine_of(node) {
            Some(here) if here == cx.me() => self.answer_at(cx.now(), &server, &dial.service),
            Some(there) => {
                let (dial, server, answer) = (dial.clone(), server.clone(), Answer::Awaited);
                cx.send(there, RuntimeIn::Query(Box::new(Query { dial, server, answer })));
                Answer::Awaited
            }
            None => Answer::Awaited,
        };
        self.heard(cx.now(), &dial.service, (said, Some(&server)))
    }

    /// A question comes to the address of a pod of DNS.
    pub(super) fn query(&self, cx: &mut Cx<'_>, from: Slot, mut query: Box<Query>) {
        query.answer = self.answer_at(cx.now(), &query.server, &query.dial.service);
        cx.send(from, RuntimeIn::Resolved(query));
    }

    /// The answer is back, and the connection goes on.
    pub(super) fn resolved(&mut self, cx: &mut Cx<'_>, Query { dial, server, answer }: Query) {
        let lookup = self.heard(cx.now(), &dial.service, (answer, Some(&server)));
        self.connect(cx, &dial, Some(lookup));
    }

    fn answer_at(&self, now: SimTime, server: &Target, name: &ObjectKey) -> Answer {
        if self.listens_at(now, server) { answer(&self.rules, name) } else { Answer::NoServer }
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

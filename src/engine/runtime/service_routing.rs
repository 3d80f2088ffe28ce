//! Routes a connection from an address through a Service's entry point to one of its pods.

use crate::api::service::ServiceType;
use crate::api::{ObjectKey, Service, Str};
use crate::kernel::{Digest, OrderedMap, Purpose, SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::dns::Answer;
use crate::wire::kube_proxy_messages::IpvsScheduler;
use crate::wire::node_machine_messages::{Dial, EntryPoint, Rules, ServiceRules};
use crate::wire::observer_notes::RequestLost;
use crate::wire::request_hop::{Choice, Chooser};

use super::dns_resolver::named;
use super::endpoint_selection::{Ends, Here};
use super::{Machine, Runtime};

/// Which endpoint a connection goes to.
const ENDPOINT: Purpose = Purpose::named("endpoint");

/// Where a connection goes.
pub(super) enum Way {
    /// To this pod.
    To(Choice),
    /// Nowhere, and the client hears why.
    Lost(RequestLost),
    /// Nowhere, and the client hears nothing.
    Dropped,
}

/// What the machine's kernel keeps for clients of Services.
#[derive(Clone, Debug, Default)]
pub(super) struct Memory {
    /// The address to which a client was last sent, and when: the module `recent` of iptables.
    clients: OrderedMap<Connected, (Str, SimTime)>,
    /// Whose turn it is at a port of a Service, where IPVS takes one after the other.
    turns: OrderedMap<(ObjectKey, i32), usize>,
}

/// A client as a Service sees it: the Service, its port, the client and which of its addresses.
type Connected = (ObjectKey, i32, Slot, u32);

/// Whether a client calls a name; from outside an address is called.
pub(super) fn calls_name(rules: &Rules, dial: &Dial) -> bool {
    match dial.door {
        EntryPoint::Inside => true,
        EntryPoint::Any => {
            !named(rules, &dial.service).is_some_and(|own| own.service.is_on_nodes())
        }
        EntryPoint::Outside | EntryPoint::NodePort => false,
    }
}

/// The rules at the address that is called: the one that DNS gave, or else the Service's door.
pub(super) fn called<'r>(
    rules: &'r Rules,
    dial: &Dial,
    answer: Option<&Answer>,
) -> Option<&'r ServiceRules> {
    match answer {
        None => named(rules, &dial.service).map(AsRef::as_ref),
        Some(Answer::Found(found)) => {
            let own = rules.get(&found.service.metadata.key());
            own.filter(|own| own.service.spec.cluster_ip == found.service.spec.cluster_ip)
        }
        Some(Answer::NoName | Answer::NoServer | Answer::Awaited) => None,
    }
}

impl Runtime {
    /// Where a connection goes by the rules of this node, with what DNS said if a name was called.
    pub(super) fn way(
        &mut self,
        cx: &mut Cx<'_>,
        (rules, dial): (&Rules, &Dial),
        answer: Option<&Answer>,
    ) -> Way {
        let own = called(rules, dial, answer);
        match answer {
            None => match own.map(|own| (own, comes_from_outside(&own.service, dial.door))) {
                None => Way::Lost(RequestLost::Refused),
                Some((_, Err(why))) => Way::Lost(why),
                Some((own, Ok(outside))) => self.by_rules(cx, (own, dial), outside),
            },
            Some(Answer::NoName) => Way::Lost(RequestLost::NoName),
            Some(Answer::NoServer) => Way::Lost(RequestLost::NoDns),
            Some(Answer::Awaited) => Way::Dropped,
            Some(Answer::Found(found)) if found.service.spec.kind == ServiceType::ExternalName => {
                Way::Lost(RequestLost::Leaves)
            }
            Some(Answer::Found(found)) if found.service.spec.is_headless() => {
                by_name(cx, found, dial)
            }
            // No machine has a Service's address: without a rule for it nobody answers.
            Some(Answer::Found(_)) => {
                own.map_or(Way::Dropped, |own| self.by_rules(cx, (own, dial), false))
            }
        }
    }

    fn by_rules(
        &mut self,
        cx: &mut Cx<'_>,
        (own, dial): (&ServiceRules, &Dial),
        outside: bool,
    ) -> Way {
        let ends = Ends::reachable(own, dial.port, (here(&self.machine), outside));
        if ends.count == 0 {
            // Pods elsewhere that a policy `Local` keeps out of reach: such packets are dropped.
            // Source: kubernetes/kubernetes:pkg/proxy/iptables/proxier.go `has no local endpoints`.
            let elsewhere = Ends::of(own, dial.port).count > 0;
            return if elsewhere { Way::Dropped } else { Way::Lost(RequestLost::NoEndpoint) };
        }
        let balancing = self.config.balancing;
        let choose = |memory: &mut Memory, cx: &mut Cx<'_>| {
            let place = memory.place(cx, balancing.scheduler(), dial, ends.count);
            ends.choice(Chooser::Rules(balancing), ends.pick(place))
        };
        let Some(stays) = own.service.affinity() else { return to(choose(&mut self.memory, cx)) };
        let client = (dial.service.clone(), dial.port, dial.client, dial.source);
        let known = self.memory.kept(&client, (cx.now(), stays)).and_then(|own| ends.at(&own));
        let found = ends.choice(Chooser::Affinity, known).or_else(|| choose(&mut self.memory, cx));
        if let Some(choice) = &found {
            self.memory.clients.insert(client, (choice.target.address.clone(), cx.now()));
        }
        to(found)
    }

    /// Whether a balancer outside may send connections for a Service here, and whether a cloud put it
    /// there. With `externalTrafficPolicy: Local` it asks the port `healthCheckNodePort`, where the
    /// node's proxy answers only while a pod here is ready.
    ///
    /// Source: kubernetes/kubernetes:pkg/proxy/healthcheck/service_health.go.
    pub(super) fn takes(&self, service: &ObjectKey) -> Option<bool> {
        let own = self.rules.get(service)?;
        let balanced = own.service.ingress().next().is_some();
        let ends = || Ends::reachable(own, 0, (here(&self.machine), true));
        let is_open = !own.service.is_on_nodes() || !own.service.keeps_outside_local() || {
            let ends = ends();
            ends.count > 0 && !ends.are_ending()
        };
        is_open.then_some(balanced)
    }
}

/// A headless Service has no address and no rules: its name stands for the addresses of its ready pods, and
/// the client calls one of them at the very port that it names. Whoever remembers the answer calls pods
/// that are gone.
fn by_name(cx: &mut Cx<'_>, answer: &ServiceRules, dial: &Dial) -> Way {
    let ends = Ends::of(answer, dial.port);
    if ends.count == 0 || ends.are_ending() {
        return Way::Lost(RequestLost::NoEndpoint);
    }
    let found = ends.choice(Chooser::Client, ends.pick(cx.chance(ENDPOINT).index(ends.count)));
    to(found.map(|mut choice| {
        choice.target.port = ends.called_port().unwrap_or(choice.target.port);
        choice
    }))
}

impl Memory {
    /// Which of `count` endpoints a new connection gets: any, unless a scheduler of IPVS says which.
    ///
    /// Simplified: the hash of a client's address is not the kernel's.
    /// Source: kubernetes.io/docs/reference/networking/virtual-ips, "Proxy modes".
    fn place(
        &mut self,
        cx: &mut Cx<'_>,
        scheduler: Option<IpvsScheduler>,
        dial: &Dial,
        count: usize,
    ) -> usize {
        match scheduler {
            None => cx.chance(ENDPOINT).index(count),
            Some(IpvsScheduler::RoundRobin) => {
                let turn = self.turns.entry((dial.service.clone(), dial.port)).or_default();
                let place = *turn % count;
                *turn = place + 1;
                place
            }
            Some(IpvsScheduler::SourceHashing) => {
                let mut hash = Digest::default();
                hash.fold(u64::from(dial.client.0) << 32 | u64::from(dial.source));
                usize::try_from((hash.value() >> 32) % count as u64).unwrap_or(0)
            }
        }
    }

    /// Where a client was sent, if that is not too long ago.
    fn kept(&self, client: &Connected, (now, stays): (SimTime, Span)) -> Option<Str> {
        let (address, at) = self.clients.get(client)?;
        (now.since(*at) <= stays).then(|| address.clone())
    }
}

fn here(machine: &Machine) -> Here<'_> {
    Here { node: &machine.node, zone: &machine.zone }
}

fn to(found: Option<Choice>) -> Way {
    found.map_or(Way::Dropped, Way::To)
}

/// Whether a connection comes from outside.
///
/// Simplified: a client outside that calls a `ClusterIP` is told at once; in reality no router knows
/// the way to the address, and it waits for its own time limit.
fn comes_from_outside(service: &Service, door: EntryPoint) -> Result<bool, RequestLost> {
    let is_open = service.is_on_nodes();
    let is_pending =
        || service.spec.kind == ServiceType::LoadBalancer && service.ingress().next().is_none();
    match door {
        EntryPoint::Inside => Ok(false),
        EntryPoint::Any => Ok(is_open),
        EntryPoint::Outside | EntryPoint::NodePort if !is_open => Err(RequestLost::Closed),
        EntryPoint::Outside if is_pending() => Err(RequestLost::Pending),
        EntryPoint::Outside | EntryPoint::NodePort => Ok(true),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::{Value, json};
    use std::sync::Arc;

    fn service(name: &str, spec: Value) -> Arc<Service> {
        let json = json!({"metadata": {"namespace": "default", "name": name}, "spec": spec});
        let object = Object::from_json(Kind::Service, json).expect("a Service");
        object.as_kind::<Service>().expect("a Service").clone()
    }

    #[test]
    fn only_services_with_a_door_outside_take_clients_from_there() {
        let of = |kind: &str, door| comes_from_outside(&service("a", json!({"type": kind})), door);
        assert_eq!(of("ClusterIP", EntryPoint::Outside), Err(RequestLost::Closed));
        assert_eq!(of("ClusterIP", EntryPoint::Any), Ok(false), "it starts inside then");
        assert_eq!(of("NodePort", EntryPoint::Outside), Ok(true));
        assert_eq!(of("LoadBalancer", EntryPoint::Outside), Err(RequestLost::Pending));
        assert_eq!(of("LoadBalancer", EntryPoint::NodePort), Ok(true));
    }

    #[test]
    fn an_alias_leads_to_another_service_of_the_cluster() {
        let mut rules = Rules::default();
        let alias = json!({"type": "ExternalName", "externalName": "db.default.svc.cluster.local"});
        for own in [service("old", alias), service("db", json!({"ports": [{"port": 1}]}))] {
            let key = own.metadata.key();
            rules.set(&key, Some(ServiceRules::new(own, Vec::new())));
        }
        let found = |name| named(&rules, &ObjectKey::new("default", name));
        assert_eq!(found("old").map(|own| own.service.metadata.name.as_str()), Some("db"));
        assert!(found("new").is_none());
    }
}

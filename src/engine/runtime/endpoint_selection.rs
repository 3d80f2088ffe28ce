//! Selects the endpoints that a connection to a Service may reach from this node.

use crate::api::service::{Endpoint, EndpointConditions, EndpointPort, ServicePort};
use crate::api::service_traffic::Hints;
use crate::api::{ObjectKey, Str};
use crate::wire::node_machine_messages::{ServiceRules, Target};
use crate::wire::request_hop::{Choice, Chooser, Nearness};

/// The endpoints that connections to one port of a Service may go to.
#[derive(Clone, Copy)]
pub(super) struct Ends<'r> {
    rules: &'r ServiceRules,
    port: Option<&'r ServicePort>,
    reach: Reach<'r>,
    /// Nobody is ready, so those that are ending and still serve get the connections.
    ending: bool,
    pub(super) count: usize,
}

/// From where connections go.
#[derive(Clone, Copy)]
pub(super) struct Here<'r> {
    pub(super) node: &'r str,
    /// Its label `topology.kubernetes.io/zone`; empty when it has none.
    pub(super) zone: &'r str,
}

/// How far connections go.
#[derive(Clone, Copy)]
enum Reach<'r> {
    /// To every endpoint.
    Everywhere,
    /// To the pods of this node, whether there are any or not: a policy `Local`.
    Local(&'r str),
    /// To endpoints that are meant for this node.
    Node(&'r str),
    /// To endpoints that are meant for this zone.
    Zone(&'r str),
}

impl<'r> Ends<'r> {
    /// All endpoints for a port number; 0 means the first port.
    pub(super) fn of(rules: &'r ServiceRules, number: i32) -> Self {
        Ends::within(rules, number, Reach::Everywhere)
    }

    /// The endpoints that the Service lets a connection reach from here; `outside` where it comes from
    /// outside the cluster.
    ///
    /// Source: kubernetes/kubernetes:pkg/proxy/topology.go `CategorizeEndpoints`.
    pub(super) fn reachable(
        rules: &'r ServiceRules,
        number: i32,
        (here, outside): (Here<'r>, bool),
    ) -> Self {
        let service = &rules.service;
        let is_local =
            if outside { service.keeps_outside_local() } else { service.keeps_inside_local() };
        if is_local {
            return Ends::within(rules, number, Reach::Local(here.node));
        }
        let all = Ends::of(rules, number);
        let reach = all.hinted(here);
        let is_all = matches!(reach, Reach::Everywhere);
        if is_all { all } else { Ends::within(rules, number, reach) }
    }

    /// Ready endpoints; when there is none, those that are terminating and still serve.
    fn within(rules: &'r ServiceRules, number: i32, reach: Reach<'r>) -> Self {
        let mut ports = rules.service.spec.ports.iter();
        let port = ports.find(|known| number == 0 || known.port == number);
        let mut ends = Ends { rules, port, reach, ending: false, count: 0 };
        ends.count = ends.iter().count();
        if ends.count == 0 {
            ends.ending = true;
            ends.count = ends.iter().count();
        }
        ends
    }

    /// How far the hints of the ready endpoints lead: they count where each has one, and one of them
    /// is for here.
    ///
    /// Source: kubernetes/kubernetes:pkg/proxy/topology.go `topologyModeFromHints`.
    fn hinted(&self, here: Here<'r>) -> Reach<'r> {
        let is_led = |is_for: &dyn Fn(&Hints) -> Option<bool>| {
            let mut found = false;
            for (end, _) in self.iter() {
                let Some(own) = is_for(&end.hints) else { return false };
                found |= own;
            }
            found
        };
        if self.ending {
            Reach::Everywhere
        } else if is_led(&|hints| hints.is_for_node(here.node)) {
            Reach::Node(here.node)
        } else if is_led(&|hints| hints.is_for_zone(here.zone)) {
            Reach::Zone(here.zone)
        } else {
            Reach::Everywhere
        }
    }

    fn iter(&self) -> impl Iterator<Item = (&'r Endpoint, &'r EndpointPort)> + use<'r> {
        let (name, ending, reach) = (self.port.map(|port| &port.name), self.ending, self.reach);
        let usable = move |endpoint: &Endpoint| {
            let EndpointConditions { ready, serving, terminating } = endpoint.conditions;
            let near = match reach {
                Reach::Everywhere => true,
                Reach::Local(node) => endpoint.node_name == node,
                Reach::Node(node) => endpoint.hints.is_for_node(node) == Some(true),
                Reach::Zone(zone) => endpoint.hints.is_for_zone(zone) == Some(true),
            };
            near && if ending { serving && terminating } else { ready }
        };
        self.rules.slices.iter().flat_map(move |slice| {
            let port = slice.ports.iter().find(|port| Some(&port.name) == name);
            let endpoints = port.map(|port| slice.endpoints.iter().map(move |end| (end, port)));
            endpoints.into_iter().flatten().filter(move |(end, _)| usable(end))
        })
    }

    /// All of them.
    pub(super) fn targets(&self) -> impl Iterator<Item = Target> {
        self.iter().filter_map(target).map(|(target, _)| target)
    }

    /// All of them, each with the name of its node.
    pub(super) fn places(self) -> impl Iterator<Item = (Target, &'r Str)> {
        self.iter().filter_map(target)
    }

    /// One of them, with the name of its node.
    pub(super) fn pick(&self, place: usize) -> Option<(Target, &'r Str)> {
        self.iter().nth(place).and_then(target)
    }

    /// The one with an address.
    pub(super) fn at(&self, address: &str) -> Option<(Target, &'r Str)> {
        let is_it = |end: &Endpoint| end.addresses.first().is_some_and(|own| own == address);
        self.iter().find(|(end, _)| is_it(end)).and_then(target)
    }

    /// One that was found among them, with who chose it.
    pub(super) fn choice(&self, by: Chooser, found: Option<(Target, &Str)>) -> Option<Choice> {
        let reach = match self.reach {
            Reach::Everywhere => Nearness::Everywhere,
            Reach::Local(_) => Nearness::Local,
            Reach::Node(_) => Nearness::Node,
            Reach::Zone(_) => Nearness::Zone,
        };
        let (target, node) = found?;
        Some(Choice { by, among: self.count, reach, target, node: node.clone() })
    }

    /// The port as clients call it, before any rule changes it.
    pub(super) fn called_port(&self) -> Option<i32> {
        self.port.map(|port| port.port)
    }

    /// Whether only pods that are ending are left.
    pub(super) fn are_ending(&self) -> bool {
        self.ending
    }
}

fn target<'r>((endpoint, port): (&'r Endpoint, &EndpointPort)) -> Option<(Target, &'r Str)> {
    let pod = endpoint.target_ref.as_ref().map_or_else(ObjectKey::default, |pod| pod.key());
    let address = endpoint.addresses.first()?.clone();
    let (port, protocol) = (port.port, port.protocol.clone());
    Some((Target { address, port, protocol, pod }, &endpoint.node_name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::{Value, json};
    use std::sync::Arc;

    const HERE: Here<'static> = Here { node: "n1", zone: "a" };

    /// Rules of a Service with ready pods: their nodes and zones.
    fn rules(spec: Value, pods: &[(&str, &str)]) -> ServiceRules {
        let mut json = json!({"spec": spec});
        json["spec"]["ports"] = json!([{"port": 80}]);
        let service = Object::from_json(Kind::Service, json).expect("a Service");
        let service = service.as_kind::<crate::api::Service>().expect("a Service").clone();
        let mut slice = crate::api::EndpointSlice::default();
        slice.ports.push(crate::api::service::EndpointPort { port: 8080, ..Default::default() });
        for (number, (node, zone)) in pods.iter().enumerate() {
            let conditions = EndpointConditions { ready: true, serving: true, terminating: false };
            let addresses = vec![format!("10.244.0.{number}").into()];
            let mut end = Endpoint { addresses, conditions, ..Endpoint::default() };
            (end.node_name, end.zone) = ((*node).into(), (*zone).into());
            end.hints = service.hints_for(&end);
            slice.endpoints.push(end);
        }
        ServiceRules::new(service, vec![Arc::new(slice)])
    }

    fn nodes(rules: &ServiceRules, outside: bool) -> Vec<String> {
        let ends = Ends::reachable(rules, 0, (HERE, outside));
        (0..ends.count).filter_map(|place| Some(ends.pick(place)?.1.to_string())).collect()
    }

    #[test]
    fn a_local_policy_keeps_to_the_pods_of_the_node() {
        let pods = [("n1", "a"), ("n2", "a")];
        let outside = json!({"type": "NodePort", "externalTrafficPolicy": "Local"});
        let outside = rules(outside, &pods);
        assert_eq!((nodes(&outside, true).len(), nodes(&outside, false).len()), (1, 2));
        let inside = rules(json!({"internalTrafficPolicy": "Local"}), &pods);
        assert_eq!(nodes(&inside, false), ["n1"]);
        assert!(
            nodes(&rules(json!({"internalTrafficPolicy": "Local"}), &pods[1..]), false).is_empty()
        );
    }

    #[test]
    fn hints_lead_to_the_own_node_then_to_the_own_zone_then_everywhere() {
        let of = |wish: &str, pods: &[(&str, &str)]| {
            nodes(&rules(json!({"trafficDistribution": wish}), pods), false)
        };
        let all = [("n1", "a"), ("n2", "a"), ("n3", "b")];
        assert_eq!(of("PreferSameNode", &all), ["n1"]);
        assert_eq!(of("PreferSameNode", &all[1..]), ["n2"], "no pod here, but one in the zone");
        assert_eq!(of("PreferClose", &all), ["n1", "n2"]);
        assert_eq!(of("PreferSameZone", &all[2..]), ["n3"], "nobody is near");
        assert_eq!(of("", &all).len(), 3);
    }
}

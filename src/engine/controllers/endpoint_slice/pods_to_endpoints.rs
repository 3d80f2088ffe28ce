//! Converts pods to endpoints: the pods that a Service selects, their ports and their conditions.
//!
//! Source: kubernetes/endpointslice:utils.go, util/controller_utils.go.

use std::sync::Arc;

use serde_json::Value;

use crate::api::service::{Endpoint, EndpointConditions, EndpointPort, ServicePort};
use crate::api::service_traffic::Hints;
use crate::api::well_known_constants::LABEL_ZONE;
use crate::api::{
    IntOrString, Kind, LabelSelector, Labels, Node, ObjectKey, ObjectReference, Pod, Service, Str,
};
use crate::client::SelectorIndex;
use crate::kernel::OrderedMap;

/// Protocol of a port that names none.
const TCP: Str = arcstr::literal!("TCP");

/// What tells one endpoint of a Service from another: its addresses and its pod.
pub type EndpointId = (Vec<Str>, Option<ObjectKey>);

/// The endpoints that share one list of ports.
pub type Group = OrderedMap<EndpointId, Endpoint>;

/// What must stand in the slices of a Service.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Wanted {
    /// Endpoints by their (sorted) ports.
    pub groups: OrderedMap<Vec<EndpointPort>, Group>,
    /// Whether a pod was left out because its node is not known.
    pub misses_node: bool,
}

/// The identity of an endpoint.
#[must_use]
pub fn id(endpoint: &Endpoint) -> EndpointId {
    let pod = endpoint.target_ref.as_ref().map(ObjectReference::key);
    (endpoint.addresses.clone(), pod)
}

/// Whether a pod stands behind its Services at all: it has an address and has not ended.
#[must_use]
pub fn belongs(pod: &Pod) -> bool {
    !pod.is_terminal() && !pod.status.pod_ip.is_empty()
}

/// What of a pod can change an endpoint.
type Facts<'a> = (&'a Str, &'a Str, bool, bool);

fn facts(pod: &Pod) -> Option<Facts<'_>> {
    let terminating = pod.metadata.is_terminating();
    belongs(pod).then(|| (&pod.status.pod_ip, &pod.spec.node_name, pod.is_ready(), terminating))
}

/// Whether the change from `old` to `new` can change an endpoint, apart from the labels.
#[must_use]
pub fn differ(old: Option<&Pod>, new: Option<&Pod>) -> bool {
    old.and_then(facts) != new.and_then(facts)
}

/// The endpoints of `service`. `node_of` finds a node by its name.
pub fn wanted<'a>(
    service: &Service,
    pods: impl Iterator<Item = &'a Arc<Pod>>,
    node_of: impl Fn(&Str) -> Option<&'a Arc<Node>>,
) -> Wanted {
    let mut wanted = Wanted::default();
    for pod in pods.filter(|pod| belongs(pod)) {
        let group = wanted.groups.entry(ports(service, pod)).or_default();
        let node = node_of(&pod.spec.node_name);
        if node.is_none() && !service.spec.publish_not_ready_addresses {
            wanted.misses_node = true;
            continue;
        }
        let endpoint = endpoint(service, pod, node.map(Arc::as_ref));
        group.insert(id(&endpoint), endpoint);
    }
    wanted
}

/// The ports of `pod` behind `service`, sorted; a port whose name the pod does not know is left
/// out.
#[must_use]
pub fn ports(service: &Service, pod: &Pod) -> Vec<EndpointPort> {
    let left = service.metadata.rest.get("spec").and_then(|spec| spec.get("ports"));
    let resolve = |(place, port): (usize, &ServicePort)| {
        let same = IntOrString::Int(port.port);
        let target = port.target_port.as_ref().unwrap_or(&same);
        let number = pod.spec.resolve_port(target, &port.protocol)?;
        let protocol = if port.protocol.is_empty() { TCP } else { port.protocol.clone() };
        let spoken = left.and_then(|ports| ports.get(place)?.get("appProtocol")?.as_str());
        let app_protocol = spoken.unwrap_or_default().into();
        Some(EndpointPort { name: port.name.clone(), port: number, protocol, app_protocol })
    };
    let ports = service.spec.ports.iter().enumerate();
    let mut ports: Vec<EndpointPort> = ports.filter_map(resolve).collect();
    ports.sort();
    ports
}

/// The name that `pod` alone has in DNS behind `service`: the one it gives itself, if it names the
/// Service as its subdomain.
///
/// Source: util/controller_utils.go `ShouldSetHostname`.
fn hostname(service: &Service, pod: &Pod) -> Str {
    let said = |field: &str| pod.spec.rest.get(field).and_then(Value::as_str).unwrap_or_default();
    let (own, of) = (&service.metadata, &pod.metadata);
    let is_named = own.name == said("subdomain") && own.namespace == of.namespace;
    if is_named { said("hostname").into() } else { Str::new() }
}

/// What `pod` is behind `service`.
///
/// Source: utils.go `podToEndpoint`.
#[must_use]
pub fn endpoint(service: &Service, pod: &Pod, node: Option<&Node>) -> Endpoint {
    let serving = pod.is_ready();
    let terminating = pod.metadata.is_terminating();
    let ready = service.spec.publish_not_ready_addresses || (serving && !terminating);
    let zone = node.and_then(|node| node.metadata.labels.get(&LABEL_ZONE));
    let mut endpoint = Endpoint {
        addresses: vec![pod.status.pod_ip.clone()],
        conditions: EndpointConditions { ready, serving, terminating },
        hostname: hostname(service, pod),
        node_name: pod.spec.node_name.clone(),
        zone: zone.cloned().unwrap_or_default(),
        target_ref: Some(ObjectReference::to(Kind::Pod, &pod.metadata)),
        hints: Hints::default(),
    };
    endpoint.hints = service.hints_for(&endpoint);
    endpoint
}

/// Whether a Service's endpoints are made from pods at all.
#[must_use]
pub fn selects(service: &Service) -> bool {
    let external = crate::api::service::ServiceType::ExternalName;
    service.spec.kind != external && !service.spec.selector.is_empty()
}

/// Which Services select a pod, without asking each.
#[derive(Clone, Debug, Default)]
pub struct Selectors {
    /// By the first key of the selector and the name, which is the order in which they are queued.
    services: SelectorIndex<(Str, Str)>,
}

impl Selectors {
    /// A Service came, changed or went.
    pub fn change(&mut self, old: Option<&Service>, new: Option<&Service>) {
        for (service, stays) in [(old, false), (new, true)] {
            let Some(service) = service.filter(|service| selects(service)) else { continue };
            let (meta, labels) = (&service.metadata, &service.spec.selector);
            let Some((first, _)) = labels.iter().next() else { continue };
            let selector = stays.then(|| LabelSelector::of(labels.clone()));
            let place = (first.clone(), meta.name.clone());
            self.services.set(&meta.namespace, place, selector.as_ref());
        }
    }

    /// The Services of a namespace that select these labels.
    pub fn selecting<'a>(
        &'a self,
        namespace: &'a Str,
        labels: &'a Labels,
    ) -> impl Iterator<Item = ObjectKey> + 'a {
        let found = self.services.selecting(namespace, labels).into_iter();
        found.map(|(_, name)| ObjectKey { namespace: namespace.clone(), name: name.clone() })
    }
}

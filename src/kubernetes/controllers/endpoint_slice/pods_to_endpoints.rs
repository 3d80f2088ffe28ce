//! Converts pods to endpoints: the pods that a Service selects, their ports and their conditions.
//!
//! Source: kubernetes/endpointslice:utils.go, util/controller_utils.go.

use std::sync::Arc;

use serde_json::Value;

use crate::api::service::{Endpoint, EndpointConditions, EndpointPort, ServicePort};
use crate::api::service_traffic::OptionalEndpointHints;
use crate::api::well_known_constants::LABEL_ZONE;
use crate::api::{
    IntOrString, Kind, LabelSelector, Labels, Node, ObjectKey, ObjectReference, Pod, Service, Str,
};
use crate::client::SelectorIndex;
use crate::kernel::{OrderedMap, StableSort as _};

/// The default port protocol.
const TCP: Str = arcstr::literal!("TCP");

/// Identifies an endpoint within a Service by its addresses and pod.
pub type EndpointId = (Vec<Str>, Option<ObjectKey>);

/// The endpoints that share one list of ports.
pub type EndpointGroup = OrderedMap<EndpointId, Endpoint>;

/// The endpoints that a Service's slices should contain.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DesiredEndpoints {
    /// Endpoints by their (sorted) ports.
    pub groups: OrderedMap<Vec<EndpointPort>, EndpointGroup>,
    /// Whether a pod was skipped because its node was not found.
    pub misses_node: bool,
}

pub fn endpoint_id(endpoint: &Endpoint) -> EndpointId {
    let pod = endpoint.target_ref.as_ref().map(ObjectReference::key);
    (endpoint.addresses.clone(), pod)
}

/// Whether the pod has an IP and has not terminated.
pub fn should_be_endpoint(pod: &Pod) -> bool {
    !pod.is_terminal() && !pod.status.pod_ip.is_empty()
}

/// The pod fields that affect its endpoint.
type EndpointFields<'a> = (&'a Str, &'a Str, bool, bool);

fn endpoint_fields(pod: &Pod) -> Option<EndpointFields<'_>> {
    let terminating = pod.metadata.is_terminating();
    should_be_endpoint(pod)
        .then(|| (&pod.status.pod_ip, &pod.spec.node_name, pod.is_ready(), terminating))
}

/// Whether a pod update can affect its endpoint, ignoring label changes.
pub fn has_endpoint_changed(old: Option<&Pod>, new: Option<&Pod>) -> bool {
    old.and_then(endpoint_fields) != new.and_then(endpoint_fields)
}

/// The endpoints of `service`. `node_of` finds a node by its name.
pub fn desired_endpoints<'a>(
    service: &Service,
    pods: impl Iterator<Item = &'a Arc<Pod>>,
    node_of: impl Fn(&Str) -> Option<&'a Arc<Node>>,
) -> DesiredEndpoints {
    let mut desired = DesiredEndpoints::default();
    for pod in pods.filter(|pod| should_be_endpoint(pod)) {
        let group = desired.groups.entry(endpoint_ports(service, pod)).or_default();
        let node = node_of(&pod.spec.node_name);
        if node.is_none() && !service.spec.publish_not_ready_addresses {
            desired.misses_node = true;
            continue;
        }
        let endpoint = pod_to_endpoint(service, pod, node.map(Arc::as_ref));
        group.insert(endpoint_id(&endpoint), endpoint);
    }
    desired
}

/// The pod's sorted ports for `service`. Named ports that the pod lacks are skipped.
pub fn endpoint_ports(service: &Service, pod: &Pod) -> Vec<EndpointPort> {
    let raw_ports = service.metadata.rest.get("spec").and_then(|spec| spec.get("ports"));
    let resolve = |(index, port): (usize, &ServicePort)| {
        let same = IntOrString::Int(port.port);
        let target = port.target_port.as_ref().unwrap_or(&same);
        let number = pod.spec.resolve_port(target, &port.protocol)?;
        let protocol = if port.protocol.is_empty() { TCP } else { port.protocol.clone() };
        let raw_protocol =
            raw_ports.and_then(|ports| ports.get(index)?.get("appProtocol")?.as_str());
        let app_protocol = raw_protocol.unwrap_or_default().into();
        Some(EndpointPort { name: port.name.clone(), port: number, protocol, app_protocol })
    };
    let ports = service.spec.ports.iter().enumerate();
    let mut ports: Vec<EndpointPort> = ports.filter_map(resolve).collect();
    ports.stable_sort();
    ports
}

/// The pod's `spec.hostname` if its subdomain is the Service, otherwise empty.
///
/// Source: util/controller_utils.go `ShouldSetHostname`.
fn endpoint_hostname(service: &Service, pod: &Pod) -> Str {
    let spec_field =
        |field: &str| pod.spec.rest.get(field).and_then(Value::as_str).unwrap_or_default();
    let (service_meta, pod_meta) = (&service.metadata, &pod.metadata);
    let is_named = service_meta.name == spec_field("subdomain")
        && service_meta.namespace == pod_meta.namespace;
    if is_named { spec_field("hostname").into() } else { Str::new() }
}

/// Builds the pod's endpoint for `service`.
///
/// Source: utils.go `podToEndpoint`.
pub fn pod_to_endpoint(service: &Service, pod: &Pod, node: Option<&Node>) -> Endpoint {
    let serving = pod.is_ready();
    let terminating = pod.metadata.is_terminating();
    let ready = service.spec.publish_not_ready_addresses || (serving && !terminating);
    let zone = node.and_then(|node| node.metadata.labels.get(&LABEL_ZONE));
    let mut endpoint = Endpoint {
        addresses: vec![pod.status.pod_ip.clone()],
        conditions: EndpointConditions { ready, serving, terminating },
        hostname: endpoint_hostname(service, pod),
        node_name: pod.spec.node_name.clone(),
        zone: zone.cloned().unwrap_or_default(),
        target_ref: Some(ObjectReference::to(Kind::Pod, &pod.metadata)),
        hints: OptionalEndpointHints::default(),
    };
    endpoint.hints = service.hints_for(&endpoint);
    endpoint
}

/// Whether the Service's endpoints are derived from pods.
pub fn has_pod_selector(service: &Service) -> bool {
    let external = crate::api::service::ServiceType::ExternalName;
    service.spec.kind != external && !service.spec.selector.is_empty()
}

/// An index for finding the Services that select a pod.
#[derive(Clone, Debug, Default)]
pub struct ServiceSelectors {
    /// The Service selectors, keyed by their first label key and the Service name. This key determines the
    /// order in which Services are enqueued.
    services: SelectorIndex<(Str, Str)>,
}

impl ServiceSelectors {
    /// Updates the index for an added, changed or deleted Service.
    pub fn change(&mut self, old: Option<&Service>, new: Option<&Service>) {
        for (service, is_current) in [(old, false), (new, true)] {
            let Some(service) = service.filter(|service| has_pod_selector(service)) else {
                continue;
            };
            let (meta, labels) = (&service.metadata, &service.spec.selector);
            let Some((first, _)) = labels.iter().next() else { continue };
            let selector = is_current.then(|| LabelSelector::of(labels.clone()));
            let key = (first.clone(), meta.name.clone());
            self.services.set_selector(&meta.namespace, key, selector.as_ref());
        }
    }

    /// The Services of a namespace that select these labels.
    pub fn selecting<'a>(
        &'a self,
        namespace: &'a Str,
        labels: &'a Labels,
    ) -> impl Iterator<Item = ObjectKey> + 'a {
        let matches = self.services.matching_selectors(namespace, labels).into_iter();
        matches.map(|(_, name)| ObjectKey { namespace: namespace.clone(), name: name.clone() })
    }
}

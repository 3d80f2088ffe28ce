//! One hop of a request, as recorded by the machine that routed it: DNS name, rule, pod.

use std::sync::Arc;

use crate::kernel::Slot;
use prova_api::{ObjectKey, Service, Str};

use super::dns::DnsLookupResult;
use crate::kube_proxy_messages::LoadBalancingConfig;
use crate::node_machine_messages::{EntryPoint, TargetEndpoint};

/// One machine's routing decision for a connection.
#[derive(Clone, Debug)]
pub struct ConnectionHop {
    /// The client and its request ID.
    pub request: (Slot, u64),
    pub node: Str,
    /// The Service that was called.
    pub called: ObjectKey,
    /// The Service port; 0 means the first.
    pub port: i32,
    /// How the connection reached the Service.
    pub door: EntryPoint,
    /// The DNS lookup; `None` if the client used an IP address.
    pub lookup: Option<DnsLookupResult>,
    /// The Service that the machine's proxy rules match to the destination address, if any.
    pub service: Option<Arc<Service>>,
    /// The selected endpoint, if any was available.
    pub choice: Option<EndpointChoice>,
}

#[derive(Clone, Debug)]
pub struct EndpointChoice {
    pub by: SelectionMethod,
    /// The number of candidate endpoints.
    pub among: usize,
    /// The scope of the candidates.
    pub reach: EndpointScope,
    pub target: TargetEndpoint,
    pub node: Str,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SelectionMethod {
    /// kube-proxy's packet rules selected the endpoint.
    Rules(LoadBalancingConfig),
    /// The same endpoint as for the client's previous request (`sessionAffinity`).
    Affinity,
    /// The client selected the endpoint from the DNS records of a headless Service.
    Client,
    /// An ingress controller selected the endpoint.
    Controller,
}

/// The set of endpoints that are candidates for a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EndpointScope {
    Everywhere,
    /// Endpoints on this node (traffic policy `Local`).
    Local,
    /// Endpoints hinted for this node.
    Node,
    /// Endpoints hinted for this zone.
    Zone,
}

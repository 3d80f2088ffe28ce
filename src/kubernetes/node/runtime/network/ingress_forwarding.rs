//! The data plane of an ingress controller: its pods forward each request to the Service named by
//! the Ingress or Gateway API rules.

use crate::api::{ObjectKey, PodSpec, Service, Str};
use crate::kernel::Purpose;
use crate::wire::Cx;
use crate::wire::gateway_routing_table::{GatewayProgram, RouteDecision};
use crate::wire::ingress_routing_table::{
    CommandRequest, Interception, MatchedRoute, Url, controller_for_image,
};
use crate::wire::node_machine_messages::ProxyRules;
use crate::wire::observer_notes::RequestLossReason;
use crate::wire::pod_api_calls::InformerGroup;
use crate::wire::request_hop::{EndpointChoice, SelectionMethod};

use super::client_addresses::tcp_ports;
use super::endpoint_selection::EndpointSelection;
use crate::runtime::Runtime;

/// The random stream for choosing an upstream pod.
const UPSTREAM_POD_STREAM: Purpose = Purpose::named("upstream");
/// The random stream for choosing a rule's backend.
const BACKEND_STREAM: Purpose = Purpose::named("backend");

/// How a pod's program handles an HTTP request.
pub(crate) enum IngressRouting {
    /// The program responds itself: it is not an ingress controller, or it redirects.
    Respond,
    /// The ingress controller handles the request itself instead of forwarding it.
    Intercept(Interception),
    /// Forward the request to this endpoint, with the rewritten path if there is one.
    Forward(MatchedRoute, EndpointChoice, Option<Str>),
    Error(Option<MatchedRoute>, RequestLossReason),
}

impl Runtime {
    /// Decides where a pod on this node forwards a request for `url`. `requires_tcp` tells whether a backend
    /// must offer its port over TCP.
    ///
    /// Simplified: Ingresses are matched first, then Gateway API routes.
    pub(crate) fn route_http_request(
        &self,
        cx: &mut Cx<'_>,
        rules: &ProxyRules,
        pod: &ObjectKey,
        (url, command): (&Url, Option<CommandRequest<'_>>),
        requires_tcp: impl FnOnce(&Service) -> bool,
    ) -> IngressRouting {
        let found = self.sandboxes.values().find(|sandbox| sandbox.pod.metadata.key() == *pod);
        let Some(spec) = found.map(|sandbox| &sandbox.pod.spec) else {
            return IngressRouting::Respond;
        };
        let processes = found.into_iter().flat_map(|sandbox| &sandbox.containers);
        let running = processes
            .filter_map(|id| self.containers.get(id))
            .filter(|process| process.is_running());
        let informers = |role: InformerGroup| {
            let informer = running
                .clone()
                .flat_map(|process| &process.informers)
                .find(|informer| informer.spec.role == role)?;
            Some((informer, informer.cached_rules(rules)?))
        };
        let images = spec.containers.iter().map(|container| container.image.as_str());
        let Some(program) = images.into_iter().find_map(controller_for_image) else {
            return IngressRouting::Respond;
        };
        if let Some((informer, rules)) = informers(InformerGroup::Ingresses) {
            let watches = |namespace: &Str| informer.is_watching_namespace(namespace);
            let table = rules.ingress_rules();
            if let Some(interception) =
                command.and_then(|command| table?.intercept((program, &watches), url, command))
            {
                return IngressRouting::Intercept(interception);
            } else if let Some((route, backend, path)) =
                table.and_then(|table| table.route((program, &watches), url))
            {
                let port = |service: &Service| backend.port_of(service);
                return pick_upstream(cx, rules, (route, path), port, requires_tcp);
            }
        }
        let routed = informers(InformerGroup::Gateways).and_then(|(informer, rules)| {
            route_by_gateway(cx, rules, (spec, url), requires_tcp).filter(|routing| match routing {
                IngressRouting::Forward(route, ..) | IngressRouting::Error(Some(route), _) => {
                    informer.is_watching_namespace(&route.by.namespace)
                }
                IngressRouting::Respond
                | IngressRouting::Intercept(_)
                | IngressRouting::Error(None, _) => true,
            })
        });
        routed.unwrap_or(IngressRouting::Error(None, RequestLossReason::NoRule))
    }
}

/// Routes a request by the Gateway API rules. Returns `None` if the program does not implement that API.
fn route_by_gateway(
    cx: &mut Cx<'_>,
    rules: &ProxyRules,
    (spec, url): (&PodSpec, &Url),
    requires_tcp: impl FnOnce(&Service) -> bool,
) -> Option<IngressRouting> {
    let table = rules.gateways()?;
    let program = GatewayProgram::of(spec)?;
    Some(match table.lead(&program, url, |sum| cx.chance(BACKEND_STREAM).below(sum)) {
        None => IngressRouting::Error(None, RequestLossReason::NoRule),
        Some(RouteDecision::Elsewhere) => IngressRouting::Respond,
        // Source: traefik/traefik:pkg/server/service/loadbalancer/wrr/wrr.go `errNoAvailableServer`.
        Some(RouteDecision::Nowhere) => IngressRouting::Error(None, RequestLossReason::Unavailable),
        Some(RouteDecision::To(route, backend)) => {
            let service = rules.get(&route.service).map(|rules| rules.service.as_ref());
            if table.fault(&route.by.namespace, backend, service).is_some() {
                return Some(IngressRouting::Error(Some(route), RequestLossReason::BadBackend));
            }
            pick_upstream(cx, rules, (route, None), |_| Some(backend.port()), requires_tcp)
        }
    })
}

/// Chooses a backend pod from the Service that the request was routed to.
///
/// Simplified: random instead of round-robin, with no retry on another pod.
/// Source: kubernetes/ingress-nginx:docs/user-guide/nginx-configuration/annotations.md,
/// `service-upstream`: the pods are called at their own addresses.
fn pick_upstream(
    cx: &mut Cx<'_>,
    rules: &ProxyRules,
    (route, path): (MatchedRoute, Option<Str>),
    port: impl FnOnce(&Service) -> Option<i32>,
    requires_tcp: impl FnOnce(&Service) -> bool,
) -> IngressRouting {
    let service = rules.get(&route.service);
    let endpoints = service.and_then(|rules| {
        let (requires_tcp, number) = (requires_tcp(&rules.service), port(&rules.service)?);
        let is_open = !requires_tcp || tcp_ports(&rules.service).any(|port| port.port == number);
        is_open.then(|| EndpointSelection::for_port(rules, number))
    });
    let Some(endpoints) =
        endpoints.filter(|endpoints| endpoints.count > 0 && !endpoints.is_terminating_only())
    else {
        return IngressRouting::Error(Some(route), RequestLossReason::Unavailable);
    };
    let index = cx.chance(UPSTREAM_POD_STREAM).index(endpoints.count);
    match endpoints.describe_choice(SelectionMethod::Controller, endpoints.endpoint_at(index)) {
        Some(choice) => IngressRouting::Forward(route, choice, path),
        None => IngressRouting::Error(Some(route), RequestLossReason::Unavailable),
    }
}

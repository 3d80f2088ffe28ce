//! The data plane of an ingress controller: its pods forward each request to the Service named by
//! the Ingress or Gateway API rules.

use crate::api::{ObjectKey, PodSpec, Service};
use crate::kernel::Purpose;
use crate::wire::Cx;
use crate::wire::gateway_routing_table::{Course, GatewayProgram};
use crate::wire::ingress_routing_table::{Led, Url, controller_of};
use crate::wire::node_machine_messages::Rules;
use crate::wire::observer_notes::RequestLost;
use crate::wire::pod_api_calls::Duty;
use crate::wire::request_hop::{Choice, Chooser};

use super::Runtime;
use super::endpoint_selection::Ends;

/// Which pod behind a rule gets a request.
const UPSTREAM: Purpose = Purpose::named("upstream");
/// Which backend of a rule gets a request.
const BACKEND: Purpose = Purpose::named("backend");

/// What the program of a pod does with a request for a URL.
pub(super) enum Lead {
    /// It answers itself: it is no ingress controller, or knows another address.
    Answers,
    /// It sends it to a pod.
    To(Led, Choice),
    /// It answers with an error.
    Lost(Option<Led>, RequestLost),
}

impl Runtime {
    /// Where the program of a pod of this node sends a request for `url`.
    ///
    /// Simplified: a program that acts on both looks at Ingresses first, and at routes of the Gateway API
    /// where none fits.
    pub(super) fn lead(
        &self,
        cx: &mut Cx<'_>,
        rules: &Rules,
        (pod, url): (&ObjectKey, &Url),
    ) -> Lead {
        let found = self.sandboxes.values().find(|own| own.pod.metadata.key() == *pod);
        let Some(spec) = found.map(|own| &own.pod.spec) else { return Lead::Answers };
        let processes = found.into_iter().flat_map(|own| &own.containers);
        let running =
            processes.filter_map(|id| self.containers.get(id)).filter(|own| own.is_running());
        let informers = |duty: Duty| {
            let own = running
                .clone()
                .flat_map(|own| &own.informers)
                .find(|own| own.reading.duty == duty)?;
            Some((own, own.rules(rules)?))
        };
        let images = spec.containers.iter().map(|own| own.image.as_str());
        let Some(program) = images.into_iter().find_map(controller_of) else {
            return Lead::Answers;
        };
        if let Some((own, rules)) = informers(Duty::Ingresses) {
            let table = rules.ingress_rules();
            if let Some((led, backend)) =
                table.and_then(|all| all.lead((program, &|it| own.sees(it)), url))
            {
                return send(cx, rules, led, |service| backend.port_of(service));
            }
        }
        let routed = informers(Duty::Gateways).and_then(|(own, rules)| {
            lead_by_route(cx, rules, (spec, url)).filter(|lead| match lead {
                Lead::To(led, _) | Lead::Lost(Some(led), _) => own.sees(&led.by.namespace),
                Lead::Answers | Lead::Lost(None, _) => true,
            })
        });
        routed.unwrap_or(Lead::Lost(None, RequestLost::NoRule))
    }
}

/// Where the rules of the Gateway API lead; none where the program does not act on them.
fn lead_by_route(cx: &mut Cx<'_>, rules: &Rules, (spec, url): (&PodSpec, &Url)) -> Option<Lead> {
    let table = rules.gateways()?;
    let program = GatewayProgram::of(spec)?;
    Some(match table.lead(&program, url, |sum| cx.chance(BACKEND).below(sum)) {
        None => Lead::Lost(None, RequestLost::NoRule),
        Some(Course::Elsewhere) => Lead::Answers,
        // Source: traefik/traefik:pkg/server/service/loadbalancer/wrr/wrr.go `errNoAvailableServer`.
        Some(Course::Nowhere) => Lead::Lost(None, RequestLost::Unavailable),
        Some(Course::To(led, backend)) => {
            let service = rules.get(&led.service).map(|own| own.service.as_ref());
            if table.fault(&led.by.namespace, backend, service).is_some() {
                return Some(Lead::Lost(Some(led), RequestLost::BadBackend));
            }
            send(cx, rules, led, |_| Some(backend.port()))
        }
    })
}

/// Sends a request to a pod of the Service that it was led to.
///
/// Simplified: a random pod in place of one after the other, and no second try at another one.
/// Source: kubernetes/ingress-nginx:docs/user-guide/nginx-configuration/annotations.md,
/// `service-upstream`: the pods are called at their own addresses.
fn send(
    cx: &mut Cx<'_>,
    rules: &Rules,
    led: Led,
    port: impl FnOnce(&Service) -> Option<i32>,
) -> Lead {
    let service = rules.get(&led.service);
    let ends = service.and_then(|own| Some(Ends::of(own, port(&own.service)?)));
    let Some(ends) = ends.filter(|ends| ends.count > 0 && !ends.are_ending()) else {
        return Lead::Lost(Some(led), RequestLost::Unavailable);
    };
    let place = cx.chance(UPSTREAM).index(ends.count);
    match ends.choice(Chooser::Controller, ends.pick(place)) {
        Some(choice) => Lead::To(led, choice),
        None => Lead::Lost(Some(led), RequestLost::Unavailable),
    }
}

//! Finds Ingresses and Gateway API routes that have no backend.
//!
//! Whoever comes that way gets an error, with any controller. So it is a fault, as a Service without pods is.
//! Only a file with nothing but the way in gets a word instead: what stands behind it comes with another.

use crate::api::gateway::{GATEWAY, HttpRouteRule, RouteRules};
use crate::api::ingress::IngressRules;
use crate::api::service::ServiceType;
use crate::api::{IntOrString, Kind, Object, ObjectKey, Resource as _, Service, Str, Unstructured};
use crate::observe::CommittedState;

use super::{Missing, Why};

/// A port of this name means an action that an annotation describes, and no Service.
/// Source: kubernetes-sigs/aws-load-balancer-controller:docs/guide/ingress/annotations.md, `actions`.
const ACTION: &str = "use-annotation";

/// Why requests that should follow an Ingress get errors.
pub(super) fn no_backend(ingress: &Object, model: &CommittedState) -> Option<Why> {
    let Object::Stored(own) = ingress else { return None };
    let rules = IngressRules::of(own)?;
    rules.backends().find_map(|backend| {
        let port = match &backend.port {
            IntOrString::String(name) if name == ACTION => return None,
            IntOrString::String(name) => name.clone(),
            IntOrString::Int(number) => number.to_string().into(),
        };
        lacks((&backend.service, port), model, &|service| backend.port_of(service).is_some())
    })
}

/// Why requests that should follow a route of the Gateway API get errors. Services and Gateways of other
/// namespaces may come from elsewhere.
pub(super) fn no_way(route: &Object, model: &CommittedState) -> Option<Why> {
    let Object::Stored(own) = route else { return None };
    let (rules, home) = (RouteRules::of(own)?, &route.meta().namespace);
    let is_here = |key: &ObjectKey| key.namespace == *home;
    let mut gateways = rules.parents.iter().filter_map(|own| own.gateway(home)).filter(is_here);
    let gateway = gateways.find_map(|own| Missing::of(route, GATEWAY, &own.name, model));
    if let Some(gateway) = gateway.filter(|own| !own.alone) {
        return Some(Why::NotServed(format!("Gateway {} not found", gateway.name).into()));
    }
    let mut all_there = true;
    for backend in
        rules.rules.iter().flat_map(HttpRouteRule::leads_to).filter(|own| own.is_service())
    {
        let (key, port) = (backend.service(home), backend.port());
        let has_port = |service: &Service| service.spec.ports.iter().any(|own| own.port == port);
        match lacks((&key, port.to_string().into()), model, &has_port) {
            Some(Why::NoBackend { .. }) if !is_here(&key) => all_there = false,
            Some(why) => return Some(why),
            None => {}
        }
    }
    not_served(own, all_there).map(Why::NotServed)
}

/// What is missing of a backend: its Service, or the port. An alias need not list its ports.
fn lacks(
    (key, port): (&ObjectKey, Str),
    model: &CommittedState,
    has_port: &dyn Fn(&Service) -> bool,
) -> Option<Why> {
    let Some(service) = model.get(Kind::Service, key).and_then(Service::of) else {
        let there = |kind| model.in_namespace(kind, &key.namespace);
        // Every cluster has this one.
        let mut services = there(Kind::Service).filter(|own| own.meta().name != "kubernetes");
        let alone = services.next().is_none() && there(Kind::Pod).next().is_none();
        return Some(Why::NoBackend { service: key.clone(), alone });
    };
    let fits = service.spec.kind == ServiceType::ExternalName || has_port(service);
    (!fits).then(|| Why::NoPort(key.clone(), port))
}

/// What the controller of a route says against it; that a backend is missing counts only where all
/// Services are there.
fn not_served(route: &Unstructured, all_there: bool) -> Option<Str> {
    let parents = route.at("/status/parents")?.as_array()?;
    let mut all = parents.iter().filter_map(|own| own["conditions"].as_array()).flatten();
    let wrong = all.find(|own| {
        own["status"] == "False" && (all_there || own["reason"] != "BackendNotFound")
    })?;
    Some(format!("{}: {}", wrong["reason"].as_str()?, wrong["message"].as_str()?).into())
}

//! Finds the Ingress or Gateway API route, and its controller, through which external clients reach an
//! unexposed Service.

use crate::api::ingress::{IngressRules, PathRule};
use crate::api::{Kind, Object, ObjectKey, Service};
use crate::check::split_namespace_and_name;
use crate::manifest::is_selected_by_service;
use crate::schema::Traffic;
use crate::target::FaultTarget;
use crate::wire::gateway_routing_table::{GatewayProgram, GatewayTable, RouteDecision};
use crate::wire::ingress_routing_table::{IngressTable, Url, controller_for_image};

use super::Plan;

/// The entry point of an external client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExternalEntryPoint {
    /// The Service of the ingress controller.
    pub service: ObjectKey,
    /// The URL that the client requests.
    pub url: Url,
}

impl Plan {
    /// The Ingress or route through which a client reaches an unexposed Service. `None` if the client
    /// specifies its own path or there is no controller.
    pub fn entry(&self, client: &Traffic) -> Option<ExternalEntryPoint> {
        let objects: Vec<&Object> = self.all_objects().collect();
        ExternalEntryPoint::for_client(client, &objects)
    }
}

impl ExternalEntryPoint {
    pub(crate) fn for_client(client: &Traffic, objects: &[&Object]) -> Option<ExternalEntryPoint> {
        let outside = client.from.as_ref().is_none_or(|from| from.value == FaultTarget::Outside);
        if !outside || client.via.is_some() || client.url.is_some() {
            return None;
        }
        let called = split_namespace_and_name(&client.service.value);
        let services = || objects.iter().filter_map(|object| object.as_kind::<Service>());
        let key = |service: &Service| service.metadata.key();
        let is_called = |key: &ObjectKey| (key.namespace.as_str(), key.name.as_str()) == called;
        if services().any(|service| is_called(&key(service)) && service.is_on_nodes()) {
            return None;
        }
        if let Some(entry) = find_via_gateway(objects, &is_called) {
            return Some(entry);
        }
        let (table, rule_sets) = collect_ingresses(objects);
        let routes_to =
            |ingress: &&IngressRules| ingress.backends().any(|backend| is_called(&backend.service));
        rule_sets.iter().filter(routes_to).find_map(|ingress| {
            let service = services().find(|service| {
                service.is_on_nodes() && exposes_controller(service, ingress, (&table, objects))
            })?;
            let routes_to = |rule: &&PathRule| is_called(&rule.backend.service);
            let url = url_for_rule(ingress.paths.iter().find(routes_to))?;
            Some(ExternalEntryPoint { service: key(service), url })
        })
    }
}

/// Finds a Gateway API route and a URL that it sends to the Service.
fn find_via_gateway(
    objects: &[&Object],
    is_called: &dyn Fn(&ObjectKey) -> bool,
) -> Option<ExternalEntryPoint> {
    let mut table = GatewayTable::default();
    for object in objects {
        if let Object::Stored(stored) = object {
            table.set(stored.kind, &stored.metadata.key(), Some(stored));
        } else if let Object::Namespace(namespace) = object {
            table.set_namespace(&namespace.metadata.name, Some(namespace));
        }
    }
    if table.is_empty() {
        return None;
    }
    let services = objects.iter().filter_map(|object| object.as_kind::<Service>());
    let programs = services.filter(|service| service.is_on_nodes()).filter_map(|service| {
        let backends = objects.iter().filter(|object| is_selected_by_service(service, object));
        let mut programs =
            backends.filter_map(|object| object.pod_spec()).filter_map(GatewayProgram::of);
        Some((service.metadata.key(), programs.next()?))
    });
    let programs: Vec<_> = programs.collect();
    let candidates = table.routes().flat_map(|route| {
        let namespace = &route.key.namespace;
        let rules = route.rules.iter();
        rules.filter_map(move |rule| {
            let index = rule.place_of(|backend| is_called(&backend.service(namespace)))?;
            Some((route, rule, index))
        })
    });
    candidates
        .flat_map(|candidate| programs.iter().map(move |program| (candidate, program)))
        .find_map(|((route, rule, index), (service, program))| {
            let host = table.hosts(program, route).into_iter().next()?;
            let url = example_url(&host, rule.path())?;
            let RouteDecision::To(matched, _) = table.lead(program, &url, |_| index)? else {
                return None;
            };
            is_called(&matched.service)
                .then(|| ExternalEntryPoint { service: service.clone(), url })
        })
}

/// Collects all IngressClasses and the rules of all Ingresses.
fn collect_ingresses(objects: &[&Object]) -> (IngressTable, Vec<IngressRules>) {
    let (mut table, mut rules) = (IngressTable::default(), Vec::new());
    for object in objects {
        let Object::Stored(stored) = object else { continue };
        if stored.kind == Kind::IngressClass {
            table.set_class(&stored.metadata.name, Some(stored));
        } else if stored.kind == Kind::Ingress {
            rules.extend(IngressRules::of(stored));
        }
    }
    (table, rules)
}

/// Whether the Service selects the pods of the Ingress's controller.
fn exposes_controller(
    service: &Service,
    ingress: &IngressRules,
    (table, objects): (&IngressTable, &[&Object]),
) -> bool {
    let backends = objects.iter().filter(|object| is_selected_by_service(service, object));
    let containers =
        backends.filter_map(|object| object.pod_spec()).flat_map(|spec| spec.containers.iter());
    let mut programs = containers.filter_map(|container| controller_for_image(&container.image));
    programs.any(|program| table.belongs(ingress, program))
}

/// A URL that matches the rule; `None` stands for the default backend.
fn url_for_rule(rule: Option<&PathRule>) -> Option<Url> {
    let path = rule.map_or("/", |rule| rule.path.as_str());
    example_url(rule.map_or("", |rule| rule.host.as_str()), path)
}

/// A concrete URL for a host that may be a wildcard or empty.
fn example_url(host: &str, path: &str) -> Option<Url> {
    let host = match host.strip_prefix("*.") {
        Some(rest) => format!("www.{rest}"),
        None if host.is_empty() => "www.example".to_owned(),
        None => host.to_owned(),
    };
    Url::read(&format!("{host}{path}"))
}

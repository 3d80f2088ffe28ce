//! Finds the entry point of external clients to a Service that is not exposed itself: an Ingress or
//! a Gateway API route, and its controller.

use crate::api::ingress::{IngressRules, PathRule};
use crate::api::{Kind, Object, ObjectKey, Service};
use crate::scenario::check::split_service;
use crate::scenario::manifest::selects;
use crate::scenario::schema::Traffic;
use crate::scenario::target::Target;
use crate::wire::gateway_routing_table::{Course, GatewayProgram, GatewayTable};
use crate::wire::ingress_routing_table::{IngressTable, Url, controller_for_image};

use super::Plan;

/// Where a client gets in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The Service of the ingress controller.
    pub service: ObjectKey,
    /// What the client asks it for.
    pub url: Url,
}

impl Plan {
    /// The way of a client whose Service has no door of its own, through an Ingress that leads to it; none
    /// where the client says another way, or there is no ingress controller.
    #[must_use]
    pub fn entry(&self, client: &Traffic) -> Option<Entry> {
        let all: Vec<&Object> = self.everything().collect();
        Entry::of(client, &all)
    }
}

impl Entry {
    /// The way of a client among these objects.
    pub(in crate::scenario) fn of(client: &Traffic, all: &[&Object]) -> Option<Entry> {
        let outside = client.from.as_ref().is_none_or(|from| from.value == Target::Outside);
        if !outside || client.via.is_some() || client.url.is_some() {
            return None;
        }
        let called = split_service(&client.service.value);
        let services = || all.iter().filter_map(|own| own.as_kind::<Service>());
        let key = |own: &Service| own.metadata.key();
        let is_called = |own: &ObjectKey| (own.namespace.as_str(), own.name.as_str()) == called;
        if services().any(|own| is_called(&key(own)) && own.is_on_nodes()) {
            return None;
        }
        if let Some(entry) = by_route(all, &is_called) {
            return Some(entry);
        }
        let (table, leading) = ingresses(all);
        let leads = |own: &&IngressRules| own.backends().any(|it| is_called(&it.service));
        leading.iter().filter(leads).find_map(|ingress| {
            let service =
                services().find(|own| own.is_on_nodes() && opens(own, ingress, (&table, all)))?;
            let leads = |own: &&PathRule| is_called(&own.backend.service);
            let url = url_of(ingress.paths.iter().find(leads))?;
            Some(Entry { service: key(service), url })
        })
    }
}

/// The way through a route of the Gateway API: an address for which requests do come to the Service.
fn by_route(all: &[&Object], is_called: &dyn Fn(&ObjectKey) -> bool) -> Option<Entry> {
    let mut table = GatewayTable::default();
    for object in all {
        if let Object::Stored(own) = object {
            table.set(own.kind, &own.metadata.key(), Some(own));
        } else if let Object::Namespace(own) = object {
            table.set_namespace(&own.metadata.name, Some(own));
        }
    }
    if table.is_empty() {
        return None;
    }
    let services = all.iter().filter_map(|own| own.as_kind::<Service>());
    let programs = services.filter(|own| own.is_on_nodes()).filter_map(|service| {
        let behind = all.iter().filter(|own| selects(service, own));
        let mut programs = behind.filter_map(|own| own.pod_spec()).filter_map(GatewayProgram::of);
        Some((service.metadata.key(), programs.next()?))
    });
    let programs: Vec<_> = programs.collect();
    let ways = table.routes().flat_map(|route| {
        let home = &route.key.namespace;
        let rules = route.rules.iter();
        rules.filter_map(move |rule| {
            let place = rule.place_of(|own| is_called(&own.service(home)))?;
            Some((route, rule, place))
        })
    });
    ways.flat_map(|way| programs.iter().map(move |program| (way, program))).find_map(
        |((route, rule, place), (service, program))| {
            let host = table.hosts(program, route).into_iter().next()?;
            let url = url_at(&host, rule.path())?;
            let Course::To(led, _) = table.lead(program, &url, |_| place)? else { return None };
            is_called(&led.service).then(|| Entry { service: service.clone(), url })
        },
    )
}

/// All classes, and the rules of all Ingresses.
fn ingresses(all: &[&Object]) -> (IngressTable, Vec<IngressRules>) {
    let (mut table, mut rules) = (IngressTable::default(), Vec::new());
    for object in all {
        let Object::Stored(own) = object else { continue };
        if own.kind == Kind::IngressClass {
            table.set_class(&own.metadata.name, Some(own));
        } else if own.kind == Kind::Ingress {
            rules.extend(IngressRules::of(own));
        }
    }
    (table, rules)
}

/// Whether the controller of an Ingress stands behind a Service.
fn opens(
    service: &Service,
    ingress: &IngressRules,
    (table, all): (&IngressTable, &[&Object]),
) -> bool {
    let behind = all.iter().filter(|own| selects(service, own));
    let containers =
        behind.filter_map(|own| own.pod_spec()).flat_map(|spec| spec.containers.iter());
    let mut programs = containers.filter_map(|own| controller_for_image(&own.image));
    programs.any(|program| table.belongs(ingress, program))
}

/// An address that a rule fits; the default backend takes every one.
fn url_of(rule: Option<&PathRule>) -> Option<Url> {
    let path = rule.map_or("/", |own| own.path.as_str());
    url_at(rule.map_or("", |own| own.host.as_str()), path)
}

/// An address of a host, which may have a wildcard or be any.
fn url_at(host: &str, path: &str) -> Option<Url> {
    let host = match host.strip_prefix("*.") {
        Some(rest) => format!("www.{rest}"),
        None if host.is_empty() => "www.example".to_owned(),
        None => host.to_owned(),
    };
    Url::read(&format!("{host}{path}"))
}

//! Finds Ingresses and Gateway API routes that have no backend.
//!
//! Such a route returns errors with any controller, so it is a failure, like a Service without pods. A file
//! with only routes gets a warning, since the backends may be in another file.

use crate::Run;
use crate::api::gateway::{GATEWAY, HTTP_ROUTE, HttpRouteRule, RouteRules};
use crate::api::ingress::IngressRules;
use crate::api::service::ServiceType;
use crate::api::{IntOrString, Kind, Object, ObjectKey, Resource as _, Service, Str, Unstructured};
use crate::observe::CommittedState;
use crate::wire::ingress_routing_table::{IngressTable, controller_for_image};

use super::{MissingReference, ObjectId, UnhealthyReason, is_unchanged_since_dump};

/// This port name refers to an action defined in an annotation, not to a Service.
/// Source: kubernetes-sigs/aws-load-balancer-controller:docs/guide/ingress/annotations.md, `actions`.
const ANNOTATION_PORT: &str = "use-annotation";

/// Ingress controllers are looked for in at most this many objects of each kind.
const MAX_EXAMINED_OWNERS: usize = 2_000;

pub(super) fn check_ingress(ingress: &Object, model: &CommittedState) -> Option<UnhealthyReason> {
    let Object::Stored(stored) = ingress else { return None };
    let rules = IngressRules::of(stored)?;
    rules.backends().find_map(|backend| {
        let port = match &backend.port {
            IntOrString::String(name) if name == ANNOTATION_PORT => return None,
            IntOrString::String(name) => name.clone(),
            IntOrString::Int(number) => number.to_string().into(),
        };
        check_backend((&backend.service, port), model, &|service| {
            backend.port_of(service).is_some()
        })
    })
}

/// The Services to which the Ingresses and HTTPRoutes lead.
pub fn route_backends(model: &CommittedState) -> Vec<ObjectKey> {
    model.all(Kind::Ingress).chain(model.all(HTTP_ROUTE)).flat_map(backends_of).collect()
}

/// The Services to which an Ingress or an HTTPRoute leads.
pub(crate) fn backends_of(route: &Object) -> Vec<ObjectKey> {
    let Object::Stored(stored) = route else { return Vec::new() };
    if route.kind() == Kind::Ingress {
        let rules = IngressRules::of(stored);
        let backends = rules.iter().flat_map(IngressRules::backends);
        return backends.map(|backend| backend.service.clone()).collect();
    }
    let Some(rules) = RouteRules::of(stored) else { return Vec::new() };
    let backends = rules.rules.iter().flat_map(HttpRouteRule::leads_to);
    backends.map(|backend| backend.service(&route.meta().namespace)).collect()
}

/// Returns a function that tells whether an ingress controller of the cluster serves an Ingress. It returns
/// `None` if the cluster has no controller.
pub fn ingress_matcher(model: &CommittedState) -> impl Fn(&IngressRules) -> Option<bool> {
    let mut table = IngressTable::default();
    for class in model.all(Kind::IngressClass) {
        let Object::Stored(class) = class else { continue };
        table.set_class(&class.metadata.name, Some(class));
    }
    let kinds = [Kind::Deployment, Kind::DaemonSet, Kind::Pod].into_iter();
    let owners = kinds.flat_map(|kind| model.all(kind).take(MAX_EXAMINED_OWNERS));
    let containers = owners.filter_map(Object::pod_spec).flat_map(|spec| spec.containers.iter());
    let controllers: Vec<_> =
        containers.filter_map(|container| controller_for_image(&container.image)).collect();
    move |rules| controllers.iter().map(|controller| table.belongs(rules, controller)).max()
}

/// The Ingresses whose `ingressClassName` matches no IngressClass. This is not a failure, because the class
/// is usually installed with the controller, which is deployed separately.
pub(crate) fn missing_ingress_classes(run: &Run) -> Vec<(ObjectId, UnhealthyReason)> {
    let Some(observation) = run.seen() else { return Vec::new() };
    let missing = observation.model.all(Kind::Ingress).filter_map(|ingress| {
        let name = Str::from(ingress.meta().rest.at("/spec/ingressClassName")?.as_str()?);
        let class = observation.model.get(Kind::IngressClass, &ObjectKey::new("", name.clone()));
        let reference = MissingReference { kind: Kind::IngressClass, name, alone: true };
        (class.is_none() && !is_unchanged_since_dump(run, ingress))
            .then(|| ((Kind::Ingress, ingress.key()), UnhealthyReason::NoTarget(reference)))
    });
    missing.collect()
}

/// Finds why an HTTPRoute returns errors. Services and Gateways in other namespaces may be deployed
/// separately.
pub fn check_http_route(route: &Object, model: &CommittedState) -> Option<UnhealthyReason> {
    let Object::Stored(stored) = route else { return None };
    let (rules, namespace) = (RouteRules::of(stored)?, &route.meta().namespace);
    let is_local = |key: &ObjectKey| key.namespace == *namespace;
    let mut gateways =
        rules.parents.iter().filter_map(|parent| parent.gateway(namespace)).filter(is_local);
    let gateway = gateways.find_map(|key| MissingReference::find(route, GATEWAY, &key.name, model));
    if let Some(gateway) = gateway.filter(|missing| !missing.alone) {
        return Some(UnhealthyReason::NotServed(
            format!("Gateway {} not found", gateway.name).into(),
        ));
    }
    let mut all_services_exist = true;
    for backend in
        rules.rules.iter().flat_map(HttpRouteRule::leads_to).filter(|backend| backend.is_service())
    {
        let (key, port) = (backend.service(namespace), backend.port());
        let has_port =
            |service: &Service| service.spec.ports.iter().any(|exposed| exposed.port == port);
        match check_backend((&key, port.to_string().into()), model, &has_port) {
            Some(UnhealthyReason::NoBackend { .. }) if !is_local(&key) => {
                all_services_exist = false
            }
            Some(reason) => return Some(reason),
            None => {}
        }
    }
    rejection_message(stored, all_services_exist).map(UnhealthyReason::NotServed)
}

/// Checks that the backend Service and port exist. An ExternalName Service need not list ports.
fn check_backend(
    (key, port): (&ObjectKey, Str),
    model: &CommittedState,
    has_port: &dyn Fn(&Service) -> bool,
) -> Option<UnhealthyReason> {
    let Some(service) = model.get(Kind::Service, key).and_then(Service::of) else {
        let objects_of = |kind| model.in_namespace(kind, &key.namespace);
        // Ignore the built-in `kubernetes` Service.
        let mut services =
            objects_of(Kind::Service).filter(|service| service.meta().name != "kubernetes");
        let alone = services.next().is_none() && objects_of(Kind::Pod).next().is_none();
        return Some(UnhealthyReason::NoBackend { service: key.clone(), alone });
    };
    let fits = service.spec.kind == ServiceType::ExternalName || has_port(service);
    (!fits).then(|| UnhealthyReason::NoPort(key.clone(), port))
}

/// The first false condition of a route. `BackendNotFound` counts only if all Services exist.
fn rejection_message(route: &Unstructured, all_services_exist: bool) -> Option<Str> {
    let parents = route.at("/status/parents")?.as_array()?;
    let mut all = parents.iter().filter_map(|parent| parent["conditions"].as_array()).flatten();
    let failed = all.find(|condition| {
        condition["status"] == "False"
            && (all_services_exist || condition["reason"] != "BackendNotFound")
    })?;
    Some(format!("{}: {}", failed["reason"].as_str()?, failed["message"].as_str()?).into())
}

//! Gateway API routing: from a listener to a rule to a Service.

use std::sync::Arc;

use crate::api::gateway::{
    AttachmentError, BackendRefError, GATEWAY, GATEWAY_CLASS, GatewayRules, HTTP_ROUTE,
    HttpBackendRef, HttpRouteRule, Listener, MatchScore, Parent, REFERENCE_GRANT,
    ReferenceGrantSpec, RouteRequest, RouteRules, accepted_hostnames, backend_ref_error,
};
use crate::api::{Kind, Labels, Namespace, ObjectKey, PodSpec, Service, Str, Time, Unstructured};
use crate::kernel::OrderedMap;

use super::ingress_routing_table::{MatchedRoute, Url};
use crate::programs::reference::repository;

/// The `spec.controllerName` of the classes on which Traefik acts.
///
/// Simplified: the controllers that make pods and a Service of their own for each Gateway are not
/// there: Envoy Gateway, Istio, NGINX Gateway Fabric.
/// Source: traefik/traefik:pkg/provider/kubernetes/gateway/kubernetes.go `controllerName`.
const TRAEFIK: &str = "traefik.io/gateway-controller";

/// The port where Traefik listens when nobody says more.
/// Source: traefik/traefik:cmd/traefik/traefik.go, pkg/config/static/static_config.go `SetEffectiveConfiguration`.
const USUAL_PORT: i32 = 80;

/// A program that acts on Gateways.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GatewayProgram {
    /// The `spec.controllerName` of its classes.
    pub controller: &'static str,
    /// The ports on which it listens: its entry points.
    ports: Vec<i32>,
    /// Which address it writes into the status of its Gateways; none unless an option tells it.
    pub address: Option<StatusAddress>,
}

/// The address that people find in the status of a Gateway.
/// Source: traefik/traefik:pkg/provider/kubernetes/gateway/kubernetes.go `gatewayAddresses`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StatusAddress {
    /// The one that an option states, and its type.
    Stated(&'static str, String),
    /// What a load balancer gave this Service.
    OfService(ObjectKey),
}

impl StatusAddress {
    /// What the options of Traefik say, in lower case.
    fn of(options: &[String]) -> Option<Self> {
        let said = |name: &str| {
            let mut all = options.iter().filter_map(|own| {
                own.strip_prefix("--providers.kubernetesgateway.statusaddress.")?.split_once('=')
            });
            all.find(|(own, value)| *own == name && !value.is_empty()).map(|(_, value)| value)
        };
        let stated = [("ip", "IPAddress"), ("hostname", "Hostname")];
        let mut stated = stated.into_iter().filter_map(|(name, kind)| Some((kind, said(name)?)));
        if let Some((kind, value)) = stated.next() {
            return Some(StatusAddress::Stated(kind, value.to_owned()));
        }
        let key = ObjectKey::new(said("service.namespace")?, said("service.name")?);
        Some(StatusAddress::OfService(key))
    }
}

impl GatewayProgram {
    /// The program of a pod, if it acts on Gateways: Traefik does when an option tells it to.
    ///
    /// Simplified: options in files are not read.
    pub fn of(spec: &PodSpec) -> Option<Self> {
        let own = spec.containers.iter().find(|own| repository(&own.image) == "traefik")?;
        let options: Vec<String> =
            own.command.iter().chain(&own.args).map(|own| own.to_ascii_lowercase()).collect();
        let is_on = |own: &String| {
            let own = own.strip_prefix("--providers.kubernetesgateway");
            own.is_some_and(|rest| rest.is_empty() || rest == "=true" || rest.starts_with('.'))
        };
        let port = |own: &String| -> Option<i32> {
            let (name, address) = own.strip_prefix("--entrypoints.")?.split_once('=')?;
            let port = address.rsplit_once(':')?.1.split('/').next()?;
            name.ends_with(".address").then(|| port.parse().ok())?
        };
        let mut ports: Vec<i32> = options.iter().filter_map(port).collect();
        if ports.is_empty() {
            ports.push(USUAL_PORT);
        }
        let address = StatusAddress::of(&options);
        options.iter().any(is_on).then_some(GatewayProgram { controller: TRAEFIK, ports, address })
    }

    /// Why it does not serve a listener: the reason of its condition `Accepted`; none when it does.
    ///
    /// Simplified: certificates are not looked at, and nobody serves `TLS`, `TCP` and `UDP`.
    /// Source: kubernetes-sigs/gateway-api:apis/v1/gateway_types.go `ListenerConditionAccepted`.
    pub fn refuses(&self, listener: &Listener) -> Option<&'static str> {
        if !matches!(listener.protocol.as_str(), "HTTP" | "HTTPS") {
            return Some("UnsupportedProtocol");
        }
        (!self.ports.contains(&listener.port)).then_some("PortUnavailable")
    }
}

/// What controllers know of the objects of the Gateway API.
#[derive(Clone, Debug, Default)]
pub struct GatewayTable {
    /// The controller of each class.
    classes: OrderedMap<Str, Str>,
    gateways: OrderedMap<ObjectKey, Arc<GatewayRules>>,
    /// The oldest first.
    routes: OrderedMap<(Option<Time>, ObjectKey), Arc<RouteRules>>,
    grants: OrderedMap<ObjectKey, Arc<ReferenceGrantSpec>>,
    namespaces: OrderedMap<Str, Labels>,
}

/// Where a request goes.
#[derive(Clone, Debug)]
pub enum Course<'t> {
    /// To this backend of the route.
    To(MatchedRoute, &'t HttpBackendRef),
    /// The answer is another address.
    Elsewhere,
    /// Its rule has no backend, or none that counts.
    Nowhere,
}

impl GatewayTable {
    /// Whether there is nothing to act on.
    pub fn is_empty(&self) -> bool {
        self.classes.is_empty()
    }

    /// An object is so from now on, or gone.
    pub fn set(&mut self, kind: Kind, key: &ObjectKey, object: Option<&Unstructured>) {
        if kind == GATEWAY_CLASS {
            let name = object.and_then(|own| own.at("/spec/controllerName")?.as_str());
            put(&mut self.classes, key.name.clone(), name.map(Str::from));
        } else if kind == GATEWAY {
            put(&mut self.gateways, key.clone(), object.and_then(GatewayRules::of).map(Arc::new));
        } else if kind == HTTP_ROUTE {
            self.routes.retain(|(_, own), _| own != key);
            if let Some(own) = object.and_then(RouteRules::of) {
                self.routes.insert((own.since, key.clone()), Arc::new(own));
            }
        } else if kind == REFERENCE_GRANT {
            put(
                &mut self.grants,
                key.clone(),
                object.and_then(ReferenceGrantSpec::of).map(Arc::new),
            );
        }
    }

    /// A namespace is so from now on, or gone.
    pub fn set_namespace(&mut self, name: &Str, namespace: Option<&Namespace>) {
        let labels = namespace.map(|own| own.metadata.labels.clone());
        put(&mut self.namespaces, name.clone(), labels);
    }

    /// The classes of a controller.
    pub fn classes_of<'t>(&'t self, controller: &'t str) -> impl Iterator<Item = &'t Str> {
        let own = self.classes.iter().filter(move |(_, name)| *name == controller);
        own.map(|(class, _)| class)
    }

    /// The Gateways of a controller.
    pub fn gateways_of<'t>(
        &'t self,
        controller: &'t str,
    ) -> impl Iterator<Item = &'t GatewayRules> {
        let is_own = move |own: &&GatewayRules| self.controls(controller, own);
        self.gateways.values().map(AsRef::as_ref).filter(is_own)
    }

    /// All HTTPRoutes, the oldest first.
    pub fn routes(&self) -> impl Iterator<Item = &RouteRules> {
        self.routes.values().map(AsRef::as_ref)
    }

    fn controls(&self, controller: &str, gateway: &GatewayRules) -> bool {
        self.classes.get(&gateway.class).is_some_and(|own| own == controller)
    }

    /// The Gateway that a route names, if it belongs to a controller.
    pub fn parent(
        &self,
        controller: &str,
        (route, parent): (&RouteRules, &Parent),
    ) -> Option<&GatewayRules> {
        let gateway = self.gateways.get(&parent.gateway(&route.key.namespace)?)?;
        self.controls(controller, gateway).then_some(gateway.as_ref())
    }

    /// The hosts for which a program serves a route at one listener.
    ///
    /// Errors: the listener does not take the route. One that the program refuses takes nothing, and
    /// has nothing to say against the route.
    pub fn attach(
        &self,
        program: &GatewayProgram,
        (gateway, listener): (&GatewayRules, &Listener),
        (route, parent): (&RouteRules, &Parent),
    ) -> Result<Vec<Str>, Option<AttachmentError>> {
        let labels = self.namespaces.get(&route.key.namespace).cloned().unwrap_or_default();
        let hosts =
            accepted_hostnames((&gateway.key.namespace, listener), (route, parent), &labels)?;
        if program.refuses(listener).is_some() { Err(None) } else { Ok(hosts) }
    }

    /// What is wrong with a backend of a route in `home`.
    pub fn fault(
        &self,
        home: &Str,
        backend: &HttpBackendRef,
        service: Option<&Service>,
    ) -> Option<BackendRefError> {
        let granted = |to: &ObjectKey| {
            let mut near = self.grants.iter().filter(|(own, _)| own.namespace == to.namespace);
            near.any(|(_, own)| own.allows(home, &to.name))
        };
        backend_ref_error((home, backend), granted, service)
    }

    /// Where a program sends a request; `draw` picks a number below the sum of the backends' weights.
    /// None: no rule fits, 404.
    ///
    /// Simplified: a request finds all listeners of a program, whatever the port at which it arrives.
    pub fn lead(
        &self,
        program: &GatewayProgram,
        url: &Url,
        draw: impl FnOnce(u64) -> u64,
    ) -> Option<Course<'_>> {
        let request = RouteRequest { host: &url.host, path: &url.path, headers: &url.headers };
        let mut best: Option<(MatchScore, &RouteRules, &HttpRouteRule)> = None;
        for route in self.routes().filter(|own| own.is_for(&url.host)) {
            let hosts = self.hosts(program, route);
            for rule in &route.rules {
                let Some(fits) = rule.fits(&hosts, &request) else { continue };
                if best.as_ref().is_none_or(|(known, ..)| fits > *known) {
                    best = Some((fits, route, rule));
                }
            }
        }
        let (_, route, rule) = best?;
        if rule.redirects() {
            return Some(Course::Elsewhere);
        }
        let sum = rule.weight();
        let place = if sum == 0 { 0 } else { draw(sum) };
        let Some(backend) = rule.backend_at(place) else { return Some(Course::Nowhere) };
        let (by, service) = (route.key.clone(), backend.service(&route.key.namespace));
        let rule = format!("{}{}", url.host, rule.path()).into();
        Some(Course::To(MatchedRoute { kind: HTTP_ROUTE, by, rule, service }, backend))
    }

    /// The hosts for which a program serves a route, at all listeners that take it.
    pub fn hosts(&self, program: &GatewayProgram, route: &RouteRules) -> Vec<Str> {
        let mut hosts = Vec::new();
        for parent in &route.parents {
            let Some(gateway) = self.parent(program.controller, (route, parent)) else { continue };
            for listener in &gateway.listeners {
                let taken = self.attach(program, (gateway, listener), (route, parent));
                hosts.extend(taken.into_iter().flatten());
            }
        }
        hosts
    }
}

fn put<K: Ord, V>(map: &mut OrderedMap<K, V>, key: K, value: Option<V>) {
    match value {
        Some(value) => drop(map.insert(key, value)),
        None => drop(map.remove(&key)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Object;
    use serde_json::{Value, json};

    fn set(table: &mut GatewayTable, kind: Kind, key: (&str, &str), spec: Value) {
        let json = json!({"metadata": {"namespace": key.0, "name": key.1}, "spec": spec});
        let Ok(Object::Stored(own)) = Object::from_json(kind, json) else { panic!("{kind}") };
        table.set(kind, &ObjectKey::new(key.0, key.1), Some(&own));
    }

    fn program(args: &[&str]) -> Option<GatewayProgram> {
        let containers = json!([{"name": "t", "image": "traefik:v3.5", "args": args}]);
        let pod = Object::from_json(Kind::Pod, json!({"spec": {"containers": containers}}));
        GatewayProgram::of(pod.expect("a pod").pod_spec().expect("a pod"))
    }

    #[test]
    fn traefik_acts_on_gateways_when_an_option_tells_it_to() {
        assert_eq!(program(&[]), None);
        assert_eq!(program(&["--providers.kubernetesGateway=false"]), None);
        let usual = program(&["--providers.kubernetesGateway"]).expect("it acts on them");
        assert_eq!(usual.ports, [80]);
        let own = ["--entryPoints.web.address=:8000/tcp", "--providers.kubernetesgateway=true"];
        assert_eq!(program(&own).expect("it acts on them").ports, [8000]);
    }

    #[test]
    fn a_request_follows_the_oldest_of_the_routes_that_fit_best() {
        let mut table = GatewayTable::default();
        set(&mut table, GATEWAY_CLASS, ("", "c"), json!({"controllerName": TRAEFIK}));
        let listeners = json!([{"name": "web", "port": 80, "protocol": "HTTP"}]);
        let gateway = json!({"gatewayClassName": "c", "listeners": listeners});
        let route = |path: &str, to: &str| {
            json!({"parentRefs": [{"name": "g"}], "rules": [{"matches": [{"path": {"value": path}}],
                "backendRefs": [{"name": to, "port": 80}]}]})
        };
        set(&mut table, HTTP_ROUTE, ("shop", "b"), route("/", "late"));
        set(&mut table, HTTP_ROUTE, ("shop", "a"), route("/", "first"));
        set(&mut table, HTTP_ROUTE, ("shop", "z"), route("/cart", "cart"));
        let program = program(&["--providers.kubernetesGateway"]).expect("it acts on them");
        let to = |table: &GatewayTable, url: &str| {
            let url = Url::read(url).expect("an address");
            match table.lead(&program, &url, |_| 0)? {
                Course::To(led, _) => Some(led.service.name.to_string()),
                Course::Elsewhere | Course::Nowhere => None,
            }
        };
        assert_eq!(to(&table, "a.example/"), None, "there is no such Gateway");
        set(&mut table, GATEWAY, ("shop", "g"), gateway);
        assert_eq!(to(&table, "a.example/").as_deref(), Some("first"));
        assert_eq!(to(&table, "a.example/cart/7").as_deref(), Some("cart"));
    }
}

//! Gateway API routing: from a listener to a rule to a Service.

use std::sync::Arc;

use crate::kernel::OrderedMap;
use prova_api::gateway::{
    AttachmentError, BackendRefError, GATEWAY, GATEWAY_CLASS, GatewayRules, HTTP_ROUTE,
    HttpBackendRef, HttpRouteRule, Listener, MatchScore, Parent, REFERENCE_GRANT,
    ReferenceGrantSpec, RouteRequest, RouteRules, accepted_hostnames, backend_ref_error,
};
use prova_api::{Kind, Labels, Namespace, ObjectKey, PodSpec, Service, Str, Time, Unstructured};

use super::ingress_routing_table::{MatchedRoute, Url};
use crate::images::reference::repository;

/// The `spec.controllerName` of the GatewayClasses that Traefik manages.
///
/// Simplified: controllers that create pods and a Service per Gateway (Envoy Gateway, Istio, NGINX Gateway
/// Fabric) are not modeled.
/// Source: traefik/traefik:pkg/provider/kubernetes/gateway/kubernetes.go `controllerName`.
const TRAEFIK: &str = "traefik.io/gateway-controller";

/// Traefik's default port.
/// Source: traefik/traefik:cmd/traefik/traefik.go, pkg/config/static/static_config.go `SetEffectiveConfiguration`.
const DEFAULT_PORT: i32 = 80;

/// A Gateway controller's configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GatewayProgram {
    /// The `spec.controllerName` of the GatewayClasses that this controller manages.
    pub controller: &'static str,
    /// The ports that the controller listens on, which Traefik calls entry points.
    ports: Vec<i32>,
    /// The address to publish in Gateway status, if configured.
    pub address: Option<StatusAddress>,
}

/// The address published in a Gateway's status.
/// Source: traefik/traefik:pkg/provider/kubernetes/gateway/kubernetes.go `gatewayAddresses`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StatusAddress {
    /// An explicitly configured address type and value.
    Stated(&'static str, String),
    /// The load balancer address of this Service.
    OfService(ObjectKey),
}

impl StatusAddress {
    /// Parses Traefik's lowercased options.
    fn from_options(options: &[String]) -> Option<Self> {
        let option_value = |name: &str| {
            let mut all = options.iter().filter_map(|arg| {
                arg.strip_prefix("--providers.kubernetesgateway.statusaddress.")?.split_once('=')
            });
            all.find(|(flag, value)| *flag == name && !value.is_empty()).map(|(_, value)| value)
        };
        let stated = [("ip", "IPAddress"), ("hostname", "Hostname")];
        let mut stated =
            stated.into_iter().filter_map(|(name, kind)| Some((kind, option_value(name)?)));
        if let Some((kind, value)) = stated.next() {
            return Some(StatusAddress::Stated(kind, value.to_owned()));
        }
        let key = ObjectKey::new(option_value("service.namespace")?, option_value("service.name")?);
        Some(StatusAddress::OfService(key))
    }
}

impl GatewayProgram {
    /// Returns `None` unless the pod runs Traefik with the Gateway provider enabled.
    ///
    /// Simplified: options in files are not read.
    pub fn of(spec: &PodSpec) -> Option<Self> {
        let container =
            spec.containers.iter().find(|container| repository(&container.image) == "traefik")?;
        let options: Vec<String> = container
            .command
            .iter()
            .chain(&container.args)
            .map(|arg| arg.to_ascii_lowercase())
            .collect();
        let is_on = |arg: &String| {
            let arg = arg.strip_prefix("--providers.kubernetesgateway");
            arg.is_some_and(|rest| rest.is_empty() || rest == "=true" || rest.starts_with('.'))
        };
        let port = |arg: &String| -> Option<i32> {
            let (name, address) = arg.strip_prefix("--entrypoints.")?.split_once('=')?;
            let port = address.rsplit_once(':')?.1.split('/').next()?;
            name.ends_with(".address").then(|| port.parse().ok())?
        };
        let mut ports: Vec<i32> = options.iter().filter_map(port).collect();
        if ports.is_empty() {
            ports.push(DEFAULT_PORT);
        }
        let address = StatusAddress::from_options(&options);
        options.iter().any(is_on).then_some(GatewayProgram { controller: TRAEFIK, ports, address })
    }

    /// The reason for the `Accepted` condition if the listener is rejected.
    ///
    /// Simplified: certificates are not checked, and `TLS`, `TCP` and `UDP` are unsupported.
    /// Source: kubernetes-sigs/gateway-api:apis/v1/gateway_types.go `ListenerConditionAccepted`.
    pub fn refuses(&self, listener: &Listener) -> Option<&'static str> {
        if !matches!(listener.protocol.as_str(), "HTTP" | "HTTPS") {
            return Some("UnsupportedProtocol");
        }
        (!self.ports.contains(&listener.port)).then_some("PortUnavailable")
    }
}

/// The controllers' cache of Gateway API objects.
#[derive(Clone, Debug, Default)]
pub struct GatewayTable {
    /// The controller of each class.
    classes: OrderedMap<Str, Str>,
    gateways: OrderedMap<ObjectKey, Arc<GatewayRules>>,
    /// The routes, sorted from oldest to newest.
    routes: OrderedMap<(Option<Time>, ObjectKey), Arc<RouteRules>>,
    grants: OrderedMap<ObjectKey, Arc<ReferenceGrantSpec>>,
    namespaces: OrderedMap<Str, Labels>,
}

#[derive(Clone, Debug)]
pub enum RouteDecision<'t> {
    /// Forward the request to this backend of the matched route.
    To(MatchedRoute, &'t HttpBackendRef),
    /// A redirect.
    Elsewhere,
    /// The rule has no usable backend.
    Nowhere,
}

impl GatewayTable {
    pub fn is_empty(&self) -> bool {
        self.classes.is_empty()
    }

    /// Inserts or updates an object; `None` removes it.
    pub fn set(&mut self, kind: Kind, key: &ObjectKey, object: Option<&Unstructured>) {
        if kind == GATEWAY_CLASS {
            let name = object.and_then(|class| class.at("/spec/controllerName")?.as_str());
            set_or_remove(&mut self.classes, key.name.clone(), name.map(Str::from));
        } else if kind == GATEWAY {
            set_or_remove(
                &mut self.gateways,
                key.clone(),
                object.and_then(GatewayRules::of).map(Arc::new),
            );
        } else if kind == HTTP_ROUTE {
            self.routes.retain(|(_, route_key), _| route_key != key);
            if let Some(route) = object.and_then(RouteRules::of) {
                self.routes.insert((route.since, key.clone()), Arc::new(route));
            }
        } else if kind == REFERENCE_GRANT {
            set_or_remove(
                &mut self.grants,
                key.clone(),
                object.and_then(ReferenceGrantSpec::of).map(Arc::new),
            );
        }
    }

    /// Inserts or updates a namespace; `None` removes it.
    pub fn set_namespace(&mut self, name: &Str, namespace: Option<&Namespace>) {
        let labels = namespace.map(|namespace| namespace.metadata.labels.clone());
        set_or_remove(&mut self.namespaces, name.clone(), labels);
    }

    /// Returns the GatewayClasses that a controller manages.
    pub fn classes_of<'t>(&'t self, controller: &'t str) -> impl Iterator<Item = &'t Str> {
        let classes = self.classes.iter().filter(move |(_, name)| *name == controller);
        classes.map(|(class, _)| class)
    }

    /// The Gateways of a controller.
    pub fn gateways_of<'t>(
        &'t self,
        controller: &'t str,
    ) -> impl Iterator<Item = &'t GatewayRules> {
        let is_controlled = move |gateway: &&GatewayRules| self.is_managed_by(controller, gateway);
        self.gateways.values().map(AsRef::as_ref).filter(is_controlled)
    }

    /// All HTTPRoutes, the oldest first.
    pub fn routes(&self) -> impl Iterator<Item = &RouteRules> {
        self.routes.values().map(AsRef::as_ref)
    }

    fn is_managed_by(&self, controller: &str, gateway: &GatewayRules) -> bool {
        self.classes.get(&gateway.class).is_some_and(|name| name == controller)
    }

    /// Returns the parent Gateway that a route references, if the given controller manages it.
    pub fn parent(
        &self,
        controller: &str,
        (route, parent): (&RouteRules, &Parent),
    ) -> Option<&GatewayRules> {
        let gateway = self.gateways.get(&parent.gateway(&route.key.namespace)?)?;
        self.is_managed_by(controller, gateway).then_some(gateway.as_ref())
    }

    /// Returns the hostnames for which a Gateway controller serves a route on the given listener.
    ///
    /// Errors: the listener rejects the route, or `None` if the controller rejects the listener itself.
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

    /// Validates a backend of a route in the namespace `home`.
    pub fn fault(
        &self,
        home: &Str,
        backend: &HttpBackendRef,
        service: Option<&Service>,
    ) -> Option<BackendRefError> {
        let granted = |to: &ObjectKey| {
            let mut near = self.grants.iter().filter(|(key, _)| key.namespace == to.namespace);
            near.any(|(_, grant)| grant.allows(home, &to.name))
        };
        backend_ref_error((home, backend), granted, service)
    }

    /// Routes a request; `None` means 404. `draw` picks a number below the sum of the backend weights.
    ///
    /// Simplified: all listeners are considered, regardless of the request's port.
    pub fn lead(
        &self,
        program: &GatewayProgram,
        url: &Url,
        draw: impl FnOnce(u64) -> u64,
    ) -> Option<RouteDecision<'_>> {
        let request = RouteRequest { host: &url.host, path: &url.path, headers: &url.headers };
        let mut best: Option<(MatchScore, &RouteRules, &HttpRouteRule)> = None;
        for route in self.routes().filter(|route| route.is_for(&url.host)) {
            let hosts = self.hosts(program, route);
            for rule in &route.rules {
                let Some(fits) = rule.fits(&hosts, &request) else { continue };
                if best.as_ref().is_none_or(|(best_score, ..)| fits > *best_score) {
                    best = Some((fits, route, rule));
                }
            }
        }
        let (_, route, rule) = best?;
        if rule.redirects() {
            return Some(RouteDecision::Elsewhere);
        }
        let sum = rule.weight();
        let offset = if sum == 0 { 0 } else { draw(sum) };
        let Some(backend) = rule.backend_at(offset) else { return Some(RouteDecision::Nowhere) };
        let (by, service) = (route.key.clone(), backend.service(&route.key.namespace));
        let rule = format!("{}{}", url.host, rule.path()).into();
        Some(RouteDecision::To(MatchedRoute { kind: HTTP_ROUTE, by, rule, service }, backend))
    }

    /// Returns the hostnames for which a controller serves a route, across all listeners that accept the
    /// route.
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

fn set_or_remove<K: Ord, V>(map: &mut OrderedMap<K, V>, key: K, value: Option<V>) {
    match value {
        Some(value) => drop(map.insert(key, value)),
        None => drop(map.remove(&key)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use prova_api::Object;
    use serde_json::{Value, json};

    fn insert_object(table: &mut GatewayTable, kind: Kind, key: (&str, &str), spec: Value) {
        let json = json!({"metadata": {"namespace": key.0, "name": key.1}, "spec": spec});
        let Ok(Object::Stored(object)) = Object::from_json(kind, json) else { panic!("{kind}") };
        table.set(kind, &ObjectKey::new(key.0, key.1), Some(&object));
    }

    fn traefik_with_args(args: &[&str]) -> Option<GatewayProgram> {
        let containers = json!([{"name": "t", "image": "traefik:v3.5", "args": args}]);
        let pod = Object::from_json(Kind::Pod, json!({"spec": {"containers": containers}}));
        GatewayProgram::of(pod.expect("a pod").pod_spec().expect("a pod"))
    }

    #[test]
    fn traefik_gateway_support_requires_the_provider_flag() {
        assert_eq!(traefik_with_args(&[]), None);
        assert_eq!(traefik_with_args(&["--providers.kubernetesGateway=false"]), None);
        let default =
            traefik_with_args(&["--providers.kubernetesGateway"]).expect("it acts on them");
        assert_eq!(default.ports, [80]);
        let args = ["--entryPoints.web.address=:8000/tcp", "--providers.kubernetesgateway=true"];
        assert_eq!(traefik_with_args(&args).expect("it acts on them").ports, [8000]);
    }

    #[test]
    fn oldest_best_matching_route_wins() {
        let mut table = GatewayTable::default();
        insert_object(&mut table, GATEWAY_CLASS, ("", "c"), json!({"controllerName": TRAEFIK}));
        let listeners = json!([{"name": "web", "port": 80, "protocol": "HTTP"}]);
        let gateway = json!({"gatewayClassName": "c", "listeners": listeners});
        let route = |path: &str, to: &str| {
            json!({"parentRefs": [{"name": "g"}], "rules": [{"matches": [{"path": {"value": path}}],
                "backendRefs": [{"name": to, "port": 80}]}]})
        };
        insert_object(&mut table, HTTP_ROUTE, ("shop", "b"), route("/", "late"));
        insert_object(&mut table, HTTP_ROUTE, ("shop", "a"), route("/", "first"));
        insert_object(&mut table, HTTP_ROUTE, ("shop", "z"), route("/cart", "cart"));
        let program =
            traefik_with_args(&["--providers.kubernetesGateway"]).expect("it acts on them");
        let to = |table: &GatewayTable, url: &str| {
            let url = Url::read(url).expect("an address");
            match table.lead(&program, &url, |_| 0)? {
                RouteDecision::To(led, _) => Some(led.service.name.to_string()),
                RouteDecision::Elsewhere | RouteDecision::Nowhere => None,
            }
        };
        assert_eq!(to(&table, "a.example/"), None, "there is no such Gateway");
        insert_object(&mut table, GATEWAY, ("shop", "g"), gateway);
        assert_eq!(to(&table, "a.example/").as_deref(), Some("first"));
        assert_eq!(to(&table, "a.example/cart/7").as_deref(), Some("cart"));
    }
}

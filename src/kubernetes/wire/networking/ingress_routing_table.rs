//! Ingress routing: from a URL to a rule to a Service.

use std::sync::Arc;

use crate::kernel::OrderedMap;
use prova_api::ingress::{IngressBackend, IngressRules, PathRule, find_best_rule};
use prova_api::{Kind, ObjectKey, Str, Time, Unstructured};

use crate::images::reference::repository;

use super::ingress_annotations::{self, PathOptions};

#[doc(hidden)]
pub use crate::aliases::wire_ingress_routing_table::*;

/// The annotation that marks the default IngressClass.
const DEFAULT_CLASS: &str = "ingressclass.kubernetes.io/is-default-class";

/// Known ingress controllers: the image repository and the `spec.controller` value.
///
/// Simplified: flags that override the controller name are ignored.
/// Source: kubernetes/ingress-nginx:internal/ingress/controller/ingressclass/ingressclass.go
/// `DefaultControllerName`; traefik/traefik:pkg/provider/kubernetes/ingress/kubernetes.go
/// `traefikDefaultIngressClassController`; nginx/kubernetes-ingress:internal/k8s/controller.go
/// `IngressControllerName`.
const CONTROLLERS: &[(&str, &str)] = &[
    ("ingress-nginx/controller", ingress_annotations::CONTROLLER),
    ("traefik", "traefik.io/ingress-controller"),
    ("nginx/nginx-ingress", "nginx.org/ingress-controller"),
];

/// The controller name for `image`, or `None` if it is not an ingress controller.
pub fn controller_for_image(image: &str) -> Option<&'static str> {
    let repo = repository(image);
    CONTROLLERS.iter().find(|(image, _)| *image == repo).map(|(_, name)| *name)
}

/// The URL of a client request, such as `shop.example/cart`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Url {
    pub host: Str,
    /// The path; it begins with a slash.
    pub path: Str,
    /// Request headers, with lowercase names. Only Gateway API routes match on them.
    pub headers: Vec<(Str, Str)>,
}

impl Url {
    /// Parses a URL. The scheme is optional; ports and query strings are rejected.
    ///
    /// Simplified: TLS certificates are not checked.
    pub fn read(text: &str) -> Option<Url> {
        let text = text.strip_prefix("https://").or(text.strip_prefix("http://")).unwrap_or(text);
        let (host, path) = text.find('/').map_or((text, "/"), |at| text.split_at(at));
        let is_label = |part: &str| {
            let is_allowed = |ch: char| ch.is_ascii_alphanumeric() || ch == '-';
            !part.is_empty() && part.chars().all(is_allowed)
        };
        let is_valid = host.split('.').all(is_label) && !path.contains(['?', '#', ' ']);
        let (host, headers) = (host.to_ascii_lowercase().into(), Vec::new());
        is_valid.then(|| Url { host, path: path.into(), headers })
    }
}

/// The routing rule that a controller matched for a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchedRoute {
    /// Ingress, or a Gateway API route kind.
    pub kind: Kind,
    /// The object that contains the rule.
    pub by: ObjectKey,
    /// The rule's host and path; empty for the default backend.
    pub rule: Str,
    pub service: ObjectKey,
}

type ParsedIngress = Arc<(IngressRules, PathOptions)>;

/// The ingress controllers' cache of Ingresses and IngressClasses.
#[derive(Clone, Debug, Default)]
pub struct IngressTable {
    /// The Ingresses, sorted from oldest to newest.
    ingresses: OrderedMap<(Option<Time>, ObjectKey), ParsedIngress>,
    classes: OrderedMap<Str, IngressClassInfo>,
}

#[derive(Clone, Debug)]
struct IngressClassInfo {
    controller: Str,
    is_default: bool,
}

impl IngressTable {
    /// Inserts or updates an Ingress; `None` removes it.
    pub fn set_ingress(&mut self, key: &ObjectKey, ingress: Option<&Unstructured>) {
        self.ingresses.retain(|(_, existing), _| existing != key);
        let rules = ingress.and_then(|ingress| {
            let rules = IngressRules::of(ingress)?;
            let options =
                PathOptions::new(&ingress.metadata, rules.paths.iter().map(|rule| &rule.path));
            Some((ingress.metadata.creation_timestamp, (rules, options)))
        });
        if let Some((since, rules)) = rules {
            self.ingresses.insert((since, key.clone()), Arc::new(rules));
        }
    }

    /// Inserts or updates an IngressClass; `None` removes it.
    pub fn set_class(&mut self, name: &Str, class: Option<&Unstructured>) {
        self.classes.remove(name);
        if let Some(class) = class {
            let controller =
                class.at("/spec/controller").and_then(|value| value.as_str()).unwrap_or("");
            let annotation = class.metadata.annotations.get(DEFAULT_CLASS);
            let is_default = annotation.is_some_and(|value| value == "true");
            let class = IngressClassInfo { controller: controller.into(), is_default };
            self.classes.insert(name.clone(), class);
        }
    }

    /// Whether a controller acts on an Ingress.
    ///
    /// Simplified: an Ingress without a class gets the default one from the controller, and not from the
    /// admission plugin `DefaultIngressClass`.
    pub fn belongs(&self, ingress: &IngressRules, controller: &str) -> bool {
        match &ingress.class {
            Some(name) => {
                self.classes.get(name).is_some_and(|class| class.controller == controller)
            }
            None => {
                let mut classes = self.classes.values();
                classes.any(|class| class.is_default && class.controller == controller)
            }
        }
    }

    /// Routes a request for a controller, considering only the namespaces that it watches. `None` means 404.
    pub fn lead(
        &self,
        (controller, watches): (&str, &dyn Fn(&Str) -> bool),
        url: &Url,
    ) -> Option<(MatchedRoute, &IngressBackend)> {
        self.route((controller, watches), url).map(|(route, backend, _)| (route, backend))
    }

    /// Finds the route and the backend for a URL, and the rewritten path if the controller rewrites it.
    pub fn route(
        &self,
        (controller, watches): (&str, &dyn Fn(&Str) -> bool),
        url: &Url,
    ) -> Option<(MatchedRoute, &IngressBackend, Option<Str>)> {
        let entries = self.ingresses.values().map(AsRef::as_ref);
        let entries = entries.filter(|(ingress, _)| {
            self.belongs(ingress, controller) && watches(&ingress.key.namespace)
        });
        let by_regex = (controller == ingress_annotations::CONTROLLER)
            .then(|| match_by_regex(entries.clone(), url))
            .flatten();
        let (ingress, rule, backend) = match &by_regex {
            Some((ingress, rule, _)) => (*ingress, Some(*rule), &rule.backend),
            None => find_best_rule(entries.map(|(ingress, _)| ingress), (&url.host, &url.path))?,
        };
        let rule =
            rule.map(|rule| format!("{}{}", rule.host, rule.path).into()).unwrap_or_default();
        let (by, service) = (ingress.key.clone(), backend.service.clone());
        Some((
            MatchedRoute { kind: Kind::Ingress, by, rule, service },
            backend,
            by_regex.map(|(.., path)| path),
        ))
    }
}

/// Matches paths as regular expressions, longest first. ingress-nginx does this for all paths of a host if
/// any Ingress for that host enables regular expressions.
fn match_by_regex<'r>(
    entries: impl Iterator<Item = &'r (IngressRules, PathOptions)> + Clone,
    url: &Url,
) -> Option<(&'r IngressRules, &'r PathRule, Str)> {
    entries.clone().find(|(_, options)| options.uses_regex)?;
    let rules = entries.flat_map(|(ingress, options)| {
        ingress.paths.iter().enumerate().map(move |(index, rule)| (ingress, options, index, rule))
    });
    let host_score = |rule: &PathRule| {
        Some(
            PathRule { path: "/".into(), kind: Default::default(), ..rule.clone() }
                .fits(&url.host, "/")?
                .0,
        )
    };
    let best = rules.clone().filter_map(|(.., rule)| host_score(rule)).max()?;
    let of_host = rules.filter(|(.., rule)| host_score(rule) == Some(best));
    of_host.clone().find(|(_, options, ..)| options.uses_regex)?;
    let matching = of_host.filter_map(|(ingress, options, index, rule)| {
        Some((ingress, rule, options.forwarded_path((index, &rule.path), &url.path)?))
    });
    matching.min_by_key(|(_, rule, _)| std::cmp::Reverse(rule.path.len()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use prova_api::Object;
    use serde_json::{Value, json};

    fn unstructured_from_json(kind: Kind, json: Value) -> Arc<Unstructured> {
        let Ok(Object::Stored(object)) = Object::from_json(kind, json) else { panic!("{kind}") };
        object
    }

    #[test]
    fn url_is_parsed_into_host_and_path() {
        let parse = |text: &str| Url::read(text).map(|url| format!("{} {}", url.host, url.path));
        assert_eq!(parse("http://Shop.example/a/b").as_deref(), Some("shop.example /a/b"));
        assert_eq!(parse("shop.example").as_deref(), Some("shop.example /"));
        assert_eq!((parse(""), parse("shop example"), parse("a..b/")), (None, None, None));
    }

    #[test]
    fn controller_routes_only_ingresses_of_its_class() {
        let mut table = IngressTable::default();
        let class = |controller: &str| {
            unstructured_from_json(
                Kind::IngressClass,
                json!({"metadata": {"name": "c"}, "spec": {"controller": controller}}),
            )
        };
        let backend = json!({"service": {"name": "web", "port": {"number": 80}}});
        let ingress = unstructured_from_json(
            Kind::Ingress,
            json!({"metadata": {"namespace": "shop", "name": "i"},
                "spec": {"ingressClassName": "c", "defaultBackend": backend}}),
        );
        table.set_ingress(&ObjectKey::new("shop", "i"), Some(&ingress));
        let url = Url::read("shop.example").expect("an address");
        assert!(
            table.lead(("k8s.io/ingress-nginx", &|_| true), &url).is_none(),
            "there is no such class"
        );
        table.set_class(&"c".into(), Some(&class("k8s.io/ingress-nginx")));
        let (route, _) = table.lead(("k8s.io/ingress-nginx", &|_| true), &url).expect("a route");
        assert_eq!(route.service, ObjectKey::new("shop", "web"));
        assert!(table.lead(("traefik.io/ingress-controller", &|_| true), &url).is_none());
    }
}

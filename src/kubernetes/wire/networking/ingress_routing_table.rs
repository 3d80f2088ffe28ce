//! Ingress routing: from a URL to a rule to a Service.

use std::sync::Arc;

use crate::kernel::OrderedMap;
use prova_api::ingress::{IngressBackend, IngressRules, PathRule, find_best_rule};
use prova_api::{Kind, ObjectKey, Str, Time, Unstructured};

use crate::images::reference::repository;

use super::ingress_annotations::{self, PathOptions};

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

/// A request from a command such as `curl`. Redirects are returned to the command, whereas a scenario's
/// client follows them.
#[derive(Clone, Copy, Debug)]
pub struct CommandRequest<'a> {
    /// The path with its query.
    pub target: &'a str,
    pub is_tls: bool,
}

/// What ingress-nginx does instead of forwarding a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Interception {
    /// A status and a `Location`.
    Redirect(u16, String),
    /// The result depends on this annotation or path.
    NotSimulated(String),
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

    fn entries<'t>(
        &'t self,
        (controller, watches): (&str, &dyn Fn(&Str) -> bool),
    ) -> impl Iterator<Item = &'t (IngressRules, PathOptions)> + Clone {
        self.ingresses.values().map(AsRef::as_ref).filter(move |(ingress, _)| {
            self.belongs(ingress, controller) && watches(&ingress.key.namespace)
        })
    }

    /// Decides whether ingress-nginx answers a command's request itself.
    ///
    /// Simplified: the controller's ConfigMap is not read.
    /// Source: kubernetes/ingress-nginx:rootfs/etc/nginx/lua/lua_ingress.lua `redirect_to_https`.
    pub fn intercept(
        &self,
        program: (&str, &dyn Fn(&Str) -> bool),
        url: &Url,
        CommandRequest { target, is_tls }: CommandRequest<'_>,
    ) -> Option<Interception> {
        let entries =
            (program.0 == ingress_annotations::CONTROLLER).then(|| self.entries(program))?;
        let (rules, route) = (rules_of_host(entries.clone(), url), self.route(program, url));
        let matched = route
            .and_then(|(route, ..)| entries.clone().find(|(ingress, _)| ingress.key == route.by));
        let for_host = rules.iter().find_map(|entry| entry.options.unsimulated_for_hosts.as_ref());
        if let Some(what) = for_host.or_else(|| matched?.1.unsimulated.as_ref()) {
            return Some(Interception::NotSimulated(what.clone()));
        }
        // Like any nginx, the controller redirects `/api` to the location `/api/`.
        let has_path = |path: &str| rules.iter().any(|entry| entry.rule.path == path);
        if has_path(&format!("{}/", url.path))
            && !has_path(&url.path)
            && !rules.iter().any(HostRule::enforces_regex)
        {
            let (path, query) = target.split_at(target.find('?').unwrap_or(target.len()));
            let scheme = if is_tls { "https" } else { "http" };
            return Some(Interception::Redirect(
                301,
                format!("{scheme}://{}{path}/{query}", url.host),
            ));
        }
        let (_, options) =
            matched.filter(|_| !is_tls && !url.path.starts_with("/.well-known/acme-challenge"))?;
        let has_certificate =
            rules.iter().any(|entry| entry.options.has_tls && !entry.rule.host.is_empty());
        let target =
            target.strip_suffix('/').filter(|_| !options.preserve_trailing_slash).unwrap_or(target);
        (options.force_ssl_redirect || options.ssl_redirect && has_certificate)
            .then(|| Interception::Redirect(308, format!("https://{}{target}", url.host)))
    }

    /// Finds the route and the backend for a URL, and the rewritten path if the controller rewrites it.
    pub fn route(
        &self,
        (controller, watches): (&str, &dyn Fn(&Str) -> bool),
        url: &Url,
    ) -> Option<(MatchedRoute, &IngressBackend, Option<Str>)> {
        let entries = self.entries((controller, watches));
        let may_use_regex = controller == ingress_annotations::CONTROLLER
            && entries.clone().any(|(ingress, options)| {
                ingress.paths.iter().any(|rule| options.enforces_regex(rule))
            });
        let by_regex = may_use_regex
            .then(|| match_by_regex(&rules_of_host(entries.clone(), url), url))
            .flatten();
        let (ingress, rule, backend) = match &by_regex {
            Some((ingress, rule, _)) => (*ingress, Some(*rule), &rule.backend),
            None => {
                find_best_rule(entries.clone().map(|(ingress, _)| ingress), (&url.host, &url.path))?
            }
        };
        // In ingress-nginx, the rules of a host hide those of a wildcard host and those without a host.
        let is_hidden = |rule: &PathRule| {
            rule.host != url.host
                && rules_of_host(entries.clone(), url)
                    .iter()
                    .all(|entry| entry.rule.host != rule.host)
        };
        let (ingress, rule, backend) =
            if controller == ingress_annotations::CONTROLLER && rule.is_some_and(is_hidden) {
                let rules = rules_of_host(entries.clone(), url);
                rules.iter().find_map(|entry| {
                    Some((entry.ingress, None, entry.ingress.default.as_ref()?))
                })?
            } else {
                (ingress, rule, backend)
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

/// A rule, with its Ingress and its index among the rules of that Ingress.
struct HostRule<'r> {
    ingress: &'r IngressRules,
    options: &'r PathOptions,
    index: usize,
    rule: &'r PathRule,
}

impl HostRule<'_> {
    fn enforces_regex(&self) -> bool {
        self.options.enforces_regex(self.rule)
    }
}

/// The rules for the most specific host that matches a URL. ingress-nginx puts them into one `server` block.
fn rules_of_host<'r>(
    entries: impl Iterator<Item = &'r (IngressRules, PathOptions)> + Clone,
    url: &Url,
) -> Vec<HostRule<'r>> {
    let rules = entries.flat_map(|(ingress, options)| {
        ingress.paths.iter().enumerate().map(move |(index, rule)| HostRule {
            ingress,
            options,
            index,
            rule,
        })
    });
    let host_score = |entry: &HostRule<'_>| {
        let root = PathRule { path: "/".into(), kind: Default::default(), ..entry.rule.clone() };
        Some(root.fits(&url.host, "/")?.0)
    };
    let best = rules.clone().filter_map(|entry| host_score(&entry)).max();
    rules.filter(|entry| best.is_some() && host_score(entry) == best).collect()
}

/// Matches paths as regular expressions, longest first. ingress-nginx does this for all paths of a host if
/// any rule for that host enables regular expressions.
fn match_by_regex<'r>(
    rules: &[HostRule<'r>],
    url: &Url,
) -> Option<(&'r IngressRules, &'r PathRule, Str)> {
    rules.iter().find(|entry| entry.enforces_regex())?;
    let matching = rules.iter().filter_map(|&HostRule { ingress, options, index, rule }| {
        Some((ingress, rule, options.forwarded_path((index, rule), &url.path)?))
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

    /// Creates two Ingresses, one with the `Prefix` path `/api` and one with `path` and `annotations`. Then
    /// requests `target` over plain HTTP.
    fn request(path: (&str, &str), annotations: &str, target: &str) -> String {
        let mut table = IngressTable::default();
        let class =
            json!({"metadata": {"name": "c"}, "spec": {"controller": "k8s.io/ingress-nginx"}});
        table.set_class(&"c".into(), Some(&unstructured_from_json(Kind::IngressClass, class)));
        for (name, (kind, path), annotations) in
            [("api", ("Prefix", "/api"), ""), ("web", path, annotations)]
        {
            let paths =
                json!([{"path": path, "pathType": kind, "backend": {"service": {"name": name}}}]);
            let mut ingress = json!({"metadata": {"name": name}, "spec": {"ingressClassName": "c",
                "rules": [{"host": if annotations == "any-host" { "" } else { "h" }, "http": {"paths": paths}}]}});
            for (key, value) in annotations.split(' ').filter_map(|pair| pair.split_once('=')) {
                ingress["metadata"]["annotations"][format!("nginx.ingress.kubernetes.io/{key}")] =
                    value.into();
            }
            ingress["spec"]["tls"] =
                if annotations.starts_with("tls") { json!([{}]) } else { json!([]) };
            table.set_ingress(
                &ObjectKey::new("", name),
                Some(&unstructured_from_json(Kind::Ingress, ingress)),
            );
        }
        let url = Url::read(&format!("h{target}")).expect("a URL");
        let program: (&str, &dyn Fn(&Str) -> bool) = ("k8s.io/ingress-nginx", &|_| true);
        match (
            table.intercept(program, &url, CommandRequest { target, is_tls: false }),
            table.route(program, &url),
        ) {
            (Some(Interception::Redirect(status, url)), _) => format!("{status} {url}"),
            (Some(Interception::NotSimulated(_)), _) => "not simulated".to_owned(),
            (None, Some((route, _, path))) => {
                format!("{} {}", route.service.name, path.unwrap_or(url.path))
            }
            (None, None) => "404".to_owned(),
        }
    }

    #[test]
    fn annotations_and_paths_of_ingress_nginx_apply_or_are_not_simulated() {
        let (root, regex) = (("Prefix", "/"), "ImplementationSpecific");
        let rows = [
            (root, "rewrite-target=/", "/apiary", "web /apiary"),
            (root, "rewrite-target=/x", "/apiary", "api /apiary"),
            (("Prefix", "/v"), "rewrite-target=/v", "/v/a", "web /v"),
            ((regex, "/v[0-9]"), "use-regex=True", "/v1", "web /v1"),
            (("Prefix", "/v[0-9]"), "use-regex=true", "/v1", "not simulated"),
            ((regex, "/(?!api)(.*)"), "rewrite-target=/$1", "/shop", "not simulated"),
            (root, "rewrite-target=/$host", "/", "not simulated"),
            (root, "force-ssl-redirect=true", "/a/", "308 https://h/a"),
            (root, "tls", "/api", "308 https://h/api"),
            (root, "tls ssl-redirect=false", "/", "web /"),
            (("Prefix", "/v/"), "", "/v", "301 http://h/v/"),
            (root, "proxy-body-size=8m enable-cors=true", "/", "web /"),
            (root, "any-host", "/shop", "404"),
            (root, "mirror-target=x", "/", "not simulated"),
            (root, "auth-url=x", "/api", "api /api"),
            (root, "server-snippet=x", "/api", "not simulated"),
        ];
        for (path, annotations, target, expected) in rows {
            assert_eq!(request(path, annotations, target), expected, "{path:?} {annotations}");
        }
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

//! Ingress rules: maps the host and path of a request to a Service.
//!
//! Source: kubernetes/api:networking/v1/types.go, `IngressSpec` and below;
//! kubernetes/website:content/en/docs/concepts/services-networking/ingress.md.

use serde::Deserialize;

use crate::api::json_deserializer;
use crate::api::{IntOrString, ObjectKey, Service, Stored, Str};

/// The annotation that named the class before there were classes.
pub(crate) const OLDER_CLASS: &str = "kubernetes.io/ingress.class";

/// The rules of one Ingress.
#[derive(Clone, Debug)]
pub struct IngressRules {
    /// The Ingress.
    pub key: ObjectKey,
    /// Its class, as it names it; none: the cluster's default.
    pub class: Option<Str>,
    /// Who is asked when no rule fits.
    pub default: Option<Backend>,
    /// All paths of all its hosts.
    pub paths: Vec<PathRule>,
}

/// One path of one host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PathRule {
    /// The host; empty means every one. It may begin with `*.`, for one name more.
    pub host: Str,
    /// The path.
    pub path: Str,
    /// How it is compared.
    pub kind: PathKind,
    /// Where it leads.
    pub backend: Backend,
}

/// How the path of a rule is compared with that of a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
pub enum PathKind {
    /// It is the same.
    Exact,
    /// It begins with the same names between slashes.
    Prefix,
    /// As the controller likes. Simplified: it begins with the same letters, as ingress-nginx has it.
    #[default]
    ImplementationSpecific,
}

/// A port of a Service in the namespace of the rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Backend {
    /// The Service.
    pub service: ObjectKey,
    /// Its port, by number or by name.
    pub port: IntOrString,
}

impl Backend {
    /// The number of its port; none when the Service has no such port.
    #[must_use]
    pub fn port_of(&self, service: &Service) -> Option<i32> {
        let mut ports = service.spec.ports.iter();
        let found = ports.find(|own| match &self.port {
            IntOrString::Int(number) => own.port == *number,
            IntOrString::String(name) => own.name == *name,
        });
        found.map(|own| own.port)
    }
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
struct Spec {
    ingress_class_name: Option<Str>,
    default_backend: Option<Target>,
    rules: Option<Vec<Rule>>,
}

#[derive(Deserialize, Default)]
#[serde(default)]
struct Rule {
    host: Str,
    http: Option<Http>,
}

#[derive(Deserialize, Default)]
#[serde(default)]
struct Http {
    paths: Vec<Path>,
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
struct Path {
    path: Str,
    path_type: PathKind,
    backend: Target,
}

#[derive(Deserialize, Default)]
#[serde(default)]
struct Target {
    service: Option<ServiceTarget>,
}

#[derive(Deserialize, Default)]
#[serde(default)]
struct ServiceTarget {
    name: Str,
    port: PortTarget,
}

#[derive(Deserialize, Default)]
#[serde(default)]
struct PortTarget {
    name: Str,
    number: i32,
}

impl Target {
    /// None where it leads to something that is no Service.
    fn backend(self, namespace: &Str) -> Option<Backend> {
        let ServiceTarget { name, port } = self.service?;
        let port = if port.name.is_empty() {
            IntOrString::Int(port.number)
        } else {
            IntOrString::String(port.name)
        };
        Some(Backend { service: ObjectKey::new(namespace.clone(), name), port })
    }
}

impl IngressRules {
    /// The rules of a stored Ingress; none when it has another shape.
    #[must_use]
    pub fn of(ingress: &Stored) -> Option<Self> {
        let spec: Spec = json_deserializer::read(ingress.at("/spec")?).ok()?;
        let key = ingress.metadata.key();
        let older = || ingress.metadata.annotations.get(OLDER_CLASS).cloned();
        let mut paths = Vec::new();
        for Rule { host, http } in spec.rules.unwrap_or_default() {
            for Path { path, path_type, backend } in http.unwrap_or_default().paths {
                let backend = backend.backend(&key.namespace);
                let rule =
                    |backend| PathRule { host: host.clone(), path, kind: path_type, backend };
                paths.extend(backend.map(rule));
            }
        }
        Some(IngressRules {
            class: spec.ingress_class_name.or_else(older),
            default: spec.default_backend.and_then(|own| own.backend(&key.namespace)),
            paths,
            key,
        })
    }

    /// Every Service that it names.
    pub fn backends(&self) -> impl Iterator<Item = &Backend> {
        self.default.iter().chain(self.paths.iter().map(|own| &own.backend))
    }
}

/// How close the host is, whether the path is exact, and how long.
type Fit = (u8, bool, usize);

impl PathRule {
    /// How well it fits a request: the closest host counts first, then an exact path, then the longest;
    /// none when it does not fit.
    #[must_use]
    pub fn fits(&self, host: &str, path: &str) -> Option<Fit> {
        let host = match self.host.strip_prefix("*.") {
            _ if self.host.is_empty() => 0,
            Some(rest) if host.split_once('.').is_some_and(|(_, own)| own == rest) => 1,
            None if self.host.eq_ignore_ascii_case(host) => 2,
            Some(_) | None => return None,
        };
        let own = if self.path.is_empty() { "/" } else { self.path.as_str() };
        let fits = match self.kind {
            PathKind::Exact => own == path,
            PathKind::ImplementationSpecific => path.starts_with(own),
            PathKind::Prefix => {
                let own = own.trim_end_matches('/');
                path.strip_prefix(own).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            }
        };
        fits.then_some((host, self.kind == PathKind::Exact, own.len()))
    }
}

/// The rule that a request follows, among those of several Ingresses in the order of their age.
#[must_use]
pub fn rule_for<'r>(
    all: impl Iterator<Item = &'r IngressRules> + Clone,
    (host, path): (&str, &str),
) -> Option<(&'r IngressRules, Option<&'r PathRule>, &'r Backend)> {
    let mut best: Option<(Fit, &IngressRules, &PathRule)> = None;
    for own in all.clone() {
        for rule in &own.paths {
            let Some(fits) = rule.fits(host, path) else { continue };
            if best.is_none_or(|(known, ..)| fits > known) {
                best = Some((fits, own, rule));
            }
        }
    }
    if let Some((_, own, rule)) = best {
        return Some((own, Some(rule), &rule.backend));
    }
    let mut defaults = all.filter_map(|own| Some((own, None, own.default.as_ref()?)));
    defaults.next()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rule(host: &str, path: &str, kind: PathKind) -> PathRule {
        let backend =
            Backend { service: ObjectKey::new("default", "web"), port: IntOrString::Int(80) };
        PathRule { host: host.into(), path: path.into(), kind, backend }
    }

    /// Source: the table of examples in the page of the documentation.
    #[test]
    fn a_path_is_compared_name_by_name() {
        use PathKind::{Exact, Prefix};
        for (kind, own, path, fits) in [
            (Prefix, "/", "/all/paths", true),
            (Exact, "/foo", "/foo", true),
            (Exact, "/foo", "/foo/", false),
            (Exact, "/foo/", "/foo", false),
            (Prefix, "/foo", "/foo/", true),
            (Prefix, "/foo/", "/foo", true),
            (Prefix, "/aaa/bb", "/aaa/bbb", false),
            (Prefix, "/aaa/bbb", "/aaa/bbb/ccc", true),
            (Prefix, "/aaa/bbb", "/aaa/bbbxyz", false),
        ] {
            assert_eq!(
                rule("", own, kind).fits("a", path).is_some(),
                fits,
                "{kind:?} {own} {path}"
            );
        }
    }

    #[test]
    fn the_closest_host_comes_before_the_longest_path() {
        let fits =
            |host: &str, path: &str| rule(host, path, PathKind::Prefix).fits("bar.foo.com", "/a/b");
        assert!(fits("bar.foo.com", "/") > fits("*.foo.com", "/a/b"));
        assert!(fits("*.foo.com", "/") > fits("", "/a"));
        assert!(fits("", "/a/b") > fits("", "/a"));
        assert!(fits("*.com", "/").is_none(), "one name more, not two");
        let exact = rule("", "/a/b", PathKind::Exact).fits("bar.foo.com", "/a/b");
        assert!(exact > fits("", "/a/b"));
    }
}

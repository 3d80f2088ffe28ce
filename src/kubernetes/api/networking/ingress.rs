//! Ingress rules: maps the host and path of a request to a Service.
//!
//! Source: kubernetes/api:networking/v1/types.go, `IngressSpec` and below;
//! kubernetes/website:content/en/docs/concepts/services-networking/ingress.md.

use serde::Deserialize;

use crate::api::{IntOrString, ObjectKey, Service, Str, Unstructured, json_deserializer};

/// The annotation used before IngressClass was introduced.
pub(crate) const LEGACY_CLASS_ANNOTATION: &str = "kubernetes.io/ingress.class";

/// The rules of one Ingress.
#[derive(Clone, Debug)]
pub struct IngressRules {
    /// The namespace and name of the Ingress.
    pub key: ObjectKey,
    /// The class name. `None` means the cluster's default class.
    pub class: Option<Str>,
    /// The backend for requests that match no rule.
    pub default: Option<IngressBackend>,
    /// The path rules of all hosts.
    pub paths: Vec<PathRule>,
}

/// Maps a host and path to a backend.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PathRule {
    /// The host. Empty matches all hosts, and a leading `*.` matches exactly one label.
    pub host: Str,
    /// The path to match.
    pub path: Str,
    /// How the path is matched.
    pub kind: PathType,
    /// The backend to forward to.
    pub backend: IngressBackend,
}

/// How a request path is matched.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename = "PathKind")]
pub enum PathType {
    /// The path must be identical.
    Exact,
    /// The path must be a prefix, segment by segment.
    Prefix,
    /// Matching depends on the Ingress controller. Simplified: the path is matched as a string prefix, as in
    /// ingress-nginx.
    #[default]
    ImplementationSpecific,
}

/// A Service port in the Ingress's namespace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IngressBackend {
    /// The namespace and name of the Service.
    pub service: ObjectKey,
    /// The port number or name.
    pub port: IntOrString,
}

impl IngressBackend {
    /// Resolves the port number, or returns `None` if the Service has no such port.
    pub fn port_of(&self, service: &Service) -> Option<i32> {
        let mut ports = service.spec.ports.iter();
        let found = ports.find(|port| match &self.port {
            IntOrString::Int(number) => port.port == *number,
            IntOrString::String(name) => port.name == *name,
        });
        found.map(|port| port.port)
    }
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "Spec")]
struct IngressSpec {
    ingress_class_name: Option<Str>,
    default_backend: Option<IngressBackendJson>,
    rules: Option<Vec<IngressRuleJson>>,
}

#[derive(Deserialize, Default)]
#[serde(default)]
#[serde(rename = "Rule")]
struct IngressRuleJson {
    host: Str,
    http: Option<Http>,
}

#[derive(Deserialize, Default)]
#[serde(default)]
struct Http {
    paths: Vec<HttpIngressPath>,
}

#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "Path")]
struct HttpIngressPath {
    path: Str,
    path_type: PathType,
    backend: IngressBackendJson,
}

#[derive(Deserialize, Default)]
#[serde(default)]
#[serde(rename = "Target")]
struct IngressBackendJson {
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

impl IngressBackendJson {
    /// Returns `None` if the backend is not a Service.
    fn into_backend(self, namespace: &Str) -> Option<IngressBackend> {
        let ServiceTarget { name, port } = self.service?;
        let port = if port.name.is_empty() {
            IntOrString::Int(port.number)
        } else {
            IntOrString::String(port.name)
        };
        Some(IngressBackend { service: ObjectKey::new(namespace.clone(), name), port })
    }
}

impl IngressRules {
    /// Parses a stored Ingress. Returns `None` if it is malformed.
    pub fn of(ingress: &Unstructured) -> Option<Self> {
        let spec: IngressSpec = json_deserializer::read(ingress.at("/spec")?).ok()?;
        let key = ingress.metadata.key();
        let legacy = || ingress.metadata.annotations.get(LEGACY_CLASS_ANNOTATION).cloned();
        let mut paths = Vec::new();
        for IngressRuleJson { host, http } in spec.rules.unwrap_or_default() {
            for HttpIngressPath { path, path_type, backend } in http.unwrap_or_default().paths {
                let backend = backend.into_backend(&key.namespace);
                let rule =
                    |backend| PathRule { host: host.clone(), path, kind: path_type, backend };
                paths.extend(backend.map(rule));
            }
        }
        Some(IngressRules {
            class: spec.ingress_class_name.or_else(legacy),
            default: spec.default_backend.and_then(|target| target.into_backend(&key.namespace)),
            paths,
            key,
        })
    }

    /// Returns all backends, including the default one.
    pub fn backends(&self) -> impl Iterator<Item = &IngressBackend> {
        self.default.iter().chain(self.paths.iter().map(|rule| &rule.backend))
    }
}

/// The score of an Ingress rule: how specific its host is, whether its path is an exact match, and the length
/// of its path.
type IngressScore = (u8, bool, usize);

impl PathRule {
    /// Scores a request by host specificity, then exact path, then path length. Returns `None` if it does not
    /// match.
    pub fn fits(&self, host: &str, path: &str) -> Option<IngressScore> {
        let host = match self.host.strip_prefix("*.") {
            _ if self.host.is_empty() => 0,
            Some(rest) if host.split_once('.').is_some_and(|(_, domain)| domain == rest) => 1,
            None if self.host.eq_ignore_ascii_case(host) => 2,
            Some(_) | None => return None,
        };
        let pattern = if self.path.is_empty() { "/" } else { self.path.as_str() };
        let matched = match self.kind {
            PathType::Exact => pattern == path,
            PathType::ImplementationSpecific => path.starts_with(pattern),
            PathType::Prefix => {
                let pattern = pattern.trim_end_matches('/');
                path.strip_prefix(pattern)
                    .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            }
        };
        matched.then_some((host, self.kind == PathType::Exact, pattern.len()))
    }
}

/// Finds the best rule for a request. The Ingresses must be sorted by age.
pub fn find_best_rule<'r>(
    ingresses: impl Iterator<Item = &'r IngressRules> + Clone,
    (host, path): (&str, &str),
) -> Option<(&'r IngressRules, Option<&'r PathRule>, &'r IngressBackend)> {
    let mut best: Option<(IngressScore, &IngressRules, &PathRule)> = None;
    for ingress in ingresses.clone() {
        for rule in &ingress.paths {
            let Some(score) = rule.fits(host, path) else { continue };
            if best.is_none_or(|(best_score, ..)| score > best_score) {
                best = Some((score, ingress, rule));
            }
        }
    }
    if let Some((_, ingress, rule)) = best {
        return Some((ingress, Some(rule), &rule.backend));
    }
    let mut defaults =
        ingresses.filter_map(|ingress| Some((ingress, None, ingress.default.as_ref()?)));
    defaults.next()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn make_rule(host: &str, path: &str, kind: PathType) -> PathRule {
        let backend = IngressBackend {
            service: ObjectKey::new("default", "web"),
            port: IntOrString::Int(80),
        };
        PathRule { host: host.into(), path: path.into(), kind, backend }
    }

    /// Source: the table of examples in the Ingress documentation.
    #[test]
    fn paths_match_segment_by_segment() {
        use PathType::{Exact, Prefix};
        for (kind, pattern, path, matched) in [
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
                make_rule("", pattern, kind).fits("a", path).is_some(),
                matched,
                "{kind:?} {pattern} {path}"
            );
        }
    }

    #[test]
    fn host_specificity_outranks_path_length() {
        let score = |host: &str, path: &str| {
            make_rule(host, path, PathType::Prefix).fits("bar.foo.com", "/a/b")
        };
        assert!(score("bar.foo.com", "/") > score("*.foo.com", "/a/b"));
        assert!(score("*.foo.com", "/") > score("", "/a"));
        assert!(score("", "/a/b") > score("", "/a"));
        assert!(score("*.com", "/").is_none(), "one name more, not two");
        let exact = make_rule("", "/a/b", PathType::Exact).fits("bar.foo.com", "/a/b");
        assert!(exact > score("", "/a/b"));
    }
}

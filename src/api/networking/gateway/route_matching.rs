//! Matches a request to the most specific route rule.
//!
//! Source: kubernetes-sigs/gateway-api:apis/v1/httproute_types.go `HTTPRouteRule.Matches`, `HTTPPathMatch`,
//! `HTTPHeaderMatch`.

use std::sync::OnceLock;

use regex_lite::Regex;
use serde::Deserialize;

use super::route_attachment::is_within;
use crate::api::Str;

/// What a client asks for.
///
/// Simplified: it always reads (`GET`), and has no question behind its path.
#[derive(Clone, Copy, Debug)]
pub struct Request<'r> {
    /// The host.
    pub host: &'r str,
    /// The path; it begins with a slash.
    pub path: &'r str,
    /// What it says of itself, by names in lower case.
    pub headers: &'r [(Str, Str)],
}

/// How well something fits a request, the most important first.
pub type Fit = (HostFit, PathFit);

/// Letters of a host without a wildcard, then letters of any host.
type HostFit = (usize, usize);

/// The kind of the path, its length, a method, how many headers.
type PathFit = (u8, usize, bool, usize);

/// Conditions that hold together.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Match {
    path: Path,
    method: Option<Str>,
    headers: Vec<Header>,
    query_params: Vec<Header>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(default)]
struct Path {
    #[serde(rename = "type")]
    kind: PathKind,
    value: Str,
    #[serde(skip)]
    pattern: Pattern,
}

impl Default for Path {
    fn default() -> Self {
        let pattern = Pattern::default();
        Path { kind: PathKind::PathPrefix, value: arcstr::literal!("/"), pattern }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
enum PathKind {
    Exact,
    #[default]
    PathPrefix,
    RegularExpression,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Header {
    #[serde(rename = "type")]
    kind: HeaderKind,
    name: Str,
    value: Str,
    #[serde(skip)]
    pattern: Pattern,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
enum HeaderKind {
    #[default]
    Exact,
    RegularExpression,
}

/// A regular expression, read when it is needed first. One that cannot be read fits nothing.
#[derive(Clone, Debug, Default)]
struct Pattern(OnceLock<Option<Regex>>);

impl Pattern {
    fn fits(&self, written: &str, text: &str) -> bool {
        let own = self.0.get_or_init(|| Regex::new(written).ok());
        own.as_ref().is_some_and(|own| own.is_match(text))
    }
}

impl Path {
    /// Which kind of path comes first. The specification leaves regular expressions to the controller.
    /// Source: traefik/traefik:pkg/provider/kubernetes/gateway/httproute.go `buildPathRule`.
    fn rank(&self) -> u8 {
        match self.kind {
            PathKind::Exact => 3,
            PathKind::PathPrefix if self.value != "/" => 2,
            PathKind::RegularExpression => 1,
            PathKind::PathPrefix => 0,
        }
    }

    fn fits(&self, path: &str) -> bool {
        match self.kind {
            PathKind::Exact => self.value == path,
            PathKind::RegularExpression => self.pattern.fits(&self.value, path),
            PathKind::PathPrefix => {
                let own = self.value.trim_end_matches('/');
                path.strip_prefix(own).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            }
        }
    }
}

impl Header {
    fn fits(&self, headers: &[(Str, Str)]) -> bool {
        let mut all = headers.iter().filter(|(name, _)| self.name.eq_ignore_ascii_case(name));
        all.any(|(_, value)| match self.kind {
            HeaderKind::Exact => self.value == *value,
            HeaderKind::RegularExpression => self.pattern.fits(&self.value, value),
        })
    }
}

impl Match {
    /// How well it fits a request; none when it does not.
    fn fits(&self, request: &Request<'_>) -> Option<PathFit> {
        let fits = self.path.fits(request.path)
            && self.method.as_ref().is_none_or(|own| own == "GET")
            && self.headers.iter().all(|own| own.fits(request.headers))
            && self.query_params.is_empty();
        let (rank, long) = (self.path.rank(), self.path.value.len());
        fits.then(|| (rank, long, self.method.is_some(), self.headers.len()))
    }
}

impl super::RouteRules {
    /// Whether its own hosts let a request in.
    #[must_use]
    pub fn is_for(&self, host: &str) -> bool {
        let mut own = self.hostnames.iter();
        self.hostnames.is_empty() || own.any(|own| host_fits(own, host).is_some())
    }
}

impl super::Rule {
    /// How well it fits a request that comes to one of these hosts; none when it does not.
    #[must_use]
    pub fn fits(&self, hosts: &[Str], request: &Request<'_>) -> Option<Fit> {
        let host = hosts.iter().filter_map(|own| host_fits(own, request.host)).max()?;
        let every = [Match::default()];
        let own = if self.matches.is_empty() { &every[..] } else { &self.matches };
        let path = own.iter().filter_map(|own| own.fits(request)).max()?;
        Some((host, path))
    }

    /// The path of its first match, to name it by.
    #[must_use]
    pub fn path(&self) -> &str {
        self.matches.first().map_or("/", |own| own.path.value.as_str())
    }
}

fn host_fits(own: &str, host: &str) -> Option<HostFit> {
    match own {
        "" => Some((0, 0)),
        own if own.eq_ignore_ascii_case(host) => Some((own.len(), own.len())),
        own => is_within(host, own).then_some((0, own.len())),
    }
}

#[cfg(test)]
mod tests {
    use super::super::Rule;
    use super::*;
    use serde_json::{Value, json};

    fn fit(hosts: &[&str], matches: Value) -> Option<Fit> {
        let rule: Rule = serde_json::from_value(json!({"matches": matches})).expect("a rule");
        let hosts: Vec<Str> = hosts.iter().copied().map(Str::from).collect();
        let headers = [("version".into(), "two".into())];
        let request = Request { host: "a.shop.example", path: "/cart/7", headers: &headers };
        rule.fits(&hosts, &request)
    }

    #[test]
    fn the_rule_that_says_most_comes_first() {
        let path = |kind: &str, value: &str| json!({"path": {"type": kind, "value": value}});
        let best_first = [
            fit(&["a.shop.example"], json!([path("PathPrefix", "/")])),
            fit(&["*.shop.example"], json!([path("Exact", "/cart/7")])),
            fit(&["*.example"], json!([path("Exact", "/cart/7")])),
            fit(&[""], json!([path("Exact", "/cart/7")])),
            fit(&[""], json!([path("PathPrefix", "/cart/")])),
            fit(&[""], json!([path("PathPrefix", "/cart")])),
            fit(&[""], json!([path("RegularExpression", "/cart/[0-9]+")])),
            fit(&[""], json!([{"method": "GET"}])),
            fit(&[""], json!([{"headers": [{"name": "Version", "value": "two"}]}])),
            fit(&[""], json!([])),
        ];
        assert!(best_first.iter().all(Option::is_some), "{best_first:?}");
        assert!(best_first.is_sorted_by(|one, two| one > two), "{best_first:?}");
    }

    #[test]
    fn all_conditions_of_a_match_hold_or_it_does_not_fit() {
        let header = |kind: &str, value: &str| json!([{"headers": [{"type": kind, "name": "version", "value": value}]}]);
        assert!(fit(&[""], header("Exact", "one")).is_none());
        assert!(fit(&[""], header("RegularExpression", "^t.o$")).is_some());
        assert!(fit(&["shop.example"], json!([])).is_none());
        assert!(fit(&["*.a.shop.example"], json!([])).is_none());
        assert!(fit(&[""], json!([{"path": {"value": "/car"}}])).is_none(), "name by name");
        assert!(fit(&[""], json!([{"queryParams": [{"name": "a", "value": "b"}]}])).is_none());
        assert!(fit(&[""], json!([{"path": {"value": "/x"}}, {}])).is_some(), "one is enough");
    }
}

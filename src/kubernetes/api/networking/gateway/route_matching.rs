//! Matches a request to the most specific route rule.
//!
//! Source: kubernetes-sigs/gateway-api:apis/v1/httproute_types.go `HTTPRouteRule.Matches`, `HTTPPathMatch`,
//! `HTTPHeaderMatch`.

use std::sync::OnceLock;

use regex_lite::Regex;
use serde::Deserialize;

use super::route_attachment::matches_wildcard;
use crate::api::Str;

/// An HTTP request to match against routes.
///
/// Simplified: the method is always `GET`, and there is no query string.
#[derive(Clone, Copy, Debug)]
pub struct RouteRequest<'r> {
    /// The requested host.
    pub host: &'r str,
    /// The path; it begins with a slash.
    pub path: &'r str,
    /// The request headers, with lowercase names.
    pub headers: &'r [(Str, Str)],
}

/// The specificity of a match, compared lexicographically.
pub type MatchScore = (HostScore, PathScore);

/// The score of a hostname match. Scores are compared by the length of an exactly matching hostname first,
/// and then by the length of any matching hostname.
type HostScore = (usize, usize);

/// The score of a route match: the precedence of the path type, the path length, whether a method is
/// specified, and the number of headers.
type PathScore = (u8, usize, bool, usize);

/// A set of conditions, all of which a request must satisfy.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
#[serde(rename = "Match")]
pub struct HttpRouteMatch {
    path: HttpPathMatch,
    method: Option<Str>,
    headers: Vec<HttpHeaderMatch>,
    query_params: Vec<HttpHeaderMatch>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(default)]
#[serde(rename = "Path")]
struct HttpPathMatch {
    #[serde(rename = "type")]
    kind: PathMatchType,
    value: Str,
    #[serde(skip)]
    pattern: LazyRegex,
}

impl Default for HttpPathMatch {
    fn default() -> Self {
        let pattern = LazyRegex::default();
        HttpPathMatch { kind: PathMatchType::PathPrefix, value: arcstr::literal!("/"), pattern }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename = "PathKind")]
enum PathMatchType {
    Exact,
    #[default]
    PathPrefix,
    RegularExpression,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
#[serde(rename = "Header")]
struct HttpHeaderMatch {
    #[serde(rename = "type")]
    kind: HeaderKind,
    name: Str,
    value: Str,
    #[serde(skip)]
    pattern: LazyRegex,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
enum HeaderKind {
    #[default]
    Exact,
    RegularExpression,
}

/// A regular expression that is compiled on first use. An invalid one matches nothing.
#[derive(Clone, Debug, Default)]
struct LazyRegex(OnceLock<Option<Regex>>);

impl LazyRegex {
    fn is_match(&self, source: &str, text: &str) -> bool {
        let regex = self.0.get_or_init(|| Regex::new(source).ok());
        regex.as_ref().is_some_and(|regex| regex.is_match(text))
    }
}

impl HttpPathMatch {
    /// Returns the precedence of the path type. The precedence of regular expressions is
    /// implementation-specific.
    /// Source: traefik/traefik:pkg/provider/kubernetes/gateway/httproute.go `buildPathRule`.
    fn precedence(&self) -> u8 {
        match self.kind {
            PathMatchType::Exact => 3,
            PathMatchType::PathPrefix if self.value != "/" => 2,
            PathMatchType::RegularExpression => 1,
            PathMatchType::PathPrefix => 0,
        }
    }

    fn matches(&self, path: &str) -> bool {
        match self.kind {
            PathMatchType::Exact => self.value == path,
            PathMatchType::RegularExpression => self.pattern.is_match(&self.value, path),
            PathMatchType::PathPrefix => {
                let prefix = self.value.trim_end_matches('/');
                path.strip_prefix(prefix)
                    .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            }
        }
    }
}

impl HttpHeaderMatch {
    fn matches(&self, headers: &[(Str, Str)]) -> bool {
        let mut named = headers.iter().filter(|(name, _)| self.name.eq_ignore_ascii_case(name));
        named.any(|(_, value)| match self.kind {
            HeaderKind::Exact => self.value == *value,
            HeaderKind::RegularExpression => self.pattern.is_match(&self.value, value),
        })
    }
}

impl HttpRouteMatch {
    /// Returns `None` if the request does not match.
    fn match_score(&self, request: &RouteRequest<'_>) -> Option<PathScore> {
        let matched = self.path.matches(request.path)
            && self.method.as_ref().is_none_or(|method| method == "GET")
            && self.headers.iter().all(|header| header.matches(request.headers))
            && self.query_params.is_empty();
        let (rank, length) = (self.path.precedence(), self.path.value.len());
        matched.then(|| (rank, length, self.method.is_some(), self.headers.len()))
    }
}

impl super::RouteRules {
    /// Whether the route's hostnames match `host`.
    pub fn is_for(&self, host: &str) -> bool {
        let mut hostnames = self.hostnames.iter();
        self.hostnames.is_empty() || hostnames.any(|pattern| host_score(pattern, host).is_some())
    }
}

impl super::HttpRouteRule {
    /// Returns the rule's best score for a request on one of `hosts`, or `None` if it does not match.
    pub fn fits(&self, hosts: &[Str], request: &RouteRequest<'_>) -> Option<MatchScore> {
        let host = hosts.iter().filter_map(|pattern| host_score(pattern, request.host)).max()?;
        let match_all = [HttpRouteMatch::default()];
        let matches = if self.matches.is_empty() { &match_all[..] } else { &self.matches };
        let path = matches.iter().filter_map(|entry| entry.match_score(request)).max()?;
        Some((host, path))
    }

    /// Returns the path of the rule's first match condition, for display.
    pub fn path(&self) -> &str {
        self.matches.first().map_or("/", |entry| entry.path.value.as_str())
    }
}

fn host_score(pattern: &str, host: &str) -> Option<HostScore> {
    match pattern {
        "" => Some((0, 0)),
        pattern if pattern.eq_ignore_ascii_case(host) => Some((pattern.len(), pattern.len())),
        pattern => matches_wildcard(host, pattern).then_some((0, pattern.len())),
    }
}

#[cfg(test)]
mod tests {
    use super::super::HttpRouteRule;
    use super::*;
    use serde_json::{Value, json};

    fn score_rule(hosts: &[&str], matches: Value) -> Option<MatchScore> {
        let rule: HttpRouteRule =
            serde_json::from_value(json!({"matches": matches})).expect("a rule");
        let hosts: Vec<Str> = hosts.iter().copied().map(Str::from).collect();
        let headers = [("version".into(), "two".into())];
        let request = RouteRequest { host: "a.shop.example", path: "/cart/7", headers: &headers };
        rule.fits(&hosts, &request)
    }

    #[test]
    fn more_specific_rules_score_higher() {
        let path = |kind: &str, value: &str| json!({"path": {"type": kind, "value": value}});
        let best_first = [
            score_rule(&["a.shop.example"], json!([path("PathPrefix", "/")])),
            score_rule(&["*.shop.example"], json!([path("Exact", "/cart/7")])),
            score_rule(&["*.example"], json!([path("Exact", "/cart/7")])),
            score_rule(&[""], json!([path("Exact", "/cart/7")])),
            score_rule(&[""], json!([path("PathPrefix", "/cart/")])),
            score_rule(&[""], json!([path("PathPrefix", "/cart")])),
            score_rule(&[""], json!([path("RegularExpression", "/cart/[0-9]+")])),
            score_rule(&[""], json!([{"method": "GET"}])),
            score_rule(&[""], json!([{"headers": [{"name": "Version", "value": "two"}]}])),
            score_rule(&[""], json!([])),
        ];
        assert!(best_first.iter().all(Option::is_some), "{best_first:?}");
        assert!(best_first.is_sorted_by(|a, b| a > b), "{best_first:?}");
    }

    #[test]
    fn all_conditions_of_a_match_must_be_met() {
        let header = |kind: &str, value: &str| json!([{"headers": [{"type": kind, "name": "version", "value": value}]}]);
        assert!(score_rule(&[""], header("Exact", "one")).is_none());
        assert!(score_rule(&[""], header("RegularExpression", "^t.o$")).is_some());
        assert!(score_rule(&["shop.example"], json!([])).is_none());
        assert!(score_rule(&["*.a.shop.example"], json!([])).is_none());
        assert!(score_rule(&[""], json!([{"path": {"value": "/car"}}])).is_none(), "by segment");
        assert!(
            score_rule(&[""], json!([{"queryParams": [{"name": "a", "value": "b"}]}])).is_none()
        );
        assert!(
            score_rule(&[""], json!([{"path": {"value": "/x"}}, {}])).is_some(),
            "one is enough"
        );
    }
}

//! The annotations with which ingress-nginx changes its routing.
//!
//! Source: kubernetes.github.io/ingress-nginx/user-guide/ingress-path-matching and examples/rewrite.

use regex_lite::{Regex, RegexBuilder};

use prova_api::{ObjectMeta, Str};

/// The `spec.controller` of ingress-nginx.
pub(crate) const CONTROLLER: &str = "k8s.io/ingress-nginx";
const PREFIX: &str = "nginx.ingress.kubernetes.io/";
/// The prefixes of the annotations that affect routing or access control and are not simulated.
const UNSIMULATED: [&str; 19] = [
    "allowlist-source-range",
    "app-root",
    "auth-",
    "backend-protocol",
    "canary",
    "configuration-snippet",
    "custom-http-errors",
    "default-backend",
    "denylist-source-range",
    "from-to-www-redirect",
    "limit-r",
    "permanent-redirect",
    "server-alias",
    "server-snippet",
    "ssl-passthrough",
    "stream-snippet",
    "temporal-redirect",
    "upstream-vhost",
    "whitelist-source-range",
];

/// The first annotation of an Ingress that changes its routing and is not simulated.
pub fn unsimulated_annotation(meta: &ObjectMeta) -> Option<&Str> {
    meta.annotations.iter().find_map(|(name, value)| {
        let rest =
            name.strip_prefix(PREFIX).filter(|_| !["false", "HTTP"].contains(&value.as_str()))?;
        UNSIMULATED.iter().any(|start| rest.starts_with(start)).then_some(name)
    })
}

/// The path matching and rewrite settings from the annotations of one Ingress.
#[derive(Clone, Debug, Default)]
pub(crate) struct PathOptions {
    /// Whether all paths of this Ingress's hosts are treated as regular expressions, including the paths of
    /// other Ingresses.
    pub(crate) uses_regex: bool,
    rewrite_target: Option<Str>,
    /// The compiled regular expression of each path, or `None` if the path has no special characters.
    patterns: Vec<Option<Regex>>,
}

impl PathOptions {
    pub(crate) fn new<'p>(meta: &ObjectMeta, paths: impl Iterator<Item = &'p Str>) -> PathOptions {
        let get = |name: &str| meta.annotations.get(format!("{PREFIX}{name}").as_str());
        let rewrite_target = get("rewrite-target").filter(|target| !target.is_empty()).cloned();
        let pattern = |path: &Str| {
            let is_special =
                path.contains(|ch: char| !ch.is_ascii_alphanumeric() && !"/-_".contains(ch));
            is_special.then(|| {
                RegexBuilder::new(&format!("^{path}")).case_insensitive(true).build().ok()
            })?
        };
        let uses_regex =
            rewrite_target.is_some() || get("use-regex").is_some_and(|value| value == "true");
        PathOptions { uses_regex, rewrite_target, patterns: paths.map(pattern).collect() }
    }

    /// Matches `path` against the rule at this index as a regular expression. Returns the path to send to the
    /// backend, or `None` if the rule does not match.
    pub(crate) fn forwarded_path(&self, (index, rule): (usize, &str), path: &Str) -> Option<Str> {
        let groups = match self.patterns.get(index)? {
            Some(pattern) => Some(pattern.captures(path)?),
            None => path
                .get(..rule.len())
                .filter(|start| start.eq_ignore_ascii_case(rule))
                .map(|_| None)?,
        };
        // If the rewrite target equals the rule's path, the path is not rewritten.
        let Some(target) = self.rewrite_target.as_ref().filter(|target| *target != rule) else {
            return Some(path.clone());
        };
        let rewritten = (1..10).fold(target.to_string(), |text, number| {
            let group = groups.as_ref().and_then(|groups| groups.get(number));
            text.replace(&format!("${number}"), group.map_or("", |group| group.as_str()))
        });
        Some(rewritten.into())
    }
}

//! The annotations and paths with which ingress-nginx changes its routing.
//!
//! Source: kubernetes/ingress-nginx:internal/ingress/annotations/rewrite/main.go and
//! internal/ingress/controller/{location,template/template}.go.

use regex_lite::{Regex, RegexBuilder};

use prova_api::ingress::{PathRule, PathType};
use prova_api::{ObjectMeta, Str};

use crate::images::reference::contains_word;

/// The `spec.controller` of ingress-nginx.
pub(crate) const CONTROLLER: &str = "k8s.io/ingress-nginx";
const PREFIX: &str = "nginx.ingress.kubernetes.io/";
/// The annotations that are supported with any value, because they are simulated or change neither the
/// backend nor the status. Clients keep no cookies, so session affinity has no effect.
const WITH_ANY_VALUE: &str = "affinity affinity-mode connection-proxy-header enable-access-log enable-cors \
    enable-rewrite-log force-ssl-redirect http2-push-preload preserve-trailing-slash proxy-buffering \
    proxy-connect-timeout proxy-cookie-domain proxy-cookie-path proxy-http-version proxy-next-upstream \
    proxy-next-upstream-timeout proxy-next-upstream-tries proxy-request-buffering proxy-send-timeout \
    ssl-prefer-server-ciphers ssl-redirect use-regex websocket-services x-forwarded-prefix";
/// The prefixes of the annotations that also affect the other Ingresses of a host.
const HOST_WIDE: [&str; 6] = ["app-root", "auth-tls-", "canary", "from-to-www", "server-", "ssl-"];

/// Parses a Boolean as Go's `strconv.ParseBool` does.
fn parse_bool(text: &str) -> Option<bool> {
    let is_true = contains_word("1 t T true TRUE True", text);
    (is_true || contains_word("0 f F false FALSE False", text)).then_some(is_true)
}

fn has_only(text: &str, others: &str) -> bool {
    text.chars().all(|ch| ch.is_ascii_alphanumeric() || others.contains(ch))
}

fn is_simulated(name: &str, value: &str) -> bool {
    match name {
        "backend-protocol" => value.eq_ignore_ascii_case("HTTP"),
        "load-balance" => value == "round_robin",
        "client-body-buffer-size"
        | "proxy-body-size"
        | "proxy-buffer-size"
        | "proxy-max-temp-file-size" => value
            .strip_suffix(['k', 'K', 'm', 'M', 'g', 'G'])
            .unwrap_or(value)
            .parse::<u64>()
            .is_ok(),
        // The controller's timeouts are not simulated, and a short one may end a slow request.
        "proxy-read-timeout" => !value.parse::<i64>().is_ok_and(|seconds| seconds < 10),
        "rewrite-target" => {
            let is_group = |rest: &str| rest.starts_with(|ch| ('1'..='9').contains(&ch));
            (value.is_empty() || value.starts_with(['/', '$']))
                && has_only(value, "/-._~:$")
                && value.split('$').skip(1).all(is_group)
        }
        "canary" | "from-to-www-redirect" | "service-upstream" | "ssl-passthrough" => {
            parse_bool(value) == Some(false)
        }
        _ => {
            contains_word(WITH_ANY_VALUE, name)
                || name.starts_with("cors-")
                || name.starts_with("session-cookie-")
                || name.starts_with("enable-") && parse_bool(value) == Some(false)
        }
    }
}

/// The annotations of an Ingress that may change its routing and are not simulated.
pub fn unsimulated_annotations(meta: &ObjectMeta) -> impl Iterator<Item = &Str> {
    meta.annotations.iter().filter_map(|(name, value)| {
        (!is_simulated(name.strip_prefix(PREFIX)?, value)).then_some(name)
    })
}

/// The first path of an Ingress that needs PCRE, or that only some installations accept: the admission
/// webhook refuses a regular expression unless its type is `ImplementationSpecific`.
///
/// Source: kubernetes/ingress-nginx:internal/ingress/inspector/inspector.go `ValidatePathType`.
pub fn unsimulated_path(meta: &ObjectMeta) -> Option<&str> {
    let is_regex =
        annotation(meta, "rewrite-target").is_some() || flag(meta, "use-regex") == Some(true);
    let rules = meta.rest.at("/spec/rules")?.as_array()?;
    rules.iter().filter_map(|rule| rule["http"]["paths"].as_array()).flatten().find_map(|entry| {
        let path = entry["path"].as_str().filter(|path| !has_only(path, "/-_."))?;
        let is_known = || entry["pathType"] == "ImplementationSpecific" && compile(path).is_some();
        ((is_regex || path.contains("(?")) && !is_known()).then_some(path)
    })
}

/// The first `Prefix` or `Exact` path with a character such as `*`, which matches only itself there. By
/// default, the admission webhook of ingress-nginx refuses the whole Ingress for it.
///
/// Source: kubernetes/ingress-nginx:internal/ingress/inspector/inspector.go `ValidatePathType`.
pub fn refused_path(meta: &ObjectMeta) -> Option<&str> {
    let rules = meta.rest.at("/spec/rules")?.as_array()?;
    let entries = rules.iter().filter_map(|rule| rule["http"]["paths"].as_array()).flatten();
    let literal = entries.filter(|entry| entry["pathType"] != "ImplementationSpecific");
    literal.filter_map(|entry| entry["path"].as_str()).find(|path| !has_only(path, "/-_."))
}

fn annotation<'m>(meta: &'m ObjectMeta, name: &str) -> Option<&'m Str> {
    meta.annotations.get(format!("{PREFIX}{name}").as_str()).filter(|value| !value.is_empty())
}

fn flag(meta: &ObjectMeta, name: &str) -> Option<bool> {
    parse_bool(annotation(meta, name)?)
}

fn compile(path: &str) -> Option<Regex> {
    RegexBuilder::new(&format!("^{path}")).case_insensitive(true).build().ok()
}

/// The path matching, rewrite and redirect settings of one Ingress.
#[derive(Clone, Debug, Default)]
pub(crate) struct PathOptions {
    uses_regex: bool,
    rewrite_target: Option<Str>,
    /// The compiled regular expression of each path, or `None` if the path has no special characters.
    patterns: Vec<Option<Regex>>,
    /// Whether the Ingress has `spec.tls`. Its hosts then have a certificate, possibly the default one.
    pub(crate) has_tls: bool,
    pub(crate) ssl_redirect: bool,
    pub(crate) force_ssl_redirect: bool,
    pub(crate) preserve_trailing_slash: bool,
    /// An annotation or path that is not simulated.
    pub(crate) unsimulated: Option<String>,
    /// An annotation or path that is not simulated and also affects other Ingresses with the same hosts.
    pub(crate) unsimulated_for_hosts: Option<String>,
}

impl PathOptions {
    pub(crate) fn new<'p>(meta: &ObjectMeta, paths: impl Iterator<Item = &'p Str>) -> PathOptions {
        let is_host_wide =
            |name: &&Str| HOST_WIDE.iter().any(|start| name[PREFIX.len()..].starts_with(start));
        let for_hosts = unsimulated_annotations(meta).find(is_host_wide).map(Str::as_str);
        let tls = meta.rest.at("/spec/tls").and_then(|entries| entries.as_array());
        PathOptions {
            uses_regex: flag(meta, "use-regex") == Some(true),
            rewrite_target: annotation(meta, "rewrite-target").cloned(),
            patterns: paths.map(|path| (!has_only(path, "/-_")).then(|| compile(path))?).collect(),
            has_tls: tls.is_some_and(|entries| !entries.is_empty()),
            ssl_redirect: flag(meta, "ssl-redirect") != Some(false),
            force_ssl_redirect: flag(meta, "force-ssl-redirect") == Some(true),
            preserve_trailing_slash: flag(meta, "preserve-trailing-slash") == Some(true),
            unsimulated: unsimulated_annotations(meta).next().map(Str::to_string),
            unsimulated_for_hosts: for_hosts.or_else(|| unsimulated_path(meta)).map(str::to_owned),
        }
    }

    /// The `rewrite-target` that applies to `path`. A target equal to the rule's path is ignored, unless
    /// `path` is below a `Prefix` such as `/api`: the controller serves it from a separate location, `/api/`.
    fn target(&self, rule: &PathRule, path: &str) -> Option<&Str> {
        let is_below = rule.kind == PathType::Prefix
            && !self.uses_regex
            && !rule.path.ends_with('/')
            && path.get(rule.path.len()..).is_some_and(|rest| rest.starts_with('/'));
        self.rewrite_target.as_ref().filter(|target| **target != rule.path || is_below)
    }

    /// Whether a rule makes all paths of its host regular expressions, including those of other Ingresses.
    pub(crate) fn enforces_regex(&self, rule: &PathRule) -> bool {
        self.uses_regex
            || self.rewrite_target.is_some()
                && self.target(rule, &format!("{}/", rule.path)).is_some()
    }

    /// Matches `path` against the rule at this index as a regular expression. Returns the path to send to the
    /// backend, or `None` if the rule does not match.
    pub(crate) fn forwarded_path(
        &self,
        (index, rule): (usize, &PathRule),
        path: &Str,
    ) -> Option<Str> {
        let groups = match self.patterns.get(index)? {
            Some(pattern) => Some(pattern.captures(path)?),
            None => path
                .get(..rule.path.len())
                .filter(|start| start.eq_ignore_ascii_case(&rule.path))
                .map(|_| None)?,
        };
        let Some(target) = self.target(rule, path) else { return Some(path.clone()) };
        let rewritten = (1..10).fold(target.to_string(), |text, number| {
            let group = groups.as_ref().and_then(|groups| groups.get(number));
            text.replace(&format!("${number}"), group.map_or("", |group| group.as_str()))
        });
        Some(rewritten.into())
    }
}

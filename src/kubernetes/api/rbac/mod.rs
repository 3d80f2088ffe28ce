//! Role-based access control: policy rules, bindings and authorization decisions.
//!
//! Roles and bindings are stored as raw JSON and parsed here. The API server authorizes every request with
//! this module, and `kubectl auth can-i` uses it too.
//!
//! | File | Contents |
//! |---|---|
//! | `mod` | policy rules: matching and coverage |
//! | `authorizer` | authorization over all roles and bindings |
//! | `bindings` | the subjects and the role of a binding |
//! | `bootstrap_policy` | the bootstrap roles and bindings |
//!
//! Source: kubernetes/kubernetes:pkg/apis/rbac/v1/evaluation_helpers.go;
//! kubernetes/component-helpers:auth/rbac/validation/policy_comparator.go.

mod authorizer;
mod bindings;
mod bootstrap_policy;

use serde::{Deserialize, Serialize};

use super::Str;

pub use authorizer::RbacPolicy;
pub use bindings::{RbacUser, RoleBinding};
pub use bootstrap_policy::{
    bootstrap_objects, is_controller_account, is_default_object, kubeadm_objects,
    metrics_reader_role,
};

const WILDCARD: &str = "*";

/// A rule of a role, which allows verbs on resources or URLs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PolicyRule {
    /// The allowed verbs, such as `get`, `list` or `create`. `*` matches all verbs.
    pub verbs: Vec<Str>,
    /// The API groups. An empty string is the core group.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub api_groups: Vec<Str>,
    /// The resources that the rule applies to, such as `pods`, `pods/log` or `*/scale`. `*` matches all
    /// resources.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub resources: Vec<Str>,
    /// Restricts the rule to these object names. Empty means all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub resource_names: Vec<Str>,
    /// Non-resource paths, such as `/healthz`, `/metrics` or `/api/*`.
    #[serde(rename = "nonResourceURLs", skip_serializing_if = "Vec::is_empty")]
    pub non_resource_urls: Vec<Str>,
}

/// The resource or URL that a request acts on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestTarget<'a> {
    /// A resource request.
    Resource {
        /// The API group. Empty for the core group.
        group: &'a str,
        /// The resource, such as `pods`.
        resource: &'a str,
        /// The subresource, such as `log`, `status` or `scale`. Empty if the request is for the object
        /// itself.
        subresource: &'a str,
        /// The object name. Empty for a collection.
        name: &'a str,
    },
    /// A non-resource URL.
    Url(&'a str),
}

fn contains_value(values: &[Str], value: &str) -> bool {
    values.iter().any(|entry| entry == value)
}

fn contains_all(values: &[Str], required: &[Str]) -> bool {
    required.iter().all(|value| contains_value(values, value))
}

/// Whether a rule's URL matches `path`. A trailing `*` matches any suffix.
pub fn url_covers(rule: &str, path: &str) -> bool {
    rule == path || rule.ends_with('*') && path.starts_with(rule.trim_end_matches('*'))
}

impl PolicyRule {
    /// Whether the rule allows `verb` on `target`.
    pub fn allows(&self, verb: &str, target: RequestTarget<'_>) -> bool {
        let verbs = contains_value(&self.verbs, WILDCARD) || contains_value(&self.verbs, verb);
        verbs
            && match target {
                RequestTarget::Url(path) => {
                    self.non_resource_urls.iter().any(|rule| url_covers(rule, path))
                }
                RequestTarget::Resource { group, resource, subresource, name } => {
                    (contains_value(&self.api_groups, WILDCARD)
                        || contains_value(&self.api_groups, group))
                        && self.matches_resource(resource, subresource)
                        && (self.resource_names.is_empty()
                            || contains_value(&self.resource_names, name))
                }
            }
    }

    fn matches_resource(&self, resource: &str, subresource: &str) -> bool {
        self.resources.iter().any(|entry| match entry.split_once('/') {
            _ if entry == WILDCARD => true,
            Some((parent, part)) => {
                part == subresource && (parent == WILDCARD || parent == resource)
            }
            None => subresource.is_empty() && entry == resource,
        })
    }

    /// Splits the rule into rules with a single verb and target.
    fn split_into_single_rules(&self) -> Vec<PolicyRule> {
        let single = |value: &Str| vec![value.clone()];
        let mut parts = Vec::new();
        for group in &self.api_groups {
            for resource in &self.resources {
                for verb in &self.verbs {
                    let part = PolicyRule {
                        verbs: single(verb),
                        api_groups: single(group),
                        resources: single(resource),
                        ..PolicyRule::default()
                    };
                    let named = |name| PolicyRule { resource_names: single(name), ..part.clone() };
                    parts.extend(self.resource_names.iter().map(named));
                    if self.resource_names.is_empty() {
                        parts.push(part);
                    }
                }
            }
        }
        for url in &self.non_resource_urls {
            let part = |verb| PolicyRule {
                verbs: single(verb),
                non_resource_urls: single(url),
                ..PolicyRule::default()
            };
            parts.extend(self.verbs.iter().map(part));
        }
        parts
    }

    /// Whether this rule covers `part`, which has a single verb and target.
    fn covers(&self, part: &PolicyRule) -> bool {
        let is_sub = |path: &Str| {
            path.split_once('/').is_some_and(|(_, part)| {
                contains_value(&self.resources, &format!("{WILDCARD}/{part}"))
            })
        };
        let resources = contains_value(&self.resources, WILDCARD)
            || part
                .resources
                .iter()
                .all(|path| contains_value(&self.resources, path) || is_sub(path));
        let names = self.resource_names.is_empty()
            || !part.resource_names.is_empty()
                && contains_all(&self.resource_names, &part.resource_names);
        let urls = |path: &Str| self.non_resource_urls.iter().any(|rule| url_covers(rule, path));
        (contains_value(&self.verbs, WILDCARD) || contains_all(&self.verbs, &part.verbs))
            && (contains_value(&self.api_groups, WILDCARD)
                || contains_all(&self.api_groups, &part.api_groups))
            && resources
            && names
            && part.non_resource_urls.iter().all(urls)
    }
}

impl std::fmt::Display for PolicyRule {
    /// Formats the rule like the API server: `{APIGroups:[""], Resources:["pods"], Verbs:["get" "list"]}`.
    /// Source: kubernetes/kubernetes:pkg/apis/rbac/v1/evaluation_helpers.go `CompactString`.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let parts = [
            ("APIGroups", &self.api_groups),
            ("Resources", &self.resources),
            ("NonResourceURLs", &self.non_resource_urls),
            ("ResourceNames", &self.resource_names),
            ("Verbs", &self.verbs),
        ];
        let non_empty = parts.into_iter().filter(|(_, values)| !values.is_empty());
        let text = non_empty.map(|(name, values)| {
            let values: Vec<String> = values.iter().map(|value| format!("{value:?}")).collect();
            format!("{name}:[{}]", values.join(" "))
        });
        write!(f, "{{{}}}", text.collect::<Vec<_>>().join(", "))
    }
}

/// Returns the single-verb rules in `granted` that `owned` does not cover. Used to prevent privilege
/// escalation.
pub fn uncovered_rules(owned: &[PolicyRule], granted: &[PolicyRule]) -> Vec<PolicyRule> {
    let parts = granted.iter().flat_map(PolicyRule::split_into_single_rules);
    parts.filter(|part| !owned.iter().any(|rule| rule.covers(part))).collect()
}
